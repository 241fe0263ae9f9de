/** `paxos-tui replica`: replicas that are started by hand, as real processes. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { mainPath, type Program, start } from '../../cli/program.js';
import { freeUdpPorts } from '../../free-port.js';

let folder: string;
let config: string;
beforeAll(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
  config = path.join(folder, 'config.txt');
  writeFileSync(config, (await freeUdpPorts(3)).map((port) => `localhost ${port}\n`).join(''));
});
afterAll(() => rmSync(folder, { recursive: true }));

const running: Program[] = [];
afterEach(async () => {
  for (const program of running) program.kill('SIGKILL');
  await Promise.all(running.splice(0).map(({ exit }) => exit));
});

function replica(id: number, ...words: readonly string[]): Program {
  const program = start(['replica', '--id', `${id}`, '--config', config, ...words], { cwd: folder });
  running.push(program);
  return program;
}

/** Sends each text as a separate chat message. Each message is answered before the next one is sent. */
async function said(...texts: readonly string[]): Promise<void> {
  const words = ['client', '--config', config, '--name', 'Ann'].map((word) => `'${word}'`).join(' ');
  const shell = `printf '%s\\n' ${texts.join(' ')} | '${process.execPath}' '${mainPath}' ${words}`;
  const client = start([], { shell, cwd: folder });
  running.push(client);
  expect(await client.exit, client.stderr()).toMatchObject({ code: 0 });
}

describe('a replica that cannot start is refused in one sentence', () => {
  test('if it is already running, or if its disk belongs to another cluster', async () => {
    const [port] = /\d+/.exec(readFileSync(config, 'utf8')) ?? [];
    const first = replica(0);
    await first.waitFor(/listens on port/);
    const again = replica(0);
    expect(await again.exit).toMatchObject({ code: 2 });
    expect(again.stderr()).toBe(`paxos-tui: UDP port ${port} of 127.0.0.1 is not available: it is in use\n`);

    await replica(1, '--storage', 'other').waitFor(/listens on port/);
    running.at(-1)?.kill('SIGKILL');
    await running.at(-1)?.exit;
    const strange = replica(1, '--storage', 'other', '--app', 'kv');
    expect(await strange.exit).toMatchObject({ code: 2 });
    expect(strange.stderr()).toMatch(
      new RegExp(
        '^paxos-tui: .*this disk file belongs to another cluster \\(cluster id [0-9a-f]{16}\\)\\. ' +
          'The file was written with a different config file .*\\n$',
      ),
    );
    // A replica with another --app can start if its storage is empty. The others then refuse it and print why.
    replica(2, '--storage', 'memory', '--app', 'kv');
    await first.waitFor(
      new RegExp(
        '^ignored a message from \\S+: the sender belongs to another cluster; ' +
          'start all replicas and clients with the same config file and the same options --f and --app$',
        'm',
      ),
    );
  });
});

describe('three replicas', () => {
  test('a killed replica recovers from its disk, and all chat logs are equal', async () => {
    const place = ['--log-dir', path.join(folder, 'chat', 'logs')];
    const all = [0, 1, 2].map((id) => replica(id, ...place));
    await Promise.all(all.map((each) => each.waitFor(/^(?:this replica now leads|the leader is replica)/m)));
    await said('one', 'two');
    all[0]?.kill('SIGKILL');
    await said('three', 'four');
    const back = replica(0, ...place);
    await back.waitFor(/^recovered the log from disk, up to slot /m);
    await said('five', 'six');
    const lines = ['one', 'two', 'three', 'four', 'five', 'six'].map((text) => `Ann: ${text}`);
    const history = /^EXECUTION HISTORY SEQ NUM 6 HASH ([0-9a-f]{8})$/m;
    const live = [back, ...all.slice(1)];
    const hashes = await Promise.all(live.map(async (each) => (await each.waitFor(history))[1]));
    expect(new Set(hashes).size).toBe(1);
    for (const id of [0, 1, 2]) {
      expect(readFileSync(path.join(folder, 'chat', 'logs', `learner${id}.txt`), 'utf8')).toBe(`${lines.join('\n')}\n`);
    }
  });

  test('a replica that has lost its disk advises a command that makes it a voter again', async () => {
    const member = (id: number) => replica(id, '--storage', 'memory', '--app', 'kv');
    const all = [0, 1, 2].map(member);
    await Promise.all(all.map((each) => each.waitFor(/^(?:this replica now leads|the leader is replica)/m)));
    all[2]?.kill('SIGKILL');
    await all[2]?.exit;
    const [, words, line] = await member(2).waitFor(/Start ".*? (client .*)" and type "(.*)"$/m);
    const client = start([], { shell: `echo ${line} | '${process.execPath}' '${mainPath}' ${words}`, cwd: folder });
    running.push(client);
    await client.waitFor(/^members 0, 1, 2 from slot/m);
  });

  test('each prints which replicas it waits for, then the members and the leader', async () => {
    const first = replica(0);
    await first.waitFor(/^waiting for replicas 1 and 2$/m);
    const second = replica(1);
    await first.waitFor(/^waiting for replica 2$/m);
    const third = replica(2);
    for (const each of [first, second, third])
      await each.waitFor(/^all members are running: replicas 0, 1 and 2 store the log$/m);
    await Promise.all(
      [first, second, third].map((each) => each.waitFor(/^(?:this replica now leads|the leader is replica)/m)),
    );
    for (const each of [first, second, third]) each.kill('SIGINT');
    expect(await first.exit).toMatchObject({ code: 0 });
    expect(first.stderr()).toBe('paxos-tui: replica 0 ended by SIGINT\n');
  });
});
