/**
 * The steps of the tour: tasks, challenges, and steps about the replicated log. Each step has a function that says
 * whether the step is completed.
 */
import { noOp } from '../../paxos/encoding/command.js';
import { isAlive, type NodeView } from '../../views/trace/node-view.js';
import { nodesOf, type RunFacts } from './facts.js';
import type { BugName } from '../../paxos/bugs.js';
import type { PlayState } from '../../schema/playground.js';

const friendsCommand = 'cluster friends=Amy,Ben,Cal';
const proposeSetup = [friendsCommand, 'propose Amy value=Alien'];
const promiseSetup = [
  ...proposeSetup,
  'deliver Amy->Amy prepare',
  'deliver Amy->Ben prepare',
  'deliver all promise',
  'drop all prepare',
];
const chosenValueSetup = [...promiseSetup, 'deliver Amy->Amy accept', 'deliver Amy->Ben accept', 'drop all accept'];
const unlearnedValueSetup = [...chosenValueSetup, 'drop all accepted'];

/** Commands that lead to a split vote: each of two values is accepted by one node, so no value is chosen. */
const splitVoteSetup = [
  ...[
    friendsCommand,
    'propose Amy value=Alien',
    'deliver Amy->Amy prepare',
    'deliver Amy->Cal prepare',
    'deliver all promise',
  ],
  ...['propose Ben value=Barbie', 'deliver Ben->Ben prepare', 'deliver Ben->Cal prepare', 'deliver all promise'],
  ...['deliver Amy->Amy accept', 'deliver Ben->Ben accept', 'drop all prepare', 'drop all accept', 'drop all accepted'],
];

/** Commands that lead to duelling proposers: Amy's accept and Cal's prepare are in flight to the same node. */
const duelSetup = [
  ...[
    ...proposeSetup,
    'deliver Amy->Amy prepare',
    'deliver Amy->Ben prepare',
    'deliver all promise',
    'drop all prepare',
  ],
  ...['drop Amy->Amy accept', 'drop Amy->Cal accept', 'propose Cal value=Barbie'],
];

const findFriend = ({ playState }: TourScreenState, name: string) =>
  playState?.friends.find((friend) => friend.name === name);

/** The value that the named node proposes in phase 2; empty before phase 2. */
const proposedValue = (seen: TourScreenState, name: string): string =>
  findFriend(seen, name)?.ballotProgress?.value ?? '';

const playedCommandsOf = ({ playState }: TourScreenState): readonly string[] =>
  playState?.playedCommands.map(({ command }) => command) ?? [];

const noMessagesHint = ({ playState }: TourScreenState): string | null =>
  playState?.messages.length === 0
    ? 'No message is left to deliver. Press u to undo the last move, or S to begin again.'
    : null;

const noMessagesHintForCal = (seen: TourScreenState): string | null =>
  findFriend(seen, 'Cal')?.ballotProgress === null ? null : noMessagesHint(seen);

const deadNodes = ({ facts }: TourScreenState, role: 'acceptor' | 'proposer'): readonly NodeView[] =>
  facts === null ? [] : nodesOf(facts).filter((node) => node.roles.includes(role) && !isAlive(node));

const deadProposerHint = (seen: TourScreenState): string | null =>
  deadNodes(seen, 'proposer').length > 0
    ? 'The only proposer is dead. Select it with Up or Down, and press r to restart it.'
    : null;

