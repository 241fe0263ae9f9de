/** Opens what the user chooses, returns to the home screen, and quits. */
import type { Playground } from '../../schema/playground.js';
import { openAtViolation } from '../state/guide.js';
import { type HomeTarget, isSameTarget } from '../state/menu.js';
import { newQuiz, withNextQuestion } from '../state/quiz.js';
import { isReading } from '../state/facts.js';
import { openInput, type State, transitionTo } from '../state/state.js';
import type { Store } from '../store.js';
import type { InitialContent, OpenRunResult } from './content.js';
import type { CommandContext } from './context.js';
import { refreshHomeEntries } from './home-entries.js';
import { beginRun, closeRun } from './open-run.js';

const readCheckIntervalMs = 100;

export function showInitialContent(context: CommandContext, content: InitialContent): void {
  if ('to' in content) {
    enqueue(context, () => openTarget(context, content.to));
    // An exhibit is a broken version of Paxos. Load the home screen's entries, so that the keys `]` and `[` can find
    // the next and previous exhibit.
    if (content.to.type === 'exhibit') void refreshHomeEntries(context);
    return;
  }
  context.opensFirst = false;
  if ('search' in content) void refreshHomeEntries(context);
  else if ('session' in content) {
    const { session, isOwned = false, onViolation = () => {} } = content;
    beginRun(context, { session, onViolation }, isOwned);
    if (content.showsEvidence === true) showEvidenceOnceRead(context);
  } else showPlayground(context.store, content);
}

export function enqueue(context: CommandContext, work: () => Promise<void>): void {
  context.pendingWork = context.pendingWork.then(work).catch(context.onError);
}

/**
 * Opens a home screen item, such as a preset or a scenario. The item's file may be missing or invalid, so we check
 * the item before ending the current run.
 */
export async function openTarget(context: CommandContext, to: HomeTarget): Promise<void> {
  const { store } = context;
  const isLeaving = context.run !== null || store.playground !== null;
  if (!isLeaving) showOpening(store, to);
  const found = await context.openTarget(to);
  // Opening takes time. Give up if the user has meanwhile moved to another step of the lecture.
  const { guide } = store.state;
  if (to.type === 'lecture' && guide?.isLecture === true && guide.index !== to.step) return;
  if (isLeaving && !context.isQuitting) {
    if (!found.ok) {
      store.dispatch({ type: 'say', text: found.reason, tone: 'error' });
      return;
    }
    const { openedTarget } = store.state;
    context.onLeave?.(openedTarget !== null && isSameTarget(openedTarget, to));
    if (context.run !== null) await closeRun(context);
  }
  // The user may have quit while the target was being opened, or while the previous run was ending.
  if (context.isQuitting) {
    if (found.ok && 'session' in found) await found.session.close();
    return;
  }
  if (isLeaving) showOpening(store, to);
  await showOpened(context, found.ok && 'start' in found ? await found.start() : found);
}

/** Looks a typed target up while the user is asked about it. If it cannot be opened, the prompt returns. */
export async function checkTarget(context: CommandContext, to: HomeTarget): Promise<void> {
  const { store } = context;
  const { overlay: question, inputHistory } = store.state;
  if (question?.type !== 'question') return;
  const found = await context.openTarget(to);
  if (found.ok && 'session' in found) await found.session.close();
  if (found.ok || store.state.overlay !== question) return;
  const withPrompt = (state: State): State => openInput(state, 'command', inputHistory.at(-1)?.text);
  store.dispatch({ type: 'key', effect: (state) => transitionTo(withProblem(withPrompt(state), found.reason)) });
}

export async function leaveRun(context: CommandContext): Promise<void> {
  context.onLeave?.(false);
  await closeRun(context);
  context.store.dispatch({ type: 'left' });
  context.store.showRun(null, null);
  void refreshHomeEntries(context);
}

/**
 * Closes the session, and then quits the dashboard. A call while a run is closing gives the terminal back at once, and
 * leaves the remaining records unchecked.
 */
export function closeAndQuit(context: CommandContext, code: number): void {
  const { store, run } = context;
  const isClosing = context.isQuitting || store.state.screen === 'closing';
  context.isQuitting = true;
  if (isClosing) {
    const isUnchecked = run !== null && store.state.closingStage !== 'cleaning';
    run?.feed.close();
    context.onExit(code, isUnchecked ? "interrupted: the run's last events were not checked" : null);
    return;
  }
  store.dispatch({ type: 'closing', stage: 'stopping' });
  enqueue(context, async () => {
    await closeRun(context);
    context.onExit(code, null);
  });
}

async function showOpened(context: CommandContext, opened: OpenRunResult): Promise<void> {
  const { store } = context;
  if (opened.ok && 'playground' in opened) {
    if (!context.isQuitting) showPlayground(store, opened);
  } else if (opened.ok && 'practice' in opened) {
    const quiz = { ...newQuiz, practice: opened.practice };
    store.dispatch({
      type: 'key',
      effect: (state) => transitionTo(withNextQuestion({ ...state, screen: 'run' }, quiz)),
    });
  } else if (opened.ok) {
    if (context.isQuitting) await opened.session.close();
    else beginRun(context, opened, true);
    if (opened.guide !== undefined) store.dispatch({ type: 'guided', guide: opened.guide });
    // A notice with the tone 'warning' would vanish as soon as the nodes have started.
    if (opened.warning) store.dispatch({ type: 'say', text: opened.warning, tone: 'error' });
    if (opened.simulateFrom !== undefined && !context.opensFirst)
      store.dispatch({ type: 'say', text: 'The file was reloaded. E shows how the steps end.', tone: 'info' });
  } else if (context.opensFirst) {
    context.onExit(2, opened.reason);
  } else {
    store.dispatch({ type: 'left' });
    store.dispatch({ type: 'say', text: opened.reason, tone: 'error' });
    void refreshHomeEntries(context);
  }
  context.opensFirst = false;
}

function showOpening(store: Store, to: HomeTarget): void {
  store.dispatch({ type: 'opening', to });
  store.showRun(null, null);
}

function showPlayground(
  store: Store,
  { playground, guide }: Extract<InitialContent, { playground: Playground }>,
): void {
  store.showPlayground(playground);
  store.dispatch({ type: 'play-opened' });
  if (guide !== undefined) store.dispatch({ type: 'guided', guide });
}

function showEvidenceOnceRead(context: CommandContext): void {
  const { store, run } = context;
  const timer = setInterval(() => {
    if (context.run !== run) return clearInterval(timer);
    // The evidence would close a prompt, and the rest of the text would act as keys.
    if (isReading(store.facts) || store.facts.endReason === null || store.state.overlay?.type === 'input') return;
    clearInterval(timer);
    store.dispatch({
      type: 'key',
      effect: (state, facts) => ({ state: openAtViolation(state, facts), commands: [] }),
    });
  }, readCheckIntervalMs);
}

const withProblem = (state: State, problem: string): State =>
  state.overlay?.type === 'input' ? { ...state, overlay: { ...state.overlay, problem } } : state;
