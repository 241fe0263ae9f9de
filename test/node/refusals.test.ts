/** Refused datagrams are reported one by one if there are few, and summarized if there is a flood. */
import { expect, test } from 'vitest';
import { type RefusalSummary, createRefusalCounter, separateRefusalReportsMax } from '../../src/node/network/udp.js';
import type { DatagramRefusalReason } from '../../src/schema/trace.js';

function start() {
  const told: RefusalSummary[] = [];
  const windows: (() => void)[] = [];
  const counter = createRefusalCounter({
    report: (refused) => told.push(refused),
    schedule: (_delayMs, call) => windows.push(call),
  });
  const add = (reason: DatagramRefusalReason, bytes: number): void =>
    counter.add({ kind: 'refused', reason, bytes, address: '127.0.0.1:9', message: null });
  return { told, counter, add, endWindow: () => windows.shift()?.() };
}

test('a few refused datagrams are reported individually and immediately', () => {
  const { told, add } = start();
  for (let index = 0; index < separateRefusalReportsMax; index++) add('garbage', index);
  expect(told).toHaveLength(separateRefusalReportsMax);
  expect(told.every(({ datagrams }) => datagrams === 1)).toBe(true);
});

test('in a flood every datagram is counted, in one summary for each reason', () => {
  const { told, add, endWindow } = start();
  for (let index = 0; index < 1_000; index++) add(index % 2 === 0 ? 'garbage' : 'truncated', index);
  expect(told).toHaveLength(separateRefusalReportsMax);
  endWindow();
  expect(told).toHaveLength(separateRefusalReportsMax + 2);
  expect(told.reduce((sum, { datagrams }) => sum + datagrams, 0)).toBe(1_000);
  expect(told.at(-1)).toMatchObject({ reason: 'truncated', bytes: 999 });
});

test('after a flood, datagrams are reported individually again', () => {
  const { told, add, endWindow } = start();
  for (let index = 0; index < 1_000; index++) add('garbage', index);
  endWindow();
  const before = told.length;
  add('garbage', 7);
  expect(told.slice(before)).toEqual([expect.objectContaining({ bytes: 7, datagrams: 1 })]);
});

test('flush() reports the summary before its window ends, and nothing is counted twice', () => {
  const { told, add, counter, endWindow } = start();
  for (let index = 0; index < 30; index++) add('garbage', index);
  const reported = () => told.reduce((sum, { datagrams }) => sum + datagrams, 0);
  expect(reported()).toBeLessThan(30);
  counter.flush();
  expect(reported()).toBe(30);
  endWindow();
  expect(reported()).toBe(30);
});
