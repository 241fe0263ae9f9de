/**
 * The values behind a line of the event log that only counts them, or cuts them short. They stay as the trace has them
 * until a filter or the line's page asks. They are plain data, since lines are packed to disk.
 */
import { getOrAdd, keepNewest } from '../../collections/update.js';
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

/** The lines about one batch share its `Contents`, so it is decoded once, and searched once for each part of a filter. */
const searches = new WeakMap<Contents, { readonly text: string; readonly found: Map<string, boolean> }>();
const rememberedWordsMax = 4;

export function contentsHaveWords(contents: Contents, lowerCaseWords: string): boolean {
  let search = searches.get(contents);
  if (search === undefined) {
    // In quotes, as a sentence would show them, so that a filter can ask for a whole value.
    search = { text: `"${entriesOf(contents).join('"\n"')}"`.toLowerCase(), found: new Map() };
    searches.set(contents, search);
  }
  const { text, found } = search;
  keepNewest(found, rememberedWordsMax);
  return getOrAdd(found, lowerCaseWords, () => text.includes(lowerCaseWords));
}
