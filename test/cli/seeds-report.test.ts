/** The output of a simulation with many seeds: the progress line, and the exit code for each kind of failure. */
import { describe, expect, test } from 'vitest';
import type { Verdict } from '../../src/checker/verdict/verdict.js';
import { exitCodeOfSeeds } from '../../src/cli/prove/preset-sweep.js';
import { createSeedsProgress, seedsProgressText } from '../../src/cli/prove/seeds.js';
import {
  mergeReports,
  reportExitCode,
  type SeedsReportFile,
  missingSeeds,
  missingSeedLines,
  summaryLines,
} from '../../src/cli/prove/seeds-report-file.js';
import { singleDecreeCoverageGoals } from '../../src/protocols/decrees/lab/coverage.js';
import { describeCoverageGoal } from '../../src/sim/seeds/coverage-goals.js';
import { emptyReport, type SeedFailure, type SeedsReport } from '../../src/sim/seeds/seeds.js';

const half: SeedsReport = {
  ...emptyReport,
  seeds: 5_000,
  events: 12_345_678,
  sightings: { 'a duel': 3, 'a pause': 9 },
};

function failure(state: Verdict['state'], outcome: 'held' | 'failed', otherHash: string | null): SeedFailure {
  const verdict: Verdict = {
    state,
    violations: [],
    violationCount: 0,
    unknown: [],
    pending: 0,
    pendingSinceMs: null,
    obstacle: null,
    stuck: null,
    checked: [],
    notChecked: [],
    isOnlyUnwatched: false,
  };
  const trial = { events: 1, records: 1, decrees: 1, verdict, stuck: null, hash: 'a' };
  return { seed: 1, trial: { ...trial, outcome: { state: outcome, text: '' } }, otherHash };
}

