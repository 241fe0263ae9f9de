import { expect, test } from 'vitest';
import { presetNames } from '../../src/preset/load.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { Preset } from '../../src/schema/preset.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { Narration } from '../../src/timeline/narration.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import { presetFile } from '../tui/demo/audience.js';
import { presetWith } from '../tui/scene.js';

function narrate(preset: Preset, { seed = 1, untilMs = 0 } = {}) {
  const cluster = createClusterView();
  const narration = new Narration(preset, cluster);
  const { hash } = runPreset({
    preset,
    seed,
    untilMs,
    createMachine,
    onRecord(record) {
      narration.approach(record);
      cluster.fold(record);
      narration.fold(record);
    },
  });
  const events = narration.remarks.filter(({ number }) => number > 0).map(({ event }) => event);
  return { narration, hash, events };
}

test('the shipped captions keep their runs and their events', { tags: 'slow' }, async () => {
  const lines: string[] = [];
  for (const name of await presetNames('presets')) {
    const preset = await presetWith(name, []);
    const captions = preset.narration?.captions ?? [];
    if (captions.length === 0) continue;
    const { hash, events } = narrate(preset);
    lines.push(`${name}, trace ${hash}`, ...captions.map(({ when }, index) => `  ${when}: event ${events[index]}`));
  }
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('golden/caption-events.txt');
});

const decree = { nodes: { proposers: 1, acceptors: 3, learners: 1 }, clients: [{ value: 'thé' }] };

const withMoments = (data: object, moments: readonly string[]) =>
  presetWith(presetFile({ ...data, captions: moments.map((when) => ({ when, say: 'Look.' })) }), []);

test.each([
  { moments: ['a1 receives prepare', 'a1 promises', 'a1 sends promise', 'chosen thé'], places: [0, 0, 0, 1] },
  { moments: ['promises', 'promises', 'promises 1.p0'], places: [0, 1, 2] },
  { moments: ['receives prepare', 'promises', 'receives prepare', 'promises'], places: [0, 0, 1, 1] },
  { moments: ['a1 receives prepare', 'a1 crashes', 'a1 promises'], places: [0] },
  { moments: ['chosen', 'gets-answer thé', 'c5 learns'], places: [0, 1, 1] },
  { moments: ['l4 gets-answer'], places: [] },
])('captions share a record only if their verbs differ: $moments', async ({ moments, places }) => {
  const { events } = narrate(await withMoments(decree, moments));
  expect(events.map((event) => [...new Set(events)].indexOf(event))).toEqual(places);
});

test('a moment after the outcome is told', async () => {
  const election = { f: 1, clients: [{ lanes: [['put A 1']] }], faults: [{ at: '1s', do: 'kill leader' }] };
  const preset = await withMoments({ ...election, headless: 'slow' }, ['crashes', 'leads']);
  const { narration, events } = narrate(preset, { untilMs: 4_000 });
  expect(narration).toMatchObject({ ending: { type: 'outcome' }, nextCaption: null });
  expect(events[1]).toBeGreaterThan(narration.ending?.event ?? Number.NaN);
});

test('proposer-0-fails-after tells all, also if slot 0 is decided before the crash', async () => {
  const preset = await presetWith('proposer-0-fails-after', []);
  expect(narrate({ ...preset, headlessPace: 'slow' }, { seed: 4 }).events).toHaveLength(3);
});
