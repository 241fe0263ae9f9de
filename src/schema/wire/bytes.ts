/**
 * Reads and writes numbers (big-endian) and strings. Reading never throws: a number past the end of the input is read
 * as zero. The caller checks for errors once, after reading everything.
 */

/**
 * A fault in the bytes: 'truncated' if they end too early, 'over-long' if there are too many, and 'garbage' for all
 * other faults.
 */
export type ByteFault = 'garbage' | 'truncated' | 'over-long';

export type ByteReader = {
  readonly bytes: Uint8Array;
  /** Position of the next byte. A read past the end still advances it, which is how truncated input is detected. */
  offset: number;
  /** The first decoding error. Reading past the end does not set this field, so check with `faultSoFar`. */
  fault: ByteFault | null;
};

/** Despite its name, `ignoreBOM` keeps a leading U+FEFF, which is part of the value. */
const utf8Decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export const createByteReader = (bytes: Uint8Array, offset: number): ByteReader => ({ bytes, offset, fault: null });

export const faultSoFar = ({ bytes, offset, fault }: ByteReader): ByteFault | null =>
  fault ?? (offset > bytes.length ? 'truncated' : null);

/** Returns the first decoding error, or 'over-long' if bytes remain unread. */
export const faultAtEnd = (reader: ByteReader): ByteFault | null =>
  faultSoFar(reader) ?? (reader.offset < reader.bytes.length ? 'over-long' : null);

/** Records a decoding error, such as a number that is out of range. Only the first error is kept. */
export function recordFault(reader: ByteReader, fault: ByteFault): void {
  reader.fault = faultSoFar(reader) ?? fault;
}

export function readUint8(reader: ByteReader): number {
  return reader.bytes[reader.offset++] ?? 0;
}

export function readUint16(reader: ByteReader): number {
  return (readUint8(reader) << 8) | readUint8(reader);
}

export function readUint32(reader: ByteReader): number {
  const { bytes, offset } = reader;
  reader.offset = offset + 4;
  const high = ((bytes[offset] ?? 0) << 8) | (bytes[offset + 1] ?? 0);
  return ((high << 16) | ((bytes[offset + 2] ?? 0) << 8) | (bytes[offset + 3] ?? 0)) >>> 0;
}

/** Reads eight bytes as sixteen lower-case hexadecimal digits. */
export function readHex64(reader: ByteReader): string {
  const high = readUint32(reader) | 0;
  const low = readUint32(reader) | 0;
  const place = (high ^ low) & (cachedIdsMax - 1);
  const kept = hexIdCache[place];
  if (kept !== undefined && kept.high === high && kept.low === low) return kept.text;
  const text = (high >>> 0).toString(16).padStart(8, '0') + (low >>> 0).toString(16).padStart(8, '0');
  hexIdCache[place] = { high, low, text };
  return text;
}

/**
 * Size of the cache of hexadecimal ids in `readHex64`. The cache saves time, since nearly all datagrams contain the
 * same few ids.
 */
const cachedIdsMax = 64;
const hexIdCache: { readonly high: number; readonly low: number; readonly text: string }[] = [];

/** Reads a byte that must be 0 or 1. */
export function readFlag(reader: ByteReader): boolean {
  const flag = readUint8(reader);
  if (flag > 1) recordFault(reader, 'garbage');
  return flag === 1;
}

/** Reads a UTF-8 text with a 16-bit length prefix. */
export function readText(reader: ByteReader, bytesMax: number): string {
  return readUtf8(reader, readUint16(reader), bytesMax);
}

/** Reads a UTF-8 text with a 32-bit length prefix. */
export function readLongText(reader: ByteReader, bytesMax: number): string {
  return readUtf8(reader, readUint32(reader), bytesMax);
}

function readUtf8(reader: ByteReader, length: number, bytesMax: number): string {
  if (length > bytesMax) recordFault(reader, 'over-long');
  const start = reader.offset;
  reader.offset += length;
  if (faultSoFar(reader) !== null) return '';
  try {
    return utf8Decoder.decode(reader.bytes.subarray(start, reader.offset));
  } catch {
    recordFault(reader, 'garbage'); // The decoder throws only if the bytes are not UTF-8.
    return '';
  }
}

// Writing. A value that does not fit into its field causes a RangeError.

export type ByteWriter = { bytes: Uint8Array; length: number };

const uint32Max = 0xffff_ffff;
/** Size of a new buffer, large enough for any datagram. Also the maximum size of `spareBuffer`. */
const spareBufferBytesMax = 0x4_0000;
/**
 * Output of up to this many bytes is returned as a slice of a shared buffer. Allocating a new buffer would take longer
 * than the writing itself.
 */
const sharedSliceBytesMax = 1024;
const utf8Encoder = new TextEncoder();
/** Buffer space that the previous writer left over. The next writer uses it instead of allocating. */
let spareBuffer: Uint8Array | null = null;

export function createByteWriter(): ByteWriter {
  const bytes = spareBuffer ?? new Uint8Array(spareBufferBytesMax);
  spareBuffer = null;
  return { bytes, length: 0 };
}

