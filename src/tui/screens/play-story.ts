/** The playground's story: the newest move with its explanation, and what comes next. PgUp shows the earlier moves. */
import type { PlayedCommand, PlayMood, PlayState } from '../../schema/playground.js';
import { formatQuantity } from '../../views/words/words.js';
import { framedRows } from '../parts/frame.js';
import { paragraphRows } from '../parts/rows.js';
import { isFollowingScenario } from '../state/play-selection.js';
import type { PlayView, State } from '../state/state.js';
import { accent, bad, bold, dim, good, type Paint, plainPaint, warn } from '../terminal/look.js';
import { wrapText } from '../terminal/width.js';

/** With the frame. */
type StorySize = { readonly rows: number; readonly columns: number };

export type PlayMoment = { readonly state: State; readonly playView: PlayView; readonly playState: PlayState };

/** `hiddenRows` counts the rows that are left out at the start of the newest move's explanation. */
type StoryPage = { readonly title: string; readonly lines: readonly string[]; readonly hiddenRows?: number };

const linesOf = (text: string, paint: Paint, width: number): readonly string[] =>
  wrapText(text, width).map((line) => paint(line));

export function storyRows(at: PlayMoment, size: StorySize): readonly string[] {
  const { historyScrollRows } = at.playView;
  const room = size.rows - 2;
  const width = size.columns - 4;
  const all = wholeStory(at, width);
  const isNewest = historyScrollRows === 0;
  const below = isNewest ? 0 : Math.min(historyScrollRows - 1, Math.max(0, all.length - room));
  const {
    title,
    lines,
    hiddenRows = 0,
  }: StoryPage = isNewest
    ? newestStep(at, width, room)
    : { title: '', lines: all.slice(0, all.length - below).slice(-room) };
  const above = all.length - below - lines.length - (title === '' ? 0 : 1);
  const parts = [
    ...(title === '' ? [] : [{ text: title, paint: plainPaint }]),
    ...(below === 0 ? [] : [{ text: `${below} more below (PgDn)`, paint: warn }]),
  ];
  const tabs = [{ key: '', name: 'Story', isShown: true }];
  const more = hiddenRows > 0 ? `PgUp for ${hiddenRows} more` : 'PgUp for more';
  return framedRows(
    { tabs, parts, rightText: above > 0 ? more : '', isFocused: false, width: size.columns },
    Array.from({ length: room }, (_, row) => ` ${lines[row] ?? ''}`),
  );
}

/** The most that `historyScrollRows` can be. At 1, the story shows the end of all moves. */
export const storyScrollMax = (at: PlayMoment, { rows, columns }: StorySize): number =>
  1 + Math.max(0, wholeStory(at, columns - 4).length - (rows - 2));

function wholeStory(at: PlayMoment, width: number): readonly string[] {
  const { playedCommands } = at.playState;
  const moves = playedCommands.flatMap((move, place) => [
    ...(place === at.playView.openingCount ? answerLines(at, width) : []),
    ...move.comment.flatMap((paragraph) => linesOf(paragraph, accent, width)),
    ...linesOf(`${place + 1} › ${move.sentence}`, bold, width),
    ...explanationLines(move, width - 2).map((line) => `  ${line}`),
  ]);
  const answer = playedCommands.length <= at.playView.openingCount ? answerLines(at, width) : [];
  return [...moves, ...answer, ...violationLines(at, width), ...nextStepLines(at, width)];
}

/** Whether the game stands where it was opened. */
export const isAtOpening = ({ playView, playState }: PlayMoment): boolean =>
  playState.playedCommands.length === playView.openingCount && !playState.isUnsaved;

/** The answer to a question of `ask`. */
const answerLines = ({ state: { guide } }: PlayMoment, width: number): readonly string[] =>
  guide === null ? [] : linesOf(guide.steps[guide.index]?.text ?? '', plainPaint, width);

