/** The deeds and steps of the things to try in a replicated log or a broadcast. The table is in main-presets.ts. */
import { parseWords, quoteWord } from '../../protocols/log/core/apps/words.js';
import type { FirstStep, ThingToTry, TryStart } from '../../tui/state/tries.js';
import type { ClientRequest } from '../../views/requests/request.js';
import { quotedUnlessNumber } from '../../views/words/words.js';
import { type ClusterView, isAlive, type NodeView } from '../../views/trace/node-view.js';
import {
  acceptsOf,
  deadOf,
  hasTyped,
  hasVotes,
  lastLeaderOf,
  lineOf,
  killOf,
  lineNaming,
  listed,
  otherDropsOf,
  restartLine,
  nodesOf,
  pausedStep,
  quorumOf,
  restartedOf,
  restartOf,
  runningOf,
  stepToAwait,
  stepToDrop,
  stepToExperiment,
  stepToRun,
  stepToUse,
} from './try-steps.js';

type Follower = 'learner' | 'replica';

// Typed commands.

function verbAndKeyOf(operation = ''): { readonly verb: string | null; readonly key: string } {
  const words = parseWords(operation);
  const [verb = null, key = null] = typeof words === 'string' ? [] : words;
  return { verb, key: quoteWord(key) };
}

/** A read takes no slot, and waits for no disk. */
const isRead = ({ typedCommand }: ClusterView): boolean => verbAndKeyOf(typedCommand?.operation).verb === 'get';

export const isNewCommandPlaced = (now: ClusterView, start: TryStart): boolean =>
  hasTyped(now, start) && (now.typedCommand?.place ?? null) !== null;

export const isNewCommandAnswered = (now: ClusterView, start: TryStart): boolean =>
  hasTyped(now, start) && (now.typedCommand?.answer ?? null) !== null;

export const isNewWriteAnswered = (now: ClusterView, start: TryStart): boolean =>
  isNewCommandAnswered(now, start) && !isRead(now);

/** Whether its client runs, and has neither refused nor forgotten the typed command. */
function isCommandKnown(now: ClusterView): boolean {
  const { typedCommand: typed } = now;
  if (typed === null || typed.refusal !== null || typed.isForgotten) return false;
  return runningOf('client', now).some(({ node }) => node === typed.client);
}

const isCommandWaiting = (now: ClusterView): boolean => isCommandKnown(now) && now.typedCommand?.answer === null;

const isWriteWaiting = (now: ClusterView): boolean => isCommandWaiting(now) && !isRead(now);

/** The accepts of two commands would be hard to tell apart. */
const isOnlyCommand = ({ requests }: ClusterView): boolean => requests.waiting <= 1;

export const isNewWriteWaiting = (now: ClusterView, start: TryStart): boolean =>
  hasTyped(now, start) && isWriteWaiting(now);

/** Whether the user's new value is on its way to the learners. */
export const isNewValueUnplaced = (now: ClusterView, start: TryStart): boolean =>
  hasTyped(now, start) && now.typedCommand?.place === null && isCommandKnown(now);

export const isNewCommandWaiting = (now: ClusterView, start: TryStart): boolean =>
  hasTyped(now, start) && isCommandWaiting(now);

/** The user's commands since the line came up. Under load, only the newest one is known. */
function ownRequestsOf({ requests }: ClusterView, start: TryStart): readonly ClientRequest[] {
  const known = requests.singleRequests ?? (requests.newestTyped === null ? [] : [requests.newestTyped.request]);
  return known.filter(({ id, isTyped, state }) => id >= start.askedCount && isTyped && state !== 'given-up');
}

/** Whether the newest command reads a key that the user has set. Under load, any key counts. */
function isReadOfOwnKey(now: ClusterView, start: TryStart): boolean {
  const { key } = verbAndKeyOf(now.typedCommand?.operation);
  const isSet =
    now.requests.singleRequests === null ||
    ownRequestsOf(now, start).some(({ text }) => verbAndKeyOf(text).verb !== 'get' && verbAndKeyOf(text).key === key);
  return isSet && isRead(now) && now.typedCommand?.answer !== quoteWord(null);
}

export const isOwnValueRead = (now: ClusterView, start: TryStart): boolean =>
  isReadOfOwnKey(now, start) && isNewCommandAnswered(now, start);

