/** A fault of the network excuses a learner that stays behind only if it acts on a message. */
// @module-tag slow
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createMachine } from '../../../../src/protocols/machines.js';
import { replayScenario } from '../../../../src/sim/scenario/replay.js';

/** In this run, l1 stays behind for good once a1 has crashed. */
const deafLearner = readFileSync(new URL('../../../../gallery/keeps-losing-table.txt', import.meta.url), 'utf8');

test.each([
  ['partition a1 | a2 a3 p2 c1 l1', true],
  ['cut p2 -> l1', true],
  ['delay 10s a1 -> l1', true],
  ['partition l1 a2 | a3', false],
  ['cut l1 -> a3', true],
  ['delay 2s a3 -> l1', false],
])('after "%s", progress is violated: %s', (fault, isViolated) => {
  const text = deafLearner.replace('\nquietly wait 35s\n', `\n${fault}\n----\n\nquietly wait 35s\n`);
  expect(text).toContain(fault);
  const replay = replayScenario(text, createMachine);
  expect(replay.ok && replay.blocks.at(-1)?.actualLines).toEqual([
    isViolated ? expect.stringContaining('progress is violated: slot=1 ') : 'all properties hold so far',
  ]);
});
