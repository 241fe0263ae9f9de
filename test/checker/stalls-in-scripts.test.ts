/** A client waits and nothing happens. Either the reason is named, or the property `progress` is violated. */
import { describe, expect, test } from 'vitest';
import { createJudge } from '../../src/checker/judge.js';
import { type FaultRule, type FaultSettings, noFault } from '../../src/faults/settings.js';
import type { Verdict } from '../../src/checker/verdict/verdict.js';
import { LogScript, c3, r0, r1, r2 } from '../protocols/log/check/log-script.js';
import { send } from '../../src/paxos/effect.js';
import { verdictOf } from './verdict-of.js';

/** A log of three replicas that has answered one command of c3. */
function up(): LogScript {
  const script = LogScript.served();
  for (const node of [r0, r1, r2, c3]) {
    script.process(node, { type: 'spawned', pid: 1 });
    script.process(node, { type: 'ready', port: 1, disk: '', canVote: true });
  }
  return script;
}

/** Returns the verdict after `seconds` more seconds, in which `reporter` reports a step every `everyS` seconds. */
function judgedAfter(script: LogScript, seconds: number, everyS = 1, reporter = c3): Verdict {
  const since = script.records.length;
  const startMs = script.records.at(-1)?.atMs ?? 0;
  for (let second = everyS; second <= seconds; second += everyS) script.acts(reporter);
  const judge = createJudge();
  for (const [index, record] of script.records.entries()) {
    const passedMs = Math.max(0, index - since + 1) * everyS * 1000;
    judge.fold(passedMs === 0 ? record : { ...record, atMs: startMs + passedMs });
  }
  return judge.verdict();
}

const idleLoss: FaultRule = { ...noFault, types: ['slot-accepted'], lossRatio: 1 };

const accusation = 'although the needed nodes ran and no fault cut them off';

describe('a client waits and nothing happens', () => {
  test('with a running quorum, progress is violated after 100 s, but not after 80 s', () => {
    const waiting = (): LogScript => {
      const script = up().exits(r2) as LogScript;
      script.invokes(2, 'put a 2');
      return script;
    };
    expect(judgedAfter(waiting(), 80)).toMatchObject({ state: 'holds', stuck: null });
    const { violations, stuck } = judgedAfter(waiting(), 100);
    expect(stuck).toBe(`c3 waits for an answer, and nothing has moved forward for 100 s, ${accusation}`);
    expect(violations.map(({ property }) => property)).toEqual(['progress']);
  });

  test.each([
    [r1, 120, 'holds'],
    [r1, 140, 'violated'],
    [r2, 100, 'violated'],
  ])('a disk that is 1 s slower adds 40 s, unless its node is down: node %i, %i s, %s', (node, seconds, state) => {
    const script = up().exits(r2) as LogScript;
    script.process(node, { type: 'slow-disk', delayMs: 1_000 });
    script.invokes(2, 'put a 2');
    expect(judgedAfter(script, seconds).state).toBe(state);
  });

  test.each([
    [100, 1_000],
    [1_000, 100],
  ])('of disks that are %i ms and %i ms slower, the slowest counts', (firstMs, secondMs) => {
    const statesAfter = [120, 140].map((seconds) => {
      const script = up().exits(r2) as LogScript;
      script.process(r0, { type: 'slow-disk', delayMs: firstMs });
      script.process(r1, { type: 'slow-disk', delayMs: secondMs });
      script.invokes(2, 'put a 2');
      return judgedAfter(script, seconds).state;
    });
    expect(statesAfter).toEqual(['holds', 'violated']);
  });

  test('a missing quorum is given as the reason, and progress is not violated', () => {
    const script = up().exits(r1).exits(r2) as LogScript;
    script.invokes(2, 'put a 2');
    const { violations, stuck } = judgedAfter(script, 200);
    expect(stuck).toBe(
      'slot 1 is stuck, because r1 and r2 are down. That leaves 1 of 3 members, but a quorum needs 2 votes',
    );
    expect(violations).toEqual([]);
  });

  const change = 'members remove 1';
  test.each([
    ['its leader completes another change', r0, { leaving: [] }, 'holds'],
    ['its leader releases it', r0, { change }, 'violated'],
    ['another leader has no such report', r1, { leaving: [] }, 'violated'],
  ])('a membership change was delayed, and %s', (_, leader, report, state) => {
    const script = up().exits(r2) as LogScript;
    script.invokes(2, change);
    script.acts(r0, { type: 'blocked', nodes: [r2], change });
    script.acts(leader, { type: 'blocked', nodes: [], ...report });
    expect(judgedAfter(script, 200).state).toBe(state);
  });

  test('a disk that may have lost synced data is given as the reason, and progress is not violated', () => {
    const script = up().process(r1, { type: 'disk-lies', lies: true }).exits(r2) as LogScript;
    script.invokes(2, 'put a 2');
    const { violations, stuck } = judgedAfter(script, 200);
    expect(stuck).toBe('the cluster may be stuck because r1 lost data that its disk had reported as saved');
    expect(violations).toEqual([]);
  });

  test('the time in which a disk lied does not count once it is honest again', () => {
    const script = up().process(r1, { type: 'disk-lies', lies: true }).process(r2, { type: 'disk-lies', lies: true });
    (script as LogScript).invokes(2, 'put a 2');
    const judge = createJudge();
    let [folded, atMs] = [0, 0];
    const stateAfter = (seconds: number): Verdict['state'] => {
      for (let left = seconds; left > 0; left--) {
        script.acts(c3);
        atMs += 1_000;
        for (const record of script.records.slice(folded)) judge.fold({ ...record, atMs });
        folded = script.records.length;
      }
      return judge.verdict().state;
    };
    expect(stateAfter(100)).toBe('holds');
    for (const node of [r1, r2]) script.process(node, { type: 'disk-lies', lies: false });
    expect(stateAfter(25)).toBe('holds');
    expect(stateAfter(10)).toBe('violated');
  });

  test('long gaps between records, as when the computer sleeps, do not violate progress', () => {
    const script = up().exits(r2) as LogScript;
    script.invokes(2, 'put a 2');
    expect(judgedAfter(script, 7200, 3600)).toMatchObject({ state: 'holds', stuck: null });
  });
});

