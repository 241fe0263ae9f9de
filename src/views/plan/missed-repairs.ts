/**
 * Finds the planned repairs of "leader" that miss their fault, since a leader with a fault is soon replaced. An entry
 * misses if it would end more faults with an earlier leader in the leader's place.
 */
import { minOf } from '../../collections/long-lists.js';
import { type NetworkFaults, singleEffectRules } from '../../faults/grammar/fault.js';
import { possibleLeadersIn } from '../../faults/grammar/leader.js';
import { faultsAfter, isNetworkChange } from '../../faults/grammar/network-change.js';
import { isActiveFault } from '../../faults/grammar/node-fault-kinds.js';
import { parseWithLeader } from '../../faults/grammar/timed-command.js';
import type { NodeId } from '../../paxos/ballot.js';
import { isNodeFault } from '../../schema/node-faults.js';
import type { Preset, TimedAction } from '../../schema/preset.js';
import type { NoteRecord, ProcessRecord, TraceRecord } from '../../schema/trace.js';
import { forkInto } from '../trace/fork.js';
import { type FaultsByNode, foldNodeFaults } from '../trace/node-faults-by-node.js';
import { hasEffect } from '../trace/step.js';

export type MissedRepair = {
  readonly kind: 'missed-repair';
  readonly command: string;
  readonly atMs: number;
  /** Null if the entry was skipped for lack of one. */
  readonly leader: NodeId | null;
  readonly missed: readonly NodeId[];
};

export class MissedRepairs {
  private readonly deadOrPaused = new Set<NodeId>();
  private readonly leaders = new Set<NodeId>();
  private readonly nodeFaults: FaultsByNode = new Map();
  private network: NetworkFaults;

  constructor(private readonly preset: Preset) {
    this.network = preset;
    for (const { node, ...crash } of preset.crashes)
      this.nodeFaults.set(node, { 'plan-crash': { type: 'plan-crash', crash } });
  }

  fold(record: TraceRecord): MissedRepair | null {
    if (record.kind === 'faults') this.network = record.settings;
    else if (record.kind === 'process') this.#foldProcess(record);
    else if (record.kind === 'step' && hasEffect(record, 'adopted')) this.leaders.add(record.node);
    else if (record.kind === 'facts' && record.facts.some(({ type }) => type === 'adopted'))
      this.leaders.add(record.node);
    return record.kind === 'note' ? this.#missOf(record) : null;
  }

  fork(): MissedRepairs {
    return forkInto(new MissedRepairs(this.preset), this);
  }

  #foldProcess(record: ProcessRecord): void {
    const { subject, event } = record;
    foldNodeFaults(this.nodeFaults, record);
    if (event.type === 'exited' || event.type === 'paused') this.deadOrPaused.add(subject);
    else if (event.type === 'ready' || event.type === 'resumed') this.deadOrPaused.delete(subject);
  }

  /** Only an entry's first note counts, which comes before its effects. */
  #missOf({ plannedEvent = -1, leader, skipped }: NoteRecord): MissedRepair | null {
    const event = this.preset.events[plannedEvent];
    if (event?.action.type !== 'with-leader' || (leader !== undefined && skipped !== undefined)) return null;
    const { action, atMs } = event;
    const endedCountWith = (node: NodeId): number => {
      const parsed = parseWithLeader(action, node, this.preset);
      return parsed.ok ? parsed.value.reduce((sum, each) => sum + this.#endedCountOf(each), 0) : 0;
    };
    const nodes = possibleLeadersIn(this.preset.configuration);
    const endedCount = leader === undefined ? minOf(nodes.map(endedCountWith), Infinity) : endedCountWith(leader);
    const missed = nodes.filter((node) => this.leaders.has(node) && endedCountWith(node) > endedCount);
    if (missed.length === 0) return null;
    return { kind: 'missed-repair', command: action.command, atMs, leader: leader ?? null, missed };
  }

  /** How many faults the action would end now. */
  #endedCountOf(action: TimedAction): number {
    if (action.type === 'restart') return Number(this.deadOrPaused.has(action.node));
    if (isNodeFault(action))
      return Number(!isActiveFault(action) && this.nodeFaults.get(action.node)?.[action.type] !== undefined);
    if (!isNetworkChange(action)) return 0;
    const countOf = ({ rules }: NetworkFaults): number => singleEffectRules(rules).length;
    return Math.max(0, countOf(this.network) - countOf(faultsAfter(action, this.network)));
  }
}
