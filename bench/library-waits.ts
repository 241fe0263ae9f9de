/**
 * Times the calls of `startCluster`: a write at rest, and faults while a client keeps 100 requests in flight. Also
 * measures the rate of the library's own writes. Another build, if given, takes turns with this one.
 * `npm run bench -- library-waits [--checkout FOLDER] [--rounds 3]`
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type * as Library from '../src/library.js';
import { builtCheckout, readOptions, wholeNumber } from './arguments.js';
import { median, print } from './figures.js';

type Figures = Record<string, number>;

const [, , root = '.'] = process.argv;
const options = readOptions({ checkout: '', rounds: '3' });
const rounds = wholeNumber('--rounds', options.rounds);
const folders = options.checkout === '' ? [root] : [root, builtCheckout(options.checkout)];
const inFlight = 100;
/** The load runs for so long before the first fault, so that the trace can fall behind. */
const loadMs = 8_000;
const faultMs = 200;

async function timeMs(call: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await call();
  return performance.now() - startMs;
}

async function measureWrites({ startCluster }: typeof Library): Promise<Figures> {
  const { client, stop } = await startCluster();
  const waitsMs: number[] = [];
  while (waitsMs.length < 21) {
    await delay(150);
    waitsMs.push(await timeMs(() => client.put('a', '1')));
  }
  const writesEach = 40;
  const write = async (_: unknown, writer: number): Promise<void> => {
    for (let count = 0; count < writesEach; count++) await client.put(`k${writer}`, String(count));
  };
  const totalMs = await timeMs(() => Promise.all(Array.from({ length: inFlight }, write)));
  await stop();
  return {
    'put at rest, ms': median(waitsMs),
    [`puts a second, ${inFlight} in flight`]: (inFlight * writesEach * 1_000) / totalMs,
  };
}

async function measureFaults({ startCluster }: typeof Library): Promise<Figures> {
  const clients = [{ load: { outstanding: inFlight, bytes: 64 } }, {}];
  const cluster = await startCluster({ preset: { f: 1, clients } });
  await delay(loadMs);
  const figures: Figures = {};
  for (const call of ['partition', 'heal', 'pause', 'resume'] as const) {
    figures[`${call} under load, ms`] = await timeMs(() => cluster[call]('r2'));
    await delay(faultMs);
  }
  await cluster.stop();
  return figures;
}

const builds = folders.map((folder) => ({ folder, samples: new Map<string, number[]>() }));
for (let round = 0; round < rounds; round++)
  for (const { folder, samples } of builds) {
    const library: typeof Library = createRequire(import.meta.url)(join(folder, 'dist', 'library.cjs'));
    const figures = { ...(await measureWrites(library)), ...(await measureFaults(library)) };
    for (const [name, figure] of Object.entries(figures))
      samples.set(name, [...(samples.get(name) ?? []), Math.round(figure)]);
  }
for (const { folder, samples } of builds) {
  print(folder);
  for (const [name, figures] of samples) print(`  ${name}: median ${median(figures)} (${figures.join(', ')})`);
}
