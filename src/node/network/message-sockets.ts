/**
 * Replaces UDP sockets when the nodes run in a test harness such as Maelstrom, which carries only JSON messages.
 *
 * We wrap each datagram unchanged in a JSON message, so the receiver runs the same checks as on a real network. The
 * wrapper copies the `type` of the protocol message, for display in a dashboard.
 */
import { decodeHeader } from '../../schema/wire/datagram.js';
import { createSocketDrain, type UdpSocket } from './udp.js';

export type TunneledSockets = {
  open(port: number): UdpSocket;
  /** Extracts the datagram from a JSON message body and delivers it. Returns false if the body contains no datagram. */
  handleDatagramBody(body: { readonly [field: string]: unknown }): boolean;
};

/**
 * Creates sockets that tunnel datagrams through JSON messages: each datagram is wrapped in a message body and passed to
 * `send`. A datagram for a node in the same process skips the tunnel and is delivered directly.
 */
export function createTunneledSockets(send: (port: number, body: object) => void): TunneledSockets {
  const open = new Map<number, (bytes: Uint8Array, from: number) => void>();
  return {
    open(port) {
      let received = 0;
      return {
        port,
        listen(onDatagram) {
          open.set(port, (bytes, from) => {
            received++;
            onDatagram({ bytes, sender: { address: '', port: from } });
          });
        },
        send(bytes, to) {
          const here = open.get(to);
          // The datagram is delivered later, so that it never arrives during the step that sends it.
          if (here !== undefined) setImmediate(() => here(bytes, port));
          else
            send(to, { type: datagramTypeOf(bytes), from: port, to, datagram: Buffer.from(bytes).toString('base64') });
        },
        drain: createSocketDrain(() => received),
        close: () => void open.delete(port),
      };
    },
    handleDatagramBody({ from, to, datagram }) {
      if (typeof from !== 'number' || typeof to !== 'number' || typeof datagram !== 'string') return false;
      open.get(to)?.(Buffer.from(datagram, 'base64'), from);
      return true;
    },
  };
}

function datagramTypeOf(bytes: Uint8Array): string {
  const decoded = decodeHeader(bytes);
  return decoded.ok ? decoded.header.type : 'datagram';
}
