/** The export `paxosTuiFormat` of a protocol file. */
import { expect, test } from 'vitest';
import { readProtocol } from '../../../src/protocols/own/core/read-protocol.js';
import { nodesNeededOf, protocolWarnings } from '../../../src/protocols/own/core/user-protocol.js';

const main = { nodes: 3, nodesNeeded: 2, create: () => ({}) };

test.each([{ paxosTuiFormat: 2 }, {}])('a file with %o has all features, and gets no warning', (mark) => {
  const protocol = readProtocol({ ...main, ...mark });
  expect(nodesNeededOf(protocol)).toBe(2);
  expect(protocolWarnings(protocol)).toEqual([]);
});

test.each([
  [3, 'has format 3, but this paxos-tui reads only 2'],
  [1, 'expected the number 2, found 1; write "export const paxosTuiFormat = 2"'],
  ['2', 'found "2"'],
  [2.5, 'found 2.5'],
  [null, 'found null'],
])('the format %o is refused, in the protocol and beside it', (paxosTuiFormat, reason) => {
  expect(() => readProtocol({ default: { ...main, paxosTuiFormat } })).toThrow(reason);
  expect(() => readProtocol({ default: main, paxosTuiFormat })).toThrow(reason);
});
