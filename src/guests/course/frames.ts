/**
 * The wire format between paxos-tui and the relay process, which forwards the datagrams of a course submission. A frame
 * is a length (4 bytes, little-endian), a kind byte and the content. A role is encoded as its index in `groupNames`.
 */
import type { Readable } from 'node:stream';
import type { NodeId } from '../../paxos/ballot.js';
import type { GroupName } from '../../paxos/settings/groups.js';

/**
 * The addresses in one program's configuration file. Each program gets a different multicast group and different ports.
 * So programs cannot hear each other directly, and the relay forwards all their datagrams.
 */
export type ProgramAddress = {
  readonly node: NodeId;
  readonly group: string;
  readonly ports: { readonly [Name in GroupName]: number };
  /** The program's own role, such as 'acceptors'. The program listens on `ports[own]`. */
  readonly own: GroupName;
};

/**
 * Returns the multicast address on which a program listens. The relay listens there too, to intercept messages to the
 * program's own role. An example is a message from a proposer to all proposers.
 */
export const relayAddressOf = ({ group, ports, own }: ProgramAddress): string => `${group}:${ports[own]}`;

export type RelayCommand =
  | { readonly type: 'open'; readonly places: readonly ProgramAddress[] }
  /** 'begin': the node's process is about to start. 'end': it has exited. */
  | { readonly type: 'begin' | 'end'; readonly node: NodeId };

export type RelayEvent =
  /** The relay is ready. `isLocal` means that the programs' multicast traffic stays on this machine. */
  | { readonly type: 'ready'; readonly isLocal: boolean }
  | { readonly type: 'opened' }
  | { readonly type: 'failed'; readonly reason: string }
  /** The node's process now listens on its multicast address. */
  | { readonly type: 'listens'; readonly node: NodeId }
  /**
   * The relay failed to bind the multicast port that the node listens on. So the node's messages to its own role (from
   * a proposer to all proposers, say) will be lost.
   */
  | { readonly type: 'deaf'; readonly node: NodeId }
  /** The relay has dropped datagrams, since paxos-tui did not read them in time. */
  | { readonly type: 'unread'; readonly datagrams: number }
  /** Datagrams for this node were dropped, since its program did not read them in time. */
  | { readonly type: 'overflow'; readonly node: NodeId; readonly datagrams: number };

/** If this much is unread in a pipe to or from the relay, further datagrams are lost, as in a full socket. */
export const waitingBytesMax = 16 * 2 ** 20;
/** The relay keeps this much for a program that does not read. Further datagrams are lost. */
export const queuedDatagramsMax = 20_000;
export const queuedBytesMax = 64 * 2 ** 20;

const frameKinds = { text: 0, datagram: 1 } as const;
/**
 * Marks a datagram as unicast: the receiver is one program, not a whole role. The relay delivers the datagram to the
 * address from which the receiver last sent.
 */
export const directDatagramRoleIndex = 255;

export type RelayedDatagram = {
  readonly from: number;
  /** Index of the receiving role, or `directDatagramRoleIndex`. */
  readonly roleIndex: number;
  /** The receiver's node id. The relay reports 0 here for a datagram that was multicast to a whole role. */
  readonly to: number;
  readonly bytes: Buffer;
};

export const textFrame = (message: RelayCommand | RelayEvent): Buffer =>
  encodeFrame(frameKinds.text, Buffer.from(JSON.stringify(message)));

export const datagramFrame = ({ from, roleIndex, to, bytes }: RelayedDatagram): Buffer =>
  encodeFrame(frameKinds.datagram, Buffer.from([from, roleIndex, to]), bytes);

function encodeFrame(kind: number, ...parts: readonly Buffer[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 1);
  const head = Buffer.allocUnsafe(5);
  head.writeUInt32LE(length);
  head[4] = kind;
  return Buffer.concat([head, ...parts]);
}

/** Reads frames from a stream. The frames are not validated, since paxos-tui is at both ends. */
export function readFrames(
  stream: Readable,
  handlers: {
    readonly onMessage: (message: unknown) => void;
    readonly onDatagram: (datagram: RelayedDatagram) => void;
  },
): void {
  let rest: Buffer = Buffer.alloc(0);
  stream.on('data', (chunk: Buffer) => {
    let all = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    while (all.length >= 4) {
      const end = 4 + all.readUInt32LE();
      if (all.length < end) break;
      const kind = all[4];
      const body = all.subarray(5, end);
      all = all.subarray(end);
      if (kind === frameKinds.text) handlers.onMessage(JSON.parse(body.toString()));
      else
        handlers.onDatagram({ from: body[0] ?? 0, roleIndex: body[1] ?? 0, to: body[2] ?? 0, bytes: body.subarray(3) });
    }
    rest = all;
  });
}

const textBytesMax = 1_000;

/**
 * Formats a datagram for display. Text is shown as it is. In binary data, unprintable bytes become escapes like \x00.
 */
export function datagramText(bytes: Buffer): string {
  const head = bytes.subarray(0, textBytesMax);
  const rest = bytes.length > head.length ? `... (${bytes.length} bytes)` : '';
  const text = head.toString();
  // Text that contains control characters or is not valid UTF-8 is shown as binary data.
  if (!/[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f\ufffd]/.test(text)) return `${text.trimEnd()}${rest}`;
  return `${head.toString('latin1').replaceAll(/[^\u0020-\u007e]/g, hexEscape)}${rest}`;
}

const hexEscape = (character: string): string => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;
