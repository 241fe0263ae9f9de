/**
 * Computes the expected output of an atomic broadcast's learners from the decided log. A submission that was decided in
 * two slots is printed only for the first slot. We keep a digest of every line, and the text of the latest lines.
 */
import { commandsOf } from '../../../paxos/encoding/command.js';
import { digestOfText } from '../../../paxos/encoding/digest.js';
import type { EvidenceRecord } from '../../../checker/verdict/violations.js';
import { type SlotHistory, type SlotLedger, valueTextOf } from '../../slots/check/slots.js';

/** A line that learners must print. */
export type DeliveredLine = { readonly value: string; readonly slot: number; readonly origin: EvidenceRecord };

/** The first occurrence of a value in the log. */
export type DeliveredValue = DeliveredLine & { readonly session: number; readonly sequence: number };

/**
 * The sequence numbers of one client's decided values: every number up to `allDecidedUpTo`, plus those in `outOfOrder`.
 */
type DecidedSequences = { allDecidedUpTo: number; readonly outOfOrder: Set<number> };

/** Number of recent lines whose text is kept. Of older lines, only a digest remains. */
const recentLinesMax = 4_096;
/** Values can be decided while an earlier slot is still undecided. We remember about this many of them at most. */
const outOfOrderValuesMax = 100_000;

export class DeliveredLog {
  readonly #sessions = new Map<number, DecidedSequences>();
  readonly #digests = new Uint32List();
  /** Entry n is the number of lines that a learner prints for slots 0 to n - 1. */
  readonly #linesBelowSlot = new Uint32List();
  readonly #recentLines: DeliveredLine[] = [];
  readonly #decidedAhead = new Set<string>();
  /** The highest slot whose values did not fit into `#decidedAhead`. */
  #highestSkippedSlot = -1;

  /** `onDelivered` is called once for each value, in log order. */
  constructor(
    private readonly slots: SlotLedger,
    private readonly onDelivered: (placed: DeliveredValue) => void,
  ) {}

  get lineCount(): number {
    return this.#digests.length;
  }

  /** The next slot whose values will be appended to the expected output. */
  get nextSlot(): number {
    return this.#linesBelowSlot.length;
  }

  /** Returns the digest of the expected output line with this index (from 0), or undefined if it is not known yet. */
  lineDigestAt(line: number): number | undefined {
    return this.#digests.at(line);
  }

  /** Returns the expected output line with this index, or null if it is not known yet or no longer kept. */
  lineAt(line: number): DeliveredLine | null {
    if (line < this.lineCount - recentLinesMax || line >= this.lineCount) return null;
    return this.#recentLines[line % recentLinesMax] ?? null;
  }

  /** Returns how many lines a learner prints for the slots below `slot`; null if that is not known yet. */
  lineCountBelow(slot: number): number | null {
    return slot === this.nextSlot ? this.lineCount : (this.#linesBelowSlot.at(slot) ?? null);
  }

  /** Whether the value is decided, even if an earlier slot is still undecided. Null if it may be in a skipped slot. */
  isDecided(session: number, sequence: number): boolean | null {
    if (this.#isDone(session, sequence) || this.#decidedAhead.has(`${session}.${sequence}`)) return true;
    return this.#highestSkippedSlot >= this.nextSlot ? null : false;
  }

  recordChosenValue(history: SlotHistory): void {
    const batch = history.chosen === null ? null : valueTextOf(history, history.chosen.digest);
    if (history.slot > this.nextSlot && batch !== null) {
      if (this.#decidedAhead.size >= outOfOrderValuesMax)
        this.#highestSkippedSlot = Math.max(this.#highestSkippedSlot, history.slot);
      else
        for (const { session, sequence } of commandsOf(batch) ?? []) this.#decidedAhead.add(`${session}.${sequence}`);
    }
    this.deliverDecidedSlots();
  }

  /** Appends the values of newly decided slots to the expected output. Stops at the first slot with no known value. */
  deliverDecidedSlots(): void {
    for (;;) {
      const history = this.slots.findHistory(this.nextSlot);
      if (history === null || history.chosen === null) return;
      const batch = valueTextOf(history, history.chosen.digest);
      if (batch === null) return;
      this.#deliverSlot(history.slot, batch, history.chosen.origin);
    }
  }

  #deliverSlot(slot: number, batch: string, origin: EvidenceRecord): void {
    this.slots.recordExecuted(slot, batch.length);
    this.#linesBelowSlot.push(this.lineCount);
    for (const { session, sequence, operation: value } of commandsOf(batch) ?? []) {
      if (this.#decidedAhead.size > 0) this.#decidedAhead.delete(`${session}.${sequence}`);
      if (!this.#isNew(session, sequence)) continue;
      this.#recentLines[this.lineCount % recentLinesMax] = { value, slot, origin };
      this.#digests.push(digestOfText(value));
      this.onDelivered({ session, sequence, value, slot, origin });
    }
  }

  #isDone(id: number, sequence: number): boolean {
    const session = this.#sessions.get(id);
    return session !== undefined && (sequence <= session.allDecidedUpTo || session.outOfOrder.has(sequence));
  }

  #isNew(id: number, sequence: number): boolean {
    if (this.#isDone(id, sequence)) return false;
    const session = this.#sessions.get(id) ?? { allDecidedUpTo: 0, outOfOrder: new Set() };
    this.#sessions.set(id, session);
    if (sequence === session.allDecidedUpTo + 1) session.allDecidedUpTo++;
    else session.outOfOrder.add(sequence);
    while (session.outOfOrder.delete(session.allDecidedUpTo + 1)) session.allDecidedUpTo++;
    return true;
  }
}

/** A growing list of unsigned 32-bit numbers. Each takes four bytes. */
export class Uint32List {
  #items = new Uint32Array(1_024);
  length = 0;

  push(number: number): void {
    if (this.length === this.#items.length) {
      const wider = new Uint32Array(this.#items.length * 2);
      wider.set(this.#items);
      this.#items = wider;
    }
    this.#items[this.length++] = number;
  }

  /** Returns the item at an index, or undefined beyond the end. */
  at(index: number): number | undefined {
    return index < this.length ? this.#items[index] : undefined;
  }
}
