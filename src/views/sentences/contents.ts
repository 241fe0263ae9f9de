/**
 * The values behind a line of the event log that only counts them, or cuts them short. They stay as the trace has them
 * until a filter or the line's page asks. They are plain data, since lines are packed to disk.
 */
import { answersOf, commandsOf } from '../../paxos/encoding/command.js';
import type { Message } from '../../paxos/message.js';
import { type Stored, storedAsBytes, storedAsText, type Text, type TextOf } from '../../paxos/encoding/value-bytes.js';
import { plainResult } from '../words/recorded-words.js';

export type Contents = {
  /** An encoded batch, or a list. */
  readonly values: string | readonly Stored[];
  readonly isBytes: boolean;
  /** The answer to each value. */
  readonly results?: readonly string[];
};

/** The values that a message carries, which its words may only count or cut short. Batches are joined. */
export function valuesIn(message: Message): Contents['values'] {
  switch (message.type) {
    case 'client-request':
    case 'submit':
      return message.commands;
    case 'read':
      return [message.operation];
    case 'client-reply':
      return (answersOf(message.answers) ?? []).map(({ result }) => result);
    case 'slot-accept':
      return message.values.join('');
    case 'slot-promise':
      return message.pvalues.map(({ proposal }) => proposal.value).join('');
    case 'decisions':
      return message.proposals.map(({ value }) => value).join('');
    case 'snapshot':
      return [message.text];
    default:
      return [];
  }
}

const listOf = (values: Contents['values']): readonly Stored[] =>
  typeof values === 'string' ? (commandsOf(values) ?? []).map(({ operation }) => operation) : values;

/** Each value whole, with its answer if it has one. */
export function entriesOf({ values, isBytes, results }: Contents): readonly Text[] {
  const texts = listOf(values).map(isBytes ? storedAsBytes : storedAsText);
  return results === undefined ? texts : texts.map((text, index) => `${text}: ${plainResult(results[index] ?? '')}`);
}

export const entriesOfMessage = (message: Message, textOf: TextOf): readonly Text[] =>
  message.type === 'json' ? [message.body] : listOf(valuesIn(message)).map(textOf);

/** The lines about one batch share its `Contents`, and its receivers share a message. So each is decoded once. */
const searchedTexts = new WeakMap<Contents | Message, string>();

function searchedText(key: Contents | Message, entries: () => readonly Text[]): string {
  // In quotes, as a sentence would show them, so that a filter can ask for a whole value.
  const text =
    searchedTexts.get(key) ??
    entries()
      .map((entry) => `"${entry}"`.toLowerCase())
      .join('\n');
  searchedTexts.set(key, text);
  return text;
}

export const contentsHaveWords = (contents: Contents, lowerCaseWords: string): boolean =>
  searchedText(contents, () => entriesOf(contents)).includes(lowerCaseWords);

export const carriesWords = (message: Message, lowerCaseWords: string, textOf: TextOf): boolean =>
  searchedText(message, () => entriesOfMessage(message, textOf)).includes(lowerCaseWords);
