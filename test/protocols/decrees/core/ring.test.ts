/** Which neighbour a node of the ring election skips. */
import { expect, test } from 'vitest';
import { nodeId } from '../../../../src/paxos/ballot.js';
import { createRing, handleTokenTimer, startElection, stepRing } from '../../../../src/protocols/decrees/core/ring.js';
import { tokenSendsMax } from '../../../../src/protocols/decrees/core/timing.js';

const self = nodeId(0);
const next = nodeId(1);
const nodes = [self, next, nodeId(2)];
const acknowledgement = { type: 'token-ack', election: 1, candidate: self } as const;
const lastResend = { type: 'token-resend', election: 1, candidate: self, attempt: tokenSendsMax - 1 } as const;

test('a neighbour that has acknowledged the token is not suspected', () => {
  const ring = createRing(self, nodes);
  startElection(ring);
  stepRing(ring, next, acknowledgement);
  expect(handleTokenTimer(ring, lastResend)).toEqual([]);
});

test('a suspected neighbour gets tokens again once it has answered', () => {
  const ring = createRing(self, nodes);
  startElection(ring);
  expect(handleTokenTimer(ring, lastResend)).toContainEqual({ type: 'suspect', node: next });
  expect(startElection(ring)[0]).toMatchObject({ type: 'send', to: [2] });
  stepRing(ring, next, acknowledgement);
  expect(startElection(ring)[0]).toMatchObject({ type: 'send', to: [next] });
});
