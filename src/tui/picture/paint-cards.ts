/** Draws a card: in a frame, as a line, or as a cell. */
import { formatWaitTime } from '../../views/cluster/waits.js';
import type { LookName } from '../terminal/look.js';
import { alignLeft, truncate, widthOf } from '../terminal/width.js';
import type { CardPlace } from './arrange.js';
import { type Grid, spansWidth } from './grid.js';
import { type Card, type CardRow, type Span, span } from './model.js';
import { valueWidthMin, type ValuesInSight } from './values.js';

/** `role` stands on a frame whose column has no room for titles. */
type CardContext = { readonly role: string; readonly isSelected: boolean; readonly values: ValuesInSight };

export function paintCard(grid: Grid, card: Card, place: CardPlace, context: CardContext): void {
  (place.form === 'framed' ? paintFramed : paintLine)(grid, card, place, context);
}

const frameLooks: { readonly [Presence in Card['presence']]: LookName | null } = {
  up: null,
  paused: 'warn',
  dead: 'bad',
  absent: 'dim',
};

function paintFramed(grid: Grid, card: Card, place: CardPlace, { role, isSelected, values }: CardContext): void {
  const { x, y, width, height } = place;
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
  const standing = taggedStanding(card, height === 3 ? x + width - 3 - afterName : 0);
  const upper = isUp ? (standing ?? (place.hasTitle || role === '' ? null : span(role, 'dim'))) : card.trouble;
  const lower = isUp ? card.trouble : card.presence === 'dead' && card.isLeader ? span('was leader', 'dim') : null;
  if (upper !== null) putWord(upper, y, afterName);
  if (lower !== null) putWord(lower, y + height - 1, x + 1);
  const footnoteRoom = width - 4 - (lower === null ? 0 : widthOf(lower.text) + 3);
  const rows = fittingRows(card, height - 2);
  const footnote =
    card.edgeRow === undefined || rows.includes(card.edgeRow)
      ? fittingFootnote(card.footnote ?? [], footnoteRoom, values)
      : rowSpans(card.edgeRow, 0, footnoteRoom, values);
  if (footnote.length > 0)
    grid.putSpans(x + 1, y + height - 1, [span(' '), ...footnote, span(' ')], footnoteRoom + 2, staleLook(card));
  const labelWidth = rows.length === 1 ? 0 : Math.max(...rows.map(({ label }) => widthOf(label)));
  for (let index = 0; index < height - 2; index++) {
    grid.put(x, y + 1 + index, upright, look);
    grid.put(x + width - 1, y + 1 + index, upright, look);
    const row = rows[index];
    if (row === undefined) continue;
    const spans = rowSpans(row, labelWidth, width - 4, values).map((each) => staleSpan(each, card));
    grid.putSpans(x + 2, y + 1 + index, spans, width - 4);
  }
}

/** A footnote that is too long loses its label, and then whole entries from its end. */
function fittingFootnote(spans: readonly Span[], room: number, values: ValuesInSight): readonly Span[] {
  if (spansWidth(spans) <= room) return spans;
  const entries = spans.filter(({ isValue }) => isValue);
  for (let count = entries.length; count > 0 && room >= 8; count--) {
    const shown = entries.slice(0, count).flatMap((entry, index) => (index === 0 ? [entry] : [span(' '), entry]));
    const more = count < entries.length ? [span(` +${entries.length - count}`, 'dim')] : [];
    if (count === 1 || spansWidth([...shown, ...more]) <= room)
      return [...values.fit(shown, room - spansWidth(more)), ...more];
  }
  return [];
}

function taggedStanding({ standing, tag = '' }: Card, room: number): Span | null {
  if (standing === null) return null;
  const text = `${tag} ${standing.text}`.trim();
  return widthOf(text) <= room ? span(text, standing.look) : standing;
}

/** What a dead node knew is still shown, but in grey. */
export const staleLook = ({ presence }: Card): LookName | null => (presence === 'dead' ? 'dim' : null);

/** A conflict stays red, since a decision counts whether or not the node still lives. */
const staleSpan = (each: Span, card: Card): Span =>
  each.look === 'bad' ? each : { ...each, look: staleLook(card) ?? each.look };

function fittingRows({ rows, summary }: Card, count: number): readonly CardRow[] {
  if (rows.length <= count) return rows;
  if (count === 1) return [summary];
  const minor = rows.filter(({ isMinor }) => isMinor).slice(0, rows.length - count);
  return rows.filter((row) => !minor.includes(row)).slice(-count);
}

/** Draws a card without a frame: its name, and as much of its state as fits. A dead node is red throughout. */
function paintLine(grid: Grid, card: Card, place: CardPlace, { isSelected, values }: CardContext): void {
  const { x, y, width, form, nameWidth } = place;
  const isDead = card.presence === 'dead';
  if (isSelected) grid.put(x, y, '›', isDead ? 'bad' : 'bold');
  grid.put(x + 1, y, card.name, isSelected ? (isDead ? 'badChip' : 'inverse') : isDead ? 'bad' : 'bold');
  const room = width - nameWidth - (form === 'line' ? 3 : 2);
  const { trouble, standing } = card;
  const summary = wholeRowSpans(card.summary, room, values);
  const brief = values.fit([card.brief], Number.POSITIVE_INFINITY);
  const head = trouble ?? (card.isLeader ? standing : null);
  const short =
    card.presence === 'up'
      ? values.fit([...(trouble === null ? [] : [span('!', 'warn')]), card.brief], room)
      : [span(presenceMarks[card.presence], trouble?.look)];
  const headed =
    head === null
      ? [summary]
      : [
          [head, span(' '), ...summary],
          [head, span(' '), ...brief],
          ...(card.presence === 'up' && trouble !== null ? [] : [[head]]),
        ];
  const fitting = headed.find((spans) => spansWidth(spans) <= room);
  const isCut = form === 'line' && head === null;
  const spans = fitting ?? (isCut ? rowSpans(card.summary, 0, room, values) : short);
  grid.putSpans(x + nameWidth + 2, y, spans, room, isDead ? 'bad' : null);
}

const presenceMarks = { paused: 'z', dead: '✕', absent: '?' } as const;

/** A row in `width` columns. Before a value is cut, its label gives up its alignment, and "decided" becomes a tick. */
function rowSpans(row: CardRow, labelWidth: number, width: number, values: ValuesInSight): readonly Span[] {
  const labelOf = (columns: number): Span => span(row.label === '' ? '' : `${alignLeft(row.label, columns)} `, 'dim');
  const aligned = labelOf(Math.max(labelWidth, widthOf(row.label)));
  const room = width - widthOf(aligned.text);
  if (row.type !== 'text') return [aligned, ...(row.type === 'meter' ? meter(row, room) : bar(row, room))];
  const tick = row.spans[0]?.decides === undefined ? [] : [span('✓ ', 'dim')];
  const bare = labelOf(widthOf(row.label));
  const label = [aligned, bare, ...tick].find((each) => spansWidth([each, ...row.spans]) <= width) ?? tick[0] ?? bare;
  const isLabelled = width - widthOf(label.text) >= Math.min(valueWidthMin, spansWidth(row.spans));
  return values.fit(isLabelled ? [label, ...row.spans] : row.spans, width);
}

/** A row whose text is not cut. Meters and bars adapt to `width`. */
const wholeRowSpans = (row: CardRow, width: number, values: ValuesInSight): readonly Span[] =>
  rowSpans(row, 0, row.type === 'text' ? Number.POSITIVE_INFINITY : width, values);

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
