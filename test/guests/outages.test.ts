/** The test `survive` of `grade`, in virtual time: its outages, and the verdict that their trace gets. */
import { expect, test } from 'vitest';
import { seededRandom } from '../../src/faults/random.js';
import { HostedAnswerTracker } from '../../src/guests/check/answered.js';
import { OutageWatch } from '../../src/guests/check/outages.js';
import { runOutages } from '../../src/guests/session/outages.js';
import { type HostedRunPlan, presetOfPlan } from '../../src/guests/session/plan.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import type { ClusterView } from '../../src/views/trace/node-view.js';

type Asked = { down: ReadonlySet<number>; steadyMs: number; type: string; sequence: number };
type Program = (asked: Asked) => 'ok' | 'error' | 'timeout';

async function graded(program: Program, { nodesNeeded = 3, seed = 1, closedAtMs = Number.POSITIVE_INFINITY } = {}) {
  const preset = presetOfPlan({ bin: 'x', workload: 'lin-kv', nodes: 5, clients: 1, nodesNeeded } as HostedRunPlan);
  const watch = new OutageWatch();
  const tracker = new HostedAnswerTracker();
  const down = new Set<number>();
  const killed: number[] = [];
  let atMs = 0;
  let changedMs = 0;
  let sequence = 0;
  const add = (record: object): void => {
    if (atMs < closedAtMs) for (const reader of [watch, tracker]) reader.fold({ atMs, ...record } as TraceRecord);
  };
  const step = (type: string, effect: object): void =>
    add({ kind: 'step', node: 5, input: { type }, effects: [{ session: 0, sequence, ...effect }] });
  add({ kind: 'run', preset });
  await runOutages({
    watch,
    nodesNeeded,
    nodes: preset.configuration.guests?.nodes ?? [],
    random: seededRandom(seed),
    run: {
      isClosed: false,
      loadAdjustedTimeMs: () => atMs,
      async sleepLoadAdjusted(ms) {
        atMs += ms;
        const type = ++sequence % 2 === 0 ? 'read' : 'write';
        const result = program({ down, steadyMs: atMs - changedMs, type, sequence });
        step('act', { type: 'invoke', operation: JSON.stringify({ type }) });
        const answer = { type: result === 'ok' ? `${type}_ok` : 'error' };
        step(result === 'timeout' ? 'act' : 'message', { type: 'respond', result: JSON.stringify(answer) });
      },
    },
    async request(request) {
      if (request.type !== 'kill' && request.type !== 'restart') throw new Error(request.type);
      changedMs = atMs;
      if (request.type === 'kill') {
        down.add(request.node);
        killed.push(request.node);
      } else down.delete(request.node);
      const event = { type: request.type === 'kill' ? 'exited' : 'spawned', expected: true };
      add({ kind: 'process', subject: request.node, event });
    },
  });
  return { killed, ...tracker.state({} as ClusterView, preset, atMs, 0) };
}

test.each([1, 2, 3, 4])('a program that needs %i nodes passes, and one that needs more fails', async (nodesNeeded) => {
  const needing = (count: number) => graded(({ down }) => (5 - down.size >= count ? 'ok' : 'error'), { nodesNeeded });
  const { state, killed } = await needing(nodesNeeded);
  expect([state, new Set(killed).size]).toEqual(['held', 5]);
  expect(await needing(nodesNeeded + 1)).toMatchObject({ state: 'failed', cause: 'outage' });
});

test.each([0, 1, 2, 3, 4])('a program whose only server is n%i fails', async (server) => {
  const { text } = await graded(({ down }) => (down.has(server) ? 'timeout' : 'ok'));
  expect(text).toMatch(new RegExp(`^with .*n${server} .*down for 30 s, no request to the other nodes succeeded$`));
});

test.each<[string, string, Program]>([
  ['needs five elections of 4 s', 'held', ({ steadyMs }) => (steadyMs < 20_000 ? 'timeout' : 'ok')],
  ['refuses some requests', 'held', ({ sequence }) => (sequence % 3 === 0 ? 'error' : 'ok')],
  ['serves only reads', 'failed', ({ down, type }) => (down.size > 0 && type === 'write' ? 'error' : 'ok')],
  ['loses some keys', 'failed', ({ down, sequence }) => (down.size > 0 && sequence % 3 === 0 ? 'timeout' : 'ok')],
])('for a program that %s, the expectation has %s', async (_name, state, program) => {
  expect(await graded(program)).toMatchObject({ state });
});

test('a program that hardly served before the outage may only be slow', async () => {
  const { state, cause } = await graded(({ sequence }) => (sequence === 1 ? 'ok' : 'timeout'));
  expect([state, cause]).toEqual(['failed', undefined]);
});

test('a run that ends before each node was down does not pass', async () => {
  expect(await graded(() => 'ok', { closedAtMs: 10_000 })).toMatchObject({ state: 'open' });
});

test('the seed alone chooses the dead', async () => {
  const { killed } = await graded(() => 'ok');
  expect((await graded(({ steadyMs }) => (steadyMs < 3_000 ? 'error' : 'ok'))).killed).toEqual(killed);
  expect((await graded(() => 'ok', { seed: 2 })).killed).not.toEqual(killed);
});
