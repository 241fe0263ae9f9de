/**
 * A file that a protocol loads is instrumented, whatever their endings are. The loads run in a process of their
 * own, since Vitest replaces `import()`.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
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

/** It has an arrow function whose `this` only instrumented code shows. */
const helperOf = (kind: Kind): string => `
class Pinger {
  pings${typed(kind)} = 0;
  handlers = { ping: () => { this.pings = Math.min(this.pings + 1, 2); return [{ decide: 1 }]; } };
  start() { return [{ send: { type: 'ping' }, to: [0, 1] }]; }
  message(_from, { type }) { return this.handlers[type](); }
}
${exporting(kind, 'Pinger')}`;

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
${exporting(entry, 'nodes, create')}`;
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

test('the explorer sees the arrow functions of a file that the protocol loads', async () => {
  const program = await bundle('../system/fixtures/load-each.ts');
  const { stdout } = await execa(process.execPath, [program, ...files], { cwd: folder });
  const expected = { end: 'complete', text: null, states: 9 };
  expect(JSON.parse(stdout)).toEqual(Object.fromEntries(files.map((file) => [file, expected])));
});
