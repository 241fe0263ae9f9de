/** Runs, searches and the shrinker keep to a protocol's assumptions, and still find what is wrong under them. */
import { expect, test } from 'vitest';
import { simulate } from '../../../src/library.js';
import type { Assumptions, Fault, Protocol } from '../../../src/library/paxos-tui.js';
import { protocolProblem, type UserProtocol } from '../../../src/protocols/own/core/user-protocol.js';
import { noFaults } from '../../../src/protocols/own/lab/protocol-faults.js';
import { runInMode, searchModes, shrinkFailure } from '../../../src/protocols/own/lab/search.js';
import { finishShrinking } from '../../../src/protocols/own/lab/shrink.js';
import { watchdog } from '../../../src/system/watchdog.js';

const assuming = (assumptions: Assumptions, protocol: object) =>
  ({ ...protocol, paxosTuiFormat: 2, assumptions }) as Protocol & UserProtocol;

type Flaw = 'overtaken' | 'gap' | 'copy' | 'restart';

/** Each node sends all nodes a number every 20 ms, and notes what is amiss with those that it gets. */
const counting = (flaw: Flaw) => ({
  nodes: 3,
  create: (_id: number, to: readonly number[], disk: unknown) => ({
    flaws: new Set<Flaw>(disk === undefined ? [] : ['restart']),
    sent: 0,
    got: to.map((): number[] => []),
    start: () => [{ save: 'started' }, { timer: 'send', afterMs: 20 }],
    timer() {
      const sends = [1, 2].map(() => ({ send: this.sent++, to }));
      return this.sent < 10 ? [...sends, { timer: 'send', afterMs: 20 }] : sends;
    },
    message(from: number, number: number) {
      const got = this.got[from] ?? [];
      if (got.includes(number)) this.flaws.add('copy');
      if (got.some((other) => other > number)) this.flaws.add('overtaken');
      if (number > (got.at(-1) ?? -1) + 1) this.flaws.add('gap');
      got.push(number);
    },
  }),
  invariants: { [flaw]: (nodes: readonly { flaws: Set<Flaw> }[]) => nodes.every(({ flaws }) => !flaws.has(flaw)) },
  goal: () => true,
});

const tcp = { orderedLinks: true, noLoss: true, noDuplicates: true, noRestarts: true } as const;

test.each<[Flaw, Assumptions, Assumptions]>([
  ['overtaken', { orderedLinks: true, noRestarts: true }, { ...tcp, orderedLinks: false }],
  ['gap', { orderedLinks: true, noLoss: true, noRestarts: true }, { ...tcp, noLoss: false }],
  ['copy', { noDuplicates: true, nodesDownMax: 0 }, { ...tcp, noDuplicates: false }],
  ['restart', { noRestarts: true }, { ...tcp, noRestarts: false, nodesDownMax: 1 }],
])(
  '%s: no run has it if it is ruled out; otherwise each kind of run finds it, and shrinks it',
  { tags: 'slow' },
  (flaw, enough, tooLittle) => {
    for (const mode of searchModes) {
      const runs = (assumptions: Assumptions) =>
        Array.from({ length: 12 }, (_, seed) => {
          const setup = { protocol: assuming(assumptions, counting(flaw)), name: 't', seed, watchdog };
          return { setup, run: runInMode(setup, mode, noFaults) };
        });
      const [right, wrong] = [runs(enough), runs(tooLittle)];
      expect(right.flatMap(({ run }) => run.verdict.violations)).toEqual([]);
      expect([...right, ...wrong].flatMap(({ run }) => run.verdict.leftAssumptions ?? [])).toEqual([]);
      const found = wrong.find(({ run }) => run.verdict.state === 'violated');
      const shrunk = found && finishShrinking(shrinkFailure(found.setup, mode, found.run));
      expect([shrunk?.run.verdict.violations[0]?.text, shrunk?.run.verdict.leftAssumptions]).toEqual([flaw, undefined]);
      expect(shrunk?.run.events).toBeLessThanOrEqual(4);
    }
  },
);