test('an idle log does not violate progress if no client waits', () => {
  expect(judgedAfter(up().exits(r2) as LogScript, 500)).toMatchObject({ state: 'holds', stuck: null });
});

describe('a fault excuses a stall only if it acts', () => {
  const rule = (change: Partial<FaultRule>) => ({ rules: [{ ...noFault, ...change }] });
  const burst = (enterRatio: number, leaveRatio: number) => rule({ burst: { enterRatio, leaveRatio, lossRatio: 1 } });
  const slow = rule({ delayMinMs: 2_000, delayMaxMs: 2_000 });
  const stalled = (faults: Partial<FaultSettings>): LogScript => {
    const script = up();
    script.supervisor({ kind: 'faults', settings: { seed: 1, rules: [], groups: [], ...faults } });
    script.invokes(2, 'put a 2');
    return script;
  };

  /**
   * For 100 s, c3 asks r0 once a second. One of `every` requests has the given fate, and the others arrive. The fate
   * null leaves no record.
   */
  function asking(faults: Partial<FaultSettings>, fate: 'lost' | 'held' | null, every: number): Verdict {
    const script = stalled(faults);
    const judge = createJudge();
    for (const record of script.records) judge.fold(record);
    let sequence = script.records.filter(({ node }) => node === r0).length;
    for (let atMs = 1_000; atMs <= 100_000; atMs += 1_000) {
      const request = { type: 'client-request', session: 7, commands: '' } as const;
      const asked = script.acts(c3, send([r0], request));
      judge.fold({ ...asked, atMs });
      const message = { from: c3, incarnation: 1, step: asked.sequence, part: 0 };
      const header = { node: r0, incarnation: 1, sequence: sequence++, atMs };
      const input = { type: 'message', from: c3, message: request } as const;
      if (atMs % (every * 1_000) !== 0) judge.fold({ ...header, kind: 'step', input, effects: [], cause: message });
      else if (fate !== null) judge.fold({ ...header, kind: 'fate', message, fate, delayMs: 0 });
    }
    return judge.finish({ kind: 'over', reason: 'the test is over' }).verdict;
  }

  const lost = 'messages were lost';
  test.each<readonly [string, Partial<FaultSettings>, 'lost' | 'held' | null, every: number, string | null]>([
    ['a partition', { groups: [[r0], [c3]] }, 'lost', 1, 'the partition lost messages'],
    ['a rule of 1 % that loses one message of four', rule({ lossRatio: 0.01 }), 'lost', 4, lost],
    ['a rule of 90 % that loses one message of five', rule({ lossRatio: 0.9 }), 'lost', 5, null],
    ['heavy loss of another type', { rules: [...rule({ lossRatio: 0.1 }).rules, idleLoss] }, 'lost', 9, null],
    ['a rare loss of this type', rule({ lossRatio: 0.1, types: ['client-request'] }), 'lost', 9, lost],
    ['short bursts that lose all', burst(0.01, 0.5), 'lost', 1, lost],
    ['long bursts that lose little', burst(0.01, 0.01), 'lost', 9, null],
    ['a hold', rule({ isHeld: true }), 'held', 1, 'messages were held'],
    ['a user who drops a message now and then', {}, 'lost', 9, lost],
    ['a firewall', {}, null, 1, 'no message arrived'],
  ])('%s', (_what, faults, fate, every, hindrance) => {
    const { state, progress } = asking(faults, fate, every);
    const text = `c3 waits for an answer: ${hindrance} from c3 to r0`;
    expect([state, progress]).toEqual(
      hindrance === null ? ['violated', undefined] : ['holds', { state: 'blocked', text }],
    );
  });

  test.each<readonly [string, Partial<FaultSettings>, seconds: number, Verdict['state']]>([
    ['a partition that no message meets', { groups: [[r0, r1], [r2]] }, 35, 'violated'],
    ['a delay, for less than 40 times as long', slow, 105, 'holds'],
    ['a delay, for longer', slow, 115, 'violated'],
    ['two delays on one link', { rules: [...slow.rules, { ...noFault, to: r0, delayMaxMs: 2_000 }] }, 185, 'holds'],
    ['a delay on an idle link', rule({ to: r1, delayMaxMs: 2_000 }), 35, 'violated'],
  ])('%s', (_what, faults, seconds, state) => {
    expect(judgedAfter(stalled(faults), seconds).state).toBe(state);
  });

  test('a delay that has ended buys little time', () => {
    const script = stalled(slow);
    script.supervisor({ kind: 'faults', settings: { seed: 1, rules: [], groups: [] } });
    expect(judgedAfter(script, 35).state).toBe('violated');
  });

  test.each([
    ['three times as long as it lasted', 15, 47],
    ['40 times the delay at most', 60, 80],
  ])('after a delay, grown timeouts get %s', (_what, lastedS, limitS) => {
    const script = stalled(slow);
    const judge = createJudge();
    let [folded, seconds] = [0, -1];
    while (seconds < 200 && judge.verdict().state !== 'violated') {
      if (++seconds === lastedS) script.supervisor({ kind: 'faults', settings: { seed: 1, rules: [], groups: [] } });
      script.acts(c3);
      for (const record of script.records.slice(folded)) judge.fold({ ...record, atMs: seconds * 1_000 });
      folded = script.records.length;
    }
    expect(seconds - lastedS).toBe(limitS);
  });

  test('a delay towards a dead replica buys no time', () => {
    const script = up().exits(r2) as LogScript;
    const settings = { seed: 1, groups: [], ...rule({ to: r2, delayMinMs: 10_000, delayMaxMs: 10_000 }) };
    script.supervisor({ kind: 'faults', settings });
    script.invokes(2, 'put a 2');
    expect(judgedAfter(script, 100).state).toBe('violated');
  });

  test('a stall is unknown if the records of the client stop, since its answer may be among the missing', () => {
    expect(judgedAfter(stalled({}), 100, 1, r0).state).toBe('unknown');
  });

  test('a stall is withdrawn if a record of the supervisor turns out to be missing', { tags: 'slow' }, () => {
    const script = stalled({});
    for (let count = 0; count < 31_000; count++) script.acts(c3);
    expect(verdictOf(script.told()).state).toBe('violated');
    script.supervisor({ kind: 'note', level: 'info', text: 'later' });
    expect(verdictOf(script.records.filter(({ kind }) => kind !== 'faults')).state).toBe('unknown');
  });
});
