/** A broadcast stores bytes. Wherever a value is shown, it reads as it was typed. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, expectTypeOf, test } from 'vitest';
import type { Bytes, Stored, Text } from '../../../../src/paxos/encoding/value-bytes.js';
import { runHere } from '../../../cli/run-here.js';
import { feedAt, screenOf, stateAt } from '../../../tui/scene.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-accent-'));
const [preset, recording, lecture] = [
  join(folder, 'accent.yaml'),
  join(folder, 'run.ndjson'),
  join(folder, 'talk.txt'),
];

beforeAll(async () => {
  const nodes = 'nodes: { proposers: 1, acceptors: 3, learners: 1 }\ntransport: { type: multicast }';
  writeFileSync(preset, `title: An accent\nteaches: Text.\n${nodes}\nclients: [{ values: [Café] }]\n`);
  writeFileSync(
    lecture,
    '# An accent\nformat 2\n\nrun ./accent.yaml\n\nuntil c1 submits Café\nIt leaves.\n\nuntil chosen Café\nCafé it is.\n',
  );
  await runHere('sim', preset, '--record', recording);
});
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['sim', preset],
  ['check', recording],
  ['why', recording],
  ['lecture', lecture],
  ...['text', 'svg', 'mermaid', 'shiviz'].map((format) => ['export', recording, '--as', format]),
])('%s %#', { tags: 'slow' }, async (...words) => {
  const { code, stdout } = await runHere(...words);
  expect([code, stdout.includes('Café'), stdout.includes('Ã')]).toEqual([0, true, false]);
});

test.each(['picture', 'table'] as const)('the %s and the lists of the dashboard', async (nodeView) => {
  const screen = screenOf(stateAt(200, 60, { nodeView }), await feedAt(preset, 20_000)).join('\n');
  expect(screen).toContain('Café');
  expect(screen).not.toContain('Ã');
});

test('neither bytes nor a stored value pass as text', () => {
  expectTypeOf<Bytes>().not.toExtend<Text>();
  expectTypeOf<Stored>().not.toExtend<Text>();
  expectTypeOf<Text>().not.toExtend<Bytes>();
});
