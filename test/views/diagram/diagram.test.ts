/** The space-time diagram as text. No message is missing or drawn twice, and full-width lines are in the right rows. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { noFault } from '../../../src/faults/settings.js';
import type { NodeId } from '../../../src/paxos/ballot.js';
import { nodeInGroup } from '../../../src/paxos/settings/groups.js';
import { createMachine } from '../../../src/protocols/machines.js';
import type { MessageKey } from '../../../src/paxos/node-runner.js';
import { loadPreset } from '../../../src/preset/load.js';
import type { RunStartRecord, TraceRecord } from '../../../src/schema/trace.js';
import { runWithRandomFaults } from '../../../src/sim/seeds/run-seed.js';
import { createWorld, loopbackPace } from '../../../src/sim/world/world.js';
import { createDiagramColumns, drawDiagramRow } from '../../../src/views/diagram/drawing.js';
import { actingNodeNames, diagramNamesOf, rowSentence, shortRowSentence } from '../../../src/views/diagram/row-text.js';
import { type DiagramRow, DiagramRows, isShownAtLevel, coversEvent } from '../../../src/views/diagram/rows.js';
import { TurningPointFold } from '../../../src/views/trace/turning-points.js';
import { createEventLog } from '../../../src/views/sentences/event-log.js';
import { createMessagesView } from '../../../src/views/trace/messages.js';
import { isRoutineMessage } from '../../../src/views/words/message-words.js';
import { simulated } from '../../recording/diagram/small-run.js';
import { verdictAlone } from '../../sim/judged.js';
import { presetNamed } from '../../tui/scene.js';
import { info, type Sentence, standingAlone } from '../../../src/views/sentences/sentence.js';
import { isFuzzing, testSeeds } from '../../seeds.js';

const keyText = ({ from, incarnation, step, part }: MessageKey): string => `${from} ${incarnation} ${step} ${part}`;

/** Builds the rows of the diagram incrementally, updating it after every `piece` records. */
function rowsOf(records: readonly TraceRecord[], isWhole: boolean, piece = 97): readonly DiagramRow[] {
  const all = Number.POSITIVE_INFINITY;
  const folds = {
    log: createEventLog(all),
    messages: createMessagesView(all),
    turningPoints: new TurningPointFold(all),
  };
  const diagram = new DiagramRows(all, isWhole);
  for (const [index, record] of records.entries()) {
    for (const fold of Object.values(folds)) fold.fold(record);
    if (index % piece === 0) diagram.addNewRows(folds);
  }
  diagram.addNewRows(folds);
  return diagram.rows;
}

/** Returns the keys of all messages between different nodes, computed only from the send effects. */
function sentIn(records: readonly TraceRecord[]): readonly string[] {
  return records.flatMap((record) => {
    if (record.kind !== 'step') return [];
    const { node: from, incarnation, sequence: step, effects } = record;
    const receivers = effects.flatMap((effect) => (effect.type === 'send' ? effect.to : []));
    return receivers.flatMap((to, part) => (to === from ? [] : [keyText({ from, incarnation, step, part })]));
  });
}

/** Counts the messages in a drawn row. An arrowhead counts as one, unless a digit next to it gives the number. */
function countedIn(drawing: string): number {
  const [left = '', right = ''] = drawing.split('●');
  const heads = [...left.matchAll(/[◄◁✕](\d)?/g), ...right.matchAll(/(\d)?[►▷✕]/g)];
  return heads.reduce((sum, [, count]) => sum + Number(count ?? 1), 0);
}

async function randomRun(name: string, seed: number): Promise<readonly TraceRecord[]> {
  const loaded = await loadPreset(name, { presetsFolder: 'presets', overrides: [] });
  if (!loaded.ok) expect.fail(loaded.reason);
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => void records.push(record);
  runWithRandomFaults({ preset: loaded.preset, seed, createMachine, onRecord }, verdictAlone);
  return records;
}

