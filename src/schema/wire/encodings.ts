/** Encodings for the fields of messages and disk records: numbers, ids, texts, lists, ballots, configurations. */
import type { Ballot, NodeId, Proposal, Slot } from '../../paxos/ballot.js';
import { batchLengthMax } from '../../paxos/encoding/command.js';
import { cacheTextDigest } from '../../paxos/encoding/digest.js';
import { type Member, type MemberConfiguration, memberIdStride } from '../../paxos/members.js';
import {
  type ByteReader,
  faultSoFar,
  readFlag,
  readHex64,
  readText,
  readUint16,
  readUint32,
  recordFault,
  writeFlag,
  writeHex64,
  writeText,
  writeUint16,
  writeUint32,
} from './bytes.js';
import { type Encoding, objectOf } from './codec.js';

const uint16: Encoding<number> = { write: writeUint16, read: readUint16, shape: 'count' };
const uint32As = <Id extends number>(): Encoding<Id> => ({
  write: writeUint32,
  read: readUint32 as (reader: ByteReader) => Id,
  shape: 'uint32',
});
const uint32 = uint32As<number>();
const node = uint32As<NodeId>();
const slot = uint32As<Slot>();
const flag: Encoding<boolean> = { write: writeFlag, read: readFlag, shape: 'boolean' };
/** The id of a disk: 16 hexadecimal digits. */
const disk: Encoding<string> = { write: writeHex64, read: readHex64, shape: 'disk' };

const textUpTo = (bytesMax: number): Encoding<string> => ({
  write: (writer, text) => writeText(writer, text, bytesMax),
  read: (reader) => readText(reader, bytesMax),
  shape: 'text',
});

/** Maximum number of UTF-8 bytes for a UTF-16 unit. */
export const utf8BytesPerCodeUnit = 3;
const batchBytesMax = utf8BytesPerCodeUnit * batchLengthMax;

/**
 * A batch: the client commands of one slot. Decoding also caches the batch's digest, since hashing the raw bytes now is
 * faster than hashing the decoded text later.
 */
const batch: Encoding<string> = {
  ...textUpTo(batchBytesMax),
  read(reader) {
    const start = reader.offset + 2; // Skips the two-byte length prefix.
    const text = readText(reader, batchBytesMax);
    if (faultSoFar(reader) === null) cacheTextDigest(text, reader.bytes, start, reader.offset);
    return text;
  },
};

/** A value or null. A flag says whether a value follows. */
const nullable = <Value>(encoding: Encoding<Value>): Encoding<Value | null> => ({
  write(writer, value) {
    writeFlag(writer, value !== null);
    if (value !== null) encoding.write(writer, value);
  },
  read: (reader) => (readFlag(reader) ? encoding.read(reader) : null),
  shape: { nullable: encoding.shape },
});

/** A list. The number of items comes first, in 16 bits. */
const listOf = <Item>(item: Encoding<Item>, itemsMax = 0xffff): Encoding<readonly Item[]> => ({
  write(writer, items) {
    writeUint16(writer, items.length);
    for (const each of items) item.write(writer, each);
  },
  read(reader) {
    const count = readUint16(reader);
    if (count > itemsMax) recordFault(reader, 'over-long');
    const items: Item[] = [];
    while (items.length < count && faultSoFar(reader) === null) items.push(item.read(reader));
    return items;
  },
  shape: { list: item.shape },
});

/**
 * A ballot. Nearly every message contains one, so a hand-written `read` replaces the slower generic loop over fields.
 */
const ballot: Encoding<Ballot> = {
  ...objectOf<Ballot>({ round: uint32, node }),
  read: (reader) => ({ round: readUint32(reader), node: readUint32(reader) as NodeId }),
};
const slotProposal = objectOf<Proposal>({ ballot, value: batch });

const member = objectOf<Member>({ node, seat: node, disk });
const configuration = objectOf<MemberConfiguration>({
  number: uint32,
  from: slot,
  members: listOf(member, memberIdStride),
  quorums: objectOf({ phase1: uint16, phase2: uint16 }),
});

export const encodings = {
  uint16,
  uint32,
  node,
  slot,
  flag,
  disk,
  batch,
  ballot,
  slotProposal,
  configuration,
  textUpTo,
  nullable,
  listOf,
};
