/** Matches the captions of a preset against the records of its run, in order. */
import type { Caption, Preset } from '../schema/preset.js';
import type { TraceRecord } from '../schema/trace.js';
import { type FactPattern, FactReader, parseFactPattern } from '../views/trace/named-facts.js';

/** `number` counts from 1. */
export type NumberedCaption = Caption & { readonly number: number; readonly pattern: FactPattern | null };

export class CaptionQueue {
  /** The captions whose moments have not come yet. Only the first one is looked for. */
  readonly awaited: NumberedCaption[];
  readonly #facts: FactReader;

  constructor({ narration, configuration }: Preset) {
    this.awaited = (narration?.captions ?? []).map((caption, index) => ({
      ...caption,
      number: index + 1,
      pattern: parseFactPattern(caption.when),
    }));
    this.#facts = new FactReader(configuration);
  }

  /**
   * Takes the next record, and returns the captions whose moment it is. One step can both receive and promise, so
   * captions can share a record. Each verb counts once in it: "crashes" twice means two crashes.
   */
  take(record: TraceRecord): readonly NumberedCaption[] {
    if (this.awaited.length === 0) return [];
    this.#facts.fold(record);
    const verbs = new Set<FactPattern['verb']>();
    for (const { pattern } of this.awaited) {
      if (pattern === null || verbs.has(pattern.verb) || !this.#facts.matches(pattern)) break;
      verbs.add(pattern.verb);
    }
    return this.awaited.splice(0, verbs.size);
  }
}
