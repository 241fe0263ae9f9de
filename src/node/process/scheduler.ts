/**
 * The scheduler of a worker: a queue of timers and delayed datagrams, ordered by time. If the user changes the speed
 * (pace), the remaining waits are rescaled. The waits follow the running time, which stands still while the cluster is
 * paused.
 *
 * After the process was paused or starved of CPU, we read the socket before firing the overdue timers. This keeps a
 * node from starting an election while the leader's heartbeats sit unread in its socket.
 */
import type { Pace } from '../../faults/pace.js';
import { machineClockMs } from '../../system/machine-clock.js';
import { firstPlace } from '../../collections/binary-search.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { MessageCopy } from '../../faults/rules.js';
import { neverPausedClock, type RunningClock, runningMsAt } from '../../faults/running-clock.js';

/** The clock of a scheduler. A worker has a real clock, and a test has a virtual clock. */
export type Clock = {
  /** Returns the time of a monotonic clock, which keeps running while the process is paused. */
  nowMs(): number;
  /** Schedules one call of `ring`, at `atMs` or later. Replaces the previous alarm. */
  setAlarm(atMs: number, ring: () => void): void;
  clearAlarm(): void;
};

/**
 * A message that the scheduler delays. While the cluster is paused, the user can deliver, drop or duplicate it, and a
 * new fault rule can drop it.
 */
export type DelayedMessage = {
  readonly copy: MessageCopy;
  /** Whether it waits for the ordered messages of its sender that came before it. */
  readonly isOrdered?: boolean;
  /** Whether its arrival counts as a step for the arrow keys. That of a heartbeat does not (views/trace/steps.ts). */
  readonly isPartOfWave: boolean;
  /** Hands the message to the node, whatever the rules say. */
  deliver(): void;
};

export type Scheduler = {
  /** Starts a timer. `delayMs` is the delay at full speed. In slow motion, the timer takes proportionally longer. */
  setTimer(delayMs: number, expire: () => void): void;
  /** Delays a datagram by `delayAt(pace)`, which is computed again whenever the pace (the speed setting) changes. */
  hold(delayAt: (pace: Pace) => number, deliver: () => void, message?: DelayedMessage): void;
  /**
   * Changes the speed. A wait that is half over stays half over, but its length now follows the new speed. A datagram
   * whose delay becomes 0 is delivered at once.
   */
  setPace(pace: Pace): void;
  /** Lets all waits pass `speed` times as fast as the pace says. Their order stays the same. */
  setSpeed(speed: number): void;
  readonly pace: Pace;
  /**
   * Applies a change of the cluster's running clock, such as a pause or a resume. `isStep` means that the user steps
   * the paused cluster, which moves the clock forward. In a pause, only such a step fires the timers and delivers the
   * datagrams that are due.
   */
  setRunningClock(clock: RunningClock, isStep: boolean): void;
  /** Whether a user has paused the cluster. */
  readonly isPaused: boolean;
  /** Whether the cluster is on hold: paused by the program itself, for example until the screen has caught up. */
  readonly isOnHold: boolean;
  /**
   * Notes that the worker has read its socket, and reports that it has settled (pause.ts). All datagrams received so
   * far then count as sent before the next step of the paused cluster. See `isUnsettled`.
   */
  markSettled(): void;
  runningMs(): number;
  /** When the next wait ends, in running time; null if there is none. */
  nextAtMs(): number | null;
  /** Returns the delayed messages, the earliest first. */
  delayedMessages(): readonly { readonly dueAtMs: number; readonly message: DelayedMessage }[];
  hasOrderedMessageOf(sender: NodeId): boolean;
  /** Ends the waits of these messages without delivering them. */
  cancel(messages: ReadonlySet<DelayedMessage>): void;
  /** Adds a copy that is due at the same time as `message`. */
  duplicate(message: DelayedMessage): void;
  /** Cancels all timers, and drops all datagrams that are waiting for delivery. */
  close(): void;
};

type ScheduledWait = {
  readonly kind: 'timer' | 'datagram';
  /** Counts the waits in the order in which they began. */
  readonly serial: number;
  /** Returns the total length of the wait, in milliseconds, at the given speed setting (`pace`). */
  readonly durationMs: (pace: Pace) => number;
  readonly onDue: () => void;
  readonly message: DelayedMessage | undefined;
  dueAtMs: number;
  /**
   * Whether this overdue timer was already postponed to let received datagrams go first. We postpone a timer only once,
   * since on an overloaded machine it might otherwise never fire.
   */
  wasPostponed: boolean;
  /**
   * Whether this datagram arrived while the clock was stopped, and after the last `markSettled`. If the paused cluster
   * is stepped next, the sender heard of that step before we did, and sent the datagram at the new time. So the step
   * moves the datagram's due time forward together with the clock.
   */
  isUnsettled: boolean;
};

