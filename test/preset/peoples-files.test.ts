/** Loading users' run.sh and hosts.txt files. The scripts are parsed and never executed. */
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loadPreset } from '../../src/preset/load.js';
import { repeatTest } from '../repeats.js';

/** A valid script. The line numbers in the expected errors below refer to it. */
const script = `#!/bin/bash
# one of each
pkill -f python

echo "PROPOSERS 1" > hosts.txt
echo "ACCEPTORS 1" >> hosts.txt
echo "LEARNERS 1" >> hosts.txt
echo "localhost 10000 con" >> hosts.txt
echo "localhost 10001 con" >> hosts.txt
echo "localhost 10002 con" >> hosts.txt
echo "localhost 10003 cli" >> hosts.txt

python3 condriver.py 0 &
python3 condriver.py 1 &
python3 condriver.py 2 &
python3 clidriver.py 3 210 0 &
`;

/** The hosts.txt that the script above writes. */
const hosts = `PROPOSERS 1
ACCEPTORS 1
LEARNERS 1
localhost 10000 con
localhost 10001 con
localhost 10002 con
localhost 10003 cli
`;

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'paxos-tui-test-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function load(name: string, text: string, ...overrides: string[]) {
  const file = path.join(folder, name);
  await writeFile(file, text);
  const result = await loadPreset(file, { presetsFolder: folder, overrides });
  await rm(file);
  return result.ok
    ? result
    : { ok: false, reason: result.reason.replaceAll(`\n${folder}/`, '\n').replace(`${folder}/`, '') };
}

const expected = {
  ok: true,
  preset: {
    configuration: { proposers: [0], acceptors: [1], learners: [2], clients: [3] },
    clients: [{ node: 3, value: '210', proposerIndex: 0, afterMs: 0 }],
    ports: [10_000, 10_001, 10_002, 10_003].map((port, node) => ({ node, port })),
    expect: { outcome: 'decided', withinMs: 10_000 },
  },
};

const launches = script.slice(script.indexOf('python3'));
const echoes = script.slice(0, script.indexOf('python3'));
const sameCluster: readonly [what: string, name: string, text: string][] = [
  ['as it is', 'run.sh', script],
  ['recognised by its content', 'start', script],
  ['with carriage returns', 'run.sh', script.replaceAll('\n', '\r\n')],
  ['without a last newline', 'run.sh', script.trimEnd()],
  ['with single quotes', 'run.sh', script.replaceAll('"', "'")],
  ['without quotes', 'run.sh', script.replaceAll('"', '')],
  ['started in another order', 'run.sh', echoes + launches.trim().split('\n').toReversed().join('\n')],
  ['started before the hosts are written', 'run.sh', launches + echoes],
  ['with 127.0.0.1', 'run.sh', script.replaceAll('localhost', '127.0.0.1')],
  ['with a quoted value and a comment', 'run.sh', script.replace('210 0 &', '"210" 0 & # the client')],
  ['with a hosts.txt that is overwritten', 'run.sh', `echo "PROPOSERS 9" > hosts.txt\n${script}`],
  ['without blanks around >', 'run.sh', script.replaceAll(' >> ', '>>').replace(' > ', '>')],
  [
    'with roles in small letters',
    'run.sh',
    script.replace(/PROPOSERS|ACCEPTORS|LEARNERS/g, (role) => role.toLowerCase()),
  ],
  [
    'with lines that change nothing here',
    'run.sh',
    `set -euo pipefail\ncd "$(dirname "$0")" || exit 1\nrm -f hosts.txt *.log\n${script}\nsleep 0.1; wait\nexit 0\nls`,
  ],
  ['with output that goes to files', 'run.sh', script.replaceAll(' &\n', ' > "node.log" 2>&1 &\n')],
  ['with output that goes through a pipe', 'run.sh', script.replaceAll(' &\n', ' 2>/dev/null | tee -a all.log &\n')],
  ['with options of Python', 'run.sh', script.replaceAll('python3 ', 'nohup /usr/bin/python3.11 -u ./')],
  ['with a variable of its own', 'run.sh', `PY="python3 "\nV=\${1:-210}\n${script.replace('210', '"$V"')}`],
  [
    'with the extra arguments of older scripts',
    'run.sh',
    script.replace(/(condriver.py [01])/g, '$1 false').replace('condriver.py 2', 'condriver.py 2 true'),
  ],
  ['with a client that names no proposer', 'run.sh', script.replace('210 0 &', '210')],
  ['with a here-document', 'run.sh', `cat > hosts.txt <<EOF\n${hosts}EOF\n${launches}`],
  ['with a here-document through tee', 'run.sh', `tee hosts.txt <<-'END' >/dev/null\n\t${hosts}\tEND\n${launches}`],
  [
    'with all hosts in one command',
    'run.sh',
    `printf '%s\\n' ${hosts.trim().replace(/.+/g, "'$&'").replaceAll('\n', ' ')} > hosts.txt\n${launches}`,
  ],
  [
    'with loops over numbers',
    'run.sh',
    `echo -e "PROPOSERS 1\\nACCEPTORS 1\\nLEARNERS 1" > hosts.txt
for i in 0 1 2; do echo "localhost $((10000 + i)) con" >> hosts.txt; done
echo "localhost 10003 cli" >> hosts.txt
for i in {0..1}
do
  python3 condriver.py $i > node$i.log 2>&1 &
done
for ((i = 2; i < 3; i++)); do python3 condriver.py "\${i}" & done
for i in $(seq 3 3); do python3 clidriver.py $i $((i * 70)) 0 & done
`,
  ],
];

