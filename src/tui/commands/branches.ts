/** Lets a run go on from a past event: as a branch of a simulation, or by leaving the steps of `--steps`. */
import { feedOptionsByKind, RecordFeed } from '../../timeline/feed.js';
import type { ScreenCommand } from '../state/state.js';
import type { Branch, CommandContext } from './context.js';
import { beginRun, subscribeFeed } from './open-run.js';

const leftStepsText = 'You have left the steps; S replays them.';

export function branchRun(context: CommandContext, fromEvent: number): void {
  const { store, run } = context;
  if (run?.session.clock === undefined) return;
  const left = branchOf(run);
  const replaced = run.otherBranch;
  const keptOriginal = run.session.clock.isOriginal() ? null : replaced;
  run.session.clock.branchAt(fromEvent);
  subscribeFeed(context, run, new RecordFeed(store.onRecordsFolded, context.onError, feedOptionsByKind.simulated));
  // One simulator step can produce several events, and a branch cannot begin in the middle of a step. So the branch
  // may begin a few events after `fromEvent`.
  const event = run.feed.receivedCount;
  const atMs = left.feed.timeline.timeOf(event);
  run.userRequests = left.userRequests.filter((each) => each.atMs <= atMs && (each.afterEvent ?? 0) < fromEvent);
  run.undoHistory = left.undoHistory.filter((each) => each.event <= event);
  const original = keptOriginal ?? { ...left, event };
  run.otherBranch = { ...original, event: Math.min(original.event, event) };
  const what = replaced === null ? 'This branch is' : 'This branch replaces the earlier one, and is';
  showBranch(
    context,
    `${what} a copy of the run up to event ${event}. Make a change, such as killing a node, and press s to ` +
      'continue. V compares the branch with the original.',
  );
}

export function switchBranch(context: CommandContext): void {
  const { run } = context;
  if (run === null || run.otherBranch === null || run.session.clock?.switchBranch() !== true) return;
  const { event, feed, ...requests } = run.otherBranch;
  run.otherBranch = { ...branchOf(run), event };
  Object.assign(run, requests);
  subscribeFeed(context, run, feed);
  const name = run.session.clock.isOriginal() ? 'original run' : 'branch';
  showBranch(context, `Switched to the ${name}. Press s to resume it, or V to compare the two.`);
}

const branchOf = ({ feed, userRequests, undoHistory }: Branch): Branch => ({ feed, userRequests, undoHistory });

function showBranch({ store, run }: CommandContext, text: string): void {
  if (run?.otherBranch == null) return;
  const { feed, otherBranch, undoHistory } = run;
  const isOriginalShown = run.session.clock?.isOriginal() === true;
  const runs = isOriginalShown
    ? { original: feed, branch: otherBranch.feed }
    : { original: otherBranch.feed, branch: feed };
  store.showBranch(feed, { ...runs, event: otherBranch.event, isOriginalShown });
  store.dispatch({ type: 'branched', text, undoableChanges: undoHistory.at(-1)?.changes ?? [] });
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
