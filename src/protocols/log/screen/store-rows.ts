/** The data of a replica's application, for the page about the replica. */
import { type PageRow, pageRow } from '../../../tui/state/state.js';
import { type ReplicaStore, storeAfter } from '../view/replica-store.js';
import type { ReplicaView } from '../../../views/trace/node-view.js';
import type { RunFacts } from '../../../tui/state/facts.js';
import { formatThousands } from '../../../views/words/words.js';
import { logViewOf } from '../../../views/cluster/node-cells.js';
import { shortOperation } from '../../../views/words/log-words.js';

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
