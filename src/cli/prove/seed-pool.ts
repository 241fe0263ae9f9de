/**
 * A pool of threads that run seeds. Seeds are handed out in ascending order, so the pool always finds the lowest
 * failing seed, even if some threads are slower.
 */
import { Worker } from 'node:worker_threads';
import { addReports, emptyReport, type SeedFailure, type SeedsReport } from '../../sim/seeds/seeds.js';
import type { SeedTask } from './seeds-core.js';

type SeedPoolOptions<Failure> = {
  taskOf(seed: number): SeedTask;
  readonly first: number;
  readonly last: number;
  readonly keepGoing: boolean;
  readonly cores: number;
  readonly workerScriptUrl: URL;
  /** Called after each seed, with the combined report of all seeds so far. */
  onReport(report: SeedsReport<Failure>): void;
  /** Called with the result of each seed, in seed order, up to the first failure. */
  onSeed?(seed: number, report: SeedsReport<Failure>): void;
};

type SeedPool<Failure> = {
  /**
   * Resolves to the combined report of all seeds. After a failure, the report includes all lower seeds, and any higher
   * seeds that had already finished. Rejects if a thread crashes.
   */
  readonly done: Promise<SeedsReport<Failure>>;
  /** Ends every thread. `done` resolves to the results so far. */
  stop(): void;
};

/** A thread of the pool. `seed` is the seed that it is running, or null. */
type SeedThread = { readonly thread: Worker; seed: number | null };

export function startSeedPool<Failure extends { readonly seed: number } = SeedFailure>(
  options: SeedPoolOptions<Failure>,
): SeedPool<Failure> {
  const { first, last, cores } = options;
  let report: SeedsReport<Failure> = emptyReport;
  let next = first;
  /** Results that arrived out of order. They are buffered here so that `onSeed` sees the seeds in order. */
  const reportsAhead = new Map<number, SeedsReport<Failure>>();
  let nextInOrder = first;
  let settle: (report: SeedsReport<Failure>) => void = () => {};
  let fail: (error: unknown) => void = () => {};
  const settled = new Promise<SeedsReport<Failure>>((resolve, reject) => {
    settle = resolve;
    fail = reject;
  });
  const threads: SeedThread[] = Array.from({ length: Math.min(cores, last - first + 1) }, () => ({
    thread: new Worker(options.workerScriptUrl),
    seed: null,
  }));
  /** Returns the highest seed that must still run. Without `keepGoing`, seeds above a failed seed are skipped. */
  const seedMax = (): number => Math.min(last, (options.keepGoing ? null : report.failures[0]?.seed) ?? last);
  const assignNextSeed = (core: SeedThread): void => {
    core.seed = next <= seedMax() ? next++ : null;
    if (core.seed !== null) core.thread.postMessage(options.taskOf(core.seed));
    else if (threads.every(({ seed }) => seed === null || seed > seedMax())) settle(report);
  };
  for (const core of threads) {
    core.thread.on('message', (answer: SeedsReport<Failure>) => {
      report = addReports(report, answer);
      if (options.onSeed !== undefined && core.seed !== null) reportsAhead.set(core.seed, answer);
      for (
        let seed = reportsAhead.get(nextInOrder);
        seed !== undefined && nextInOrder <= seedMax();
        seed = reportsAhead.get(nextInOrder)
      ) {
        reportsAhead.delete(nextInOrder);
        options.onSeed?.(nextInOrder++, seed);
      }
      options.onReport(report);
      assignNextSeed(core);
    });
    core.thread.on('error', fail);
    assignNextSeed(core);
  }
  const end = (): Promise<unknown> => Promise.all(threads.map(({ thread }) => thread.terminate()));
  return { done: settled.finally(end), stop: () => settle(report) };
}
