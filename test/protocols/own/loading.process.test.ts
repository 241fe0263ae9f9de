/** Ordinary files load, or get a sentence; and old and new code do not mix. */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { importSameModule, importUserModule, requireUserModule } from '../../../src/system/user-module.js';
import { start } from '../../cli/program.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(join(folder, 'package.json'), '{ "type": "commonjs" }');
writeFileSync(join(folder, 'choice.ts'), '\n\nexport enum Choice { Tea }');
writeFileSync(join(folder, 'rule.ts'), "export const rule: string = 'edited';");
writeFileSync(join(folder, 'rule.js'), "export const rule = 'compiled';");
writeFileSync(join(folder, 'types.ts'), 'export type Value = string;');

const compileAdvice = 'use a plain object or field, or compile the file and pass the result';

const deciding = (value: string): string =>
  `export const nodes = 1;\nexport const create = () => ({ start: () => [{ decide: ${value} }] });`;

test.each([
  ['module.js', deciding('7'), 0, 'decides 7'],
  ['waits.mjs', `const value = await 7;\n${deciding('value')}`, 0, 'decides 7'],
  ['UPPER.MJS', deciding("'Café'"), 0, 'decides Café'],
  ['wide.mjs', Buffer.from(`\ufeff${deciding("'Café'")}`, 'utf16le'), 0, 'decides Café'],
  ['ansi.mjs', Buffer.from(deciding("'Café'"), 'latin1'), 2, 'save the text as UTF-8 (at ansi.mjs:2)'],
  ['address.mjs', Buffer.from(deciding("'http://café'"), 'latin1'), 2, '(at address.mjs:2)'],
  ['remark.mjs', Buffer.from(`/*\nfür\n*/ ${deciding('7')} // café`, 'latin1'), 0, 'decides 7'],
  ['replacement.mjs', deciding("'\ufffd'"), 0, 'decides \ufffd'],
  ['übung.mjs', deciding('null.x'), 1, '(at übung.mjs:2,'],
  ['prints.mjs', `console.log('\\x1b[2J');\n${deciding("console.log('\\x1b[2J') ?? 1")}`, 0, 'n0  \\x1b[2J'],
  ['exits.mjs', '\nprocess.exit(0);', 2, 'throw an error instead (at exits.mjs:2)'],
  ['lacks.mjs', "import './value';", 2, 'lacks.mjs imports value, but there is no such file'],
  ['stale.ts', `import { rule } from './rule.js';\n${deciding('rule')}`, 0, 'decides edited'],
  ['plain.mjs', `import { rule } from './rule.js';\n${deciding('rule')}`, 0, 'decides compiled'],
  ['typed.ts', `export * from './types.js';\n${deciding('7')}`, 0, 'decides 7'],
  ['package.mjs', "import '@scope/absent';", 2, 'imports the package "@scope/absent", which is not installed'],
  ['at.ts', "import '@/value';", 2, 'at.ts imports "@/value", which is neither a file nor a package'],
  ['tilde.cts', "require('~/value');", 2, 'does not read the "paths" of tsconfig.json'],
  ['twice.mjs', `${deciding('7')}\nexport default { nodes: 2 };`, 2, '"nodes" has one value as a named export'],
  [
    'asserts.mjs',
    `import { assert } from 'node:console';\n${deciding('7')}\nexport const invariants = { odd: () => assert(false) };`,
    1,
    'Assertion failed (at asserts.mjs:4)',
  ],
  ['enum.ts', `\nenum A { B }\n${deciding('A.B')}`, 2, `(at enum.ts:2); ${compileAdvice}`],
  ["it's.cts", 'enum A { B }\n__dirname;', 2, `(at it's.cts:1); ${compileAdvice}`],
  ['field.mts', 'class A {\n  constructor(private b: number) {}\n}', 2, `(at field.mts:2); ${compileAdvice}`],
  ['space.ts', 'namespace A { export const b = 1; }', 2, `(at space.ts:1); ${compileAdvice}`],
  ['cast.ts', 'const a = <number>1;', 2, `(at cast.ts:1); ${compileAdvice}`],
  ['alias.ts', "import os = require('node:os');\nexport interface A {}", 2, `(at alias.ts:1); ${compileAdvice}`],
  ['imports-enum.mjs', "import './choice.ts';", 2, `(at choice.ts:3); ${compileAdvice}`],
  ['requires-enum.cjs', "require('./choice.ts');", 2, `(at choice.ts:3); ${compileAdvice}`],
  ['marked.mjs', 'export const paxosTuiFormat = 9;\nexport default {};', 2, 'the file has format 9'],
])('%s', async (name, content, code, words) => {
  writeFileSync(join(folder, name), content);
  const program = start(['sim', name], { cwd: folder });
  expect(await program.exit).toMatchObject({ code });
  expect(program.stdout() + program.stderr()).toContain(words);
  expect(program.stdout() + program.stderr()).not.toContain('\x1b[2J');
});

