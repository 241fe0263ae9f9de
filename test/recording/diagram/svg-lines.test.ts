/** The texts in the boxes and on the arrows of an exported SVG. */
import { expect, test } from 'vitest';
import { diagramOf } from '../../../src/recording/diagram/diagram.js';
import { svgOf } from '../../../src/recording/diagram/svg.js';
import { boxLinesOf, firstWords } from '../../../src/recording/diagram/svg-lines.js';
import { simulated } from './small-run.js';

test.each(['run', 'run2', 'run3', 'replicas', 'multicast'])(
  'each box of %s shows its whole text',
  { tags: 'slow' },
  async (name) => {
    const { run, records } = await simulated(name, 1, 1_000);
    const diagram = diagramOf(run, records, { fromMs: 0, toMs: 1_000, nodes: null });
    const marks = diagram.moments.flatMap((moment) => moment.marks);
    expect(marks.map(({ type }) => type)).toContain('accept');
    const lines = [...svgOf(diagram).matchAll(/<text class="mark"[^>]*>([^<]*)</g)].map(([, line]) => line);
    expect(lines.join(' ').trim()).toBe(marks.map(({ text }) => text).join(' '));
  },
);

test('a very long value loses its middle, and its ballot stays', () => {
  const lines = boxLinesOf([
    { type: 'accept', text: `accepted ${'x'.repeat(99)} ${'word '.repeat(99)}in ballot 12.p3` },
  ]);
  expect(lines).toHaveLength(6);
  expect(lines.filter(({ length }) => length > 22)).toEqual([]);
  expect(lines.slice(-2)).toEqual(['…', expect.stringMatching(/12\.p3$/)]);
});

test('a label is cut between values', () => {
  expect(firstWords('accept 1.p1 slot 0: 18187, 19413, 15110', 32)).toBe('accept 1.p1 slot 0: 18187, …');
});
