/** What a node of a log or a broadcast has decided: the last value for the table, and the store for its page. */
import { commandsOf, noOp } from '../../../paxos/encoding/command.js';
import { logViewOf } from '../../../views/cluster/node-cells.js';
import { decidedBatchAt, type ReplicaStore, storeAfter } from '../../log/view/replica-store.js';
import type { NodeView, ReplicaView } from '../../../views/trace/node-view.js';
import { shortOperation } from '../../../views/words/log-words.js';
import { formatThousands } from '../../../views/words/words.js';
import { textColumn } from '../../../tui/parts/column.js';
import type { RunFacts } from '../../../tui/state/facts.js';
import { pageRow, type PageRow } from '../../../tui/state/state.js';
import { looks } from '../../../tui/terminal/look.js';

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

const storeRowsMax = 200;

export function storeRows({ lastAppliedSlot }: ReplicaView, facts: RunFacts): readonly PageRow[] {
  const { app } = logViewOf(facts).settings;
  const store = storeAfter(lastAppliedSlot, { slots: facts.slots, app, bugs: facts.cluster.preset?.quirks ?? [] });
  if (store.kind !== 'known') return [pageRow('store', `unknown: ${unknownStoreText(store, facts)}`)];
  const texts = store.entries.slice(0, storeRowsMax).map(([name, value]) => `${name} = ${shortOperation(value)}`);
  const more = store.entries.length - texts.length;
  if (more > 0) texts.push(`and ${formatThousands(more)} more`);
  return texts.length === 0
    ? [pageRow('store', 'empty')]
    : texts.map((text, index) => pageRow(index === 0 ? 'store' : '', text));
}

function unknownStoreText(store: Exclude<ReplicaStore, { kind: 'known' }>, { cluster, slots }: RunFacts): string {
  if (store.kind === 'no-code') return 'the file of the application is not loaded in this dashboard';
  if (store.kind === 'broken')
    return 'these replicas have a bug, so their data may not follow from the decided commands';
  if ((cluster.preset?.trace ?? 'steps') !== 'steps')
    return 'the commands are not recorded. Start the run with --set trace=steps';
  const why = slots.droppedSlots > 0 ? 'is no longer in memory' : 'was decided before this dashboard connected';
  return `it is computed from all commands, and slot ${store.slot} ${why}`;
}
