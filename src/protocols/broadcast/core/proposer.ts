/**
 * Proposer of an atomic broadcast: its state, and the messages that it sends to acceptors. The proposer persists
 * nothing but the rounds that it has used.
 */
import { type Ballot, compareBallots, type NodeId, type Proposal, type Slot } from '../../../paxos/ballot.js';
import type { Effect, PersistRecord } from '../../../paxos/effect.js';
import type { BroadcastMessage, Pvalue } from '../../../paxos/message.js';
import type { LogSettings } from '../../../paxos/settings/log-settings.js';
import type { Bugs } from '../../../paxos/bugs.js';
import { majorityQuorums } from '../../../paxos/quorum.js';
import { type GroupMembers, sendToGroup, type Configuration, mayVote } from './configurations.js';
import { createPatience, type Patience, recordAbandonedBallot, recordNewBallot } from './patience.js';
import { type RetransmissionTimeout, backOffProbes, type SizeLimits } from './timing.js';

export type Proposer = {
  readonly self: NodeId;
  readonly groupMembers: GroupMembers;
  readonly bugs: Bugs;
  readonly acceptorsMax: number;
  readonly quorum: number;
  readonly logSettings: LogSettings;
  readonly sizeLimits: SizeLimits;
  disk: string;
  /**
   * A random number that is new at each start. Probe n has the nonce `session + n`, so a late answer to a probe from
   * before a restart is unlikely to match a current nonce.
   */
  session: number;
  probeCount: number;
  /**
   * The estimated round-trip time to the acceptors, in probe intervals. For example, 2 means that the answer to probe
   * 10 arrives after we have sent probe 12. It is 0 on a fast network.
   */
  probesOutstanding: number;
  readonly patience: Patience;
  /** The highest round that this proposer has used or seen. Its next ballot is higher. */
  highestRound: number;
  /**
   * The highest round in any of this proposer's own ballots. It is persisted, so that the proposer never reuses a
   * round, even with a new set of acceptors.
   */
  highestRoundUsed: number;
  /**
   * Like `highestRound`, but ignores rounds that non-members reported. Used only for the deliberate bug
   * `reuses-round-of-unseated`.
   */
  highestMemberRound: number;
  /** The active configuration. Prepares go to its members, and only their promises and votes count. */
  configuration: Configuration | null;
  /**
   * The configuration that this proposer is asking the acceptors to persist.
   * - `proposedAtProbe`: when the proposer first asked, measured by `probeCount`.
   * - `isActive`: true once a quorum has persisted the configuration. The proposer then announces to the acceptors that
   *   the configuration is active.
   */
  proposedConfiguration: {
    readonly configuration: Configuration;
    readonly proposedAtProbe: number;
    readonly isActive: boolean;
  } | null;
  /** Whether `probeEarly` has sent an extra probe since the last timer tick. */
  hasProbedEarly: boolean;
  readonly reports: Map<NodeId, AcceptorReport>;
  /**
   * When a quorum of acceptors first answered, with `probeCount` as the clock. The proposer waits a few more probe
   * intervals for the remaining acceptors, and then forms the first configuration.
   */
  firstProbeWithQuorum: number | null;
  /** This proposer does not campaign until `probeCount` reaches this number. */
  backOffUntilProbe: number;
  /**
   * A proposer postpones its campaign while lagging acceptors catch up. This field holds their progress (`firstSlot`)
   * at the last postponement; initially -1. Without further progress, the proposer stops postponing.
   */
  postponedCampaignSlot: number;
  /** The ballot of the current leader, according to the acceptors' statuses. */
  leaderBallot: Ballot | null;
  leadership: Campaign | Leader | null;
  /**
   * Set when a client keeps resending, which suggests that the leader ignores the client. This proposer then starts
   * phase 1, even if the acceptors report that the leader is alive.
   */
  isCampaignNeeded: boolean;
  /**
   * How often each client has resent its values. The key is the client's session, and the least recently seen client
   * comes first. If a client keeps resending its values, this proposer forwards them to the leader.
   */
  readonly forwardedClients: Map<number, ForwardedClient>;
};

export function createProposer(
  options: Pick<Proposer, 'self' | 'groupMembers' | 'bugs' | 'acceptorsMax' | 'logSettings' | 'sizeLimits'>,
): Proposer {
  return {
    ...options,
    quorum: majorityQuorums(options.acceptorsMax).phase1,
    disk: '',
    session: 0,
    probeCount: 0,
    probesOutstanding: 0,
    patience: createPatience(options.self),
    highestRound: 0,
    highestRoundUsed: 0,
    highestMemberRound: 0,
    configuration: null,
    proposedConfiguration: null,
    hasProbedEarly: false,
    reports: new Map(),
    firstProbeWithQuorum: null,
    backOffUntilProbe: 0,
    postponedCampaignSlot: -1,
    leaderBallot: null,
    leadership: null,
    isCampaignNeeded: false,
    forwardedClients: new Map(),
  };
}

