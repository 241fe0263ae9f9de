/** Keys of the playground, and what they do there. */
import type { PlayNode, PlayState } from '../../schema/playground.js';
import { withFreshRound } from '../../views/words/play-words.js';
import type { RunFacts } from '../state/facts.js';
import { showCertificate } from './evidence-keys.js';
import { exitRank, isNextTaskOffered, lessonRank } from './footer-keys.js';
import { ask, type KeyRow, type KeySection, type Permission, quizFirstText } from './key-row.js';
import { exampleValueOf } from './play-input.js';
import { goHome, mayRestartRun, nextQuestionHint, openAdjacentTarget, startAgain } from './run-keys.js';
import { type Direction, indexAfterMove, type MoveUnit } from '../state/list-window.js';
import {
  type KeyEffect,
  openInput,
  type PlayCommand,
  type PlayPane,
  type PlayView,
  type Scroll,
  type State,
  type Transition,
  transitionTo,
  withFooterNotice,
  isDiagramShown,
  withPane,
  withPromptFields,
  withoutPane,
} from '../state/state.js';
import { friendsAsDrawn } from '../screens/play-panes.js';
import { playLayoutOf } from '../screens/play-layout.js';
import { storyScrollMax } from '../screens/play-story.js';
import {
  doesEnterPlayScenario,
  markedPlayMessage,
  selectedFriend,
  selectedPlayMessage,
  withAdjacentPick,
  withPickedMessage,
} from '../state/play-selection.js';
import { isQuizShown, withoutQuiz } from '../state/quiz.js';
import { reachesDashboard } from './browser-keys.js';

const redoKey = reachesDashboard('ctrl-r') ? 'ctrl-r' : 'U';

// The functions below check whether a playground key can be used right now.

type PlayContext = { readonly playView: PlayView; readonly playState: NonNullable<RunFacts['playState']> };

const playPermission =
  (refusal: (at: PlayContext, state: State, facts: RunFacts) => string | null): Permission =>
  (state, facts) => {
    const { playView } = state;
    const { playState } = facts;
    return playView === null || playState === null
      ? 'This key works only in the playground, where you deliver messages by hand.'
      : refusal({ playView, playState }, state, facts);
  };

const selectedPlayNode = ({ playView, playState }: PlayContext): PlayNode | undefined =>
  selectedFriend(playView, playState);

const mayProposePlayValue = playPermission((at, state) => {
  if (isQuizShown(state)) return quizFirstText;
  const friend = selectedPlayNode(at);
  if (friend === undefined) return 'No node is selected.';
  if (friend.processState === 'paused') return `${friend.name} is paused. Press z to resume ${friend.name}.`;
  if (friend.processState !== 'up') return `${friend.name} is down. Press r to restart ${friend.name}.`;
  return friend.canRequestValue
    ? null
    : `${friend.name} is not a client, and only clients submit values. Select a client with Up or Down.`;
});

const mayContinuePlay = playPermission(({ playView, playState }, state, facts) => {
  if (playView.focus === 'diagram' && facts.selectedRow !== null) return null;
  if (doesEnterPlayScenario(playView, playState)) return null;
  switch (playView.focus) {
    case 'messages':
      return playState.messages.length > 0
        ? mayHandleMessage(state, facts)
        : 'There is no message to deliver. Press p to propose a value, or Tab to go to the timers.';
    case 'timers':
      return playState.timers.length > 0 ? null : 'No timer is set.';
    case 'friends':
      return mayProposePlayValue(state, facts);
    case 'diagram':
      return 'To rewind, select a row of the diagram with Up or Down, then press Enter. Tab goes to the messages.';
  }
});

const mayPlayNextStep = playPermission(({ playState: { scenarioProgress, title } }) => {
  if (scenarioProgress === null) {
    return title === 'play' || title === ''
      ? 'No scenario is loaded. Press Enter to deliver a message.'
      : 'You left the scenario and made your own moves. Press u to undo them, or Enter to keep playing.';
  }
  return scenarioProgress.nextCommand === null
    ? 'The scenario has no more steps. You can go on with moves of your own.'
    : null;
});

