/** After a silence, a worker reads the supervisor's frames before it takes a datagram. */
import { setImmediate as turn } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { withControlFirst } from '../../../src/node/network/control-first.js';

function start() {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  const listen = vi.fn();
  const udp = withControlFirst({ listen, drain: (drained: () => void) => drained() } as never);
  const taken: unknown[] = [];
  udp.listen((datagram) => taken.push(datagram));
  return { clock, udp, taken, receive: listen.mock.calls[0]?.[0] };
}

test('after each silence, datagrams wait for a whole turn, in order; others do not wait', async () => {
  const { clock, taken, receive } = start();
  for (const nowMs of [0, 3_000]) {
    clock.mockReturnValue(nowMs);
    receive(1);
    await turn();
    receive(2);
    expect(taken).toEqual([]);
    await turn();
    receive(3);
    expect(taken.splice(0)).toEqual([1, 2, 3]);
  }
});

test('no datagram waits once the socket is drained', () => {
  const { udp, taken, receive } = start();
  receive(1);
  udp.drain(() => taken.push('drained'));
  expect(taken).toEqual([1, 'drained']);
});
