/** Words with values among them. A value stays apart, so that it can have its own colour, and be cut before the words. */
export type Phrase = readonly (string | { readonly value: string })[];

/** Joins words and phrases: phrase`${node} votes for ${[{ value }]}`. */
export function phrase(words: TemplateStringsArray, ...parts: readonly (string | number | Phrase)[]): Phrase {
  return words.flatMap((word, index) => {
    const part = parts[index] ?? [];
    return [word, ...(typeof part === 'object' ? part : [String(part)])];
  });
}

/** As in "55, 56 and 57". */
export const listPhrase = (items: readonly Phrase[]): Phrase =>
  items.flatMap((item, index) => (index === 0 ? item : [index === items.length - 1 ? ' and ' : ', ', ...item]));
