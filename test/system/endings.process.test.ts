/**
 * A file that a protocol loads is loaded anew, and instrumented, whatever their endings are. The loads run in a process
 * of their own, since Vitest replaces `import()`.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createBundler } from '../cluster/bundle.js';

const bundle = createBundler();
const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

type Kind = { readonly ending: string; readonly isModule: boolean };

const modules = ['mjs', 'js', 'mts', 'ts'].map((ending) => ({ ending, isModule: true }));
const commonJs = ['cjs', 'js', 'cts', 'ts'].map((ending) => ({ ending, isModule: false }));
const kinds: readonly Kind[] = [...modules, ...commonJs];

const nameOf = ({ ending, isModule }: Kind): string => `${isModule ? 'esm' : 'commonjs'}.${ending}`;
const typed = ({ ending }: Kind): string => (ending.endsWith('ts') ? ': number' : '');
const exporting = ({ isModule }: Kind, names: string): string =>
  isModule ? `export { ${names} };` : `module.exports = { ${names} };`;

/** It has a variable that outlives a run, and an arrow function whose `this` only instrumented code shows. */
const helperOf = (kind: Kind): string => `
let calls${typed(kind)} = 0;
const next = () => ++calls;
class Pinger {
  pings = 0;
  handlers = { ping: () => { this.pings = Math.min(this.pings + 1, 2); return [{ decide: 1 }]; } };
  start() { return [{ send: { type: 'ping' }, to: [0, 1] }]; }
  message(_from, { type }) { return this.handlers[type](); }
}
${exporting(kind, 'next, Pinger')}`;

/** Each defines the function `helper`, which gives the exports of that file. */
const ways = {
  import: (name: string) => `import * as loaded from './${name}';\nconst helper = () => loaded;`,
  require: (name: string) => `const loaded = require('./${name}');\nconst helper = () => loaded;`,
  createRequire: (name: string) =>
    `import { createRequire } from 'node:module';\nconst require = createRequire(import.meta.url);\n${ways.require(name)}`,
  computedRequire: (name: string) => `const loaded = require('.' + '/${name}');\nconst helper = () => loaded;`,
  lateRequire: (name: string) => `const helper = () => require('./${name}');`,
};

function writePair(entry: Kind, way: keyof typeof ways, helper: Kind): string {
  const file = `${nameOf(entry)}-${way}-${nameOf(helper)}-main.${entry.ending}`;
  const helperFile = `${nameOf(entry)}-${way}-${nameOf(helper)}`;
  const source = `${ways[way](helperFile)}
const nodes${typed(entry)} = 2;
const create = () => new (helper().Pinger)();
const count = () => helper().next();
${exporting(entry, 'nodes, create, count')}`;
  writeFileSync(join(folder, file), source);
  writeFileSync(join(folder, helperFile), helperOf(helper));
  return file;
}

const pairsOf = (entries: readonly Kind[], way: keyof typeof ways, helpers = kinds): readonly string[] =>
  entries.flatMap((entry) => helpers.map((helper) => writePair(entry, way, helper)));

const files = [
  ...pairsOf(modules, 'import'),
  ...pairsOf(modules, 'createRequire'),
  ...pairsOf(commonJs, 'require'),
  ...pairsOf(commonJs.slice(0, 1), 'computedRequire'),
  ...pairsOf(commonJs.slice(0, 1), 'lateRequire', commonJs),
];

let program: string;
beforeAll(async () => {
  program = await bundle('../system/fixtures/load-each.ts');
});

async function resultsOf(way: 'command' | 'library', names: readonly string[]): Promise<object> {
  const { stdout } = await execa(process.execPath, [program, way, ...names], { cwd: folder });
  return JSON.parse(stdout);
}

const forAll = (result: object): object => Object.fromEntries(files.map((file) => [file, result]));

test('a command gets a fresh copy of both files each time, and the explorer sees their arrow functions', async () => {
  const expected = { counts: [1, 1, 1], end: 'complete', text: null, states: 9 };
  expect(await resultsOf('command', files)).toEqual(forAll(expected));
});

test('the library gets a fresh copy of both files each time, and its caller keeps the first', async () => {
  expect(await resultsOf('library', files)).toEqual(forAll({ first: 1, copies: [1, 1], firstAgain: 2 }));
});

test('in a fresh copy, require gives of an ES module what Node.js gives', async () => {
  const sources = {
    'named.mjs': 'export let calls = 0; export const call = () => ++calls;',
    'default.mjs': 'export default 1; export const other = 2;',
    'replaced.mjs': "const value = 7; export { value as 'module.exports' };",
    'shapes.cjs': `exports.count = () => {
      const [named, withDefault, replaced] = exports.loaded;
      named.call();
      return [Object.keys(named), named.calls, { ...withDefault }, replaced];
    };
    exports.loaded = [require('./named.mjs'), require('./default.mjs'), require('./replaced.mjs')];`,
  };
  for (const [name, source] of Object.entries(sources)) writeFileSync(join(folder, name), source);
  const shapes = [['call', 'calls'], 1, { __esModule: true, default: 1, other: 2 }, 7];
  expect(await resultsOf('library', ['shapes.cjs'])).toMatchObject({
    'shapes.cjs': { first: shapes, copies: [shapes, shapes] },
  });
});
