/**
 * A log of replicas that were started by hand, recorded from the middle on. The checker begins with the state that the
 * replicas report.
 */
import { describe, expect, test } from 'vitest';
import type { PersistRecord } from '../../../../src/paxos/effect.js';
import { digestOfText, emptyHistoryHash, extendHistoryHash } from '../../../../src/paxos/encoding/digest.js';
import { createExecutor, execute } from '../../../../src/protocols/log/core/state-machine.js';
import { createMembership } from '../../../../src/protocols/log/core/membership/membership.js';
import { takeSnapshot } from '../../../../src/protocols/log/core/snapshots/snapshot-transfer.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { verdictOf } from '../../../checker/verdict-of.js';
import { c3, command, diskOf, founded, LogScript, r0, r1, r2, slot } from './log-script.js';

const session = 7;

/** Returns a snapshot of slot 0, which contains `put a 1`. */
function held(): readonly PersistRecord[] {
  const executor = createExecutor('kv');
  execute(executor, { session, sequence: 1, acknowledgedUpTo: 0, operation: 'put a 1' }, () => '');
  const historyHash = extendHistoryHash(emptyHistoryHash, digestOfText(command(1, 'put a 1')));
  const membership = createMembership(8, [founded]);
  return [{ type: 'log-snapshot', ...takeSnapshot({ slot: slot(1), historyHash, executor, membership }) }];
}

/** Returns a trace that begins after slot 0 was decided. */
function watchedLate(): LogScript {
  const script = LogScript.served();
  const [run] = script.records;
  if (run?.kind !== 'run') throw new Error('a trace begins with its run');
  script.records.splice(0, script.records.length, { ...run, byHand: true });
  for (const node of [r0, r1, r2, c3]) {
    script.process(node, { type: 'reporting', port: 1, disk: diskOf(node) });
    const recovered = node === c3 ? [] : held();
    script.step(
      node,
      { type: 'boot', incarnation: 1, canVote: true, session, recovered, disk: diskOf(node) },
      [],
      null,
    );
    if (node !== c3) script.acts(node, { type: 'configured', configuration: founded });
  }
  return script;
}

function reads(script: LogScript, result: string): LogScript {
  script.acts(c3, { type: 'invoke', session, sequence: 2, operation: 'get a' });
  script.acts(r0, { type: 'read-served', session, sequence: 2, index: slot(1) });
  script.answers(2, result);
  return script;
}

function compares(script: LogScript, result: string): LogScript {
  script.invokes(2, 'cas a 1 2');
  script.decides('1.0', 1, command(2, 'cas a 1 2'));
  script.answers(2, result);
  return script;
}

describe('a recording that begins in the middle of a run', () => {
  test('is unknown only because of the events before it', () => {
    const { state, isOnlyUnwatched, violations } = verdictOf(compares(watchedLate(), 'ok').told());
    expect({ state, isOnlyUnwatched, violations }).toEqual({ state: 'unknown', isOnlyUnwatched: true, violations: [] });
  });

  test.each([
    ['a read', reads, '1', null],
    ['a read', reads, '9', 'linearizability'],
    ['a command', compares, 'ok', null],
    ['a command', compares, 'no', 'executed-once'],
  ] as const)('%s is checked against the state that the replicas reported: %#', (_, ask, result, property) => {
    const { violations } = verdictOf(ask(watchedLate(), result).told());
    expect(violations.map((violation) => violation.property)).toEqual(property === null ? [] : [property]);
  });

  test("is also recognized if a node's first report arrives before its `reporting` event", () => {
    const { records } = compares(watchedLate(), 'ok');
    const isFound = ({ kind }: TraceRecord): boolean => kind === 'process';
    const [run, ...others] = records;
    if (run === undefined) throw new Error('a trace without its run');
    const reordered = [run, ...others.filter((each) => !isFound(each)), ...others.filter(isFound)];
    expect(verdictOf(reordered)).toMatchObject({ isOnlyUnwatched: true, violations: [] });
  });

  test('is unknown for the usual reason if a later record is lost', () => {
    const script = reads(watchedLate(), '1');
    script.untold(r0);
    script.acts(r0);
    expect(verdictOf(script.told())).toMatchObject({ state: 'unknown', isOnlyUnwatched: false });
  });
});
