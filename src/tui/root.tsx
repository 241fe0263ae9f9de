/** The root component: header, content and footer. */
import { Box, Text } from 'ink';
import { useSyncExternalStore } from 'react';
import { type Glyphs, bold, dim, goodChip, inverse, looks, paintAs, warnChip } from './terminal/look.js';
import type { Store } from './store.js';
import { type ScreenCanvas, PaintedRows, type LivePanes, paintLivePanes } from './panes/live-panes.js';
import type { RunFacts } from './state/facts.js';
import { Footer } from './footer.js';
import {
  footerRowsFor,
  activeViewOf,
  currentLayout,
  isScreenTooSmall,
  pageFrameOf,
  pageSizeOf,
  screenColumnsMin,
  screenRowsMin,
} from './panes/layout.js';
import { paintHelp, stepScopes } from './help.js';
import { homePainter } from './screens/home.js';
import type { HomePlayer } from './screens/home-player.js';
import { targetName } from './state/menu.js';
import { paintList } from './screens/fault-panel.js';
import { currentPage } from './screens/page.js';
import { paintPage } from './parts/page-view.js';
import { PlayScreen } from './screens/play-screen.js';
import { currentListPage, type State } from './state/state.js';
import { Line, Rows } from './parts/rows.js';
import { protocolScreenOf } from '../protocols/screens.js';
import { closeFrame } from './parts/frame.js';
import { nodePaneTitle, paintPicturePane } from './panes/node-pane.js';
import { paintStory } from './panes/story-pane.js';
import { withTimeLine } from './panes/time-line.js';
import type { OverlaidRows } from './parts/overlay.js';
import { stylePattern } from './terminal/width.js';
import { NodeTable } from './panes/node-table.js';
import { paintHeader } from './panes/header.js';
import { formatTour, tourMarkOf } from './state/tour.js';
import { paintQuiz } from './screens/quiz-screen.js';
import { isQuizShown } from './state/quiz.js';
import { paintNarration } from './panes/narration-rows.js';

type RootProps = Pick<Props, 'canvas' | 'glyphs' | 'player'> & { readonly store: Store };

export function Root({ store, ...props }: RootProps) {
  useSyncExternalStore(store.subscribe, store.renderVersion);
  const { state, facts, panes } = store;
  return (
    <Box flexDirection="column">
      <TourLine state={state} facts={facts} />
      <Dashboard state={state} facts={facts} panes={panes} {...props} />
    </Box>
  );
}

type Props = {
  readonly state: State;
  readonly facts: RunFacts;
  readonly panes: LivePanes;
  readonly canvas: ScreenCanvas;
  readonly glyphs: Glyphs;
  readonly player?: HomePlayer;
};

export function Dashboard(props: Props) {
  const { state, facts } = props;
  const { columns, rows } = state;
  if (isScreenTooSmall(columns, rows + state.tourRows))
    return (
      <Line text={`Too small: ${columns}x${rows + state.tourRows}, needs ${screenColumnsMin}x${screenRowsMin}.`} />
    );
  return (
    <Box flexDirection="column" width={columns}>
      <Content {...props} rows={rows - footerRowsFor(state)} />
      <Footer state={state} facts={facts} />
    </Box>
  );
}

/** The part of the screen above the footer. */
function Content({ rows, ...props }: Props & { readonly rows: number }) {
  const { state, facts, glyphs } = props;
  const view = activeViewOf(state);
  if (view === 'home') {
    const paint = homePainter(state.home, { columns: state.columns, rows });
    return <PaintedRows canvas={props.canvas} paint={() => paint((entry) => props.player?.factsOf(entry) ?? null)} />;
  }
  if (view === 'quiz' && state.quiz !== null) return <Rows rows={paintQuiz(state, state.quiz, facts)} />;
  if (view === 'play') return <PlayScreen {...props} />;
  if (view === 'run' || pageFrameOf(state) !== null) return <RunScreen {...props} />;
  return (
    <Box height={rows} flexDirection="column">
      <Rows rows={paintOpenPage(state, facts, glyphs)} />
    </Box>
  );
}

/** Paints the help, the list or the page that is open. */
function paintOpenPage(state: State, facts: RunFacts, glyphs: Glyphs): readonly string[] {
  const { overlay, screen } = state;
  const size = pageSizeOf(state);
  if (overlay?.type === 'help') return paintHelp({ ...overlay, screen, scopes: stepScopes(state) }, size, glyphs);
  const list = currentListPage(state);
  if (list !== null)
    return paintList(list, { state, facts, glyphs, width: size.columns, rows: size.rows }, size.isFramed === true);
  const page = currentPage(state, facts);
  return page === null ? [] : paintPage(page, size, glyphs);
}

