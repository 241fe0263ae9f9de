/**
 * The verdict on a run: the violated properties with their evidence, and whether the run went as its preset expects.
 * This file also lists the checked properties of single-decree Paxos and of hosted programs (external programs under
 * test). The properties of a replicated log are in log-property-names.ts.
 */
import type { NodeId } from '../../paxos/ballot.js';
import { type LogPropertyName, broadcastPropertySentences, logPropertySentences } from './log-property-names.js';
import type { Obstacle } from './obstacle.js';
import { consistencyModels, type HostedSettings } from '../../schema/hosted-settings.js';

export type PropertyName =
  | 'agreement'
  | 'validity'
  | 'integrity'
  | 'promise-monotone'
  | 'accept-respects-promise'
  | 'one-value-per-ballot'
  | 'safe-at'
  | 'chosen-means-quorum'
  | 'learned-means-chosen'
  | LogPropertyName
  | HostedPropertyName
  | CoursePropertyName;

/** The slot and the nodes that a piece of evidence is about. The dashboard uses them to explain the violation. */
export type EvidenceSubject = {
  /** The slot or decree of the violation. Only one of the violation's `Evidence` items needs to set it. */
  readonly slot?: number | undefined;
  /** The nodes involved, such as the members of a quorum. May omit the node that is already in `Evidence.node`. */
  readonly nodes?: readonly NodeId[];
};

/** The key under which `Evidence` stores its `EvidenceSubject`. A symbol keeps the field out of JSON output. */
export const subject = Symbol('subject');

/** A record of the trace, and a sentence about what it shows. */
export type Evidence = {
  readonly node: NodeId | null;
  readonly incarnation: number;
  readonly sequence: number;
  readonly atMs: number;
  readonly text: string;
  readonly [subject]?: EvidenceSubject;
};

export type Violation = {
  readonly property: PropertyName;
  readonly text: string;
  /** The records that contradict each other. For hosted programs, there may be more than two. */
  readonly evidence: readonly [Evidence, Evidence, ...Evidence[]];
};

export type Verdict = {
  readonly state: 'holds' | 'violated' | 'unknown';
  /**
   * The earliest violations, up to a limit. The first violation of each property is included even beyond that limit.
   * `violationCount` also counts the violations that are left out.
   */
  readonly violations: readonly Violation[];
  readonly violationCount: number;
  /**
   * Reasons why some check was inconclusive, as sentences without a full stop. Listed even if the verdict is
   * 'violated'.
   */
  readonly unknown: readonly string[];
  /** Whether the only reason for an unknown verdict is that the dashboard attached late and missed earlier events. */
  readonly isOnlyUnwatched: boolean;
  /**
   * Set if the only reason for an unknown verdict is that the user chose to record no events (`trace: counters`), as
   * for a measurement. The output says so, but the exit code is 0.
   */
  readonly isCheckSwitchedOff?: true;
  /** Number of records that are held back until the records that caused them arrive. */
  readonly pending: number;
  /** The timestamp (`atMs`) of the oldest `pending` record; null if there is none. */
  readonly pendingSinceMs: number | null;
  /** Why the cluster is not deciding. Null if nothing is blocking a decision. */
  readonly obstacle: Obstacle | null;
  /** `obstacle` in one sentence. */
  readonly stuck: string | null;
  /** The checked properties, in the order in which the output lists them. */
  readonly checked: readonly PropertyName[];
  /** Properties that cannot be checked at this trace level or for this app. */
  readonly notChecked: readonly PropertyName[];
  /**
   * Things that this run could not test. A verdict of "no violation" does not cover them. Each entry is a sentence
   * without a full stop. Absent if the list would be empty.
   */
  readonly limits?: readonly string[];
};

export type ExpectationState = {
  readonly state: 'open' | 'held' | 'failed';
  /** Set if a hosted run failed for a reason other than slowness: a program exited, or answered with errors. */
  readonly cause?: 'crash' | 'refusals';
  /** One sentence about the result so far. */
  readonly text: string;
};

/** Moves a violation of agreement to the front. It matters most: the other properties exist to ensure agreement. */
export function sortAgreementFirst(verdict: Verdict): Verdict {
  const isWorst = ({ property }: Violation): boolean => property === 'agreement';
  const [first] = verdict.violations;
  if (first === undefined || isWorst(first) || !verdict.violations.some(isWorst)) return verdict;
  const others = verdict.violations.filter((violation) => !isWorst(violation));
  return { ...verdict, violations: [...verdict.violations.filter(isWorst), ...others] };
}

// For each checked property, a sentence that states it. The output lists the properties in this order.

const decreePropertySentences = {
  agreement: 'no two nodes decided different values in the same decree',
  validity: 'every proposed or decided value was submitted by a client',
  integrity: 'no node changed its decision, even after a restart',
  'promise-monotone': 'no acceptor lowered or forgot its promised ballot, even after a restart',
  'accept-respects-promise':
    'no acceptor voted in a ballot below its promise, and each vote was on disk before it was sent',
  'one-value-per-ballot': 'no ballot was used for two different values',
  'safe-at':
    'each proposer had a quorum of promises before it proposed. If the promises reported votes, the proposer took ' +
    'the value from the highest ballot',
  'chosen-means-quorum': 'no proposer treated a value as chosen before a quorum had accepted it in one ballot',
  'learned-means-chosen': 'every learned value was chosen',
  progress: 'given enough time without faults, the nodes learned a decision',
} as const satisfies Partial<Record<PropertyName, string>>;

