/** `FILE --steps RECORDING`: the arrows walk through the steps, a change leaves them, and S replays them. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { defaultOptions, type RunOptions } from '../../src/cli/basics/run-options.js';
import { createTargetOpener } from '../../src/cli/dashboard/dashboard-targets.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { paintStory } from '../../src/tui/panes/story-pane.js';
import { runHere } from '../cli/run-here.js';
import { writeBrokenRaft } from '../protocols/own/broken-raft.js';
import { lockText } from '../protocols/own/lock.js';
import { until } from '../waiting.js';
import { installation } from './guided-run.js';
import { footerRows, headerRows } from './scene.js';
import { openDashboardOn } from './simulated-dashboard.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
const [file, recording] = [join(folder, 'lock.mjs'), join(folder, 'lock.ndjson')];

beforeAll(async () => {
  // The dashboard saves a run with a violation in the temporary folder.
  vi.stubEnv('TMPDIR', folder);
  writeFileSync(file, lockText('wrong'));
  await runHere('sim', file, '--seed', '1', '--shrink', '--record', recording);
});
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

const openFile = (name: string, options: Partial<RunOptions>) =>
  createTargetOpener(name, { ...defaultOptions, ...options }, installation).open({
    type: 'preset',
    name,
    isSimulated: false,
  });

async function openSteps(first: string, options: Partial<RunOptions>) {
  let name = first;
  const dashboard = await openDashboardOn(name, () => openFile(name, options));
  const { store, runner } = dashboard;
  onTestFinished(() => runner.shutDown());
  return {
    ...dashboard,
    story: (): string =>
      stripVTControlCharacters(paintStory({ ...store.state, columns: 400 }, store.facts, 8, false).join('\n')),
    notice: (): string => store.state.notice?.text ?? '',
    /** The records up to the event on the screen. */
    records: (): readonly TraceRecord[] => [
      ...store.facts.events.recordsUntil(store.state.atEvent ?? store.facts.events.total),
    ],
    /** This process cannot load a file anew, so the edited one gets another name. Returns that name. */
    async editAndReload(text: string, ...keys: readonly string[]): Promise<string> {
      name = join(mkdtempSync(join(folder, 'edit-')), 'lock.mjs');
      writeFileSync(name, text);
      await dashboard.type(...keys);
      await until(() => store.state.notice !== null, { wanted: 'a notice', seen: dashboard.header });
      await dashboard.pass(0);
      return name;
    },
  };
}

const openLock = (options: Partial<RunOptions> = {}) => openSteps(file, { steps: recording, ...options });

const stepsIn = (records: readonly TraceRecord[]) =>
  records.flatMap((record) => (record.kind === 'step' ? [[record.atMs, record.node, record.effects]] : []));

test('the dashboard opens before the first step, and each Right takes one', { tags: 'slow' }, async () => {
  const { header, story, type } = await openLock();
  expect(header()).toContain('step 0 of 6');
  await type('right');
  expect(story()).toMatch(/step 1 of 6[\s\S]*n\d wakes on timer "want"; sends ask/);
  await type('right', 'right', 'right', 'right');
  expect(header()).not.toContain('VIOLATED');
  await type('right');
  expect(header()).toContain('VIOLATED');
  expect(story()).toMatch(
    /step 6 of 6[\s\S]*receives ok from n\d \(sent in step \d\)[\s\S]*culprit n\d[\s\S]*culprit n\d/,
  );
  await type('right');
  expect(story()).toContain('All 6 steps were replayed, and the violation is still there.');
});

test('the first step that an edit changes is named at the start, and marked when it comes', async () => {
  const edited = join(folder, 'mended.mjs');
  writeFileSync(edited, lockText('mended'));
  const { story, type } = await openSteps(edited, { steps: recording });
  const [, number, change] = /Step (\d): (n\d .*?; now it [^.]*)/.exec(story()) ?? [];
  await type(...Array(Number(number)).fill('right'));
  expect(story()).toMatch(/First different/);
  expect(story()).toContain(change);
});

test('the footer offers to quit, and not to propose if there is no client', async () => {
  const { store, type } = await openLock();
  const footer = (): string =>
    stripVTControlCharacters(footerRows({ ...store.state, columns: 80 }, store.facts).join());
  expect(footer()).toContain('q quit');
  await type('Z');
  expect(footer()).toContain('X kill');
  expect(footer()).not.toContain('p propose');
});

