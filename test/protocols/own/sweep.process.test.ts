/** `sim FILE --seeds` in the built program, whose threads load the user's file. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { until } from '../../waiting.js';
import { catchWarnings } from '../../caught-warnings.js';
import { removeTemporaryFolders, start } from '../../cli/program.js';
import { simulate } from '../../../src/library.js';
import { writeBrokenRaft } from './broken-raft.js';
import { rarelySplit } from './rarely-split.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
  removeTemporaryFolders();
});

async function run(words: string) {
  const program = start(words.split(' '), { cwd: folder });
  const { code } = await program.exit;
  return { code, stdout: program.stdout(), stderr: program.stderr() };
}

const writeProtocol = (name: string, effects: string): void =>
  writeFileSync(join(folder, name), `module.exports = { nodes: 2, create: (id) => ({ start: () => ${effects} }) };`);

test('a failure is shrunk, and the printed commands repeat it and open it', async () => {
  writeBrokenRaft(folder, 'unsaved-vote');
  const { code, stdout } = await run('sim unsaved-vote.mjs --seeds 236..239 --strokes');
  expect([code, stdout]).toEqual([
    1,
    expect.stringMatching(
      /^seed 237 FAILED.*\n {2}invariants is VIOLATED: .*\n {2}see it: .*\nthe run is shrunk from \d+ to 7 steps/,
    ),
  ]);
  expect(stdout).toMatch(
    /n\d {2}timer "election"\n.*saves.*\n.*state: role="candidate" term=1 votedFor=\d log=\[\] commit=0\n/,
  );
  const [, recording = ''] = /to watch this run: paxos-tui replay (\S+) --evidence\n$/.exec(stdout) ?? [];
  const [, command] = /repeat with: paxos-tui (.*)\)/.exec(stdout) ?? [];
  expect((await run(`check ${recording}`)).code).toBe(1);
  expect((await run(`${command} --out again.ndjson`)).code).toBe(1);
  expect(readFileSync(join(folder, 'again.ndjson'), 'utf8')).toBe(readFileSync(recording, 'utf8'));
});

test('a failed search prints the command that takes its steps again, which ends in one of three ways', async () => {
  const sim = async (...words: string[]) => {
    const program = start(['sim', 'my file.cjs', ...words], { cwd: folder });
    return { code: (await program.exit).code, stdout: program.stdout(), stderr: program.stderr() };
  };
  const write = (sent: string, decided: string): void =>
    writeFileSync(
      join(folder, 'my file.cjs'),
      `module.exports = { nodes: 2, create: (id) => ({ message: () => [{ decide: ${decided} }],
        start: () => (id === 0 ? [{ decide: 0 }, { send: { type: '${sent}' }, to: 1 }] : []) }) };`,
    );
  write('ok', '1');
  const searched = await sim('--seeds', '1..3', '--cores', '1', '--json');
  const { recording, stepsCommand } = JSON.parse(searched.stdout).failure;
  expect(stepsCommand).toBe(`paxos-tui sim 'my file.cjs' --steps '${recording}'`);
  expect(searched.stderr).toContain(stepsCommand);
  expect(await sim('--steps', recording)).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/still there\nto watch.*\n$/),
  });
  const search = ['--steps', recording, '--seeds', '5..6', '--cores', '1', '--strokes'];
  expect(await sim(...search)).toMatchObject({ code: 1, stdout: expect.stringMatching(/^the replay of .* FAILED/) });
  write('ok', '0');
  expect(await sim('--steps', recording)).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/is gone\n.* --seeds 1\.\.1000\n$/),
  });
  write('no', '0');
  const { code, stdout } = await sim('--steps', recording);
  expect([code, stdout.match(/no longer sends ok|unknown/g)]).toEqual([4, ['no longer sends ok']]);
  expect(stdout).toContain('at the start: n0 sent ok to n1; now it sends no to n1');
  expect(await sim(...search)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('in the replay (1 step skipped) and 2 runs with random steps'),
  });
  expect(await sim(...search, '--out', recording)).toMatchObject({ code: 2, stdout: '' });
  expect(await sim('--steps', recording, '--seed', '2')).toMatchObject({ code: 2, stdout: '' });
  expect(await sim('--steps', recording, '--record', recording)).toMatchObject({ code: 2, stdout: '' });
});

test('shards that keep going are merged, unless the file has changed between them', async () => {
  writeProtocol('split.cjs', '[{ decide: id }]');
  const shard = (part: number, report: string) =>
    run(`sim split.cjs --seeds 1..6 --strokes --keep-going --shard ${part}/2 --report ${report} --json`);
  const [, second] = await Promise.all([shard(1, 'a.json'), shard(2, 'b.json')]);
  expect(JSON.parse(second.stdout)).toMatchObject({ state: 'violated', failedSeeds: [4, 5, 6], failure: { seed: 4 } });
  const merged = await run('sim --merge a.json b.json');
  expect([merged.code, merged.stdout]).toEqual([
    1,
    expect.stringContaining('6 seeds FAILED in 6 runs with random steps'),
  ]);
  writeProtocol('split.cjs', '[{ decide: 1 }]');
  expect(await shard(1, 'a.json')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('another version of split'),
  });
});

test('a report without its kinds of run is neither continued nor merged with a new one', async () => {
  writeProtocol('kinds.cjs', '[{ decide: 1 }]');
  await run('sim kinds.cjs --seeds 1..2 --shard 1/2 --report new.json');
  const { runKinds, ...old } = JSON.parse(readFileSync(join(folder, 'new.json'), 'utf8'));
  expect(runKinds).toEqual(['swarm', 'strokes', 'turns']);
  writeFileSync(join(folder, 'old.json'), JSON.stringify(old));
  const stderr = expect.stringContaining('kinds of run (--swarm and --strokes, not --swarm, --strokes and --turns)');
  for (const words of ['sim kinds.cjs --seeds 1..2 --report old.json', 'sim --merge new.json old.json'])
    expect(await run(words)).toMatchObject({ code: 2, stderr });
});

test.each([
  ['agrees.cjs --seeds 1..2 --cores 1', 0, 'no property was violated in 2 runs with turns\n'],
  ['agrees.cjs --swarm', 2, '--swarm and --turns are two different kinds'],
  ['replicas', 2, '--turns works only for a protocol file'],
])('sim %s --turns', async (words, expectedCode, text) => {
  writeProtocol('agrees.cjs', '[{ decide: 1 }]');
  const { code, stdout, stderr } = await run(`sim ${words} --turns`);
  expect([code, stdout + stderr]).toEqual([expectedCode, expect.stringContaining(text)]);
});

test('a search, its repetition and a merge name the assumptions; a report without them still opens', async () => {
  const exports = 'paxosTuiFormat: 2, assumptions: { noLoss: true, nodesDownMax: 0 }, nodes: 2';
  const create = '() => ({ start: () => [{ decide: 1 }] })';
  writeFileSync(join(folder, 'tcp.cjs'), `module.exports = { ${exports}, create: ${create} };`);
  const shard = (part: number) => run(`sim tcp.cjs --seeds 1..4 --shard ${part}/2 --report tcp${part}.json`);
  const [searched] = await Promise.all([shard(1), shard(2)]);
  const later = await Promise.all([shard(1), run('sim --merge tcp1.json tcp2.json')]);
  for (const { stdout } of [searched, ...later]) expect(stdout).toMatch(/^assumed: no loss, .*\ntcp.cjs: no property/);
  const report: object = JSON.parse(readFileSync(join(folder, 'tcp1.json'), 'utf8'));
  writeFileSync(join(folder, 'tcp1.json'), JSON.stringify({ ...report, assumptions: undefined }));
  expect(await run('sim --merge tcp1.json tcp2.json')).toMatchObject({ code: 0 });
});

test('a sweep that checks nothing is unknown, and counts its undecided runs', async () => {
  writeProtocol('idle.cjs', '[]');
  const { code, stdout } = await run('sim idle.cjs --seeds 1..3 --json');
  expect([code, JSON.parse(stdout)]).toMatchObject([4, { state: 'unknown', seeds: 3, runs: 9, undecided: 9 }]);
});

test('a sweep reports a violation that does not repeat', async () => {
  writeProtocol('once.cjs', "[{ decide: require('node:worker_threads').isMainThread || id }]");
  const { code, stdout, stderr } = await run('sim once.cjs --seeds 1..3 --json');
  expect([code, JSON.parse(stdout)]).toMatchObject([1, { state: 'violated', failure: { seed: 1 } }]);
  expect(stderr).toContain('did not happen again');
});

const remembering = (memory: string, next: string): string => `((last) => ({
  paxosTuiFormat: 2,
  nodes: 2,
  create: (id, all, disk) => ({
    id, term: disk ?? 0,
    start: () => (id === 0 ? [1, 2, 3, 4].map((send) => ({ send, to: 1 })) : []),
    message(from, term) { return [{ save: (this.term = ${next}) }]; },
  }),
  invariants: { rises: (all) => all.every(({ id, term }) => last[id] <= (last[id] = term)) },
}))(${memory})`;

const chance = 'Math.random()';

/** Only a later run fails, so the luck of the draw decides nothing here. */
const drawing = (draw: string): string => `((starts, drawn) => ({
  nodes: 2,
  create: (id) => ({ start: () => [{ log: ${draw} }, { decide: ++starts > 30 && id }] }),
}))(0, ${chance})`;

