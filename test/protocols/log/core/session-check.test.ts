/** A client that was started by hand asks whether its session id is taken before it sends any operation. */
import { expect, test } from 'vitest';
import { decreeNumber, nodeId } from '../../../../src/paxos/ballot.js';
import type { Effect, Input } from '../../../../src/paxos/effect.js';
import { formatAnswer } from '../../../../src/paxos/encoding/command.js';
import { createLogClient, stepLogClient } from '../../../../src/protocols/log/core/client/client.js';
import { createReplicaMachine } from '../../../../src/protocols/log/core/replica.js';
import type { AppName } from '../../../../src/paxos/settings/app.js';
import { supervisedSessionId } from '../../../../src/node/process/session-id.js';

const [replicaNode, clientNode] = [nodeId(0), nodeId(9)];
const boot = { type: 'boot', incarnation: 1, canVote: true, recovered: [], byHand: true } as const;
const propose = (value: string): Input => ({ type: 'propose', decree: decreeNumber(0), value, proposer: null });
const retry = (attempt: number): Input => ({ type: 'timer', timer: { type: 'operation-retry', attempt } });
const messagesIn = (effects: readonly Effect[]) =>
  effects.flatMap((effect) => (effect.type === 'send' ? [effect.message] : []));

type Step = (input: Input) => readonly Effect[];

/** Starts a client that has drawn the session id 77. */
function startClient(disk: string, app: AppName = 'kv'): Step {
  const options = { self: clientNode, replicas: [replicaNode], app, workload: null, startDelayMs: 0, batchMax: 8 };
  const client = createLogClient(options);
  stepLogClient(client, { ...boot, session: 77, disk });
  return (input) => stepLogClient(client, input);
}

/** Starts a log of one replica. Returns a function that gives a client an input, and returns the results that follow. */
function startLog(): (client: Step, input: Input) => readonly string[] {
  const quorums = { phase1: 1, phase2: 1 };
  const sizes = { window: 4, batchMax: 8, snapshotEvery: 2, skipSlot: null };
  const log = { members: [replicaNode], joiners: [], quorums, app: 'kv', ...sizes } as const;
  const configuration = { proposers: [], acceptors: [], learners: [], clients: [clientNode], log };
  const replica = createReplicaMachine({ configuration, self: replicaNode, client: null }, log);
  const carry = (client: Step, from: typeof clientNode, effects: readonly Effect[]): readonly string[] =>
    effects.flatMap((effect) => {
      if (effect.type === 'respond') return [effect.result];
      if (effect.type !== 'send') return [];
      const input = { type: 'message', from, message: effect.message } as const;
      return effect.to.flatMap((to) => carry(client, to, to === replicaNode ? replica.step(input) : client(input)));
    });
  carry(() => [], replicaNode, replica.step({ ...boot, session: 1, disk: 'r' }));
  return (client, input) => carry(client, clientNode, client(input));
}

test.each([
  ['has a stored result', ['put a 1']],
  ['has acknowledged its first result', ['put a 1', 'put a 2']],
  ['began with a read', ['get a', 'put a 1']],
  ['has ended', ['put a 1', 'end-session']],
])('clients that draw the id of a session that %s lose no write', (_what, operations) => {
  const run = startLog();
  const first = startClient('first');
  for (const operation of operations) expect(run(first, propose(operation))).toHaveLength(1);
  for (const name of ['second', 'third']) {
    const twin = startClient(name);
    const results = [`put b ${name}`, `put c ${name}`, 'get b', 'get c'].flatMap((operation) =>
      run(twin, propose(operation)),
    );
    expect(results).toEqual(['ok', 'ok', name, name]);
  }
});

test('operations wait for one check, and only its answer releases them', () => {
  const client = startClient('disk');
  expect(messagesIn([...client(propose('put a 1')), ...client(propose('get a'))])).toMatchObject([
    { type: 'read', session: 77, sequence: 0 },
  ]);
  const reply = (sequence: number, result: string): readonly Effect[] => {
    const message = { type: 'client-reply', session: 77, answers: formatAnswer(sequence, result) } as const;
    return client({ type: 'message', from: replicaNode, message });
  };
  expect(reply(1, 'ok')).toEqual([]);
  expect(messagesIn(reply(0, 'session 77 is free'))).toMatchObject([
    { type: 'client-request' },
    { type: 'read', sequence: 2 },
  ]);
  expect(reply(0, 'session 77 is taken')).toEqual([]);
});

test.each(['kv', 'custom'] as const)('a client of the app %s that starts in a partition waits for its check', (app) => {
  // The log is a key-value store in each case. Its leader answers a check without asking the app.
  const run = startLog();
  expect(run(startClient('first'), propose('put a 1'))).toEqual(['ok']);
  const twin = startClient('second', app);
  const lost = [...twin(propose('put b 2'))];
  const ticksInPartition = 1_000;
  for (let tick = 0; tick < ticksInPartition; tick++) lost.push(...twin(retry(tick)));
  expect(messagesIn(lost).length).toBeGreaterThan(100);
  expect(messagesIn(lost).filter((message) => message.type !== 'read' || message.sequence !== 0)).toEqual([]);
  const results = [0, 1, 2].flatMap((tick) => run(twin, retry(ticksInPartition + tick)));
  expect(results).toEqual(['ok']);
  // Unchecked, the twin would get the first client's stored "ok", and its write would be lost.
  expect(run(startClient('third'), propose('get b'))).toEqual(['2']);
});

test('a supervisor gives every start of every node a different session id', () => {
  const ids = new Set<number>();
  for (let incarnation = 1; incarnation <= 3_000; incarnation++)
    for (let node = 0; node < 100; node++) ids.add(supervisedSessionId('run', nodeId(node), incarnation));
  expect(ids.size).toBe(300_000);
});
