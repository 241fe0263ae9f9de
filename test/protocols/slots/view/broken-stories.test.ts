/** The story of a broken log or broadcast tells what a node concludes as that node's, with the fact beside it. */
// @module-tag slow
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type BugName, broadcastBugNames, logBugNames } from '../../../../src/paxos/bugs.js';
import { labOf } from '../../../../src/protocols/labs.js';
import { logPicture } from '../../../../src/protocols/log/screen/cards.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { nodeId } from '../../../../src/paxos/ballot.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { brokenVersionOf } from '../../../../src/sim/gallery/broken-versions.js';
import { replayScenario } from '../../../../src/sim/scenario/replay.js';
import { runWithRandomFaults } from '../../../../src/sim/seeds/run-seed.js';
import { configurationAtSlot, slotState } from '../../../../src/tui/panes/slot-pane.js';
import { createEventLog } from '../../../../src/views/sentences/event-log.js';
import { textWithSubject } from '../../../../src/views/sentences/sentence.js';
import { testSeeds } from '../../../seeds.js';
import { exhibitPreset } from '../../../sim/gallery/exhibit-preset.js';
import { verdictAlone } from '../../../sim/judged.js';
import { command, diskOf, LogScript, r0, r1 } from '../../log/check/log-script.js';
import { factsOf, feedOf, headline, steppedTo } from '../../../tui/scene.js';

function traceOf(bug: BugName): readonly TraceRecord[] {
  const replay = replayScenario(readFileSync(`gallery/${bug}.txt`, 'utf8'), createMachine);
  return replay.ok ? replay.trace : expect.fail(replay.reason);
}

function logOf(records: readonly TraceRecord[]): readonly string[] {
  const log = createEventLog(Number.POSITIVE_INFINITY);
  for (const record of records) log.fold(record);
  return log.lines.map(textWithSubject);
}

/** The facts after the first step with an effect of this type. */
function factsAfter(bug: BugName, type: string) {
  const trace = traceOf(bug);
  const index = trace.findIndex((each) => each.kind === 'step' && each.effects.some((effect) => effect.type === type));
  return steppedTo(factsOf(feedOf(trace.slice(0, index + 1))));
}

const lastFactsOf = (bug: BugName) => factsOf(feedOf(traceOf(bug)));

test.each<[BugName, string]>([
  [
    'adopts-lowest-pvalue',
    'r1 takes "put a x" from ballot 1.r0, and proposes it again for slot 0, although r3 reported a vote for ' +
      '"put a y" in ballot 2.r4',
  ],
  [
    'proposes-over-reports',
    'r2 proposes a no-op for slot 1 in 2.r2, although r1 reported a vote for "put b 2" in ballot 1.r0',
  ],
  ['omits-slots-from-promise', 'r2 fills slot 0 with a no-op'],
  ['omits-slots-from-promise', 'r2 decides "put b 2" for slot 1; votes: r1, r2'],
  ['counts-refusals', 'r0 takes "put a 1" as decided for slot 0, with 1 of the 2 votes that it needs; votes: r0'],
  [
    'counts-votes-of-other-ballots',
    'r0 takes "put a y" as decided for slot 0, with 2 of the 3 votes that it needs; votes: r0, r4',
  ],
  [
    'joiner-votes',
    'r0 takes "put a 1" as decided for slot 0, with 1 of the 2 votes that it needs; votes: r0, r3; r3 is not a member',
  ],
  [
    'founds-twice',
    'r0 takes "put a 9" as decided for slot 0, with 0 of the 2 votes that it needs; votes: r0, r2; r0 had lost its ' +
      'disk; r2 had lost its disk',
  ],
  ['counts-votes-without-digest', 'l1 takes a no-op as decided for slot 0, with 0 of the 2 votes that it needs'],
  ['unites-runs', 'p1 decides "x" for slot 0; votes: a1, a2'],
  ['decides-across-ballots', 'r2 executes "put a x" (slot 0)'],
  ['keeps-losing-table', 'a2 may have forgotten promises. If it was a member, it must not vote any more'],
  ['reads-below-decided', 'r1 reads its empty state'],
  [
    'follower-answers-reads',
    'r2 reads its empty state, although no other replica has confirmed that it leads since the read arrived',
  ],
  ['trusts-its-session-id', 'r0 takes a command from c3 as already executed, so it just sends the saved answer'],
  ['believes-any-table', 'l1 believes that the acceptors are a1, a2 and a3 (a quorum needs 2 of them)'],
])('the log of %s says: %s', (bug, line) => {
  expect(logOf(traceOf(bug))).toContain(line);
});

