/** Draws the picture: titles, cards, the cells of the log, lanes and the caption. */
import type { NodeId } from '../../paxos/ballot.js';
import { formatWaitTime } from '../../views/cluster/waits.js';
import type { RunFacts } from '../state/facts.js';
import type { LookName } from '../terminal/look.js';
import { alignLeft, alignRight, truncate, widthOf } from '../terminal/width.js';
import { type Arrangement, type CardPlace, type LogPlace, positionWidth } from './arrange.js';
import { Grid, spansWidth } from './grid.js';
import { lanesOf } from './lanes.js';
import { type Card, type CardRow, type CellLog, type LogCell, type Picture, type Span, span } from './model.js';
import { paintLanes } from './paint-lanes.js';

/** Returns `arrangement.height` rows of `arrangement.width` columns. */
export function paintPicture(
  picture: Picture,
  arrangement: Arrangement,
  facts: RunFacts,
  selected: NodeId | null,
): readonly string[] {
  const { width, height, columns, strips, cards, log, captionY } = arrangement;
  const grid = new Grid(width, height);
  for (const { group: index, x, y, nameWidth } of [...columns, ...strips]) {
    const group = picture.groups[index];
    if (group === undefined) continue;
    grid.put(x + 1, y, group.title, 'dim');
    for (const card of group.cards) {
      const place = cards.get(card.node);
      if (place?.form === 'framed') paintFramed(grid, card, place, card.node === selected);
      else if (place !== undefined) paintLine(grid, card, place, nameWidth, card.node === selected);
    }
  }
  if (picture.log !== null && log !== null) paintLog(grid, picture, picture.log, log, arrangement);
  paintLanes(grid, lanesOf(picture, arrangement, facts), picture, arrangement);
  const caption = picture.captions.find((spans) => spansWidth(spans) <= width - 2) ?? picture.captions.at(-1);
  if (captionY !== null && caption !== undefined) grid.putSpans(1, captionY, caption, width - 2);
  return grid.rows();
}

const frameLooks: { readonly [Presence in Card['presence']]: LookName | null } = {
  up: null,
  paused: 'warn',
  dead: 'bad',
  absent: 'dim',
};

function paintFramed(grid: Grid, card: Card, { x, y, width, height }: CardPlace, isSelected: boolean): void {
  const [topLeft, topRight, bottomLeft, bottomRight, level = '', upright = ''] = isSelected ? '┏┓┗┛━┃' : '╭╮╰╯─│';
  const look = frameLooks[card.presence] ?? (isSelected ? 'plain' : 'faint');
  grid.put(x, y, `${topLeft}${level.repeat(width - 2)}${topRight}`, look);
  grid.put(x, y + height - 1, `${bottomLeft}${level.repeat(width - 2)}${bottomRight}`, look);
  const afterName = grid.put(x + 1, y, ` ${card.name} `, card.presence === 'dead' ? 'bad' : 'bold', width - 2);
  const putWord = ({ text, look }: Span, row: number, left: number): void => {
    const word = ` ${truncate(text, x + width - 3 - left)} `;
    grid.put(x + width - 1 - widthOf(word), row, word, look);
  };
  // The upper edge has a running node's standing, the lower one its faults, or that a dead node was the leader.
  const isUp = card.presence === 'up';
  const upper = isUp ? taggedStanding(card, height === 3 ? x + width - 3 - afterName : 0) : card.trouble;
  const lower = isUp ? card.trouble : card.presence === 'dead' && card.isLeader ? span('was leader', 'dim') : null;
  if (upper !== null) putWord(upper, y, afterName);
  if (lower !== null) putWord(lower, y + height - 1, x + 1);
  const rows = fittingRows(card, height - 2);
  const labelWidth = rows.length === 1 ? 0 : Math.max(...rows.map(({ label }) => widthOf(label)));
  for (let index = 0; index < height - 2; index++) {
    grid.put(x, y + 1 + index, upright, look);
    grid.put(x + width - 1, y + 1 + index, upright, look);
    const row = rows[index];
    if (row !== undefined)
      grid.putSpans(x + 2, y + 1 + index, rowSpans(row, labelWidth, width - 4), width - 4, staleLook(card));
  }
}

function taggedStanding({ standing, tag = '' }: Card, room: number): Span | null {
  if (standing === null) return null;
  const text = `${tag} ${standing.text}`.trim();
  return widthOf(text) <= room ? span(text, standing.look) : standing;
}

/** What a dead node knew is still shown, but in grey. */
const staleLook = ({ presence }: Card): LookName | null => (presence === 'dead' ? 'dim' : null);

function fittingRows({ rows, summary }: Card, count: number): readonly CardRow[] {
  if (rows.length <= count) return rows;
  if (count === 1) return [summary];
  const minor = rows.filter(({ isMinor }) => isMinor).slice(0, rows.length - count);
  return rows.filter((row) => !minor.includes(row)).slice(-count);
}

