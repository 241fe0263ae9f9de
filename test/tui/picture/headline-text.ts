/** The second row of the screen as plain text. */
import { type HeadlineFacts, headlineSpans } from '../../../src/tui/picture/headline.js';

export const headlineText = (facts: HeadlineFacts, width: number): string =>
  headlineSpans(facts, width)
    .map(({ text }) => text)
    .join('');
