/**
 * Injecting faults by command or by key: the requests that are sent, and the requests that undo them. Other users may
 * change the same cluster meanwhile.
 */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { noFault } from '../../src/faults/settings.js';
import { faultCommandText } from '../../src/faults/grammar/parse-fault.js';
import { faultsInForce } from '../../src/tui/state/faults-in-force.js';
import { nodesOf } from '../../src/tui/state/facts.js';
import { a2, a3, p0, p1 } from '../checker/trace-script.js';
import { fault, names } from './fault-arbitraries.js';
import { FaultyRun } from './faulty-run.js';
import { openDashboard } from './simulated-dashboard.js';

const inForce = ({ facts }: FaultyRun): readonly string[] =>
  faultsInForce(facts).map((known) => faultCommandText(known, nodesOf(facts)));

test('every typed fault takes effect, and each u undoes the latest one', () => {
  const run = new FaultyRun();
  const typed = [
    'loss 20%',
    'cut p0 -> a3',
    'partition p0 a2 | p1 a3 a4',
    'crash a4 torn accept',
    'lie a2',
    'pause p1',
  ];
  for (const text of typed) run.command(text);
  expect(inForce(run)).toEqual(typed.slice(0, 5));
  expect(run.press('u').notice).toBe('Undone: p1 runs again.');
  expect(run.requests.at(-1)).toEqual({ type: 'resume', node: p1 });
  expect(run.press('u').notice).toBe('Undone: "lie a2" has ended.');
  expect(run.press('u').notice).toBe('Undone: "crash a4 torn accept" has ended.');
  expect(inForce(run)).toEqual(typed.slice(0, 3));
  run.press('u', 'u');
  expect(inForce(run)).toEqual(['loss 20%']);
  expect(run.press('u').notice).toBe('Undone: "loss 20%" has ended.');
  expect(inForce(run)).toEqual([]);
  expect(run.press('u').notice).toBe('There is nothing to undo. You can undo only changes made in this dashboard.');
});

test.each([
  [['loss 30%', 'loss 50%'], '"loss 50%" has ended, and "loss 30%" is in force again'],
  [['loss 30%', 'loss 0'], '"loss 30%" is in force again'],
  [['cut p0 -> a3', 'cut p1 -> a3'], '"cut p1 -> a3" has ended'],
  [['partition p0 | p1'], '"partition p0 | p1" has ended'],
  [['cut a2', 'delay 80ms', 'heal'], '"cut a2" and "delay 80ms" are in force again'],
  [['cut a2', 'delay 80ms', 'reorder 5%', 'heal'], '3 faults are in force again'],
  [['lie a2', 'honest a2'], '"lie a2" is in force again'],
])('an undo says what holds now, after %j', (commands, text) => {
  const run = new FaultyRun();
  for (const command of commands) run.command(command);
  expect(run.press('u').notice).toBe(`Undone: ${text}.`);
});

test('undoing any sequence of fault changes restores the initial faults', { tags: 'slow' }, async () => {
  await fc.assert(
    fc.property(fc.array(fault, { maxLength: 6 }), fc.array(fc.nat(10), { maxLength: 3 }), (faults, lifts) => {
      const run = new FaultyRun();
      run.fromElsewhere({ type: 'faults', rules: [{ ...noFault, from: p0, duplicateRatio: 0.5 }], groups: [] });
      const before = inForce(run);
      for (const known of faults) run.command(faultCommandText(known, names));
      run.press('B', ...lifts.flatMap((down) => [...Array<string>(down).fill('j'), 'x']), 'esc');
      for (let undos = 0; undos < 12; undos++) run.press('u');
      expect([...inForce(run)].sort()).toEqual(before);
    }),
    { numRuns: 30 },
  );
});

test('u restarts a killed node, unless another user has already restarted it', () => {
  const run = new FaultyRun();
  run.command('kill a2');
  expect(run.press('u').notice).toBe('The kill is undone: a2 restarts with the data on its disk.');
  expect(run.requests.at(-1)).toEqual({ type: 'restart', node: a2, wipe: false });
  run.command('kill a3');
  run.fromElsewhere({ type: 'restart', node: a3, wipe: false });
  expect(run.press('u').notice).toBe('Nothing to undo: a3 is already running again.');
});

