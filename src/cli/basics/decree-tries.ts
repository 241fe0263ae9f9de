/** The deeds and steps of the things to try in single decrees. The table is in main-presets.ts. */
import { isSameBallot } from '../../paxos/ballot.js';
import type { FirstStep, ThingToTry, TryStart } from '../../tui/state/tries.js';
import { type ClusterView, isAlive, type NodeView } from '../../views/trace/node-view.js';
import {
  acceptsOf,
  deadOf,
  listed,
  dropOf,
  killOf,
  loneVoteLine,
  restartLine,
  acceptLine,
  hasTyped,
  hasVotes,
  lackingNodes,
  nodesOf,
  pausedLine,
  pausedStep,
  proposalWithout,
  quorumOf,
  restartedOf,
  restartOf,
  runningOf,
  stepToAwait,
  stepToDeliver,
  stepToDrop,
  stepToExperiment,
  stepToRun,
  stepToUse,
  type Wanted,
} from './try-steps.js';

export const isSameDecree = (now: ClusterView, start: TryStart): boolean => now.decree === start.decree;

export const isNewDecreeDecided = (now: ClusterView, start: TryStart): boolean =>
  now.decree > start.decree && now.chosenProposal !== null;

/** A value that came after the decision has seen no ballot. */
export function isNewValueSettled(now: ClusterView, start: TryStart): boolean {
  const outcome = now.typedValue?.outcome ?? null;
  return hasTyped(now, start) && outcome !== null && outcome.lostReason?.kind !== 'late';
}

/** Whether the typed value is undecided, and a node that runs still knows it. */
function isValueWaiting({ typedValue: typed, nodes }: ClusterView): boolean {
  if (typed === null || typed.outcome !== null) return false;
  const knowers = [...typed.holders, ...(typed.isForgotten ? [] : [typed.client])];
  return [...nodes.values()].some((node) => knowers.includes(node.node) && isAlive(node));
}

export const isNewValueWaiting = (now: ClusterView, start: TryStart): boolean =>
  hasTyped(now, start) && isValueWaiting(now);

/** Whether the decree is decided, or will be without a further proposal. */
export const mayBeDecided = (now: ClusterView): boolean =>
  now.chosenProposal !== null ||
  isValueWaiting(now) ||
  runningOf('client', now).some(({ submittedValue, plannedValue }) => (submittedValue ?? plannedValue) !== null);

/** Whether a decree that the user has opened with `d` is being decided. */
export const isNewDecreeOpen = (now: ClusterView, start: TryStart): boolean =>
  now.decree > start.decree && now.typedValue === null && now.chosenProposal === null && mayBeDecided(now);

// A value that cannot be decided.

/** The dead nodes without which nothing is decided. */
function blockersOf(now: ClusterView, start: TryStart): readonly NodeView[] {
  if (runningOf('acceptor', now).length < quorumOf(now)) return deadOf('acceptor', now, start);
  return runningOf('proposer', now).length === 0 ? deadOf('proposer', now, start) : [];
}

export const hasBlockers = (now: ClusterView, start: TryStart): boolean => blockersOf(now, start).length > 0;

/** Votes that were cast before the kill, and accepts on their way, may still decide. */
function isValueBlocked(now: ClusterView, start: TryStart): boolean {
  const { voters, receivers } = acceptsOf(now);
  const isChosenWith = (voter: NodeView): boolean =>
    voters.filter((other) =>
      isSameBallot(other.acceptedProposal?.ballot ?? null, voter.acceptedProposal?.ballot ?? null),
    ).length >= quorumOf(now);
  return isValueWaiting(now) && hasBlockers(now, start) && receivers.length === 0 && !voters.some(isChosenWith);
}

/** The acceptors to kill, so that no quorum is left. */
function victimsOf(now: ClusterView, start: TryStart): readonly NodeView[] {
  const running = runningOf('acceptor', now);
  return hasBlockers(now, start) ? [] : running.slice(0, running.length - quorumOf(now) + 1);
}

const withoutServers: Wanted = { acceptor: 0, proposer: 0, learner: 0 };

export const blockValue: ThingToTry = {
  text: (now, start) =>
    proposalWithout(
      { dead: blockersOf(now, start), victim: victimsOf(now, start)[0]?.label, isWaiting: false },
      'nothing is decided',
    ),
  needs: (now, start) => stepToRun(now, start, withoutServers) ?? killOf(victimsOf(now, start).at(-2)),
  showsBlockade: hasBlockers,
  isDone: (now, start) => hasTyped(now, start) && isValueBlocked(now, start),
};

const restartedServersOf = (now: ClusterView, start: TryStart): readonly NodeView[] => [
  ...restartedOf('acceptor', now, start),
  ...restartedOf('proposer', now, start),
];

export const unblockValue: ThingToTry = {
  text: (now, start) =>
    restartLine(lackingNodes(now, start, { client: 0, learner: 0 }).at(-1), 'the value that waits is decided'),
  needs: (now, start) =>
    stepToRun(now, start, withoutServers) ?? restartOf(lackingNodes(now, start, { learner: 0 }).at(-2)),
  setUp(now, start) {
    const [victim, next] = victimsOf(now, start);
    if (victim === undefined) return isValueWaiting(now) ? null : 'propose (p)';
    return next === undefined ? `${killOf(victim)}, to block the cluster` : killOf(victim);
  },
  showsBlockade: hasBlockers,
  lasts: (now, start) => isSameDecree(now, start) && isValueWaiting(now),
  isDone: (now, start) =>
    isSameDecree(now, start) && now.chosenProposal !== null && restartedServersOf(now, start).length > 0,
};

// Paused experiments. `value` is the one that their lines suggest, and may be empty.

const proposing = (value: string): string => (value === '' ? 'propose (p)' : `propose ${value} (p)`);

