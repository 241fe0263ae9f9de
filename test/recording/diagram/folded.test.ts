/** A run with eight clients and five learners in one diagram. */
import { expect, test } from 'vitest';
import { diagramOf } from '../../../src/recording/diagram/diagram.js';
import { withSharedLifelines } from '../../../src/recording/diagram/folded.js';
import { svgOf } from '../../../src/recording/diagram/svg.js';
import { simulated } from './small-run.js';

const { run, records } = await simulated('run2', 1, 2_000);
const { configuration } = run.preset;
const whole = diagramOf(run, records, { fromMs: 0, toMs: 2_000, nodes: null });
const folded = withSharedLifelines(whole, configuration);

test('many clients share one lifeline, and so do many learners; proposers and acceptors keep their own', () => {
  expect(folded.lifelines.map(({ label }) => label)).toEqual([
    'c11..c18',
    'p0',
    'p1',
    'p2',
    'a3',
    'a4',
    'a5',
    'l6..l10',
  ]);
  const [drawn, before] = [folded, whole].map((diagram) => Number(/ width="(\d+)"/.exec(svgOf(diagram))?.[1]));
  expect(drawn).toBeLessThan((before ?? 0) / 2);
});

test('each mark of a shared lifeline names the nodes that have it, and none is lost', () => {
  const texts = folded.moments.flatMap(({ marks }) => marks.map(({ text }) => text));
  const asked = texts.filter((text) => text.startsWith('wants '));
  expect(asked).toContain('wants 57 (c13, c14)');
  expect(asked.flatMap((text) => text.match(/c\d+/g) ?? [])).toHaveLength(8);
  const learned = texts
    .filter((text) => /^(learns|told) .*l\d/.test(text))
    .flatMap((text) => text.match(/l\d+/g) ?? []);
  expect(new Set(learned)).toEqual(new Set(['l6', 'l7', 'l8', 'l9', 'l10']));
});

test('arrows connect moments of their sender and receiver, point downwards, and join different lifelines', () => {
  expect(folded.arrows.length).toBeGreaterThan(50);
  for (const { from, to, sentMomentIndex, endMomentIndex } of folded.arrows) {
    expect(from).not.toBe(to);
    if (sentMomentIndex !== null) expect(folded.moments[sentMomentIndex]?.node).toBe(from);
    if (endMomentIndex !== null) expect(folded.moments[endMomentIndex]?.node).toBe(to);
    if (sentMomentIndex !== null && endMomentIndex !== null) expect(sentMomentIndex).toBeLessThan(endMomentIndex);
  }
});

test('killing one learner does not end the shared lifeline', async () => {
  const learner = configuration.learners[1];
  if (learner === undefined) throw new Error('run2 has five learners');
  const killed = await simulated('run2', 1, 2_000, {
    events: [{ atMs: 1_000, action: { type: 'kill', node: learner } }],
  });
  const diagram = withSharedLifelines(
    diagramOf(killed.run, killed.records, { fromMs: 0, toMs: 2_000, nodes: null }),
    configuration,
  );
  expect(svgOf(diagram)).toContain('>killed (l7)</text>');
  expect(svgOf(diagram)).not.toContain('stroke-dasharray="1 7"');
});

test('few clients keep their lifelines', async () => {
  const duel = await simulated('duel', 1, 1_000);
  const diagram = diagramOf(duel.run, duel.records, { fromMs: 0, toMs: 1_000, nodes: null });
  expect(withSharedLifelines(diagram, duel.run.preset.configuration)).toBe(diagram);
});
