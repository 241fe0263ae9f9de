/** The sentence about the faults in force. */
import { expect, test } from 'vitest';
import { type FaultRule, noFault } from '../../../src/faults/settings.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { faultsSentence } from '../../../src/views/sentences/process-sentences.js';

const [a, b, c] = [nodeId(1), nodeId(2), nodeId(3)];
const cut = (from: typeof a, to: typeof a): FaultRule => ({ ...noFault, from, to, lossRatio: 1 });
const told = (...rules: FaultRule[]): string => faultsSentence({ seed: 1, rules, groups: [] }, (node) => `n${node}`);

test('cut links are listed together and once each, after the other faults', () => {
  expect(told(cut(a, b), { ...noFault, lossRatio: 0.2 }, cut(b, a), cut(a, c), cut(a, b))).toBe(
    'the network loses 20 % of all messages. It also loses every message from n1 to n2 and n3, from n2 to n1',
  );
});

test('a link that loses only one message type, or only some messages, is not listed as cut', () => {
  expect(told({ ...cut(a, b), types: ['accept'] }, { ...cut(a, b), lossRatio: 0.5 })).toBe(
    'the network loses 100 % of all accept messages from n1 to n2. It also loses 50 % of all messages from n1 to n2',
  );
});
