/** Follows the nodes of a replicated log or an atomic broadcast: their rows, the leader, and the typed command. */
import type { LearnedValuesFold } from '../../../views/trace/learned.js';
import { LogClusterFold } from './replica-steps.js';
import { type MutableNode, emptyClientView, emptyReplicaView } from '../../../views/trace/node-view.js';
import type { NodeTracker, TrackedCluster } from '../../../views/cluster/node-steps.js';
import type { Preset } from '../../../schema/preset.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import type { TypedCommand } from '../../../views/trace/typed-request.js';
import { logSettingsOf } from '../../../paxos/layout.js';
import { slotCountdownOf } from './timers.js';
import { TypedCommandFold } from './typed-command.js';
import { lacksRule } from '../../../views/cluster/lacks-rule.js';
import { waitsAfterStep } from '../../../views/cluster/waits.js';

export const createSlotTracker = (preset: Preset, learnedValues: LearnedValuesFold | null = null): NodeTracker =>
  new SlotNodeTracker(
    new LogClusterFold(logSettingsOf(preset.configuration), preset.clients, lacksRule(preset)),
    learnedValues,
  );

class SlotNodeTracker implements NodeTracker {
  readonly admitsClients = true;

  constructor(
    readonly logView: LogClusterFold,
    readonly learnedValues: LearnedValuesFold | null,
    private readonly typedCommands = new TypedCommandFold(),
  ) {}

  get typedCommand(): TypedCommand | null {
    return this.typedCommands.typed;
  }

  fork(): NodeTracker {
    return new SlotNodeTracker(this.logView.fork(), this.learnedValues?.fork() ?? null, this.typedCommands.fork());
  }

  initialize(node: MutableNode): void {
    node.hasAssignedRole = true; // A node has its role from the start; no message assigns it.
    if (!node.roles.includes('client')) node.replica = emptyReplicaView;
    else node.client = { ...emptyClientView, workload: this.logView.plannedWorkloadOf(node.node) };
  }

  foldStep(node: MutableNode, record: StepRecord, cluster: TrackedCluster): void {
    node.waits = waitsAfterStep(node.waits, record, slotCountdownOf);
    cluster.setLeader(this.logView.foldStep(node, record));
    this.typedCommands.foldStep(record);
  }

  fold(record: TraceRecord, cluster: TrackedCluster): void {
    this.learnedValues?.fold(record);
    if (record.kind !== 'facts' && record.kind !== 'process') return;
    const node = cluster.nodes.get(record.kind === 'facts' ? record.node : record.subject);
    if (node === undefined) return;
    if (record.kind === 'facts') this.logView.foldProtocolEvents(node, record);
    else if (record.event.type === 'exited' || record.event.type === 'not-reporting') this.logView.foldExit(node);
    cluster.setLeader(this.logView.leader);
  }
}
