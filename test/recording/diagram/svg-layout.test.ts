/** The positions in an exported SVG. */
import { expect, test } from 'vitest';
import { diagramOf } from '../../../src/recording/diagram/diagram.js';
import { diagramSizes, layoutOf } from '../../../src/recording/diagram/svg-layout.js';
import { simulated } from './small-run.js';

test.each(['run3', 'replicas'])('each note about the cluster has room of its own in %s', async (name) => {
  const { run, records } = await simulated(name, 1, 1_000);
  const { rows, clusterNotes } = layoutOf(diagramOf(run, records, { fromMs: 0, toMs: 1_000, nodes: null }));
  expect(clusterNotes).not.toEqual([]);
  for (const note of clusterNotes) {
    const isWithin = (lines: number, y: number): boolean => Math.abs(y - note.y) < lines * diagramSizes.boxLine;
    expect(rows.filter(({ y }) => isWithin(3, y))).toEqual([]);
    expect(clusterNotes.filter(({ y }) => isWithin(1, y))).toEqual([note]);
  }
});
