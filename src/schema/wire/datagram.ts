/**
 * Datagrams. Each has a header with sender and receiver, followed by one message. Any bytes may arrive on a socket, so
 * parsing is strict and never throws. Refused datagrams are counted and shown.
 */
import type { NodeId } from '../../paxos/ballot.js';
import type { Message, MessageType } from '../../paxos/message.js';
import {
  type ByteFault,
  type ByteWriter,
  copyBytes,
  createByteReader,
  createByteWriter,
  faultAtEnd,
  faultSoFar,
  finishWriting,
  overwriteUint32,
  readHex64,
  readUint16,
  readUint32,
  readUint8,
  recordFault,
  writeHex64,
  writeUint16,
  writeUint32,
  writeUint8,
} from './bytes.js';
import { createCodec, encodings } from './codec.js';
import { type DatagramMessage, messageTable, messageTraits } from './messages.js';
import { groupOf } from '../../paxos/settings/groups.js';
import type { Bugs } from '../../paxos/bugs.js';
import type { PeerAddress } from '../control.js';
import type { DatagramRefusalReason } from '../trace.js';

/** Maximum number of bytes in a UDP datagram over IPv4. */
export const datagramBytesMax = 65_507;

/** Value of `toDisk` if the sender does not know the receiver's disk. */
export const unknownDiskId = '0000000000000000';

/**
 * The header of a datagram. Cluster and disk ids are 16 lower-case hexadecimal digits. The numeric fields are unsigned
 * 32-bit integers.
 */
export type DatagramHeader = {
  readonly cluster: string;
  /** The digest of the cluster configuration that the sender uses. */
  readonly configurationDigest: number;
  readonly from: NodeId;
  readonly incarnation: number;
  /** The id of the sender's disk. */
  readonly disk: string;
  readonly to: NodeId;
  /** The receiver's disk, or `unknownDiskId`. */
  readonly toDisk: string;
  /**
   * The sequence number of the sender's step that produced this message. `part` numbers the messages of that step. The
   * tuple (`from`, `incarnation`, `step`, `part`) identifies the message.
   */
  readonly step: number;
  readonly part: number;
  readonly type: MessageType;
};

/** The characters 'PX'. */
const magic = 0x5058;
const datagramVersion = 1;

/**
 * Length of the header. The fields, with their sizes in bytes: magic (2), version (1), cluster (8), digest (4),
 * sender (4), incarnation (4), sender's disk (8), receiver (4), receiver's disk (8), step (4), part (4), type (1).
 */
const headerBytes = 52;
/** Offset of the header fields `step` and `part`, which come just before the message type. */
const messageKeyOffset = headerBytes - 9;
export const messageTypeOffset = headerBytes - 1;

/** The longest JSON text, in UTF-8 bytes, that fits into a datagram behind the header and its own length. */
export const jsonBytesMax = datagramBytesMax - headerBytes - 2;

/** The messages of a user's own protocol have no row in the table of messages, since they have no fixed meaning. */
const codec = createCodec<Message>({
  ...messageTable,
  json: { codes: { 128: { body: encodings.textUpTo(jsonBytesMax) } } },
});

type MultipartMessage = Extract<DatagramMessage, { readonly parts: number }>;
const isPartOutOfRange = (message: Message): message is MultipartMessage =>
  (message.type === 'slot-promise' || message.type === 'snapshot') && message.part >= message.parts;

/** Encodes a datagram. If the message does not fit, throws a RangeError that gives its size and the limit. */
export function encodeDatagram(header: Omit<DatagramHeader, 'type'>, message: Message): Uint8Array {
  const writer = createByteWriter();
  writeHeaderStart(writer, header);
  writeUint32(writer, header.step);
  writeUint32(writer, header.part);
  writeDatagramBody(writer, message);
  return finishWriting(writer);
}

/** Writes the header up to and including `toDisk`. This part is the same in all datagrams from one node to another. */
function writeHeaderStart(writer: ByteWriter, header: Omit<DatagramHeader, 'type' | 'step' | 'part'>): void {
  writeUint16(writer, magic);
  writeUint8(writer, datagramVersion);
  writeHex64(writer, header.cluster);
  writeUint32(writer, header.configurationDigest);
  writeUint32(writer, header.from);
  writeUint32(writer, header.incarnation);
  writeHex64(writer, header.disk);
  writeUint32(writer, header.to);
  writeHex64(writer, header.toDisk);
}

/** Writes the type and the message. Throws a RangeError if the message does not fit into a datagram. */
function writeDatagramBody(writer: ByteWriter, message: Message): void {
  if (isPartOutOfRange(message))
    throw new RangeError(
      `part ${message.part} does not exist: the last part of the message is part ${message.parts - 1}`,
    );
  const layout = codec.layoutOf(message);
  writeUint8(writer, layout.code);
  layout.write(writer, message);
  if (writer.length > datagramBytesMax) {
    throw new RangeError(
      `the ${message.type} message has ${writer.length} bytes, but a datagram holds only ${datagramBytesMax}`,
    );
  }
}

/**
 * A datagram from another version of paxos-tui. `found` names the part that we did not recognise. For example,
 * 'datagrams 2' means format version 2, and 'message 41' means message type 41.
 */
type UnsupportedVersion = { readonly ok: false; readonly reason: 'other version'; readonly found: string };

