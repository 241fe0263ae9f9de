/** Scenario commands for an atomic broadcast. Also covers nodes that start late, run twice, or are started by hand. */
import { describe, expect, test } from 'vitest';
import { createMachine } from '../../../../src/protocols/machines.js';
import { replayScenario } from '../../../../src/sim/scenario/replay.js';
import { retrace } from '../../../sim/retraced.js';

const cluster = 'cluster broadcast proposers=2 late=l1';

function replayed(commands: readonly string[]) {
  const replay = replayScenario(commands.join('\n\n'), createMachine);
  if (!replay.ok) throw new Error(`${replay.line}: ${replay.reason}`);
  return replay;
}

/** Replays the commands on c1, p1, p2, a1 to a3, and a late-starting l1. Returns the last command's output. */
const lastSaid = (...commands: readonly string[]): readonly string[] =>
  replayed([cluster, ...commands]).blocks.at(-1)?.actualLines ?? [];

function failure(...commands: readonly string[]): string {
  const replay = replayScenario(commands.join('\n\n'), createMachine);
  if (replay.ok) throw new Error(`replayed: ${replay.text}`);
  return replay.reason;
}

describe('a group', () => {
  test('receives one datagram, which can be delivered to the whole group or to one node', () => {
    expect(lastSaid('timer p1 roll', 'deliver p1->acceptors roll').filter((line) => !line.startsWith(' '))).toEqual([
      'a1 receives from p1: acceptor-probe who is there?',
      'a2 receives from p1: acceptor-probe who is there?',
      'a3 receives from p1: acceptor-probe who is there?',
    ]);
    expect(lastSaid('timer p1 roll', 'deliver p1->a2 roll', 'in-flight')).toEqual([
      'p1 -> a1, a3 acceptor-probe who is there?',
      'a2 -> p1, p2 status hears no leader, no configuration',
    ]);
  });

  test('can be named as the receiver to select the n-th datagram to it', () => {
    const twice = ['timer p1 roll times=2', 'drop p1->acceptors roll [2]', 'in-flight'];
    expect(lastSaid(...twice)).toEqual(['p1 -> a1, a2, a3 acceptor-probe who is there?']);
    expect(failure(cluster, 'timer p1 roll', 'drop p1->learners roll')).toMatch(
      /^no message matches "p1->learners roll"/,
    );
  });
});

describe('lead', () => {
  test('activates a configuration and runs the election, with only the named acceptors', () => {
    const said = lastSaid('lead p1 with a1,a3');
    expect(said[0]).toBe('a1 knows that configuration 0 is active, with the acceptors a1, a3');
    expect(said.at(-1)).toBe('p1 leads with ballot 1.p1: a1 and a3 promised that ballot for all slots from 0 on');
    expect(said.some((line) => line.startsWith('a2'))).toBe(false);
    expect(lastSaid('lead p1 with a1,a3', 'in-flight')).toEqual(['(nothing)']);
  });

  test('makes the next leader adopt the previous leader’s unfinished proposal', () => {
    const begun = [
      'lead p1',
      'submit c1 value=x',
      'deliver c1->p1 submit',
      'deliver p1->a1 p2a',
      'drop all',
      'crash p1',
    ];
    expect(lastSaid(...begun, 'lead p2 with a1,a2').at(-1)).toBe(
      'p2 proposes "x" for slot 0 in ballot 2.p2, adopted from ballot 1.p1',
    );
  });

  test('is refused without a quorum, for a node that is not a proposer, and if an acceptor hears a leader', () => {
    expect(failure(cluster, 'lead p1 with a1')).toBe(
      'p1 did not start phase 1, because it found too few available acceptors',
    );
    expect(failure(cluster, 'lead a1')).toBe('a1 is not a proposer');
    expect(failure(cluster, 'lead p1', 'pause a3', 'lead p2 with a2,a3')).toBe(
      'cannot start an election, because a3 still believes that the leader is alive',
    );
  });
});

