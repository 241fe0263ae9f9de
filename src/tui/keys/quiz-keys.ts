/** The key that starts the questions, and the keys of an open question. */
import { canBeFailed } from '../../views/quiz/question.js';
import { whyNoQuestions } from '../../views/quiz/situation-finder.js';
import { quizScrollMax } from '../screens/quiz-screen.js';
import type { RunFacts } from '../state/facts.js';
import type { Direction } from '../state/list-window.js';
import { endQuiz, newQuiz, withNextQuestion, withQuestion } from '../state/quiz.js';
import {
  type KeyEffect,
  type Quiz,
  type State,
  type Transition,
  transitionTo,
  withFooterNotice,
} from '../state/state.js';
import { type KeySection, mayControl, type Permission, quizFirstText } from './key-row.js';
import { move } from './list-keys.js';
import { pauseCluster } from './pause-keys.js';
import { startAgain } from './run-keys.js';
import { goToEvent } from './time-keys.js';
import { isPauseExpected } from '../state/pending-requests.js';

/** While questions are on, a key that takes a step shows it only after its question. */
export const withQuestionFirst =
  (effect: KeyEffect): KeyEffect =>
  (before, facts) => {
    const after = before.atEvent ?? facts.events.total;
    const { state, commands } = effect(before, facts);
    if (state.quiz === null || state.overlay !== null) return { state, commands };
    return {
      state: { ...state, quiz: { ...state.quiz, isStepping: true } },
      commands: [...commands, { type: 'ask', after }],
    };
  };

const isOpening = ({ screen }: State, { cluster }: RunFacts): boolean =>
  screen === 'opening' || (screen === 'run' && cluster.preset === null);

const mayAsk: Permission = (state, facts) => {
  const { preset } = facts.cluster;
  return state.quiz !== null || preset === null || isOpening(state, facts) ? null : whyNoQuestions(preset);
};

/** Whether a Q came too early, and the run is open now. */
export const isAwaitedQuizDue = (state: State, facts: RunFacts): boolean =>
  state.isQuizAwaited === true && !isOpening(state, facts);

export const beginAwaitedQuiz: KeyEffect = (before, facts) => {
  const state = { ...before, isQuizAwaited: false };
  if (state.quiz !== null || (state.screen !== 'run' && state.screen !== 'play')) return transitionTo(state);
  const refusal = mayAsk(state, facts);
  return refusal === null ? toggleQuiz(state, facts) : transitionTo(withFooterNotice(state, refusal, 'info'));
};

function toggleQuiz(before: State, facts: RunFacts): Transition {
  if (before.quiz !== null) return endQuiz(before, facts);
  if (isOpening(before, facts))
    return transitionTo(
      withFooterNotice({ ...before, isQuizAwaited: true }, 'The questions begin when the run has started.', 'info'),
    );
  const { kind, endReason, cluster, events } = facts;
  const text = 'Press Right to step. When a node applies a rule, you answer for it.';
  const state = withFooterNotice({ ...before, quiz: newQuiz, playbackSpeed: null }, text, 'info');
  if (state.screen === 'play' || state.guide !== null) return transitionTo(state);
  const canPause = mayControl(state, { ...facts, viewedEvent: null }) === null && !cluster.isManuallyStarted;
  if (canPause && !isPauseExpected(state, facts))
    return transitionTo({ ...state, quiz: { ...newQuiz, ownsPause: true } }, pauseCluster);
  if (canPause || state.atEvent !== null) return transitionTo(state);
  // A run that is over begins again. One that we cannot pause goes on behind a frozen screen.
  return goToEvent(state, facts, kind === 'recorded' || endReason !== null ? events.first : events.total);
}

const inQuiz =
  (effect: (state: State, quiz: Quiz) => Transition): KeyEffect =>
  (state) =>
    state.quiz === null ? transitionTo(state) : effect(state, state.quiz);

const digitAdvice = (count: number): string => `Answer with a digit from 1 to ${count}, or press Esc to stop.`;

const answer = (digit: string): KeyEffect =>
  inQuiz((state, quiz) => {
    if (quiz.question === null) return transitionTo(state);
    const { choices, situation } = quiz.question;
    const choice = choices[Number(digit) - 1];
    if (choice === undefined) return transitionTo(withFooterNotice(state, digitAdvice(choices.length), 'warning'));
    const { rule, move } = situation;
    const answers = [...quiz.answers, { rule, move, grade: choice.grade, couldFail: canBeFailed(quiz.question) }];
    return transitionTo({ ...state, quiz: { ...quiz, answers, choice, scrolledRows: 0 } });
  });

