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

  test('a missing quorum is given as the reason, and progress is not violated', () => {
    const script = up().exits(r1).exits(r2) as LogScript;
    script.invokes(2, 'put a 2');
    const { violations, stuck } = judgedAfter(script, 200);
    expect(stuck).toBe(
      'slot 1 is stuck, because r1 and r2 are down. That leaves 1 of 3 members, but a quorum needs 2 votes',
    );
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

  /** For 100 s, c3 asks r0 once a second. Each request has the given fate; null leaves no record of it. */
  function asking(faults: Partial<FaultSettings>, fate: 'lost' | 'held' | null): Verdict {
    const script = stalled(faults);
    const judge = createJudge();
    for (const record of script.records) judge.fold(record);
    let sequence = script.records.filter(({ node }) => node === r0).length;
    for (let atMs = 1_000; atMs <= 100_000; atMs += 1_000) {
      const asked = script.acts(c3, send([r0], { type: 'client-request', session: 7, commands: '' }));
      judge.fold({ ...asked, atMs });
      const message = { from: c3, incarnation: 1, step: asked.sequence, part: 0 };
      const header = { node: r0, incarnation: 1, sequence: sequence++, atMs };
      if (fate !== null) judge.fold({ ...header, kind: 'fate', message, fate, delayMs: 0 });
    }
    return judge.finish({ kind: 'over', reason: 'the test is over' }).verdict;
  }

  test.each<readonly [string, Partial<FaultSettings>, 'lost' | 'held' | null, string | null]>([
    ['a partition', { groups: [[r0], [c3]] }, 'lost', 'the partition lost messages'],
    ['loss of 20 %', rule({ lossRatio: 0.2 }), 'lost', 'messages were lost'],
    ['loss of 19 %', rule({ lossRatio: 0.19 }), 'lost', null],
    ['heavy loss of another type', { rules: [...rule({ lossRatio: 0.1 }).rules, idleLoss] }, 'lost', null],
    ['rare, short bursts', burst(0.01, 0.5), 'lost', null],
    ['long bursts', burst(0.01, 0.01), 'lost', 'messages were lost'],
    ['a hold', rule({ isHeld: true }), 'held', 'messages were held'],
    ['a user who drops each message', {}, 'lost', 'messages were lost'],
    ['a firewall', {}, null, 'no message arrived'],
  ])('%s', (_what, faults, fate, hindrance) => {
    const { state, progress } = asking(faults, fate);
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