export const tourSteps: readonly TourStep[] = [
  {
    name: 'ballot',
    setup: { type: 'play', commands: [friendsCommand] },
    task:
      'Three friends choose a film, and you deliver every message. Amy wants to propose a film: press p, then ' +
      'Enter. Do her first messages name the film?',
    explanation:
      "Amy's first messages do not name the film. They carry only her ballot, 1.Amy. A ballot is a round number " +
      "plus the proposer's name, so two proposers never share a ballot. Each new attempt uses a higher ballot.",
    isDone: ({ playState }) => playState?.friends.some(({ ballotProgress }) => ballotProgress !== null) === true,
  },
  {
    name: 'promise',
    setup: { type: 'play', commands: proposeSetup },
    continues: true,
    task:
      'Phase 1: Amy asks for promises. Press Enter to deliver messages until she has promises from a majority (2 of ' +
      'the 3 friends). What do the friends promise?',
    explanation:
      "The friends promise to reject every ballot below 1.Amy. A promise also reports the friend's last vote, so " +
      'that Amy finds out whether a film may already be chosen. Here, nobody has voted yet.',
    isDone: (seen) => proposedValue(seen, 'Amy') !== '',
    offTrackReason: noMessagesHint,
  },
  {
    name: 'chosen',
    setup: { type: 'play', commands: promiseSetup },
    continues: true,
    task:
      'Phase 2: now Amy names her film, Alien. Deliver her accept messages one by one until the film is CHOSEN. How ' +
      'many votes are needed? Does anybody know that the film is chosen?',
    explanation:
      'A film is chosen for good once two friends (a majority) have voted for it in the same ballot. But nobody ' +
      "knows that yet, since no friend has heard of another friend's vote.",
    isDone: ({ playState }) => playState !== null && playState.chosenValues.length > 0,
    offTrackReason: noMessagesHint,
  },
  {
    name: 'learn',
    setup: { type: 'play', commands: chosenValueSetup },
    continues: true,
    task:
      'The film Alien is chosen, but nobody knows it. Deliver votes (the "accepted" messages) until a friend finds ' +
      'out. How many votes must that friend receive? Must they be from the same ballot?',
    explanation:
      'To learn the result, a friend must receive two votes (a majority) from the same ballot. Votes from ' +
      "different ballots do not add up. Even Amy's own vote is a message that you must deliver to her.",
    isDone: ({ playState }) => playState?.chosenValues.some(({ learnedBy }) => learnedBy.length > 0) === true,
    offTrackReason: noMessagesHint,
  },
  {
    name: 'adopt',
    setup: { type: 'play', commands: unlearnedValueSetup },
    task:
      'We rewind: Amy and Ben have accepted Alien, so it is chosen, but nobody knows that. Cal wants Casablanca. ' +
      'Press 1 for the Friends table, and select Cal with Down. Make him propose (p, then Enter). Deliver messages ' +
      'until he has two promises. Which film must he propose?',
    explanation:
      'Cal must propose Alien. Every majority includes a friend who accepted Alien, and that friend reports the ' +
      'vote to Cal. That is what phase 1 is for: a chosen film stays chosen.',
    isDone: (seen) => ['Ben', 'Cal'].some((name) => proposedValue(seen, name) === seen.film),
    offTrackReason: noMessagesHintForCal,
  },
  {
    name: 'highest',
    setup: { type: 'play', commands: splitVoteSetup },
    task:
      'A new game: Amy accepted Alien, and Ben accepted Barbie in a higher ballot. Neither film has a majority. ' +
      'Press 1, and select Cal with Down. Make him propose (p, then Enter). Deliver messages ' +
      'until he has the promises of Amy and Ben. Which film must he propose?',
    explanation:
      'Cal must propose Barbie, the film from the higher ballot, because it might be chosen. He can ignore Alien. ' +
      'If Alien had been chosen, Ben would have heard of it in phase 1, and proposed it.',
    isDone: (seen) =>
      proposedValue(seen, 'Cal') === 'Barbie' &&
      findFriend(seen, 'Cal')?.ballotProgress?.proposalsInPromises.length === 2,
    offTrackReason: (seen) =>
      proposedValue(seen, 'Cal') === ''
        ? noMessagesHintForCal(seen)
        : 'Cal began phase 2 too early: this task needs the promises of both Amy and Ben. Press u to go back, then ' +
          'deliver these two promises first.',
  },
  {
    name: 'without-phase-1',
    setup: {
      type: 'play',
      commands: [
        `${friendsCommand} quirk=skips-prepare`,
        ...['propose Amy value=Alien', 'deliver Amy->Amy accept', 'deliver Amy->Ben accept', 'drop all'],
      ],
    },
    task:
      'Here the friends break a rule: they skip phase 1, so nobody asks for promises. The film Alien is already ' +
      'chosen. Press 1, and select Cal with Down. Make him propose (p, then Enter). Deliver ' +
      'his accept messages. Is Alien still the only chosen film?',
    explanation:
      'Now two films are chosen, so the friends may go to different cinemas. Cal skipped phase 1, so nobody told ' +
      'him about Alien. That is why Paxos needs phase 1.',
    isDone: ({ playState }) => playState !== null && playState.chosenValues.length > 1,
    offTrackReason: (seen) => (proposedValue(seen, 'Cal') === '' ? null : noMessagesHint(seen)),
  },
  {
    name: 'restart',
    setup: { type: 'play', commands: [...chosenValueSetup, 'deliver Amy->Amy accepted', 'drop all accepted'] },
    task:
      'The friends follow all rules again. Amy has promised and voted, and is counting the votes for her film. ' +
      'Press X (shift-x) to crash her, and r to restart her. Watch her row: what does she forget, and what does ' +
      'she remember?',
    explanation:
      'Amy remembers her promise and her vote, because she wrote both to disk before she sent them. She forgets ' +
      'how many votes she had collected as a proposer. That does no harm: she can start a new ballot.',
    isDone: (seen) => playedCommandsOf(seen).includes('restart Amy') && findFriend(seen, 'Amy')?.promisedBallot !== '',
    offTrackReason: (seen) =>
      findFriend(seen, 'Amy')?.mustAbstain === true
        ? "You also erased Amy's disk; that is the topic of the next task. Press u to undo, and r to restart her " +
          'with her disk.'
        : null,
  },
  {
    name: 'lost-disk',
    setup: { type: 'play', commands: unlearnedValueSetup },
    task:
      'Amy and Ben have accepted Alien, so it is chosen. Now Ben loses his disk. Press 1, then Down, to select ' +
      'Ben. Press X to crash him. Press R (shift-r) to restart him with an empty disk. May he still vote?',
    explanation:
      'Ben must not vote. He forgot his vote for Alien, and Cal never voted. Together, Ben and Cal are a majority ' +
      'that knows nothing of Alien. They could choose a second film. So a node that has lost its disk must not ' +
      'vote.',
    isDone: (seen) => findFriend(seen, 'Ben')?.mustAbstain === true,
    offTrackReason: (seen) =>
      playedCommandsOf(seen).at(-1) === 'restart Ben'
        ? 'Ben restarted with his disk and forgot nothing. Press R (shift-r) to restart him with an empty disk.'
        : null,
  },
  {
    name: 'duel',
    setup: { type: 'play', commands: duelSetup },
    task:
      'Amy is in phase 2. Meanwhile, Cal has started phase 1 with a higher ballot. Deliver Cal\'s "prepare" to Ben ' +
      'first, then Amy\'s "accept". (Up and Down select a message; Enter delivers it.) How does Ben answer Amy, and ' +
      'what will she do?',
    explanation:
      "Ben rejects Amy's ballot, because Cal's is higher. Amy will retry with an even higher ballot, and then Cal's " +
      'ballot may be rejected. Such a duel can go on for ever. To end it, real systems use random waits or elect a ' +
      'leader.',
    isDone: ({ playState }) =>
      playState?.messages.some(({ description }) => description.startsWith('rejected 1.Amy')) === true,
    offTrackReason: (seen) =>
      findFriend(seen, 'Ben')?.acceptedProposal === `1.Amy = ${seen.film}`
        ? "Ben voted for Amy's film, because he had not yet promised Cal's higher ballot. Press u to undo, and " +
          "deliver Cal's prepare message to Ben first."
        : noMessagesHint(seen),
  },
  {
    name: 'one-dies',
    setup: { type: 'preset', name: 'run3', isSimulated: false },
    task:
      'Now the nodes are real processes. Wait until a value is decided. Select one of the three acceptors with ' +
      'Down, and press X to kill it. Then press d to run Paxos again (a new "decree"). Can the two remaining ' +
      'acceptors decide a value?',
    explanation:
      'Paxos still decides. Any two of the three acceptors are a majority, so nobody waits for the dead one. Press ' +
      'r to restart the dead acceptor. Its disk is intact.',
    isDone: (seen) => {
      const [dead, another] = deadNodes(seen, 'acceptor');
      const isWithoutIt = dead !== undefined && another === undefined && dead.acceptedProposal === null;
      return isWithoutIt && (seen.facts?.cluster.decree ?? 0) > 0 && seen.facts?.cluster.chosenProposal !== null;
    },
    offTrackReason: (seen) =>
      deadNodes(seen, 'acceptor').length > 1
        ? 'Two acceptors are dead, but this task asks you to kill only one. Select a dead acceptor with Up or ' +
          'Down, and press r to restart it.'
        : deadProposerHint(seen),
  },
  {
    name: 'two-die',
    setup: { type: 'preset', name: 'run3', isSimulated: false },
    task:
      'The cluster starts afresh. Select an acceptor with Down, and press X to kill it. Kill a second acceptor in ' +
      'the same way. Then press d to run Paxos again. Can Paxos still decide a value?',
    explanation:
      'One acceptor of three is not a majority, so Paxos waits rather than risk a wrong decision. ' +
      'Press r to restart a dead acceptor, and a value will be decided.',
    isDone: (seen) =>
      deadNodes(seen, 'acceptor').length >= 2 &&
      seen.facts?.cluster.chosenProposal === null &&
      seen.facts.verdict.stuck !== null,
    offTrackReason: (seen) =>
      deadNodes(seen, 'acceptor').length === 1 && (seen.facts?.cluster.decree ?? 0) > 0
        ? 'One dead acceptor does not stop Paxos, as you saw before. Kill a second acceptor, then press d.'
        : deadProposerHint(seen),
  },
  {
    name: 'no-op',
    setup: { type: 'preset', name: 'skip-slot', isSimulated: true },
    task:
      'To agree on many commands, nodes keep a log of numbered slots, and run Paxos once per slot. A leader ' +
      'proposes the commands. Here the leader leaves slot 0 empty and dies. Press 4 to list the slots, then g to ' +
      'select slot 0. What will the next leader put there?',
    explanation:
      'The new leader fills slot 0 with a no-op, a command that does nothing. Replicas execute slots in order, so ' +
      'an empty slot would block all later ones. Press the "]" key for three more tasks about logs, or P for the ' +
      'home screen.',
    isDone: ({ facts, selectedSlot }) => selectedSlot === 0 && facts?.slots.slotAt(0)?.decision?.value === noOp,
  },
];

