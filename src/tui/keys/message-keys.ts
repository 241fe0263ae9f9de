/** Keys for the message that is selected on the picture. They are those of the list of held messages. */
import type { ReleaseAction } from '../../faults/held-messages.js';
import type { SessionRequest } from '../../schema/session.js';
import { releaseAsChange } from '../screens/fault-panel.js';
import type { Flight } from '../../views/trace/flights.js';
import { formatQuantity } from '../../views/words/words.js';
import { waitingMessagePage } from '../screens/pages/waiting-message-page.js';
import { pictureOf } from '../../protocols/pictures.js';
import { messageKeyText } from '../../views/trace/step.js';
import type { Arrangement } from '../picture/arrange.js';
import { networkOf } from '../picture/network.js';
import { messageAt, routesOf } from '../picture/routes.js';
import { hasOwnClocks, type RunFacts } from '../state/facts.js';
import {
  flightText,
  selectedMessage,
  selectionOf,
  waitingMessages,
  withSelectedMessage,
} from '../state/selected-message.js';
import { type KeyEffect, openPage, type State, transitionTo, withFooterNotice } from '../state/state.js';
import { isInExperiment } from '../state/tries.js';
import { hasTryLine } from '../panes/layout.js';
import { type KeySection, mayControl, type Permission, whyNoRelease } from './key-row.js';

const read: KeyEffect = (state) => transitionTo(openPage(state, waitingMessagePage));

const mayRelease: Permission = (state, facts) => {
  const flight = selectedMessage(state, facts);
  return mayControl(state, facts) ?? (flight && whyNoRelease(flight.to, state, facts));
};

const deliverableMessages = (state: State, facts: RunFacts): readonly Flight[] =>
  waitingMessages(facts).filter(({ to }) => whyNoRelease(to, state, facts) === null);

export const messageKeys: KeySection = {
  heading: 'A message that is selected on the picture',
  scopes: ['message'],
  rows: [
    {
      keys: 'enter',
      rank: 2,
      hint: 'deliver',
      label: 'deliver it',
      effect: release('deliver'),
      takesStep: true,
      whyUnavailable: mayRelease,
    },
    {
      keys: 'backspace x',
      rank: 2,
      hint: 'drop',
      label: 'drop it',
      effect: release('drop'),
      whyUnavailable: mayRelease,
    },
    {
      keys: '*',
      rank: 6,
      hint: 'duplicate',
      label: 'duplicate it',
      effect: release('duplicate'),
      whyUnavailable: mayRelease,
    },
    {
      keys: 'i',
      rank: 6,
      hint: 'read',
      label: 'read it in full',
      effect: read,
    },
    {
      keys: 'a',
      rank: 6,
      hint: 'deliver all',
      label: 'deliver all messages that wait',
      takesStep: true,
      effect(state, facts) {
        const requests = deliverableMessages(state, facts).flatMap((flight) =>
          Array.from({ length: flight.copies }, () => requestFor(flight, 'deliver')),
        );
        const isAll = deliverableMessages(state, facts).length === waitingMessages(facts).length;
        const others = isAll ? '' : ' The receivers of the others do not run.';
        const doneText = `Delivered ${formatQuantity(requests.length, 'message')}.${others}`;
        return transitionTo(
          { ...state, selectedMessageKey: null },
          { type: 'requests', requests, doneText, isByHand: true },
        );
      },
      whyUnavailable: (state, facts) =>
        (deliverableMessages(state, facts).length > 0 ? mayControl : mayRelease)(state, facts),
    },
    {
      keys: 'esc',
      label: 'select its sender instead',
      effect: (state) => transitionTo({ ...state, selectedMessageKey: null }),
    },
  ],
};

const requestFor = ({ key, to }: Flight, how: ReleaseAction): SessionRequest => ({
  type: 'held',
  node: to,
  message: key,
  how,
});

const doneWords: { readonly [How in ReleaseAction]: string } = {
  deliver: 'Delivered',
  drop: 'Dropped',
  duplicate: 'Duplicated',
};

/** A click on a message's label selects it, and a second click opens it. Null if there is no label at this cell. */
export function clickOnMessage(
  state: State,
  facts: RunFacts,
  arrangement: Arrangement,
  x: number,
  y: number,
): KeyEffect | null {
  const selected = selectionOf(state, facts).message?.key ?? null;
  const routes = routesOf(networkOf(facts), pictureOf(facts), arrangement, selected);
  const clicked = messageAt(routes, arrangement.networkX, x, y);
  if (clicked === null || clicked.state === 'lost') return null;
  if (clicked.key === selected) return read;
  const flight = waitingMessages(facts).find(({ key }) => messageKeyText(key) === clicked.key);
  const canPause = facts.mayControl && !hasOwnClocks(facts);
  const advice = `Only a message that waits can be selected.${canPause ? ' Press Z to pause the cluster.' : ''}`;
  return (now) =>
    transitionTo(flight === undefined ? withFooterNotice(now, advice, 'info') : withSelectedMessage(now, flight));
}

const releasedKeysMax = 64;

/** When a message is gone, its sender's next one is selected, and after the last one the sender. */
function release(how: ReleaseAction): KeyEffect {
  return (state, facts) => {
    const flight = selectedMessage(state, facts);
    if (flight === null) return transitionTo(state);
    const request = { type: 'request', request: requestFor(flight, how), ...releaseAsChange(how) } as const;
    // The notice would cover the row that says what to do next. The log tells the same.
    const isGuided = hasTryLine(state) && isInExperiment(state.tries);
    const command = { ...request, doneText: isGuided ? '' : `${doneWords[how]} ${flightText(flight, facts)}.` };
    if (how === 'duplicate' || flight.copies > 1) return transitionTo(state, command);
    const siblings = waitingMessages(facts).filter(
      (each) =>
        each === flight ||
        (each.key.from === flight.key.from && !state.releasedMessageKeys.includes(messageKeyText(each.key))),
    );
    const index = siblings.indexOf(flight);
    const next = siblings[index + 1] ?? siblings[index - 1];
    const releasedMessageKeys = [...state.releasedMessageKeys, messageKeyText(flight.key)].slice(-releasedKeysMax);
    const released = { ...state, selectedMessageKey: null, releasedMessageKeys };
    return transitionTo(next === undefined ? released : withSelectedMessage(released, next), command);
  };
}
