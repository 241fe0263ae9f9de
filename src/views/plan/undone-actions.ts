/**
 * Follows the planned actions on processes and disks, to tell which were skipped, and why. Real processes say so in a
 * note. A simulation writes none, so there the node's phase at the planned time gives the reason.
 */
import { isActiveFault } from '../../faults/grammar/node-fault-kinds.js';
import { type ProcessPhase, problemOfProcess } from '../../faults/grammar/request-problems.js';
import type { NodeId } from '../../paxos/ballot.js';
import { labelOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { faultOfEvent, isNodeFaultEvent } from '../../schema/node-faults.js';
import type { PlannedAction } from '../../schema/preset.js';
import type { ProcessEvent, ProcessRecord } from '../../schema/trace.js';

/** `isNeedless`: the node was already as the action would leave it. */
type Refusal = { readonly reason: string; readonly isNeedless: boolean };

/** Actions that count as one fault. `atMs` is null if it is in force from the start, or was typed. */
type Group = { readonly actions: readonly PlannedAction[]; readonly atMs: number | null };

type Part = {
  readonly action: PlannedAction;
  readonly node: NodeId;
  readonly group: Group;
  refusal: Refusal | null;
  /** Whether it is a crash that is set, and has yet to strike. */
  isArmed: boolean;
};

type SkippedAction = Refusal & Pick<Part, 'action' | 'group'>;

const phasesAfter: { readonly [Type in ProcessEvent['type']]?: ProcessPhase } = {
  spawned: 'up',
  resumed: 'up',
  paused: 'paused',
  exited: 'down',
};

export class UndoneActions {
  #parts: Part[] = [];
  readonly #phases = new Map<NodeId, ProcessPhase>();

  constructor(
    private readonly layout: ClusterLayout,
    readonly isSimulated: boolean,
  ) {}

  add(group: Group): void {
    for (const action of group.actions)
      if ('node' in action && action.node !== null && action.type !== 'loss')
        this.#parts.push({ action, node: action.node, group, refusal: null, isArmed: group.atMs === null });
  }

  /** `dueMs` is how far the plan has come. Returns the group that has acted with this record, if any. */
  fold(record: ProcessRecord, dueMs: number): Group | null {
    const { subject, event } = record;
    const due = this.#parts.filter(({ node, group }) => node === subject && (group.atMs ?? 0) <= dueMs);
    for (const part of due) part.refusal ??= this.#simulatedRefusalOf(part);
    this.#phases.set(subject, phasesAfter[event.type] ?? this.#phaseOf(subject));
    // Within one moment, an earlier entry may yet make the action possible.
    const possible = due.filter(({ refusal, group }) => refusal === null || (this.isSimulated && group.atMs === dueMs));
    const crash = possible.find(({ action, isArmed }) => action.type === 'plan-crash' && !isArmed);
    if (event.type === 'crash-planned' && crash !== undefined) {
      crash.isArmed = true;
      crash.refusal = null;
    }
    const matching = possible.filter(({ action }) => isDoneBy(action, record));
    // A real process may have ended before an earlier pause began.
    const done = event.type === 'paused' && !this.isSimulated ? matching.at(-1) : matching[0];
    this.#parts = this.#parts.filter((part) => part !== done);
    return done?.group ?? null;
  }

  /** Takes the word of real processes. Returns false if the action is not followed here. */
  refuse(action: PlannedAction, reason: string): boolean {
    const part = this.#parts.find((each) => each.action === action);
    if (part !== undefined) part.refusal = { reason, isNeedless: this.#isNeedless(part) || this.#repeatsPause(part) };
    return part !== undefined;
  }

  skippedUntil(endMs: number): readonly SkippedAction[] {
    return this.#parts.flatMap((part) => {
      const { action, group } = part;
      const refusal = part.refusal ?? ((group.atMs ?? 0) <= endMs ? this.#simulatedRefusalOf(part) : null);
      return refusal === null ? [] : [{ action, group, ...refusal }];
    });
  }

  #simulatedRefusalOf(part: Part): Refusal | null {
    if (!this.isSimulated || part.isArmed) return null;
    const { action, node } = part;
    switch (action.type) {
      case 'start':
      case 'stop':
      case 'kill':
      case 'pause':
      case 'resume':
      case 'plan-crash': {
        const reason = problemOfProcess(labelOf(this.layout, node), action.type, this.#phaseOf(node));
        return reason === null ? null : { reason, isNeedless: this.#isNeedless(part) };
      }
      default:
        return null;
    }
  }

  #isNeedless({ action: { type }, node }: Part): boolean {
    const phase = this.#phaseOf(node);
    if (type === 'kill' || type === 'stop') return phase === 'down';
    return phase === 'paused' ? type === 'pause' : type === 'resume';
  }

  /** A real pause is recorded only once the node stands still, so a second one can be refused before that. */
  #repeatsPause(part: Part): boolean {
    if (part.action.type !== 'pause' || this.#phaseOf(part.node) !== 'up') return false;
    return this.#parts
      .slice(0, this.#parts.indexOf(part))
      .some(({ action, node, refusal }) => action.type === 'pause' && node === part.node && refusal === null);
  }

  #phaseOf(node: NodeId): ProcessPhase {
    return this.#phases.get(node) ?? 'down';
  }
}

function isDoneBy(action: PlannedAction, { subjectIncarnation, event }: ProcessRecord): boolean {
  if (isNodeFaultEvent(event)) {
    const fault = faultOfEvent(event);
    // A planned crash acts only when it strikes. Any other fault acts once it is set.
    return fault.type !== 'plan-crash' && fault.type === action.type && isActiveFault(fault);
  }
  switch (event.type) {
    case 'ending':
      return action.type === event.how;
    case 'spawned':
      return action.type === (subjectIncarnation === 1 ? 'start' : 'restart');
    case 'paused':
      return action.type === 'pause';
    case 'resumed':
      return action.type === 'resume';
    case 'exited':
      return action.type === 'plan-crash' && event.crashPoint !== null;
    default:
      return false;
  }
}
