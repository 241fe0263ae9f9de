/** Puts an obstacle into words. */
import { getOrAdd } from '../../collections/update.js';
import { faultsSentence, shortFaultsSentence } from '../../views/sentences/process-sentences.js';
import { shortOperation, withoutDiskIds } from '../../views/words/log-words.js';
import {
  formatList,
  formatQuantity,
  memberChangeBlockedText,
  memberChangeIncompleteText,
} from '../../views/words/words.js';
import { waitText } from '../progress/progress-text.js';
import type { Barrier, CutOff, Obstacle, Reach, Unavailability, UnavailableNode } from '../verdict/obstacle.js';

type ObstacleOf<Kind extends Obstacle['kind']> = Extract<Obstacle, { kind: Kind }>;

/** Returns a sentence without a full stop. */
export const obstacleText = (obstacle: Obstacle): string =>
  (textByKind[obstacle.kind] as (obstacle: Obstacle) => string)(obstacle);

/** What keeps a chosen value from being learned; any other obstacle is its own cause. */
export const obstacleCause = (obstacle: Obstacle): Obstacle =>
  obstacle.kind === 'chosen-unlearned' ? obstacle.cause : obstacle;

/** The gist of `obstacleText`, for a row that already says what is chosen. */
export function shortObstacleText(obstacle: Obstacle): string {
  const quorumLoss = quorumLossText(obstacle);
  if (quorumLoss !== null) return `no quorum: ${quorumLoss}`;
  if (obstacle.kind === 'decision-undelivered' || (obstacle.kind === 'no-learner' && obstacle.chosen !== null))
    return `not all can learn it: ${unavailableText(obstacle.unavailable)}`;
  // Only the dashboard shows the short text, and only it has keys.
  if (obstacle.kind === 'no-value' && obstacle.unavailable.length === 0)
    return `${obstacleText(obstacle)}: press p to propose one`;
  if (obstacle.kind === 'network-faults')
    return shortFaultsSentence(obstacle.faults, (node) => obstacle.labels[node] ?? `n${node}`, 'full');
  if (obstacle.kind === 'change-delayed') {
    const { silent, cutOff } = obstacle;
    const who = `${formatList(silent)} ${silent.length === 1 ? 'is' : 'are'} silent`;
    return `${who}: the new members lack a quorum${leaderCutOffText(cutOff)}`;
  }
  return obstacle.kind === 'decision-lost' ? allLostText : obstacleText(obstacle);
}

/** Whether all acceptors of a broadcast run, and are still too few. No wait helps then. */
export const lacksAcceptors = (obstacle: Obstacle | null): boolean =>
  obstacle?.kind === 'too-few-broadcast-acceptors' && obstacle.unavailable.length === 0;

/** Says why no quorum can form. Returns null for other obstacles, and if a silent node may still be running. */
export function quorumLossText(obstacle: Obstacle): string | null {
  if ('able' in obstacle && lacksAcceptors(obstacle))
    return `only ${obstacle.able} of ${obstacle.total} acceptors started, ${obstacle.needed} needed`;
  if ('able' in obstacle && obstacle.unavailable.length > 0 && !isSomeSilent(obstacle.unavailable))
    return unavailableText(obstacle.unavailable);
  return 'reach' in obstacle ? `${becauseOf(obstacle.barrier)}, ${unreachedText(obstacle)}` : null;
}

/** Only a proposer needs a quorum, so acceptors that reach each other are no help. In a log, each member may propose. */
const unreachedText = ({ kind, needed, total }: Extract<Obstacle, { reach: unknown }>): string =>
  kind === 'members-separated'
    ? `nobody reaches ${needed} of ${total}`
    : `no proposer reaches ${formatQuantity(needed, 'acceptor')}`;

const allLostText = 'all messages are lost (loss 100 %)';

