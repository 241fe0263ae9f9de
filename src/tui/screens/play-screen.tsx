/** The playground's screen: a header, the picture, and under it the story, the timers or the diagram. */
import type { PlayState } from '../../schema/playground.js';
import { formatList, knownByText } from '../../views/words/words.js';
import { paintDiagram } from '../panes/diagram-pane.js';
import { type LivePanes, PaintedRows, type ScreenCanvas } from '../panes/live-panes.js';
import { closeFrame } from '../parts/frame.js';
import { type Segment, SegmentRow } from '../parts/rows.js';
import type { RunFacts } from '../state/facts.js';
import { isDiagramFocused, type State } from '../state/state.js';
import { type Glyphs, looks } from '../terminal/look.js';
import { playLayoutOf } from './play-layout.js';
import { playPictureRows, playTabs, timerRows } from './play-panes.js';
import { nextStepLines, storyRows } from './play-story.js';

type Props = {
  readonly state: State;
  readonly facts: RunFacts;
  readonly panes: LivePanes;
  readonly canvas: ScreenCanvas;
  readonly glyphs: Glyphs;
};

export function PlayScreen({ state, facts, panes, canvas, glyphs }: Props) {
  const { columns, playView } = state;
  const { playState } = facts;
  if (playView === null || playState === null) return null;
  const at = { state, playView, playState };
  const { pictureRows, diagramRows, lowerRows, storyColumns, nextStepRows } = playLayoutOf(at, facts);
  const diagram = (): readonly string[] => {
    const tabs = pictureRows === 0 ? playTabs('diagram') : [{ key: '5', name: 'Diagram', isShown: true }];
    const size = { width: columns - 2, rows: diagramRows - 1 };
    const options = { state, facts, glyphs, tabs, view: panes.diagram, highlightedEvent: null, ...size };
    const [top = '', ...lines] = paintDiagram(options);
    return [top, ...closeFrame({ isFocused: isDiagramFocused(state), width: columns }, lines)];
  };
  const story = lowerRows > 0 && storyColumns > 0 ? storyRows(at, { rows: lowerRows, columns: storyColumns }) : [];
  const timers = lowerRows > 0 && storyColumns < columns ? timerRows(at, lowerRows, columns - storyColumns) : [];
  const lower = Array.from({ length: lowerRows }, (_, row) => `${story[row] ?? ''}${timers[row] ?? ''}`);
  const next = nextStepRows === 0 ? [] : nextStepLines(at, columns - 2).slice(-nextStepRows);
  return (
    <>
      <SegmentRow segments={headerSegments(playState)} columns={columns} glyphs={glyphs} />
      <PaintedRows
        canvas={canvas}
        paint={({ playMove = null }) => [
          ...(pictureRows === 0 ? [] : playPictureRows(at, pictureRows, playMove)),
          ...(diagramRows === 0 ? [] : diagram()),
          ...lower,
          ...next.map((line) => ` ${line}`),
        ]}
      />
    </>
  );
}

function headerSegments({ title, scenarioProgress, verdict, ...played }: PlayState): readonly Segment[] {
  const safety: Segment = {
    holds: { text: ' SAFE ', look: looks.goodChip },
    violated: { text: ` VIOLATED ${verdict.property} `, look: looks.alarm },
    unknown: { text: ' unknown ', look: looks.warnChip },
    withheld: { text: ' this Paxos has a bug ', look: looks.warnChip },
  }[verdict.state];
  const step: Segment =
    scenarioProgress === null
      ? { text: '', look: looks.dim }
      : { text: `step ${scenarioProgress.playedCount} of ${scenarioProgress.commandCount}`, look: looks.bold };
  return [safety, { text: title, look: looks.bold }, chosenValuesSegment(played), step];
}

/** The chosen value, and how many nodes have learned it. If two values are chosen, both are shown without a count. */
function chosenValuesSegment({ chosenValues, friends }: Pick<PlayState, 'chosenValues' | 'friends'>): Segment {
  const [first] = chosenValues;
  if (first === undefined) return { text: 'nothing is chosen', look: looks.dim };
  if (chosenValues.length > 1)
    return { text: `${formatList(chosenValues.map(({ value }) => value))} are CHOSEN`, look: looks.bad };
  return { text: `${first.value} is CHOSEN (${knownByText(first.learnedBy, friends.length)})`, look: looks.good };
}
