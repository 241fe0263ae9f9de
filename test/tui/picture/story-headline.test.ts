/** In a story or a lecture, the second row tells of the step "N of M". On a page, it tells of the selected step. */
import { expect, onTestFinished, test } from 'vitest';
import { openBrokenVersion, openLecture } from '../../../src/cli/scenarios/open-playground.js';
import { replayBrokenVersion } from '../../../src/cli/scenarios/broken-version.js';
import { factsAt } from '../../../src/page/run-scene.js';
import { nextViolationRow, runStoryOf } from '../../../src/page/run-story.js';
import type { OpenTargetResult } from '../../../src/tui/commands/content.js';
import { installation, showGuided } from '../guided-run.js';
import { headline } from '../scene.js';

async function rowAtStep(opened: OpenTargetResult, step: number): Promise<string> {
  const { store, press } = await showGuided(opened, 120, 40);
  onTestFinished(() => store.close());
  for (let shown = 1; shown < step; shown++) press('right');
  return headline(store.facts);
}

test.each([
  ['forgets-accepted', 9, 'VIOLATED  a3 announces that it accepted x'],
  ['forgets-accepted', 18, 'VIOLATED  a3 announces that it accepted y'],
  ['forgets-promise', 6, 'VIOLATED  a3 promises ballot 1.p0'],
  ['forgets-promise', 16, 'VIOLATED  a3 accepts x in ballot 1.p0, although it had promised'],
  ['wiped-disk-votes', 17, 'VIOLATED  a3 sends a vote for y'],
  // This step has many waves, and the violation is not in the last.
  ['follower-answers-reads', 8, 'VIOLATED  c3 got the answer to "put a 1" before'],
  ['answers-before-sync', 19, 'VIOLATED  earlier · a3 votes for y'],
  ['recomputes-batch', 14, 'VIOLATED  earlier · r2 votes in slots 0 to 3'],
  // These votes are correct, but only with them are there two values.
  ['believes-one-vote', 16, 'TWO VALUES y x  a3 and a4 vote for y'],
  // The end of the run.
  ['executes-again', 20, 'VIOLATED  c3 got the answer "ok, 2 characters" to "append a x", but'],
])('%s at step %i begins with: %s', async (name, step, start) => {
  const row = await rowAtStep(await openBrokenVersion(name, installation), step);
  expect(row.slice(0, start.length)).toBe(start);
});

test('a step of a lecture has its own violation', async () => {
  const row = await rowAtStep(await openLecture('disk', 0, installation), 4);
  expect(row).toMatch(/^VIOLATED {2}a3 accepts x in ballot 1\.p0, although/);
});

test('a page has a violation at the row that `v` goes to, even if the checker reports it at the end', async () => {
  const story = runStoryOf((await replayBrokenVersion('believes-any-table', installation)).trace);
  const rowText = (row: number): string =>
    headline(factsAt(story, row, story.feed.timeline.momentAt(story.rowEvents[row] ?? 0)));
  const row = nextViolationRow(story, 0) ?? expect.fail('no violation');
  expect(rowText(row)).toMatch(/^VIOLATED {2}two member lists/);
  expect(rowText(story.stepRow(story.stepRow(row, 1), 1))).toMatch(/^VIOLATED {2}earlier · /);
});
