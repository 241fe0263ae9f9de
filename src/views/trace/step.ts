/** Reads a step of the trace: which effects it had, and who sent what to whom. */
import type { NodeId } from '../../paxos/ballot.js';
import type { Effect } from '../../paxos/effect.js';
import type { Message, MessageType } from '../../paxos/message.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';

type StepEffects = Pick<StepRecord, 'effects'>;

export const hasEffect = ({ effects }: StepEffects, type: Effect['type']): boolean =>
  effects.some((effect) => effect.type === type);

/** Returns the first message of this type that the step sends, or null. */
export function findSentMessage<Type extends MessageType>(
  { effects }: StepEffects,
  type: Type,
): Extract<Message, { type: Type }> | null {
  const isSought = (message: Message): message is Extract<Message, { type: Type }> => message.type === type;
  for (const effect of effects) if (effect.type === 'send' && isSought(effect.message)) return effect.message;
  return null;
}

export const receiversOf = ({ effects }: StepEffects, type: MessageType): readonly NodeId[] =>
  effects.flatMap((effect) => (effect.type === 'send' && effect.message.type === type ? effect.to : []));

/** Returns the node to which a client sends its request in this step, or null. */
export const askedProgram = ({ effects }: StepEffects): NodeId | null =>
  effects.find((effect) => effect.type === 'send')?.to[0] ?? null;

/** The copy of a message that goes to one receiver. Other trace records refer to it by its `key`. */
export type SentCopy = {
  readonly key: MessageKey;
  readonly to: NodeId;
  readonly message: Message;
  readonly hasManyReceivers: boolean;
};

/**
 * Returns the messages that the step sends, with one copy per receiver. Copies that the node sends to itself are
 * included.
 */
export function sentCopiesOf({ node, incarnation, sequence, effects }: StepRecord): readonly SentCopy[] {
  const copies: SentCopy[] = [];
  for (const effect of effects) {
    if (effect.type !== 'send') continue;
    for (const to of effect.to) {
      const key = { from: node, incarnation, step: sequence, part: copies.length };
      copies.push({ key, to, message: effect.message, hasManyReceivers: effect.to.length > 1 });
    }
  }
  return copies;
}

export const messageKeyText = ({ from, incarnation, step, part }: MessageKey): string =>
  `${from} ${incarnation} ${step} ${part}`;

/**
 * Clears `cause`, which points from a received message to the step that sent it. Use this if the sending step may be
 * missing from the records.
 */
export const withoutCause = (record: TraceRecord): TraceRecord =>
  record.kind === 'step' && record.cause !== null ? { ...record, cause: null } : record;
