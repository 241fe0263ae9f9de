/** Frames that are written as changed cells, compared in a terminal emulator with frames that are written whole. */
import xterm from '@xterm/headless';
import { Chalk } from 'chalk';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { PaintedCells } from '../../src/tui/terminal/cell-diff.js';
import { widthOf } from '../../src/tui/terminal/width.js';

const [columns, rows] = [24, 3];
const chalk = new Chalk({ level: 2 });

async function emulated(output: string) {
  const emulator = new xterm.Terminal({ cols: columns, rows, allowProposedApi: true });
  await new Promise<void>((resolve) => emulator.write(`\u001b[?7l${output}`, resolve));
  return emulator.buffer.active;
}

/** Each cell as a reader sees it. A space shows no colour and no weight, unless it is inverted. */
async function seen(output: string): Promise<string[][]> {
  const buffer = await emulated(output);
  const cellText = (x: number, y: number): string => {
    const cell = buffer.getLine(y)?.getCell(x);
    const text = cell?.getChars() || ' ';
    if (cell === undefined || (text === ' ' && !cell.isInverse())) return ' ';
    return [text, cell.getFgColor(), cell.isBold(), cell.isDim(), cell.isInverse()].join();
  };
  return Array.from({ length: rows }, (_, y) => Array.from({ length: columns }, (_, x) => cellText(x, y)));
}

const paints = [String, chalk.bold, chalk.dim, chalk.inverse, chalk.ansi256(9), chalk.ansi256(70).inverse.bold];
const nested = (text: string): string => chalk.ansi256(9).bold(`a${chalk.ansi256(70).dim(text)}b`);
const texts = ['a', 'b', ' ', '     ', '─', 'é', '日', '本語', 'e\u0301', 'น้ำ', 'कि', 'می\u200cخ', 'word'];
const piece = fc.tuple(fc.constantFrom(...paints, nested), fc.constantFrom(...texts));
const row = fc.array(piece, { maxLength: 12 });
/** Each frame changes one piece of one row, or replaces the row. */
const edit = fc.record({ y: fc.nat(rows - 1), at: fc.nat(11), piece, whole: fc.option(row, { freq: 2 }) });

test('after any changes the terminal shows what a frame drawn on an empty screen shows', { tags: 'slow' }, async () => {
  const property = fc.property(fc.array(edit, { minLength: 2, maxLength: 12 }), async (edits) => {
    const painted = new PaintedCells();
    const frame: string[][] = [[], [], []];
    let [output, lines] = ['', ['']];
    for (const { y, at, piece, whole } of edits) {
      const pieces = (whole ?? [piece]).map(([paint, text]) => paint(text));
      const changed = whole === null ? (frame[y] ?? []).toSpliced(at, 1, ...pieces) : pieces;
      while (widthOf(changed.join('')) > columns) changed.pop();
      frame[y] = changed;
      lines = frame.slice(0, at === 0 ? 1 : rows).map((each) => each.join(''));
      output += painted.change(lines, columns);
    }
    expect(await seen(output)).toEqual(await seen(lines.map((line, y) => `\u001b[${y + 1}H${line}`).join('')));
  });
  await fc.assert(property, { numRuns: 100 });
});

test('one changed cell is all that is written, also beside wide characters', () => {
  const painted = new PaintedCells();
  painted.change([`日本 ${chalk.bold('waits 3 s')}`], columns);
  expect(painted.change([`日本 ${chalk.bold('waits 4 s')}`], columns)).toBe('\u001b[1;12H\u001b[0;1m4\u001b[m');
});

test.each(['⚠️', '👩‍👩‍👧'])(
  'the rest of a row stays in place on a terminal that measures %s otherwise',
  async (emoji) => {
    const painted = new PaintedCells();
    const output = ['x'.repeat(columns), `${emoji} ok       │ here`].map((line) => painted.change([line], columns));
    const shown = (await emulated(output.join(''))).getLine(0);
    expect(shown?.getCell(12)?.getChars()).toBe('│');
    expect(shown?.translateToString(true)).toMatch(/ ok {7}│ here$/);
  },
);
