/** What the things to try of all protocols share: the steps that repair a cluster, and the wording of a line. */
import { asSentence } from '../../faults/grammar/fault-command.js';
import { singleDecreeQuorums } from '../../paxos/configuration.js';
import type { Role } from '../../paxos/layout.js';
import { nodeOfMemberId } from '../../paxos/members.js';
import type { Message } from '../../paxos/message.js';
import { endFaults, type FirstStep, type TryStart, tryTextWidthMax, typedKeyOf } from '../../tui/state/tries.js';
import { truncate, widthOf } from '../../tui/terminal/width.js';
import { type DiskLoss, diskLossOf, repairCommand } from '../../views/cluster/disk-loss.js';
import { heavyLossRatio, meanLossRatio } from '../../views/cluster/links.js';
import {
  type ClusterView,
  currentConfiguration,
  isAlive,
  membershipStatusOf,
  type NodeView,
  pendingConfigurations,
} from '../../views/trace/node-view.js';
import { formatList } from '../../views/words/words.js';

/** How many nodes of a role must run, where a line needs more or fewer than a decision does. */
export type Wanted = { readonly [role in Role]?: number };

/** Who has voted for the typed request, not counting a leader, and to whom else its accepts are on their way. */
type Accepts = {
  readonly voters: readonly NodeView[];
  readonly receivers: readonly NodeView[];
  readonly sender: NodeView | undefined;
};

/** The nodes of a role. A replica counts only while it is a member. */
export function nodesOf(
  role: Role,
  now: Pick<ClusterView, 'nodes'> & Partial<Pick<ClusterView, 'logView'>>,
): readonly NodeView[] {
  const log = role === 'replica' ? (now.logView ?? null) : null;
  return [...now.nodes.values()].filter(
    ({ node, roles }) => roles[0] === role && (log === null || membershipStatusOf(node, null, log) === 'member'),
  );
}

export const runningOf = (role: Role, now: ClusterView): readonly NodeView[] => nodesOf(role, now).filter(isAlive);

/** The newest death comes last. That node is most likely still selected. */
export function deadOf(role: Role, now: ClusterView, { dead }: TryStart): readonly NodeView[] {
  const rankOf = ({ node }: NodeView): number => (dead.includes(node) ? dead.indexOf(node) : dead.length);
  return nodesOf(role, now)
    .filter((node) => !isAlive(node))
    .sort((one, other) => rankOf(one) - rankOf(other));
}

/** The nodes that run again since the line came up. */
export const restartedOf = (role: Role, now: ClusterView, start: TryStart): readonly NodeView[] =>
  runningOf(role, now).filter(({ node, incarnation }) => incarnation > (start.nodes.get(node)?.incarnation || 1));

export const hasTyped = (now: ClusterView, start: TryStart): boolean => typedKeyOf(now) !== start.typed;

export function quorumOf({ preset, logView }: ClusterView): number {
  if (preset === null) return 0;
  const planned = preset.configuration.log?.quorums ?? singleDecreeQuorums(preset.configuration);
  const { phase1, phase2 } = (logView && currentConfiguration(logView))?.quorums ?? planned;
  return Math.max(phase1, phase2);
}

// The steps that repair a cluster.

/** The dead nodes that must run again, so that the cluster decides. */
export function lackingNodes(now: ClusterView, start: TryStart, wanted: Wanted = {}): readonly NodeView[] {
  const counts = { client: 1, learner: 1, proposer: 1, acceptor: quorumOf(now), replica: quorumOf(now), ...wanted };
  // A new log begins only once all its members have met.
  const awaited = [...now.nodes.values()].flatMap(({ replica }) => replica?.nodesBlockingStart ?? []);
  return (Object.keys(counts) as Role[]).flatMap((role) => {
    const lack = (counts[role] ?? 0) - runningOf(role, now).length;
    return deadOf(role, now, start)
      .toReversed()
      .filter(({ node }, index) => index < lack || awaited.includes(node));
  });
}

/** A key acts on the selected node, which may be another one. */
const keyStep =
  (verb: string, key: string) =>
  (node: NodeView | undefined): FirstStep =>
    node === undefined ? null : `${verb} ${node.label} (${key}), after selecting it`;

export const restartOf = keyStep('restart', 'r');
export const killOf = keyStep('kill', 'X');
const resumeOf = keyStep('resume', 'z');

/** In the order of selection, a waiting message follows its sender. */
const wayToAccept = (now: ClusterView): string => `Down from ${acceptsOf(now).sender?.label}`;

