/** The results of a run so far, for the header of the dashboard and of the web page. */
import type { Proposal, NodeId } from '../../paxos/ballot.js';
import type { Protocol } from '../../paxos/configuration.js';
import { learnerOutputChecks } from './course-checks.js';
import type { TurningPoint } from '../trace/turning-points.js';
import { ballotText, learnedViewOf, logViewOf, type ShownRun } from './node-cells.js';
import { type ClusterView, isAlive, pendingConfigurations, currentConfiguration } from '../trace/node-view.js';
import type { TrafficView } from '../trace/traffic.js';
import { formatThousands, quotedUnlessNumber } from '../words/words.js';
import { nodeInGroup } from '../../paxos/settings/groups.js';

/** A short text. `tone` says whether it is good or bad news. */
export type Outcome = {
  readonly text: string;
  /** A shorter form of `text`, for a row that is too wide. */
  readonly tightText?: string;
  readonly tone: 'plain' | 'dim' | 'good' | 'warn' | 'bad';
};

type DecidingRun = ShownRun & {
  /**
   * The proposal that a quorum has accepted in the current decree (Paxos instance), even if no node has learned this
   * yet.
   */
  readonly chosenProposal: Proposal | null;
  readonly traffic: Pick<TrafficView, 'answeredOperations' | 'invokedOperations' | 'hadFaults'>;
};

/** Returns the proposal that a quorum has accepted in the current decree (Paxos instance), or null. */
export function chosenProposalIn(turns: readonly TurningPoint[], { decree }: ClusterView): Proposal | null {
  const turn = turns.findLast(({ change }) => change.type === 'chosen' && change.decree === decree);
  return turn?.change.type === 'chosen' ? turn.change.proposal : null;
}

export const outcomesByProtocol: { readonly [Name in Protocol]: (run: DecidingRun) => readonly Outcome[] } = {
  decrees: (run) => decreeOutcome(run, false),
  log: (run) => [...slotOutcome(run, false), ...membershipOutcome(run)],
  broadcast: (run) => broadcastOutcome(run, false),
  guests: hostedOutcome,
  course: courseOutcome,
};

/** Returns the outcome of the decree as text, such as "decided 55, known to 2 of 3". */
export function decreeOutcome(run: DecidingRun, isShort: boolean): readonly Outcome[] {
  const { cluster, chosenProposal: unlearned } = run;
  const { chosenProposal } = cluster;
  if (chosenProposal === null && unlearned !== null) {
    const ballot = ballotText(unlearned.ballot, run);
    const text = `${quotedUnlessNumber(unlearned.value)} chosen (ballot ${ballot}), not yet learned`;
    return [{ text, tone: 'good' }];
  }
  if (chosenProposal === null) return [{ text: cluster.nodes.size === 0 ? '' : 'undecided', tone: 'dim' }];
  const nodes = [...cluster.nodes.values()];
  const rival = nodes.find(
    ({ decidedProposal }) => decidedProposal !== null && decidedProposal.value !== chosenProposal.value,
  );
  if (rival !== undefined) {
    // Two nodes have decided different values. Name both. A restart may have erased the first node's decision. Then its
    // name is unknown, and the text says "a node".
    const first =
      nodes.find(({ decidedProposal }) => decidedProposal?.value === chosenProposal.value)?.label ?? 'a node';
    const text = `${first} decided ${chosenProposal.value}, but ${rival.label} decided ${rival.decidedProposal?.value}`;
    return [{ text, tone: 'bad' }];
  }
  const { decidedCount, totalCount } = countDecidedNodes(cluster);
  const share = `${decidedCount} of ${totalCount}`;
  const known = isShort
    ? `known to ${share}`
    : `known to ${decidedCount === totalCount ? 'all' : share} learners and clients`;
  return [
    {
      text: `decided ${quotedUnlessNumber(chosenProposal.value)}, ${known}`,
      tone: 'good',
    },
  ];
}

/**
 * Counts the live learners and clients, and how many of them know the decision. If none is alive, as at the end of a
 * recording, counts the dead ones instead.
 */
function countDecidedNodes(cluster: ClusterView): { readonly decidedCount: number; readonly totalCount: number } {
  if (cluster.decisionReceiversCount > 0)
    return { decidedCount: cluster.decidedNodesCount, totalCount: cluster.decisionReceiversCount };
  const waiting = [...cluster.nodes.values()].filter(
    ({ roles }) => roles.includes('learner') || roles.includes('client'),
  );
  return {
    decidedCount: waiting.filter(({ decidedProposal }) => decidedProposal !== null).length,
    totalCount: waiting.length,
  };
}

/** Returns the leader, and the number of decided slots. */
export function slotOutcome(run: DecidingRun, isShort: boolean): readonly Outcome[] {
  const { lastDecidedSlot } = logViewOf(run);
  const slots =
    lastDecidedSlot === null
      ? run.chosenProposal === null
        ? 'no slot decided yet'
        : 'slot 0 chosen, not yet learned'
      : `${formatThousands(lastDecidedSlot + 1)} ${lastDecidedSlot === 0 ? 'slot' : 'slots'} decided`;
  return [leaderOutcome(run, isShort), { text: slots, tone: lastDecidedSlot === null ? 'dim' : 'good' }];
}

function leaderOutcome(run: ShownRun, isShort: boolean): Outcome {
  const { cluster } = run;
  const leader = cluster.leader === null ? undefined : cluster.nodes.get(cluster.leader);
  if (leader === undefined || !isAlive(leader)) return { text: 'no leader', tone: 'warn' };
  const ballot = ballotText(leader.ballot, run);
  const text = `${leader.label} leads ${isShort ? `(${ballot})` : `with ballot ${ballot}`}`;
  return leader.processState === 'paused' ? { text: `${text}, paused`, tone: 'warn' } : { text, tone: 'plain' };
}

