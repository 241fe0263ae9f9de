/**
 * Checks what each replica applies. The labels R2, R3 and R4 name invariants in "Paxos Made Moderately Complex".
 *
 * - Total order (R2, R4): a replica applies every slot in order, or installs a snapshot in place of some slots.
 * - Applied-is-prefix (R3): replicas that reach the same slot have applied the same log. We compare hashes of the log.
 * - Snapshots: a snapshot at slot 10 covers slots 0 to 9. A replica drops only slots that its snapshot covers.
 */
import type { NodeId, Slot } from '../../../paxos/ballot.js';
import { digestOfText, extendHistoryHash, isDigestOf } from '../../../paxos/encoding/digest.js';
import {
  type Violations,
  type EvidenceRecord,
  evidence,
  compactEvidence,
  determinismHint,
  forgottenSlotText,
} from '../../../checker/verdict/violations.js';
import { retiredChunksMax, type SlotHistory, type SlotLedger, slotsPerChunk, valueTextOf } from './slots.js';
import { getOrAdd, keepNewest } from '../../../collections/update.js';
import type { ValueWithEvidence } from '../../../checker/verdict/remembered-values.js';
import type { AppName } from '../../../paxos/settings/app.js';

type ReplicaPosition = {
  /** The slot that the replica applies next. */
  nextSlot: Slot;
  origin: EvidenceRecord;
};

export type ReportedSnapshot = {
  readonly slot: Slot;
  readonly digest: number;
  readonly history: number;
  readonly installed: boolean;
  /** The text of the snapshot; null if only the digest is known. */
  readonly text: string | null;
};

/** A snapshot of the app's state, kept for comparison with other snapshots of the same slot. */
type ReportedState = Pick<ReportedSnapshot, 'digest' | 'text'> & { readonly isTextDropped?: boolean };

/** Reads a snapshot, and returns the digest that this version gives to its state. Throws if the text is unreadable. */
export type RecomputeDigest = (snapshotText: string) => number;

/** Number of recent snapshots that we keep, to compare them with other replicas' snapshots of the same slot. */
const reportedStatesMax = 16;
/** Of so many older snapshots, we keep the digest and its origin. */
const oldStatesMax = 10_000;

export class AppliedSlots {
  readonly #byNode = new Map<NodeId, ReplicaPosition>();
  readonly #states = new Map<Slot, ValueWithEvidence<ReportedState>>();
  readonly #oldStates = new Map<Slot, ValueWithEvidence<ReportedState>>();
  /** The digests of still older snapshots, in chunks by slot. They reach at least as far back as the retired slots. */
  readonly #oldestDigests = new Map<number, Uint32Array>();
  #highestForgottenState = -1;
  /** The lowest slot in which two logs differed before its value was known. Above it, either may be the decided one. */
  #lowestDisputedSlot = Number.POSITIVE_INFINITY;
  highestAppliedSlot = -1;
  appliedSlotCount = 0;

  constructor(
    private readonly violations: Violations,
    private readonly slots: SlotLedger,
    private readonly app: AppName,
    private readonly recomputeDigest?: RecomputeDigest,
  ) {}

  /**
   * Records that a replica has started with a snapshot of the slots below `nextSlot`. These slots count as applied,
   * even if the replica never reported them. After a restart, the replica resumes at `nextSlot`, so it may apply some
   * slots a second time.
   */
  recordBoot(node: NodeId, nextSlot: Slot, origin: EvidenceRecord): void {
    this.#byNode.set(node, { nextSlot, origin });
    this.#raiseHighestApplied(nextSlot - 1);
  }

  /** Records that a replica applied a slot. Returns the slot's history, or null if that history was already dropped. */
  recordAppliedSlot(
    node: NodeId,
    slot: Slot,
    digest: number,
    history: number,
    origin: EvidenceRecord,
  ): SlotHistory | null {
    this.appliedSlotCount++;
    this.#judgeOrder(node, slot, origin);
    this.#raiseHighestApplied(slot);
    const known = this.slots.historyOf(slot);
    if (known === null) this.#judgeRetiredSlot(node, slot, digest, history, origin);
    else {
      this.#judgeValue(known, node, digest, origin);
      this.#judgeHistory(known, node, digest, history, origin);
    }
    return known;
  }

