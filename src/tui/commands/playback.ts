/** Moves through a run's time: plays back its past, goes step by step, and advances a stopped simulation. */
import { isPauseRequest, requestAccepted, type SessionClock } from '../../schema/session.js';
import type { RecordFeed } from '../../timeline/feed.js';
import { formatThousands } from '../../views/words/words.js';
import { stepByStepIntervalMs } from '../keys/pause-keys.js';
import { goToPreviousStep, returnToPresent, stepForward } from '../keys/time-keys.js';
import type { Remark } from '../../timeline/narration.js';
import { isNarrationOn } from '../panes/layout.js';
import { readingMsOf } from '../state/narration-state.js';
import { startBackgroundSearch } from '../search-and-scroll.js';
import { type ScreenCommand, transitionTo } from '../state/state.js';
import type { Store } from '../store.js';
import type { CommandContext } from './context.js';

/** Time between two frames during playback of past events. */
const playbackIntervalMs = 100;

/** The longest wait between two events of a user's pause, when they are played back. */
const pauseGapMaxMs = 1_000;

/** Maximum time for which the simulation runs before it lets the dashboard handle keys and paint. */
const workSliceMs = 8;

/** Replays the run from the event on the screen, until the user stops the playback or it reaches the newest event. */
export function startPlayback(context: CommandContext): void {
  const { store, run } = context;
  const fromEvent = store.state.atEvent ?? 0;
  let atMs = run?.feed.timeline.timeOf(fromEvent) ?? 0;
  let passedCount = run?.feed.narration?.remarks.filter(({ event }) => event < fromEvent).length ?? 0;
  let readingMs = 0;
  const timer = setInterval(() => {
    const { playbackSpeed, atEvent } = store.state;
    if (playbackSpeed === null || atEvent === null || run === null || context.run !== run) {
      clearInterval(timer);
      store.showPlayedTime(null);
      return;
    }
    const { timeline, narration, cluster } = run.feed;
    const isTold = isNarrationOn(store.state) && narration?.captions[0] !== undefined;
    const passedMs = playbackIntervalMs * playbackSpeed;
    // Nobody reads a caption under a page or a prompt.
    if (store.state.overlay === null) readingMs -= passedMs;
    if (isTold && readingMs > 0) return;
    // A playback skips the holds of the run. A user's pause may have steps, which took no running time.
    const wantedMs =
      store.facts.cluster.isPaused && atEvent < timeline.total
        ? Math.max(atMs, timeline.timeOf(atEvent + 1) - pauseGapMaxMs) + passedMs
        : timeline.timeMarks.runningTime.momentAfter(atMs, passedMs);
    atMs = Math.min(wantedMs, cluster.lastRecordAtMs);
    const next = timeline.eventAtTime(atMs);
    const due = narration?.remarks.slice(passedCount).filter(({ event }) => event <= next) ?? [];
    const [remark = null] = isTold ? due : [];
    passedCount += remark === null ? due.length : 1;
    readingMs = remark === null ? 0 : readingMsOf(remark.text);
    atMs = remark?.atMs ?? atMs;
    store.showPlayedTime(atMs);
    if (remark !== null) store.dispatch({ type: 'view', atEvent: remark.event });
    else if (next >= timeline.total) store.dispatch({ type: 'key', effect: returnToPresent });
    else if (next > atEvent) store.dispatch({ type: 'view', atEvent: next });
    showPlayedRemark(store, remark);
  }, playbackIntervalMs);
}

function showPlayedRemark(store: Store, played: Remark | null): void {
  const { narration } = store.state;
  if (narration !== null && narration.played !== played)
    store.dispatch({ type: 'narrated', narration: { ...narration, played } });
}

/** Keeps `isStoppedByLookingBack` true to the newest command. */
export function noteClockChange({ store, run }: CommandContext, command: ScreenCommand): void {
  if (run === null) return;
  if (command.type === 'clock') run.isStoppedByLookingBack = command.change === 'stop' && store.state.atEvent !== null;
  else if (takesOverClock(command)) run.isStoppedByLookingBack = false;
}

/** Whether the user now moves the run by hand. */
function takesOverClock(command: ScreenCommand): boolean {
  if (command.type === 'request') return isPauseRequest(command.request);
  return command.type === 'advance' || command.type === 'branch' || command.type === 'step-by-step';
}