describe('a value', () => {
  test('is submitted, decided, printed and acknowledged; its bytes are shown as text', () => {
    const said = lastSaid('start l1', 'lead p1', 'submit c1 value=grün ja', 'quietly deliver everything');
    expect(said).toContain('p1 has votes from a quorum in ballot 1.p1, so slot 0 is decided: "grün ja"');
    expect(said).toContain('l1 prints grün ja');
    expect(said).toContain('c1 is told that its submission 1 has been decided');
    expect(lastSaid('lead p1', 'submit c1 value=grün', 'deliver c1->p1 submit grün')[0]).toMatch(/^p1 receives/);
  });

  test('is sent with "submit" only by clients of a broadcast, which cannot use "propose"', () => {
    expect(failure(cluster, 'propose c1 value=x')).toMatch(/; use "submit CLIENT value=VALUE"$/);
    expect(failure(cluster, 'submit p1 value=x')).toBe('p1 is not a client');
    expect(failure(cluster, 'submit c1 x')).toBe('expected "submit CLIENT value=VALUE"');
    expect(failure('cluster proposers=1', 'submit c5 value=x')).toMatch(/; use "propose CLIENT value=VALUE"$/);
  });
});

describe('a proposer that is started twice', () => {
  test('runs as two processes with the same id, which receive the same messages but have their own names', () => {
    const asked = ['start p1 again', "timer p1' roll", "deliver p1'->a1 roll"];
    expect(lastSaid(...asked, 'in-flight')).toEqual([
      "p1' -> a2, a3 acceptor-probe who is there?",
      "a1 -> p1, p1', p2 status hears no leader, no configuration",
    ]);
    expect(lastSaid(...asked, "deliver a1->p1' present")[0]).toMatch(/^p1' receives from a1: status /);
    expect(failure(cluster, 'start p1 again', 'start p1 again', 'crash p1', "start p1''")).toBe(
      "p1'' is already running",
    );
  });

  test('passes the checker while both processes run, and its trace can be replayed', () => {
    const { blocks, trace } = replayed([
      ...[cluster, 'start l1', 'start p1 again', "lead p1' with a1,a2", 'submit c1 value=x'],
      ...['quietly deliver everything', "crash p1'", 'lead p1', 'quietly deliver everything', 'verdict'],
    ]);
    expect(blocks.at(-1)?.actualLines).toEqual(['all properties hold so far']);
    expect(blocks[5]?.actualLines).toContain('l1 prints x');
    expect(retrace(trace, createMachine)).toMatchObject({ skippedSteps: 0, difference: null });
  });

  test('can have a link cut for only one of its processes', () => {
    const cut = ['start p1 again', "cut p1'->a1", 'timer p1 roll', "timer p1' roll"];
    expect(lastSaid(...cut, 'deliver all roll to=a1')).toContain("p1' -> a1 acceptor-probe who is there? is lost");
    expect(lastSaid(...cut, 'deliver all roll to=a1')).toContain('a1 receives from p1: acceptor-probe who is there?');
  });

  test('must belong to a broadcast: a replica or an acceptor cannot run twice', () => {
    const noSecondProcess = (node: string): string =>
      `"again" would start a second process with the same id as ${node}. ` +
      'That works only for proposers, in a scenario that begins with "cluster broadcast"';
    expect(failure('cluster replicas=3', 'start r0 again')).toBe(noSecondProcess('r0'));
    expect(failure(cluster, 'start a1 again')).toBe(noSecondProcess('a1'));
    expect(failure(cluster, 'start p1 twice')).toBe('expected "start p1" or "start p1 again"');
    expect(failure(cluster, 'start p1')).toBe('p1 is already running');
  });
});

describe('nodes that start late', () => {
  test('do not run before they are started', () => {
    expect(lastSaid('in-flight')).toEqual(['(nothing)']);
    expect(lastSaid('start l1')[0]).toBe('l1 starts with an empty disk');
    expect(replayed(['cluster acceptors=3 late=a3']).blocks[0]?.actualLines).toEqual([
      'p0 a1 a2 l4 c5 are up and know their roles',
    ]);
  });

  test('let a replicated log bootstrap once they have started', () => {
    const { blocks } = replayed(['cluster replicas=3 late=r2', 'start r2', 'quietly deliver everything']);
    expect(blocks[0]?.actualLines).toEqual([
      'r0, r1, c3 are running, but the cluster cannot begin work until all its members have started',
    ]);
    expect(blocks.at(-1)?.actualLines).toContain(
      'r0 knows that from slot 0 on, the members are r0, r1, r2 (configuration 0)',
    );
  });

  test('must be nodes of the cluster', () => {
    expect(failure('cluster broadcast late=a9')).toBe(
      'unknown node "a9" in "late="; expected one of c1, p1, a1, a2, a3, l1',
    );
  });
});

test('a wiped replica that is started by hand does not know that it has lost its original disk', () => {
  const said = (words: string) =>
    replayed([`cluster replicas=3${words}`, 'restart r0 wiped']).blocks.at(-1)?.actualLines;
  expect(said('')).toContain('r0 starts with an empty disk (it has lost its original disk)');
  expect(said(' by-hand')).toContain('r0 starts with an empty disk');
});

test('inject sends messages of a broadcast, and refuses invalid ones', () => {
  const asked = 'inject p2->a1 p1a 3.p2 from slot 0 under configuration 1 of a1 a2#2';
  expect(lastSaid(asked)).toEqual(['p2 -> a1 prepare 3.p2 slots from 0 on']);
  const told = 'inject a1#4->l1 present configuration 0 of a1#4 a2 in force';
  expect(lastSaid(told)).toEqual(['a1 -> l1 status hears no leader, configuration 0 of a1#4 a2 in force']);
  for (const table of ['configuration 0 of a1 x9', 'table x of a1', 'configuration 0 of']) {
    expect(failure(cluster, `inject a1->l1 present ${table} in force`)).toContain('is not a valid message');
  }
  expect(failure(cluster, 'inject a1->p1 p2b 1.p1 slot 0')).toContain(
    'is not a valid message; expected a message such as "rejected 1.p1 promised 2.p1"',
  );
});

test.each([
  ['replicas=3', 'replicas=3', 'expected proposers=N, acceptors=N, learners=N, clients=N, acceptors-max=N,'],
  ['window=0', 'window=0', 'expected a positive whole number of at most 5 digits, as in "window=3"'],
  [
    'acceptors=3 acceptors-max=2',
    'broadcast acceptors=3 acceptors-max=2',
    'acceptors-max limits the number of acceptors, so it must be at least 3',
  ],
  ['proposers=20', 'broadcast proposers=20', 'each role can have at most 19 nodes'],
])('cluster broadcast %s is refused', (settings, quoted, reason) => {
  const start = `"${quoted}" is not valid; ${reason}`;
  expect(failure(`cluster broadcast ${settings}`).startsWith(start)).toBe(true);
});

describe('wait', () => {
  test('lets virtual time pass, and the running nodes make progress if they have a quorum', () => {
    const said = lastSaid('start l1', 'submit c1 value=x', 'wait 2s');
    expect(said).toContain('p1 knows that configuration 0 is active, with the acceptors a1, a2, a3');
    expect(said.filter((line) => line.startsWith('l1 prints'))).toEqual(['l1 prints x']);
    expect(lastSaid('crash a1', 'crash a2', 'wait 2s')).toEqual(['(nothing)']);
    expect(replayed(['cluster proposers=1', 'propose c5 value=x', 'wait 1s']).blocks.at(-1)?.actualLines).toContain(
      'l4 has votes from a quorum in ballot 1.p0, so the value x is decided',
    );
  });

  test.each(['long', '300', '0ms', '17m', '1s 2s'])('refuses the time %s', (time) =>
    expect(failure(cluster, `wait ${time}`)).toBe(
      `expected a time from 1ms to 1000s, as in "wait 10s", found "${time}"`,
    ),
  );
});

test('the command "found" activates a configuration without electing a leader', () => {
  expect(lastSaid('found p1 with a1,a2')).toEqual([
    'a1 knows that configuration 0 is active, with the acceptors a1, a2',
    'a2 knows that configuration 0 is active, with the acceptors a1, a2',
  ]);
  expect(lastSaid('found p1 with a1,a2', 'in-flight')).toEqual(['(nothing)']);
  expect(failure(cluster, 'found p1 with a1')).toBe(
    'p1 could not set up the cluster, because too few acceptors agreed to be its members',
  );
  expect(failure('cluster replicas=3', 'found r0')).toBe(
    'this command works only in a scenario that begins with "cluster broadcast"',
  );
});

test('"deliver everything among" leaves the messages to other nodes in flight', () => {
  const said = lastSaid('timer p1 roll', 'deliver everything among p1,a1', 'in-flight');
  expect(said).toEqual([
    'p1 -> a2, a3 acceptor-probe who is there?',
    'a1 -> p2 status hears no leader, no configuration',
  ]);
  expect(failure(cluster, 'deliver everything among p1,x9')).toMatch(/^expected "deliver everything" or /);
});
