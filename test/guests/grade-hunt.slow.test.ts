/** The test `hunt` of `grade`, on real processes. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { shellQuoted } from '../../src/views/words/words.js';
import { createTemporaryFolder, mainPath, run, start } from '../cli/program.js';
import { until } from '../waiting.js';

const student = new URL('hunt/fixtures/student.mjs', import.meta.url);

/** Writes a script into a new folder. */
function submit(name: string, code: string, mode = 0o755): string {
  const file = path.join(createTemporaryFolder(), name);
  writeFileSync(file, `#!${process.execPath}\n${code}`, { mode });
  return file;
}

const paxosWith = (bug: string): string => `process.argv.push('${bug}'); await import('${student}');`;

/** A node that runs `onPropose` for each request. `decide(value)` answers it. */
const nodeWith = (onPropose: string, onInit = ''): string => `
  let decided;
  require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { src, dest, body } = JSON.parse(line);
    const reply = (answer) =>
      console.log(JSON.stringify({ src: dest, dest: src, body: { ...answer, in_reply_to: body.msg_id } }));
    const decide = (value) => reply({ type: 'propose_ok', value });
    if (body.type === 'init') { decided = undefined; ${onInit} reply({ type: 'init_ok' }); } else { ${onPropose} }
  });`;
const forgetful = nodeWith('decide(decided ??= body.value)');

const grade = (...words: string[]) => run('grade', '-w', 'consensus', '--seed', '1', ...words);