test('a node refuses to load an import that has changed since the run began', async () => {
  const [main, value] = [join(folder, 'main.mjs'), join(folder, 'value.mjs')];
  writeFileSync(main, "export { value } from './value.mjs';");
  writeFileSync(value, "export const value = 'old';");
  const { digests } = await importUserModule(main, () => {});
  writeFileSync(value, "export const value = 'new';");
  await expect(importSameModule(main, digests, 'Press S')).rejects.toThrow('value.mjs has changed');
});

test('a later call of the library refuses an import that has changed, since it would get the old code', () => {
  const [main, value] = [join(folder, 'called.mjs'), join(folder, 'called-value.mjs')];
  const load = () => requireUserModule(main, () => {}).exports;
  writeFileSync(main, "export { value } from './called-value.mjs';");
  writeFileSync(value, "export const value = 'old';");
  expect(load()).toBe(load());
  writeFileSync(value, "export const value = 'new';");
  expect(load).toThrow('called-value.mjs has changed since it was loaded');
});

test.each([
  ['uncached.mjs', 'export const value =', /has changed since it was loaded/],
  ['uncached.cjs', 'exports.value =', /^new$/],
])('%s is edited and deleted from the cache of require, and the old code is not used', (name, text, outcome) => {
  const file = join(realpathSync(folder), name);
  const load = () => {
    try {
      return Object(requireUserModule(file, () => {}).exports).value;
    } catch (error) {
      return String(error);
    }
  };
  writeFileSync(file, `${text} 'old';`);
  expect(load()).toBe('old');
  writeFileSync(file, `${text} 'new';`);
  delete createRequire(file).cache[file];
  expect(load()).toMatch(outcome);
});

test('an ES module is refused if only the caller has loaded its edited import again', () => {
  const [main, value] = [join(realpathSync(folder), 'keeps.mjs'), join(realpathSync(folder), 'kept.cjs')];
  const require = createRequire(main);
  const load = () => requireUserModule(main, () => {}).exports;
  writeFileSync(main, "export { value } from './kept.cjs';");
  writeFileSync(value, "exports.value = 'old';");
  load();
  writeFileSync(value, "exports.value = 'new';");
  delete require.cache[value];
  expect(require(value).value).toBe('new');
  expect(load).toThrow('kept.cjs has changed since it was loaded');
});

test("the caller's own require gets a JSON file as it is now", () => {
  const [main, settings] = [join(realpathSync(folder), 'set.cts'), join(realpathSync(folder), 'settings.json')];
  const require = createRequire(main);
  writeFileSync(main, "exports.value = require('./settings.json');");
  writeFileSync(settings, '"old"');
  expect(requireUserModule(main, () => {}).exports).toEqual({ value: 'old' });
  writeFileSync(settings, '"new"');
  delete require.cache[settings];
  expect(require(settings)).toBe('new');
});

test('explore quotes a failed assertion as it is written', async () => {
  const assertion = 'assert([2].every((limit) => this.count < limit))';
  writeFileSync(
    join(folder, 'quoted.mjs'),
    `import assert from 'node:assert';
    export const nodes = 2;
    export const create = (id, all) => ({
      count: 0,
      start: () => [{ send: 1, to: all }],
      message() { this.count++; },
      check() { ${assertion}; },
    });
    export const invariants = { few: (nodes) => nodes.forEach((node) => node.check()) };`,
  );
  const program = start(['explore', 'quoted.mjs', '--timers', '0', '--crash', '0'], { cwd: folder });
  expect(await program.exit).toMatchObject({ code: 1 });
  expect(program.stdout()).toContain(assertion);
});
