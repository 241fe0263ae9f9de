/** Delay alone never stops a log: every request is answered, leadership settles, and timeouts shrink again. */
import { expect, test } from 'vitest';
import { hashNumbers, seededRandom } from '../../../../src/faults/random.js';
import { type FaultRule, noFault } from '../../../../src/faults/settings.js';
import { nodeId } from '../../../../src/paxos/ballot.js';
import type { CreateMachine } from '../../../../src/paxos/machine-options.js';
import type { LogMessage } from '../../../../src/paxos/message.js';
import { createFixedTimingMachine } from './fixed-timing.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { testSeed, testSeeds } from '../../../seeds.js';
import { watchCluster } from './watched-cluster.js';

type Path = Partial<FaultRule>;
type Case = { path: Path; delayMs: number; isAfterElection: boolean; replicas: number; seed: number };

const types: LogMessage['type'][] = [
  'slot-prepare',
  'slot-promise',
  'slot-accept',
  'slot-accepted',
  'slot-rejected',
  'heartbeat',
  'replica-status',
  'pre-vote',
  'pre-vote-reply',
  'catch-up',
  'decisions',
  'snapshot-request',
  'snapshot',
  'join',
  'join-reply',
  'bootstrap-probe',
  'bootstrap-empty',
  'client-request',
  'read',
  'client-reply',
  'redirect',
];
const [first, second, client] = [nodeId(1), nodeId(2), nodeId(10)];
const paths: Path[] = [
  ...types.map((type) => ({ types: [type] })),
  ...[second, client].flatMap((other) => [
    { from: first, to: other },
    { from: other, to: first },
  ]),
];
const delay = (path: Path, ms: number): FaultRule[] => [{ ...noFault, ...path, delayMinMs: ms, delayMaxMs: ms }];

function faultOf(machines: CreateMachine, { path, delayMs, isAfterElection, replicas, seed }: Case): string | null {
  const rules = delay(path, delayMs);
  const { world, seen, run, ask } = watchCluster(machines, { seed, replicas, rules: isAfterElection ? [] : rules });
  run(1000);
  world.setRules(rules);
  if (!Number.isFinite(ask('put a 1', 6 * delayMs + (isAfterElection ? 5000 : 15_000))))
    return 'no first answer in time';
  const servesFor = (ms: number): boolean => {
    for (const endMs = world.nowMs() + ms; world.nowMs() < endMs; run(2000))
      if (!Number.isFinite(ask('get a') + ask('put a 2'))) return false;
    return true;
  };
  if (!servesFor(4 * delayMs + 10_000)) return 'a request is not answered';
  const changes = seen.campaigns + seen.leaders.length;
  if (!servesFor(45_000)) return 'a request is not answered';
  return seen.campaigns + seen.leaders.length === changes ? null : 'leadership does not settle';
}

test.each(paths)('a log serves with a delay of %j', { tags: 'slow' }, (path) => {
  const random = seededRandom(hashNumbers(paths.indexOf(path), testSeed(0xde1a)));
  for (const seed of testSeeds(2)) {
    const [delayMs, replicas] = [random.between(1000, 15_000), 3 + 2 * random.between(0, 1)];
    const given = { path, delayMs, isAfterElection: seed % 2 === 0, replicas, seed };
    expect(faultOf(createMachine, given), JSON.stringify(given)).toBeNull();
  }
});

test.each([
  ['slot-accept', 5000, true],
  ['slot-prepare', 10_000, false],
] as const)('a slow %s stops only replicas that measure no round trips', (type, delayMs, isAfterElection) => {
  const given = { path: { types: [type] }, delayMs, isAfterElection, replicas: 3, seed: 1 };
  expect(faultOf(createFixedTimingMachine, given)).toBe('no first answer in time');
  expect(faultOf(createMachine, given)).toBeNull();
});

test('candidates remember a slow network throughout a long election', () => {
  const path: Path = { types: ['slot-promise'] };
  expect(faultOf(createMachine, { path, delayMs: 13_227, isAfterElection: false, replicas: 5, seed: 27 })).toBeNull();
});

