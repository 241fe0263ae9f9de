/**
 * What keeps a cluster from deciding, as plain data. Nodes are given by their labels, such as "r0". The folder blocked/
 * finds obstacles, and blocked/obstacle-text.ts puts them into words.
 */
import type { FaultSettings } from '../../faults/settings.js';

export type Unavailability =
  | 'down'
  | 'paused'
  | 'cut-off'
  /** The node waits for a write that a scenario holds back. */
  | 'disk-held'
  | 'not-started'
  /** The node does not report to this dashboard. It might still be running. */
  | 'not-reporting'
  /** A node of single-decree Paxos that has lost its disk. */
  | 'abstains'
  /** A member whose disk is not the one in the configuration. */
  | 'wrong-disk';

export type UnavailableNode = { readonly label: string; readonly why: Unavailability };

/** What separates running nodes. */
export type Barrier = 'partition' | 'cut-links' | 'partition-and-cuts';

/** A node, and the other nodes with which it can exchange messages. */
export type Reach = { readonly label: string; readonly reaches: readonly string[] };

type Labels = readonly string[];
type Unavailable = { readonly unavailable: readonly UnavailableNode[] };
/** `able` of `total` nodes are available, and a quorum takes `needed`. */
type Shortage = Unavailable & { readonly able: number; readonly total: number; readonly needed: number };
/** No node in `reach` gets through to `needed` of the `total` voters. */
type Separation = {
  readonly barrier: Barrier;
  readonly reach: readonly Reach[];
  readonly total: number;
  readonly needed: number;
};
/** Running nodes that the network separates from `from`. */
export type CutOff = { readonly barrier: Barrier; readonly from: string; readonly nodes: Labels };

/** Nodes have waited longer than the protocol needs to recover, although no fault was in their way. */
export type Stall = {
  readonly kind: 'stall';
  readonly waiting: Labels;
  readonly awaited: 'decision' | 'answer' | 'goal';
  readonly slot?: number;
  readonly forMs: number;
};

/** One request has waited as long as in a stall, while others were answered. */
type PassedOver = Omit<Stall, 'kind'> & { readonly kind: 'passed-over' };

export type Obstacle = GeneralObstacle | DecreeObstacle | LogObstacle | BroadcastObstacle;

type GeneralObstacle =
  | Stall
  | PassedOver
  | { readonly kind: 'all-lost' }
  /** `from` and `to` belong to the first held message. */
  | { readonly kind: 'held'; readonly count: number; readonly from: string; readonly to: string }
  /** `faults` has only the faults that matter. `labels` maps node ids to labels. */
  | { readonly kind: 'network-faults'; readonly faults: FaultSettings; readonly labels: Record<number, string> }
  | { readonly kind: 'lying-disk'; readonly node: string }
  /** `slot` is null in single-decree Paxos. */
  | { readonly kind: 'duel'; readonly slot: number | null; readonly rivals: Labels; readonly ballots: number };

type DecreeObstacle =
  | ({ readonly kind: 'too-few-acceptors' } & Shortage)
  | ({ readonly kind: 'no-proposer' } & Unavailable)
  /** `chosen` is the value that waits for a learner, if there is one. */
  | ({ readonly kind: 'no-learner'; readonly chosen: string | null } & Unavailable)
  | ({ readonly kind: 'proposers-separated' } & Separation)
  | { readonly kind: 'learners-separated'; readonly barrier: Barrier; readonly learners: Labels }
  /** No client reaches any of `proposers`, the only ones that reach a quorum. */
  | { readonly kind: 'clients-separated'; readonly barrier: Barrier; readonly proposers: Labels }
  | { readonly kind: 'no-winner' }
  | { readonly kind: 'no-client' }
  /** `unavailable` lists the clients if none of them is available. Otherwise it is empty. */
  | ({ readonly kind: 'no-value' } & Unavailable)
  /** No running node has learned the chosen value, and `cause` keeps it that way. */
  | { readonly kind: 'chosen-unlearned'; readonly chosen: string; readonly cause: Obstacle }
  /** Some nodes have learned the chosen value, and others cannot. */
  | { readonly kind: 'decision-lost'; readonly chosen: string }
  | ({ readonly kind: 'decision-undelivered'; readonly chosen: string } & Unavailable)
  | { readonly kind: 'decision-separated'; readonly chosen: string; readonly nodes: Labels };

type LogObstacle =
  | { readonly kind: 'no-replica-reports' }
  | { readonly kind: 'members-unknown' }
  /** `node` is the first replica. It has lost its disk, and no other knows the members. */
  | { readonly kind: 'no-cluster'; readonly node: string }
  | { readonly kind: 'bootstrap'; readonly node: string; readonly awaited: Labels; readonly cutOff: CutOff | null }
  | ({ readonly kind: 'too-few-members'; readonly slot: number; readonly answer: 'promise' | 'vote' } & Shortage)
  | ({ readonly kind: 'members-separated'; readonly slot: number } & Separation)
  | ({ readonly kind: 'leader-separated' } & CutOff)
  | { readonly kind: 'no-leader' }
  | {
      readonly kind: 'change-delayed';
      readonly change: string;
      readonly silent: Labels;
      readonly cutOff: CutOff | null;
    }
  | {
      readonly kind: 'change-incomplete';
      readonly leaving: Labels;
      readonly lacking: Labels;
      readonly cutOff: CutOff | null;
    };

type BroadcastObstacle =
  | { readonly kind: 'no-node-reports' }
  /** `total` is the greatest number of acceptors that the broadcast may have. */
  | ({ readonly kind: 'too-few-broadcast-acceptors' } & Shortage)
  | ({ readonly kind: 'no-broadcast-proposer' } & Unavailable)
  | ({ readonly kind: 'broadcast-proposers-separated' } & Separation)
  | {
      readonly kind: 'learner-lacks-decision';
      readonly barrier: Barrier;
      readonly learner: string;
      readonly slot: number;
    }
  | {
      readonly kind: 'learner-lacks-configuration';
      readonly barrier: Barrier;
      readonly learner: string;
      readonly reaches: Labels;
      readonly needed: number;
    };

/** Whether the obstacle, or the one behind it, is of one of these kinds. */
export function isObstacle(obstacle: Obstacle | null, ...kinds: readonly Obstacle['kind'][]): boolean {
  if (obstacle === null) return false;
  return (
    kinds.includes(obstacle.kind) || (obstacle.kind === 'chosen-unlearned' && isObstacle(obstacle.cause, ...kinds))
  );
}

/** Whether too few voters are available for a quorum. */
export const lacksQuorum = (obstacle: Obstacle | null): boolean =>
  isObstacle(obstacle, 'too-few-acceptors', 'too-few-members', 'too-few-broadcast-acceptors');

/** The words before an obstacle's sentence. They must not call undecided what only some nodes have yet to learn. */
export const obstacleHeading = (obstacle: Obstacle | null): string =>
  isObstacle(obstacle, 'learner-lacks-decision') ||
  (obstacle !== null && 'chosen' in obstacle && obstacle.chosen !== null)
    ? 'Not known to all'
    : 'Not decided';
