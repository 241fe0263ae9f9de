/** Checks the options of `explore` and turns them into the bounds of an exploration. */
import { type PropertyName, decreePropertyNames } from '../../checker/verdict/verdict.js';
import { isBroadcastBug, isLogBug, type BugName } from '../../paxos/bugs.js';
import type { Exploration } from '../../sim/explore/exploration.js';
import { logBoundsMax, explorableLogBugs, checkedLogProperties } from '../../protocols/log/lab/explore/bounds.js';
import { formatQuantity } from '../../views/words/words.js';

/** The options as commander parses them. */
export type ExploreOptions = {
  readonly log?: true;
  readonly acceptors?: number;
  readonly proposers: number;
  readonly rounds: number;
  readonly crash: number;
  /** Number of learners, when single-decree Paxos is explored. */
  readonly learners?: number;
  readonly duplicate?: number | 'any';
  readonly timers?: number;
  readonly loss?: true;
  /** Number of slots, when a replicated log is explored. */
  readonly slots?: number;
  readonly catchUp?: number;
  readonly only?: PropertyName;
  /** The name of a broken version of Paxos, as the user typed it. It is not validated yet. */
  readonly quirk?: string;
  readonly statesMax?: number;
  readonly cores?: number;
  readonly out?: string;
};

/**
 * Deliberate bugs that the model checker cannot find. `answers-before-sync` is in node-runner.ts, which is outside the
 * model. `wiped-disk-votes` needs a wiped disk, and the model never wipes a disk.
 */
const unexplorableBugs: readonly BugName[] = ['answers-before-sync', 'wiped-disk-votes'];

const unexplorableBugText = (bug: BugName, reason: string): string =>
  `"explore" cannot find the bug "${bug}". The search ${reason}. ` +
  `To see an example of the bug, run "paxos-tui gallery ${bug}"`;

const perfectDisksReason = 'assumes that disks are never slow and never lose data';

/** Returns what to explore: a single decree or a log, and its bounds. For invalid options, returns an error text. */
export function explorationSubject(
  options: ExploreOptions,
  quirks: readonly BugName[],
): Exploration['subject'] | string {
  const ofBroadcast = quirks.find(isBroadcastBug);
  if (ofBroadcast !== undefined) {
    return unexplorableBugText(ofBroadcast, 'does not cover atomic broadcast, where this bug occurs');
  }
  return options.log === true ? replicatedLogSubject(options, quirks) : singleDecreeSubject(options, quirks);
}

function singleDecreeSubject(options: ExploreOptions, quirks: readonly BugName[]): Exploration['subject'] | string {
  const { acceptors = 3, proposers, learners = 0, rounds, duplicate = 0, crash, timers = 0, loss, only } = options;
  for (const [name, value] of [
    ['--slots', options.slots],
    ['--catch-up', options.catchUp],
  ] as const) {
    if (value !== undefined) return `${name} needs --log`;
  }
  if (only !== undefined && !decreePropertyNames.some((name) => name === only))
    return `the property "${only}" applies only to a replicated log; add --log to check it`;
  if (loss === true && duplicate === 'any')
    return 'leave out --loss: "--duplicate any" already includes the loss of messages';
  const ofLog = quirks.find(isLogBug);
  if (ofLog !== undefined) return `the bug "${ofLog}" occurs only in a replicated log; add --log to explore it`;
  const outside = quirks.find((name) => unexplorableBugs.includes(name));
  if (outside !== undefined) return unexplorableBugText(outside, perfectDisksReason);
  const counts = { proposers, acceptors, learners, rounds, timers };
  return { type: 'decree', bounds: { ...counts, duplicates: duplicate, crashes: crash, loss: loss === true } };
}

function replicatedLogSubject(options: ExploreOptions, quirks: readonly BugName[]): Exploration['subject'] | string {
  const { acceptors = 5, proposers, rounds, crash, slots = 1, catchUp = 1, only } = options;
  if (options.learners !== undefined) return 'leave out --learners: in a replicated log, every replica is a learner';
  if (options.duplicate !== undefined || options.loss !== undefined) {
    const name = options.loss === true ? '--loss' : '--duplicate';
    return `leave out ${name}. For a replicated log (--log), "explore" always tries lost and duplicated messages`;
  }
  // The log model needs no retransmission timers, since it can resend any message at any time.
  if (options.timers !== undefined) return 'leave out --timers: this option does not apply to a replicated log (--log)';
  const { leaders, rounds: roundsMax, crashes } = logBoundsMax;
  for (const [name, value, max] of [
    ['--proposers', proposers, Math.min(leaders, acceptors)],
    ['--rounds', rounds, roundsMax],
    ['--crash', crash, crashes],
  ] as const) {
    const where = name === '--proposers' ? `for ${formatQuantity(acceptors, 'replica')}` : 'with --log';
    if (value > max) return `${name} ${value}: expected at most ${max} ${where}`;
  }
  if (only !== undefined && !checkedLogProperties.includes(only)) {
    return (
      `"explore" cannot check the property "${only}" for a replicated log (--log). ` +
      `Give --only one of these properties: ${checkedLogProperties.join(', ')}`
    );
  }
  const outside = quirks.find((name) => !explorableLogBugs.includes(name));
  if (outside !== undefined) {
    if (unexplorableBugs.includes(outside)) return unexplorableBugText(outside, perfectDisksReason);
    if (isLogBug(outside)) return unexplorableBugText(outside, 'leaves out the part of the protocol that has this bug');
    return `the bug "${outside}" occurs only in single-decree Paxos; leave out --log to explore it`;
  }
  const bounds = { replicas: acceptors, leaders: proposers, slots, rounds, catchUps: catchUp, crashes: crash };
  return { type: 'log', bounds };
}

/** The bugs that show only after a crash. */
const bugsAfterCrash: readonly BugName[] = ['forgets-promise', 'forgets-accepted', 'reuses-ballot'];

/** Says that a complete search did not show the bug, and how to widen the search. */
export function missedBugText(bug: BugName, { crash, rounds, duplicate, only, log }: ExploreOptions): string {
  const missed = `the bug "${bug}" did not show within these bounds`;
  if (crash === 0 && bugsAfterCrash.includes(bug))
    return `${missed}: it needs a crash, and none was allowed; add --crash 1`;
  const wider = [
    ...(only === undefined ? [] : ['without --only']),
    ...(rounds === 1 ? ['with --rounds 2'] : []),
    ...(log !== true && (duplicate ?? 0) === 0 ? ['with --duplicate 1'] : []),
    'with more nodes',
  ];
  return `${missed}. Search ${wider.join(', or ')}. To see the bug, run "paxos-tui gallery ${bug}"`;
}
