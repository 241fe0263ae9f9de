/** Splits text into graphemes, which are the characters that a reader sees. */
export const graphemes = new Intl.Segmenter();
