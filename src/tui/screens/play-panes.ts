/** Paints the playground's picture and its timers, and finds what stands at a position in them. */
import { timerActionText } from '../../views/words/play-words.js';
import { formatQuantity } from '../../views/words/words.js';
import { borderPaint, type FrameTab, framedRows } from '../parts/frame.js';
import { cardAt } from '../picture/arrange.js';
import { paintPicture } from '../picture/paint.js';
import { type PlayMove, playMessageText, playSceneOf } from '../picture/play-picture.js';
import { messageAt, routesOf } from '../picture/routes.js';
import { firstVisibleLine } from '../state/list-window.js';
import { markedPlayMessage, selectedFriend } from '../state/play-selection.js';
import type { PlayNode } from '../../schema/playground.js';
import { drawnOrder } from '../state/selected-message.js';
import type { PlayPane } from '../state/state.js';
import { bold, dim, inverse, paintAs } from '../terminal/look.js';
import { alignLeft, truncate, widthOf } from '../terminal/width.js';
import { arrangeInPane } from './play-layout.js';
import type { PlayMoment } from './play-story.js';

export const playTabs = (shown: PlayPane): readonly FrameTab[] => [
  { key: '0', name: 'Cluster', isShown: shown === 'messages' || shown === 'timers' },
  { key: '1', name: 'Friends', isShown: shown === 'friends' },
  { key: '5', name: 'Diagram', isShown: shown === 'diagram' },
];

/** The picture in the middle of a pane of `rows` rows. `top` is its first row inside the frame. */
function placedScene({ state, playState }: PlayMoment, rows: number, move: PlayMove | null) {
  const scene = playSceneOf(playState, move);
  const arrangement = arrangeInPane(scene.picture, state.columns, rows);
  return { ...scene, arrangement, top: (rows - 2 - (arrangement?.height ?? 1)) >> 1 };
}

export function friendsAsDrawn(at: PlayMoment, rows: number): readonly PlayNode[] {
  const { arrangement } = placedScene(at, rows, null);
  const { friends } = at.playState;
  return arrangement === null
    ? friends
    : drawnOrder(arrangement).flatMap((id) => friends.filter(({ node }) => node === id));
}

export function playPictureRows(at: PlayMoment, rows: number, move: PlayMove | null): readonly string[] {
  const { state, playView, playState } = at;
  const { picture, network, arrangement, top, movingKeys } = placedScene(at, rows, move);
  const marked = markedPlayMessage(playView, playState);
  // A message that travels alone has the only lit path.
  const key = movingKeys.length === 0 ? marked?.key : movingKeys.length === 1 ? movingKeys[0] : undefined;
  const node = selectedFriend(playView, playState)?.node ?? null;
  const selection = { node, message: key === undefined ? null : { key, text: '' } };
  const lines =
    arrangement === null
      ? [dim(' no room for the picture')]
      : paintPicture(picture, { ...arrangement, captionY: arrangement.height }, network, selection).rows();
  const { focus } = playView;
  const frame = { isFocused: focus === 'messages' || focus === 'friends', width: state.columns };
  const title = { ...frame, tabs: playTabs(focus === 'diagram' ? 'messages' : focus), rightText: picture.cornerText };
  const framed = framedRows(
    title,
    Array.from({ length: rows - 2 }, (_, row) => lines[row - top] ?? ''),
  );
  const count = playState.messages.length;
  const left = marked === undefined ? '' : truncate(playMessageText(marked), state.columns - 9);
  const caption = left === '' ? '' : ` ${paintAs('key', '›')} ${bold(left)} `;
  const room = state.columns - 3 - widthOf(caption);
  const waiting = ` ${count === 0 ? 'no message waits' : count === 1 ? '1 message waits' : `${count} messages wait`} `;
  const right = widthOf(waiting) < room ? waiting : '';
  const border = borderPaint(frame);
  const edge = `${border('╰─')}${caption}${border('─'.repeat(room - widthOf(right)))}${dim(right)}${border('╯')}`;
  return [...framed.slice(0, -1), edge];
}

/** The message or friend at a position of the picture's pane, by its index in its list; null if there is none. */
export function playPictureItemAt(
  at: PlayMoment,
  rows: number,
  { row, column }: { readonly row: number; readonly column: number },
): { readonly list: 'messages' | 'friends'; readonly index: number } | null {
  const { picture, network, arrangement, top } = placedScene(at, rows, null);
  if (arrangement === null) return null;
  const { messages, friends } = at.playState;
  const x = column - 1;
  const y = row - 1 - top;
  const routes = routesOf(network, picture, arrangement, markedPlayMessage(at.playView, at.playState)?.key ?? null);
  const clicked = messageAt(routes, arrangement.networkX, x, y);
  const message = messages.findIndex(({ key }) => key === clicked?.key);
  if (message !== -1) return { list: 'messages', index: message };
  const friend = friends.findIndex(({ node }) => node === cardAt(arrangement, x, y));
  return friend === -1 ? null : { list: 'friends', index: friend };
}

export const firstShownTimer = ({ playView, playState }: PlayMoment, rows: number): number =>
  firstVisibleLine(playState.timers.length, rows - 2, playView.selected.timers);

export function timerRows(at: PlayMoment, rows: number, columns: number): readonly string[] {
  const { timers } = at.playState;
  const selected = at.playView.selected.timers;
  const first = firstShownTimer(at, rows);
  const lines = Array.from({ length: rows - 2 }, (_, row) => {
    const timer = timers[first + row];
    if (timer === undefined) return row === 0 ? dim(' no timer is set') : '';
    const isSelected = first + row === selected;
    const text = alignLeft(
      `${isSelected ? '›' : ' '} ${timer.node} ${timerActionText(timer.description)}`,
      columns - 2,
    );
    return isSelected ? inverse(text) : text;
  });
  const rightText = `${timers.length > rows - 2 ? `${selected + 1} of ` : ''}${formatQuantity(timers.length, 'timer')}`;
  const tabs = [{ key: '', name: 'Timers', isShown: true }];
  return framedRows({ tabs, rightText, isFocused: true, width: columns }, lines);
}
