/** Bootstrap of a replicated log: when the seed creates the first configuration, and how other replicas join. */
import { expect, test } from 'vitest';
import { decreeNumber, nodeId, type NodeId } from '../../../../src/paxos/ballot.js';
import type { Effect } from '../../../../src/paxos/effect.js';
import {
  type Bootstrap,
  createBootstrap,
  handleBootstrapEmpty,
  handleBootstrapProbe,
  handleJoin,
  handleJoinReply,
  handleJoinTimer,
  observeReplicaMessage,
  startBootstrap,
} from '../../../../src/protocols/log/core/membership/bootstrap.js';
import type { MemberConfiguration } from '../../../../src/paxos/members.js';
import type { LogMessage } from '../../../../src/paxos/message.js';
import type { LogSettings } from '../../../../src/paxos/settings/log-settings.js';
import { noBugs } from '../../../../src/paxos/bugs.js';

const settings: LogSettings = {
  members: [1, 2, 3].map(nodeId),
  joiners: [nodeId(4)],
  quorums: { phase1: 2, phase2: 2 },
  app: 'kv',
  window: 10,
  batchMax: 8,
  snapshotEvery: 100,
  skipSlot: null,
};
const ids: { readonly [node: number]: NodeId } = { 1: nodeId(1), 2: nodeId(2), 3: nodeId(3), 4: nodeId(4) };
const node = (number: number): NodeId => ids[number] ?? nodeId(number);
const session = 70;
const start = (self: number, { seated: canVote = true, hasMembers = false, of = settings, isByHand = false } = {}) => {
  const bootstrap = createBootstrap(node(self), of, noBugs);
  return {
    initializer: bootstrap,
    ...startBootstrap(bootstrap, { disk: `disk${self}`, canVote, session, hasMembers, isByHand }),
  };
};
const told = (effects: readonly Effect[]) =>
  effects.map((effect) => {
    if (effect.type === 'send') {
      const round = effect.message.type === 'bootstrap-probe' ? ` ${effect.message.round}` : '';
      return `${effect.message.type}${round} to ${effect.to.join(',')}`;
    }
    if (effect.type === 'blocked') return `blocked ${effect.nodes.join(',')}`;
    return effect.type === 'persist' ? `persist ${effect.record.type}` : effect.type;
  });

/** Delivers a message to a replica that does not know the members. Every message also records the sender's disk id. */
const hear = (
  bootstrap: Bootstrap,
  from: number,
  type: LogMessage['type'],
  { disk = `disk${from}`, round = 1, of = session } = {},
) => {
  const { effects } = observeReplicaMessage(bootstrap, node(from), disk, type, false);
  if (type === 'join')
    return { effects: [...effects, ...handleJoin(bootstrap, node(from), null)], configurations: null };
  if (type !== 'bootstrap-empty') return { effects, configurations: null };
  const answer = handleBootstrapEmpty(bootstrap, node(from), disk, { type, start: of, round });
  return { ...answer, effects: [...effects, ...answer.effects] };
};

test('the seed creates the cluster once each initial member has replied bootstrap-empty twice, from one disk', () => {
  const { initializer, effects } = start(1);
  expect(told(effects)).toEqual(['blocked 2,3', 'join to 2,3,4', 'bootstrap-probe 1 to 2,3', 'set-timer']);
  expect(told(hear(initializer, 3, 'join').effects)).toEqual(['bootstrap-probe 1 to 3']);
  expect(told(hear(initializer, 4, 'join').effects)).toEqual([]);
  expect(told(hear(initializer, 3, 'bootstrap-empty').effects)).toEqual(['blocked 2']);
  expect(told(hear(initializer, 3, 'bootstrap-empty').effects)).toEqual([]);
  expect(told(hear(initializer, 3, 'join').effects)).toEqual([]);
  expect(told(hear(initializer, 2, 'bootstrap-empty').effects)).toEqual(['bootstrap-probe 2 to 2,3']);
  expect(told(hear(initializer, 2, 'bootstrap-empty', { round: 2 }).effects)).toEqual([]);
  const { effects: founding, configurations } = hear(initializer, 3, 'bootstrap-empty', { round: 2 });
  expect(told(founding)).toEqual(['persist log-members', 'configured', 'join-reply to 2,3,4']);
  expect(configurations).toEqual([
    {
      number: 0,
      from: 0,
      members: [1, 2, 3].map((number) => ({ node: number, seat: number, disk: `disk${number}` })),
      quorums: settings.quorums,
    },
  ]);
});

test('the seed probes a third time if an initial member changes its disk between the rounds', () => {
  const { initializer } = start(1);
  for (const from of [2, 3]) hear(initializer, from, 'bootstrap-empty');
  hear(initializer, 2, 'bootstrap-empty', { round: 2, disk: 'new' });
  expect(told(hear(initializer, 3, 'bootstrap-empty', { round: 2 }).effects)).toEqual(['bootstrap-probe 3 to 2,3']);
  hear(initializer, 2, 'bootstrap-empty', { round: 3, disk: 'new' });
  const { configurations } = hear(initializer, 3, 'bootstrap-empty', { round: 3 });
  expect(configurations?.[0]?.members[1]?.disk).toBe('new');
});

test('the seed counts neither a join nor a reply that belongs to another start or round', () => {
  const { initializer } = start(1);
  for (const from of [2, 3]) {
    hear(initializer, from, 'join');
    hear(initializer, from, 'bootstrap-empty', { of: session - 1 });
    hear(initializer, from, 'bootstrap-empty', { round: 2 });
  }
  expect(told(handleJoinTimer(initializer, { attempt: 0 }).effects)).toEqual([
    'join to 2,3,4',
    'bootstrap-probe 1 to 2,3',
    'set-timer',
  ]);
});

