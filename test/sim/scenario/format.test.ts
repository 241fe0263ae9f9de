/** The format of scenario files: stated in the file, compared exactly, and independent of the words of screens. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createMachine } from '../../../src/protocols/machines.js';
import { compareReplay } from '../../../src/sim/scenario/comparison.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';

function replayed(text: string) {
  const replay = replayScenario(text, createMachine);
  if (!replay.ok) throw new Error(`${replay.line}: ${replay.reason}`);
  return replay;
}

const stuck = replayed(
  '# A comment.\ncluster acceptors=3\nkill a2\nkill a3\npropose c5 value=x\nobstacle\nverdict',
).text;

test('a written scenario states its format once, before the first command', () => {
  expect(stuck).toMatch(/^# A comment\.\nformat 2\ncluster /);
  expect(replayed(stuck).text).toBe(stuck);
});

test('an obstacle is printed by kind and fields', () => {
  expect(stuck).toContain('\nobstacle: too-few-acceptors down=a2,a3 able=1 total=3 needed=2\n');
});

test('a change to any word of any expected line fails', () => {
  const lines = stuck.split('\n');
  const changed = replayed(stuck).blocks.flatMap(({ line, actualLines }) =>
    actualLines.flatMap((text, index) =>
      [...text.matchAll(/\w+/g)].map((word) =>
        lines.with(line + 1 + index, `${text.slice(0, word.index)}z${text.slice(word.index)}`).join('\n'),
      ),
    ),
  );
  expect(changed.length).toBeGreaterThan(50);
  expect(changed.filter((text) => compareReplay(replayed(text)).passes)).toEqual([]);
});

test.each([
  ['format 3\ncluster acceptors=3', 1, 'use a later version'],
  ['format: two\ncluster acceptors=3', 1, 'expected "format 2"'],
  ['cluster acceptors=3\n\nformat 2', 3, 'before the first command'],
])('%j is refused', (text, line, reason) => {
  expect(replayScenario(text, createMachine)).toMatchObject({
    ok: false,
    line,
    reason: expect.stringContaining(reason),
  });
});

test('the notation imports nothing from the folder of the words that screens show', () => {
  const folder = join(import.meta.dirname, '../../../src/sim/scenario/notation');
  const imports = readdirSync(folder).flatMap(
    (file) => readFileSync(join(folder, file), 'utf8').match(/(?<=from ')[^']+/g) ?? [],
  );
  expect(imports.length).toBeGreaterThan(10);
  expect(imports.filter((path) => /\/views\/|-text\.js$/.test(path))).toEqual([]);
});
