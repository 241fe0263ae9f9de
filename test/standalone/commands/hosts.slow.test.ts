/**
 * Replicas on several hosts. Each host is a network namespace with its own address. The tests disconnect and reconnect
 * a host, kill a replica, refuse a client without the key, and attach a dashboard from another host. They need root.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { openBridge } from '../../guests/course/network.js';
import { mainPath, type Program, run, start } from '../../cli/program.js';
import { freeUdpPort } from '../../free-port.js';
import { runHere } from '../../cli/run-here.js';
import { lacks, lacksUnless } from '../../needs.js';
import { isLong } from '../../seeds.js';

const counts = isLong ? [3, 5] : [3];
const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
const file = (name: string): string => path.join(folder, name);
const running: Program[] = [];
const bridge = await openBridge(Math.max(...counts) + 1);
afterEach(async () => {
  for (const program of running) program.kill('SIGKILL');
  await Promise.all(running.splice(0).map(({ exit }) => exit));
});
afterAll(() => {
  bridge?.close();
  rmSync(folder, { recursive: true });
});

const hasNoBridge = lacksUnless(bridge !== null, 'network namespaces on a bridge (root on Linux)');

test.skipIf(hasNoBridge).each(counts)(
  `%i replicas on separate hosts decide despite message loss, and continue without one of them`,
  async (count) => {
    if (bridge === null) return;
    const hosts = bridge.hosts.slice(0, count);
    const config = file(`config${count}.txt`);
    writeFileSync(config, hosts.map(({ address }) => `${address} 10000\n`).join(''));
    const [key, otherKey] = [file(`key${count}`), file(`other${count}`)];
    for (const each of [key, otherKey]) expect((await runHere('key', each)).code).toBe(0);

    const at = (host: number, input: string, ...words: readonly string[]): Program => {
      const command = [...(bridge.hosts[host]?.prefix ?? []), process.execPath, mainPath, ...words];
      const shell = `${input}exec ${command.map((word) => `'${word}'`).join(' ')}`;
      const program = start([], { shell, cwd: folder });
      running.push(program);
      return program;
    };
    const replica = (id: number): Program =>
      at(
        id,
        '',
        'replica',
        '--id',
        `${id}`,
        '--config',
        config,
        '--key',
        key,
        '--app',
        'kv',
        '--loss',
        '10%',
        '--storage',
        `disk${count}-${id}`,
      );
    const asked = async (host: number, operations: string, keyFile = key, timeout = '60'): Promise<string> => {
      const pipe = `printf '${operations}' | `;
      const words = ['client', '--config', config, '--key', keyFile, '--app', 'kv', '--timeout', timeout];
      const command = [...(hosts[host]?.prefix ?? []), process.execPath, mainPath, ...words];
      const program = start([], { shell: `${pipe}${command.map((word) => `'${word}'`).join(' ')}`, cwd: folder });
      running.push(program);
      await program.exit;
      return program.stdout() + program.stderr().replaceAll(/^paxos-tui: replica .*\n/gm, '');
    };

    const replicas = hosts.map((_, id) => replica(id));
    await Promise.all(replicas.map((program) => program.waitFor(/all members are running/)));
    const watcher = at(count, '', 'attach', '--config', config, '--key', key, '--app', 'kv', '--headless');
    await Promise.all(hosts.map((_, id) => watcher.waitFor(new RegExp(` r${id} +is now connected to the dashboard`))));
    expect(replicas[0]?.stdout()).toContain(`listens on ${hosts[0]?.address}:10000`);
    const long = 'x'.repeat(7_000);
    expect(await asked(1, `put a 1\\nput long ${long}\\nget a\\n`)).toBe('ok\nok\n1\n');

    // The client is on another host, and is not in the config file.
    await watcher.waitFor(/decides "put a 1" for slot 0/);

    const second = at(1, '', 'attach', '--config', config, '--key', key, '--app', 'kv', '--headless');
    await second.waitFor(/decides "put a 1" for slot 0/);

    // Host 0 is disconnected, whether or not it leads. The others continue, and it catches up afterwards.
    bridge.plug(0, false);
    expect(await asked(1, 'put a 2\\nget long\\n')).toBe(`ok\n${long}\n`);
    bridge.plug(0, true);
    expect(await asked(0, 'get a\\n')).toBe('2\n');
    replicas[1]?.kill('SIGKILL');
    await replicas[1]?.exit;
    expect(await asked(2, 'put a 3\\n')).toBe('ok\n');
    replicas[1] = replica(1);
    await replicas[1].waitFor(/slot \d+: "put a 3"/);

    expect(await asked(0, 'get a\\n', otherKey, '5')).toMatch(
      /is not signed with this cluster's key; start all replicas and clients with the same --key/,
    );
    await replicas[2]?.waitFor(
      /is not signed with this cluster's key; start all replicas and clients with the same --key/,
    );
    const stranger = at(0, '', 'attach', '--config', config, '--key', otherKey, '--app', 'kv', '--headless');
    await stranger.waitFor(/ uses a different key: start all nodes and dashboards with the same --key/);
    expect(stranger.stdout()).not.toContain('is now connected to the dashboard');
    expect(watcher.stdout()).not.toMatch(/VIOLATED/);
  },
);

test.skipIf(hasNoBridge || !isLong)(
  `hosts whose own name resolves to loopback find each other, and a replica that runs twice is detected`,
  async () => {
    if (bridge === null) return;
    const [config, key, disks] = [file('names.txt'), file('names.key'), file('own-disk')];
    // The file has tabs and Windows line endings, as files typed on other systems do.
    writeFileSync(config, 'one\t10000\r\ntwo\t10000\r\nthree\t10000\r\n');
    expect((await runHere('key', key)).code).toBe(0);
    const names = ['one', 'two', 'three', 'four'];
    const at = (host: number, words: readonly string[], input = ''): Program => {
      const lines = names.map((name, each) => `${each === host ? '127.0.1.1' : bridge.hosts[each]?.address} ${name}`);
      const table = file(`names${host}`);
      writeFileSync(table, `127.0.0.1 localhost\n${lines.join('\n')}\n`);
      const [prefix, command] = [bridge.hosts[host]?.prefix ?? [], [process.execPath, mainPath, ...words]].map((each) =>
        each.map((word) => `'${word}'`).join(' '),
      );
      // The MTU of a tunnel that carries just 1,200 bytes and their headers.
      const short = 'ip link set eth0 mtu 1228';
      const inside = `mount --bind "$0" /etc/hosts && ${short} && exec "$@"`;
      const program = start([], {
        shell: `${input}exec ${prefix} unshare --mount sh -c '${inside}' '${table}' ${command}`,
      });
      running.push(program);
      return program;
    };
    const own = ['--config', config, '--key', key, '--app', 'kv'];
    const replica = (id: number, host: number): Program =>
      at(host, ['replica', '--id', `${id}`, ...own, '--storage', `${disks}${host}`]);
    const replicas = [0, 1, 2].map((id) => replica(id, id));
    await Promise.all(replicas.map((program) => program.waitFor(/all members are running/)));
    expect(replicas[0]?.stdout()).toContain(`replica 0 (one of 3) listens on ${bridge.hosts[0]?.address}:10000;`);
    const client = at(0, ['client', ...own], `echo 'put a ${'x'.repeat(7_000)}' | `);
    await client.exit;
    expect(client.stdout()).toBe('ok\n');
    for (const { prefix } of bridge.hosts.slice(0, 3)) {
      const [command = '', ...words] = [...prefix, 'cat', '/proc/net/snmp'];
      const [names, counts] = execFileSync(command, words, { encoding: 'utf8' }).match(/^Ip: .*/gm) ?? [];
      expect(counts?.split(' ')[names?.split(' ').indexOf('FragCreates') ?? 0]).toBe('0');
    }

    const refused = async (id: number, host: number): Promise<string> => {
      const program = replica(id, host);
      expect(await program.exit).toMatchObject({ code: 2 });
      return program.stderr();
    };
    expect(await refused(0, 3)).toBe(
      'paxos-tui: cannot start replica 0 twice: it is already running on one. ' +
        'Stop that replica first, then run this command again\n',
    );
    expect(await refused(0, 1)).toMatch(
      new RegExp(
        ' it is in use\\. You may have the wrong --id\\. ' +
          'The config file lists this host \\(two\\) as replica 1, so use --id 1 instead of --id 0\\n$',
      ),
    );

    // While replica 0 is down, another host starts with its id. Then the original replica restarts.
    replicas[0]?.kill('SIGKILL');
    await replicas[0]?.exit;
    const stray = replica(0, 3);
    await stray.waitFor(/on every network interface of this host \(10\.77\.0\.4\); /);
    await stray.waitFor(/replicas 0, 1 and 2 store the log/);
    expect(stray.stderr()).toContain('starting replica 0 on this host, although the config file expects it on one');
    replica(0, 0);
    const twice =
      /replica 0 is running more than once \(at 10\.77\.0\.1:10000 and 10\.77\.0\.4:10000\): stop all copies but one/;
    await expect.poll(() => replicas.some((each) => twice.test(each.stderr())), { timeout: 60_000 }).toBe(true);
  },
);