/** The data from which the tour judges a task: the student's input, and the state of the playground or the run. */
export type TourScreenState = {
  readonly playState: PlayState | null;
  readonly facts: RunFacts | null;
  /** The slot that is selected on the screen. Null if no slot is selected, or if the slot view is closed. */
  readonly selectedSlot: number | null;
  /** The student's answer, typed as `:answer ...`; empty until then. */
  readonly answer: string;
  readonly film: string;
};

type TourSetup =
  /**
   * Opens the playground and runs `commands`. If `possibleBugs` is given, the nodes get one bug from that list, and the
   * student must find out which one.
   */
  | { readonly type: 'play'; readonly commands: readonly string[]; readonly possibleBugs?: readonly BugName[] }
  | { readonly type: 'preset'; readonly name: string; readonly isSimulated: boolean };

/**
 * The value that the node Amy proposes in the tour by default. (Values in the tour are film titles.) If the student
 * picks another title, the tour's texts use that title instead.
 */
export const defaultFilm = 'Alien';

export type TourStep = {
  /** The name of the step on the command line. */
  readonly name: string;
  readonly setup: TourSetup;
  /** Set if the step reuses the previous step's cluster. */
  readonly continues?: true;
  readonly task: string;
  /** The text after the task is done. If several answers are possible, each answer has its own text. */
  readonly explanation: string | { readonly [answer: string]: string };
  isDone(seen: TourScreenState): boolean;
  /** Says why the task can no longer be completed, and how to get back on track. Null if the task is still possible. */
  offTrackReason?(seen: TourScreenState): string | null;
  /** Keys that would fail the task. The footer does not offer them. */
  readonly keysToAvoid?: readonly string[];
  /** Whether the task needs an answer in words. */
  readonly needsAnswer?: true;
  /** The lowest number of commands that completes the task, as a goal for the student. */
  readonly fewestCommands?: number;
};

