/**
 * What a run of a user's own protocol writes into its trace besides the steps. With these findings, a recording gets
 * the same verdict without the user's file.
 */

export type ProtocolFinding =
  /** What the file asks for: the names of its invariants, whether it has a goal, and the number of its requests. */
  | {
      readonly type: 'checks';
      readonly invariants: readonly string[];
      readonly hasGoal: boolean;
      readonly requests: number;
    }
  | { readonly type: 'goal-reached' }
  /** The time for the goal is up. If `isHealed` is false, a fault was still in force. */
  | { readonly type: 'goal-missed'; readonly isHealed: boolean }
  /** The run reached a limit of size after the nodes had done their work, so it was not watched as long as others. */
  | { readonly type: 'ended-early'; readonly unit: RunSizeUnit; readonly limit: number };

export const runSizeUnits = ['events', 'messages and timers', 'characters'] as const;
export type RunSizeUnit = (typeof runSizeUnits)[number];

/** How long the nodes have after the last fault to decide, to answer, and to reach their goal. */
export const goalWithinMs = 10_000;
