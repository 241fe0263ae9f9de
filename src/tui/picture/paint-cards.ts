/** Draws a card: in a frame, as a line, or as a cell. */
import { printable } from '../../views/words/printable.js';
import { secondsLeft } from '../../views/cluster/waits.js';
import type { LookName } from '../terminal/look.js';
import { alignLeft, truncate, widthOf, wrapText } from '../terminal/width.js';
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
  const look = frameLooks[card.presence] ?? (card.isCulprit ? 'bad' : isSelected ? 'plain' : 'faint');
  grid.put(x, y, `${topLeft}${level.repeat(width - 2)}${topRight}`, look);
  grid.put(x, y + height - 1, `${bottomLeft}${level.repeat(width - 2)}${bottomRight}`, look);
  const afterName = grid.put(x + 1, y, ` ${card.name} `, card.presence === 'dead' ? 'bad' : 'bold', width - 2);
  const isUp = card.presence === 'up' && card.pendingWord === undefined;
  const word = pendingSpan(card, width - 4) ?? (isUp ? card.standing : card.trouble);
  // On a narrow frame, that a node is dead or leads comes before its ballot.
  const wordWidth = word !== null && (!isUp || card.isLeader) ? widthOf(word.text) + 1 : 0;
  const tag = afterName + widthOf(card.tag ?? '') + wordWidth < x + width - 1 ? (card.tag ?? '') : '';
  const afterTag =
    tag === '' ? afterName : grid.put(afterName, y, `${tag} `, staleLook(card) ?? 'plain', x + width - 1 - afterName);
  const putInEdge = (spans: readonly Span[], row: number, side: 'left' | 'right'): void => {
    const padded = [span(' '), ...spans, span(' ')];
    const length = Math.min(width - 2, spansWidth(padded));
    if (spans.length > 0) grid.putSpans(side === 'left' ? x + 1 : x + width - 1 - length, row, padded, length);
  };
  const stale = (spans: readonly Span[]): readonly Span[] => spans.map((each) => staleSpan(each, card));
  const isSummaryCut = height === 3 && spansWidth(wholeRowSpans(card.summary, width - 4, values)) > width - 4;
  const [request, result] = isSummaryCut ? (card.splitSummary ?? []) : [];
  const rows = request === undefined ? fittingRows(card, width - 4, height - 2) : [request];
  const displaced = byRank(card.rows.filter(({ edge, label }) => edge && !rows.some((row) => row.label === label)));

  // The upper edge has a running node's standing, the lower one its faults, or that a dead node was the leader.
  const upperWord = word ?? (place.hasTitle || role === '' ? null : span(role, 'dim'));
  const upperRoom = x + width - 2 - afterTag;
  const upperRow = displaced.find(
    (row) => word === null && row.edge === 'upper' && spansWidth(wholeRowSpans(row, upperRoom, values)) <= upperRoom,
  );
  // The word for a node that is not up is never cut: the lower edge has more room.
  const isWordBelow = !isUp && word !== null && widthOf(word.text) > upperRoom && widthOf(word.text) <= width - 4;
  if (upperRow !== undefined) putInEdge(rowSpans(upperRow, 0, upperRoom, values), y, 'right');
  else if (upperWord !== null && upperRoom > 0 && !isWordBelow)
    putInEdge([span(truncate(upperWord.text, upperRoom), upperWord.look)], y, 'right');

  const lowerRows = result === undefined ? displaced.filter((row) => row !== upperRow) : [result];
  const lowerWord = isWordBelow ? word : lowerWordOf(card, lowerRows[0], width - 4);
  const lowerRoom = width - 4 - (lowerWord === null ? 0 : widthOf(lowerWord.text) + 2);
  const lower =
    lowerRows.length === 0
      ? fittingFootnote(card.footnote ?? [], lowerRoom, values)
      : edgeSpans(lowerRows, lowerRoom, values);
  if (lowerWord !== null) putInEdge([lowerWord], y + height - 1, 'right');
  const wrapped = lower.length === 0 ? wrappedAnswer(rows[height - 3], width - 4, lowerRoom) : null;
  putInEdge(stale(wrapped?.rest ?? lower), y + height - 1, 'left');

  const labelWidth =
    rows.length === 1 ? 0 : Math.max(...rows.map((row) => (row.type === 'timer' ? 0 : widthOf(row.label))));
  for (let index = 0; index < height - 2; index++) {
    grid.put(x, y + 1 + index, upright, look);
    grid.put(x + width - 1, y + 1 + index, upright, look);
    const row = wrapped !== null && index === height - 3 ? wrapped.row : rows[index];
    if (row === undefined) continue;
    const end = grid.putSpans(x + 2, y + 1 + index, stale(rowSpans(row, labelWidth, width - 4, values)), width - 4);
    if (height > 3 || card.aside?.type !== 'meter') continue;
    const room = x + width - 3 - end;
    const dots = meterDots(card.aside, room);
    if (spansWidth(dots) <= room) grid.putSpans(x + width - 2 - spansWidth(dots), y + 1, stale(dots), room);
  }
}

