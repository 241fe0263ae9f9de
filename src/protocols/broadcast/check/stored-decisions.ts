/**
 * Checks that what an acceptor stores as decided is the chosen value. An acceptor applies nothing, so no other check
 * would notice a wrong decision until a learner asks for it.
 */
import type { NodeId } from '../../../paxos/ballot.js';
import type { PersistRecord } from '../../../paxos/effect.js';
import { digestOfText } from '../../../paxos/encoding/digest.js';
import { getOrAdd, keepNewest } from '../../../collections/update.js';
import type { StepRecord } from '../../../schema/trace.js';
import type { LogProperties } from '../../slots/check/log-properties.js';
import { type SlotHistory, valueTextOf } from '../../slots/check/slots.js';
import {
  compactEvidence,
  type EvidenceRecord,
  evidence,
  forgottenSlotText,
} from '../../../checker/verdict/violations.js';

type StoredDecision = { readonly node: NodeId; readonly value: string; readonly origin: EvidenceRecord };

/** Limit on the votes kept for each acceptor, and on the decisions that wait for their slot's chosen value. */
const openSlotsMax = 10_000;

export class StoredDecisions {
  /** For each acceptor, its latest vote in each slot that it has not stored as decided. */
  readonly #votes = new Map<NodeId, Map<number, string>>();
  readonly #unconfirmed = new Map<number, StoredDecision>();

  constructor(private readonly logProperties: LogProperties) {}

  recordStep(record: StepRecord): void {
    if (record.input.type === 'boot') {
      this.#votes.delete(record.node);
      for (const written of record.input.recovered) this.#read(record, written);
    }
    for (const effect of record.effects) if (effect.type === 'persist') this.#read(record, effect.record);
  }

  recordChosenValue(history: SlotHistory): void {
    const stored = this.#unconfirmed.get(history.slot);
    if (stored === undefined) return;
    this.#unconfirmed.delete(history.slot);
    this.#judge(history.slot, stored);
  }

  #read(record: StepRecord, written: PersistRecord): void {
    const { node } = record;
    const votes = getOrAdd(this.#votes, node, () => new Map());
    const decide = (slot: number, value: string): void => {
      votes.delete(slot);
      // The disk of a restarted node repeats decisions that were judged when it stored them.
      if (record.input.type !== 'boot') this.#judge(slot, { node, value, origin: compactEvidence(record) });
    };
    if (written.type === 'log-accepted') {
      for (const [index, value] of written.values.entries()) votes.set(written.first + index, value);
      if (votes.size > openSlotsMax) this.#dropVotes(votes);
    } else if (written.type === 'log-decided') {
      for (const [index, { value }] of written.proposals.entries()) decide(written.first + index, value);
    } else if (written.type === 'log-known') {
      for (const [slot, value] of votes) if (slot < written.decided) decide(slot, value);
    }
  }

  /** A vote for the chosen value cannot become a wrong decision, so these votes go first. */
  #dropVotes(votes: Map<number, string>): void {
    for (const [slot, value] of votes) if (this.#chosenDigest(slot) === digestOfText(value)) votes.delete(slot);
    this.#keepBound(votes);
  }

  #keepBound(bySlot: Map<number, unknown>): void {
    if (bySlot.size <= openSlotsMax) return;
    keepNewest(bySlot, openSlotsMax / 2);
    this.logProperties.violations.addSkippedCheck(
      'too many slots had no known decision, so the checker skipped what the acceptors stored for some of them',
    );
  }

  #chosenDigest(slot: number): number | undefined {
    const { slots } = this.logProperties;
    return (slots.findHistory(slot)?.chosen ?? slots.retiredSlot(slot))?.digest;
  }

  #judge(slot: number, stored: StoredDecision): void {
    const { slots, violations, chosenValues } = this.logProperties;
    const label = violations.label(stored.node);
    const history = slots.findHistory(slot);
    const digest = this.#chosenDigest(slot);
    if (digest === undefined) {
      if (history !== null) this.#keepBound(this.#unconfirmed.set(slot, stored));
      else if (slots.isForgotten(slot)) violations.addSkippedCheck(forgottenSlotText(`${label} stored`, slot));
      return;
    }
    if (slots.digestOf(slot, stored.value) === digest) return;
    const right = violations.batchOrDigestText(digest, history === null ? null : valueTextOf(history, digest));
    const what = `${violations.batchOrDigestText(0, stored.value)} as the decision for slot ${slot}`;
    const first =
      history === null || history.chosen === null
        ? evidence(stored.origin, `long before, ${right} was chosen`)
        : chosenValues.quorumEvidence(history, history.chosen);
    const second = evidence(stored.origin, `${label} stored ${what}`, { slot });
    // A later vote of this acceptor, if its record is missing, would make the decision right.
    violations.addMissingEvent('agreement', `${label} stores ${what}, but ${right} was chosen`, first, second);
  }
}