export async function stepBack(context: CommandContext): Promise<void> {
  const { store, run } = context;
  await context.newestRequest;
  if (context.run === run) store.dispatch({ type: 'key', effect: goToPreviousStep });
}

/** Takes the step that Right would take, again and again. In the present, it leaves scrolling and notices alone. */
export async function goStepByStep(context: CommandContext): Promise<void> {
  const { store, run } = context;
  if (run === null) return;
  const { session, feed } = run;
  context.stepping.abort();
  context.stepping = new AbortController();
  const { signal } = context.stepping;
  await context.newestRequest;
  const pause = feed.cluster.isPaused ? requestAccepted : await session.request({ type: 'pause-cluster' });
  let hasMoved = true;
  while (pause.ok) {
    const shownEvent = store.state.atEvent;
    await new Promise((resolve) => setTimeout(resolve, stepByStepIntervalMs).unref());
    if (signal.aborted || !store.state.isStepByStep) return;
    // Another dashboard may have resumed the cluster, or ended it.
    if (!feed.cluster.isPaused || feed.cluster.endReason !== null) break;
    // A moment to which the user has gone gets its full time, too.
    if (store.state.atEvent !== shownEvent) continue;
    if (shownEvent !== null) {
      store.dispatch({ type: 'key', effect: stepForward });
      continue;
    }
    const step = session.request({ type: 'step-cluster' });
    context.newestRequest = step.then(() => feed.flushReorderBuffer());
    const answer = await step;
    // That nothing waits is said once. A proposal or a fault may bring the next step.
    if (hasMoved && !answer.ok) store.dispatch({ type: 'say', text: answer.reason, tone: 'info' });
    hasMoved = answer.ok;
  }
  store.dispatch({ type: 'key', effect: (state) => transitionTo({ ...state, isStepByStep: false }) });
  if (!pause.ok) store.dispatch({ type: 'refused', text: pause.reason });
}

/** Waits for all records of the step that the user has taken, so that a question about it can be asked. */
export async function finishStep(context: CommandContext, after: number): Promise<void> {
  await context.newestRequest;
  const { run } = context;
  if (run !== null && run.session.kind !== 'recorded' && run.feed.cluster.isPaused) await run.feed.catchUp();
  context.store.finishStep(after);
}

/**
 * Advances a simulation to the event `fromEvent + eventCount`, and shows that event. The simulation itself may run a
 * little further, because one simulator step can produce several events.
 *
 * The work stops if the user presses Esc or leaves the run.
 */
export async function advanceSimulation(
  store: Store,
  feed: Pick<RecordFeed, 'timeline' | 'receivedCount'>,
  clock: SessionClock,
  { fromEvent, eventCount }: Extract<ScreenCommand, { type: 'advance' }>,
): Promise<void> {
  const { timeline } = feed;
  const before = timeline.total;
  const newest = feed.receivedCount;
  const to = (fromEvent ?? newest) + eventCount;
  const { atEvent } = store.state;
  let isOver = false;
  const isDone = (): boolean => timeline.total >= to || isOver || store.state.narration?.stop != null;
  const advanceSome = (): boolean => {
    const until = performance.now() + workSliceMs;
    // Step only when the timeline has stored all received events. Until then, `timeline.total` is too low, and we could
    // overshoot `to`.
    const mayStep = (): boolean => timeline.total === feed.receivedCount && !isDone();
    while (mayStep() && performance.now() < until) isOver = !clock.step();
    return isDone();
  };
  if (!advanceSome()) {
    const progress = startBackgroundSearch(store, timeline, `Continuing to event ${formatThousands(to)}`);
    const isWanted = (): boolean => progress.isWanted() && !clock.isRunning && store.state.atEvent === atEvent;
    do {
      await new Promise((resolve) => void setImmediate(resolve));
      progress.onProgress((timeline.total - before) / (to - before));
    } while (isWanted() && !advanceSome());
    const wasWanted = isWanted();
    if (!progress.end() || !wasWanted) return;
  }
  store.dispatch({ type: 'view', atEvent: to < timeline.total ? to : null });
  if (timeline.total > newest || !isOver) return;
  store.dispatch({ type: 'say', text: 'Nothing more will happen in this simulation.', tone: 'info' });
}