/** Returns a cluster that has got used to slow votes, and has then been healthy and idle for a minute. */
function healed(machines: CreateMachine) {
  const cluster = watchCluster(machines, { rules: delay({ types: ['slot-accepted'] }, 15_000) });
  for (let count = 0; count < 4; count++) cluster.ask('put a 1');
  cluster.world.setRules([]);
  cluster.run(60_000);
  return { ...cluster, leader: cluster.seen.leaders.at(-1) ?? client };
}

test('after a healthy minute, a leader without votes is replaced as soon as ever', () => {
  const waitMs = (machines: CreateMachine): number => {
    const { world, ask, leader } = healed(machines);
    world.setRules([{ ...noFault, to: leader, types: ['slot-accepted'], lossRatio: 1 }]);
    return ask('put a 2');
  };
  expect(waitMs(createMachine)).toBeLessThan(5000);
  expect(waitMs(createFixedTimingMachine)).toBeGreaterThan(20_000);
});

test('after a healthy minute, a client fails over as soon as ever', () => {
  const { world, ask, leader } = healed(createMachine);
  world.act({ type: 'kill', node: leader });
  expect(ask('put a 2')).toBeLessThanOrEqual(850);
});

test.each<[string, Path, number]>([
  ['accepts', { types: ['slot-accept'] }, 5000],
  ['accepts', { types: ['slot-accept'] }, 15_000],
  ['prepares', { types: ['slot-prepare'] }, 15_000],
  ['heartbeats and all else', {}, 15_000],
])('a dead leader is replaced within 5 s, although its delayed %s still arrive (%j, %i ms)', (_, path, delayMs) => {
  for (const seed of testSeeds(2)) {
    const rules = delay(path, delayMs);
    const { world, seen, run, ask } = watchCluster(createMachine, { seed, rules, replicas: seed % 2 === 1 ? 3 : 5 });
    ask('put a 1');
    world.setRules([]);
    run(1000);
    world.act({ type: 'kill', node: seen.leaders.at(-1) ?? client });
    expect(ask('put a 2'), `seed ${seed}`).toBeLessThan(5000);
  }
});

test('a client and a leader stop resending once they have measured a slow round trip', () => {
  const { seen, ask } = watchCluster(createMachine, { rules: delay({ types: ['slot-accept'] }, 1500) });
  for (let count = 0; count < 30; count++) ask('put a 1');
  seen.sent.clear();
  ask('put a 2');
  expect([seen.sent.get('client-request'), seen.sent.get('slot-accept')]).toEqual([1, 1]);
});

test.each([1, 2, 3, 4, 5, 6])('a leader that loses most replies is not taken for a slow one (seed %i)', (seed) => {
  // The replies of a slow non-member say nothing about the quorum.
  const rules = delay({ from: nodeId(6), types: ['replica-status'] }, 5000);
  const { world, seen, run, ask } = watchCluster(createMachine, { seed, rules, log: { joiners: [nodeId(6)] } });
  run(7000);
  world.setRules([...rules, ...[2, 3].map((from) => ({ ...noFault, from: nodeId(from), to: first, lossRatio: 0.93 }))]);
  while (world.nowMs() < 60_000 && seen.leaders.at(-1) === first) ask('put a 1');
  expect(seen.leaders.at(-1)).not.toBe(first);
});

test.each(testSeeds(4))('an election ends even if promises take 38 seconds (seed %i)', (seed) => {
  const { ask } = watchCluster(createMachine, { seed, rules: delay({ types: ['slot-promise'] }, 38_000) });
  expect(ask('put a 1')).toBeLessThan(6 * 38_000);
});

test('leadership settles if the delay of heartbeat replies varies from 0 to 10 seconds', () => {
  const { seen, run } = watchCluster(createMachine, {
    rules: [{ ...noFault, types: ['replica-status'], delayMaxMs: 10_000 }],
  });
  run(60_000);
  const { length } = seen.leaders;
  run(120_000);
  expect(seen.leaders).toHaveLength(length);
});

