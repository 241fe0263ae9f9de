/**
 * The command line: its help, and wrong usage or input of every command. Each mistake is refused with one sentence and
 * exit code 2.
 */
import { mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { openRecording } from '../../src/recording/open.js';
import { runHere } from './run-here.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, text: string | Buffer): string {
  writeFileSync(path.join(folder, name), text);
  return path.join(folder, name);
}

const replicas = file('replicas.txt', 'localhost 20001\nlocalhost 20002\nlocalhost 20003\n');
const badScenario = file('bad.txt', '# A slip.\ncluster friends=Amy,Ben\n\ndeliver Amy->Ben prepare\n');
const legacyText = file('legacy.txt', Buffer.from('n1\nn\xe9\n', 'latin1'));
const emptyScenario = file('empty.txt', '# Nothing.\n');
const runRecord = '{"node":null,"incarnation":1,"sequence":0,"atMs":0,"kind":"run"}\n';
const recording = file('short.ndjson', runRecord);
const longRecording = file('long.ndjson', runRecord.repeat(20_000));

test.each<readonly [words: string, sentence: string]>([
  ['rnu2 --headless', 'there is no preset named "rnu2"; did you mean run2?'],
  ['./none.yaml --headless', './none.yaml: there is no such file'],
  ['--headless', 'give a preset, such as run2; run "paxos-tui presets" for a list'],
  ['run2 --headles', "unknown option '--headles'; did you mean --headless?"],
  ['run2 run3 --headless', 'too many arguments: expected 1, found 2; see --help'],
  ['run2 a\nb --headless', 'too many arguments: expected 1, found 2; see --help'],
  [
    'run2 --headless --set loss=20',
    '--set loss=20: expected a number from 0 to 1 (such as 0.2) or a percentage (such as 20%), found 20',
  ],
  ['run2 --headless --set los=20%', '--set los=20%: unknown key; did you mean loss?'],
  ['run2 --headless --set acceptors=5', '--set acceptors=5: unknown key; did you mean nodes.acceptors?'],
  ['run2 --headless --set', '--set <key=value>: this option needs a value; see --help'],
  ['run2 --headless --pace quick', '--pace quick: expected one of slow, normal, fast, full; see --help'],
  ['run2 --headless --seed -1', '--seed -1: expected a whole number from 0 to 4294967295; see --help'],
  ['run2 --headless --record ./none/x.ndjson', `--record ./none/x.ndjson: there is no folder ${path.resolve('none')}`],
  ['run2 --headless --record .', '--record needs a file, but "." is a folder, a device, a pipe or a socket'],
  [
    'replicas --headless --set clients=[{}]',
    'the preset "replicas" gives its clients nothing to send, and you can type commands only in the dashboard; ' +
      `to make the first client send "put A 9", use --set 'clients.0.lanes=[[put A 9]]'`,
  ],
  [
    'stress --headless --set clients=0',
    'the preset "stress" has no clients; ' +
      `to add a client that sends "hello", use --set 'clients.0.lanes=[[hello]]'`,
  ],
  [
    'replicas --headless --set clients=[{load:{}}]',
    'the preset "replicas" would never end, because one of its clients sends requests forever; ' +
      "limit the number of operations, for example with --set 'clients=[{load: {operations: 1000}}]'",
  ],
  ['run2 --sim --set seed=3', 'in a simulation, use --seed instead of --set seed'],
  ['--sim --json', 'give a preset, such as run2; run "paxos-tui presets" for a list'],
  ['completion csh', 'shell csh: expected one of bash, zsh, fish; see --help'],
  ['replay --headless', 'missing argument: file; see --help'],
  ['replay none.ndjson --headless', 'none.ndjson: there is no such file'],
  ['chekc none.ndjson', 'there is no command chekc; did you mean check?'],
  ['replay none.ndjson', 'none.ndjson: there is no such file'],
  ['src', 'src: this is a folder, not a preset'],
  ['replay src', 'src: is a folder, not a recording'],
  ['scenario src', 'src: is a folder, not a scenario'],
  ['attach nowhere', '"nowhere" is not an address. A cluster\'s address looks like ws://127.0.0.1:PORT/?view=TOKEN'],
  ...[recording, longRecording].flatMap((name) =>
    ['scenario', 'play'].map(
      (command) =>
        [`${command} ${name}`, `${name}: this is a recording; open it with "paxos-tui replay ${name}"`] as const,
    ),
  ),
  ['sim run2 --seeds 1-50', '--seeds 1-50: expected a range with two dots, such as 1..50; see --help'],
  ['sim run2 --seeds 9..1', '--seeds 9..1: expected a range such as 1..10000, of seeds up to 4294967295; see --help'],
  [
    'sim multicast --set values=100001',
    'the preset "multicast" has 200,002 values, but a simulation allows at most 200,000. Give the clients fewer values',
  ],
  [
    'sim multicast --set values=1000000 --shrink',
    'the preset "multicast" has 2,000,000 values, but a simulation allows at most 200,000. Give the clients fewer values',
  ],
  ['sim run2 --seeds 1..9 --seed 3', 'give --seed or --seeds, not both'],
  ['sim run2 --seeds 1..9 --record x', '--record needs one seed: use --seed instead of --seeds'],
  ['sim run2 --repeat-every 4', '--repeat-every needs --seeds'],
  ['sim run2 --set seed=4', 'in a simulation, use --seed instead of --set seed'],
  [
    'sim run2 --seeds 1..9 --shrink',
    '--shrink shortens a single run: give one seed, as in --seed 7, instead of --seeds',
  ],
  ['sim run2 --shrink --record x', 'give --record or --shrink, not both'],
  ['sim run2 --out x', '--out needs --shrink'],
  ['sim run2 --shrink --out ./none/x', `--out ./none/x: there is no folder ${path.resolve('none')}`],
  ['sim run2 --shard 1/2', '--shard needs --seeds'],
  ['sim run2 --seeds 1..3 --shard 1/4', '--shard 1/4: there are more parts than seeds; use fewer parts or more seeds'],
  ['sim run2 --merge x', '--merge takes only report files; leave out the preset run2'],
  ['sim --merge ./none', './none: there is no such file'],
  ['sim --merge package.json', 'package.json: this is not a report written by "sim --seeds A..B --report FILE"'],
  ['sim rnu2', 'there is no preset named "rnu2"; did you mean run2?'],
  ['sim', 'give a preset, such as run2; run "paxos-tui presets" for a list'],
  ['explore --acceptors 0', '--acceptors 0: expected a whole number from 1 to 7; see --help'],
  ['explore --duplicate some', '--duplicate some: expected a whole number from 0 to 99, or the word "any"; see --help'],
  ['explore --loss --duplicate any', 'leave out --loss: "--duplicate any" already includes the loss of messages'],
  [
    'explore --quirk answers-before-sync',
    '"explore" cannot find the bug "answers-before-sync". The search assumes that disks are never slow ' +
      'and never lose data. To see an example of the bug, run "paxos-tui gallery answers-before-sync"',
  ],
  [
    'explore --quirk forgets-promis',
    'there is no broken version named "forgets-promis"; did you mean forgets-promise?',
  ],
  ['explore --slots 2', '--slots needs --log'],
  [
    'explore --only safe-at --log',
    '"explore" cannot check the property "safe-at" for a replicated log (--log). ' +
      'Give --only one of these properties: agreement, promise-monotone, ' +
      'accept-respects-promise, one-value-per-ballot, learned-means-chosen',
  ],
  ['explore --log --learners 1', 'leave out --learners: in a replicated log, every replica is a learner'],
  [
    'explore --log --loss',
    'leave out --loss. For a replicated log (--log), "explore" always tries lost and duplicated messages',
  ],
  ['explore --log --timers 1', 'leave out --timers: this option does not apply to a replicated log (--log)'],
  [
    'explore --quirk unites-runs',
    '"explore" cannot find the bug "unites-runs". ' +
      'The search does not cover atomic broadcast, where this bug occurs. ' +
      'To see an example of the bug, run "paxos-tui gallery unites-runs"',
  ],
  [
    'explore --quirk executes-again',
    'the bug "executes-again" occurs only in a replicated log; add --log to explore it',
  ],
  ['explore --log --proposers 4', '--proposers 4: expected at most 3 for 5 replicas'],
  [
    'explore --log --quirk forgets-promise',
    'the bug "forgets-promise" occurs only in single-decree Paxos; leave out --log to explore it',
  ],
  [
    'explore --log --quirk joiner-votes',
    '"explore" cannot find the bug "joiner-votes". ' +
      'The search leaves out the part of the protocol that has this bug. ' +
      'To see an example of the bug, run "paxos-tui gallery joiner-votes"',
  ],
  ['explore --out ./none/x', `--out ./none/x: there is no folder ${path.resolve('none')}`],
  [
    'explore run2',
    'run2: expected a protocol file such as ./my-protocol.mjs; to explore the built-in Paxos, leave it out',
  ],
  ['explore --timers 10', '--timers 10: expected a whole number from 0 to 9; see --help'],
  [
    'explore --timers a=1',
    '--timers a=1: expected a whole number from 0 to 9. Only the timers of a protocol file have names',
  ],
  [
    'explore a.mjs --timers a',
    '--timers a: expected a whole number from 0 to 999, alone or after a name, as in election=2',
  ],
  ['play', 'playing by hand needs a terminal; try "paxos-tui play case-1 --print"'],
  ['play --print', '--print needs a scenario; try "paxos-tui play case-1 --print"'],
  ['play case1', 'there is no scenario case1; did you mean case-1?'],
  ['play thing', 'there is no scenario thing; run "paxos-tui scenario" for a list'],
  ['play ./none.txt', './none.txt: there is no such file'],
  ['play src', 'src: is a folder, not a scenario'],
  [`play ${badScenario}`, `${badScenario}:4: no message matches "Amy->Ben prepare"; no message is in flight`],
  [
    `play ${emptyScenario}`,
    `${emptyScenario}: the scenario has no commands; begin it with a line such as "cluster friends=Amy,Ben,Cal"`,
  ],
  ['play case-1 --acceptors 3', 'cannot use --acceptors with a scenario: "case-1" defines its own nodes'],
  [
    'play case-1 --names A,B --proposers 1',
    'cannot use --proposers and --names with a scenario: "case-1" defines its own nodes',
  ],
  ['play --acceptors 0', '--acceptors 0: expected a whole number from 1 to 12; see --help'],
  ['check none.ndjson', 'none.ndjson: there is no such file'],
  [
    'check package.json',
    'package.json is not a recording of a run. To make a recording, use --record, ' +
      'as in "paxos-tui run2 --record run.ndjson"',
  ],
  ['check package.json --json --junit', 'give --json or --junit, not both'],
  ['replica', 'missing --id: say which replica to run; --id 0 is the first replica in the config file'],
  ['replica --id 0', 'missing --config: give the file that lists the replicas, such as config.txt'],
  [`replica --id 3 --config ${replicas}`, `--id 3: ${replicas} lists only replicas 0 to 2`],
  [
    `replica --id 0 --config ${replicas} --f 2`,
    `${replicas}:3: the file lists 3 replicas, but with f = 2 it must list exactly 5 ` +
      '(2f+1 replicas survive f failures). Add replicas, or use f = 1',
  ],
  [
    `replica --replica_id 0 --config_path ${replicas} --msg_loss 101`,
    '--msg_loss 101: expected a percentage from 0 to 100; see --help',
  ],
  [`replica --id zero --config ${replicas}`, '--id zero: expected a whole number, 0 or greater; see --help'],
  ['replica --id 0 --config nowhere.txt', 'nowhere.txt: there is no such file'],
])('paxos-tui %s', async (words, sentence) => {
  expect(await runHere(...words.split(' '))).toEqual({ code: 2, stdout: '', stderr: `paxos-tui: ${sentence}\n` });
});

