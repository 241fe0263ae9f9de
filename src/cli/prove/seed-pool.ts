/** Runs a search over seeds on a pool of threads. */
import { MessageChannel, type MessagePort, Worker } from 'node:worker_threads';
import { type SeedSearchOptions, SeedSearch, seedCountOf } from '../../sim/seeds/search.js';
import type { Seeded, SeedFailure, SeedsReport } from '../../sim/seeds/seeds.js';
import type { SeedTask } from './seeds-core.js';

type SeedPoolOptions<Failure> = SeedSearchOptions<Failure> & {
  taskOf(seed: number): SeedTask;
  readonly cores: number;
  readonly workerScriptUrl: URL;
  /** Called after each seed, with the combined report of all seeds so far. */
  onReport(report: SeedsReport<Failure>): void;
};

type SeedPool<Failure> = {
  /** Rejects if a thread crashes. */
  readonly done: Promise<SeedsReport<Failure>>;
  /** Ends every thread. `done` resolves to the results so far. */
  stop(): void;
};

/** A run keeps its trace until it ends. With twice the usual room, the collector copies far fewer of its records. */
const maxYoungGenerationSizeMb = 96;

export function startSeedPool<Failure extends Seeded = SeedFailure>(
  options: SeedPoolOptions<Failure>,
): SeedPool<Failure> {
  const search = new SeedSearch(options);
  const threads = Array.from({ length: Math.min(options.cores, seedCountOf(options)) }, () =>
    startThread(options.workerScriptUrl),
  );
  let isStopped = false;
  const { promise: settled, resolve, reject } = Promise.withResolvers<SeedsReport<Failure>>();
  const stop = (): void => {
    isStopped = true;
    resolve(search.report);
  };
  for (const { thread } of threads) thread.on('error', reject);
  const runNextSeed = (port: MessagePort): void => {
    const seed = search.takeSeed();
    if (seed === null) return;
    port.once('message', (answer: SeedsReport<Failure>) => {
      if (isStopped) return;
      search.add(seed, answer);
      if (search.isOver) stop();
      else runNextSeed(port);
      options.onReport(search.report);
    });
    port.postMessage(options.taskOf(seed));
  };
  for (const { port } of threads) runNextSeed(port);
  return { done: settled.finally(() => Promise.all(threads.map(({ thread }) => thread.terminate()))), stop };
}

/** The thread gets a port of its own as its `workerData`, since `node --watch` sends messages over the usual one. */
function startThread(script: URL): { readonly thread: Worker; readonly port: MessagePort } {
  const { port1, port2 } = new MessageChannel();
  const options = { workerData: port2, transferList: [port2], resourceLimits: { maxYoungGenerationSizeMb } };
  return { thread: new Worker(script, options), port: port1 };
}
