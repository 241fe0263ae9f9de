/** The answers of a user's protocol are checked against its model. */
import { expect, test } from 'vitest';
import { simulate } from '../../../src/library.js';
import type { Protocol, ProtocolModel } from '../../../src/library/paxos-tui.js';
import { ModelStates } from '../../../src/protocols/own/check/model-states.js';
import { clientOfRequest, typedIdOf } from '../../../src/protocols/own/core/client-requests.js';
import type { UserProtocol } from '../../../src/protocols/own/core/user-protocol.js';
import { noFaults } from '../../../src/protocols/own/lab/protocol-faults.js';
import { runProtocol } from '../../../src/protocols/own/lab/run-protocol.js';
import { runUserCode } from '../../../src/system/user-code.js';
import { type Event, judgeOf, stepOf } from './answer-events.js';
import { serviceOf } from './services.js';

const services = ['counter', 'queue', 'lock'] as const;
const bugs = ['twice', 'forgets', 'each-its-own'] as const;

test.each(services)('a correct %s passes the search', { tags: 'slow' }, (service) => {
  const { verdict } = simulate({ protocol: serviceOf(service, null), seeds: 30 });
  expect([verdict.holds, verdict.text]).toEqual([true, 'no property was violated']);
});

test.each(services.flatMap((service) => bugs.map((bug) => [service, bug] as const)))(
  'the search finds a %s with the bug %s',
  { tags: 'slow' },
  (service, bug) => {
    const { violations } = simulate({ protocol: serviceOf(service, bug), seeds: 300 }).verdict;
    expect(violations.map(({ property }) => property)).toEqual(['linearizability']);
  },
);

const store: ProtocolModel<Map<string, string>, string> = {
  create: () => new Map(),
  apply(values, line) {
    const [verb, key = '', value = ''] = line.split(' ');
    return verb === 'get' ? (values.get(key) ?? 'nothing') : void values.set(key, value);
  },
};

function findingOf(events: readonly Event[], model: ProtocolModel = store) {
  const judge = judgeOf(model);
  return events.map((event, place) => judge.fold(stepOf(event, place))).find((finding) => finding !== null) ?? null;
}

/** One request after the other, from 10 ms on. */
const inTurn = (...pairs: readonly (readonly [string, unknown])[]): Event[] =>
  pairs.flatMap(([request, answer], id) => [
    { atMs: 10 + 2 * id, id, client: 1, request },
    { atMs: 11 + 2 * id, id, client: 1, answer },
  ]);

test('a request without an answer may take effect at any time, but only once, however often it is repeated', () => {
  const put = { atMs: 0, id: 9, client: 2, request: 'put a 1' };
  expect(findingOf([put, ...inTurn(['get a', 'nothing'], ['get a', '1'])])).toBeNull();
  expect(findingOf([put, ...inTurn(['get a', '1'], ['get a', 'nothing'])])).toMatchObject({ allowed: ['"1"'] });
  const again = inTurn(['get a', '1'], ['put a 2', null], ['get a', '1']);
  expect(findingOf([put, { ...put, atMs: 1 }, ...again])).toMatchObject({ allowed: ['"2"'] });
});

test('a step that is reported late counts at its own time', () => {
  const read = (atMs: number): Event[] => [
    { atMs, id: 9, client: 2, request: 'get a' },
    { atMs: 20, id: 9, client: 2, answer: 'nothing' },
  ];
  expect(findingOf([...inTurn(['put a 1', null]), ...read(10.5)])).toBeNull();
  expect(findingOf([...inTurn(['put a 1', null]), ...read(11.5)])?.type).toBe('answer-wrong');
});

test('a stale read among many requests is shown with the two writes that explain it', () => {
  const others = Array.from({ length: 40 }, (_, at) => [`put b ${at}`, null] as const);
  const history = inTurn(
    ['put a 0', null],
    ['put a 1', null],
    ...others,
    ['get a', '1'],
    ['put a 2', null],
    ['get a', '1'],
  );
  expect(findingOf(history)).toMatchObject({
    operations: [{ request: '"put a 1"' }, { request: '"put a 2"' }, { request: '"get a"', answer: { text: '"1"' } }],
    earlierCount: 0,
    allowed: ['"2"'],
  });
});

test('of a long history that is all needed, the end is shown', () => {
  const counter: ProtocolModel<{ n: number }> = { create: () => ({ n: 0 }), apply: (state) => ++state.n };
  const history = inTurn(...Array.from({ length: 20 }, (_, at) => ['add', at < 19 ? at + 1 : 21] as const));
  expect(findingOf(history, counter)).toMatchObject({ earlierCount: 12, allowed: ['20'] });
});