test.each<readonly [words: string, part: string]>([
  ['client', 'missing --config: give the file that lists the replicas, such as config.txt'],
  ['client --config none.txt', 'none.txt: there is no such file'],
  ['attach --config nowhere.txt', 'nowhere.txt: there is no such file'],
  ['client --config none.txt --timeout 0', 'expected a number of seconds, such as 10 or 0.5'],
  ['client --config none.txt --name a:b', 'expected a name of at most 30 characters, without a colon'],
  ['client --config none.txt --app mail', 'expected one of kv, chat, bank, register'],
  ['grade course --only rain', '--only rain: there is no such test. The tests are run, run-1000, loss'],
  ['grade course --csv /nowhere/grades.csv', '/nowhere/grades.csv: '],
  ['grade', 'nothing to grade: give one folder per submission'],
  ['host --headless --bin ./nothing-here', '--bin ./nothing-here: there is no such file'],
  [
    'host --headless --bin package.json',
    '--bin package.json: the file is not executable; to fix this, run: chmod +x package.json',
  ],
  ['host --headless', 'missing --bin: give the program to run as a node; see paxos-tui host --help'],
  ['host --headless --bin true --nemesis rain', 'expected one or more of partition, kill, pause, separated by commas'],
  ['host --headless --course ./nothing-here', './nothing-here: there is no such folder'],
  ['host --headless --course src', 'src: cannot find client.sh, proposer.sh, acceptor.sh and learner.sh'],
  ['host --headless --course test/guests/fixtures', 'learner.sh; try the subfolder test/guests/fixtures/course'],
  ['host --headless --course course --config biome.json', 'biome.json: expected a line for each role'],
  ['host --headless --course course -w echo', '--workload works only with --bin'],
  ['serve --port 8080', 'open the run with "paxos-tui replay run.ndjson", or make a web page with "paxos-tui export'],
  ['test --headless --bin true --test-count 10001', '--test-count: expected at most 10000 runs'],
  ['test --headless --bin true --concurrency 30000n', 'expected at most 100000 clients in all, found 150000'],
  ['test --headless --bin true --nodes n1,lin-kv', 'those of the services are reserved'],
  [`test --headless --bin true --nodes-file ${legacyText}`, 'line 2: expected UTF-8, found bytes'],
  [`sim --merge ${legacyText}`, 'legacy.txt:2: expected UTF-8, found bytes'],
  ['test --headless --bin true --nodes-file src', 'expected a file with up to 100 names, one on each line'],
  ['host --headless --bin true --values 3', '--values works only with --course'],
])('paxos-tui %s', async (words, part) => {
  const { code, stderr } = await runHere(...words.split(' '));
  expect(stderr).toContain(part);
  expect(code).toBe(2);
});

