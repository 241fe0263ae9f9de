/** Setting the loss ratio for all links or for one node, while other fault rules stay. */
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { withLossRatio } from '../../src/faults/rules.js';
import { type FaultRule, noFault } from '../../src/faults/settings.js';

const all = (lossRatio: number): FaultRule => ({ ...noFault, lossRatio });
const node3 = (lossRatio: number): FaultRule[] => [
  { ...noFault, from: nodeId(3), lossRatio },
  { ...noFault, to: nodeId(3), lossRatio },
];

describe('withLossRatio()', () => {
  test('loss for all links is one rule, for a node one in each direction', () => {
    expect(withLossRatio([], null, 0.2)).toEqual([all(0.2)]);
    expect(withLossRatio([], nodeId(3), 0.5)).toEqual(node3(0.5));
  });

  test('a new loss replaces the one set before for the same links, and no other', () => {
    expect(withLossRatio([all(0.2), ...node3(0.5)], null, 0.4)).toEqual([...node3(0.5), all(0.4)]);
    expect(withLossRatio([all(0.2), ...node3(0.5)], nodeId(3), 1)).toEqual([all(0.2), ...node3(1)]);
  });

  test('a loss of 0 removes the rules', () => {
    expect(withLossRatio([all(0.2), ...node3(0.5)], nodeId(3), 0)).toEqual([all(0.2)]);
  });

  test('rules that do anything else stay', () => {
    const others: FaultRule[] = [
      { ...noFault, lossRatio: 0.1, types: ['accept'] },
      { ...noFault, lossRatio: 0.1, duplicateRatio: 0.5 },
      { ...noFault, delayMaxMs: 20 },
      { ...noFault, reorderRatio: 0.1 },
      { ...noFault, burst: { enterRatio: 0.1, leaveRatio: 0.1, lossRatio: 1 } },
      { ...noFault, isHeld: true },
    ];
    expect(withLossRatio(others, null, 0)).toEqual(others);
  });
});