export function putAndGetLine(now: ClusterView, start: TryStart): string {
  const naming = (operation: string | undefined, line: (read: string) => string): string =>
    lineNaming(`get ${verbAndKeyOf(operation).key}`, (read) => line(quotedUnlessNumber(read)));
  const watching = (): string => naming(now.typedCommand?.operation, (read) => `Watch what ${read} returns.`);
  if (isOwnValueRead(now, start)) return watching();
  const write = ownRequestsOf(now, start).findLast(({ text }) => verbAndKeyOf(text).verb !== 'get');
  const { verb, key } = verbAndKeyOf(write?.text);
  const isKeyRead = isRead(now) && verbAndKeyOf(now.typedCommand?.operation).key === key;
  // Another client may have deleted the value.
  const isGone = isKeyRead && now.typedCommand?.answer === quoteWord(null);
  // Only these verbs leave a value for certain.
  if (write === undefined || (verb !== 'put' && verb !== 'append') || isGone)
    return 'Propose "put B 1" (p). When it is answered, propose "get B".';
  if (isKeyRead && isCommandWaiting(now)) return watching();
  const when = write.state === 'waiting' ? 'When it is answered,' : 'Now';
  return naming(write.text, (read) => `${when} propose ${read} (p).`);
}

// A new leader.

export function replaceLeader(role: 'proposer' | 'replica', result: string): ThingToTry {
  const isOldLeader = (node: NodeView): boolean => !isAlive(node) && node.replica?.diedAsLeader === true;
  const isKilled = (now: ClusterView): boolean => nodesOf(role, now).some(isOldLeader);
  return {
    text(now, start) {
      const old = deadOf(role, now, start).findLast(isOldLeader);
      if (old === undefined) return lineOf(['select the LEADER', 'kill it (X)'], result);
      return lineOf([now.leader !== null && `the leader ${old.label} is dead`], result);
    },
    needs(now, start) {
      const successors = role === 'replica' ? quorumOf(now) : 1;
      const isLacking = runningOf(role, now).length < successors + Number(!isKilled(now));
      const dead = deadOf(role, now, start);
      return (
        restartOf(isLacking ? (dead.findLast((node) => !isOldLeader(node)) ?? dead.at(-1)) : undefined) ??
        stepToRun(now, start, { client: 0, learner: 0 }) ??
        (now.leader === null && !isKilled(now) ? 'wait for a leader' : null)
      );
    },
    isDone: (now) => isKilled(now) && now.leader !== null,
  };
}

// A node that catches up.

const hasEverything = ({ node, roles, replica }: NodeView, { learnedValues, logView }: ClusterView): boolean =>
  roles.includes('learner')
    ? learnedValues?.linesLearnedBy(node) === learnedValues?.orderedLineCount
    : replica?.lastAppliedSlot === logView?.lastDecidedSlot;

export const caughtUpOf = (role: Follower, now: ClusterView): readonly NodeView[] =>
  runningOf(role, now).filter((node) => node.processState === 'up' && hasEverything(node, now));

/** The dead nodes that have missed a decision. */
export const leftBehindOf = (role: Follower, now: ClusterView, start: TryStart): readonly NodeView[] =>
  deadOf(role, now, start).filter((node) => !hasEverything(node, now));

/** Kills a node that does not lead, unless one of its role is dead. */
export function stepToKill(role: Follower, now: ClusterView, start: TryStart): FirstStep {
  const victim = runningOf(role, now).findLast(({ isLeader }) => !isLeader);
  return deadOf(role, now, start).length > 0 ? null : killOf(victim);
}

export function catchUp(role: Follower, proposal: string, result: string): ThingToTry {
  /** Those that have missed something while they were dead. */
  const returnedOf = (now: ClusterView, start: TryStart): readonly NodeView[] =>
    restartedOf(role, now, start).filter(
      ({ node, isLeader }) => !isLeader && (start.dead.includes(node) || hasTyped(now, start)),
    );
  return {
    text(now, start) {
      const [returned] = returnedOf(now, start);
      if (returned !== undefined) return lineOf([`watch ${returned.label}`], result);
      return restartLine(leftBehindOf(role, now, start).at(-1), result);
    },
    needs: stepToRun,
    setUp: (now, start) =>
      leftBehindOf(role, now, start).length > 0 ? null : (stepToKill(role, now, start) ?? proposal),
    lasts: (now, start) => returnedOf(now, start).length > 0,
    isDone: (now, start) =>
      returnedOf(now, start).some(
        (node) => caughtUpOf(role, now).includes(node) && (role === 'learner' || node.replica?.state === 'following'),
      ),
  };
}

