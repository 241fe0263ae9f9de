/**
 * Computes the positions in the SVG. Time runs downward in rows, not to scale. Events at about the same time share a
 * row. An arrow goes down by at least one row. A long pause between two rows makes the gap between them taller.
 */
import { maxOf } from '../../collections/long-lists.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Diagram, Moment } from './diagram.js';
import { boxLinesOf } from './svg-lines.js';

export type SvgLayout = {
  readonly width: number;
  /** Position of the lower end of the lifelines. */
  readonly lifelinesBottom: number;
  nodeX(node: NodeId): number;
  /** Returns the y coordinate of the event with this index in `Diagram.moments`. */
  momentY(moment: number): number;
  /** The rows. Each has one label on the time axis. */
  readonly rows: readonly { readonly y: number; readonly atMs: number }[];
  /** The notes about the whole cluster. Each has a line of its own, below the row that caused it. */
  readonly clusterNotes: readonly { readonly y: number; readonly text: string }[];
};

export const diagramSizes = {
  /**
   * Distance between two lifelines. It must leave room for an arrow's label between the boxes on neighbouring
   * lifelines.
   */
  column: 224,
  left: 92,
  /** Margin between the time axis and the first lifeline, and between the last lifeline and the right edge. */
  side: 96,
  top: 132,
  boxLine: 17,
  box: 8,
  character: 6.7,
} as const;

const rowHeightMin = 36;
/** Free space above and below the notes of a row, for the labels of the arrows that cross them. */
const noteMargins = { above: 20, below: 48 } as const;
/** Events can share a row only if they are at most this far apart in time. */
const rowMergeWindowMs = 5;
/** Extra space between two rows: `gap` is added if at least `ms` have passed between them. */
const rowGapsByWait = [
  { ms: 1_000, gap: 44 },
  { ms: 100, gap: 30 },
  { ms: 20, gap: 16 },
  { ms: 5, gap: 6 },
] as const;

type Row = {
  readonly atMs: number;
  lastMomentMs: number;
  readonly momentIndexes: number[];
  readonly nodes: Set<NodeId>;
};

export function layoutOf(diagram: Diagram): SvgLayout {
  const { lifelines, moments } = diagram;
  const columns = new Map(
    lifelines.map(({ node }, index) => [node, diagramSizes.left + diagramSizes.side + index * diagramSizes.column]),
  );
  const rows = rowsOf(diagram);
  const ys: number[] = [];
  let y = diagramSizes.top;
  const clusterNotes: { y: number; text: string }[] = [];
  let before: Row | null = null;
  const placed = rows.map((row) => {
    const half = (rowHeightOf(row, moments) + rowHeightMin) / 2;
    y += half + (before === null ? 0 : rowGapForWait(row.atMs - before.lastMomentMs));
    for (const moment of row.momentIndexes) ys[moment] = y;
    const at = { y, atMs: row.atMs };
    y += half;
    const notes = row.momentIndexes.flatMap((moment) => moments[moment]?.clusterNotes ?? []);
    for (const [place, text] of notes.entries())
      clusterNotes.push({ y: y + noteMargins.above + (place + 1) * diagramSizes.boxLine, text });
    if (notes.length > 0) y += noteMargins.above + noteMargins.below + notes.length * diagramSizes.boxLine;
    before = row;
    return at;
  });
  return {
    width: diagramSizes.left + 2 * diagramSizes.side + Math.max(0, lifelines.length - 1) * diagramSizes.column,
    lifelinesBottom: y + 20,
    nodeX: (node) => columns.get(node) ?? diagramSizes.left,
    momentY: (moment) => ys[moment] ?? diagramSizes.top,
    rows: placed,
    clusterNotes,
  };
}

function rowsOf({ moments, arrows }: Diagram): readonly Row[] {
  const rows: Row[] = [];
  const rowOf: number[] = [];
  const sentAt = new Map<number, number[]>();
  for (const { sentMomentIndex, endMomentIndex } of arrows) {
    if (sentMomentIndex !== null && endMomentIndex !== null)
      sentAt.set(endMomentIndex, [...(sentAt.get(endMomentIndex) ?? []), sentMomentIndex]);
  }
  for (const [index, { node, atMs }] of moments.entries()) {
    let row = rows.at(-1);
    const isCaused = sentAt.get(index)?.some((sent) => rowOf[sent] === rows.length - 1) === true;
    if (row === undefined || isCaused || row.nodes.has(node) || atMs - row.atMs > rowMergeWindowMs) {
      row = { atMs, lastMomentMs: atMs, momentIndexes: [], nodes: new Set() };
      rows.push(row);
    }
    row.momentIndexes.push(index);
    row.nodes.add(node);
    row.lastMomentMs = atMs;
    rowOf[index] = rows.length - 1;
  }
  return rows;
}

/** Returns the height of the tallest box in the row. */
function rowHeightOf(row: Row, moments: readonly Moment[]): number {
  const lines = row.momentIndexes.map((moment) => boxLinesOf(moments[moment]?.marks ?? []).length);
  return maxOf(lines, 0) * diagramSizes.boxLine;
}

const rowGapForWait = (ms: number): number => rowGapsByWait.find((wait) => ms >= wait.ms)?.gap ?? 0;

const wideCharacterPattern =
  /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60]|\p{Extended_Pictographic}/u;

/** Estimates the width of a text. Fonts differ, so it cannot be exact. */
export const textWidthOf = (text: string): number =>
  [...text].reduce(
    (width, character) => width + diagramSizes.character * (wideCharacterPattern.test(character) ? 1.8 : 1),
    0,
  );