test.each([
  ['remembers.mjs', 4, remembering('[0, 0]', 'Math.max(term, this.term)')],
  ['remembers.cjs', 4, remembering('[0, 0]', 'Math.max(term, this.term)')],
  ['global.mjs', 4, remembering('globalThis.terms ??= [0, 0]', 'Math.max(term, this.term)')],
  ['falls.mjs', 1, remembering('[0, 0]', 'this.term === 0 ? term : 0')],
  ['draws.mjs', 1, drawing(`${chance} < 2`)],
  ['has-drawn.mjs', 1, drawing('drawn')],
])('with freshly loaded copies of %s, sim exits with %i, and simulate agrees', async (name, code, protocol) => {
  onTestFinished(() => void Reflect.deleteProperty(globalThis, 'terms'));
  catchWarnings();
  writeFileSync(join(folder, name), `${name.endsWith('.cjs') ? 'module.exports =' : 'export default'} ${protocol};`);
  const swept = await run(`sim ${name} --seeds 1..20 --cores 1 --out cli.ndjson`);
  const { verdict, save } = simulate({ protocol: join(folder, name), seeds: 20 });
  expect([swept.code, verdict.holds, verdict.violations.length > 0]).toEqual([code, false, code === 1]);
  for (const text of [swept.stdout, verdict.text]) expect(text.includes('unknown: a run failed, but')).toBe(code === 4);
  if (name !== 'falls.mjs') return;
  save(join(folder, 'library.ndjson'));
  for (const saved of ['cli', 'library']) expect((await run(`sim ${name} --steps ${saved}.ndjson`)).code).toBe(1);
});

