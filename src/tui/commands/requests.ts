/** Sends the user's requests, such as a kill or a proposal, to the session, and shows its answers. */
import { isPauseRequest, type SessionAnswer, type SessionRequest } from '../../schema/session.js';
import { isProcessRequest } from '../state/pending-requests.js';
import type { RequestCommand, ScreenCommand, SingleChange, UndoableChange } from '../state/state.js';
import type { Store } from '../store.js';
import type { CommandContext, OpenRun } from './context.js';
import { loadingRecordsMin } from '../state/facts.js';
import { isWorkRequest } from '../../schema/work-request.js';
import type { UserRequest } from '../run-saver.js';

export async function sendRequest(
  { store, run }: CommandContext,
  { request, doneText, undoableChange }: RequestCommand,
): Promise<void> {
  if (run === null) return;
  const { answered, sent } = sendNow(run, request);
  const answer = await answered;
  // A paused cluster answers when all its records are in, so Left need not wait for them to be sorted.
  if (run.feed.cluster.isPaused && run.feed.pendingRecordCount < loadingRecordsMin) run.feed.flushReorderBuffer();
  if (!answer.ok) {
    store.dispatch({ type: 'refused', text: answer.reason, requests: [request] });
    return;
  }
  if (run.isStoppedByLookingBack && isWorkRequest(request)) {
    run.isStoppedByLookingBack = false;
    run.session.clock?.run();
  }
  if (!isPauseRequest(request)) run.userRequests.push(sent);
  showTaken(store, run, { text: doneText, undoableChange: undoableChange ?? null });
}

function showTaken(store: Store, run: OpenRun, taken: { text: string; undoableChange: UndoableChange | null }): void {
  store.dispatch({ type: 'taken', ...taken });
  run.undoHistory.push({ event: run.feed.receivedCount, changes: store.state.undoableChanges });
}

/**
 * Sends several requests in order, and continues after a refusal. A refusal may just mean that another user has
 * already made the same change.
 */
export async function sendRequests(
  { store, run }: CommandContext,
  command: Extract<ScreenCommand, { type: 'requests' }>,
): Promise<void> {
  if (run === null) return;
  const lateReleases = run.subscription?.lateReleases;
  const refusals = new Map<SessionRequest, string>();
  const firstRelease = command.isByHand === true ? null : command.requests.find(({ type }) => type === 'held');
  for (const request of command.requests) {
    const { answered, sent } = sendNow(run, request);
    const answer = await answered;
    // A released message is listed as held until its receiver reports the step, which may wait for a disk.
    const mayBeReleased = request.type === 'held' && command.releasesRest === true;
    if (!answer.ok && !mayBeReleased) refusals.set(request, answer.reason);
    else if (request.type !== 'held' || firstRelease === null) run.userRequests.push(sent);
    // A preset cannot name single messages, and has one action that releases them all.
    if (request === firstRelease) run.userRequests.push({ ...sent, request: { type: 'release' } });
  }
  const [first] = refusals.values();
  const { doneText, undoableChange = null } = command;
  if (first === undefined || refusals.size < command.requests.length)
    showTaken(store, run, { text: doneText, undoableChange: withoutRefused(undoableChange, [...refusals.keys()]) });
  if (first !== undefined)
    store.dispatch({
      type: 'refused',
      text: `${refusals.size} of ${command.requests.length} failed: ${first}`,
      requests: [...refusals.keys()],
    });
  if (command.releasesRest === true) lateReleases?.begin();
}

/** A node that has refused its part of a group has nothing to undo. */
function withoutRefused(change: UndoableChange | null, refused: readonly SessionRequest[]): UndoableChange | null {
  if (change?.type !== 'group') return change;
  const isRefused = (part: SingleChange): boolean =>
    'node' in part && refused.some((request) => 'node' in request && request.node === part.node);
  const changes = change.changes.filter((part) => !isRefused(part));
  return changes.length === 0 ? null : { ...change, changes };
}

/** The present on the clock of the records. The screen may be behind it, and a quiet cluster has no recent record. */
export const runNowMs = ({ session, feed }: OpenRun): number =>
  session.clock?.nowMs() ?? session.nowMs?.() ?? feed.cluster.lastRecordAtMs;

function sendNow(
  run: OpenRun,
  request: SessionRequest,
): { readonly answered: Promise<SessionAnswer>; readonly sent: UserRequest } {
  const seenNetwork = run.feed.cluster.faultSettings;
  const wakesNode = request.type === 'stop' && run.feed.cluster.nodes.get(request.node)?.processState === 'paused';
  const afterEvent = run.feed.receivedCount;
  const answered = sendInOrder(run, request);
  // The trace tells that too, but later, and not of a message that is moved by hand.
  if (!isPauseRequest(request) && request.type !== 'pace')
    void answered.then(({ ok }) => {
      if (!ok) return;
      run.subscription?.captionStops.yieldToChange();
      run.feed.narration?.noteChangeByUser();
    });
  // A simulation moves its clock on when it takes the request.
  return { answered, sent: { atMs: runNowMs(run), request, seenNetwork, wakesNode, afterEvent } };
}

/** A restart waits for the real process to end. Later requests about that process must not overtake it. */
function sendInOrder({ session, feed, processRequests }: OpenRun, request: SessionRequest): Promise<SessionAnswer> {
  if (session.kind !== 'live' || !isProcessRequest(request)) return session.request(request);
  const key = `${request.node} ${feed.cluster.nodes.get(request.node)?.incarnation}`;
  const send = (): Promise<SessionAnswer> => session.request(request);
  const answer = processRequests.get(key)?.then(send) ?? send();
  processRequests.set(key, answer);
  return answer;
}
