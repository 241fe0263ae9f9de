/** Paints one line of the event log: its time, its node, and its text with the values in the picture's colours. */
import type { EventLogLine, NamedValue } from '../../views/sentences/sentence.js';
import { entriesOf } from '../../views/sentences/contents.js';
import { printable } from '../../views/words/printable.js';
import { matchesIn, type Range, withInverted } from '../parts/matches.js';
import { paragraphRows } from '../parts/rows.js';
import { clockCell } from '../state/clock.js';
import type { RunFacts } from '../state/facts.js';
import {
  bad,
  bold,
  dim,
  inverse,
  levelMark,
  levelPaint,
  type LookName,
  type Paint,
  paintAs,
  warn,
} from '../terminal/look.js';
import { alignLeft, padStyled, truncate, widthOf } from '../terminal/width.js';

export type LineStyle = {
  readonly facts: RunFacts;
  readonly width: number;
  /** The label of the node whose log this is. Its lines need no label then. Null in the log of all nodes. */
  readonly onlyNode: string | null;
  readonly labelWidth: number;
  readonly showTimes: boolean;
  readonly wrap: boolean;
  /** What to highlight. */
  readonly pattern: RegExp | null;
};

const stageLooks: { readonly [Stage in NamedValue['stage']]: LookName } = {
  requested: 'bold',
  voted: 'voted',
  decided: 'good',
};

const markOf = ({ isLoss, level }: EventLogLine): string => (isLoss ? '✕' : levelMark(level));

/** Characters before and after a match that has to be cut out of a long text. */
const matchContextLength = 10;

/** A marked line is inverted. A line that is taller than `rowsMax` keeps its start, unless that would hide its match. */
export function paintLogLine(
  line: EventLogLine,
  style: LineStyle,
  rowsMax: number,
  isMarked: boolean,
): readonly string[] {
  const { facts, width, onlyNode, labelWidth, showTimes, wrap, pattern } = style;
  const mark = line.isFault ? '──' : markOf(line).trim();
  // A mark never parts a sentence from its subject, so it takes the column of the labels.
  const hasColumn = onlyNode === null && mark === '' && (line.label !== '' || line.node === null);
  const time = showTimes ? `${clockCell(facts, line.atMs)} ` : '';
  const label = hasColumn ? `${alignLeft(line.label, labelWidth)} ` : '';
  const margin = ' '.repeat(widthOf(time + label));
  const columns = Math.max(1, width - margin.length);
  const subject = !hasColumn && line.label !== '' && (line.isFault || line.label !== onlyNode) ? `${line.label} ` : '';
  const lead = printable(`${mark} ${subject}`.trimStart());
  // A wrapped row may end early, before a long word.
  const room = (wrap && rowsMax > 1 ? (columns * (rowsMax + 1)) / 2 : columns - 1) - widthOf(lead);
  const shown = pattern === null ? line : withMatchInSight(line, pattern, room);
  const sentence = printable(shown.text);
  const text = lead + sentence;
  const wholeEnd = line.note !== undefined && text.endsWith(line.note) ? line.note.trimStart() : '';
  const pieces = wrap ? paragraphRows(text, { columns, rowsMax, wholeEnd }) : [truncate(text, columns)];
  if (isMarked)
    return pieces.map((piece, row) => inverse(alignLeft((row === 0 ? time + label : margin) + piece, width)));

  const paint = linePaint(line);
  const values = (shown.values ?? []).map(({ at, text: value, stage }) => {
    const start = lead.length + printable(shown.text.slice(0, at)).length;
    return { start, end: start + printable(value).length, look: stageLooks[stage] };
  });
  // A filter reads the label and the sentence as one text.
  const found = matchesIn(`${line.label} ${sentence}`, pattern);
  const matches = shifted(shifted(found, subject.length - line.label.length - 1), lead.length - subject.length);
  let next = 0;
  return pieces.map((piece, row) => {
    const start = Math.max(next, text.indexOf(piece.replace(/…$/, ''), next));
    next = start + piece.length;
    const head =
      row === 0
        ? dim(time) +
          withInverted(
            bold(label),
            found.filter((each) => each.start < line.label.length),
          )
        : margin;
    const body = withInverted(withValues(piece, shifted(values, -start), paint), shifted(matches, -start));
    const ruleWidth = line.isFault && row === pieces.length - 1 ? columns - widthOf(piece) - 2 : 0;
    return padStyled(head + body + (ruleWidth > 0 ? paint(` ${'─'.repeat(ruleWidth)}`) : ''), width);
  });
}