/** Decodes only the header. The receiver needs no more than that to refuse the datagram or to simulate its loss. */
export function decodeHeader(
  bytes: Uint8Array,
): { ok: true; header: DatagramHeader } | { ok: false; reason: ByteFault } | UnsupportedVersion {
  if (bytes.length > datagramBytesMax) return { ok: false, reason: 'over-long' };
  const reader = createByteReader(bytes, 0);
  if (readUint16(reader) !== magic && faultSoFar(reader) === null) return { ok: false, reason: 'garbage' };
  const itsVersion = readUint8(reader);
  if (itsVersion !== datagramVersion && faultSoFar(reader) === null) {
    return { ok: false, reason: 'other version', found: `datagrams ${itsVersion}` };
  }
  const cluster = readHex64(reader);
  const configurationDigest = readUint32(reader);
  const from = readUint32(reader) as NodeId;
  const incarnation = readUint32(reader);
  const disk = readHex64(reader);
  const to = readUint32(reader) as NodeId;
  const toDisk = readHex64(reader);
  const step = readUint32(reader);
  const part = readUint32(reader);
  const code = readUint8(reader);
  const type = codec.byCode[code]?.type ?? null;
  const fault = faultSoFar(reader);
  if (fault !== null) return { ok: false, reason: fault };
  if (type === null) return { ok: false, reason: 'other version', found: `message ${code}` };
  return { ok: true, header: { cluster, configurationDigest, from, incarnation, disk, to, toDisk, step, part, type } };
}

/** Decodes the message. Call it after the header was accepted. */
export function decodeMessage(bytes: Uint8Array): { ok: true; message: Message } | { ok: false; reason: ByteFault } {
  if (bytes.length > datagramBytesMax) return { ok: false, reason: 'over-long' };
  const reader = createByteReader(bytes, messageTypeOffset);
  const message = codec.byCode[readUint8(reader)]?.read(reader);
  if (message === undefined) return { ok: false, reason: 'garbage' };
  if (isPartOutOfRange(message)) recordFault(reader, 'garbage');
  const fault = faultAtEnd(reader);
  return fault === null ? { ok: true, message } : { ok: false, reason: fault };
}

// Encodes the outgoing datagrams of one node. There are thousands a second, so the writer caches the constant part of
// the header for each receiver. A message that goes to several receivers is encoded only once.

export type DatagramWriter = (
  to: { readonly node: NodeId; readonly disk: string },
  key: { readonly step: number; readonly part: number },
  message: Message,
) => Uint8Array;

type CachedHeaderStart = { readonly disk: string; readonly bytes: Uint8Array };

/** Returns a function that writes the same bytes as `encodeDatagram`, and throws the same errors. */
export function createDatagramWriter(
  sender: Pick<DatagramHeader, 'cluster' | 'configurationDigest' | 'from' | 'incarnation' | 'disk'>,
): DatagramWriter {
  const headerStarts = new Map<NodeId, CachedHeaderStart>();
  let last: { readonly message: Message; readonly bytes: Uint8Array } | null = null;

  const headerStartFor = (node: NodeId, disk: string): Uint8Array => {
    const known = headerStarts.get(node);
    if (known?.disk === disk) return known.bytes;
    const writer = createByteWriter();
    writeHeaderStart(writer, { ...sender, to: node, toDisk: disk });
    const bytes = finishWriting(writer).slice();
    headerStarts.set(node, { disk, bytes });
    return bytes;
  };

  return (to, { step, part }, message) => {
    const bytes = last?.message === message ? copyBytes(last.bytes) : encodeBody(message);
    bytes.set(headerStartFor(to.node, to.disk));
    overwriteUint32(bytes, messageKeyOffset, step);
    overwriteUint32(bytes, messageKeyOffset + 4, part);
    last = { message, bytes };
    return bytes;
  };
}

/** Encodes the message, with room for the header before it. */
function encodeBody(message: Message): Uint8Array {
  const writer = createByteWriter();
  writer.length = messageTypeOffset;
  writeDatagramBody(writer, message);
  return finishWriting(writer);
}

// Returns the reason why a node must ignore a datagram, or null if the datagram is acceptable.

export function datagramRefusalReason(
  header: DatagramHeader,
  receiver: {
    readonly node: NodeId;
    readonly disk: string;
    readonly cluster: string;
    readonly configurationDigest: number;
    readonly bugs?: Bugs;
    /**
     * In an atomic broadcast, the id of the multicast group that this node listens to (see `nodeIdForGroup`). Datagrams
     * for the group have this id in their `to` field.
     */
    readonly group?: NodeId;
  },
  peers: ReadonlyMap<NodeId, PeerAddress>,
): DatagramRefusalReason | null {
  if (header.cluster !== receiver.cluster) return 'other cluster';
  if (header.configurationDigest !== receiver.configurationDigest) return 'other configuration';
  if (receiver.group !== undefined && header.to === receiver.group) {
    // Any process may join a multicast group, so the sender need not be in `peers`. Its id only has to be in the range
    // of some role. Whether its votes count is up to the protocol code.
    return groupOf(header.from) === null ? 'unknown sender' : null;
  }
  const sender = peers.get(header.from);
  if (sender === undefined) return 'unknown sender';
  const isForOtherDisk = header.toDisk !== receiver.disk && header.toDisk !== unknownDiskId;
  if (header.to !== receiver.node || isForOtherDisk) return 'not for this disk';
  // A node that has lost its original disk has forgotten its promises, so its votes must not count.
  const isOtherDisk = header.disk !== sender.seatDisk && receiver.bugs?.has('wiped-disk-votes') !== true;
  if (isOtherDisk && messageTraits(header.type).countsAsVote) return 'not the disk of that seat';
  return null;
}
