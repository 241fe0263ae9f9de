/**
 * `paxos-tui sim`: a single seed is printed in full and is reproducible byte for byte. Many seeds run on all processor
 * cores until the first one fails.
 */
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { openInShell, openProgram } from '../terminal/terminal.js';
import { mainPath, recordsOf, run, start } from './program.js';
import { runHere } from './run-here.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Writes a preset with thirty clients that each send `times` operations. Returns its path. */
function operationsOf(times: number): string {
  const file = path.join(folder, `times${times}.yaml`);
  const clients = `clients: [{ count: 30, times: ${times}, lanes: [[put a 1]] }]`;
  writeFileSync(file, `title: T\nteaches: t.\nf: 1\n${clients}\nexpect: { within: 10m }\n`);
  return file;
}

describe('one seed', () => {
  test('has the same trace hash in the built program and in the sources, which have no build id', async () => {
    const hashIn = ({ stdout }: { stdout: string }) => /trace hash (\w+)/.exec(stdout)?.[1];
    const built = hashIn(await run('sim', 'run3', '--seed', '6'));
    expect(built).toHaveLength(16);
    expect(hashIn(await runHere('sim', 'run3', '--seed', '6'))).toBe(built);
  });

  test('is the same run with --pace, and a notice says so', async () => {
    const stderr = 'paxos-tui: --pace is ignored: it has no effect on a simulation without the dashboard\n';
    expect(await runHere('sim', 'run', '--pace', 'slow')).toEqual({ ...(await runHere('sim', 'run')), stderr });
  });

  test('is printed message by message with its verdict, and the output is identical each time', async () => {
    const first = await run('sim', 'run3', '--seed', '6');
    expect(first).toMatchObject({ code: 0, stderr: '' });
    expect(first.stdout).toMatch(/^ {3}0\.\d{3} {5}p0 -> a2 {2}prepare 1\.p0$/m);
    expect(first.stdout).toMatch(
      /^ {3}0\.\d{3} {11}p0 {2}has votes from a quorum in ballot 1\.p0, so the value \d+ is chosen$/m,
    );
    expect(first.stdout).toMatch(
      /^safety holds: no property was violated\nthe outcome is as expected: .*\nseed 6 \(repeat with --seed 6\)\n/m,
    );
    expect(first.stdout).toMatch(
      /^\d+ events, \d+ trace records, 1 decree; trace hash [0-9a-f]{16} \(equal for identical runs\)\n$/m,
    );
    expect(await run('sim', 'run3', '--seed', '6')).toEqual(first);
    expect(await run('run3', '--sim', '--seed', '6', '--headless')).toEqual(first);
    expect((await runHere('sim', 'run3')).stdout).toContain('seed 1 (repeat with --seed 1)\n');
    const own = path.join(folder, 'own.yaml');
    writeFileSync(own, `${readFileSync('presets/run3.yaml', 'utf8')}seed: 6\n`);
    expect((await runHere('sim', own)).stdout).toContain('seed 6 (repeat with --seed 6)\n');
  });

  test('the suggested options repeat a run that had --set and --app', async () => {
    const { stdout } = await runHere('sim', 'replicas', '--app', 'bank', '--set', 'loss=5%');
    const [, options = ''] = /\(repeat with (.*)\)$/m.exec(stdout) ?? [];
    expect((await runHere('sim', 'replicas', ...options.split(' '))).stdout).toBe(stdout);
  });

  test('gives the same output each time, even if clients draw random values', async () => {
    const first = await runHere('sim', 'multicast', '--seed', '6');
    expect(first.code).toBe(0);
    expect(await runHere('sim', 'multicast', '--seed', '6')).toEqual(first);
  });

  test('prints its trace with --json; --record writes the same trace, and check accepts it', async () => {
    const file = path.join(folder, 'run2.ndjson');
    const { code, stdout, stderr } = await run('sim', 'run2', '--seed', '6', '--swarm', '--json', '--record', file);
    expect(code).toBe(0);
    expect(stderr).toMatch(/^the outcome is as expected: decree \d+ was decided/m);
    const records = recordsOf(stdout);
    expect(records[0]).toMatchObject({ kind: 'run', preset: { name: 'run2', seed: 6 } });
    expect(records.at(-1)).toMatchObject({ kind: 'end' });
    expect(readFileSync(file, 'utf8')).toBe(stdout);
    expect(statSync(file).mode & 0o777).toBe(0o666 & ~process.umask());
    expect((await runHere('check', file)).code).toBe(0);
  });

  test('that decides nothing in time exits with 3 and explains why', async () => {
    const { code, stdout } = await runHere('sim', 'run3', '--set', 'loss=100%');
    expect(code).toBe(3);
    expect(stdout).toMatch(/^the outcome is not as expected: .*\nwhy: all messages are lost \(loss 100 %\)$/m);
  });

  test('is not shrunk if every property holds, even if nothing is decided', async () => {
    const sound = await runHere('sim', 'run3', '--seed', '6', '--swarm', '--shrink');
    expect(sound).toEqual({
      code: 0,
      stdout:
        'seed 6: no property was violated, so --shrink has no failing run to shorten.\n' +
        'To search for a failing seed, use --seeds 1..1000 instead of --shrink and --seed\n',
      stderr: '',
    });
    const stuck = await runHere('sim', 'run3', '--set', 'loss=100%', '--shrink');
    expect(stuck).toMatchObject({ code: 3, stderr: '' });
    expect(stuck.stdout).toMatch(
      /^seed 1: this run was safe, and --shrink shortens only .*\nBut the run did not end as expected: /,
    );
  });

  test('of a hosts.txt names the option that gives a value, and no key', async () => {
    const file = path.join(folder, 'hosts.txt');
    const nodes = ['con', 'con', 'con', 'cli'].map((kind, index) => `localhost ${20001 + index} ${kind}\n`);
    writeFileSync(file, `PROPOSERS 1\nACCEPTORS 1\nLEARNERS 1\n${nodes.join('')}`);
    const { code, stdout, stderr } = await runHere('sim', file);
    expect(code).toBe(3);
    expect(stdout + stderr).not.toContain('press');
    const [, override = ''] = /use --set (\S+)/.exec(stderr) ?? [];
    expect(await runHere('sim', file, '--set', override)).toMatchObject({ code: 0, stderr: '' });
  });

  test('of a log without a workload gets a default command, and is refused without clients', async () => {
    const file = path.join(folder, 'config.txt');
    writeFileSync(file, 'localhost 20001\nlocalhost 20002\nlocalhost 20003\n');
    const { code, stdout, stderr } = await runHere('sim', file);
    expect(stderr).toContain("adds sample input with --set 'clients.0.lanes=[[hello]]'. To change the input, ");
    expect(stdout).toMatch(
      /^the outcome is as expected: 1 operation answered, and all 3 running replicas applied 1 slot$/m,
    );
    expect(code).toBe(0);
    const nobody = await runHere('sim', file, '--set', 'clients=0');
    expect(nobody).toMatchObject({ code: 2, stderr: expect.stringContaining('there is nothing to test') });
  });

  test('shows its progress, and ctrl-c interrupts it', async () => {
    const file = operationsOf(5_000);
    const terminal = openInShell(`trap : INT; PAXOS_TUI sim ${file}; echo code $?; read _`, { columns: 90, rows: 24 });
    await terminal.until(/[\d,]+ records, at [\d.]+ s of simulated time/);
    terminal.press('\u0003');
    await terminal.until(/code 130/);
    await terminal.close();
  });

  test('with more operations than a simulation can do is refused before it begins', async () => {
    const file = operationsOf(10_000);
    const sentence =
      `the preset "${file}" has 300,000 operations, but a simulation allows at most 200,000. ` +
      'Give the clients fewer operations';
    expect(await runHere('sim', file)).toEqual({ code: 2, stdout: '', stderr: `paxos-tui: ${sentence}\n` });
  });

  test('prints no error if the reader of stdout exits early', async () => {
    const program = start([], { shell: `'${process.execPath}' '${mainPath}' sim run2 --swarm | head -n 1` });
    await program.exit;
    expect(program.stderr()).toBe('');
    await program.nothingLeft();
  });
});

