/** A client waits and nothing happens. Either the reason is named, or the property `progress` is violated. */
import { describe, expect, test } from 'vitest';
import { createJudge } from '../../../src/checker/judge.js';
import { type FaultRule, type FaultSettings, noFault } from '../../../src/faults/settings.js';
import type { Verdict } from '../../../src/checker/verdict/verdict.js';
import { LogScript, c3, r0, r1, r2 } from '../../protocols/log/check/log-script.js';
import { verdictOf } from '../verdict-of.js';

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

const unexplained = 'no known fault explains this wait, so this version of Paxos may have a bug';

describe('a client waits and nothing happens', () => {
  test('with a running quorum, progress is violated after 100 s, but not after 80 s', () => {
    const waiting = (): LogScript => {
      const script = up().exits(r2) as LogScript;
      script.invokes(2, 'put a 2');
      return script;
    };
    expect(judgedAfter(waiting(), 80)).toMatchObject({ state: 'holds', stuck: null });
    const { violations, stuck } = judgedAfter(waiting(), 100);
    expect(stuck).toBe(`c3 waits for an answer, and nothing has happened for 100 s; ${unexplained}`);
    expect(violations.map(({ property }) => property)).toEqual(['progress']);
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

  test('network faults are given as the reason if there is no other', () => {
    const script = up();
    const rules = [{ ...noFault, types: ['slot-accepted' as const], lossRatio: 1 }];
    script.supervisor({ kind: 'faults', settings: { seed: 1, rules, groups: [] } });
    script.invokes(2, 'put a 2');
    const { violations, stuck } = judgedAfter(script, 200);
    expect(stuck).toBe('the network loses 100 % of all accepted messages');
    expect(violations).toEqual([]);
  });

  test('a disk that may have lost synced data is given as the reason, and progress is not violated', () => {
    const script = up().process(r1, { type: 'disk-lies', lies: true }).exits(r2) as LogScript;
    script.invokes(2, 'put a 2');
    const { violations, stuck } = judgedAfter(script, 200);
    expect(stuck).toBe('the cluster may be stuck because r1 lost data that its disk had reported as saved');
    expect(violations).toEqual([]);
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

describe('a fault excuses a stall only if it keeps the client from a quorum', () => {
  const rule = (change: Partial<FaultRule>) => ({ rules: [{ ...noFault, ...change }] });
  const burst = (enterRatio: number, leaveRatio: number) => rule({ burst: { enterRatio, leaveRatio, lossRatio: 1 } });
  const slow = rule({ delayMinMs: 2_000, delayMaxMs: 2_000 });
  const stalled = (faults: Partial<FaultSettings>): LogScript => {
    const script = up();
    script.supervisor({ kind: 'faults', settings: { seed: 1, rules: [], groups: [], ...faults } });
    script.invokes(2, 'put a 2');
    return script;
  };

  test.each<readonly [string, Partial<FaultSettings>, seconds: number, Verdict['state']]>([
    ['a partition around one follower', { groups: [[r0, r1, c3], [r2]] }, 100, 'violated'],
    ['a partition around the leader', { groups: [[r1, r2, c3], [r0]] }, 100, 'violated'],
    [
      'a partition with the client in the minority',
      {
        groups: [
          [r0, r1],
          [r2, c3],
        ],
      },
      100,
      'holds',
    ],
    ['loss to one follower', rule({ to: r2, lossRatio: 0.9 }), 100, 'violated'],
    ['loss from the leader', rule({ from: r0, lossRatio: 0.9 }), 100, 'holds'],
    ['loss on all links', rule({ lossRatio: 0.5 }), 100, 'holds'],
    ['rare, short bursts', burst(0.01, 0.5), 100, 'violated'],
    ['long bursts', burst(0.01, 0.01), 100, 'holds'],
    ['a delay, for less than a hundred times as long', slow, 190, 'holds'],
    ['a delay, for longer', slow, 210, 'violated'],
    ['two delays on one link', { rules: [...slow.rules, { ...noFault, to: r1, delayMaxMs: 2_000 }] }, 370, 'holds'],
    ['delays on two links', { rules: [r1, r2].map((to) => ({ ...noFault, to, delayMaxMs: 2_000 })) }, 210, 'violated'],
  ])('%s', (_what, faults, seconds, state) => {
    expect(judgedAfter(stalled(faults), seconds).state).toBe(state);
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

  test('a stall is withdrawn if a record of the supervisor turns out to be missing', () => {
    const script = stalled({});
    for (let count = 0; count < 31_000; count++) script.acts(c3);
    expect(verdictOf(script.told()).state).toBe('violated');
    script.supervisor({ kind: 'note', level: 'info', text: 'later' });
    expect(verdictOf(script.records.filter(({ kind }) => kind !== 'faults')).state).toBe('unknown');
  });
});
