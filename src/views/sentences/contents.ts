/**
 * The values behind a line of the event log that only counts them, or cuts them short. They stay as the trace has them
 * until a filter or the line's page asks. They are plain data, since lines are packed to disk.
 */
import { commandsOf } from '../../paxos/encoding/command.js';
import { type Stored, storedAsBytes, storedAsText, type Text } from '../../paxos/encoding/value-bytes.js';
import { plainResult } from '../words/recorded-words.js';

export type Contents = {
  /** An encoded batch, or a list. */
  readonly values: string | readonly Stored[];
  readonly isBytes: boolean;
  /** The answer to each value. */
  readonly results?: readonly string[];
};

/** Each value whole, with its answer if it has one. */
export function entriesOf({ values, isBytes, results }: Contents): readonly Text[] {
  const stored = typeof values === 'string' ? (commandsOf(values) ?? []).map(({ operation }) => operation) : values;
  const texts = stored.map(isBytes ? storedAsBytes : storedAsText);
  return results === undefined ? texts : texts.map((text, index) => `${text}: ${plainResult(results[index] ?? '')}`);
}

/** The lines about one batch share its `Contents`, so it is decoded once. */
const searchedTexts = new WeakMap<Contents, string>();

export function contentsHaveWords(contents: Contents, lowerCaseWords: string): boolean {
  let text = searchedTexts.get(contents);
  if (text === undefined) {
    // In quotes, as a sentence would show them, so that a filter can ask for a whole value.
    text = `"${entriesOf(contents).join('"\n"')}"`.toLowerCase();
    searchedTexts.set(contents, text);
  }
  return text.includes(lowerCaseWords);
}