// The paused experiment: a vote whose leader has died.

export const lastProposal = 'propose "put B 3" (p)';

/** The experiment needs all replicas, a leader, and no other command under way. */
function stepToFreeLog(now: ClusterView, start: TryStart, isOwnWriteWaiting: boolean): FirstStep {
  const isBusy = isOwnWriteWaiting ? !isOnlyCommand(now) || hasVotes(now) : now.requests.waiting > 0;
  const hasLoad = runningOf('client', now).some(({ client }) => client?.workload?.type === 'load');
  return (
    stepToExperiment(now, start, { replica: 3 }) ??
    (hasLoad ? 'stop the load (b)' : null) ??
    (now.leader === null ? stepToAwait('a leader', now) : null) ??
    (isBusy ? stepToAwait('the answer', now) : null)
  );
}

export const stepToNewWrite = (now: ClusterView, start: TryStart): FirstStep =>
  stepToFreeLog(now, start, isNewWriteWaiting(now, start));

export function isAtAccepts(now: ClusterView): boolean {
  const { voters, receivers } = acceptsOf(now);
  return (
    now.typedCommand?.isDecided === false &&
    isOnlyCommand(now) &&
    (voters.length === 1 || (voters.length === 0 && receivers.length > 0))
  );
}

/** Leads to a pause in which the accepts wait, and at most one follower has voted. */
export const stepToSlotAccepts = (now: ClusterView, start: TryStart): FirstStep =>
  now.isPaused && isAtAccepts(now)
    ? null
    : (stepToFreeLog(now, start, isWriteWaiting(now)) ?? pausedStep(now, !isWriteWaiting(now) && lastProposal));

/** What the lines share that deal with the waiting accepts. `stepBefore` leads through those of them that came before. */
export const handleSlotAccepts = (
  stepBefore: (now: ClusterView) => FirstStep = () => null,
): Pick<ThingToTry, 'needs' | 'setUp' | 'isMissed'> => ({
  // The followers will elect the next leader.
  needs: (now, start) =>
    restartOf(deadOf('replica', now, start).findLast((node) => node !== lastLeaderOf(now))) ?? stepToUse(now, start),
  setUp: (now, start) => stepToSlotAccepts(now, start) ?? stepBefore(now),
  isMissed: (now) => !now.isPaused || acceptsOf(now).voters.length > 1 || now.typedCommand?.isDecided === true,
});

const leaderToKill = (now: ClusterView): string | false =>
  lastLeaderOf(now)?.isLeader === true && 'kill the LEADER (X)';

export const stepToOrphanVote = (now: ClusterView): FirstStep => stepToDrop(now) ?? (leaderToKill(now) || null);

export const orphanVoteLine = (now: ClusterView): string =>
  stepToOrphanVote(now) === null
    ? `Of the followers, only ${listed(acceptsOf(now).voters)} has the vote.`
    : lineOf([otherDropsOf(now), leaderToKill(now)]);

// Slow disks.

const isSlow = ({ nodeFaults }: NodeView): boolean => nodeFaults['slow-disk'] !== undefined;

export const slowOf = (now: ClusterView): readonly NodeView[] => runningOf('replica', now).filter(isSlow);

export const stepToSlow = (label: string, now: ClusterView): FirstStep =>
  slowOf(now).some((node) => node.label === label) ? null : `type ":slow-disk ${label} 200ms"`;

/** A write waits for the disks of the leader, and of the fastest follower. */
export function stepsToFastWrites(now: ClusterView): readonly string[] {
  const followers = runningOf('replica', now).filter(({ isLeader }) => !isLeader);
  const slow = [
    ...slowOf(now).filter(({ isLeader }) => isLeader),
    ...(followers.every(isSlow) ? followers.slice(0, 1) : []),
  ];
  return slow.map(({ label }) => `type ":slow-disk ${label} 0"`);
}