const mayStepForward = playPermission(({ playState }) =>
  playState.canStep ? null : 'No message is in flight, and nobody waits for a timer. Press p to propose a value.',
);

const mayPlayFreely = playPermission(({ playState: { scenarioProgress } }) =>
  scenarioProgress === null || scenarioProgress.nextCommand === null
    ? 'There are no scenario moves left to follow. Keep playing your own moves, or press u to undo one.'
    : null,
);

const mayUndoCommand = playPermission(({ playState }) =>
  playState.canUndo ? null : 'This is the beginning: there is nothing to undo.',
);

const mayRedoCommand = playPermission(({ playState }) => (playState.canRedo ? null : 'There is nothing to redo.'));

const mayHandleMessage = playPermission(({ playView, playState }) => {
  if (playState.messages.length === 0) return 'No message is in flight.';
  if (playView.focus !== 'messages') return 'This key works only on messages: press 0 to go to them.';
  return selectedPlayMessage(playView, playState) === undefined ? 'Select a message with Up or Down first.' : null;
});

const selectedNodePermission = (refusal: (friend: PlayNode) => string | null): Permission =>
  playPermission((at) => {
    const friend = selectedPlayNode(at);
    return friend === undefined ? 'No node is selected.' : refusal(friend);
  });

const mayControlPlayNode = selectedNodePermission(({ name, processState }) =>
  processState === 'gone' ? `${name} is down. Press r to restart ${name}.` : null,
);

const mayRestartPlayNode = selectedNodePermission(() => null);

const mayExplainChosenValue = playPermission(({ playState }) =>
  playState.chosenValues.length > 0 ? null : 'Nothing is chosen yet: a majority must accept the same proposal first.',
);

export const maySavePlay = playPermission(() => null);

const hasMarkedMessage = ({ playView }: State, { playState }: RunFacts): boolean =>
  playView !== null && playState !== null && markedPlayMessage(playView, playState) !== undefined;

const hintOnMessage: KeyRow['currentHint'] = (state, facts) => (hasMarkedMessage(state, facts) ? null : '');

/** The keys for the selected friend work everywhere, but the footer offers them only while nothing else is selected. */
const hintOnFriend: KeyRow['currentHint'] = (state, facts) =>
  state.playView?.focus === 'timers' || state.playView?.focus === 'diagram' || hasMarkedMessage(state, facts)
    ? ''
    : null;

const enterKeyHint: KeyRow['currentHint'] = ({ playView }, { playState, selectedRow }) => {
  if (playView === null || playState === null) return null;
  if (playView.focus === 'diagram' && selectedRow !== null) return 'go to this event';
  if (doesEnterPlayScenario(playView, playState)) return '';
  return { messages: 'deliver', timers: 'fire', friends: '', diagram: '' }[playView.focus];
};

const restartKeyHint: KeyRow['currentHint'] = ({ playView }, { playState }) =>
  playState?.friends[playView?.selected.friends ?? 0]?.processState === 'up' ? '' : null;

export const continuePlay = plays(goOn);

/** Opens the input line with a suggested file name. */
export const askForScenarioFile: KeyEffect = (state) => transitionTo(openInput(state, 'scenario-file', 'played.txt'));

