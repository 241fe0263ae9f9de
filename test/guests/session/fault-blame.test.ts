/** Whether the current faults can explain why a hosted program did not answer a request. */
import { expect, test } from 'vitest';
import { noFault } from '../../../src/faults/settings.js';
import { mayFaultsBlockRequests } from '../../../src/guests/session/advice.js';
import type { NodeId } from '../../../src/paxos/ballot.js';

const [one, other] = [0, 1] as NodeId[] as [NodeId, NodeId];
const well = { isUp: true, isPaused: false };

test.each([
  [false, 'there are no faults', [], [], [well]],
  [
    false,
    'all messages are late, and some are lost',
    [{ lossRatio: 0.2, delayMinMs: 100, delayMaxMs: 100 }],
    [],
    [well],
  ],
  [true, 'a node is cut off', [{ to: one, lossRatio: 1 }], [], [well]],
  [true, 'messages are held back', [{ isHeld: true }], [], [well]],
  [true, 'the network is partitioned', [], [[one], [other]], [well]],
  [true, 'a program is paused', [], [], [well, { ...well, isPaused: true }]],
  [true, 'a program is down', [], [], [{ ...well, isUp: false }, well]],
])('mayFaultsBlockRequests() is %s if %s', (expected, _name, rules, groups, programs) => {
  expect(mayFaultsBlockRequests({ rules: rules.map((rule) => ({ ...noFault, ...rule })), groups }, programs)).toBe(
    expected,
  );
});