const loop = path.join(folder, 'loop.mjs');
symlinkSync(loop, loop);

describe.each([
  ['not a directory', './package.json/x/y.mjs'],
  ['too many symbolic links encountered', loop],
  ['name too long', `${'x'.repeat(300)}.mjs`],
])('a path of which the system says "%s"', (reason, odd) => {
  test.each([
    'sim PATH',
    'sim replicas --app PATH',
    'sim run --record PATH',
    'host --headless --bin PATH',
    'host --headless --bin true --cwd PATH',
    'host --headless --course PATH',
    'host --headless --course src --config PATH',
    'grade PATH',
    'grade src --config PATH',
    'grade -w echo PATH',
    'grade --bin PATH',
    'grade --bin node.py PATH',
  ])('is refused by %s', async (words) => {
    const { code, stderr } = await runHere(...words.split(' ').map((word) => (word === 'PATH' ? odd : word)));
    expect(stderr.replace(odd, 'PATH')).toMatch(
      new RegExp(`^paxos-tui: (--\\w+ )?PATH: (${reason}|cannot be read \\(${reason}\\))\n$`),
    );
    expect(code).toBe(2);
  });

  test('is refused as a recording for the dashboard', async () => {
    expect(await openRecording(odd)).toMatchObject({ ok: false, reason: expect.stringContaining(reason) });
  });
});