export const playKeys: readonly KeySection[] = [
  {
    heading: 'Scenario',
    scopes: ['play'],
    rows: [
      {
        keys: 'right',
        rank: 2,
        hint: 'step',
        label:
          'go one step forward: redo a step, or play the next one of the scenario. Otherwise deliver all ' +
          'messages in flight, or fire the first timer',
        effect: playStep(1),
        takesStep: true,
        whyUnavailable: mayStepForward,
      },
      {
        keys: 'left',
        rank: 2,
        hint: 'back',
        label: 'go one step back',
        effect: playStep(-1),
        whyUnavailable: mayUndoCommand,
      },
      {
        keys: 'space',
        label: 'play the next move of the scenario',
        effect: plays(playNextStep),
        takesStep: true,
        whyUnavailable: mayPlayNextStep,
      },
      {
        keys: 'enter',
        rank: 1,
        hint: 'continue',
        currentHint: enterKeyHint,
        label:
          'deliver the selected message, fire the selected timer, or let the selected node propose.\nIn a ' +
          'scenario: play its next move, unless a message or timer is selected.\nIn the diagram: rewind to the selected row',
        effect: continuePlay,
        takesStep: true,
        whyUnavailable: mayContinuePlay,
      },
      {
        keys: 'f',
        rank: 4,
        hint: 'play freely',
        currentHint: ({ playView }) => (playView?.isFreePlay === true ? 'follow scenario' : null),
        label: 'switch between following the scenario and choosing the moves yourself',
        effect: plays((state, { playView }) =>
          transitionTo({ ...state, playView: { ...playView, isFreePlay: !playView.isFreePlay } }),
        ),
        whyUnavailable: mayPlayFreely,
      },
    ],
  },
  {
    heading: 'Story and diagram',
    scopes: ['play'],
    rows: [
      {
        keys: '5',
        hint: 'diagram',
        currentHint: (state) => (isDiagramShown(state) ? 'story' : null),
        label: 'replace the Story pane with a diagram of who sends what to whom; press again to close it',
        effect: plays(toggleDiagram),
      },
      {
        keys: 'y',
        rank: 8,
        hint: 'why',
        label: 'show the promises and votes that led to the chosen value',
        effect: showCertificate,
        whyUnavailable: mayExplainChosenValue,
      },
    ],
  },
  {
    heading: 'Going back',
    scopes: ['play'],
    rows: [
      {
        keys: 'u',
        rank: 7,
        hint: 'undo',
        label: 'undo the last move, as often as you like',
        effect: plays((state, { playView }) => performCommand(state, playView, { type: 'unplay', commandCount: 1 })),
        whyUnavailable: mayUndoCommand,
      },
      {
        keys: redoKey,
        hint: 'redo',
        label: 'redo the last move that you undid',
        effect: plays((state, { playView }) => performCommand(state, playView, { type: 'replay' })),
        whyUnavailable: mayRedoCommand,
      },
    ],
  },
  {
    heading: 'Messages in flight',
    scopes: ['play'],
    rows: [
      {
        keys: 'a',
        hint: 'deliver similar',
        currentHint: hintOnMessage,
        label: 'deliver all messages that have the same type and receiver as the selected message',
        effect: playMessageCommand('deliverSameTypeCommand'),
        takesStep: true,
        whyUnavailable: mayHandleMessage,
      },
    ],
  },
  {
    heading: 'Messages in flight',
    scopes: ['in-flight'],
    rows: [
      {
        keys: 'x backspace',
        rank: 3,
        hint: 'drop',
        currentHint: hintOnMessage,
        label: 'drop the selected message',
        effect: playMessageCommand('dropCommand'),
        whyUnavailable: mayHandleMessage,
      },
    ],
  },
  {
    heading: 'Messages in flight',
    scopes: ['play'],
    rows: [
      {
        keys: 'D',
        hint: 'drop similar',
        currentHint: hintOnMessage,
        label: 'drop all messages that have the same type as the selected message',
        effect: playMessageCommand('dropSameTypeCommand'),
        whyUnavailable: mayHandleMessage,
      },
      {
        keys: '*',
        rank: 10,
        hint: 'duplicate',
        currentHint: hintOnMessage,
        label: 'duplicate the selected message',
        effect: playMessageCommand('duplicateCommand'),
        whyUnavailable: mayHandleMessage,
      },
    ],
  },
  {
    heading: 'Friends',
    scopes: ['play'],
    rows: [
      {
        keys: 'p',
        rank: 9,
        hint: 'propose',
        label: 'make the selected node propose a value',
        effect: plays(askForValue),
        opensPrompt: true,
        whyUnavailable: mayProposePlayValue,
      },
      {
        keys: 'n',
        hint: 'new ballot',
        currentHint: hintOnFriend,
        label: 'make the selected node start a new ballot',
        effect: playNodeCommand(({ name }, playState) => withFreshRound(`ballot ${name}`, playState), null),
        whyUnavailable: mayControlPlayNode,
      },
      {
        keys: 'X',
        rank: 11,
        hint: 'crash',
        currentHint: hintOnFriend,
        label: 'crash the selected node; only the data on its disk survives',
        effect: playNodeCommand(({ name }) => `crash ${name}`),
        whyUnavailable: mayControlPlayNode,
      },
    ],
  },
  {
    heading: 'Friends',
    scopes: ['friends'],
    rows: [
      {
        keys: 'x',
        label: 'crash the selected node; only the data on its disk survives',
        effect: playNodeCommand(({ name }) => `crash ${name}`),
        whyUnavailable: mayControlPlayNode,
      },
    ],
  },
  {
    heading: 'Friends',
    scopes: ['play'],
    rows: [
      {
        keys: 'r',
        rank: 6,
        hint: 'restart',
        currentHint: restartKeyHint,
        label: 'restart the selected node with the data on its disk',
        effect: playNodeCommand(({ name }) => `restart ${name}`),
        whyUnavailable: mayRestartPlayNode,
      },
      {
        keys: 'R',
        rank: 6,
        hint: 'wipe disk',
        currentHint: restartKeyHint,
        label: 'restart the selected node with an empty disk',
        effect: playNodeCommand(({ name }) => `restart ${name} wiped`),
        whyUnavailable: mayRestartPlayNode,
      },
      {
        keys: 'z',
        hint: 'pause',
        currentHint: hintOnFriend,
        label: 'pause the selected node, or resume it',
        effect: playNodeCommand(
          ({ name, processState }) => `${processState === 'paused' ? 'resume' : 'pause'} ${name}`,
        ),
        whyUnavailable: mayControlPlayNode,
      },
    ],
  },
  {
    heading: 'Selecting',
    scopes: ['play'],
    rows: [
      {
        keys: 'tab',
        rank: 12,
        hint: 'next',
        currentHint: ({ playView }) => (playView?.focus === 'messages' ? 'timers' : null),
        label: 'go to the next pane: picture, timers, friends, diagram',
        effect: focusNextList(1),
      },
      { keys: 'shift-tab', label: 'go to the previous pane', effect: focusNextList(-1) },
      { keys: '1', label: 'let Up and Down select only friends', effect: focusList('friends') },
      {
        keys: '0 3',
        label: 'go to the picture, where Up and Down select each friend, and then the messages that it has sent',
        effect: focusList('messages'),
      },
      { keys: 'up k', label: 'select the previous friend, message or timer', effect: movePlayCursor('line', -1) },
      {
        keys: 'down j',
        rank: 5,
        hint: 'select',
        label: 'select the next friend, message or timer',
        effect: movePlayCursor('line', 1),
      },
      { keys: 'home g', label: 'select the first item, or the oldest message', effect: movePlayCursor('end', -1) },
      { keys: 'end G', label: 'select the last item, or the newest message', effect: movePlayCursor('end', 1) },
      {
        keys: 'page-up ctrl-u',
        label: 'show the earlier moves in the story',
        effect: movePlayCursor('page', -1),
      },
      {
        keys: 'page-down ctrl-d',
        label: 'scroll the story towards the newest move',
        effect: movePlayCursor('page', 1),
      },
    ],
  },
  {
    heading: 'Playground',
    scopes: ['play'],
    rows: [
      {
        keys: 'ctrl-s s',
        hint: 'save',
        currentHint: (_state, { playState }) => ((playState?.playedCommands.length ?? 0) > 1 ? null : ''),
        label: 'save your moves to a scenario file, which you can replay later',
        effect: askForScenarioFile,
        whyUnavailable: maySavePlay,
      },
      {
        keys: ':',
        label:
          'type a command. For example, "inject Amy->Ben prepare 3.Amy" forges a prepare message with the ballot ' +
          '3.Amy',
        effect: ask('command'),
      },
      {
        keys: 'P',
        rank: lessonRank(exitRank + 2),
        hint: 'home',
        label: 'go to the home screen (asks first if your moves are not saved)',
        effect: goHome,
      },
      {
        keys: 'esc',
        label: 'close the open page; if none is open, scroll to the newest move. Esc never quits the program',
        effect: plays(followOrNameHomeKey),
      },
      { keys: 'S', label: 'start over', effect: startAgain, whyUnavailable: mayRestartRun },
      {
        keys: '] ctrl-n',
        rank: (state) => (isNextTaskOffered(state) ? exitRank + 1 : null),
        currentHint: nextQuestionHint,
        label: 'open the next scenario or task of the tour',
        effect: (state, facts) => openAdjacentTarget(state, facts, 1),
        whyUnavailable: mayRestartRun,
      },
      {
        keys: '[ ctrl-p',
        label: 'open the previous scenario or task of the tour',
        effect: (state, facts) => openAdjacentTarget(state, facts, -1),
        whyUnavailable: mayRestartRun,
      },
    ],
  },
];

