/** Follows the run of a preset file for its audience: the moments of its captions, its plan, and its end. */
import { createExpectation, type ExpectationFold } from '../checker/expectation.js';
import type { ExpectationState } from '../checker/verdict/verdict.js';
import { firstPlace } from '../collections/binary-search.js';
import { hasEndlessLoad, plansWork } from '../schema/planned-requests.js';
import type { Caption, Preset, TimedEvent } from '../schema/preset.js';
import { isShutdown, type TraceRecord } from '../schema/trace.js';
import { type ClusterView, isAlive } from '../views/trace/node-view.js';
import { PlanPlace } from '../views/trace/plan-place.js';
import { createPresetClock, type PresetClock } from '../views/trace/preset-clock.js';
import { CaptionQueue, type NumberedCaption } from './caption-queue.js';
import { PlannedChanges } from './planned-changes.js';
import type { NodeId } from '../paxos/ballot.js';

/** A text that is told at an event. `number` counts the captions from 1, and is 0 for what the preset teaches. */
export type Remark = { readonly number: number; readonly text: string; readonly event: number; readonly atMs: number };

/** The preset has had its outcome, or a user has changed the run. Only a change ends the captions. */
export type Ending =
  | { readonly type: 'outcome'; readonly event: number; readonly text: string }
  | { readonly type: 'changed'; readonly event: number };

/** The effect of an entry follows its note, and the start of a restarted node its exit, well within this time. */
const settleMs = 500;

export class Narration {
  readonly captions: readonly Caption[];
  /** Null if a changed setting may have made it untrue. */
  readonly teaches: string | null;
  /** What was told so far, in order. Several remarks can have the same event. */
  readonly remarks: Remark[] = [];
  /** A user's change can follow the outcome, whose sentence may be untrue from then on. Nothing follows a change. */
  readonly endings: Ending[] = [];
  /** The outcome without a time limit; null until the plan is over. */
  outcome: ExpectationState | null = null;
  readonly #plansWork: boolean;
  readonly #plan = new PlanPlace();
  /** For each due entry of the plan, the first event that comes after it. */
  readonly #dueEvents: number[] = [];
  readonly #changes: PlannedChanges;
  readonly #expectation: ExpectationFold;
  readonly #queue: CaptionQueue;
  readonly #clockRecords: TraceRecord[] = [];
  #clock: PresetClock | null = null;
  readonly #stoppingNodes = new Set<NodeId>();
  /** The timestamp of the newest due entry or event of a process. */
  #changedAtMs = 0;
  #advancedToMs = 0;
  #event = 0;
  #hasStarted = false;
  #isRunOver = false;

  /** The caller folds each record into `cluster` first. */
  constructor(
    readonly preset: Preset,
    private readonly cluster: ClusterView,
  ) {
    this.captions = preset.narration?.captions ?? [];
    this.teaches = preset.narration?.changedKeys.length === 0 ? preset.teaches : null;
    this.#plansWork = plansWork(preset);
    this.#changes = new PlannedChanges(preset);
    this.#expectation = createExpectation(cluster);
    this.#queue = new CaptionQueue(preset);
  }

  get ending(): Ending | null {
    return this.endings.at(-1) ?? null;
  }

  /** The first caption that is not told yet. Its moment may still come after the outcome. */
  get nextCaption(): NumberedCaption | null {
    return this.#queue.awaited[0] ?? null;
  }

  get awaitsCaption(): boolean {
    return this.nextCaption !== null && this.ending?.type !== 'changed' && !this.#isRunOver;
  }

  /** Grows with each remark, with each due entry of the plan, and with each ending. */
  get stage(): number {
    return this.remarks.length + this.#dueEvents.length + this.endings.length;
  }

  get isPlanOver(): boolean {
    return this.#plan.isOver;
  }

