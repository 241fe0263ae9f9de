/**
 * Messages and disk records keep the order of their fields when they are encoded and decoded. So a trace is the same
 * with and without encoding.
 */
// @module-tag slow
import { expect, test } from 'vitest';
import type { NodeId } from '../../src/paxos/ballot.js';
import type { Message } from '../../src/paxos/message.js';
import type { PersistRecord } from '../../src/paxos/effect.js';
import { createMachine } from '../../src/protocols/machines.js';
import { decodeMessage, encodeDatagram, unknownDiskId } from '../../src/schema/wire/datagram.js';
import { decodeDiskRecord, encodeDiskRecord } from '../../src/schema/wire/disk-records.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runWithRandomFaults } from '../../src/sim/seeds/run-seed.js';
import { presetNamed, verdictAlone } from '../sim/judged.js';
import { isFuzzing, testSeeds } from '../seeds.js';

const header = {
  cluster: unknownDiskId,
  configurationDigest: 1,
  from: 1 as NodeId,
  incarnation: 1,
  disk: unknownDiskId,
  to: 2 as NodeId,
  toDisk: unknownDiskId,
  step: 1,
  part: 0,
};

const messageThroughBytes = (message: Message) => {
  const decoded = decodeMessage(encodeDatagram(header, message));
  return decoded.ok && decoded.message;
};
const recordThroughBytes = (record: PersistRecord) => {
  const decoded = decodeDiskRecord(encodeDiskRecord(record));
  return decoded.ok && decoded.record;
};

test.each([
  ['run3', 15],
  ['replicas', 20],
  ['multicast', 15],
])('all messages and disk records of random runs of %s keep their field order', async (name, typesMin) => {
  const preset = await presetNamed(name);
  const types = new Set<string>();
  const reordered = new Map<string, string>();
  const compare = (type: string, before: object, after: object | false): void => {
    types.add(type);
    if (JSON.stringify(after) !== JSON.stringify(before)) reordered.set(type, JSON.stringify(before));
  };
  const compareAll = (record: TraceRecord): void => {
    for (const effect of record.kind === 'step' ? record.effects : []) {
      if (effect.type === 'send') compare(effect.message.type, effect.message, messageThroughBytes(effect.message));
      if (effect.type === 'persist')
        compare(`${effect.record.type} on disk`, effect.record, recordThroughBytes(effect.record));
    }
  };
  for (const seed of testSeeds([1, 2, 901])) {
    runWithRandomFaults({ preset, seed, createMachine, onRecord: compareAll }, verdictAlone);
  }
  expect([...reordered]).toEqual([]);
  if (!isFuzzing) expect(types.size).toBeGreaterThanOrEqual(typesMin);
});
