/**
 * Random walks: schedules of short steps. The correct protocol code passes all of them and is idle at the end. Some
 * rules were added after a slot got two values. With any of them turned off, a walk must fail within a thousand seeds.
 * All possible combinations of events occur.
 *
 * If a bug needs several rare events in a row, write a script for the first few in
 * src/protocols/log/lab/walk-situations.ts. Some walks play it before they continue at random.
 */
// @module-tag slow
import { expect, test } from 'vitest';
import { labOf } from '../../src/protocols/labs.js';
import { logBugSetupOf } from '../../src/protocols/log/lab/bug-setups.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { BroadcastBugName, LogBugName, BugName, Bugs } from '../../src/paxos/bugs.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { combinationNamesOf } from '../../src/sim/walk/message-combinations.js';
import { hardlyShown } from '../protocols/broadcast/lab/broadcast-swarms.js';
import { logSwarmPreset, shownByHandAlone } from '../protocols/log/lab/log-swarm-preset.js';
import { addReports, emptyReport, type SeedsReport, runSeed } from '../../src/sim/seeds/seeds.js';
import { runJudgedWalk, type SeedResult, seedRunners } from '../../src/sim/seeds/run-seed.js';
import { isFuzzing, isLong, testSeeds } from '../seeds.js';
import {
  answersChangesAtOnce,
  checkpointsOmitKnown,
  leavesLateAcceptorsOut,
  type MachineFactory,
} from './broken-machines.js';
import { presetChanged, presetNamed, verdictAlone } from './judged.js';

/** A bug must be found within this number of seeds. */
const killSeedsMax = 1_000;

const logOf = (members: number, joiners = 0): Preset => {
  const preset = logSwarmPreset({ ...logBugSetupOf('forgets-mark'), members, joiners }, []);
  const { configuration } = preset;
  const { log } = configuration;
  return log === undefined
    ? preset
    : { ...preset, configuration: { ...configuration, log: { ...log, snapshotEvery: 1_000 } } };
};
const broadcast = await presetNamed('multicast');
const fiveAcceptors = await presetChanged('multicast', ['acceptors=5']);

const withQuirk = (quirk: LogBugName | BroadcastBugName): MachineFactory => {
  const bugs: Bugs = new Set([quirk]);
  return (options) => createMachine({ ...options, bugs });
};

type Walks = readonly (readonly [preset: Preset, seeds: number])[];

function walkAll(walks: Walks): SeedsReport {
  let report: SeedsReport = emptyReport;
  for (const [preset, seeds] of walks) {
    for (const seed of testSeeds(seeds)) {
      report = addReports(report, runSeed({ preset, seed, createMachine }, 'fails', 'strokes'));
    }
  }
  return report;
}

test.each<readonly [string, Preset, Walks]>([
  [
    'logs of three, five and seven replicas',
    logOf(3),
    [
      [logOf(3), 45],
      [logOf(5), 25],
      [logOf(7), 5],
      [logOf(3, 2), 45],
    ],
  ],
  [
    'broadcasts with three and five acceptors',
    broadcast,
    [
      [broadcast, 100],
      [fiveAcceptors, 30],
    ],
  ],
])('%s: all walks are safe, end idle, and together cover all message combinations', (_name, preset, walks) => {
  const { failures, sightings } = walkAll(walks);
  const told = failures.map(({ seed, trial, otherHash }) => {
    return { seed, violations: trial.verdict.violations, outcome: trial.outcome, strokes: trial.strokes, otherHash };
  });
  expect(told).toEqual([]);
  if (isFuzzing) return;
  expect(
    combinationNamesOf(labOf(preset.configuration).walk?.combinations ?? {}).filter(
      (name) => sightings[name] === undefined,
    ),
  ).toEqual([]);
});

test('an outdated leader may propose a value for a slot that a newer leader has decided', () => {
  const reasons: string[] = [];
  const onRecord = (record: TraceRecord) => {
    if (record.kind !== 'step') return;
    reasons.push(...record.effects.flatMap((effect) => (effect.type === 'ignored' ? effect.reason : [])));
  };
  const { verdict } = seedRunners.strokes({ preset: fiveAcceptors, seed: 508, createMachine, onRecord });
  expect(reasons).toContain('accept 1.21 with another value than the decided one in slot 2');
  expect(verdict.violations).toEqual([]);
});

test('a read may have one answer from the leader, and another from the log', () => {
  const { verdict } = seedRunners.strokes({ preset: logOf(3), seed: 188, createMachine, onRecord: () => {} });
  expect(verdict.violations).toEqual([]);
});

// In this walk, r2 follows r0 without having heard its heartbeat, and r0 has lost its disk. A reply was 10 s late, so
// r2 waits for over 20 s. The others have no quorum without r2.
const longWait = { preset: logOf(3, 2), seed: 10_502 };