test('Left undoes Right', async () => {
  const { header, story, type } = await openLock();
  const screens: string[] = [];
  for (let step = 0; step <= 6; step++) {
    screens.push(header() + story());
    await type('right');
  }
  for (const screen of screens.reverse()) {
    await type('left');
    expect(header() + story()).toBe(screen);
  }
});

test('the number of the step follows the keys that move by events', async () => {
  const { header, type } = await openLock();
  await type('.', '.');
  expect(header()).toContain('step 2 of 6');
});

test("the arrows take the same steps behind a node's page", async () => {
  const { header, store, type } = await openLock();
  await type('down', 'enter', 'right', 'right', 'right', 'left');
  expect(header()).toContain('step 2 of 6');
  expect(store.state.overlay?.type).toBe('node');
});

test('a protocol file that is typed at the prompt is not loaded', async () => {
  const opened = await createTargetOpener(null, defaultOptions, installation).open({ type: 'play', scenario: file });
  expect(opened).toMatchObject({ ok: false, reason: expect.stringContaining('name it on the command line') });
});

test('--record saves the run that sim --steps saves', async () => {
  const [shown, printed] = [join(folder, 'shown.ndjson'), join(folder, 'printed.ndjson')];
  await (await openLock({ record: shown })).runner.shutDown();
  await runHere('sim', file, '--steps', recording, '--record', printed);
  expect(readFileSync(shown, 'utf8')).toBe(readFileSync(printed, 'utf8'));
});

test.each([
  ['a delivery', ['down', 'down', 'enter'], /^Delivered n0 to n1/],
  ['a drop', ['down', 'down', 'backspace'], /^Dropped n0 to n1/],
  ['a kill', ['down', 'X'], /^n0 is killed/],
  ['A', ['A'], /^You/],
])('%s leaves the steps, and says so', { tags: 'slow' }, async (_name, keys, done) => {
  const { notice, store, type } = await openLock();
  await type('right', 'right', ...keys);
  expect(notice()).toMatch(done);
  expect(notice()).toContain('You have left the steps');
  expect(headerRows({ ...store.state, columns: 200 }, store.facts, 2)[0]).toContain('off the steps');
  expect(store.facts.kind).toBe('simulated');
});

test('off the steps, the second row tells of a timer', async () => {
  const { header, type } = await openLock();
  await type('A', 'right');
  expect(header()).toContain('n0 and n1 wake on their timers');
});

test('after leaving, the waiting messages and timers lead to the violation too', async () => {
  const { store, type } = await openLock();
  await type('right', 'right', 'A', 'right', 'right');
  expect(store.facts.verdict.violations).toMatchObject([{ text: 'at most one node holds the lock' }]);
});

test.each(['Z', 's'])('%s lets the run go on from the step on the screen', async (key) => {
  const { records, store, type } = await openLock();
  await type('right');
  const afterFirst = stepsIn(records());
  await type(key);
  const resumed = records().findIndex((record) => record.kind === 'pause' && record.change === 'resumed');
  expect(stepsIn(records().slice(0, resumed))).toEqual(afterFirst);
  expect(store.facts.clockState).toBe('running');
});

test('after the steps, Right goes to each change on the sound network', async () => {
  const late = join(folder, 'late.mjs');
  writeFileSync(late, lockText('mended').replace('start: () => [', "start: () => [{ timer: 'late', afterMs: 500 }, "));
  const { story, type } = await openSteps(late, { steps: recording });
  await type(...Array.from({ length: 7 }, () => 'right'));
  expect(story()).toMatch(/after the steps[\s\S]*network has no faults[\s\S]*timer "late"/);
});

test('a branch can begin before the step at which the steps were left', async () => {
  const { records, type } = await openLock();
  await type('right');
  const afterFirst = stepsIn(records());
  await type('right', 'A', ',', 'A');
  expect(stepsIn(records())).toEqual(afterFirst);
  await type('V', 'V', 'V', 'V');
  expect(stepsIn(records())).toEqual(afterFirst);
});

