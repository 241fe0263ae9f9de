/** Editing a recorded simulation in the web page. The page uses the same protocol code as the program. */
import { describe, expect, test } from 'vitest';
import { propertyFindings } from '../../src/checker/property-findings.js';
import type { Verdict } from '../../src/checker/verdict/verdict.js';
import { type Branch, branchOf, changesUpTo } from '../../src/page/branch.js';
import { type Change, formatAddress, nodeVerbsOf, parseAddress } from '../../src/page/changes.js';
import { runSceneOf, type SceneMessage } from '../../src/page/run-scene.js';
import { openingRowOf, type RunStory, runStoryOf } from '../../src/page/run-story.js';
import { type Replay, type WhatIf, whatIfOf, whyUnchangeable } from '../../src/page/what-if.js';
import type { NodeId } from '../../src/paxos/ballot.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { clusterPreset } from '../../src/sim/scenario/cluster.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { messageKeyText } from '../../src/views/trace/step.js';
import { repeatTest } from '../repeats.js';
import { testSeed } from '../seeds.js';
import { presetNamed } from '../tui/scene.js';
import { simulatedRecords } from './simulated-records.js';

const kill = (node: number, event: number): Change => ({ verb: 'kill', node: node as NodeId, event });

const whatIfIn = (records: readonly TraceRecord[]): WhatIf =>
  whatIfOf(records) ?? expect.fail('nothing can be changed');

function branchWith(whatIf: WhatIf, changes: readonly Change[]): Branch {
  const branched = branchOf(whatIf, changes);
  return branched.ok ? branched.branch : expect.fail(branched.reason);
}

function replayWith(whatIf: WhatIf, changes: readonly Change[]): Replay {
  const changed = whatIf.replayWith(changes);
  return changed.ok ? changed.replay : expect.fail(`${JSON.stringify(changes)}: ${changed.reason}`);
}

const momentAt = (story: RunStory, row: number) => story.feed.timeline.momentAt(story.rowEvents[row] ?? 0);
const messagesAt = (story: RunStory, row: number): readonly SceneMessage[] =>
  runSceneOf(story, row, momentAt(story, row)).messages;

/** All changes for which the page has a button at this row. */
function offersAt(story: RunStory, row: number, replay: Replay): readonly Change[] {
  const moment = momentAt(story, row);
  const { event, cluster } = moment;
  const flights = messagesAt(story, row)
    .map(({ flight }) => flight)
    .filter((flight) => replay.whyMessageIsFixed(flight, moment) === null);
  return [
    ...[...cluster.nodes.values()].flatMap((view) =>
      nodeVerbsOf(view).map((verb) => ({ event, verb, node: view.node })),
    ),
    ...flights.flatMap(({ key, to }) =>
      (['drop', 'duplicate'] as const).map((verb) => ({ event, verb, node: to, message: key })),
    ),
  ];
}

/** The rows at which the arrow keys stop. */
function stopsOf(story: RunStory): readonly number[] {
  const stops = new Set([0, openingRowOf(story)]);
  for (let row = 0; story.stepRow(row, 1) > row; row = story.stepRow(row, 1)) stops.add(story.stepRow(row, 1));
  return [...stops];
}

/** The change of the message whose text on the picture begins with `text`. */
function messageChange(story: RunStory, row: number, text: string, verb: 'drop' | 'duplicate'): Change {
  const { flight } = messagesAt(story, row).find((each) => each.text.startsWith(text)) ?? expect.fail(`no ${text}`);
  return { event: momentAt(story, row).event, verb, node: flight.to, message: flight.key };
}

async function openedRun2(seed = 1) {
  const records = await simulatedRecords('run2', seed);
  const story = runStoryOf(records);
  return { records, story, row: openingRowOf(story), whatIf: whatIfIn(records) };
}

test.each(['run2', 'replicas', 'multicast'])(
  'all of %s is simulated again, record for record',
  { tags: 'slow' },
  async (name) => {
    const records = await simulatedRecords(name);
    expect(whatIfIn(records).lastEvent).toBe(records.length);
  },
);

