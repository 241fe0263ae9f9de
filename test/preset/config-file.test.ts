/** Users' config.txt files, with one line for each replica. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loadStandaloneCluster } from '../../src/standalone/cluster-file.js';
import { loadPreset } from '../../src/preset/load.js';

const config = 'localhost 21000\nlocalhost 21001\nlocalhost 21002\n';

const replicaLines = (count: number): string =>
  Array.from({ length: count }, (_, id) => `localhost ${21_000 + id}\n`).join('');

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'paxos-tui-test-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function written<Result>(text: string, read: (file: string) => Promise<Result>, name = 'config.txt') {
  const file = path.join(folder, name);
  await writeFile(file, text);
  const result = await read(file);
  return JSON.parse(JSON.stringify(result).replaceAll(`${folder}/`, '')) as Result;
}

const preset = (text: string, ...overrides: string[]) =>
  written(text, (file) => loadPreset(file, { presetsFolder: folder, overrides }));

const byHand = (text: string, toleratedFailures: number | null) =>
  written(text, (file) => loadStandaloneCluster(file, { toleratedFailures, app: 'chat', skipSlot: null }));

describe('a config.txt is loaded as chat replicas on the listed ports, with one idle client', () => {
  test.each([
    ['as it is', config],
    ['with carriage returns', config.replaceAll('\n', '\r\n')],
    ['with 127.0.0.1', config.replaceAll('localhost', '127.0.0.1')],
    ['with blank lines and comments', `# mine\n\n${config.replace('21001', '21001 # the second')}\n\n`],
    ['without a last newline', config.trimEnd()],
    ['with a column of ids', '0 localhost 21000\n1 localhost 21001\n2 localhost 21002\n'],
    ['with ids in the last column, in another order', 'localhost 21002 2\nlocalhost 21000 0\nlocalhost 21001 1\n'],
    ['with colons', config.replaceAll(' ', ':')],
    ['with commas, as a spreadsheet saves it', config.replaceAll(' ', ',')],
  ])('%s', async (_, text) => {
    const result = await preset(text);
    expect(result).toMatchObject({
      ok: true,
      preset: {
        configuration: { proposers: [], clients: [3], log: { members: [0, 1, 2], joiners: [], app: 'chat' } },
        clients: [{ node: 3, value: null }],
        ports: [21_000, 21_001, 21_002, 0].map((port, node) => ({ node, port })),
      },
    });
    expect(result).not.toHaveProperty('preset.clients.0.workload');
  });

  test('with any file name, and with overrides', async () => {
    const result = await written(
      config,
      (file) => loadPreset(file, { presetsFolder: folder, overrides: ['f=1', 'app=kv', 'skip-slot=0', 'clients=2'] }),
      'three',
    );
    expect(result).toMatchObject({
      ok: true,
      preset: { configuration: { clients: [3, 4], log: { app: 'kv', skipSlot: 0 } } },
    });
  });
});

const refusals: readonly [what: string, text: string, f: number | null, reason: string][] = [
  [
    'two lines too many for f',
    `${config}localhost 21003\nlocalhost 21004\n`,
    1,
    ':5: the file lists 5 replicas, but with f = 1 it must list exactly 3 (2f+1 replicas survive f failures). ' +
      'Remove replicas, or use f = 2',
  ],
  [
    'too few lines',
    config,
    2,
    ':3: the file lists 3 replicas, but with f = 2 it must list exactly 5 (2f+1 replicas survive f failures). ' +
      'Add replicas, or use f = 1',
  ],
  [
    'an even number of lines',
    `${config}localhost 21003`,
    1,
    ':4: the file lists 4 replicas, but with f = 1 it must list exactly 3 (2f+1 replicas survive f failures). ' +
      'Remove replicas',
  ],
  [
    'an even number of lines, without f',
    `${config}localhost 21003`,
    null,
    ':4: the file lists 4 replicas, but the number must be odd (2f+1 replicas survive f failures). ' +
      'Add or remove a replica',
  ],
  [
    'a port twice',
    config.replace('21002', '21000'),
    1,
    ':3: port 21000 is already used in line 1; choose another port',
  ],
  ['too many replicas', replicaLines(3_001), null, ':64: a file can list at most 63 replicas, and this one has more'],
  ['a port out of range', config.replace('21001', '99999'), 1, ':2: expected a port from 1 to 65535, found "99999"'],
  [
    'a word too many',
    config.replace('21001', '21001 con'),
    1,
    ':2: expected a line such as "localhost 10000", found "localhost 21001 con"',
  ],
  [
    'ids from 1',
    '1 localhost 21000\n2 localhost 21001\n3 localhost 21002',
    1,
    ':3: expected a replica id from 0 to 2, found 3. Correct this id, or leave out all ids',
  ],
  [
    'an id twice',
    '0 localhost 21000\n1 localhost 21001\n1 localhost 21002',
    1,
    ':3: id 1 is already used in line 2; choose another id',
  ],
  [
    'an id in only one line',
    config.replace('localhost 21001', '1 localhost 21001'),
    1,
    ':2: this line has an id, but line 1 has no id. Give an id on every line, or on no line',
  ],
  ['no port', config.replace(' 21001', ''), 1, ':2: expected a line such as "localhost 10000", found "localhost"'],
];

test('a file for --config may have 63 replicas and 64 KiB', async () => {
  const full = replicaLines(63).padEnd(64 * 1024, '#');
  expect(await byHand(full, null)).toMatchObject({ ok: true });
  expect(await byHand(`${full}#`, null)).toEqual({
    ok: false,
    reason: 'config.txt: this file is too large (65537 bytes); the limit is 64 KiB',
  });
});

describe('a mistake is reported in one sentence with its line number', () => {
  test.each(refusals)('%s', async (_, text, f, reason) => {
    const refused = { ok: false, reason: `config.txt${reason}` };
    expect(await byHand(text, f)).toEqual(refused);
    expect(await preset(text, ...(f === null ? [] : [`f=${f}`]))).toEqual(refused);
  });

  test.each([
    '1=127.0.0.1:7001',
    '1:localhost:7001',
    'udp://localhost:7001',
    '"localhost" 7001',
    'port: 7001',
    'n1 127.0.0.1',
  ])('%s, whose form is wrong and not its host', async (line) => {
    const refusal = {
      reason: expect.stringMatching(/^config.txt:1: expected a line such as "localhost 10000", found/),
    };
    expect(await preset(line)).toMatchObject(refusal);
    expect(await byHand(line, 1)).toMatchObject(refusal);
  });

  test('a remote host, which needs a key', async () => {
    const text = config.replace('localhost 21001', 'example.org 21001');
    expect(await preset(text)).toEqual({
      ok: false,
      reason:
        'config.txt:2: all nodes run on this computer, so the host must be localhost or 127.0.0.1, not "example.org"',
    });
    expect(await byHand(text, 1)).toEqual({
      ok: false,
      reason:
        'config.txt:2: replicas on other hosts need a shared secret key: ' +
        'create one with "paxos-tui key FILE" and add --key FILE. Or run all replicas on this host: ' +
        'write localhost or 127.0.0.1 in the config file, not "example.org"',
    });
    const withKey = (hosts: string) =>
      written(hosts, (file) =>
        loadStandaloneCluster(file, { toleratedFailures: 1, app: 'chat', skipSlot: null, allowsRemoteHosts: true }),
      );
    expect(await withKey(text)).toEqual({
      ok: false,
      reason:
        'config.txt:2: the replica in line 1 has the address localhost, which other computers cannot reach. ' +
        'Give every replica the network address of its computer',
    });
    for (const [host, reason] of [
      [
        '127.0.1.1',
        'this replica has the address 127.0.1.1, which other computers cannot reach. ' +
          'Give every replica the network address of its computer',
      ],
      ['fd00::a', 'expected an IPv4 address or a host name, found "fd00::a"; IPv6 is not supported'],
      [
        '0.0.0.0',
        "other computers cannot reach a replica at 0.0.0.0. Write the real address of the replica's computer",
      ],
    ]) {
      const strange = `example.net 1\n${host} 1\nexample.org 1\n`;
      expect(await withKey(strange)).toEqual({ ok: false, reason: `config.txt:2: ${reason}` });
    }
    const hosts = ['example.net', 'example.org', 'example.net'];
    expect(await withKey(text.replaceAll('localhost', 'example.net'))).toMatchObject({ ok: true, cluster: { hosts } });
  });

  test('a file with only comments', async () => {
    const refused = { ok: false, reason: 'config.txt: expected a line such as "localhost 10000", found none' };
    expect(await byHand('# none\n', null)).toEqual(refused);
    expect(await preset('# none\n')).toEqual(refused);
  });

  test('no such file', async () => {
    const result = await loadStandaloneCluster('nowhere/config.txt', {
      toleratedFailures: null,
      app: 'chat',
      skipSlot: null,
    });
    expect(result).toEqual({ ok: false, reason: 'nowhere/config.txt: there is no such file' });
  });
});
