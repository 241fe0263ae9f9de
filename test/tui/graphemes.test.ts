/** LightSegmenter, which splits text into graphemes and skips Intl.Segmenter for simple text. */
import { expect, test } from 'vitest';
import { LightSegmenter } from '../../src/tui/terminal/graphemes.js';

const graphemes = new LightSegmenter();
const lone = [
  ...['\n', '\u001b', '·', '–', '…', '›', '✕', '\ue000'],
  ...between(0x20, 0x7e),
  ...between(0x2190, 0x21ff),
  ...between(0x2500, 0x25fc),
];

test('LightSegmenter splits text as Intl.Segmenter does, whatever characters are adjacent', () => {
  const tables = new Intl.Segmenter();
  const partsOf = (each: Pick<LightSegmenter, 'segment'>, text: string) =>
    [...each.segment(text)].map(({ segment, index }) => `${index} ${segment}`);
  const neighbours = lone.flatMap((first) => ['a', ' ', '\n', '↔', '█', first].map((second) => first + second + first));
  for (const text of [lone.join(''), neighbours.join(''), 'e\u0301a', '👩‍👩‍👧 ↔\ufe0f', '', 'a\r\nb']) {
    expect(partsOf(graphemes, text)).toEqual(partsOf(tables as never, text));
    for (const index of [0, 1, text.length - 1, text.length])
      expect(graphemes.segment(text).containing(index)?.segment).toBe(tables.segment(text).containing(index)?.segment);
  }
});

function between(first: number, last: number): string[] {
  return Array.from({ length: last - first + 1 }, (_, index) => String.fromCharCode(first + index));
}