/** If the room is short, the explanation gives way to what comes next, and an ellipsis marks the cut. */
function newestStep(at: PlayMoment, width: number, room: number): StoryPage {
  const { state, playView, playState } = at;
  const count = playState.playedCommands.length;
  const move = playState.playedCommands.at(-1);
  const next = [...violationLines(at, width), ...nextStepLines(at, width)];
  if (move === undefined) return { title: '', lines: next.slice(-room) };
  if (isAtOpening(at) && state.guide !== null)
    return { title: state.guide.title, lines: [...answerLines(at, width), ...next.slice(-1)].slice(0, room) };
  if (count === playView.openingCount && state.tour !== null && count > 1) {
    const text = `${formatQuantity(count, 'move')} have led here. Your own moves are explained in this frame.`;
    return { title: '', lines: linesOf(text, dim, width).slice(0, room) };
  }
  // A second chosen value is no good news.
  const told = playState.chosenValues.length > 1 ? { ...move, moods: [] } : move;
  const explanation = explanationLines(told, width);
  const spare = Math.max(0, room - next.length);
  const title = `${count} › ${move.sentence}`;
  // A scenario opens with what it is about.
  if (count === 1 && move.comment.length > 0 && spare > 0) {
    const opening = paragraphRows(move.comment.join(' '), { columns: width, rowsMax: spare });
    return {
      title,
      lines: [...opening, ...(opening.length + explanation.length <= spare ? explanation : []), ...next],
    };
  }
  // A scenario's step often delivers several messages, and its point comes last.
  const ending = playState.scenarioProgress === null ? null : wholeEnding(told, width, spare);
  if (ending !== null) return { title, lines: [...ending, ...next], hiddenRows: explanation.length - ending.length };
  const kept = explanation.length <= spare ? explanation : explanationLines(told, width, spare);
  return { title, lines: [...kept, ...next].slice(-room) };
}

/** The longest end of the explanation that fits uncut, and has all sentences with a mood. Null if there is none. */
function wholeEnding(move: PlayedCommand, width: number, rowsMax: number): readonly string[] | null {
  const { explanation, moods } = move;
  for (let from = 0; from < explanation.length; from++) {
    const lines = explanationLines({ ...move, explanation: explanation.slice(from), moods: moods.slice(from) }, width);
    if (lines.length <= rowsMax) return lines;
    if ((moods[from] ?? null) !== null) break;
  }
  return null;
}

const moodPaints: { readonly [Mood in PlayMood]: Paint } = { chosen: good, rejected: warn };

/** Within `rowsMax`, a sentence with a mood is kept before the others. */
function explanationLines({ explanation, moods }: PlayedCommand, width: number, rowsMax = Infinity): readonly string[] {
  const sentences = explanation.map((text, index) => ({ text, mood: moods[index] ?? null, rows: [] as string[] }));
  let room = rowsMax;
  for (const sentence of sentences.toSorted((one, other) => +(one.mood === null) - +(other.mood === null))) {
    if (room === 0) break;
    const paint = sentence.mood === null ? plainPaint : moodPaints[sentence.mood];
    sentence.rows = paragraphRows(sentence.text, { columns: width, rowsMax: room }).map((row) => paint(row));
    room -= sentence.rows.length;
  }
  return sentences.flatMap(({ rows }) => rows);
}

function violationLines({ playState: { verdict } }: PlayMoment, width: number): readonly string[] {
  if (verdict.state === 'holds' || verdict.text === '') return [];
  const text = `${verdict.property === '' ? 'unknown' : verdict.property}: ${verdict.text}.`;
  return linesOf(text, verdict.state === 'violated' ? bad : warn, width);
}

/** The scenario's next step with its comment, or a first hint if there is no scenario. */
export function nextStepLines({ state, playView, playState }: PlayMoment, width: number): readonly string[] {
  const { scenarioProgress, playedCommands } = playState;
  if (scenarioProgress === null) {
    const hint = 'You deliver every message yourself. Press p to make the selected friend propose a film.';
    return playedCommands.length > 1 || state.tour !== null ? [] : linesOf(hint, accent, width);
  }
  const { nextComment, nextCommand, nextSentence } = scenarioProgress;
  // The comment tells what the nodes are about to do.
  const isHidden = state.quiz !== null && nextCommand !== null;
  const comment = isHidden ? [] : nextComment.flatMap((paragraph) => linesOf(paragraph, accent, width));
  if (nextCommand === null)
    return [...comment, ...linesOf('The scenario ends here. You can play on with moves of your own.', bold, width)];
  return isFollowingScenario(playView, playState)
    ? [...comment, ...linesOf(`next › ${nextSentence}`, bold, width)]
    : linesOf(`Make your own move, or press Right to play the scenario's next step: ${nextSentence}`, dim, width);
}