test.each(testSeeds(3))('a member is added although heartbeats overtake each other (seed %i)', (seed) => {
  const { world, run, ask } = watchCluster(createMachine, {
    seed,
    replicas: 5,
    log: { window: 1, joiners: [nodeId(6)] },
  });
  ask('put a 1');
  world.setRules([{ ...noFault, types: ['heartbeat'], delayMaxMs: 10_000 }]);
  run(15_000);
  expect(ask('members add 6')).toBeLessThan(30_000);
});

test('a leader whose new members are slow to promise is not deposed again and again', () => {
  const { seen, ask } = watchCluster(createMachine, {
    rules: delay({ types: ['slot-promise'] }, 5000),
    log: { joiners: [nodeId(6), nodeId(7)] },
  });
  ask('put a 1');
  const leader = seen.leaders.at(-1) ?? client;
  const removed = [1, 2, 3].filter((node) => node !== leader).map((node) => `remove ${node}`);
  const changes = seen.leaders.length;
  expect(ask(`members add 6 add 7 ${removed.join(' ')}`) + ask('put a 2')).toBeLessThan(10_000);
  expect(seen.leaders).toHaveLength(changes);
});

const holdReplies = (path: Path): FaultRule[] => [{ ...noFault, ...path, types: ['replica-status'], isHeld: true }];

test('an overtaken reply of a dead replica does not make it a member that the quorum needs', () => {
  const joiner = nodeId(6);
  const { world, run, ask } = watchCluster(createMachine, { log: { joiners: [joiner] } });
  ask('put a 1');
  world.act({ type: 'kill', node: nodeId(3) });
  run(1500);
  world.setRules(holdReplies({ from: joiner }));
  run(70);
  world.setRules([]);
  run(200);
  world.setRules(holdReplies({ from: second }));
  ask('members add 6', 30);
  world.act({ type: 'kill', node: joiner });
  run(330);
  world.setRules([]);
  world.act({ type: 'release' });
  run(5000);
  expect(ask('put a 2', 5000)).toBeLessThan(5000);
});

test('leadership settles if heartbeat replies arrive in bursts', () => {
  const { world, seen, run } = watchCluster(createMachine, { rules: holdReplies({}) });
  const leadersAfter = (bursts: number): number => {
    for (let count = 0; count < bursts; count++) {
      run(2000);
      world.act({ type: 'release' });
    }
    return seen.leaders.length;
  };
  const settled = leadersAfter(15);
  expect(leadersAfter(60)).toBe(settled);
});

test('replies that were held for a minute keep a leader that is cut off in office for 10 s at most', () => {
  const { world, seen, run, ask } = watchCluster(createMachine, { rules: holdReplies({}) });
  run(60_000);
  world.setRules([]);
  world.act({ type: 'release' });
  run(2000);
  world.setRules([{ ...noFault, to: seen.leaders.at(-1) ?? client, lossRatio: 1 }]);
  expect(ask('put a 2')).toBeLessThan(12_500);
});

test('slow votes do not keep a leader in office that receives nothing at all', () => {
  const { world, seen, ask } = watchCluster(createMachine, { rules: delay({ types: ['slot-accepted'] }, 15_000) });
  ask('put a 1');
  world.setRules([{ ...noFault, to: seen.leaders.at(-1) ?? client, lossRatio: 1 }]);
  expect(ask('put a 2')).toBeLessThan(6000);
});

test('a stream of new long requests does not put off the failover', () => {
  for (const seed of testSeeds(9)) {
    const { world, seen, run, ask } = watchCluster(createMachine, { seed });
    ask('put a 1');
    world.act({ type: 'kill', node: first });
    for (const ms of [0, 200, 400, 600])
      world.schedule(world.nowMs() + ms, () => world.propose(client, `put a ${'x'.repeat(6000)}`, null));
    expect(
      run(5000, () => seen.answers > 1),
      `seed ${seed}`,
    ).toBeLessThanOrEqual(850);
  }
});