describe.each(['run2', 'replicas', 'multicast', 'adopt'])('in %s', (name) => {
  test.each([1, 2])('no change that a stop offers is refused (run %i)', { tags: 'slow' }, async (run) => {
    const records = await simulatedRecords(name, testSeed(run));
    const story = runStoryOf(records);
    const whatIf = whatIfIn(records);
    const offers = stopsOf(story).flatMap((row) => offersAt(story, row, whatIf.original));
    for (const change of offers) expect(replayWith(whatIf, [change]).made).toHaveLength(1);
    expect(offers.filter(({ verb }) => verb === 'drop').length).toBeGreaterThan(10);
  });
});

/** What the world has under way, apart from the message that was changed. */
function underWay({ world }: Replay, change: Change): readonly unknown[] {
  const key = 'message' in change ? messageKeyText(change.message) : '';
  return world.pause.dueEvents().flatMap(({ atMs, item }) => {
    if (item.type !== 'datagram') return JSON.stringify([atMs, item]);
    const text = messageKeyText(item.datagram.key);
    return text === key ? [] : `${atMs} ${text}`;
  });
}

repeatTest(['replicas', 'run2', 'multicast'])(
  'what is under way at a change stays due as recorded, in %s',
  async (name) => {
    const records = await simulatedRecords(name, testSeed());
    const story = runStoryOf(records);
    const whatIf = whatIfIn(records);
    const first = openingRowOf(story);
    for (const change of [first, first + 5].flatMap((row) => offersAt(story, row, whatIf.original))) {
      const changed = replayWith(whatIf, [change]);
      const recorded = replayWith(whatIf, []);
      recorded.runToWorldEvent(changed.made[0]?.worldEvents ?? 0);
      expect(recorded.records).toEqual(records.slice(0, recorded.records.length));
      const due = underWay(recorded, change);
      // A node that restarts adds events of its own.
      const kept = underWay(changed, change).filter((each) => change.verb !== 'restart' || due.includes(each));
      expect(kept, JSON.stringify(change)).toEqual(due);
    }
  },
);

test('a duplicate for one acceptor leaves the order of the prepares at another', async () => {
  const { records, story, row, whatIf } = await openedRun2();
  const branch = branchWith(whatIf, [messageChange(story, row, 'p0 to a4', 'duplicate')]);
  const prepares = (trace: readonly TraceRecord[]) =>
    trace.flatMap((each) =>
      each.kind === 'step' && each.node === 5 && each.input.type === 'message' && each.input.message.type === 'prepare'
        ? each.input.from
        : [],
    );
  expect(prepares(branch.story.records).slice(0, 3)).toEqual(prepares(records).slice(0, 3));
  expect(branch.changes[0]?.sentence).toBe("You duplicated p0's message to a4: prepare 1.p0.");
  expect(messagesAt(branch.story, branch.row).find(({ text }) => text.startsWith('p0 to a4'))?.flight.copies).toBe(2);
});

test('a branch equals the recording up to a kill, whose row shows the node dead', async () => {
  const { records, whatIf } = await openedRun2();
  const { story, row } = branchWith(whatIf, [kill(2, 180)]);
  expect(story.records.slice(0, 180)).toEqual(records.slice(0, 180));
  expect(story.rows[row]?.event).toBe(181);
  expect(momentAt(story, row).cluster.nodes.get(2 as NodeId)?.processState).toBe('killed');
  expect(story.verdict.state).toBe('holds');
});

test('a message that its receiver already has is dropped just before its arrival', async () => {
  const { story, row, whatIf } = await openedRun2();
  const change = messageChange(story, row, 'c11 to p0', 'drop');
  const branch = branchWith(whatIf, [change]);
  expect(branch.sinceEvent).toBeLessThan(change.event);
  expect(branch.notice).toMatch(/^p0 already had this message, so your change is made just before it arrived/);
  const { flight } = messagesAt(branch.story, branch.row).find(({ text }) => text.startsWith('c11')) ?? expect.fail();
  expect([flight.state, branch.story.arrivalOf(flight)]).toEqual(['lost', null]);
  expect(branch.replay.whyMessageIsFixed(flight, momentAt(branch.story, branch.row))).toMatch(/already lost/);
});

