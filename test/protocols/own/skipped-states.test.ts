/** A run that skips its states has the steps and the verdict of one that records them. */
import { expect, test } from 'vitest';
import paxos from '../../../examples/paxos.mjs';
import raft from '../../../examples/raft.mjs';
import { noFault } from '../../../src/faults/settings.js';
import type { UserProtocol } from '../../../src/protocols/own/core/user-protocol.js';
import { stateText } from '../../../src/protocols/own/core/user-values.js';
import { noFaults, type ProtocolFaults } from '../../../src/protocols/own/lab/protocol-faults.js';
import type { ProtocolRun } from '../../../src/protocols/own/lab/run-protocol.js';
import { runInMode, searchModes } from '../../../src/protocols/own/lab/search.js';
import type { ProtocolRunMode } from '../../../src/sim/seeds/run-seed.js';
import { watchdog } from '../../../src/system/watchdog.js';
import { testSeeds } from '../../seeds.js';
import multiPaxos, { stalling } from './multi-paxos.mjs';

const seedCount = 3;

const withoutStates = ({ records, verdict, outcome, obstacles, states, warnings, cutOffReason }: ProtocolRun) => ({
  ...{ outcome, obstacles, warnings, cutOffReason },
  states: states.map((state) => stateText(state)),
  verdict: [verdict.state, verdict.violations.map(({ text }) => text)],
  records: records.map((record) =>
    record.kind === 'step'
      ? JSON.stringify({ ...record, effects: record.effects.filter(({ type }) => type !== 'state') })
      : `${record.kind} ${record.atMs}`,
  ),
});

function runBothWays(protocol: object, seed: number, mode: ProtocolRunMode, given = noFaults) {
  const setup = { protocol: protocol as UserProtocol, name: 't', seed, watchdog };
  const [whole, quick] = [runInMode(setup, mode, given), runInMode({ ...setup, skipsStates: true }, mode, given)];
  expect(withoutStates(quick), `seed ${seed}, ${mode}`).toEqual(withoutStates(whole));
  return { whole, quick };
}

test.each(Object.entries({ paxos, raft, multiPaxos, stalling }))('%s', { tags: 'slow' }, (_, protocol) => {
  for (const seed of testSeeds(seedCount)) for (const mode of searchModes) runBothWays(protocol, seed, mode);
});

const oneNode = (node: () => object) => ({ paxosTuiFormat: 2, nodes: 1, goal: () => false, create: node });
const tick = (afterMs: number) => [{ timer: 'tick', afterMs }];

test('no state is recorded, but describe() runs after each step', () => {
  const counter = oneNode(() => ({
    calls: 0,
    start: () => tick(500),
    timer(this: { calls: number }) {
      return [{ log: `${this.calls}` }, ...tick(500)];
    },
    describe(this: { calls: number }) {
      return { secret: this.calls++ };
    },
  }));
  const { whole, quick } = runBothWays(counter, 1, 'plain');
  expect([whole, quick].map(({ records }) => JSON.stringify(records).includes('secret'))).toEqual([true, false]);
});

test.each([
  ['gives up a try', 1, ['slow-links']],
  ['only resends', 0, []],
])('under delay, the judge of progress still sees that a timer %s', (_, increment, obstacles) => {
  const trying = oneNode(() => ({
    round: 0,
    start: () => tick(200),
    message: () => [],
    timer(this: { round: number }) {
      this.round += increment;
      return [{ send: 'same', to: 0 }, ...tick(200)];
    },
  }));
  const rules = [{ ...noFault, from: null, to: null, types: null, delayMinMs: 100, delayMaxMs: 100 }];
  const given: ProtocolFaults = { ...noFaults, lasting: { rules, groups: [], storage: 'disk' } };
  expect(runBothWays(trying, 1, 'plain', given).quick.obstacles.map(({ kind }) => kind)).toEqual(obstacles);
});

test('a run whose states reach the limit of characters is cut off in the same step', { tags: 'slow' }, () => {
  const fields = Object.fromEntries(Array.from({ length: 250 }, (_, index) => [`f${index}`, 'x'.repeat(200)]));
  const large = oneNode(() => ({
    ...fields,
    count: 0,
    start: () => tick(1),
    timer(this: { count: number }) {
      this.count++;
      return tick(1);
    },
  }));
  expect(runBothWays(large, 1, 'plain').quick.cutOffReason).toContain('200,000,000 characters');
});
