/** Finds the work that a client was given, and will not do. A client has one workload, and keeps it in memory. */
import type { NodeId } from '../../paxos/ballot.js';
import type { Workload } from '../../paxos/settings/workload.js';
import { writtenEventCountOf } from '../../schema/planned-requests.js';
import { type ClientPlan, plannedRequestCount, type Preset, type TimedAction } from '../../schema/preset.js';
import type { ActivityCountsRecord, ProcessRecord, StepRecord, TraceRecord } from '../../schema/trace.js';
import { forkInto } from '../trace/fork.js';
import type { ClientEnds } from './client-ends.js';
import { type LeftCommands, OwnCommands } from './own-commands.js';

/** A load, its end, or the planned end of the client. At 'plan-end', a run ends the load that its plan has left on. */
export type DropCause = TimedAction | 'plan-end';

/** Commands that the preset gives the client, and that it will not finish. */
export type DroppedCommands = LeftCommands & {
  readonly kind: 'dropped-commands';
  readonly client: NodeId;
  readonly causes: readonly DropCause[];
  readonly plannedCount: number;
  /** If false, `count` is an upper bound. */
  readonly isExact: boolean;
};

export type ForgottenLoad = { readonly kind: 'forgotten-load'; readonly client: NodeId; readonly load: Workload };

/** Follows one client. */
export class DroppedWork {
  /** A restart takes this back, since the client then sends all commands again. */
  dropped: DroppedCommands | null = null;
  /** What has replaced the preset's workload in this process. Null is "load off", and undefined is nothing. */
  private load: Workload | null | undefined;
  private readonly commands: OwnCommands;
  private nextEntry = 0;
  private isLoadEndAdded = false;
  /** How the process is being ended, unless the run is over. */
  private ending: 'kill' | 'stop' | null = null;

  constructor(
    private readonly plan: ClientPlan,
    private readonly preset: Preset,
    private readonly ends: ClientEnds,
  ) {
    this.commands = new OwnCommands(plan, this.#hasSteps());
  }

  /** Takes the records of the supervisor and of this client. */
  fold(record: TraceRecord): DroppedCommands | ForgottenLoad | null {
    switch (record.kind) {
      case 'step':
        return this.#foldStep(record);
      case 'counts':
        return this.#foldCounts(record);
      case 'process':
        return record.subject === this.plan.node ? this.#foldProcess(record) : null;
      case 'note':
        if (record.plannedEvent !== undefined) this.#foldEntry(record.plannedEvent);
        return null;
      default:
        return null;
    }
  }

  fork(): DroppedWork {
    return forkInto(new DroppedWork(this.plan, this.preset, this.ends), this);
  }

  #foldStep(step: StepRecord): DroppedCommands | null {
    this.commands.foldStep(step);
    return step.input.type === 'load' ? this.#replaceWorkload(step.input.workload, true) : null;
  }

  #foldCounts(counts: ActivityCountsRecord): DroppedCommands | null {
    const { workload, incarnation } = counts;
    this.commands.foldCounts(counts);
    if (workload === undefined) return null;
    // An earlier process may have had more answers than it has reported.
    const isExact = incarnation === 1 && (workload === null || this.plan.workload?.type === 'lanes');
    return this.#replaceWorkload(workload, isExact);
  }

  #foldProcess({ event, subjectIncarnation }: ProcessRecord): DroppedCommands | ForgottenLoad | null {
    if (event.type === 'spawned') return this.#restart();
    if (event.type === 'ending') this.ending = event.isShutdown === true ? null : event.how;
    if (event.type !== 'exited') return null;
    this.commands.endProcess();
    const how = event.crashPoint === null ? this.ending : 'plan-crash';
    const end = this.ends.actions.findLast(({ type }) => type === how);
    const dropped = end === undefined ? null : this.#dropBy(end, this.#hasSteps());
    return subjectIncarnation < this.ends.lastIncarnation ? null : dropped;
  }

  #hasSteps(): boolean {
    return (this.preset.trace ?? 'steps') === 'steps';
  }

  #replaceWorkload(load: Workload | null, isExact: boolean): DroppedCommands | null {
    const wasReplaced = this.load !== undefined;
    this.load = load;
    if (wasReplaced) return null;
    const isPlanEnd = load === null && this.isLoadEndAdded;
    return this.#dropBy(isPlanEnd ? 'plan-end' : { type: 'load', client: null, workload: load }, isExact);
  }

  /** Returns null if the cause drops nothing new. */
  #dropBy(cause: DropCause, isExact: boolean): DroppedCommands | null {
    const { count, commands } = this.commands.left();
    if (count <= (this.dropped?.count ?? 0)) return null;
    this.dropped = {
      kind: 'dropped-commands',
      client: this.plan.node,
      causes: [...(this.dropped?.causes ?? []), cause],
      plannedCount: plannedRequestCount(this.plan),
      count,
      isExact,
      commands: isExact ? commands : [],
    };
    return this.dropped;
  }

  /** A "load off" does not reach a dead client, but its load is then no longer wanted. */
  #foldEntry(index: number): void {
    this.nextEntry = Math.max(this.nextEntry, index + 1);
    const action = this.preset.events[index]?.action;
    if (action === undefined || this.#loadSetBy(action) !== null) return;
    if (this.load !== undefined) this.load = null;
    this.isLoadEndAdded = index >= writtenEventCountOf(this.preset);
  }

  #restart(): ForgottenLoad | null {
    const { load = null } = this;
    this.load = undefined;
    this.dropped = null;
    this.ending = null;
    return load === null || this.#isLoadRenewed() ? null : { kind: 'forgotten-load', client: this.plan.node, load };
  }

  /** Whether the client's next planned load comes at the time of a restart. */
  #isLoadRenewed(): boolean {
    const { events } = this.preset;
    const next = events.slice(this.nextEntry).find(({ action }) => this.#loadSetBy(action) !== undefined);
    if (next === undefined || this.#loadSetBy(next.action) === null) return false;
    const restarts = (action: TimedAction): boolean =>
      action.type === 'heal-all' || (action.type === 'restart' && action.node === this.plan.node);
    return events.some(({ atMs, action }) => atMs === next.atMs && restarts(action));
  }

  #loadSetBy(action: TimedAction): Workload | null | undefined {
    const { node } = this.plan;
    return action.type === 'load' && (action.client ?? node) === node ? action.workload : undefined;
  }
}
