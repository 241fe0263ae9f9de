/** Words with values among them. A value stays apart, so that it can have its own colour, and be cut before the words. */
import { pushAll } from '../../collections/long-lists.js';

export type Phrase<Value = { readonly value: string }> = readonly (string | Value)[];

/** Joins words and phrases: phrase`${node} votes for ${[{ value }]}`. */
export function phrase<Value extends { readonly value: string }>(
  words: TemplateStringsArray,
  ...parts: readonly (string | number | Phrase<Value>)[]
): Phrase<Value> {
  const joined: (string | Value)[] = [];
  for (const [index, word] of words.entries()) {
    const part = parts[index] ?? [];
    joined.push(word);
    if (typeof part === 'object') pushAll(joined, part);
    else joined.push(String(part));
  }
  return joined;
}

/** As in "55, 56 and 57". */
export const listPhrase = (items: readonly Phrase[]): Phrase =>
  items.flatMap((item, index) => (index === 0 ? item : [index === items.length - 1 ? ' and ' : ', ', ...item]));
