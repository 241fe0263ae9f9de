/**
 * For every workload, a correct node is called safe, and a node with one of three basic faults is not. The real request
 * generators drive a model of a node, and the judge reads the resulting trace.
 */
import { describe, expect, test } from 'vitest';
import { createJudge } from '../../../src/checker/judge.js';
import { seededRandom } from '../../../src/faults/random.js';
import { createWorkload } from '../../../src/guests/clients/workloads.js';
import {
  type ConsistencyModel,
  consistencyModels,
  type HostedWorkloadName,
  hostedWorkloads,
  type MessageBody,
} from '../../../src/schema/hosted-settings.js';
import { repeatDescribe } from '../../repeats.js';
import { createStore, isWrite } from '../fixtures/store.mjs';
import { type Exchange, traceOf } from './exchanges.js';

/** Returns a node's answers to a request. The client takes the first one. */
type Node = (request: MessageBody) => readonly [MessageBody, MessageBody?];

const refusal = { type: 'error', code: 11 };
const storesNothing = (workload: HostedWorkloadName): boolean => workload === 'echo' || workload === 'unique-ids';

const nodes = {
  'is correct': (workload) => {
    const store = createStore(workload);
    return (request) => [store(request)];
  },
  'refuses some requests, and leaves them undone': (workload) => {
    const store = createStore(workload);
    let count = 0;
    return (request) => [isWrite(request) && count++ % 3 === 0 ? refusal : store(request)];
  },
  // Where nothing is stored, acting means answering.
  'refuses but acts': (workload) => {
    const store = createStore(workload);
    let count = 0;
    return (request) => {
      const answer = store(request);
      if (!isWrite(request) || count++ % 3 !== 0) return [answer];
      return storesNothing(workload) ? [refusal, answer] : [refusal];
    };
  },
  // After each write, the node carries out the previous one again. A node that keeps no collection shows this by
  // repeating an answer, or by deciding anew.
  'acts twice': (workload) => {
    const store = createStore(workload);
    let last: readonly [request: MessageBody, answer: MessageBody] | null = null;
    return (request) => {
      const [answer, before] = [(workload === 'consensus' ? createStore(workload) : store)(request), last];
      if (!isWrite(request)) return [answer];
      last = [request, answer];
      if (before === null) return [answer];
      store(before[0]);
      if (storesNothing(workload)) last = before;
      return [last[1]];
    };
  },
  'confirms writes, but shows an empty store': (workload) => {
    const store = createStore(workload);
    return (request) => {
      if (storesNothing(workload) || workload === 'consensus') return [refusal];
      return [request.type === 'send' ? store(request) : createStore(workload)(request)];
    };
  },
  'refuses every read': (workload) => {
    const store = createStore(workload);
    return (request) => [
      ['write', 'add', 'broadcast', 'send'].includes(String(request.type)) ? store(request) : refusal,
    ];
  },
  'refuses every write': (workload) => (request) => [isWrite(request) ? refusal : createStore(workload)(request)],
} satisfies { readonly [behaviour: string]: (workload: HostedWorkloadName) => Node };

function verdictOf(name: HostedWorkloadName, behaviour: keyof typeof nodes, model?: ConsistencyModel) {
  const workload = createWorkload(name, seededRandom(1), {
    keyCount: 2,
    operationsPerTransactionMax: 3,
    writesPerKeyMax: 50,
  });
  const node: Node = nodes[behaviour](name);
  const ask = (request: MessageBody, client: number): Exchange => {
    const [answer, second] = node(request);
    workload.observeAnswer(request, answer, client);
    return second === undefined ? [request, answer] : [request, answer, second];
  };
  const exchanges = Array.from({ length: 60 }, (_, count) => ask(workload.nextRequest(count % 2), count % 2));
  for (const client of [0, 1])
    exchanges.push(ask({ ...(workload.finalRead ?? workload.probeRequest()), final: true }, client));
  const judge = createJudge(false);
  for (const record of traceOf(name, exchanges, [], model)) judge.fold(record);
  return judge.verdict();
}

describe.each(hostedWorkloads)('%s', (workload) => {
  test.each([
    ['is correct', /holds/],
    ['refuses some requests, and leaves them undone', /holds/],
    ['refuses but acts', /violated/],
    ['acts twice', /violated/],
    ['confirms writes, but shows an empty store', /violated|unknown/],
    ['refuses every read', /unknown/],
    ['refuses every write', /unknown/],
  ] as const)('a node that %s: %s', (behaviour, state) => {
    expect(verdictOf(workload, behaviour).state).toMatch(state);
  });
});

test.each(hostedWorkloads)('%s: a node that refuses but acts is told to use error 13', (workload) => {
  expect(verdictOf(workload, 'refuses but acts').violations[0]?.text).toContain('use error 13');
});

repeatDescribe(['txn-list-append', 'txn-rw-register'] as const)('%s', (workload) => {
  describe.each(consistencyModels)('%s', (model) => {
    test.each([
      ['refuses some requests, and leaves them undone', /holds/],
      ['refuses but acts', /violated/],
      ['confirms writes, but shows an empty store', /violated|unknown/],
    ] as const)('a node that %s: %s', (behaviour, state) => {
      expect(verdictOf(workload, behaviour, model).state).toMatch(state);
    });

    test('a read must not see a later write of its own transaction', () => {
      const [write, seen] = workload === 'txn-list-append' ? [['append', 1, 5], [5]] : [['w', 1, 5], 5];
      const early: Exchange = [
        { type: 'txn', txn: [['r', 1, null], write] },
        { type: 'txn_ok', txn: [['r', 1, seen], write] },
      ];
      const judge = createJudge(false);
      for (const record of traceOf(workload, [early], [], model)) judge.fold(record);
      expect(judge.verdict().violations).toMatchObject([{ property: 'nothing-invented' }]);
    });
  });
});

test('the verdict on registers says that dirty writes were not checked', () => {
  const { checked, notChecked } = verdictOf('txn-rw-register', 'is correct', 'read-uncommitted');
  expect({ checked, notChecked }).toEqual({
    checked: ['well-formed', 'nothing-invented'],
    notChecked: ['read-uncommitted'],
  });
  expect(verdictOf('txn-list-append', 'is correct', 'read-uncommitted').notChecked).toEqual([]);
});

test.each([
  ['write', 'violated'],
  ['read', 'holds'],
])('a %s that is refused and then confirmed: %s', (type, state) => {
  const exchanges: readonly Exchange[] = [
    [{ type: 'write', key: 1, value: 1 }, { type: 'write_ok' }],
    [
      { type: 'read', key: 1 },
      { type: 'read_ok', value: 1 },
    ],
    [{ type, key: 1, value: 2 }, refusal, { type: `${type}_ok`, value: 1 }],
  ];
  const judge = createJudge(false);
  for (const record of traceOf('lin-kv', exchanges)) judge.fold(record);
  expect(judge.verdict().state).toBe(state);
});
