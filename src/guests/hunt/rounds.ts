/**
 * A schedule in rounds, which makes the proposers of a consensus program meet. Random delays rarely do: the first node
 * that decides tells the others, and the contest is over.
 *
 * The nodes form three groups, each with one rival. In a rival's round, a wave of its requests reaches some groups. All
 * other messages stay in flight, also those that announce a decision, so each rival must find the decision by itself.
 * The contest follows a script (scripted-rounds.ts) or is random (random-rounds.ts). Both use round-steps.ts.
 */
import { RandomRounds } from './random-rounds.js';
import { type Group, type Groups, RoundSteps, type RoundsOptions } from './round-steps.js';
import { playScriptedRounds } from './scripted-rounds.js';

export const roundsNodesMin = 3;
/** A script finds its bug within a few tries. Random rounds need many more, and so get the larger share. */
const scriptedPercent = 45;
/** After the contest, a rival gets this many rounds to decide: enough for a refused ballot and a whole one. */
const lastRoundsMax = 5;
/** It may be restarted first, and must then go by what it has saved during the contest. */
const lastRestartPercent = 25;

export async function playRounds(options: RoundsOptions): Promise<void> {
  const steps = new RoundSteps(options);
  const names = options.cluster.nodes.map(({ name }) => name);
  const groups = formGroups(steps.shuffled(names));
  if (steps.chance(scriptedPercent)) await playScriptedRounds(steps, groups, names);
  else await new RandomRounds(steps, groups).play();
  await letAllDecide(steps, groups);
}

function formGroups(names: readonly string[]): Groups {
  const left = [...names];
  const take = (size: number): Group => [left.pop() ?? '', ...left.splice(0, size - 1)];
  const sideSize = Math.floor((names.length - 1) / 2);
  return [take(sideSize), take(sideSize), take(left.length)];
}

/** Only an answer can show a violation, so each rival gets the time to decide. */
async function letAllDecide(steps: RoundSteps, groups: Groups): Promise<void> {
  for (const [rival] of groups) await steps.deliverReplies(rival);
  for (const group of steps.shuffled(groups)) {
    const [rival] = group;
    if (steps.hasDecided(rival)) continue;
    if (steps.chance(lastRestartPercent)) await steps.restart(rival);
    // A node that knows the decision may simply pass it on, so it comes last.
    const others = steps
      .shuffled(groups.filter((each) => each !== group))
      .toSorted(([one], [other]) => Number(steps.hasDecided(one)) - Number(steps.hasDecided(other)));
    for (let round = 0; round < lastRoundsMax; round++)
      await steps.playRound(rival, steps.majorityOf([group, ...others]));
  }
}
