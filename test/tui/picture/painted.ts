/** Reads a picture from its painted cells, as a user does: cards by their names, and messages by following their lines. */
import { expect } from 'vitest';
import { pictureOf } from '../../../src/protocols/pictures.js';
import { type Arrangement, arrange } from '../../../src/tui/picture/arrange.js';
import type { Picture } from '../../../src/tui/picture/model.js';
import { networkOf } from '../../../src/tui/picture/network.js';
import { paintPicture, type Selection } from '../../../src/tui/picture/paint.js';
import type { RunFacts } from '../../../src/tui/state/facts.js';
import { stylePattern } from '../../../src/tui/terminal/width.js';

export type Painted = {
  readonly picture: Picture;
  readonly arrangement: Arrangement;
  readonly rows: readonly string[];
};

/** The picture without colours; null if it does not fit. */
export function paintedOf(
  facts: RunFacts,
  width: number,
  height: number,
  selection: Selection = { node: null, message: null },
): Painted | null {
  const picture = pictureOf(facts);
  const arrangement = arrange(picture, width, height);
  if (arrangement === null) return null;
  const grid = paintPicture(picture, arrangement, networkOf(facts), selection);
  return { picture, arrangement, rows: grid.rows().map((row) => row.replace(stylePattern, '')) };
}

export const textOf = (painted: Painted | null): string => painted?.rows.join('\n') ?? expect.fail('it does not fit');

/** A label as it is read. `reached` are the cards at the end of its line, and `joined` those with a line to its start. */
export type ReadMessage = {
  readonly label: string;
  /** What follows the names, and the rest of it in the next row. */
  readonly words: string;
  readonly below: string;
  readonly senders: readonly string[];
  /** Whether the label lacks the room for its senders, or counts further messages. */
  readonly hasUnnamed: boolean;
  readonly namedReceivers: readonly string[] | null;
  readonly reached: readonly string[];
  readonly joined: readonly string[];
  readonly isLost: boolean;
};

/** A node's label, or a friend of the playground. */
const name = String.raw`(?:[a-z]+\d+|Amy|Ben|Cal|Dan|Eva)`;
const names = `${name}(?:[ -]${name}(?![.\\w]))*`;
const labelPattern = new RegExp(`^[─┄~◀◂▸✕● ]*(${names})(?:→(${names}))?`);

const endsPattern = new RegExp(`^${names}(?:→${names}(?:, ${names}→${names})*)? ?`);

/** Of the layout, this knows only the columns at which the wires begin and end. */
export function readMessages({
  rows,
  arrangement: { networkX, wires, cards, captionY },
}: Painted): readonly ReadMessage[] {
  const halves = (['left', 'right'] as const).flatMap((column) => {
    const own = wires.filter((each) => each.column === column);
    const [first] = own;
    if (first === undefined) return [];
    const portAt = (y: number): number => (own.find((wire) => wire.rows.includes(y)) ?? first).portX;
    const places = [...cards.values()].filter((place) => place.wire.column === column);
    const [left, right] = [Math.min(...places.map(({ x }) => x)), Math.max(...places.map(({ x, width }) => x + width))];
    return rows.map((row, y) => ({
      y,
      text: column === 'left' ? row.slice(portAt(y), networkX) : row.slice(networkX + 1, portAt(y) + 1),
      isJoined: y !== captionY && (column === 'left' ? '─╯╮┤┴┬┼' : '─╰╭├┴┬┼').includes(row[networkX] ?? ''),
      hasDot: row[portAt(y)] === '●',
      cards: cardsBeside(rows, y, left, column === 'left' ? portAt(y) : right),
    }));
  });
  const leadsDown = (y: number): boolean =>
    '│╮╭┤├┬┼▾▴✕'.includes(rows[y]?.[networkX] ?? '?') && '│╯╰┤├┴┼▾▴✕'.includes(rows[y + 1]?.[networkX] ?? '?');
  const parts = halves.flatMap((half) => half.text.split(/(?<=→[^,]*),(?= [^,]*→)/).map((part) => ({ half, part })));
  return parts.flatMap(({ half, part }): ReadMessage[] => {
    const [, senders, receivers] = labelPattern.exec(part) ?? [];
    if ((senders === undefined && !/[▶◀✕]|\p{L}/u.test(part)) || !half.isJoined || /^[─┄~ ●▸◂]*┃|\d\/s/.test(half.text))
      return [];
    let [top, bottom] = [half.y, half.y];
    while (leadsDown(top - 1)) top--;
    while (leadsDown(bottom)) bottom++;
    const endsAtWall = !/[▶◀✕]/.test(half.text);
    const hasCross = rows
      .slice(top, bottom + 1)
      .some((row) => /^..✕|^═✕|✕═$/.test(row.slice(networkX - 2, networkX + 3)));
    const isBroken = /[┄~]/.test(half.text.replace(/ .* /, '')) && !half.text.includes('✕');
    const next = halves[halves.indexOf(half) + 1];
    const below = next?.y === half.y + 1 && !next.isJoined ? next.text.trim() : '';
    const words = half.text.replace(/^[─┄~◀◂▸✕● ]+|[─┄~▶◂▸✕● ]+$/g, '').replace(endsPattern, '');
    const starts = halves.filter(({ y, isJoined, hasDot }) => y >= top && y <= bottom && isJoined && hasDot);
    return [
      {
        label: half.text,
        words: words.endsWith('-') ? words + below : words,
        below,
        senders: senders === undefined ? [] : expanded(senders),
        hasUnnamed: senders === undefined || / \+\d/.test(half.text),
        namedReceivers: receivers === undefined ? null : expanded(receivers),
        reached: endsAtWall || isBroken ? [] : half.cards,
        joined: endsAtWall ? (hasCross && half.hasDot ? half.cards : []) : starts.flatMap((start) => start.cards),
        isLost: endsAtWall || half.text.includes('✕'),
      },
    ];
  });
}

/** The name on the frame that stands in this row, or the names on a line of cards. */
function cardsBeside(rows: readonly string[], y: number, left: number, right: number): readonly string[] {
  let top = y;
  while (top > 0 && '│┃╰┗'.includes(rows[top]?.[left] ?? '?')) top--;
  const text = rows[top]?.slice(left, right) ?? '';
  const found = [...text.matchAll(new RegExp(`(?<=[ ›])${name}(?=[ ✓])`, 'g'))].map(([each]) => each);
  return /^[╭┏]/.test(text) ? found.slice(0, 1) : found;
}

const expanded = (text: string): readonly string[] =>
  text.split(' ').flatMap((part) => {
    const [, letter, first, last] = /^([a-z]+)(\d+)-[a-z]+(\d+)$/.exec(part) ?? [];
    if (letter === undefined) return [part];
    return Array.from({ length: Number(last) - Number(first) + 1 }, (_, index) => `${letter}${Number(first) + index}`);
  });
