/** The user answers for the nodes: in a run after Q, or in a practice. No answer ever enters the run. */
import { hashNumbers, seededRandom } from '../../faults/random.js';
import { situationsBetween } from '../../timeline/situations.js';
import type { NodeQuestion } from '../../views/quiz/question.js';
import { hasWrongChoice, questionOf } from '../../views/quiz/question-words.js';
import { type FoundSituation, richnessOf, whyNoQuestions } from '../../views/quiz/situation-finder.js';
import type { RunFacts } from './facts.js';
import { isPauseExpected } from './pending-requests.js';
import { type KeyEffect, type Quiz, type QuizAnswer, type State, transitionTo, withFooterNotice } from './state.js';

export const newQuiz: Quiz = {
  answers: [],
  practice: null,
  ownsPause: false,
  isStepping: false,
  question: null,
  choice: null,
  scrolledRows: 0,
};

/** Whether a question, or the result of a practice, has the screen and the keys. */
export const isQuizShown = ({ quiz }: State): boolean => quiz !== null && (quiz.question ?? quiz.practice) !== null;

/** The moment before the node acts, until the user has answered. Null without a question. */
export const eventOfQuiz = ({ quiz }: State): number | null =>
  quiz?.question == null ? null : quiz.question.event - (quiz.choice === null ? 1 : 0);

export const withQuestion = (state: State, quiz: Quiz, question: Quiz['question']): State => ({
  ...state,
  quiz: { ...quiz, isStepping: false, question, choice: null, scrolledRows: 0 },
});

/**
 * Asks about one of the events that a step has passed: the kind that was asked least, and of those the richest. A
 * question without a wrong choice is asked only once for each rule.
 */
export function askAboutStep(state: State, { events, cluster }: RunFacts, after: number): State {
  const { quiz, atEvent } = state;
  const { preset } = cluster;
  if (quiz?.isStepping !== true) return state;
  const last = atEvent ?? events.total;
  if (preset === null || last <= after) return withQuestion(state, quiz, null);
  // In the playground, a command can start another cluster.
  const refusal = whyNoQuestions(preset);
  if (refusal !== null) return withFooterNotice({ ...state, quiz: null }, refusal, 'warning');
  const timesAsked = ({ situation }: FoundSituation): number =>
    quiz.answers.filter(({ rule, move }) => rule === situation.rule && move === situation.move).length;
  const isWorthAsking = ({ situation }: FoundSituation): boolean =>
    quiz.answers.every(({ rule, couldFail }) => couldFail || rule !== situation.rule) ||
    hasWrongChoice(situation, preset.configuration);
  const found = situationsBetween(events, cluster, after, last)
    .toSorted(
      (one, other) => timesAsked(one) - timesAsked(other) || richnessOf(other.situation) - richnessOf(one.situation),
    )
    .find(isWorthAsking);
  if (found === undefined) return withQuestion(state, quiz, null);
  const question: NodeQuestion = questionOf(
    found,
    preset.configuration,
    seededRandom(hashNumbers(preset.seed, found.event)),
  );
  return withQuestion({ ...state, notice: null }, quiz, question);
}

/** The questions of a practice, and after them one for each rule that was missed among these. */
export function plannedQuestions({ practice, answers }: Quiz): readonly NonNullable<Quiz['question']>[] {
  if (practice === null) return [];
  const missed = answers.slice(0, practice.questions.length).filter(({ grade }) => grade !== 'right');
  const again = practice.spares.filter(({ situation }) => missed.some(({ rule }) => rule === situation.rule));
  return [...practice.questions, ...again];
}

export const withNextQuestion = (state: State, quiz: Quiz): State =>
  withQuestion(state, quiz, plannedQuestions(quiz)[quiz.answers.length] ?? null);

export const countRight = (answers: readonly QuizAnswer[]): number =>
  answers.filter(({ grade }) => grade === 'right').length;

export function scoreText(answers: readonly QuizAnswer[]): string {
  const allowed = answers.filter(({ grade }) => grade === 'allowed').length;
  return `${countRight(answers)} of ${answers.length} right${allowed === 0 ? '' : `, ${allowed} safe but unhelpful`}`;
}

export function withoutQuiz(state: State): State {
  const { answers } = state.quiz ?? newQuiz;
  const text = answers.length === 0 ? 'No more questions.' : `No more questions: ${scoreText(answers)}.`;
  return withFooterNotice({ ...state, quiz: null }, text, 'info');
}

/** Ends the questions of a run, and the pause that they began. */
export const endQuiz: KeyEffect = (state, facts) =>
  state.quiz?.ownsPause === true && facts.endReason === null && isPauseExpected(state, facts)
    ? transitionTo(withoutQuiz(state), { type: 'request', request: { type: 'resume-cluster' }, doneText: '' })
    : transitionTo(withoutQuiz(state));
