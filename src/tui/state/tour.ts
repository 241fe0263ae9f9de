/** The lines at the top of the terminal. They show the tour's current task. */
import { alignLeft, shorten, widthOf, wrapText } from '../terminal/width.js';
import type { Direction } from './list-window.js';
import type { PlayState } from '../../schema/playground.js';
import type { HomeEntry, HomeTarget } from './menu.js';
import type { RunFacts } from './facts.js';
import { type State, type Tour, withView } from './state.js';
import { initialView } from './view.js';
import { marks, type TourMark } from './tour-marks.js';
import { challenges, defaultFilm, logTourSteps, type TourScreenState, type TourStep, tourSteps } from './tour-steps.js';

/**
 * The three parts ("tracks") of the tour. `hasOneLine` means that the home screen lists the track as one entry, instead
 * of listing each step.
 */
const tourTracks = [
  { title: 'Tour', steps: tourSteps, hasOneLine: true },
  { title: 'Log', steps: logTourSteps, hasOneLine: true },
  { title: 'Challenge', steps: challenges, hasOneLine: false },
] as const;

const tourTrackOf = (name: string) => tourTracks.find(({ steps }) => steps.some((step) => step.name === name));

/** Finds a step by its name, or by its number in the tour. Returns null if there is none. */
export const findStep = (name: string): TourStep | null =>
  tourTrackOf(name)?.steps.find((step) => step.name === name) ??
  (/^\d+$/.test(name) ? (tourSteps[Number(name) - 1] ?? null) : null);

const stepNames: readonly string[] = tourTracks.flatMap(({ steps }) => steps.map(({ name }) => name));

/** What may follow the command `tour`. The practice is no task: it has no number, and ] does not lead to it. */
export const tourNames: readonly string[] = [...stepNames, 'practice'];

/** Returns the name of the next or previous step, moving through all `tourTracks` in turn and wrapping around. */
export function adjacentStep(name: string, direction: Direction): string {
  const at = stepNames.indexOf(findStep(name)?.name ?? name);
  return stepNames[(at + direction + stepNames.length) % stepNames.length] ?? name;
}

/**
 * Updates `reached`, the names of the steps at which the student will resume the tour. Each part of the tour ("track")
 * has at most one entry. A completed track has none.
 */
function updateReachedSteps(reached: readonly string[], now: Tour | null): readonly string[] {
  if (now === null) return reached;
  const track = tourTrackOf(now.step);
  const next = now.isDone ? adjacentStep(now.step, 1) : now.step;
  const others = reached.filter((name) => tourTrackOf(name) !== track);
  return tourTrackOf(next) === track ? [...others, next] : others;
}

/** Updates the tour's entries on the home screen, so that they resume where the student stopped. */
export const withTourProgress = (entries: readonly HomeEntry[], reached: readonly string[]): readonly HomeEntry[] =>
  entries.map((entry) => {
    const track = entry.target.type === 'step' ? tourTrackOf(entry.target.name) : undefined;
    const name = reached.find((each) => tourTrackOf(each) === track) ?? '';
    const at = track?.hasOneLine === true ? track.steps.findIndex((step) => step.name === name) : -1;
    if (track === undefined || at < 1) return entry;
    return {
      ...entry,
      title: `${entry.title} (at task ${at + 1} of ${track.steps.length})`,
      target: { type: 'step', name },
    };
  });

/**
 * Sets `isDone` once the student has completed the step's task, and never clears it. If the task has become impossible,
 * sets `offTrackReason` to a hint on how to recover.
 */
export function updateTour(now: Tour, seen: Omit<TourScreenState, 'answer' | 'film'>): Tour {
  const step = findStep(now.step);
  if (now.isDone || step === null) return now;
  const all = { ...seen, answer: now.answer, film: now.film };
  if (step.isDone(all)) return { ...now, isDone: true, offTrackReason: null };
  const offTrackReason = step.offTrackReason?.(all) ?? null;
  return offTrackReason === now.offTrackReason ? now : { ...now, offTrackReason };
}

/** Starts the tour step `name`. Pass null to end the tour and give its screen rows back to the panes. */
export function withTourStep(state: State, name: string | null, film = defaultFilm): State {
  const step = name === null ? null : findStep(name);
  if (step === null) {
    const reachedTourSteps = updateReachedSteps(state.reachedTourSteps, state.tour);
    return withScreenSize({ ...state, tour: null, reachedTourSteps }, state.columns, state.rows + state.tourRows);
  }
  const tour = { step: step.name, isDone: false, offTrackReason: null, answer: '', film };
  // The tour's instructions assume the default layout, so restore it.
  const fresh = withView({ ...state, tour }, { ...initialView, nodes: state.view.nodes });
  return withScreenSize(fresh, state.columns, state.rows + state.tourRows);
}