test.each([...logBugNames, ...broadcastBugNames])('no line of %s takes a node at its word', (bug) => {
  const claims =
    /must propose|knows that|learns (and|that|"|a no-op)|quorum (confirms|has confirmed)|which are decided/;
  expect(logOf(traceOf(bug)).filter((line) => claims.test(line))).toEqual([]);
});

test('a restarted proposer that uses its ballot for another value resends nothing', () => {
  expect(logOf(traceOf('reuses-round-of-unseated')).filter((line) => line.includes('resends its accept'))).toEqual([]);
});

test('the second row gives the votes of a decision that has too few, and leaves the slot open', () => {
  const facts = factsAfter('counts-refusals', 'decide');
  expect(headline(facts)).toMatch(/^OPEN +r0 takes put a 1 as decided in slot 0 · .* 1 of the 2 votes that it needs/);
  expect(headline(facts, 80)).toContain('only 1 of 2 votes');
  expect(logPicture(facts).cornerText).toBe('slot 0 taken as decided');
});

test('the second row calls a slot decided whose decision has its votes', () => {
  expect(headline(factsAfter('executes-again', 'decide'))).toMatch(/^DECIDED append a x +slot 0/);
});

test('the second row names both values if another is chosen than the one that a node has decided', () => {
  expect(headline(factsAfter('believes-any-run', 'respond'))).toMatch(/^TWO VALUES put a 1 +no-op/);
});

test('the second row blames no disk for a list of members that was never true', () => {
  expect(headline(factsAfter('believes-any-table', 'adopted'))).toMatch(/p1 starts to lead with 1\.p1/);
});

test('two values in one ballot have their own voters', () => {
  const proposals = lastFactsOf('reuses-round-of-unseated').slots.slotAt(0)?.proposals ?? [];
  expect(proposals.map(({ voters }) => voters.length)).toEqual([1, 2]);
});

test.for(['steps', 'decisions'] as const)('a vote from a new disk makes no slot chosen, at level %s', (level) => {
  const stateAfterVotes = (disk: string) => {
    const script = LogScript.served();
    script.exits(r1);
    script.boots(r1, [], disk);
    const proposed = script.proposesLog('1.0', 1, [command(2, 'put a 2')]);
    for (const node of [r0, r1]) script.acceptsLog(node, proposed);
    const facts = factsOf(feedOf(script.told(level)));
    return slotState(facts.slots.slotAt(1), facts);
  };
  expect([diskOf(r1), diskOf(r1, 1)].map(stateAfterVotes)).toEqual(['chosen', 'accepted']);
});

test('no vote is denied in a slot for which a change that takes effect at once makes two lists of members', () => {
  const trace = traceOf('changes-at-once');
  expect(logOf(trace).filter((line) => /not a member|votes that it needs/.test(line))).toEqual([]);
  const facts = factsAfter('changes-at-once', 'applied');
  expect(slotState(facts.slots.slotAt(1), facts)).toBe('decided');
  expect(headline(facts)).not.toMatch(/of (the )?2 votes/);
  expect([0, 1, 3, 4].map((slot) => configurationAtSlot(slot, facts)?.number)).toEqual([0, undefined, undefined, 1]);
});

test('a slot that a replica has skipped is a hole in its row', () => {
  const { log } = logPicture(lastFactsOf('applies-over-holes'));
  expect([0, 1].map((slot) => log?.cellAt(nodeId(1), slot).state)).toEqual(['hole', 'decided']);
});

test.each(
  (['answers-end-once', 'tells-each-value-once'] as const).flatMap((bug) =>
    testSeeds(6).map((seed) => [bug, seed] as const),
  ),
)('the log finds no fault with the votes, promises and reads of %s, which are in order (seed %i)', (bug, seed) => {
  const preset = exhibitPreset(brokenVersionOf(bug), [bug]);
  const schedule = labOf(preset.configuration).scheduleFor?.(bug) ?? expect.fail('no schedule');
  const records: TraceRecord[] = [];
  runWithRandomFaults({ preset, seed, createMachine, schedule, onRecord: (each) => records.push(each) }, verdictAlone);
  const lines = logOf(records);
  expect(lines.filter((line) => /, although |votes that it needs|no vote of a member/.test(line))).toEqual([]);
  expect(lines.some((line) => line.includes(' decides '))).toBe(true);
});
