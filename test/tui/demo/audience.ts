/** Watches a simulated preset on a screen of 80x24, with the clocks in the test's hands. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { builtInEntries } from '../../../src/cli/dashboard/home-entries.js';
import { createMachine } from '../../../src/protocols/machines.js';
import type { Session } from '../../../src/schema/session.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { createSimulatedSession } from '../../../src/sim/simulated-session.js';
import { createHandClock } from '../../sim/hand-clock.js';
import { presetWith } from '../scene.js';
import { frameOf } from '../screen-checker/user.js';
import { openDashboardOn } from '../simulated-dashboard.js';

const demoMaxMs = 900_000;

export function fileWith(text: string, name = 'mine.yaml'): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'demo-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, name), text);
  return path.join(folder, name);
}

export const presetFile = (data: object): string =>
  fileWith(JSON.stringify({ title: 'Mine', teaches: 'A lesson.', ...data }));

/** Its first two captions share an event. */
export const sharedEventDemo = (): string =>
  presetFile({
    nodes: { proposers: 1, acceptors: 3, learners: 1 },
    clients: [{ value: 'tea' }],
    captions: [
      { when: 'a1 receives prepare', say: 'Asked.' },
      { when: 'a1 promises', say: 'Promised.' },
      { when: 'chosen', say: 'Chosen.' },
    ],
  });

/** Like a live cluster, it reports in batches, and runs on until it is held. */
export const asCluster =
  (holds: Set<unknown>, change = (record: TraceRecord) => record) =>
  (run: Session): Session => ({
    kind: 'live',
    mayControl: true,
    ended: run.ended,
    close: () => run.close(),
    request: (request) => run.request(request),
    subscribe(listener) {
      return run.subscribe((records) => {
        listener(records.map((each) => (each.kind === 'run' ? { ...each, isTimeOrdered: true } : change(each))));
      });
    },
    async holdUntil(isReady) {
      holds.add(isReady);
      await new Promise(setImmediate);
      run.clock?.stop();
      await isReady();
      holds.delete(isReady);
      let isPaused = false;
      run.subscribe((records) => {
        isPaused = records.findLast((record) => record.kind === 'pause')?.change === 'paused';
      })();
      if (holds.size === 0 && !isPaused) run.clock?.run();
    },
  });

/** `next` is the preset that the user may open afterwards. The clocks move in turns of `turnMs`. */
type Options = {
  next?: string;
  seed?: number;
  set?: readonly string[];
  turnMs?: number;
  disguise?: (session: Session) => Session;
};

export async function watch(name: string, given: Options = {}) {
  const { next, seed = 1, set = [], turnMs = 500, disguise = (session: Session) => session } = given;
  const preset = await presetWith(name, [...set, `seed=${seed}`]);
  const nextPreset = next === undefined ? null : await presetWith(next, []);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const wallClock = createHandClock();
  const options = { seed, createMachine, wallClock, isRunning: true };
  const simulation = createSimulatedSession({ ...options, preset });
  const records: TraceRecord[] = [];
  simulation.subscribe((batch) => void records.push(...batch));
  const onViolation = vi.fn();
  const later = nextPreset === null ? [] : [createSimulatedSession({ ...options, preset: nextPreset })];
  const sessions = [simulation, ...later];
  const start = async () => ({ ok: true, session: disguise(sessions.shift() ?? simulation), onViolation }) as const;
  const dashboard = await openDashboardOn(name, async () => ({ ok: true, start }), wallClock);
  const { store } = dashboard;
  store.dispatch({ type: 'offered', entries: builtInEntries([{ ...preset, family: 'log' }]) });
  // The program has its entries before it opens a run.
  if (store.state.narration?.stop === null) store.dispatch({ type: 'narrated', narration: null });
  const screen = () => frameOf(store).rows;
  const isStopped = () => store.state.narration?.stop != null;
  async function wait(ms: number, isDone = () => false) {
    for (let left = ms; left > 0 && !isDone(); left -= turnMs) {
      vi.advanceTimersByTime(turnMs);
      await dashboard.pass(turnMs);
    }
  }
  async function until(isDone: () => boolean) {
    await wait(demoMaxMs, isDone);
    if (!isDone()) expect.fail(`the demo stands here:\n${screen().join('\n')}`);
  }
  return {
    ...dashboard,
    preset,
    simulation,
    records,
    onViolation,
    nowMs: wallClock.nowMs,
    screen,
    isStopped,
    wait,
    until,
    /** The two rows above the keys, as one text without the countdown and the word PAUSED. */
    told: () =>
      screen()
        .slice(-3, -1)
        .join(' ')
        .replace(/^( \S+) \d+s /, '$1 ')
        .replace('PAUSED', '')
        .replaceAll(/ +/g, ' ')
        .trim(),
    untilCaption: (number: number) => until(() => (store.facts.narration?.remarks.at(-1)?.number ?? 0) >= number),
    async untilEnd() {
      await until(() => store.facts.narration?.ending != null);
      // The last text may still have its reading time.
      await wait(20_000, () => screen().at(-3)?.startsWith(' End') === true);
    },
  };
}
