/** A proposer without a value runs phase 1 to look for a decision. The screen says why that ballot goes no further. */
import { expect, test } from 'vitest';
import { createMachine } from '../../../../src/protocols/machines.js';
import { pictureOf } from '../../../../src/protocols/pictures.js';
import { replayScenario } from '../../../../src/sim/scenario/replay.js';
import { factsOf, feedOf, headline, steppedTo } from '../../../tui/scene.js';

function play(...commands: readonly string[]) {
  const blocks = ['format 2\ncluster proposers=2 acceptors=3 learners=1 clients=1', ...commands];
  const replay = replayScenario(blocks.map((each) => `${each}\n----\n`).join('\n'), createMachine);
  if (!replay.ok) expect.fail(replay.reason);
  const feed = feedOf(replay.trace);
  const ends = feed.eventLog.lines.filter(({ text }) => text.startsWith('ends ballot'));
  return { trace: replay.trace, facts: factsOf(feed), ends };
}

const prepared = ['restart p0', 'inject l5->p0 query', 'deliver all query', 'deliver all prepare'];
const promised = 'deliver all promise to=p0';

test('the log, the second row and the card say that there is nothing to propose', () => {
  const { facts, ends } = play(...prepared, 'duplicate a3->p0', 'drop a4->p0', promised);
  expect(ends).toMatchObject([{ level: 'info', text: expect.stringContaining('1.p0: it has no value to propose') }]);
  expect(headline(steppedTo({ ...facts, mayControl: false }))).toContain('p0 has a quorum of promises, but no value');
  const cards = pictureOf(facts).groups.flatMap((group) => group.cards);
  expect(cards.find(({ name }) => name === 'p0')?.standing?.text).toBe('idle');
});

test.each([
  ['lacks a quorum', [...prepared, 'drop a2->p0', 'drop a3->p0']],
  ['has got a value meanwhile', [...prepared, 'propose c6 value=x to=p0', 'deliver c6->p0']],
  ['has begun a higher ballot', [...prepared, 'ballot p0']],
  ['has restarted', [...prepared, 'restart p0']],
  ['was pre-empted', ['inject p1->a2 prepare 5.p1', 'deliver all prepare', ...prepared, 'deliver all rejected']],
])('the log does not say so of a proposer that %s', (_, commands) => {
  expect(play(...commands, promised).ends).toEqual([]);
});
