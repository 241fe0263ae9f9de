/** Broken state machines, which the checker must catch in random schedules. They prove that other tests can fail. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import type { PropertyName } from '../../src/checker/verdict/verdict.js';
import { logBugSetupOf } from '../../src/protocols/log/lab/bug-setups.js';
import { logScheduleWith } from '../../src/protocols/log/lab/lab.js';
import type { Preset } from '../../src/schema/preset.js';
import { isLong } from '../seeds.js';
import {
  answersReadsToLastAsker,
  forgetsOnRestart,
  ignoresItsPromise,
  learnsFromOneVote,
  type MachineFactory,
} from './broken-machines.js';
import { logSwarmPreset } from '../protocols/log/lab/log-swarm-preset.js';
import { judgeSchedule, presetNamed } from './judged.js';
import { createMachine } from '../../src/protocols/machines.js';
import { createEarlierMachine } from '../protocols/log/lab/earlier-timing.js';
import { defaultLogProfile } from '../../src/protocols/log/lab/schedule/log-faults.js';
import { runWithRandomFaults } from '../../src/sim/seeds/run-seed.js';

/** Runs up to `seedsMax` seeds, until all `wanted` properties are violated. Returns the violated properties. */
function violationsOf(
  preset: Preset,
  broken: MachineFactory,
  seedsMax: number,
  wanted: readonly PropertyName[],
): Set<PropertyName> {
  const found = new Set<PropertyName>();
  for (let seed = 1; seed <= seedsMax && !wanted.every((name) => found.has(name)); seed++) {
    const { verdict } = judgeSchedule(preset, seed, broken, () => {});
    for (const { property } of verdict.violations) found.add(property);
  }
  return found;
}

/** The first seed in which only the bug makes a client wait for ever, and the earlier ones in which it waits anyway. */
const shownBy = 143;
const starvedSeeds = [32, 99, 120, 129];

describe('broken state machines are caught', () => {
  test.each<[string, MachineFactory, readonly PropertyName[]]>([
    ['an acceptor that forgets its promise on restart', forgetsOnRestart, ['promise-monotone']],
    ['a learner with a quorum of one', learnsFromOneVote, ['learned-means-chosen', 'agreement']],
    ['an acceptor that ignores its promise', ignoresItsPromise, ['accept-respects-promise', 'agreement']],
  ])('%s', async (_name, broken, wanted) => {
    const found = violationsOf(await presetNamed('run2'), broken, 2000, wanted);
    expect([...found]).toEqual(expect.arrayContaining([...wanted]));
  });

  test('a leader that answers a read to its last sender, when the client receives only from the leader', () => {
    const preset = logSwarmPreset(logBugSetupOf('reads-below-decided'), []);
    const lasting = {
      ...defaultLogProfile,
      faultsMax: 2,
      faultPhaseDurationsMs: [400],
      runsPerPermanentFault: 1,
      runsPerMinimalQuorum: 0,
      runsPerHighLoad: 0,
    };
    // A client that resends its reads as commands would hide the bug.
    const isStuck = (seed: number, replica: MachineFactory, client: MachineFactory = createEarlierMachine): boolean => {
      const machine: MachineFactory = (node) =>
        (preset.configuration.clients.includes(node.self) ? client : replica)(node);
      const options = { preset, seed, createMachine: machine, schedule: logScheduleWith(lasting), onRecord: () => {} };
      return runWithRandomFaults(options, { isHashed: false }).outcome.state === 'failed';
    };
    const seeds = isLong ? Array.from({ length: shownBy }, (_, at) => at + 1) : [...starvedSeeds, shownBy];
    const stuck = seeds.filter((seed) => isStuck(seed, answersReadsToLastAsker));
    // Some cuts starve that client's reads even with correct replicas. Our real client must get through them.
    const starved = stuck.filter((seed) => isStuck(seed, createMachine));
    expect(starved.filter((seed) => isStuck(seed, createMachine, createMachine))).toEqual([]);
    expect({ stuck, starved }).toEqual({ stuck: [...starvedSeeds, shownBy], starved: starvedSeeds });
  });
});
