/**
 * A single register: `read`, `write VALUE`, `cas OLD NEW` (compare and set). An empty register has the value `(none)`.
 */
import { formatField, parseFields } from '../../../../paxos/encoding/base-36.js';
import type { App } from '../../../../paxos/settings/app.js';
import { detachedCopy, parseWords, quoteWord, valueLengthMax, valueTooLong, type Word, otherValue } from './words.js';
import { snapshotError } from '../../../../paxos/recorded/ignored-reasons.js';
import { results } from '../../../../paxos/recorded/results.js';

export type Register = { value: string | null };

const usage = results.textOf({ kind: 'register-usage' });

export const register: App<Register> = {
  create: () => ({ value: null }),
  execute(state, operation) {
    const words = parseWords(operation);
    if (typeof words === 'string') return words;
    const [verb, first, second] = words;
    if (verb === 'read' && words.length === 1) return quoteWord(state.value);
    if (verb === 'write' && words.length === 2) return write(state, first);
    if (verb !== 'cas' || words.length !== 3 || first === undefined) return usage;
    return state.value === first ? write(state, second) : otherValue(state.value);
  },
  isRead: (operation) => operation.trimEnd() === 'read',
  read: (state, operation) => (register.isRead(operation) ? register.execute(state, operation) : usage),
  save: ({ value }) => (value === null ? '' : formatField(value)),
  load(text) {
    const [value, ...rest] = parseFields(text);
    if (rest.length > 0) throw snapshotError({ kind: 'too-many-register-values', count: rest.length + 1 });
    return { value: value ?? null };
  },
};

function write(state: Register, value: Word | undefined): string {
  if (typeof value !== 'string') return usage;
  if (value.length > valueLengthMax) return valueTooLong;
  state.value = detachedCopy(value);
  return 'ok';
}