describe.each(['run3', 'replicas', 'multicast'])('every message of a random run of %s', (name) => {
  test('is drawn once, from its sender to its receiver, and nothing else is', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 100_000 }), fc.integer({ min: 1, max: 400 }), async (seed, piece) => {
        const records = await randomRun(name, seed);
        const [run] = records;
        if (run?.kind !== 'run') expect.fail('the first record is not the run');
        const rows = rowsOf(records, true, piece);
        const drawn = rows.flatMap(({ messages }) => messages.map(({ key }) => keyText(key)));
        expect(drawn.toSorted()).toEqual(sentIn(records).toSorted());
        const { configuration } = run.preset;
        const columns = createDiagramColumns({
          configuration,
          unconfiguredNodes: [],
          shownNodes: null,
          isUnfolded: true,
          widthMax: 400,
        });
        for (const row of rows) {
          const drawing = drawDiagramRow(row, row.messages, columns);
          if (drawing.includes('+')) continue; // A + means ten or more messages to one node.
          expect(countedIn(drawing)).toBe(row.messages.length);
        }
      }),
      { numRuns: 3 },
    );
  });
});

test('countedIn notices that a drawing lacks a message', async () => {
  const { run, records } = await simulated('run3', 1, 200);
  const columns = createDiagramColumns({
    configuration: run.preset.configuration,
    unconfiguredNodes: [],
    shownNodes: null,
    isUnfolded: true,
    widthMax: 400,
  });
  const row = rowsOf(records, true).find(({ messages }) => messages.length === 3);
  if (row === undefined) expect.fail('nobody asks three acceptors');
  expect(countedIn(drawDiagramRow(row, row.messages.slice(1), columns))).toBe(2);
});

test.each(['run3', 'replicas', 'multicast'])(
  'in %s a turning point marks each chosen value before any node decides it',
  { tags: 'slow' },
  async (name) => {
    for (const seed of testSeeds(2)) {
      const records = await randomRun(name, seed);
      const turns = new TurningPointFold(Number.POSITIVE_INFINITY);
      const chosen = new Map<number, string | null>();
      const known = new Set<number>();
      let taken = 0;
      for (const record of records) {
        turns.fold(record);
        for (const { change } of turns.turningPoints.slice(taken)) {
          if (change.type !== 'chosen') continue;
          for (let decree: number = change.decree; decree < change.decree + change.count; decree++) {
            expect(chosen.has(decree)).toBe(false);
            chosen.set(decree, decree === change.decree ? change.proposal.value : null);
          }
        }
        taken = turns.turningPoints.length;
        for (const effect of record.kind === 'step' ? record.effects : []) {
          if (effect.type !== 'decide') continue;
          known.add(effect.decree);
          expect([effect.proposal.value, null]).toContain(chosen.get(effect.decree));
        }
      }
      if (!isFuzzing) expect(known.size).toBeGreaterThan(0);
    }
  },
);