const requiresAnswer: Permission = ({ quiz }) =>
  quiz?.question != null && quiz.choice === null ? digitAdvice(quiz.question.choices.length) : null;

const scroll = (direction: Direction): KeyEffect =>
  inQuiz((state, quiz) => {
    const scrolledRows = Math.max(0, Math.min(quizScrollMax(state, quiz), quiz.scrolledRows + direction));
    return transitionTo({ ...state, quiz: { ...quiz, scrolledRows } });
  });

const isAtResult = ({ quiz }: State): boolean => quiz?.practice != null && quiz.question === null;

const stop: KeyEffect = (state, facts) => {
  if (isAtResult(state)) return transitionTo(state, { type: 'leave' });
  return state.quiz?.practice == null ? endQuiz(state, facts) : transitionTo(withQuestion(state, state.quiz, null));
};

export const quizKeys: readonly KeySection[] = [
  {
    heading: 'Be the node',
    scopes: ['run', 'play'],
    rows: [
      {
        keys: 'Q',
        rank: ({ quiz }) => (quiz === null ? null : 2),
        hint: 'quiz',
        currentHint: ({ quiz }) => (quiz === null ? '' : 'end quiz'),
        label:
          'start or end the questions: the run pauses, and before Right shows a step, you predict what a node does',
        effect: toggleQuiz,
        whyUnavailable: mayAsk,
      },
    ],
  },
  {
    heading: 'Be the node',
    scopes: ['quiz'],
    rows: [
      {
        keys: '1 2 3 4 5 6 7 8 9',
        hint: 'answer',
        label: 'give the answer with this number',
        effect: (state, facts, key = '') => answer(key)(state, facts),
        whyUnavailable: ({ quiz }) =>
          quiz?.question != null && quiz.choice === null ? null : 'No question is open. Press Enter to go on.',
      },
      {
        keys: 'enter right space',
        hint: 'go on',
        currentHint: (state) => (isAtResult(state) ? 'home' : null),
        label: 'go on after an answer',
        effect: inQuiz((state, quiz) =>
          isAtResult(state) ? transitionTo(state, { type: 'leave' }) : transitionTo(withNextQuestion(state, quiz)),
        ),
        whyUnavailable: requiresAnswer,
      },
      {
        keys: 'w',
        hint: 'see what breaks',
        label: 'see what a wrong answer breaks, in the failing run of a broken version of Paxos',
        effect: inQuiz((state, { choice }) =>
          choice?.bug === undefined ? transitionTo(state) : transitionTo(state, { type: 'tell-bug', bug: choice.bug }),
        ),
        whyUnavailable: (state, facts) =>
          requiresAnswer(state, facts) ??
          (state.quiz?.choice?.bug === undefined
            ? 'Only a wrong answer breaks something. Press Enter to go on.'
            : null),
      },
      {
        keys: 'S',
        hint: 'practise again',
        label: 'practise again, at the end of a practice',
        effect: startAgain,
        whyUnavailable: (state) => (isAtResult(state) ? null : quizFirstText),
      },
      {
        keys: 'esc Q',
        hint: 'end quiz',
        currentHint: (state) => (isAtResult(state) ? '' : null),
        label: 'end the questions',
        effect: stop,
      },
      { keys: 'down j', label: 'scroll down, if the question is too long for the window', effect: scroll(1) },
      { keys: 'up k', label: 'scroll the question back up', effect: scroll(-1) },
    ],
  },
  {
    heading: 'What a wrong answer breaks',
    scopes: ['bug-page'],
    rows: [
      {
        keys: 'esc enter w',
        hint: 'back',
        label: 'return to the question',
        effect: (state) => transitionTo({ ...state, overlay: null }),
      },
      { keys: 'down j', label: 'one line down', effect: move('line', 1) },
      { keys: 'up k', label: 'one line up', effect: move('line', -1) },
      { keys: 'page-down', label: 'one page down', effect: move('page', 1) },
      { keys: 'page-up', label: 'one page up', effect: move('page', -1) },
    ],
  },
];