describe('a run script is started as the same cluster', () => {
  repeatTest(sameCluster)('%s', async (_, name, text) => {
    expect(await load(name, text)).toMatchObject(expected);
  });

  test('a value may have blanks, and a desired proposer may be beyond the list', async () => {
    const result = await load('run.sh', script.replace('210 0', "'two words' 45"));
    expect(result).toMatchObject({ preset: { clients: [{ value: 'two words', proposerIndex: 45 }] } });
  });

  test('--set works as it does for a preset', async () => {
    const result = await load('run.sh', script, 'loss=20%', 'storage=memory');
    expect(result).toMatchObject({ preset: { storage: 'memory', rules: [{ lossRatio: 0.2 }] } });
    expect(await load('run.sh', script, 'loss=20')).toEqual({
      ok: false,
      reason: '--set loss=20: expected a number from 0 to 1 (such as 0.2) or a percentage (such as 20%), found 20',
    });
  });

  test('no command of the script is executed', async () => {
    expect(await load('run.sh', `touch ${folder}/ran\nX=$(touch ${folder}/too)\n${script}`)).toMatchObject(expected);
    expect(await readdir(folder)).toEqual([]);
  });
});

test('each line that is not followed gets one warning, and the cluster starts', async () => {
  const file = path.join(folder, 'run.sh');
  await writeFile(file, `ssh node0 ls\n${script}for i in 1 2 3; do ./report $i; done\n`);
  const warnings: string[] = [];
  const result = await loadPreset(file, { presetsFolder: folder, overrides: [], warn: (text) => warnings.push(text) });
  await rm(file);
  expect(result).toMatchObject(expected);
  expect(result.ok && result.preset.teaches).toContain('does not follow 2 lines of your script. Line 1: ');
  expect(warnings).toEqual([
    `${file}:1: paxos-tui runs no programs, so it passes over "ssh node0 ls"\n` +
      `${file}:18: paxos-tui runs no programs, so it passes over "./report 1"`,
  ]);
});

test('delays and kills become those of the preset, and lengthen its time limit', async () => {
  const text = script.replace('python3 clidriver', 'P=$!; sleep 5\n$&').concat('sleep 1.5; kill $P\n');
  expect(await load('run.sh', text)).toMatchObject({
    preset: {
      clients: [{ afterMs: 5_000 }],
      events: [{ atMs: 6_500, action: { type: 'kill', node: 2 } }],
      expect: { withinMs: 16_500 },
    },
  });
});

