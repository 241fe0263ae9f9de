/** The verdict after a process was killed before it sent its last reports. */
import { describe, expect, test } from 'vitest';
import { formatCommand } from '../../../../src/paxos/encoding/command.js';
import { digestOfText } from '../../../../src/paxos/encoding/digest.js';
import { type Input, type PersistRecord, send } from '../../../../src/paxos/effect.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import type { TraceLevel } from '../../../../src/schema/preset.js';
import { b } from '../../../checker/trace-script.js';
import { verdictOf } from '../../../checker/verdict-of.js';
import { c3, command, LogScript, r0, r1, r2, slot } from './log-script.js';

const both: readonly TraceLevel[] = ['steps', 'decisions'];
const promise: PersistRecord = { type: 'log-promised', ballot: b('1.0') };
const first = command(1, 'put a 1');
const firstVote = { slot: slot(0), proposal: { ballot: b('1.0'), value: first } };
const x = command(2, 'put a 2');
const y = command(3, 'put a 3');

describe('records that are lost with a killed process', () => {
  /** Slot 1 is decided by r0 and r1, but r1 is killed before it reports its vote. */
  function decidedWithLostVote(level: TraceLevel): LogScript {
    const script = LogScript.served();
    script.invokes(2, 'put a 2');
    const proposed = script.proposesLog('1.0', 1, [x]);
    script.acceptsLog(r0, proposed);
    script.exits(r1);
    script.acts(r0, script.applied(1, x));
    if (level === 'steps') script.answers(2, 'ok');
    return script;
  }

  test.each(both)('a lost vote makes the verdict unknown at level %s, not violated', (level) => {
    const verdict = verdictOf(decidedWithLostVote(level).told(level));
    expect(verdict).toMatchObject({ state: 'unknown', violations: [] });
    expect(verdict.unknown).toEqual([expect.stringContaining('the recording may be missing votes from r1')]);
  });

  /** Lets each exit count the records of its node, and `missing` more. */
  const withCounts = (records: readonly TraceRecord[], missing: number): readonly TraceRecord[] =>
    records.map((record) => {
      if (record.kind !== 'process' || record.event.type !== 'exited') return record;
      const recordCount = records.filter(({ node }) => node === record.subject).length + missing;
      return { ...record, event: { ...record.event, recordCount } };
    });

  describe.each([0, 1])('if an exit counts %i more records than the trace has', (missing) => {
    test.each(both)('a vote may be lost only with those, at level %s', (level) => {
      const { violations } = verdictOf(withCounts(decidedWithLostVote(level).told(level), missing));
      expect(violations.map(({ property }) => property)).toEqual(missing === 0 ? ['learned-means-chosen'] : []);
    });

    test('a counted promise may be lost only with those', () => {
      const script = LogScript.served();
      script.exits(r2);
      script.acts(r0, { type: 'adopted', ballot: b('2.0'), from: slot(1), promises: [r2] });
      const { violations } = verdictOf(withCounts(script.told('decisions'), missing));
      expect(violations.some(({ text }) => text.includes('never gave'))).toBe(missing === 0);
    });
  });

  test.each(both)('a stop during a sync may leave a snapshot that was never reported, at level %s', (level) => {
    const script = LogScript.served();
    script.exits(r2, { code: 0, signal: null });
    script.boots(r2, [{ type: 'log-snapshot', slot: slot(1), digest: 1, text: '' }]);
    expect(verdictOf(script.told(level)).violations.map(({ property }) => property)).not.toContain('total-order');
  });

  test.each(both)('a lost vote is recovered from the disk at the restart, at level %s', (level) => {
    const script = decidedWithLostVote(level);
    const values = [first, x];
    script.boots(r1, [promise, { type: 'log-accepted', ballot: b('1.0'), first: slot(0), values }]);
    expect(verdictOf(script.told(level))).toMatchObject({ state: 'holds', violations: [] });
  });

  test.each(both)(
    'a decision is a violation if the disk shows that the missing vote was never cast, at level %s',
    (level) => {
      const script = decidedWithLostVote(level);
      script.boots(r1, [promise, { type: 'log-accepted', ballot: b('1.0'), first: slot(0), values: [first] }]);
      const verdict = verdictOf(script.told(level));
      expect(verdict.violations.map(({ property }) => property)).toEqual(['learned-means-chosen']);
    },
  );

  test('a promise that another node received is a violation if it is not on the disk at the restart', () => {
    const script = LogScript.served();
    const rest = { from: slot(1), compactedBelow: slot(0), stateVersion: 1, part: 0, parts: 1, pvalues: [] };
    const promised = script.untold(r1, send([r2], { type: 'slot-promise', ballot: b('5.2'), ...rest }));
    script.exits(r1);
    script.boots(r1, [promise, { type: 'log-accepted', ballot: b('1.0'), first: slot(0), values: [first] }]);
    script.hears(r2, promised);
    const [violation] = verdictOf(script.told()).violations;
    expect(violation).toMatchObject({
      property: 'promise-monotone',
      text: 'r1 restarted and forgot that it promised ballot 5.r2',
    });
  });

  /**
   * r0 answers c3 with `result`, and is killed before it reports this step. Slot 0 has `put a 1`. Then r1 leads, and
   * slot 1 gets `put a 3`.
   */
  function answeredByTheDead(operation: string, result: string): LogScript {
    const script = LogScript.served();
    script.invokes(2, operation);
    const sent = script.untold(r0, send([c3], { type: 'client-reply', session: 7, answers: '' }));
    script.hears(c3, sent, { type: 'respond', session: 7, sequence: 2, result });
    script.exits(r0);
    script.leads('2.1', [
      [r1, [firstVote]],
      [r2, []],
    ]);
    script.invokes(3, 'put a 3');
    const proposed = script.proposesLog('2.1', 0, [first, y]);
    script.acceptsLog(r1, proposed);
    const vote = script.acceptsLog(r2, proposed);
    script.hears(r1, vote, script.applied(0, first), script.applied(1, y));
    script.answers(3, 'ok', r1);
    return script;
  }

  test('a read is no violation if some state of the log gives its answer', () => {
    expect(verdictOf(answeredByTheDead('get a', '1').told())).toMatchObject({ state: 'holds', unknown: [] });
  });

  test('a read is a violation if no state of the log since its call gives its answer', () => {
    const verdict = verdictOf(answeredByTheDead('get a', '(none)').told());
    expect(verdict.violations.map(({ property }) => property)).toContain('linearizability');
    const text =
      'c3 got the answer "(none)" to "get a", but that answer was not correct ' +
      'at any moment while the client was waiting';
    expect(verdict.violations.map((each) => each.text)).toContainEqual(expect.stringContaining(text));
  });

  test('an acknowledged write is a violation if it is not in the log', () => {
    const { state, violations } = verdictOf(answeredByTheDead('put a 2', 'ok').told());
    expect(state).toBe('violated');
    expect(violations.map(({ property }) => property)).toContain('acknowledged-not-lost');
  });

  test('a call may be reported after its execution, but a call that is never reported violates validity', () => {
    const script = LogScript.served();
    script.exits(r0);
    const invoked = script.invokes(2, 'put a 2');
    script.leads('2.1', [
      [r1, [firstVote]],
      [r2, []],
    ]);
    const proposed = script.proposesLog('2.1', 0, [first, x]);
    script.acceptsLog(r1, proposed);
    script.hears(r1, script.acceptsLog(r2, proposed), script.applied(0, first), script.applied(1, x));
    const told = script.told();
    const isLate = ({ node, sequence }: TraceRecord): boolean => node === c3 && sequence >= invoked.sequence;
    const late = told.filter((each) => !isLate(each)).toSpliced(-1, 0, ...told.filter(isLate));
    expect(verdictOf(late)).toMatchObject({ state: 'holds', unknown: [] });
    const never = told.map((each) => (each === invoked ? { ...invoked, effects: [] } : each));
    expect(verdictOf(never).violations.map(({ property }) => property)).toContain('validity');
  });
});

