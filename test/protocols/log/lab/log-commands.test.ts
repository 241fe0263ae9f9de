/** The commands that only scenarios of a replicated log have. */
import { describe, expect, test } from 'vitest';
import { createMachine } from '../../../../src/protocols/machines.js';
import { replayScenario } from '../../../../src/sim/scenario/replay.js';

const cluster = 'cluster replicas=3 joiners=1 clients=1 app=kv';

/** Replays the commands on a cluster of r0 r1 r2 r3 c4, and returns the output of the last one. */
function lastSaid(...commands: readonly string[]): readonly string[] {
  const replay = replayScenario([cluster, ...commands].join('\n\n'), createMachine);
  if (!replay.ok) throw new Error(`${replay.line}: ${replay.reason}`);
  return replay.blocks.at(-1)?.actualLines ?? [];
}

function failure(...commands: readonly string[]): string {
  const replay = replayScenario([cluster, ...commands].join('\n\n'), createMachine);
  if (replay.ok) throw new Error(`replayed: ${replay.text}`);
  return replay.reason;
}

describe('lead', () => {
  test('runs a whole election, and leaves none of its messages in flight', () => {
    expect(lastSaid('lead r0 with r1,r2')).toEqual([
      'r0 prepares ballot 1.r0 for all slots from 0 on',
      'r1 follows 1.r0',
      'r2 follows 1.r0',
      'r0 leads with ballot 1.r0: r0 and r1 promised that ballot for all slots from 0 on',
    ]);
    expect(lastSaid('drop all', 'lead r0 with r1,r2', 'in-flight')).toEqual(['(nothing)']);
  });

  test('collects promises only from the named replicas, even if they followed a leader', () => {
    const said = lastSaid('lead r0', 'lead r2 with r1');
    expect(said).toContain('r2 leads with ballot 2.r2: r2 and r1 promised that ballot for all slots from 0 on');
    expect(said.filter((line) => line.startsWith('r0'))).toEqual([]);
  });

  test("leaves the new leader's accept messages in flight", () => {
    const dead = ['drop all', 'lead r0', 'propose c4 value=put a 1', 'deliver c4->r0 invoke', 'deliver r0->r1 p2a'];
    expect(lastSaid(...dead, 'drop all', 'crash r0', 'lead r2 with r1', 'in-flight')).toEqual([
      'r2 -> r0 accept 2.r2 slot 0: put a 1',
      'r2 -> r1 accept 2.r2 slot 0: put a 1',
    ]);
  });

  test('fails if the replica cannot be elected, or the command is malformed', () => {
    expect(failure('lead r0', 'pause r2', 'lead r1 with r2')).toBe(
      'cannot start an election, because r2 still believes that the leader is alive',
    );
    expect(failure('crash r1', 'lead r0 with r1')).toBe(
      'r0 could not start phase 1. ' +
        'It first asked the other replicas whether a new leader is needed (a pre-vote), and too few said yes',
    );
    expect(failure('lead r3 with r1,r2')).toBe(
      'r3 did not start an election. Choose a replica that is running, is a member of the cluster, and is a follower',
    );
    expect(failure('lead r7')).toMatch(/^no node is called "r7", expected one of r0, r1, r2, r3, c4$/);
    expect(failure('lead r0 by r1')).toBe('expected "r0 with NODE,NODE"');
  });

  test('fails in a single-decree cluster', () => {
    const replay = replayScenario('cluster proposers=1 acceptors=3\n\nlead p0', createMachine);
    expect(replay).toMatchObject({
      ok: false,
      reason: 'this command needs a scenario that begins with "cluster replicas=N" or "cluster broadcast"',
    });
  });
});

test('a replica other than the bootstrap seed may be the first to campaign', () => {
  expect(lastSaid('campaign r1 with r0').at(-1)).toMatch(/^r1 prepares ballot /);
});

test('campaign stops once the candidate has sent its prepare messages', () => {
  expect(lastSaid('drop all', 'lead r0', 'campaign r2 with r1', 'in-flight')).toEqual([
    'r2 -> r0 prepare 2.r2 slots from 0 on',
    'r2 -> r1 prepare 2.r2 slots from 0 on',
  ]);
});

test('quietly runs the whole command, but prints only its main events', () => {
  const asked = ['drop all', 'lead r0', 'propose c4 value=put a 1'];
  expect(lastSaid(...asked, 'quietly deliver everything')).toEqual([
    'r0 proposes "put a 1" for slot 0 in ballot 1.r0',
    'r0 has votes from a quorum in ballot 1.r0, so slot 0 is decided: "put a 1"',
    'r0 applies slot 0, history 3e00d7ba',
    'c4 gets ok',
  ]);
  expect(lastSaid(...asked, 'quietly deliver everything', 'in-flight')).toEqual(['(nothing)']);
  expect(lastSaid('drop all', 'quietly timer r1 catch-up')).toEqual(['(nothing)']);
  expect(lastSaid(...asked, 'quietly deliver everything', 'timer r0 heartbeat')[0]).toBe(
    'r0 handles timer "heartbeat 1.r0"',
  );
});

test('filled= pads an operation to the given length', () => {
  const asked = ['drop all', 'lead r0', 'propose c4 value=put a 1 filled=5000 to=r0'];
  expect(lastSaid(...asked)).toContain('  c4 -> r0 client-request put a 1…');
  const read = ['quietly deliver everything', 'propose c4 value=append a 2', 'quietly deliver everything'];
  // The value has 5000 characters minus the six of "put a ", plus the appended one.
  expect(lastSaid(...asked, ...read)).toContain('c4 gets ok, 4995 characters');
});

test('inject accepts a no-op as the value of a slot, but no operation', () => {
  expect(lastSaid('inject r0->r1 p2a 1.r0 slot 3: no-op')).toEqual(['r0 -> r1 accept 1.r0 slot 3: no-op']);
  expect(failure('inject r0->r1 p2a 1.r0 slot 3: put a 1')).toContain('accept <ballot> slot <number>: no-op');
});

test.each(['below', 'to'])('inject reads a heartbeat with "decided %s"', (word) => {
  expect(lastSaid(`inject r0->r1 heartbeat 1.r0 decided ${word} 3`)).toEqual([
    'r0 -> r1 heartbeat 1.r0 decided below 3',
  ]);
});
