/** The index that finds a message by its key, compared with a linear search. */
// @module-tag slow
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { NodeId } from '../../src/paxos/ballot.js';
import type { MessageKey } from '../../src/paxos/node-runner.js';
import { isSameMessageKey } from '../../src/faults/held-messages.js';
import { MessageIndex } from '../../src/views/trace/message-index.js';

type Sent = { readonly id: number; readonly key: MessageKey };

test('the index finds the same message as a linear search, until the message is dropped', async () => {
  const step = fc.record({
    from: fc.integer({ min: 0, max: 2 }).map((node) => node as NodeId),
    incarnation: fc.integer({ min: 1, max: 2 }),
    /** The parts that go to other nodes. The gaps are messages that the node sent to itself. */
    parts: fc.subarray([0, 1, 2, 3, 4]),
    isToldTwice: fc.boolean(),
    forgotten: fc.integer({ min: 0, max: 4 }),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const messages: Sent[] = [];
      const index = new MessageIndex<Sent>(messages);
      const all: Sent[] = [];
      for (const [number, { from, incarnation, parts, isToldTwice, forgotten }] of steps.entries()) {
        for (const part of isToldTwice ? [...parts, ...parts] : parts) {
          const sent = { id: all.length, key: { from, incarnation, step: number, part } };
          all.push(sent);
          messages.push(sent);
          index.add(sent);
        }
        index.dropMessages(messages.splice(0, forgotten));
        for (const { key } of all) {
          const kept = messages.findLast((message) => isSameMessageKey(message.key, key));
          expect(index.find(key)).toBe(kept);
          if (kept === undefined) expect(index.wasDropped(key)).toBe(true);
        }
      }
      expect(index.find({ from: 7 as NodeId, incarnation: 1, step: 0, part: 4e9 })).toBeUndefined();
    }),
    { numRuns: 200 },
  );
});
