/**
 * Checks the reference model of the log. When its rules are combined as in the published TLA+ specification, it must
 * reach the same number of states. Each step in random runs of the real log must match a rule of the model.
 */
import { describe, expect, test } from 'vitest';
import { logBugSetupOf } from '../../../../../src/protocols/log/lab/bug-setups.js';
import { createMachine } from '../../../../../src/protocols/machines.js';
import type { LogBugName } from '../../../../../src/paxos/bugs.js';
import { isFuzzing, isLong, testSeeds } from '../../../../seeds.js';
import { logSwarmPreset } from '../log-swarm-preset.js';
import { runLogSchedule } from '../../../../../src/protocols/log/lab/schedule/log-schedule.js';
import { createMapping, type Mapping } from './log-mapping.js';
import { countStates, type Sizes } from './smr.js';

const small: Sizes = { replicas: 3, writes: ['w1'], reads: [], ballots: 2 };
const published: readonly [Sizes, states: number, depth: number][] = [[{ ...small, reads: ['r1'] }, 343_796, 28]];

describe('the states of the specification', () => {
  test.each<[Sizes, states: number, depth: number]>([[small, 2628, 19], ...(isLong ? published : [])])(
    '%o: %i, to depth %i',
    (sizes, states, depth) => {
      expect(countStates(sizes)).toEqual({ states, depth });
    },
  );
});

/**
 * Maps a random run to the model. The run uses the faults that reveal the bug named by `shape`, except wiped disks and
 * membership changes.
 */
function follow(shape: LogBugName, quirks: readonly LogBugName[], seed: number, runsPerHighLoad = 0): Mapping {
  const swarm = logBugSetupOf(shape);
  const faults = swarm.logProfile.faults.filter((fault) => fault !== 'wipe' && fault !== 'change');
  const mapping = createMapping();
  runLogSchedule({
    preset: logSwarmPreset({ ...swarm, joiners: 0 }, quirks),
    logProfile: { ...swarm.logProfile, faults, runsPerHighLoad },
    seed,
    createMachine,
    onRecord: (record) => mapping.fold(record),
  });
  return mapping;
}

const seeds = 6;

/**
 * Bugs that soon cause a step which the model does not allow. The list omits bugs that concern membership changes or do
 * not affect agreement.
 */
const astray: readonly LogBugName[] = [
  'omits-slots-from-promise',
  'one-part-is-a-promise',
  'proposes-over-reports',
  'recomputes-batch',
  'decides-across-ballots',
  'applies-over-holes',
];

describe('each step of a random run of the log is a step of the model', () => {
  test.each<LogBugName>(['adopts-lowest-pvalue', 'decides-across-ballots', 'counts-refusals'])(
    'under the faults that reveal %s',
    { tags: 'slow' },
    (shape) => {
      for (const seed of testSeeds(seeds)) {
        const { stray, taken } = follow(shape, [], seed);
        expect({ seed, stray }).toEqual({ seed, stray: null });
        if (!isFuzzing) expect(taken).toBeGreaterThan(50);
      }
    },
  );

  test('also under load, when the messages of several steps are joined', { tags: 'slow' }, () => {
    for (const seed of testSeeds(seeds)) {
      const { stray, taken } = follow('adopts-lowest-pvalue', [], seed, 1);
      expect({ seed, stray }).toEqual({ seed, stray: null });
      if (!isFuzzing) expect(taken).toBeGreaterThan(50);
    }
  });

  test.each(astray)('but not with the bug %s', { tags: 'slow' }, (quirk) => {
    let seed = 1;
    while (seed < 100 && follow(quirk, [quirk], seed).stray === null) seed++;
    expect(seed).toBeLessThan(100);
  });
});