const ownProtocolSentences = {
  agreement: 'no two nodes decided different values',
  progress: 'the protocol reached its goal after the faults had ended',
} as const;

export const decreePropertyNames = Object.keys(
  decreePropertySentences,
) as readonly (keyof typeof decreePropertySentences)[];

/**
 * Returns a one-sentence statement of each property. A property such as `agreement` is worded differently for each
 * protocol. We recognize the protocol by the properties in `checked`.
 */
export function propertySentencesOf(checked: readonly PropertyName[]): { readonly [name in PropertyName]: string } {
  const all = {
    ...coursePropertySentences,
    ...hostedPropertySentences,
    ...logPropertySentences,
    ...decreePropertySentences,
  };
  if (checked.includes('invariants')) return { ...all, ...ownProtocolSentences };
  if (checked.includes('well-formed')) return { ...all, ...hostedPropertySentences };
  if (checked.includes('same-order')) return { ...all, ...broadcastPropertySentences };
  return checked.includes('integrity') ? all : { ...all, ...logPropertySentences };
}

/** Help text: one line for each property of Paxos. These names can appear after "VIOLATED" on the screen. */
export const propertyHelp = Object.entries({ ...logPropertySentences, ...decreePropertySentences }).map(
  ([keys, text]) => ({ keys, text }),
);

/**
 * The properties required of student programs in the multicast course (docs/multicast.md), each as a sentence without a
 * full stop.
 */
const coursePropertySentences = {
  'one-order': 'no two learners printed different values at the same line number',
  'only-submitted': 'learners printed only what a client had submitted',
  'once-each': 'no learner printed a value more often than it was submitted',
  'needs-quorum': 'no value was learned without a quorum of running acceptors',
} as const;

export type CoursePropertyName = keyof typeof coursePropertySentences;

export const coursePropertyNames = Object.keys(coursePropertySentences) as readonly CoursePropertyName[];

/**
 * The properties required of hosted programs (docs/hosting.md), as sentences without a full stop. For the multicast
 * course, see `coursePropertySentences`.
 */
const hostedPropertySentences = {
  'well-formed': 'the programs wrote only valid messages to standard output, and each answer had the required format',
  'same-payload': 'each answer echoed what the client had sent',
  'unique-ids': 'no id was handed out twice',
  'nothing-invented': 'each read returned only data that came from a client',
  'nothing-lost': 'at the end of the run, every node had every value that a client had successfully stored',
  'right-sum': 'at the end of the run, the counter at each node was the sum of the amounts that clients had added',
  linearizability: 'each operation seemed to take effect at a single moment, between its request and its answer',
  'unique-offsets': 'no two entries of a Kafka log got the same offset (position)',
  'nothing-skipped': 'no read of a Kafka log skipped over a successfully appended entry',
  'growing-offsets': 'each read of a Kafka log returned ascending offsets, none below the requested one',
  'committed-offsets': 'no node overstated how far clients had marked a Kafka log as read',
  'read-uncommitted': 'all writes took effect in one consistent order (reads may see uncommitted data)',
  'read-committed': 'no transaction saw the writes of an aborted or half-finished transaction',
  'snapshot-isolation': 'each transaction saw all data as of a single moment, and no write was lost',
  serializable: 'the transactions behaved as if they ran one at a time',
  'strict-serializable':
    'each transaction seemed to take effect at a single moment, between its request and its answer',
  agreement: 'no two nodes decided different values',
  validity: 'the decided value was one that a client had proposed',
  invariants: "each of the protocol's own rules (its invariants) held after every step",
} as const;

export type HostedPropertyName = keyof typeof hostedPropertySentences;

const propertiesOfWorkload: { readonly [Name in HostedSettings['workload']]: readonly HostedPropertyName[] } = {
  echo: ['well-formed', 'same-payload'],
  'unique-ids': ['well-formed', 'unique-ids'],
  broadcast: ['well-formed', 'nothing-invented', 'nothing-lost'],
  'g-set': ['well-formed', 'nothing-invented', 'nothing-lost'],
  'g-counter': ['well-formed', 'nothing-invented', 'right-sum'],
  'pn-counter': ['well-formed', 'nothing-invented', 'right-sum'],
  'lin-kv': ['well-formed', 'linearizability'],
  kafka: [
    'well-formed',
    'nothing-invented',
    'unique-offsets',
    'nothing-skipped',
    'growing-offsets',
    'committed-offsets',
  ],
  'txn-list-append': ['well-formed', 'nothing-invented'],
  'txn-rw-register': ['well-formed', 'nothing-invented'],
  consensus: ['well-formed', 'agreement', 'validity'],
};

/**
 * Returns the checked properties. For transactions they include the requested consistency model and all weaker ones.
 */
export function checkedProperties({
  workload,
  consistencyModel = 'strict-serializable',
}: HostedSettings): readonly HostedPropertyName[] {
  const models = consistencyModels.slice(0, consistencyModels.indexOf(consistencyModel) + 1);
  return [...propertiesOfWorkload[workload], ...(workload.startsWith('txn') ? models : [])];
}