/** The open page in a frame that ends with its text, so that as much of the run as possible stays in sight. */
function framedPage(state: State, facts: RunFacts, glyphs: Glyphs): OverlaidRows | null {
  const frame = pageFrameOf(state);
  if (frame === null) return null;
  const [title, ...lines] = paintOpenPage(state, facts, glyphs);
  if (title === undefined) return null;
  const end = lines.findLastIndex((line) => line.replace(stylePattern, '').trim() !== '') + 1;
  const rows = [title, ...closeFrame({ isFocused: true, width: frame.width }, lines.slice(0, end + 1))];
  return { ...frame, top: state.tourRows + frame.top, rows };
}

export function RunScreen({ state, facts, canvas, glyphs }: Omit<Props, 'panes'>) {
  // Before the first record, there is nothing to show of a run.
  if (facts.cluster.preset === null && facts.events.total === 0 && facts.endReason === null) {
    const name = state.openedTarget === null ? 'the run' : targetName(state.openedTarget);
    return (
      <Box height={state.rows - footerRowsFor(state)} paddingLeft={1}>
        <Text {...looks.dim}>Opening {name} ...</Text>
      </Box>
    );
  }
  const layout = currentLayout(state, facts);
  const { columns, picture: arrangement, nodePaneRows: rows } = layout;
  const isAlone = layout.livePanes.rows === 0 && layout.storyRows === 0;
  const paintNodes = (now: RunFacts, momentMs: number): readonly string[] => {
    const moving = { ...now, elapsedMs: momentMs, firstRowMs: now.elapsedMs };
    if (arrangement !== null) return paintPicturePane(state, moving, { arrangement, rows, isAlone });
    // Ink has drawn the table. The statistics and the lower edge of its frame follow.
    const statistics = protocolScreenOf(now).statisticsRows(now, columns - 2, layout.statisticsRows, glyphs);
    return closeFrame(nodePaneTitle(state, 'table', isAlone), statistics);
  };
  const header = (now: RunFacts): readonly string[] => paintHeader(state, now, layout.headerRows, glyphs);
  // Only Ink can redraw the table, so all else on its screen waits for Ink, too.
  const hasTable = layout.nodeTable.rows > 0;
  return (
    <>
      {hasTable && <Rows rows={header(facts)} />}
      <NodeTable state={state} facts={facts} layout={layout} glyphs={glyphs} />
      <PaintedRows
        canvas={canvas}
        overlay={framedPage(state, facts, glyphs)}
        isStill={hasTable}
        paint={(now) => {
          const above = hasTable ? [] : header(now.facts);
          const story = paintStory(now.state, now.facts, layout.storyRows, (arrangement?.ruleY ?? null) === null);
          const panes = paintLivePanes(now.panes, now.state, now.facts, layout, glyphs);
          const momentMs = now.momentMs ?? now.facts.elapsedMs;
          const narration = paintNarration(state, { ...now.facts, elapsedMs: momentMs });
          if (rows === 0) return [...above, ...panes, ...story, ...narration];
          const nodes = paintNodes(now.facts, momentMs);
          return [...above, ...withTimeLine(nodes, state, now.facts), ...story, ...panes, ...narration];
        }}
      />
    </>
  );
}

function TourLine({ state, facts }: Pick<Props, 'state' | 'facts'>) {
  const { tour, columns, tourRows } = state;
  if (tour === null) return null;
  if (isQuizShown(state)) return activeViewOf(state) === 'quiz' ? null : <Box height={tourRows} />;
  const { label, texts } = formatTour(tour, facts.playState?.playedCommands.length ?? null, columns, tourRows);
  const mark = tourMarkOf(tour, facts, texts);
  const markRows = mark === null ? [] : [` ${paintAs(mark.sample.look, mark.sample.text)}  ${dim(mark.meaning)}`];
  const [first = '', ...others] = [...texts.slice(0, texts.length - markRows.length).map(bold), ...markRows];
  const chip = tour.isDone ? goodChip : tour.offTrackReason === null ? inverse : warnChip;
  return <Rows rows={[`${chip(bold(label))} ${first}`, ...others]} />;
}
