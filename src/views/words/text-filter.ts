/** The text of a filter. A word that begins with "!" excludes. The rest is a phrase, or several with "|" between them. */
import { type Decree, decreeNumber } from '../../paxos/ballot.js';

export type TextFilter = {
  /** One of these must occur, if there are any. */
  readonly wanted: readonly string[];
  readonly excluded: readonly string[];
};

/** The slot or decree that a phrase such as "slot 7" names; null for any other phrase. */
export function decreeNamedBy(phrase: string): Decree | null {
  const [, number] = /^(?:slot|decree) (\d{1,15})$/.exec(phrase) ?? [];
  return number === undefined ? null : decreeNumber(Number(number));
}

/** Both parts are in lower case. A lone "!" is ordinary text, and so are "\!" and "\|". "!a|b" excludes both words. */
export function parseTextFilter(text: string): TextFilter {
  const exclusion = /(?:^|\s+)!((?:slot|decree) \d+\b|\S+)/g;
  const lower = text.toLowerCase();
  return {
    wanted: alternativesOf(lower.replace(exclusion, '')),
    excluded: [...lower.matchAll(exclusion)].flatMap(([, words = '']) => alternativesOf(words)),
  };
}

/** Empty ones are left out, so that "tea|" does not match everything on the way to "tea|milk". */
const alternativesOf = (text: string): readonly string[] =>
  text
    .split(/(?<!\\)\|/)
    .map((phrase) => phrase.replace(/\\([!|])/g, '$1').trim())
    .filter((phrase) => phrase !== '');

/** Returns the test of a typed filter. `has` says whether an item contains some words. */
export function textMatcher<Item>(text: string, has: (item: Item, words: string) => boolean): (item: Item) => boolean {
  const { wanted, excluded } = parseTextFilter(text);
  return (item) =>
    (wanted.length === 0 || wanted.some((phrase) => has(item, phrase))) && !excluded.some((word) => has(item, word));
}

/** Whether the words occur in the text. Both are in lower case. Words that end in "slot 1" do not find "slot 19". */
export function containsWords(text: string, words: string): boolean {
  if (!text.includes(words)) return false;
  const [, ...rests] = text.split(words);
  return !/\b(?:slots?|decree) \d+$/.test(words) || rests.some((rest) => !/^\d/.test(rest));
}
