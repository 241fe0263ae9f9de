/** A node's disk holds changes, and still gives back exactly what was saved last. */
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { simulate } from '../../../src/library.js';
import { diskWriteOf, type PersistRecord } from '../../../src/paxos/effect.js';
import { SavedData, wholeSave, writtenText } from '../../../src/protocols/own/core/saved-data.js';
import { changeBetween, textAfter } from '../../../src/protocols/own/core/text-change.js';
import { decodeDiskRecord, encodeDiskRecord } from '../../../src/schema/wire/disk-records.js';
import { testSeeds } from '../../seeds.js';

const entries = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, index) => ({ term: 1, id: from + index, command: 'put a 1' }));
const disk = { term: 9, log: entries(0, 500), store: entries(1000, 1500), commit: 9 };

test.each<[string, object]>([
  ['a list grows', { log: entries(0, 501) }],
  ['four places change at once', { term: 10, log: entries(0, 501), store: entries(1000, 1501), commit: 10 }],
  ['a list loses its beginning', { log: entries(100, 500) }],
  ['a list loses its end', { log: entries(0, 400) }],
  ['two lists change places', { log: disk.store, store: disk.log }],
])('the change is short when %s', (_name, changed) => {
  const [before, after] = [JSON.stringify(disk), JSON.stringify({ ...disk, ...changed })];
  const change = changeBetween(before, after);
  expect(textAfter(before, change)).toBe(after);
  expect(JSON.stringify(change).length).toBeLessThan(300);
});

test.each(testSeeds(5))(
  'seed %i: after any saves and restarts, the disk gives back the last save',
  { tags: 'slow' },
  (seed) => {
    const random = seededRandom(seed);
    const list: string[] = [];
    let records: readonly PersistRecord[] = [];
    let saved = new SavedData();
    let changes = 0;
    for (let step = 0; step < 300; step++) {
      const item = ['😀', '😁', 'é"\\', `${step}`][random.between(0, 3)]?.repeat(random.between(1, 30)) ?? '';
      list.splice(random.between(0, list.length), random.between(0, 1), item);
      const effect = saved.write(wholeSave(JSON.stringify(list)));
      if (effect.type !== 'persist') throw new Error(`a save became ${effect.type}`);
      const write = diskWriteOf([effect.record]);
      const read = write.records.map(encodeDiskRecord).map(decodeDiskRecord);
      records = [...(write.replacesAllRecords ? [] : records), ...read.flatMap((each) => (each.ok ? each.record : []))];
      changes += Number(!write.replacesAllRecords);
      expect(new SavedData(records).read()).toEqual(list);
      if (random.between(0, 9) === 0) saved = new SavedData(records);
    }
    expect(changes).toBeGreaterThan(200);
  },
);

test('small data is written whole', () => {
  const saved = new SavedData();
  const written = ['{"term":1}', '{"term":2}'].map((json) => writtenText(saved.write(wholeSave(json))));
  expect(written).toEqual(['{"term":1}', '{"term":2}']);
});

test('ten times the requests give about ten times the recording, also across a restart', { tags: 'slow' }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  const bytesOf = (count: number): number => {
    const create = (_id: number, _nodes: unknown, saved: unknown) => ({
      log: (saved as { log: unknown[] } | undefined)?.log ?? [],
      describe() {
        return this.log.length;
      },
      request(id: number, request: unknown) {
        this.log[id] = request;
        return [{ save: { last: id, log: this.log } }, { answer: 'ok', to: id }];
      },
    });
    const protocol = { nodes: 1, create, requests: entries(0, count) };
    const run = simulate({ protocol, faults: [{ at: '300ms', restart: 'n0' }] });
    expect(run.states).toEqual([count]);
    run.save(join(folder, 'run.ndjson'));
    return statSync(join(folder, 'run.ndjson')).size;
  };
  const ratio = bytesOf(600) / bytesOf(60);
  rmSync(folder, { recursive: true });
  expect(ratio).toBeLessThan(12);
});
