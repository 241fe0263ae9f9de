/**
 * Membership by disk. A node with a new disk counts as a different acceptor, and the members change as the log says.
 */
import { expect, test } from 'vitest';
import { type Effect, persist, send } from '../../../../src/paxos/effect.js';
import { b } from '../../../checker/trace-script.js';
import { verdictOf } from '../../../checker/verdict-of.js';
import { command, diskOf, founded, LogScript, r0, r1, r2, r4, slot } from './log-script.js';

const x = command(2, 'put a 2');

test('a wiped replica is a new acceptor, so its vote violates membership, and does not count', () => {
  const script = LogScript.served();
  script.exits(r1, { code: 0 });
  script.boots(r1, [], diskOf(r1, 1));
  script.invokes(2, 'put a 2');
  const proposed = script.proposesLog('1.0', 1, [x]);
  script.acceptsLog(r0, proposed);
  const vote = script.acceptsLog(r1, proposed);
  script.hears(r0, vote, script.applied(1, x));
  const { violations } = verdictOf(script.told());
  expect(violations.map(({ property }) => property)).toEqual(['membership', 'learned-means-chosen']);
  expect(violations[1]?.text).toContain('The vote from r1 does not count, because r1 had lost its disk');
});

/** r1 is a member in slot 1 with its first disk, and promises with another one. */
test("a promise from a disk that is not the member's disk does not count for a proposal", () => {
  const script = LogScript.served();
  script.exits(r1);
  script.boots(r1, [], diskOf(r1, 1));
  script.leads('2.0', [
    [r0, [{ slot: slot(0), proposal: { ballot: b('1.0'), value: command(1, 'put a 1') } }]],
    [r1, []],
  ]);
  script.proposesLog('2.0', 1, [x]);
  const { violations } = verdictOf(script.told());
  expect(violations.map(({ text }) => text)).toContainEqual(
    expect.stringContaining(
      'r0 proposes "put a 2" for slot 1 in ballot 2.r0. ' +
        'This is unsafe, because r0 does not have a quorum of promises',
    ),
  );
});

test('promises that cover only later slots do not allow a proposal in an earlier slot', () => {
  const script = LogScript.served();
  const promises = [r1, r2].map((node) => [node, []] as const);
  script.leads('2.1', promises, 2);
  script.proposesLog('2.1', 1, [x]);
  const { violations } = verdictOf(script.told());
  expect(violations.map(({ text }) => text)).toContainEqual(
    expect.stringContaining(
      'r1 proposes "put a 2" for slot 1 in ballot 2.r1. ' +
        'This is unsafe, because r1 does not have a quorum of promises',
    ),
  );
});

test('parts with different state versions do not make a complete promise', () => {
  const proposesAfter = (versions: readonly number[]) => {
    const script = LogScript.served();
    script.leads('2.1', [[r1, [{ slot: slot(0), proposal: { ballot: b('1.0'), value: command(1, 'put a 1') } }]]]);
    const written = persist({ type: 'log-promised', ballot: b('2.1') });
    for (const [part, stateVersion] of versions.entries()) {
      const rest = { from: slot(0), compactedBelow: slot(0), stateVersion, part, parts: 2, pvalues: [] };
      script.hears(r1, script.acts(r2, written, send([r1], { type: 'slot-promise', ballot: b('2.1'), ...rest })));
    }
    script.proposesLog('2.1', 1, [x]);
    return verdictOf(script.told()).violations.filter(({ text }) =>
      text.includes(
        '"put a 2" for slot 1 in ballot 2.r1. This is unsafe, because r1 does not have a quorum of promises',
      ),
    );
  };
  expect(proposesAfter([7, 7])).toEqual([]);
  expect(proposesAfter([7, 8])).toHaveLength(1);
});

test('a membership change that matches the log holds, and one that does not is a violation', () => {
  const changed = (seats: readonly Effect[]): LogScript => {
    const script = LogScript.served({ joiners: [r4] });
    script.boots(r4);
    script.invokes(2, `members add 4:${diskOf(r4)} remove 2`);
    script.decides('1.0', 1, command(2, `members add 4:${diskOf(r4)} remove 2`));
    script.acts(r0, ...seats);
    return script;
  };
  const [zero, one] = founded.members;
  if (zero === undefined || one === undefined) throw new Error('no members');
  const from = slot(9);
  const newcomer = { node: r4, seat: r4, disk: diskOf(r4) };
  const right = { number: 1, from, members: [zero, one, newcomer], quorums: founded.quorums };
  expect(verdictOf(changed([{ type: 'configured', configuration: right }]).told())).toMatchObject({ state: 'holds' });
  const wrong = { ...right, members: [zero, newcomer] };
  const { violations } = verdictOf(changed([{ type: 'configured', configuration: wrong }]).told());
  expect(violations.map(({ property }) => property)).toEqual(['membership']);
});

test('evidence of a quorum has the time of the vote that completed it', () => {
  const script = LogScript.served();
  const proposed = script.proposesLog('1.0', 1, [x]);
  script.acceptsLog(r0, proposed);
  const { atMs } = script.acceptsLog(r1, proposed);
  script.acceptsLog(r2, proposed);
  script.acts(r0, script.applied(1, x));
  script.acceptsLog(r2, script.proposesLog('2.1', 1, [command(2, 'put a 3')]));
  const violation = verdictOf(script.told()).violations.find(({ property }) => property === 'safe-at');
  expect(violation?.evidence[0]).toMatchObject({ atMs, text: 'r0 and r1 had accepted "put a 2" in ballot 1.r0' });
});
