/**
 * For each deliberate bug, a cluster and random faults that expose the bug quickly. Most setups for single-decree Paxos
 * drop every `decision` message, because a proposer that learns the decision stops, and the rest of the run would test
 * nothing.
 */
import { type FaultRule, noFault } from '../../faults/settings.js';
import { nodeId } from '../../paxos/ballot.js';
import type { SingleDecreeBugName, LogBugName } from '../../paxos/bugs.js';
import { type SingleDecreeFaultProfile, defaultProfile } from '../schedules/profile.js';
import { defaultLogProfile, type LogFaultProfile } from '../../protocols/log/lab/schedule/log-faults.js';

export type SingleDecreeBugSetup = {
  readonly proposers: number;
  readonly acceptors: number;
  readonly learners: number;
  /**
   * Number of clients. Each client submits its own value in every decree. If there are fewer clients than proposers,
   * the clients use the proposers with the highest ids.
   */
  readonly clients: number;
  /** Whether the first acceptor is also a proposer, a learner and a client. */
  readonly hasMultiRoleNode?: true;
  /** If true, clients start without a value to submit. Only the learners then wait for a decision. */
  readonly hasIdleClients?: true;
  readonly profile: SingleDecreeFaultProfile;
};

const lossRule = (types: Exclude<FaultRule['types'], null>, lossRatio: number): FaultRule => ({
  ...noFault,
  types,
  lossRatio,
});

const lostDecisions: SingleDecreeFaultProfile = {
  ...defaultProfile,
  storageChoices: ['disk'],
  fixedRules: [lossRule(['decision'], 1)],
  decreesMax: 1000,
  runsPerSlowLinks: 0,
};

/** Causes many ballots, each accepted by only a few acceptors. No node crashes, but many messages are lost. */
const lossyPhases: SingleDecreeFaultProfile = {
  ...lostDecisions,
  faultsMax: 0,
  faultPhaseDurationsMs: [600, 2000],
  delayMaxMsChoices: [20, 100, 400],
  fixedRules: [lossRule(['decision'], 1), lossRule(['accept', 'accepted'], 0.4), lossRule(['promise'], 0.2)],
};

/**
 * Drops many `prepare` messages and delays `accept` messages. An acceptor may then accept a ballot whose `prepare`
 * never arrived, and afterwards receive a late `accept` from an older ballot.
 */
const delayedAccepts: SingleDecreeFaultProfile = {
  ...lostDecisions,
  faultsMax: 0,
  faultPhaseDurationsMs: [1000, 2000],
  lossRatios: [0],
  duplicateRatios: [0.5],
  delayMaxMsChoices: [0, 20],
  fixedRules: [
    lossRule(['decision'], 1),
    lossRule(['prepare'], 0.4),
    { ...noFault, types: ['accept'], delayMaxMs: 400 },
  ],
};

/**
 * Drops some `prepare` and `accept` messages, and delays the remaining accepts. Ballots get too few votes, so proposers
 * retry with higher ballots.
 */
const delayedLossyAccepts: SingleDecreeFaultProfile = {
  ...delayedAccepts,
  duplicateRatios: [0],
  fixedRules: [
    lossRule(['decision'], 1),
    lossRule(['prepare'], 0.4),
    { ...noFault, types: ['accept'], delayMaxMs: 300, lossRatio: 0.3 },
  ],
};

const duplicatedMessages: SingleDecreeFaultProfile = {
  ...lostDecisions,
  duplicateRatios: [0.5],
  lossRatios: [0.2, 0.3],
  faults: ['cut', 'partition'],
};

/** Acceptors crash and immediately restart. Messages are slow, so a crash often falls in the middle of a ballot. */
const crashingAcceptors: SingleDecreeFaultProfile = {
  ...lostDecisions,
  victims: 'acceptors',
  faults: ['kill', 'kill', 'kill', 'decree'],
  faultsMax: 100,
  restartDelayMaxMs: 5,
  faultPhaseDurationsMs: [600],
  delayMaxMsChoices: [60, 150],
};

const slowDisks: SingleDecreeFaultProfile = {
  ...crashingAcceptors,
  faultPhaseDurationsMs: [1000],
  delayMaxMsChoices: [0, 20, 60],
  syncMaxMs: 150,
};

const wipedAcceptors: SingleDecreeFaultProfile = {
  ...crashingAcceptors,
  faults: ['restart', 'decree'],
  faultsMax: 60,
  runsPerQuorumLoss: 1,
  faultPhaseDurationsMs: [1000],
  delayMaxMsChoices: [20, 60],
  storageChoices: ['memory'],
  fixedRules: [lossRule(['decision'], 1), lossRule(['accept'], 0.6)],
};

/**
 * Proposers crash and restart. A restarted proposer may get a request from a different client, and so propose a
 * different value than before the crash.
 */
