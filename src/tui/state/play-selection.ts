/** What is selected in the playground. A friend always is; a message may be, as in a paused run. */
import type { PlayMessage, PlayNode, PlayState } from '../../schema/playground.js';
import type { Direction } from './list-window.js';
import { adjacentStop } from './selected-message.js';
import type { PlayView } from './state.js';

/** Whether the scenario has a next step, and the user has not switched to free play. */
export const isFollowingScenario = (playView: PlayView, { scenarioProgress }: PlayState): boolean =>
  !playView.isFreePlay && scenarioProgress !== null && scenarioProgress.nextCommand !== null;

export const selectedFriend = ({ selected }: PlayView, { friends }: PlayState): PlayNode | undefined =>
  friends[selected.friends];

/** The message on which the keys act. */
export const selectedPlayMessage = (
  { focus, picked, selected }: PlayView,
  state: PlayState,
): PlayMessage | undefined =>
  focus === 'messages' && picked !== 'friend' ? state.messages[selected.messages] : undefined;

/** While Enter plays a scenario, a mark on a message that the user has not picked would promise something else. */
export const markedPlayMessage = (playView: PlayView, state: PlayState): PlayMessage | undefined =>
  playView.picked === null && isFollowingScenario(playView, state) ? undefined : selectedPlayMessage(playView, state);

/** Whether Enter plays the next step of the scenario. A message or timer that the user has selected comes first. */
export const doesEnterPlayScenario = (playView: PlayView, state: PlayState): boolean =>
  isFollowingScenario(playView, state) &&
  markedPlayMessage(playView, state) === undefined &&
  !(playView.focus === 'timers' && state.timers.length > 0);

export const withPickedMessage = (playView: PlayView, index: number): PlayView => ({
  ...playView,
  focus: 'messages',
  picked: 'message',
  selected: { ...playView.selected, messages: index },
});

export const withPickedFriend = (playView: PlayView, index: number): PlayView => ({
  ...playView,
  focus: playView.focus === 'friends' ? 'friends' : 'messages',
  picked: 'friend',
  selected: { ...playView.selected, friends: index },
});

export function withAdjacentPick(
  playView: PlayView,
  state: PlayState,
  friendsInOrder: readonly PlayNode[],
  direction: Direction,
): PlayView {
  const { friends, messages } = state;
  const next = adjacentStop(
    friendsInOrder,
    (friend) => messages.filter(({ from }) => from === friend.name),
    { node: selectedFriend(playView, state), message: markedPlayMessage(playView, state) },
    direction,
  );
  if (next === undefined) return playView;
  return next.message === null
    ? withPickedFriend(playView, friends.indexOf(next.node))
    : withPickedMessage(playView, messages.indexOf(next.message));
}
