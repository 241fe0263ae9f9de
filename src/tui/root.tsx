/** The root component: header, content and footer. */
import { Box, Text } from 'ink';
import { useSyncExternalStore } from 'react';
import { type Glyphs, accent, bad, bold, goodChip, inverse, looks, warnChip } from './terminal/look.js';
import type { Store } from './store.js';
import { type ScreenCanvas, PaintedRows, type LivePanes, paintLivePanes } from './panes/live-panes.js';
import type { RunFacts } from './state/facts.js';
import { Footer } from './footer.js';
import {
  footerRowsFor,
  activeViewOf,
  currentLayout,
  isScreenTooSmall,
  screenColumnsMin,
  screenRowsMin,
} from './panes/layout.js';
import { Help, stepScopes } from './help.js';
import { HomeScreen } from './screens/home.js';
import { targetName } from './state/menu.js';
import { OpenList } from './screens/fault-panel.js';
import { currentPage } from './screens/page.js';
import { PageView } from './parts/page-view.js';
import { PlayScreen } from './screens/play-screen.js';
import type { State } from './state/state.js';
import { Line, Rows } from './parts/rows.js';
import { protocolScreenOf } from '../protocols/screens.js';
import { closeFrame } from './parts/frame.js';
import { nodePaneTitle, paintPicturePane } from './panes/node-pane.js';
import { NodeTable } from './panes/node-table.js';
import { Header } from './panes/header.js';
import { formatGuide, formatTour } from './state/tour.js';

type RootProps = { readonly store: Store; readonly canvas: ScreenCanvas; readonly glyphs: Glyphs };

export function Root({ store, canvas, glyphs }: RootProps) {
  useSyncExternalStore(store.subscribe, store.renderVersion);
  const { state, facts, panes } = store;
  return (
    <Box flexDirection="column">
      <TourLine state={state} facts={facts} />
      <Dashboard state={state} facts={facts} panes={panes} canvas={canvas} glyphs={glyphs} />
    </Box>
  );
}

type Props = {
  readonly state: State;
  readonly facts: RunFacts;
  readonly panes: LivePanes;
  readonly canvas: ScreenCanvas;
  readonly glyphs: Glyphs;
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
  const size = { columns: state.columns, rows, glyphs };
  const page = currentPage(state, facts);
  switch (activeViewOf(state)) {
    case 'home':
      return <HomeScreen home={state.home} columns={state.columns} rows={rows} />;
    case 'run':
      return <RunScreen {...props} />;
    case 'play':
      return <PlayScreen {...props} />;
    case 'list':
      return <OpenList state={state} facts={facts} rows={rows} glyphs={glyphs} />;
    case 'page':
      return page === null ? <Box height={rows} /> : <PageView page={page} {...size} />;
    case 'help':
      return (
        state.overlay?.type === 'help' && (
          <Help {...state.overlay} screen={state.screen} scopes={stepScopes(state)} {...size} />
        )
      );
  }
}

export function RunScreen({ state, facts, canvas, glyphs }: Omit<Props, 'panes'>) {
  // Before the first record, there is nothing to show of a run.
  if (state.screen === 'opening' && facts.cluster.preset === null) {
    const name = state.openedTarget === null ? 'the run' : targetName(state.openedTarget);
    return (
      <Box height={state.rows - footerRowsFor(state)} paddingLeft={1}>
        <Text {...looks.dim}>Opening {name} ...</Text>
      </Box>
    );
  }
  const layout = currentLayout(state, facts);
  const { columns, picture: arrangement, nodePaneRows: rows } = layout;
  const isAlone = layout.livePanes.rows === 0;
  const paintNodes = (now: RunFacts, momentMs: number): readonly string[] => {
    if (rows === 0) return [];
    if (arrangement !== null)
      return paintPicturePane(state, { ...now, elapsedMs: momentMs }, { arrangement, rows, isAlone });
    // Ink has drawn the table. The statistics and the lower edge of its frame follow.
    const statistics = protocolScreenOf(now).statisticsRows(now, columns - 2, layout.statisticsRows, glyphs);
    return closeFrame(nodePaneTitle(state, 'table', isAlone), statistics);
  };
  return (
    <>
      <Header state={state} facts={facts} rows={layout.headerRows} glyphs={glyphs} />
      <NodeTable state={state} facts={facts} layout={layout} glyphs={glyphs} />
      <PaintedRows
        canvas={canvas}
        paint={(now) => [
          ...paintNodes(now.facts, now.momentMs ?? now.facts.elapsedMs),
          ...paintLivePanes(now.panes, now.state, now.facts, layout, glyphs),
        ]}
      />
    </>
  );
}

function TourLine({ state, facts }: Pick<Props, 'state' | 'facts'>) {
  const { tour, columns, tourRows } = state;
  const guide = state.evidence ?? state.guide;
  if (guide !== null) {
    const { label, texts } = formatGuide(guide, columns, tourRows);
    const [first = '', ...others] = texts.map(bold);
    const chip = inverse(bold(label));
    return <Rows rows={[`${state.evidence === null ? chip : bad(chip)} ${first}`, ...others]} />;
  }
  if (tour === null) return null;
  const { label, texts } = formatTour(tour, facts.playState?.playedCommands.length ?? null, columns, tourRows);
  const [first = '', ...others] = texts.map(accent);
  const chip = tour.isDone ? goodChip : tour.offTrackReason === null ? inverse : warnChip;
  return <Rows rows={[`${chip(bold(label))} ${first}`, ...others]} />;
}