test.each(['p0 to a3', 'p1 to a4'])('a drop takes all copies of %s, also those that have arrived', async (text) => {
  const { story, whatIf } = await openedRun2(4);
  const duplicate = messageChange(story, story.rowAt(176), text, 'duplicate');
  const doubled = branchWith(whatIf, [duplicate]);
  const flightIn = (branch: Branch, row: number) =>
    messagesAt(branch.story, row).find((each) => each.text.startsWith(text))?.flight;
  let row = doubled.row;
  do {
    const branch = branchWith(whatIf, [duplicate, messageChange(doubled.story, row, text, 'drop')]);
    const flight = flightIn(branch, branch.row) ?? expect.fail('a copy has arrived');
    expect([flight.state, branch.story.arrivalOf(flight)]).toEqual(['lost', null]);
  } while (flightIn(doubled, ++row)?.copies === 2);
});

test('the sentence after a change of the network names the node', async () => {
  const { whatIf } = await openedRun2();
  const { changes } = branchWith(whatIf, [
    { ...kill(3, 180), verb: 'cut-off' },
    { ...kill(3, 190), verb: 'heal' },
  ]);
  expect(changes.map(({ sentence }) => sentence)).toEqual([
    'You cut a3 off from the network.',
    'You connected a3 to the network again.',
  ]);
});

test('a change of a message cannot go back before an earlier change', async () => {
  const { story, row, whatIf } = await openedRun2();
  const drop = messageChange(story, row, 'c11 to p0', 'drop');
  expect(whatIf.replayWith([kill(6, drop.event), drop])).toEqual({
    ok: false,
    reason: 'this message had reached p0 before your last change',
  });
});

test('a change may follow one that was made earlier than the reader asked', async () => {
  const { story, row, whatIf } = await openedRun2();
  const drop = messageChange(story, row, 'c11 to p0', 'drop');
  expect(whatIf.replayWith([drop, kill(6, drop.event - 1)]).ok).toBe(true);
});

test('nothing is offered for a message to a dead node', async () => {
  const { story, row, whatIf } = await openedRun2();
  const branch = branchWith(whatIf, [kill(4, momentAt(story, row).event)]);
  const { flight } = messagesAt(branch.story, branch.row).find(({ flight }) => flight.to === 4) ?? expect.fail();
  expect(branch.replay.whyMessageIsFixed(flight, momentAt(branch.story, branch.row))).toMatch(/^a4 is down/);
});

test('a message that outlasts the restart of its receiver stays on its way', async () => {
  const { story, row, whatIf } = await openedRun2();
  const { event } = momentAt(story, row);
  const branch = branchWith(whatIf, [kill(4, event), { verb: 'restart', node: 4 as NodeId, event: event + 2 }]);
  const { flight } = messagesAt(story, row).find(({ flight }) => flight.to === 4) ?? expect.fail();
  const arrivalRow = branch.story.rowAfter(branch.story.arrivalOf(flight) ?? expect.fail('it does not arrive'));
  const killRow = branch.changes[0]?.row ?? 0;
  expect(arrivalRow).toBeGreaterThan(killRow + 1);
  for (let each = killRow; each < arrivalRow; each++) {
    const shown = messagesAt(branch.story, each).find(({ key }) => key === messageKeyText(flight.key))?.flight;
    expect(shown?.state).toBe('flying');
    expect(branch.replay.whyMessageIsFixed(shown ?? flight, momentAt(branch.story, each))).toBe(
      'a4 restarts while this message is on its way',
    );
  }
});

test('nothing is offered for a message that a planned crash keeps from leaving', async () => {
  const crashes = [{ node: 0 as NodeId, point: 'before-send', on: 'prepare', nth: 2 }] as const;
  const records: TraceRecord[] = [];
  const preset = { ...(await presetNamed('run3')), crashes };
  runPreset({ preset, seed: 1, createMachine, onRecord: (record) => records.push(record) });
  const story = runStoryOf(records);
  const whatIf = whatIfIn(records);
  const offers = offersAt(story, openingRowOf(story), whatIf.original).filter((change) => 'message' in change);
  expect(offers.filter(({ verb, message }) => verb === 'drop' && message.from === 0)).toMatchObject([{ node: 1 }]);
  const refused = whatIf.replayWith([kill(0, story.rows[openingRowOf(story)]?.event ?? 0)]);
  expect(refused).toEqual({ ok: false, reason: 'p0 crashes at this moment anyway' });
});