const acceptStep =
  (verb: string, key: string) =>
  (receiver: NodeView | undefined, now: ClusterView): FirstStep =>
    receiver === undefined ? null : `${verb} the accept for ${receiver.label} (${wayToAccept(now)} to it, ${key})`;

export const dropOf = acceptStep('drop', 'Backspace');
const deliveryOf = acceptStep('deliver', 'Enter');

/** The next step to a cluster that can decide. Light loss and slow disks only delay it. */
export function stepToUse(now: ClusterView, start: TryStart, wanted: Wanted = {}): FirstStep {
  const nodes = [...now.nodes.values()];
  const loss = diskLossOf(now);
  if (loss !== null && loss.outlook !== 'repairable') return `start again (S): ${diskLossText(loss)}`;
  const { rules = [], groups = [] } = now.faultSettings ?? {};
  const isCut = groups.length > 0 || rules.some((rule) => meanLossRatio(rule) >= heavyLossRatio || rule.isHeld);
  const isImpaired = nodes.some(({ nodeFaults }) => Object.keys(nodeFaults).some((name) => name !== 'slow-disk'));
  if (isCut || isImpaired) return endFaults;
  const paused = nodes.find(({ processState }) => processState === 'paused');
  return resumeOf(paused) ?? restartOf(lackingNodes(now, start, wanted)[0]) ?? stepToMembers(now, loss?.nodes[0]);
}

function diskLossText({ nodes, outlook }: DiskLoss): string {
  if (outlook === 'no-cluster') return 'no cluster can form';
  return outlook === 'too-few' ? 'too few disks are left' : `${nodes[0].label} lost its disk`;
}

/** Lets a membership change finish, repairs a wiped replica, and undoes a removal or an enlarged quorum. */
function stepToMembers(now: ClusterView, wiped: NodeView | undefined): FirstStep {
  const members = nodesOf('replica', now);
  if (now.logView === null || members.length === 0) return null;
  const nodes = [...now.nodes.values()];
  const { members: planned, quorums } = now.logView.settings;
  const isChanging =
    now.requests.typedWaiting.some(({ text }) => text.startsWith('members ')) ||
    pendingConfigurations(now.logView).length > 0;
  const removed = nodes.find((node) => planned.includes(node.node) && !members.includes(node));
  const isHarder = members.length === planned.length && quorumOf(now) > Math.max(quorums.phase1, quorums.phase2);
  if (!isChanging && wiped === undefined && removed === undefined && !isHarder) return null;
  // A change needs its client, and may need every replica.
  const dead = nodes.find((node) => !isAlive(node));
  if (dead !== undefined) return restartOf(dead);
  if (isChanging || now.isPaused) return stepToAwait('the answer', now);
  if (wiped !== undefined) return `type ":${repairCommand(wiped)}": ${wiped.label} lost its disk`;
  const change = removed === undefined ? `quorums ${quorums.phase1}+${quorums.phase2}` : `add ${removed.label}`;
  return `type ":members ${change}"`;
}

const goOn = 'go on (Z)';

/** Like `stepToUse`, for a line whose result takes time. */
export const stepToRun = (now: ClusterView, start: TryStart, wanted: Wanted = {}): FirstStep =>
  stepToUse(now, start, wanted) ?? (now.isPaused ? goOn : null);

/** Like `stepToUse`, for an experiment with accepts. The user cannot deliver one that the network has lost. */
export const stepToExperiment = (now: ClusterView, start: TryStart, wanted: Wanted = {}): FirstStep =>
  (now.faultSettings?.rules.length ?? 0) > 0 ? endFaults : stepToUse(now, start, wanted);

export const stepToAwait = (what: string, { isPaused }: ClusterView): string => (isPaused ? goOn : `wait for ${what}`);

// The accepts of a paused experiment.

/** The replica that leads, or has led last. */
export const lastLeaderOf = ({ logView, nodes }: ClusterView): NodeView | undefined =>
  logView?.ballot == null ? undefined : nodes.get(nodeOfMemberId(logView.ballot.node));

