/** What the checkers still find, and what they no longer claim, after they have dropped details to save memory. */
import { expect, test } from 'vitest';
import { Violations } from '../../src/checker/verdict/violations.js';
import { decreeNumber, nodeId } from '../../src/paxos/ballot.js';
import { type Effect, send } from '../../src/paxos/effect.js';
import { oldDecisionsMax } from '../../src/protocols/own/check/first-decisions.js';
import { LinkHistory, unarrivedMax } from '../../src/protocols/own/check/link-history.js';
import { OwnProtocolChecker } from '../../src/protocols/own/check/own-protocol-checker.js';
import type { StepRecord } from '../../src/schema/trace.js';
import { LearnedValuesFold, linesWithTextMax } from '../../src/views/trace/learned.js';
import { DeliveredLog } from '../../src/protocols/broadcast/check/delivered.js';
import { formatCommand } from '../../src/paxos/encoding/command.js';
import {
  type Candidate,
  recordValueText,
  type SlotHistory,
  SlotLedger,
} from '../../src/protocols/slots/check/slots.js';
import { b, small, TraceScript } from './trace-script.js';
import { verdictOf } from './verdict-of.js';

const step = (node: number, sequence: number, effect: Effect): StepRecord => ({
  kind: 'step',
  node: nodeId(node),
  incarnation: 1,
  sequence,
  atMs: sequence,
  cause: null,
  input: { type: 'load', workload: null },
  effects: [effect],
});

test("old decisions of a user's protocol are compared, and forgotten ones are unknown", { tags: 'slow' }, () => {
  const violations = new Violations(small);
  const checker = new OwnProtocolChecker(violations);
  const ballot = { round: 1, node: nodeId(0) };
  let sequence = 0;
  const decide = (slot: number, value: string): void =>
    checker.fold(
      step(0, sequence++, { type: 'decide', decree: decreeNumber(slot), proposal: { ballot, value } } as Effect),
    );
  const long = 'é'.repeat(100);
  for (let slot = 0; slot < oldDecisionsMax + 5_000; slot++)
    if (slot !== 7) decide(slot, slot % 2 === 0 ? 'tea' : long);
  decide(7, 'late, but the first');
  decide(10_000, 'tea');
  decide(10_001, long);
  expect(violations).toMatchObject({ violationCount: 0, unknownCount: 0 });
  decide(10_000, 'coffee');
  decide(10_001, `${long}!`);
  expect(violations).toMatchObject({ violationCount: 2, unknownCount: 0 });
  decide(0, 'coffee');
  expect(violations).toMatchObject({ violationCount: 2, unknownReasons: [expect.stringContaining('slot 0')] });
});

test('a link forgets its oldest lost messages, and takes none of them for a copy', () => {
  const link = new LinkHistory(false);
  for (let sent = 0; sent <= unarrivedMax; sent++) link.noteSent({ step: sent, part: 0 }, sent);
  expect(link.firstVanishedMs()).toBeGreaterThan(0);
  const isCopy = (sent: number): boolean =>
    link.noteArrival({ from: nodeId(0), incarnation: 1, step: sent, part: 0 }, 1, 0).isCopy;
  expect([0, unarrivedMax, unarrivedMax].map(isCopy)).toEqual([false, false, true]);
});

test("a learner's line is compared with one of which only the digest is left", () => {
  const learned = new LearnedValuesFold({ clients: [] });
  const lines = Array.from({ length: linesWithTextMax + 2 }, (_, line) => `value ${line}`);
  learned.fold(step(1, 0, { type: 'chat-log', from: 0, lines } as Effect));
  learned.fold(step(2, 0, { type: 'chat-log', from: 0, lines: ['value 0', 'other'] } as Effect));
  expect(learned.orderViolation).toEqual({ node: 2, lineIndex: 1, value: 'other', expectedValue: null });
});

test.each([
  { decree: 0, ballot: '9.1', value: 'x', state: 'holds' },
  { decree: 0, ballot: '0.1', value: 'y', state: 'holds' },
  { decree: 0, ballot: '9.1', value: 'y', state: 'violated' },
  { decree: 1, ballot: '9.1', value: 'y', state: 'unknown' },
])('a proposal of $value in ballot $ballot for the old decree $decree: $state', ({ decree, ballot, value, state }) => {
  const script = TraceScript.decided();
  script.acts(nodeId(6), { type: 'submit', decree: decreeNumber(600), value: 'z' } as Effect);
  const proposal = { ballot: b(ballot), value };
  script.acts(nodeId(1), send(small.acceptors, { type: 'accept', decree: decreeNumber(decree), proposal }));
  expect(verdictOf(script.supervisor({ kind: 'end', reason: 'over' }).records).state).toBe(state);
});

test('a value of a broadcast that is decided far behind an open slot is not taken for lost', { tags: 'slow' }, () => {
  const slots = new SlotLedger();
  const delivered = new DeliveredLog(slots, () => {});
  const choose = (slot: number): void => {
    const history = slots.historyOf(decreeNumber(slot)) as SlotHistory;
    recordValueText(history, 1, formatCommand({ session: 7, sequence: slot + 1, acknowledgedUpTo: 0, operation: 'v' }));
    history.chosen = { digest: 1 } as Candidate;
    delivered.recordChosenValue(history);
  };
  const decided = () => [5, 100_005, 200_000].map((sequence) => delivered.isDecided(7, sequence));
  for (let slot = 1; slot < 100_010; slot++) choose(slot);
  expect(decided()).toEqual([true, null, null]);
  choose(0);
  expect(decided()).toEqual([true, true, false]);
});
