/** The first decision of each slot of a user's protocol, in bounded memory. */
import type { EvidenceRecord } from '../../../checker/verdict/violations.js';
import { digestOfText } from '../../../paxos/encoding/digest.js';

/** `state` is that of the node after its step, as JSON. */
type Decision = { readonly origin: EvidenceRecord; readonly state: string; readonly value: string };

/** A decision without its state. Of a long value, only the digest is left. */
type OldDecision = { readonly origin: EvidenceRecord; readonly value: string | number };

const wholeDecisionsMax = 2_000;
export const oldDecisionsMax = 100_000;
const oldValueLengthMax = 64;
const slotsPerWord = 30;
const forgottenWordsMax = 100_000;

const wordOf = (slot: number): number => Math.floor(slot / slotsPerWord);
const bitOf = (slot: number): number => 1 << (slot % slotsPerWord);

const oldValueOf = (value: string): string | number => (value.length > oldValueLengthMax ? digestOfText(value) : value);

export class FirstDecisions {
  readonly #whole = new Map<number, Decision>();
  readonly #old = new Map<number, OldDecision>();
  /** A bit for each forgotten slot. A protocol may use its slots in any order, so a low slot can still be new. */
  readonly #forgottenBits = new Map<number, number>();
  #highestDroppedWord = -1;

  get hasOneSlot(): boolean {
    return this.#whole.size === 1;
  }

  /** Whether the slot may have had a decision that is no longer kept. */
  isForgotten(slot: number): boolean {
    if (this.#whole.has(slot) || this.#old.has(slot)) return false;
    const word = wordOf(slot);
    return word <= this.#highestDroppedWord || ((this.#forgottenBits.get(word) ?? 0) & bitOf(slot)) !== 0;
  }

  /** Returns the slot's first decision if it has another value, and else null. */
  add(slot: number, decision: Decision): Decision | null {
    const whole = this.#whole.get(slot);
    if (whole !== undefined) return whole.value === decision.value ? null : whole;
    const old = this.#old.get(slot);
    if (old === undefined) {
      if (this.#whole.set(slot, decision).size > wholeDecisionsMax) this.#retire();
      return null;
    }
    if (old.value === oldValueOf(decision.value)) return null;
    return { origin: old.origin, state: '{}', value: typeof old.value === 'string' ? old.value : 'another value' };
  }

  #retire(): void {
    for (const [slot, { origin, value }] of this.#whole) {
      if (this.#whole.size <= wholeDecisionsMax / 2) break;
      this.#whole.delete(slot);
      this.#old.set(slot, { origin, value: oldValueOf(value) });
    }
    for (const slot of this.#old.keys()) {
      if (this.#old.size <= oldDecisionsMax) break;
      this.#old.delete(slot);
      this.#forgottenBits.set(wordOf(slot), (this.#forgottenBits.get(wordOf(slot)) ?? 0) | bitOf(slot));
    }
    for (const word of this.#forgottenBits.keys()) {
      if (this.#forgottenBits.size <= forgottenWordsMax) break;
      this.#forgottenBits.delete(word);
      this.#highestDroppedWord = Math.max(this.#highestDroppedWord, word);
    }
  }
}
