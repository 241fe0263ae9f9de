/** The fuzzer, in a copy of the test setup that has only made-up tests. */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-fuzz-'));
afterAll(() => rmSync(folder, { recursive: true }));

const at = (name: string): string => path.join(folder, name);
const setup = readdirSync('test').filter((name) => /(?<!\.test)\.ts$/.test(name));
for (const name of [...setup, 'fuzz'].map((each) => `test/${each}`)) cpSync(name, at(name), { recursive: true });
for (const name of ['package.json', 'vitest.config.ts']) cpSync(name, at(name));
for (const name of ['node_modules', 'scripts', 'src', 'test/cli']) symlinkSync(path.resolve(name), at(name));
writeFileSync(at('test/fuzz/known-seeds.json'), '[]');

const env = { PAXOS_TUI_SUITE: undefined };
const shell = (command: string) => execa('sh', ['-c', command], { cwd: folder, env, all: true, reject: false });
const fuzz = (words: string) => shell(`node scripts/fuzz.mjs --jobs 1 ${words}`);

function writeTests(name: string, body: string): void {
  const head = [
    "import { appendFileSync, readFileSync } from 'node:fs';",
    "import * as fc from 'fast-check';",
    "import { beforeAll, describe, expect, test } from 'vitest';",
    "import { testSeed, testSeeds } from './seeds.js';",
  ];
  writeFileSync(at(`test/${name}.test.ts`), [...head, body].join('\n'));
}

test('each round has new seeds, and repeats only the tests that read them', async () => {
  writeTests(
    'kinds',
    `const note = (kind, seed) => appendFileSync(kind, seed + ' ');
    const shared = testSeeds(1);
    test('plain', () => note('plain', 1));
    test('shared', () => note('shared', shared[0]));
    test.each(testSeeds(1))('named %i', (seed) => note('named', seed));
    test('property', () => fc.assert(fc.property(fc.nat(), () => false))
      .catch((error) => note('property', /seed: (\\d+)/.exec(error.message)[1])));
    describe('hook', () => {
      let seed;
      beforeAll(() => { seed = testSeed(); });
      test('first', () => {});
      test('second', () => note('hook', seed));
    });
    test('fails in the third round', () => {
      note('direct', testSeed());
      expect(readFileSync('direct', 'utf8').trim().split(' ').length).toBeLessThan(3);
    });`,
  );
  const { exitCode, all } = await fuzz('--minutes 10 test/kinds.test.ts');
  const seedsOf = (kind: string) => readFileSync(at(kind), 'utf8').trim().split(' ');
  expect(exitCode, all).toBe(1);
  expect(new Set(seedsOf('direct')).size).toBe(3);
  // The first round begins at a random test.
  for (const kind of ['shared', 'named', 'property', 'hook'])
    expect(seedsOf(kind).slice(-2), kind).toEqual(seedsOf('direct').slice(-2));
  expect(seedsOf('plain')).toHaveLength(1);
  expect(all).toContain(`PAXOS_TUI_FUZZ=${Number(seedsOf('direct')[2]) - 1} `);
});

test('a failure is repeated by its command, and among the known seeds until it is fixed', async () => {
  const write = (name: string, body: string) =>
    writeTests('bug', `describe('é', () => test("${name}", () => { ${body} }));`);
  const name = "a node's (odd) $name";
  const runKnown = () => shell('npx vitest run test/fuzz/known-seeds');
  writeFileSync(at('test/fuzz/known-seeds.json'), '[]');
  write(name, "if (testSeed() > 1) throw new Error('bad seed ' + testSeed());");
  const { all } = await fuzz('test/bug.test.ts');
  const failure = { exitCode: 1, all: expect.stringContaining(/bad seed \d+/.exec(all)?.[0] ?? expect.fail(all)) };
  expect(await shell(/To repeat it: (.*)/.exec(all)?.[1] ?? '')).toMatchObject(failure);
  expect(await runKnown()).toMatchObject(failure);
  write(name, '');
  expect(await runKnown()).toMatchObject({ exitCode: 0 });
  write('renamed', '');
  expect(await runKnown()).toMatchObject({ exitCode: 1, all: expect.stringContaining('ran no test') });
});

test('a turn whose time is up ends after one seeded test, and the next turn goes on behind it', async () => {
  writeTests('turns', "test.each([...'abc'])('%s', (name) => { testSeed(); appendFileSync('order', name); });");
  const script = `import { runTurn } from './scripts/fuzz-turn.mjs';
    let turn = { file: 'test/turns.test.ts', position: 4 };
    for (let count = 0; count < 3; count++)
      turn = await runTurn(turn, { endMs: 0, stop: new AbortController().signal });`;
  writeFileSync(at('turns.mjs'), script);
  expect(await shell('node turns.mjs')).toMatchObject({ exitCode: 0 });
  expect(readFileSync(at('order'), 'utf8')).toBe('bca');
});

test('a test that kills its process is a failure', async () => {
  writeTests('crash', "test('dies', () => process.kill(process.pid, 'SIGKILL'));");
  expect(await fuzz('test/crash.test.ts')).toMatchObject({ exitCode: 1, all: expect.stringContaining("-t '^dies$'") });
});

test('the end of the time stops an endless loop, and the files that were not reached are named', async () => {
  for (const name of ['a', 'b']) writeTests(name, "test('endless', () => { for (;;); });");
  expect(await fuzz('--minutes 0.05 test/a.test.ts test/b.test.ts')).toMatchObject({
    exitCode: 4,
    all: expect.stringContaining('Not reached:\n  test/a.test.ts\n  test/b.test.ts\n'),
  });
});

test.each(['--minutes ten', '--minutes 0', '--jobs 0', '--hours', 'test/nowhere'])('%s is refused', async (words) => {
  const stderr = expect.stringContaining(words.split(' ')[0] ?? '');
  expect(await fuzz(words)).toMatchObject({ exitCode: 2, stdout: '', stderr });
});