describe('a concurrent change by another user', () => {
  test('is kept when our fault is added and when it is undone', () => {
    const run = new FaultyRun();
    run.command('cut p0 -> a3');
    run.fromElsewhere({
      type: 'faults',
      rules: [...run.rules, { ...noFault, to: a2, lossRatio: 0.4 }],
      groups: [[p0], [p1]],
    });
    run.command('hold promise a3 -> p0');
    expect(inForce(run)).toEqual(['cut p0 -> a3', 'loss 40% all -> a2', 'hold promise a3 -> p0', 'partition p0 | p1']);
    run.press('u', 'u');
    expect(inForce(run)).toEqual(['loss 40% all -> a2', 'partition p0 | p1']);
  });

  test('may remove our fault: u then undoes nothing, and the next u goes further back', () => {
    const run = new FaultyRun();
    run.command('cut p0 -> a3').command('reorder 30%');
    run.fromElsewhere({
      type: 'faults',
      rules: run.rules.filter(({ reorderRatio }) => reorderRatio === 0),
      groups: [],
    });
    expect(run.press('u').notice).toMatch(/^Cannot undo "30 % of messages.*"\. Something else has changed the faults/);
    expect(inForce(run)).toEqual(['cut p0 -> a3']);
    run.press('u');
    expect(inForce(run)).toEqual([]);
  });

  test('may replace our planned crash: u then keeps their crash', () => {
    const run = new FaultyRun();
    run.command('crash a3 torn accept');
    run.fromElsewhere({ type: 'plan-crash', node: a3, crash: { point: 'before-send', on: 'promise', nth: 2 } });
    run.press('u');
    expect(inForce(run)).toEqual(['crash a3 before-send promise 2']);
  });
});

test('requests in a row build on each other before the first one shows in the records', () => {
  const run = new FaultyRun();
  run.recordsAreLate = true;
  run.command('cut p0 -> a3').command('cut p1 -> a3');
  run.oneRecordComes();
  run.command('reorder 30%');
  run.recordsCome();
  expect(inForce(run)).toEqual(['cut proposers -> a3', 'reorder 30%']);
});

test('a refused request affects neither later requests nor undo', () => {
  const run = new FaultyRun();
  run.refuses = 'the run has ended';
  run.command('cut p0 -> a3');
  expect(run.notice).toBe('the run has ended');
  run.refuses = null;
  run.command('reorder 30%');
  expect(inForce(run)).toEqual(['reorder 30%']);
  run.press('u', 'u');
  expect(run.notice).toBe('There is nothing to undo. You can undo only changes made in this dashboard.');
});

test('a command that changed nothing adds no undo step', () => {
  const run = new FaultyRun();
  run.command('cut p0 -> a3').command('cut p0 -> a3').command('loss 0%');
  run.press('u');
  expect(inForce(run)).toEqual([]);
  run.command('heal').press('u');
  expect(run.notice).toBe('There is nothing to undo. You can undo only changes made in this dashboard.');
});

test('heal removes network faults, and keeps the faults of nodes', () => {
  const run = new FaultyRun();
  run.command('cut p0 -> a3').command('partition p0 | p1').command('lie a2').command('heal');
  expect(inForce(run)).toEqual(['lie a2']);
  expect(run.notice).toBe('All network faults have ended.');
  run.press('u');
  expect(inForce(run)).toEqual(['cut p0 -> a3', 'partition p0 | p1', 'lie a2']);
});

test('a notice that begins with a node keeps its label in lower case', () => {
  const run = new FaultyRun();
  run.command('lie a2');
  run.command('honest a2');
  expect(run.state.notice?.text).toMatch(/^a2 has an honest disk\./);
});

test('commands that are malformed or have nothing to act on are refused', () => {
  const run = new FaultyRun();
  for (const [text, reason] of [
    ['honest a2', 'a2 has an honest disk.'],
    ['spare a2', 'a2 has no planned crash.'],
    ['undo', 'There is nothing to undo. You can undo only changes made in this dashboard.'],
    ['release all', 'Nothing is held.'],
    ['release a2', 'Type "release all" to release all held messages. To release just one, press Esc, then h.'],
    ['heal now', '"now" is not understood. Try: heal all'],
    ['los 20%', '"los" is not a command; did you mean loss?'],
  ]) {
    run.command(text ?? '');
    expect(run.state.overlay).toMatchObject({ text, problem: reason });
    run.press('esc');
  }
  expect(run.requests).toEqual([]);
});