/** An answer that is too long for a card's last row goes on in the lower edge, if it is whole then. */
function wrappedAnswer(
  row: CardRow | undefined,
  rowWidth: number,
  edgeWidth: number,
): { readonly row: CardRow; readonly rest: readonly Span[] } | null {
  if (row?.type !== 'text' || row.spans[0]?.about !== 'answer') return null;
  const [answer] = row.spans;
  // `ValuesInSight` marks a wrong answer, and needs it in one piece.
  if (answer.isWrong === true || answer.text.length > rowWidth + edgeWidth) return null;
  const whole = printable(answer.text);
  const [first = ''] = wrapText(whole, Math.max(1, rowWidth - widthOf(row.label) - 1));
  const rest = whole.slice(first.length + 1);
  // Half of a number would be read as a whole one.
  if (whole[first.length] !== ' ' || widthOf(rest) > edgeWidth) return null;
  return { row: { ...row, spans: [span(first, answer.look)] }, rest: [span(rest, answer.look)] };
}

const pendingSpan = ({ pendingWord }: Card, room: number): Span | null =>
  pendingWord === undefined ? null : span(truncate(pendingWord, room), 'warn');

/** A running node's fault shrinks to a mark before the row beside it is cut. */
function lowerWordOf({ presence, trouble, isLeader }: Card, row: CardRow | undefined, room: number): Span | null {
  if (presence !== 'up') return presence === 'dead' && isLeader ? span('was leader', 'dim') : null;
  if (trouble === null || row?.type !== 'text') return trouble && span(truncate(trouble.text, room), trouble.look);
  const label = row.spans[0]?.decides === undefined ? widthOf(row.label) + 1 : 2;
  return label + spansWidth(row.spans) + 2 + widthOf(trouble.text) <= room ? trouble : span('!', trouble.look);
}

/** The first of the rows, and behind it those that fit whole. A meter may do without its label. */
function edgeSpans([first, ...others]: readonly CardRow[], room: number, values: ValuesInSight): readonly Span[] {
  const spans = first === undefined ? [] : [...rowSpans(first, 0, room, values)];
  for (const row of others) {
    const rest = room - spansWidth(spans) - 1;
    const next = row.type === 'meter' ? meterDots(row, rest) : wholeRowSpans(row, rest, values);
    if (spansWidth(next) <= rest) spans.push(span(' '), ...next);
  }
  return spans;
}

/** A footnote that is too long loses its label, and then whole entries from its end. */
function fittingFootnote(spans: readonly Span[], room: number, values: ValuesInSight): readonly Span[] {
  if (spansWidth(spans) <= room) return spans;
  const entries = spans.filter(({ isValue }) => isValue);
  for (let count = entries.length; count > 0 && room >= 8; count--) {
    const shown = entries.slice(0, count).flatMap((entry, index) => (index === 0 ? [entry] : [span(' '), entry]));
    const counted = `, ${entries.length - count} more`;
    const mark = spansWidth(shown) + counted.length <= room ? counted : ', …';
    const more = count < entries.length ? [span(mark, 'dim')] : [];
    if (count === 1 || spansWidth([...shown, ...more]) <= room)
      return [...values.fit(shown, room - spansWidth(more)), ...more];
  }
  return [];
}

/** What a dead node knew is still shown, but in grey. */
export const staleLook = ({ presence }: Card): LookName | null => (presence === 'dead' ? 'dim' : null);

