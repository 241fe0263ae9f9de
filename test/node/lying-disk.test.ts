/** A lying disk on top of fake storage. The test decides when each sync completes. */
import { expect, test } from 'vitest';
import { decreeNumber } from '../../src/paxos/ballot.js';
import type { PersistRecord } from '../../src/paxos/effect.js';
import { createLyingDisk } from '../../src/node/storage/storage.js';

const round = (number: number): PersistRecord => ({ type: 'round', decree: decreeNumber(0), round: number });

function stand() {
  const told: string[] = [];
  const syncs: (() => void)[] = [];
  const rounds = (records: readonly PersistRecord[]): string =>
    records.map((record) => (record.type === 'round' ? record.round : '?')).join(' ');
  const disk = createLyingDisk({
    diskId: '0000000000000001',
    recoveredRecords: [],
    append: (records, durable) => {
      told.push(`writes ${rounds(records)}`);
      syncs.push(() => durable({ records: records.length, durationUs: 9 }));
    },
    writeTornBatch: (records) => told.push(`tears ${rounds(records)}`),
  });
  const append = (...numbers: number[]): void =>
    disk.append(numbers.map(round), (sync) => told.push(`${numbers.join(' ')} durable in ${sync?.durationUs} us`));
  return { disk, told, append, finish: () => syncs.shift()?.() };
}

test('an honest disk writes and syncs', () => {
  const { told, append, finish } = stand();
  append(1);
  finish();
  expect(told).toEqual(['writes 1', '1 durable in 9 us']);
});

test('a lying disk reports writes as durable at once and writes nothing, not even a torn batch', () => {
  const { disk, told, append } = stand();
  disk.setLying(true);
  append(1);
  append(2, 3);
  disk.writeTornBatch([round(4)]);
  expect(told).toEqual(['1 durable in 0 us', '2 3 durable in 0 us']);
});

test('a disk that stops lying writes all deferred records as one batch before the next one', () => {
  const { disk, told, append, finish } = stand();
  disk.setLying(true);
  append(1);
  append(2);
  disk.setLying(false);
  append(3);
  expect(told.slice(2)).toEqual(['writes 1 2']);
  disk.writeTornBatch([round(4)]); // Skipped: it would overwrite the records not yet written.
  finish();
  expect(told.slice(2)).toEqual(['writes 1 2', 'writes 3']);
  finish();
  expect(told.at(-1)).toBe('3 durable in 9 us');
  disk.writeTornBatch([round(5)]);
  expect(told.at(-1)).toBe('tears 5');
});

test('a disk that lies again while it writes deferred records also defers the waiting batch', () => {
  const { disk, told, append, finish } = stand();
  disk.setLying(true);
  append(1);
  disk.setLying(false);
  append(2);
  disk.setLying(true);
  finish();
  expect(told.slice(1)).toEqual(['writes 1', '2 durable in 0 us']);
  disk.setLying(false);
  expect(told.at(-1)).toBe('writes 2');
});
