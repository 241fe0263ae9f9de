/** Short texts for what messages and traces say about slots: operations, batches, results and workloads. */
import type { Slot } from '../../paxos/ballot.js';
import { type Command, commandsOf, noOp } from '../../paxos/encoding/command.js';
import type { Workload } from '../../paxos/settings/workload.js';
import { formatQuantity } from './words.js';
import { results } from '../../paxos/recorded/results.js';
import type { Text, TextOf } from '../../paxos/encoding/value-bytes.js';
import { limitTextLength } from './printable.js';

/** Maximum length of a displayed operation. The load generator pads its operations, so they are often longer. */
const shownOperationLengthMax = 40;
const shownCommandsMax = 3;

/** Returns the operations of a batch, or "no-op". */
export const batchWords = (batch: string, textOf: TextOf): Text =>
  formatBatch(batch, textOf, ({ operation }) => shortOperation(operation));

/** Like `batchWords`, but no operation is cut, and a membership change is as its client sent it. */
export const wholeBatchWords = (batch: string, textOf: TextOf): Text =>
  formatBatch(batch, textOf, ({ operation }) =>
    wholeOperation(operation.startsWith('members ') ? withoutDiskIds(operation) : operation),
  );

/** The one operation of a batch, or else how many it has, as in "12 commands". */
export function briefBatchWords(batch: string, textOf: TextOf, noun: string): Text {
  const count = batch === noOp ? 0 : (commandsOf(batch)?.length ?? 0);
  return count > 1 ? formatQuantity(count, noun) : wholeBatchWords(batch, textOf);
}

/** Like `batchWords`, but in quotes, so that a command does not blend into the sentence around it. */
export const quotedBatchWords = (batch: string, textOf: TextOf): string =>
  batch === noOp ? 'no-op' : `"${batchWords(batch, textOf)}"`;

/** Formats a batch. Only its first few commands are shown, each formatted by `word`. */
export function formatBatch(
  batch: string,
  textOf: TextOf,
  word: (command: Omit<Command, 'operation'> & { readonly operation: Text }) => string,
): string {
  if (batch === noOp) return 'no-op';
  const commands = commandsOf(batch);
  if (commands === null) return 'an invalid batch';
  const shown = commands
    .slice(0, shownCommandsMax)
    .map((command) => word({ ...command, operation: textOf(command.operation) }))
    .join(', ');
  const more = commands.length - shownCommandsMax;
  return more > 0 ? `${shown} and ${more} more` : shown;
}

/** An operation without its padding, and with short disk ids. */
export const wholeOperation = (operation: Text): Text =>
  operation.replace(/[. ]{4,}$/, '…').replace(/:([0-9a-f]{4})[0-9a-f]{12}\b/g, ':$1…');

/** A membership change without the disk ids that the leader adds to it. */
export const withoutDiskIds = (change: Text): Text => change.replace(/:[0-9a-f]{16}\b/g, '').replace(/\s+/g, ' ');

/** Like `wholeOperation`, but truncated if it is too long. */
export function shortOperation(operation: Text): Text {
  return limitTextLength(wholeOperation(operation), shownOperationLengthMax);
}

/**
 * Shortens the result of an operation for display. A refusal ("not done: ...") is kept whole, since its last words tell
 * the user what to do.
 */
export const resultWords = (result: string): string =>
  results.read(result)?.kind === 'members-unchanged' ? result : shortOperation(result);

/** Returns "slot 3", "slots 3-7" or "none for slot 3". */
export function slotWords(first: Slot, count: number): string {
  if (count === 0) return `none for slot ${first}`;
  return count === 1 ? `slot ${first}` : `slots ${first}-${first + count - 1}`;
}

/** Sorts the slots and formats them as ranges, such as "slots 3-5, 8". */
export function formatSlots(slots: readonly number[]): string {
  const ordered = [...new Set(slots)].sort((a, b) => a - b);
  const ranges: { first: number; last: number }[] = [];
  for (const slot of ordered) {
    const range = ranges.at(-1);
    if (range !== undefined && range.last === slot - 1) range.last = slot;
    else ranges.push({ first: slot, last: slot });
  }
  const text = ranges.map(({ first, last }) => (first === last ? String(first) : `${first}-${last}`)).join(', ');
  return `${ordered.length === 1 ? 'slot' : 'slots'} ${text}`;
}

export const formatDigest = (digest: number): string => digest.toString(16).padStart(8, '0');

/**
 * Describes a workload, as in "16 at a time, 64 bytes each, 20% reads" or "4 operations in 2 sequences". A "sequence"
 * is a list of operations that run one after another. The code calls it a lane.
 */
export function workloadWords(workload: Workload): string {
  if (workload.type === 'lanes') {
    const operations = workload.lanes.reduce((sum, lane) => sum + lane.length, 0);
    return `${formatQuantity(operations, 'operation')} in ${formatQuantity(workload.lanes.length, 'sequence')}`;
  }
  const { operations, outstanding, bytes, readsPercent } = workload;
  const many = operations === null ? '' : `${operations} operations, `;
  return `${many}${outstanding} at a time, ${bytes} bytes each, ${readsPercent}% reads`;
}

export const voteShortageText = ({
  voters,
  needed,
}: {
  readonly voters: readonly unknown[];
  readonly needed: number;
}): string => (needed === 1 ? 'no vote of a member' : `${voters.length} of the ${needed} votes that it needs`);
