/** At the end of a run, the clients retry until the nodes serve requests again. */
import { expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { FinalReadWatch } from '../../../src/guests/check/final-read-watch.js';
import { ClientLoad } from '../../../src/guests/clients/client-load.js';
import type { HostedClient } from '../../../src/guests/clients/clients.js';
import { createWorkload } from '../../../src/guests/clients/workloads.js';
import type { HostedRun } from '../../../src/guests/programs/hosted-run.js';
import { nodeId } from '../../../src/paxos/ballot.js';

test.each([
  ['lin-kv', 'key does not exist', 20, 0],
  ['lin-kv', 'temporarily unavailable', 11, 30],
  ['consensus', 'key does not exist', 20, 30],
] as const)('in %s, the error "%s" (%i) is retried for %i s', async (workload, _text, code, seconds) => {
  let nowMs = 0;
  const run: Partial<HostedRun> = {
    loadAdjustedTimeMs: () => nowMs,
    sleep: async (ms) => {
      nowMs += ms;
    },
    note: () => {},
  };
  const client: Partial<HostedClient> = { sendRequest: async () => ({ type: 'error', code }) };
  const load = new ClientLoad({
    run: run as HostedRun,
    clients: [client as HostedClient],
    programs: [{ node: nodeId(0), name: 'n0', incarnation: 1, sequence: 0 }],
    workload: createWorkload(workload, seededRandom(1)),
    watch: new FinalReadWatch(),
    requestsPerSecond: 0,
    random: seededRandom(1),
    onRequest: () => {},
  });
  load.fulfilledCount = 1;
  await load.readFinalState();
  expect(Math.floor(nowMs / 1_000)).toBe(seconds);
});
