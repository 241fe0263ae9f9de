/** What a user's code prints, on its way into the log. */
import type { Effect } from './effect.js';
import { digestOfText } from './encoding/digest.js';

/** A text in a recording may have 70,000 characters. */
const textLengthMax = 60_000;

/** Shortens a text so that a recording can hold it. Different texts stay different. */
export const recordableText = (text: string): string =>
  text.length <= textLengthMax ? text : `${text.slice(0, textLengthMax)}... (digest ${digestOfText(text)})`;

const linesMax = 100;
/** In a record, such a line looks like one of a `{ log }` effect. */
const printedEffects = new WeakSet<Effect>();

export const isPrinted = (effect: Effect): boolean => printedEffects.has(effect);

/** For comparing the steps of replicas. What a state machine prints, such as the time, may differ from run to run. */
export const withoutPrints = (effects: readonly Effect[]): readonly Effect[] =>
  effects[0]?.type === 'print' ? effects.filter(({ type }) => type !== 'print') : effects;

export class PrintedLines {
  #lines: string[] = [];

  readonly add = (line: string): void => {
    if (this.#lines.length < linesMax) this.#lines.push(recordableText(line));
    else this.#lines[linesMax] = `(only ${linesMax} lines of a step are shown)`;
  };

  /** Returns the lines that were added since the last call. */
  take(): readonly string[] {
    return this.#lines.length === 0 ? this.#lines : this.#lines.splice(0);
  }

  /** Puts the lines before the effects of the step that has printed them. */
  before(effects: Effect[]): Effect[] {
    if (this.#lines.length === 0) return effects;
    const printed = this.take().map((text): Effect => ({ type: 'print', text, isStray: false }));
    for (const effect of printed) printedEffects.add(effect);
    return [...printed, ...effects];
  }
}
