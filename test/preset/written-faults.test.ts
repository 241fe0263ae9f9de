/** `:save preset` writes faults that were caused by hand in a form that can be parsed again. */
import { expect, test } from 'vitest';
import type { NodeId } from '../../src/paxos/ballot.js';
import { nodeInGroup } from '../../src/paxos/settings/groups.js';
import { checkPreset } from '../../src/preset/check.js';
import { presetFaultOf } from '../../src/preset/shapes/preset-faults.js';
import type { NodeAction } from '../../src/schema/preset.js';

const [l1, a2, p1] = [nodeInGroup('learners', 1), nodeInGroup('acceptors', 2), nodeInGroup('proposers', 1)];
const names = new Map<NodeId, string>([
  [l1, 'l1'],
  [a2, 'a2'],
  [p1, 'p1'],
]);

const actions: readonly NodeAction[] = [
  { type: 'kill', node: l1 },
  { type: 'restart', node: a2, wipe: true },
  { type: 'loss', node: a2, lossRatio: 0.5 },
  { type: 'partition', groups: [[p1, a2], [l1]] },
  { type: 'cut', from: p1, to: a2, isCut: true },
  { type: 'disk-lies', node: a2, lies: true },
];

const actionsOf = (faults: readonly object[]): readonly NodeAction[] => {
  const data = {
    ...{ title: 'saved', teaches: 'what was done', nodes: { proposers: 1, acceptors: 3, learners: 1 }, values: 1 },
    ...{ clients: [{ count: 1 }], transport: { type: 'multicast' } },
    faults: faults.map((fault) => ({ at: '1s', ...fault })),
  };
  const result = checkPreset({ data, locationOf: () => '' }, 'saved', 1);
  if (!result.ok) throw new Error(result.reason);
  return result.preset.events.map(({ action }) => action);
};

test.each<readonly [string, (node: NodeId) => number | string]>([
  ['by its label', (node: NodeId) => names.get(node) ?? ''],
  ['by its number, as version 0.1.0 wrote it', Number],
])('a fault in an atomic broadcast names a node %s', (_how, name) => {
  const written = actions.map((action) => presetFaultOf(action, name) ?? {});
  expect(actionsOf(written)).toEqual(actions);
});
