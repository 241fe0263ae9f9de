/** The playground as a picture: its friends are cards, and its messages wait halfway along their paths. */
import { arePartitioned } from '../../faults/rules.js';
import type { Ballot, NodeId } from '../../paxos/ballot.js';
import type { Role } from '../../paxos/layout.js';
import type { PlayMessage, PlayNode, PlayState } from '../../schema/playground.js';
import { type CardContent, decreeLabel, inEdge, nothing, phaseStandings, sideOf, textRow } from './cards.js';
import {
  type Card,
  type CardGroup,
  type CardRow,
  decisionSpan,
  type Picture,
  type Span,
  span,
  valueSpan,
} from './model.js';
import { faultMarksOf, type Network, type ShownMessage } from './network.js';
import { acceptorCard, proposalRow, proposerCard } from './paxos-cards.js';
import { conflictMark } from './values.js';

/** The keys of the network's messages are those of `PlayState.messages`, and a card's node is `PlayNode.node`. */
export type PlayScene = {
  readonly picture: Picture;
  readonly network: Network;
  /** The messages that travel at this moment of a move. */
  readonly movingKeys: readonly string[];
};

/** A move that is being shown: the state before it, and how much of `playMoveMs` has passed, from 0 to 1. */
export type PlayMove = { readonly before: PlayState; readonly progress: number };

export const playMoveMs = 600;

const halfway = 0.5;

/** In the first half of a move, the delivered messages finish their way. In the second, the answers set out. */
export function playSceneOf(state: PlayState, move: PlayMove | null = null): PlayScene {
  const arriving = move === null ? [] : deliveredBy(move, state);
  if (move !== null && move.progress < halfway && arriving.length > 0) {
    const { before, progress } = move;
    const messages = before.messages.map((each) =>
      shownMessage(each, before, arriving.includes(each) ? halfway + progress : halfway),
    );
    return sceneOf(before, messages, arriving);
  }
  const leaving = move === null ? halfway : arriving.length > 0 ? move.progress - halfway : move.progress * halfway;
  const waited = new Set(move?.before.messages.map(({ key }) => key));
  const sent = move === null ? [] : state.messages.filter(({ key }) => !waited.has(key));
  const messages = [
    ...state.messages.map((each) => shownMessage(each, state, waited.has(each.key) ? halfway : leaving)),
    ...state.lostMessages.map((each) => ({ ...shownMessage(each, state, halfway), state: 'lost' as const })),
  ];
  return sceneOf(state, messages, sent);
}

function deliveredBy({ before }: PlayMove, { messages, lostMessages }: PlayState): readonly PlayMessage[] {
  const others = new Set([...messages, ...lostMessages].map(({ key }) => key));
  return before.messages.filter(({ key }) => !others.has(key));
}

/** Such as "Amy to Ben: prepare 1.Amy". */
export const playMessageText = ({ from, to, description, isHeld }: PlayMessage): string =>
  `${from} to ${to}: ${description}${isHeld ? ', held' : ''}`;

function shownMessage(
  { key, message, isHeld = false, ...ends }: PlayState['lostMessages'][number] & { readonly isHeld?: boolean },
  { friends, faults }: PlayState,
  progress: number,
): ShownMessage {
  const [from, to] = [ends.from, ends.to].map((name) => friends.find((friend) => friend.name === name)?.node);
  if (from === undefined || to === undefined) throw new Error(`${ends.from} or ${ends.to} is not in the playground`);
  const stopsAtWall = !isHeld && arePartitioned(faults.groups, from, to);
  return { key, from, to, message, state: isHeld ? 'held' : 'flying', progress, copies: 1, stopsAtWall };
}

function sceneOf(state: PlayState, messages: readonly ShownMessage[], moving: readonly PlayMessage[]): PlayScene {
  const { friends, quorumSize, acceptorCount, chosenValues, faults } = state;
  const nameOf = (node: NodeId): string => friends.find((friend) => friend.node === node)?.name ?? `n${node}`;
  const ballotText = ({ round, node }: Ballot): string => `${round}.${nameOf(node)}`;
  const voters = friends.filter(({ isAcceptor }) => isAcceptor).map(({ node }) => node);
  const picture: Picture = {
    groups: groupsOf(state),
    log: null,
    otherDecisions: chosenValues.map(({ value }) => decided(value)),
    captions: [[]],
    cornerText: `quorum ${quorumSize} of ${acceptorCount}`,
    quorums: { voters, phase1: state.promiseQuorumSize, phase2: quorumSize },
    labelOf: (message) => decreeLabel(message, ballotText),
  };
  const network = { messages, ...faultMarksOf(faults.rules, nameOf), rateOf: () => 0 };
  return { picture, network, movingKeys: moving.map(({ key }) => key) };
}

const decided = (value: string): Span => decisionSpan(value, 'the decree');

/** Holds "voted Oppenheimer", and leaves a name and a message's type room on the wires of 80 columns. */
const textWidth = 18;

const shapes: readonly (readonly [Role, Omit<CardGroup, 'cards' | 'briefWidth'>])[] = [
  ['client', { title: 'CLIENTS', bodyRows: 0, textWidth: 11, column: 'left', isMinor: true }],
  ['proposer', { title: 'PROPOSERS', bodyRows: 3, textWidth, column: 'left', isMinor: false }],
  ['acceptor', { title: 'ACCEPTORS', bodyRows: 2, textWidth, column: 'right', isMinor: false }],
  ['learner', { title: 'LEARNERS', bodyRows: 2, textWidth: 11, column: 'right', isMinor: true }],
];

