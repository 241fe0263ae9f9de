/** The page about the message that is selected on the picture: its ends, and each of its fields in full. */
import { wordingIn } from '../../../views/cluster/node-cells.js';
import { messageWords } from '../../../views/words/message-words.js';
import { formatExactClock } from '../../../views/words/words.js';
import { contentRows } from './line-page.js';
import { nodeLabelIn, type RunFacts } from '../../state/facts.js';
import { selectedMessage } from '../../state/selected-message.js';
import { type Page, pageRow, type State } from '../../state/state.js';

export function waitingMessagePage(state: State, facts: RunFacts): Page {
  const flight = selectedMessage(state, facts);
  if (flight === null) return { title: 'No message is selected', rows: [pageRow(null, 'The message waits no more.')] };
  const { key, to, message, sentAtMs, copies } = flight;
  const words = messageWords(message, wordingIn(facts));
  return {
    title: 'A waiting message',
    rows: [
      pageRow('from, to', `${nodeLabelIn(facts, key.from)} to ${nodeLabelIn(facts, to)}`),
      // The times of the picture are running time already.
      pageRow('sent', formatExactClock(sentAtMs)),
      pageRow('message', words),
      ...contentRows(message, words, facts),
      ...(copies > 1 ? [pageRow('copies', `${copies}`)] : []),
    ],
  };
}
