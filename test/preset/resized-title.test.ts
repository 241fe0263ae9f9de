/** The title of a built-in preset is written for its size. */
import { expect, test } from 'vitest';
import { loadPreset } from '../../src/preset/load.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { Preset } from '../../src/schema/preset.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { createTraceHash } from '../../src/sim/seeds/trace-hash.js';

async function presetOf(name: string, ...overrides: readonly string[]): Promise<Preset> {
  const loaded = await loadPreset(name, { presetsFolder: 'presets', overrides, seed: 1 });
  return loaded.ok ? loaded.preset : expect.fail(loaded.reason);
}

const written = 'One proposer, three acceptors, one learner, four clients';

test.each([
  ['run3', ['nodes.acceptors=5'], 'A resized run of 11 nodes'],
  ['run3', ['nodes.acceptors=2', 'nodes.learners=2'], 'A resized run of 9 nodes'],
  ['replicas', ['f=2'], 'A resized run of 7 nodes'],
  ['multicast', ['values=10'], 'A resized run of 9 nodes'],
  ['run3', ['nodes.acceptors=3', 'loss=20%', 'clients.0.value=x'], written],
  ['run3', ['nodes.acceptors=5', 'title=Mine'], 'Mine'],
  ['presets/run3.yaml', ['nodes.acceptors=5'], written],
])('%s with %j has the title "%s"', async (name, overrides, title) => {
  expect((await presetOf(name, ...overrides)).title).toBe(title);
});

test('a replaced title does not change the trace hash', async () => {
  const hashOf = (preset: Preset): string => {
    const hash = createTraceHash();
    runPreset({ preset, seed: 1, createMachine, onRecord: hash.fold });
    return hash.digest();
  };
  const file = await presetOf('presets/run3.yaml', 'nodes.acceptors=5');
  expect(hashOf(await presetOf('run3', 'nodes.acceptors=5'))).toBe(hashOf({ ...file, name: 'run3' }));
});
