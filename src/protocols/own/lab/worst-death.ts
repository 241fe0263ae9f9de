/** What the death of one node does to the work of a file that does not say how many nodes it needs. */
import { nodeId } from '../../../paxos/ballot.js';
import type { TriedDeath } from '../../../sim/seeds/seeds.js';
import { nodeListOf } from '../core/user-protocol.js';
import { OwnProtocolOutcome } from '../check/own-protocol-outcome.js';
import { type Death, type Probe, workStepsOf } from './deaths.js';
import type { ProtocolRun, ProtocolSetup } from './run-protocol.js';

/** A run that stalls is long, so only the first nodes are tried. */
export const triedNodesMax = 9;

/** From the worst to the best. */
const endings = ['unknown', 'unanswered', 'goal-missed', 'survived'] as const;

/** Kills each node at the start. If the others always get over that, kills each halfway through the work. */
export function worstDeathOf(setup: ProtocolSetup, probe: Probe): TriedDeath {
  const atStart = worstAt(setup, 0, probe);
  if (atStart.ending !== 'survived') return atStart;
  const steps = workStepsOf(setup.protocol, probe(setup, []));
  return worstAt(setup, steps[Math.floor(steps.length / 2)]?.atMs ?? 1, probe);
}

function worstAt(setup: ProtocolSetup, atMs: number, probe: Probe): TriedDeath {
  let worst = tryDeath(setup, { node: nodeId(0), atMs }, probe);
  for (const node of nodeListOf(setup.protocol).slice(1, triedNodesMax).map(nodeId)) {
    // Such a run may have taken seconds.
    if (worst.ending === 'unknown') break;
    const tried = tryDeath(setup, { node, atMs }, probe);
    const order = endings.indexOf(tried.ending) - endings.indexOf(worst.ending);
    if (order < 0 || (order === 0 && tried.answeredCount < worst.answeredCount)) worst = tried;
  }
  return worst;
}

function tryDeath(setup: ProtocolSetup, death: Death, probe: Probe): TriedDeath {
  const run = probe(setup, [death]);
  const outcome = new OwnProtocolOutcome();
  for (const record of run.records) outcome.fold(record);
  return { seed: setup.seed, death, ending: endingOf(run, outcome), answeredCount: outcome.answeredCount };
}

function endingOf({ isCutOff }: ProtocolRun, outcome: OwnProtocolOutcome): TriedDeath['ending'] {
  if (isCutOff) return 'unknown';
  if (outcome.hasOpenRequest) return 'unanswered';
  return outcome.isGoalOpen ? 'goal-missed' : 'survived';
}
