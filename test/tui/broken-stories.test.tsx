/** What the dashboard shows at the telling step of a broken version. */
// @module-tag slow
import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { openBrokenVersion } from '../../src/cli/scenarios/open-playground.js';
import type { BugName } from '../../src/paxos/bugs.js';
import { protocolScreenOf } from '../../src/protocols/screens.js';
import { slotState } from '../../src/tui/panes/slot-pane.js';
import { hindrances } from '../../src/tui/picture/hindrance.js';
import { hasLostVote } from '../../src/views/trace/node-view.js';
import { installation, showGuided } from './guided-run.js';
import { headerRows } from './scene.js';

/** `step` is the N of "N of M". */
async function storyAt(bug: BugName, step: number) {
  const { store, press, guide, screen } = await showGuided(await openBrokenVersion(bug, installation), 240, 60);
  for (let shown = 1; shown < step; shown++) press('right');
  store.refreshScreen();
  const { state, facts } = store;
  const [firstRow, secondRow] = headerRows(state, facts, 2).map((row) => stripVTControlCharacters(row).trim());
  const caption = guide.steps[step - 1]?.text;
  return { facts, firstRow, secondRow, caption, screen: screen().join('\n'), [Symbol.dispose]: () => store.close() };
}

test.each<[BugName, number, string]>([
  ['counts-refusals', 8, 'r0 takes "put a 1" as decided for slot 0, with 1 of the 2 votes that it needs'],
  ['believes-any-table', 7, 'Slot 0 is CHOSEN: a1 and a2 accepted "x"'],
  ['unites-runs', 12, 'Slot 0 is CHOSEN: a1 and a2 accepted "x"'],
  ['founds-alone', 5, 'p1 sends its next probe to the acceptors'],
  ['heeds-unseated-proposers', 16, 'Slot 0 is CHOSEN: a1 and a3 accepted "no-op"'],
])('the caption of %s at step %i says: %s', async (bug, step, text) => {
  using story = await storyAt(bug, step);
  expect(story.caption).toContain(text);
});

test.each<[BugName, number]>([
  ['believes-any-table', 7],
  ['unites-runs', 12],
])('in %s, a list of members from an earlier cluster makes no acceptor look wiped', async (bug, step) => {
  using story = await storyAt(bug, step);
  const { cluster } = story.facts;
  expect([...cluster.nodes.values()].filter((node) => hasLostVote(node, cluster))).toEqual([]);
  expect(hindrances(story.facts)).toEqual([]);
});

test.each<[BugName, number]>([
  ['believes-any-run', 4],
  ['heeds-unseated-proposers', 16],
  ['unites-runs', 18],
])('%s is not called safe at step %i, which follows from a forged message', async (bug, step) => {
  using story = await storyAt(bug, step);
  expect(story.firstRow).toMatch(/^checking/);
});

test.each<[BugName, number, string]>([
  ['recomputes-batch', 13, 'ballot 1.r0 is used for two values'],
  ['founds-alone', 8, 'was used too early'],
  ['counts-refusals', 10, 'only 1 member accepted that value'],
])('the second row of %s names the violation at step %i, which brings no other news', async (bug, step, text) => {
  using story = await storyAt(bug, step);
  expect(story.secondRow).toContain(text);
});

test.each<[BugName, number, string]>([
  ['counts-refusals', 8, 'claimed'],
  ['executes-again', 7, 'decided'],
])('the state of slot 0 in %s at step %i is %s', async (bug, step, word) => {
  using story = await storyAt(bug, step);
  expect(slotState(story.facts.slots.slotAt(0), story.facts)).toBe(word);
});

test('the table does not say that a replica has executed the slot that it skipped', async () => {
  using story = await storyAt('applies-over-holes', 11);
  const { facts } = story;
  const columns = protocolScreenOf(facts).columns(160);
  const executed = columns.find(({ title }) => title === 'executed') ?? expect.fail('no column');
  const r1 = [...facts.cluster.nodes.values()].find(({ label }) => label === 'r1') ?? expect.fail('no r1');
  expect(executed.text(r1, facts, 9)).toBe('#1');
});

test.each<BugName>(['omits-slots-from-promise', 'forgets-mark'])(
  'the second row of %s names the no-op, a later violation, and not the correct part of that step',
  async (bug) => {
    using story = await storyAt(bug, 13);
    expect(story.secondRow).toContain('ballot 2.r2 was used for no-op in slot 0');
  },
);

test('no prepare is drawn in flight when all messages are said to be lost', async () => {
  using story = await storyAt('adopts-lowest-pvalue', 7);
  expect(story.caption).toBe('All messages in flight are lost.');
  expect(story.screen).not.toMatch(/(prepare 1\.r0|pre-vote) ▶/);
});

test('a card has the value that a proposer resends in place of its first', async () => {
  using story = await storyAt('recomputes-value', 19);
  expect(story.screen).toMatch(/value +y → x/);
});

test('a card has the ballot that a proposer has not stored, with its promises', async () => {
  using story = await storyAt('reuses-ballot', 23);
  expect(story.screen).toMatch(/p1 1\.p1 ─+ phase 1.*\n.*\n.*promises ● ○ ○/);
});

test('the diagram keeps two kills apart if a restart lies between them', async () => {
  using story = await storyAt('wiped-member-votes', 12);
  expect(story.screen).toMatch(/ r1 is killed.* r1 restarts.* r0 is killed/s);
});

test('a list of members that an acceptor has only saved is not the list of the cluster', async () => {
  using story = await storyAt('forgets-table-in-force', 15);
  expect(story.secondRow).toContain('no proposer reaches 3 acceptors');
  expect(story.screen).toContain('2 of 3 voters, no quorum');
});

test('a single answer has a latency, but no rate', async () => {
  using story = await storyAt('reads-unconfirmed', 5);
  expect(story.secondRow).not.toContain('answers a second');
  expect(story.screen).toMatch(/answers\/s – +latency 7 ms/);
});