const unknownArguments = 'only running the script would give the arguments in this line; write them as plain words';
const expectedClient = 'expected "clidriver.py ID VALUE PROPOSER", found';
const scriptRefusals: readonly [what: string, from: string, to: string, reason: string][] = [
  ['a substitution', '210 0', '$(id) 0', `:16: ${unknownArguments}`],
  ['a variable of the system', '210 0', '"$HOME" 0', `:16: ${unknownArguments}`],
  ['a quote that stays open', '210 0', '"210 0', ':16: the closing " is missing'],
  [
    'a loop that stays open',
    'pkill -f python',
    'for i in 1 2; do',
    ':3: the "done" that belongs to this line is missing',
  ],
  ['a stray word', 'pkill -f python', 'fi', ':3: expected a command, found "fi"'],
  [
    'an unknown line of hosts.txt',
    'ACCEPTORS 1',
    'ACCEPTORS $RANDOM',
    ':6: only running the script would tell what this line writes to hosts.txt',
  ],
  [
    'too many commands',
    'pkill -f python',
    'true;'.repeat(20_001),
    ':3: a script may run at most 20000 commands, and this line would be one more',
  ],
  [
    'a loop without an end',
    'pkill -f python',
    'while :; do ((i++)); done',
    ':3: a script may run at most 20000 commands, and this line would be one more',
  ],
  [
    'a range too long',
    'pkill -f python',
    'echo {1..999}{1..999}',
    ':3: this line has more than the limit of 20000 words',
  ],
  ['a function that calls itself', 'pkill -f python', 'f() { f; }; f', ':3: a script may be nested at most 100 deep'],
  ['deep nesting', 'pkill -f python', 'echo $('.repeat(9_000), ':3: a script may be nested at most 100 deep'],
  [
    'a file that doubles many times',
    'pkill -f python',
    'echo x > a; for i in {1..99}; do cat a a > b; mv b a; done',
    ':3: a script may print at most 16 MiB',
  ],
  [
    'a client that is too late',
    'python3 clidriver.py',
    'sleep 2h; python3 clidriver.py',
    ':16: clients[0].after: expected a duration of at most an hour, found "7200000ms"',
  ],
  [
    'a variable that doubles in length many times',
    'python3 clidriver.py 3 210 0',
    `a=xxxxxxxxxx\n${'a=$a$a\n'.repeat(40)}python3 clidriver.py 3 $a 0`,
    ':26: a word in this line is longer than the limit of 10000 characters',
  ],
  [
    'a no-break space',
    '3 210',
    '3\u00a0210',
    ':16: this line has a no-break space, which only looks like a normal space. Retype the spaces in this line',
  ],
  [
    'a line that is not followed, and its consequence',
    'python3 condriver.py 1 &',
    '[[ 1 < 0 ]] || python3 condriver.py 1 &',
    ':14: "[[ 1 < 0 ]]" is outside the subset of bash that paxos-tui follows, so the run may differ; ' +
      'see docs/cluster-files.md\nrun.sh: as paxos-tui reads it, the script never starts process 1; ' +
      'rewrite the lines above so that they start each process directly, as in: python3 condriver.py 1 &',
  ],
  [
    'a client in a window of its own',
    'python3 clidriver.py 3 210 0 &',
    'xterm -e python3 clidriver.py 3 210 0 &',
    ':16: paxos-tui runs no programs, so it passes over "xterm -e python3 clidriver.py 3 210 0"\n' +
      'run.sh: as paxos-tui reads it, the script never starts process 3; ' +
      'rewrite the lines above so that they start each process directly, as in: python3 clidriver.py 3 42 0 &',
  ],
  ['a client without a value', '210 0', '', `:16: ${expectedClient} "clidriver.py 3"`],
  ['an id that is no number', '3 210', 'x 210', `:16: ${expectedClient} "clidriver.py x 210 0"`],
  ['two equal ids', 'condriver.py 2', 'condriver.py 1', ':15: process 1 was already started on line 14'],
  [
    'an id that is not there',
    'clidriver.py 3',
    'clidriver.py 4',
    ':16: this line starts process 4, but hosts.txt lists only processes 0 to 3',
  ],
  [
    'a client that is not started',
    'python3 clidriver.py 3 210 0 &\n',
    '',
    ':11: client 3 is listed in hosts.txt, but the script never starts it',
  ],
  [
    'a node that is not started',
    'python3 condriver.py 1 &\n',
    '',
    ':9: node 1 is listed in hosts.txt, but the script never starts it',
  ],
  [
    'a client as a node',
    'clidriver.py 3 210 0',
    'condriver.py 3',
    ':16: this line starts process 3 with condriver.py, but line 11 of the script lists the process as a client. ' +
      'Use clidriver.py instead',
  ],
  [
    'a node as a client',
    'condriver.py 2',
    'clidriver.py 2 7 0',
    ':15: this line starts process 2 with clidriver.py, but line 10 of the script lists the process as a node. ' +
      'Use condriver.py instead',
  ],
  [
    'a bad line of hosts',
    'localhost 10001 con',
    'localhost con',
    ':9: expected a host, a port, and then "con" for a consensus node or "cli" for a client, ' +
      'found "localhost con". A valid line is "localhost 10000 con"',
  ],
  [
    'counts that do not add up',
    'ACCEPTORS 1',
    'ACCEPTORS 3',
    ':10: the counts PROPOSERS, ACCEPTORS and LEARNERS add up to 5, ' +
      'but the file lists 3 nodes for these roles. Write one line for each node, such as "localhost 10000 con"',
  ],
  [
    'a hosts.txt that is overwritten halfway',
    'LEARNERS 1" >>',
    'LEARNERS 1" >',
    ':8: expected the number of proposers, as in "PROPOSERS 3", found "localhost 10000 con"',
  ],
];

