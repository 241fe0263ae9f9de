/** The marks of the picture, as the tour explains them: each in one row, when it first appears. */
import type { PlayNode } from '../../schema/playground.js';
import { currentWaits } from '../../views/cluster/waits.js';
import { isAlive } from '../../views/trace/node-view.js';
import { type Span, span } from '../picture/model.js';
import { nodesOf, type RunFacts } from './facts.js';

/** Without `isInSight`, the mark is there from the start of its step. */
export type TourMark = { readonly sample: Span; readonly meaning: string; isInSight?(facts: RunFacts): boolean };

const hasFriend =
  (isMeant: (friend: PlayNode) => boolean) =>
  ({ playState }: RunFacts): boolean =>
    playState?.friends.some(isMeant) === true;

const hasDeadNode = (facts: RunFacts): boolean => nodesOf(facts).some((node) => node.processState === 'killed');

export const marks = {
  card: { sample: span('┏ Amy ━┓┄┄┄'), meaning: 'a friend, and her wire. The thick frame is the selected one.' },
  message: {
    sample: span('●── Amy prepare ▶', 'accent'),
    meaning: 'a message: it left at ●, and waits before its receiver',
  },
  promised: {
    sample: span('promised 1.Amy'),
    meaning: 'on a card: the highest ballot that the friend has promised',
    isInSight: hasFriend(({ promisedBallot }) => promisedBallot !== ''),
  },
  meter: {
    sample: span('promises ● ○ ○', 'accent'),
    meaning: 'one dot for each friend; a full one has reached Amy',
    isInSight: hasFriend(({ ballotProgress }) => (ballotProgress?.promisedBy.length ?? 0) > 0),
  },
  selected: {
    sample: span(' Amy accept ▶', 'accentChip'),
    meaning: 'the selected message. The › under the picture has all of it.',
  },
  voted: {
    sample: span('voted', 'voted'),
    meaning: 'a vote is violet, since it may still lose. What is chosen is green.',
    isInSight: hasFriend(({ vote }) => vote !== null),
  },
  votes: {
    sample: span('votes ● ○ ○', 'voted'),
    meaning: 'the votes that have reached this friend',
    isInSight: hasFriend(({ receivedVotes }) => receivedVotes.length > 0),
  },
  wants: {
    sample: span('wants'),
    meaning: 'the film that a proposer would like; after → is what it must propose',
    isInSight: hasFriend(({ requestedValue, name }) => name === 'Cal' && requestedValue !== null),
  },
  report: {
    sample: span('(accepted …)'),
    meaning: 'under the picture: the earlier vote that a promise reports',
    isInSight: ({ playState }) =>
      playState?.messages.some(({ message }) => message.type === 'promise' && message.accepted !== null) === true,
  },
  drop: { sample: span('x', 'key'), meaning: "drops the selected message, such as Cal's to himself" },
  lost: {
    sample: span('─ Cal promise ✕', 'bad'),
    meaning: 'a lost message: its line ends before the card',
    isInSight: ({ playState }) => (playState?.lostMessages.length ?? 0) > 0,
  },
  down: {
    sample: span('╭ Amy ─ down ╮', 'bad'),
    meaning: 'a crashed friend. The grey rows are what her disk holds.',
    isInSight: hasFriend(({ processState }) => processState === 'gone'),
  },
  select: {
    sample: span('Up Down', 'key'),
    meaning: 'select each friend, and then the messages that this friend sent',
  },
  roles: { sample: span('c5 p0 a1 l4'), meaning: 'one role each: clients wish, p0 proposes, a1 votes, l4 learns' },
  paused: {
    sample: span(' PAUSED ', 'warnChip'),
    meaning: 'messages wait, as before. Each node has one role; a1 to a3 vote.',
    isInSight: ({ cluster }) => cluster.isPaused,
  },
  killed: {
    sample: span('─ p0 prepare ✕', 'bad'),
    meaning: 'a message to a killed node is lost',
    isInSight: hasDeadNode,
  },
  timer: {
    sample: span('━━━──', 'warn'),
    meaning: 'a timer: if no answer comes before it runs out, the node asks again',
    isInSight: (facts) =>
      !facts.cluster.isPaused &&
      hasDeadNode(facts) &&
      nodesOf(facts).some((node) => isAlive(node) && currentWaits(node, facts).length > 0),
  },
  slots: {
    sample: span('(put A)', 'voted'),
    meaning: 'a slot of a log: in brackets if voted for, green if decided',
  },
  lossy: { sample: span('┊', 'warn'), meaning: 'an amber network loses messages: here, 10% of them' },
} satisfies { readonly [name: string]: TourMark };
