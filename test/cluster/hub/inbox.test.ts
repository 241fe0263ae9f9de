/** The inbox bounds what waits, and what one turn of the event loop parses. */
import { EventEmitter } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { Inbox, inboxBounds, sliceBytes } from '../../../src/cluster/hub/inbox.js';
import { Backpressure } from '../../../src/cluster/run/backpressure.js';

class FakeSocket extends EventEmitter {
  isPaused = false;
  pause(): void {
    this.isPaused = true;
  }
  resume(): void {
    this.isPaused = false;
  }
  /** A frame is the time of its last record, padded to `bytes`. */
  receive(atMs: number, bytes = 0): void {
    this.emit('message', Buffer.from(String(atMs).padEnd(bytes)));
  }
}

function start() {
  const backpressure = new Backpressure();
  const inbox = new Inbox(backpressure);
  const handled: number[] = [];
  const connect = () => {
    const socket = new FakeSocket();
    const frames = inbox.add(socket as never, (text) => {
      handled.push(Number(text));
      return Number(text);
    });
    return { socket, frames };
  };
  return { backpressure, inbox, handled, connect };
}

test('while a listener is full, a socket is read up to the bound; then each turn handles one slice', async () => {
  const { backpressure, inbox, handled, connect } = start();
  const { socket, frames } = connect();
  backpressure.observe(handled, new Promise(() => {}));
  for (let atMs = 0; !socket.isPaused && atMs < 100; atMs++) socket.receive(atMs, sliceBytes);
  expect(frames.receivedCount).toBe(inboxBounds.socketBytes / sliceBytes + 1);
  await nextTurn();
  expect(handled).toEqual([]);
  backpressure.forget(handled);
  while (handled.length === 0) await nextTurn();
  expect(handled).toEqual([0]);
  expect(inbox.handledUntilMs).toBe(0);
  expect(socket.isPaused).toBe(false);
  socket.emit('close', 1000);
  await frames.finished;
  expect(handled).toEqual([0, 1, 2, 3, 4]);
  expect(inbox.handledUntilMs).toBe(Number.POSITIVE_INFINITY);
});

test('the socket that is furthest behind goes first', () => {
  const { inbox, handled, connect } = start();
  const quiet = connect().socket;
  const busy = connect().socket;
  for (const atMs of [50, 100, 150]) quiet.receive(atMs);
  for (const atMs of [10, 20, 30, 60, 70]) busy.receive(atMs);
  inbox.close();
  expect(handled).toEqual([50, 10, 20, 30, 60, 100, 70, 150]);
});
