/** Explanations that are easy to get wrong, each checked in a scenario that shows the case. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test, vi } from 'vitest';
import { installationAt } from '../../../../../src/cli/on-computer.js';
import { type PlayOptions, playByHand } from '../../../../../src/cli/play/play.js';
import type { PlayState } from '../../../../../src/schema/playground.js';
import { playedFreely, playgroundOf } from '../../../../sim/play/tables.js';

function playedToEnd(scenario: string): PlayState {
  const path = join(import.meta.dirname, '../../../../../scenarios', `${scenario}.txt`);
  const playground = playgroundOf(readFileSync(path, 'utf8'));
  while (playground.playNextStep() === null);
  return playground.state();
}

const plannedCrash = 'faults/a-planned-crash-counts-from-when-it-was-planned';
const looksAgain = 'learners/a-proposer-that-found-nothing-looks-again';

const rows: readonly (readonly [scenario: string, present: string, absent?: string])[] = [
  [plannedCrash, 'The disk still holds the promise for ballot 3.p0', 'forgotten'],
  [plannedCrash, 'after writing to disk but before replying', 'after-persist'],
  ['proposers/an-old-decree-continues-when-somebody-asks', 'In decree 0, p0 sees that x is chosen', 'does not count'],
  ['basics/requests-of-two-decrees-do-not-disturb-each-other', 'In decree 0, ', 'does not count'],
  ['learners/a-proposer-tells-learners-that-missed-the-votes', 'so p0 sends the decision.', 'l4 again'],
  ['network/messages-may-come-in-any-order', 'a3 has already voted in ballot 1.p0', 'asked twice'],
  ['ballots/a-restarted-proposer-never-reuses-a-ballot', 'that is not on disk.', 'answers received'],
  ['learners/a-decision-survives-a-crash', 'The disk still holds the decision for x', 'no promise and no vote'],
  ['friends/a-friend-that-restarts-knows-what-its-disk-holds', 'and the decision for "The Big', 'next time'],
  ['crashes/one-sync-answers-many', 'a2 must first finish a disk write', 'queued'],
  ['crashes/one-sync-answers-many', 'waits for the command "sync a2"', '1.p1 waits'],
  ['crashes/a-crash-before-the-sync-leaves-no-trace', 'No message is in flight.', '(nothing)'],
  ['proposers/a-report-above-the-own-ballot-pre-empts', 'a vote in the higher ballot 4.p1', 'must propose'],
  ['proposers/a-rejection-of-an-older-ballot-does-not-pre-empt', 'not give up ballot 2.p0', 'gives up ballot 2.p0'],
  [looksAgain, "does not need a4's promise", 'in a lower ballot. p0 has a quorum of promises'],
  ['election/a-stalled-election-is-repeated', 'A sender that is still running'],
  ['election/a-node-that-missed-start-asks-for-it', 'p0 sends its id', 'sets timer'],
  ['election/a-stalled-election-is-repeated', 'so p0 keeps waiting', 'sets timer'],
  ['../gallery/recomputes-value', 'That is the first vote for x in ballot 1.p1', 'x is already chosen'],
  ['../gallery/recomputes-value', "p1 wrongly counts a2's vote for y", 'p1 KNOWS'],
  ['../gallery/recomputes-value', 'p1 must ignore that vote', 'p1 ignores'],
  ['../gallery/reuses-ballot', 'A quorum (a3 and a4) has accepted y', '(a2 and a3) has accepted y'],
  ['../gallery/reuses-ballot', 'p0 needs 2 votes for y in this ballot, but has only 1 (from a3)', 'p0 KNOWS'],
  ['../gallery/reuses-ballot', 'but a3 reports a vote for y in the same ballot', 'a2 and a3 report'],
  ['../gallery/accept-keeps-promise', 'a3 must reject lower ballots', 'a3 rejects'],
  ['../gallery/accept-keeps-promise', 'a3 has voted in the higher ballot 1.p1', 'has promised the higher'],
  ['../gallery/promises-any-ballot', 'a3 forgot the promise for ballot 1.p1.', 'a3 has promised no higher'],
  ['../gallery/votes-while-refusing', 'a3 replied "accepted" without voting. p0 concludes too early', 'p0 KNOWS'],
  ['../gallery/wiped-disk-votes', 'a3 must not promise, but promises anyway'],
  ['../gallery/counts-late-promises', 'ballot 1.p0 must not count', 'does not count'],
  ['../gallery/counts-across-ballots', 'l5 needs 2 votes for x in this ballot'],
  ['../gallery/proposes-again-unprepared', 'without any promise for this ballot', 'having received any'],
  ['../gallery/takes-rejection-for-promise', 'p1 does not give up this ballot', 'next ballot will be higher'],
  ['../gallery/never-asks-itself', 'counts only once. Repeated lines are left out.', 'only once. Amy does not know'],
];

test.for(rows)('%s says "%s"', { tags: 'slow' }, ([scenario, present, absent]) => {
  const text = playedToEnd(scenario)
    .playedCommands.flatMap(({ explanation }) => explanation)
    .join(' ');
  expect(text).toContain(present);
  if (absent !== undefined) expect(text).not.toContain(absent);
});

test.each<[file: string, present: string, absent?: string]>([
  ['scenarios/proposers/an-old-decree-continues-when-somebody-asks', 'Nothing is chosen in decree 9;'],
  ['gallery/wiped-member-votes', 'so it must not vote'],
  [
    'gallery/raises-mark-at-restart',
    'Repeated lines are left out.',
    'saved answer. r1 gets an already executed command from c3, so it just sends the saved answer. c3 sends',
  ],
])('the printout of %s says "%s"', { tags: 'slow' }, async (file, present, absent) => {
  const root = join(import.meta.dirname, '../../../../..');
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const installation = installationAt(pathToFileURL(join(root, 'src/main.tsx')).href);
  await playByHand(join(root, `${file}.txt`), { print: true } as PlayOptions, installation);
  const text = write.mock.calls.map(([chunk]) => String(chunk).replace(/\s+/g, ' ')).join('');
  expect(text).toContain(present);
  if (absent !== undefined) expect(text).not.toContain(absent);
});

test('a crashed proposer no longer knows the decision', () => {
  expect(playedToEnd(looksAgain).chosenValues[0]?.learnedBy).toEqual(['p1', 'l5', 'c6']);
});

test('a wiped learner is not told to stop voting', () => {
  const { playedCommands } = playedFreely(
    'cluster proposers=1 acceptors=3 learners=1 clients=1',
    'restart l4 wiped',
  ).state();
  expect(playedCommands.at(-1)?.explanation.at(-1)).toBe('l4 restarts with an empty disk, and remembers nothing.');
});
