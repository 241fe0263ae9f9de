/** Commands as data: what is printed parses to the same move. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { formatMove } from '../../../src/sim/scenario/move.js';
import { parseMove, playedMove } from '../../../src/sim/scenario/parse-move.js';

test('each command of the shipped scenarios is the same move once it is printed', () => {
  const folder = join(import.meta.dirname, '../../../scenarios');
  const commands = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.txt'))
    .flatMap((file) => readFileSync(join(folder, file), 'utf8').match(/^.+(?=\n----$)/gm) ?? []);
  const moves = [...new Set(commands)].map(playedMove);
  expect(new Set(moves.map(({ type }) => type)).size).toBeGreaterThan(25);
  expect(moves.map(formatMove).map(playedMove)).toEqual(moves);
});

test.each([
  ['quietly  deliver p0 -> a2, a3 prepare 1.p0 [2]', 'quietly deliver p0->a2,a3 prepare 1.p0 [2]'],
  ['drop all to=l5 accepted', 'drop all accepted to=l5'],
  ['propose c6 to=p0 value=put a 1', 'propose c6 value=put a 1 to=p0'],
  ['wipe a2', 'restart a2 wiped'],
  ['partition p0,a2|p1', 'partition p0 a2 | p1'],
])('%s is printed as %s', (typed, printed) => {
  expect(formatMove(playedMove(typed))).toBe(printed);
});

test.each(['wait 0s', 'deliver p0', 'start a2 twice', 'partition p0', 'submit c1 value=x to=p1', 'lead r0 by r1'])(
  '%s is refused',
  (line) => expect(parseMove(line).ok).toBe(false),
);
