/** For each bug of the replicated log, a cluster and random faults that expose the bug quickly. */
import { noFault } from '../../../faults/settings.js';
import type { LogBugName } from '../../../paxos/bugs.js';
import { lossRule } from '../../../sim/schedules/profile.js';
import { defaultLogProfile, type LogFaultProfile } from './schedule/log-faults.js';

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
  'follower-answers-reads': { readOnlyClients: 2, workloadRepeats: 8, logProfile: partitionedClients },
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