/** A conflict stays red, since a decision counts whether or not the node still lives. */
const staleSpan = (each: Span, card: Card): Span =>
  each.look === 'bad' ? each : { ...each, look: staleLook(card) ?? each.look };

const byRank = (rows: readonly CardRow[]): readonly CardRow[] =>
  rows.toSorted((one, other) => (one.rank ?? 2) - (other.rank ?? 2));

/** The rows of the best ranks, in their usual order. A row that an edge can hold makes way for all but a timer. */
function fittingRows({ rows, summary, fittedRows }: Card, width: number, count: number): readonly CardRow[] {
  if (fittedRows !== undefined) return [...fittedRows(width, count), ...rows].slice(0, count);
  if (count === 1 && rows.length > 0) return [summary];
  if (rows.length <= count) return rows;
  const turnOf = ({ rank, edge }: CardRow): number => (rank === 5 ? 2 : edge === undefined ? 0 : 1);
  const kept = byRank(rows)
    .toSorted((one, other) => turnOf(one) - turnOf(other))
    .slice(0, count);
  return rows.filter((row) => kept.includes(row));
}

/** Draws a card without a frame: its name, and as much of its state as fits. A dead node is red throughout. */
function paintLine(grid: Grid, card: Card, place: CardPlace, { isSelected, values }: CardContext): void {
  const { x, y, width, form, nameWidth } = place;
  const isDead = card.presence === 'dead';
  if (isSelected) grid.put(x, y, '›', isDead ? 'bad' : 'bold');
  grid.put(x + 1, y, card.name, isSelected ? (isDead ? 'badChip' : 'inverse') : isDead ? 'bad' : 'bold');
  const room = width - nameWidth - (form === 'line' && (card.lines ?? card.fittedRows) === undefined ? 3 : 2);
  const spans = lineSpans(card, form, room, values);
  // A decided value that fills its cell has its tick in the gap behind the name.
  if (spans[0]?.decides !== undefined) grid.put(x + nameWidth + 1, y, '✓', 'dim');
  grid.putSpans(x + nameWidth + 2, y, spans, room, isDead ? 'bad' : null);
}

/** The longest text that fits whole. The word for a fault shrinks to a mark before a fact is left out, or who leads. */
function lineSpans(card: Card, form: CardPlace['form'], room: number, values: ValuesInSight): readonly Span[] {
  const { presence, trouble, standing, lines, brief } = card;
  const isUp = presence === 'up';
  const lead = isUp && card.isLeader ? standing : null;
  const head = lead ?? trouble;
  const mark = isUp
    ? trouble === null
      ? null
      : span('!', card.isCulprit ? 'bad' : 'warn')
    : span(presenceMarks[presence], trouble?.look);
  const headed = (first: Span | null, spans: readonly Span[]): readonly Span[] =>
    first === null ? spans : [first, span(' '), ...spans];
  const fits = (spans: readonly Span[]): boolean => spansWidth(spans) <= room;
  const whole = (spans: readonly Span[]): readonly Span[] => values.fit(spans, Number.POSITIVE_INFINITY);
  const pending = pendingSpan(card, room);
  if (pending !== null) {
    const texts = [...(lines ?? []).map(whole), wholeRowSpans(card.summary, room, values), whole([brief])];
    return texts.map((spans) => headed(pending, spans)).find(fits) ?? [pending];
  }
  if (form === 'line' && lines !== undefined) {
    const texts = [trouble, mark].flatMap((fault) => lines.map((spans) => headed(lead, headed(fault, whole(spans)))));
    const text = texts.find(fits) ?? fitted(headed(lead ?? mark, lines.at(-1) ?? []), room, values);
    const withStanding = isUp && standing !== null && !card.isLeader ? [...text, span(' '), standing] : text;
    return fits(withStanding) ? withStanding : text;
  }
  const summary = wholeRowSpans(card.summary, room, values);
  const isDecision = brief.decides !== undefined;
  if (form === 'line' && card.fittedRows !== undefined) {
    const decision = card.summary.edge === undefined ? [] : [...summary, span('  ')];
    const starts = [trouble, mark].map((fault) => headed(lead, headed(fault, decision)));
    const start = starts.find((spans) => room - spansWidth(spans) >= fittedWidthMin);
    const [row] = start === undefined ? [] : card.fittedRows(room - spansWidth(start), 1);
    if (start !== undefined && row?.type === 'text' && fits([...start, ...row.spans])) return [...start, ...row.spans];
  }
  if (head === null) {
    if (fits(summary)) return summary;
    if (form === 'line' && (card.splitSummary === undefined || room >= cutSummaryWidthMin))
      return rowSpans(card.summary, 0, room, values);
    const ticked = [span('✓', 'dim'), ...whole([brief])];
    if (isDecision && fits(ticked)) return ticked;
  } else {
    const marked = isDecision && mark !== null ? [headed(mark, whole([brief])), [mark, ...whole([brief])]] : [];
    const bare = !isUp || lead !== null ? [[head]] : isDecision ? [whole([brief])] : [];
    const faults = lead === null ? [null] : [trouble, mark];
    const texts = faults.flatMap((fault) =>
      [summary, whole([brief])].map((spans) => headed(head, headed(fault, spans))),
    );
    const fitting = [...texts, ...marked, ...bare].find(fits);
    if (fitting !== undefined) return fitting;
  }
  return values.fit([...(mark === null ? [] : [mark]), ...(isUp ? [brief] : [])], room);
}

