/**
 * Discovery: how a proposer learns which acceptors are running, and when it campaigns. The proposer probes the
 * acceptors regularly. From their answers it forms the first configuration, or adds an acceptor that came late. It
 * starts phase 1 once a quorum of acceptors reports having no leader. So probes also act as Raft's pre-vote.
 */
import { maxOf } from '../../../collections/long-lists.js';
import { compareBallots, isSameBallot, type NodeId, type Slot } from '../../../paxos/ballot.js';
import { type Effect, setTimer } from '../../../paxos/effect.js';
import { startCampaign } from './leader.js';
import {
  type AcceptorReport,
  type AcceptorStatus,
  followLeader,
  isFromMember,
  type Proposer,
  raiseHighestRound,
  probeAcceptors,
  probeOfNonce,
  probeEarly,
  sendPrepare,
} from './proposer.js';
import {
  haveConflictingDisks,
  type Configuration,
  hasOtherDisk,
  isMember,
  isSameConfiguration,
  isSameRun,
  keepsMembers,
  mayBeMember,
  memberBit,
} from './configurations.js';
import { deferTimeout, tickPatience } from './patience.js';
import { backOffProbes, configurationWaitProbes, probeLagIncreaseMax, probeWait } from './timing.js';
import type { Member } from '../../../paxos/members.js';
import { majorityQuorums } from '../../../paxos/quorum.js';

/** Starts the timer for probes. Proposers with lower ids probe sooner. */
export function startDiscovery(proposer: Proposer, effects: Effect[]): void {
  effects.push(setTimer({ type: 'acceptor-probe', attempt: 0 }, probeWait(proposer.self), 0));
}

export function handleProbeTimer(proposer: Proposer, effects: Effect[]): void {
  proposer.hasProbedEarly = false;
  tickPatience(proposer.patience);
  if (proposer.configuration === null) formFirstConfiguration(proposer);
  // A leader does not probe here, because its `lead` timer already sends probes.
  if (proposer.leadership === null) probeAcceptors(proposer, effects);
  effects.push(setTimer({ type: 'acceptor-probe', attempt: 0 }, probeWait(proposer.self), 0));
}

export function handleAcceptorStatus(
  proposer: Proposer,
  from: NodeId,
  disk: string,
  status: AcceptorStatus,
  effects: Effect[],
): void {
  if (!mayBeMember(from, proposer.acceptorsMax)) return;
  raiseHighestRound(proposer, from, disk, status.promised);
  const answeredProbe = probeOfNonce(proposer, status.nonce);
  const before = proposer.reports.get(from);
  // Ignore a sender that uses a member's node id with another disk id. It must not overwrite the real member's status.
  if (
    proposer.configuration !== null &&
    hasOtherDisk(proposer.configuration, from, disk) &&
    !isFromMember(proposer, from, disk)
  )
    return;
  // An unsolicited status may be very old, from before the acceptor lost its disk. So we never learn an acceptor's disk
  // id from an unsolicited status.
  if (answeredProbe < 0 && before?.disk !== disk) return;
  if (answeredProbe >= 0)
    proposer.probesOutstanding = Math.min(
      proposer.probesOutstanding + probeLagIncreaseMax,
      Math.max(proposer.probeCount - answeredProbe, proposer.probesOutstanding - 1),
    );
  proposer.reports.set(from, mergeAcceptorStatus(before?.disk === disk ? before : null, disk, status, answeredProbe));
  tryActivateConfiguration(proposer, effects);
  // If the sender is not a member yet, propose to add it, so that its votes can count towards a quorum.
  if (proposer.configuration !== null) proposeConfiguration(proposer);
  if (!isFromMember(proposer, from, disk)) return;
  recordActiveAcceptor(proposer, from, status, effects);
  // The acceptor has probably missed that our configuration is active. Probes announce the active configuration, so the
  // leader sends a probe early. Only an unsolicited status (`answeredProbe < 0`) triggers the early probe.
  if (proposer.leadership?.type === 'leader' && answeredProbe < 0 && !status.isActive) probeEarly(proposer, effects);
  if (status.hearsLeader && proposer.leadership === null) followLeader(proposer, status.promised, effects);
  campaignIfNeeded(proposer, effects);
}

/**
 * Marks acceptor `from` as reachable if its status message shows that it follows our ballot. A leader steps down unless
 * a quorum is reachable (check-quorum). Votes alone cannot show who is reachable, because an idle leader gets none.
 */