  /** The entries of the plan that had not come due at an event. */
  entriesAfter(event: number): readonly TimedEvent[] {
    return this.preset.events.slice(firstPlace(this.#dueEvents, (due) => due > event));
  }

  /** Converts a timestamp to the clock of the plan's `at`, which starts when the nodes have. */
  presetMsAt(atMs: number): number {
    if (!this.#hasStarted) return 0;
    this.#clock ??= createPresetClock(this.#clockRecords, this.preset, this.cluster.runningTime);
    return Math.max(0, this.#clock.toPresetMs(atMs));
  }

  /** Takes a record before `cluster` does. A replay comes in large batches, and the end may lie within one. */
  approach({ atMs }: TraceRecord): void {
    if (this.#plan.isOver && atMs >= this.#advancedToMs + settleMs) this.advanceTo(atMs);
  }

  fold(record: TraceRecord): void {
    if (this.#isRunOver || (this.ending?.type === 'changed' && this.#plan.isOver)) return;
    this.#event++;
    if (record.kind === 'end' || isShutdown(record)) {
      this.advanceTo(record.atMs, { isSettled: true });
      this.#isRunOver = true;
      return;
    }
    this.#foldClock(record);
    this.#plan.fold(record);
    if (record.kind === 'process' || this.#plan.dueCount > this.#dueEvents.length) this.#changedAtMs = record.atMs;
    this.#takeDueEntries();
    if (!this.#changes.accountsFor(record)) this.noteChangeByUser();
    if (this.awaitsCaption) for (const { number, say } of this.#queue.take(record)) this.#tell(number, say, record);
    if (this.ending !== null) return;
    this.#expectation.fold(record);
    if (record.kind === 'process' && record.event.type === 'ending') this.#stoppingNodes.add(record.subject);
    else if (record.kind === 'process' && record.event.type === 'exited') this.#stoppingNodes.delete(record.subject);
  }

  noteChangeByUser(): void {
    if (this.ending?.type !== 'changed') this.endings.push({ type: 'changed', event: this.#event });
  }

  /**
   * Takes a time up to which all records are folded, and looks for the end, which is too slow for every record.
   * `isSettled` says that no due entry is still being carried out.
   */
  advanceTo(atMs: number, { isSettled } = { isSettled: false }): void {
    if (this.#isRunOver) return;
    this.#advancedToMs = atMs;
    this.#plan.advanceTo(atMs);
    this.#takeDueEntries();
    if (this.ending !== null || !this.#plansWork || !this.#hasStarted || !this.#plan.isOver) return;
    if (!isSettled && atMs < this.#changedAtMs + settleMs) return;
    // Slow motion delays messages more than it stretches a time limit, so only `undecided` has one here.
    this.outcome = this.#expectation.state(this.preset.expect.outcome === 'undecided' ? this.presetMsAt(atMs) : -1);
    const isAtWork = this.preset.expect.outcome !== 'undecided' && hasLoad(this.cluster);
    if (this.outcome.state !== 'held' || isAtWork || this.#stoppingNodes.size > 0 || this.#isAnyNodeStarting()) return;
    // The time limit is not on the clock of the screen.
    const text = this.outcome.text + (this.preset.expect.outcome === 'undecided' ? ', counted at full speed' : '');
    this.endings.push({ type: 'outcome', event: this.#event, text });
  }

  #foldClock(record: TraceRecord): void {
    const mayStart = !this.#hasStarted && record.kind === 'process';
    if (!mayStart && record.kind !== 'pace' && record.kind !== 'clock') return;
    this.#clockRecords.push(record);
    this.#clock = null;
    if (!mayStart || this.#isAnyNodeStarting()) return;
    this.#hasStarted = true;
    if (this.teaches !== null && this.remarks.length === 0) this.#tell(0, this.teaches, record);
  }

  #isAnyNodeStarting(): boolean {
    return [...this.cluster.nodes.values()].some(({ processState }) => processState === 'starting');
  }

  #takeDueEntries(): void {
    if (this.#dueEvents.length === this.#plan.dueCount) return;
    for (const { action } of this.preset.events.slice(this.#dueEvents.length, this.#plan.dueCount)) {
      this.#dueEvents.push(this.#event);
      this.#changes.noteDue(action);
    }
  }

  #tell(number: number, text: string, { atMs }: TraceRecord): void {
    this.remarks.push({ number, text, event: this.#event, atMs });
  }
}

/** Whether a running client has a load that never ends by itself. */
export const hasLoad = ({ nodes }: ClusterView): boolean =>
  [...nodes.values()].some((node) => isAlive(node) && node.client !== null && hasEndlessLoad(node.client));