export function recoverProposer(proposer: Proposer, records: readonly PersistRecord[]): void {
  for (const record of records)
    if (record.type === 'log-round') proposer.highestRoundUsed = Math.max(proposer.highestRoundUsed, record.round);
  proposer.highestRound = proposer.highestRoundUsed;
}

export type AcceptorStatus = BroadcastMessage & { type: 'acceptor-status' };

/** The latest status of an acceptor. */
export type AcceptorReport = {
  readonly disk: string;
  readonly status: AcceptorStatus;
  /**
   * Number of the latest probe that the acceptor answered, or -1 if it has answered none since the proposer started.
   */
  readonly answeredProbe: number;
  /** The latest configuration that the acceptor reported as active. */
  readonly activeConfiguration: Configuration | null;
  readonly persistedConfiguration: Configuration | null;
};

/** Phase 1 of a ballot. */
export type Campaign = {
  readonly type: 'candidacy';
  readonly ballot: Ballot;
  /**
   * The first slot that phase 1 covers. All lower slots are decided, and every quorum has an acceptor that knows their
   * values.
   */
  readonly firstSlot: Slot;
  readonly promisingAcceptors: Set<NodeId>;
  readonly partialPromises: Map<NodeId, PartialPromise>;
  /** For each slot, the proposal with the highest ballot in the promises that have fully arrived. */
  readonly proposalsToAdopt: Map<Slot, Proposal>;
  /** One above the highest slot that a promise reported. */
  endSlot: Slot;
  /** Ticks of the `lead` timer since the last answer. */
  ticksWithoutAnswer: number;
  /** Ticks added to the timeout of phase 1, to allow for the measured round-trip time to the acceptors. */
  readonly extraWaitTicks: number;
};

/** The parts of one promise that have arrived. */
type PartialPromise = {
  readonly stateVersion: number;
  readonly parts: (readonly Pvalue[] | undefined)[];
  missingPartCount: number;
};

/** The state of a proposer that has won phase 1 and now runs phase 2. */
export type Leader = {
  readonly type: 'leader';
  readonly ballot: Ballot;
  /** The first slot that phase 1 of this ballot covered. */
  readonly firstSlot: Slot;
  readonly promisingAcceptors: readonly NodeId[];
  readonly proposalsToAdopt: Map<Slot, Proposal>;
  readonly endSlot: Slot;
  /** The first slot without a proposal. */
  nextSlot: Slot;
  /** All slots below this one are decided. */
  decidedBelow: Slot;
  /** Decided slots above `decidedBelow`. */
  readonly decidedAbove: Set<Slot>;
  readonly inFlight: Map<Slot, InFlightSlot>;
  /** Maximum number of slots in flight, like TCP's congestion window. Shrinks if most slots keep timing out. */
  inFlightMax: number;
  /** Number of decided slots since `inFlightMax` last changed. */
  decidedSinceWindowResize: number;
  readonly retransmissionTimeout: RetransmissionTimeout;
  readonly queue: ValueQueue;
  readonly sessions: Map<number, ClientSubmissions>;
  nonce: number;
  tick: number;
  /** Number of ticks between two quorum checks. */
  readonly checkQuorumInterval: number;
  /** A bit mask of the acceptors that have answered this leader since the last `checkQuorum`. */
  activeAcceptorMask: number;
};

/** A slot with a proposal that is not decided yet. */
type InFlightSlot = {
  readonly value: string;
  readonly valueRanges: ValueRanges;
  readonly digest: number;
  voterMask: number;
  /** Value of `tick` when the accept was last sent. */
  sentInTick: number;
};

/** Which values of one client session the leader has received and decided, as ranges of sequence numbers. */
export type ClientSubmissions = {
  /** Sequence numbers of the values that are queued, in flight or decided. */
  readonly receivedRanges: number[];
  readonly decidedRanges: number[];
  /**
   * Whether another proposer forwarded this client's values. If so, the leader sends each ack to the proposers as well
   * as to the client.
   */
  isForwarded: boolean;
};

export type ValueQueue = {
  readonly texts: QueuedText[];
  /** Index of the first entry of `texts` that has not been proposed yet. */
  textsHead: number;
  valueCount: number;
  /** Total length of the waiting texts. */
  characterCount: number;
};

export type QueuedText = {
  readonly text: string;
  readonly session: number;
  readonly firstSequence: number;
  readonly lastSequence: number;
};

/** Identifies client values by a flat list of triples: session, first sequence number, last sequence number. */
export type ValueRanges = readonly number[];

/**
 * Tracks how often a client resends its values. Many resends suggest that the client cannot reach the leader. A
 * non-leading proposer then forwards the values to the leader (see submissions.ts).
 */
type ForwardedClient = {
  /** The lowest sequence number among the values that the client keeps resending. */
  firstSequence: number;
  /** When we first saw that value, on the clock of `patience`. */
  sinceMs: number;
  /** How often this proposer has seen the client resend its oldest value. Resends between two probes count as one. */
  resendCount: number;
  /**
   * When we last counted a resend, measured by `probeCount`. Lets us count at most one resend per probe interval, and
   * notice that the client has gone silent.
   */
  lastProbe: number;
  /** We forward this client's values to the leader until `probeCount` reaches this number. */
  forwardUntilProbe: number;
  /** How often this proposer has tried to replace the leader because this client kept resending. */
  campaignCount: number;
};

