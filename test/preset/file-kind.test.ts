/** Files of a different kind than the command expects. The error names the kind of file and the right command. */
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loadStandaloneCluster } from '../../src/standalone/cluster-file.js';
import { loadPreset } from '../../src/preset/load.js';
import { loadPaxosConf } from '../../src/standalone/multicast-file.js';
import { undecodableReason } from '../../src/system/user-text.js';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'paxos-tui-test-'));
});
afterAll(() => rm(folder, { recursive: true }));

type Outcome = { readonly ok: true } | { readonly ok: false; readonly reason: string };

async function told(name: string, text: string | Uint8Array, read: (file: string) => Promise<Outcome>) {
  const file = path.join(folder, name);
  await writeFile(file, text);
  const result = await read(file);
  return result.ok ? 'taken' : result.reason.replaceAll(`${folder}/`, '');
}

const preset = (file: string) => loadPreset(file, { presetsFolder: folder, overrides: [] });
const config = (file: string) => loadStandaloneCluster(file, { toleratedFailures: null, app: 'chat', skipSlot: null });
const groups = (file: string) => loadPaxosConf(file, { acceptorsMax: 3, interface: null, timeToLive: null });

const recording = '{"node":null,"sequence":0,"kind":"run","version":1}\n';
const scenario = '# one of each\n\nformat 2\ncluster proposers=1 acceptors=1\n----\n';
const libPaxos = '# mine\nreplica 0 127.0.0.1 8800\nreplica 1 127.0.0.1 8801\nverbosity info\n';
const harness = '#!/bin/bash\nconf=`pwd`/paxos.conf\ncd $1\n./acceptor.sh 1 $conf &\n';
const replicas = 'localhost 10000\nlocalhost 10001\nlocalhost 10002\n';
const conf = ['clients', 'proposers', 'acceptors', 'learners']
  .map((role, at) => `${role} 239.0.0.1 ${5000 + at}\n`)
  .join('');
const libPaxosWords =
  'paxos.conf:2: "replica 0 127.0.0.1 8800" is a setting for another program (LibPaxos). ' +
  'paxos-tui cannot read this file. Write a config.txt instead, with one line per replica, such as "localhost 8800"';

test("beside a student's programs, a script of the course leads to host, since course-kit would refuse", async () => {
  await mkdir(path.join(folder, 'own', 'paxos'), { recursive: true });
  expect(await told('own/run.sh', harness, preset)).toContain('run "paxos-tui course-kit own/paxos"');
  await writeFile(path.join(folder, 'own', 'paxos', 'acceptor.sh'), '');
  const advice = await told('own/run.sh', harness, preset);
  expect(advice).toContain('run "paxos-tui host --course own/paxos"');
  expect(advice).not.toContain('course-kit');
});

describe('a file that is loaded as a preset', () => {
  test.each([
    ['run.ndjson', recording, 'run.ndjson: this is a recording; open it with "paxos-tui replay run.ndjson"'],
    [
      'a long one.json',
      recording.padEnd(1024 * 1024 + 1, ' '),
      /^a long one.json: this is a recording; open it with "paxos-tui replay '.*a long one.json'"$/,
    ],
    [
      'mine.txt',
      scenario,
      /^mine.txt: this file is a scenario \(a list of steps\). Run it with "paxos-tui scenario mine.txt", or step/,
    ],
    ['paxos.conf', libPaxos, libPaxosWords],
    [
      'run.sh',
      harness,
      /^run.sh: paxos-tui cannot open this script, .* with bash\nto prepare, run "paxos-tui course-kit paxos"/,
    ],
    ['run_1acceptor.sh', harness, /neither nodes nor loss from your script, run "paxos-tui multicast-1-acceptor"$/],
    ['client.sh', '#!/bin/sh\nexec ./client $1 $2\n', /^client.sh: this script starts one client, not a whole cluster/],
    [
      'driver.py',
      'import argparse\n',
      /^driver.py: expected a file that describes a cluster, found a Python program. .* "paxos-tui config.txt"$/,
    ],
    [
      'condriver.py',
      '#!/usr/bin/env python3\n',
      /^condriver.py: expected .*, found a Python program\. .* "paxos-tui run.sh"$/,
    ],
    [
      'mine.py',
      'print(1)\n',
      /^mine.py: expected .*, found a Python program\. .* with "paxos-tui host --bin .*mine.py -w echo"$/,
    ],
    ['paxos.mjs.txt', 'export const nodes = 3;', /found JavaScript.* the ending \.mjs/],
    ['paxos.ipynb', '{"cells": []}', /^paxos.ipynb: paxos-tui cannot open Jupyter notebooks. .* "paxos-tui play"$/],
    ['paxos.conf', '# mine\nacceptor.1=localhost\n', /^paxos.conf:2: ".+" is a setting for another Paxos program\. /],
    ['paxos.conf', 'acceptor 0 00:24:81:b4:1c:49\n', /^paxos.conf:1: ".+" is a setting for another Paxos program/],
    [
      'paxos.conf',
      'port1 = "127.0.0.1@5001"\n',
      /^paxos.conf: paxos-tui does not recognise this file, which begins with "port1 =.*Expected a preset \(a YAML/,
    ],
    ['mine', 'title: [\n', /^mine:2: this is not valid YAML: /],
    ['paxos.conf', conf, 'taken'],
    ['config.txt', replicas, 'taken'],
  ])('%s', async (name, text, reason) => {
    expect(await told(name, text, preset)).toEqual(reason instanceof RegExp ? expect.stringMatching(reason) : reason);
  });
});