test('a walk outlasts a long wait for a first heartbeat', () => {
  let electedAtMs = 0;
  const onRecord = (record: TraceRecord) => {
    if (record.kind === 'step' && record.effects.some(({ type }) => type === 'adopted')) electedAtMs = record.atMs;
  };
  const { outcome } = seedRunners.strokes({ ...longWait, createMachine, onRecord });
  expect(outcome.state).toBe('held');
  expect(electedAtMs).toBeGreaterThan(20_000);
});

test.each<readonly [string, dropped: 'election-timeout' | 'slot-promise']>([
  ['never ends', 'election-timeout'],
  ['begins again and again', 'slot-promise'],
])('a walk fails if the wait for a first heartbeat %s', (_what, dropped) => {
  let nowMs = 0;
  const onRecord = (record: TraceRecord) => {
    nowMs = record.atMs;
  };
  const broken: MachineFactory = (options) => {
    const machine = createMachine(options);
    return {
      ...machine,
      step: (input) => {
        const type = input.type === 'timer' ? input.timer.type : input.type === 'message' ? input.message.type : null;
        return nowMs > 10_000 && type === dropped ? [] : machine.step(input);
      },
    };
  };
  const { outcome } = runJudgedWalk({ ...longWait, createMachine: broken, onRecord }, verdictAlone);
  expect(outcome.state).toBe('failed');
  expect(nowMs).toBeLessThan(70_000);
});

/** `shownBy` is the first seed that exposes the bug. */
const caught: readonly (readonly [LogBugName | BroadcastBugName, Preset, shownBy: number])[] = [
  ['claims-above-its-ballot', logOf(5), 88],
  ['leads-after-snapshot', logOf(5), 101],
  ['proposes-over-decision', logOf(5), 5],
  ['founds-twice', logOf(3), 7],
  ['believes-any-run', logOf(3, 2), 10],
  ['raises-mark-at-restart', logOf(3), 325],
  ['answers-end-once', logOf(3), 466],
  ['trusts-its-session-id', logOf(3), 13],
  ['founds-on-timeout', logOf(1, 2), 48],
  ['keeps-losing-table', broadcast, 13],
  ['counts-twins-promises', broadcast, 26],
  ['forgets-table-in-force', fiveAcceptors, 30],
  ['heeds-unseated-proposers', broadcast, 4],
  ['reuses-round-of-unseated', broadcast, 3],
  ['tells-unwritten-knowledge', broadcast, 93],
  ['believes-any-table', broadcast, 36],
  ['unites-runs', broadcast, 824],
  ['counts-votes-without-digest', broadcast, 36],
];

test('the list has every bug that random faults rarely or never expose', () => {
  const names: ReadonlySet<BugName> = new Set(caught.map(([name]) => name));
  expect([...shownByHandAlone, ...hardlyShown].filter((name) => !names.has(name))).toEqual([]);
});

const trialOf = (preset: Preset, seed: number, machine: MachineFactory): SeedResult =>
  runJudgedWalk({ preset, seed, createMachine: machine, onRecord: () => {} }, verdictAlone);
const isWrong = ({ verdict, outcome }: SeedResult): boolean => verdict.state !== 'holds' || outcome.state === 'failed';

/**
 * Returns the first random schedule that exposes the bug, and asserts that the correct code has no failure with that
 * seed. Outside `test:long`, the search starts at `shownBy`.
 */
function catches(preset: Preset, broken: MachineFactory, shownBy: number): SeedResult {
  let seed = isLong ? 1 : shownBy;
  const last = seed + killSeedsMax - 1;
  let trial = trialOf(preset, seed, broken);
  while (seed < last && !isWrong(trial)) trial = trialOf(preset, ++seed, broken);
  const told = { seed, broken: isWrong(trial), sound: isWrong(trialOf(preset, seed, createMachine)) };
  expect(told).toEqual({ seed, broken: true, sound: false });
  return trial;
}

test.each(caught)('%s is found within a thousand seeds, with a list of the steps', (quirk, preset, shownBy) => {
  expect(catches(preset, withQuirk(quirk), shownBy).strokes?.length).toBeGreaterThan(0);
});

test.each<readonly [string, MachineFactory, Preset, shownBy: number]>([
  ['members that are counted on before they hold the log', answersChangesAtOnce, logOf(3, 2), 2],
  ['checkpoints that leave out what a replica said that it holds', checkpointsOmitKnown, logOf(3), 65],
  ['acceptors that come late and never get a seat', leavesLateAcceptorsOut, fiveAcceptors, 19],
])('%s are detected within a thousand seeds', (_what, broken, preset, shownBy) => {
  catches(preset, broken, shownBy);
});
