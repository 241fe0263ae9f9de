/** A worker loads only the core of its own protocol, since every other core would lengthen its start. */
import { beforeEach, expect, test, vi } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import type { ClusterLayout } from '../../src/paxos/layout.js';

const loaded: string[] = [];
const cores = {
  decrees: ['decrees/core/machine', 'createSingleDecreeMachine'],
  log: ['log/core/replica', 'createReplicaMachine'],
  broadcast: ['broadcast/core/machine', 'createBroadcastMachine'],
} as const;

beforeEach(() => {
  loaded.length = 0;
  vi.resetModules();
  for (const [protocol, [file, name]] of Object.entries(cores)) {
    vi.doMock(`../../src/protocols/${file}.js`, () => {
      loaded.push(protocol);
      return { [name]: () => ({ step: () => [] }) };
    });
  }
});

/** Only the presence of a protocol's settings matters here. */
const optionsWith = (settings: object) => ({
  configuration: { proposers: [], acceptors: [], learners: [], clients: [], ...settings } as ClusterLayout,
  self: nodeId(0),
  client: null,
});

test.each([
  ['decrees', {}],
  ['log', { log: {} }],
  ['broadcast', { log: {}, multicast: {} }],
])('a worker of %s loads no other core', async (protocol, settings) => {
  await import('../../src/node/worker.js');
  const { loadMachine } = await import('../../src/protocols/workers.js');
  expect(loaded).toEqual([]);
  await loadMachine(optionsWith(settings));
  expect(loaded).toEqual([protocol]);
});

test('the registry of the simulator loads every core', async () => {
  await import('../../src/protocols/machines.js');
  expect(loaded.sort()).toEqual(['broadcast', 'decrees', 'log']);
});

test("no worker runs other people's programs", async () => {
  const { loadMachine } = await import('../../src/protocols/workers.js');
  await expect(loadMachine(optionsWith({ guests: {} }))).rejects.toThrow(RangeError);
});
