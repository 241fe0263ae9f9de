/** The lines that a replica prints in its terminal. */
import { describe, expect, test } from 'vitest';
import { type Ballot, nodeId, type Slot } from '../../../src/paxos/ballot.js';
import type { Effect, Input } from '../../../src/paxos/effect.js';
import type { Message } from '../../../src/paxos/message.js';
import { formatCommand, noOp } from '../../../src/paxos/encoding/command.js';
import { createReplicaOutput } from '../../../src/protocols/log/view/replica-output.js';

const slot = (number: number): Slot => number as Slot;
const ballot = (round: number, node: number): Ballot => ({ round, node: nodeId(node) });
const timer: Input = { type: 'timer', timer: { type: 'catch-up', attempt: 0 } };
const boot: Input = { type: 'boot', incarnation: 2, canVote: true, session: 1, recovered: [] };

const batch = (...operations: string[]): string =>
  operations
    .map((operation, index) => formatCommand({ session: 1, sequence: index + 1, acknowledgedUpTo: 0, operation }))
    .join('');
const decide = (number: number, value: string): Effect => ({
  type: 'decide',
  decree: slot(number),
  proposal: { ballot: ballot(1, 0), value },
  counted: true,
});
const applied = (number: number, history: number): Effect => ({
  type: 'applied',
  decree: slot(number),
  digest: 1,
  history,
});

const clientCommand = 'paxos-tui client --config c.txt';

const told = (...steps: readonly (readonly Effect[])[]): string[] => {
  const lines = createReplicaOutput(nodeId(0), clientCommand);
  return steps.flatMap((effects) => lines.formatStep(timer, effects));
};

describe('membership and leadership', () => {
  test('a replica prints which replicas it waits for, whenever that set changes', () => {
    const waiting = (...ids: number[]): Effect => ({ type: 'blocked', nodes: ids.map(nodeId) });
    expect(told([waiting(1, 2)], [waiting(1, 2)], [waiting(2)], [])).toEqual([
      'waiting for replicas 1 and 2',
      'waiting for replica 2',
    ]);
  });

  test('a delayed membership change is printed with the replicas that do not answer', () => {
    const change = 'members add 3:0123456789abcdef remove 1';
    expect(told([{ type: 'blocked', nodes: [nodeId(2), nodeId(3)], change }])).toEqual([
      'delays the command "members add 3:0123… remove 1" until more nodes answer ' +
        '(replica 2 and replica 3 are silent). ' +
        'Otherwise the change would leave too few reachable members for a quorum',
    ]);
  });

  test('a replica with the log of another run is reported, with advice', () => {
    expect(told([{ type: 'ignored', from: nodeId(3), reason: 'the log of another run of this cluster' }])).toEqual([
      'replica 3 cannot join, because its data comes from a different run of this cluster. ' +
        'Stop replica 3, empty its data folder and start it again',
    ]);
  });

  test('the initial configuration and later ones are printed', () => {
    const configured = (number: number, from: number, ...ids: number[]): Effect => ({
      type: 'configured',
      configuration: {
        number,
        from: slot(from),
        members: ids.map((id) => ({ node: nodeId(id), seat: nodeId(id), disk: '0'.repeat(16) })),
        quorums: { phase1: 2, phase2: 2 },
      },
    });
    expect(told([configured(0, 0, 0, 1, 2)], [configured(1, 40, 0, 1, 3)])).toEqual([
      'all members are running: replicas 0, 1 and 2 store the log',
      'from slot 40 on, replicas 0, 1 and 3 store the log',
    ]);
  });

  test('a replica whose disk differs from that in the configuration prints that it cannot vote', () => {
    const member = { node: nodeId(0), seat: nodeId(0), disk: 'a'.repeat(16) };
    const quorums = { phase1: 1, phase2: 1 };
    const configured: Effect = {
      type: 'configured',
      configuration: { number: 0, from: slot(0), members: [member], quorums },
    };
    const linesWith = (disk: string): string[] => {
      const lines = createReplicaOutput(nodeId(0), clientCommand);
      lines.formatStep({ ...boot, disk }, []);
      return lines.formatStep(timer, [configured]);
    };
    expect(linesWith('a'.repeat(16))).toEqual(['all members are running: replica 0 stores the log']);
    expect(linesWith('b'.repeat(16)).at(-1)).toBe(
      'this replica learns decisions but cannot vote, ' +
        'because it has a new disk and may have forgotten earlier promises. ' +
        'To vote again, replica 0 must rejoin as a new member. ' +
        'Start "paxos-tui client --config c.txt" and type "members remove 0 add 0"',
    );
  });

  test('a joining node prints the members, but does not claim that all of them are running', () => {
    const members = [1, 2].map((id) => ({ node: nodeId(id), seat: nodeId(id), disk: '0'.repeat(16) }));
    const configuration = { number: 0, from: slot(0), members, quorums: { phase1: 2, phase2: 1 } };
    const lines = createReplicaOutput(nodeId(0), clientCommand);
    lines.formatStep({ ...boot, disk: 'f'.repeat(16) }, []);
    const printed = lines.formatStep(timer, [{ type: 'configured', configuration }]);
    expect(printed[0]).toBe('replicas 1 and 2 store the log');
    expect(printed.at(-1)).toContain(
      'this replica learns decisions but cannot vote, because it is not a member of the cluster.',
    );
  });

  test('a replica prints when it campaigns, leads, follows a re-added replica, or loses the leader', () => {
    expect(
      told(
        [{ type: 'scout', ballot: ballot(1, 0), from: slot(0) }],
        [
          { type: 'adopted', ballot: ballot(1, 0), from: slot(0), promises: [] },
          { type: 'leader-changed', ballot: ballot(1, 0) },
        ],
        [{ type: 'leader-changed', ballot: ballot(2, 101) }],
        [{ type: 'leader-changed', ballot: null }],
      ),
    ).toEqual([
      'this replica tries to become the leader, with ballot 1.r0',
      'this replica now leads with ballot 1.r0, starting at slot 0',
      'the leader is replica 1, with ballot 2.r1#2',
      'this replica has lost contact with the leader',
    ]);
  });
});

