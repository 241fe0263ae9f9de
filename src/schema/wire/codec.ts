/**
 * Builds binary writers and readers from a description of each type's fields.
 * - An encoding writes and reads one value, such as a number.
 * - A layout describes one type of object. It gives the encoding of each field.
 * - A codec is a set of layouts. A numeric code identifies each layout.
 */
import type { Ballot, NodeId, Proposal, Slot } from '../../paxos/ballot.js';
import { batchLengthMax } from '../../paxos/encoding/command.js';
import { cacheTextDigest } from '../../paxos/encoding/digest.js';
import { type Member, type MemberConfiguration, memberIdStride } from '../../paxos/members.js';
import {
  type ByteReader,
  type ByteWriter,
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

export type Encoding<Value> = {
  /** Writes a value. If the value is too large to be read back, throws a RangeError that names the offending number. */
  readonly write: (writer: ByteWriter, value: Value) => void;
  /** Reads a value. Never throws: a decoding error is recorded in `reader`, and the result is then meaningless. */
  readonly read: (reader: ByteReader) => Value;
  readonly shape: RecordedShape;
};

/** The JSON type of a field in recordings. trace-parser.ts uses it to validate what it reads. */
export type RecordedShape =
  | 'uint32'
  | 'count'
  | 'boolean'
  | 'disk'
  | 'text'
  | 'snapshot'
  | 'log-records'
  | { readonly nullable: RecordedShape }
  | { readonly list: RecordedShape }
  | { readonly fields: { readonly [name: string]: RecordedShape } };

/**
 * The encoding of each field of an object, in the order of writing. The `type` field is left out, because it is written
 * as a numeric code.
 */
export type FieldLayout<Value> = {
  readonly [Name in keyof Value as Exclude<Name, 'type'>]: Encoding<Exclude<Value[Name], undefined>>;
};

export function objectOf<Value extends object>(layout: FieldLayout<Value>): Encoding<Value> {
  const fields = Object.fromEntries(fieldsOf(layout).map(({ name, encoding }) => [name, encoding.shape]));
  return { ...createObjectEncoding(layout, null), shape: { fields } };
}

const fieldsOf = (layout: { readonly [name: string]: unknown }) =>
  Object.keys(layout).map((name) => ({ name, encoding: layout[name] as Encoding<unknown> }));

type ObjectEncoding<Value> = Omit<Encoding<Value>, 'shape'>;

function createObjectEncoding<Value extends object>(
  layout: FieldLayout<Value>,
  type: string | null,
): ObjectEncoding<Value> {
  const fields = fieldsOf(layout);
  return {
    write(writer, value) {
      for (const { name, encoding } of fields) encoding.write(writer, value[name as keyof Value]);
    },
    read(reader) {
      const value: { [name: string]: unknown } = {};
      if (type !== null) value.type = type;
      for (const { name, encoding } of fields) value[name] = encoding.read(reader);
      return value as Value;
    },
  };
}

// Encodings for the fields of messages and disk records: numbers, ids, texts, lists, ballots, configurations.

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
 * The client commands of one slot, as a string. Their digest will be needed later. `read` computes and caches it now,
 * because hashing the raw bytes is faster than hashing the string.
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

// Codecs.

type WithType = { readonly type: string };

/**
 * Defines the binary format of each type of message or disk record. `Traits` adds extra properties to each type's
 * entry.
 *
 * A message or record is written as a numeric code, followed by the fields that `codes` lists for that code.
 *
 * Never change, remove or reuse a code: existing disks and other versions of this program depend on it.
 * - To add a type, give it the next free code.
 * - To add a field to a type, keep the old code and add a new code. Under the new code, list the old fields and then
 *   the new field, which must be optional. A value without the new field is still written with the old code.
 *
 * test/schema/codes.test.ts checks the bytes of every code, so add each new code there too.
 */
export type LayoutTable<Value extends WithType, Traits = unknown> = {
  readonly [Each in Value as Each['type']]: Traits & {
    readonly codes: { readonly [code: number]: FieldLayout<Each> };
    /** The names that recordings use for the `type` and for fields, if they differ (see released-names.ts). */
    readonly released?: { readonly [Name in keyof Each]?: string };
  };
};

type LayoutWithCode<Value extends WithType> = ObjectEncoding<Value> & {
  readonly type: Value['type'];
  readonly code: number;
  /**
   * Each optional field that is added to a `type` gets a new layout with its own `code`. `newFieldName` names the field
   * that this layout adds. Null for the type's first layout.
   */
  readonly newFieldName: string | null;
};

export type Codec<Value extends WithType> = {
  readonly byCode: readonly (LayoutWithCode<Value> | undefined)[];
  layoutOf(value: Value): LayoutWithCode<Value>;
};

export function createCodec<Value extends WithType>(table: LayoutTable<Value>): Codec<Value> {
  const byCode: LayoutWithCode<Value>[] = [];
  const byType = new Map<string, LayoutWithCode<Value>[]>();
  for (const [type, { codes }] of rowsOf(table)) {
    const ofType = Object.entries(codes).map(([code, layout], index) => {
      const { write, read } = createObjectEncoding(layout, type);
      const newFieldName = index === 0 ? null : (Object.keys(layout).at(-1) ?? null);
      return { write, read, type, code: Number(code), newFieldName };
    });
    byType.set(type, ofType);
    for (const layout of ofType) byCode[layout.code] = layout;
  }
  return {
    byCode,
    layoutOf(value) {
      const layouts = byType.get(value.type) ?? [];
      const layout = layouts.findLast(({ newFieldName }) => newFieldName === null || newFieldName in value);
      if (layout === undefined)
        throw new Error(`cannot encode "${value.type}" as bytes: no binary format is defined for this type`);
      return layout;
    },
  };
}

const rowsOf = <Value extends WithType>(table: LayoutTable<Value>) =>
  Object.entries(table) as readonly [string, { readonly codes: { [code: number]: FieldLayout<Value> } }][];
