/** On random small protocols, the explorer and a slow search reach the same states of the nodes, and the same verdict. */
import { describe, expect, test } from 'vitest';
import type { Assumptions } from '../../../../src/paxos/settings/assumptions.js';
import { ClusterSpace } from '../../../../src/protocols/own/lab/explore/cluster-space.js';
import { FileBounds } from '../../../../src/protocols/own/lab/explore/file-bounds.js';
import { NodeGraph } from '../../../../src/protocols/own/lab/explore/node-graph.js';
import { RisingBounds } from '../../../../src/sim/explore/rising-bounds.js';
import { isFuzzing, testSeed } from '../../../seeds.js';
import { exploreProtocol, noBounds, watchOf } from './explore-here.js';
import { shownText, type TableProtocol, tableProtocolOf, userProtocolOf } from './random-protocol.js';
import { searchSlowly } from './slow-search.js';

const slowStatesMax = isFuzzing ? 1_500 : 800;

const assumed: readonly Partial<Assumptions>[] = [
  {},
  { noLoss: true, nodesDownMax: 1 },
  { noRestarts: true },
  { noDuplicates: true },
  { noDuplicates: true, noLoss: true, nodesDownMax: 0 },
  { orderedLinks: true },
  { orderedLinks: true, noDuplicates: true },
  { orderedLinks: true, noLoss: true },
  { orderedLinks: true, noLoss: true, noDuplicates: true },
];

/** The kind of a protocol follows from the rest of its seed by 4. */
const kinds = ['one timer', 'clients', 'rival timers'].map((kind, first) => ({ kind, first }));

type Bounds = { readonly timeouts: number; readonly crashes: number };

/** Goes on behind a broken invariant, as the slow search does. */
function statesOf(table: TableProtocol, bounds: Bounds, keepsTimerOrder: boolean): readonly string[] {
  const seen = new Set<string>();
  const protocol = userProtocolOf({ ...table, holds: () => true }, (all) => seen.add(shownText(all)));
  const graph = new NodeGraph(protocol, watchOf(protocol));
  const search = new RisingBounds(
    new ClusterSpace(protocol, graph, new FileBounds({ ...noBounds, ...bounds }), keepsTimerOrder),
  );
  while (search.advance()) search.finds.length = 0;
  return [...seen].sort();
}

describe.each(assumed.map((assumptions, row) => ({ assumptions, row })))('$assumptions', ({ assumptions, row }) => {
  test.each(isFuzzing ? kinds : kinds.filter(({ first }) => first === row % kinds.length))(
    '$kind',
    { tags: 'slow' },
    ({ first }) => {
      let compared = 0;
      const start = 4 * testSeed(row * 250);
      for (let seed = start + first; compared < 1; seed += 4) {
        expect(seed, 'too few protocols are small enough').toBeLessThan(start + 1_000);
        const table = tableProtocolOf(seed, assumptions);
        // Clients bring many states of their own.
        const limit = table.clients.length > 0 ? 2 : 3;
        const bounds = {
          timeouts: (seed >> 2) % (table.hasRivalTimers ? 4 : limit),
          crashes: Math.floor(seed / 28) % limit,
        };
        const slow = searchSlowly(table, bounds, slowStatesMax);
        if (slow === null) continue;
        compared++;
        expect(statesOf(table, bounds, table.hasRivalTimers), `seed ${seed}`).toEqual([...slow.seen].sort());
        const { end, text, run } = exploreProtocol(
          userProtocolOf(table, () => {}),
          bounds,
        );
        // The run that confirms a find also fires the timers that are due earlier, so it can exceed the bound.
        const timeouts = run?.records.filter((each) => each.kind === 'step' && each.input.type === 'timer').length ?? 0;
        const isViolated =
          slow.isViolated ||
          (timeouts > bounds.timeouts && searchSlowly(table, { ...bounds, timeouts }, 100_000)?.isViolated === true);
        expect(end, `seed ${seed}: ${text}`).toBe(isViolated ? 'violated' : 'complete');
      }
    },
  );
});

test('the comparison tells one assumption from another', () => {
  const bounds = { timeouts: 1, crashes: 0 };
  const differs = (seed: number): boolean => {
    const table = tableProtocolOf(seed, { noDuplicates: true });
    const slow = searchSlowly(
      { ...table, assumptions: { orderedLinks: true, noLoss: true, noDuplicates: true } },
      bounds,
      2_000,
    );
    return slow !== null && statesOf(table, bounds, true).length > slow.seen.size;
  };
  expect([0, 4, 8, 12, 16, 20].some(differs)).toBe(true);
});
