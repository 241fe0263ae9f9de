/** The client of a replicated log, with scripted replicas: workloads, redirects, resends, failover and sessions. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { nodeId } from '../../../../src/paxos/ballot.js';
import { appNames } from '../../../../src/paxos/settings/app.js';
import { batchLengthMax, commandsOf } from '../../../../src/paxos/encoding/command.js';
import type { Workload } from '../../../../src/paxos/settings/workload.js';
import { ClientStand } from './client-stand.js';

const lanes = (...operations: readonly (readonly string[])[]): Workload => ({
  type: 'lanes',
  lanes: operations,
  pauseMinMs: 10,
  pauseMaxMs: 50,
});
const load = (some: Partial<Workload & { type: 'load' }>): Workload => ({
  type: 'load',
  operations: 100,
  outstanding: 10,
  bytes: 64,
  readsPercent: 0,
  ...some,
});

const typesOf = (stand: ClientStand): string[] => stand.sent.map(({ to, message }) => `${message.type} to ${to}`);

test('a lane sends its operations in turn, each after the answer to the one before and a pause', () => {
  const stand = new ClientStand({ workload: lanes(['put A 9', 'get A', 'put A 6', 'get A']), afterMs: 100 }).run();
  expect(stand.resultsOf()).toEqual(['ok', '9', 'ok', '6']);
  expect(stand.sent.map(({ atMs }) => atMs)).toEqual([150, 210, 270, 330]);
  expect(typesOf(stand)).toEqual(['client-request to 0', 'read to 0', 'client-request to 0', 'read to 0']);
});

test('lanes do not wait for each other', () => {
  const workload = lanes(['put A 1', 'put A 2'], ['put B 1', 'put B 2'], ['put C 1', 'put C 2']);
  const stand = new ClientStand({ workload }).run();
  expect(stand.executed).toEqual(['put A 1', 'put B 1', 'put C 1', 'put A 2', 'put B 2', 'put C 2']);
  expect(stand.nowMs).toBeLessThan(400);
});

test('after a redirect, the client sends this request and later ones to the leader', () => {
  const stand = new ClientStand({});
  stand.leader = nodeId(2);
  stand.named = nodeId(2);
  stand.user('put a 1');
  stand.run(100);
  stand.user('put a 2');
  stand.run();
  expect(typesOf(stand)).toEqual(['client-request to 0', 'client-request to 2', 'client-request to 2']);
  expect(stand.resultsOf()).toEqual(['ok', 'ok']);
});

test('the client first asks the replica that the user chose', () => {
  const stand = new ClientStand({});
  stand.user('put a 1', nodeId(1));
  stand.run();
  expect(typesOf(stand)).toEqual(['client-request to 1', 'client-request to 0']);
  expect(stand.executed).toEqual(['put a 1']);
});

test('the client limits its requests when replicas redirect it to each other', () => {
  const stand = new ClientStand({ replicas: 2 });
  stand.leader = null;
  stand.at(0, () => stand.user('put a 1'));
  const turn = (): void => {
    stand.named = stand.named === nodeId(0) ? nodeId(1) : nodeId(0);
  };
  for (let atMs = 2; atMs < 2_000; atMs += 5) stand.at(atMs, turn);
  stand.run(2_000);
  expect(stand.sent.length).toBeLessThan(60);
});

test('without a reply, the client asks all replicas, and reports a failover to the next one', () => {
  const stand = new ClientStand({});
  stand.user('get a');
  stand.run();
  stand.sent.length = 0;
  const startMs = stand.nowMs;
  stand.dead.add(nodeId(0));
  stand.named = null;
  stand.leader = null;
  stand.user('put a 1');
  stand.run(startMs + 1_500);
  expect(typesOf(stand).slice(0, 4)).toEqual([0, 0, 1, 2].map((replica) => `client-request to ${replica}`));
  expect(stand.effects.find(({ type }) => type === 'failover')).toEqual({
    type: 'failover',
    decree: 0,
    from: 0,
    to: 1,
  });
  stand.run(startMs + 3_000);
  expect(typesOf(stand).slice(4, 7)).toEqual(['client-request to 0', 'client-request to 1', 'client-request to 2']);
  stand.leader = nodeId(1);
  stand.run();
  expect(stand.resultsOf()).toEqual(['(none)', 'ok']);
  expect(stand.executed).toEqual(['put a 1']);
});

test('a client retries sooner after a redirect that names no leader than after no reply at all', () => {
  const overdue = new ClientStand({});
  overdue.dead.add(nodeId(0));
  const turnedAway = new ClientStand({});
  turnedAway.named = null;
  turnedAway.leader = null;
  const [late, soon] = [overdue, turnedAway].map((stand) => {
    stand.user('put a 1');
    return stand.run(1_000).sent[1]?.atMs ?? 0;
  });
  expect(soon).toBeGreaterThan(0);
  expect(late).toBeGreaterThan(soon ?? 0);
});

test('a client that has never received a reply sends its first retry to all replicas', () => {
  const stand = new ClientStand({});
  stand.dead.add(nodeId(0));
  stand.leader = nodeId(2);
  stand.user('put a 1');
  stand.run();
  expect(typesOf(stand)).toEqual([
    'client-request to 0',
    'client-request to 0',
    'client-request to 1',
    'client-request to 2',
  ]);
  expect(stand.resultsOf()).toEqual(['ok']);
});

test('the client does not resend a request that was answered', () => {
  const stand = new ClientStand({});
  stand.user('get a');
  stand.run();
  expect(stand.sent).toHaveLength(1);
  expect(stand.nowMs).toBeLessThan(300);
});

test('the client resends pending operations to the next leader when the first leader crashes', () => {
  const stand = new ClientStand({ workload: load({ operations: 2_000, outstanding: 50 }) });
  stand.at(100, () => {
    stand.dead.add(nodeId(0));
    stand.leader = null;
    stand.named = null;
  });
  stand.at(1_500, () => {
    stand.leader = nodeId(2);
    stand.named = nodeId(2);
  });
  stand.run();
  expect(stand.resultsOf()).toHaveLength(2_000);
  expect(new Set(stand.executed).size).toBe(2_000);
  expect(stand.executed).toHaveLength(2_000);
});

test('a load respects its limit of outstanding operations, and batches its commands', () => {
  const stand = new ClientStand({ workload: load({ operations: 1_000, outstanding: 100 }) }).run();
  let underWay = 0;
  let most = 0;
  for (const { type } of stand.effects) {
    underWay += type === 'invoke' ? 1 : type === 'respond' ? -1 : 0;
    most = Math.max(most, underWay);
  }
  expect(most).toBe(100);
  expect(stand.sent).toHaveLength(10);
  const batches = stand.sent.map(({ message }) =>
    message.type === 'client-request' ? commandsOf(message.commands) : null,
  );
  expect(batches.map((batch) => batch?.length)).toEqual(Array.from({ length: 10 }, () => 100));
  expect(batches[0]?.every(({ operation }) => operation.length === 64)).toBe(true);
  // `acknowledgedUpTo` advances as the answers arrive.
  expect(batches.map((batch) => batch?.[0]?.acknowledgedUpTo)).toEqual([
    0, 100, 200, 300, 400, 500, 600, 700, 800, 900,
  ]);
});

test('no request exceeds the limit of commands or of characters', () => {
  const few = new ClientStand({ workload: load({ operations: 50, outstanding: 50 }), batchMax: 8 }).run();
  const long = new ClientStand({ workload: load({ operations: 50, outstanding: 50, bytes: 3_000 }) }).run();
  const commands = ({ sent }: ClientStand): string[] =>
    sent.map(({ message }) => (message.type === 'client-request' ? message.commands : ''));
  expect(commands(few).map((text) => commandsOf(text)?.length)).toEqual([8, 8, 8, 8, 8, 8, 2]);
  expect(Math.max(...commands(long).map(({ length }) => length))).toBeLessThanOrEqual(batchLengthMax);
  const counts = commands(long).map((text) => commandsOf(text)?.length ?? 0);
  expect([Math.max(...counts), counts.reduce((sum, count) => sum + count)]).toEqual([5, 50]);
});

test.each(appNames)('a load of %s is deterministic, with the requested size and share of reads', (app) => {
  const run = (): ClientStand =>
    new ClientStand({ app, workload: load({ operations: 300, readsPercent: 50, bytes: 100 }) }).run();
  const stand = run();
  const sent = JSON.stringify(stand.sent);
  expect(JSON.stringify(run().sent)).toBe(sent);
  const reads = stand.sent.filter(({ message }) => message.type === 'read').length;
  expect(reads).toBeGreaterThan(100);
  expect(reads).toBeLessThan(200);
  expect(stand.executed.every(({ length }) => length >= 100)).toBe(true);
  expect(stand.resultsOf()).toHaveLength(300);
  expect(stand.resultsOf().filter((result) => result.startsWith('not understood'))).toEqual([]);
});

test('an endless load runs until it is stopped, and its pending operations are still answered', () => {
  const stand = new ClientStand({ workload: load({ operations: null }) }).run(1_000);
  stand.take({ type: 'load', workload: null });
  stand.run();
  const invoked = stand.effects.filter(({ type }) => type === 'invoke').length;
  expect(invoked).toBe(stand.resultsOf().length);
  expect(invoked).toBeGreaterThan(500);
});

test('new lanes replace the old ones, and run once', () => {
  const stand = new ClientStand({ workload: lanes(['put old 1', 'put old 2']) }).run(20);
  stand.take({ type: 'load', workload: lanes(['append a 1', 'append a 2']) });
  stand.run();
  expect(stand.executed).toEqual(['append a 1', 'append a 2']);
});

test('end-session waits until all pending operations are answered, and later operations are refused', () => {
  const stand = new ClientStand({ workload: load({ operations: null }) });
  stand.user('end-session');
  stand.user('put too late');
  stand.run();
  expect(stand.executor.endedSessions.has(77)).toBe(true);
  expect(stand.resultsOf().at(-1)).toBe('session ended');
  expect(stand.resultsOf()).toHaveLength(11);
  expect(stand.effects.filter(({ type }) => type === 'ignored')).toEqual([
    { type: 'ignored', from: 9, reason: 'this session has ended; restart the client' },
  ]);
});

test('end-session in a lane waits until the other lanes have finished', () => {
  const stand = new ClientStand({ workload: lanes(['end-session'], ['put a 1', 'put a 2', 'put a 3']) });
  stand.run(60_000);
  stand.user('put too late');
  expect(stand.resultsOf()).toEqual(['ok', 'ok', 'ok', 'session ended']);
  expect(stand.effects.at(-1)).toMatchObject({ type: 'ignored' });
});

test.each([
  ['an empty operation', '  ', 'the operation is empty'],
  ['too long an operation', 'x'.repeat(15_901), 'the operation is too long: 15901 characters, but the limit is 15900'],
])('%s is refused', (_what, operation, reason) => {
  const stand = new ClientStand({});
  stand.user(operation);
  expect(stand.effects).toEqual([{ type: 'ignored', from: 9, reason }]);
});

test('the client replaces line breaks and lone surrogates in an operation by spaces', () => {
  const stand = new ClientStand({ app: 'chat' });
  stand.user('Ann: a\nb\ud800c😀');
  stand.run();
  expect(stand.executed).toEqual(['Ann: a b c😀']);
});

test('in a chat, a text that begins with "members" is a message unless it is a valid membership change', () => {
  const workload = lanes(['members only']);
  const stand = new ClientStand({ app: 'chat', workload });
  for (const text of ['members of the club: meet at nine', 'members', 'members remove 2']) stand.user(text);
  stand.run();
  expect(stand.executor.app.chatLines()).toEqual(['members of the club: meet at nine', 'members', 'members only']);
  expect(stand.executed).toContain('members remove 2');
});

test('the client refuses to add a node that is not a replica, with or without a disk id', () => {
  const stand = new ClientStand({});
  for (const node of ['77', '77:0123456789abcdef']) stand.user(`members remove 1 add ${node}`);
  const refused = { type: 'ignored', from: 9, reason: 'there is no replica 77 in this cluster' };
  expect(stand.effects).toEqual([refused, refused]);
});

test('messages that are not for this session, or not for a client, change nothing', () => {
  const stand = new ClientStand({});
  stand.user('put a 1');
  const from = nodeId(1);
  stand.take({ type: 'message', from, message: { type: 'client-reply', session: 76, answers: '1:2:ok' } });
  expect(stand.resultsOf()).toEqual([]);
  stand.take({ type: 'message', from, message: { type: 'client-reply', session: 77, answers: '1:9:ok' } });
  stand.take({ type: 'message', from, message: { type: 'join' } });
  stand.take({ type: 'message', from, message: { type: 'client-reply', session: 77, answers: '99:2:ok' } });
  expect(stand.effects.flatMap((effect) => (effect.type === 'ignored' ? [effect.reason] : []))).toEqual([
    'client-reply: not a valid batch of answers',
    'join: clients have no log',
  ]);
  stand.run();
  expect(stand.resultsOf()).toEqual(['ok']);
});

test('under random message loss, each operation is executed once and its result is reported once', async () => {
  const losses = fc.array(fc.nat(400), { maxLength: 200 });
  const shape = fc.record({ outstanding: fc.integer({ min: 1, max: 40 }), readsPercent: fc.constantFrom(0, 30) });
  await fc.assert(
    fc.property(losses, shape, fc.constantFrom(1, 7, 1_000), (lost, some, batchMax) => {
      const isLost = (datagram: number): boolean => lost.includes(datagram);
      const stand = new ClientStand({
        app: 'register',
        workload: load({ ...some, operations: 150 }),
        isLost,
        batchMax,
      });
      stand.run();
      const responded = stand.effects.flatMap((effect) => (effect.type === 'respond' ? [effect.sequence] : []));
      expect(responded.sort((a, b) => a - b)).toEqual(Array.from({ length: 150 }, (_, index) => index + 1));
      expect(new Set(stand.executed).size).toBe(stand.executed.length);
    }),
    { numRuns: 30 },
  );
});
