/** The layout of the playground: the picture, and under it the diagram, the story and the timers. */
import { footerRowsFor, wantsSmallDiagram } from '../panes/layout.js';
import { type Arrangement, arrange } from '../picture/arrange.js';
import type { Picture } from '../picture/model.js';
import { playSceneOf } from '../picture/play-picture.js';
import type { RunFacts } from '../state/facts.js';
import { isFollowingScenario } from '../state/play-selection.js';
import { nextStepLines, type PlayMoment } from './play-story.js';
import { isDiagramShown } from '../state/state.js';

/** The heights of the panes include their frames. A pane of height 0 is hidden. */
export type PlayLayout = {
  readonly pictureRows: number;
  readonly diagramRows: number;
  /** The story and the timers stand side by side. */
  readonly lowerRows: number;
  readonly storyColumns: number;
  /** Under a diagram that has the story's place: the scenario's next step, without a frame. */
  readonly nextStepRows: number;
};

/** A shorter screen needs every row for cards and story, and has the state of the decision in the first. */
export const playHeaderRowsOf = ({ rows }: PlayMoment['state']): number => (rows < 30 ? 1 : 2);

const frameRows = 2;
const sideBySideColumnsMin = 110;
const timerColumns = 52;
/** On a shorter screen, a diagram that has the focus takes the place of the picture, too. */
const pictureAboveDiagramRowsMin = 34;
const smallDiagramRowsMin = 9;

/** The picture in a pane of this height; null if it does not fit. The frame's lower edge stands for its caption. */
export const arrangeInPane = (picture: Picture, columns: number, rows: number): Arrangement | null =>
  arrange({ ...picture, captions: [] }, columns - 2, rows - frameRows);

export function playLayoutOf(at: PlayMoment, facts: RunFacts): PlayLayout {
  const { state, playView, playState } = at;
  const { columns, rows } = state;
  const room = rows - playHeaderRowsOf(state) - footerRowsFor(state);
  const hasTimers = playView.focus === 'timers';
  const storyColumns = !hasTimers ? columns : columns >= sideBySideColumnsMin ? columns - timerColumns : 0;
  const hidden = { pictureRows: 0, diagramRows: 0, lowerRows: 0, storyColumns, nextStepRows: 0 };
  const pictureRows = Math.min(pictureRowsOf(at), Math.max(frameRows, room - 3));
  if (isDiagramShown(state) && !hasTimers) {
    const isAlone = playView.focus === 'diagram' && rows < pictureAboveDiagramRowsMin;
    const rest = room - (isAlone ? 0 : pictureRows);
    const ahead = isFollowingScenario(playView, playState) ? nextStepLines(at, columns - 2).length : 0;
    const nextStepRows = Math.min(ahead, Math.floor(rest / 5));
    return { ...hidden, pictureRows: room - rest, diagramRows: rest - nextStepRows, nextStepRows };
  }
  // The footer's prompts take their rows from the story, so that the picture stays where it is.
  const spare = rows - playHeaderRowsOf(state) - 1 - pictureRows - storyRowsWanted(at);
  const diagramRows = wantsSmallDiagram(state, facts) && spare >= smallDiagramRowsMin ? spare : 0;
  const padding = diagramRows > 0 ? 0 : Math.max(0, spare - 2);
  const lowerRows = room - pictureRows - padding - diagramRows;
  return { ...hidden, pictureRows: pictureRows + padding, diagramRows, lowerRows };
}

/** A tour has its task above the screen, and needs less of the story. The answer to a question needs more. */
function storyRowsWanted({ state: { rows, tour, guide } }: PlayMoment): number {
  if (rows < 20) return 3;
  if (guide !== null) return 9;
  return rows >= 30 ? 9 : tour === null ? 8 : 5;
}

function pictureRowsOf(at: PlayMoment): number {
  const { columns, rows } = at.state;
  const below = isDiagramShown(at.state) && rows >= pictureAboveDiagramRowsMin ? rows >> 1 : storyRowsWanted(at);
  const rowsMax = rows - playHeaderRowsOf(at.state) - 1 - below;
  return (arrangeInPane(playSceneOf(at.playState).picture, columns, rowsMax)?.height ?? 1) + frameRows;
}
