/**
 * Shrinks a failing seed of an atomic broadcast to a short scenario with the same violation. Every remaining command is
 * needed.
 */
import { expect, test } from 'vitest';
import { broadcastClusterWords } from '../../../../src/protocols/broadcast/lab/shrinker.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { brokenVersionOf } from '../../../../src/sim/gallery/broken-versions.js';
import { roleCountsOf } from '../../../../src/sim/shrink/smaller-cluster.js';
import { exhibitPreset } from '../../../sim/gallery/exhibit-preset.js';
import { replayScenario } from '../../../../src/sim/scenario/replay.js';
import { createScriptRunner } from '../../../../src/sim/shrink/script-runner.js';
import { layoutOfScript, scenarioText } from '../../../../src/sim/shrink/script.js';
import { shrinkSeed } from '../../../../src/sim/shrink/shrink.js';
import { runWithRandomFaults } from '../../../../src/sim/seeds/run-seed.js';
import { verdictAlone } from '../../../sim/judged.js';

const quirk = 'founds-alone';
const seedsMax = 10;

test('a failing seed of founds-alone shrinks to a minimal scenario that violates membership', { tags: 'slow' }, () => {
  const preset = exhibitPreset(brokenVersionOf(quirk), [quirk]);
  for (let seed = 1; seed <= seedsMax; seed++) {
    const outcome = shrinkSeed({ preset, seed, createMachine }, (options) =>
      runWithRandomFaults(options, verdictAlone),
    );
    if (outcome.type === 'safe') continue;
    if (outcome.type !== 'shrunk') throw new Error(`seed ${seed}: ${outcome.property} not found again by hand`);
    const { script, property, before, after, isMinimal } = outcome;
    expect({ property, isMinimal }).toEqual({ property: 'membership', isMinimal: true });
    expect(before.events).toBeGreaterThan(1000);
    expect(after.events).toBeLessThanOrEqual(20);
    const text = scenarioText(script, ['A test.'], createMachine);
    const replay = replayScenario(text, createMachine);
    expect(replay).toMatchObject({ ok: true, text });
    expect(replay.ok && replay.blocks.at(-1)?.actualLines.join('\n')).toContain('membership is violated: ');
    const player = createScriptRunner(createMachine, property);
    for (const gone of script.commands) {
      expect(player.play({ ...script, commands: script.commands.filter((each) => each !== gone) })).toBeNull();
    }
    return;
  }
  throw new Error(`no seed of ${seedsMax} fails`);
});

test('a script lists all settings of a broadcast cluster, and keeps its spare seats when it shrinks', () => {
  const words = 'broadcast proposers=2 acceptors=5 learners=1 clients=2 acceptors-max=7 window=8 batch=3';
  const layout = layoutOfScript({ clusterWords: words.split(' '), quirks: [] });
  expect(broadcastClusterWords(layout).join(' ')).toBe(words);
  expect(broadcastClusterWords(layout, { ...roleCountsOf(layout), acceptors: 3 })).toContain('acceptors-max=5');
});