/** Adds a match that lies in the line's contents. Cuts out words before the match if it ends beyond `room` columns. */
function withMatchInSight(line: EventLogLine, pattern: RegExp, room: number): Pick<EventLogLine, 'text' | 'values'> {
  const { label, values = [] } = line;
  const [inText] = shifted(matchesIn(`${label} ${line.text}`, pattern), -label.length - 1);
  const excerpt = inText === undefined ? excerptOfContents(line, pattern) : '';
  const text = line.text + excerpt;
  const [match] = inText === undefined ? shifted(matchesIn(excerpt, pattern), line.text.length) : [inText];
  const widthBetween = (from: number, to: number): number => widthOf(printable(text.slice(from, to)));
  if (match === undefined || widthBetween(0, match.end) < room) return { text, values };
  const before = characterStart(text, match.start - matchContextLength);
  const tailStart = widthBetween(before, match.end) < room / 2 ? before : match.start;
  // The line's first words say what happened, so they get the room that is left.
  const headRoom = room - widthBetween(tailStart, match.end) - 2;
  let headEnd = characterStart(text, Math.min(tailStart, Math.floor(headRoom)));
  while (headEnd > 0 && widthBetween(0, headEnd) > headRoom) headEnd = characterStart(text, headEnd - 1);
  if (headEnd === tailStart) return { text, values };
  return {
    text: `${text.slice(0, headEnd)}…${text.slice(tailStart)}`,
    values: values.flatMap((value) => {
      if (value.at >= tailStart) return { ...value, at: value.at - tailStart + headEnd + 1 };
      return value.at < headEnd ? { ...value, text: value.text.slice(0, headEnd - value.at) } : [];
    }),
  };
}

function excerptOfContents({ contents }: EventLogLine, pattern: RegExp): string {
  for (const entry of contents === undefined ? [] : entriesOf(contents)) {
    // A filter may ask for the quotes around a whole value.
    const text = entry.search(pattern) === -1 ? `"${entry}"` : entry;
    const [match] = matchesIn(text, pattern);
    if (match === undefined) continue;
    const from = characterStart(text, match.start - matchContextLength);
    const to = characterStart(text, match.end + matchContextLength);
    return ` [${from > 0 ? '…' : ''}${text.slice(from, to)}${to < text.length ? '…' : ''}]`;
  }
  return '';
}

/** Never divides a surrogate pair. */
const characterStart = (text: string, index: number): number =>
  Math.max(0, (text.codePointAt(index - 1) ?? 0) > 0xffff ? index - 1 : index);

/** The debug lines that the log has at level info are not dimmed. */
function linePaint({ level, isFault, isLoss, isResend, isOwnWork }: EventLogLine): Paint {
  if (isFault) return warn;
  return isLoss ? bad : levelPaint(isOwnWork || isResend ? 'info' : level);
}

/** Moves ranges, and cuts off what then lies before the beginning of the text. */
const shifted = <Part extends Range>(ranges: readonly Part[], by: number): readonly Part[] =>
  ranges.map((range) => ({ ...range, start: Math.max(0, range.start + by), end: Math.max(0, range.end + by) }));

function withValues(text: string, values: readonly (Range & { readonly look: LookName })[], paint: Paint): string {
  let painted = '';
  let at = 0;
  for (const { start, end, look } of values) {
    painted += paint(text.slice(at, start)) + paintAs(look, text.slice(start, end));
    at = end;
  }
  return painted + paint(text.slice(at));
}

/**
 * A line of the log as plain text, for the clipboard and for files. A value that the line cuts short stands whole in
 * its place. Values that it counts or leaves out follow it.
 */
export function plainLogLineText(line: EventLogLine, facts: RunFacts): string {
  const { atMs, label, contents, values = [] } = line;
  const text = values.reduceRight(
    (words, { at, text: cut, whole = cut }) => words.slice(0, at) + whole + words.slice(at + cut.length),
    line.text,
  );
  const entries = contents === undefined ? [] : entriesOf(contents);
  const isWhole = entries.length === 1 && values.some(({ whole }) => whole !== undefined);
  const rest = isWhole || entries.every((entry) => text.includes(entry)) ? '' : ` ["${entries.join('", "')}"]`;
  return `${clockCell(facts, atMs)} ${markOf(line)} ${label === '' ? '' : `${label.padEnd(4)} `}${text}${rest}`;
}
