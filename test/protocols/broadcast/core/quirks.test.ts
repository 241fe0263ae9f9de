/**
 * Versions of the atomic broadcast with one broken rule each. The independent check (broadcast-opinion.ts) passes
 * correct nodes, and must catch each bug within a limited number of seeds. The faults are tailored to the bug.
 */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { type FaultRule, noFault } from '../../../../src/faults/settings.js';
import type { NodeId } from '../../../../src/paxos/ballot.js';
import type { Message } from '../../../../src/paxos/message.js';
import { type BugName, noBugs } from '../../../../src/paxos/bugs.js';
import { submitInput } from '../../../../src/sim/world/nodes.js';
import {
  acceptor,
  type Cluster,
  type ClusterOptions,
  client,
  learner,
  proposer,
  runFor,
  runToLearned,
  startCluster,
} from './broadcast-cluster.js';
import { strays, straysOf } from './strays.js';

const both = [learner(1), learner(2)];
const seedsMax = 60;

/** A run that exposes a bug. It throws if a check fails. */
type Show = (options: ClusterOptions & { readonly seed: number }) => void;

const lost = (types: FaultRule['types'], lossRatio: number): FaultRule => ({ ...noFault, types, lossRatio });

/** Kills and restarts the proposers in turn, at moments when only some acceptors have accepted a slot. */
const unsteady =
  (rules: readonly FaultRule[], more: ClusterOptions = {}): Show =>
  (options) => {
    const log = { window: 8, batchMax: 2 };
    const cluster = startCluster({ storage: 'disk', count: 40, log, rules, ...more, ...options });
    const { world } = cluster;
    for (let change = 0; change < 6; change++) {
      runFor(cluster, 200 + 97 * ((options.seed + change) % 5));
      const node = proposer(1 + (change % 2));
      world.act({ type: 'kill', node });
      world.schedule(world.nowMs() + 200, () => world.act({ type: 'restart', node, wipe: false }));
    }
    world.setRules([]);
    runToLearned(cluster, both);
  };

const patchy = unsteady([lost(['slot-accept', 'broadcast-accepted', 'heartbeat'], 0.5)]);

/**
 * Only acceptor 1 accepts the first leader's value in slot 0. The second leader receives no promise from acceptor 1,
 * and gets another value decided by acceptors 2 and 3.
 */
function startSplit(options: ClusterOptions, more: readonly FaultRule[]): Cluster {
  const cluster = startCluster({ count: 0, ...options });
  const { world, opinion } = cluster;
  runFor(cluster, 600);
  const cut = (types: FaultRule['types'], from: NodeId, to: NodeId): FaultRule => ({ ...lost(types, 1), from, to });
  world.setRules([2, 3].map((id) => cut(['slot-accept'], proposer(1), acceptor(id))));
  world.propose(client(1), 'first', null);
  runFor(cluster, 60);
  world.act({ type: 'kill', node: proposer(1) });
  world.act({ type: 'kill', node: client(1) });
  world.setRules([
    cut(['slot-promise'], acceptor(1), proposer(2)),
    cut(['slot-accept'], proposer(2), acceptor(1)),
    ...more,
  ]);
  world.propose(client(2), 'second', null);
  world.runUntil(() => both.every((node) => opinion.linesAt(node).length > 0), { atMs: 20_000, events: 200_000 });
  if (opinion.slots.size !== 1) throw new Error('the second value was not decided alone');
  return cluster;
}

/** The promises to the third leader report two different values. No acceptor knows which one was decided. */
const twoReports: Show = (options) => {
  const cluster = startSplit(options, [lost(['heartbeat'], 1)]);
  cluster.world.act({ type: 'kill', node: proposer(2) });
  cluster.world.act({ type: 'restart', node: proposer(1), wipe: false });
  cluster.world.setRules([{ ...lost(['slot-promise'], 1), from: acceptor(3) }]);
  runFor(cluster, 2_000);
};