export function acceptsOf(now: ClusterView): Accepts {
  const slot = now.typedCommand?.slot ?? Infinity;
  const isOurs = (message: Message): boolean =>
    message.type === 'accept'
      ? message.decree === now.decree
      : message.type === 'slot-accept' && message.first <= slot && slot < message.first + message.values.length;
  const hasVoted = ({ acceptedProposal, replica }: NodeView): boolean =>
    replica === null ? acceptedProposal !== null : (replica.lastAcceptedSlot ?? -1) >= slot;
  const flights = [...(now.activity?.flights() ?? [])].filter(({ copies, message }) => copies > 0 && isOurs(message));
  const others = [...now.nodes.values()].filter((node) => node !== lastLeaderOf(now));
  return {
    voters: others.filter(hasVoted),
    receivers: others.filter((node) => !hasVoted(node) && flights.some(({ to }) => to === node.node)),
    sender: flights[0] && now.nodes.get(flights[0].key.from),
  };
}

export const hasVotes = (now: ClusterView): boolean => acceptsOf(now).voters.length > 0;

/** Suggests the last acceptor. A later line kills the first, which is the nearest to the proposers on the screen. */
export function stepToDeliver(now: ClusterView): FirstStep {
  const { voters, receivers } = acceptsOf(now);
  return voters.length > 0 ? null : deliveryOf(receivers.at(-1), now);
}

export const stepToDrop = (now: ClusterView): FirstStep => dropOf(acceptsOf(now).receivers[0], now);

/** One press of Down may select another of the sender's messages. */
export const acceptLine = (verb: string, key: string, receiver: NodeView | undefined, now: ClusterView): string =>
  lineOf([`${verb} the accept to ${receiver?.label}: ${wayToAccept(now)} until selected, ${key}`]);

export const loneVoteLine = (now: ClusterView): string => `Only ${listed(acceptsOf(now).voters)} has voted for it.`;

export function deliveryLine(now: ClusterView): string {
  const { voters, receivers } = acceptsOf(now);
  if (voters.length > 0) return `The accept for ${listed(voters)} is delivered.`;
  return acceptLine('deliver', 'Enter', receivers.at(-1), now);
}

/** After a delivery, the next accept is selected already. */
export function otherDropsOf(now: ClusterView): string | false {
  const { receivers } = acceptsOf(now);
  if (receivers.length > 1) return `drop the accepts for ${listed(receivers)} (Backspace, twice)`;
  return receivers.length > 0 && `drop the accept for ${listed(receivers)} (Backspace)`;
}

// The wording of a line.

export const listed = (nodes: readonly NodeView[]): string => formatList(nodes.map(({ label }) => label).sort());

/** Joins the deeds that are left to do; those that are done are `false` or null. The "and" yields to the width. */
export function lineOf(deeds: readonly (string | false | null)[], result?: string): string {
  const left = deeds.filter((deed) => typeof deed === 'string');
  const joinedBy = (and: string): string => {
    const asked = left.length < 2 ? (left[0] ?? 'watch') : `${left.slice(0, -1).join(', ')}, ${and}${left.at(-1)}`;
    return asSentence(result === undefined ? asked : `${asked}: ${result}`);
  };
  return widthOf(joinedBy('and ')) <= tryTextWidthMax ? joinedBy('and ') : joinedBy('');
}

/** Returns a line that names a value of the user's, which is cut to the room that is left. */
export function lineNaming(value: string, lineWith: (named: string) => string): string {
  const whole = truncate(value, tryTextWidthMax);
  const surplus = widthOf(lineWith(whole)) - tryTextWidthMax;
  return lineWith(surplus > 0 ? truncate(whole, widthOf(whole) - surplus) : whole);
}

/** Asks for a proposal while nodes are dead. If none is, it suggests a victim. */
export function proposalWithout(
  { dead, victim, isWaiting }: { dead: readonly NodeView[]; victim: string | undefined; isWaiting: boolean },
  result: string,
  proposal = 'propose (p)',
): string {
  if (dead.length === 0) return lineOf([`select ${victim}`, 'kill it (X)', proposal], result);
  return lineOf([!isWaiting && `with ${listed(dead)} dead, ${proposal}`], result);
}

export const restartLine = (node: NodeView | undefined, result: string): string =>
  lineOf(node === undefined ? [] : [`select ${node.label}`, 'restart it (r)'], result);

/** The line with which a paused experiment begins. `proposal` is false once the user has proposed. */
export const pausedLine = ({ isPaused }: ClusterView, proposal: string | false, goal: string): string =>
  lineOf([!isPaused && 'pause (Z)', proposal, `step (Right) ${goal}`]);

/** The next deed of `pausedLine`, for a later line that has lost what this one had set up. */
export const pausedStep = ({ isPaused }: ClusterView, proposal: string | false): string =>
  isPaused ? proposal || 'step (Right)' : 'pause (Z)';
