/** With a model, the search finds an old primary that still answers reads, and accuses no primary that does not. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { removeTemporaryFolders, start } from '../../cli/program.js';
import { isLong } from '../../seeds.js';
import { primaryBackupText } from './primary-backup.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
  removeTemporaryFolders();
});

async function run(words: string): Promise<readonly [code: number | null, output: string]> {
  const program = start(words.split(' '), { cwd: folder });
  const { code } = await program.exit;
  return [code, program.stdout() + program.stderr()];
}

const seeds = isLong ? '1..1000' : '72..79';

test.each<[string, object]>([
  ['udp', {}],
  ['tcp', { orderedLinks: true, noLoss: true, noDuplicates: true, noRestarts: true, nodesDownMax: 1 }],
])('%s: a stale read is found, shrunk and recorded', async (name, assumptions) => {
  writeFileSync(join(folder, `${name}-stale.cjs`), primaryBackupText(true, assumptions));
  writeFileSync(join(folder, `${name}-right.cjs`), primaryBackupText(false, assumptions));
  const violation = 'c3 got 1 for "get", but the model allows only 2';
  const [code, found] = await run(`sim ${name}-stale.cjs --seeds ${seeds} --record ${name}.ndjson`);
  expect([code, found]).toEqual([1, expect.stringContaining(violation)]);
  expect(Number(/shrunk from \d+ to (\d+) steps/.exec(found)?.[1])).toBeLessThan(25);
  expect(await run(`check ${name}.ndjson`)).toEqual([1, expect.stringContaining(violation)]);
  const [rightCode, passed] = await run(`sim ${name}-right.cjs --seeds ${seeds} --repeat-every 7`);
  expect([rightCode, passed]).toEqual([0, expect.stringContaining('the answers fit the model')]);
  expect(found + passed).not.toMatch(/leave the|left the/);
});