export const proposalOf = (value: string, now: ClusterView, start: TryStart): string | false =>
  !isNewValueWaiting(now, start) && proposing(value);

/** A rival's ballot could overtake the one that the user is handling. */
export const hasRivalBallots = (now: ClusterView): boolean =>
  nodesOf('proposer', now).filter(({ ballot }) => ballot !== null).length > 1;

/** An experiment needs a decree of its own, so one that is under way must be decided first. */
function stepToFreeDecree(now: ClusterView, isOwnValueWaiting: boolean): FirstStep {
  if (now.chosenProposal !== null || !mayBeDecided(now)) return null;
  return isOwnValueWaiting && !hasVotes(now) && !hasRivalBallots(now) ? null : stepToAwait('the decision', now);
}

export const stepToNewValue = (now: ClusterView, start: TryStart): FirstStep =>
  stepToFreeDecree(now, isNewValueWaiting(now, start));

/** Leads on until the only acceptor has voted. */
export const stepToVote = (now: ClusterView, start: TryStart): string =>
  stepToUse(now, start) ?? pausedStep(now, !mayBeDecided(now) && proposing(''));

const isAtAccepts = (now: ClusterView): boolean => {
  const { voters, receivers } = acceptsOf(now);
  const isOpen = now.chosenProposal === null && !hasRivalBallots(now);
  return isOpen && (voters.length === 1 || (voters.length === 0 && receivers.length > 0));
};

export const reachAccepts = (value: string, goal: string, wanted: Wanted = {}): ThingToTry => ({
  text: (now, start) => pausedLine(now, proposalOf(value, now, start), goal),
  needs: (now, start) => stepToExperiment(now, start, wanted) ?? stepToNewValue(now, start),
  isDone: (now, start) => now.isPaused && isNewValueWaiting(now, start) && isAtAccepts(now),
});

/** Leads to a pause in which the accepts wait, and at most one acceptor has voted. */
export function stepToAccepts(value: string, wanted: Wanted, now: ClusterView, start: TryStart): FirstStep {
  if (now.isPaused && isAtAccepts(now) && mayBeDecided(now)) return null;
  return (
    stepToExperiment(now, start, wanted) ??
    stepToFreeDecree(now, isValueWaiting(now)) ??
    pausedStep(now, !isValueWaiting(now) && proposing(value))
  );
}

/** What the lines share that deal with the waiting accepts. `stepBefore` leads through those of them that came before. */
export const handleAccepts = (
  value: string,
  wanted: Wanted = {},
  stepBefore: (now: ClusterView) => FirstStep = () => null,
): Pick<ThingToTry, 'needs' | 'setUp' | 'isMissed'> => ({
  needs: stepToUse,
  setUp: (now, start) => stepToAccepts(value, wanted, now, start) ?? stepBefore(now),
  isMissed: (now) => !now.isPaused || acceptsOf(now).voters.length > 1,
});

// One vote, which is no quorum.

/** The receivers whose accepts must be dropped: all but one, which then votes. */
function surplusOf(now: ClusterView): readonly NodeView[] {
  const { voters, receivers } = acceptsOf(now);
  return voters.length > 0 ? receivers : receivers.slice(0, -1);
}

export const stepToOneVote = (now: ClusterView): FirstStep =>
  dropOf(surplusOf(now)[0], now) ?? (hasVotes(now) ? null : 'step (Right)');

export function oneVoteLine(now: ClusterView): string {
  const [surplus] = surplusOf(now);
  if (surplus !== undefined) return acceptLine('drop', 'Backspace', surplus, now);
  return hasVotes(now) ? loneVoteLine(now) : `Step (Right): only ${listed(acceptsOf(now).receivers)} votes.`;
}

// One vote, which the next proposer must adopt.

export const stepToLoneVote = (now: ClusterView): FirstStep => stepToDeliver(now) ?? stepToDrop(now);

const proposerOfVote = (now: ClusterView): NodeView | undefined =>
  nodesOf('proposer', now).find(({ node }) => node === acceptsOf(now).voters[0]?.acceptedProposal?.ballot.node);

/** Without the vote's proposer, another one begins a ballot. Without a second acceptor, its quorum has the vote. */
export function victimsForAdoption(now: ClusterView): readonly NodeView[] {
  const proposer = proposerOfVote(now);
  const others = runningOf('acceptor', now).filter(({ acceptedProposal }) => acceptedProposal === null);
  return [
    ...(proposer !== undefined && isAlive(proposer) ? [proposer] : []),
    ...(others.length >= quorumOf(now) ? others.slice(0, 1) : []),
  ];
}

export function adoptionKillsLine(now: ClusterView): string {
  const victims = victimsForAdoption(now).map(({ roles, label }) => `the ${roles[0]} ${label}`);
  if (victims.length === 0) return `Every quorum now includes ${listed(acceptsOf(now).voters)} and its vote.`;
  return `Select and kill (X) ${victims.join(', and then ')}.`;
}

/** The voter must run, and so must a proposer other than that of its vote. */
export function stepToKeepVote(now: ClusterView, start: TryStart): FirstStep {
  const { voters } = acceptsOf(now);
  if (voters.length !== 1 || now.chosenProposal !== null || hasRivalBallots(now)) return stepToUse(now, start);
  const rivals = nodesOf('proposer', now).filter((node) => node !== proposerOfVote(now));
  return (
    restartOf(voters.find((node) => !isAlive(node)) ?? (rivals.some(isAlive) ? undefined : rivals[0])) ??
    stepToUse(now, start)
  );
}

export const votedValueOf = (start: TryStart): string =>
  nodesOf('acceptor', start).find(({ acceptedProposal }) => acceptedProposal !== null)?.acceptedProposal?.value ?? '';
