/** A module and its imports are loaded anew. This runs in a process of its own, since Vitest replaces `import()`. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';

const program = `
import { writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { importUserModule } from './src/system/user-module.ts';

async function load(files) {
  for (const [name, text] of Object.entries(files)) writeFileSync(name, text);
  const loaded = await importUserModule('main.mjs', () => {}).catch((error) => error);
  const names = Object.keys(loaded.digests ?? {}).map((path) => basename(path)).sort();
  process.stdout.write((loaded.message ?? loaded.exports.value + ' ' + names) + '\\n');
}
const version = (n) => ({
  'b.mjs': 'export default ' + n,
  'c.cjs': 'module.exports = require("./d.json")',
  'd.json': String(n),
});
await load({
  ...version(1),
  'main.mjs': 'import b from "./a.mjs"; import c from "./c.cjs"; export const value = b + "" + c',
  'a.mjs': 'export { default } from "./b.mjs"',
});
await load(version(2));
await load({ 'b.mjs': '\\nexport default ;' });
await load(version(3));
await load({ 'a.mjs': 'export default (await import("./" + "e.mjs")).default', 'e.mjs': 'export default 4' });
`;

test('each load has the files as they are, also after one that failed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const outfile = join(folder, 'program.mjs');
  const stdin = { contents: program, resolveDir: process.cwd() };
  await build({ stdin, outfile, bundle: true, format: 'esm', platform: 'node' });
  const { stdout, stderr } = spawnSync(process.execPath, [outfile], { cwd: folder, encoding: 'utf8' });
  expect((stdout + stderr).trim().split('\n')).toEqual([
    '11 a.mjs,b.mjs,c.cjs,d.json,main.mjs',
    '22 a.mjs,b.mjs,c.cjs,d.json,main.mjs',
    "Unexpected token ';' (at b.mjs:2)",
    '33 a.mjs,b.mjs,c.cjs,d.json,main.mjs',
    '43 a.mjs,c.cjs,d.json,e.mjs,main.mjs',
  ]);
});