describe('the votes that a killed leader had counted', () => {
  /**
   * The phase-2 quorum is all three replicas. r0 announces the decision of slot 0 in a heartbeat to r2, and is killed
   * before it reports counting the votes.
   */
  function decidedByTheDead(level: TraceLevel, vote: 'told late' | 'never given'): readonly TraceRecord[] {
    const script = new LogScript({ quorums: { phase1: 1, phase2: 3 } });
    script.leads('1.0', [[r0, []]]);
    script.invokes(1, 'put a 1');
    const proposed = script.proposesLog('1.0', 0, [first]);
    const late = script.acceptsLog(r1, proposed);
    script.acceptsLog(r2, proposed);
    const heartbeat = { type: 'heartbeat', ballot: b('1.0'), nonce: 1, decided: slot(1) } as const;
    const sent = script.untold(r0, send([r2], heartbeat));
    script.exits(r0);
    script.hears(r2, sent, script.applied(0, first));
    script.boots(r0, [promise, { type: 'log-accepted', ballot: b('1.0'), first: slot(0), values: [first] }]);
    const { records } = script;
    records.splice(records.indexOf(late), 1);
    if (vote === 'told late') records.push(late);
    return script.told(level);
  }

  test.each(both)('may be reported later by their acceptors, at level %s', (level) => {
    const verdict = verdictOf(decidedByTheDead(level, 'told late'));
    expect(verdict).toMatchObject({ state: 'holds', violations: [], unknown: [] });
  });

  test.each(both)('are a violation if one of them was never cast, at level %s', (level) => {
    const { violations } = verdictOf(decidedByTheDead(level, 'never given'));
    expect(violations.map(({ property }) => property)).toEqual(['learned-means-chosen']);
  });
});

/** r0 applies slot 1, but its record arrives only after a read has seen the slot and was answered. */
function readsBeforeTold(script: LogScript, values: string, sequence: number, operation: string, result: string): void {
  const proposed = script.proposesLog('1.0', 1, [values]);
  script.acceptsLog(r0, proposed);
  const late = script.hears(r0, script.acceptsLog(r1, proposed), script.applied(1, values));
  script.acts(c3, { type: 'invoke', session: 7, sequence, operation });
  const served = { type: 'read-served', session: 7, sequence, index: slot(2) } as const;
  const sent = script.acts(r2, served, send([c3], { type: 'client-reply', session: 7, answers: '' }));
  script.hears(c3, sent, { type: 'respond', session: 7, sequence, result });
  const { records } = script;
  records.push(...records.splice(records.indexOf(late), 1));
}

