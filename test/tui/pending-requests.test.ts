/** A live session answers a request at once, and the picture follows later. */
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { requestAccepted, type SessionRequest } from '../../src/schema/session.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { reduce } from '../../src/tui/reduce.js';
import { nodesOf } from '../../src/tui/state/facts.js';
import { expectedPace, pendingWordOf } from '../../src/tui/state/pending-requests.js';
import { createKeyReader } from '../../src/tui/terminal/keys.js';
import { FaultyRun } from './faulty-run.js';
import { factsOf, feedAt, press, screenOf, stateAt } from './scene.js';
import { openDashboard } from './simulated-dashboard.js';

const first = nodeId(0);

/** In the keys of `send`, each "|" delivers the records of the oldest request that the picture lacks. */
async function openLateDashboard(preset = 'run3') {
  const requests: SessionRequest[] = [];
  const late: TraceRecord[][] = [];
  let deliver: (records: readonly TraceRecord[]) => unknown = () => {};
  let ask = async (_: SessionRequest) => requestAccepted;
  const { store, pass } = await openDashboard(preset, 1, false, (session) => {
    ask = (request) => {
      late.push([]);
      return session.request(request);
    };
    return {
      // The feed of a simulation folds each record as it comes, so the test alone decides what is late.
      kind: 'simulated',
      mayControl: true,
      ended: session.ended,
      close: () => session.close(),
      subscribe(listener) {
        deliver = listener;
        return session.subscribe((records) => {
          // The dashboard is the last to subscribe.
          if (listener === deliver && late.length > 0) late.at(-1)?.push(...records);
          else listener(records);
        });
      },
      request(request) {
        requests.push(request);
        return ask(request);
      },
    };
  });
  await pass(20_000);
  // The store ticks in real time. Its next tick would make every request 20 s old.
  store.dispatch({ type: 'tick', nowMs: 20_000 });
  return {
    store,
    requests,
    fromElsewhere: ask,
    word: () => pendingWordOf(store.state, { ...store.facts, kind: 'live' }, first),
    async send(keys: string) {
      for (const key of keys) {
        if (key === '|') deliver(late.shift() ?? []);
        else store.handleKeyPresses(createKeyReader().read(key));
        await pass(key === 'r' ? 100 : 10);
      }
    },
  };
}

describe('the word on a card', () => {
  test.each([
    ['X', 'killing…'],
    ['X|', null],
    ['x', 'stopping…'],
    ['x|', null],
    [' ', 'pausing…'],
    ['  ', 'resuming…'],
    ['  |', 'resuming…'],
    ['  ||', null],
    ['   |', 'pausing…'],
    ['Xr|', 'restarting…'],
    ['Xr||', null],
    ['XrX||', 'killing…'],
    [':restart p0\r', 'restarting…'],
    [':kill all\r', 'killing…'],
    ['X|H', 'restarting…'],
    [' |Bx', 'resuming…'],
    [':resume p0\r', null],
    ['X:resume a1\r', 'killing…'],
    ['X:event 5\r', null],
    ['X:event 5\rE', 'killing…'],
  ])('after %j is %s', async (keys, expected) => {
    const { send, word } = await openLateDashboard();
    await send(keys);
    expect(word()).toBe(expected);
  });

  test('does not return when someone else undoes the request', async () => {
    const { send, word, fromElsewhere, requests } = await openLateDashboard();
    await send(' ');
    await fromElsewhere({ type: 'resume', node: first });
    await send('||');
    expect(word()).toBeNull();
    await send(' ');
    expect(requests).toMatchObject([{ type: 'pause' }, { type: 'pause' }]);
  });

  test('goes with the one exit of a stop and a kill', () => {
    const run = lateRun().press('x', 'X');
    run.recordsCome();
    expect(pendingWordOf(run.state, run.facts, first)).toBeNull();
  });

  test.each([
    ['X', 'lost'],
    ['x', 'left'],
  ] as const)('goes after %s when a node that was started by hand stops reporting', (key, how) => {
    const run = lateRun().press(key);
    run.script.process(nodeId(1), { type: 'not-reporting', how });
    expect(pendingWordOf(run.state, run.facts, first)).not.toBeNull();
    run.script.process(first, { type: 'not-reporting', how });
    expect(pendingWordOf(run.state, run.facts, first)).toBeNull();
  });

  test('stands between a kill that no key asked for and its exit, and not after a restart', () => {
    const run = lateRun();
    const word = () => pendingWordOf(run.state, run.facts, first);
    expect(word()).toBeNull();
    run.script.process(first, { type: 'ending', how: 'kill' });
    expect(word()).toBe('killing…');
    run.script.process(first, {
      type: 'exited',
      code: null,
      signal: 'SIGKILL',
      expected: true,
      crashPoint: null,
      stderrTail: '',
    });
    expect(word()).toBeNull();
    run.script.process(first, { type: 'spawned', pid: 7 });
    expect(word()).toBeNull();
  });

  test('goes if the record never comes, or the run ends', () => {
    const { state, facts } = lateRun().press('X');
    const wordAt = (nowMs: number) => pendingWordOf(reduce(state, { type: 'tick', nowMs }, facts).state, facts, first);
    expect([wordAt(3_000), wordAt(5_000)]).toEqual(['killing…', null]);
    expect(pendingWordOf(state, { ...facts, endReason: 'the connection is lost' }, first)).toBeNull();
  });

  test.each(['run', 'run2', 'multicast', 'replicas'])(
    'shows for each role of %s, in each view',
    { tags: 'slow' },
    async (preset) => {
      const feed = await feedAt(preset, 10_000);
      const facts = factsOf(feed);
      for (const selected of new Map(nodesOf(facts).map(({ roles, node }) => [roles[0], node])).values())
        for (const [columns, rows] of [
          [60, 16],
          [80, 24],
          [160, 48],
        ] as const)
          for (const view of ['0', '1', '2']) {
            const { state } = press(stateAt(columns, rows, { selected, nodeView: 'picture' }), facts, 'X', view);
            const screen = stripVTControlCharacters(screenOf(state, feed, facts).join('\n'));
            expect(screen.match(/ k[iln]*g?…/g), screen).toHaveLength(1);
          }
    },
  );
});