test.each([
  ['', 0o600, 'found an empty file'],
  ['5a'.repeat(20), 0o600, 'found only 40 digits. Copy the original key file again'],
  ['r0 10000', 0o600, 'found other text'],
  ['5a'.repeat(32), 0o640, 'other users can read this secret key; to fix this, run: chmod 600 KEY'],
])('a key file that is invalid, or readable by other users, is refused: %j', async (text, mode, sentence) => {
  const [config, key] = [file('for-keys.txt'), file('bad.key')];
  writeFileSync(config, '127.0.0.2 10000\n');
  rmSync(key, { force: true });
  writeFileSync(key, text, { mode });
  const { code, stderr } = await run('replica', '--id', '0', '--config', config, '--key', key);
  expect(code).toBe(2);
  expect(stderr).toContain(sentence.replace('KEY', key));
});

test('host names that cannot be resolved are reported in one sentence', async () => {
  const [config, key] = [file('unknown.txt'), file('unknown.key')];
  writeFileSync(config, 'no..a 10000\nno..b 10000\nno..c 10000\n');
  await runHere('key', key);
  const words = ['client', '--config', config, '--key', key, '--timeout', '0.1'].map((word) => `'${word}'`).join(' ');
  const client = start([], { shell: `echo hello | '${process.execPath}' '${mainPath}' ${words}` });
  expect(await client.exit).toMatchObject({ code: 1 });
  expect(client.stderr()).toMatch(
    /^paxos-tui: cannot find the IP address of no\.\.a \(replica 0\), .*\(replica 2\) yet; /,
  );
});

