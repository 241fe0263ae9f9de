/** Planned requests in a lecture, and in the commands that leave them out. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { installationAt } from '../../src/cli/on-computer.js';
import { readLecture } from '../../src/cli/scenarios/lecture.js';
import { runHere } from './run-here.js';

test('a lecture reaches the moments that its run plans', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'talk.txt');
  const faults = '[{ at: 1s, do: kill leader }, { at: 2s, do: propose get A, client: c4 }]';
  const steps = 'until r0 crashes\nIt dies.\n\nuntil c4 gets-answer\nAnother one answers.\n';
  writeFileSync(file, `# Talk\nformat 2\n\nrun replicas\nfaults: ${faults}\n\n${steps}`);
  const played = await readLecture(file, installationAt(new URL('../../src/main.tsx', import.meta.url).href));
  expect(played.ok ? played.lecture.steps : played.reason).toHaveLength(2);
});

test.each([
  ['replicas', '--small'],
  ['examples/paxos.mjs', '--swarm'],
])('sim %s %s says that it leaves them out', { tags: 'slow' }, async (name, option) => {
  const { stderr } = await runHere('sim', name, option, '--seed', '1', '--set', 'faults=[{at: 1s, do: propose get A}]');
  expect(stderr).toMatch(/leaves out .*planned requests/);
});