const duelRounds = 10;

/** One challenge asks the student to identify a hidden bug. This table maps each possible answer to its bug. */
const bugsByAnswer: { readonly [answer: string]: { readonly quirk: BugName; readonly explanation: string } } = {
  1: {
    quirk: 'forgets-promise',
    explanation:
      'The answer is bug 1: promises are not written to disk. After a crash, a friend forgets a promise and ' +
      'accepts a lower ballot. So two different films can end up chosen.',
  },
  2: {
    quirk: 'promise-omits-accepted',
    explanation:
      'The answer is bug 2: promises do not report earlier votes. So the next proposer does not hear of a film ' +
      'that is already chosen, and proposes a different film.',
  },
  3: {
    quirk: 'accepts-below-promise',
    explanation:
      'The answer is bug 3: a friend (an acceptor) promises to reject lower ballots, but accepts them anyway. So one ' +
      'film can be chosen in an old ballot, and a different film in a newer ballot.',
  },
};

const ballotRound = (ballot: string): number => Number(ballot.split('.')[0]);

/** Whether the student has used the `ballot` command, which starts a new ballot by hand. */
const hasManualBallot = ({ playedCommands }: PlayState): boolean =>
  playedCommands.some(({ command }) => command.startsWith('ballot '));

export const challenges: readonly TourStep[] = [
  {
    name: 'break-promises',
    setup: { type: 'play', commands: [`${friendsCommand} quirk=forgets-promise`] },
    task:
      'These friends have a bug: they do not write promises to disk, so a crash makes them forget. Your goal: get ' +
      'two different films chosen. Press p to propose, X to crash a friend, r to restart, and u to undo. Tab moves ' +
      'between messages, timers and friends.',
    explanation:
      'A promise must survive a crash. Here a promise was forgotten, so two different films each got a majority. ' +
      'Press ctrl-s to save your moves as a scenario.',
    isDone: ({ playState }) => playState !== null && playState.chosenValues.length > 1,
    fewestCommands: 14,
  },
  {
    name: 'find-the-rule',
    setup: {
      type: 'play',
      commands: [friendsCommand],
      possibleBugs: Object.values(bugsByAnswer).map(({ quirk }) => quirk),
    },
    task:
      'Play to find out which bug the friends have, then type its number, as in ":answer 1". Bug 1: a crash makes ' +
      'a friend forget a promise. Bug 2: a promise does not report earlier votes. Bug 3: a friend breaks promises ' +
      'even without a crash.',
    explanation: Object.fromEntries(
      Object.entries(bugsByAnswer).map(([answer, { explanation }]) => [answer, explanation]),
    ),
    isDone: ({ answer, playState }) => playState !== null && bugsByAnswer[answer]?.quirk === playState.hiddenBug,
    needsAnswer: true,
  },
  {
    name: 'endless-duel',
    setup: { type: 'play', commands: [friendsCommand, 'propose Amy value=Alien', 'propose Cal value=Barbie'] },
    task:
      'Even without a bug, Paxos can run for ever and choose nothing. Let Amy and Cal interrupt each other with ' +
      `higher ballots until both reach round ${duelRounds}. A rejected proposer retries when its timer expires. ` +
      'To make a timer expire, press Tab to go to the timers, then Enter.',
    explanation:
      'Everyone followed the rules, but Amy and Cal kept interrupting each other, so nothing was chosen. Real ' +
      'systems avoid this with random waits or a leader. Press ctrl-s to save your moves as a scenario.',
    isDone: ({ playState }) =>
      playState !== null &&
      playState.chosenValues.length === 0 &&
      !hasManualBallot(playState) &&
      playState.friends.filter(
        ({ ballotProgress }) => ballotProgress !== null && ballotRound(ballotProgress.ballot) >= duelRounds,
      ).length >= 2,
    offTrackReason: ({ playState }) => {
      if (playState === null) return null;
      if (playState.chosenValues.length > 0)
        return 'A film is chosen, but your goal is a duel in which nothing is chosen. Press u to go back.';
      return hasManualBallot(playState)
        ? 'In this challenge, only a timer may start a new ballot, but you started one with n. Press u until that ' +
            'ballot is undone. To make a timer expire, press Tab to go to the timers, then Enter.'
        : null;
    },
    keysToAvoid: ['n'],
    fewestCommands: 40,
  },
];

