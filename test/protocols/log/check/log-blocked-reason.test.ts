/** Two reports on a replicated log: what blocks it, and whether all operations were answered. */
import { describe, expect, test } from 'vitest';
import { createExpectation } from '../../../../src/checker/expectation.js';
import { BlockedReason } from '../../../../src/checker/blocked/blocked-reason.js';
import { noFault } from '../../../../src/faults/settings.js';
import type { NodeId } from '../../../../src/paxos/ballot.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { b } from '../../../checker/trace-script.js';
import { c3, command, diskOf, LogScript, r0, r1, r2, slot } from './log-script.js';

function obstaclesIn(records: readonly TraceRecord[]): BlockedReason {
  const obstacles = new BlockedReason();
  for (const record of records) obstacles.fold(record);
  return obstacles;
}

/** A log that has answered one command, with all its processes running. */
function up(): LogScript {
  const script = LogScript.served();
  for (const node of [r0, r1, r2, c3]) {
    script.process(node, { type: 'spawned', pid: 1 });
    script.process(node, { type: 'ready', port: 1, disk: '', canVote: true });
  }
  return script;
}

const cut = (groups: readonly (readonly NodeId[])[]) =>
  ({ kind: 'faults', settings: { seed: 1, rules: [], groups } }) as const;

/** Adds a rule that holds status messages from r1 to r0, and a record of one held message. */
function holdStatus(script: LogScript): void {
  const rules = [{ ...noFault, from: r1, to: r0, types: ['replica-status'] as const, isHeld: true }];
  script.supervisor({ kind: 'faults', settings: { seed: 1, rules, groups: [] } });
  const message = { from: r1, incarnation: 1, step: 99, part: 0 };
  const fate = { kind: 'fate', node: r0, incarnation: 1, message, fate: 'held', delayMs: 0 } as const;
  script.records.push({ ...fate, sequence: 99, atMs: 9 });
}

describe('why a log makes no progress', () => {
  const cases: readonly (readonly [string, (script: LogScript) => void, string | null])[] = [
    ['there is no obstacle', () => {}, null],
    [
      'too few members are available',
      (script) => void script.exits(r1).process(r2, { type: 'paused' }),
      'slot 1 is stuck, because r1 is down, r2 is paused. That leaves 1 of 3 members, but a quorum needs 2 votes',
    ],
    [
      'members that do not report are not described as down',
      (script) =>
        void script
          .process(r1, { type: 'not-reporting', how: 'lost' })
          .process(r2, { type: 'not-reporting', how: 'left' }),
      'slot 1 is stuck, because r1 and r2 are not reporting: 1 of 3 members is reporting, but a quorum needs 2',
    ],
    [
      'a partition leaves no member with a quorum',
      (script) => void script.supervisor(cut([[r0], [r1], [r2]])),
      'because of the partition, no member can gather a quorum for slot 1. ' +
        'A quorum needs 2 of the 3 members, but r0 reaches nobody; r1 reaches nobody; r2 reaches nobody',
    ],
    [
      'cut links keep a client from every replica',
      (script) => {
        script.invokes(2, 'get a');
        const rules = [r0, r1, r2].map((from) => ({ ...noFault, from, to: c3, lossRatio: 1 }));
        script.supervisor({ kind: 'faults', settings: { seed: 1, rules, groups: [] } });
      },
      'cut links separate c3 from the leader r0',
    ],
    [
      'a client that still receives from one replica is not blocked',
      (script) => {
        script.invokes(2, 'get a');
        const rules = [r0, r1].map((from) => ({ ...noFault, from, to: c3, lossRatio: 1 }));
        script.supervisor({ kind: 'faults', settings: { seed: 1, rules, groups: [] } });
      },
      null,
    ],
    ['messages are held, but all requests are answered', holdStatus, null],
    [
      'messages are held, and a client waits',
      (script) => {
        script.invokes(2, 'get a');
        holdStatus(script);
      },
      '1 message is held back until you release it; it is from r1 to r0',
    ],
    [
      'two leaders pre-empt each other',
      (script) => {
        script.invokes(2, 'put a 2');
        for (let round = 2; round < 6; round++) {
          const by = b(`${round}.${round % 2 === 0 ? 2 : 0}`);
          const ballot = b(`${round - 1}.${round % 2 === 0 ? 0 : 2}`);
          script.acts(r0, { type: 'scout', ballot, from: slot(1) });
          script.acts(round % 2 === 0 ? r0 : r2, { type: 'preempted', decree: slot(1), ballot, by });
        }
      },
      'slot 1 is stuck, because r0 and r2 keep interrupting each other with higher ballots (4 ballots so far)',
    ],
  ];
  test.each(cases)('%s', (_, hinders, sentence) => {
    const script = up();
    hinders(script);
    const obstacles = obstaclesIn(script.records);
    expect(obstacles.reasonText()).toBe(sentence);
    expect(obstacles.fork().reasonText()).toBe(sentence);
  });

  test('a delayed membership change is the reason until it is released, its client exits or the leader changes', () => {
    const script = up();
    const change = 'members add 4 add 5';
    script.invokes(2, change);
    script.acts(r0, { type: 'blocked', nodes: [r2], change });
    const sentence =
      'the leader delays the command "members add 4 add 5" until r2 answers. ' +
      'Otherwise the change would leave too few reachable members for a quorum';
    const obstacles = obstaclesIn(script.records);
    expect(obstacles.reasonText()).toBe(sentence);
    expect(obstacles.fork().reasonText()).toBe(sentence);
    const from = script.records.length;
    const later = (act: () => void): string | null => {
      const fork = obstacles.fork();
      const at = script.records.length;
      act();
      for (const record of script.records.slice(at)) fork.fold(record);
      return fork.reasonText();
    };
    expect(script.records).toHaveLength(from);
    expect(later(() => script.acts(r0, { type: 'blocked', nodes: [], change }))).toBeNull();
    expect(
      later(() =>
        script.leads(
          '2.1',
          [
            [r1, []],
            [r2, []],
          ],
          1,
        ),
      ),
    ).toBeNull();
    expect(later(() => script.exits(c3))).toBeNull();
  });

  describe('after a membership change', () => {
    const seated = (script: LogScript, from: number, nodes: readonly (readonly [NodeId, string])[]): void => {
      const members = nodes.map(([node, disk]) => ({ node, seat: node, disk }));
      const quorums = { phase1: 2, phase2: 2 };
      script.acts(r0, { type: 'configured', configuration: { number: 1, from: slot(from), members, quorums } });
    };
    const other = diskOf(r1, 7);

    test('a missing quorum in the next configuration is reported before its first slot', () => {
      const script = up();
      seated(script, 5, [
        [r0, diskOf(r0)],
        [r1, other],
        [r2, diskOf(r2)],
      ]);
      expect(obstaclesIn(script.records).reasonText()).toBeNull();
      script.exits(r2);
      expect(obstaclesIn(script.records).reasonText()).toBe(
        'slot 5 is stuck, because r1 is unable to vote (disk lost), r2 is down. That leaves 1 of 3 members, ' +
          'but a quorum needs 2 votes. To continue, bring back r2',
      );
    });

    test('removed members are still needed for the slots before the change', () => {
      const script = up();
      seated(script, 5, [[r0, diskOf(r0)]]);
      script.exits(r1).exits(r2);
      expect(obstaclesIn(script.records).reasonText()).toBe(
        'slot 1 is stuck, because r1 and r2 are down. That leaves 1 of 3 members, but a quorum needs 2 votes',
      );
    });

    test('if too many disks are lost, the reason says that the log cannot continue', () => {
      const script = up();
      seated(script, 0, [
        [r0, diskOf(r0)],
        [r1, other],
        [r2, other],
      ]);
      expect(obstaclesIn(script.records).reasonText()).toBe(
        'slot 1 is stuck, because r1 and r2 are unable to vote (disk lost). That leaves 1 of 3 members, ' +
          'but a quorum needs 2 votes. Too many disks are lost, so no quorum can ever form again. Start a new cluster',
      );
    });
  });

  test('fork() returns an independent copy', () => {
    const script = up();
    const obstacles = obstaclesIn(script.records);
    const fork = obstacles.fork();
    const from = script.records.length;
    script.exits(r1).exits(r2);
    for (const record of script.records.slice(from)) fork.fold(record);
    expect(fork.reasonText()).toContain('r1 and r2 are down');
    expect(obstacles.reasonText()).toBeNull();
  });

  test('during bootstrap, the reason names the replicas that r0 waits for', () => {
    const script = new LogScript();
    const before = script.records.filter(({ kind }) => kind === 'run');
    script.acts(r0, { type: 'blocked', nodes: [r1, r2] });
    const last = script.records.at(-1);
    if (last === undefined) throw new Error('no records');
    expect(obstaclesIn([...before, last]).reasonText()).toBe('the cluster cannot start until r0 hears from r1 and r2');
  });
});

