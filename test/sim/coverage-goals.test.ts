/** Random faults cause every rare event that the tests rely on. A quiet run causes none of them. */
// @module-tag slow
import { expect, test } from 'vitest';
import { singleDecreeCoverageGoals } from '../../src/protocols/decrees/lab/coverage.js';
import { createMachine } from '../../src/protocols/machines.js';
import { addReports, emptyReport, runSeed, type SeedsReport } from '../../src/sim/seeds/seeds.js';
import { describeCoverageGoal, createCoverageCounter } from '../../src/sim/seeds/coverage-goals.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { presetNamed } from './judged.js';

const seedsMax = 200;

test('random faults reach every coverage goal', async () => {
  const preset = await presetNamed('run2');
  let report: SeedsReport = emptyReport;
  const unseen = (): readonly string[] =>
    singleDecreeCoverageGoals.filter((name) => report.sightings[name] === undefined);
  for (let seed = 1; seed <= seedsMax && unseen().length > 0; seed++) {
    report = addReports(report, runSeed({ preset, seed, createMachine }, 'fails'));
  }
  expect(unseen()).toEqual([]);
  expect(report.failures).toEqual([]);
});

test('a run without faults or competing proposers reaches no coverage goal except a reordered message', async () => {
  const preset = await presetNamed('run3');
  const coverageGoals = createCoverageCounter();
  runPreset({ preset, seed: 6, createMachine, onRecord: (record) => coverageGoals.fold(record) });
  expect(Object.keys(coverageGoals.counts()).filter((name) => name !== 'a message reordered')).toEqual([]);
});

test('the report describes a combination of a walk as an event', () => {
  expect(describeCoverageGoal('slot-accept of an older ballot at a leader')).toBe(
    'a leader that received the message "accept" with a lower ballot than it had',
  );
});