/** Whether the sender is a member of the active configuration. Only members' promises, votes and rejections count. */
export const isFromMember = ({ configuration, bugs }: Proposer, node: NodeId, disk: string): boolean =>
  configuration !== null && mayVote(configuration, node, disk, bugs);

/**
 * Raises `highestRound` to the round of a ballot that an acceptor reported.
 *
 * Even reports from non-members count. If we have lost our disk, a non-member may hold the only record of a ballot that
 * we used and must not reuse. Also, a non-member may become a member later, and would reject lower ballots.
 */
export function raiseHighestRound(proposer: Proposer, node: NodeId, disk: string, heard: Ballot | null): void {
  if (heard === null) return;
  if (heard.round > proposer.highestRound) recordNewBallot(proposer.patience);
  proposer.highestRound = Math.max(proposer.highestRound, heard.round);
  if (isFromMember(proposer, node, disk))
    proposer.highestMemberRound = Math.max(proposer.highestMemberRound, heard.round);
}

export function followLeader(proposer: Proposer, ballot: Ballot | null, effects: Effect[]): void {
  const { leaderBallot } = proposer;
  const isSame =
    leaderBallot === null || ballot === null ? leaderBallot === ballot : compareBallots(leaderBallot, ballot) === 0;
  if (isSame) return;
  proposer.leaderBallot = ballot;
  effects.push({ type: 'leader-changed', ballot });
}

/** Steps down if `by` is a higher ballot than our own, and backs off to give the other proposer time to lead. */
export function stepDownIfPreempted(proposer: Proposer, by: Ballot, slot: Slot, effects: Effect[]): void {
  const { leadership } = proposer;
  if (leadership === null || compareBallots(by, leadership.ballot) <= 0) return;
  effects.push({ type: 'preempted', decree: slot, ballot: leadership.ballot, by });
  proposer.backOffUntilProbe = proposer.probeCount + backOffProbes;
  stepDown(proposer, effects);
}

/** Ends a leadership or a campaign. Queued values are dropped, and clients resend them. */
export function stepDown(proposer: Proposer, effects: Effect[]): void {
  const { leadership, self } = proposer;
  if (leadership === null) return;
  proposer.leadership = null;
  recordAbandonedBallot(proposer.patience, leadership.ballot);
  if (proposer.leaderBallot?.node === self) followLeader(proposer, null, effects);
}

// Messages to the acceptors: probes and prepares.

export function probeAcceptors(proposer: Proposer, effects: Effect[]): void {
  const { groupMembers, proposedConfiguration, configuration } = proposer;
  proposer.probeCount++;
  const nonce = probeNonce(proposer, proposer.probeCount);
  if (configuration !== null || proposedConfiguration === null) {
    effects.push(
      sendToGroup(groupMembers, 'acceptors', {
        type: 'acceptor-probe',
        nonce,
        configuration,
        isActive: configuration !== null,
      }),
    );
  }
  if (proposedConfiguration === null) return;
  effects.push(
    sendToGroup(groupMembers, 'acceptors', {
      type: 'acceptor-probe',
      nonce,
      configuration: proposedConfiguration.configuration,
      isActive: proposedConfiguration.isActive,
    }),
  );
}

/**
 * Sends an extra probe, at most once per tick of the `acceptor-probe` or `lead` timer.
 *
 * The limit prevents an endless loop between two proposers. Acceptors send each answer to all proposers. So the answer
 * to A's probe can make B probe, and the answer to B's probe can make A probe again.
 */
export function probeEarly(proposer: Proposer, effects: Effect[]): void {
  if (proposer.hasProbedEarly) return;
  proposer.hasProbedEarly = true;
  probeAcceptors(proposer, effects);
}

/** Phase 1a. The prepare contains the active configuration. */
export function sendPrepare(
  { groupMembers, configuration }: Proposer,
  ballot: Ballot,
  from: Slot,
  effects: Effect[],
): void {
  if (configuration === null)
    throw new Error(`cannot send a prepare in round ${ballot.round}: the proposer has no list of acceptors`);
  effects.push(sendToGroup(groupMembers, 'acceptors', { type: 'slot-prepare', ballot, from, configuration }));
}

/**
 * Returns the nonce for a probe. Nonce 0 normally marks an acceptor's periodic status. A probe may get 0 by chance,
 * which is harmless: the reply just counts as a periodic status.
 */
const probeNonce = ({ session }: Proposer, probe: number): number => (session + probe) >>> 0;

/** The inverse of `probeNonce`. Returns -1 if this proposer has sent no probe with this nonce since it started. */
export function probeOfNonce({ probeCount, session }: Proposer, nonce: number): number {
  const answered = (nonce - session) >>> 0;
  return nonce !== 0 && answered >= 1 && answered <= probeCount ? answered : -1;
}
