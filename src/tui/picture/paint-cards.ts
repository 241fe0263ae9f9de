/** Draws a card: in a frame, as a line, or as a cell. */
import { printable } from '../../views/words/printable.js';
import { secondsLeft } from '../../views/cluster/waits.js';
import type { LookName } from '../terminal/look.js';
import { alignLeft, truncate, widthOf, wrapText } from '../terminal/width.js';
import type { CardPlace } from './arrange.js';
import { type Grid, spansWidth } from './grid.js';
import { type Card, type CardRow, type Span, span } from './model.js';
import { valueWidthMin, type ValuesInSight } from './values.js';

type CardContext = {
  /** Stands on a frame whose column has no room for titles. */
  readonly role: string;
  readonly isSelected: boolean;
  /** Whether the card's decided value stands in the title of its strip. */
  readonly isInTitle: boolean;
  readonly values: ValuesInSight;
};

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
  const upperRoom = x + width - 2 - afterTag;
  const split =
    height === 3 ? splitRows(card, { room: width - 4, upperRoom: word === null ? upperRoom : 0 }, values) : null;
  const rows = split === null ? fittingRows(card, width - 4, height - 2) : [split.row];
  const displaced =
    split?.inEdges ?? byRank(card.rows.filter(({ edge, label }) => edge && !rows.some((row) => row.label === label)));

  // The upper edge has a running node's standing, the lower one its faults, or that a dead node was the leader.
  const upperWord = word ?? (place.hasTitle || role === '' ? null : span(role, 'dim'));
  const upperRow = displaced.find(
    (row) => word === null && row.edge === 'upper' && spansWidth(wholeRowSpans(row, upperRoom, values)) <= upperRoom,
  );
  // The word for a node that is not up is never cut: the lower edge has more room.
  const isWordBelow = !isUp && word !== null && widthOf(word.text) > upperRoom && widthOf(word.text) <= width - 4;
  if (upperRow !== undefined) putInEdge(rowSpans(upperRow, 0, upperRoom, values), y, 'right');
  else if (upperWord !== null && upperRoom > 0 && !isWordBelow)
    putInEdge([span(truncate(upperWord.text, upperRoom), upperWord.look)], y, 'right');

  const lowerRows = displaced.filter((row) => row !== upperRow);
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

/**
 * The rows of a frame with one row, if its summary is too long for that. The request has the row, and its result the
 * lower edge. If only the two together hold the result, the request moves to the upper edge.
 */
