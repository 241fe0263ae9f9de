/** The dashboard finds the slot and the nodes of a violation without reading its sentences. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Violation } from '../../src/checker/verdict/verdict.js';
import { createMachine } from '../../src/protocols/machines.js';
import { replayScenario } from '../../src/sim/scenario/replay.js';
import { endRecordOf } from '../../src/sim/scenario/verdict.js';
import { feedOf } from '../tui/scene.js';

function replayGallery(name: string, property: string) {
  const text = readFileSync(new URL(`../../gallery/${name}.txt`, import.meta.url), 'utf8');
  const replay = replayScenario(text, createMachine);
  if (!replay.ok) throw new Error(replay.reason);
  const feed = feedOf([...replay.trace, endRecordOf(replay.trace)]);
  const violation = feed.judge.verdict().violations.findLast((each) => each.property === property);
  return { feed, violation: violation ?? expect.fail(`a violation of ${property} was expected`) };
}

/** Gives the violation sentences that name a wrong slot and a wrong node. */
function reworded({ property, evidence: [first, second] }: Violation): Violation {
  const text = 'c3 in slot 99';
  return {
    property,
    text,
    evidence: [
      { ...first, text },
      { ...second, text },
    ],
  };
}

test.each([
  ['tells-each-value-once', 'all-learned', 0, 'a2 l1 p1'],
  ['fills-holes-early', 'safe-at', 2, 'r0 r1'],
  ['leads-after-snapshot', 'agreement', 0, 'r0 r1 r2 r3 r4'],
  ['counts-old-members', 'membership', 2, 'r0 r1'],
  ['half-is-a-quorum', 'safe-at', 0, 'a4 a5 p1'],
  ['proposes-again-unprepared', 'safe-at', 0, 'p0'],
  ['founds-alone', 'membership', null, 'a1 a2 a3 p1'],
])('in %s, the last violation of %s is about slot %s and %s', (name, property, slot, labels) => {
  const { feed, violation } = replayGallery(name, property);
  const { decree, nodes } = feed.timeline.eventsOfEvidence(reworded(violation));
  expect(decree).toBe(slot);
  expect(nodes.map((node) => feed.cluster.nodes.get(node)?.label).sort()).toEqual(labels.split(' '));
});

test('the slot and the nodes are not part of the JSON of a violation', () => {
  const [first] = replayGallery('half-is-a-quorum', 'safe-at').violation.evidence;
  expect(Object.keys(JSON.parse(JSON.stringify(first)))).toEqual(['node', 'incarnation', 'sequence', 'atMs', 'text']);
});