test('a change replaces those that the reader does not see yet', async () => {
  const { whatIf } = await openedRun2();
  const branch = branchWith(whatIf, [kill(2, 180), kill(3, 190)]);
  const counts = [(branch.changes[0]?.row ?? 0) - 1, branch.row - 1, branch.row].map(
    (row) => changesUpTo(branch, row).length,
  );
  expect(counts).toEqual([0, 1, 2]);
});

test.each([
  [[kill(2, 180), kill(2, 190)], /p2/],
  [[kill(2, 190), kill(3, 180)], /not in the order/],
  [[kill(2, 9_999)], /only up to event/],
  [[kill(2, 180), kill(3, 999_999_999)], /no event 999999999/],
  [[{ ...kill(3, 180), verb: 'drop', message: { from: 2 as NodeId, incarnation: 1, step: 999, part: 0 } }], /no such/],
] as const)('impossible changes are refused: %j', async (changes, reason) => {
  const { whatIf } = await openedRun2();
  expect(whatIf.replayWith(changes)).toEqual({ ok: false, reason: expect.stringMatching(reason) });
});

test('a run that the page cannot simulate has a reason', async () => {
  const [run] = await simulatedRecords('run3');
  if (run?.kind !== 'run') throw new Error('no run');
  const scenario = clusterPreset(run.preset.configuration, 'disk', [], []);
  const runs = [run, { ...run, program: '2.0.0' }, { ...run, program: 'random walk' }, { ...run, preset: scenario }];
  expect(runs.map(whyUnchangeable)).toEqual([
    null,
    ...[/real processes/, /random walk/, /scenario/].map((reason) => expect.stringMatching(reason)),
  ]);
});

test('changes are possible only as far as the simulation reproduces the recording', async () => {
  const records = [...(await simulatedRecords('run2'))];
  const [changed] = records.splice(100, 1);
  expect(changed).toBeDefined();
  expect(whatIfIn(records).lastEvent).toBe(100);
});

test('the URL hash names an event and the changes before it', async () => {
  const [run] = await simulatedRecords('run2');
  if (run?.kind !== 'run') throw new Error('no run');
  const { configuration } = run.preset;
  for (const hash of [
    '#event-187',
    '#event-187,kill-p2',
    '#event-187,drop-a3-2.1.17.0,duplicate-a4-2.1.17.1',
    '#event-187,kill-p2,cut-off-a3,event-200,restart-p2,event-230',
  ]) {
    const address = parseAddress(hash, configuration);
    expect(address).not.toBeNull();
    if (address !== null) expect(formatAddress(address, configuration)).toBe(hash);
  }
  expect(parseAddress('#event-187%2Ckill-p2', configuration)).toEqual({ changes: [kill(2, 187)], event: null });
  for (const hash of [
    '#kill-p2',
    '#event-187,kill-p2.',
    '#event-1,kill-p9',
    '#event-1,drop-a3',
    '#event-1,drop-a99-2.1.17.0',
    '#event-x',
    '#slide-3',
  ]) {
    expect(parseAddress(hash, configuration)).toBeNull();
  }
});

test('progress holds only at the end of a run that reached it, and not in a blocked branch', async () => {
  const statesBesideHolds = (verdict: Verdict): readonly string[] =>
    propertyFindings(verdict, 'decrees').flatMap(({ property, state }) =>
      state === 'holds' ? [] : `${property} ${state}`,
    );
  const records = await simulatedRecords('run3', 4);
  const original = runStoryOf(records);
  const { event, verdict } = momentAt(original, openingRowOf(original));
  const blocked = branchWith(whatIfIn(records), [kill(1, event), kill(2, event)]).story;
  expect([original.verdict, verdict, blocked.verdict].map(statesBesideHolds)).toEqual([
    [],
    ['progress not judged'],
    ['progress blocked'],
  ]);
});