describe('the diagram at level info', () => {
  test('hides routine messages, and merges the same event at several nodes into one row', async () => {
    const { records } = await simulated('run2', 6, 200);
    const rows = rowsOf(records, false).filter((row) => isShownAtLevel(row, 'info'));
    const hidden = rowsOf(records, false).filter((row) => !isShownAtLevel(row, 'info'));
    expect(hidden.flatMap(({ messages }) => messages).every(({ message }) => isRoutineMessage(message))).toBe(true);
    const isStart = ({ text }: { readonly text: string }): boolean => text.startsWith('knows the role of each node');
    expect(rows.filter(({ lines }) => lines.some((line) => line.level === 'info' && isStart(line)))).toHaveLength(1);
    const heard = hidden.find(({ lines }) => lines.some(isStart)) ?? expect.fail('nobody hears it');
    expect(heard.nodes.length).toBeGreaterThan(5);
    const events = records.map((_, index) => index + 1).filter((event) => coversEvent(heard, event));
    expect(events.map((event) => records[event - 1]?.node)).toEqual(heard.nodes);
  });

  test('summarises many client events of one step, and keeps all in the full sentence', async () => {
    const { run, records } = await simulated('replicas', 4, 400);
    const diagramNames = diagramNamesOf((run as RunStartRecord).preset.configuration);
    const row = rowsOf(records, false).find(({ lines }) => lines.length > 0) ?? expect.fail('nothing is told');
    const [line] = row.lines;
    if (line === undefined) expect.fail('nothing is told');
    const { id, event, atMs, node, label } = line;
    const telling = (...sentences: readonly (string | Sentence)[]) => ({
      ...row,
      messages: [],
      lines: sentences.map((each) => ({
        id,
        event,
        atMs,
        node,
        label,
        ...(typeof each === 'string' ? info(each) : each),
      })),
    });
    const ok = info('gets the answer "ok"');
    const busy = telling(...Array<Sentence>(5).fill(ok), ...[1, 2, 3, 4, 5].map((k) => `requests "get k${k}"`));
    expect(shortRowSentence(busy, diagramNames)).toBe(
      'gets the answer "ok", 5 times; requests "get k1", "get k2", "get k3" and 2 more',
    );
    expect(rowSentence(busy, diagramNames)).toContain('requests "get k5"');
    expect(shortRowSentence(telling(ok, ok), diagramNames)).toBe('gets the answer "ok", twice');
    const batches = telling(...[1, 2, 3, 4].map((batch) => `submits ${batch}7, ${batch}8 and 7 more`));
    expect(shortRowSentence(batches, diagramNames)).toBe('submits 17, 18 and 7 more; 3 similar events are not shown');
    const calm = telling(ok, 'requests "get k1"', 'requests "get k2"');
    expect(shortRowSentence(calm, diagramNames)).toBe(rowSentence(calm, diagramNames));
    const named = (sentence: Sentence, ...nodes: number[]): string =>
      actingNodeNames({ ...telling(sentence), nodes: nodes as NodeId[] }, diagramNames);
    expect(named(info('applies slot 3'), 1)).toBe('r1');
    expect(named(info('applies slot 3'), 1, 2)).toBe('each of r1 and r2');
    expect(named(standingAlone(info('apples is chosen')), 1)).toBe('r1:');
  });

  test('shows a killed node, and that messages to it are lost', async () => {
    const kill = { type: 'kill', node: 4 as NodeId } as const;
    const { run, records } = await simulated('run2', 6, 400, { events: [{ atMs: 45, action: kill }] });
    const { configuration } = (run as RunStartRecord).preset;
    const columns = createDiagramColumns({
      configuration,
      unconfiguredNodes: [],
      shownNodes: null,
      isUnfolded: false,
      widthMax: 40,
    });
    const rows = rowsOf(records, false).filter((row) => isShownAtLevel(row, 'info'));
    const accept = rows.find(({ messages }) => messages.some(({ message }) => message.type === 'accept'));
    if (accept === undefined) expect.fail('nobody proposes');
    expect(columns.columns.map(({ label }) => label)).toEqual(['c..', 'p0', 'p1', 'p2', 'a3', 'a4', 'a5', 'l..']);
    expect(drawDiagramRow(accept, accept.messages, columns)).toMatch(/─✕────►/);
    expect(rowSentence(accept, diagramNamesOf(configuration))).toContain('has not reached a4');
    expect(drawDiagramRow({ ...accept, nodes: [] }, [], columns)).toMatch(/^│ {4}│ {4}│ {4}│ {4}│ {4}░ {4}│ {4}│/);
  });
});

test("a proposer that relays a client's requests is described as forwarding, not submitting", {
  tags: 'slow',
}, async () => {
  const preset = await presetNamed('multicast');
  const cut = { ...noFault, from: nodeInGroup('clients', 1), to: nodeInGroup('proposers', 1), lossRatio: 1 };
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => void records.push(record);
  const world = createWorld({
    preset: { ...preset, rules: [cut] },
    seed: 1,
    createMachine,
    pace: loopbackPace,
    onRecord,
  });
  world.runUntil(() => false, { atMs: 6_000, events: 1_000_000 });
  const diagramNames = diagramNamesOf(preset.configuration);
  const wordsOf = (node: NodeId): readonly string[] =>
    rowsOf(records, true).flatMap((row) => (row.nodes.includes(node) ? [rowSentence(row, diagramNames)] : []));
  const spoken = wordsOf(nodeInGroup('proposers', 2)).filter((words) =>
    /^(?:gets requests|forwards|submits)/.test(words),
  );
  expect(spoken[0]).toBe("forwards c1's requests to the proposers");
  expect(spoken.slice(1).filter((words) => !/^forwards \d+, /.test(words))).toEqual([]);
  expect(wordsOf(nodeInGroup('clients', 1)).filter((words) => /^(?:gets requests|forwards)/.test(words))).toEqual([]);
});