test('a Paxos that never adopts a vote is wrong, and the commands of the report show it', async () => {
  // The file is not executable, as after unpacking an archive.
  const file = submit('Ö b.mjs', paxosWith('never-adopts'), 0o644);
  const folder = path.dirname(file);
  const [csv, junit] = [path.join(folder, 'grades.csv'), path.join(folder, 'grades.xml')];
  const { code, stdout } = await grade(file, '--only', 'hunt', '--recordings', folder, '--csv', csv, '--junit', junit);
  expect([code, stdout]).toEqual([1, expect.stringMatching(/^Ö b\.mjs +WRONG +0 of 1$/m)]);
  expect(stdout).toMatch(/test "hunt": n\d decided \d, but n\d decided \d; .*tried \d+ schedules?\n/);
  expect(readFileSync(path.join(folder, 'Ö-b.mjs-hunt.txt'), 'utf8')).toContain('cluster nodes=3 workload=consensus');
  expect(readFileSync(csv, 'utf8')).toMatch(/^Ö b\.mjs,0,1,wrong,"hunt: n\d decided/m);
  expect(readFileSync(junit, 'utf8')).toMatch(/type="wrong">paxos-tui replay .*\npaxos-tui hunt --bin /);
  const [, words] = /^ {4}paxos-tui (hunt .*)$/m.exec(stdout) ?? [];
  const replay = start([], { shell: `${shellQuoted([process.execPath, mainPath])} ${words}` });
  expect([(await replay.exit).code, replay.stdout()]).toEqual([1, expect.stringContaining('agreement is violated')]);
  expect((await run('check', path.join(folder, 'Ö-b.mjs-hunt.ndjson'))).stdout).toMatch(/VIOLATED +agreement/);
});

test('a schedule that needs a kill says so, and is kept without --recordings too', async () => {
  const words = ['-w', 'consensus', '--only', 'hunt', '--node-count', '1'];
  // On a busy machine, the shrinking may run out of time. The next seed then replaces that search.
  for (const seed of ['1', '2', '3', '4']) {
    const program = start(['grade', submit('memory.cjs', forgetful), ...words, '--seed', seed]);
    const { code } = await program.exit;
    const stdout = program.stdout();
    const [, schedule = ''] = /--replay (\S+memory\.cjs-hunt\.txt)$/m.exec(stdout) ?? [];
    const saved = readFileSync(schedule, 'utf8');
    expect([code, saved]).toEqual([1, expect.stringContaining('cluster nodes=1 ')]);
    expect(existsSync(schedule.replace(/txt$/, 'ndjson'))).toBe(true);
    if (saved.includes('the shortest failing schedule'))
      return expect(stdout).toContain('; the schedule needs a kill; ');
  }
  expect.fail('the shrinking did not finish with any of the seeds');
});

test.concurrent('the search runs last, kills no node if --only leaves out kill, and may run out of time', async () => {
  const words = ['--only', 'hunt,calm', '--node-count', '1', '--time-limit', '25'];
  const { code, stdout } = await grade(submit('memory.cjs', forgetful), ...words);
  // On a busy machine, the first test may leave no time, or use all of it.
  if (!/^memory\.cjs +ok +ok/m.test(stdout))
    return expect(stdout).toMatch(/time limit for one submission|raise --time-limit/);
  expect(stdout).toMatch(/^submission +calm +hunt /);
  expect(stdout).toMatch(/test "hunt": no property was violated: tried \d+ schedules?/);
  expect(stdout).toContain('the test "hunt" runs 1 node and kills none. A search that finds nothing is no proof');
  expect(stdout).toContain('hunt --bin PROGRAM --node-count 1 --faults loss --time-limit 3600');
  expect(code).toBe(0);
});

test.concurrent('a node that hangs at each restart does not pass, even if the time limit ends the search', async () => {
  const lock =
    "const fs = require('node:fs'); " +
    "if (fs.existsSync('lock')) process.stdin.resume(); else { fs.writeFileSync('lock', '');";
  // Each process answers differently, so none is reused. A reused one would have no lock.
  const node = nodeWith("reply({ type: 'propose_ok', value: (decided ??= body.value), pid: process.pid })");
  const file = submit('hangs.cjs', `${lock} ${node} }`);
  const { stdout } = await grade(file, '--only', 'hunt', '--node-count', '1', '--time-limit', '28');
  // Where only a few clusters run at once, there is time to confirm the failure.
  expect(stdout).toMatch(/^hangs\.cjs +(?:unknown|FAILED) .*"init"/ms);
});

test.concurrent('a search without time is unknown, and no failure', async () => {
  const file = submit('ann.mjs', paxosWith('correct'));
  const { code, stdout } = await grade(file, '--only', 'hunt', '--time-limit', '0.01');
  expect([code, stdout]).toEqual([4, expect.stringMatching(/ann\.mjs +unknown .*raise --time-limit/s)]);
});

test.concurrent.each([
  ['exits', nodeWith('process.exit(7)'), 1, /FAILED .*n\d ended with code 7/s],
  [
    'refuses all requests',
    nodeWith("reply({ type: 'error', code: 11 })"),
    4,
    /(?:unknown|too busy) .*no request succeeded/s,
  ],
  ['does not start', 'process.exit(7)', 1, /no start .*before it answered the "init" message/s],
])('a program that %s', async (_, text, code, report) => {
  const result = await grade(submit('node.cjs', text), '--only', 'hunt');
  expect([result.code, result.stdout]).toEqual([code, expect.stringMatching(report)]);
});

test.concurrent('a program that keeps its decision beside its script gets no mark', async () => {
  const keep = "const fs = require('node:fs'), file = __filename + '.state'; ";
  const once = 'if (!fs.existsSync(file)) fs.writeFileSync(file, String(body.value)); ';
  const file = submit('ann.cjs', nodeWith(`${keep}${once}decide(Number(fs.readFileSync(file)))`));
  const { code, stdout } = await grade(file, '--node-count', '1');
  expect([code, stdout]).toEqual([4, expect.stringMatching(/^ann\.cjs +unknown +- .*both answered 1000001: /ms)]);
  expect(await run('hunt', '--bin', file)).toMatchObject({ code: 3, stderr: expect.stringContaining('relative path') });
});

test.concurrent('a string in a file beside the script is wrong, with the hint about files', async () => {
  const file = submit('ann.cjs', nodeWith("decide(require('./decided.json'))"));
  writeFileSync(path.join(path.dirname(file), 'decided.json'), '"tea"');
  const { code, stdout } = await grade(file, '--only', 'hunt', '--node-count', '1');
  expect([code, stdout]).toEqual([1, expect.stringMatching(/^ann\.cjs +WRONG .*decided "tea".*Files left by/ms)]);
});

test('a flood is refused, in a search and in a replay', async () => {
  // The search waits for `init_ok`, so it reads all that comes before, however busy the machine is.
  const beats = `JSON.stringify({ src: dest, dest, body: { type: 'beat' } }).concat('\\n').repeat(101_000)`;
  const file = submit('flood.cjs', nodeWith('', `process.stdout.write(${beats});`));
  const refusal = { code: 3, stderr: expect.stringContaining('more than 100,000 messages were in flight') };
  expect(await run('hunt', '--bin', file, '--node-count', '1')).toMatchObject(refusal);
  const steps = [
    'cluster nodes=1 workload=consensus',
    'ask c1->n0 {"type":"propose","value":0}',
    ...Array(200).fill('wait'),
  ];
  writeFileSync(`${file}.txt`, steps.join('\n'));
  expect(await run('hunt', '--bin', file, '--replay', `${file}.txt`)).toMatchObject(refusal);
});

test('an interrupted search leaves no program behind, and has no result', async () => {
  const program = start(['grade', '-w', 'consensus', '--only', 'hunt', submit('ann.mjs', paxosWith('correct'))]);
  await until(() => program.left().length > 5, { wanted: 'the processes of two clusters', seen: program.stderr });
  program.kill('SIGINT');
  expect((await program.exit).code).toBe(130);
  expect(program.stdout()).toMatch(/^ann\.mjs +- +0 of 1$/m);
  await program.nothingLeft();
});

test.concurrent('a run without the search says that it decides only one value', async () => {
  const file = submit('memory.cjs', forgetful);
  const words = ['--bin', file, '--node-count', '1', '--headless', '--time-limit', '1'];
  const [graded, hosted, other] = await Promise.all([
    grade('missing.py', '--only', 'calm'),
    run('host', '-w', 'consensus', ...words),
    run('grade', '-w', 'echo', 'missing.py', '--only', 'hunt'),
  ]);
  expect(graded.stdout).toMatch(/only one value.*add "hunt" to --only\n/);
  expect(hosted.stdout).toMatch(/only one value.*run: paxos-tui hunt --bin \S+memory\.cjs\n/);
  expect([other.code, other.stderr]).toEqual([2, expect.stringContaining('--only hunt: there is no such test')]);
});
