/** A replicated-log cluster, tuned so that random schedules reveal bugs quickly. */
import { nodeId, type NodeId } from '../../../../src/paxos/ballot.js';
import type { LogSettings } from '../../../../src/paxos/settings/log-settings.js';
import type { LogBugName, BugName } from '../../../../src/paxos/bugs.js';
import { majorityQuorums } from '../../../../src/paxos/quorum.js';
import type { LogBugSetup } from '../../../../src/protocols/log/lab/bug-setups.js';
import type { Preset } from '../../../../src/schema/preset.js';
import { clusterPreset } from '../../../../src/sim/scenario/cluster.js';

/** Bugs that random faults hardly ever reveal. They need a scenario or a random walk. */
export const shownByHandAlone: ReadonlySet<BugName> = new Set<LogBugName>([
  'claims-above-its-ballot',
  'leads-after-snapshot',
  'proposes-over-decision',
  'believes-any-run',
  'raises-mark-at-restart',
  'answers-end-once',
  'trusts-its-session-id',
  'founds-on-timeout',
]);

/**
 * Returns a preset in which each client has one lane (a sequence of requests) for each of three shared keys. A lane
 * appends unique values and reads them, or only reads.
 */
export function logSwarmPreset(swarm: LogBugSetup, quirks: readonly BugName[]): Preset {
  let next = 0;
  const take = (count: number): readonly NodeId[] => Array.from({ length: count }, () => nodeId(next++));
  const [members, joiners, clients] = [take(swarm.members), take(swarm.joiners), take(swarm.clients)];
  const log: LogSettings = {
    members,
    joiners,
    quorums: majorityQuorums(members.length),
    app: 'kv',
    window: swarm.window,
    batchMax: 2,
    snapshotEvery: 8,
    skipSlot: null,
  };
  const configuration = { proposers: [], acceptors: [], learners: [], clients, log };
  const preset = clusterPreset(configuration, 'disk', [], quirks);
  const plans = preset.clients.map((plan) => ({
    ...plan,
    workload: { type: 'lanes', lanes: lanesOf(swarm, plan.node), pauseMinMs: 0, pauseMaxMs: 150 } as const,
  }));
  return { ...preset, clients: plans, expect: { outcome: 'answered', withinMs: 60_000 } };
}

const keys = ['a', 'b', 'c'] as const;

function lanesOf(
  { members, joiners, clients, readOnlyClients, workloadRepeats }: LogBugSetup,
  client: NodeId,
): readonly (readonly string[])[] {
  const isReader = client >= members + joiners + clients - readOnlyClients;
  const operations = (key: string, turn: number): readonly string[] =>
    isReader ? [`get ${key}`, `get ${key}`] : [`append ${key} ${client}.${turn};`, `get ${key}`];
  return keys.map((key) => Array.from({ length: workloadRepeats }, (_, turn) => operations(key, turn)).flat());
}