const crashingProposers: SingleDecreeFaultProfile = {
  ...crashingAcceptors,
  victims: 'proposers',
  faults: ['kill', 'propose', 'propose', 'decree'],
  faultsMax: 80,
  restartDelayMaxMs: 10,
  faultPhaseDurationsMs: [1000],
  delayMaxMsChoices: [20, 60],
  fixedRules: [lossRule(['decision'], 1), lossRule(['accept'], 0.5), lossRule(['promise'], 0.3)],
};

const defaultSetup: SingleDecreeBugSetup = {
  proposers: 3,
  acceptors: 3,
  learners: 2,
  clients: 3,
  profile: lostDecisions,
};
const manyProposers = { proposers: 4, clients: 4 };

/** Drops half of the `accept` messages, and crashes nodes. Some ballots still succeed. */
const lossyAccepts: SingleDecreeFaultProfile = {
  ...lostDecisions,
  faultsMax: 8,
  faultPhaseDurationsMs: [600, 2000],
  fixedRules: [lossRule(['decision'], 1), lossRule(['accept'], 0.5)],
};

/**
 * Makes learners receive votes from many ballots of the same decree. Half of the `accept` messages are lost, so a
 * ballot often gets too few votes. We also drop 90% of the `accepted` messages addressed to proposers, so the proposers
 * keep starting new ballots. The profile starts many decrees.
 */
const lostVotes: SingleDecreeFaultProfile = {
  ...lostDecisions,
  faults: ['decree'],
  faultsMax: 40,
  faultPhaseDurationsMs: [3000],
  delayMaxMsChoices: [20, 60],
  fixedRules: [
    lossRule(['decision'], 1),
    ...[0, 1, 2, 3].map((proposer) => ({ ...lossRule(['accepted'], 0.9), to: nodeId(proposer) })),
    lossRule(['accept'], 0.5),
  ],
};

const setupsByBug: { readonly [name in SingleDecreeBugName]?: Partial<SingleDecreeBugSetup> } = {
  'forgets-promise': { profile: crashingAcceptors },
  'forgets-accepted': { profile: crashingAcceptors },
  'accept-keeps-promise': { proposers: 2, clients: 2, profile: delayedAccepts },
  'keeps-first-accepted': { ...manyProposers, profile: lossyPhases },
  'reports-promised-ballot': { ...manyProposers, profile: lossyPhases },
  'ballots-without-node': { ...manyProposers, profile: lossyPhases },
  'answers-before-sync': { profile: slowDisks },
  'wiped-disk-votes': { profile: wipedAcceptors },
  'half-is-a-quorum': { acceptors: 4, profile: { ...lostDecisions, faults: ['partition', 'cut', 'cut'] } },
  'adopts-first-report': { ...manyProposers, profile: lossyPhases },
  'adopts-lowest-report': { ...manyProposers, profile: lossyPhases },
  'compares-node-first': { ...manyProposers, profile: lossyAccepts },
  'takes-report-for-decision': { ...manyProposers, profile: lossyPhases },
  'counts-late-promises': { ...manyProposers, profile: lossyPhases },
  'counts-promises-by-message': { profile: duplicatedMessages },
  'takes-rejection-for-promise': { ...manyProposers, profile: lossyPhases },
  'keeps-old-votes': { ...manyProposers, profile: delayedLossyAccepts },
  'recomputes-value': { ...manyProposers, profile: lossyAccepts },
  'reuses-ballot': { proposers: 2, clients: 4, profile: crashingProposers },
  'believes-one-vote': { ...manyProposers, profile: lossyPhases },
  'counts-votes-by-message': { ...manyProposers, profile: { ...lossyPhases, duplicateRatios: [0.5] } },
  'counts-across-ballots': { ...manyProposers, profile: lostVotes },
  'answers-with-a-vote': { ...manyProposers, profile: lossyAccepts },
  'never-asks-itself': { hasMultiRoleNode: true, hasIdleClients: true, profile: defaultProfile },
};

/** Returns the setup for this bug. A bug without a setup of its own gets the default one. */
export const singleDecreeBugSetupOf = (name: SingleDecreeBugName): SingleDecreeBugSetup => ({
  ...defaultSetup,
  ...setupsByBug[name],
});

// Setups for the bugs of a replicated log.

export type LogBugSetup = {
  readonly members: number;
  readonly joiners: number;
  readonly clients: number;
  /** Number of clients that only read. They are the last clients in the list. */
  readonly readOnlyClients: number;
  /** Number of times that a client repeats its workload. */
  readonly workloadRepeats: number;
  readonly window: number;
  readonly logProfile: LogFaultProfile;
};

const defaultLogSetup: LogBugSetup = {
  members: 3,
  joiners: 0,
  clients: 3,
  readOnlyClients: 0,
  workloadRepeats: 3,
  window: 8,
  logProfile: defaultLogProfile,
};

/** Leaders often crash or are isolated for a while, so the leader changes while slots are in flight. */
const changingLeaders: LogFaultProfile = {
  ...defaultLogProfile,
  victims: 'leader',
  faults: ['kill', 'restart', 'pause', 'cut', 'cut', 'partition', 'partition', 'operate', 'operate'],
  faultsMax: 30,
  restartDelayMaxMs: 600,
  faultPhaseDurationsMs: [2500, 4000],
  snapshotEveryChoices: [8],
  windowChoices: [8],
  runsPerHighLoad: 0,
  runsPerPermanentFault: 0,
  runsPerMinimalQuorum: 0,
  runsPerSlowLinks: 0,
};