test('a read is checked as soon as the state that it saw is reported, even if many slots follow', () => {
  const script = LogScript.served();
  script.invokes(2, 'put a 2');
  readsBeforeTold(script, x, 3, 'get a', '2');
  for (let number = 2; number < 600; number++) {
    script.invokes(number + 2, 'put b 1');
    script.decides('1.0', number, command(number + 2, 'put b 1'));
    script.answers(number + 2, 'ok');
  }
  expect(verdictOf(script.told())).toMatchObject({ state: 'holds', violations: [], unknown: [] });
});

test('a read that waits for its state is checked after the whole batch is executed, not in the middle of it', () => {
  const script = LogScript.served();
  script.invokes(2, 'put a 2');
  script.invokes(3, 'put b 3');
  readsBeforeTold(script, x + command(3, 'put b 3'), 4, 'get b', '3');
  expect(verdictOf(script.told())).toMatchObject({ state: 'holds', violations: [], unknown: [] });
});

test('a restarted replica may answer from its snapshot, even if it never reported applying the last slots', () => {
  const script = LogScript.served();
  script.invokes(2, 'put a 2');
  const proposed = script.proposesLog('1.0', 1, [x]);
  for (const node of [r0, r1]) script.acceptsLog(node, proposed);
  script.exits(r0);
  const text = 'the state below slot 2';
  script.boots(r0, [
    { type: 'log-promised', ballot: b('1.0') },
    { type: 'log-snapshot', slot: slot(2), digest: digestOfText(text), text },
  ]);
  script.answers(2, 'ok');
  script.acts(r1, script.applied(0, first), script.applied(1, x));
  expect(verdictOf(script.told())).toMatchObject({ state: 'holds', violations: [], unknown: [] });
});

test.each([
  ['ok', 'holds', []],
  ['no', 'violated', ['executed-once', 'linearizability']],
])('a write that a quorum accepted is checked even if no replica reports applying it: %s', (result, state, broken) => {
  const script = LogScript.served();
  script.invokes(2, 'put a 2');
  const proposed = script.proposesLog('1.0', 1, [x]);
  for (const node of [r0, r1]) script.acceptsLog(node, proposed);
  const sent = script.untold(r0, send([c3], { type: 'client-reply', session: 7, answers: '' }));
  script.hears(c3, sent, { type: 'respond', session: 7, sequence: 2, result });
  script.exits(r0);
  const verdict = verdictOf(script.told());
  expect(verdict).toMatchObject({ state, unknown: [] });
  expect(verdict.violations.map(({ property }) => property)).toEqual(broken);
});

test('a write that is chosen just before the end is no violation, even if its call was not reported', () => {
  const script = LogScript.served();
  const proposed = script.proposesLog('1.0', 1, [x]);
  for (const node of [r0, r1]) script.acceptsLog(node, proposed);
  script.exits(c3);
  expect(verdictOf(script.told())).toMatchObject({ state: 'holds', unknown: [] });
});

test('a restart from a snapshot is no violation if the kill was reported while earlier records still waited', () => {
  const script = LogScript.served();
  const promised: PersistRecord = { type: 'log-promised', ballot: b('1.0') };
  const late = script.acts(r0, send([r1], { type: 'heartbeat', ballot: b('1.0'), nonce: 1, decided: slot(1) }));
  script.hears(r1, late);
  script.exits(r1);
  script.boots(r1, [promise, { type: 'log-accepted', ballot: b('1.0'), first: slot(0), values: [first] }]);
  script.exits(r1);
  const text = 'the state below slot 1';
  script.boots(r1, [{ type: 'log-snapshot', slot: slot(1), digest: digestOfText(text), text }, promised]);
  const { records } = script;
  records.push(...records.splice(records.indexOf(late), 1));
  expect(verdictOf(script.told()).violations).toEqual([]);
});

test.each([
  ['is no violation if its client was killed before it reported', true],
  ['violates validity if its client is still running', false],
])('a command without a recorded call %s', (_what, isKilled) => {
  const script = LogScript.served();
  const late = script.acts(r2, send([c3], { type: 'client-reply', session: 7, answers: '' }));
  script.hears(c3, late);
  script.exits(c3);
  const { records } = script;
  const boot = script.boots(c3);
  records[records.indexOf(boot)] = { ...boot, input: { ...boot.input, session: 8 } as Input };
  if (isKilled) script.exits(c3);
  script.decides('1.0', 1, formatCommand({ session: 8, sequence: 1, acknowledgedUpTo: 0, operation: 'put a 2' }));
  records.push(...records.splice(records.indexOf(late), 1));
  const { violations } = verdictOf(script.told());
  expect(violations.map(({ property }) => property)).toEqual(isKilled ? [] : ['validity']);
});
