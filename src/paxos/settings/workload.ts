/** Workloads: the operations that a client of a replicated log sends without user input. */

export type Workload =
  /**
   * Sends fixed lists of operations, called lanes. Within a lane, each operation waits for the result of the previous
   * one.
   */
  | {
      readonly type: 'lanes';
      readonly lanes: readonly (readonly string[])[];
      /** Minimum length of the random pause before each operation, in milliseconds at full speed (no slow motion). */
      readonly pauseMinMs: number;
      readonly pauseMaxMs: number;
    }
  /** Sends random operations as fast as results arrive. `operations` limits their number, and null means no limit. */
  | {
      readonly type: 'load';
      readonly operations: number | null;
      /** Maximum number of unanswered operations. */
      readonly outstanding: number;
      /** Minimum length of an operation in bytes. Shorter ones are padded. */
      readonly bytes: number;
      /** Percentage of reads among the operations. */
      readonly readsPercent: number;
    };