function recordActiveAcceptor(
  proposer: Proposer,
  from: NodeId,
  { hearsLeader, promised }: AcceptorStatus,
  effects: Effect[],
): void {
  const { leadership } = proposer;
  if (leadership?.type !== 'leader') return;
  if (hearsLeader && isSameBallot(promised, leadership.ballot)) leadership.activeAcceptorMask |= memberBit(from);
  else if (promised === null || compareBallots(promised, leadership.ballot) < 0) {
    // The acceptor has not promised our ballot yet, for example because it started late.
    sendPrepare(proposer, leadership.ballot, leadership.nextSlot, effects);
  }
}

/**
 * Updates what we know about an acceptor from a status message. These messages may arrive out of order, so we keep the
 * configuration with the higher number, which is always the newer one.
 */
function mergeAcceptorStatus(
  before: AcceptorReport | null,
  disk: string,
  status: AcceptorStatus,
  answeredProbe: number,
): AcceptorReport {
  const { configuration, isActive } = status;
  const later = (known: Configuration | null): Configuration | null =>
    configuration === null || (known !== null && known.number > configuration.number) ? known : configuration;
  return {
    disk,
    status,
    answeredProbe: Math.max(before?.answeredProbe ?? -1, answeredProbe),
    activeConfiguration: isActive ? later(before?.activeConfiguration ?? null) : (before?.activeConfiguration ?? null),
    persistedConfiguration: later(before?.persistedConfiguration ?? null),
  };
}

/**
 * Moves a proposed configuration on to its next stage, if enough acceptors have replied. The stages are:
 * 1. A quorum persists the configuration.
 * 2. A quorum persists it again, now marked as active.
 * 3. The proposer starts to use it.
 */
function tryActivateConfiguration(proposer: Proposer, effects: Effect[]): void {
  const { proposedConfiguration, reports, quorum, probeCount, bugs } = proposer;
  const needsOneAcceptor = bugs.has('founds-alone');
  const countOf = (configuration: Configuration, latest: (report: AcceptorReport) => Configuration | null): number =>
    configuration.members.filter(({ node, disk }) => {
      const report = reports.get(node);
      const latestKnown = report?.disk === disk ? latest(report) : null;
      return latestKnown !== null && isSameConfiguration(latestKnown, configuration);
    }).length;
  if (proposedConfiguration !== null && !proposedConfiguration.isActive) {
    const persistedBy = countOf(
      proposedConfiguration.configuration,
      ({ persistedConfiguration }) => persistedConfiguration,
    );
    const isEnough = persistedBy >= quorum || (needsOneAcceptor && persistedBy > 0);
    // A quorum is enough to activate the configuration, but we give the other members a short time to persist it too.
    if (
      isEnough &&
      (needsOneAcceptor ||
        persistedBy === proposedConfiguration.configuration.members.length ||
        probeCount - proposedConfiguration.proposedAtProbe >= configurationWaitProbes)
    ) {
      proposer.proposedConfiguration = { ...proposedConfiguration, isActive: true };
      probeEarly(proposer, effects);
    }
  }
  for (const { activeConfiguration } of reports.values()) {
    const { configuration } = proposer;
    if (
      activeConfiguration === null ||
      (configuration !== null &&
        (activeConfiguration.number <= configuration.number || !isSameRun(activeConfiguration, configuration)))
    )
      continue;
    if (countOf(activeConfiguration, (report) => report.activeConfiguration) < (needsOneAcceptor ? 1 : quorum))
      continue;
    // If another proposer formed our first configuration, back off and let that proposer run phase 1.
    const isOwn =
      proposedConfiguration !== null && isSameConfiguration(proposedConfiguration.configuration, activeConfiguration);
    if (configuration === null && !isOwn) proposer.backOffUntilProbe = probeCount + backOffProbes;
    if (isOwn) proposer.proposedConfiguration = null;
    proposer.configuration = activeConfiguration;
    effects.push({ type: 'configured', configuration: activeConfiguration });
  }
}

/** Returns the reports of acceptors that answered one of the latest probes. */
function recentReports({ reports, probeCount, probesOutstanding }: Proposer): Map<NodeId, AcceptorReport> {
  return new Map(
    [...reports].filter(([, report]) => report.answeredProbe >= Math.max(1, probeCount - 1 - probesOutstanding)),
  );
}

