/** The playground as a picture: its friends are cards, and its messages wait halfway along their paths. */
import { arePartitioned } from '../../faults/rules.js';
import type { Ballot, NodeId } from '../../paxos/ballot.js';
import type { Role } from '../../paxos/layout.js';
import type { PlayMessage, PlayNode, PlayState } from '../../schema/playground.js';
import { widthOf } from '../terminal/width.js';
import { decreeLabel, minor, nothing, phaseStandings, sideOf, textRow } from './cards.js';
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
  ['acceptor', { title: 'ACCEPTORS', bodyRows: 3, textWidth, column: 'right', isMinor: false }],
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
  const { node, name, processState, promisedBallot, vote, decidedProposal, isAcceptor } = friend;
  const promised = textRow('promised', span(promisedBallot));
  // Where room is short, a vote's ballot is left out if the row above has it. Otherwise the value is cut.
  const voted =
    vote === null
      ? textRow('voted')
      : textRow('voted', ...votedValue(vote.value, state), span(' '), {
          ...span(vote.ballot),
          isValue: vote.ballot !== promisedBallot,
        });
  const knowsRow = decidedProposal === '' ? null : textRow('knows', decided(decidedProposal));
  const [wish, meter, knows] = [wishRow(friend, state), meterRowOf(friend, state), knowsRow].map(
    (row) => row && minor(row),
  );
  const others = [wish, meter, knows].filter((row) => row != null);
  const edgeRow = others.at(-1);
  const promise = promisedBallot === '' ? nothing : span(promisedBallot, 'accent');
  return {
    node,
    name,
    presence: processState === 'gone' ? 'dead' : processState,
    trouble: troubleOf(friend),
    standing: standingOf(friend),
    isLeader: false,
    side: sideOf(node, state.faults.groups),
    rows: [...(isAcceptor ? [promised, voted] : []), ...others],
    ...(edgeRow === undefined ? {} : { edgeRow }),
    summary: knows ?? (isAcceptor ? (vote === null ? promised : voted) : (meter ?? wish ?? textRow(''))),
    brief: knows != null ? decided(decidedProposal) : vote === null ? promise : valueSpan(`(${vote.value})`, 'voted'),
  };
}

/** Two values that are both chosen are red, even before any node knows of either. */
const votedValue = (value: string, { chosenValues }: PlayState): readonly Span[] =>
  chosenValues.length > 1 && chosenValues.some((each) => each.value === value)
    ? [span('!', 'bad'), valueSpan(value, 'bad')]
    : [valueSpan(value, 'voted')];

function wishRow({ ballotProgress, requestedValue }: PlayNode, state: PlayState): CardRow | null {
  if (ballotProgress !== null && ballotProgress.value !== '')
    return textRow('value', ...votedValue(ballotProgress.value, state));
  return requestedValue === null ? null : textRow('wants', valueSpan(requestedValue));
}

/** The promises that a proposer has received in phase 1; else the votes that it, or a learner, has received. */
function meterRowOf({ ballotProgress, receivedVotes, roles }: PlayNode, state: PlayState): CardRow | null {
  const answersOf = (names: readonly string[]): readonly boolean[] =>
    state.friends.filter(({ isAcceptor }) => isAcceptor).map(({ name }) => names.includes(name));
  if (ballotProgress?.phase === 'preparing') {
    const answers = answersOf(ballotProgress.promisedBy);
    return { type: 'meter', label: 'promises', answers, needed: state.promiseQuorumSize, look: 'accent' };
  }
  const isAsking = ballotProgress?.phase === 'accepting';
  if (!isAsking && receivedVotes.length === 0 && roles.join() !== 'learner') return null;
  const answers = answersOf(isAsking ? ballotProgress.acceptedBy : receivedVotes);
  return { type: 'meter', label: 'votes', answers, needed: state.quorumSize, look: 'voted' };
}

function troubleOf({ processState, mustAbstain }: PlayNode): Span | null {
  if (processState !== 'up') return processState === 'gone' ? span('down', 'bad') : span('paused', 'warn');
  return mustAbstain ? span('disk lost', 'warn') : null;
}

function standingOf({ name, roles, ballotProgress, isAcceptor, isProposer }: PlayNode): Span | null {
  const standing = phaseStandings[ballotProgress?.phase ?? ''];
  if (ballotProgress === null || standing === undefined)
    return roles.length === 1 || isAcceptor === isProposer ? null : span(isAcceptor ? 'acceptor' : 'proposer', 'dim');
  const text = `${ballotProgress.ballot} ${standing.text}`;
  return widthOf(`${name}  ${text}`) <= textWidth ? span(text, standing.look) : standing;
}
