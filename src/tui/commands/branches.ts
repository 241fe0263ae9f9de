/** Lets a run go on from a past event: as a second branch of a simulation, or by leaving the steps of `--steps`. */
import { feedOptionsByKind, RecordFeed } from '../../timeline/feed.js';
import type { ScreenCommand } from '../state/state.js';
import type { CommandContext } from './context.js';
import { beginRun, subscribeFeed } from './open-run.js';

const leftStepsText = 'You have left the steps; S replays them.';

export function branchRun(context: CommandContext, fromEvent: number): void {
  const { store, run } = context;
  if (run?.session.clock === undefined) return;
  const { feed: left, userRequests } = run;
  run.session.clock.branchAt(fromEvent);
  const feed = new RecordFeed(store.onRecordsFolded, context.onError, feedOptionsByKind.simulated);
  subscribeFeed(context, run, feed);
  // One simulator step can produce several events, and a branch cannot begin in the middle of a step. So the branch
  // may begin a few events after `fromEvent`.
  const event = feed.receivedCount;
  const atMs = left.timeline.timeOf(event);
  run.otherBranch = { feed: left, userRequests, event, atMs };
  run.userRequests = userRequests.filter((request) => request.atMs <= atMs && (request.afterEvent ?? 0) < fromEvent);
  store.showBranch(feed, { event, atMs, otherBranch: left });
  const text =
    `This branch is a copy of the run up to event ${event}. Make a change, such as killing a node, and press s to ` +
    'continue. V compares the branch with the original.';
  store.dispatch({ type: 'branched', text });
}

export function switchBranch(context: CommandContext): void {
  const { store, run } = context;
  if (run === null || run.otherBranch === null || run.session.clock?.switchBranch() !== true) return;
  const left = run.feed;
  const { feed, userRequests, event, atMs } = run.otherBranch;
  subscribeFeed(context, run, feed);
  run.otherBranch = { feed: left, userRequests: run.userRequests, event, atMs };
  run.userRequests = userRequests;
  store.showBranch(feed, { event, atMs, otherBranch: left });
  store.dispatch({
    type: 'branched',
    text: 'Switched to the other branch. Press s to resume it, or V to compare the two.',
  });
}

/** A command that changes the run leaves the steps first, and says so. Returns what remains to be done. */
export function afterLeavingSteps(context: CommandContext, command: ScreenCommand): ScreenCommand | null {
  const { store, run } = context;
  if (run === null || run.simulateFrom === null || !changesRun(command)) return command;
  const simulation = run.simulateFrom(store.state.atEvent ?? store.facts.events.total);
  store.dispatch({ type: 'left-steps' });
  beginRun(context, simulation, true);
  store.dispatch({ type: 'say', text: leftStepsText, tone: 'info' });
  if (command.type === 'branch') return null;
  return 'doneText' in command ? { ...command, doneText: `${command.doneText} ${leftStepsText}`.trim() } : command;
}

function changesRun(command: ScreenCommand): boolean {
  if (command.type === 'request') return command.request.type !== 'pace';
  return command.type === 'requests' || command.type === 'branch' || command.type === 'clock';
}