/** Wraps a key handler so that it runs only in the playground. On other screens, the key does nothing. */
function plays(effect: (state: State, at: PlayContext, facts: RunFacts) => Transition): KeyEffect {
  return (state, facts) => {
    const { playView } = state;
    const { playState } = facts;
    return playView === null || playState === null
      ? transitionTo(state)
      : effect(state, { playView, playState }, facts);
  };
}

/** Performs a command, and scrolls to its result. */
const performCommand = (state: State, playView: PlayView, command: PlayCommand): Transition =>
  transitionTo(followNewestEvent(state, playView), command);

const playTextCommand = (state: State, playView: PlayView, command: string | undefined): Transition =>
  command === undefined
    ? transitionTo(state)
    : performCommand(state, playView, { type: 'play', command, inputLine: null });

export const followNewestEvent = (state: State, playView: PlayView): State => ({
  ...state,
  playView: { ...playView, historyScrollRows: 0 },
  diagram: { ...state.diagram, follow: true },
});

type MessageCommand = Extract<keyof PlayState['messages'][number], `${string}Command`>;

function playMessageCommand(name: MessageCommand): KeyEffect {
  return plays((state, { playView, playState }) =>
    playTextCommand(state, playView, selectedPlayMessage(playView, playState)?.[name]),
  );
}