test('an invalid preset file is refused with the line numbers of its mistakes', async () => {
  const file = path.join(folder, 'mine.yaml');
  writeFileSync(file, 'title: x\nteaches: y\nnodes: { proposers: 1, acceptors: none, learners: 1 }\n');
  const { code, stderr } = await runHere(file, '--headless');
  expect(code).toBe(2);
  const mistakes = [
    '3: nodes.acceptors: expected a whole number from 1 to 64, found "none"',
    '1: clients is missing; expected a list with one entry for each client, such as [{value: 55}]',
  ];
  expect(stderr).toBe(mistakes.map((mistake) => `paxos-tui: ${file}:${mistake}\n`).join(''));
});

test('presets prints one line per preset', async () => {
  const { code, stdout } = await runHere('presets');
  expect(code).toBe(0);
  const names = stdout
    .trimEnd()
    .split('\n')
    .map((line) => line.split(' ')[0]);
  expect(names.slice(0, 7)).toEqual(['run', 'run2', 'run3', 'duel', 'minority', 'crash-phase-1', 'replicas']);
});

test('presets --json prints one object per preset', async () => {
  const { stdout } = await runHere('presets', '--json');
  const presets = stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(presets[0]).toEqual({
    name: 'run',
    title: expect.any(String),
    teaches: expect.any(String),
    family: 'decrees',
  });
  expect(presets.length).toBeGreaterThan(20);
});

