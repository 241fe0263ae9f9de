/** How far a client has come with the commands or values that its preset gives it. Each restart begins them again. */
import { type ClientPlan, plannedRequestCount } from '../../schema/preset.js';
import type { ActivityCountsRecord, StepRecord } from '../../schema/trace.js';
import { forkInto } from '../trace/fork.js';
import { hasEffect } from '../trace/step.js';

/** `commands` is empty if they are generated, or if the trace does not tell which they are. */
export type LeftCommands = { readonly count: number; readonly commands: readonly string[] };

export class OwnCommands {
  /** For each lane, how many this process has begun. A load, a list of values, and reported counts are one lane. */
  private begun: number[] = [];
  /** For each lane, the most that any process has got answered. Of a load or of values, the most that it has sent. */
  private readonly done: number[] = [];
  /** The lanes whose command is due, and waits to be sent. */
  private readonly dueLanes = new Set<number>();
  private readonly lanesBySequence = new Map<number, number>();
  /** A broadcast's client sends proposed values among its own. */
  private proposedValues: string[] = [];
  private isReplaced = false;
  readonly #lanes: readonly (readonly string[])[];

  constructor(
    private readonly plan: ClientPlan,
    private readonly hasSteps: boolean,
  ) {
    this.#lanes = plan.workload?.type === 'lanes' ? plan.workload.lanes : [];
  }

  fork(): OwnCommands {
    return forkInto(new OwnCommands(this.plan, this.hasSteps), this);
  }

  foldStep(step: StepRecord): void {
    this.isReplaced ||= step.input.type === 'load';
    if (this.#lanes.length > 0) this.#foldLanes(step);
    else if (!this.isReplaced) this.#foldSent(step);
  }

  /**
   * The first counts with a load include the operations with which it began. These are as many as it keeps pending,
   * less those that an earlier load still had pending.
   */
  foldCounts({ workload, invoked, answered, typed = 0 }: ActivityCountsRecord): void {
    if (this.isReplaced) return;
    this.isReplaced = workload !== undefined;
    const begunMax = workload?.type === 'load' ? workload.outstanding : 0;
    const sent = Math.max(answered, invoked - begunMax, typed) - typed;
    this.begun = [sent];
    this.#noteDone(0, this.#lanes.length > 0 ? answered - typed : sent);
  }

  endProcess(): void {
    this.begun = [];
    this.dueLanes.clear();
    this.lanesBySequence.clear();
    this.proposedValues = [];
    this.isReplaced = false;
  }

  /** Those that are neither done nor under way. */
  left(): LeftCommands {
    const reachedIn = (lane: number): number => Math.max(this.begun[lane] ?? 0, this.done[lane] ?? 0);
    // Counts do not tell the lanes apart.
    if (this.#lanes.length === 0 || (this.#lanes.length > 1 && !this.hasSteps))
      return { count: Math.max(0, plannedRequestCount(this.plan) - reachedIn(0)), commands: [] };
    const commands = this.#lanes.flatMap((all, lane) => all.slice(reachedIn(lane)));
    return { count: commands.length, commands };
  }

  #foldLanes({ input, effects }: StepRecord): void {
    const due = !this.isReplaced && input.type === 'timer' && input.timer.type === 'lane-due' ? input.timer.lane : null;
    if (due !== null) {
      this.#begin(due);
      this.dueLanes.add(due);
    }
    for (const effect of effects) {
      if (effect.type === 'invoke' && this.dueLanes.size > 0) {
        const lane = due ?? [...this.dueLanes].find((each) => this.#newestIn(each) === effect.operation);
        if (lane !== undefined && this.dueLanes.delete(lane)) this.lanesBySequence.set(effect.sequence, lane);
      } else if (effect.type === 'respond') {
        const lane = this.lanesBySequence.get(effect.sequence);
        if (lane === undefined) continue;
        this.lanesBySequence.delete(effect.sequence);
        this.#noteDone(lane, this.begun[lane] ?? 0);
      }
    }
  }

  #foldSent(step: StepRecord): void {
    const { input, effects } = step;
    if (input.type === 'propose') {
      if (this.plan.values === undefined) return;
      if (!hasEffect(step, 'ignored')) this.proposedValues.push(input.value);
    }
    for (const effect of effects) {
      if (effect.type !== 'invoke') continue;
      if (effect.operation === this.proposedValues[0]) this.proposedValues.shift();
      else this.#begin(0);
    }
    this.#noteDone(0, this.begun[0] ?? 0);
  }

  #newestIn(lane: number): string | undefined {
    return this.#lanes[lane]?.[(this.begun[lane] ?? 0) - 1];
  }

  #begin(lane: number): void {
    this.begun[lane] = (this.begun[lane] ?? 0) + 1;
  }

  #noteDone(lane: number, count: number): void {
    this.done[lane] = Math.max(this.done[lane] ?? 0, count);
  }
}
