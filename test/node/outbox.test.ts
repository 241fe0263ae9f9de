/** The outbox that batches a worker's records into frames for the hub. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { batchRecordsMax, createRecordOutbox, linkBounds } from '../../src/node/control-link.js';
import { nodeId } from '../../src/paxos/ballot.js';
import type { NodeRecord } from '../../src/schema/trace.js';

const { waitingRecords: waitingRecordsMax, waitingCharacters: waitingCharactersMax } = linkBounds;

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

const recordOf = (sequence: number, address = ''): NodeRecord => {
  const envelope = { node: nodeId(1), incarnation: 1, sequence, atMs: 0 };
  return { ...envelope, kind: 'refused', reason: 'garbage', bytes: 0, address, message: null, datagrams: 1 };
};

/** An outbox whose frames are kept as lists of sequence numbers. */
function start() {
  const frames: number[][] = [];
  const hub = { takes: true };
  const outbox = createRecordOutbox({
    canWrite: () => hub.takes,
    write: (frame) => frames.push(JSON.parse(frame).records.map(({ sequence }: NodeRecord) => sequence)),
  });
  return { frames, outbox, hub };
}

test('the first records after an idle period are sent together within a few milliseconds', () => {
  const { frames, outbox } = start();
  outbox.add(recordOf(0));
  outbox.add(recordOf(1));
  expect(frames).toEqual([]);
  vi.advanceTimersByTime(5);
  expect(frames).toEqual([[0, 1]]);
});

test('many batches out of turn hold up no later record', () => {
  const { frames, outbox } = start();
  for (let count = 0; count < 100; count++) {
    outbox.add(recordOf(count));
    outbox.flush();
  }
  outbox.add(recordOf(100));
  vi.advanceTimersByTime(50);
  expect(frames.at(-1)).toEqual([100]);
});

test('a worker that has only answered roll calls is still idle', () => {
  const { frames, outbox } = start();
  for (let count = 0; count < 100; count++) outbox.sendAfterRecords('{"records":[]}');
  frames.length = 0;
  outbox.add(recordOf(0));
  vi.advanceTimersByTime(5);
  expect(frames).toEqual([[0]]);
});

test('the first few batches are sent quickly, and then one every 50 ms', { tags: 'slow' }, () => {
  const { frames, outbox } = start();
  const addFor = (ms: number): void => {
    for (let passedMs = 0; passedMs < ms; passedMs++) {
      outbox.add(recordOf(frames.flat().length));
      vi.advanceTimersByTime(1);
    }
  };
  addFor(12);
  expect(frames.length).toBeGreaterThanOrEqual(4);
  addFor(1_000);
  const { length } = frames;
  addFor(1_000);
  expect(frames.length - length).toBeLessThanOrEqual(20);
  vi.advanceTimersByTime(1_000);
  addFor(12);
  expect(frames.length - length).toBeGreaterThanOrEqual(24);
});

test('a full batch is sent without waiting, in order and with a bounded number of records', () => {
  const { frames, outbox } = start();
  for (let sequence = 0; sequence < 3 * batchRecordsMax; sequence++) outbox.add(recordOf(sequence));
  expect(frames.map(({ length }) => length)).toEqual([batchRecordsMax, batchRecordsMax, batchRecordsMax]);
  expect(frames.flat()).toEqual(Array.from({ length: 3 * batchRecordsMax }, (_zero, index) => index));
});

test('long records are split into frames far below the size limit of the hub', () => {
  const { frames, outbox } = start();
  for (let sequence = 0; sequence < 100; sequence++) outbox.add(recordOf(sequence, 'x'.repeat(60_000)));
  outbox.flush();
  expect(frames.flat()).toHaveLength(100);
  expect(Math.max(...frames.map(({ length }) => length))).toBeLessThan(20);
});

test('a hub that is behind gets nothing until it has caught up, and then everything', () => {
  const { frames, outbox, hub } = start();
  hub.takes = false;
  for (let sequence = 0; sequence < 1_200; sequence++) outbox.add(recordOf(sequence));
  vi.advanceTimersByTime(1_000);
  expect(frames).toEqual([]);
  hub.takes = true;
  vi.advanceTimersByTime(50);
  expect(frames.flat()).toEqual(Array.from({ length: 1_200 }, (_zero, index) => index));
});

test('if the queue for the hub is full, new records are dropped, which leaves a sequence gap', { tags: 'slow' }, () => {
  const { frames, outbox, hub } = start();
  hub.takes = false;
  for (let sequence = 0; sequence < waitingRecordsMax + 10; sequence++) outbox.add(recordOf(sequence));
  hub.takes = true;
  outbox.flush();
  outbox.add(recordOf(waitingRecordsMax + 10));
  outbox.flush();
  expect(frames.flat()).toHaveLength(waitingRecordsMax + 1);
  expect(frames.flat().slice(-2)).toEqual([waitingRecordsMax - 1, waitingRecordsMax + 10]);
});

test('long records fill the queue sooner, and a node that stops still shows the gap', { tags: 'slow' }, () => {
  const { frames, outbox, hub } = start();
  hub.takes = false;
  const text = 'é'.repeat(waitingCharactersMax / 16);
  for (let sequence = 0; sequence < 20; sequence++) outbox.add(recordOf(sequence, text));
  hub.takes = true;
  outbox.finish();
  expect(frames.flat().slice(-2)).toEqual([15, 19]);
});

test.each([
  [true, [0, 1, 2]],
  [false, [2]],
])('a node that stops sends all, or else its newest record (the socket has room: %s)', (takes, sent) => {
  const { frames, outbox, hub } = start();
  hub.takes = takes;
  for (const sequence of [0, 1, 2]) outbox.add(recordOf(sequence));
  outbox.finish();
  expect(frames.flat()).toEqual(sent);
});