/**
 * Proposes the first configuration. Once a quorum of acceptors has answered, we wait a little longer for the rest, so
 * that they can be members too.
 */
function formFirstConfiguration(proposer: Proposer): void {
  const { quorum, probeCount, acceptorsMax } = proposer;
  const answers = recentReports(proposer);
  if (answers.size < quorum) return;
  proposer.firstProbeWithQuorum ??= probeCount;
  const mayWait = probeCount - proposer.firstProbeWithQuorum < configurationWaitProbes;
  if (answers.size < acceptorsMax && mayWait) return;
  proposeConfiguration(proposer);
}

function proposeConfiguration(proposer: Proposer): void {
  const { proposedConfiguration, probeCount } = proposer;
  const next = nextConfiguration(proposer, recentReports(proposer));
  if (next === null) proposer.proposedConfiguration = null;
  else if (
    proposedConfiguration === null ||
    next.isActive !== proposedConfiguration.isActive ||
    !isSameConfiguration(proposedConfiguration.configuration, next.configuration)
  ) {
    proposer.proposedConfiguration = { ...next, proposedAtProbe: probeCount };
  }
}

/**
 * Starts a campaign (phase 1) in either of two cases:
 * - A quorum of acceptors has recently reported that they hear no leader.
 * - A client keeps resending because the leader does not answer, and a quorum of acceptors is reachable.
 */
function campaignIfNeeded(proposer: Proposer, effects: Effect[]): void {
  const { reports, quorum, probeCount, probesOutstanding, leadership, backOffUntilProbe, isCampaignNeeded } = proposer;
  if (leadership !== null || probeCount < backOffUntilProbe) return;
  const statuses: AcceptorStatus[] = [];
  for (const [node, { disk, status, answeredProbe: answered }] of reports) {
    const isCampaignAllowed = isCampaignNeeded || !status.hearsLeader;
    if (
      answered >= Math.max(1, probeCount - probesOutstanding) &&
      isCampaignAllowed &&
      isFromMember(proposer, node, disk)
    )
      statuses.push(status);
  }
  if (statuses.length < quorum) return;
  proposer.isCampaignNeeded = false;
  if (deferTimeout(proposer.patience)) return;
  followLeader(proposer, null, effects);
  startCampaign(proposer, statuses, effects);
}

// The functions below choose the next configuration. They try to make every running acceptor a member.
//
// One exception: a member that comes back with a new disk has forgotten its promises, and must not vote. The
// configuration keeps the member's old disk id, and votes with any other disk id are ignored.
//
// A bad choice here cannot violate safety: the acceptors refuse an unsafe configuration (see configurations.ts).

type ReportsByAcceptor = ReadonlyMap<NodeId, AcceptorReport>;
type NextConfiguration = { readonly configuration: Configuration; readonly isActive: boolean };

/** Returns the configuration to propose next, or null if no change is needed. */
function nextConfiguration(proposer: Proposer, answers: ReportsByAcceptor): NextConfiguration | null {
  const { configuration, proposedConfiguration, acceptorsMax, quorum, probeCount, probesOutstanding } = proposer;
  const base = latestActiveConfiguration(proposer, answers) ?? latestLegacyConfiguration(answers);
  const members = nextMembers(proposer, base, answers);
  // An acceptor refuses a new configuration unless its number is higher than the one on the acceptor's disk. To pick a
  // high enough number, we need recent reports from a quorum.
  const persistedConfigurations = members.flatMap(({ node, disk }) => {
    const report = answers.get(node);
    return report?.disk === disk && report.answeredProbe >= Math.max(1, probeCount - probesOutstanding)
      ? [report.persistedConfiguration]
      : [];
  });
  if (persistedConfigurations.length < quorum) return proposedConfiguration;
  const last = maxOf(
    persistedConfigurations.map((persisted) => persisted?.number ?? -1),
    base?.number ?? -1,
  );
  // Keep `base`, the latest active configuration, if it has all the members that we want. Its configuration number must
  // also be the highest (`last`): an acceptor that has persisted a higher number would refuse `base`.
  if (base !== null && base.members.length === members.length && base.number === last) {
    return configuration !== null && isSameConfiguration(configuration, base)
      ? null
      : { configuration: base, isActive: true };
  }
  const next: Configuration = { number: last + 1, from: 0 as Slot, members, quorums: majorityQuorums(acceptorsMax) };
  // Some acceptors may have persisted a configuration that is not active yet. We propose that configuration too,
  // instead of competing with it. It must have all the members that we want, and must still be able to become active.
  const isBeingPersisted = (other: Configuration): boolean =>
    other.number === last && other.number > (base?.number ?? -1) && keepsMembers(other, next) && canBecomeActive(other);
  const canBecomeActive = (other: Configuration): boolean =>
    persistedConfigurations.filter(
      (persisted) => persisted === null || persisted.number < other.number || isSameConfiguration(persisted, other),
    ).length >= quorum;
  if (
    proposedConfiguration !== null &&
    proposedConfiguration.configuration.number >= last &&
    keepsMembers(proposedConfiguration.configuration, next) &&
    canBecomeActive(proposedConfiguration.configuration)
  ) {
    return proposedConfiguration;
  }
  const known = persistedConfigurations.find((persisted) => persisted !== null && isBeingPersisted(persisted));
  return { configuration: known ?? next, isActive: false };
}