test('the error for a folder names the file in it that describes a cluster', async () => {
  const own = await mkdtemp(path.join(tmpdir(), 'paxos-tui-test-'));
  const said = async () => {
    const result = await preset(own);
    return result.ok ? 'taken' : result.reason.replaceAll(own, 'own');
  };
  expect(await said()).toBe('own: this is a folder, not a preset');
  await writeFile(path.join(own, 'hosts.txt'), '');
  await writeFile(path.join(own, 'run.sh'), '');
  expect(await said()).toBe('own: this is a folder. To start the cluster in it, run: paxos-tui own/run.sh');
  for (const role of ['acceptor', 'proposer', 'learner', 'client']) await writeFile(path.join(own, `${role}.sh`), '');
  expect(await said()).toBe(
    'own: this folder has scripts that start nodes, such as acceptor.sh. Run them with "paxos-tui host --course own"',
  );
  await rm(own, { recursive: true });
});

describe('a file that is given to nodes that are started by hand', () => {
  test.each([
    ['config.txt', replicas, config, 'taken'],
    ['paxos.conf', conf, groups, 'taken'],
    [
      'paxos.conf',
      conf,
      config,
      /^paxos.conf: .* The file lists multicast addresses. To start a node .*, run: paxos-tui course acceptor 1 /,
    ],
    [
      'config.txt',
      replicas,
      groups,
      /^config.txt: .* The file lists the addresses of replicas. To start a replica, run: paxos-tui replica --id 0 --config /,
    ],
    [
      'hosts.txt',
      'proposers 1\n',
      config,
      /^hosts.txt: wrong kind of file for this command. The file lists the nodes of .*: paxos-tui hosts.txt$/,
    ],
    ['my.yaml', 'title: Mine\nf: 1\n', config, /^my.yaml: wrong kind .* is a preset\. .*: paxos-tui my.yaml$/],
    ['run.ndjson', recording, config, 'run.ndjson: this is a recording; open it with "paxos-tui replay run.ndjson"'],
    ['paxos.conf', libPaxos, config, libPaxosWords],
    ['paxos.conf', libPaxos, groups, libPaxosWords],
  ])('%s, case %#', async (name, text, read, reason) => {
    expect(await told(name, text, read)).toEqual(reason instanceof RegExp ? expect.stringMatching(reason) : reason);
  });
});