const replicaNodes = ({ facts }: TourScreenState): readonly NodeView[] =>
  facts === null ? [] : nodesOf(facts).filter(({ replica }) => replica !== null);

export const logTourSteps: readonly TourStep[] = [
  {
    name: 'new-leader',
    setup: { type: 'preset', name: 'replicas', isSimulated: true },
    task:
      'Three replicas keep one log, with one command in each slot. The leader is marked L. Select it with Up ' +
      'or Down, press X to kill it, and wait. Who leads then, and is a command lost?',
    explanation:
      'A new leader took over. In phase 1, it collected the earlier votes of a majority, so no chosen command is ' +
      'lost. To try another failure, press the "{" key to go back in time. Then press A to rerun from that moment.',
    isDone: (seen) => {
      const leader = replicaNodes(seen).find((node) => node.isLeader);
      const isOther = leader !== undefined && isAlive(leader) && (leader.ballot?.round ?? 0) > 1;
      return isOther && replicaNodes(seen).some((node) => !isAlive(node));
    },
    offTrackReason: (seen) => {
      const dead = replicaNodes(seen).filter((node) => !isAlive(node));
      if (dead.length > 1)
        return (
          'Two of the three replicas are dead, so no leader can be elected. Select a dead replica with Up or ' +
          'Down, and press r to restart it.'
        );
      const leader = replicaNodes(seen).find((node) => node.isLeader);
      const isFollower = dead.length === 1 && leader !== undefined && isAlive(leader);
      return isFollower
        ? 'You killed a replica that is not the leader. Press r to restart that replica, then kill the leader, ' +
            'which is marked L.'
        : null;
    },
  },
  {
    name: 'new-seat',
    setup: { type: 'preset', name: 'replicas', isSimulated: true },
    task:
      'A replica that loses its disk forgets its promises. To vote again, it must rejoin as a new member. Select r2 ' +
      'and press X to kill it. Press R, then y, to restart it with an empty disk. Then type ":members remove r2 add ' +
      'r2" and press Enter.',
    explanation:
      'r2 has rejoined as a new member. Your "members" command went into the log, so all replicas agree on the ' +
      'first slot in which r2 may vote. As a new member, r2 has no old promises that it could break.',
    isDone: (seen) => replicaNodes(seen).some(({ replica }) => (replica?.configurationNumber ?? 0) > 0),
  },
  {
    name: 'one-order',
    setup: { type: 'preset', name: 'multicast-loss', isSimulated: true },
    task:
      'Two clients submit a hundred lines of text each, and 10% of the messages are lost. Press p, type a line of ' +
      'your own, and press Enter. Do both learners print your line, and at the same position?',
    explanation:
      'This is atomic broadcast: all learners print the same lines in the same order. Paxos puts each line ' +
      'in a slot, and learners print slot by slot. A learner asks the acceptors for any slot that it has missed.',
    isDone: ({ facts }) => {
      const learned = facts?.cluster.learnedValues ?? null;
      if (facts === null || learned === null || learned.unsubmittedCount > 0 || learned.submittedCount <= 200)
        return false;
      const learners = nodesOf(facts).filter(({ roles }) => roles.includes('learner'));
      return learners.every(({ node }) => learned.linesLearnedBy(node) === learned.submittedCount);
    },
  },
];
