/**
 * Tells the faults and requests of a preset's plan from those of a user. A record does not say who asked for it, so
 * each due entry accounts for the records that it can cause, and any further one is a user's.
 */
import { isNetworkChange } from '../faults/grammar/network-change.js';
import { parseWithLeader } from '../faults/grammar/timed-command.js';
import type { NodeId } from '../paxos/ballot.js';
import { allNodes } from '../paxos/configuration.js';
import { faultOfEvent, isNodeFault, isNodeFaultEvent, nodeFaultNames } from '../schema/node-faults.js';
import { nodesStartedLater, type Preset, type TimedAction } from '../schema/preset.js';
import { typedRequestId } from '../schema/session.js';
import type { NoteRecord, ProcessRecord, TraceRecord } from '../schema/trace.js';
import { PlanPlace } from '../views/trace/plan-place.js';

/** What a fault or a request leaves in the trace, such as the type of a process event with its node. */
type Change = 'network' | 'proposal' | 'decree' | `${string} ${NodeId}`;

export class PlannedChanges {
  /** How often each change may still come. */
  readonly #allowed = new Map<Change, number>();

  constructor(private readonly preset: Preset) {
    const late = nodesStartedLater(preset);
    const first = allNodes(preset.configuration).filter((node) => !late.has(node));
    this.#allow(['network', ...first.map((node): Change => `spawned ${node}`)]);
  }

  noteDue(action: TimedAction): void {
    this.#allow(this.#changesOf(action));
  }

  /** Takes the next record, and returns whether the plan accounts for it. */
  accountsFor(record: TraceRecord): boolean {
    if (record.kind === 'note') this.#foldNote(record);
    const change = changeOf(record);
    if (change === null) return true;
    const left = this.#allowed.get(change) ?? 0;
    this.#allowed.set(change, left - 1);
    return left > 0;
  }

  #foldNote({ plannedEvent = -1, leader, skipped }: NoteRecord): void {
    const action = this.preset.events[plannedEvent]?.action;
    if (action?.type !== 'with-leader' || leader === undefined || skipped !== undefined) return;
    const parsed = parseWithLeader(action, leader, this.preset);
    if (parsed.ok) for (const each of parsed.value) this.noteDue(each);
  }

  #allow(changes: readonly Change[]): void {
    for (const change of changes) this.#allowed.set(change, (this.#allowed.get(change) ?? 0) + 1);
  }

  #changesOf(action: TimedAction): readonly Change[] {
    const { configuration } = this.preset;
    switch (action.type) {
      case 'with-leader':
      case 'release':
        return [];
      case 'heal-all': {
        const repairs = ['resumed', 'spawned', ...nodeFaultNames];
        return ['network', ...allNodes(configuration).flatMap((node) => changesAt(node, repairs))];
      }
      case 'propose':
        return ['proposal'];
      case 'next-decree':
        return action.only === undefined ? ['decree'] : ['decree', 'proposal'];
      case 'load':
        return (action.client === null ? configuration.clients : [action.client]).map((node): Change => `load ${node}`);
      default:
        if (isNetworkChange(action)) return ['network'];
        return changesAt(action.node, isNodeFault(action) ? [action.type] : processEvents[action.type]);
    }
  }
}

/** Returns a function that takes each record of the run in turn, and says whether a user has caused it. */
export function createUserChangeTest(preset: Preset): (record: TraceRecord) => boolean {
  const plan = new PlanPlace();
  const changes = new PlannedChanges(preset);
  return (record) => {
    const { dueCount } = plan;
    plan.fold(record);
    for (const { action } of preset.events.slice(dueCount, plan.dueCount)) changes.noteDue(action);
    return !changes.accountsFor(record);
  };
}

const processEvents = {
  kill: ['ending'],
  stop: ['resumed', 'ending'],
  restart: ['ending', 'spawned'],
  start: ['spawned'],
  pause: ['paused'],
  resume: ['resumed'],
} as const;

const changesAt = (node: NodeId, types: readonly string[]): readonly Change[] =>
  types.map((type): Change => `${type} ${node}`);

function changeOf(record: TraceRecord): Change | null {
  if (record.kind === 'faults') return 'network';
  if (record.kind === 'decree') return 'decree';
  if (record.kind === 'process') return changeOfProcess(record);
  if (record.kind !== 'step') return null;
  if (record.input.type === 'load') return `load ${record.node}`;
  return record.input.type === 'propose' && record.input.requestId === typedRequestId ? 'proposal' : null;
}

function changeOfProcess({ subject, event }: ProcessRecord): Change | null {
  if (isNodeFaultEvent(event)) return `${faultOfEvent(event).type} ${subject}`;
  // Such an exit is a kill from another terminal.
  if (event.type === 'exited') return !event.expected && event.signal !== null ? `exited ${subject}` : null;
  return event.type === 'ready' ? null : `${event.type} ${subject}`;
}
