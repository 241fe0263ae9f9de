/** The page about a log line or a message: its full text, its node and time, its fate, and an explanation. */
import type { MessageView } from '../../../views/trace/messages.js';
import { type Page, type PageRow, pageRow } from '../../state/state.js';
import { clockText } from '../../state/clock.js';
import { type RunFacts, nodeLabelIn } from '../../state/facts.js';
import { deliveryDelayText, messageStateText } from '../../panes/diagram-pane.js';
import { wordingIn } from '../../../views/cluster/node-cells.js';
import type { Message } from '../../../paxos/message.js';
import { entriesOf, entriesOfMessage } from '../../../views/sentences/contents.js';
import { printable } from '../../../views/words/printable.js';
import { messageWords } from '../../../views/words/message-words.js';
import { releasedMessageType } from '../../../schema/released-names.js';

export function expandedLinePage(facts: RunFacts): Page {
  const { expandedLine: shown } = facts;
  if (shown === null) return { title: 'No line is selected', rows: [pageRow(null, 'This pane has no lines yet.')] };
  const { event, explanation } = shown;
  const rows = shown.type === 'eventLog' ? logLineRows(shown.line, facts) : messageRows(shown.message, facts);
  return {
    title: shown.type === 'eventLog' ? `Event ${event}` : `Message sent at event ${event}`,
    rows: [
      ...rows,
      ...explanation.map((text, index) => pageRow(index === 0 ? 'that is' : '', text)),
      pageRow('', ''),
      pageRow('Enter', 'shows the run as it was at this event'),
      pageRow('Up, Down', 'show the details of the previous or next line'),
    ],
  };
}

type ShownLine = NonNullable<RunFacts['expandedLine']>;

const logLineRows = (
  { label, atMs, text, contents, isLate }: Extract<ShownLine, { type: 'eventLog' }>['line'],
  facts: RunFacts,
): readonly PageRow[] => [
  pageRow('when', `${clockText(facts, atMs)}${isLate ? '; reported late, so it stands below newer lines' : ''}`),
  ...(label === '' ? [] : [pageRow('who', label)]),
  pageRow('what', text),
  ...entryRows('value', contents === undefined ? [] : entriesOf(contents)),
];

const entryRows = (name: string, entries: readonly string[]): readonly PageRow[] =>
  entries.map((entry, index) =>
    pageRow(entries.length === 1 ? name : `${index + 1} of ${entries.length}`, printable(entry)),
  );

/** All that a message carries, unless its `words` have it whole. */
export function contentRows(message: Message, words: string, facts: RunFacts): readonly PageRow[] {
  const entries = entriesOfMessage(message, wordingIn(facts).textOf);
  return entries.every((entry) => words.includes(entry)) ? [] : entryRows('content', entries);
}

function messageRows(message: Extract<ShownLine, { type: 'message' }>['message'], facts: RunFacts): readonly PageRow[] {
  const { key, to, sentAtMs } = message;
  const { type } = message.message;
  const recorded = releasedMessageType(type);
  const words = messageWords(message.message, wordingIn(facts));
  return [
    pageRow('sent', clockText(facts, sentAtMs)),
    pageRow('from, to', `${nodeLabelIn(facts, key.from)} to ${nodeLabelIn(facts, to)}`),
    pageRow('message', recorded === type ? words : `${words}; "${recorded}" in recordings`),
    pageRow('outcome', deliveryOutcomeText(message, facts)),
    ...contentRows(message.message, words, facts),
  ];
}

/** The fate of a message, such as "delivered after 3 ms" or "lost". */
function deliveryOutcomeText(message: MessageView, facts: RunFacts): string {
  const delay = deliveryDelayText(message, facts);
  return delay === null ? messageStateText(message) : `delivered ${delay}`;
}