describe('an invalid run script is refused with the line number', () => {
  test.each(scriptRefusals)('%s', { tags: 'slow' }, async (_, from, to, reason) => {
    const text = script.replace(from, () => to);
    expect(text).not.toBe(script);
    expect(await load('run.sh', text)).toEqual({ ok: false, reason: `run.sh${reason}` });
  });

  test('no hosts at all', async () => {
    const reason =
      'run.sh: the script does not write hosts.txt, the file that lists the nodes. ' +
      'Add lines such as: echo "PROPOSERS 1" > hosts.txt';
    expect(await load('run.sh', launches)).toEqual({ ok: false, reason });
    expect(await load('run.sh', '')).toEqual({ ok: false, reason: 'run.sh: is empty' });
  });
});

test.each([
  ['run.sh', '# No hosts.txt.\nfor n in 1 2 3; do python3 src/main.py -r acceptor -p $n & done\n'],
  ['start', '#!/bin/sh\ncd src; python main.py -p "$2" --role "$1"\n'],
  ['config.json', JSON.stringify({ n: '3', clients: {}, proposers: {}, acceptors: {}, learners: {} }, null, 2)],
])("%s of the course's 2025 edition gets one sentence with both ways to go on", async (file, text) => {
  const reason = expect.stringMatching(/^.*"paxos-tui host --course FOLDER".*"paxos-tui multicast"$/);
  expect(await load(file, text)).toEqual({ ok: false, reason });
});

describe('hosts.txt gives the nodes, and its clients wait for a value', () => {
  test.each([
    ['hosts.txt', hosts],
    ['hosts', hosts],
    ['hosts.txt', hosts.replaceAll('\n', '\r\n')],
    ['hosts.txt', `\n${hosts.trimEnd().replaceAll('\n', '\n\n')}`],
    ['hosts.txt', hosts.replace(/^(.*)\n(.*)\n/, '$2\n$1\n')],
    ['hosts.txt', hosts.toLowerCase()],
    ['hosts', hosts.toLowerCase()],
    ['hosts.txt', `# mine\n${hosts.replace('10001 con', '10001 con # the second')}`],
  ])('%s, variant %#', async (name, text) => {
    const clients = [{ node: 3, value: null, proposerIndex: 0, afterMs: 0 }];
    expect(await load(name, text)).toMatchObject({ ...expected, preset: { ...expected.preset, clients } });
  });

  test('a value can be set', async () => {
    expect(await load('hosts.txt', hosts, 'clients[0].value=55')).toMatchObject({
      preset: { clients: [{ value: '55' }] },
    });
  });
});

const processLines = (count: number, kind: string, firstPort = 20_000): string =>
  Array.from({ length: count }, (_, index) => `localhost ${firstPort + index} ${kind}\n`).join('');

test('a hosts file may have 64 nodes of each role', async () => {
  const text = `PROPOSERS 64\nACCEPTORS 64\nLEARNERS 64\n${processLines(192, 'con')}${processLines(64, 'cli', 30_000)}`;
  expect(await load('hosts.txt', text)).toMatchObject({ ok: true, preset: { ports: { length: 256 } } });
});

