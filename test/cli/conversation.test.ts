/** The lines that an interactive client prints about the steps of its node. This test needs no processes. */
import { expect, test } from 'vitest';
import { createClientRequestLog } from '../../src/standalone/commands/standalone-client.js';
import { decreeNumber, type NodeId, nodeId } from '../../src/paxos/ballot.js';
import { type Effect, type Input, send } from '../../src/paxos/effect.js';
import type { NodeRecord } from '../../src/schema/trace.js';
import { failoverText } from '../../src/standalone/commands/client-words.js';

const from = nodeId(2);
const envelope = { node: nodeId(9), incarnation: 1, sequence: 0, atMs: 0 };
const propose: Input = { type: 'propose', decree: decreeNumber(0), value: '', proposer: null };
const answer: Input = { type: 'message', from, message: { type: 'client-reply', session: 1, answers: '' } };

const invoke = (sequence: number, operation: string): Effect => ({ type: 'invoke', session: 1, sequence, operation });
const respond = (sequence: number, result: string): Effect => ({ type: 'respond', session: 1, sequence, result });
const moveOn = (silent: number, to: number): Effect => ({
  type: 'failover',
  decree: decreeNumber(0),
  from: nodeId(silent),
  to: nodeId(to),
});

function listen() {
  const told: string[] = [];
  let nowMs = 0;
  const kinds = {
    isRead: (operation: string) => operation.startsWith('get'),
    isBackground: (operation: string) => operation.startsWith('own'),
  };
  const conversation = createClientRequestLog(() => nowMs, kinds, {
    onAnswered: ({ operation, result, replica, latencyMs }) =>
      told.push(`${operation} = ${result} from ${replica} in ${latencyMs}`),
    onFailover: (...failover) => told.push(failoverText(...failover)),
    onRefused: (reason) => told.push(reason),
    onBackgroundAnswer: (operation, result) => told.push(`${operation} = ${result}`),
    onAppChanged: () => {},
    onDatagramRefused: ({ reason, address }) => told.push(`${reason} ${address}`),
  });
  return {
    told,
    conversation,
    step: (input: Input, ...effects: Effect[]) =>
      conversation.observe({ ...envelope, kind: 'step', input, effects, cause: null }),
    hear: (record: NodeRecord) => conversation.observe(record),
    pass: (ms: number) => {
      nowMs += ms;
    },
  };
}

test('an answer is reported with its request, replica and latency; reads do not open a session', async () => {
  const { told, conversation, step, pass } = listen();
  step(propose, invoke(1, 'get a'));
  pass(3);
  step(propose, invoke(2, 'put a 1'));
  expect(conversation.oldestWaitMs()).toBe(3);
  pass(4);
  step(answer, respond(1, '5'));
  expect(conversation.hasSession).toBe(false);
  const quiet = conversation.whenIdle();
  step(answer, respond(2, 'ok'), respond(2, 'ok'));
  await quiet;
  expect(told).toEqual(['get a = 5 from 2 in 7', 'put a 1 = ok from 2 in 4']);
  expect(conversation.hasSession).toBe(true);
  step(propose, invoke(3, 'end-session'));
  step(answer, respond(3, 'session ended'));
  expect(conversation.hasSession).toBe(false);
});

test('background requests are reported separately, and do not count as waiting', () => {
  const { told, conversation, step } = listen();
  step(propose, invoke(1, 'own'), invoke(2, 'put a 1'));
  step(answer, respond(2, 'ok'));
  expect(conversation.hasBackgroundRequest).toBe(true);
  expect(conversation.oldestWaitMs()).toBe(0);
  step(answer, respond(1, '7'));
  expect(conversation.hasBackgroundRequest).toBe(false);
  expect(told).toEqual(['put a 1 = ok from 2 in 0', 'own = 7']);
});

test('a failover from a replica is reported only once until the next answer', () => {
  const { told, step } = listen();
  step(propose, invoke(1, 'put a 1'), invoke(2, 'put a 2'));
  const silence: Input = { type: 'timer', timer: { type: 'operation-retry', attempt: 1 } };
  step(silence, moveOn(0, 1));
  step(silence, moveOn(1, 0));
  step(silence, moveOn(0, 1));
  step(answer, respond(1, 'ok'));
  step(silence, moveOn(0, 1));
  const fromZero = 'replica 0 does not answer; trying replica 1 instead';
  const fromOne = 'replica 1 does not answer; trying replica 0 instead';
  expect(told).toEqual([fromZero, fromOne, 'put a 1 = ok from 2 in 0', fromZero]);
});

test('a replica that replies that it knows no leader is not called silent', () => {
  const { told, step } = listen();
  step(propose, invoke(1, 'put a 1'));
  step({ type: 'message', from, message: { type: 'redirect', session: 1, leader: null } });
  step({ type: 'timer', timer: { type: 'operation-retry', attempt: 1 } }, moveOn(2, 0));
  expect(told).toEqual(['replica 2 knows no leader; trying replica 0 instead']);
});

test('a replica that was silent since it was last asked is called so, whatever it said before', () => {
  const { told, step } = listen();
  const retry: Input = { type: 'timer', timer: { type: 'operation-retry', attempt: 1 } };
  const tell = (replica: number, leader: NodeId | null) =>
    step({ type: 'message', from: nodeId(replica), message: { type: 'redirect', session: 1, leader } });
  tell(2, null);
  step(retry, send([from], { type: 'read', session: 1, sequence: 1, operation: 'get a' }));
  step(retry, moveOn(2, 0));
  tell(0, null);
  tell(1, nodeId(0));
  step(retry, moveOn(0, 1));
  expect(told).toEqual([2, 0].map((replica) => expect.stringContaining(`replica ${replica} does not answer`)));
});

test('refused requests are reported, ignored messages are not, and refused datagrams only once per reason', () => {
  const { told, step, hear } = listen();
  step(propose, { type: 'ignored', from: nodeId(9), reason: 'too long' });
  step(answer, { type: 'ignored', from, reason: 'garbage' });
  const refused = {
    ...envelope,
    kind: 'refused',
    bytes: 9,
    address: '127.0.0.1:1',
    message: null,
    datagrams: 1,
  } as const;
  hear({ ...refused, reason: 'other cluster' });
  hear({ ...refused, reason: 'other cluster' });
  expect(told).toEqual(['too long', 'other cluster 127.0.0.1:1']);
});

test("operations of a generated load are not reported, but the user's requests are", () => {
  const { told, conversation, step } = listen();
  const workload = { type: 'load', operations: null, outstanding: 1, bytes: 8, readsPercent: 0 } as const;
  step({ type: 'load', workload }, invoke(1, 'put k1 x'));
  expect(conversation.hasSession).toBe(true);
  step({ type: 'propose', decree: decreeNumber(0), value: 'put a 1', proposer: null });
  step(answer, respond(1, 'ok'), invoke(2, 'put a 1'));
  step(answer, respond(2, 'ok'), invoke(3, 'put k2 x'));
  step({ type: 'load', workload: null });
  expect(conversation.pendingRequests.size).toBe(0);
  step(answer, respond(3, 'ok'));
  step(propose, invoke(4, 'get k1'));
  step(answer, respond(4, 'x'));
  expect(told).toEqual(['put a 1 = ok from 2 in 0', 'get k1 = x from 2 in 0']);
});
