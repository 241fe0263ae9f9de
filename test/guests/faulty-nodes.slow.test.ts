/** `host`, `hunt` and `check` of their recordings agree on faulty nodes. test/guests/check covers every workload. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { createJudge } from '../../src/checker/judge.js';
import { recordsOf, run } from '../cli/program.js';

const bin = fileURLToPath(new URL('fixtures/faulty.mjs', import.meta.url));
const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-faulty-'));
afterAll(() => rmSync(folder, { recursive: true }));

const host = (workload: string, fault: string, ...words: string[]) =>
  run(
    ...['test', '--headless', '--bin', bin, '-w', workload, '--seed', '1', '--node-count', '1'],
    ...['--time-limit', '1', '--rate', '100', ...words, '--', workload, fault],
  );

test.each([
  ['g-set', 'refuses-but-acts', 1, 'VIOLATED nothing-invented: n0 refused '],
  ['kafka', 'acts-twice', 1, 'more often than clients had added it'],
  ['kafka', 'shows-nothing', 4, 'safety is unknown: no poll returned a message'],
  ['lin-kv', 'refuses-all', 3, ' x error 11: not a leader)\nseed '],
] as const)('%s with a node that %s: host and check exit with %i', async (workload, fault, code, words) => {
  const recording = path.join(folder, `${workload}-${fault}.ndjson`);
  const hosted = await host(workload, fault, '--record', recording);
  expect(hosted.stdout).toContain(words);
  expect(hosted.code).toBe(code);
  // `check` judges only safety.
  expect((await run('check', recording)).code).toBe(code === 3 ? 4 : code);
});

test('a peer\'s message waits until its receiver has answered "init"', async () => {
  const { code, stdout } = await host('echo', 'starts-late', '--node-count', '2', '--log-stderr');
  expect(stdout).toMatch(/n1 +\| n0 greets/);
  expect(code).toBe(0);
});

test.each(['lin-kv', 'g-counter', 'kafka', 'txn-list-append'])(
  'a correct %s run is never called violated when steps of a client are missing',
  async (workload) => {
    const recording = path.join(folder, `${workload}.ndjson`);
    expect((await host(workload, 'none', '--concurrency', '3', '--record', recording)).code).toBe(0);
    const records = recordsOf(readFileSync(recording, 'utf8'));
    for (let first = 0; first < 20; first++) {
      for (const last of [first, Number.POSITIVE_INFINITY]) {
        const judge = createJudge(false);
        for (const record of records)
          if (record.node !== 1 || record.sequence < first || record.sequence > last) judge.fold(record);
        expect(judge.finish().verdict.violations, `steps ${first} to ${last}`).toEqual([]);
      }
    }
  },
);

test('a command line of Maelstrom works, and says what it ignores', async () => {
  const words =
    '--test-count 2 --max-writes-per-key 10000000 --leave-db-running --no-ssh --node a --latency-dist uniform';
  const { code, stdout, stderr } = await host(
    'txn-list-append',
    'none',
    ...words.split(' '),
    '--consistency-models',
    'repeatable-read',
  );
  expect(stdout.match(/^safety holds|^seed \d+/gm)).toEqual(['safety holds', 'seed 1', 'safety holds', 'seed 2']);
  expect(stderr.match(/\S+(?= is ignored)/g)).toEqual([
    '--leave-db-running',
    '--no-ssh',
    '--node-count',
    '--latency-dist',
  ]);
  expect(code).toBe(0);
});

test('the runs of a repeated test have different seeds, also without --seed', async () => {
  const words = '-w g-set --node-count 1 --time-limit 1 --test-count 2 -- g-set none';
  const { stdout } = await run('test', '--headless', '--bin', bin, ...words.split(' '));
  expect(new Set(stdout.match(/^seed \d+/gm)).size).toBe(2);
});

test('a repeated test stops at the first run that fails', async () => {
  const { code, stderr } = await host('g-set', 'refuses-but-acts', '--test-count', '3');
  expect(stderr.match(/run \d of 3/g)).toEqual(['run 1 of 3']);
  expect(code).toBe(1);
});

const write = 'ask c1->n0 {"type":"write","key":0,"value":1}';

test.each([
  ['the last answer is judged', 'ask c1->n1 {"type":"read","key":0}', 1, 1, 'linearizability is violated'],
  ['a write that was read holds', 'ask c1->n0 {"type":"read","key":0}', 0, 0, 'all properties hold so far'],
  ['a write that nobody read is not judged', '', 0, 4, 'not judged: no client ever found a value'],
] as const)('in a replayed schedule, %s', async (name, step, code, checkCode, words) => {
  const [schedule, recording] = [path.join(folder, `${name}.txt`), path.join(folder, `${name}.ndjson`)];
  writeFileSync(schedule, `cluster nodes=2 workload=lin-kv\n${write}\n${step}\n`);
  const replayed = await run('hunt', '--bin', bin, '--replay', schedule, '--record', recording, '--', 'lin-kv');
  expect(replayed.stdout).toContain(words);
  expect(replayed.code).toBe(code);
  expect((await run('check', recording)).code).toBe(checkCode);
});

test('a shrunk schedule ends with the answer that is wrong', async () => {
  const words = ['-w', 'lin-kv', '--node-count', '2', '--faults', 'none', '--seed', '1', '--json'];
  const { code, stdout } = await run(
    'hunt',
    '--bin',
    bin,
    ...words,
    '--out',
    path.join(folder, 'shrunk.txt'),
    '--',
    'lin-kv',
  );
  expect(JSON.parse(stdout)).toMatchObject({ violation: { property: 'linearizability' }, steps: { length: 2 } });
  expect(code).toBe(1);
});

test('a search in which no read shows a write has an unknown result', async () => {
  const words = ['-w', 'kafka', '--node-count', '1', '--faults', 'none', '--seed', '1', '--time-limit', '1'];
  expect((await run('hunt', '--bin', bin, ...words, '--', 'kafka', 'shows-nothing')).code).toBe(4);
});
