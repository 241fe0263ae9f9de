/** The help, the completion of command lines, and the answers to the command lines of other systems. */
import { describe, expect, test } from 'vitest';
import { loadPreset } from '../../src/preset/load.js';
import { runHere } from './run-here.js';

const linesOf = async (...words: readonly string[]) => (await runHere(...words)).stdout.split('\n').slice(0, -1);

describe('the help', () => {
  test('leaves a row for the prompt in a terminal of 80x24, and names the main presets and every command', async () => {
    const lines = await linesOf('--help');
    expect(lines.length).toBeLessThanOrEqual(23);
    expect(lines.filter(({ length }) => length > 80)).toEqual([]);
    const commands = (await linesOf('help', 'all')).flatMap(
      (line) => /^Usage: paxos-tui ([\w-]+)/.exec(line)?.[1] ?? [],
    );
    expect(commands).toEqual(expect.arrayContaining(['tour', 'replay', 'completion']));
    const words = lines.flatMap((line) => line.split(/[ ,]+/));
    expect(words).toEqual(expect.arrayContaining([...commands, 'run', 'run2', 'run3', 'multicast', 'replicas']));
    expect(await linesOf('help')).toEqual(lines);
  });

  test("`help all` has the options of a run, the exit codes, and each command's page", async () => {
    const { stdout } = await runHere('help', 'all');
    expect(stdout).toMatch(/--netem[\s\S]*^Exit codes:\n {2}0 /m);
    const page = (await runHere('sim', '--help')).stdout;
    expect(stdout).toContain(page);
    expect((await runHere('help', 'sim')).stdout).toBe(page);
  });

  test.each(['grade', 'hunt'])('of %s shows --seed, which its report tells the user to give', async (command) => {
    expect(await linesOf('help', command)).toContainEqual(expect.stringMatching(/^ {2}--seed <number> /));
  });

  test('refuses an unknown command', async () => {
    expect(await runHere('help', 'chekc')).toMatchObject({ code: 2, stderr: expect.stringContaining('check?') });
  });
});

test.each<readonly [line: string, offers: readonly string[]]>([
  ['ru', ['run', 'run2', 'run3']],
  ['run.', [':files']],
  ['examples/r', ['examples/raft.mjs', ':files']],
  ['repl', ['replicas', 'replay', 'replica']],
  ['--pace fast tou', ['tour']],
  ['run2 --pa', ['--pace', '--paused']],
  ['run2 --pace f', ['fast', 'full']],
  ['run2 --pace=f', ['--pace=fast', '--pace=full']],
  ['run2 --seed ', []],
  ['run2 --record ', [':files']],
  ['sim --seed 3 due', ['duel', ':files']],
  ['sim run2 --shr', ['--shrink']],
  ['sim run2 --quirk forgets-pro', ['forgets-promise']],
  ['play case-', ['case-1', 'case-2', 'case-3', ':files']],
  ['scenario case-1 case-2', ['case-2', ':files']],
  ['export run.ndjson --as s', ['svg', 'shiviz']],
  ['replica --replica_', []],
  ['lecture du', ['duel', ':files']],
  ['tour ball', ['ballot']],
  ['help al', ['all']],
  ['completion ', ['bash', 'zsh', 'fish']],
])('Tab after "%s"', async (line, offers) => {
  expect((await linesOf('__complete', ...line.split(' '))).map((each) => each.split('\t')[0])).toEqual(offers);
});