/**
 * A fake ssh that runs commands on this machine. Each host is a folder with its own loopback address. Like real ssh,
 * the script reads all of stdin.
 */
const remoteShell = `#!/bin/sh
host=$1; shift; mkdir -p "$HOSTS/$host" && cd "$HOSTS/$host" && cat > input && exec sh -c "$*" < input`;
const remoteCopy = `#!/bin/sh
shift; for to; do :; done; for file; do [ "$file" = "$to" ] || cp -p "$file" "$HOSTS/\${to%%:*}/\${to#*:}"; done`;

test.skipIf(lacks('Linux'))('the script for ssh starts each replica on its host', async () => {
  const config = file('ssh.txt');
  const port = await freeUdpPort();
  writeFileSync(config, [2, 3, 4].map((host) => `127.0.0.${host} ${port}\n`).join(''));
  const key = file('ssh.key');
  expect((await runHere('key', key)).code).toBe(0);
  const printed = await runHere('hosts', config, '--print', 'ssh', '--key', key, '--app', 'kv');
  expect(printed).toMatchObject({ code: 0, stderr: '' });
  const programs = file('bin');
  mkdirSync(programs);
  const paxos = `#!/bin/sh\nexec '${process.execPath}' '${mainPath}' "$@"`;
  for (const [name, text] of Object.entries({ ssh: remoteShell, scp: remoteCopy, 'paxos-tui': paxos })) {
    writeFileSync(path.join(programs, name), text, { mode: 0o755 });
  }
  writeFileSync(file('start.sh'), printed.stdout);
  // bash reads a piped script line by line, so a command that it starts could consume the rest of the script.
  const startAll = (): Program => {
    const shell = `cat '${file('start.sh')}' | HOSTS='${folder}/at' PATH='${programs}':"$PATH" bash`;
    return start([], { shell, cwd: folder });
  };
  const started = startAll();
  expect(await started.exit, started.stderr()).toMatchObject({ code: 0 });
  expect(started.stdout().match(/^replica \d \(one of 3\) listens on 127\.0\.0\.\d:\d+;/gm)).toHaveLength(3);
  const ids = [0, 1, 2].map((id) =>
    Number(readFileSync(file(`at/127.0.0.${id + 2}/paxos-tui-cluster/replica${id}.pid`), 'utf8')),
  );
  try {
    const words = ['client', '--config', config, '--key', key, '--app', 'kv'].map((word) => `'${word}'`).join(' ');
    const client = start([], { shell: `echo 'put a 1' | '${process.execPath}' '${mainPath}' ${words}`, cwd: folder });
    running.push(client);
    await client.exit;
    expect(client.stdout()).toBe('ok\n');
    const again = startAll();
    expect(await again.exit).toMatchObject({ code: 0 });
    expect(again.stdout().match(/^replica \d is already running/gm)).toHaveLength(3);
    expect(readFileSync(file('at/127.0.0.2/paxos-tui-cluster/replica0.log'), 'utf8')).toContain('listens on');
    expect(Number(readFileSync(file('at/127.0.0.2/paxos-tui-cluster/replica0.pid'), 'utf8'))).toBe(ids[0]);
  } finally {
    for (const id of ids) process.kill(id);
  }
});

