/**
 * The binary encoding of disk records, used by real and simulated nodes. A table gives each record's type code, its
 * fields, and the names that recordings use for them.
 */
import type { NonCheckpointRecord, PersistRecord } from '../../paxos/effect.js';
import {
  createByteReader,
  createByteWriter,
  faultAtEnd,
  faultSoFar,
  finishWriting,
  readLongText,
  readUint32,
  readUint8,
  recordFault,
  writeLongText,
  writeUint32,
  writeUint8,
} from './bytes.js';
import { createCodec, type Encoding, encodings, type LayoutTable } from './codec.js';
import { configurations, decreeProposal } from './messages.js';

const { uint32, slot, disk, batch, ballot, slotProposal, listOf } = encodings;

/** Maximum length of a snapshot: a gigabyte. */
const snapshotBytesMax = 2 ** 30;
const snapshotText: Encoding<string> = {
  write: (writer, text) => writeLongText(writer, text, snapshotBytesMax),
  read: (reader) => readLongText(reader, snapshotBytesMax),
  shape: 'snapshot',
};

export const logRecordTable = {
  'log-round': { codes: { 4: { round: uint32 } } },
  'log-promised': { codes: { 5: { ballot }, 12: { ballot, to: disk } } },
  'log-accepted': { codes: { 6: { ballot, first: slot, values: listOf(batch) } } },
  'log-decided': { codes: { 7: { first: slot, proposals: listOf(slotProposal) } } },
  'log-known': { codes: { 8: { decided: slot } } },
  'log-members': { codes: { 9: { configurations } } },
  'log-snapshot': {
    codes: {
      10: { slot, digest: uint32, text: snapshotText },
      13: { slot, digest: uint32, text: snapshotText, compactedBelow: slot },
    },
    released: { compactedBelow: 'mark' },
  },
} as const satisfies LayoutTable<NonCheckpointRecord>;
const logRecordCodec = createCodec<NonCheckpointRecord>(logRecordTable);

/** The record types of a replicated log have codes from 4 up. Inside a checkpoint they are renumbered from 0. */
const firstLogRecordCode = 4;
const logRecords: Encoding<readonly NonCheckpointRecord[]> = {
  write(writer, records) {
    writeUint32(writer, records.length);
    for (const record of records) {
      const layout = logRecordCodec.layoutOf(record);
      writeUint8(writer, layout.code - firstLogRecordCode);
      layout.write(writer, record);
    }
  },
  read(reader) {
    const count = readUint32(reader);
    const records: NonCheckpointRecord[] = [];
    while (records.length < count && faultSoFar(reader) === null) {
      const layout = logRecordCodec.byCode[readUint8(reader) + firstLogRecordCode];
      if (layout === undefined) recordFault(reader, 'garbage');
      else records.push(layout.read(reader));
    }
    return records;
  },
  shape: 'log-records',
};

export const diskRecordTable = {
  round: { codes: { 0: { decree: slot, round: uint32 } } },
  promised: { codes: { 1: { decree: slot, ballot } } },
  accepted: { codes: { 2: { decree: slot, proposal: decreeProposal } } },
  decided: { codes: { 3: { decree: slot, proposal: decreeProposal } } },
  ...logRecordTable,
  checkpoint: { codes: { 11: { records: logRecords } } },
} as const satisfies LayoutTable<PersistRecord>;
const codec = createCodec<PersistRecord>(diskRecordTable);

/** Returns the type of a record, or null for an unknown code. */
export const diskRecordTypeOf = (code: number): PersistRecord['type'] | null => codec.byCode[code]?.type ?? null;

/** Encodes a record. Throws a RangeError if the record exceeds the limits of the format. */
export function encodeDiskRecord(record: PersistRecord): Uint8Array {
  const writer = createByteWriter();
  const layout = codec.layoutOf(record);
  writeUint8(writer, layout.code);
  layout.write(writer, record);
  return finishWriting(writer);
}

/** Decodes a record. Never throws. `reason` is a fragment for an error message, such as "unknown record type 99". */
export function decodeDiskRecord(
  bytes: Uint8Array,
): { ok: true; record: PersistRecord } | { ok: false; reason: string } {
  const reader = createByteReader(bytes, 0);
  const code = readUint8(reader);
  const layout = codec.byCode[code];
  if (layout === undefined) return { ok: false, reason: `unknown record type ${code}` };
  const record = layout.read(reader);
  const fault = faultAtEnd(reader);
  return fault === null
    ? { ok: true, record }
    : { ok: false, reason: `${fault}, in a record of ${bytes.length} bytes` };
}