const textByKind: { readonly [Kind in Obstacle['kind']]: (obstacle: ObstacleOf<Kind>) => string } = {
  stall: (stall) =>
    `${waitText(stall.waiting, stall)}, and nothing has moved forward for ${Math.round(stall.forMs / 1000)} s, ` +
    'although the needed nodes ran and no fault cut them off',
  'passed-over': ({ waiting, forMs }) =>
    `a request of ${formatList(waiting)} has had no answer for ${Math.round(forMs / 1000)} s, while others were ` +
    'answered. That may be a bug, but any answer counts as progress',
  'all-lost': () => allLostText,
  held: ({ count, from, to }) =>
    count === 1
      ? `1 message is held back until you release it; it is from ${from} to ${to}`
      : `${count} messages are held back until you release them; the first is from ${from} to ${to}`,
  'network-faults': ({ faults, labels }) => faultsSentence(faults, (node) => labels[node] ?? `n${node}`),
  'lying-disk': ({ node }) => `the cluster may be stuck because ${node} lost data that its disk had reported as saved`,
  duel: ({ slot, rivals, ballots }) =>
    `${slot === null ? '' : `slot ${slot} is stuck, because `}${formatList(rivals)} keep interrupting each other ` +
    `with higher ballots (${formatQuantity(ballots, 'ballot')} so far)`,

  'too-few-acceptors': ({ unavailable, able, total, needed }) => {
    const left = able === 0 ? 'No acceptor' : `Only ${able} of ${formatQuantity(total, 'acceptor')}`;
    return `${unavailableText(unavailable)}. ${left} can vote, but a quorum needs ${needed}`;
  },
  'no-proposer': ({ unavailable }) => `no proposer can propose: ${unavailableText(unavailable)}`,
  'no-learner': ({ chosen, unavailable }) =>
    `${chosen === null ? '' : `${chosen} is chosen, but `}no learner can learn the decision: ` +
    unavailableText(unavailable),
  'proposers-separated': ({ barrier, reach, total, needed }) =>
    `${becauseOf(barrier)}, no proposer can reach a quorum (${needed} of ${formatQuantity(total, 'acceptor')}): ` +
    reachTexts(reach, 'no acceptor').join(', '),
  'learners-separated': ({ barrier, learners }) =>
    `${becauseOf(barrier)}, no learner (${formatList(learners)}) can receive a quorum of votes`,
  'clients-separated': ({ barrier, proposers }) =>
    `${becauseOf(barrier)}, only ${formatList(proposers)} can reach a quorum. But no client can reach ` +
    (proposers.length === 1 ? 'that proposer' : 'those proposers'),
  'no-winner': () => 'Paxos cannot start until a node wins the election',
  'no-client': () => 'there is no client to submit a value',
  'no-value': ({ unavailable }) =>
    `no client has a value to submit${unavailable.length === 0 ? '' : `, because ${unavailableText(unavailable)}`}`,
  'chosen-unlearned': ({ chosen, cause }) =>
    `no running node has learned the chosen value ${chosen} yet, and ${obstacleText(cause)}`,
  'decision-lost': ({ chosen }) => `some nodes cannot learn the chosen value ${chosen}, because ${allLostText}`,
  'decision-undelivered': ({ chosen, unavailable }) =>
    `some nodes cannot learn the chosen value ${chosen}, because ${unavailableText(unavailable)}`,
  'decision-separated': ({ chosen, nodes }) =>
    `${formatList(nodes)} cannot hear from any node that has learned the chosen value ${chosen}`,

  'no-replica-reports': () => 'no replica has reported to this dashboard yet',
  'members-unknown': () => 'no replica knows yet which replicas belong to the cluster',
  'no-cluster': ({ node }) =>
    `no cluster can form: ${node} lost its disk before another replica knew the members. Start a new run`,
  bootstrap: ({ node, awaited, cutOff }) =>
    `the cluster cannot start until ${node} hears from ${formatList(awaited)}` +
    (cutOff === null ? '' : `, but ${separates(cutOff.barrier)} ${node} from ${formatList(cutOff.nodes)}`),
  'too-few-members': (obstacle) => `slot ${obstacle.slot} is stuck, because ${tooFewMembersText(obstacle)}`,
  'members-separated': ({ barrier, slot, reach, total, needed }) =>
    `${becauseOf(barrier)}, no member can gather a quorum for slot ${slot}. ` +
    `A quorum needs ${needed} of the ${total} members, but ${reachTexts(reach, 'nobody').join('; ')}`,
  'leader-separated': ({ barrier, from, nodes }) =>
    `${separates(barrier)} ${formatList(nodes)} from the leader ${from}`,
  'no-leader': () => 'there is no leader yet, because no ballot has a quorum of promises',
  'change-delayed': ({ change, silent, cutOff }) =>
    `the leader ${memberChangeBlockedText(shortOperation(withoutDiskIds(change)), silent)}${leaderCutOffText(cutOff)}`,
  'change-incomplete': ({ leaving, lacking, cutOff }) =>
    `the leader ${memberChangeIncompleteText(leaving, lacking)}${leaderCutOffText(cutOff)}`,

  'no-node-reports': () => 'no node has reported to this dashboard yet (nodes that do not run paxos-tui never report)',
  'too-few-broadcast-acceptors': ({ unavailable, able, total, needed }) =>
    `${unavailable.length === 0 ? '' : `${unavailableText(unavailable)}: `}${able} of at most ` +
    `${formatQuantity(total, 'acceptor')} ${able === 1 ? 'is' : 'are'} ${availableWord(unavailable)}, ` +
    `and a quorum needs ${needed}`,
  'no-broadcast-proposer': ({ unavailable }) =>
    `no proposer is ${availableWord(unavailable)}: ${unavailableText(unavailable)}`,
  'broadcast-proposers-separated': ({ barrier, reach, needed }) =>
    `${becauseOf(barrier)}, no proposer can reach a quorum of ${needed} acceptors: ` +
    reachTexts(reach, 'no acceptor').join(', '),
  'learner-lacks-decision': ({ barrier, learner, slot }) =>
    `${becauseOf(barrier)}, ${learner} cannot learn slot ${slot}: it reaches no acceptor that knows the decision`,
  'learner-lacks-configuration': ({ barrier, learner, reaches, needed }) =>
    `${becauseOf(barrier)}, ${learner} cannot learn slot 0: it must first get the configuration from ${needed} ` +
    `acceptors, but reaches only ${formatList(reaches)}`,
};

