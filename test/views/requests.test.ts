/** The account of requests: what begins a request, what ends it, and what a late record changes. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { decreeNumber, type NodeId, nodeId } from '../../src/paxos/ballot.js';
import type { Effect, Input } from '../../src/paxos/effect.js';
import type { ClusterLayout } from '../../src/paxos/layout.js';
import type { ProcessEvent, TraceRecord } from '../../src/schema/trace.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import { learnedState } from '../../src/views/cluster/outcome.js';
import { RequestAccount } from '../../src/views/requests/account.js';
import { unmatchedMax } from '../../src/views/requests/broadcast-values.js';
import { RecentAnswers } from '../../src/views/requests/recent-answers.js';
import { singleRequestsMax } from '../../src/views/requests/request.js';
import { WaitCounts } from '../../src/views/requests/wait-counts.js';
import { LatencyHistogram } from '../../src/views/trace/latency-histogram.js';
import { formatDuration, formatGrowingWait, formatRate, roundedDurationMs } from '../../src/views/words/figures.js';
import { repeatTest } from '../repeats.js';
import { presetOf, TraceScript } from '../checker/trace-script.js';
import { presetNamed } from '../tui/scene.js';

const client = nodeId(9);
const learner = nodeId(5);
const otherLearner = nodeId(6);

const layouts = {
  log: (await presetNamed('replicas')).configuration,
  broadcast: (await presetNamed('multicast')).configuration,
  decrees: (await presetNamed('run3')).configuration,
};

const timer: Input = { type: 'timer', timer: { type: 'start-query', attempt: 0 } };
const typed = (value: string): Input => ({
  type: 'propose',
  decree: decreeNumber(0),
  value,
  proposer: null,
  requestId: 'typed',
});
const boot = (incarnation: number): Input => ({ type: 'boot', incarnation, canVote: true, session: 1, recovered: [] });
const invoke = (sequence: number, operation = 'get x'): Effect => ({ type: 'invoke', session: 7, sequence, operation });
const respond = (sequence: number): Effect => ({ type: 'respond', session: 7, sequence, result: '1' });

function step(atMs: number, effects: readonly Effect[], input = timer, node: NodeId = client): TraceRecord {
  return { kind: 'step', node, incarnation: 1, sequence: 0, atMs, input, effects, cause: null };
}

const prints = (atMs: number, from: number, lines: readonly string[], node = learner): TraceRecord =>
  step(atMs, [{ type: 'chat-log', from, lines }], timer, node);

function processEvent(atMs: number, event: ProcessEvent): TraceRecord {
  return {
    kind: 'process',
    node: null,
    incarnation: 1,
    sequence: 0,
    atMs,
    subject: client,
    subjectIncarnation: 1,
    event,
  };
}

const exit = new TraceScript().exits(nodeId(0)).records.at(-1) as TraceRecord & {
  event: ProcessEvent & { type: 'exited' };
};
const dies = (atMs: number): TraceRecord => processEvent(atMs, { ...exit.event, code: null, expected: true });
const finishes = (atMs: number): TraceRecord => processEvent(atMs, { ...exit.event, code: 0, expected: false });
const shutdown = (atMs: number): TraceRecord => processEvent(atMs, { type: 'ending', how: 'stop', isShutdown: true });

function counts(atMs: number, invoked: number, answered: number, incarnation = 1): TraceRecord {
  const zeros = { sequence: 0, steps: 0, received: 0, sent: 0, lost: 0, refused: 0, syncs: 0 };
  return { ...zeros, kind: 'counts', node: client, incarnation, atMs, invoked, answered, latencies: [] };
}

function accountOf(layout: ClusterLayout, records: readonly TraceRecord[]) {
  const account = new RequestAccount();
  const events = [...new TraceScript(presetOf(layout)).records, ...records].flatMap((record) => account.fold(record));
  const waits: number[] = [];
  for (const event of events) {
    if (event.type !== 'waited') continue;
    if (event.count > 0) waits.push(event.waitMs);
    else waits.splice(waits.indexOf(event.waitMs), 1);
  }
  return { account, events, waits };
}

const decide: Effect = {
  type: 'decide',
  decree: decreeNumber(0),
  proposal: { ballot: { round: 1, node: nodeId(0) }, value: 'a' },
  counted: false,
};
const submit = (value: string): Effect => ({ type: 'submit', decree: decreeNumber(0), value, proposer: nodeId(0) });
const refusal: Effect = { type: 'ignored', from: client, reason: 'too long' };
const submittedTwice = [step(10, [invoke(1, 'a')]), dies(20), step(35, [invoke(1, 'a')], boot(2))];

test.each<[string, keyof typeof layouts, readonly TraceRecord[], readonly number[], readonly number[]]>([
  // name, protocol, records, then answered, waiting and given up, then the waits
  ['an answer ends a wait', 'log', [step(10, [invoke(1), invoke(2)]), step(25, [respond(2)])], [1, 1, 0], [15]],
  [
    "a client's own timeout is no answer",
    'log',
    [step(10, [invoke(1)]), step(30, [respond(1)], { type: 'act' })],
    [0, 0, 1],
    [],
  ],
  [
    'a request under a new session is the same',
    'log',
    [step(10, [invoke(1)]), step(20, [invoke(1)]), step(30, [respond(1)])],
    [1, 0, 0],
    [20],
  ],
  [
    'a typed request waits before it is sent',
    'log',
    [step(10, [], typed('a')), step(50, [invoke(1)]), step(60, [respond(1)])],
    [1, 0, 0],
    [50],
  ],
  [
    'the numbers of many clients do not collide',
    'log',
    [step(10, [invoke(2)]), step(20, [invoke(1)], timer, nodeId(client + 2 ** 16)), step(30, [respond(2)])],
    [1, 1, 0],
    [20],
  ],
  ['a refused request is none', 'log', [step(10, [refusal], typed('a'))], [0, 0, 0], []],
  ['a client that dies gives up', 'log', [step(10, [invoke(1)]), dies(20)], [0, 0, 1], []],
  [
    'its answer may be reported after its death',
    'log',
    [step(10, [invoke(1)]), dies(20), step(15, [respond(1)])],
    [1, 0, 0],
    [5],
  ],
  ['and so may its request', 'log', [dies(20), step(15, [invoke(1)])], [0, 0, 1], []],
  [
    'a restarted client uses its numbers again',
    'log',
    [step(10, [invoke(1)]), dies(20), step(30, [invoke(1)], boot(2)), step(32, [respond(1)])],
    [1, 0, 1],
    [2],
  ],
  ['the end of a run gives nothing up', 'log', [step(10, [invoke(1)]), shutdown(20), dies(30)], [0, 1, 0], []],
  ['an answer to a request from before the trace has no wait', 'log', [step(10, [respond(4)])], [1, 0, 0], []],
  ['counts are totals since the start', 'log', [counts(10, 13, 10), counts(20, 23, 20)], [20, 3, 0], []],
  ['counts begin again after a restart', 'log', [counts(10, 13, 10), dies(15), counts(20, 2, 1, 2)], [11, 1, 3], []],
  ['counts may come after the death', 'log', [counts(10, 13, 10), dies(15), counts(12, 13, 12)], [12, 0, 1], []],
  ['a client may die before its first counts', 'log', [dies(15), counts(20, 2, 1, 2)], [1, 1, 0], []],
  ['an acknowledgement is no answer', 'broadcast', [step(10, [invoke(1, 'a')]), step(20, [respond(1)])], [0, 1, 0], []],
  [
    'the first learner answers',
    'broadcast',
    [step(10, [invoke(1, 'a'), invoke(2, 'a')]), prints(30, 0, ['a']), prints(40, 0, ['a'], otherLearner)],
    [1, 1, 0],
    [20],
  ],
  [
    'a learner may report before the client',
    'broadcast',
    [prints(30, 0, ['a']), step(10, [], typed('a')), step(12, [invoke(1, 'a')])],
    [1, 0, 0],
    [20],
  ],
  [
    'an older line answers no later request',
    'broadcast',
    [prints(5, 0, ['a']), step(10, [invoke(1, 'a')])],
    [1, 1, 0],
    [],
  ],
  [
    "a dead client's value may still be printed",
    'broadcast',
    [step(10, [invoke(1, 'a')]), dies(20), prints(30, 0, ['a'])],
    [1, 0, 0],
    [20],
  ],
  [
    'a value that is submitted again is answered, also if the learner reports first',
    'broadcast',
    [step(10, [invoke(1, 'a')]), dies(20), prints(40, 0, ['a']), step(35, [invoke(1, 'a')], boot(2))],
    [1, 0, 1],
    [5],
  ],
  [
    'both of them may be printed before the client reports',
    'broadcast',
    [step(10, [invoke(1, 'a')]), dies(20), prints(40, 0, ['a', 'a']), step(35, [invoke(1, 'a')], boot(2))],
    [2, 0, 0],
    [30, 5],
  ],
  [
    'a late learner may show that a line was printed before the value was submitted again',
    'broadcast',
    [...submittedTwice, prints(40, 0, ['a']), prints(18, 0, ['a'], otherLearner)],
    [1, 1, 0],
    [8],
  ],
  [
    'then the next equal line answers the value that was submitted again',
    'broadcast',
    [step(9, [invoke(2, 'a')]), ...submittedTwice, prints(40, 0, ['a', 'a']), prints(18, 0, ['a'], otherLearner)],
    [2, 0, 1],
    [8, 5],
  ],
  [
    'a line at the very time of a restart answers the older value',
    'broadcast',
    [step(10, [invoke(1, 'a')]), dies(20), step(20, [invoke(1, 'a')], boot(2)), prints(20, 0, ['a'])],
    [1, 1, 0],
    [10],
  ],
  [
    'a late line answers the value that waited at its time',
    'broadcast',
    [...submittedTwice, step(50, [], boot(3)), prints(40, 0, ['a'])],
    [1, 0, 1],
    [5],
  ],
  [
    'a client that has finished gives nothing up',
    'broadcast',
    [step(10, [invoke(1, 'a')]), finishes(20), step(30, [], boot(2))],
    [0, 1, 0],
    [],
  ],
  [
    'a decision answers all requests for its decree',
    'decrees',
    [step(10, [submit('a')]), step(20, [submit('b')], typed('b')), step(50, [decide])],
    [2, 0, 0],
    [40, 30],
  ],
])('%s', (_, protocol, records, expected, expectedWaits) => {
  const { account, waits } = accountOf(layouts[protocol], records);
  expect([account.answered, account.waiting, account.givenUp]).toEqual(expected);
  expect(waits).toEqual(expectedWaits);
});

repeatTest(['log', 'broadcast', 'decrees'] as const)(
  'the counts of %s keep their invariant in any order',
  async (protocol) => {
    const moves = fc.array(
      fc.tuple(fc.nat(5), fc.nat(50), fc.nat(4), fc.constantFrom('a', 'b')).map(([kind, atMs, number, value]) => {
        const asks = protocol === 'decrees' ? submit(value) : invoke(number, value);
        const answers = {
          log: step(atMs, [respond(number)], value === 'a' ? timer : { type: 'act' }),
          broadcast: prints(atMs, number, [value], atMs % 2 === 0 ? learner : otherLearner),
          decrees: step(atMs, [decide]),
        };
        const others = [step(atMs, [asks]), step(atMs, [asks], typed(value)), dies(atMs), step(atMs, [], boot(1))];
        return others[kind] ?? answers[protocol];
      }),
      { size: 'medium', maxLength: 25 },
    );
    const property = fc.property(moves, (records) => {
      const { account, events } = accountOf(layouts[protocol], records);
      const { asked, answered, givenUp, waiting } = account;
      const own = account.countsOf(client);
      const sumOf = (type: string) => events.reduce((sum, each) => sum + (each.type === type ? each.count : 0), 0);
      const countOf = (state: string) => account.singleRequests?.filter((each) => each.state === state).length;
      expect(['asked', 'answered', 'given-up'].map(sumOf)).toEqual([asked, answered, givenUp]);
      expect(['waiting', 'given-up'].map(countOf)).toEqual([waiting, givenUp]);
      expect([own.waiting, own.givenUp]).toEqual([waiting, givenUp]);
      expect(Math.min(own.answered, answered - own.answered)).toBeGreaterThanOrEqual(0);
      expect(account.oldestWaiting() === null).toBe(waiting === 0);
    });
    await fc.assert(property, { numRuns: 300 });
  },
);

test('the newest typed request is followed past those that wait before it', () => {
  const records = [
    step(10, [invoke(1, 'a')], typed('a')),
    step(20, [], typed('b')),
    step(30, [respond(1), invoke(2, 'b')]),
    step(40, [respond(2)]),
  ];
  expect([2, 3, 4].map((count) => accountOf(layouts.log, records.slice(0, count)).account.newestTyped)).toMatchObject([
    { request: { text: 'b', state: 'waiting' }, sequence: null, result: null },
    { request: { text: 'b', state: 'waiting' }, sequence: 2, result: null },
    { request: { text: 'b', state: 'answered' }, sequence: 2, result: '1' },
  ]);
});

describe('an endless run holds a bounded number of requests', { tags: 'slow' }, () => {
  const batch = <Item>(round: number, itemOf: (number: number) => Item): Item[] =>
    Array.from({ length: 1_000 }, (_, index) => itemOf(1_000 * round + index));
  const invokes = (round: number) => batch(round, (number) => invoke(number, `v${number}`));

  function heldBy(value: unknown): number {
    if (typeof value !== 'object' || value === null) return 0;
    if ('text' in value) return 1;
    const parts: unknown[] = value instanceof Map ? [...value.values()] : Object.values(value);
    return parts.reduce<number>((sum, part) => sum + heldBy(part), 0);
  }

  test.each<[string, keyof typeof layouts, (round: number) => TraceRecord[]]>([
    ['under load', 'log', (round) => [step(round, [...batch(round - 1, respond), ...invokes(round)])]],
    ['if its client keeps dying', 'log', (round) => [step(round, invokes(round), boot(1)), dies(round)]],
    ['if values are never printed', 'broadcast', (round) => [step(round, invokes(round), boot(1)), dies(round)]],
    ['if equal values have no client', 'broadcast', (round) => [prints(round, 1_000 * round, Array(1_000).fill('a'))]],
  ])('%s', (_, protocol, recordsOf) => {
    const { account } = accountOf(layouts[protocol], []);
    for (let round = 1; account.asked < 3 * unmatchedMax; round++)
      for (const record of recordsOf(round)) account.fold(record);
    expect(heldBy(account)).toBeGreaterThanOrEqual(1_000);
    expect(heldBy(account)).toBeLessThan(1.5 * unmatchedMax);
  });
});

test('the time without an answer begins with the request or the last answer, and outlasts a timeout', () => {
  const records = [
    step(10, [invoke(1), invoke(2)]),
    step(20, [respond(1)]),
    step(30, [respond(2)], { type: 'act' }),
    step(40, [invoke(3)]),
    step(50, [respond(3)]),
    step(90, [invoke(4)]),
  ];
  const accounts = records.map((_, index) => accountOf(layouts.log, records.slice(0, index + 1)).account);
  expect(accounts.map((each) => each.unansweredSinceMs)).toEqual([10, 20, null, 20, null, 90]);
  expect(accounts.map((each) => each.isNewestOutcomeGivenUp)).toEqual([false, false, true, true, false, false]);
});

test('the time without an answer outlasts a client that reports only counts', () => {
  const { account } = accountOf(layouts.log, [counts(10, 1, 0), dies(20), counts(30, 1, 0, 2)]);
  expect(account.unansweredSinceMs).toBe(10);
});

test("a planned value that is printed before its client's report counts once", async () => {
  const cluster = createClusterView();
  const { records } = new TraceScript(await presetNamed('multicast'));
  for (const record of [...records, prints(30, 0, ['a'])]) cluster.fold(record);
  expect(learnedState({ cluster }).word).toBe('LEARNED 1 of 200');
});

test.each([
  ['is sent before the planned ones', [invoke(1, 'a')]],
  ['is printed before its client reports that it has sent it', []],
])('a typed value adds to the total if it %s', async (_, effects) => {
  const cluster = createClusterView();
  const preset = await presetNamed('multicast');
  const typing = step(10, effects, typed('a'), preset.configuration.clients[0]);
  for (const record of [...new TraceScript(preset).records, typing, prints(30, 0, ['a'])]) cluster.fold(record);
  expect(learnedState({ cluster }).word).toBe('LEARNED 1 of 201');
});

test('a late answer takes back a request at the time at which it was given up', () => {
  const { account, events } = accountOf(layouts.broadcast, [
    ...submittedTwice,
    step(50, [], boot(3)),
    prints(15, 0, ['a']),
  ]);
  expect(events).toContainEqual({ type: 'given-up', atMs: 20, count: -1 });
  expect(account.isNewestOutcomeGivenUp).toBe(true);
});

test("the time without an answer outlasts a timeout, also if another client's older answer is reported later", () => {
  const own = [step(10, [invoke(1)]), step(30, [respond(1)], { type: 'act' }), step(40, [invoke(2)])];
  const other = [step(15, [invoke(1)], timer, nodeId(8)), step(20, [respond(1)], timer, nodeId(8))];
  expect(accountOf(layouts.log, [...own, ...other]).account.unansweredSinceMs).toBe(20);
});

test.each([
  ['all lines', ['a', 'b'], 20],
  ['only an older line', ['a'], 40],
])('the last answer is the newest line, also if a late learner was first with %s', (_, lines, sinceMs) => {
  const submitted = step(10, [invoke(1, 'a'), invoke(2, 'b'), invoke(3, 'c')]);
  const records = [submitted, prints(40, 0, ['a', 'b']), prints(20, 0, lines, otherLearner)];
  expect(accountOf(layouts.broadcast, records).account.unansweredSinceMs).toBe(sinceMs);
});

test('a wait stops growing when the run is over', () => {
  expect(accountOf(layouts.log, [step(10, [invoke(1)]), shutdown(30)]).account.waitedMs(10, 500)).toBe(20);
});

test('requests are kept one by one up to the limit', () => {
  const records = Array.from({ length: singleRequestsMax + 1 }, (_, index) => step(index, [invoke(index)]));
  expect(accountOf(layouts.log, records.slice(1)).account.singleRequests).toHaveLength(singleRequestsMax);
  expect(accountOf(layouts.log, records).account.singleRequests).toBeNull();
});

test('the recent figures cover the current second and the four before it', () => {
  const records = Array.from({ length: 1_000 }, (_, index) => [
    step(index * 10, [invoke(index)]),
    step(index * 10 + (index < 500 ? 9 : 4), [respond(index)]),
  ]).flat();
  const recent = new RecentAnswers();
  for (const event of accountOf(layouts.log, records).events) recent.add(event);
  expect(recent.figuresAt(10_000)).toMatchObject({ answersPerSecond: 100, medianWaitMs: 4, p99WaitMs: 4 });
  expect(recent.figuresAt(15_000)).toMatchObject({ answersPerSecond: 0, medianWaitMs: null, p99WaitMs: null });
});

test('a rate in the first second is over the time that has passed', () => {
  const recent = new RecentAnswers();
  expect(recent.figuresAt(0).answersPerSecond).toBe(0);
  recent.add({ type: 'answered', atMs: 40, count: 2 });
  expect(recent.figuresAt(100).answersPerSecond).toBe(20);
});

describe('percentiles', () => {
  const samples = [fc.array(fc.nat({ max: 50_000_000 }), { minLength: 1 }), fc.constantFrom(50, 99)] as const;
  const exactUs = (all: readonly number[], percent: number): number =>
    all.toSorted((a, b) => a - b)[Math.ceil((all.length * percent) / 100) - 1] ?? 0;

  test('on the screen are the exact ones, rounded', async () => {
    await fc.assert(
      fc.property(...samples, (all, percent) => {
        const waits = new WaitCounts();
        for (const us of all) waits.add(us / 1_000, 1);
        expect(waits.percentileMs(percent)).toBe(roundedDurationMs(exactUs(all, percent) / 1_000));
      }),
    );
  });

  test("of a run's cost are never below the exact value, and at most a bucket above it", async () => {
    await fc.assert(
      fc.property(...samples, (all, percent) => {
        const latencies = new LatencyHistogram(3);
        for (const us of all) latencies.record(us);
        expect(latencies.percentile(percent)).toBeGreaterThanOrEqual(exactUs(all, percent));
        expect(latencies.percentile(percent)).toBeLessThanOrEqual((exactUs(all, percent) * 9) / 8);
      }),
    );
  });
});

test('durations and rates have one form each', () => {
  expect([0, 0.347, 11.4, 86.5, 996, 6_840, 9_960, 22_732.6, 1_234_567].map(formatDuration).join()).toBe(
    '0 s,0.35 ms,11 ms,87 ms,1 s,6.8 s,10 s,23 s,1,235 s',
  );
  expect([400, 6_840].map(formatGrowingWait)).toEqual(['0 s', '6 s']);
  expect([0, 0.254, 4.46, 17.2, 1_204.4].map(formatRate)).toEqual(['0', '0.25', '4.5', '17', '1,204']);
});
