/** A log in virtual time that keeps only counts, for runs that are too long to keep their records. */
import { type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import type { CreateMachine } from '../../../../src/paxos/machine-options.js';
import { majorityQuorums } from '../../../../src/paxos/quorum.js';
import { defaultLogSettings, type LogSettings } from '../../../../src/paxos/settings/log-settings.js';
import type { Preset } from '../../../../src/schema/preset.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import type { WorldOptions } from '../../../../src/sim/world/nodes.js';
import { createWorld, loopbackPace } from '../../../../src/sim/world/world.js';
import { presetOf } from './log-cluster.js';

export type Setup = Pick<WorldOptions, 'bottleneck' | 'joinSends'> & {
  readonly seed?: number;
  readonly replicas?: number;
  readonly clients?: number;
  readonly rules?: Preset['rules'];
  readonly log?: Partial<LogSettings>;
};

export function watchCluster(createMachine: CreateMachine, setup: Setup) {
  const { seed = 1, replicas = 3, clients = 1, rules = [], log, ...network } = setup;
  const members = Array.from({ length: replicas }, (_, index) => nodeId(index + 1));
  const preset = presetOf({
    lanes: Array.from({ length: clients }, () => []),
    log: { ...defaultLogSettings, members, quorums: majorityQuorums(replicas), ...log },
    rules,
  });
  const seen = {
    answers: 0,
    campaigns: 0,
    leaders: [] as NodeId[],
    applied: new Map<NodeId, number>(),
    sent: new Map<string, number>(),
  };
  const histories = new Map<number, number>();
  const onRecord = (record: TraceRecord): void => {
    if (record.kind !== 'step') return;
    for (const effect of record.effects) {
      if (effect.type === 'respond') seen.answers++;
      if (effect.type === 'scout') seen.campaigns++;
      if (effect.type === 'adopted') seen.leaders.push(record.node);
      if (effect.type === 'send') seen.sent.set(effect.message.type, (seen.sent.get(effect.message.type) ?? 0) + 1);
      if (effect.type !== 'applied') continue;
      if ((histories.get(effect.decree) ?? effect.history) !== effect.history) throw new Error('the logs differ');
      histories.set(effect.decree, effect.history);
      seen.applied.set(record.node, effect.decree);
    }
  };
  const world = createWorld({ preset, seed, onRecord, createMachine, pace: loopbackPace, ...network });
  /** Returns how long it took until `isDone`, or infinity if `ms` were not enough. */
  const run = (ms: number, isDone = (): boolean => false): number => {
    const startMs = world.nowMs();
    const limits = { atMs: startMs + ms, events: Number.MAX_SAFE_INTEGER };
    return world.runUntil(isDone, limits) ? world.nowMs() - startMs : Number.POSITIVE_INFINITY;
  };
  /** Returns how long the answer took. */
  const ask = (operation: string, withinMs = 600_000): number => {
    const { answers } = seen;
    world.propose(nodeId(10), operation, null);
    return run(withinMs, () => seen.answers > answers);
  };
  return { world, seen, run, ask, clients: preset.configuration.clients };
}
