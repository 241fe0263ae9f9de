/**
 * The message that is selected on the picture. A message can be selected while it waits: in a pause, or held by a rule.
 * Its sender is then the selected node.
 */
import type { NodeId } from '../../paxos/ballot.js';
import type { SessionRequest } from '../../schema/session.js';
import { wordingIn } from '../../views/cluster/node-cells.js';
import type { Flight } from '../../views/trace/flights.js';
import { messageKeyText } from '../../views/trace/step.js';
import { messageWords } from '../../views/words/message-words.js';
import type { Arrangement } from '../picture/arrange.js';
import { visibleFlights } from '../picture/network.js';
import type { Selection } from '../picture/paint.js';
import { nodeLabelIn, type RunFacts } from './facts.js';
import type { Direction } from './list-window.js';
import { type State, withFocus } from './state.js';
import { wantsPicture } from './view.js';

/** The messages that wait for the user, in the order in which they were sent. */
export const waitingMessages = (facts: RunFacts): readonly Flight[] =>
  visibleFlights(facts).filter(({ state }) => state === 'held' || (state === 'flying' && facts.cluster.isPaused));

export function selectedMessage(state: State, facts: RunFacts): Flight | null {
  const { selectedMessageKey, screen, view } = state;
  if (selectedMessageKey === null || screen !== 'run' || view.focus !== 'nodes' || !wantsPicture(view)) return null;
  return waitingMessages(facts).find(({ key }) => messageKeyText(key) === selectedMessageKey) ?? null;
}

export const withSelectedMessage = (state: State, { key }: Flight): State => ({
  ...withFocus(state, 'nodes'),
  selected: key.from,
  selectedMessageKey: messageKeyText(key),
});

/** A key moves the selection on before the session has answered. After a refusal, it returns to that message. */
export function withRefusedSelected(state: State, refused: readonly SessionRequest[]): State {
  const request = refused.find((each) => each.type === 'held');
  if (request === undefined) return state;
  const { overlay, releases } = state;
  if (overlay?.type === 'held') {
    const copyId = releases.find((each) => each.request === request)?.copyId;
    return copyId === undefined ? state : { ...state, overlay: { ...overlay, key: String(copyId) } };
  }
  const key = messageKeyText(request.message);
  if (!state.releasedMessageKeys.includes(key)) return state;
  const releasedMessageKeys = state.releasedMessageKeys.filter((each) => each !== key);
  return { ...state, selected: request.message.from, selectedMessageKey: key, releasedMessageKeys };
}

/** Up and Down stop at each node, and after it at each of its waiting messages. */
export function adjacentStop<Node, Waiting>(
  nodes: readonly Node[],
  messagesOf: (node: Node) => readonly Waiting[],
  current: { readonly node: Node | undefined; readonly message: Waiting | undefined },
  direction: Direction,
): { readonly node: Node; readonly message: Waiting | null } | undefined {
  const stops = nodes.flatMap((node) => [null, ...messagesOf(node)].map((message) => ({ node, message })));
  const index = stops.findIndex(({ node, message }) =>
    current.message === undefined ? node === current.node : message === current.message,
  );
  return stops[Math.max(0, Math.min(stops.length - 1, index + direction))];
}

/** The left column from top to bottom, and then the right one. Cards that share a row are read from left to right. */
export const drawnOrder = ({ wires }: Arrangement): readonly NodeId[] =>
  ['left', 'right']
    .flatMap((side) => wires.filter(({ column }) => column === side).sort((one, other) => one.y - other.y))
    .flatMap(({ nodes }) => nodes);

export function selectAdjacentOnPicture(
  state: State,
  picture: Arrangement,
  direction: Direction,
  facts: RunFacts,
): State {
  const waiting = waitingMessages(facts);
  const next = adjacentStop(
    drawnOrder(picture),
    (node) => waiting.filter(({ key }) => key.from === node),
    { node: state.selected ?? undefined, message: selectedMessage(state, facts) ?? undefined },
    direction,
  );
  if (next === undefined) return state;
  return next.message === null
    ? { ...state, selected: next.node, selectedMessageKey: null }
    : withSelectedMessage(state, next.message);
}

/** Such as "p0 to a1: accept 1.p0 = 55". */
export const flightText = ({ key, to, message }: Flight, facts: RunFacts): string =>
  `${nodeLabelIn(facts, key.from)} to ${nodeLabelIn(facts, to)}: ${messageWords(message, wordingIn(facts))}`;

export function selectionOf(state: State, facts: RunFacts): Selection {
  const flight = selectedMessage(state, facts);
  const message = flight === null ? null : { key: messageKeyText(flight.key), text: flightText(flight, facts) };
  return { node: state.selected, message };
}
