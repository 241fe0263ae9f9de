/** The verdict on a run: the violated properties with their evidence, and whether the run went as expected. */
import type { NodeId } from '../../paxos/ballot.js';
import type { Obstacle } from './obstacle.js';
import type { Progress } from './progress.js';

/**
 * The names of all properties. They are listed in one place, because programs read them in our reports. What a name
 * means for a protocol is stated in the protocol's `PropertySentences`.
 */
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
  | 'progress'
  | 'total-order'
  | 'applied-is-prefix'
  | 'membership'
  | 'votes-kept'
  | 'snapshot-keeps-slots'
  | 'executed-once'
  | 'acknowledged-not-lost'
  | 'linearizability'
  | 'bank-total'
  | 'same-order'
  | 'only-proposed'
  | 'all-learned'
  | 'well-formed'
  | 'same-payload'
  | 'unique-ids'
  | 'nothing-invented'
  | 'nothing-lost'
  | 'right-sum'
  | 'unique-offsets'
  | 'nothing-skipped'
  | 'growing-offsets'
  | 'committed-offsets'
  | 'read-uncommitted'
  | 'read-committed'
  | 'snapshot-isolation'
  | 'serializable'
  | 'strict-serializable'
  | 'invariants'
  | 'one-order'
  | 'only-submitted'
  | 'once-each'
  | 'needs-quorum';

/** States each property of a protocol in one sentence without a full stop. */
export type PropertySentences = { readonly [Name in PropertyName]?: string };

/** The slot and the nodes that a piece of evidence is about. The dashboard uses them to explain the violation. */
export type EvidenceSubject = {
  /** The slot or decree of the violation. Only one of the violation's `Evidence` items needs to set it. */
  readonly slot?: number | undefined;
  /** The nodes involved, such as the members of a quorum. May omit the node that is already in `Evidence.node`. */
  readonly nodes?: readonly NodeId[];
  /** Whether the violation needs this node. If any evidence says so, the rest of it is only background. */
  readonly isCulprit?: true;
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

export const culpritEvidenceOf = ({ evidence }: Violation): readonly Evidence[] =>
  evidence.filter((each) => each[subject]?.isCulprit);

/** The evidence without its background. */
export function proofOf(violation: Violation): readonly Evidence[] {
  const ofCulprits = culpritEvidenceOf(violation);
  return ofCulprits.length > 0 ? ofCulprits : violation.evidence;
}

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
  /** Set if the only reason for an unknown verdict is that the answers of hosted programs left nothing to check. */
  readonly isOnlyUntested?: true;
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
  /** Present once the run has ended, if `progress` is checked and not violated. It does not affect `state`. */
  readonly progress?: Progress;
  /** The checked properties, in the order in which the output lists them. */
  readonly checked: readonly PropertyName[];
  /** Properties that cannot be checked at this trace level or for this app. */
  readonly notChecked: readonly PropertyName[];
  /**
   * Things that this run could not test. A verdict of "no violation" does not cover them. Each entry is a sentence
   * without a full stop. Absent if the list would be empty.
   */
  readonly limits?: readonly string[];
  /** Set if safety was violated after more disks were lost than the protocol survives. It is said first. */
  readonly lostDisks?: string;
  /** What a user's protocol assumes, such as "no loss". Absent if it assumes nothing. */
  readonly assumptions?: readonly string[];
  /** A sentence about the first fault that the assumptions rule out. It is said before all else. */
  readonly leftAssumptions?: string;
};

type Premises = Pick<Verdict, 'lostDisks' | 'assumptions' | 'leftAssumptions'>;

/** Returns the sentences about faults that the protocol never claimed to survive. */
export const unclaimedFaults = ({ leftAssumptions, lostDisks }: Premises): readonly string[] =>
  [leftAssumptions, lostDisks].filter((sentence) => sentence !== undefined);

export const assumedLines = ({ assumptions }: Premises): readonly string[] =>
  assumptions === undefined ? [] : [`assumed: ${assumptions.join(', ')}`];

/** A healthy node reports at least every 50 ms. If a record waits this long for its cause, one is paused or broken. */
export const verdictDelayMaxMs = 1_500;

export type ExpectationState = {
  readonly state: 'open' | 'held' | 'failed';
  /**
   * Set if a hosted run failed for a reason other than slowness: a program exited, answered with errors, or served only
   * while no node was down.
   */
  readonly cause?: 'crash' | 'refusals' | 'outage';
  /** Set by a protocol that explains its failures itself. Null if it has no explanation. */
  readonly why?: string | null;
  /** Repeats the run's warnings. They are given as the reason for a failure only if no other is known. */
  readonly warnings?: string;
  /** Set if nodes have different decisions. The state is then 'held' once nobody waits, so that the run ends. */
  readonly hasDisagreement?: true;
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