/**
 * Returns the written bytes. The writer must not be used afterwards. A short result is a slice of a large shared
 * buffer, and keeps that whole buffer in memory. So copy a result that you keep for long.
 */
export function finishWriting({ bytes, length }: ByteWriter): Uint8Array {
  const isShort = length <= sharedSliceBytesMax;
  const left = isShort ? bytes.subarray(length) : bytes;
  spareBuffer = left.length > sharedSliceBytesMax && left.length <= spareBufferBytesMax ? left : null;
  return isShort ? bytes.subarray(0, length) : bytes.slice(0, length);
}

/** Copies the bytes. A short input is copied into a large shared buffer, which saves an allocation. */
export function copyBytes(bytes: Uint8Array): Uint8Array {
  if (bytes.length > sharedSliceBytesMax) return bytes.slice();
  const writer = createByteWriter();
  const at = reserveBytes(writer, bytes.length);
  writer.bytes.set(bytes, at);
  return finishWriting(writer);
}

/** Writes one byte. Throws a RangeError unless `byte` is an integer from 0 to 255. */
export function writeUint8(writer: ByteWriter, byte: number): void {
  if (!isUint(byte, 0xff)) throw new RangeError(`${byte} is not an integer from 0 to 255`);
  const at = reserveBytes(writer, 1);
  writer.bytes[at] = byte;
}

/** Writes two bytes. Throws a RangeError unless `value` is an integer from 0 to 65,535. */
export function writeUint16(writer: ByteWriter, value: number): void {
  if (!isUint(value, 0xffff)) throw new RangeError(`${value} is not an integer from 0 to 65535`);
  const at = reserveBytes(writer, 2);
  writer.bytes[at] = value >>> 8;
  writer.bytes[at + 1] = value;
}

/** Writes four bytes. Throws a RangeError unless `value` is an integer from 0 to 2 ** 32 - 1. */
export function writeUint32(writer: ByteWriter, value: number): void {
  const at = reserveBytes(writer, 4);
  overwriteUint32(writer.bytes, at, value);
}

/** Overwrites the four bytes at offset `at`. Throws a RangeError unless `value` is an unsigned 32-bit integer. */
export function overwriteUint32(bytes: Uint8Array, at: number, value: number): void {
  if (!isUint(value, uint32Max)) throw new RangeError(`${value} is not an integer from 0 to ${uint32Max}`);
  storeUint32(bytes, at, value);
}

function storeUint32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
}

/** Writes sixteen lower-case hexadecimal digits as eight bytes. Throws a RangeError for anything else. */
export function writeHex64(writer: ByteWriter, digits: string): void {
  if (!/^[0-9a-f]{16}$/.test(digits)) throw new RangeError(`"${digits}" is not an id of 16 hexadecimal digits`);
  writeUint32(writer, Number.parseInt(digits.slice(0, 8), 16));
  writeUint32(writer, Number.parseInt(digits.slice(8), 16));
}

/**
 * Writes a UTF-8 text with a 16-bit length prefix. Throws a RangeError if the text has more than `bytesMax` bytes or
 * contains a lone surrogate, which the encoder would silently replace.
 */
export function writeText(writer: ByteWriter, text: string, bytesMax: number): void {
  const at = writer.length;
  writeUint16(writer, 0);
  const length = writeUtf8(writer, text, bytesMax);
  writer.bytes[at] = length >>> 8;
  writer.bytes[at + 1] = length;
}

/** Writes a UTF-8 text with a 32-bit length prefix, for texts longer than a datagram. */
export function writeLongText(writer: ByteWriter, text: string, bytesMax: number): void {
  const at = writer.length;
  writeUint32(writer, 0);
  const length = writeUtf8(writer, text, bytesMax);
  storeUint32(writer.bytes, at, length);
}

/** Writes true as 1 and false as 0. */
export function writeFlag(writer: ByteWriter, flag: boolean): void {
  writeUint8(writer, flag ? 1 : 0);
}

/** Writes UTF-8 directly into the buffer. The buffer needs room for three bytes for each UTF-16 unit. */
function writeUtf8(writer: ByteWriter, text: string, bytesMax: number): number {
  if (!text.isWellFormed()) throw new RangeError('the value is not valid Unicode: it contains an incomplete character');
  const at = reserveBytes(writer, 3 * text.length);
  const { written } = utf8Encoder.encodeInto(text, writer.bytes.subarray(at));
  if (written > bytesMax) throw new RangeError(`the value has ${written} bytes, but the limit is ${bytesMax}`);
  writer.length = at + written;
  return written;
}

/** Whether `value` is an unsigned integer up to `max`. Only unsigned 32-bit integers are unchanged by `>>> 0`. */
const isUint = (value: number, max: number): boolean => value >>> 0 === value && value <= max;

/** Makes room for `count` bytes. Returns the position of the first byte. */
function reserveBytes(writer: ByteWriter, count: number): number {
  const at = writer.length;
  writer.length += count;
  if (writer.length > writer.bytes.length) {
    const grown = new Uint8Array(Math.max(writer.length, writer.bytes.length * 2));
    grown.set(writer.bytes);
    writer.bytes = grown;
  }
  return at;
}