/** @param picked Null if the command sends messages, one of which is then selected. */
function playNodeCommand(command: (friend: PlayNode, playState: PlayState) => string, picked?: null): KeyEffect {
  return plays((state, at) => {
    const friend = selectedPlayNode(at);
    return playTextCommand(
      state,
      picked === undefined ? at.playView : { ...at.playView, picked },
      friend && command(friend, at.playState),
    );
  });
}

/**
 * Handles Enter in the playground. In the diagram, rewinds to the selected event. Otherwise delivers the selected
 * message, or fires the selected timer. With neither, plays the scenario's next step, or asks for a value to propose.
 */
function goOn(state: State, at: PlayContext, { selectedRow }: RunFacts): Transition {
  const { playView, playState } = at;
  if (playView.focus === 'diagram' && selectedRow !== null) return returnToEvent(state, at, selectedRow.row.event);
  if (doesEnterPlayScenario(playView, playState)) return playNextStep(state, at);
  switch (playView.focus) {
    case 'messages':
      return playTextCommand(state, playView, selectedPlayMessage(playView, playState)?.deliverCommand);
    case 'timers':
      return playTextCommand(state, playView, playState.timers[playView.selected.timers]?.command);
    default:
      return askForValue(state, at);
  }
}

function playNextStep(state: State, { playView, playState: { scenarioProgress } }: PlayContext): Transition {
  return playTextCommand(
    state,
    { ...playView, isFreePlay: false, picked: null },
    scenarioProgress?.nextCommand ?? undefined,
  );
}

function playStep(direction: Direction): KeyEffect {
  return plays((state, { playView }) =>
    performCommand(state, { ...playView, picked: null }, { type: 'play-step', direction }),
  );
}

/** Undoes all moves after this event. The user can redo them. */
function returnToEvent(state: State, { playView, playState }: PlayContext, event: number): Transition {
  const { playedCommands } = playState;
  const until = playedCommands.findLastIndex(
    (page, at) => page.eventCount >= event && (playedCommands[at - 1]?.eventCount ?? 0) < event,
  );
  const commandCount = playedCommands.length - 1 - until;
  const there = followNewestEvent(state, playView);
  return commandCount === 0
    ? transitionTo(
        withFooterNotice(there, 'No move comes after the selected row. To rewind, select an earlier move.', 'info'),
      )
    : transitionTo(
        withFooterNotice(there, `The moves after the selected row were undone. Press ${redoKey} to redo them.`, 'info'),
        {
          type: 'unplay',
          commandCount,
        },
      );
}