const hostsRefusals: readonly [what: string, from: string, to: string, reason: string][] = [
  [
    'another machine',
    'localhost 10001',
    '10.0.0.7 10001',
    ':5: all nodes run on this computer, so the host must be localhost or 127.0.0.1, not "10.0.0.7"',
  ],
  ['a port twice', '10002', '10000', ':6: port 10000 is already used in line 4; choose another port'],
  ['a port too high', '10002', '70000', ':6: expected a port from 1 to 65535, found "70000"'],
  ['port 0', '10002', '0', ':6: expected a port from 1 to 65535, found "0"'],
  ['a port that is no number', '10002', '1e4', ':6: expected a port from 1 to 65535, found "1e4"'],
  [
    'another kind',
    '10003 cli',
    '10003 srv',
    ':7: expected a host, a port, and then "con" for a consensus node or "cli" for a client, ' +
      'found "localhost 10003 srv". A valid line is "localhost 10000 con"',
  ],
  [
    'a node after a client',
    '10000 con',
    '10000 cli',
    ':5: this line lists a proposer, acceptor or learner after a client. ' +
      'Move the clients (the lines that end in "cli") to the end of the list',
  ],
  [
    'one node too few',
    'localhost 10002 con\n',
    '',
    ':5: the counts PROPOSERS, ACCEPTORS and LEARNERS add up to 3, ' +
      'but the file lists 2 nodes for these roles. Write one line for each node, such as "localhost 10000 con"',
  ],
  [
    'one node too many',
    'localhost 10003 cli',
    'localhost 10003 con',
    ':7: the counts PROPOSERS, ACCEPTORS and LEARNERS add up to 3, ' +
      'but the file lists 4 nodes for these roles. Write one line for each node, such as "localhost 10000 con"',
  ],
  ['no acceptors', 'ACCEPTORS 1', 'ACCEPTORS 0', ':2: the number of ACCEPTORS must be at least 1, found 0'],
  ['too many acceptors', 'ACCEPTORS 1', 'ACCEPTORS 65', ':2: the number of ACCEPTORS can be at most 64, found 65'],
  [
    'too many clients',
    'localhost 10003 cli',
    processLines(40_000, 'cli'),
    ':71: a file can list at most 64 clients, and this one has more',
  ],
  [
    'too many nodes',
    'localhost 10003 cli',
    processLines(40_000, 'con'),
    ':196: a file can list at most 64 nodes for each role, and this one has more',
  ],
  [
    'a count twice',
    'ACCEPTORS 1',
    'PROPOSERS 1',
    ':2: expected the number of acceptors, as in "ACCEPTORS 3", found a second PROPOSERS line',
  ],
  [
    'a count that is no number',
    'LEARNERS 1',
    'LEARNERS one',
    ':3: expected the number of learners, as in "LEARNERS 3", found "LEARNERS one"',
  ],
  [
    'a negative count',
    'LEARNERS 1',
    'LEARNERS -1',
    ':3: expected the number of learners, as in "LEARNERS 3", found "LEARNERS -1"',
  ],
];

describe('an invalid hosts file is refused with the line number', () => {
  test.each(hostsRefusals)('%s', async (_, from, to, reason) => {
    const text = hosts.replace(from, to);
    expect(text).not.toBe(hosts);
    expect(await load('hosts.txt', text)).toEqual({ ok: false, reason: `hosts.txt${reason}` });
  });

  test('several mistakes are reported at once', async () => {
    const text = hosts.replace('ACCEPTORS 1', 'ACCEPTORS one').replace('10001', 'port').replace('cli', 'client');
    const lines = [
      'hosts.txt:2: expected the number of acceptors, as in "ACCEPTORS 3", found "ACCEPTORS one"',
      'hosts.txt:5: expected a port from 1 to 65535, found "port"',
      'hosts.txt:7: expected a host, a port, and then "con" for a consensus node or "cli" for a client, ' +
        'found "localhost 10003 client". A valid line is "localhost 10000 con"',
    ];
    expect(await load('hosts.txt', text)).toEqual({ ok: false, reason: lines.join('\n') });
  });

  test('an empty file', async () => {
    expect(await load('hosts.txt', '\n')).toEqual({
      ok: false,
      reason: 'hosts.txt: is empty',
    });
  });
});

const conf = ['clients', 'proposers', 'acceptors', 'learners']
  .map((role, at) => `${role} 239.0.0.1 500${at}\n`)
  .join('');

test.each([
  ['paxos.conf:5: "timeout" is ignored', 'paxos.conf', conf, `${conf}timeout 0.1`],
  ['paxos.conf:1: the unknown setting "timout"', 'paxos.conf', conf, `timout 0.1\n${conf}`],
  ['run.sh:14: "true" or "false"', 'run.sh', script, script.replace(/condriver.py [12]/g, '$& true')],
])('a setting without an effect gets one warning, and changes nothing: %s', async (warning, name, plain, text) => {
  const file = path.join(folder, name);
  const read = async (content: string) => {
    await writeFile(file, content);
    const warnings: string[] = [];
    const warn = (sentences: string): void => void warnings.push(...sentences.split('\n'));
    return { loaded: await loadPreset(file, { presetsFolder: 'presets', overrides: [], seed: 1, warn }), warnings };
  };
  const { loaded, warnings } = await read(plain);
  expect([loaded.ok, warnings]).toEqual([true, []]);
  expect(await read(text)).toEqual({ loaded, warnings: [expect.stringContaining(warning)] });
});
