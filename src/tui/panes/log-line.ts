/** Paints one line of the event log: its time, its node, and its text with the values in the picture's colours. */
import type { EventLogLine, NamedValue } from '../../views/sentences/sentence.js';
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

const lateMark = ({ isLate }: EventLogLine): string => (isLate ? '(late) ' : '');

/** A marked line is inverted. A line that is taller than `rowsMax` keeps its start. */
export function paintLogLine(
  line: EventLogLine,
  style: LineStyle,
  rowsMax: number,
  isMarked: boolean,
): readonly string[] {
  const { facts, width, onlyNode, labelWidth, showTimes, wrap, pattern } = style;
  const hasColumn = onlyNode === null && !line.isFault;
  const time = showTimes ? `${clockCell(facts, line.atMs)} ` : '';
  const label = hasColumn ? `${alignLeft(line.label, labelWidth)} ` : '';
  const margin = ' '.repeat(widthOf(time + label));
  const columns = Math.max(1, width - margin.length);
  const subject = !hasColumn && line.label !== '' && (line.isFault || line.label !== onlyNode) ? `${line.label} ` : '';
  const lead = printable(`${line.isFault ? '──' : levelMark(line.level)} ${lateMark(line)}${subject}`.trimStart());
  const sentence = printable(line.text);
  const text = lead + sentence;
  const pieces = wrap ? paragraphRows(text, { columns, rowsMax }) : [truncate(text, columns)];
  if (isMarked)
    return pieces.map((piece, row) => inverse(alignLeft((row === 0 ? time + label : margin) + piece, width)));

  const paint = linePaint(line);
  const values = (line.values ?? []).map(({ at, text: value, stage }) => {
    const start = lead.length + printable(line.text.slice(0, at)).length;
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

/** Own work and losses have the level debug only to stay out of the log of all nodes, so they are not dimmed. */
function linePaint({ level, isFault, isLoss, isOwnWork }: EventLogLine): Paint {
  if (isFault) return warn;
  return isLoss ? bad : levelPaint(isOwnWork ? 'info' : level);
}

/** Moves ranges, and cuts off what then lies before the beginning of the text. */
const shifted = <Part extends Range>(ranges: readonly Part[], by: number): readonly Part[] =>
  ranges.map((range) => ({ ...range, start: Math.max(0, range.start + by), end: Math.max(0, range.end + by) }));

function withValues(text: string, values: readonly (Range & { readonly look: LookName })[], paint: Paint): string {
  let [painted, at] = ['', 0];
  for (const { start, end, look } of values) {
    painted += paint(text.slice(at, start)) + paintAs(look, text.slice(start, end));
    at = end;
  }
  return painted + paint(text.slice(at));
}

/** A line of the log as plain text, for the clipboard and for files. */
export const plainLogLineText = (line: EventLogLine, facts: RunFacts): string =>
  `${clockCell(facts, line.atMs)} ${line.label.padEnd(4)} ${levelMark(line.level)} ${lateMark(line)}${line.text}`;
