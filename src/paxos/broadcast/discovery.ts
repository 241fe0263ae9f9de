/**
 * Discovery: how a proposer learns which acceptors are running, and when it campaigns. The proposer probes the
 * acceptors regularly. From their answers it forms the first configuration, or adds an acceptor that came late. It
 * campaigns if a quorum hears no leader. Probes never raise a ballot.
 */
import { compareBallots, isSameBallot, type NodeId, type Slot } from '../ballot.js';
import { type Effect, setTimer } from '../effect.js';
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
import { backOffProbes, configurationWaitProbes, probeLagIncreaseMax, probeWait } from './timing.js';
import type { Member } from '../members.js';
import { majorityQuorums } from '../quorum.js';

/** Starts the timer for probes. Proposers with lower ids probe sooner. */
export function startDiscovery(proposer: Proposer, effects: Effect[]): void {
  effects.push(setTimer({ type: 'acceptor-probe', attempt: 0 }, probeWait(proposer.self), 0));
}

export function handleProbeTimer(proposer: Proposer, effects: Effect[]): void {
  proposer.hasProbedEarly = false;
  if (proposer.configuration === null) formFirstConfiguration(proposer);
  // A leader sends its probes from the `lead` timer instead.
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
  // Ignores the status if the configuration lists this node id with another disk. It would otherwise overwrite the
  // status of the real member.
  if (
    proposer.configuration !== null &&
    hasOtherDisk(proposer.configuration, from, disk) &&
    !isFromMember(proposer, from, disk)
  )
    return;
  // A status that answers none of our probes may be stale. So it must not introduce a new acceptor or a new disk id.
  if (answeredProbe < 0 && before?.disk !== disk) return;
  if (answeredProbe >= 0)
    proposer.probesOutstanding = Math.min(
      proposer.probesOutstanding + probeLagIncreaseMax,
      Math.max(proposer.probeCount - answeredProbe, proposer.probesOutstanding - 1),
    );
  proposer.reports.set(from, mergeAcceptorStatus(before?.disk === disk ? before : null, disk, status, answeredProbe));
  tryActivateConfiguration(proposer, effects);
  // Proposes a configuration that adds this acceptor, if it is not a member yet. Only members vote, and the cluster may
  // need its vote to reach a quorum.
  if (proposer.configuration !== null) proposeConfiguration(proposer);
  if (!isFromMember(proposer, from, disk)) return;
  recordActiveAcceptor(proposer, from, status, effects);
  // This acceptor does not know that its configuration is active. It must have missed the probe that announced this, so
  // the leader sends another probe.
  if (proposer.leadership?.type === 'leader' && answeredProbe < 0 && !status.isActive) probeEarly(proposer, effects);
  if (status.hearsLeader && proposer.leadership === null) followLeader(proposer, status.promised, effects);
  campaignIfNeeded(proposer, effects);
}

/**
 * Counts an acceptor for check-quorum if its status says that it hears this leader. Counting votes would not be enough,
 * because an idle leader receives no votes.
 *
 * An acceptor that started late has not promised this ballot, so it cannot vote yet. The leader sends it a prepare for
 * the slots from `nextSlot` on.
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
    sendPrepare(proposer, leadership.ballot, leadership.nextSlot, effects);
  }
}

/**
 * Merges an acceptor's new status into its earlier report. Statuses may arrive out of order. An acceptor's
 * configuration number never decreases, so the configuration with the higher number is kept.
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
 * Activates the proposed configuration in two steps. Once a quorum has persisted the configuration, the acceptors are
 * asked to persist that it is active. Once a quorum has persisted this, too, the proposer uses the configuration.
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
    // The proposer waits a few probe intervals, so that the other members can persist the configuration, too.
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
    // If another proposer formed the first configuration, that proposer will campaign. So this proposer backs off.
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
 * Proposes a configuration of all acceptors that answer. If some are missing, the proposer first waits a few probe
 * intervals.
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
 * Campaigns if a quorum hears no leader, or if at least one client gets no answer from the leader. Only answers to
 * recent probes count.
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
  followLeader(proposer, null, effects);
  startCampaign(proposer, statuses, effects);
}

// Choosing the next configuration. The goal is to make every running acceptor a member, except one whose node id
// belongs to a member with another disk. A bad choice cannot harm safety, because acceptors refuse a configuration that
// drops a member (see configurations.ts).

type ReportsByAcceptor = ReadonlyMap<NodeId, AcceptorReport>;
type NextConfiguration = { readonly configuration: Configuration; readonly isActive: boolean };

/** Returns the configuration to propose next, or null if no change is needed. */
function nextConfiguration(proposer: Proposer, answers: ReportsByAcceptor): NextConfiguration | null {
  const { configuration, proposedConfiguration, acceptorsMax, quorum, probeCount, probesOutstanding } = proposer;
  const base = latestActiveConfiguration(proposer, answers) ?? latestLegacyConfiguration(answers);
  const members = nextMembers(proposer, base, answers);
  // Only members of the new configuration can make it active, so only their reports count.
  const persistedConfigurations = members.flatMap(({ node, disk }) => {
    const report = answers.get(node);
    return report?.disk === disk && report.answeredProbe >= Math.max(1, probeCount - probesOutstanding)
      ? [report.persistedConfiguration]
      : [];
  });
  if (persistedConfigurations.length < quorum) return proposedConfiguration;
  const last = Math.max(base?.number ?? -1, ...persistedConfigurations.map((persisted) => persisted?.number ?? -1));
  // `base` is the latest active configuration. We keep using it if it has all the members that we want, and no acceptor
  // has persisted a higher number. Such an acceptor would refuse `base`, even if the higher configuration never became
  // active.
  if (base !== null && base.members.length === members.length && base.number === last) {
    return configuration !== null && isSameConfiguration(configuration, base)
      ? null
      : { configuration: base, isActive: true };
  }
  const next: Configuration = { number: last + 1, from: 0 as Slot, members, quorums: majorityQuorums(acceptorsMax) };
  // Acceptors may have begun to persist a configuration that includes all of `members`. The proposer then continues
  // with that configuration, even if it also lists an acceptor that did not answer.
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
 * Returns the latest active configuration. The answers may come from different runs (chains of configurations; see
 * configurations.ts). Only this proposer's own run counts. If it has no run yet, the run with the most acceptors in
 * `answers` counts.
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
 * Guesses the active configuration from disks of version 0.1.0, which did not record it. If an acceptor has promised a
 * ballot, some configuration must have been active. We pick the one that most of these acceptors persisted.
 *
 * The result gets number -1, below every persisted number. This forces the proposer to have a quorum persist these
 * members again under a new number.
 */
function latestLegacyConfiguration(answers: ReportsByAcceptor): Configuration | null {
  const persisted = [...answers.values()].flatMap((report) =>
    isNewAcceptor(report) ? [] : (report.persistedConfiguration ?? []),
  );
  const countPersisted = (configuration: Configuration): number =>
    persisted.filter((other) => isSameConfiguration(other, configuration)).length;
  const [mostPersisted] = persisted.sort((one, other) => countPersisted(other) - countPersisted(one));
  return mostPersisted === undefined ? null : { ...mostPersisted, number: -1 };
}

const isNewAcceptor = ({ status }: AcceptorReport): boolean => status.promised === null && status.endSlot === 0;

/**
 * Returns the members of the next configuration. All members of active configurations stay. An acceptor that has
 * answered is added if it is new or belongs to the same run as `base` (see configurations.ts). If a node id appears
 * with two disks, the disk that was listed first is kept.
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
