/** The cluster in which random schedules reveal the bugs of an atomic broadcast. */
import type { BroadcastBugName, BugName } from '../../../../src/paxos/bugs.js';
import type { Preset } from '../../../../src/schema/preset.js';
import { parseCluster } from '../../../../src/sim/scenario/cluster.js';

type BroadcastSwarm = {
  readonly proposers: number;
  readonly acceptors: number;
  readonly learners: number;
  readonly clients: number;
  /** Each client submits them in this order. */
  readonly values: readonly string[];
};

const swarm: BroadcastSwarm = {
  proposers: 2,
  acceptors: 3,
  learners: 2,
  clients: 2,
  values: ['one', 'one', 'two', 'three', 'one', 'four', 'five', 'six'],
};

/** Bugs that random schedules hardly ever reveal. */
export const hardlyShown: ReadonlySet<BugName> = new Set<BroadcastBugName>([
  'believes-any-table',
  'unites-runs',
  'forgets-table-in-force',
  'heeds-unseated-proposers',
  'tells-unwritten-knowledge',
  'counts-twins-promises',
  'reuses-round-of-unseated',
  'counts-votes-without-digest',
  'keeps-losing-table',
]);

export function broadcastSwarmPreset(quirks: readonly BugName[]): Preset {
  const { values, ...counts } = swarm;
  const words = Object.entries(counts).map(([role, count]) => `${role}=${count}`);
  const parsed = parseCluster([
    'broadcast',
    'window=32',
    'batch=8',
    ...words,
    ...quirks.map((name) => `quirk=${name}`),
  ]);
  if (!parsed.ok) throw new Error(parsed.reason);
  const { preset } = parsed.value;
  const clients = preset.clients.map((plan) => ({
    ...plan,
    values: { given: values, count: 0, seed: plan.node },
  }));
  return { ...preset, clients, expect: { outcome: 'learned', withinMs: 60_000 } };
}
