/** The nemesis, which alternates between injecting a fault into hosted programs and healing it. */
import { expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { createNemesis } from '../../../src/guests/session/nemesis.js';
import type { NemesisName } from '../../../src/schema/hosted-settings.js';
import { nodeId } from '../../../src/paxos/ballot.js';

const nodes = [0, 1, 2, 3, 4].map(nodeId);

test.each<[NemesisName, string, string]>([
  ['kill', 'kill', 'restart'],
  ['pause', 'pause', 'resume'],
])('each %s is undone on the same nodes, and never hits all nodes', (name, fault, mending) => {
  const nemesis = createNemesis([name], nodes, seededRandom(1));
  const sizes = new Set<number>();
  for (let round = 0; round < 100; round++) {
    const [broken, mended] = [nemesis.nextFault(), nemesis.nextFault()];
    const hit = broken.map((request) => 'node' in request && request.node);
    expect(new Set(broken.map(({ type }) => type))).toEqual(new Set([fault]));
    expect(mended).toEqual(hit.map((node) => ({ type: mending, node, ...(name === 'kill' ? { wipe: false } : {}) })));
    expect(new Set(hit).size).toBe(hit.length);
    sizes.add(hit.length);
  }
  expect([...sizes].sort()).toEqual([1, 2, 3, 4]);
});

test('a partition splits all nodes into two groups, and the next step or heal() ends it once', () => {
  const nemesis = createNemesis(['partition'], nodes, seededRandom(1));
  for (let round = 0; round < 50; round++) {
    const [request] = nemesis.nextFault();
    if (request?.type !== 'partition') expect.fail('no partition');
    expect(request.groups.map(({ length }) => length > 0)).toEqual([true, true]);
    expect(request.groups.flat().sort()).toEqual(nodes);
    const healed = round % 2 === 0 ? nemesis.nextFault() : nemesis.heal();
    expect(healed).toEqual([{ type: 'partition', groups: [] }]);
    expect(nemesis.heal()).toEqual([]);
  }
});

test('a single node can be killed, but not partitioned', () => {
  const [only] = nodes;
  expect(createNemesis(['kill'], nodes.slice(0, 1), seededRandom(1)).nextFault()).toEqual([
    { type: 'kill', node: only },
  ]);
  expect(createNemesis(['partition'], nodes.slice(0, 1), seededRandom(1)).nextFault()).toEqual([]);
});