/** Acceptor 1 learns from the leader that the slot is decided, and then answers the catch-up of a late learner. */
const lateWord: Show = (options) => {
  const cluster = startSplit(options, []);
  runFor(cluster, 200);
  cluster.world.setRules([2, 3].map((id) => ({ ...lost(['decisions'], 1), from: acceptor(id) })));
  cluster.world.act({ type: 'restart', node: learner(2), wipe: true });
  runFor(cluster, 1_000);
};

/** Two acceptors accept a value. Then one loses its disk, and the other is killed. */
const forgetful: Show = (options) => {
  const cluster = startCluster({ count: 10, afterMs: 600, ...options });
  const { world, opinion } = cluster;
  runFor(cluster, 500);
  const deaf: FaultRule = { ...lost(['slot-accept', 'decisions'], 1), to: acceptor(3) };
  world.setRules([deaf]);
  world.runUntil(() => opinion.slots.size > 0, { atMs: 10_000, events: 100_000 });
  world.act({ type: 'kill', node: acceptor(1) });
  world.act({ type: 'restart', node: acceptor(2), wipe: true });
  world.act({ type: 'restart', node: proposer(1), wipe: true });
  world.setRules([]);
  runFor(cluster, 3_000);
};

/** Injects datagrams of an earlier run, or forged datagrams with the ballots of this run. */
const mixed =
  (forge: ((seed: number) => readonly Message[]) | null): Show =>
  (options) => {
    const cluster = startCluster({ count: 40, afterMs: 300, ...options });
    if (forge === null) strays(cluster, straysOf(options.seed), options.seed);
    for (const message of forge?.(options.seed) ?? []) {
      for (const node of both) {
        const from = proposer(1);
        const input = { type: 'message', from, message, disk: '00000000000000aa' } as const;
        cluster.world.schedule(100, () => submitInput(cluster.world.nodes, node, input));
      }
    }
    runToLearned(cluster, both);
  };

const otherValues = (): readonly Message[] => {
  const ballot = { round: 1, node: proposer(1) };
  const first = 0 as Extract<Message, { type: 'slot-accept' }>['first'];
  return [{ type: 'slot-accept', ballot, first, values: ['7.1.0:1:x', '', ''], decided: first }];
};

const plain: Show = (options) => {
  runToLearned(startCluster({ count: 0, values: ['one', 'one', 'two'], ...options }), both);
};

/** Each bug, a run that exposes it, and the first seed to try. If timing has changed, a later seed exposes it. */
const shows: readonly (readonly [BugName, Show, number])[] = [
  ['proposes-over-reports', patchy, 1],
  ['adopts-lowest-pvalue', twoReports, 1],
  ['omits-slots-from-promise', patchy, 1],
  ['decides-across-ballots', lateWord, 1],
  [
    'one-part-is-a-promise',
    unsteady([lost(['broadcast-accepted', 'heartbeat', 'slot-promise'], 0.5)], {
      count: 0,
      values: Array.from({ length: 24 }, (_, index) => `${index}`.padEnd(9_000, '.')),
    }),
    1,
  ],
  ['wiped-member-votes', forgetful, 1],
  ['executes-again', unsteady([lost(['submit-ack'], 0.8)]), 1],
  ['founds-alone', unsteady([lost(['acceptor-probe', 'acceptor-status'], 0.5)]), 1],
  ['believes-any-table', mixed(null), 1],
  ['counts-votes-without-digest', mixed(otherValues), 1],
  ['tells-each-value-once', plain, 1],
];

describe('the check catches the bug', () => {
  test.each(shows)('%s', (name, show, first) => {
    const bugs = new Set([name]);
    let shown: number | null = null;
    for (let seed = first; seed < first + seedsMax && shown === null; seed++) {
      try {
        show({ seed, bugs });
      } catch (error) {
        if (!(error instanceof Error) || !error.message.includes('expected')) throw error;
        shown = seed;
      }
    }
    expect(shown, `seeds until ${name} shows`).not.toBeNull();
    show({ seed: shown ?? 1, bugs: noBugs });
  });
});
