/** The lines of several nodes as one list. Each node's repeats are merged apart, so that its column reads as its log. */
import { firstPlace } from '../../collections/binary-search.js';
import type { NodeId } from '../../paxos/ballot.js';
import { isInLogOf } from '../../views/sentences/line-filter.js';
import type { MergedLines } from '../../views/sentences/repeats.js';
import type { EventLogLine } from '../../views/sentences/sentence.js';

/** A line of a group has `cells`: what it reads in each column in which it is the first of its group. */
type ColumnLine = EventLogLine & { readonly cells?: ReadonlyMap<NodeId, EventLogLine> };

/** What this node's column shows of the line, if anything. */
export function cellOf(line: ColumnLine, node: NodeId): EventLogLine | undefined {
  if (line.cells !== undefined) return line.cells.get(node);
  return isInLogOf(line, node) ? line : undefined;
}

export class ColumnLines {
  readonly items: ColumnLine[] = [];

  constructor(private readonly columns: readonly { readonly node: NodeId; readonly repeats: MergedLines }[]) {}

  add(line: EventLogLine): void {
    const columns = line.group === undefined ? [] : this.columns.filter(({ node }) => isInLogOf(line, node));
    if (columns.length === 0) this.items.push(line);
    for (const { node, repeats } of columns) {
      const merged = repeats.add(line);
      const index = firstPlace(this.items, ({ id }) => id >= merged.id);
      this.items[index] = { ...merged, cells: new Map(this.items[index]?.cells).set(node, merged) };
    }
  }
}