describe('in a simulated log, after a delay', () => {
  async function openAfter(...keys: readonly string[]) {
    const { store, type, pass } = await openDashboard('replicas');
    await pass(2_000);
    await type(...':delay 50ms', 'enter', ...keys);
    return async function undo() {
      await type('u');
      const notice = store.state.notice?.text;
      await pass(1_000);
      const halted = nodesOf(store.facts).filter(({ processState }) => processState !== 'up');
      const faults = faultsInForce(store.facts).map((known) => faultCommandText(known, nodesOf(store.facts)));
      return { notice, left: [...faults, ...halted.map(({ label }) => label)] };
    };
  }
  const delayEnds = { notice: 'Undone: "delay 50ms" has ended.', left: [] };

  test.each([
    [[...':kill r1 r2', 'enter'], 'Undone for r1 and r2: kill.'],
    [[...':pause r1 r2', 'enter'], 'Undone for r1 and r2: pause.'],
    [[...':lie replicas', 'enter'], expect.stringMatching(/^Undone for r0.*r2: lie\.$/)],
    [['K', 'y'], expect.stringMatching(/^Undone for .*: kill\.$/)],
    [
      [...':stop r1 r2', 'enter', ...':restart r1', 'enter'],
      'Undone for r2: stop. Nothing to undo: r1 is already running again.',
    ],
    [[...':wipe r1', 'enter'], 'Cannot undo the wipe of r1. Press u again to undo the change before it.'],
    [[...':restart r1 r2', 'enter'], expect.stringContaining('Cannot undo "restart" for r1 and r2.')],
    [
      [...':stop r1 r2', 'enter', ...':restart r1 r2', 'enter'],
      'Nothing to undo: r1 and r2 are already running again.',
    ],
  ])('one u is about the whole of %j, and the next one ends the delay', { tags: 'slow' }, async (keys, notice) => {
    const undo = await openAfter(...keys);
    expect(await undo()).toEqual({ notice, left: ['delay 50ms'] });
    expect(await undo()).toEqual(delayEnds);
  });
});

test.each(['slow-disk all 200ms', 'lie all'])(
  'u after %s leaves out the client, which has refused it',
  async (text) => {
    const { store, type, pass } = await openDashboard('run3');
    await pass(2_000);
    await type(...`:${text}`, 'enter');
    await pass(100);
    await type('u');
    expect(store.state.notice?.text).toMatch(/^Undone for [^.]+\.$/);
    await pass(100);
    expect(faultsInForce(store.facts)).toEqual([]);
  },
);

test('u does not take a dropped message for the hold before it', async () => {
  const { store, type, pass } = await openDashboard('replicas');
  await pass(15_000);
  await type(...':hold accept', 'enter', ...':put a 1', 'enter');
  await pass(5_000);
  await type('h', 'x', 'u');
  expect(store.state.notice?.text).toContain('Cannot undo the loss of a message.');
});

describe('without disks', () => {
  async function openInMemory(name: string) {
    const dashboard = await openDashboard(name, 1, false, undefined, ['storage=memory']);
    await dashboard.pass(15_000);
    return dashboard;
  }

  test.each([
    [[...':kill a1', 'enter', 'u'], 'Restarted a1 without memory.'],
    [[...':kill a1 a2', 'enter', 'u'], 'Restarted a1 and a2 without memory.'],
    [[...':kill a1', 'enter', ...':restart a1', 'enter'], 'a1 restarts without its memory.'],
  ])('%j claims no saved data', { tags: 'slow' }, async (keys, notice) => {
    const { store, type } = await openInMemory('run3');
    await type(...keys);
    expect(store.state.notice?.text).toBe(notice);
  });

  test('u asks before a restart that could overwrite a decision', { tags: 'slow' }, async () => {
    const { store, type, pass } = await openInMemory('multicast');
    const deadCount = () => nodesOf(store.facts).filter(({ processState }) => processState !== 'up').length;
    await type(...':kill a1 a2', 'enter');
    await pass(1_000);
    await type('u');
    await pass(1_000);
    const text = expect.stringMatching(/^Restart a1 and a2 without memory\? This is unsafe\./);
    expect([store.state.overlay, deadCount()]).toMatchObject([{ type: 'question', text }, 2]);
    await type('y');
    await pass(1_000);
    expect(deadCount()).toBe(0);
  });
});
