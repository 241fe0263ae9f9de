/** A painted frame, and the figures that are read off it. */
import type { NodeId } from '../../../src/paxos/ballot.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import type { CardPlace } from '../../../src/tui/picture/arrange.js';

export type Frame = {
  /** Without their colours. */
  readonly rows: readonly string[];
  readonly showsCharts: boolean;
  /** Where the cards stand inside the picture's frame; null if no picture is shown. */
  readonly cardPlaces: ReadonlyMap<NodeId, CardPlace> | null;
  /** The chip that begins the second row. */
  readonly badge: { readonly text: string; readonly colour: 'green' | 'amber' | 'other' };
  /** The records that the whole screen has taken. */
  readonly sorted: readonly TraceRecord[];
  /** The frame's moment, as a timestamp of the trace. */
  readonly atMs: number;
};

/** A text column by column. The second column of a wide letter is empty. */
export const columnsOf = (text: string): readonly string[] =>
  [...text].flatMap((letter) => (/[\u3000-\u9fff]/.test(letter) ? [letter, ''] : [letter]));

/** Like `slice`, but by columns. */
export const sliceColumns = (row: string, from: number, to?: number): string => columnsOf(row).slice(from, to).join('');

export type Figure = {
  readonly kind: string;
  readonly shown: string;
  readonly expected: string;
  /** The text on the screen that holds the figure. */
  readonly source: string;
};

/** Where a kind of figure stands, and what it should read. The pattern's group is the figure. */
type Reading<Subject> = readonly [pattern: RegExp, expected: (subject: Subject) => string];
export type Readings<Subject> = { readonly [kind: string]: Reading<Subject> };

export const read = <Subject>(readings: Readings<Subject>, text: string, subject: Subject): readonly Figure[] =>
  Object.entries(readings).flatMap(([kind, [pattern, expected]]) => {
    const [source, shown] = pattern.exec(text) ?? [];
    return source === undefined || shown === undefined ? [] : { kind, shown, expected: expected(subject), source };
  });

/** A rule that holds or does not: `shown` is wrong unless `isRight`. */
export const rule = (kind: string, source: string, isRight: boolean, expected: string): Figure => ({
  kind,
  shown: source,
  expected: isRight ? source : expected,
  source,
});
