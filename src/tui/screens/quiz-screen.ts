/**
 * The screen of a question: the picture, and under it the question or its answer. It has no log, no timeline and no
 * state of the decision, since each of them knows more than the node.
 */
import { pictureOf } from '../../protocols/pictures.js';
import { ownCommand } from '../../system/own-command.js';
import type { Practice } from '../../views/quiz/practice.js';
import type { Choice, Grade, NodeQuestion } from '../../views/quiz/question.js';
import { ruleNames, ruleTexts } from '../../views/quiz/situation.js';
import { type Phrase, phrase } from '../../views/words/phrase.js';
import { printable } from '../../views/words/printable.js';
import { footerRowsFor } from '../panes/layout.js';
import { framedRows } from '../parts/frame.js';
import { arrange } from '../picture/arrange.js';
import { type Span, span, valueSpan } from '../picture/model.js';
import { networkOf } from '../picture/network.js';
import { networkBefore, pictureSeenBy } from '../picture/one-node.js';
import { paintPicture } from '../picture/paint.js';
import { ValuesInSight } from '../picture/values.js';
import type { RunFacts } from '../state/facts.js';
import { countRight, plannedQuestions, scoreText } from '../state/quiz.js';
import type { Quiz, State } from '../state/state.js';
import { bold, dim, type LookName, paintAs } from '../terminal/look.js';
import { truncate, widthOf } from '../terminal/width.js';

const frameRows = 2;
const marginColumns = 4;

/** The question also takes the rows of the tour, whose text may explain the very step. */
const heightOf = (state: State): number => state.rows + state.tourRows - footerRowsFor(state);

export const quizScrollMax = (state: State, quiz: Quiz): number =>
  Math.max(0, linesOf(quiz, state.columns).length + frameRows - heightOf(state));

/** Under `picture`, a frame shows `room` of the `lines`, from the line `first` on. */
type QuizLayout = {
  readonly picture: readonly string[];
  readonly lines: readonly string[];
  readonly first: number;
  readonly room: number;
};

function quizLayoutOf(state: State, quiz: Quiz, facts: RunFacts): QuizLayout {
  const { columns } = state;
  const { question } = quiz;
  const lines = linesOf(quiz, columns);
  const height = heightOf(state);
  // The frame has the same height before and after any answer, so that the picture stays put.
  const tallest = (question?.choices ?? []).reduce(
    (rows, choice) => Math.max(rows, linesOf({ ...quiz, choice }, columns).length),
    linesOf({ ...quiz, choice: null }, columns).length,
  );
  const picture = question === null ? [] : pictureRows(question, quiz, facts, columns, height - frameRows - tallest);
  const room = height - picture.length - frameRows;
  const first = Math.min(quiz.scrolledRows, quizScrollMax(state, quiz));
  return { picture, lines, first, room };
}

/** The index of the answer that is offered in this row of the terminal; null if there is none. */
export function quizChoiceAt(row: number, state: State, facts: RunFacts): number | null {
  const { quiz, columns } = state;
  if (quiz?.question == null || quiz.choice !== null) return null;
  const { picture, first, room } = quizLayoutOf(state, quiz, facts);
  const line = row - picture.length - 1;
  if (line < 0 || line >= room) return null;
  const width = columns - marginColumns;
  const paragraphs = questionParagraphs(quiz.question, null, width);
  const firstChoice = paragraphs.length - quiz.question.choices.length;
  const indexes = paragraphs.flatMap((spans, index) => wrapSpans(spans, width).map(() => index - firstChoice));
  const index = indexes[first + line] ?? -1;
  return index < 0 ? null : index;
}

export function paintQuiz(state: State, quiz: Quiz, facts: RunFacts): readonly string[] {
  const { columns } = state;
  const { question } = quiz;
  const { picture, lines, first, room } = quizLayoutOf(state, quiz, facts);
  const hasMore = first + room < lines.length;
  const name = question === null ? 'Your practice' : `You are ${printable(question.name)}`;
  const title = {
    tabs: [{ key: '', name, isShown: true }],
    parts: hasMore ? [{ text: 'Down for more', paint: bold }] : [{ text: question?.role ?? '', paint: dim }],
    rightText: question === null ? '' : placeText(quiz),
    isFocused: true,
    width: columns,
  };
  return [
    ...picture,
    ...framedRows(
      title,
      Array.from({ length: room }, (_, row) => ` ${lines[first + row] ?? ''}`),
    ),
  ];
}

function placeText(quiz: Quiz): string {
  const { answers, choice, practice } = quiz;
  const number = answers.length + (choice === null ? 1 : 0);
  const count = practice?.questions.length ?? number;
  if (number > count) return `once more: ${number - count} of ${plannedQuestions(quiz).length - count}`;
  return `question ${number}${practice === null ? '' : ` of ${count}`} · ${countRight(answers)} right`;
}

