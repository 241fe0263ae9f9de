/**
 * Authenticates datagrams between hosts with the Poly1305 tag of ChaCha20-Poly1305 (RFC 8439). The content is not
 * encrypted.
 *
 * Each process picks a random "incarnation id" when it starts. A datagram has this layout:
 *
 *     bytes  field
 *         2  'PS'
 *         1  protocol version
 *        16  tag, which covers all fields below
 *        16  sender's incarnation id
 *         6  datagram number
 *        16  receiver's incarnation id
 *         1  index of this part (long content is split over several datagrams)
 *         1  number of parts
 *      rest  content
 *
 * Forgery: Poly1305 is secure only if no pair of key and nonce is used twice. So each process has its own key,
 * HMAC(cluster key, incarnation id). The nonce is the datagram number, and even a resent message gets a new number.
 * Sending throws if the numbers run out, which takes years. The chance of guessing a tag is below 2^-90 for 64 KB of
 * data.
 *
 * Replay: a receiver accepts a datagram only if it carries the receiver's current incarnation id. The receiver also
 * accepts each datagram number only once per sender incarnation.
 *
 * Handshake: a sender first asks for the receiver's incarnation id. In this request, the fields "receiver's incarnation
 * id" and "number of parts" are zero. A receiver stores nothing about a sender until it has seen a correct tag, so that
 * strangers cannot fill its memory.
 */
