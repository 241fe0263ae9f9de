/**
 * Deliberate bugs, each of which breaks exactly one rule of a protocol. A bug is off unless a node's options list it.
 * In presets and in `--quirk`, these bugs are called quirks.
 *
 * Tests prove that the checker catches each bug.
 */
import { type NodeId, nodeId } from './ballot.js';

/** Bugs of the single-decree protocol, in the order in which users see them listed. */
export const singleDecreeBugNames = [
  // Bugs of acceptors:
  'forgets-promise',
  'forgets-accepted',
  'accepts-below-promise',
  'promises-any-ballot',
  'accept-keeps-promise',
  'promise-omits-accepted',
  'keeps-first-accepted',
  'reports-promised-ballot',
  'votes-while-refusing',
  'ballots-without-node',
  'answers-before-sync',
  'wiped-disk-votes',
  // Bugs of quorums:
  'half-is-a-quorum',
  'small-phase-1-quorum',
  'small-phase-2-quorum',
  // Bugs of proposers:
  'skips-prepare',
  'proposes-again-unprepared',
  'proposes-own-value',
  'adopts-first-report',
  'adopts-lowest-report',
  'compares-node-first',
  'takes-report-for-decision',
  'counts-late-promises',
  'counts-promises-by-message',
  'takes-rejection-for-promise',
  'takes-rejection-for-vote',
  'keeps-old-votes',
  'recomputes-value',
  'reuses-ballot',
  // Bugs of learners:
  'believes-one-vote',
  'counts-votes-by-message',
  'counts-across-ballots',
  'answers-with-a-vote',
  'never-asks-itself',
] as const;

/** Bugs of the replicated log, in the order in which users see them listed by `gallery`. */
export const logBugNames = [
  // Bugs of acceptors and promises:
  'omits-slots-from-promise',
  'forgets-mark',
  'one-part-is-a-promise',
  'joiner-votes',
  'wiped-member-votes',
  'snapshot-lowers-promise',
  'raises-mark-at-restart',
  // Bugs of leaders:
  'adopts-lowest-pvalue',
  'proposes-over-reports',
  'fills-holes-early',
  'recomputes-batch',
  'counts-refusals',
  'counts-votes-of-other-ballots',
  'claims-above-its-ballot',
  'leads-after-snapshot',
  'proposes-over-decision',
  'gives-up-too-soon',
  // Bugs of learners and replicas:
  'decides-across-ballots',
  'applies-over-holes',
  // Bugs of clients and reads:
  'remembers-last-sequence',
  'executes-again',
  'reads-below-decided',
  'reads-unconfirmed',
  'follower-answers-reads',
  'snapshot-without-clients',
  'answers-end-once',
  'trusts-its-session-id',
  // Bugs of membership:
  'counts-old-members',
  'changes-at-once',
  'founds-twice',
  'founds-on-timeout',
  'believes-any-run',
] as const;

/**
 * Bugs of the atomic broadcast, in the order in which users see them listed. Some bugs of the replicated log apply to
 * the broadcast, too, because the two protocols share some rules.
 */
export const broadcastBugNames = [
  // Bugs in handling configurations:
  'founds-alone',
  'believes-any-table',
  'unites-runs',
  // Bugs of acceptors:
  'forgets-table-in-force',
  'heeds-unseated-proposers',
  'tells-unwritten-knowledge',
  // Bugs of proposers:
  'counts-twins-promises',
  'reuses-round-of-unseated',
  // Bugs of learners:
  'counts-votes-without-digest',
  'tells-each-value-once',
  'keeps-losing-table',
] as const;

/** All bugs, in the order in which users see them listed. */
export const bugNames = [...singleDecreeBugNames, ...logBugNames, ...broadcastBugNames] as const;

export type LogBugName = (typeof logBugNames)[number];
export type SingleDecreeBugName = (typeof singleDecreeBugNames)[number];
export type BroadcastBugName = (typeof broadcastBugNames)[number];

export type BugName = (typeof bugNames)[number];

/** This bug is in the code that runs the nodes of every protocol. */
export const nodeRunnerBug: BugName = 'answers-before-sync';

export const isLogBug = (name: BugName): name is LogBugName => logBugNames.some((known) => known === name);

export type Bugs = ReadonlySet<BugName>;

/** No bugs: correct Paxos. */
export const noBugs: Bugs = new Set();

/** Returns the bugs that a preset lists. A preset without a list has no bugs. */
export const bugsOf = (named: readonly BugName[] | undefined): Bugs =>
  named === undefined || named.length === 0 ? noBugs : new Set(named);

/**
 * Returns a made-up voter id that is not in `counted`. The deliberate bugs that count messages instead of voters use it
 * to make a duplicate vote look like a new voter.
 */
export const fakeVoterId = (counted: ReadonlySet<NodeId>): NodeId => nodeId(-1 - counted.size);
