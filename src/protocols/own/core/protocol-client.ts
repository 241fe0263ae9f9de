/**
 * The client of a user's protocol. It sends one request at a time. Until the answer comes, it repeats the request to
 * one node after the other, so it needs to know nothing about leaders.
 */
import { nodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import type { Machine } from '../../../paxos/machine-options.js';
import { recordableText } from './user-values.js';

/** The message from the client to a node. Every copy of a request has the same `id`. */
export type RequestBody = { readonly type: 'request'; readonly id: number; readonly request: unknown };
type AnswerBody = { readonly type: 'answer'; readonly id: number; readonly answer: unknown };

export const answerBody = (id: number, answerJson: string): string =>
  `{"type":"answer","id":${id},"answer":${answerJson}}`;

const retryMs = 100;

export function createProtocolClient(requests: readonly unknown[], nodeCount: number): Machine {
  /** The id of the open request, which is its index. */
  let id = 0;
  let asked = 0;
  let attempt = 0;
  const send = (): Effect[] => {
    const body = JSON.stringify({ type: 'request', id, request: requests[id] } satisfies RequestBody);
    return [
      { type: 'send', to: [nodeId(asked)], message: { type: 'json', body } },
      { type: 'set-timer', timer: { type: 'operation-retry', attempt: ++attempt }, minMs: retryMs, maxMs: retryMs },
    ];
  };
  const begin = (): Effect[] =>
    id < requests.length
      ? [{ type: 'invoke', session: 0, sequence: id, operation: shownText(requests[id]) }, ...send()]
      : [];
  return {
    step(input) {
      if (input.type === 'boot') return begin();
      if (id === requests.length) return [];
      if (input.type === 'timer' && input.timer.type === 'operation-retry' && input.timer.attempt === attempt) {
        asked = (asked + 1) % nodeCount;
        return send();
      }
      if (input.type !== 'message' || input.message.type !== 'json') return [];
      const body: AnswerBody = JSON.parse(input.message.body);
      if (body.id !== id) return [];
      asked = input.from;
      return [{ type: 'respond', session: 0, sequence: id++, result: shownText(body.answer) }, ...begin()];
    },
  };
}

const shownText = (value: unknown): string =>
  recordableText(typeof value === 'string' ? value : (JSON.stringify(value) ?? 'null'));
