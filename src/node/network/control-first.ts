/**
 * Wraps a UDP socket, so that the supervisor's frames are handled before datagrams after a silence. A process that was
 * stopped or starved of CPU finds both waiting, and reads them in any order. But it must learn of the holds that it has
 * missed before it takes a step. So after a silence, datagrams are queued until all sockets have been read.
 */
import { eventLoopLagMaxMs } from '../process/scheduler.js';
import type { UdpSocket } from './udp.js';

export function withControlFirst(udp: UdpSocket): UdpSocket {
  const waiting: (() => void)[] = [];
  let awakeAtMs = Number.NEGATIVE_INFINITY;
  const passOn = (): void => {
    awakeAtMs = performance.now();
    for (const pass of waiting.splice(0)) pass();
  };
  return {
    ...udp,
    listen: (onDatagram) =>
      udp.listen((datagram) => {
        const nowMs = performance.now();
        if (nowMs - awakeAtMs < eventLoopLagMaxMs) {
          awakeAtMs = nowMs;
          onDatagram(datagram);
        }
        // Two immediates are needed. The first only ends the current turn of the event loop, which may have polled the
        // sockets before the process was stopped. The next turn polls them again.
        else if (waiting.push(() => onDatagram(datagram)) === 1) setImmediate(() => setImmediate(passOn));
      }),
    drain: (drained) =>
      udp.drain(() => {
        passOn();
        drained();
      }),
  };
}