export function membershipOutcome(run: ShownRun): readonly Outcome[] {
  const [next] = pendingConfigurations(logViewOf(run));
  return next === undefined ? [] : [{ text: `membership changes at slot ${next.from}`, tone: 'warn' }];
}

/** Returns the leader, the number of decided and learned values, and the checks of the learners' output. */
export function broadcastOutcome(run: DecidingRun, isShort: boolean): readonly Outcome[] {
  const { cluster } = run;
  const { orderedLineCount, submittedCount, unsubmittedCount } = learnedViewOf(run);
  const learned = `${formatThousands(orderedLineCount)} of ${formatThousands(submittedCount + unsubmittedCount)}`;
  // Warn if wiping one more acceptor could cause a split brain. Wiped acceptors forget that the cluster exists, so a
  // quorum of them could form a second cluster and decide other values.
  const noSpare = cluster.preset?.storage === 'disk' ? 'unsafe to wipe an acceptor' : 'acceptor restart is unsafe';
  return [
    ...(tolerableAcceptorFailures(cluster) === 0 ? [{ text: noSpare, tone: 'warn' } as const] : []),
    ...slotOutcome(run, isShort),
    { text: `${learned} values learned`, ...(isShort ? { tightText: `${learned} learned` } : {}), tone: 'plain' },
    courseChecksOutcome(run),
    ...membershipOutcome(run),
  ];
}

/** Sums up the checks of the learners' output in a few words, such as "output OK". */
function courseChecksOutcome({ cluster }: ShownRun): Outcome {
  const checks = learnerOutputChecks(cluster);
  if (checks.length === 0) return { text: 'no checks', tone: 'dim' };
  const failed = checks.filter(({ state }) => state === 'Failed');
  if (failed.length > 0) return { text: `${failed.map(({ name }) => name).join(', ')}: Failed`, tone: 'bad' };
  if (cluster.learnedValues?.orderedLineCount === 0) return { text: 'no output yet', tone: 'dim' };
  if (checks.some(({ state }) => state === 'open')) return { text: 'output OK so far', tone: 'plain' };
  return { text: 'output OK', tone: 'good' };
}

function hostedOutcome({ cluster, traffic }: DecidingRun): readonly Outcome[] {
  const { answeredOperations, invokedOperations, hadFaults } = traffic;
  const requests = `${formatThousands(answeredOperations)} of ${formatThousands(invokedOperations)} requests done`;
  return [
    { text: cluster.preset?.configuration.guests?.workload ?? '', tone: 'plain' },
    { text: requests, tone: 'plain' },
    ...(hadFaults ? [] : [{ text: 'no faults or delays so far', tone: 'warn' } as const]),
  ];
}

function courseOutcome(run: ShownRun): readonly Outcome[] {
  const { orderedLineCount = 0, submittedCount = 0, unsubmittedCount = 0 } = run.cluster.learnedValues ?? {};
  const learned = `${formatThousands(orderedLineCount)} of ${formatThousands(submittedCount + unsubmittedCount)}`;
  return [{ text: `${learned} values learned`, tone: 'plain' }, courseChecksOutcome(run)];
}

// The functions below detect the risk of a split brain in an atomic broadcast. An acceptor that loses its disk also
// loses the configuration. A quorum of these acceptors could start a second broadcast and decide other values.

/**
 * Returns how many more acceptors can safely lose their disks. A quorum of acceptors with empty disks could start a
 * second, independent broadcast. Returns null if the number is unknown, or if the run is not an atomic broadcast.
 */
export function tolerableAcceptorFailures(cluster: ClusterView): number | null {
  const unconfigured = acceptorsWithoutConfiguration(cluster);
  return unconfigured === null ? null : Math.max(0, phase1QuorumSize(cluster) - 1 - unconfigured.size);
}

/**
 * Whether wiping this acceptor's disk risks a split brain. A wiped acceptor forgets the membership configuration. If a
 * quorum of acceptors has no configuration, that quorum could start a second, independent broadcast.
 */
export function couldStartSecondBroadcast(cluster: ClusterView, node: NodeId): boolean {
  const unconfigured = acceptorsWithoutConfiguration(cluster);
  return unconfigured !== null && unconfigured.add(node).size >= phase1QuorumSize(cluster);
}

const phase1QuorumSize = ({ logView }: ClusterView): number => logView?.settings.quorums.phase1 ?? 1;

/**
 * Returns the acceptors that lack the current membership configuration, or null if that is unknown. Checks every
 * possible acceptor, including those that were never started.
 */
function acceptorsWithoutConfiguration({ logView, nodes, preset }: ClusterView): Set<NodeId> | null {
  const multicast = preset?.configuration.multicast;
  const configuration = logView === null ? null : currentConfiguration(logView);
  if (multicast === undefined || configuration === null) return null;
  const unconfigured = new Set<NodeId>();
  for (let id = 1; id <= multicast.acceptorsMax; id++) {
    const node = nodeInGroup('acceptors', id);
    const view = nodes.get(node);
    if (view?.processState === 'unheard') return null;
    const seat = configuration.members.find((member) => member.node === node);
    const hasDisk = view !== undefined && (preset?.storage === 'disk' || isAlive(view));
    const holdsConfiguration =
      view?.replica?.configurationNumber === configuration.number && view.replica.diskId === seat?.disk;
    if (!hasDisk || !holdsConfiguration) unconfigured.add(node);
  }
  return unconfigured;
}
