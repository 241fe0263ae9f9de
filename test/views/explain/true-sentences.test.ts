/** Explanations that are easy to get wrong, each checked in a scenario that shows the case. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { PlayState } from '../../../src/schema/playground.js';
import { playedFreely, playgroundOf } from '../../sim/play/tables.js';

function playedToEnd(scenario: string): PlayState {
  const path = join(import.meta.dirname, '../../../scenarios', `${scenario}.txt`);
  const playground = playgroundOf(readFileSync(path, 'utf8'));
  while (playground.playNextStep() === null);
  return playground.state();
}

const plannedCrash = 'faults/a-planned-crash-counts-from-when-it-was-planned';
const looksAgain = 'learners/a-proposer-that-found-nothing-looks-again';

const rows: readonly (readonly [scenario: string, present: string, absent: string])[] = [
  [plannedCrash, 'The disk still holds the promise for ballot 3.p0', 'forgotten'],
  [plannedCrash, 'after writing to disk but before replying', 'after-persist'],
  ['proposers/an-old-decree-continues-when-somebody-asks', 'In decree 0, p0 sees that x is chosen', 'does not count'],
  ['basics/requests-of-two-decrees-do-not-disturb-each-other', 'In decree 0, ', 'does not count'],
  ['learners/a-proposer-tells-learners-that-missed-the-votes', 'so p0 sends the decision.', 'l4 again'],
  ['network/messages-may-come-in-any-order', 'a3 has already voted in ballot 1.p0', 'asked twice'],
  ['ballots/a-restarted-proposer-never-reuses-a-ballot', 'that is not on disk.', 'answers received'],
  ['learners/a-decision-survives-a-crash', 'The disk still holds the decision for x', 'no promise and no vote'],
  ['friends/a-friend-that-restarts-knows-what-its-disk-holds', 'and the decision for The Big', 'next time'],
  ['crashes/one-sync-answers-many', 'a2 must first finish a disk write', 'queued'],
  ['crashes/one-sync-answers-many', 'waits for the command "sync a2"', '1.p1 waits'],
  ['crashes/a-crash-before-the-sync-leaves-no-trace', 'No message is in flight.', '(nothing)'],
  ['proposers/a-report-above-the-own-ballot-pre-empts', 'a vote in the higher ballot 4.p1', 'must propose'],
  ['proposers/a-rejection-of-an-older-ballot-does-not-pre-empt', 'not give up ballot 2.p0', 'gives up ballot 2.p0'],
  [looksAgain, "does not need a4's promise", 'in a lower ballot. p0 has a quorum of promises'],
  ['election/a-stalled-election-is-repeated', 'A sender that is still running', 'it will send the message again'],
  ['election/a-node-that-missed-start-asks-for-it', 'p0 sends its id', 'sets timer'],
];

test.each(rows)('%s says "%s", and not "%s"', (scenario, present, absent) => {
  const text = playedToEnd(scenario)
    .playedCommands.flatMap(({ explanation }) => explanation)
    .join(' ');
  expect(text).toContain(present);
  expect(text).not.toContain(absent);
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