/** Friends have several roles each, and are one group. A scenario's nodes stand by role, as in a run. */
function groupsOf(state: PlayState): readonly CardGroup[] {
  const cardsOf = (nodes: readonly PlayNode[]): readonly Card[] => nodes.map((node) => friendCard(node, state));
  const { friends } = state;
  if (friends.some(({ roles }) => roles.length > 1))
    return [
      { title: '', cards: cardsOf(friends), bodyRows: 5, textWidth, briefWidth: 5, column: 'right', isMinor: false },
    ];
  return shapes
    .map(([role, shape]) => ({
      ...shape,
      briefWidth: 5,
      cards: cardsOf(friends.filter(({ roles }) => roles[0] === role)),
    }))
    .filter(({ cards }) => cards.length > 0);
}

function friendCard(friend: PlayNode, state: PlayState): Card {
  const { node, name, processState } = friend;
  return {
    ...contentOf(friend, state),
    node,
    name,
    presence: processState === 'gone' ? 'dead' : processState,
    hasLostVote: friend.mustAbstain,
    trouble: troubleOf(friend),
    standing: standingOf(friend),
    isLeader: false,
    side: sideOf(node, state.faults.groups),
  };
}

function contentOf(friend: PlayNode, state: PlayState): CardContent {
  const { roles, promisedBallot, vote, decidedProposal, isAcceptor, requestedValue, ballotProgress } = friend;
  const acceptor = acceptorCard(
    promisedBallot,
    vote && { value: votedValue(vote.value, state), ballot: vote.ballot },
    state.friends.flatMap((each) => each.vote?.ballot ?? []),
  );
  if (roles.join() === 'acceptor') return acceptor;
  const { ballot = '', value: proposed = '' } = ballotProgress ?? {};
  const proposal = proposalRow(requestedValue, proposed === '' ? null : votedValue(proposed, state));
  const counted = meterRowOf(friend, state) ?? undefined;
  // One who knows the decision needs no more answers.
  const meter = decidedProposal !== '' && counted?.type === 'meter' ? { ...counted, needed: 0 } : counted;
  const decision = decidedProposal === '' ? null : decided(decidedProposal);
  if (roles.join() === 'proposer') {
    const meters = meter === undefined ? [] : [meter];
    return proposerCard({ ballot, proposal, meters, awaited: meter, decided: decision, timer: null });
  }
  // A friend's promise and vote keep the body of a short card, and the rest takes turns in its lower edge.
  const knows: CardRow | undefined = decision === null ? undefined : { ...textRow('knows', decision), rank: 1 };
  const others = [proposal, meter, knows].flatMap((row) => (row == null ? [] : [inEdge('lower', row)]));
  const [promised = textRow(''), voted = promised] = acceptor.rows.map(({ edge, ...row }) => row);
  return {
    tag: ballot,
    rows: [...(isAcceptor ? [promised, voted] : []), ...others],
    summary: isAcceptor ? (vote === null ? promised : voted) : (knows ?? proposal ?? meter ?? textRow('')),
    ...(decision === null ? {} : { lines: ['knows ', '✓ '].map((label) => [span(label, 'dim'), decision]) }),
    brief: decision ?? (isAcceptor ? acceptor.brief : nothing),
  };
}

/** Two values that are both chosen are red, even before any node knows of either. */
const votedValue = (value: string, { chosenValues }: PlayState): readonly Span[] =>
  chosenValues.length > 1 && chosenValues.some((each) => each.value === value)
    ? [valueSpan(value, 'bad'), conflictMark]
    : [valueSpan(value, 'voted')];

/** The promises that a proposer has received in phase 1; else the votes that it, or a learner, has received. */
function meterRowOf({ ballotProgress, receivedVotes, roles }: PlayNode, state: PlayState): CardRow | null {
  const answersOf = (names: readonly string[]): readonly boolean[] =>
    state.friends.filter(({ isAcceptor }) => isAcceptor).map(({ name }) => names.includes(name));
  if (ballotProgress?.phase === 'preparing') {
    const answers = answersOf(ballotProgress.promisedBy);
    return { type: 'meter', label: 'promises', rank: 3, answers, needed: state.promiseQuorumSize, look: 'accent' };
  }
  const isAsking = ballotProgress?.phase === 'accepting';
  if (!isAsking && receivedVotes.length === 0 && roles.join() !== 'learner') return null;
  const answers = answersOf(isAsking ? ballotProgress.acceptedBy : receivedVotes);
  return { type: 'meter', label: 'votes', rank: 3, answers, needed: state.quorumSize, look: 'voted' };
}

function troubleOf({ processState, mustAbstain }: PlayNode): Span | null {
  if (processState !== 'up') return processState === 'gone' ? span('down', 'bad') : span('paused', 'warn');
  return mustAbstain ? span('disk lost', 'warn') : null;
}

function standingOf({ roles, ballotProgress, isAcceptor, isProposer }: PlayNode): Span | null {
  const role = roles.length === 1 || isAcceptor === isProposer ? null : isAcceptor ? 'acceptor' : 'proposer';
  return phaseStandings[ballotProgress?.phase ?? ''] ?? (role === null ? null : span(role, 'dim'));
}
