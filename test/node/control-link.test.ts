/** How a worker reconnects to its supervisor, and for how long it tries. The tests use fake timers. */
import { setImmediate as turn } from 'node:timers/promises';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { ControlLink } from '../../src/node/control-link.js';
import { LoneHub } from './fixtures/lone-hub.js';

const hello = { type: 'hello', node: nodeId(1), incarnation: 1, port: 1, disk: '0000000000000001' } as const;
let hub: LoneHub;
beforeEach(async () => {
  hub = await LoneHub.open();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
  hub.close();
});

/** Opens a link. `told` collects the types of received frames, and 'lost' when the link gives up. */
function openLink() {
  const told: string[] = [];
  const { url } = hub;
  const onLost = (): void => void told.push('lost');
  const onFrame = ({ type }: { readonly type?: string }): void => void told.push(`${type}`);
  const link = new ControlLink({ url, token: 'token', hello, onFrame, onLost });
  onTestFinished(() => void link.close());
  const { mock } = vi.spyOn(globalThis, 'setTimeout');
  /** Waits until the link has set its timer to give up so many times. Timers of other code do not count. */
  const untilBroken = async (times: number): Promise<void> => {
    while (mock.calls.filter(([callback]) => callback === onLost).length < times) await turn();
  };
  return { link, told, untilBroken };
}

test('a broken link is reported as lost after one second', async () => {
  const { told, untilBroken } = openLink();
  const visit = await hub.visit();
  hub.close();
  await visit.closed;
  await untilBroken(1);
  vi.advanceTimersByTime(999);
  expect(told).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(told).toEqual(['lost']);
});

test('records that are due while the link is broken are sent when it is back', async () => {
  const { link, untilBroken } = openLink();
  const report = (sequence: number): void => {
    link.report({ kind: 'sync', node: hello.node, incarnation: 1, sequence, atMs: 0, records: 1, durationUs: 5 });
    link.flush();
  };
  (await hub.visit()).drop();
  await untilBroken(1);
  report(0);
  vi.advanceTimersByTime(500);
  report(1); // The new socket is still connecting.
  const again = await hub.visit();
  report(2);
  await again.record(({ sequence }) => sequence === 2);
  expect(again.records.map(({ sequence }) => sequence)).toEqual([0, 1, 2]);
});

test('a link that breaks repeatedly but always reconnects in time is not reported as lost', async () => {
  const { told, untilBroken } = openLink();
  for (let round = 0; round < 5; round++) {
    const visit = await hub.visit();
    visit.say({ type: 'stop' });
    while (told.length <= round) await turn();
    visit.drop();
    await untilBroken(round + 1);
    vi.advanceTimersByTime(500);
  }
  await hub.visit();
  expect(told).toEqual(Array.from({ length: 5 }, () => 'stop'));
});
