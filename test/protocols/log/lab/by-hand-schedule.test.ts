/**
 * Random schedules of replicas that are started by hand. No supervisor tells a replica whether its empty disk is its
 * first, so it must ask the others whether a log exists.
 */
// @module-tag slow
import { expect, test } from 'vitest';
import { createJudge } from '../../../../src/checker/judge.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { runLogSchedule } from '../../../../src/protocols/log/lab/schedule/log-schedule.js';
import { smallPresetOf } from '../../../../src/protocols/log/lab/schedule/small-copy.js';
import { presetNamed } from '../../../sim/judged.js';
import { testSeeds } from '../../../seeds.js';

const schedules = 10;

test.each(['join', 'reconfigure'])('%s: nothing is violated, and all is answered after the faults', async (name) => {
  const preset = smallPresetOf(await presetNamed(name));
  for (const seed of testSeeds(schedules)) {
    const judge = createJudge();
    const onRecord = judge.fold.bind(judge);
    const outcome = runLogSchedule({
      preset,
      seed,
      createMachine,
      isStandalone: true,
      onRecord,
    });
    expect(judge.verdict().violations, `seed ${seed}`).toEqual([]);
    if (outcome.mustFinish) expect(outcome.unfinishedWork, `seed ${seed}`).toBeNull();
  }
});
