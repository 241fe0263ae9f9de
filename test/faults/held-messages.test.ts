/** Messages that are held back until the user delivers, drops or duplicates them. */
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { createHeldMessages, heldMessagesMax } from '../../src/faults/held-messages.js';

const key = (step: number) => ({ from: nodeId(0), incarnation: 1, step, part: 0 });

function waitingRoom() {
  const told: string[] = [];
  const held = createHeldMessages<string>({
    deliver: (item, { step }) => told.push(`${item} of ${step} delivered`),
    reportHeldOrLost: ({ step }, fate) => told.push(`${step} ${fate}`),
  });
  return { held, told };
}

describe('a held message', () => {
  test('is delivered in any order, each copy once', () => {
    const { held, told } = waitingRoom();
    held.add(key(1), 'a');
    held.add(key(2), 'b');
    expect([held.release(key(2), 'deliver'), held.release(key(1), 'deliver')]).toEqual([true, true]);
    expect(held.release(key(1), 'deliver')).toBe(false);
    expect(told).toEqual(['1 held', '2 held', 'b of 2 delivered', 'a of 1 delivered']);
  });

  test('is reported as lost when it is dropped, and as held again when it is duplicated', () => {
    const { held, told } = waitingRoom();
    held.add(key(1), 'a');
    held.release(key(1), 'duplicate');
    held.release(key(1), 'drop');
    held.release(key(1), 'deliver');
    expect(told).toEqual(['1 held', '1 held', '1 lost', 'a of 1 delivered']);
    expect(held.release(key(1), 'duplicate')).toBe(false);
  });

  test('is not added once the limit of held messages is reached', () => {
    const { held, told } = waitingRoom();
    for (let step = 0; step < heldMessagesMax; step++) expect(held.add(key(step), 'x')).toBe(true);
    expect(held.add(key(heldMessagesMax), 'x')).toBe(false);
    expect(held.release(key(0), 'duplicate')).toBe(false);
    expect(told).toHaveLength(heldMessagesMax);
    held.release(key(0), 'drop');
    expect(held.add(key(heldMessagesMax), 'x')).toBe(true);
  });
});
