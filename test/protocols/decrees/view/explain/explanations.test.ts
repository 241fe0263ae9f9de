/**
 * The explanation of each step, checked against a golden file. Each block has commands, followed by the explanation of
 * its last command. `vitest -u` rewrites the explanations; review each change.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { playedFreely } from '../../../../sim/play/tables.js';

const path = join(import.meta.dirname, 'explanations.txt');
const blocks = readFileSync(path, 'utf8').trimEnd().split('\n\n');

function told(block: string): string {
  const lines = block.split('\n');
  const asked = lines.slice(0, lines.indexOf('----') + 1);
  const [cluster = '', ...commands] = asked.slice(1, -1);
  const last = playedFreely(cluster, ...commands)
    .state()
    .playedCommands.at(-1);
  return [...asked, ...(last?.explanation ?? [])].join('\n');
}

test('the explanation of every step matches the golden file', async () => {
  expect(blocks.length).toBeGreaterThan(50);
  expect(new Set(blocks.map((block) => block.split('\n')[0])).size).toBe(blocks.length);
  await expect(`${blocks.map(told).join('\n\n')}\n`).toMatchFileSnapshot(path);
});