test.each([
  ['mended', 'All 6 steps were replayed, and the violation is gone.'],
  ['deferring', 'no longer sends ok'],
] as const)('S takes the steps with the %s file, to the ending of sim --steps', async (version, ending) => {
  const { editAndReload, story, type } = await openLock();
  await type('right', 'right', 'A');
  const edited = await editAndReload(lockText(version), 'S', 'y');
  expect(story()).toContain('step 0 of 6');
  await type('E');
  expect(story()).toContain(ending);
  expect((await runHere('sim', edited, '--steps', recording)).stdout).toContain(ending.slice(1, -1));
});

test.each([
  ['does not load', 'export const nodes = ;', /lock\.mjs: /],
  ['has other nodes', lockText('wrong').replace('nodes = 2', 'nodes = 4'), /has the steps of 2 nodes/],
])('a file that %s gets a sentence, and the run stays', async (_name, text, sentence) => {
  const { header, notice, editAndReload, type } = await openLock();
  await type('right', 'right');
  await editAndReload(text, 'S');
  expect(notice()).toMatch(sentence);
  await type('right');
  expect(header()).toContain('step 3 of 6');
});

test('the time that the steps took is not held against the goal', async () => {
  const [slow, steps] = [join(folder, 'slow.mjs'), join(folder, 'slow.ndjson')];
  writeFileSync(slow, lockText('wrong').replace('afterMs: 5', 'afterMs: 30_000'));
  await runHere('sim', slow, '--seed', '1', '--strokes', '--shrink', '--record', steps);
  const { store, type } = await openSteps(slow, { steps });
  await type('right', 'A');
  expect(store.facts.elapsedMs).toBeGreaterThan(10_000);
  expect(store.facts.verdict.violations).toEqual([]);
});

test('at each step of a Raft with crashes, the simulation begins as the steps did', { tags: 'slow' }, async () => {
  const [raft, steps] = [writeBrokenRaft(folder, 'unsaved-vote'), join(folder, 'raft.ndjson')];
  await runHere('sim', raft, '--seed', '237', '--strokes', '--shrink', '--record', steps);
  const found = await openFile(raft, { steps });
  const opened = 'start' in found ? await found.start() : found;
  if (!('session' in opened) || opened.guide === undefined) throw new Error('expected the steps');
  const recordsOf = ({ session }: Pick<typeof opened, 'session'>): TraceRecord[] => {
    const records: TraceRecord[] = [];
    session.subscribe((batch) => void records.push(...batch))();
    return records;
  };
  const ofNodes = (records: readonly TraceRecord[]) =>
    records.flatMap((record) =>
      record.kind === 'step'
        ? { ...record, input: record.input.type, effects: record.effects.filter(({ type }) => type !== 'print') }
        : [],
    );
  const taken = recordsOf(opened);
  expect(taken.some((record) => record.kind === 'step' && record.incarnation > 1)).toBe(true);
  for (const { event } of opened.guide.steps) {
    const simulation = opened.simulateFrom?.(event ?? taken.length) ?? opened;
    const records = recordsOf(simulation);
    await simulation.session.close();
    expect(ofNodes(records)).toEqual(ofNodes(taken.slice(0, event ?? undefined)));
  }
});

test.each([
  [
    ['play', file, '--print'],
    ['sim', file],
  ],
  [
    ['play', file, '--set', 'loss=50%', '--seed', '3'],
    ['sim', file, '--set', 'loss=50%', '--seed', '3'],
  ],
  [
    ['play', file, '--steps', recording],
    ['sim', file, '--steps', recording],
  ],
  [
    [file, '--steps', recording, '--headless'],
    ['sim', file, '--steps', recording],
  ],
])('without the dashboard, case %# prints what sim prints', { tags: 'slow' }, async (words, ofSim) => {
  const [{ code, stdout }, expected] = [await runHere(...words), await runHere(...ofSim)];
  expect(stdout).toBe(expected.stdout);
  expect(code).toBe(expected.code);
});

test.each([
  [['play', file, '--acceptors', '3'], 'defines its own nodes'],
  [['play', file, '--as', 'html'], 'a web page cannot run a protocol file'],
  [['run2', '--steps', recording], '--steps needs a protocol file'],
])('case %# is refused', async (words, reason) => {
  const { code, stderr } = await runHere(...words);
  expect(stderr).toContain(reason);
  expect(code).toBe(2);
});