test('a protocol with real randomness gets a warning, and fails --repeat-every', async () => {
  writeProtocol('chance.cjs', '[{ decide: 1 }, { timer: String(id === 1 && Math.random()), afterMs: 1 }]');
  const sweep = 'sim chance.cjs --seeds 1..2 --cores 1';
  const [warned, failed] = await Promise.all([run(sweep), run(`${sweep} --repeat-every 2`)]);
  expect([warned.code, failed.code]).toEqual([0, 4]);
  expect(warned.stderr).toContain('two runs of seed 1 first differ at 0.000 s, when n1 starts');
  expect(failed.stdout).toContain('two runs of seed 2 first differ');
});

test('a search that stops at unfinished work does not hold, and --keep-going shows a later violation', async () => {
  writeFileSync(join(folder, 'rare.cjs'), `module.exports = { nodes: 3, create: ${rarelySplit.create} };`);
  const [stopped, whole] = await Promise.all([
    run('sim rare.cjs --seeds 1..40'),
    run('sim rare.cjs --seeds 1..40 --keep-going --json'),
  ]);
  expect(stopped).toMatchObject({
    code: 3,
    stdout: expect.stringContaining('safety is unknown: the search ended after 1 of 40 seeds\n'),
    stderr: expect.stringContaining('add --keep-going'),
  });
  expect([whole.code, JSON.parse(whole.stdout)]).toMatchObject([
    1,
    {
      state: 'violated',
      seeds: 40,
      failure: { seed: simulate({ protocol: rarelySplit, seeds: 40, keepGoing: true }).seed },
    },
  ]);
});

function writeStallingLog(): void {
  // The stall of seed 12 depends on the timing of candidates that do not wait for their disk.
  const text = readFileSync(new URL('multi-paxos.mjs', import.meta.url), 'utf8').replace(
    'this.promised = this.ballot;\n    return [this.save(), ',
    'return [',
  );
  writeFileSync(join(folder, 'stalls.mjs'), text.replace('export default protocolOf(true)', 'export default stalling'));
}

test.each([
  ['--seeds 12..12 --cores 1', /n0 n1 n2 never decided slot 0;.*\n.*n2 sent chosen to n0 n1 n2 .* never arrived\n/],
  ['--seed 12 --swarm', /n2 never decided slots 1, 9;.*\n.*n2 sent chosen to n0 n1 n2 .* never reached n2\n/],
])('with %s, the stall of a log fits in 60 short lines, and names the lost message', async (options, cause) => {
  writeStallingLog();
  const { code, stdout } = await run(`sim stalls.mjs ${options}`);
  expect([code, stdout]).toEqual([3, expect.stringMatching(cause)]);
  const lines = stdout.trimEnd().split('\n');
  expect(lines.length).toBeLessThanOrEqual(60);
  expect(lines.filter((line) => line.length > 350)).toEqual([]);
});

test.each(['--seeds 12..12 --cores 1', '--seed 12 --swarm --shrink'])(
  'with %s, a failure is told before it is shrunk, and ctrl-c keeps the run',
  async (options) => {
    writeStallingLog();
    const program = start(`sim stalls.mjs ${options} --record kept.ndjson`.split(' '), { cwd: folder });
    await until(() => program.stdout().includes('the run stalls: '), {
      wanted: 'the verdict',
      seen: program.stdout,
    });
    program.kill('SIGINT');
    expect((await program.exit).code).toBe(130);
    expect(program.stderr()).toContain('a shorter run may exist: shrinking was interrupted');
    expect(`${program.stdout()}${program.stderr()}`.trimEnd().split('\n').length).toBeLessThanOrEqual(60);
    expect(program.stdout()).toMatch(/to see every step of the run: .* sim stalls\.mjs --steps kept\.ndjson\n/);
    expect((await run('sim stalls.mjs --steps kept.ndjson')).stdout).toContain('the stall is still there');
  },
);
