/** A vote that a member has cast on its own disk counts, whatever later runs on other disks. */
// @module-tag slow
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runHere } from '../../cli/run-here.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function recorded(preset: string, seed: string) {
  const file = join(folder, `${preset}.ndjson`);
  const { stdout } = await runHere('sim', preset, '--seed', seed, '--strokes', '--record', file);
  return { file, stdout };
}

test("a second cluster's list of members does not discount the votes of the first", async () => {
  const { file, stdout } = await recorded('multicast', '177');
  expect(stdout).toContain('a second cluster was founded');
  expect((await runHere('why', file, '0')).stdout).toMatch(/^"v6" was chosen in slot 0/);
});

test('the diagram counts the votes of a node that has been started a second time', async () => {
  const { file, stdout } = await recorded('replicas', '6');
  expect(stdout).toContain('r1 ran as two processes');
  expect((await runHere('export', file, '--as', 'text')).stdout).toContain('slot 2 is CHOSEN: r0 and r1');
});