/**
 * If a timer is late by more than this, we assume that the process was paused or starved of CPU. We then read the
 * socket first, since the reply that the timer waits for may have arrived. Smaller delays are normal in an event loop.
 */
export const eventLoopLagMaxMs = 20;

export function createScheduler(options: {
  readonly pace: Pace;
  readonly clock: Clock;
  /** The time of `clock` at which the run began. */
  readonly zeroMs?: number;
  /** Reads everything that the socket holds, and then calls `drained`. */
  readonly drain: (drained: () => void) => void;
}): Scheduler {
  const { clock, drain, zeroMs = 0 } = options;
  const waits = createWaitQueue();
  let pace = options.pace;
  let speed = 1;
  let waitCount = 0;
  let isDraining = false;
  let runningClock = neverPausedClock;
  const runningMs = (): number => runningMsAt(runningClock, clock.nowMs() - zeroMs);

  const add = (
    kind: ScheduledWait['kind'],
    durationMs: ScheduledWait['durationMs'],
    onDue: () => void,
    message?: DelayedMessage,
  ): void => {
    waits.add({
      kind,
      serial: waitCount++,
      durationMs,
      onDue,
      message,
      dueAtMs: runningMs() + durationMs(pace) / speed,
      wasPostponed: false,
      isUnsettled: kind === 'datagram' && runningClock.isPaused,
    });
    setAlarm();
  };

  const setAlarm = (): void => {
    const dueAtMs = waits.firstDueAtMs();
    if (dueAtMs === null || isDraining || runningClock.isPaused) clock.clearAlarm();
    else clock.setAlarm(zeroMs + runningClock.sinceMs + (dueAtMs - runningClock.runningMs), ring);
  };

  const ring = (): void => {
    const dueAtMs = waits.firstDueAtMs();
    if (dueAtMs === null) return;
    if (runningMs() - dueAtMs < eventLoopLagMaxMs) {
      endDue();
      return;
    }
    isDraining = true;
    drain(() => {
      isDraining = false;
      if (runningClock.isPaused) return;
      putOffLateTimers();
      endDue();
    });
  };

  /**
   * Postpones each overdue timer, once, by the longest delay that slow motion adds to a message.
   *
   * This prevents false timeouts. Example: a reply arrives in time, but our process is frozen. The process resumes and
   * reads the reply. Slow motion now delays the reply, while the timer that waits for the reply is already overdue.
   */
  const putOffLateTimers = (): void => {
    if (pace.baseDelayMaxMs === 0) return;
    const nowMs = runningMs();
    for (const wait of waits.takeDue(nowMs)) {
      const givesWay = wait.kind === 'timer' && !wait.wasPostponed;
      waits.add(givesWay ? { ...wait, dueAtMs: nowMs + pace.baseDelayMaxMs / speed, wasPostponed: true } : wait);
    }
  };

  /** Fires all due timers and delivers all due datagrams, in time order. On a tie, the datagram comes first. */
  const endDue = (): void => {
    const wasPaused = runningClock.isPaused;
    for (const wait of waits.takeDue(runningMs())) {
      // An earlier wait in this loop may have paused the clock, by sending a message of a type that the user wants to
      // pause at. The remaining waits then go back into the queue.
      if (runningClock.isPaused && !wasPaused) waits.add(wait);
      else wait.onDue();
    }
    setAlarm();
  };

  /**
   * Called when a hold ends. Immediately delivers the datagrams that are already due, such as those that arrived during
   * the hold, so that no newer datagram or timer overtakes them.
   */
  const endHold = (heldAtMs: number): void => {
    for (const wait of waits.takeDue(heldAtMs)) {
      if (wait.kind === 'timer' || runningClock.isPaused) waits.add(wait);
      else wait.onDue();
    }
    setAlarm();
  };

  return {
    setTimer: (delayMs, expire) => add('timer', ({ timeScale }) => delayMs * timeScale, expire),
    hold: (delayAt, deliver, message) => add('datagram', delayAt, deliver, message),
    setPace(next) {
      const nowMs = runningMs();
      for (const wait of waits.takeAll()) {
        waits.add({ ...wait, dueAtMs: nowMs + remainingWaitMs(wait, nowMs, pace, next) });
      }
      pace = next;
      setAlarm();
    },
    setSpeed(next) {
      if (next === speed) return;
      const nowMs = runningMs();
      for (const wait of waits.takeAll()) {
        const leftMs = wait.dueAtMs - nowMs;
        waits.add(leftMs <= 0 ? wait : { ...wait, dueAtMs: nowMs + (leftMs * speed) / next });
      }
      speed = next;
      setAlarm();
    },
    get pace() {
      return pace;
    },
    setRunningClock(next, isStep) {
      const beforeMs = runningMs();
      runningClock = next;
      const nowMs = runningMs();
      // The clock has jumped back, because this worker heard of a pause late and its clock ran on meanwhile. A wait
      // that began in that time would now be too long, so no wait may end later than its full length from now.
      if (nowMs < beforeMs)
        for (const wait of waits.takeAll())
          waits.add({ ...wait, dueAtMs: Math.min(wait.dueAtMs, nowMs + wait.durationMs(pace) / speed) });
      if (isStep) {
        for (const wait of waits.takeAll())
          waits.add(wait.isUnsettled ? { ...wait, dueAtMs: wait.dueAtMs + (nowMs - beforeMs) } : wait);
        endDue();
      } else if (next.isHold && !next.isPaused) endHold(next.runningMs);
      else setAlarm();
    },
    get isPaused() {
      return runningClock.isPaused && runningClock.isHold !== true;
    },
    get isOnHold() {
      return runningClock.isPaused && runningClock.isHold === true;
    },
    markSettled() {
      for (const wait of waits.all()) wait.isUnsettled = false;
    },
    runningMs,
    nextAtMs: waits.firstDueAtMs,
    delayedMessages: () => waits.all().flatMap(({ dueAtMs, message }) => (message ? { dueAtMs, message } : [])),
    hasOrderedMessageOf: (sender) => waits.all().some((wait) => orderedSenderOf(wait) === sender),
    cancel(messages) {
      for (const wait of waits.takeAll()) if (!(wait.message && messages.has(wait.message))) waits.add(wait);
      setAlarm();
    },
    duplicate(message) {
      const wait = waits.all().find((each) => each.message === message);
      if (wait !== undefined) waits.add({ ...wait, message: { ...message } });
    },
    close() {
      waits.takeAll();
      clock.clearAlarm();
    },
  };
}

