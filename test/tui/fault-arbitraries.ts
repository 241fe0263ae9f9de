/** Random faults of all kinds for a cluster of seven nodes. */
import * as fc from 'fast-check';
import type { NodeId } from '../../src/paxos/ballot.js';
import { messageTypes } from '../../src/schema/wire/messages.js';
import { crashPoints } from '../../src/paxos/node-runner.js';
import { messageName } from '../../src/views/words/message-words.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import type { Fault } from '../../src/faults/grammar/fault.js';
import type { AffectedLinks, FaultEffect, LinkFault } from '../../src/faults/link-fault.js';
import { TraceScript } from '../checker/trace-script.js';

/** A cluster of p0 p1, a2 a3 a4, l5 and c6. */
const cluster = createClusterView();
for (const record of new TraceScript().records) cluster.fold(record);
export const names = [...cluster.nodes.values()];
const ids = names.map(({ node }) => node);

const some = fc.subarray(ids, { minLength: 1 });
const ratio = fc.integer({ min: 1, max: 1_000 }).map((parts) => parts / 1_000);
const where: fc.Arbitrary<AffectedLinks> = fc.oneof(
  fc.record({ type: fc.constant('links' as const), from: fc.option(some), to: fc.option(some) }),
  fc.record({ type: fc.constant('around' as const), nodes: some }),
);
const harm: fc.Arbitrary<FaultEffect> = fc.oneof(
  fc.record({ kind: fc.constantFrom('loss' as const, 'duplicate' as const, 'reorder' as const), ratio }),
  fc.record({
    kind: fc.constant('burst' as const),
    burst: fc.record({ enterRatio: ratio, leaveRatio: ratio, lossRatio: ratio }),
  }),
  fc
    .tuple(fc.nat(5_000), fc.integer({ min: 1, max: 5_000 }))
    .map(([low, more]) => ({ kind: 'delay' as const, minMs: low, maxMs: low + more })),
  fc.integer({ min: 1, max: 5_000 }).map((ms) => ({ kind: 'delay' as const, minMs: ms, maxMs: ms })),
  fc.constant({ kind: 'hold' as const }),
);
/** Only message types whose name on the screen is unchanged. For example, slot-prepare appears as "prepare". */
const named = messageTypes.filter((type) => messageName(type) === type);
const types = fc.option(fc.subarray(named, { minLength: 1 }));
export const linkFault: fc.Arbitrary<LinkFault> = fc.record({
  type: fc.constant('links' as const),
  effect: harm,
  affectedLinks: where,
  types,
});
const partition = fc
  .tuple(fc.shuffledSubarray(ids, { minLength: 2 }), fc.nat(ids.length))
  .map(([nodes, cut]): Fault => {
    const at = 1 + (cut % (nodes.length - 1));
    const sorted = (group: readonly NodeId[]) => [...group].sort((a, b) => a - b);
    return { type: 'partition', groups: [sorted(nodes.slice(0, at)), sorted(nodes.slice(at))] };
  });
const crash = fc.record({
  type: fc.constant('plan-crash' as const),
  node: fc.constantFrom(...ids),
  crash: fc.record({
    point: fc.constantFrom(...crashPoints),
    on: fc.constantFrom(...named),
    nth: fc.integer({ min: 1, max: 999_999 }),
  }),
});
const lie = fc.record({
  type: fc.constant('disk-lies' as const),
  node: fc.constantFrom(...ids),
  lies: fc.constant(true),
});
const slowDisk = fc.record({
  type: fc.constant('slow-disk' as const),
  node: fc.constantFrom(...ids),
  delayMs: fc.integer({ min: 1, max: 60_000 }),
});
export const fault: fc.Arbitrary<Fault> = fc.oneof(linkFault, partition, crash, slowDisk, lie);
