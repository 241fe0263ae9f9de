/** What a node of a log or a broadcast has decided last, as a column of the node table. */
import { commandsOf, noOp } from '../../../paxos/encoding/command.js';
import type { NodeView } from '../../../views/trace/node-view.js';
import { shortOperation } from '../../../views/words/log-words.js';
import { textColumn } from '../../../tui/parts/column.js';
import type { RunFacts } from '../../../tui/state/facts.js';
import { looks } from '../../../tui/terminal/look.js';
import { decidedBatchAt } from '../../../views/trace/slots.js';

/** Describes a batch by its last stored operation and its size. */
type BatchWords = (lastOperation: string, count: number) => string;

export const lastDecidedColumn = (batchWords: BatchWords) =>
  textColumn(
    'decided',
    (node, facts) => lastDecidedText(node, facts, batchWords),
    () => looks.good,
  );

/** The newest batch that the node knows as decided. If the trace lacks its commands, names its slot. */
function lastDecidedText({ replica }: NodeView, { slots }: RunFacts, batchWords: BatchWords): string {
  const slot = replica?.lastDecidedSlot ?? null;
  if (slot === null) return '';
  const batch = decidedBatchAt(slots, slot);
  if (batch === noOp) return 'no-op';
  const commands = batch === null ? [] : (commandsOf(batch) ?? []);
  const last = commands.at(-1);
  return last === undefined ? `slot ${slot}` : shortOperation(batchWords(last.operation, commands.length));
}