function remainingWaitMs(wait: ScheduledWait, nowMs: number, before: Pace, after: Pace): number {
  const wholeBeforeMs = wait.durationMs(before);
  const leftBeforeMs = Math.max(0, wait.dueAtMs - nowMs);
  return wholeBeforeMs === 0 ? leftBeforeMs : (leftBeforeMs / wholeBeforeMs) * wait.durationMs(after);
}

/**
 * A queue ordered by time. If a datagram and a timer are due at the same time, the datagram comes first. Other ties go
 * to the item that was added first.
 */
function createWaitQueue() {
  let waits: ScheduledWait[] = [];
  return {
    add(wait: ScheduledWait): void {
      const sender = orderedSenderOf(wait);
      const isAhead = (other: ScheduledWait): boolean =>
        other.serial < wait.serial && orderedSenderOf(other) === sender;
      if (sender !== null) wait.dueAtMs = Math.max(wait.dueAtMs, waits.findLast(isAhead)?.dueAtMs ?? 0);
      const place = firstPlace(waits, (other) => isDueBefore(wait, other));
      waits.splice(place, 0, wait);
    },
    all: (): readonly ScheduledWait[] => waits,
    firstDueAtMs: (): number | null => waits[0]?.dueAtMs ?? null,
    takeDue(nowMs: number): readonly ScheduledWait[] {
      const firstLater = waits.findIndex((wait) => wait.dueAtMs > nowMs);
      return waits.splice(0, firstLater === -1 ? waits.length : firstLater);
    },
    takeAll(): readonly ScheduledWait[] {
      const all = waits;
      waits = [];
      return all;
    },
  };
}

const orderedSenderOf = ({ message }: ScheduledWait): NodeId | null =>
  message?.isOrdered === true ? message.copy.key.from : null;

function isDueBefore(wait: ScheduledWait, other: ScheduledWait): boolean {
  if (wait.dueAtMs !== other.dueAtMs) return wait.dueAtMs < other.dueAtMs;
  return wait.kind === 'datagram' && other.kind === 'timer';
}

// The real clock of a worker's scheduler. It uses a single `setTimeout`, set for the earliest timer or delayed
// datagram.

export function createRealClock(): Clock {
  let alarm: NodeJS.Timeout | null = null;
  let alarmAtMs = Number.POSITIVE_INFINITY;
  const clearAlarm = (): void => {
    if (alarm !== null) clearTimeout(alarm);
    alarm = null;
    alarmAtMs = Number.POSITIVE_INFINITY;
  };
  return {
    nowMs: machineClockMs,
    clearAlarm,
    setAlarm(atMs, ring) {
      // Keep the alarm if it is already set for `atMs`. This is common, because most new entries in the scheduler's
      // queue do not change the earliest due time.
      if (alarm !== null && alarmAtMs === atMs) return;
      clearAlarm();
      alarmAtMs = atMs;
      const ringInTime = (): void => {
        clearAlarm();
        ring();
      };
      // The delay is rounded up, since the event loop ignores fractions and would fire too early.
      alarm = setTimeout(ringInTime, Math.max(1, Math.ceil(atMs - machineClockMs())));
    },
  };
}