function askForValue(state: State, { playView, playState }: PlayContext): Transition {
  const suggestions = [exampleValueOf(playView, playState)];
  return withPromptFields(transitionTo(openInput(state, 'propose')), { suggestions });
}

/** Opens the diagram and gives it the focus, or closes it. */
function toggleDiagram(state: State, { playView }: PlayContext): Transition {
  const isShown = !isDiagramShown(state);
  const focus = isShown ? 'diagram' : playView.focus === 'diagram' ? 'messages' : playView.focus;
  return transitionTo({
    ...(isShown ? withPane(state, 'diagram') : withoutPane(state, 'diagram')),
    playView: { ...playView, focus },
  });
}

function followOrNameHomeKey(state: State, { playView }: PlayContext): Transition {
  if (state.quiz !== null) return transitionTo(withoutQuiz(state));
  return transitionTo(
    state.diagram.follow && playView.historyScrollRows === 0
      ? withFooterNotice(state, 'Press P to go to the home screen.', 'info')
      : followNewestEvent(state, playView),
  );
}

function focusList(focus: PlayPane): KeyEffect {
  return plays((state, { playView }) => transitionTo({ ...state, playView: { ...playView, focus, picked: null } }));
}

function focusNextList(direction: Direction): KeyEffect {
  return plays((state, { playView }) => {
    const lists: readonly PlayPane[] = ['messages', 'timers', 'friends'];
    const panes = isDiagramShown(state) ? [...lists, 'diagram' as const] : lists;
    const focus = panes[(panes.indexOf(playView.focus) + direction + panes.length) % panes.length] ?? 'messages';
    return transitionTo({ ...state, playView: { ...playView, focus, picked: null } });
  });
}

/** Moves the selection. PgUp and PgDn scroll the story or the diagram instead. */
export function movePlayCursor(by: MoveUnit, direction: Direction): KeyEffect {
  return plays((state, { playView, playState }, facts) => {
    const { focus } = playView;
    const scrollDiagram = (scroll: Scroll): Transition =>
      transitionTo(state, { type: 'scroll', pane: 'diagram', scroll });
    if (focus === 'diagram') return scrollDiagram({ by, direction });
    if (by === 'page' && isDiagramShown(state))
      return scrollDiagram({ by: 'rows', rows: direction * historyRowsPerKey });
    if (by === 'page') return transitionTo(scrollStory(state, { playView, playState }, facts, direction));
    const at = { state, playView, playState };
    const friends = friendsAsDrawn(at, playLayoutOf(at, facts).pictureRows);
    if (focus === 'messages' && by === 'line')
      return transitionTo({ ...state, playView: withAdjacentPick(playView, playState, friends, direction) });
    const list = focus === 'messages' && playState.messages.length === 0 ? 'friends' : focus;
    const order =
      list === 'friends' ? friends.map((each) => playState.friends.indexOf(each)) : [...playState[list].keys()];
    const index = order[indexAfterMove(order.indexOf(playView.selected[list]), order.length, by, direction)] ?? 0;
    const moved = { ...playView, selected: { ...playView.selected, [list]: index } };
    return transitionTo({ ...state, playView: list === 'messages' ? withPickedMessage(playView, index) : moved });
  });
}

/** Number of rows that one key press scrolls the move history. */
const historyRowsPerKey = 5;

function scrollStory(state: State, context: PlayContext, facts: RunFacts, direction: Direction): State {
  const { playView } = context;
  const at = { state, ...context };
  const { lowerRows: rows, storyColumns: columns } = playLayoutOf(at, facts);
  if (columns === 0) return state;
  const step = Math.max(1, Math.min(historyRowsPerKey, rows - 2));
  const scrolled = Math.min(storyScrollMax(at, { rows, columns }), playView.historyScrollRows - direction * step);
  return { ...state, playView: { ...playView, historyScrollRows: Math.max(0, scrolled) } };
}