test('a candidate is printed as the leader only after its first heartbeat', () => {
  const lines = createReplicaOutput(nodeId(0), clientCommand);
  const from = (message: Message): Input => ({ type: 'message', from: nodeId(2), message });
  const follow = { type: 'leader-changed', ballot: ballot(3, 2) } as const;
  expect(lines.formatStep(from({ type: 'slot-prepare', ballot: ballot(3, 2), from: slot(0) }), [follow])).toEqual([
    'this replica promises ballot 3.r2 to replica 2, which is trying to become the leader',
  ]);
  const heartbeat = from({ type: 'heartbeat', ballot: ballot(3, 2), nonce: 1, decided: slot(0) });
  expect(lines.formatStep(heartbeat, [])).toEqual(['the leader is replica 2, with ballot 3.r2']);
  expect(lines.formatStep(heartbeat, [])).toEqual([]);
});

describe('applied slots', () => {
  test('each slot is printed when it is applied, and the history hash after every second slot', () => {
    expect(
      told(
        [decide(1, batch('ho'))],
        [decide(0, batch('hello', 'hi')), applied(0, 0xab), applied(1, 0xcd)],
        [decide(2, batch('a\u001b[2Jb')), applied(2, 1)],
      ),
    ).toEqual([
      'slot 0: "hello, hi"',
      'slot 1: "ho"',
      'EXECUTION HISTORY SEQ NUM 2 HASH 000000cd',
      'slot 2: "a\\x1b[2Jb"',
    ]);
  });

  test('consecutive no-ops are printed in one line', () => {
    const noOps = [0, 2, 3].flatMap((number) => [decide(number, noOp), applied(number, 1)]);
    expect(told([...noOps.slice(0, 2), decide(1, batch('a')), applied(1, 2), ...noOps.slice(2)])).toEqual([
      'slot 0: no-op',
      'slot 1: "a"',
      'EXECUTION HISTORY SEQ NUM 2 HASH 00000002',
      'slots 2 to 3: no-op',
    ]);
  });

  test('slots recovered from disk or installed from a snapshot are summarised in one line', () => {
    const lines = createReplicaOutput(nodeId(0), clientCommand);
    const effects = [decide(0, batch('a')), applied(0, 5), decide(1, batch('b')), applied(1, 6)];
    expect(lines.formatStep(boot, effects)).toEqual([
      'recovered the log from disk, up to slot 1',
      'EXECUTION HISTORY SEQ NUM 2 HASH 00000006',
    ]);
    const [snapshot]: Effect[] = [{ type: 'snapshot', decree: slot(10), digest: 1, history: 7, installed: true }];
    expect(lines.formatStep(timer, snapshot === undefined ? [] : [snapshot])).toEqual([
      "copied another replica's state (a snapshot of all slots below 10)",
    ]);
  });
});