  recordSnapshot(node: NodeId, snapshot: ReportedSnapshot, origin: EvidenceRecord): void {
    const { slot, installed, history } = snapshot;
    const replica = this.#byNode.get(node);
    const next = replica?.nextSlot ?? slot;
    const verb = installed ? 'installs' : 'takes';
    if (replica !== undefined && (installed ? slot < next : slot !== next)) {
      const label = this.violations.label(node);
      const applied = `${next < slot ? 'applied only the' : 'already applied all'} slots below ${next}`;
      const rule = installed
        ? 'Installing this snapshot undoes commands that were already applied'
        : 'A snapshot must cover exactly the slots that were applied';
      const text = `${label} ${verb} a snapshot of the slots below ${slot}, although ${label} has ${applied}. ${rule}`;
      const first = evidence(replica.origin, appliedBelowText(label, next));
      const second = evidence(origin, `the snapshot covers the slots below ${slot}`);
      this.violations.addMissingEvent(installed ? 'total-order' : 'snapshot-keeps-slots', text, first, second);
    }
    if (installed) this.#byNode.set(node, { nextSlot: slot, origin });
    this.#judgeState(slot, { value: snapshot, origin });
    const isDisputed = slot > this.#lowestDisputedSlot;
    const known = isDisputed ? null : this.slots.historyHashBelow(slot);
    if (known !== null && known !== history) {
      const who = this.violations.label(node);
      const text =
        `${who} has a snapshot of the slots below ${slot}, ` +
        'but the snapshot does not match the values decided in those slots';
      const before = this.slots.findHistory(slot - 1);
      const first = evidence(
        before?.historyOrigin ?? origin,
        `the decided log up to slot ${slot - 1} has the checksum ${hexDigest(known)}`,
        { slot: slot - 1 },
      );
      const second = evidence(
        origin,
        `the snapshot was made from a log with the checksum ${hexDigest(history)}, not ${hexDigest(known)}`,
      );
      this.violations.addViolation('snapshot-keeps-slots', text, first, second);
    } else if (known === null && slot > 0 && !isDisputed) {
      const before = this.slots.historyOf((slot - 1) as Slot);
      if (before !== null) {
        before.historyHash = history;
        before.historyOrigin = compactEvidence(origin);
      }
    }
    this.#raiseHighestApplied(slot - 1);
  }

