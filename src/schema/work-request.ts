/** The requests that give the clients work. A user sends them, or a preset plans them. */
import type { NodeId } from '../paxos/ballot.js';
import type { Workload } from '../paxos/settings/workload.js';

export type WorkRequest =
  /**
   * Asks a client to submit a value (in a replicated log, an operation). A null `client` means the first live client. A
   * null `proposer` means the client's usual proposer. But if the user typed the value (`requestId` is
   * `typedRequestId`), a null `proposer` skips proposers that are down.
   */
  | {
      readonly type: 'propose';
      readonly value: string;
      readonly proposer: NodeId | null;
      readonly client: NodeId | null;
      /** An id that appears in the trace, so that the caller can find the answer to this request there. */
      readonly requestId?: string;
    }
  /**
   * Replaces the workload of a client of a replicated log. If `client` is null, replaces the workloads of all live
   * clients. If `workload` is null, the clients stop, and so do paused ones when they are resumed.
   */
  | { readonly type: 'load'; readonly client: NodeId | null; readonly workload: Workload | null }
  /**
   * Opens the next decree. The clients submit the values of the preset again. With `only`, one client
   * submits that value instead, and the other clients submit nothing. The value skips proposers that are down.
   */
  | {
      readonly type: 'next-decree';
      readonly only?: { readonly value: string; readonly proposer: NodeId | null; readonly client?: NodeId | null };
    };

export const isWorkRequest = <Action extends { readonly type: string }>(
  action: Action,
): action is Extract<Action, WorkRequest> =>
  action.type === 'propose' || action.type === 'load' || action.type === 'next-decree';

export const endsLoad = (request: WorkRequest): boolean => request.type === 'load' && request.workload === null;
