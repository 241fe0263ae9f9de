/** The speed in the first row is steady, however the run is watched. The random users keep to the same rule. */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { recordedSession } from '../../../src/recording/session.js';
import type { Session } from '../../../src/schema/session.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { paintNarration } from '../../../src/tui/panes/narration-rows.js';
import { SteadySpeed } from '../../../src/tui/steady-speed.js';
import { createHandClock } from '../../sim/hand-clock.js';
import { watch } from '../demo/audience.js';
import { recordsOf } from '../picture/runs.js';
import { openDashboardOn } from '../simulated-dashboard.js';
import { playedSession } from './late-session.js';
import { SpeedWatch } from './speed.js';

describe('the rule', () => {
  function show(frames: readonly (readonly [atMs: number, text: string])[]): void {
    const speeds = new SpeedWatch();
    for (const [atMs, text] of frames)
      if (text === 'key') speeds.noteKey(atMs);
      else speeds.see(` SAFE  adopt   3 of 3 up · ${text} · 0:01`, atMs);
  }
  const burst = [
    [0, '20x slow motion'],
    [5_000, '2.5x slow'],
  ] as const;

  test('rejects a fast-forward that is announced for a moment', () => {
    expect(() => show([...burst, [5_200, '20x slow']])).toThrow('"2.5x slow" stood for only 200 ms');
  });

  test('accepts a change after two seconds or after a key, and longer words for the same speed', () => {
    expect(() => show([...burst, [5_100, '2.5x slow motion'], [7_000, '20x slow']])).not.toThrow();
    expect(() => show([...burst, [5_100, 'key'], [5_200, '4x slow']])).not.toThrow();
  });
});

describe('the speed that is named', () => {
  const normal = { pace: 'normal', clockSpeed: 1, slowdownFactor: 1, awaitsMessages: false } as const;
  const hurried = { ...normal, clockSpeed: 8 };
  const at = (nowMs: number, isStanding = false) => ({ nowMs, isStanding, isRequestWaiting: true });

  test('leaves out a short fast-forward, and a short break in a long one', () => {
    const speed = new SteadySpeed();
    const moments = [hurried, normal, hurried, hurried, hurried, normal, hurried, normal, normal, normal];
    const named = moments.map((each, second) => speed.follow(each, at(second * 1_000)).clockSpeed);
    expect(named).toEqual([1, 1, 1, 1, 8, 8, 8, 8, 8, 1]);
  });

  test('keeps the hint "+ is faster" through a short gap between two requests', () => {
    const speed = new SteadySpeed();
    const waits = [true, false, true, false, false];
    const hints = waits.map(
      (isRequestWaiting, second) => speed.follow(normal, { ...at(second * 1_000), isRequestWaiting }).awaitsMessages,
    );
    expect(hints).toEqual([true, true, true, false, false]);
  });

  test('is no fast-forward while the run waits at a caption', () => {
    const speed = new SteadySpeed();
    expect([0, 9_000].map((nowMs) => speed.follow(hurried, at(nowMs, true)).clockSpeed)).toEqual([1, 1]);
  });

  test.each([
    [true, 'full'],
    [false, 'fast'],
  ])("follows the user's own pace at once, and another dashboard's steadily (key: %s)", (isOwn, pace) => {
    const speed = new SteadySpeed();
    speed.follow(normal, at(0));
    if (isOwn) speed.noteKey(100);
    speed.follow({ ...normal, pace: 'fast' }, at(200));
    expect(speed.follow({ ...normal, pace: 'full' }, at(300)).pace).toBe(pace);
  });
});

describe('on the screen', { tags: 'slow' }, () => {
  test.each(['adopt', 'duel'])('the simulated demo %s keeps its speed and its hint steady', async (name) => {
    const demo = await watch(name, { turnMs: 100 });
    const speeds = new SpeedWatch();
    const hintAtMs: number[] = [];
    let hadHint = false;
    await demo.until(() => {
      const { state, facts } = demo.store;
      speeds.see(demo.header(), demo.nowMs());
      const rows = paintNarration(state, facts).join();
      // A caption takes the hint's place.
      if (demo.isStopped() || !rows.includes('answered')) return facts.narration?.ending != null;
      if (rows.includes('+ is faster') !== hadHint) hintAtMs.push(demo.nowMs());
      hadHint = rows.includes('+ is faster');
      return facts.narration?.ending != null;
    });
    expect(speeds.speeds[0]).toBe('20x slow');
    // The first frame after a caption may show a change from its time.
    expect(hintAtMs.filter((atMs, index) => atMs - (hintAtMs[index - 2] ?? -Infinity) < 2_000)).toEqual([]);
  });

  /** Six short fast-forwards and a long one, as the supervisor of a live run notes them. */
  async function hurriedRun(): Promise<readonly TraceRecord[]> {
    const records = await recordsOf('replicas', { untilMs: 20_000 });
    const changesMs = [...Array.from({ length: 13 }, (_, index) => 1_000 + 400 * index), 12_000];
    const changes = changesMs.map(
      (atMs, index): TraceRecord => ({
        kind: 'clock',
        node: null,
        incarnation: 1,
        sequence: 0,
        atMs,
        speed: index % 2 === 0 ? 8 : 1,
      }),
    );
    let sequence = 0;
    return [...records, ...changes]
      .toSorted((one, other) => one.atMs - other.atMs)
      .map((record) => (record.node === null ? { ...record, sequence: sequence++ } : record));
  }

  test.each([
    ['an attached dashboard', ['20x slow', '2.5x slow', '20x slow']],
    ['a playback', ['as recorded', '2.5x slow', 'as recorded']],
  ])('%s announces only the long fast-forward', async (way, expected) => {
    const records = await hurriedRun();
    const clock = createHandClock();
    const session: Session = way === 'a playback' ? recordedSession(records) : playedSession(records, clock);
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const opened = async () => ({ ok: true, session, onViolation: () => {} }) as const;
    const { store, type, pass, header } = await openDashboardOn('replicas', opened, clock);
    store.dispatch({ type: 'resize', columns: 160, rows: 48 });
    if (session.kind === 'recorded') await type('m');
    const speeds = new SpeedWatch();
    while (clock.nowMs() < 18_000) {
      vi.advanceTimersByTime(100);
      await pass(100);
      speeds.see(header(), clock.nowMs());
    }
    expect(speeds.speeds).toEqual(expected);
  });
});
