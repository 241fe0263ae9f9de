/** A pass holds for the program that real processes run, where each node has the module's variables for itself. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { simulate } from '../../../src/library.js';
import { catchWarnings } from '../../caught-warnings.js';
import { createTemporaryFolder, removeTemporaryFolders, start } from '../../cli/program.js';
import { harmless, importedCounter, sharing } from './module-variables.js';

const cwd = createTemporaryFolder();
afterAll(removeTemporaryFolders);

function saved(name: string, text: string): string {
  writeFileSync(join(cwd, name), text);
  return join(cwd, name);
}

async function run(words: string) {
  const program = start(words.split(' '), { cwd });
  const { code } = await program.exit;
  return { code, stdout: program.stdout(), stderr: program.stderr() };
}

saved('counter.mjs', importedCounter);
const twoWays = 'reacts in two ways to the same inputs';
const commandsOf = (name: string): readonly string[] => [
  `sim ${name}.mjs`,
  `sim ${name}.mjs --seeds 1..1`,
  `explore ${name}.mjs --timers 0 --crash 0`,
];

test.each(Object.entries(sharing))('%s passes in no way', async (name, text) => {
  catchWarnings();
  const protocol = saved(`${name}.mjs`, text);
  for (const command of commandsOf(name))
    expect(await run(command), command).toMatchObject({ code: 4, stdout: expect.stringContaining(twoWays) });
  for (const options of [{}, { seeds: 1 }])
    expect(simulate({ protocol, ...options }).verdict).toMatchObject({
      holds: false,
      text: expect.stringContaining(twoWays),
    });
});

test.each(Object.entries(harmless))('%s passes', async (name, { text, isExplorable }) => {
  catchWarnings();
  const protocol = saved(`${name}.mjs`, text);
  const [single = '', search = ''] = commandsOf(name);
  const commands = [single, search, ...(isExplorable ? [`explore ${name}.mjs --timers 1 --crash 0`] : [])];
  for (const command of commands)
    expect(await run(command), command).toMatchObject({ code: 0, stderr: expect.not.stringContaining('fresh copy') });
  for (const options of [{}, { seeds: 1 }]) expect(simulate({ protocol, ...options }).verdict.holds).toBe(true);
});

test('a report keeps the doubt when it is read again or merged', async () => {
  saved('kept.mjs', sharing['first-wins']);
  const shard = (part: number) => run(`sim kept.mjs --seeds 1..2 --shard ${part}/2 --report ${part}.json --json`);
  for (const part of [1, 2, 2])
    expect(JSON.parse((await shard(part)).stdout)).toMatchObject({
      state: 'unknown',
      doubt: expect.stringContaining(twoWays),
    });
  const { doubt: _doubt, ...unchecked } = JSON.parse(readFileSync(join(cwd, '1.json'), 'utf8'));
  saved('1.json', JSON.stringify(unchecked));
  expect(await run('sim --merge 1.json 2.json')).toMatchObject({ code: 4, stdout: expect.stringContaining(twoWays) });
  expect(await shard(1)).toMatchObject({ code: 4 });
});

test('a bug is not gone if the fix lets the nodes share a variable', async () => {
  saved('bug.mjs', sharing['first-wins'].replace('(chosen ??= id)', 'id'));
  const protocol = saved('fix.mjs', sharing['first-wins']);
  expect(await run('sim bug.mjs --record bug.ndjson')).toMatchObject({ code: 1 });
  expect(await run('sim fix.mjs --steps bug.ndjson')).toMatchObject({ code: 4 });
  expect(simulate({ protocol, steps: join(cwd, 'bug.ndjson') }).steps?.ending).toBe('unknown');
});

test.each([
  ['a counter', '++count', 4],
  ['Math.random()', 'Math.random()', 0],
])('two runs of a seed differ by %s, which the fixed runs never reach', async (_name, value, code) => {
  const text = `let count = 0;
    export const nodes = 1;
    export const assumptions = { nodesDownMax: 0 };
    export const create = (id, nodes, disk) => ({ start: () => [{ decide: 1 }, { save: disk ? ${value} : 1 }] });`;
  saved('rare.mjs', text);
  const restart = ['--set', 'faults=[{ at: 50ms, restart: n0 }]'];
  expect(await start(['sim', 'rare.mjs', '--seeds', '1..1', ...restart], { cwd }).exit).toMatchObject({ code });
});

test('a module that the caller has configured passes', () => {
  Reflect.set(globalThis, 'paxosTuiTestValue', 7);
  onTestFinished(() => void Reflect.deleteProperty(globalThis, 'paxosTuiTestValue'));
  const text =
    'exports.nodes = 2; exports.create = () => ({ start: () => [{ decide: globalThis.paxosTuiTestValue ?? 0 }] });';
  expect(simulate({ protocol: saved('configured.cjs', text) }).verdict.holds).toBe(true);
});

test('a file is checked once in a process', () => {
  const text = `require('node:fs').appendFileSync(__filename + '.loads', 'x');
    exports.nodes = 2; exports.create = () => ({ start: () => [{ decide: 1 }] });`;
  const protocol = saved('once.cjs', text);
  for (const options of [{ seed: 1 }, { seed: 2 }, { seeds: 2 }]) simulate({ protocol, ...options });
  expect(readFileSync(`${protocol}.loads`, 'utf8')).toBe('xx');
});

test('a pass stands with one warning if no copy can load', async () => {
  saved('threadless.mjs', `process.chdir('.');\n${sharing['first-wins']}`);
  const { code, stderr } = await run('sim threadless.mjs');
  expect([code, stderr.match(/chdir.*Without a fresh copy/g)?.length]).toEqual([0, 1]);
});

test('a report belongs to the imports of its protocol too', async () => {
  saved(
    'agree.mjs',
    `import { value } from './rule.mjs';\n${sharing['first-wins'].replace('(chosen ??= id)', 'value')}`,
  );
  const search = (report: string) => run(`sim agree.mjs --seeds 1..1 --report ${report}`);
  const refusal = { code: 2, stderr: expect.stringContaining('another version of agree.mjs') };
  saved('rule.mjs', 'export const value = 1;');
  expect(await search('old.json')).toMatchObject({ code: 0 });
  saved('rule.mjs', 'export const value = 2;');
  expect(await search('old.json')).toMatchObject(refusal);
  await search('new.json');
  expect(await run('sim --merge old.json new.json')).toMatchObject(refusal);
});
