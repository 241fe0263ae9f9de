/** The operations that a client of a log generates by itself. */

export type Workload =
  /** Each lane is a list of operations that run one at a time: send, wait for the result, pause. */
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
