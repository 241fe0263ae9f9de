/** The rule that a fault's label never displaces a node's decided value: on its card, in the list, or above its column. */
import type { NodeId } from '../../../src/paxos/ballot.js';
import { labelOf } from '../../../src/paxos/configuration.js';
import type { Preset } from '../../../src/schema/preset.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import type { CardPlace } from '../../../src/tui/picture/arrange.js';
import { type Figure, type Frame, rule, sliceColumns } from './reading.js';

export const decidedKind = 'card: decided value';

const faultLabel = /\b(?:loss|cut|slow|delay|dup|held|hold|sync|wiped)/;

/** For single decrees. A value that is too long may be cut, but not in a row that has room for a fault's label. */
export function decidedFigures(
  pane: readonly string[],
  { sorted, cardPlaces }: Frame,
  { configuration }: Preset,
): readonly Figure[] {
  // The table has a column for each of the two.
  if (pane[0]?.includes('[1 Table]')) return [];
  return [...decisionsIn(sorted)].flatMap(([node, value]) => {
    const rows = cardPlaces === null ? entryOf(pane, labelOf(configuration, node)) : cardAt(pane, cardPlaces.get(node));
    if (rows.length === 0) return [];
    const row = rows.findLast((each) => /✓|decided/.test(each)) ?? rows.join('\n');
    if (row.includes(value)) return { kind: decidedKind, shown: value, expected: value, source: row };
    const place = cardPlaces?.get(node);
    if (isTickedInTitle(pane, place, value)) return rule(decidedKind, row, true, value);
    // A value that is too long for the title is cut there.
    if (isTickedInTitle(pane, place, ''))
      return rule(
        decidedKind,
        row,
        pane.some((each) => /[A-Z] ✓ .*…/.test(each)),
        value,
      );
    return rule(decidedKind, row, row.includes('…') && !faultLabel.test(row), value);
  });
}

/** What each node has decided in the newest decree, since its process last changed. */
export function decisionsIn(sorted: readonly TraceRecord[]): ReadonlyMap<NodeId, string> {
  const decisions = new Map<NodeId, string>();
  let decree = 0;
  for (const record of sorted) {
    if (record.kind === 'process') decisions.delete(record.subject);
    const subject = record.kind === 'step' ? record.input : record;
    if ('decree' in subject && subject.decree > decree) {
      decree = subject.decree;
      decisions.clear();
    }
    if (record.kind !== 'step') continue;
    for (const effect of record.effects)
      if ((effect.type === 'decide' || effect.type === 'chosen') && effect.decree === decree)
        decisions.set(record.node, effect.proposal.value);
  }
  return decisions;
}

export function cardAt(pane: readonly string[], place: CardPlace | undefined): readonly string[] {
  if (place === undefined) return [];
  const { x, y, width, height } = place;
  const top = pane.findIndex((row) => row.startsWith('╭')) + 1 + y;
  return pane.slice(top, top + height).map((row) => sliceColumns(row, x + 1, x + 1 + width));
}

/** Whether a cell has a tick, and the title of its strip the value. */
export function isTickedInTitle(pane: readonly string[], place: CardPlace | undefined, value: string): boolean {
  if (place?.form !== 'cell' || !cardAt(pane, place).join().includes('✓')) return false;
  const title = place.wire.column === 'left' ? 'CLIENTS' : 'LEARNERS';
  return pane.some((row) => row.split(title)[1]?.replace(' reach all sides', '').startsWith(` ✓ ${value}`) === true);
}

/** A node's role and state, and then what it knows: in the list, or above its column. Empty if it is out of sight. */
export function entryOf(pane: readonly string[], label: string): readonly string[] {
  for (const [top, row] of pane.entries()) {
    const head = new RegExp(`(?<=│)([ ›]${label} +(?=proposer|learner|client|follower|node)[^│]{0,18})([^│]*)`).exec(
      row,
    );
    if (head === null) continue;
    const next = pane[top + 1]?.slice(head.index, head.index + head[0].length) ?? '';
    return next.startsWith('   ') ? [head[0], next] : head.slice(1);
  }
  return [];
}
