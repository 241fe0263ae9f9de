/** A verdict on a broken version of Paxos must not contradict the steps that its scenario shows. */
// @module-tag slow
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createMachine } from '../../src/protocols/machines.js';
import { brokenVersionOf } from '../../src/sim/gallery/broken-versions.js';
import { replayScenario } from '../../src/sim/scenario/replay.js';
import { verdictSentences } from '../../src/sim/scenario/verdict.js';
import { runExhibit } from '../sim/gallery/kills.js';

const rows: readonly (readonly [scenario: string, present: string, absent?: string])[] = [
  ['recomputes-value', 'is used for two values', 'accept-respects-promise'],
  ['reuses-ballot', 'two different values, y and x, are chosen', 'accept-respects-promise'],
  ['recomputes-batch', 'ballot 1.r0 is used for two values', 'accept-respects-promise'],
  ['founds-twice', 'two member lists both claim to be configuration 0', 'accept-respects-promise'],
  ['counts-twins-promises', 'two different values are chosen in slot 0: "y" and "x"', 'accept-respects-promise'],
  ['counts-twins-promises', 'ballot 2.p2 was used for "x" in slot 0, although "y" was chosen', 'learned-means-chosen'],
  ['reuses-round-of-unseated', 'but "y" was chosen', 'accept-respects-promise'],
  ['joiner-votes', 'r3 accepts "put a 1" for slot 0 in ballot 1.r0, but is not a member', 'accept-respects-promise'],
  ['joiner-votes', 'r0 and r3 sent votes for it. The vote from r3 does not count, because r3 is not a member', 'disk'],
  ['wiped-member-votes', 'a node that loses its disk is no longer a member', 'accept-respects-promise'],
  ['changes-at-once', 'two different values are chosen in slot 1', 'not among the members'],
  ['changes-at-once', 'they take effect at different slots', 'does not count'],
  ['forgets-accepted', 'has not stored this vote', 'another value'],
  ['forgets-accepted', 'two different values, x and y, are chosen', 'treats'],
  ['wiped-disk-votes', 'two different values, x and y, are chosen', 'treats'],
  ['forgets-promise', 'a3 accepts x in ballot 1.p0, although it had promised the higher ballot 1.p1'],
  ['votes-while-refusing', 'a3 does not accept x in ballot 1.p0, because it had promised the higher ballot', 'disk'],
  ['ballots-without-node', 'a3 promises ballot 1.p1, but does not store this promise', 'disk'],
  ['forgets-promise', 'two different values, x and y, are chosen', 'decided'],
  ['small-phase-2-quorum', 'two different values, x and y, are decided'],
  ['counts-votes-of-other-ballots', 'only 2 members accepted that value in ballot 3.r0'],
  ['unites-runs', 'ballot 5.p2 was used for no-op', 'proposes'],
  ['unites-runs', 'two different values are chosen', 'restart'],
  ['answers-before-sync', 'a3 restarted and forgot', 'false alarm'],
  ['unites-runs', 'l2 finished slot 0 without printing "x"', 'learned "x"'],
  ['heeds-unseated-proposers', 'l2 finished slot 0 without printing "x"', 'learned "x"'],
  ['counts-votes-without-digest', 'l1 finished slot 0 without printing "x"', 'learned "x"'],
  ['wiped-member-votes', 'only its first value counts', 'no slot of the log'],
  ['one-part-is-a-promise', 'only its first value counts', 'no slot of the log'],
  ['forgets-table-in-force', 'although the needed nodes ran and no fault cut them off'],
  ['raises-mark-at-restart', 'although the needed nodes ran and no fault cut them off'],
  ['never-asks-itself', 'although the needed nodes ran and no fault cut them off'],
  ['counts-votes-without-digest', 'l1 applies no-op in slot 0', 'checksum'],
];

test.for(rows)('the verdict of %s says: %s', ([scenario, present, absent]) => {
  const path = join(import.meta.dirname, '../../gallery', `${scenario}.txt`);
  const replay = replayScenario(readFileSync(path, 'utf8'), createMachine);
  if (!replay.ok) throw new Error(`${scenario}:${replay.line}: ${replay.reason}`);
  const verdict = verdictSentences(replay.trace).join('\n');
  expect(verdict).toContain(present);
  if (absent !== undefined) expect(verdict).not.toContain(absent);
});

// In these runs, a leader that has not applied a change yet counts votes or promises of the old members.
test.for([3, 10, 16])('a node may follow either version of a list of members (seed %i)', (seed) => {
  const { violations } = runExhibit(brokenVersionOf('changes-at-once'), seed, true).verdict;
  const properties = violations.map(({ property }) => property);
  expect(properties).toContain('membership');
  expect(properties).not.toContain('learned-means-chosen');
  expect(properties).not.toContain('safe-at');
});