test.each([
  ['ssh', '10.0.0.1 10000', 'a cluster on several hosts needs --key FILE; create the file with "paxos-tui key FILE"'],
  ['compose', '10.0.0.1 10000', 'CONFIG: Docker Compose needs host names without dots, such as r0; found "10.0.0.1"'],
  [
    'kubernetes',
    'r0 10000',
    'CONFIG: Kubernetes will give replica 0 the host name "paxos-0.paxos". Write that name instead of "r0"',
  ],
])('hosts --print %s refuses unsuitable input in one sentence', async (tool, line, sentence) => {
  const config = file(`${tool}.txt`);
  writeFileSync(config, `${line}\n`);
  const key = file(`${tool}.key`);
  await runHere('key', key);
  const words = ['hosts', config, '--print', tool, ...(tool === 'ssh' ? [] : ['--key', key])];
  expect(await runHere(...words)).toEqual({
    code: 2,
    stdout: '',
    stderr: `paxos-tui: ${sentence.replace('CONFIG', config)}\n`,
  });
});

test('the files for Compose and Kubernetes name each replica, its disk and the key', async () => {
  const key = file('both.key');
  await runHere('key', key);
  const textFor = async (tool: string, hosts: readonly string[]): Promise<string> => {
    const config = file(`${tool}-hosts.txt`);
    writeFileSync(config, hosts.map((host) => `${host} 10000\n`).join(''));
    const { code, stdout } = await runHere('hosts', config, '--print', tool, '--key', key);
    expect(code).toBe(0);
    return stdout;
  };
  const compose = parse(await textFor('compose', ['r0', 'r1', 'r2']));
  expect(Object.keys(compose.services)).toEqual(['r0', 'r1', 'r2']);
  expect(compose.services.r2.command).toEqual(expect.arrayContaining(['--id', '2', '--storage', '/disk']));
  expect(compose.secrets.key.file).toBe(key);
  const all = parseAllDocuments(await textFor('kubernetes', ['log-0.log', 'log-1.log', 'log-2.log'])).map((each) =>
    each.toJS(),
  );
  expect(all.map(({ kind, metadata }) => `${kind} ${metadata.name}`)).toEqual([
    'ConfigMap log',
    'Secret log',
    'Service log',
    'StatefulSet log',
  ]);
  expect(all[3].spec).toMatchObject({ replicas: 3, serviceName: 'log' });
});

test('the files for Compose and Kubernetes survive dollar signs, YAML 1.1 and UTF-16', async () => {
  const [config, key] = [file('$HOME.txt'), file('odd.key')];
  await runHere('key', key);
  writeFileSync(config, 'n 10000\ny 10000\non 10000\n');
  const composeText = (await runHere('hosts', config, '--print', 'compose', '--key', key)).stdout;
  const compose = parse(composeText, { version: '1.1' });
  expect(Object.keys(compose.services)).toEqual(['n', 'y', 'on']);
  expect(Object.values<object>(compose.services).map((service) => 'build' in service)).toEqual([true, false, false]);
  expect(compose.configs.hosts.file).toBe(file('$$HOME.txt'));

  const lines = 'n-0.n 10000\nn-1.n 10000\nn-2.n 10000\n';
  writeFileSync(config, Buffer.from(`\ufeff${lines}`, 'utf16le'));
  const { stdout } = await runHere('hosts', config, '--print', 'kubernetes', '--key', key);
  const [configMap] = parseAllDocuments(stdout, { version: '1.1' });
  expect(configMap?.toJS()).toMatchObject({ metadata: { name: 'n' }, data: { 'config.txt': lines } });
});
