/** The end of a worker or of its link, as the cluster records it. */
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { createClusters } from './clusters.js';
import { heardBy, hears } from './heard.js';
import { processEvent } from './observer.js';

const { startReady } = createClusters();

describe('the end of a worker', () => {
  test('its exit is recorded after everything that it reported', async () => {
    const { seen } = await startReady('floods-and-dies');
    await Promise.all([0, 1, 2, 3, 4, 5].map((node) => seen.until(processEvent(node, 'exited'))));
    for (const node of [0, 1, 2, 3, 4, 5]) {
      const exit = seen.records.findIndex(processEvent(node, 'exited'));
      const before = seen.records.slice(0, exit).filter((record) => record.node === node);
      expect(before.map(({ sequence }) => sequence)).toEqual(Array.from({ length: 5_000 }, (_, index) => index));
      expect(seen.records.slice(exit).some((record) => record.node === node)).toBe(false);
    }
    expect(seen.events(0).at(-1)).toMatchObject({ type: 'exited', signal: 'SIGKILL', expected: false });
  });

  test('a planned crash is expected, and named', async () => {
    const crash = { node: nodeId(1), point: 'before-persist', on: 'prepare', nth: 1 } as const;
    const { cluster, seen } = await startReady('crashes-as-planned', { crashes: [crash] });
    const { event } = await seen.until(processEvent(1, 'exited'));
    expect(event).toMatchObject({ code: 42, expected: true, crashPoint: 'before-persist of prepare number 1' });
    // After a restart, the worker does not crash at that point again.
    expect(await cluster.request({ type: 'restart', node: nodeId(1), wipe: false })).toEqual({ ok: true });
    await seen.until(processEvent(1, 'ready', 2));
    expect(await cluster.request({ type: 'stop', node: nodeId(1) })).toEqual({ ok: true });
    expect(await seen.until(processEvent(1, 'exited', 2))).toMatchObject({ event: { code: 0, crashPoint: null } });
  });

  test('a planned crash is named even if the order to stop was on its way', async () => {
    const crash = { node: nodeId(1), point: 'before-send', on: 'promise', nth: 1 } as const;
    const { cluster, seen } = await startReady('crashes-before-it-stops', { crashes: [crash] });
    await cluster.request({ type: 'stop', node: nodeId(1) });
    const { event } = await seen.until(processEvent(1, 'exited'));
    expect(event).toMatchObject({ crashPoint: 'before-send of promise number 1' });
  });

  test('a worker that sends invalid frames is disconnected, with a note', async () => {
    const { seen } = await startReady('bad-frames');
    const note = await seen.untilSome((record) => record.kind === 'note' && record.level === 'warning');
    expect(note).toMatchObject({
      text: 'the process of node 0 sent invalid data to paxos-tui and was disconnected',
    });
    expect(await seen.until(processEvent(0, 'exited'))).toMatchObject({ event: { expected: false } });
  });
});

describe('the link of a worker', () => {
  test('can be lost and reconnected without recording a second start', async () => {
    const { cluster, seen } = await startReady('loses-its-link', { storage: 'disk' });
    for (const lies of [true, false]) {
      expect(await cluster.request({ type: 'disk-lies', node: nodeId(1), lies })).toEqual({ ok: true });
    }
    await hears(seen, 1, 'peers');
    // While disconnected, the worker may have missed the command that ends its lying-disk fault.
    await seen.untilSome(() => heardBy(seen, 1).some((frame) => frame.type === 'disk-lies' && !frame.lies));
    expect(seen.events(1).filter(({ type }) => type === 'spawned' || type === 'ready')).toHaveLength(2);
  });
});
