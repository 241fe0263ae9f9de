/** Sentences of the event log about an atomic broadcast. */
import { describe, expect, test } from 'vitest';
import { nodeInGroup } from '../../../../src/paxos/settings/groups.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { createWorld, loopbackPace } from '../../../../src/sim/world/world.js';
import { createEventLog } from '../../../../src/views/sentences/event-log.js';
import { presetNamed } from '../../../tui/scene.js';
import type { EventLogLine } from '../../../../src/views/sentences/sentence.js';

const preset = await presetNamed('multicast');

/** Returns the log of a run in which both proposers are killed and restarted, and the first learner restarts. */
function linesOf(seed: number): readonly EventLogLine[] {
  const view = createEventLog(100_000);
  const onRecord = (record: TraceRecord): void => view.fold(record);
  const world = createWorld({ preset, seed, createMachine, pace: loopbackPace, onRecord });
  const runTo = (atMs: number): void => void world.runUntil(() => false, { atMs, events: 1_000_000 });
  runTo(450);
  for (const id of [1, 2]) world.act({ type: 'kill', node: nodeInGroup('proposers', id) });
  world.act({ type: 'restart', node: nodeInGroup('learners', 1), wipe: false });
  runTo(900);
  for (const id of [1, 2]) world.act({ type: 'restart', node: nodeInGroup('proposers', id), wipe: false });
  runTo(4_000);
  return view.lines;
}

const lines = linesOf(1);
const told = lines.filter(({ level }) => level !== 'debug').map(({ label, text }) => `${label} ${text}`);

test('the log shows the steps of the leader election in order', () => {
  const steps = [
    /^p\d asks which acceptors are running, and whether there is already a leader$/,
    /^p\d starts a new cluster, and asks a1, a2 and a3 to save the list of members$/,
    /^p\d prepares ballot \d+\.p\d for slots from 0 on$/,
    /^a\d promises ballot \d+\.p\d, and reports no votes$/,
    /^p\d leads with ballot \d+\.p\d; promises: a\d(, a\d)? and a\d$/,
  ];
  const places = steps.map((step) => told.findIndex((line) => step.test(line)));
  expect(places).not.toContain(-1);
  expect(places).toEqual([...places].sort((a, b) => a - b));
});

test('each slot is logged as decided once, with the voters', () => {
  const decided = told.filter((line) => / (?:decides|learns) .* for slot/.test(line));
  const slots = decided.map((line) => /for slots? (\d+)/.exec(line)?.[1]);
  expect(slots.length).toBeGreaterThan(5);
  expect(new Set(slots).size).toBe(slots.length);
  expect(decided.some((line) => /; votes: a\d, a\d/.test(line))).toBe(true);
});

describe('learners', () => {
  test('print every line exactly once, in order', () => {
    const printed = told.flatMap((line) => {
      const [, first, last] = /^l2 prints lines? (\d+)(?: to (\d+))?:/.exec(line) ?? [];
      return first === undefined ? [] : [[Number(first), Number(last ?? first)]];
    });
    expect(printed[0]?.[0]).toBe(1);
    for (const [index, [first]] of printed.slice(1).entries()) expect(first).toBe((printed[index]?.[1] ?? 0) + 1);
    expect(printed.at(-1)?.[1]).toBe(200);
  });

  test('that restart are logged as printing all values again', () => {
    expect(told).toContain('l1 prints all values again from the beginning');
  });
});

test('no line at any level names a node by its numeric id', () => {
  const numbered = lines.filter(({ text }) => /\b\d+\.(?:2|4)\d\b|\bn\d+\b|undefined|\[object/.test(text));
  expect(numbered.map(({ text }) => text)).toEqual([]);
});