test('--help of each command lists its exit codes within 80 columns; no option shows an empty default', async () => {
  expect((await runHere('help', 'all')).stdout).not.toContain('[]');
  const commands = [
    'sim',
    'scenario',
    'check',
    'gallery',
    'play',
    'why',
    'export',
    'explore',
    'replica',
    'host',
    'node',
  ];
  for (const command of commands) {
    const { stdout } = await runHere(command, '--help');
    expect(stdout).toMatch(/^Exit codes:\n {2}0 /m);
    expect(stdout.split('\n').filter((line) => line.length > 80)).toEqual([]);
  }
});

test('--version prints a version number, and --help names the main commands and options', async () => {
  expect(await runHere('--version')).toMatchObject({ code: 0, stdout: expect.stringMatching(/^\d+\.\d+\.\d+\n$/) });
  const { code, stdout } = await runHere('--help');
  expect(code).toBe(0);
  for (const word of ['presets', 'replay', 'attach', '--headless', '--json', '--set', '--record']) {
    expect(stdout).toContain(word);
  }
});

test('no preset is named like a command, which would be run in its place', async () => {
  const { stdout } = await runHere('help', 'all');
  const commands = [...stdout.matchAll(/^Usage: paxos-tui ([a-z][\w-]*)/gm)].map(([, name]) => name);
  expect(commands).toContain('replay');
  const presets = readdirSync('presets').map((file) => path.basename(file, '.yaml'));
  expect(presets.filter((preset) => commands.includes(preset))).toEqual([]);
});

test('a value of a broadcast is measured in bytes, and its refusal shows it as typed', async () => {
  const { code, stderr } = await runHere('sim', 'multicast', '--set', `clients.0.values=[${'é'.repeat(7_951)}]`);
  expect([code, stderr.slice(-200)]).toEqual([2, expect.stringContaining('at most 15900 bytes, found "ééé')]);
});

test.each([
  ['run3', 'nodes.acceptors="3"', true],
  ['multicast', 'clients=[{values: "3"}]', true],
  ['run3', 'faults=[{at: 1s, restart: a1, wipe: "true"}]', true],
  ['run3', 'nodes.acceptors="three"', false],
  ['run3', 'faults=[{at: "1", kill: a1}]', false],
])('the refusal of %s --set %s blames the quotes: %s', async (preset, setting, isBlamed) => {
  const { code, stderr } = await runHere('sim', preset, '--set', setting);
  expect([code, stderr.includes('Write it without the quotes')]).toEqual([2, isBlamed]);
});

test('sample input that replaces a setting of the user says so, and gives no other reason', async () => {
  const { stderr } = await runHere('sim', 'multicast', '--set', 'values=0', '--set', 'clients=[{}]');
  expect(stderr).toMatch(/^paxos-tui: --set values=0 gives the clients nothing to send, .* values=100\. .*\n$/);
});

describe('an option that was pasted with a typographic dash', () => {
  const noticesOf = async (words: string) =>
    (await runHere(...words.split(' '))).stderr.split('\n').filter((line) => line.includes('typographic'));

  test.each([
    ['host --headless', '–-nemesis', '--nemesis'],
    ['host --headless', '–nemesis', '--nemesis'],
    ['host --headless', '—nemesis=partition', '--nemesis'],
    ['test --headless', '—-seed=1', '--seed'],
    ['host --headless', '–help', '--help'],
    ['hunt', '–-bin', '--bin'],
    ['hunt', '––faults', '--faults'],
    ['grade --only rain', '–w', '-w'],
  ])('is named by %s: %s', async (words, word, flag) => {
    expect(await noticesOf(`${words} ${word}`)).toEqual([
      `paxos-tui: "${word}" begins with a typographic dash, so it is not an option; did you mean ${flag}?`,
    ]);
  });

  test.each(['host --headless -- –-nemesis', 'host --headless –-verbose –', 'hunt –-nemesis', 'hunt a–-faults'])(
    'is not found in %s',
    async (words) => expect(await noticesOf(words)).toEqual([]),
  );

  test('stays an argument', async () => {
    expect((await runHere('grade', '-w', 'echo', '–-csv')).stderr).toMatch(/did you mean --csv\?\n.*–-csv/);
  });
});