test('a search with too many orders gives no pass', { tags: 'slow' }, () => {
  const list: ProtocolModel<unknown[]> = { create: () => [], apply: (items, item) => items.push(item) };
  const open = Array.from({ length: 10 }, (_, at) => ({ atMs: 0, id: 100 + at, client: 2, request: `${at}` }));
  expect(findingOf([...open, ...inTurn(['last', 11])], list)).toBeNull();
  expect(findingOf([...open, ...inTurn(['last', 12])], list)).toMatchObject({
    type: 'answers-unjudged',
    reason: expect.stringContaining('too many orders'),
  });
});

const echo = (more: object): Protocol => ({
  paxosTuiFormat: 2,
  nodes: 1,
  create: () => ({ request: (id, request) => [{ answer: request, to: id }] }),
  clients: [['a', 'b']],
  invariants: { fine: () => true },
  ...more,
});

class Hidden {
  #count = 0;
  next(): number {
    return this.#count++;
  }
}
let calls = 0;

test.each<[string, object]>([
  ['apply() function threw an error: Unexpected token', { create: () => ({}), apply: () => JSON.parse('x') }],
  ['must return an object that apply() can change', { create: () => 0, apply: () => 0 }],
  ['must not be async', { create: () => ({}), apply: async () => 0 }],
  ['set a timer of its own', { create: () => ({}), apply: () => void setTimeout(() => {}) }],
  ['state has a function', { create: () => ({ get: () => 1 }), apply: () => 0 }],
  ['private members', { create: () => new Hidden(), apply: () => 0 }],
  ['is a Map', { create: () => ({}), apply: () => new Map() }],
  ['not deterministic', { create: () => ({}), apply: () => calls++ }],
])('a broken model is never a pass, nor an accusation: %s', (words, model) => {
  const { verdict, seeds } = simulate({ protocol: echo({ model }), seeds: 3 });
  expect([verdict.holds, verdict.violations, seeds?.failed]).toEqual([false, [], 1]);
  expect(verdict.text).toContain(words);
});

test.each<[string, object]>([
  ['expected a list of requests for each client', { clients: ['a'] }],
  ['expected 1 to 16', { clients: [] }],
  ['both "clients" and "requests"', { requests: [] }],
  ['is a Set', { clients: [[new Set()]] }],
  ['without apply()', { model: { create: () => ({}) } }],
  ['no answers to check', { clients: undefined, model: store }],
])('a file is refused: %s', (words, more) => {
  expect(() => simulate({ protocol: echo(more) })).toThrow(words);
});

const runOf = (protocol: Protocol) =>
  runProtocol({ protocol: protocol as UserProtocol, name: 't', seed: 1, watchdog: runUserCode }, noFaults);

test('without a model, the verdict says so, and different answers to one request get a warning', () => {
  const run = runOf(echo({ create: () => ({ request: (to: number) => [1, 2].map((answer) => ({ answer, to })) }) }));
  expect(run.verdict).toMatchObject({ state: 'holds', limits: [expect.stringContaining('answers were not checked')] });
  expect(run.warnings).toEqual([expect.stringContaining('request 0 got different answers: 1, and then 2')]);
  expect(runOf(echo({})).warnings).toEqual([]);
  expect(simulate({ protocol: echo({}) }).verdict.text).toContain('answers were not checked');
});

test('deciding undefined gets a warning', () => {
  const { warnings } = runOf({ nodes: 2, create: () => ({ start: () => [{ decide: undefined }] }) });
  expect(warnings).toEqual([expect.stringContaining('decides undefined')]);
});

test('the id of a request tells its client, also after a restart', () => {
  const lists = [['a', 'b'], [], ['c']];
  expect([0, 1, 2].map((id) => clientOfRequest(lists, id))).toEqual([0, 0, 2]);
  for (const client of lists.keys()) expect(clientOfRequest(lists, typedIdOf(lists, client, 3, 7))).toBe(client);
});

test('a copy of a state keeps classes, order, odd values and shared parts', () => {
  class Box {
    items = new Set([2, 1]);
  }
  const box = new Box();
  const state = { box, byName: new Map([['box', box]]), odd: [undefined, Number.NaN, 1n, ['same', 0]] };
  const states = new ModelStates();
  const copy = states.read(states.write(state)) as typeof state;
  expect(copy).toStrictEqual(state);
  expect([copy.box === box, copy.byName.get('box') === copy.box, [...copy.box.items]]).toEqual([false, true, [2, 1]]);
});
