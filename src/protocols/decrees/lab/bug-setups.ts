/**
 * For each bug of single-decree Paxos, a cluster and random faults that expose the bug quickly. Most setups drop every
 * `decision` message, because a proposer that learns the decision stops, and the rest of the run would test nothing.
 */
import { noFault } from '../../../faults/settings.js';
import { nodeId } from '../../../paxos/ballot.js';
import type { SingleDecreeBugName } from '../../../paxos/bugs.js';
import { lossRule } from '../../../sim/schedules/profile.js';
import { defaultDecreeProfile, type SingleDecreeFaultProfile } from './faults.js';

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

const lostDecisions: SingleDecreeFaultProfile = {
  ...defaultDecreeProfile,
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
  'never-asks-itself': { hasMultiRoleNode: true, hasIdleClients: true, profile: defaultDecreeProfile },
};

/** Returns the setup for this bug. A bug without a setup of its own gets the default one. */
export const singleDecreeBugSetupOf = (name: SingleDecreeBugName): SingleDecreeBugSetup => ({
  ...defaultSetup,
  ...setupsByBug[name],
});