describe('characters in a legacy encoding', () => {
  const mine = (value: string, remark = '') => `title: Zoe
teaches: Something
nodes: { proposers: 1, acceptors: 1, learners: 1 }
clients: [{ value: ${value} }] # ${remark}
expect: { outcome: decided, within: 10s }
`;

  test.each([
    [mine('Zoë'), 4],
    [mine('"a # ë"'), 4],
    [mine('x').replace('Zoe', 'Zoë'), 1],
    [mine('x').replace('Something', '|\n  Some\n  # thïng'), 4],
  ])('are refused in a value of a preset, case %#', async (text, line) => {
    expect(await told('mine.yaml', Buffer.from(text, 'latin1'), preset)).toBe(
      `mine.yaml:${line}: ${undecodableReason}`,
    );
  });

  test('are refused in a value of a script', async () => {
    const script = `echo "PROPOSERS 1" > hosts.txt
echo "ACCEPTORS 1" >> hosts.txt
echo "LEARNERS 1" >> hosts.txt
for i in 0 1 2; do echo "localhost 1000$i con" >> hosts.txt; python3 condriver.py $i & done
echo "localhost 10003 cli" >> hosts.txt
python3 clidriver.py 3 Zoë 0
`;
    expect(await told('run.sh', Buffer.from(script, 'latin1'), preset)).toBe(`run.sh:6: ${undecodableReason}`);
    expect(await told('run.sh', script, preset)).toBe('taken');
    expect(await told('run.sh', Buffer.from(script.replace('Zoë 0', 'Zoe 0 # ë'), 'latin1'), preset)).toBe('taken');
  });

  const withSpace = (text: string, after: string): Buffer =>
    Buffer.from(text.replace(`${after} `, `${after}\xa0`), 'latin1');
  const hosts = 'PROPOSERS 1\nACCEPTORS 1\nLEARNERS 1\nlocalhost 10000 con\nlocalhost 10001 con\nlocalhost 10002 con\n';
  const echoes = hosts.replace(/.+/g, 'echo "$&" >> hosts.txt');
  const script = `${echoes}for i in 0 1 2; do python3 condriver.py $i & done\nsleep 1\n`;

  test.each([
    ['mine.yaml', 6, withSpace(`${mine('x')}faults: [{ at: 1s, kill: a1 }]\n`, 'faults:'), preset],
    ['config.txt', 1, withSpace(replicas, 'localhost'), preset],
    ['config.txt', 1, withSpace(replicas, 'localhost'), config],
    ['peers', 1, withSpace(replicas, 'localhost'), preset],
    ['hosts.txt', 5, withSpace(hosts, '10001'), preset],
    ['run.sh', 5, withSpace(script, '10001'), preset],
    ['paxos.conf', 1, withSpace(conf, 'clients'), preset],
    ['paxos.conf', 4, withSpace(conf, 'learners'), groups],
    ['paxos.conf', 1, withSpace(conf, '239.0.0.1'), groups],
  ])('are named as the cause if %s is refused for line %d, case %#', async (name, line, bytes, read) => {
    expect(await told(name, bytes, read)).toBe(`${name}:${line}: ${undecodableReason}`);
  });

  test.each([
    ['run.sh', 8, withSpace(script, 'sleep')],
    ['paxos.conf', 5, withSpace(`${conf}interface 127.0.0.1\n`, 'interface')],
  ])('are named as the cause if %s is run without line %d', async (name, line, bytes) => {
    const warnings: string[] = [];
    const read = (file: string) =>
      loadPreset(file, { presetsFolder: folder, overrides: [], warn: (text) => warnings.push(text) });
    expect(await told(name, bytes, read)).toBe('taken');
    expect(warnings[0]).toMatch(new RegExp(`${name}:${line}: .*ignored: ${undecodableReason}$`));
  });

  test.each([
    ['mine.yaml', mine('a: b', 'für'), 'not valid YAML'],
    ['config.txt', replicas.replace('10000', '99999 # für'), 'expected a port'],
    ['run.sh', script.replace('10000 con" >> hosts.txt', '99999 con" >> hosts.txt # für'), 'port'],
  ])('in a comment are not blamed for another mistake in %s', async (name, text, cause) => {
    expect(await told(name, Buffer.from(text, 'latin1'), preset)).toContain(cause);
  });

  test('are accepted in a comment', async () => {
    expect(await told('mine.yaml', Buffer.from(mine('Zoe', 'für Zoë'), 'latin1'), preset)).toBe('taken');
    const remark = Buffer.from('# für mich\n', 'latin1');
    expect(await told('mine.yaml', Buffer.concat([remark, Buffer.from(mine('Zoë \uFFFD'))]), preset)).toBe('taken');
  });
});
