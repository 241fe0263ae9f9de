/** What a node of a log or a broadcast has decided last, as a column of the node table. */
import { commandsOf, noOp } from '../../../paxos/encoding/command.js';
import type { NodeView } from '../../../views/trace/node-view.js';
import { shortOperation } from '../../../views/words/log-words.js';
import { textColumn } from '../../../tui/parts/column.js';
import type { RunFacts } from '../../../tui/state/facts.js';
import { looks } from '../../../tui/terminal/look.js';
import { widthOf } from '../../../tui/terminal/width.js';
import { decidedBatchAt } from '../../../views/trace/slots.js';

/** Describes a batch by its last stored operation and its size. */
type BatchWords = (lastOperation: string, count: number) => string;

export const lastDecidedColumn = (batchWords: BatchWords) =>
  textColumn(
    'decided',
    (node, facts, width) => lastDecidedText(node, facts, batchWords, width),
    () => looks.good,
  );

/** Nodes differ in their newest slot, so a value without its slot would read as a disagreement. */
function lastDecidedText({ replica }: NodeView, { slots }: RunFacts, batchWords: BatchWords, width: number): string {
  const slot = replica?.lastDecidedSlot ?? null;
  if (slot === null) return '';
  const batch = decidedBatchAt(slots, slot);
  const commands = batch === null ? [] : (commandsOf(batch) ?? []);
  const last = commands.at(-1);
  if (last === undefined && batch !== noOp) return `slot ${slot}`;
  const text = `${slot}: ${last === undefined ? 'no-op' : shortOperation(batchWords(last.operation, commands.length))}`;
  return widthOf(`slot ${text}`) < width ? `slot ${text}` : text;
}
