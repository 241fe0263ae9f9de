/** What the built program's search says of dead nodes, of the clock, and of a violation that is in doubt. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { removeTemporaryFolders, start } from '../../cli/program.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
  removeTemporaryFolders();
});

async function sim(line: string) {
  const words = [...line.matchAll(/'(.*?)'|\S+/g)].map(([word, quoted]) => quoted ?? word);
  const program = start(['sim', ...words], { cwd: folder });
  return { code: (await program.exit).code, stdout: program.stdout(), stderr: program.stderr() };
}

const write = (name: string, exports: string): void =>
  writeFileSync(join(folder, name), `const seen = []; export default { paxosTuiFormat: 2, nodes: 3, ${exports} };`);
const read = (name: string): string => readFileSync(join(folder, name), 'utf8');

const answersIf = (condition: string): string => `requests: ['a', 'b'],
  create: (id, all, disk, host) => ({ request: (to) => (${condition} ? [{ decide: 1 }, { answer: 1, to }] : []) })`;

test('a stall names the dead, and the printed command repeats it', async () => {
  write('one sérver.mjs', `nodesNeeded: 2, ${answersIf('id === 2')}`);
  const { code, stdout } = await sim("'one sérver.mjs' --seeds 1..2 --cores 1 --out found.ndjson");
  expect([code, stdout]).toEqual([3, expect.stringMatching(/^seed 1 FAILED, in a run with n2 down for good\n/)]);
  const again = await sim(`${/see it: paxos-tui sim (.*)/.exec(stdout)?.[1]} --out again.ndjson`);
  expect(again).toMatchObject({ code: 3, stdout: expect.stringContaining('all requests must be answered without n2') });
  expect(read('again.ndjson')).toBe(read('found.ndjson'));
  expect((await sim("'one sérver.mjs' --steps found.ndjson")).code).toBe(3);
  expect((await sim("'one sérver.mjs' --seeds 1..2 --cores 1 --swarm")).code).toBe(0);
});

test('without nodesNeeded, the line changes neither the counts nor the exit code', async () => {
  write('unsaid.mjs', answersIf('id === 2'));
  const { code, stdout, stderr } = await sim('unsaid.mjs --seeds 1..2 --cores 1 --json');
  expect([code, JSON.parse(stdout)]).toMatchObject([0, { state: 'holds', runs: 6 }]);
  expect(stderr).toContain('With n2 down for good, 0 of 2 requests');
  expect(stderr).not.toContain('one clock');
});

test('merged shards say what one search says, also of the shared clock', async () => {
  write('clock.mjs', `nodesNeeded: 2, ${answersIf('host.now() >= 0')}`);
  const search = 'clock.mjs --seeds 1..4 --cores 1';
  const { stdout } = await sim(search);
  expect(stdout).toMatch(/runs with nodes down for good.*all nodes shared one clock/s);
  for (const part of [1, 2]) await sim(`${search} --shard ${part}/2 --report ${part}.json`);
  expect((await sim('--merge 1.json 2.json')).stdout).toBe(stdout);
});

test('merged shards and a finished report keep that line', async () => {
  write('kept.mjs', answersIf('id === 2'));
  const search = 'kept.mjs --seeds 1..2 --cores 1';
  const { stdout } = await sim(search);
  for (const part of [1, 2]) await sim(`${search} --shard ${part}/2 --report kept${part}.json`);
  expect((await sim('--merge kept2.json kept1.json --report kept.json')).stdout).toBe(stdout);
  const { survival } = JSON.parse((await sim(`${search} --report kept.json --json`)).stdout);
  expect(stdout).toContain(survival.text);
});

test('an ignored setting leaves the stall, which --json and the report describe', async () => {
  write('stalls.mjs', `nodesNeeded: 2, ${answersIf('id === 2')}`);
  const { code, stdout } = await sim('stalls.mjs --seeds 1..1 --set pace=full --json --report stalls.json');
  expect([code, JSON.parse(stdout).failure.faults]).toEqual([3, ['at 0ms: kill n2']]);
  expect(await sim('--merge stalls.json')).toMatchObject({
    code: 3,
    stdout: expect.stringContaining('the run stalls'),
  });
});

test.each([
  ['--set loss=1%', /^nodesNeeded was not tested: --set/],
  ['--turns', /^nodesNeeded was not tested: --set/],
  ['--shard 2/2', /^nodesNeeded was not tested in full: .* seed 1\./],
])('a pass with %s says that it lacks runs with dead nodes', async (option, line) => {
  write('lacks.mjs', `nodesNeeded: 2, ${answersIf('true')}`);
  const search = `lacks.mjs --seeds 1..2 --cores 1 ${option}`;
  const { state, untested } = JSON.parse((await sim(`${search} --json`)).stdout);
  expect([state, untested]).toEqual(['holds', [expect.stringMatching(line)]]);
  expect((await sim(search)).stdout).toContain(untested[0]);
});

test('so does a report of an earlier release, merged or continued', async () => {
  write('old.mjs', `nodesNeeded: 2, ${answersIf('true')}`);
  const search = 'old.mjs --seeds 1..2 --cores 1';
  for (const part of [1, 2]) await sim(`${search} --shard ${part}/2 --report old${part}.json`);
  const old = JSON.stringify(JSON.parse(read('old1.json')), (key, value) =>
    key.startsWith('death') ? undefined : value,
  );
  writeFileSync(join(folder, 'old1.json'), old);
  expect((await sim('--merge old1.json')).stdout).toContain('If the file exports nodesNeeded, that was not tested');
  for (const line of ['--merge old1.json old2.json --json', `${search} --report old1.json`])
    expect((await sim(line)).stdout).toContain('nodesNeeded was not tested in full: an earlier release');
});

test.each(['--seeds 1..2 --cores 1', '--seed 1 --shrink'])('with %s, only shared state is doubted', async (options) => {
  write('shares.mjs', 'create: () => ({ start: () => [{ decide: seen.push(1) }] })');
  write('splits.mjs', 'create: (id) => ({ start: () => [{ decide: id }] })');
  expect((await sim(`shares.mjs ${options}`)).stdout).toMatch(
    /VIOLATED: .*, unless [\s\S]*\nthis violation may be false.*\n$/,
  );
  const { stdout } = await sim(`splits.mjs ${options}`);
  expect(stdout).not.toMatch(/unless|may be false/);
  // The values come only with the shrunk run.
  expect(stdout).toContain('agreement is VIOLATED: two decisions differ\n');
});