  #raiseHighestApplied(slot: number): void {
    if (slot <= this.highestAppliedSlot) return;
    this.highestAppliedSlot = slot;
    this.slots.retireSlots(slot);
  }

  /** Records the state that the checker computed by executing the decided log up to this slot. */
  recordReplayedState({ slot, digest }: Pick<ReportedSnapshot, 'slot' | 'digest'>, origin: EvidenceRecord): void {
    this.#judgeState(slot, { value: { digest, text: null }, origin: { ...compactEvidence(origin), node: null } });
  }

  /** Records the snapshot that a node found on its disk when it started. */
  recordDiskSnapshot(
    { slot, digest, text }: Pick<ReportedSnapshot, 'slot' | 'digest' | 'text'>,
    origin: EvidenceRecord,
  ): void {
    this.#judgeState(slot, { value: { digest, text }, origin });
  }

  /** Checks a snapshot: its text must match its digest, and it must equal all other snapshots taken at `slot`. */
  #judgeState(slot: Slot, told: ValueWithEvidence<ReportedState>): void {
    const { digest, text: own } = told.value;
    if (told.origin.node !== null && own !== null && !isDigestOf(digest, own)) {
      const who = this.violations.label(told.origin.node);
      const text =
        `${who} has a corrupt snapshot of the slots below ${slot}. ` +
        `Its content does not match the checksum that ${who} reported`;
      const first = evidence(told.origin, `the snapshot's content has the checksum ${hexDigest(digestOfText(own))}`);
      const second = evidence(told.origin, `${who} reported the checksum ${hexDigest(digest)}`);
      this.violations.addViolation('snapshot-keeps-slots', text, first, second);
      return;
    }
    const states = this.#oldStates.has(slot) ? this.#oldStates : this.#states;
    const known = states.get(slot);
    if (known === undefined) {
      if (this.#oldestDigests.get(chunkOf(slot))?.[slot % slotsPerChunk] === digest) return;
      if (slot <= this.#highestForgottenState) this.violations.addSkippedCheck(oldSnapshotText(slot));
      this.#states.set(slot, told);
      this.#retireStates();
      return;
    }
    // Prefer the checker's own snapshot (`node` is null) as the reference for later comparisons.
    if (told.origin.node === null) states.set(slot, told);
    if (known.value.digest === told.value.digest) return;
    // Another version of the program may write the same state differently, so we convert both states to this version's
    // format before comparing them.
    const today = digestInThisVersion(this.recomputeDigest, known);
    if (today !== null && today === digestInThisVersion(this.recomputeDigest, told)) return;
    if (known.value.isTextDropped === true) {
      this.violations.addSkippedCheck(oldSnapshotText(slot));
      return;
    }
    const words = ({ value, origin }: ValueWithEvidence<ReportedState>): string => {
      const snapshot =
        origin.node === null
          ? 'the expected snapshot (computed from the decided commands)'
          : `the snapshot of ${this.violations.label(origin.node)}`;
      return `${snapshot} has the checksum ${hexDigest(value.digest)}`;
    };
    const first = evidence(known.origin, words(known));
    const second = evidence(told.origin, words(told));
    const hint = determinismHint(this.app);
    const text = `two snapshots differ, although both cover the same slots (those below ${slot})${hint}`;
    this.violations.addViolation('snapshot-keeps-slots', text, first, second);
  }

  #retireStates(): void {
    for (const [slot, { value, origin }] of this.#states) {
      if (this.#states.size <= reportedStatesMax) break;
      this.#states.delete(slot);
      const state = { digest: value.digest, text: null, isTextDropped: value.text !== null };
      this.#oldStates.set(slot, { value: state, origin: compactEvidence(origin) });
    }
    for (const [slot, { value }] of this.#oldStates) {
      if (this.#oldStates.size <= oldStatesMax) break;
      this.#oldStates.delete(slot);
      const digests = getOrAdd(this.#oldestDigests, chunkOf(slot), () => new Uint32Array(slotsPerChunk));
      digests[slot % slotsPerChunk] = value.digest;
      keepNewest(this.#oldestDigests, retiredChunksMax);
      this.#highestForgottenState = Math.max(this.#highestForgottenState, slot);
    }
  }

  #judgeOrder(node: NodeId, slot: Slot, origin: EvidenceRecord): void {
    const replica = this.#byNode.get(node);
    const next = replica?.nextSlot ?? slot;
    if (replica !== undefined && next !== slot) {
      const label = this.violations.label(node);
      const text = `${label} applies slot ${slot} out of order: its next slot should be slot ${next}`;
      const first = evidence(replica.origin, appliedBelowText(label, next));
      this.violations.addMissingEvent(
        'total-order',
        text,
        first,
        evidence(origin, `${label} applied slot ${slot}`, { slot }),
      );
    }
    if (replica === undefined) this.#byNode.set(node, { nextSlot: (slot + 1) as Slot, origin });
    else {
      replica.nextSlot = (slot + 1) as Slot;
      replica.origin = origin;
    }
  }

  #judgeValue(known: SlotHistory, node: NodeId, digest: number, origin: EvidenceRecord): void {
    const { firstAppliedBy, slot } = known;
    if (firstAppliedBy === null) {
      known.firstAppliedBy = { digest, node, origin: compactEvidence(origin) };
      return;
    }
    if (firstAppliedBy.digest === digest) return;
    const words = (each: number): string => this.violations.batchOrDigestText(each, valueTextOf(known, each));
    const values = `${words(firstAppliedBy.digest)} and ${words(digest)}`;
    const text = `nodes applied two different values for slot ${slot}: ${values}`;
    const first = evidence(
      firstAppliedBy.origin,
      `${this.violations.label(firstAppliedBy.node)} applied ${words(firstAppliedBy.digest)}`,
    );
    const second = evidence(origin, `${this.violations.label(node)} applied ${words(digest)}`, { slot });
    this.violations.addViolation('agreement', text, first, second);
  }

  #judgeHistory(known: SlotHistory, node: NodeId, digest: number, history: number, origin: EvidenceRecord): void {
    const { slot, historyHash, historyOrigin } = known;
    if (historyHash === history) return;
    const below = slot > this.#lowestDisputedSlot ? null : this.slots.historyHashBelow(slot);
    const extendsLog = below !== null && extendHistoryHash(below, digest) === history;
    const isDecidedLog = extendsLog && known.chosen?.digest === digest;
    if (historyHash !== null && !isDecidedLog) {
      if (extendsLog && known.chosen === null) this.#lowestDisputedSlot = slot;
      this.#reportOtherHistory(slot, historyHash, historyOrigin, node, history, origin);
      return;
    }
    // Later reports are compared with the decided log, or else with the first report.
    known.historyHash = history;
    known.historyOrigin = compactEvidence(origin);
    if (historyHash !== null && historyOrigin?.node != null) {
      const who = this.violations.label(historyOrigin.node);
      this.violations.addViolation(
        'applied-is-prefix',
        `the log of ${who} differs from the decided log, in slot ${slot} or below`,
        this.#historyEvidence(node, slot, history, origin),
        this.#historyEvidence(historyOrigin.node, slot, historyHash, historyOrigin),
      );
    } else if (below !== null && !extendsLog) {
      const who = this.violations.label(node);
      const checksum = `a wrong checksum for its log up to slot ${slot}`;
      const text = `${who} reports ${checksum}. The checksum does not match the values in those slots`;
      const before = this.slots.findHistory(slot - 1);
      const first = evidence(
        before?.historyOrigin ?? origin,
        `the log before slot ${slot} has the checksum ${hexDigest(below)}`,
      );
      this.violations.addViolation(
        'applied-is-prefix',
        text,
        first,
        this.#historyEvidence(node, slot, history, origin),
      );
    }
  }

  #judgeRetiredSlot(node: NodeId, slot: Slot, digest: number, history: number, origin: EvidenceRecord): void {
    const remains = this.slots.retiredSlot(slot);
    if (remains === null)
      this.violations.addSkippedCheck(forgottenSlotText(`${this.violations.label(node)} applied`, slot));
    else if (remains.digest !== digest) {
      const known = this.violations.batchOrDigestText(remains.digest, null);
      const other = this.violations.batchOrDigestText(digest, null);
      const text = `nodes applied two different values for slot ${slot}: ${known} and ${other}`;
      const first = evidence(
        origin,
        `slot ${slot} had already been applied with a different value (checksum ${hexDigest(remains.digest)})`,
      );
      const second = evidence(origin, `${this.violations.label(node)} applied ${other}`, { slot });
      this.violations.addViolation('agreement', text, first, second);
    } else if (remains.historyHash !== history)
      this.#reportOtherHistory(slot, remains.historyHash, null, node, history, origin);
  }

  #reportOtherHistory(
    slot: Slot,
    expected: number,
    expectedOrigin: EvidenceRecord | null,
    node: NodeId,
    history: number,
    origin: EvidenceRecord,
  ): void {
    const label = this.violations.label(node);
    const text = `the log of ${label} conflicts with a log reported earlier. They differ in slot ${slot} or below`;
    const who =
      expectedOrigin === null || expectedOrigin.node === null
        ? 'other nodes'
        : this.violations.label(expectedOrigin.node);
    const first = evidence(
      expectedOrigin ?? origin,
      `the log of ${who} up to slot ${slot} has the checksum ${hexDigest(expected)}`,
    );
    this.violations.addViolation('applied-is-prefix', text, first, this.#historyEvidence(node, slot, history, origin));
  }

  #historyEvidence(node: NodeId, slot: Slot, history: number, origin: EvidenceRecord) {
    return evidence(
      origin,
      `the log of ${this.violations.label(node)} up to slot ${slot} has the checksum ${hexDigest(history)}`,
      { slot },
    );
  }
}

const appliedBelowText = (label: string, slot: number): string =>
  `${label} had applied ${slot === 0 ? 'no slot' : `the slots below ${slot}`}`;

const chunkOf = (slot: number): number => Math.floor(slot / slotsPerChunk);

const oldSnapshotText = (slot: number): string =>
  `a snapshot of the slots below ${slot} is so old that the checker has forgotten what it must contain`;

const hexDigest = (digest: number): string => digest.toString(16).padStart(8, '0');

/**
 * Recomputes the digest of a snapshot, since another version of paxos-tui may have written the same state differently.
 * Returns null if the snapshot's text is missing or cannot be parsed.
 */
function digestInThisVersion(
  recomputeDigest: RecomputeDigest | undefined,
  { value: { digest, text }, origin }: ValueWithEvidence<ReportedState>,
): number | null {
  if (origin.node === null) return digest;
  if (text === null) return null;
  try {
    return recomputeDigest?.(text) ?? null;
  } catch {
    return null;
  }
}
