/** What a node of a log or a broadcast has decided last, as a column of the node table. */
import { commandsOf, noOp } from '../../../paxos/encoding/command.js';
import type { NodeView } from '../../../views/trace/node-view.js';
import { shortOperation } from '../../../views/words/log-words.js';
import { textColumn } from '../../../tui/parts/column.js';
import type { RunFacts } from '../../../tui/state/facts.js';
import { looks } from '../../../tui/terminal/look.js';
import { decidedBatchAt } from '../../../views/trace/slots.js';

/** @param operationText Converts a stored operation back to the text that was submitted. */
export const lastDecidedColumn = (operationText: (operation: string) => string) =>
  textColumn(
    'decided',
    (node, facts) => lastDecidedText(node, facts, operationText),
    () => looks.good,
  );

/** The newest command that the node knows as decided. If the trace lacks the command, names its slot. */
function lastDecidedText(
  { replica }: NodeView,
  { slots }: RunFacts,
  operationText: (operation: string) => string,
): string {
  const slot = Math.max(replica?.lastDecidedSlot ?? -1, (replica?.decidedBelow ?? 0) - 1);
  if (slot < 0) return '';
  const batch = decidedBatchAt(slots, slot);
  if (batch === noOp) return 'no-op';
  const last = batch === null ? undefined : commandsOf(batch)?.at(-1);
  return last === undefined ? `slot ${slot}` : shortOperation(operationText(last.operation));
}
