/** The scheduler of a worker: the order of timers and delayed datagrams, changes of pace, and late timers. */
import { describe, expect, test } from 'vitest';
import { type Pace, paces } from '../../../src/faults/pace.js';
import { type Clock, createScheduler, eventLoopLagMaxMs, type Scheduler } from '../../../src/node/process/scheduler.js';
import { UserClock } from '../../../src/node/process/user-clock.js';

/** A scheduler in virtual time. Its `drain` calls `inSocket`, which a test sets to simulate waiting datagrams. */
class Stage {
  nowMs = 0;
  readonly heard: string[] = [];
  readonly scheduler: Scheduler;
  drains = 0;
  inSocket: () => void = () => {};
  #alarm: { readonly atMs: number; readonly ring: () => void } | null = null;

  constructor(pace: Pace) {
    const clock: Clock = {
      nowMs: () => this.nowMs,
      setAlarm: (atMs, ring) => {
        this.#alarm = { atMs, ring };
      },
      clearAlarm: () => {
        this.#alarm = null;
      },
    };
    const drain = (drained: () => void): void => {
      this.drains++;
      this.inSocket();
      drained();
    };
    this.scheduler = createScheduler({ pace, clock, drain });
  }

  timer(name: string, delayMs: number): void {
    this.scheduler.setTimer(delayMs, () => this.#note(name));
  }

  hop(name: string): void {
    this.scheduler.hold(
      ({ baseDelayMinMs }) => baseDelayMinMs,
      () => this.#note(name),
    );
  }

  slow(name: string, delayMs: number): void {
    this.scheduler.hold(
      ({ timeScale }) => delayMs * timeScale,
      () => this.#note(name),
    );
  }

  /** Advances the time to `atMs`, and fires every alarm on time. */
  runUntil(atMs: number): void {
    while (this.#alarm !== null && this.#alarm.atMs <= atMs) {
      this.nowMs = Math.max(this.nowMs, this.#alarm.atMs);
      this.#ring();
    }
    this.nowMs = Math.max(this.nowMs, atMs);
  }

  /** Nothing runs until `atMs`, as in a paused process. */
  stallUntil(atMs: number): void {
    this.nowMs = atMs;
    if (this.#alarm !== null && this.#alarm.atMs <= atMs) this.#ring();
  }

  #ring(): void {
    const ring = this.#alarm?.ring;
    this.#alarm = null;
    ring?.();
  }

  #note(name: string): void {
    this.heard.push(`${this.nowMs} ${name}`);
  }
}

describe('waits', () => {
  test('end in the order in which they are due', () => {
    const stage = new Stage(paces.full);
    stage.timer('second', 20);
    stage.slow('first', 10);
    stage.timer('third', 20);
    stage.runUntil(100);
    expect(stage.heard).toEqual(['10 first', '20 second', '20 third']);
  });

  test('of datagrams end before timers of the same moment', () => {
    const stage = new Stage(paces.full);
    stage.timer('timer', 10);
    stage.slow('datagram', 10);
    stage.runUntil(100);
    expect(stage.heard).toEqual(['10 datagram', '10 timer']);
  });

  test('that are started from a callback also end', () => {
    const stage = new Stage(paces.full);
    stage.scheduler.setTimer(5, () => stage.timer('nested', 5));
    stage.runUntil(100);
    expect(stage.heard).toEqual(['10 nested']);
  });

  test('are cancelled when the scheduler is closed', () => {
    const stage = new Stage(paces.full);
    stage.timer('never', 5);
    stage.scheduler.close();
    stage.runUntil(100);
    expect(stage.heard).toEqual([]);
  });
});

describe('a change of pace', () => {
  test('stretches only the remaining time of a timer', () => {
    const stage = new Stage(paces.full);
    stage.timer('timer', 100);
    stage.runUntil(60);
    stage.scheduler.setPace(paces.fast);
    stage.runUntil(1_000);
    expect(stage.heard).toEqual([`${60 + 40 * paces.fast.timeScale} timer`]);
  });

  test('shortens the remaining time if the new pace is faster', () => {
    const stage = new Stage(paces.fast);
    stage.timer('timer', 100);
    stage.runUntil(200);
    stage.scheduler.setPace(paces.full);
    stage.runUntil(1_000);
    expect(stage.heard).toEqual(['250 timer']);
  });

  test('to full delivers all datagrams that only the pace delayed, at once and in order', () => {
    const stage = new Stage(paces.slow);
    stage.hop('first');
    stage.runUntil(10);
    stage.hop('second');
    stage.slow('delayed by a rule', 1);
    stage.scheduler.setPace(paces.full);
    stage.runUntil(10);
    expect(stage.heard).toEqual(['10 first', '10 second']);
    stage.runUntil(100);
    expect(stage.heard).toEqual(['10 first', '10 second', '11 delayed by a rule']);
  });

  test('scales the remaining delay of a datagram to the new pace', () => {
    const stage = new Stage(paces.slow);
    stage.hop('half of the way');
    stage.runUntil(paces.slow.baseDelayMinMs / 2);
    stage.scheduler.setPace(paces.fast);
    stage.runUntil(10_000);
    expect(stage.heard).toEqual([`${(paces.slow.baseDelayMinMs + paces.fast.baseDelayMinMs) / 2} half of the way`]);
  });
});

describe('a late timer', () => {
  test('fires after the datagrams in the socket are read', () => {
    const stage = new Stage(paces.full);
    stage.timer('election-timeout', 50);
    stage.inSocket = () => stage.heard.push('datagrams that had waited');
    stage.stallUntil(50 + eventLoopLagMaxMs);
    expect(stage.heard).toEqual(['datagrams that had waited', '70 election-timeout']);
  });

  test('waits for the delay that the pace adds to the datagrams in the socket', () => {
    const stage = new Stage(paces.normal);
    stage.timer('election-timeout', 50);
    stage.inSocket = () => stage.hop('heartbeat');
    stage.stallUntil(2_000);
    stage.inSocket = () => {};
    expect(stage.heard).toEqual([]);
    stage.runUntil(10_000);
    const { baseDelayMinMs, baseDelayMaxMs } = paces.normal;
    expect(stage.heard).toEqual([`${2_000 + baseDelayMinMs} heartbeat`, `${2_000 + baseDelayMaxMs} election-timeout`]);
  });

  test('does not fire if the scheduler is closed while the socket is read', () => {
    const stage = new Stage(paces.full);
    stage.timer('timer', 50);
    stage.inSocket = () => stage.scheduler.close();
    stage.stallUntil(1_000);
    expect(stage.heard).toEqual([]);
  });

  test('is postponed only once, so it fires even if the event loop is always late', () => {
    const stage = new Stage(paces.normal);
    stage.timer('resend', 1);
    for (let round = 1; round <= 3; round++) stage.stallUntil(round * 10_000);
    expect(stage.heard).toEqual(['20000 resend']);
  });

  test('fires without draining the socket if its lag is below the limit', () => {
    const stage = new Stage(paces.full);
    stage.timer('timer', 50);
    stage.stallUntil(50 + eventLoopLagMaxMs - 1);
    expect(stage.drains).toBe(0);
    expect(stage.heard).toEqual(['69 timer']);
  });
});

test('a faster clock shortens what is left of every wait, and keeps their order', () => {
  const stage = new Stage(paces.normal);
  stage.timer('timeout', 100);
  stage.hop('heartbeat');
  stage.scheduler.setSpeed(8);
  stage.runUntil(100);
  stage.timer('tick', 20);
  stage.scheduler.setSpeed(1);
  stage.runUntil(10_000);
  expect(stage.heard).toEqual(['50 heartbeat', '500 tick', '1300 timeout']);
});

describe("by the clock that a user's code reads, no timer is early", () => {
  function start() {
    const stage = new Stage(paces.full);
    const clock = new UserClock(stage.scheduler);
    const lastedMs: number[] = [];
    const setTimer = () => {
      const sinceMs = clock.nowMs();
      clock.setTimer(1_000, () => lastedMs.push(clock.nowMs() - sinceMs));
    };
    stage.runUntil(400);
    setTimer();
    return { stage, clock, lastedMs, setTimer };
  }

  test('if news of a hold comes late', () => {
    const { stage, clock, lastedMs, setTimer } = start();
    stage.scheduler.setRunningClock({ isPaused: false, sinceMs: 400, runningMs: 100, isHold: true }, false);
    expect(clock.nowMs()).toBe(400);
    setTimer();
    stage.runUntil(60_000);
    expect(lastedMs).toEqual([1_000, 1_000]);
  });

  test('and setting one long after the step does not move that clock', () => {
    const { stage, clock } = start();
    stage.nowMs = 5_000;
    clock.setTimer(1, () => {});
    expect(clock.readAtMs).toBe(400);
  });

  test('if the run was slowed down while its node was paused', () => {
    const { stage, clock, lastedMs } = start();
    stage.nowMs = 3_500;
    clock.follow({ pace: 'normal', sinceMs: 500, scaledSinceMs: 500 });
    clock.follow({ pace: 'full', sinceMs: 0, scaledSinceMs: 0 });
    stage.scheduler.setPace(paces.normal);
    stage.runUntil(60_000);
    expect(lastedMs).toEqual([1_000]);
  });
});
