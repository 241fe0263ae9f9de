/** A protocol or a state machine whose parts are spread over the default export and the named ones. */
import { expect, test } from 'vitest';
import { simulate } from '../../../src/library.js';
import { readProtocol } from '../../../src/protocols/own/core/read-protocol.js';
import { protocolWarnings } from '../../../src/protocols/own/core/user-protocol.js';

const create = () => ({ start: () => [{ decide: 1 }] });
const parts = {
  paxosTuiFormat: 2,
  nodes: 3,
  create,
  invariants: { never: () => false },
  goal: () => true,
  requests: ['a'],
  model: { create: () => ({}), apply: () => 'ok' },
  nodesNeeded: 2,
  assumptions: { noLoss: true },
};

test.each([...Object.entries(parts), ['clients', [['a']]] as const])(
  '%s may stand beside the default export',
  (name, value) => {
    const others = Object.entries(parts).filter(([other]) => other !== (name === 'clients' ? 'requests' : name));
    expect(readProtocol({ default: Object.fromEntries(others), [name]: value })).toHaveProperty(name, value);
  },
);

test('the default export keeps its prototype and its `this`, and is not changed', () => {
  class Election {
    #created = 0;
    get nodes(): number {
      return 2 + this.#created;
    }
    create(): object {
      return { number: ++this.#created };
    }
  }
  const main = Object.freeze(new Election());
  const protocol = readProtocol({ default: main, invariants: parts.invariants });
  expect(protocol).toBeInstanceOf(Election);
  expect(protocol.nodes).toBe(2);
  expect(protocol.create(0, [0, 1], undefined, { now: () => 0, random: () => 0 })).toEqual({ number: 1 });
  expect(main.create()).toEqual({ number: 2 });
});

test('the goal and the functions of a state machine are called as methods', () => {
  const protocol = {
    nodes: 2,
    create,
    goal(nodes: readonly object[]) {
      return nodes.length === this.nodes;
    },
  };
  expect(simulate({ protocol }).verdict.holds).toBe(true);
  const app = {
    word: 'ok',
    commands: ['add'],
    create: () => ({}),
    apply() {
      return this.word;
    },
    snapshot() {
      return this.word;
    },
    restore() {
      return this.create();
    },
  };
  expect(simulate({ app }).answers[0]?.result).toBe('ok');
});

test('a name with two values is refused, and one with the same value twice is not', () => {
  expect(() => readProtocol({ default: parts, nodes: 5 })).toThrow(
    '"nodes" has one value as a named export and another in the default export; remove one of them',
  );
  expect(readProtocol({ ...parts, default: parts })).toBe(parts);
});

test('a misspelt name beside the default export gets its warning', () => {
  const protocol = readProtocol({ default: { nodes: 1, create }, invariant: {} });
  expect(protocolWarnings(protocol)).toEqual(['"invariant" has no effect; did you mean "invariants"?']);
});

test('a state machine is read in the same way', () => {
  const main = { create: () => ({}), apply: () => 'ok' };
  const run = (app: object) => () => simulate({ app: app as typeof main });
  expect(run({ default: main, commands: 7 })).toThrow('commands: expected an array of strings');
  expect(run({ default: main, apply: () => 'other' })).toThrow('"apply" has one value as a named export');
  expect(run({ ...main, default: class Counter {}, commands: 7 })).toThrow('commands: expected an array of strings');
});