test('the expectation "answered" needs all answers, and all live replicas to have applied all slots', () => {
  const script = up();
  const outcome = { outcome: 'answered', withinMs: 1_000 } as const;
  const stateOf = (elapsedMs: number) => {
    const expectation = createExpectation();
    for (const record of script.records) {
      expectation.fold(record.kind === 'run' ? { ...record, preset: { ...record.preset, expect: outcome } } : record);
    }
    return expectation.state(elapsedMs);
  };
  expect(stateOf(0)).toEqual({
    state: 'open',
    text: 'r1 and r2 have not yet applied the log up to slot 0',
  });
  for (const node of [r1, r2]) script.acts(node, script.applied(0, command(1, 'put a 1')));
  expect(stateOf(0)).toEqual({
    state: 'held',
    text: '1 operation answered, and all 3 running replicas applied 1 slot',
  });
  script.invokes(2, 'put a 2');
  expect(stateOf(1_000)).toEqual({ state: 'failed', text: 'after 1 s, c3 got answers to 1 of 2 operations' });
  script.exits(c3);
  expect(stateOf(1_000).state).toBe('held');
});

test('the expectation "answered" waits until the replica that answered has reported its latest slot', () => {
  const script = up();
  for (const node of [r1, r2]) script.acts(node, script.applied(0, command(1, 'put a 1')));
  script.invokes(2, 'put a 2');
  const told = script.records.length;
  script.decides('1.0', 1, command(2, 'put a 2'));
  script.answers(2, 'ok');
  const stateOf = (records: readonly TraceRecord[]) => {
    const expectation = createExpectation();
    const expect = { outcome: 'answered', withinMs: 1_000 } as const;
    for (const record of records) {
      expectation.fold(record.kind === 'run' ? { ...record, preset: { ...record.preset, expect } } : record);
    }
    return expectation.state(0).text;
  };
  expect(stateOf(script.records.filter(({ node }, index) => index < told || node !== r0))).toBe(
    'the checker is still waiting for a status report from r0',
  );
  expect(stateOf(script.records)).toBe('r1 and r2 have not yet applied the log up to slot 1');
});
