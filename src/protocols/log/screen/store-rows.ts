/** The data of a replica's application, for the page about the replica and for its card. */
import { type PageRow, pageRow } from '../../../tui/state/state.js';
import { type ReplicaStore, storeAfter } from '../view/replica-store.js';
import type { ReplicaView } from '../../../views/trace/node-view.js';
import type { RunFacts } from '../../../tui/state/facts.js';
import { formatThousands } from '../../../views/words/words.js';
import { logViewOf } from '../../../views/cluster/node-cells.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { type Span, span, valueSpan } from '../../../tui/picture/model.js';
import { shortOperation, wholeOperation } from '../../../views/words/log-words.js';
import { lacksRule } from '../../../views/cluster/lacks-rule.js';

const storeRowsMax = 200;

export function storeRows({ lastAppliedSlot }: ReplicaView, facts: RunFacts): readonly PageRow[] {
  const { app } = logViewOf(facts).settings;
  const store = storeAfter(lastAppliedSlot, { slots: facts.slots, app, isBroken: lacksRule(facts.cluster.preset) });
  if (store.kind !== 'known') return [pageRow('store', `unknown: ${unknownStoreText(store, facts)}`)];
  const texts = store.entries.slice(0, storeRowsMax).map(([name, value]) => `${name} = ${shortOperation(value)}`);
  const more = store.entries.length - texts.length;
  if (more > 0) texts.push(`and ${formatThousands(more)} more`);
  return texts.length === 0
    ? [pageRow('store', 'empty')]
    : texts.map((text, index) => pageRow(index === 0 ? 'store' : '', text));
}

/** A card shows the store only of a short log, since the dashboard must execute every command to know it. */
const footnoteSlotsMax = 300;
const footnoteEntriesMax = 12;

/** A small store, such as "store A=10 C=3"; nothing if it is empty, large or unknown. */
export function storeFootnote(node: NodeId, { lastAppliedSlot }: ReplicaView, facts: RunFacts): readonly Span[] {
  const { app } = logViewOf(facts).settings;
  if (app === 'chat' || app === 'custom' || lastAppliedSlot === null || lastAppliedSlot >= footnoteSlotsMax) return [];
  const store = storeAfter(
    lastAppliedSlot,
    { slots: facts.slots, app, isBroken: lacksRule(facts.cluster.preset) },
    node,
  );
  if (store.kind !== 'known' || store.entries.length === 0 || store.entries.length > footnoteEntriesMax) return [];
  return [
    span('store', 'dim'),
    ...store.entries.flatMap(([name, value]) => [span(' '), valueSpan(`${name}=${wholeOperation(value)}`)]),
  ];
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