/** At most `rows` rows; none if the picture does not fit. */
function pictureRows(
  { step, name, situation }: NodeQuestion,
  { choice }: Quiz,
  facts: RunFacts,
  columns: number,
  rows: number,
): readonly string[] {
  const { log, ...rest } = pictureOf(facts);
  const kept = log === null || situation.slot === null ? {} : { keptInSight: Math.min(situation.slot, log.end) };
  const whole = { ...rest, log: log && { ...log, ...kept }, captions: [] };
  const arrangement = rows > frameRows ? arrange(whole, columns - 2, rows - frameRows) : null;
  if (arrangement === null) return [];
  const [picture, network, text] =
    choice === null
      ? [pictureSeenBy(step.node, whole), networkBefore(step), `Before ${name} acts: it cannot see into the others`]
      : [whole, networkOf(facts), `After ${name} has acted`];
  const lines = paintPicture(picture, arrangement, network, { node: step.node, message: null }).rows();
  return framedRows(
    { tabs: [], parts: [{ text: printable(text), paint: bold }], isFocused: false, width: columns },
    lines,
  );
}

function linesOf(quiz: Quiz, columns: number): readonly string[] {
  const { question, choice, practice } = quiz;
  const width = columns - marginColumns;
  const paragraphs = question
    ? questionParagraphs(question, choice, width)
    : practice
      ? resultParagraphs(quiz, practice)
      : [];
  return paragraphs.flatMap((spans) => wrapSpans(spans, width));
}

type Paragraph = readonly Span[];

const gradeChips: { readonly [grade in Grade]: Span } = {
  right: span('Right:', 'good'),
  allowed: span('Safe, but unhelpful:', 'warn'),
  wrong: span('Wrong:', 'bad'),
};

function questionParagraphs(question: NodeQuestion, choice: Choice | null, width: number): readonly Paragraph[] {
  const { facts, prompt, choices, name } = question;
  const values = new ValuesInSight(
    facts.flat().flatMap((each) => (typeof each === 'string' ? [] : valueSpan(each.value))),
  );
  const spans = (words: Phrase): Paragraph =>
    words.map((each) =>
      typeof each === 'string'
        ? span(printable(each))
        : span(`"${values.cut(each.value, Math.floor(width / 3))}"`, 'voted'),
    );
  if (choice === null) {
    const offered = choices.map(({ text }, index) => [span(`  ${index + 1} `, 'key'), ...spans(text)]);
    return [...facts.map(spans), [span(prompt, 'bold')], ...offered];
  }
  const done = choices.filter((each) => each.grade === 'right' && each.isAlternative !== true && each !== choice);
  return [
    ...facts.map(spans),
    [gradeChips[choice.grade], ...spans(phrase` ${choice.text}.`)],
    ...done.map(({ text }) => [span(`${printable(name)}'s move:`, 'good'), ...spans(phrase` ${text}.`)]),
    spans(choice.explanation),
  ];
}

const gradeWords: { readonly [grade in Grade]: string } = {
  right: 'right',
  allowed: 'safe but unhelpful',
  wrong: 'wrong',
};

function resultParagraphs({ answers }: Quiz, { questions, seed }: Practice): readonly Paragraph[] {
  const first = answers.slice(0, questions.length);
  const again = answers.slice(questions.length);
  const rules = ruleNames.flatMap((name) => {
    const own = first.filter(({ rule }) => rule === name);
    const look: LookName = own.length === 0 ? 'dim' : countRight(own) === own.length ? 'good' : 'warn';
    const second = again.filter(({ rule }) => rule === name).map(({ grade }) => `; asked again: ${gradeWords[grade]}`);
    return [
      [span(ruleTexts[name])],
      [span(`  ${own.length === 0 ? 'not asked' : scoreText(own)}${second.join('')}`, look)],
    ];
  });
  return [
    [span(`${scoreText(first)}.`, 'bold')],
    [],
    ...rules,
    [],
    [span('The same questions: ', 'dim'), span(`${ownCommand} tour practice --seed ${seed}`)],
    [span('For more, press Q in a run or in the playground.', 'dim')],
  ];
}

/** Breaks at spaces. A word may consist of several spans, such as a value and its full stop. */
function wrapSpans(spans: Paragraph, width: number): readonly string[] {
  const words = [''];
  for (const { text, look } of spans) {
    const [first = '', ...others] = text.split(' ').map((word) => word && paintAs(look, truncate(word, width - 1)));
    words[words.length - 1] += first;
    for (const word of others) words.push(word);
  }
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    if (last === undefined || widthOf(last) + 1 + widthOf(word) > width) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}
