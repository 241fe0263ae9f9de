/** The dashboard finds the slot and the nodes of a violation in its sentences, so rewording must not change them. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createJudge } from '../../src/checker/judge.js';
import { createMachine } from '../../src/paxos/machine.js';
import { replayScenario } from '../../src/sim/scenario/replay.js';
import { decreeNamedBy, nodesNamedIn } from '../../src/timeline/evidence.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';

function replayGallery(name: string) {
  const text = readFileSync(new URL(`../../gallery/${name}.txt`, import.meta.url), 'utf8');
  const replay = replayScenario(text, createMachine);
  if (!replay.ok) throw new Error(replay.reason);
  const [judge, view] = [createJudge(), createClusterView()];
  for (const record of replay.trace) {
    judge.fold(record);
    view.fold(record);
  }
  return { violations: judge.verdict().violations, view };
}

test.each([
  ['tells-each-value-once', 'all-learned', 0],
  ['executes-again', 'linearizability', 2],
  ['leads-after-snapshot', 'agreement', 0],
])('in %s, the violation of %s is about slot %i', (name, property, slot) => {
  const violation = replayGallery(name).violations.find((each) => each.property === property);
  expect(violation && decreeNamedBy(violation)).toBe(slot);
});

test('a node at the end of a sentence counts as named, but the node in a ballot does not', () => {
  const { view } = replayGallery('forgets-promise');
  const labels = (text: string) => nodesNamedIn(text, view).map((node) => view.nodes.get(node)?.label);
  expect(labels('p0 has a promise from a2. It lacks one from a3.')).toEqual(['p0', 'a2', 'a3']);
  expect(labels('a2 promised 2.p1.')).toEqual(['a2']);
});
