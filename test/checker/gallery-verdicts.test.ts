/** A verdict on a broken version of Paxos must not contradict the steps that its scenario shows. */
// @module-tag slow
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createMachine } from '../../src/protocols/machines.js';
import { replayScenario } from '../../src/sim/scenario/replay.js';
import { verdictSentences } from '../../src/sim/scenario/verdict.js';

const rows: readonly (readonly [scenario: string, present: string, absent?: string])[] = [
  ['recomputes-value', 'x in ballot 1.p1, but that ballot already has another value', 'has not stored'],
  ['recomputes-value', 'the second value has 0 valid votes'],
  ['reuses-ballot', 'y in ballot 1.p0, but that ballot already has another value', 'has not stored'],
  ['reuses-ballot', 'the second value has 0 valid votes'],
  ['recomputes-batch', 'but that ballot is used for two values', 'has not stored'],
  ['founds-twice', 'but that ballot is used for two values', 'has not stored'],
  ['counts-twins-promises', 'but that ballot is used for two values', 'has not stored'],
  ['counts-twins-promises', 'reports that it accepted "y"', 'never accepted'],
  ['counts-twins-promises', 'that value has 0 valid votes'],
  ['reuses-round-of-unseated', 'but that ballot is used for two values', 'has not stored'],
  ['reuses-round-of-unseated', 'that value has 0 valid votes'],
  ['joiner-votes', 'r3 is not a member, so this vote does not count', 'has not stored'],
  ['wiped-member-votes', 'r1 is not a member, so this vote does not count', 'has not stored'],
  ['forgets-accepted', 'has not stored this vote', 'another value'],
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
