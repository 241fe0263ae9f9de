/** The set of nodes that report to a dashboard, while nodes start, end and reconnect. */
import { expect, test } from 'vitest';
import type { RuntimeSettings } from '../../src/cluster/workers/conditions.js';
import { StandaloneNodes } from '../../src/standalone/standalone-control.js';
import type { WorkerLink } from '../../src/cluster/hub/hub.js';
import type { JournalEntry, Journal } from '../../src/cluster/run/journal.js';
import { nodeId } from '../../src/paxos/ballot.js';
import type { LogSettings } from '../../src/paxos/settings/log-settings.js';

const log: LogSettings = {
  ...{ members: [nodeId(0)], joiners: [], quorums: { phase1: 1, phase2: 1 }, app: 'kv', window: 8, batchMax: 4 },
  ...{ snapshotEvery: 100, skipSlot: null },
};

function seats() {
  const told: string[] = [];
  const add = (entry: JournalEntry): void => {
    if (entry.kind !== 'process') return;
    const { event, subject, subjectIncarnation } = entry;
    told.push(`${subject}#${subjectIncarnation} ${event.type}${event.type === 'not-reporting' ? ` ${event.how}` : ''}`);
  };
  const conditions = { settings: { seed: 1, rules: [], groups: [] }, pace: 'full' } as unknown as RuntimeSettings;
  const configuration = { proposers: [], acceptors: [], learners: [], clients: [], log };
  const all = new StandaloneNodes(configuration, { add } as unknown as Journal, conditions, () => {});
  /** Connects a node. Returns a function that closes its link, either normally or abruptly. */
  const hello = (node: number, incarnation: number) => {
    let close: (hasSaidGoodbye: boolean) => void = () => {};
    const closedNormally = new Promise<boolean>((resolve) => {
      close = resolve;
    });
    const link: WorkerLink = {
      send: () => {},
      end: () => close(false),
      passTo: () => {},
      readOn: () => {},
      hasWaitingFrames: () => false,
      readToEnd: async () => {},
      receivedFrameCount: () => 0,
      closedNormally,
    };
    all.handleHello({ type: 'hello', node: nodeId(node), incarnation, port: 4_000, disk: '0'.repeat(16) }, link);
    return async (hasSaidGoodbye: boolean) => {
      close(hasSaidGoodbye);
      await closedNormally;
    };
  };
  return { all, told, hello };
}

test('a node is recorded as left if its link closes normally, and otherwise as lost', async () => {
  const { all, told, hello } = seats();
  all.markAllNotReporting();
  await hello(0, 1)(true);
  await hello(0, 2)(false);
  expect(told).toEqual([
    '0#1 not-reporting not yet',
    '0#1 reporting',
    '0#1 not-reporting left',
    '0#2 reporting',
    '0#2 not-reporting lost',
  ]);
  expect(all.isReachable(nodeId(0))).toBe(false);
});

test('a node that has reconnected stays reachable when its old link closes', async () => {
  const { all, told, hello } = seats();
  const endOld = hello(0, 1);
  hello(0, 1);
  await endOld(true);
  expect(told).toEqual(['0#1 reporting', '0#1 not-reporting lost', '0#1 reporting']);
  expect(all.isReachable(nodeId(0))).toBe(true);
});

test('a node that is not in the config file is listed as a client while it is connected', async () => {
  const { all, hello } = seats();
  const end = hello(0x10_0000, 1);
  hello(0, 1);
  expect(all.configuration.clients).toEqual([0x10_0000]);
  await end(true);
  expect(all.configuration.clients).toEqual([]);
});

test('no node is accepted after close()', () => {
  const { all, told, hello } = seats();
  all.close();
  hello(0, 1);
  expect(told).toEqual([]);
});
