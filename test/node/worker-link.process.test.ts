/** A real worker whose link to the hub ends, and is made again. */
import { expect, test } from 'vitest';
import { decreeNumber, nodeId } from '../../src/paxos/ballot.js';
import { createWorkerStand } from './fixtures/worker-stand.js';

const stand = createWorkerStand();

test("a worker's records survive a reconnection", async () => {
  const { visit } = await stand.booted();
  await visit.close();
  await stand.impostor.send(visit, { type: 'prepare', decree: decreeNumber(0), ballot: { round: 4, node: nodeId(0) } });
  const again = await stand.hub.visit();
  expect(again.hello).toEqual(visit.hello);
  stand.impostor.introduce(again);
  const { header } = await stand.impostor.hears('promise');

  // Records keep their order, so the step of this frame comes after all that were made without a link.
  again.say({ type: 'open-decree', decree: decreeNumber(1) });
  await again.record((each) => each.kind === 'step' && each.input.type === 'open-decree' && each.input.decree === 1);
  const sequences = [...visit.records, ...again.records].map(({ sequence }) => sequence);
  expect(sequences).toContain(header.step);
  expect(sequences).toEqual(sequences.map((_sequence, index) => index));
});
