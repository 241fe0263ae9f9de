/**
 * A chat app. Every replica has the same messages in the same order. The operations are:
 * - `say TEXT` posts a message. Users put their name first, as in `Ann: hello`.
 * - `history` and `history COUNT` return the latest messages, as many as fit in a result.
 * - `messages` returns the number of messages posted so far. Programs poll it to detect new ones.
 * - `messages after NUMBER` returns all later messages, each prefixed by its length (see base-36.ts).
 *
 * Any other line is posted as a message.
 */
import { formatField, parseFields } from '../../../../paxos/encoding/base-36.js';
import type { App } from '../../../../paxos/settings/app.js';
import { detachedCopy } from './words.js';
import { results } from '../../../../paxos/recorded/results.js';

export type Chat = { readonly lines: string[] };

const historyLengthMax = 15_000;
const messageSeparator = ' | ';
const historyPattern = /^history(?: +([1-9][0-9]{0,5}))? *$/;
const messagesPattern = /^messages(?: after ([0-9]{1,9}))?$/;

export const chat: App<Chat> = {
  create: () => ({ lines: [] }),
  execute(state, operation) {
    if (chat.isRead(operation)) return chat.read(state, operation);
    const said = operation.startsWith('say ') ? operation.slice(4) : operation;
    // A message must stay on one line, so control characters other than tabs become spaces.
    const line = said.replace(/[^\P{Cc}\t]+/gu, ' ').trim();
    if (line === '' || line === 'say') return results.textOf({ kind: 'empty-message' });
    state.lines.push(detachedCopy(line));
    return results.textOf({ kind: 'message-posted', number: state.lines.length });
  },
  isRead: (operation) => historyPattern.test(operation) || messagesPattern.test(operation),
  read({ lines }, operation) {
    const follows = messagesPattern.exec(operation);
    if (follows !== null)
      return follows[1] === undefined ? String(lines.length) : messagesAfter(lines, Number(follows[1]));
    const count = Number(historyPattern.exec(operation)?.[1] ?? 10);
    let first = lines.length;
    let length = 0;
    while (first > 0 && lines.length - first < count) {
      const line = lines[first - 1] ?? '';
      if (length > 0 && length + line.length > historyLengthMax) break;
      length += line.length + messageSeparator.length;
      first--;
    }
    return first === lines.length ? 'no message yet' : lines.slice(first).join(messageSeparator);
  },
  save: ({ lines }) => lines.map(formatField).join(''),
  load: (text) => ({ lines: parseFields(text) }),
  chatLines: ({ lines }) => lines,
};

/** Returns the messages after message `number`, oldest first: as many as fit, but at least one if any exist. */
function messagesAfter(lines: readonly string[], number: number): string {
  let row = '';
  for (let index = number; index < lines.length; index++) {
    const field = formatField(lines[index] ?? '');
    if (row !== '' && row.length + field.length > historyLengthMax) break;
    row += field;
  }
  return row;
}
