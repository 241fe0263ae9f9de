import { expect, test } from 'vitest';
import { presetNames } from '../../src/preset/load.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { Preset } from '../../src/schema/preset.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { Narration } from '../../src/timeline/narration.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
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