const unavailabilityWords: { readonly [Why in Unavailability]: string } = {
  down: 'down',
  paused: 'paused',
  'cut-off': 'cut off (loss 100 %)',
  'disk-held': 'waiting for a held disk',
  'not-started': 'not started yet',
  'not-reporting': 'not reporting',
  abstains: 'unable to take part (disk lost)',
  'wrong-disk': 'unable to vote (disk lost)',
};

/** Example: "r1 and r3 are down, r4 is paused". */
function unavailableText(nodes: readonly UnavailableNode[]): string {
  const byReason = new Map<Unavailability, string[]>();
  for (const { label, why } of nodes) getOrAdd(byReason, why, () => []).push(label);
  return [...byReason]
    .map(([why, labels]) => `${formatList(labels)} ${labels.length === 1 ? 'is' : 'are'} ${unavailabilityWords[why]}`)
    .join(', ');
}

const isSomeSilent = (nodes: readonly UnavailableNode[]): boolean => nodes.some(({ why }) => why === 'not-reporting');

/** If a node does not report to the dashboard, we cannot know whether it is available. */
const availableWord = (nodes: readonly UnavailableNode[]): string => (isSomeSilent(nodes) ? 'reporting' : 'available');

const becauseOf = (barrier: Barrier): string => `because of ${barrierWords[barrier]}`;

const barrierWords: { readonly [Kind in Barrier]: string } = {
  partition: 'the partition',
  'cut-links': 'cut links',
  'partition-and-cuts': 'the partition and cut links',
};

const separates = (barrier: Barrier): string =>
  barrier === 'partition' ? 'the partition separates' : `${barrierWords[barrier]} separate`;

const reachTexts = (reach: readonly Reach[], none: string): readonly string[] =>
  reach.map(({ label, reaches }) => `${label} reaches ${reaches.length === 0 ? none : formatList(reaches)}`);

const leaderCutOffText = (cutOff: CutOff | null): string =>
  cutOff === null
    ? ''
    : `. Because of ${barrierWords[cutOff.barrier]}, ` +
      `the leader ${cutOff.from} cannot reach ${formatList(cutOff.nodes)}`;

function tooFewMembersText({ unavailable, able, total, needed, answer }: ObstacleOf<'too-few-members'>): string {
  const share = `${able} of ${formatQuantity(total, 'member')}`;
  const heard = `${share} ${able === 1 ? 'is' : 'are'} reporting`;
  if (isSomeSilent(unavailable)) return `${unavailableText(unavailable)}: ${heard}, but a quorum needs ${needed}`;
  const left = `That leaves ${share}, but a quorum needs ${formatQuantity(needed, answer)}`;
  return `${unavailableText(unavailable)}. ${left}${lostDiskAdvice(unavailable, needed - able)}`;
}

/** Says how to regain a quorum that lacks `missing` members. Returns '' if no disk is lost. */
function lostDiskAdvice(unavailable: readonly UnavailableNode[], missing: number): string {
  const whole = unavailable.filter(({ why }) => why !== 'wrong-disk').map(({ label }) => label);
  if (whole.length === unavailable.length) return '';
  if (whole.length < missing) return '. Too many disks are lost, so no quorum can ever form again. Start a new cluster';
  const who = whole.length === missing ? formatList(whole) : `${missing} of ${formatList(whole)}`;
  return `. To continue, bring back ${who}`;
}
