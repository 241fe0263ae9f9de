/** The upper pane, which shows the nodes as a picture or as a table. This file has its frame, and paints the picture. */
import { currentWaits } from '../../views/cluster/waits.js';
import { flightProgress } from '../../views/trace/flights.js';
import { type FrameTab, type FrameTitle, framedRows } from '../parts/frame.js';
import type { Arrangement } from '../picture/arrange.js';
import { hindrances } from '../picture/hindrance.js';
import { networkOf, visibleFlights } from '../picture/network.js';
import { paintPicture } from '../picture/paint.js';
import { pictureOf } from '../../protocols/pictures.js';
import { nodesOf, type RunFacts } from '../state/facts.js';
import { selectionOf } from '../state/selected-message.js';
import type { State } from '../state/state.js';
import { warn } from '../terminal/look.js';
import { pendingWordOf } from '../state/pending-requests.js';

export const nodeTabs = (shown: 'picture' | 'table' | 'diagram' | 'charts'): readonly FrameTab[] => [
  { key: '0', name: 'Cluster', isShown: shown === 'picture' },
  { key: '1', name: 'Table', isShown: shown === 'table' },
  { key: '5', name: 'Diagram', isShown: shown === 'diagram' },
  { key: '6', name: 'Charts', isShown: shown === 'charts' },
];

/** @param isAlone Whether the screen is too short for a second pane. The title then offers the log, too. */
export function nodePaneTitle(state: State, shown: 'picture' | 'table', isAlone: boolean): FrameTitle {
  const tabs = nodeTabs(shown);
  return {
    tabs: isAlone ? [...tabs.slice(0, 2), { key: '2', name: 'Log', isShown: false }] : tabs,
    parts: shown === state.view.nodes ? [] : [{ text: 'no room for the picture', paint: warn }],
    isFocused: state.view.focus === 'nodes',
    width: state.columns,
  };
}

/** Paints the framed picture at the moment `facts.elapsedMs`. `rows` includes the frame. */
export function paintPicturePane(
  state: State,
  facts: RunFacts,
  {
    arrangement,
    rows,
    isAlone,
  }: { readonly arrangement: Arrangement; readonly rows: number; readonly isAlone: boolean },
): readonly string[] {
  const picture = pictureOf(facts);
  const groups = picture.groups.map((group) => ({
    ...group,
    cards: group.cards.map((card) => {
      const pendingWord = pendingWordOf(state, facts, card.node);
      return pendingWord === null ? card : { ...card, pendingWord };
    }),
  }));
  const lines = paintPicture({ ...picture, groups }, arrangement, networkOf(facts), selectionOf(state, facts)).rows();
  const parts = hindrances(facts).map((text) => ({ text, paint: warn }));
  const title = { ...nodePaneTitle(state, 'picture', isAlone), parts, rightText: picture.cornerText };
  return framedRows(
    title,
    Array.from({ length: rows - 2 }, (_, row) => lines[row] ?? ''),
  );
}

/** What moves in the picture at the moment `facts.elapsedMs`. */
export function pictureMotion(facts: RunFacts): 'messages' | 'timers' | 'nothing' {
  const { cluster, elapsedMs } = facts;
  if (cluster.isPaused) return 'nothing';
  const isMoving = visibleFlights(facts).some(
    (flight) =>
      flight.state === 'lost' || (flight.state === 'flying' && flightProgress(flight, cluster, elapsedMs) < 1),
  );
  if (isMoving) return 'messages';
  return nodesOf(facts).some((node) => currentWaits(node, facts).length > 0) ? 'timers' : 'nothing';
}