/**
 * Returns the latest active configuration of this proposer's cluster.
 *
 * A proposer without a configuration must first choose a cluster. There may be several, since acceptors with empty
 * disks can form a new one. The proposer chooses the cluster with the most members in `answers`.
 */
function latestActiveConfiguration(
  { configuration, proposedConfiguration }: Proposer,
  answers: ReportsByAcceptor,
): Configuration | null {
  let latest = configuration;
  const reportedConfigurations = [...answers.values()].map((report) => report.activeConfiguration);
  for (const other of proposedConfiguration?.isActive === true
    ? [proposedConfiguration.configuration, ...reportedConfigurations]
    : reportedConfigurations) {
    if (other === null) continue;
    if (latest === null) latest = other;
    else if (isSameRun(other, latest)) latest = other.number > latest.number ? other : latest;
    else if (configuration === null && countMembersIn(other, answers) > countMembersIn(latest, answers)) latest = other;
  }
  return latest;
}

const countMembersIn = (configuration: Configuration, answers: ReportsByAcceptor): number =>
  [...answers].filter(([node, { disk }]) => isMember(configuration, node, disk)).length;

/**
 * Version 0.1.0 did not store which configuration was active, so for its disks we guess. We pick the most common
 * configuration among the acceptors that have promised or accepted something.
 */
function latestLegacyConfiguration(answers: ReportsByAcceptor): Configuration | null {
  const persisted = [...answers.values()].flatMap((report) =>
    isNewAcceptor(report) ? [] : (report.persistedConfiguration ?? []),
  );
  const countPersisted = (configuration: Configuration): number =>
    persisted.filter((other) => isSameConfiguration(other, configuration)).length;
  const [mostPersisted] = persisted.sort((one, other) => countPersisted(other) - countPersisted(one));
  // Our guess may be wrong, so we must not treat the configuration as active. The number -1 marks it as outdated.
  // `nextConfiguration` then proposes a new configuration that keeps the members.
  return mostPersisted === undefined ? null : { ...mostPersisted, number: -1 };
}

const isNewAcceptor = ({ status }: AcceptorReport): boolean => status.promised === null && status.endSlot === 0;

/**
 * Returns the members of the next configuration: the existing members, plus the acceptors in `answers`. We leave out an
 * acceptor whose disk still holds promises or votes from a different cluster.
 */
function nextMembers({ bugs }: Proposer, base: Configuration | null, answers: ReportsByAcceptor): readonly Member[] {
  const disks = new Map<NodeId, string>();
  const add = (node: NodeId, disk: string): void => {
    if (!disks.has(node)) disks.set(node, disk);
  };
  for (const { node, disk } of base?.members ?? []) add(node, disk);
  for (const { activeConfiguration } of answers.values()) {
    if (base === null || activeConfiguration === null || haveConflictingDisks(activeConfiguration, base)) continue;
    for (const { node, disk } of activeConfiguration.members) add(node, disk);
  }
  for (const [node, report] of answers) {
    const known = report.activeConfiguration ?? report.persistedConfiguration;
    const isOfRun = base !== null && known !== null && isSameRun(known, base);
    if (isNewAcceptor(report) || isOfRun || bugs.has('unites-runs')) add(node, report.disk);
  }
  return [...disks].map(([node, disk]): Member => ({ node, seat: node, disk })).sort((a, b) => a.node - b.node);
}