/**
 * Returns the next or previous step of the tour.
 *
 * The tour tells a story in which friends use Paxos to agree on a film. The student proposes a film in the first step,
 * and later steps reuse that film.
 */
export function nextStepTarget(
  running: Extract<HomeTarget, { type: 'step' }>,
  direction: Direction,
  playState: PlayState | null,
): Extract<HomeTarget, { type: 'step' }> {
  const name = adjacentStep(running.name, direction);
  const continues = findStep(name)?.continues === true;
  const proposed = playState?.friends.find((friend) => friend.name === 'Amy')?.requestedValue;
  const film = continues ? (proposed ?? running.film) : running.film;
  if (film === undefined || (!continues && otherFilms.includes(film))) return { type: 'step', name };
  return { type: 'step', name, film };
}

/** The films of Amy's rivals. A step that begins a new game must give her another one. */
const otherFilms: readonly string[] = ['Barbie', 'Casablanca'];

/**
 * Whether the tour step `name` continues the previous step's game in the playground, instead of starting a new game.
 */
export const continuesGame = ({ tour, screen }: State, name: string): boolean =>
  screen === 'play' && tour?.isDone === true && findStep(name)?.continues === true;

/** Sets the size of the screen. `rows` is its whole height, including `tourRows`. */
export function withScreenSize(state: State, columns: number, rows: number): State {
  const tourRows = state.tour === null ? 0 : tourHeight(columns, rows);
  const left = rows - tourRows;
  return { ...state, columns, rows: left, tourRows };
}

/** Number of rows at the top of the terminal: for the task and a mark of the picture, or for the task's answer. */
function tourHeight(columns: number, rows: number): number {
  if (rows < 20) return 1;
  if (columns >= 160) return 2;
  return columns >= 80 ? 3 : 4;
}

const explanationOf = (step: TourStep | null, answer: string): string =>
  step === null ? '' : typeof step.explanation === 'string' ? step.explanation : (step.explanation[answer] ?? '');

/** Formats the current tour step as rows of text, with a label that names the step and says whether it is done. */
export function formatTour(
  { step: name, isDone, offTrackReason, answer, film }: Tour,
  commands: number | null,
  columns: number,
  rows: number,
): LabelledRows {
  const track = tourTrackOf(name) ?? tourTracks[0];
  const step = findStep(name);
  const place = `${track.title} ${track.steps.findIndex((each) => each.name === name) + 1} of ${track.steps.length}`;
  const label = isDone
    ? ` ${place}: done, press ] for the next task `
    : offTrackReason === null
      ? ` ${place} `
      : ` ${place}: try again `;
  const prepared = step?.setup.type === 'play' ? step.setup.commands.length : 0;
  const isCounted = isDone && step?.fewestCommands !== undefined && commands !== null;
  const taken = (commands ?? 0) - prepared;
  const fewer = taken > (step?.fewestCommands ?? 0) ? `; ${step?.fewestCommands} are enough` : '';
  const count = isCounted ? ` You took ${taken} moves${fewer}.` : '';
  const told = isDone ? explanationOf(step, answer) : (offTrackReason ?? step?.task ?? '');
  const text = told.replaceAll(defaultFilm, film);
  return { label, texts: rowsBesideLabel(label, `${text}${count}`, columns, rows) };
}

/** The mark of the picture that the tour explains in its last row; null if there is none, or the text needs the row. */
export function tourMarkOf({ step, isDone }: Tour, facts: RunFacts, texts: readonly string[]): TourMark | null {
  if (isDone || texts.length < 2 || texts.at(-1)?.trim() !== '') return null;
  return [...(findStep(step)?.marks ?? []), marks.lost].findLast((mark) => mark.isInSight?.(facts) ?? true) ?? null;
}

type LabelledRows = { readonly label: string; readonly texts: readonly string[] };

/** Wraps `text` into exactly `rows` rows. The first row leaves room for `label` on its left. */
function rowsBesideLabel(label: string, text: string, columns: number, rows: number): readonly string[] {
  const indent = widthOf(label) + 1;
  const lines = wrapBesideLabel(label, text, columns);
  return Array.from({ length: rows }, (_, index) => {
    // The last row gets all that is left, so that an ellipsis marks the cut.
    const line = index < rows - 1 ? (lines[index] ?? '') : shorten(lines.slice(index).join(' '), columns - 1, 0);
    return index === 0 ? alignLeft(line.slice(indent), columns - indent) : alignLeft(` ${line}`, columns);
  });
}

const wrapBesideLabel = (label: string, text: string, columns: number): readonly string[] =>
  wrapText(`${' '.repeat(widthOf(label) + 1)}${text}`, columns - 1);