describe('the progress line', () => {
  test('shows seeds, time left, rates, events and coverage goals', () => {
    expect(seedsProgressText(half, 10_000, 50_000, singleDecreeCoverageGoals)).toBe(
      '[######------] 5,000 of 10,000 seeds, 50 s left, 100 seeds/s, 12,345,678 events, ' +
        '246,914 events/s, 2 of 26 edge cases reached',
    );
  });

  test('counts only the goals of this run', () => {
    expect(seedsProgressText(half, 10_000, 50_000, ['another goal'])).toContain(', 0 of 1 edge cases');
  });

  test('shows failures near the start, where a narrow terminal does not cut them off', () => {
    const failing = { ...half, failures: [failure('violated', 'held', null)] };
    expect(seedsProgressText(failing, 10_000, 50_000, singleDecreeCoverageGoals)).toContain(
      '5,000 of 10,000 seeds, 1 FAILED, 50 s left',
    );
  });

  test('is redrawn in place on a terminal, cut to its width, and erased at the end', () => {
    const written: string[] = [];
    const output = { isTTY: true, columns: 31, write: (text: string) => written.push(text) > 0 };
    const progress = createSeedsProgress(10_000, output, () => 0, singleDecreeCoverageGoals);
    progress.show(half);
    progress.show(half); // Too soon after the first.
    progress.clear();
    expect(written.join('')).toBe('\r[######------] 5,000 of 10,000\u001B[K\r\u001B[K');
  });

  test('is printed as a plain line every ten seconds without a terminal', () => {
    const lines: string[] = [];
    let nowMs = 0;
    const output = { isTTY: false, columns: 0, write: (text: string) => lines.push(text) > 0 };
    const progress = createSeedsProgress(10_000, output, () => nowMs, singleDecreeCoverageGoals);
    for (nowMs = 0; nowMs < 25_000; nowMs += 500) progress.show(half);
    progress.clear();
    expect(lines).toHaveLength(2);
    expect(lines[0]).toMatch(/^\[######------\] 5,000 .* edge cases reached\n$/);
  });
});

const keptOf = (first: number, next: number, change: Partial<SeedsReportFile> = {}): SeedsReportFile => ({
  format: 'paxos-tui seeds 1',
  core: null,
  command: 'paxos-tui sim run3',
  name: 'run3',
  slotWord: 'decrees',
  ...{ first: 1, last: 100, parts: [{ first, next }], seeds: next - first, events: 7 * (next - first) },
  ...{
    fewestEvents: 100 - first,
    decrees: 0,
    repeated: 0,
    sights: [...singleDecreeCoverageGoals],
    sightings: {},
    failed: 0,
  },
  failures: [],
  ...change,
});

describe('a report of seeds', () => {
  test('is the same in whatever order its parts are merged', () => {
    const parts = [
      keptOf(1, 30, { sightings: { 'a duel': 2 } }),
      keptOf(30, 70),
      keptOf(70, 101, { sightings: { 'a kill': 1, 'a duel': 1 } }),
    ];
    const [one, two, three] = parts as [SeedsReportFile, SeedsReportFile, SeedsReportFile];
    const whole = mergeReports(mergeReports(one, two), three);
    expect(whole).toMatchObject({ parts: [{ first: 1, next: 101 }], seeds: 100, events: 700, fewestEvents: 30 });
    expect(whole.sightings).toEqual({ 'a duel': 3, 'a kill': 1 });
    expect(mergeReports(mergeReports(three, one), two)).toEqual(whole);
    expect(missingSeedLines(whole)).toEqual([]);
  });

  test('lists the seeds that were not run', () => {
    const kept = mergeReports(keptOf(11, 20), keptOf(50, 60));
    expect(missingSeeds(kept)).toEqual([
      { first: 1, last: 10 },
      { first: 20, last: 49 },
      { first: 60, last: 100 },
    ]);
    expect(missingSeedLines(kept)).toEqual(['there are no results for 81 seeds (1..10, 20..49, 60..100)']);
  });

  test('keeps the failures with the lowest seeds, and the worst one for the exit code', () => {
    const failed = (seed: number, code: number) =>
      keptOf(seed, seed + 1, { failed: 1, failures: [{ seed, code, lines: [`seed ${seed} FAILED`] }] });
    const seeds = Array.from({ length: 40 }, (_, index) => failed(40 - index, index === 2 ? 1 : 3));
    const kept = seeds.reduce(mergeReports);
    expect(kept.failed).toBe(40);
    expect(kept.failures.map(({ seed }) => seed)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 38]);
    expect(reportExitCode(kept)).toBe(1);
    expect(reportExitCode(keptOf(1, 2))).toBe(0);
  });
});

describe('the summary', () => {
  const all = Object.fromEntries(singleDecreeCoverageGoals.map((name) => [name, 1]));
  const { 'a duel': _duel, ...duelless } = all;
  const linesOf = (seeds: number, sightings: SeedsReport['sightings']): readonly string[] =>
    summaryLines(keptOf(1, seeds + 1, { last: seeds, events: 2_000 * seeds, sightings }));

  test('names the goals that no seed reached, and says what that means after many seeds', () => {
    const duel = describeCoverageGoal('a duel');
    const missing = [
      'these runs reached 25 of the 26 edge cases of Paxos that paxos-tui tracks. Not reached:',
      `  - ${duel}`,
    ];
    expect(linesOf(1_000, duelless).slice(3)).toEqual(missing);
    expect(linesOf(1_001, duelless).slice(3)).toEqual([
      ...missing,
      'some edge cases may be impossible in this cluster; for example, some need two proposers',
    ]);
  });

  test('names only five missing goals after a few seeds, and all of them after many', () => {
    const reached = Object.fromEntries(Object.entries(all).slice(7));
    const seventh = describeCoverageGoal(singleDecreeCoverageGoals[6] ?? '');
    expect(linesOf(10, reached).at(-1)).toBe('  - and 2 more');
    expect(linesOf(10, reached).join('\n')).not.toContain(seventh);
    expect(linesOf(1_001, reached).join('\n')).toContain(seventh);
  });

  test('describes a missing goal in plain words if its name is unclear', () => {
    const { 'a wiped acceptor asked to vote': _wiped, ...others } = all;
    expect(linesOf(1_000, others).slice(3)).toEqual([
      'these runs reached 25 of the 26 edge cases of Paxos that paxos-tui tracks. Not reached:',
      '  - an acceptor that was asked to vote after it had lost its disk',
    ]);
  });

  test('is short if every goal was reached', () => {
    expect(linesOf(10_000, all)).toEqual([
      'run3, seeds 1 to 10000: 10,000 runs finished, no property was violated',
      'in total there were 20,000,000 events and 0 decrees (instances of Paxos)',
      'paxos-tui did not check whether the same seed gives the same result twice',
      'these runs reached 26 of the 26 edge cases of Paxos that paxos-tui tracks',
    ]);
  });
});

describe('the exit code of many seeds', () => {
  test.each([
    ['nothing failed', [], 0],
    ['a violation has the highest priority', [failure('holds', 'failed', 'b'), failure('violated', 'held', null)], 1],
    ['then two runs of one seed that differ', [failure('holds', 'failed', null), failure('holds', 'held', 'b')], 70],
    ['then no decision in time', [failure('unknown', 'held', null), failure('holds', 'failed', null)], 3],
    ['then a verdict that is unknown', [failure('unknown', 'held', null)], 4],
  ])('%s', (_name, failures, code) => {
    expect(exitCodeOfSeeds({ ...emptyReport, failures })).toBe(code);
  });
});