describe('many seeds', () => {
  test('are repeated as often, and run on as many cores as asked for, with the same report', async () => {
    const { code, stdout, stderr } = await run('sim', 'run3', '--seeds', '1..4', '--cores', '2', '--repeat-every', '1');
    expect(code).toBe(0);
    expect(stdout).toMatch(/^run3, seeds 1 to 4: 4 runs finished, no property was violated\n/);
    expect(stdout).toMatch(
      new RegExp(
        '^in total there were [\\d,]+ events and \\d+ decrees \\(instances of Paxos\\)\\n' +
          'paxos-tui simulated every seed twice, to check that the same seed gives the same run\\n',
        'm',
      ),
    );
    expect(stdout).toMatch(/^these runs reached \d+ of the \d+ edge cases of Paxos/m);
    // On a slow machine, a progress line may precede this summary.
    expect(stderr).toMatch(
      /(^|\n)paxos-tui: simulated 4 runs \([\d,]+ events\) in [\d.]+ s, [\d,]+ events a second\n$/,
    );
    const byDefault = await run('sim', 'run3', '--seeds', '1..4', '--cores', '1');
    expect(byDefault.stdout).toBe(stdout.replace('every seed', '1 of the seeds'));
  });

  test('stop at the lowest failing seed, and print the command that reproduces it', async () => {
    // With this bug, a restarted acceptor may keep a configuration that never became active. Then values stay undecided
    // for ever, which violates progress.
    const wrong = ['--set', 'acceptors=3', '--quirk', 'forgets-table-in-force'];
    const first = 10;
    const many = await run('sim', 'multicast', '--seeds', `${first}..12`, ...wrong);
    expect(many.code).toBe(1);
    const failure = new RegExp(
      '^seed (\\d+) FAILED\\n {2}progress is VIOLATED: .*\\n(?: {4}.*\\n){2}' +
        ' {2}the clients still have to submit .*\\. .*\\n' +
        ' {2}why: (.*)\\n {2}see it: paxos-tui (.*)\\n$',
    );
    const [, seed = '', why = '', shown = ''] = failure.exec(many.stdout) ?? [];
    expect(shown).toBe(`sim multicast --seed ${seed} --swarm ${wrong.join(' ')}`);
    const one = await run(...shown.split(' '));
    expect(one.code).toBe(1);
    expect(one.stdout).toContain(`why: ${why}\n`);
    for (let lower = first; lower < Number(seed); lower++) {
      expect((await runHere('sim', 'multicast', '--seed', `${lower}`, '--swarm', ...wrong)).code).toBe(0);
    }
  });

  test('continue after a failure with --keep-going, and are reported as one object with --json', async () => {
    const words = ['sim', 'run3', '--quirk', 'skips-prepare', '--seeds', '1..5', '--keep-going', '--json'];
    const { code, stdout } = await run(...words, '--repeat-every', '0');
    expect(code).toBe(1);
    const report = JSON.parse(stdout) as { seeds: number; repeated: number; failed: number };
    expect(report).toMatchObject({ seeds: 5, repeated: 0 });
    expect(report.failed).toBeGreaterThan(1);
  });

  test('show their progress, and ctrl-c stops them with a report of the finished seeds', async () => {
    const terminal = openProgram(['sim', 'run3', '--seeds', '1..1000000'], { columns: 90, rows: 24 });
    await terminal.until(/\] [1-9]\d* of 1,000,000 seeds, [\d,]+ s left/);
    terminal.press('\u0003');
    expect(await terminal.exited).toBe(130);
    expect(terminal.screen().join('\n')).toMatch(/^run3, seeds 1 to 1000000: \d+ of 1,000,000 runs finished, no /m);
    await terminal.close();
  });
});