/** n0 greets all once. With `relays`, so does each node that hears it for the first time. */
const greeting = (relays: boolean) => ({
  nodes: 3,
  nodesNeeded: 2,
  invariants: { any: () => true },
  create: (id: number, to: readonly number[]) => ({
    has: false,
    start: () => (id === 0 ? [{ send: 'hello', to }] : []),
    message() {
      const isNew = !this.has;
      this.has = true;
      return isNew && relays ? [{ send: 'hello', to }] : [];
    },
  }),
  goal: (nodes: readonly { has: boolean }[]) => new Set(nodes.map(({ has }) => has)).size === 1,
});

test('without loss, a broadcast needs no resending, but a crash of its sender still cuts it short', {
  tags: 'slow',
}, () => {
  const holds = (relays: boolean, nodesDownMax: number): boolean =>
    simulate({ protocol: assuming({ ...tcp, nodesDownMax }, greeting(relays)), seeds: '77..88' }).verdict.holds;
  expect([holds(false, 0), holds(true, 1), holds(false, 1)]).toEqual([true, true, false]);
});

test('nodes that crash in turn must stay safe, but owe no progress', { tags: 'slow' }, () => {
  const create = (_id: number, _to: unknown, disk: unknown) => ({
    isFresh: disk === undefined,
    start: () => [{ save: 1 }, { timer: 'tick', afterMs: 500 }],
    timer: () => [
      { send: 'tick', to: 0 },
      { timer: 'tick', afterMs: 500 },
    ],
    message() {},
  });
  const twoAreFresh = (nodes: readonly { isFresh: boolean }[]) => nodes.filter(({ isFresh }) => isFresh).length >= 2;
  const violated = (assumptions: Assumptions, checks: object) =>
    simulate({ protocol: assuming(assumptions, { nodes: 3, create, ...checks }), seeds: 20 }).verdict;
  const goal = { goal: twoAreFresh, invariants: { any: () => true } };
  const seesAll = (_: unknown, all: readonly { node: { isFresh: boolean } }[]) => all.some(({ node }) => node.isFresh);
  expect(violated({ nodesDownMax: 1 }, goal).holds).toBe(true);
  expect(violated({ nodesDownMax: 2 }, goal).violations).toMatchObject([{ property: 'progress' }]);
  expect(violated({ nodesDownMax: 1 }, { invariants: { seesAll } }).text).toMatch(/^invariants: seesAll/);
});

test.each<[readonly string[], RegExp | null]>([
  [['delay 0-90ms', 'kill n2', 'pause n1'], null],
  [['loss 50%'], /^the run left the assumption of (ordered links with )?no loss at 0\.0\d\d s: a message from n\d to/],
  [['reorder 50%'], /of ordered links with no loss at .* arrived before an earlier one had$/],
  [['duplicate 100%'], /of no duplicates at .* arrived twice$/],
  [['kill n1', 'kill n2'], /of at most 1 node down at 0\.001 s: n1 and n2 were down$/],
  [['restart n1'], /of no restarts at 0\.001 s: n1 restarted$/],
])('the verdict names the assumptions, and says first whether %j leave them', (typed, sentence) => {
  const faults = typed.map((fault): Fault => ({ at: '1ms', do: fault }));
  const { verdict } = simulate({ protocol: assuming({ ...tcp, nodesDownMax: 1 }, counting('gap')), faults });
  const names = 'ordered links, no loss, no duplicates, at most 1 node down, no restarts';
  expect(verdict.assumptions?.join(', ')).toBe(names);
  if (sentence === null) expect(verdict.text).toBe(`no property was violated (assumed: ${names})`);
  else
    expect([verdict.leftAssumptions, verdict.text.split('. ')[0]]).toEqual(
      Array(2).fill(expect.stringMatching(sentence)),
    );
});

test.each<[unknown, string]>([
  [{ fifo: true }, 'assumptions: there is no "fifo"; a protocol can assume orderedLinks, noLoss, noDuplicates, '],
  [{ noLoss: 'yes' }, 'assumptions.noLoss: expected true or false, found "yes"'],
  [{ nodesDownMax: 4 }, 'assumptions.nodesDownMax: expected a whole number from 0 to 3, found 4'],
  [['noLoss'], 'assumptions: expected an object such as { noLoss: true, nodesDownMax: 1 }, found ["noLoss"]'],
  [null, 'assumptions: expected an object'],
])('%j is refused', (assumptions, sentence) => {
  expect(protocolProblem({ ...counting('gap'), assumptions })).toContain(sentence);
});
