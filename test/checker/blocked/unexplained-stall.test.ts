/** A client waits and nothing happens. Either the reason is named, or the property `progress` is violated. */
import { describe, expect, test } from 'vitest';
import { createJudge } from '../../../src/checker/judge.js';
import { noFault } from '../../../src/faults/settings.js';
import type { Verdict } from '../../../src/checker/verdict/verdict.js';
import { LogScript, c3, r0, r1, r2 } from '../log/log-script.js';

/** A log of three replicas that has answered one command of c3. */
function up(): LogScript {
  const script = LogScript.served();
  for (const node of [r0, r1, r2, c3]) {
    script.process(node, { type: 'spawned', pid: 1 });
    script.process(node, { type: 'ready', port: 1, disk: '', canVote: true });
  }
  return script;
}

/** Returns the verdict after `seconds` more seconds, in which r0 reports a step every `everyS` seconds. */
function judgedAfter(script: LogScript, seconds: number, everyS = 1): Verdict {
  const since = script.records.length;
  const startMs = script.records.at(-1)?.atMs ?? 0;
  for (let second = everyS; second <= seconds; second += everyS) script.acts(r0);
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
