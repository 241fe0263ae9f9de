/**
 * Turns the cells of the painted picture into shapes for SVG. A browser's fonts do not keep to a grid, so each piece of
 * text gets its own place and width, and box-drawing characters become lines.
 */
import type { Grid } from '../tui/picture/grid.js';
import type { LookName } from '../tui/terminal/look.js';

/** In whole pixels, which keeps lines sharp. */
export type CellSize = { readonly width: number; readonly height: number };

/** `text` fills `columns` cells of a row. A symbol or a wide character stands alone, in the middle of its cells. */
export type CellText = {
  readonly x: number;
  readonly y: number;
  readonly columns: number;
  readonly text: string;
  readonly look: LookName;
  readonly isAlone: boolean;
};

/** All lines of one look and weight, as the data of an SVG path. */
type CellLines = { readonly look: LookName; readonly isHeavy: boolean; readonly path: string };

export type CellShapes = { readonly texts: readonly CellText[]; readonly lines: readonly CellLines[] };

export function shapesOf(grid: Grid, size: CellSize): CellShapes {
  const texts: CellText[] = [];
  const lines = new Map<string, CellLines>();
  for (let y = 0; y < grid.height; y++) {
    for (let x = 0; x < grid.width; x++) {
      const { text, look } = grid.cellAt(x, y);
      const stroke = strokeOf(text, x * size.width, y * size.height, size);
      if (stroke === null) {
        if (text === '') continue;
        let columns = 1;
        while (x + columns < grid.width && grid.cellAt(x + columns, y).text === '') columns++;
        addText(texts, {
          x,
          y,
          columns,
          text,
          look,
          isAlone: /^[^ -~\p{L}\p{N}]/u.test(text) || isWide(text, columns),
        });
        continue;
      }
      const isHeavy = heavyLines.includes(text);
      const key = `${look} ${isHeavy}`;
      lines.set(key, { look, isHeavy, path: (lines.get(key)?.path ?? '') + stroke });
    }
  }
  return { texts, lines: [...lines.values()] };
}

/** Letters of India and Southeast Asia may take several cells too, but they belong to their word. */
const isWide = (text: string, columns: number): boolean => columns > 1 && !/^[\u0900-\u17ff]/.test(text);

/** Letters of the page's own font keep their cells. Others, such as Persian, are fitted into the cells of their word. */
const isLatin = (text: string): boolean => /^[ -ɏ]/.test(text);

function addText(texts: CellText[], cell: CellText): void {
  const last = texts.at(-1);
  const goesOn =
    last?.y === cell.y &&
    last.x + last.columns === cell.x &&
    last.look === cell.look &&
    !last.isAlone &&
    !cell.isAlone &&
    isLatin(last.text) === isLatin(cell.text);
  if (goesOn) texts[texts.length - 1] = { ...last, columns: last.columns + cell.columns, text: last.text + cell.text };
  else texts.push(cell);
}

const heavyLines = '━┃┏┓┗┛';
/** The characters whose line leaves its cell on each side. */
const arms = { up: '│┃┗┛├┤┴┼╪', down: '│┃┏┓├┤┬┼╪', left: '─━┓┛┤┬┴┼', right: '─━┏┗├┬┴┼' };

/** The path of a box-drawing character in the cell whose corner is at `left` and `top`; null for other characters. */
function strokeOf(character: string, left: number, top: number, { width, height }: CellSize): string | null {
  if (character < '─' || character > '╰' || character.length > 1) return null;
  // A line of one pixel is sharp only in the middle of a pixel.
  const shift = heavyLines.includes(character) ? 0 : 0.5;
  const x = left + (width >> 1) + shift;
  const y = top + (height >> 1) + shift;
  const right = left + width;
  const bottom = top + height;
  if ('╭╮╰╯'.includes(character)) {
    const endX = '╭╰'.includes(character) ? right : left;
    const endY = '╭╮'.includes(character) ? bottom : top;
    return `M${x} ${endY}V${y + (Math.sign(endY - y) * width) / 2}Q${x} ${y} ${endX} ${y}`;
  }
  if (character === '┄' || character === '╌') return `M${left} ${y}h${width / 4}m${width / 4} 0h${width / 4}`;
  if (character === '┊') return `M${x} ${top}${`v${height / 8}m0 ${height / 8}`.repeat(4)}`;
  const path = [
    '═╪'.includes(character) ? `M${left} ${y - 2}H${right}M${left} ${y + 2}H${right}` : '',
    arms.up.includes(character) ? `M${x} ${top}V${y + 1 - shift}` : '',
    arms.down.includes(character) ? `M${x} ${y - 1 + shift}V${bottom}` : '',
    arms.left.includes(character) ? `M${left} ${y}H${x + shift}` : '',
    arms.right.includes(character) ? `M${x - shift} ${y}H${right}` : '',
  ].join('');
  return path === '' ? null : path;
}