function lateRun(): FaultyRun {
  const run = new FaultyRun();
  run.state = { ...run.state, selected: first };
  run.recordsAreLate = true;
  return run;
}

describe('a key builds on the requests before it', () => {
  test.each([
    ['  | ', { type: 'pause' }],
    ['XH', { type: 'restart' }],
    ['Xu', { type: 'restart' }],
    [':pause all\r:resume all\r', { type: 'resume' }],
    ['L\rL\r|L\r', { lossRatio: 0.3 }],
    ['L\ru|:reorder 30%\r', { rules: [{ reorderRatio: 0.3 }] }],
    ['L\r:resume a1\r:cut p0 -> a1\r', { rules: [{ lossRatio: 0.3 }, { lossRatio: 1 }] }],
    ['L\rH', { rules: [] }],
    ['X|r:crash p0 torn promise\r', { type: 'plan-crash' }],
    ['p1\r', { type: 'next-decree' }],
    ['p1\rp2\r', { type: 'propose', value: '2' }],
    ['dp2\r', { type: 'propose', value: '2' }],
  ])('%j ends with %j', async (keys, request) => {
    const { send, requests } = await openLateDashboard();
    await send(keys);
    expect(requests.at(-1)).toMatchObject(request);
  });

  test.each(['u', 'H', ':slow-disk a1 0ms\r'])('%j ends a slow disk that is not shown yet', async (keys) => {
    const { send, requests, store } = await openLateDashboard();
    await send(`:slow-disk a1 500ms\r${keys}||`);
    expect(requests).toHaveLength(2);
    expect(nodesOf(store.facts).flatMap(({ nodeFaults }) => Object.keys(nodeFaults))).toEqual([]);
  });

  test('b starts and stops the load in turn', async () => {
    const { send, requests, store } = await openLateDashboard('replicas');
    await send('bb|b|b||j');
    expect(requests).toMatchObject([{ type: 'load' }, null, { type: 'load' }, null].map((workload) => ({ workload })));
    expect(store.state.pending).toBeNull();
  });

  test('+ and - count from the pace that was asked for, until it is shown', () => {
    const run = lateRun().command('pace slow').press('+', '+', '-');
    const paces = ['slow', 'normal', 'fast', 'normal'] as const;
    expect(run.requests).toMatchObject(paces.map((pace) => ({ pace })));
    for (const pace of [...paces, 'full'] as const) run.script.supervisor({ kind: 'pace', pace });
    expect(expectedPace(run.state, run.facts)).toBe('full');
  });

  test('Right steps, and Z resumes, a cluster whose pause is not shown yet', () => {
    const { requests } = lateRun().press('Z', 'right', 'Z');
    expect(requests.map(({ type }) => type)).toEqual(['pause-cluster', 'step-cluster', 'resume-cluster']);
  });
});