test('the seed creates no cluster after it receives a message that only members send', () => {
  const { initializer } = start(1);
  expect(told(hear(initializer, 2, 'pre-vote-reply').effects)).toEqual([]);
  expect(told(hear(initializer, 2, 'pre-vote').effects)).toEqual(['blocked 2']);
  for (const round of [1, 2]) {
    for (const from of [2, 3]) expect(hear(initializer, from, 'bootstrap-empty', { round }).configurations).toBeNull();
  }
  expect(told(handleJoinTimer(initializer, { attempt: 0 }).effects)).toEqual(['join to 2,3,4', 'set-timer']);
});

test('the seed reports that it is blocked by a member that replied in round 1 but not in round 2', () => {
  const { initializer } = start(1);
  for (const from of [2, 3]) hear(initializer, from, 'bootstrap-empty');
  hear(initializer, 3, 'bootstrap-empty', { round: 2 });
  const again = ['blocked 2', 'join to 2,3,4', 'bootstrap-probe 2 to 2', 'set-timer'];
  expect(told(handleJoinTimer(initializer, { attempt: 0 }).effects)).toEqual(again);
});

test('a cluster of one replica is created at once', () => {
  const { effects, configurations } = start(1, { of: { ...settings, members: [node(1)], joiners: [] } });
  expect(told(effects)).toEqual(['persist log-members', 'configured']);
  expect(configurations).toHaveLength(1);
});

const alone: LogSettings = { ...settings, members: [node(1)], joiners: [node(3), node(4)] };

test('the only initial member waits for two answers of every joiner, however long they take', () => {
  const { initializer, effects } = start(1, { of: alone, isByHand: true });
  expect(told(effects)).toEqual(['blocked 3,4', 'join to 3,4', 'bootstrap-probe 1 to 3,4', 'set-timer']);
  for (const round of [1, 2]) {
    expect(hear(initializer, 3, 'bootstrap-empty', { round }).configurations).toBeNull();
    for (const attempt of [0, 1, 100]) expect(handleJoinTimer(initializer, { attempt }).configurations).toBeNull();
    const { configurations } = hear(initializer, 4, 'bootstrap-empty', { round });
    expect(configurations?.[0]?.members.map((member) => member.node)).toEqual(round === 1 ? undefined : [1]);
  }
});

test('under a supervisor, the only initial member creates the cluster at once, but only with its first disk', () => {
  expect(start(1, { of: alone }).configurations).toHaveLength(1);
  expect(start(1, { of: alone, seated: false }).configurations).toBeNull();
});

test('any other replica keeps sending join to all replicas, and reports that it waits for the seed', () => {
  const { initializer, effects } = start(4);
  expect(told(effects)).toEqual(['blocked 1', 'join to 1,2,3', 'set-timer']);
  const again = handleJoinTimer(initializer, { attempt: 0 }).effects;
  expect(told(again)).toEqual(['join to 1,2,3', 'set-timer']);
  expect(again[1]).toMatchObject({ timer: { type: 'join-resend', attempt: 1 } });
  for (const from of [1, 2, 3]) expect(hear(initializer, from, 'join').effects).toEqual([]);
});

test('a seed that has lost its original disk creates no cluster and asks to join', () => {
  const { initializer, effects } = start(1, { seated: false });
  expect(told(effects)).toEqual(['blocked 2', 'join to 2,3,4', 'set-timer']);
  for (const round of [1, 2]) {
    for (const from of [2, 3]) expect(hear(initializer, from, 'bootstrap-empty', { round }).configurations).toBeNull();
  }
});

const configurations: readonly MemberConfiguration[] = [
  { number: 0, from: decreeNumber(0), members: [], quorums: { phase1: 2, phase2: 2 } },
];
const known = { configurations, applied: decreeNumber(7) };
const census = { type: 'bootstrap-probe', start: session, round: 1 } as const;

test('a member replies to joins and probes with its configurations, and records each sender’s disk id', () => {
  const { initializer, effects } = start(3, { hasMembers: true });
  expect(effects).toEqual([]);
  const answer = (to: number) => [{ type: 'send', to: [to], message: { type: 'join-reply', ...known } }];
  expect(handleJoin(initializer, node(4), known)).toEqual(answer(4));
  expect(handleBootstrapProbe(node(1), census, known)).toEqual(answer(1));
  observeReplicaMessage(initializer, node(4), 'disk4', 'join', true);
  observeReplicaMessage(initializer, node(2), 'disk2', 'replica-status', true);
  expect([...initializer.diskByNode]).toEqual([
    [4, 'disk4'],
    [2, 'disk2'],
  ]);
});

test('a replica that knows no members replies bootstrap-empty, with the probe’s start and round', () => {
  expect(handleBootstrapProbe(node(1), census, null)).toEqual([
    { type: 'send', to: [1], message: { type: 'bootstrap-empty', start: session, round: 1 } },
  ]);
});

test('a joining node that waits for a snapshot replies neither to a join nor to a probe', () => {
  const { initializer } = start(3, { hasMembers: true });
  const nothing = { configurations: [], applied: decreeNumber(0) };
  expect(handleJoin(initializer, node(4), nothing)).toEqual([]);
  expect(handleBootstrapProbe(node(1), census, nothing)).toEqual([]);
});

test('a joining node persists the configurations from a join-reply', () => {
  expect(told(handleJoinReply(configurations).effects)).toEqual(['persist log-members', 'configured']);
  expect(handleJoinReply([])).toEqual({ effects: [], configurations: null });
});
