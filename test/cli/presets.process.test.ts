/** Tests with real processes: what each single-decree preset demonstrates, and clusters started from users' files. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { compareBallots, formatBallot } from '../../src/paxos/ballot.js';
import type { Effect } from '../../src/paxos/effect.js';
import { isLong } from '../seeds.js';
import { decisionsOf, recordsOf, run } from './program.js';
import { freeUdpPorts } from '../free-port.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

type Told<Type extends Effect['type']> = Effect & { readonly type: Type };

/** Returns all effects of one type in the trace, in no particular order. */
function effectsOf<Type extends Effect['type']>(stdout: string, type: Type): Told<Type>[] {
  return recordsOf(stdout).flatMap((record) =>
    record.kind === 'step' ? record.effects.filter((effect): effect is Told<Type> => effect.type === type) : [],
  );
}

/** Returns the ballots for which each proposer sent a prepare, in order. */
function ballotsIn(stdout: string): Map<number, string[]> {
  const ballots = new Map<number, string[]>();
  for (const { message } of effectsOf(stdout, 'send')) {
    if (message.type !== 'prepare') continue;
    const used = ballots.get(message.ballot.node) ?? [];
    const ballot = formatBallot(message.ballot);
    if (!used.includes(ballot)) used.push(ballot);
    ballots.set(message.ballot.node, used);
  }
  return ballots;
}

const isPromise = (effect: Effect): boolean => effect.type === 'send' && effect.message.type === 'promise';

function crashesIn(stdout: string): number[] {
  return recordsOf(stdout).flatMap((record) =>
    record.kind === 'process' && record.event.type === 'exited' && record.event.crashPoint !== null
      ? [record.subject]
      : [],
  );
}

describe('the presets show what they teach', () => {
  // The number of pre-emptions depends on the machine, so only the simulator tests check it. A delay of 600 ms ensures
  // at least one on any machine: the rival's prepare overtakes an accept.
  test.each(isLong ? ['full', 'fast', 'normal'] : ['full'])(
    'duel at pace %s: a proposer starts a new ballot only after it was pre-empted, and one value is decided',
    async (pace) => {
      const { code, stdout } = await run('duel', '--json', '--pace', pace, '--set', 'rules[0].delay=600ms');
      expect(code).toBe(0);
      const preempted = effectsOf(stdout, 'preempted');
      expect(preempted.length).toBeGreaterThan(0);
      expect(preempted.every(({ ballot, by }) => compareBallots(by, ballot) > 0 && by.node !== ballot.node)).toBe(true);
      const inVain = preempted.map(({ ballot }) => formatBallot(ballot));
      expect(new Set(inVain).size).toBe(inVain.length);
      for (const used of ballotsIn(stdout).values()) expect(inVain).toEqual(expect.arrayContaining(used.slice(0, -1)));
      expect(new Set([...decisionsOf(recordsOf(stdout)).values()].flatMap((each) => [...each])).size).toBe(1);
    },
  );

  test('minority: nothing is decided, and the output explains why', async () => {
    const { code, stdout } = await run('minority', '--headless');
    expect(code).toBe(0);
    expect(stdout).toContain('\nthe outcome is as expected: nothing was decided for 5 s\n');
    expect(stdout).toMatch(/^why: a2, a3 and a4 are down\. Only 2 of 5 acceptors can vote, but a quorum needs 3$/m);
  });

  test('crash-phase-1: a value is decided after a client of the crashed proposer fails over', async () => {
    const { code, stdout } = await run('crash-phase-1', '--json');
    expect(code).toBe(0);
    // An acceptor crashes only when a prepare reaches it, and the value may be decided before that. So the number of
    // crashes varies here, and only the simulator tests check it.
    expect(crashesIn(stdout)).toContain(1);
    expect([1, 3, 4]).toEqual(expect.arrayContaining(crashesIn(stdout)));
    const promised = recordsOf(stdout).flatMap((record) =>
      record.kind === 'step' && record.effects.some(isPromise) ? [record.node as number] : [],
    );
    expect(promised.filter((node) => node === 3 || node === 4)).toEqual([]);
    const moves = effectsOf(stdout, 'failover');
    expect(moves.length).toBeGreaterThan(0);
    expect(moves.every(({ from }) => from === 1)).toBe(true);
    const decisions = decisionsOf(recordsOf(stdout));
    for (const node of [8, 9, 10, 11, 12, 13, 14]) expect(decisions.get(node as never)?.size).toBe(1);
  });
});

describe('users’ own files', () => {
  test('run.sh is started as the cluster that it describes, on its ports', async () => {
    const ports = await freeUdpPorts(4);
    const hosts = hostsWith(ports).map((line, index) => `echo "${line}" ${index === 0 ? '>' : '>>'} hosts.txt`);
    const launches = ['condriver.py 0', 'condriver.py 1', 'condriver.py 2', 'clidriver.py 3 210 0'];
    const file = path.join(folder, 'run.sh');
    writeFileSync(file, ['#!/bin/bash', ...hosts, ...launches.map((each) => `python3 ${each} &`), ''].join('\n'));
    const { code, stdout } = await run(file, '--json');
    expect(code).toBe(0);
    const ready = recordsOf(stdout).flatMap((record) =>
      record.kind === 'process' && record.event.type === 'ready' ? [record.event.port] : [],
    );
    expect(ready.sort()).toEqual(ports.toSorted());
    expect(decisionsOf(recordsOf(stdout)).get(3 as never)).toEqual(new Set(['210']));
  });

  test('hosts.txt defines the nodes; a headless run is refused unless a client has a value', async () => {
    const file = path.join(folder, 'hosts.txt');
    writeFileSync(file, `${hostsWith(await freeUdpPorts(4)).join('\n')}\n`);
    expect(await run(file, '--headless')).toEqual({
      code: 2,
      stdout: '',
      stderr:
        `paxos-tui: the preset "${file}" gives its clients nothing to send, ` +
        'and you can type a value only in the dashboard; ' +
        'to make the first client propose 55, use --set clients.0.value=55\n',
    });
    const given = await run(file, '--headless', '--set', 'clients[0].value=55');
    expect(given.code).toBe(0);
    expect(given.stdout).toContain('the outcome is as expected: 55 is decided');
  });
});

const hostsWith = (ports: readonly number[]) => [
  'PROPOSERS 1',
  'ACCEPTORS 1',
  'LEARNERS 1',
  ...ports.map((port, index) => `localhost ${port} ${index === 3 ? 'cli' : 'con'}`),
];
