/** How a sentence of the event log names values: one by its text, and several by their number or in a list. */
import { createCommandPosition, moveToNextCommand, noOp } from '../../paxos/encoding/command.js';
import type { Stored, Text } from '../../paxos/encoding/value-bytes.js';
import { shortOperation } from '../words/log-words.js';
import { formatCount, formatThousands, quotedUnlessNumber } from '../words/words.js';
import { type Contents, entriesOf } from './contents.js';
import type { LogPhrase, ValueStage } from './sentence.js';

/** `contents` is absent if `value` says it all. `whole` is the one value that `value` cuts short. */
export type Summary = { readonly value: string; readonly whole?: string; readonly contents?: Contents };

export const named = (value: string, stage: ValueStage): LogPhrase => [{ value, stage }];

export const staged = ({ value, whole, contents }: Summary, stage: ValueStage): LogPhrase => [
  { value, whole, stage, contents },
];

/** Returns a text such as '"put a 1"', "12 commands" or "a no-op". */
export function summaryOf(contents: Contents): Summary {
  const { values, isBytes } = contents;
  if (values === noOp) return { value: 'a no-op' };
  const count = typeof values === 'string' ? commandCountOf(values) : values.length;
  if (count === null) return { value: 'an invalid batch' };
  if (count !== 1) return { value: formatCount(count, isBytes ? 'value' : 'command'), contents };
  const [whole = ''] = entriesOf({ values, isBytes });
  const short = isBytes ? shortOperation(whole) : commandText(whole);
  const value = quotedUnlessNumber(short);
  return short === whole ? { value } : { value, whole: quotedUnlessNumber(whole), contents };
}

/** The batches of several slots, as in '"put a 1" and 30 no-ops'. */
export function batchesPhrase(batches: readonly string[], isBytes: boolean, stage: ValueStage): LogPhrase {
  const noOpCount = batches.filter((batch) => batch === noOp).length;
  const commands = staged(summaryOf({ values: batches.join(''), isBytes }), stage);
  if (noOpCount === 0) return commands;
  const noOps = named(noOpCount === 1 ? 'a no-op' : formatCount(noOpCount, 'no-op'), stage);
  return noOpCount === batches.length ? noOps : [...commands, ' and ', ...noOps];
}

/** A list of this length fills a row of a wide terminal. A narrower pane wraps it, or cuts it. */
const listLengthMax = 100;

/** Names the first values, and counts the rest, as in "57, 12, 9 and 40 more". */
export function listed(values: readonly Stored[], stage: ValueStage): LogPhrase {
  const parts: LogPhrase[number][] = [];
  let length = 0;
  for (const [index, stored] of values.entries()) {
    const { value, whole } = summaryOf({ values: [stored], isBytes: true });
    const comma = index === 0 ? '' : ', ';
    length += comma.length + value.length;
    if (index > 0 && length > listLengthMax) return [...parts, ` and ${formatThousands(values.length - index)} more`];
    parts.push(comma, { value, whole, stage });
  }
  return parts;
}

function commandCountOf(batch: string): number | null {
  let count = 0;
  for (const place = createCommandPosition(); place.end < batch.length; count++)
    if (!moveToNextCommand(place, batch)) return null;
  return count;
}

/** Shortens a command. In a membership change, names the replicas ("r2") and leaves out their disk ids. */
export function commandText(operation: Text): Text {
  if (!operation.startsWith('members ')) return shortOperation(operation);
  return shortOperation(operation.replace(/\b(add|remove) (\d+)(?::\w+)?/g, '$1 r$2'));
}