/** Like `changingLeaders`, but many messages of phase 2 are lost, so only a few replicas accept each slot. */
const lossyPhase2: LogFaultProfile = {
  ...changingLeaders,
  fixedRules: [lossRule(['slot-accept', 'slot-accepted'], 0.4)],
};

/** Snapshots are frequent, so a lagging replica needs a snapshot to catch up. */
const frequentSnapshots: LogFaultProfile = { ...changingLeaders, snapshotEveryChoices: [2, 3], windowChoices: [4] };

/** Most replies to clients are lost, so the clients keep resending their requests. */
const lostReplies: LogFaultProfile = {
  ...changingLeaders,
  fixedRules: [lossRule(['client-reply'], 0.6)],
  duplicateRatios: [0.5],
};

/** The same replicas become leader again and again, while votes for their earlier ballots are still in flight. */
const delayedVotes: LogFaultProfile = {
  ...changingLeaders,
  faults: ['restart'],
  faultsMax: 8,
  faultPhaseDurationsMs: [4000],
  restartDelayMaxMs: 50,
  lossRatios: [0],
  delayMaxMsChoices: [0],
  baseDelayMaxMsChoices: [2, 10],
  fixedRules: [lossRule(['slot-accept'], 0.92), { ...noFault, types: ['slot-accepted'], delayMaxMs: 6000 }],
};

/** Leaders are separated from the others for a long time, and learn late that there is a new leader. */
const partitionedLeaders: LogFaultProfile = {
  ...changingLeaders,
  faults: ['partition'],
  faultsMax: 8,
  partitionMaxMs: 1500,
  lossRatios: [0],
  delayMaxMsChoices: [0],
  fixedRules: [lossRule(['heartbeat'], 0.6)],
};

/**
 * Partitions the network with each client on one side only. Some clients may then keep talking to a leader that is cut
 * off from the other replicas.
 */
const partitionedClients: LogFaultProfile = {
  ...changingLeaders,
  faults: ['split'],
  faultsMax: 6,
  partitionMaxMs: 3000,
  lossRatios: [0],
  duplicateRatios: [0],
  delayMaxMsChoices: [0],
  baseDelayMaxMsChoices: [2, 10],
};

const changingMembers: LogFaultProfile = {
  ...changingLeaders,
  victims: 'anyone',
  faults: ['change', 'change', 'change', 'kill', 'wipe', 'cut', 'partition', 'operate', 'operate'],
  windowChoices: [4, 5],
};

const logSetupsByBug: { readonly [name in LogBugName]?: Partial<LogBugSetup> } = {
  'omits-slots-from-promise': { logProfile: lossyPhase2 },
  'forgets-mark': { logProfile: frequentSnapshots },
  'one-part-is-a-promise': { logProfile: { ...lossyPhase2, runsPerLargeValues: 1 } },
  'joiner-votes': { joiners: 2, logProfile: changingMembers },
  'wiped-member-votes': {
    logProfile: { ...changingMembers, faults: ['wipe', 'wipe', 'kill', 'cut', 'partition', 'operate'] },
  },
  'snapshot-lowers-promise': { logProfile: frequentSnapshots },
  'adopts-lowest-pvalue': { members: 5, logProfile: lossyPhase2 },
  'proposes-over-reports': { logProfile: lossyPhase2 },
  'fills-holes-early': { joiners: 2, logProfile: changingMembers },
  'recomputes-batch': { logProfile: lossyPhase2 },
  'counts-refusals': { logProfile: partitionedLeaders },
  'counts-votes-of-other-ballots': { members: 4, logProfile: delayedVotes },
  'gives-up-too-soon': { workloadRepeats: 1, logProfile: { ...changingLeaders, faultsMax: 4, runsPerSlowLinks: 1 } },
  'decides-across-ballots': { logProfile: lossyPhase2 },
  'applies-over-holes': { logProfile: lossyPhase2 },
  'remembers-last-sequence': { logProfile: lostReplies },
  'executes-again': { logProfile: lostReplies },
  'reads-below-decided': { logProfile: lossyPhase2 },
  'reads-unconfirmed': { readOnlyClients: 2, workloadRepeats: 8, logProfile: partitionedClients },
  'snapshot-without-clients': { logProfile: { ...lostReplies, snapshotEveryChoices: [2, 3] } },
  'counts-old-members': { joiners: 2, logProfile: changingMembers },
  'changes-at-once': { joiners: 2, logProfile: changingMembers },
  'founds-twice': {
    logProfile: {
      ...changingMembers,
      faults: ['wipe', 'wipe', 'wipe', 'change', 'change', 'cut', 'partition', 'operate'],
    },
  },
};

export const logBugSetupOf = (name: LogBugName): LogBugSetup => ({ ...defaultLogSetup, ...logSetupsByBug[name] });
