/**
 * Messages in flight, for the model checker. They are stored in sets, so two identical messages count as one. Each
 * acceptor has one set of incoming and one of outgoing messages. All other messages share one set.
 */
import type { NodeId } from '../../../../paxos/ballot.js';
import type { SingleDecreeMessage } from '../../../../paxos/message.js';
import {
  createInternTable,
  createPairMap,
  hashOf,
  hashOfSet,
  hashOfText,
  intern,
  type InternTable,
  itemOf,
} from '../../../../sim/explore/intern.js';
import { canonicalKeyOf } from '../../../../sim/explore/plain-data.js';

/**
 * A message with its sender and receiver. An acceptor appears as null in `from` or `to`. Its id is not needed, because
 * the search stores each acceptor together with its incoming and outgoing messages.
 */
export type Envelope = {
  readonly from: NodeId | null;
  readonly to: NodeId | null;
  readonly message: SingleDecreeMessage;
};

export type Envelopes = InternTable<Envelope>;

/**
 * Maximum number of distinct envelopes in one search. The limit lets a cache key hold both an envelope id and an
 * acceptor index in one number.
 */
export const envelopesMax = 2 ** 16;

export const createEnvelopes = (): Envelopes => createInternTable<Envelope>();

export function internEnvelope(envelopes: Envelopes, envelope: Envelope): number {
  const key = `${envelope.from}>${envelope.to} ${canonicalKeyOf(envelope.message)}`;
  return intern(envelopes, key, envelope, () => hashOfText(key));
}

/** A set of envelopes, as their ids in ascending order. */
export type EnvelopeSet = readonly number[];

export function withEnvelope(set: EnvelopeSet, parcel: number): EnvelopeSet {
  if (set.includes(parcel)) return set;
  return [...set, parcel].sort((a, b) => a - b);
}

export const withoutEnvelope = (set: EnvelopeSet, parcel: number): EnvelopeSet => set.filter((each) => each !== parcel);

export const hashOfEnvelopes = (envelopes: Envelopes, set: EnvelopeSet) =>
  hashOfSet(set.map((each) => hashOf(envelopes, each)));

// The messages in flight that involve no acceptor: those between proposers and learners, and those from clients.

type LinkDelivery = {
  readonly envelopeId: number;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly remainingLinksId: number;
};

export type ProposerLearnerLinks = {
  readonly table: InternTable<EnvelopeSet>;
  add(set: EnvelopeSet): number;
  movesOf(middle: number): readonly LinkDelivery[];
  withAddedEnvelope(middle: number, parcel: number): number;
};

export function createProposerLearnerLinks(envelopes: Envelopes): ProposerLearnerLinks {
  const table = createInternTable<EnvelopeSet>();
  const moves: (readonly LinkDelivery[] | undefined)[] = [];
  const added = createPairMap();
  const add = (set: EnvelopeSet): number => intern(table, set.join(), set, () => hashOfEnvelopes(envelopes, set));
  return {
    table,
    add,
    movesOf(number) {
      const known = moves[number];
      if (known !== undefined) return known;
      const set = itemOf(table, number);
      const found = set.map((parcel) => {
        const { from, to } = itemOf(envelopes, parcel);
        if (from === null || to === null)
          throw new Error('bug in "explore": a message to or from an acceptor is stored in the wrong set');
        return { envelopeId: parcel, from, to, remainingLinksId: add(withoutEnvelope(set, parcel)) };
      });
      moves[number] = found;
      return found;
    },
    withAddedEnvelope(number, parcel) {
      const known = added.get(number, parcel);
      if (known >= 0) return known;
      const next = add(withEnvelope(itemOf(table, number), parcel));
      added.add(number, parcel, next);
      return next;
    },
  };
}
