/** Finds the work that a log's client was given, and will not do. A client has one workload, and keeps it in memory. */
import type { NodeId } from '../../paxos/ballot.js';
import type { Workload } from '../../paxos/settings/workload.js';
import { type ClientPlan, plannedRequestCount, type Preset, type TimedAction } from '../../schema/preset.js';
import type { ActivityCountsRecord, ProcessRecord, StepRecord, TraceRecord } from '../../schema/trace.js';
import { forkInto } from '../trace/fork.js';

/** Commands that the preset gives the client, and that it has not sent. */
export type DroppedCommands = {
  readonly kind: 'dropped-commands';
  readonly client: NodeId;
  /** A load, its end, or the planned end of the client. */
  readonly cause: TimedAction;
  readonly plannedCount: number;
  readonly count: number;
  /** If false, `count` is an upper bound. */
  readonly isExact: boolean;
  /** Empty if they are generated, or if the trace does not tell which they are. */
  readonly commands: readonly string[];
};

export type ForgottenLoad = { readonly kind: 'forgotten-load'; readonly client: NodeId; readonly load: Workload };

/** Follows one client. */
export class DroppedWork {
  /** What has replaced the preset's workload in this process. Null is "load off", and undefined is nothing. */
  private load: Workload | null | undefined;
  private sentCount = 0;
  private sentCountByLane: number[] = [];
  private nextEntry = 0;
  private isShutDown = false;

  constructor(
    private readonly plan: ClientPlan,
    private readonly preset: Preset,
  ) {}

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
    return forkInto(new DroppedWork(this.plan, this.preset), this);
  }

  #foldStep({ input, effects }: StepRecord): DroppedCommands | null {
    if (input.type === 'load') return this.#replaceWorkload(input.workload, true);
    if (this.load !== undefined || input.type === 'propose') return null;
    if (this.plan.workload?.type === 'load') this.sentCount += effects.filter(({ type }) => type === 'invoke').length;
    else if (input.type === 'timer' && input.timer.type === 'lane-due') {
      this.sentCount++;
      this.sentCountByLane[input.timer.lane] = (this.sentCountByLane[input.timer.lane] ?? 0) + 1;
    }
    return null;
  }

  /**
   * The first counts with a load include the operations with which it began. These are as many as it keeps pending,
   * less those that an earlier load still had pending.
   */
  #foldCounts({ workload, invoked, answered, typed = 0 }: ActivityCountsRecord): DroppedCommands | null {
    const begunMax = workload?.type === 'load' ? workload.outstanding : 0;
    this.sentCount = Math.max(answered, invoked - begunMax, typed) - typed;
    this.sentCountByLane = [this.sentCount];
    if (workload === undefined) return null;
    return this.#replaceWorkload(workload, workload === null || this.plan.workload?.type === 'lanes');
  }

  #foldProcess({ event, subjectIncarnation }: ProcessRecord): DroppedCommands | ForgottenLoad | null {
    if (event.type === 'spawned') return this.#restart();
    if (event.type === 'ending') this.isShutDown = event.isShutdown === true;
    if (event.type !== 'exited' || this.isShutDown || this.load !== undefined) return null;
    const end = this.#finalEndOf(subjectIncarnation);
    return end === null ? null : this.#droppedBy(end, this.#hasSteps());
  }

  /** Returns the planned action that ends this process, unless a restart follows, which sends all commands again. */
  #finalEndOf(incarnation: number): TimedAction | null {
    let end: TimedAction | null = null;
    let starts = 1;
    for (const { action } of this.preset.events) {
      const type = 'node' in action && action.node !== this.plan.node ? null : action.type;
      if (type === 'kill' || type === 'stop') end ??= action;
      else if (type === 'restart' || (type === 'heal-all' && end !== null)) {
        end = null;
        starts++;
      }
    }
    return starts === incarnation ? end : null;
  }

  #hasSteps(): boolean {
    return (this.preset.trace ?? 'steps') === 'steps';
  }

  #replaceWorkload(load: Workload | null, isExact: boolean): DroppedCommands | null {
    const wasReplaced = this.load !== undefined;
    this.load = load;
    return wasReplaced ? null : this.#droppedBy({ type: 'load', client: null, workload: load }, isExact);
  }

  #droppedBy(cause: TimedAction, isExact: boolean): DroppedCommands | null {
    const plannedCount = plannedRequestCount(this.plan);
    const count = plannedCount - this.sentCount;
    if (count <= 0) return null;
    const commands = isExact ? this.#unsentCommands() : [];
    return { kind: 'dropped-commands', client: this.plan.node, cause, plannedCount, count, isExact, commands };
  }

  #unsentCommands(): readonly string[] {
    const { workload } = this.plan;
    if (workload?.type !== 'lanes') return [];
    // Counts do not tell the lanes apart.
    if (workload.lanes.length > 1 && !this.#hasSteps()) return [];
    return workload.lanes.flatMap((commands, lane) => commands.slice(this.sentCountByLane[lane] ?? 0));
  }

  /** A "load off" does not reach a dead client, but its load is then no longer wanted. */
  #foldEntry(index: number): void {
    this.nextEntry = Math.max(this.nextEntry, index + 1);
    const action = this.preset.events[index]?.action;
    if (this.load !== undefined && action !== undefined && this.#loadSetBy(action) === null) this.load = null;
  }

  #restart(): ForgottenLoad | null {
    const { load = null } = this;
    this.load = undefined;
    this.sentCount = 0;
    this.sentCountByLane = [];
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