describe('seeds on many machines', () => {
  const file = (name: string): string => path.join(folder, name);

  test('merged shards give the same report as a single run', async () => {
    const seeds = ['--seeds', '1..6', '--cores', '1', '--repeat-every', '1'];
    const whole = await run('sim', 'run3', ...seeds, '--report', file('whole.json'));
    expect(whole.code).toBe(0);
    const parts = ['3/3', '1/3', '2/3'].map((shard) => ({ shard, to: file(`${shard[0]}.json`) }));
    for (const { shard, to } of parts) {
      expect((await run('sim', 'run3', ...seeds, '--shard', shard, '--report', to)).code).toBe(0);
    }
    const [first, ...others] = parts.map(({ to }) => to) as [string, string, string];
    const early = await runHere('sim', '--merge', first, ...others.slice(0, 1));
    expect(early.code).toBe(4);
    const missing = 'sim run3 --seeds 3..4 --report 3-4.json';
    expect(early.stderr).toBe(
      'paxos-tui: there are no results for 2 seeds (3..4). ' +
        `To simulate these seeds, run "paxos-tui ${missing}". ` +
        'Then merge the reports again, including 3-4.json\n',
    );
    const merged = await runHere('sim', '--merge', first, ...others, '--report', file('merged.json'));
    expect(merged).toMatchObject({ code: 0, stdout: whole.stdout, stderr: '' });
    expect(readFileSync(file('merged.json'), 'utf8')).toBe(readFileSync(file('whole.json'), 'utf8'));

    // Runs the missing seeds with the command that the output suggested, and merges the new report.
    const filling = [...missing.split(' ').slice(0, -1), file('3-4.json'), '--repeat-every', '1'];
    expect((await run(...filling)).code).toBe(0);
    const filled = await runHere('sim', '--merge', file('3-4.json'), first, ...others.slice(0, 1));
    expect(filled).toMatchObject({ code: 0, stdout: whole.stdout, stderr: '' });

    const again = await runHere('sim', '--merge', first, file('whole.json'));
    const twice = `${file('whole.json')}: seeds 5..6 are also in ${first}; leave out one of the two files`;
    expect(again).toMatchObject({ code: 2, stderr: `paxos-tui: ${twice}\n` });
    for (const [bytes, found] of [
      [200, 'the end of the report is missing'],
      [0, 'the file is empty'],
    ] as const) {
      writeFileSync(file('cut.json'), readFileSync(first).subarray(0, bytes));
      const cut = await runHere('sim', '--merge', file('cut.json'));
      expect(cut).toMatchObject({
        code: 2,
        stderr: expect.stringContaining(`cut.json: ${found}; delete the file`),
      });
    }
    writeFileSync(file('ansi.json'), readFileSync(first, 'utf8').replace('run3', 'rün3'), 'latin1');
    expect(await runHere('sim', '--merge', file('ansi.json'))).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/ansi\.json:\d+: expected UTF-8, /),
    });
    const other = await run('sim', 'run2', ...seeds, '--report', file('whole.json'));
    expect(other).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('this file already holds a report written by '),
    });
  });

  test('an interrupted run resumes from its report, and runs no seed again', async () => {
    const words = ['sim', 'run3', '--cores', '1', '--repeat-every', '0', '--report', file('on.json')];
    const terminal = openProgram([...words, '--seeds', '1..100000'], { columns: 90, rows: 24 });
    await terminal.until(/\] [1-9]\d* of 100,000 seeds/);
    terminal.press('\u0003');
    expect(await terminal.exited).toBe(130);
    await terminal.close();
    const kept = JSON.parse(readFileSync(file('on.json'), 'utf8')) as { seeds: number; parts: { next: number }[] };
    expect(kept.parts).toEqual([{ first: 1, next: kept.seeds + 1 }]);
    // Lowers the last seed of the report, so that only two seeds remain.
    writeFileSync(file('on.json'), JSON.stringify({ ...kept, last: kept.seeds + 2 }));
    const rest = await run(...words, '--seeds', `1..${kept.seeds + 2}`);
    expect(rest).toMatchObject({
      code: 0,
      stderr: expect.stringContaining(`continuing with seed ${kept.seeds + 1}\n`),
    });
    expect(rest.stdout).toContain(`run3, seeds 1 to ${kept.seeds + 2}: `);
    const over = await run(...words, '--seeds', `1..${kept.seeds + 2}`);
    expect(over).toMatchObject({
      code: 0,
      stdout: rest.stdout,
      stderr: expect.stringContaining('already has the results of these seeds'),
    });
  });
});

test('a search warns once of each setting that it does not follow, and not in its JSON', async () => {
  const settings = ['skip-slot=9000', 'pace=slow', 'title=skips-prepare', 'quirks=[skips-prepare]'].map(
    (each) => `--set=${each}`,
  );
  const { code, stdout, stderr } = await run('sim', 'replicas', '--seeds', '1..3', '--json', ...settings);
  expect(code).toBe(0);
  expect(stderr.match(/\S+ (?:is ignored|never acted)|on purpose/g)).toEqual([
    'skips-prepare is ignored',
    'pace=slow is ignored',
    '9000" never acted',
  ]);
  expect(stdout).not.toContain('skip-slot');
});

test('the closing lines of a run with two values say who has which', async () => {
  const { code, stdout } = await runHere('sim', 'run2', '--seed', '11', '--quirk', 'skips-prepare');
  expect(stdout).toMatch(/^the outcome is not as expected: p0, .* have 230, but p2, l10 and c15 have 232$/m);
  expect(code).toBe(1);
});
