/** On a page, each character of the picture stays in its cell. */
import { expect, test } from 'vitest';
import { shapesOf } from '../../src/page/cell-shapes.js';
import { Grid } from '../../src/tui/picture/grid.js';

function shapesOfRow(text: string) {
  const grid = new Grid(20, 1);
  grid.put(0, 0, text, 'good');
  const { texts, lines } = shapesOf(grid, { width: 8, height: 17 });
  return {
    lines,
    texts: texts.filter(({ look }) => look === 'good').map(({ x, columns, text }) => [x, columns, text]),
  };
}

test.each([
  ['Café au lait', [[0, 12, 'Café au lait']]],
  [
    'a日本b',
    [
      [0, 1, 'a'],
      [1, 2, '日'],
      [3, 2, '本'],
      [5, 1, 'b'],
    ],
  ],
  [
    '●👍🏽x',
    [
      [0, 1, '●'],
      [1, 2, '👍🏽'],
      [3, 1, 'x'],
    ],
  ],
  [
    'p0 سلام 1',
    [
      [0, 3, 'p0 '],
      [3, 4, 'سلام'],
      [7, 2, ' 1'],
    ],
  ],
  [
    '<b>─x',
    [
      [0, 3, '<b>'],
      [4, 1, 'x'],
    ],
  ],
])('the pieces of %s have their own columns', (text, pieces) => {
  expect(shapesOfRow(text).texts).toEqual(pieces);
});

test.each([...'─━│┃┄┊┏┓┗┛├┤┬┴┼╌═╪╭╮╯╰'])('%s is drawn as a line, without a font', (character) => {
  expect(shapesOfRow(character)).toMatchObject({ texts: [], lines: [{ look: 'good' }] });
});
