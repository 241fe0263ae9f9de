/**
 * Contests that follow a script, for the classic mistakes in Paxos. The rivals of the two sides each play the two
 * phases of a ballot. Their majorities overlap only in the middle, unless a script says otherwise.
 */
import type { Group, Groups, RoundSteps } from './round-steps.js';

/** `low` is the side whose rival presumably has the lower ballot. */
type Contest = { readonly steps: RoundSteps; readonly low: Group; readonly high: Group; readonly middle: Group };

/** Most programs break a tie between ballots by the node's name, and let the later name win. */
const laterNameWinsPercent = 85;

const scripts = [
  restartAfterPromise,
  restartAfterVote,
  overtakeLowBallot,
  voteWithoutPromise,
  retryBeforeReplies,
  resendToMinority,
];

export async function playScriptedRounds(steps: RoundSteps, groups: Groups, names: readonly string[]): Promise<void> {
  const [one, other, middle] = groups;
  const isOneEarlier = names.indexOf(one[0]) < names.indexOf(other[0]);
  const [low, high] = isOneEarlier === steps.chance(laterNameWinsPercent) ? [one, other] : [other, one];
  const [script] = steps.shuffled(scripts);
  await script?.({ steps, low, high, middle });
}

/** The middle must remember its promise, and refuse the low ballot. */
async function restartAfterPromise(contest: Contest): Promise<void> {
  const { low, high } = contest;
  await playSides(contest, [high]);
  await restartMiddle(contest);
  await playSides(contest, [low, low, high]);
}

/** The middle must remember its vote, and report it to the second rival. */
async function restartAfterVote(contest: Contest): Promise<void> {
  const { low, high } = contest;
  await playSides(contest, [low, low]);
  await restartMiddle(contest);
  await playSides(contest, [high, high]);
}

/** Only its own side votes for the low ballot. A later ballot must prefer the votes for the high one. */
async function overtakeLowBallot(contest: Contest): Promise<void> {
  const { steps, low, high } = contest;
  // The order of the requests decides which rival has the higher value.
  for (const [rival] of steps.shuffled([low, high])) await steps.ask(rival);
  await playSides(contest, [low, high, ...steps.shuffled([low, high])]);
}

/** The low side votes for the high ballot, which it has never promised. It must then refuse its own ballot. */
async function voteWithoutPromise(contest: Contest): Promise<void> {
  const { steps, low, high, middle } = contest;
  await playSides(contest, [low, high]);
  await steps.playRound(high[0], steps.majorityOf([high, low, middle]));
  await playSides(contest, [low]);
}

/** The low rival misses a whole ballot, and tries again. It must ignore the replies to its first try. */
async function retryBeforeReplies(contest: Contest): Promise<void> {
  const { steps, low, high } = contest;
  await playSides(contest, [low, high, high]);
  await steps.deliverReplies(high[0]);
  await steps.makeSend(low[0]);
  await playSides(contest, [low, low]);
}

/** Only its own side gets the low rival's `accept`, and gets it again after a timeout. Its votes must count once. */
async function resendToMinority(contest: Contest): Promise<void> {
  const { steps, low, high } = contest;
  await playSides(contest, [low]);
  await steps.playRound(low[0], low);
  await steps.playRound(low[0], low);
  await steps.deliverReplies(low[0]);
  await playSides(contest, [high, high]);
}

/** Plays one round for each entry, which reaches that side and the middle. */
async function playSides({ steps, middle }: Contest, sides: readonly Group[]): Promise<void> {
  for (const side of sides) await steps.playRound(side[0], steps.majorityOf([side, middle]));
}

async function restartMiddle({ steps, middle }: Contest): Promise<void> {
  for (const node of middle) await steps.restart(node);
}
