/**
 * Lets a worker hear the supervisor between two steps of a user's code. Such steps may be slow, and a batch of them
 * would go on long after a pause or a hold was ordered.
 */
import type { Input } from '../../paxos/effect.js';
import type { WorkerPause } from './pause.js';

/** A step may begin for so long after the supervisor's frames were read. */
const sliceMs = 5;
/**
 * Steps share a sync until they have taken this much longer than a slow disk will. Nothing leaves a node before the
 * sync, and the batches of one that cannot keep up would grow until its silence looked like a stall.
 */
const batchMaxMs = 2_000;

type StepGateOptions = {
  /** Whether no step may begin, however fresh the frames are. Call `retry` when that may have changed. */
  isShut(): boolean;
  /** Takes the steps that wait. */
  stepOn(): void;
  readonly pause: Pick<WorkerPause, 'beginWork' | 'endWork'>;
};

export class StepGate {
  #heardAtMs = Number.NEGATIVE_INFINITY;
  /** #state !== 'open' <=> a step waits, and counts as work that the pause of the cluster has to wait for. */
  #state: 'open' | 'listening' | 'shut' = 'open';
  /** The sum of the slices whose records wait for their sync. */
  #batchMs = 0;

  constructor(private readonly options: StepGateOptions) {}

  mayStep(input: Input): boolean {
    // A node also starts in a hold, and has just read the frame that starts it.
    if (input.type === 'boot') return true;
    if (this.#state !== 'open') return false;
    if (performance.now() - this.#heardAtMs < sliceMs && !this.options.isShut()) return true;
    this.options.pause.beginWork();
    this.#listen();
    return false;
  }

  /** Call it at the end of each slice that leaves records to write. */
  keepsBatchOpen(syncDelayMs: number): boolean {
    this.#batchMs += performance.now() - this.#heardAtMs;
    return this.#batchMs < batchMaxMs + syncDelayMs;
  }

  endBatch(): void {
    this.#batchMs = 0;
  }

  retry(): void {
    if (this.#state === 'shut') this.#listen();
  }

  #listen(): void {
    this.#state = 'listening';
    // The event loop reads all sockets between the two immediates.
    setImmediate(() => setImmediate(() => this.#open()));
  }

  #open(): void {
    this.#state = this.options.isShut() ? 'shut' : 'open';
    if (this.#state === 'shut') return;
    this.#heardAtMs = performance.now();
    this.options.stepOn();
    this.options.pause.endWork();
  }
}
