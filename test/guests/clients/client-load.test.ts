/** At the end of a run, the clients retry until the nodes serve requests again. */
import { expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { FinalReadWatch } from '../../../src/guests/check/final-read-watch.js';
import { ClientLoad } from '../../../src/guests/clients/client-load.js';
import { HostedClient } from '../../../src/guests/clients/clients.js';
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

type Behaviour = 'serves' | 'refuses' | 'silent';

/**
 * Ends a run whose nodes behave in one way among other requests, and in another when they are asked alone. Returns the
 * nodes that were asked alone.
 */
async function askedAlone(together: readonly Behaviour[], alone: readonly Behaviour[]): Promise<string> {
  let nowMs = 0;
  let pendingCount = 0;
  const asked: string[] = [];
  const programs = together.map((_, id) => ({ node: nodeId(id), name: `n${id}`, incarnation: 1, sequence: 0 }));
  const clients = programs.map((program) => {
    const client: HostedClient = new HostedClient({ ...program, name: 'c' }, program, {
      traceReporter: { reportStep: () => 0 } as never,
      timeouts: null,
      async send(envelope) {
        pendingCount++;
        await Promise.resolve();
        const isAlone = pendingCount === 1;
        await Promise.resolve();
        pendingCount--;
        if (isAlone) asked.push(envelope.to.name);
        const behaviour = (isAlone ? alone : together)[envelope.to.node];
        const body = { type: behaviour === 'serves' ? 'propose_ok' : 'error', in_reply_to: envelope.body.msg_id };
        if (behaviour === 'silent') client.giveUp();
        else client.handleMessage({ ...envelope, body });
      },
    });
    return client;
  });
  const sleep = async (ms: number): Promise<void> => {
    nowMs += ms;
  };
  const load = new ClientLoad({
    run: { loadAdjustedTimeMs: () => nowMs, sleep, note: () => {} } as never,
    clients,
    programs,
    workload: createWorkload('consensus', seededRandom(1)),
    watch: new FinalReadWatch(),
    requestsPerSecond: 0,
    random: seededRandom(1),
    onRequest: () => {},
  });
  load.fulfilledCount = 1;
  await load.readFinalState();
  return asked.join(' ');
}

test.each([
  ['serves refuses serves', 'silent silent silent', ''],
  ['silent silent serves', 'serves serves silent', 'n0 n1'],
  ['silent silent serves', 'silent serves serves', 'n0'],
  ['refuses refuses refuses', 'serves serves serves', 'n0 n1 n2'],
  ['refuses refuses refuses', 'refuses silent serves', 'n0 n1'],
  ['refuses silent refuses', 'silent serves silent', 'n1'],
  ['refuses silent refuses', 'refuses refuses serves', 'n1 n0 n2'],
])('of nodes that do "%s" together and "%s" alone, "%s" are asked alone', async (together, alone, asked) => {
  expect(await askedAlone(together.split(' ') as Behaviour[], alone.split(' ') as Behaviour[])).toBe(asked);
});