import { createCipheriv, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';

const magic = [0x50, 0x53] as const;
const protocolVersion = 3;
const macBytes = 16;
const macOffset = magic.length + 1;
const authenticatedDataOffset = macOffset + macBytes;
const incarnationIdBytes = 16;
const sequenceNumberOffset = authenticatedDataOffset + incarnationIdBytes;
const sequenceNumberBytes = 6;
const recipientOffset = sequenceNumberOffset + sequenceNumberBytes;
const partIndexOffset = recipientOffset + incarnationIdBytes;
export const headerBytes = partIndexOffset + 2;

/**
 * Each process picks a random incarnation id at startup. We look up a sender by the first 6 bytes of its id, which are
 * very unlikely to collide.
 */
const incarnationPrefixBytes = 6;

/** A placeholder for an incarnation id that is not known yet. */
export const unknownIncarnationId = Buffer.alloc(incarnationIdBytes);
/**
 * Our reply to a datagram with a different protocol version: just the magic bytes and our version. Nodes never answer
 * this reply, so there can be no endless exchange.
 */
export const versionHeader = Buffer.from([...magic, protocolVersion]);

const rememberedSendersMax = 2_048;
/**
 * To detect replay attacks, a receiver remembers this many sequence numbers per sender. A datagram that arrives further
 * out of order may be mistaken for a replay, but in practice that does not happen.
 */
const replayWindow = 512;
/** The nonce for a datagram's authentication tag: six zero bytes, followed by the datagram's sequence number. */
const nonceBuffer = Buffer.alloc(12);

type SenderState = {
  readonly incarnationId: Buffer;
  readonly key: Uint8Array;
  /**
   * A ring buffer of the most recently received sequence numbers. Number n goes to index `n % replayWindow`.
   * We store n + 1, so that 0 can mean "empty".
   */
  readonly receivedSequenceNumbers: Float64Array;
  /** LRU stamp, raised by each datagram from this sender. The sender with the lowest stamp is evicted first. */
  lastUsed: number;
};

type VerifiedDatagram = {
  /**
   * The random id that the sending process picked at startup. All datagrams from one process share the same Buffer, so
   * `===` works. Exception: a sender that was evicted from our cache gets a new Buffer.
   */
  readonly incarnationId: Buffer;
  /**
   * Which incarnation of this node the datagram is addressed to:
   * - 'this': the running process.
   * - 'earlier': a process from before a restart.
   * - 'nobody': the sender did not know our incarnation id.
   */
  readonly recipientIncarnation: 'this' | 'nobody' | 'earlier';
  readonly sequenceNumber: number;
  readonly partIndex: number;
  readonly partCount: number;
  readonly payload: Buffer;
};

type OutgoingDatagramPart = {
  readonly recipientIncarnationId: Buffer;
  readonly partIndex: number;
  readonly partCount: number;
  readonly payload: Uint8Array;
};

type MessageAuthentication = {
  /** The random id that this process picked when it started. */
  readonly incarnationId: Buffer;
  /**
   * Adds the header with the authentication tag to a payload. The returned buffers must be sent together, as a single
   * datagram.
   */
  authenticate(said: OutgoingDatagramPart): readonly Uint8Array[];
  /** Checks a datagram. Returns its content, or the reason to refuse it. */
  verify(bytes: Buffer): VerifiedDatagram | 'other key' | 'repeated';
};

export function createMessageAuthentication(clusterKey: Uint8Array): MessageAuthentication {
  const incarnationId = randomBytes(incarnationIdBytes);
  const keyOf = (whose: Uint8Array): Uint8Array =>
    createHmac('sha256', clusterKey).update(`datagrams ${protocolVersion} of paxos-tui`).update(whose).digest();
  const ownKey = keyOf(incarnationId);
  /** A cache of recent senders. The key is the first 6 bytes of a sender's incarnation id, read as a number. */
  const others = new Map<number, SenderState>();
  const remember = (name: number, whose: Buffer, key: Uint8Array): SenderState => {
    if (others.size >= rememberedSendersMax) {
      const [silent] = [...others].reduce((one, each) => (each[1].lastUsed < one[1].lastUsed ? each : one));
      others.delete(silent);
    }
    const other = { incarnationId: whose, key, receivedSequenceNumbers: new Float64Array(replayWindow), lastUsed: 0 };
    others.set(name, other);
    return other;
  };
  let number = 0;
  let turn = 0;
  /** A template for the header, filled with the fields that are the same in every datagram that this process sends. */
  const front = Buffer.alloc(headerBytes);
  front.set(versionHeader);
  front.set(incarnationId, authenticatedDataOffset);
  return {
    incarnationId,
    authenticate({ recipientIncarnationId, partIndex, partCount, payload }) {
      const head = Buffer.allocUnsafe(headerBytes);
      head.set(front);
      head.writeUIntBE(number++, sequenceNumberOffset, sequenceNumberBytes);
      head.set(recipientIncarnationId, recipientOffset);
      head[partIndexOffset] = partIndex;
      head[partIndexOffset + 1] = partCount;
      head.set(datagramMac(ownKey, head, payload), macOffset);
      return [head, payload];
    },
    verify(bytes) {
      if (bytes.length < headerBytes || !hasMagic(bytes) || bytes[magic.length] !== protocolVersion) return 'other key';
      const name = bytes.readUIntBE(authenticatedDataOffset, incarnationPrefixBytes);
      const named = others.get(name);
      const known =
        named !== undefined && hasIncarnationIdAt(bytes, authenticatedDataOffset, named.incarnationId) ? named : null;
      const theirs = known?.incarnationId ?? Buffer.from(bytes.subarray(authenticatedDataOffset, sequenceNumberOffset));
      const key = known?.key ?? keyOf(theirs);
      if (!timingSafeEqual(datagramMac(key, bytes), bytes.subarray(macOffset, authenticatedDataOffset)))
        return 'other key';
      const other = known ?? remember(name, theirs, key);
      other.lastUsed = turn++;
      const { receivedSequenceNumbers } = other;
      const itsNumber = bytes.readUIntBE(sequenceNumberOffset, sequenceNumberBytes);
      if ((receivedSequenceNumbers[itsNumber % replayWindow] ?? 0) > itsNumber) return 'repeated';
      receivedSequenceNumbers[itsNumber % replayWindow] = itsNumber + 1;
      return {
        incarnationId: theirs,
        recipientIncarnation: hasIncarnationIdAt(bytes, recipientOffset, incarnationId)
          ? 'this'
          : hasIncarnationIdAt(bytes, recipientOffset, unknownIncarnationId)
            ? 'nobody'
            : 'earlier',
        sequenceNumber: itsNumber,
        partIndex: bytes[partIndexOffset] ?? 0,
        partCount: bytes[partIndexOffset + 1] ?? 0,
        payload: bytes.subarray(headerBytes),
      };
    },
  };
}

/**
 * Whether the bytes at offset `at` equal the given incarnation id. Ids are not secret, so we do not need a
 * constant-time comparison.
 */
function hasIncarnationIdAt(bytes: Buffer, at: number, start: Buffer): boolean {
  for (let index = 0; index < incarnationIdBytes; index++) if (bytes[at + index] !== start[index]) return false;
  return true;
}

/**
 * Whether the datagram has our magic bytes but a different protocol version. We cannot check the authentication tag of
 * such a datagram.
 */
export const hasOtherProtocolVersion = (bytes: Uint8Array): boolean =>
  hasMagic(bytes) && bytes[magic.length] !== protocolVersion;

const hasMagic = (bytes: Uint8Array): boolean => bytes[0] === magic[0] && bytes[1] === magic[1];

/**
 * If the datagram is a handshake request, returns its sender's incarnation id. Otherwise returns null.
 *
 * We skip authentication here, so that a node with the wrong key gets an answer too. That node will fail to verify our
 * answer, and can warn its user that the keys differ.
 */
export function requesterIncarnationId(bytes: Buffer): Buffer | null {
  const isQuestion =
    bytes.length === headerBytes &&
    bytes[partIndexOffset + 1] === 0 &&
    bytes.subarray(recipientOffset, partIndexOffset).equals(unknownIncarnationId);
  return isQuestion ? bytes.subarray(authenticatedDataOffset, sequenceNumberOffset) : null;
}

/**
 * Computes the authentication tag over everything after the tag field: the rest of `datagram`, then the buffers in
 * `further`.
 */
function datagramMac(key: Uint8Array, datagram: Buffer, ...further: readonly Uint8Array[]): Uint8Array {
  datagram.copy(
    nonceBuffer,
    nonceBuffer.length - sequenceNumberBytes,
    sequenceNumberOffset,
    sequenceNumberOffset + sequenceNumberBytes,
  );
  const cipher = createCipheriv('chacha20-poly1305', key, nonceBuffer, { authTagLength: macBytes });
  for (const piece of [datagram.subarray(authenticatedDataOffset), ...further])
    cipher.setAAD(piece, { plaintextLength: 0 });
  cipher.final();
  return cipher.getAuthTag();
}
