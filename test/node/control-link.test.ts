/** How long a worker tries to reconnect to its supervisor. The tests use fake timers. */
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
  return { told, untilBroken };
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
