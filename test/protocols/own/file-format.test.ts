/** The mark of a protocol file's format. */
import { expect, test } from 'vitest';
import { nodesNeededOf, protocolProblem, protocolWarnings } from '../../../src/protocols/own/core/user-protocol.js';

const protocolWith = (exports: object) => ({ nodes: 3, create: () => ({}), ...exports });

test.each([
  [{ paxosTuiFormat: 2, nodesNeeded: 2 }, 2, []],
  [{ nodesNeeded: 2 }, null, [expect.stringContaining('add "export const paxosTuiFormat = 2"')]],
  [{ paxosTuiFormat: 1, nodesNeeded: 2 }, null, []],
  [{ nodesNeeded: () => 2 }, null, []],
])('a name of format 2 has a meaning only in a marked file: %o', (exports, needed, warnings) => {
  const protocol = protocolWith(exports);
  expect(protocolProblem(protocol)).toBeNull();
  expect(nodesNeededOf(protocol)).toBe(needed);
  expect(protocolWarnings(protocol)).toEqual(warnings);
});

test.each([
  [3, 'has format 3, but this paxos-tui reads only 1 and 2'],
  ['2', 'expected the number 1 or 2, found "2"'],
  [0, 'found 0'],
  [2.5, 'found 2.5'],
  [null, 'found null'],
])('the format %o is refused', (paxosTuiFormat, reason) => {
  expect(protocolProblem(protocolWith({ paxosTuiFormat }))).toContain(reason);
});
