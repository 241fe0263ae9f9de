/** The results of a run so far, for the header of the dashboard and of the web page. */
import type { Proposal, NodeId } from '../../paxos/ballot.js';
import type { TurningPoint } from '../trace/turning-points.js';
import type { ShownRun } from './node-cells.js';
import type { ClusterView } from '../trace/node-view.js';
import { formatThousands, quotedUnlessNumber } from '../words/words.js';
import { shortOperation } from '../words/log-words.js';

/** A short text. `tone` says whether it is good or bad news. */
export type Outcome = {
  readonly text: string;
  /** A shorter form of `text`, for a row that is too wide. */
  readonly tightText?: string;
  readonly tone: 'plain' | 'dim' | 'good' | 'warn' | 'bad';
};

export type TypedOutcome = Outcome & { readonly isUnderWay?: true };

export type DecidingRun = ShownRun & {
  /**
   * The proposal that a quorum has accepted in the current decree (Paxos instance), even if no node has learned this
   * yet.
   */
  readonly chosenProposal: Proposal | null;
  readonly traffic: {
    readonly answeredOperations: number;
    readonly invokedOperations: number;
    readonly hadFaults: boolean;
  };
};

/** Returns the proposal that a quorum has accepted in the current decree (Paxos instance), or null. */
export function chosenProposalIn(turns: readonly TurningPoint[], { decree }: ClusterView): Proposal | null {
  const turn = turns.findLast(({ change }) => change.type === 'chosen' && change.decree === decree);
  return turn?.change.type === 'chosen' ? turn.change.proposal : null;
}

export function answeredRequestsOutcome({ traffic: { answeredOperations, invokedOperations } }: DecidingRun): Outcome {
  return {
    text: `${formatThousands(answeredOperations)} of ${formatThousands(invokedOperations)} requests done`,
    tone: 'plain',
  };
}

export const quotedValue = (text: string): string => quotedUnlessNumber(shortOperation(text));

export const labelIn = ({ cluster }: ShownRun, node: NodeId): string => cluster.nodes.get(node)?.label ?? `n${node}`;
