/**
 * The line of time, which is the lower edge of the nodes' frame. It spans the whole run.
 *
 *     ╰─ 0:00 ━━━★━━━━◆━━━━━━━✕━━━━━━━━┃ now ─╯
 */
import { outranks, type TimeMark, type TimeMarkKind, type TimeMarks } from '../../timeline/time-marks.js';
import { borderPaint } from '../parts/frame.js';
import type { RunFacts } from '../state/facts.js';
import type { State } from '../state/state.js';
import { bold, dim, type LookName, paintAs } from '../terminal/look.js';

export const timeMarkLegend: {
  readonly [kind in TimeMarkKind]: { readonly sample: string; readonly look: LookName; readonly meaning: string };
} = {
  decision: { sample: '◆', look: 'good', meaning: 'a decision' },
  leader: { sample: '★', look: 'bold', meaning: 'a new leader' },
  halt: { sample: '✕', look: 'bad', meaning: 'a node ends' },
  pause: { sample: 'z', look: 'warn', meaning: 'a node is paused' },
  fault: { sample: '╪', look: 'warn', meaning: 'another fault begins or ends' },
  violation: { sample: '!', look: 'alarm', meaning: 'a violation' },
};

const leftWidth = '╰─ 0:00 '.length;
const rightWidth = ' now ─╯'.length;

/** The cells of the line. The last one is kept free of marks, for the pointer to the present. */
type Scale = {
  readonly version: number;
  readonly cellMs: number;
  readonly cells: readonly (TimeMark | undefined)[];
};

/** The line is painted in every frame, but its cells change only with a new mark or a new scale. */
const scales = new WeakMap<TimeMarks, Scale>();

/** The scale grows in steps of this factor, so that the marks do not creep with every record. */
const scaleStep = 1.03;

function scaleOf(timeMarks: TimeMarks, columns: number): Scale {
  const length = Math.max(2, columns - leftWidth - rightWidth);
  const spanMs = scaleStep ** (Math.floor(Math.log(Math.max(1, timeMarks.endMs)) / Math.log(scaleStep)) + 1);
  const cellMs = spanMs / (length - 1);
  const { version } = timeMarks;
  const known = scales.get(timeMarks);
  if (known?.version === version && known.cellMs === cellMs && known.cells.length === length) return known;
  const cells = new Array<TimeMark | undefined>(length).fill(undefined);
  for (const mark of timeMarks.marks) {
    const cell = Math.max(0, Math.floor(mark.atMs / cellMs));
    if (outranks(mark, cells[cell])) cells[cell] = mark;
  }
  const scale = { version, cellMs, cells };
  scales.set(timeMarks, scale);
  return scale;
}

/** Returns the framed rows of the nodes, with the line of time in place of their lower edge. */
export const withTimeLine = (rows: readonly string[], state: State, facts: RunFacts): readonly string[] => [
  ...rows.slice(0, -1),
  paintTimeLine(state, facts),
];

function paintTimeLine({ columns, view }: State, { events, viewedEvent, kind, endReason }: RunFacts): string {
  const { cells, cellMs } = scaleOf(events.timeMarks, columns);
  const isPast = viewedEvent?.isPast === true && viewedEvent.event < events.total;
  const pointer = isPast ? Math.floor(events.timeMarks.runningTime.msAt(viewedEvent.atMs) / cellMs) : cells.length - 1;
  const border = borderPaint({ isFocused: view.focus === 'nodes' });
  let line = '';
  let drawn = 0;
  const drawUpTo = (end: number): void => {
    if (end > drawn) line += border((drawn > pointer ? '─' : '━').repeat(end - drawn));
    drawn = end + 1;
  };
  for (const [cell, mark] of cells.entries()) {
    if (cell === pointer) {
      drawUpTo(cell);
      line += bold('┃');
    } else if (mark !== undefined) {
      drawUpTo(cell);
      line += paintAs(timeMarkLegend[mark.kind].look, timeMarkLegend[mark.kind].sample);
    }
  }
  drawUpTo(cells.length);
  const end = kind === 'recorded' || endReason !== null ? 'end' : 'now';
  return `${border('╰─')} ${dim('0:00')} ${line} ${dim(end)} ${border('─╯')}`;
}

/** The event that a column of the line stands for: that of its mark, or else the one at its time. */
export function eventAtColumn(column: number, { columns }: State, { events }: RunFacts): number | 'present' {
  const { cells, cellMs } = scaleOf(events.timeMarks, columns);
  const cell = column - leftWidth;
  if (cell < 0) return events.first;
  if (cell >= cells.length - 1) return 'present';
  // A binary search for the last event that is not after the middle of the cell, in running time.
  let low = events.first;
  let high = events.total;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (events.timeMarks.runningTime.msAt(events.timeOf(middle)) <= (cell + 0.5) * cellMs) low = middle;
    else high = middle - 1;
  }
  return cells[cell]?.event ?? low;
}
