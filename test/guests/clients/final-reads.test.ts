/** When the final reads of `host` end, on a virtual clock. */
import { expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { FinalReadWatch } from '../../../src/guests/check/final-read-watch.js';
import { ClientLoad } from '../../../src/guests/clients/client-load.js';
import { createWorkload } from '../../../src/guests/clients/workloads.js';
import { type Exchange, traceOf } from '../check/exchanges.js';

const crash = { type: 'exited', code: 1, signal: null, expected: false, crashPoint: null, stderrTail: '' };

/** Two nodes have acknowledged a sum of 1,000. `counterOf` gives a node's counter at a time, or null for an error. */
async function readCounter(counterOf: (node: number, atMs: number) => number | null, events: [number, object][] = []) {
  let nowMs = 0;
  const watch = new FinalReadWatch();
  const add: Exchange = [{ type: 'add', delta: 500 }, { type: 'add_ok' }];
  const exchanges = [add, add];
  const fold = () => {
    for (const record of traceOf('g-counter', exchanges, events)) watch.fold(record);
  };
  const run = {
    loadAdjustedTimeMs: () => nowMs,
    sleep: async (ms: number) => {
      nowMs += ms;
    },
    note() {},
    journalBuffer: { flush: fold },
  };
  const sendRequest = async (request: object, final: boolean, { node }: { node: number }) => {
    const value = counterOf(node, nowMs);
    const answer = value === null ? { type: 'error', code: 11 } : { type: 'read_ok', value };
    // Only the latest round matters.
    exchanges[2 + node] = [{ ...request, final }, answer];
    return answer;
  };
  fold();
  const load = new ClientLoad({
    run,
    clients: [{ sendRequest }],
    programs: [{ node: 0 }, { node: 1 }],
    workload: createWorkload('g-counter', seededRandom(1)),
    watch,
  } as never);
  load.fulfilledCount = 2;
  const end = await load.readFinalState();
  return { seconds: nowMs / 1_000, end };
}

test.each<[string, Parameters<typeof readCounter>[0], number, string]>([
  ['right answers', () => 1_000, 0.5, 'right'],
  ['an old value on all nodes, which catch up', (_, atMs) => (atMs < 9_000 ? 500 : 1_000), 9.5, 'right'],
  ['an old value on all nodes, for ever', () => 500, 10.5, 'wrong'],
  ['an old value on one node', (node) => (node === 0 ? 1_000 : 500), 10.5, 'wrong'],
  ['an old value that changes once', (_, atMs) => (atMs < 8_000 ? 0 : 500), 18.5, 'wrong'],
  ['answers that never stop changing', (_, atMs) => atMs / 500, 60.5, 'wrong'],
  ['errors of all nodes, which recover', (_, atMs) => (atMs < 3_000 ? null : 1_000), 3.5, 'right'],
  ['errors of one node', (node) => (node === 0 ? 1_000 : null), 30.5, 'unanswered'],
])('with %s, the last reads are judged', async (_name, counterOf, seconds, end) => {
  expect(await readCounter(counterOf)).toEqual({ seconds, end });
});

test('after a crash or a violation, the reads end at once, and old values are not judged', async () => {
  expect(await readCounter(() => 500, [[0, crash]])).toEqual({ seconds: 0, end: 'wrong so far' });
  expect(await readCounter((node) => (node === 0 ? 500 : 2_000))).toEqual({ seconds: 0, end: 'wrong so far' });
  expect(await readCounter(() => 1_000, [[0, crash]])).toEqual({ seconds: 0, end: 'right' });
});
