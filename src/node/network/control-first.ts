/**
 * A process that was stopped or starved finds datagrams and the supervisor's frames in any order. But it must know of
 * the holds that it has missed before it takes a step. So after a silence, datagrams wait until all sockets are read.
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
        // The first immediate ends this turn of the event loop, which may have polled before the process was stopped.
        else if (waiting.push(() => onDatagram(datagram)) === 1) setImmediate(() => setImmediate(passOn));
      }),
    drain: (drained) =>
      udp.drain(() => {
        passOn();
        drained();
      }),
  };
}
