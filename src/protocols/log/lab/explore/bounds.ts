/** The bounds that keep the state space finite when the model checker explores a replicated log. */
import { decreeNumber, nodeId, type NodeId } from '../../../../paxos/ballot.js';
import type { PropertyName } from '../../../../checker/verdict/verdict.js';
import type { PersistRecord } from '../../../../paxos/effect.js';
import { formatCommand } from '../../../../paxos/encoding/command.js';
import type { LogSettings } from '../../../../paxos/settings/log-settings.js';
import type { BugName } from '../../../../paxos/bugs.js';
import { majorityQuorums } from '../../../../paxos/quorum.js';
import { formatList, formatQuantity } from '../../../../views/words/words.js';

export type LogBounds = {
  /** Number of members. Each one is an acceptor and applies the log. */
  readonly replicas: number;
  /** Number of replicas that may lead. The others never lead, so they are interchangeable. */
  readonly leaders: number;
  readonly slots: number;
  /** Highest round of a ballot. */
  readonly rounds: number;
  /**
   * Maximum number of catch-ups on one path of the search, summed over all replicas. In a catch-up, a replica asks
   * another replica for the decisions that it missed.
   */
  readonly catchUps: number;
  /**
   * Maximum number of crashes on one path of the search, summed over all replicas. A crashed replica restarts from its
   * disk at once.
   */
  readonly crashes: number;
};

export const logBoundsMax = { replicas: 7, leaders: 3, slots: 3, rounds: 4, catchUps: 9, crashes: 9 } as const;

/**
 * Returns the model checker's log settings, which are the same as in a scenario. `window` and `snapshotEvery` have no
 * effect here, because the search uses too few slots to fill the window or to trigger a snapshot.
 */
export function logSettingsFor({ replicas }: LogBounds): LogSettings {
  const members = Array.from({ length: replicas }, (_, place) => nodeId(place));
  const quorums = majorityQuorums(replicas);
  return {
    members,
    joiners: [],
    quorums,
    app: 'kv',
    window: 4,
    batchMax: 1,
    snapshotEvery: 100,
    skipSlot: null,
  };
}

export const diskIdOf = (node: NodeId): string => node.toString(16).padStart(16, '0');

/**
 * Returns the membership record that every replica finds on its disk at the start. This lets the model checker skip
 * bootstrapping.
 */
export function initialMembersRecord(bounds: LogBounds): PersistRecord {
  const { members, quorums } = logSettingsFor(bounds);
  const seats = members.map((node) => ({ node, seat: node, disk: diskIdOf(node) }));
  return { type: 'log-members', configurations: [{ number: 0, from: decreeNumber(0), members: seats, quorums }] };
}

/** Returns the id of this leader's client. Each replica that may lead has one client. */
export const clientOfLeader = ({ replicas }: LogBounds, leader: number): NodeId => nodeId(replicas + leader);

const commandValues = ['x', 'y', 'z'] as const;

/**
 * Returns the operation for request number `sequence` of this leader's client, such as "put a x2". Every request writes
 * a different value.
 */
export const operationOf = (leader: number, sequence: number): string =>
  `put a ${commandValues[leader]}${sequence === 1 ? '' : sequence}`;

export const commandOf = (leader: number, sequence: number): string =>
  formatCommand({ session: leader + 1, sequence, acknowledgedUpTo: 0, operation: operationOf(leader, sequence) });

/** Example: "5 replicas, of which 2 may become leader. Each run is limited to 1 slot and 1 crash. ...". */
export function describeLogBounds({ replicas, leaders, slots, rounds, catchUps, crashes }: LogBounds): string {
  const limits = [
    formatQuantity(slots, 'slot'),
    ...(crashes === 0 ? [] : [crashes === 1 ? '1 crash' : `${crashes} crashes`]),
  ];
  const times = catchUps === 1 ? 'once' : `${catchUps} times`;
  return [
    `${formatQuantity(replicas, 'replica')}, of which ${leaders} may become leader`,
    `Each run is limited to ${formatList(limits)}`,
    ...(crashes === 0 ? ['No replica crashes'] : []),
    catchUps === 0
      ? 'Replicas never fetch decisions that they missed'
      : `Replicas may fetch missed decisions at most ${times} per run`,
    `No ballot has a round above ${rounds}`,
    'A message may be lost, or arrive any number of times',
  ].join('. ');
}

export const checkedLogProperties: readonly PropertyName[] = [
  'agreement',
  'promise-monotone',
  'accept-respects-promise',
  'one-value-per-ballot',
  'learned-means-chosen',
];

/**
 * The deliberate bugs that the model checker can find: those in ballots, votes and decisions. The other bugs are in
 * protocol code that the search never exercises.
 */
export const explorableLogBugs: readonly BugName[] = [
  'omits-slots-from-promise',
  'adopts-lowest-pvalue',
  'proposes-over-reports',
  'proposes-over-decision',
  'counts-refusals',
  'counts-votes-of-other-ballots',
  'decides-across-ballots',
  'claims-above-its-ballot',
  'applies-over-holes',
];
