/**
 * Reimplements the course's test harness from its rules: the processes and pauses of each scenario, and the expected
 * content of the files. A test may shorten the harness's pauses (see `Pauses`). A run continues until all values are
 * learned, and ends with SIGTERM to all processes.
 */
import { setTimeout as delay } from 'node:timers/promises';
import {
  type CourseCheck,
  hasPassed,
  runCourseChecks,
  parseValueFile,
} from '../../../src/guests/check/course/checks.js';
import { until } from '../../waiting.js';
import { readFileSync } from 'node:fs';
import type { Network } from './network.js';
import { type Bench, openBench } from './program.js';

export type Pauses = {
  /** The pause after starting the acceptors, and after starting the learners. */
  readonly shortMs: number;
  /** The pause before starting the clients. */
  readonly longMs: number;
  /** Time limit for learning all values, counted from the start of the clients. */
  readonly learnMs: number;
};

/** The pauses of the course's harness. */
export const ownPauses: Pauses = { shortMs: 1_000, longMs: 10_000, learnMs: 5_000 };

export type Scenario = {
  readonly name: 'run' | 'run_loss' | 'run_catch_up' | 'run_2acceptor' | 'run_1acceptor';
  readonly acceptors: number;
  readonly lossRatio: number;
  readonly isLate: boolean;
};

export const scenarios: readonly Scenario[] = [
  { name: 'run', acceptors: 3, lossRatio: 0, isLate: false },
  { name: 'run_loss', acceptors: 3, lossRatio: 0.1, isLate: false },
  { name: 'run_catch_up', acceptors: 3, lossRatio: 0, isLate: true },
  { name: 'run_2acceptor', acceptors: 2, lossRatio: 0, isLate: false },
  { name: 'run_1acceptor', acceptors: 1, lossRatio: 0, isLate: false },
];

export type Outcome = {
  readonly checks: readonly CourseCheck[];
  readonly isSound: boolean;
  /** Time from the start of the clients until both learners had all values. */
  readonly learnedMs: number;
  readonly endedMs: number;
  readonly stderr: string;
  /** Number of datagrams that the kernel dropped. Null if the receivers dropped them, or if there was no loss. */
  readonly lost: number | null;
};

/** Integers from 0 to 32767, as the harness draws them; duplicates happen. */
export function drawValues(count: number, seed: number): readonly string[] {
  let state = seed;
  return Array.from({ length: count }, () => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) >>> 0;
    return String((state >>> 16) & 0x7fff);
  });
}

/** `from` is the folder of the implementation. The default is the built course folder. */
export async function play(
  scenario: Scenario,
  network: Network,
  count: number,
  pauses: Pauses,
  from?: string,
): Promise<Outcome> {
  const values = [drawValues(count, 1 + count), drawValues(count, 7_919 + count)];
  const bench = await openBench(network, values, from);
  try {
    const inKernel = scenario.lossRatio > 0 && network.lose(scenario.lossRatio);
    // If the kernel cannot drop datagrams, each receiver drops them itself.
    const options = scenario.lossRatio > 0 && !inKernel ? ['--loss', String(scenario.lossRatio)] : [];
    const stderr = await (scenario.isLate ? startLate : startAll)(bench, scenario, pauses, options);
    const sinceMs = performance.now();
    bench.start('client', 2, options);
    const learnedMs = await learned(bench, scenario, count * 2, sinceMs, pauses.learnMs);
    const endedMs = await bench.end();
    if (inKernel && network.lost() === 0) throw new Error('the kernel was to lose datagrams and lost none');
    const files = (name: string) => parseValueFile(name, readFileSync(bench.file(name), 'latin1'));
    const checks = runCourseChecks({
      learnedFiles: ['learn1', 'learn2'].map(files),
      proposedFiles: ['prop1', 'prop2'].map(files),
      acceptors: { running: scenario.acceptors, max: 3 },
    });
    return {
      checks,
      isSound: hasPassed(checks),
      learnedMs,
      endedMs,
      stderr: stderr(),
      lost: inKernel ? network.lost() : null,
    };
  } finally {
    bench.close();
  }
}

/** Returns the stderr output of the started processes so far. */
type Gather = () => string;

async function startAll(bench: Bench, scenario: Scenario, pauses: Pauses, options: readonly string[]): Promise<Gather> {
  const started = ids(scenario.acceptors).map((id) => bench.start('acceptor', id, options));
  await delay(pauses.shortMs);
  started.push(...ids(2).map((id) => bench.start('learner', id, options)));
  await delay(pauses.shortMs);
  started.push(...ids(2).map((id) => bench.start('proposer', id, options)));
  await delay(pauses.longMs);
  started.push(bench.start('client', 1, options));
  return () => started.map(({ stderr }) => stderr()).join('');
}

/** Starts learner 2 only after client 1 has run for a while. */
async function startLate(
  bench: Bench,
  scenario: Scenario,
  pauses: Pauses,
  options: readonly string[],
): Promise<Gather> {
  const started = ids(scenario.acceptors).map((id) => bench.start('acceptor', id, options));
  started.push(bench.start('learner', 1, options), ...ids(2).map((id) => bench.start('proposer', id, options)));
  await delay(pauses.longMs);
  started.push(bench.start('client', 1, options));
  await delay(pauses.shortMs);
  started.push(bench.start('learner', 2, options));
  await delay(pauses.shortMs);
  return () => started.map(({ stderr }) => stderr()).join('');
}

const ids = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index + 1);

/** Waits until both learners have all values, and returns the time taken. Without a quorum, waits for `withinMs`. */
async function learned(
  bench: Bench,
  { acceptors }: Scenario,
  count: number,
  sinceMs: number,
  withinMs: number,
): Promise<number> {
  if (acceptors < 2) {
    await delay(withinMs);
    return performance.now() - sinceMs;
  }
  const lines = (): readonly number[] => [1, 2].map((id) => bench.lines(`learn${id}`).length);
  await until(() => lines().every((each) => each >= count), {
    wanted: 'both learners',
    seen: () => `learned ${lines()} of ${count}`,
    withinMs,
  });
  return performance.now() - sinceMs;
}
