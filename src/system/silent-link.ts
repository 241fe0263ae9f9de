/**
 * Closes a link to another host if nothing arrives for a while. Both sides send pings, so silence means that the other
 * host is unreachable. For example, it may be asleep or offline. TCP alone would need a quarter of an hour to detect a
 * dead link.
 */
import type { Socket } from 'node:net';

const pingIntervalMs = 2_000;
/**
 * The link is closed after this many unanswered pings in a row. We count pings rather than elapsed time, so that a
 * pause of our own process does not look like a dead link.
 */
const unansweredPingsMax = 5;

/**
 * Options for both ends of a WebSocket with these pings. The other end may leave our data unread for any time, and our
 * pongs wait behind that data. By default, ws ends the link once 60 of them wait.
 */
export const pingedLinkOptions = { maxPendingAutoPongs: 0 } as const;

export function closeWhenSilent(
  socket: Pick<Socket, 'bytesRead' | 'destroy' | 'once' | 'readableLength'>,
  ping: () => void,
): void {
  let { bytesRead } = socket;
  let silentPings = 0;
  const timer = setInterval(() => {
    // While we leave data unread, nothing more can arrive.
    const hasUnread = socket.readableLength > 0;
    silentPings = socket.bytesRead === bytesRead && !hasUnread ? silentPings + 1 : 0;
    bytesRead = socket.bytesRead;
    if (silentPings >= unansweredPingsMax) socket.destroy();
    else ping();
  }, pingIntervalMs);
  socket.once('close', () => clearInterval(timer));
}