function splitRows(
  { summary, splitSummary }: Card,
  { room, upperRoom }: { readonly room: number; readonly upperRoom: number },
  values: ValuesInSight,
): { readonly row: CardRow; readonly inEdges: readonly CardRow[] } | null {
  const fits = (row: CardRow, width: number): boolean => spansWidth(wholeRowSpans(row, width, values)) <= width;
  if (splitSummary === undefined || fits(summary, room)) return null;
  const [request, result] = splitSummary;
  if (fits(result, room) || !fits(request, upperRoom) || wrappedAnswer(result, room, room) === null)
    return { row: request, inEdges: [result] };
  return { row: result, inEdges: [{ ...request, edge: 'upper' }] };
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

/** A running node's fault shrinks to a short word, and then to a mark, before the row beside it is cut. */
function lowerWordOf(card: Card, row: CardRow | undefined, room: number): Span | null {
  const { presence, trouble, isLeader } = card;
  if (presence !== 'up') return presence === 'dead' && isLeader ? span('was leader', 'dim') : null;
  if (trouble === null || row?.type !== 'text') return trouble && span(truncate(trouble.text, room), trouble.look);
  const label = row.spans[0]?.decides === undefined ? widthOf(row.label) + 1 : 2;
  const rest = room - label - spansWidth(row.spans) - 2;
  return troubleWords(card).find(({ text }) => widthOf(text) <= rest) ?? span('!', trouble.look);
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
function paintLine(grid: Grid, card: Card, place: CardPlace, { isSelected, isInTitle, values }: CardContext): void {
  const { x, y, width, form, nameWidth } = place;
  const isDead = card.presence === 'dead';
  if (isSelected) grid.put(x, y, '›', isDead ? 'bad' : 'bold');
  grid.put(x + 1, y, card.name, isSelected ? (isDead ? 'badChip' : 'inverse') : isDead ? 'bad' : 'bold');
  const room = width - nameWidth - (form === 'line' && (card.lines ?? card.fittedRows) === undefined ? 3 : 2);
  const isTicked = isInTitle && form === 'cell';
  const spans = isTicked ? tickedCell(card, room, values) : lineSpans(card, form, room, values);
  // The tick of a decided value stands in the gap behind the name, if the value or a fault fills the cell.
  const isTickLeftOut = isTicked && card.presence === 'up' && !spans.some(({ text }) => text === tick.text);
  if (spans[0]?.decides !== undefined || isTickLeftOut) grid.put(x + nameWidth + 1, y, '✓', 'dim');
  grid.putSpans(x + nameWidth + 2, y, withWideDividers(spans, room), room, isDead ? 'bad' : null);
}

type Spans = readonly Span[];

const tick = span('✓', 'dim');

/** Parts a word from a value, in the room of a space. */
const divider = span('|', 'dim');

/** Dividers become the usual dots, if that fits. */
function withWideDividers(spans: Spans, room: number): Spans {
  const wide = spans.map((each) => (each === divider ? span(' · ', 'dim') : each));
  return spansWidth(wide) <= room ? wide : spans;
}

/** A word right before a value would read as a part of it, as in "cut tea". A mark of one column does not. */
function headed(first: Span | null, spans: Spans): Spans {
  if (first === null) return spans;
  const next = spans.find(({ text }) => text !== '');
  if (next?.isValue !== true || widthOf(first.text) === 1) return [first, span(' '), ...spans];
  return [first, next.decides === undefined ? divider : tick, ...spans];
}

/** What is wrong with the node, in its usual words and in a short one. Empty if nothing is. */
const troubleWords = ({ trouble }: Card): Spans =>
  trouble === null ? [] : [trouble, span(trouble.short ?? trouble.text, trouble.look)];

/** The last resort, where not even a short word has room. */
function troubleMark({ presence, trouble, isCulprit }: Card): Span | null {
  if (presence !== 'up') return span(presenceMarks[presence], trouble?.look);
  return trouble && span('!', isCulprit ? 'bad' : 'warn');
}

/** A cell whose decided value stands in the title of its strip. It repeats the value only if its state leaves the room. */
function tickedCell(card: Card, room: number, values: ValuesInSight): Spans {
  const pending = pendingSpan(card, room);
  if (pending !== null) return [pending];
  const value = values.fit([card.brief], Number.POSITIVE_INFINITY);
  const ticked = [tick, ...value];
  const tickAlone = [span('✓', 'good')];
  const words = troubleWords(card);
  const withWords = [ticked, tickAlone].flatMap((known) => words.map((word) => headed(word, known)));
  const texts = words.length === 0 ? [ticked, value, tickAlone] : [...withWords, ...words.map((word) => [word])];
  return texts.find((spans) => spansWidth(spans) <= room) ?? headed(troubleMark(card), [tick]);
}

/**
 * The longest text that fits whole. A node's role, and that it is not up, are words to the last. A running node's fault
 * shrinks to a short word, and then to a mark, before a fact is left out.
 */
function lineSpans(card: Card, form: CardPlace['form'], room: number, values: ValuesInSight): Spans {
  const { presence, trouble, standing, lines, brief } = card;
  const isUp = presence === 'up';
  const lead = isUp && card.isLeader ? standing : null;
  const mark = troubleMark(card);
  const fits = (spans: Spans): boolean => spansWidth(spans) <= room;
  const whole = (spans: Spans): Spans => values.fit(spans, Number.POSITIVE_INFINITY);
  const pending = pendingSpan(card, room);
  if (pending !== null) {
    const texts = [...(lines ?? []).map(whole), wholeRowSpans(card.summary, room, values), whole([brief])];
    return texts.map((spans) => headed(pending, spans)).find(fits) ?? [pending];
  }
  if (form === 'line' && lines !== undefined) return factsLine(card, room, values);
  const summary = wholeRowSpans(card.summary, room, values);
  const isDecision = brief.decides !== undefined;
  if (form === 'line' && card.fittedRows !== undefined) {
    const decision = card.summary.edge === undefined ? [] : [...summary, span('  ')];
    const starts = [trouble, mark].map((fault) => headed(lead, headed(fault, decision)));
    const start = starts.find((spans) => room - spansWidth(spans) >= fittedWidthMin);
    const [row] = start === undefined ? [] : card.fittedRows(room - spansWidth(start), 1);
    if (start !== undefined && row?.type === 'text' && fits([...start, ...row.spans])) return [...start, ...row.spans];
  }
  const briefs = [...(isDecision ? [[tick, ...whole([brief])]] : []), whole([brief])];
  if (lead === null && trouble === null) {
    if (fits(summary)) return summary;
    if (form === 'line' && card.splitSummary === undefined) return rowSpans(card.summary, 0, room, values);
    return briefs.find(fits) ?? values.fit([brief], room);
  }
  const words = troubleWords(card);
  const faults = lead === null ? words : [...words, mark];
  const withFacts = faults.flatMap((fault) => [summary, ...briefs].map((spans) => headed(lead, headed(fault, spans))));
  const marked = isDecision && mark !== null ? [headed(mark, whole([brief])), [mark, ...whole([brief])]] : [];
  const alone = (lead === null ? words : [lead]).map((word) => [word]);
  // A decision comes before a running node's fault, and a wrong one before any word.
  const isDecisionFirst = isDecision && (isUp || values.isInConflict(brief));
  const lastTexts = isDecisionFirst ? [...marked, whole([brief])] : alone;
  const cut = [...(mark === null ? [] : [mark]), ...(isUp || isDecisionFirst ? [brief] : [])];
  return [...withFacts, ...lastTexts].find(fits) ?? values.fit(cut, room);
}

/** The line of a card that has `lines`. Its ballots yield before its value is cut. */
function factsLine(card: Card, room: number, values: ValuesInSight): Spans {
  const { standing, lines = [], lineWithoutValue, brief } = card;
  const isUp = card.presence === 'up';
  const role = isUp && (card.isLeader || card.isStandingRole === true) ? standing : null;
  const faults = isUp ? [...troubleWords(card), troubleMark(card)] : [card.trouble];
  const fits = (spans: Spans): boolean => spansWidth(spans) <= room;
  const firstWhole = (texts: readonly Spans[]): Spans | undefined => {
    const wholeTexts = texts.map((spans) => values.fit(spans, Number.POSITIVE_INFINITY));
    return faults.flatMap((fault) => wholeTexts.map((spans) => headed(role, headed(fault, spans)))).find(fits);
  };
  const shortest = lines.at(-1) ?? [];
  const valuesAlone = shortest.flatMap((each) => {
    if (each.decides !== undefined) return [[tick, each]];
    return each.isValue === true && each.isGivenUp !== true ? [[brief.isValue === true ? brief : each]] : [];
  });
  const text =
    firstWhole(lines) ??
    firstWhole(valuesAlone.slice(-1)) ??
    firstWhole(lineWithoutValue === undefined ? [] : [lineWithoutValue]) ??
    fitted(headed(role, headed(faults.at(-1) ?? null, shortest)), room, values);
  const gap = text.at(-1)?.isValue === true ? divider : span(' ');
  const withStanding = isUp && role === null && standing !== null ? [...text, gap, standing] : text;
  return fits(withStanding) ? withStanding : text;
}

/** Holds a field such as `promised 13`, and the number of the others. */
const fittedWidthMin = 15;

const presenceMarks = { paused: 'z', dead: '✕', absent: '?' } as const;

/** A row in `width` columns. Before a value is cut, its label gives up its alignment, becomes a mark, or goes. */
function rowSpans(row: CardRow, labelWidth: number, width: number, values: ValuesInSight): readonly Span[] {
  const labelOf = (columns: number): Span => span(row.label === '' ? '' : `${alignLeft(row.label, columns)} `, 'dim');
  const aligned = labelOf(Math.max(labelWidth, widthOf(row.label)));
  const room = width - widthOf(aligned.text);
  if (row.type !== 'text') return [aligned, ...(row.type === 'meter' ? meter(row, room) : bar(row, room))];
  const mark = row.spans[0]?.decides === undefined ? row.mark : '✓';
  const marks = mark === undefined ? [] : [span(`${mark} `, 'dim')];
  const bare = labelOf(widthOf(row.label));
  const label = [aligned, bare, ...marks].find((each) => spansWidth([each, ...row.spans]) <= width) ?? marks[0] ?? bare;
  // Several values need their room more than a label, and so does one that is whole without it.
  const hasSeveral = row.spans.filter(({ isValue }) => isValue).length > 1;
  const needed = spansWidth(row.spans.filter(({ isValue, isKept }) => isValue || isKept));
  const isWholeAlone = row.spans.some(({ isValue }) => isValue) && needed <= width;
  const least = hasSeveral ? width : Math.max(valueWidthMin, isWholeAlone ? needed : 0);
  const isLabelled = width - widthOf(label.text) >= Math.min(least, spansWidth(row.spans));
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
