/**
 * A client of a user's protocol. It sends one request at a time. Until the answer comes, it repeats the request to
 * one node after the other, so it needs to know nothing about leaders. Typed requests wait behind those of the file.
 */
import { type NodeId, nodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import type { Machine } from '../../../paxos/machine-options.js';
import { firstIdOf, requestListsOf, typedIdOf } from './client-requests.js';
import type { UserProtocol } from './user-protocol.js';
import { recordableText } from './user-values.js';

/** The message from the client to a node. Every copy of a request has the same `id`. */
export type RequestBody = { readonly type: 'request'; readonly id: number; readonly request: unknown };
type AnswerBody = { readonly type: 'answer'; readonly id: number; readonly answer: unknown };

export const answerBody = (id: number, answerJson: string): string =>
  `{"type":"answer","id":${id},"answer":${answerJson}}`;

type ClientMessage = { readonly type: 'request' | 'answer'; readonly id: number; readonly json: string };

/** Returns the request or the answer in a message from or to the client. Null for any other message. */
export function readClientMessage(body: string): ClientMessage | null {
  try {
    const message: RequestBody | AnswerBody = JSON.parse(body);
    if (typeof message.id !== 'number' || Object.keys(message).length !== 3) return null;
    const content =
      message.type === 'request' ? message.request : message.type === 'answer' ? message.answer : undefined;
    return content === undefined ? null : { type: message.type, id: message.id, json: JSON.stringify(content) };
  } catch {
    return null; // The nodes may send `null`, and a recording may have been edited by hand.
  }
}

const usualRetryMs = 100;

/**
 * A real node needs time for each request. If many clients repeated theirs faster than a busy machine can answer, no
 * new request would get through. So together they repeat at most 40 a second.
 */
export const realRetryMsOf = (protocol: UserProtocol): number =>
  Math.max(usualRetryMs, 25 * requestListsOf(protocol).length);

/** The client waits so long before it sends the request at `index` of its list. */
export type ClientWait = { readonly client: NodeId; readonly index: number; readonly waitMs: number };

export function createProtocolClient(
  protocol: UserProtocol,
  self: NodeId,
  waits: readonly ClientWait[] = [],
  retryMs = usualRetryMs,
): Machine {
  const lists = requestListsOf(protocol);
  const nodeCount = protocol.nodes;
  const client = self - protocol.nodes;
  const firstId = firstIdOf(lists, client);
  /** The open request comes first. */
  const waiting = (lists[client] ?? []).map((request, index) => ({ id: firstId + index, request }));
  let incarnation = 1;
  let typedCount = 0;
  let asked = client % nodeCount;
  let attempt = 0;
  let isAsking = false;
  const send = (): Effect[] => {
    const body = JSON.stringify({ type: 'request', ...waiting[0] });
    return [
      { type: 'send', to: [nodeId(asked)], message: { type: 'json', body } },
      { type: 'set-timer', timer: { type: 'operation-retry', attempt: ++attempt }, minMs: retryMs, maxMs: retryMs },
    ];
  };
  const begin = (hasWaited = false): Effect[] => {
    const [open] = waiting;
    if (open === undefined) return [];
    const wait = waits.find((each) => each.client === self && firstId + each.index === open.id);
    isAsking = hasWaited || wait === undefined;
    if (!hasWaited && wait !== undefined)
      return [{ type: 'set-timer', timer: { type: 'lane-due', lane: 0 }, minMs: wait.waitMs, maxMs: wait.waitMs }];
    return [{ type: 'invoke', session: 0, sequence: open.id, operation: shownText(open.request) }, ...send()];
  };
  return {
    step(input) {
      if (input.type === 'boot') {
        incarnation = input.incarnation;
        return begin();
      }
      if (input.type === 'propose') {
        const id = typedIdOf(lists, client, incarnation, typedCount++);
        return waiting.push({ id, request: typedRequest(input.value, lists.flat()) }) === 1 ? begin() : [];
      }
      if (input.type === 'timer' && input.timer.type === 'lane-due') return begin(true);
      if (waiting.length === 0 || !isAsking) return [];
      if (input.type === 'timer' && input.timer.type === 'operation-retry' && input.timer.attempt === attempt) {
        asked = (asked + 1) % nodeCount;
        return send();
      }
      if (input.type !== 'message' || input.message.type !== 'json') return [];
      const { id, answer }: AnswerBody = JSON.parse(input.message.body);
      if (id !== waiting[0]?.id) return [];
      waiting.shift();
      asked = input.from;
      return [{ type: 'respond', session: 0, sequence: id, result: shownText(answer) }, ...begin()];
    },
  };
}

/** A typed line stays a string if the file's requests are strings, or if it is no JSON. */
function typedRequest(line: string, requests: readonly unknown[]): unknown {
  if (requests.length > 0 && requests.every((request) => typeof request === 'string')) return line;
  try {
    return JSON.parse(line);
  } catch {
    return line;
  }
}

const shownText = (value: unknown): string =>
  recordableText(typeof value === 'string' ? value : (JSON.stringify(value) ?? 'null'));
