/** Recognises the message that is sent again after a loss: the lost one, or the one that it answered. */
import { getOrAdd, retainItems } from '../../collections/update.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { SendEffect } from '../../paxos/effect.js';
import { answersOf, commandsOf } from '../../paxos/encoding/command.js';
import type { Message, MessageType } from '../../paxos/message.js';
import type { StepRecord } from '../../schema/trace.js';
import { isRoutineMessage } from '../words/message-words.js';
import { maxOf } from '../../collections/long-lists.js';

/** The slots of a ballot, or the requests of a session. A resend may cover more or fewer of them than the original. */
type Span = { readonly of: number; readonly first: number; readonly end: number };

/** A message that its sender may send again. `content` is its span or, if it has none, the whole message. */
type Expected = { readonly type: MessageType; readonly to: NodeId; readonly content: Span | string };

/** Most losses need no resend, since a quorum is enough. A sender forgets the oldest of its most common type. */
const expectedMax = 64;

/** A client that gets no answer may ask another node. */
export const isRequest = (type: MessageType): boolean =>
  type === 'client-request' || type === 'read' || type === 'submit';

const nobody: readonly NodeId[] = [];

export class Resends {
  #bySender = new Map<NodeId, Expected[]>();

  fork(): Resends {
    const fork = new Resends();
    fork.#bySender = new Map([...this.#bySender].map(([node, expected]) => [node, [...expected]]));
    return fork;
  }

  noteLoss(message: Message, { node: from, input }: StepRecord, to: NodeId): void {
    const content = contentOfSent(message, input);
    this.#expect(from, { type: message.type, to, content });
    if (message.type === 'client-reply') {
      this.#expect(to, { type: 'client-request', to: from, content });
      this.#expect(to, { type: 'read', to: from, content });
    } else if (input.type === 'message' && !isRoutineMessage(input.message)) {
      const { type } = input.message;
      if (input.from === to || isRequest(type))
        this.#expect(input.from, { type, to: from, content: contentOf(input.message) });
    }
  }

  /** A node that starts has sent nothing yet. */
  forget(node: NodeId): void {
    this.#bySender.delete(node);
  }

  mayResend(node: NodeId): boolean {
    return this.#bySender.has(node);
  }

  /** Returns the receivers for whom this message is a resend, and no longer expects it. */
  take({ node, input }: StepRecord, { message, to }: SendEffect): readonly NodeId[] {
    const expected = this.#bySender.get(node) ?? [];
    const isToAny = isRequest(message.type);
    const isCandidate = (each: Expected): boolean => each.type === message.type && (isToAny || to.includes(each.to));
    if (!expected.some(isCandidate)) return nobody;
    const content = contentOfSent(message, input);
    const met = expected.filter((each) => isCandidate(each) && overlaps(each.content, content));
    if (met.length === 0) return nobody;
    retainItems(expected, (each) => !met.includes(each));
    if (expected.length === 0) this.#bySender.delete(node);
    return isToAny ? to : to.filter((receiver) => met.some((each) => each.to === receiver));
  }

  #expect(node: NodeId, message: Expected): void {
    const expected = getOrAdd(this.#bySender, node, () => []);
    if (expected.push(message) > expectedMax) forgetOne(expected);
  }
}

function forgetOne(expected: Expected[]): void {
  const counts = new Map<MessageType, number>();
  for (const { type } of expected) counts.set(type, (counts.get(type) ?? 0) + 1);
  const most = maxOf(counts.values());
  const oldest = expected.findIndex(({ type }) => counts.get(type) === most);
  expected.splice(oldest, 1);
}

function contentOf(message: Message): Span | string {
  const span = spanOf(message);
  // An empty span would not even overlap itself.
  if (span !== null && span.first < span.end) return span;
  return message.type === 'json' ? message.body : JSON.stringify(message);
}

/** A redirect does not say which request it answers, so two that look the same need not be about the same one. */
const contentOfSent = (message: Message, input: StepRecord['input']): Span | string =>
  contentOf(message.type === 'redirect' && input.type === 'message' ? input.message : message);

const overlaps = (one: Span | string, other: Span | string): boolean =>
  typeof one === 'string' || typeof other === 'string'
    ? one === other
    : one.of === other.of && one.first < other.end && other.first < one.end;

export function spanOf(message: Message): Span | null {
  switch (message.type) {
    case 'slot-accept':
      return { of: message.ballot.round, first: message.first, end: message.first + message.values.length };
    case 'slot-accepted':
      return { of: message.ballot.round, first: message.first, end: message.first + message.count };
    case 'broadcast-accepted':
      return { of: message.ballot.round, first: message.first, end: message.first + message.digests.length };
    case 'decisions':
      return { of: 0, first: message.first, end: message.first + message.proposals.length };
    case 'read':
      return spanOfRequests(message.session, [message]);
    case 'client-reply':
      return spanOfRequests(message.session, answersOf(message.answers) ?? []);
    case 'client-request':
    case 'submit': {
      const commands = commandsOf(message.commands) ?? [];
      return spanOfRequests(commands[0]?.session ?? 0, commands);
    }
    default:
      return null;
  }
}

function spanOfRequests(session: number, requests: readonly { readonly sequence: number }[]): Span {
  let first = Number.POSITIVE_INFINITY;
  let end = 0;
  for (const { sequence } of requests) {
    first = Math.min(first, sequence);
    end = Math.max(end, sequence + 1);
  }
  return { of: session, first, end };
}
