/** However a protocol's parts are exported and spread over files, each way of running gives it the same verdict. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { simulate } from '../../../src/library.js';
import { removeTemporaryFolders, start } from '../../cli/program.js';

const root = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => {
  rmSync(root, { recursive: true });
  removeTemporaryFolders();
});

const deciding = (value: string): string =>
  `export const nodes = 2;\nexport const create = (id) => ({ start: () => [{ decide: ${value} }] });`;

/** The first file is the protocol. Each verdict is the same in every run, so that real processes get it too. */
const layouts: readonly (readonly [string, 0 | 1 | 2, { readonly [name: string]: string }])[] = [
  [
    'invariants beside a default export',
    1,
    {
      'main.mjs': `export default { nodes: 2, create: () => ({ start: () => [{ decide: 1 }] }) };
      export const invariants = { never: () => false };`,
    },
  ],
  [
    'a failed console.assert',
    1,
    {
      'main.mjs': `${deciding('1')}\nexport const invariants = { never() { console.assert(false); } };`,
    },
  ],
  [
    'a CommonJS file that is both required and imported',
    1,
    {
      'main.mjs': `import { pick } from './rule.cjs';\nimport './config.cjs';\n${deciding('pick(id)')}`,
      'rule.cjs': "const { isOwn } = require('./config.cjs');\nexports.pick = (id) => (isOwn ? id : 0);",
      'config.cjs': 'exports.isOwn = true;',
    },
  ],
  [
    'an export * from CommonJS',
    1,
    {
      'main.mjs': `export * from './base.cjs';\nexport const invariants = { never: () => false };`,
      'base.cjs': 'exports.nodes = 2;\nexports.create = () => ({ start: () => [{ decide: 1 }] });',
    },
  ],
  [
    'an old compiled file beside its source',
    1,
    {
      'main.ts': `import { pick } from './rule.js';\n${deciding('pick(id)')}`,
      'rule.ts': 'export const pick = (id: number): number => id;',
      'rule.js': 'export const pick = () => 0;',
    },
  ],
  [
    'a file that has only types',
    0,
    {
      'main.ts': `export * from './types.js';\n${deciding('1')}`,
      'types.ts': 'export type Value = string;',
      'package.json': '{ "type": "module" }',
    },
  ],
  [
    'a file that looks at how it is run',
    1,
    {
      'main.mjs': `import { realpathSync } from 'node:fs';
      if (realpathSync(process.argv[1]) === import.meta.filename) console.log('a demo');
      ${deciding("typeof require === 'undefined' && typeof module === 'undefined' ? id : 0")}`,
    },
  ],
  [
    'JSON that is imported without an attribute',
    1,
    {
      'main.ts': `import settings from './settings.json';\n${deciding('settings.isOwn ? id : 0')}`,
      'settings.json': '{ "isOwn": true }',
    },
  ],
  ['an import by the paths of tsconfig.json', 2, { 'main.ts': `import '@/value';\n${deciding('1')}` }],
];

test.each(layouts)('%s: exit code %i', async (_, expected, files) => {
  const folder = mkdtempSync(join(root, 'layout-'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const file = `./${Object.keys(files)[0]}`;
  for (const words of [
    `sim ${file}`,
    `sim ${file} --seeds 1..2 --cores 1`,
    `explore ${file} --timers 0 --crash 0`,
    ...(expected === 0 ? [] : [`explore ${file}`]),
    `${file} --headless`,
  ]) {
    const program = start(words.split(' '), { cwd: folder });
    const { code } = await program.exit;
    expect(code, `${words}\n${program.stdout()}${program.stderr()}`).toBe(expected);
  }
  const inLibrary = (): number => simulate({ protocol: join(folder, file), seeds: 2 }).verdict.violations.length;
  if (expected === 2) expect(inLibrary).toThrow('neither a file nor a package');
  else expect(inLibrary()).toBe(expected);
});