describe("another system's command line", () => {
  test.each<readonly [typed: readonly string[], ours: string]>([
    [['run.sh', 'fake-paxos', '100'], 'host --course fake-paxos --values 100'],
    [['./run_2acceptor.sh', 'mine', '10'], 'host --course mine --values 10 --acceptors 2'],
    [['run_loss.sh', '--headless'], 'multicast-loss'],
    [['check_all.sh', '--headless'], 'check --course learn1 learn2 --proposed prop1 prop2'],
    [['./run2.sh', '--headless'], 'run2'],
    [['--f', '1'], 'multiple-clients-multiple-requests --set f=1'],
    [['--skip_slot'], 'multiple-clients-multiple-requests --set skip-slot=0'],
    [['replicas', '--msg_loss=5', '--headless'], 'replicas --set loss=5% --headless'],
    [['driver.py', '--f', '1', '--config_path', 'c.txt', '--skip_slot', '-1'], 'c.txt --set f=1'],
    [['sim', '6'], 'sim simulation --seed 6'],
    [['multicast-loss', '50', '--headless'], 'multicast-loss --set values=50 --headless'],
    [['multi_paxos', '--headless'], 'sim simulation'],
    [['sim', 'multi_paxos', '6'], 'sim simulation --seed 6'],
    [['sim', 'simulation', '6'], 'sim simulation --seed 6'],
    [['manual_server.py', '--headless'], 'replica --id 0 --config config.txt'],
    [['./learner.sh', '2', 'my.conf'], 'course learner 2 my.conf'],
    [['STRESS TEST 0', '--headless'], 'stress'],
    [['STRESS', 'TEST', '0'], 'stress'],
  ])('%j is answered with ours', async (typed, ours) => {
    const { code, stderr } = await runHere(...typed);
    expect([code, stderr.split('run: paxos-tui ')[1]]).toEqual([2, `${ours}\n`]);
  });

  test('the suggested line runs as it is printed', async () => {
    const [, ours = ''] = (await runHere('sim', 'multicast', '3')).stderr.trim().split('run: paxos-tui ');
    expect(await runHere(...ours.split(' '))).toMatchObject({ code: 0, stdout: expect.stringContaining('6 values') });
  });

  test('run2.sh is the preset run2 where there is no such file', async () => {
    const load = (name: string) => loadPreset(name, { presetsFolder: 'presets', overrides: [], seed: 1 });
    expect(await load('run2.sh')).toEqual(await load('run2'));
    expect(await load('run4.sh')).toMatchObject({ ok: false });
    expect(await load('./run2.sh')).toMatchObject({ reason: expect.stringMatching(/no such preset or file.* run2$/) });
  });
});

test('ask says that it has no answer, or which words it does not know', async () => {
  expect(await runHere('ask', '--headless', 'how do I cook pasta')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('there is no answer to "how do I cook pasta"'),
  });
  expect(await runHere('ask', '--headless', 'what colour is the leader')).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('words that no entry has: "colour"'),
  });
});

test('ask repeats only the beginning of a long question, and refuses one beyond its limit', async () => {
  const unknown = Array.from({ length: 1_000 }, (_, index) => `zqxü${index}`).join(' ');
  expect((await runHere('ask', '--headless', unknown)).stderr).toMatch(/no answer to "zqxü0 .{54}\.\.\."/);
  expect((await runHere('ask', '--headless', `quorum ${unknown}`)).stderr).toMatch(/"zqxü2" and 997 more\n$/);
  expect((await runHere('ask', '--headless', `quorum ${'𝑥'.repeat(9_993)}`)).code).toBe(0);
  expect(await runHere('ask', `quorum ${'𝑥'.repeat(9_994)}`)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('at most 10,000 characters, found 10,001'),
  });
});

test('ask prints three results in full and five titles, but a number only its question', async () => {
  const { stdout } = await runHere('ask', '--headless', 'why do we need the prepare phase');
  expect(stdout).toMatch(/^Search results.*\n\n41\. Why are there two phases/);
  expect(stdout.match(/\n\n\S.*\n {2}[A-Z]/g)).toHaveLength(3);
  expect(stdout).toMatch(/More results.*(\n +\d+ {2}.*){5}\n\n.*docs\/change-a-rule\.md/);
  expect((await runHere('ask', '--headless', '41')).stdout).toMatch(/^41\. .*(\n {2}.*)+\n$/);
});

test('ask prints a scenario if no question or term fits better', async () => {
  const { stdout } = await runHere('ask', '--headless', 'are parts of two snapshots combined');
  expect(stdout).toContain('paxos-tui play parts-of-two-snapshots-are-never-combined');
});
