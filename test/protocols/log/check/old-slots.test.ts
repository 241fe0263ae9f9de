/** What happens in old slots and ballots is either checked, or makes the verdict unknown. */
import { expect, test } from 'vitest';
import { Clocks } from '../../../../src/checker/verdict/clocks.js';
import { Violations } from '../../../../src/checker/verdict/violations.js';
import { persist } from '../../../../src/paxos/effect.js';
import { digestOfText, emptyHistoryHash, extendHistoryHash } from '../../../../src/paxos/encoding/digest.js';
import { StoredDecisions } from '../../../../src/protocols/broadcast/check/stored-decisions.js';
import { LogProperties } from '../../../../src/protocols/slots/check/log-properties.js';
import { b, small } from '../../../checker/trace-script.js';
import { verdictOf } from '../../../checker/verdict-of.js';
import { command, diskOf, founded, log, LogScript, r0, r1, r2, slot } from './log-script.js';

const origin = { node: r0, incarnation: 1, sequence: 0, atMs: 0 };
const tea = digestOfText('tea');

function emptyLog(): LogProperties {
  const violations = new Violations(small);
  const properties = new LogProperties({ violations, clocks: new Clocks(), logSettings: log, isBroadcast: false });
  properties.recordConfiguration(r0, founded, origin);
  return properties;
}

function chooseTea(properties: LogProperties, at: number): void {
  for (const node of [r0, r1])
    properties.recordVote(properties.acceptors.acceptorOf(node, diskOf(node)), b('2.0'), slot(at), tea, 'tea', origin);
}

/** Slot 0 has retired with "tea", chosen in ballot 2.0. Of slot 1, nothing is left. */
function longLog(): LogProperties {
  const properties = emptyLog();
  chooseTea(properties, 0);
  properties.recordAppliedSlot(r0, slot(0), tea, extendHistoryHash(emptyHistoryHash, tea), origin, true);
  properties.slots.retireSlots(10_000);
  return properties;
}

const findingOf = ({ violations }: LogProperties): string =>
  violations.violations[0]?.property ?? (violations.unknownCount > 0 ? 'unknown' : 'holds');

test.each([
  { at: 0, ballot: '3.1', value: 'tea', finding: 'holds' },
  { at: 0, ballot: '1.1', value: 'milk', finding: 'holds' },
  { at: 0, ballot: '2.0', value: 'milk', finding: 'one-value-per-ballot' },
  { at: 0, ballot: '3.1', value: 'milk', finding: 'safe-at' },
  { at: 1, ballot: '3.1', value: 'milk', finding: 'unknown' },
])('a proposal of $value for the old slot $at in ballot $ballot: $finding', ({ at, ballot, value, finding }) => {
  const properties = longLog();
  properties.recordProposal(b(ballot), slot(at), digestOfText(value), value, origin);
  expect(findingOf(properties)).toBe(finding);
});

test.each([
  { at: 0, value: 'tea', finding: 'holds' },
  { at: 0, value: 'milk', finding: 'agreement' },
  { at: 1, value: 'milk', finding: 'unknown' },
])('$value is applied or stored in the old slot $at: $finding', ({ at, value, finding }) => {
  const applied = longLog();
  const digest = digestOfText(value);
  applied.recordAppliedSlot(r1, slot(at), digest, extendHistoryHash(emptyHistoryHash, digest), origin, true);
  const stored = longLog();
  const decided = persist({ type: 'log-decided', first: slot(at), proposals: [{ ballot: b('2.0'), value }] });
  new StoredDecisions(stored).recordStep(new LogScript().acts(r1, decided));
  expect([applied, stored].map(findingOf)).toEqual([finding, finding]);
});

test("an acceptor's outdated vote is kept behind many newer ones", { tags: 'slow' }, () => {
  const properties = longLog();
  const stored = new StoredDecisions(properties);
  const values = Array.from({ length: 10_001 }, () => 'tea');
  properties.chosenValues.markConfigurationsKnownBelow(30_000);
  for (const node of [r0, r1]) {
    const acceptor = properties.acceptors.acceptorOf(node, diskOf(node));
    for (const at of values.keys())
      properties.recordVote(acceptor, b('2.0'), slot(10_000 + at), digestOfText('tea'), 'tea', origin);
  }
  stored.recordStep(
    new LogScript().acts(
      r2,
      persist({ type: 'log-accepted', ballot: b('1.1'), first: slot(0), values: ['milk'] }),
      persist({ type: 'log-accepted', ballot: b('2.0'), first: slot(10_000), values }),
      persist({ type: 'log-known', decided: slot(1) }),
    ),
  );
  expect(properties.violations).toMatchObject({ violations: [{ property: 'agreement' }], unknownCount: 0 });
});

test.each([
  { count: 100, digest: 1, finding: 'holds' },
  { count: 100, digest: 2, finding: 'snapshot-keeps-slots' },
  { count: 10_100, digest: 1, finding: 'holds' },
  { count: 10_100, digest: 2, finding: 'unknown' },
])('the first of $count snapshots comes back with digest $digest: $finding', ({ count, digest, finding }) => {
  const properties = longLog();
  for (let at = 1; at <= count; at++)
    properties.appliedSlots.recordReplayedState({ slot: slot(at), digest: at }, origin);
  properties.appliedSlots.recordDiskSnapshot({ slot: slot(1), digest, text: null }, origin);
  expect(findingOf(properties)).toBe(finding);
});

test.each([
  { proposer: r2, state: 'holds' },
  { proposer: r0, state: 'unknown' },
])('r0 proposes in its old ballot after r$proposer has led 70 others: $state', ({ proposer, state }) => {
  const script = LogScript.served();
  for (let round = 2; round < 72; round++)
    script.leads(
      `${round}.${proposer}`,
      [
        [r1, []],
        [r2, []],
      ],
      1,
    );
  script.invokes(2, 'put a 2');
  script.proposesLog('1.0', 1, [command(2, 'put a 2')]);
  expect([script.told(), script.told('decisions')].map((told) => verdictOf(told).state)).toEqual([state, state]);
});

test.each([
  { ballot: '1.0', finding: 'unknown' },
  { ballot: '200.0', finding: 'holds' },
  { ballot: '200.2', finding: 'safe-at' },
])('a leader counts a promise for $ballot, reported after 300 promises: $finding', ({ ballot, finding }) => {
  const properties = longLog();
  const acceptor = properties.recordBoot(r1, diskOf(r1), { promised: null, snapshotBelow: 0 }, origin);
  for (let round = 1; round <= 300; round++) properties.promiseCrossCheck.recordPromise(acceptor, b(`${round}.0`));
  properties.recordReport(r1, { ...origin, node: r1, atMs: 60_000 });
  properties.recordCountedPromises(r0, b(ballot), [r1], origin);
  properties.reviewPendingEvidence(true);
  expect(findingOf(properties)).toBe(finding);
});

test.each([
  { value: 'tea', finding: 'holds' },
  { value: 'milk', finding: 'agreement' },
])('$value is applied in old slots that were chosen, but never reported as applied: $finding', ({ value, finding }) => {
  const properties = emptyLog();
  for (const at of [1, 0]) chooseTea(properties, at);
  properties.slots.retireSlots(10_000);
  const digest = digestOfText(value);
  let history = emptyHistoryHash;
  for (const at of [0, 1]) {
    history = extendHistoryHash(history, digest);
    properties.recordAppliedSlot(r1, slot(at), digest, history, origin, true);
  }
  expect(findingOf(properties)).toBe(finding);
});
