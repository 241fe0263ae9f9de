/** A scenario's command that ignores words is played, and gets a warning. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { moveWarning } from '../../../src/sim/scenario/move-warning.js';
import { playedMove } from '../../../src/sim/scenario/parse-move.js';
import { runHere } from '../../cli/run-here.js';

const warningOf = (line: string): string | null => moveWarning(playedMove(line), true);

test.each([
  ['restart a1 wiped', 'a2'],
  ['crash a1,a2 written', 'to disk'],
  ['state a1', 'a3'],
  ['hold-disk a1', 'a2'],
  ['open-decree 1', 'now'],
  ['lead r0 with r1', 'r2'],
  ['heal', 'a1'],
  ['quietly verdict', 'nonsense here'],
  ['pause a1,a2', 'for a while'],
  ['lie a1', 'a2'],
])('after "%s", the words "%s" are named as ignored', (command, words) => {
  expect(warningOf(`${command} ${words}`)).toBe(`"${words}" is ignored, so this command means "${command}"`);
  expect(warningOf(command)).toBeNull();
});

test.each([
  ['plan-crash a1 never again', '"again" is ignored'],
  ['hold to=a1 to=a2', '"to=a2" is ignored'],
  ['release p0->a1,a2 prepare', '"release" takes only the first message'],
  ['partition p0 a1 a2', 'no "|" separates the groups, so this command means "partition p0 | a1 | a2"'],
  ['quietly partition p0,a1 a2', 'means "quietly partition p0 a1 | a2"'],
])('"%s" gets a warning', (command, warning) => expect(warningOf(command)).toContain(warning));

test.each([
  'kill a1 a2',
  'partition p0 a1|a2',
  'pause a1 a2',
  'hold from=p0 to=a1',
  'release p0->a1 prepare',
  'deliver p0->a1,a2 prepare',
])('"%s" gets no warning', (command) => expect(warningOf(command)).toBeNull());

test('each command that opens a scenario shows the warning', { tags: 'slow' }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'mine.txt');
  const lecture = join(folder, 'lecture.txt');
  writeFileSync(file, 'cluster acceptors=3\nkill a1\nlie a2 a3\n');
  writeFileSync(lecture, `# Mine\nformat 2\n\nrun ${file}\n\nuntil a1 crashes\nOne is gone.\n`);
  const warned = { code: 0, stderr: expect.stringContaining(`${file}:3: "a3" is ignored`) };
  expect(await runHere('scenario', file)).toMatchObject(warned);
  expect(await runHere('lecture', lecture, '--headless')).toMatchObject(warned);
  expect((await runHere('play', file, '--print')).stdout).toContain('Note: "a3" is ignored');
});