/** Draws a card without a frame: its name, and as much of its state as fits. A dead node is red throughout. */
function paintLine(grid: Grid, card: Card, place: CardPlace, nameWidth: number, isSelected: boolean): void {
  const { x, y, width, form } = place;
  const isDead = card.presence === 'dead';
  if (isSelected) grid.put(x, y, '›', isDead ? 'bad' : 'bold');
  grid.put(x + 1, y, card.name, isSelected ? (isDead ? 'badChip' : 'inverse') : isDead ? 'bad' : 'bold');
  const room = width - nameWidth - 2;
  const { trouble, standing, brief } = card;
  const summary = rowSpans(card.summary, 0, room);
  const head = trouble ?? (card.isLeader ? standing : null);
  const short =
    card.presence === 'up'
      ? [...(trouble === null ? [] : [span('!', 'warn')]), brief]
      : [span(presenceMarks[card.presence], trouble?.look)];
  const headed =
    head === null
      ? [summary]
      : [
          [head, span(' '), ...summary],
          [head, span(' '), brief],
          ...(card.presence === 'up' && trouble !== null ? [] : [[head]]),
        ];
  const fitting = headed.find((spans) => spansWidth(spans) <= room);
  const isCut = form === 'line' && head === null;
  grid.putSpans(x + nameWidth + 2, y, fitting ?? (isCut ? summary : short), room, isDead ? 'bad' : null);
}

const presenceMarks = { paused: 'z', dead: '✕', absent: '?' } as const;

function rowSpans(row: CardRow, labelWidth: number, width: number): readonly Span[] {
  const label = row.label === '' ? '' : `${alignLeft(row.label, Math.max(labelWidth, widthOf(row.label)))} `;
  const room = width - widthOf(label);
  return [
    span(label, 'dim'),
    ...(row.type === 'text' ? row.spans : row.type === 'meter' ? meter(row, room) : bar(row, room)),
  ];
}

function meter({ answers, needed, look }: Extract<CardRow, { type: 'meter' }>, room: number): readonly Span[] {
  const count = answers.filter(Boolean).length;
  const gap = answers.length * 2 - 1 <= room ? ' ' : '';
  const dots =
    answers.length > room
      ? [span(`${count}`, look), span(`/${answers.length}`, 'dim')]
      : answers.map((has, index) => span(`${index === 0 ? '' : gap}${has ? '●' : '○'}`, has ? look : 'dim'));
  const need = span(` needs ${needed}`, 'dim');
  return count < needed && spansWidth([...dots, need]) <= room ? [...dots, need] : dots;
}

function bar({ leftRatio, leftMs }: Extract<CardRow, { type: 'timer' }>, room: number): readonly Span[] {
  if (room < 4) return [span(formatWaitTime(leftMs).replace(' ', ''), 'warn')];
  const length = Math.min(room, 16);
  const left = Math.min(length, Math.ceil(leftRatio * length));
  return [span('━'.repeat(left), 'warn'), span('─'.repeat(length - left), 'faint')];
}

function paintLog(grid: Grid, picture: Picture, log: CellLog, place: LogPlace, { cards }: Arrangement): void {
  const { x, count, isBeside } = place;
  const { cellWidth } = log;
  // The newest position is the last but one, so that the next one is seen to be empty. But however many positions are
  // undecided, they leave half of the cells to the newest decisions.
  const first = Math.max(0, Math.min(log.end + (count > 4 ? 1 : 0) - count, log.decidedEnd - Math.floor(count / 2)));
  const allCards = picture.groups.flatMap((group) => group.cards);
  for (let index = 0; isBeside && index < count; index++) {
    const number = `${log.firstNumber + first + index}`;
    const titled = `${log.title} ${number}`;
    const text = index === 0 && titled.length <= cellWidth ? titled : number;
    grid.put(x + index * (cellWidth + 1), place.y, centred(text, cellWidth), 'dim');
  }
  for (const [row, node] of log.nodes.entries()) {
    const [card, at] = [allCards.find((each) => each.node === node), cards.get(node)];
    if (card === undefined || at === undefined) continue;
    const y = isBeside ? at.y + Math.floor((at.height - 1) / 2) : place.y + row;
    if (at.y !== y && !isBeside) {
      grid.put(1, y, card.name, card.presence === 'dead' ? 'bad' : 'bold');
      grid.put(x - positionWidth, y, alignRight(`#${log.firstNumber + first}`, positionWidth - 1), 'dim');
    }
    for (let index = 0; index < count; index++) {
      const cell = log.cellAt(node, first + index);
      const { text, look } = cellSpan(cell, cellWidth);
      const left = x + index * (cellWidth + 1);
      grid.put(left, y, text, cell.state === 'empty' ? look : (staleLook(card) ?? look));
      if (cell.state === 'voted' && isBeside && at.height > 1)
        grid.put(left, y + 1, centred(cell.ballot, cellWidth), 'dim');
    }
  }
}

function cellSpan(cell: LogCell, width: number): Span {
  switch (cell.state) {
    case 'empty':
      return span(centred('·', width), 'faint');
    case 'snapshot':
      return span('░'.repeat(width), 'good');
    case 'voted':
      return span(centred(`(${truncate(cell.text || '?', width - 2)})`, width), 'voted');
    case 'decided':
      return span(centred(cell.text || '✓', width), 'goodChip');
  }
}

function centred(text: string, width: number): string {
  const shown = truncate(text, width);
  return alignLeft(' '.repeat(Math.floor((width - widthOf(shown)) / 2)) + shown, width);
}