/** Holds a field such as `promised 13`, and the number of the others. */
const fittedWidthMin = 15;

/** Holds a word of a request, and one of its result. */
const cutSummaryWidthMin = 18;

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
  // Several values need their room more than a label.
  const hasSeveral = row.spans.filter(({ isValue }) => isValue).length > 1;
  const isLabelled = width - widthOf(label.text) >= Math.min(hasSeveral ? width : valueWidthMin, spansWidth(row.spans));
  return fitted(isLabelled ? [label, ...row.spans] : row.spans, width, values);
}

/** Words that are to be kept behind a value yield only if nothing of the value would be left. */
function fitted(spans: readonly Span[], room: number, values: ValuesInSight): readonly Span[] {
  const last = spans.at(-1);
  if (last?.isKept !== true) return values.fit(spans, room);
  const before = spans.slice(0, -1);
  const rest = room - widthOf(last.text);
  const valueAt = before.findLastIndex(({ isValue }) => isValue);
  const valueWidth = Math.min(valueWidthMin, spansWidth(before.slice(valueAt, valueAt + 1)));
  const hasRoom = rest >= spansWidth(before.slice(0, valueAt)) + valueWidth;
  return hasRoom ? [...values.fit(before, rest), last] : values.fit(spans, room);
}

/** A row whose text is not cut. Meters and bars adapt to `width`. */
const wholeRowSpans = (row: CardRow, width: number, values: ValuesInSight): readonly Span[] =>
  rowSpans(row, 0, row.type === 'text' ? Number.POSITIVE_INFINITY : width, values);

type Meter = Extract<CardRow, { type: 'meter' }>;

function meter(row: Meter, room: number): readonly Span[] {
  const dots = meterDots(row, room);
  const count = row.answers.filter(Boolean).length;
  const ballot = count > 0 && row.ballot !== undefined ? ` in ${row.ballot}` : '';
  const missing = row.needed - count;
  const needs = missing > 0 ? [` needs ${missing} more`, ` ${missing} to go`] : [];
  const notes = ballot === '' ? needs : [...needs.map((need) => `${ballot},${need}`), ballot];
  return [...dots, span(notes.find((note) => spansWidth(dots) + widthOf(note) <= room) ?? '', 'dim')];
}

function meterDots({ answers, look }: Meter, room: number): readonly Span[] {
  if (answers.length > room)
    return [span(`${answers.filter(Boolean).length}`, look), span(`/${answers.length}`, 'dim')];
  const gap = answers.length * 2 - 1 <= room ? ' ' : '';
  return answers.map((has, index) => span(`${index === 0 ? '' : gap}${has ? '●' : '○'}`, has ? look : 'dim'));
}

function bar({ leftRatio, leftMs }: Extract<CardRow, { type: 'timer' }>, room: number): readonly Span[] {
  if (room < 4) return [span(`${secondsLeft(leftMs)}s`, 'warn')];
  const length = Math.min(room, 16);
  const left = Math.min(length, Math.ceil(leftRatio * length));
  return [span('━'.repeat(left), 'warn'), span('─'.repeat(length - left), 'faint')];
}
