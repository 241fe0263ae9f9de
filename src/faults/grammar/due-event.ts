/** What a preset's event does when it is due, and what the log says of it. Live runs and simulations both ask here. */
import type { NodeId } from '../../paxos/ballot.js';
import { labelOf } from '../../paxos/configuration.js';
import { protocolViews } from '../../protocols/views.js';
import { type NodeFaultName, nodeFaultNames } from '../../schema/node-faults.js';
import type { PlannedAction, Preset, TimedAction, TimedEvent } from '../../schema/preset.js';
import type { NoteRecord } from '../../schema/trace.js';
import type { WorkRequest } from '../../schema/work-request.js';
import type { ClusterView } from '../../views/trace/node-view.js';
import { truncateText } from '../../views/words/printable.js';
import type { NetworkFaults } from './fault.js';
import { noLeaderReason, workingLeaderOf } from './leader.js';
import { inactiveFaultOf } from './node-fault-kinds.js';
import type { ProcessPhase } from './request-problems.js';
import { parseWithLeader, timedCommandOf } from './timed-command.js';
import { isPlainFault } from '../../schema/planned-requests.js';

export type PlanNote = Pick<
  NoteRecord,
  'kind' | 'level' | 'text' | 'plannedEvent' | 'leader' | 'skipped' | 'isPlanOver'
>;

export const planOverNote: PlanNote = {
  kind: 'note',
  level: 'info',
  text: 'that was the last entry that the preset has planned',
  isPlanOver: true,
};

export type ClusterAtEvent = {
  readonly preset: Preset;
  /** Is read only for an `OpenAction`. */
  readonly view: ClusterView;
  faults(): NetworkFaults;
  phaseOf(node: NodeId): ProcessPhase;
  isFaultActive(node: NodeId, name: NodeFaultName): boolean;
  note(note: PlanNote): void;
};

/** Says why the prompt asks before this restart, or returns null. */
export function unsafeRestartReason(view: ClusterView, node: NodeId, wipe: boolean): string | null {
  const isForgetful = wipe || view.preset?.storage === 'memory';
  return isForgetful ? (protocolViews[view.protocol].unsafeWipeReason?.(view, node) ?? null) : null;
}

const commandLengthMax = 200;

function plannedCommandText(action: TimedAction, { configuration }: Preset): string {
  const { command, client } = timedCommandOf(action, configuration);
  return truncateText(command, commandLengthMax) + (client === null ? '' : `, by ${labelOf(configuration, client)}`);
}

/**
 * The log's line for a note about a planned entry; null for other notes. The note's own text is part of the trace's
 * hash. It has the plan's time, which would be a second clock beside the log's.
 */
export function planNoteText({ plannedEvent, leader, skipped }: PlanNote, preset: Preset): string | null {
  const event = plannedEvent === undefined ? undefined : preset.events[plannedEvent];
  if (event === undefined) return null;
  if (skipped !== undefined) return `the planned "${skipped.command}" was skipped: ${skipped.reason}`;
  const named = leader === undefined ? '' : ` (the leader is ${labelOf(preset.configuration, leader)})`;
  return `as planned in the preset: ${plannedCommandText(event.action, preset)}${named}`;
}

export class DueEntry {
  #named: Pick<PlanNote, 'leader'> = {};

  constructor(
    private readonly event: TimedEvent,
    private readonly cluster: ClusterAtEvent,
  ) {}

  /** Tells of the event in the log, and returns what is to be done, in this order. */
  begin(): readonly (PlannedAction | WorkRequest)[] {
    const { action } = this.event;
    const { preset, view, phaseOf } = this.cluster;
    if (action.type !== 'with-leader') {
      this.#announce('');
      return action.type === 'heal-all' ? this.#repairs() : [action];
    }
    const leader = workingLeaderOf(view);
    if (leader === null || phaseOf(leader.node) !== 'up') {
      this.noteSkipped(action, noLeaderReason);
      return [];
    }
    this.#named = { leader: leader.node };
    this.#announce(` (the leader is ${leader.label})`);
    const parsed = parseWithLeader(action, leader.node, preset);
    if (!parsed.ok) this.noteSkipped(action, parsed.reason.replace(/\.$/, ''));
    return parsed.ok ? parsed.value : [];
  }

  noteSkipped(action: TimedAction, reason: string): void {
    const command = plannedCommandText(action, this.cluster.preset);
    const plan = `at ${this.event.atMs} ms: ${command}`;
    const text = isPlainFault(this.event.action)
      ? `a planned fault (${plan}) could not be carried out: ${reason}`
      : `a planned action (${plan}) was skipped: ${reason}`;
    this.#note({ level: 'warning', text, skipped: { command, reason } });
  }

  #announce(more: string): void {
    const { atMs, action } = this.event;
    const command = plannedCommandText(action, this.cluster.preset);
    this.#note({ level: 'info', text: `at ${atMs} ms, as planned in the preset: ${command}${more}` });
  }

  #note(note: Omit<PlanNote, 'kind'>): void {
    const plannedEvent = this.cluster.preset.events.indexOf(this.event);
    this.cluster.note({ kind: 'note', ...note, plannedEvent, ...this.#named });
  }

  /** In the order of the key H (tui/keys/heal-all.ts). A node that starts later still waits. */
  #repairs(): readonly PlannedAction[] {
    const { view, faults, phaseOf, isFaultActive } = this.cluster;
    const nodes = [...view.nodes.keys()];
    const isDead = (node: NodeId): boolean =>
      ['down', 'stopping', 'killed'].includes(phaseOf(node)) && view.nodes.get(node)?.processState !== 'later';
    const repairs: PlannedAction[] = nodes.flatMap((node) =>
      nodeFaultNames.filter((name) => isFaultActive(node, name)).map((name) => ({ ...inactiveFaultOf(name), node })),
    );
    const { rules, groups } = faults();
    if (rules.length + groups.length > 0) repairs.push({ type: 'end-faults', which: 'all' });
    for (const node of nodes) if (phaseOf(node) === 'paused') repairs.push({ type: 'resume', node });
    repairs.push({ type: 'release' });
    for (const node of nodes.filter(isDead)) {
      const restart = { type: 'restart', node, wipe: false } as const;
      const reason = unsafeRestartReason(view, node, false);
      if (reason === null) repairs.push(restart);
      else this.noteSkipped(restart, reason);
    }
    return repairs;
  }
}
