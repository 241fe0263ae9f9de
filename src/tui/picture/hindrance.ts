/** A few words for the picture's frame on what holds the cluster up. They add to the header, and repeat nothing. */
import type { Obstacle } from '../../checker/verdict/obstacle.js';
import { nodeLabelIn, type RunFacts } from '../state/facts.js';
import { trustedObstacle } from './headline.js';

/** Returns the most telling words first. */
export function hindrances(facts: RunFacts): readonly string[] {
  const obstacle = trustedObstacle(facts);
  const { faultSettings } = facts.cluster;
  const sides = (faultSettings?.groups ?? []).map((nodes) => nodes.map((node) => nodeLabelIn(facts, node)).join(' '));
  return [obstacle && quorumWords(obstacle), sides.length > 0 ? `partition ${sides.join(' | ')}` : null].filter(
    (words) => words !== null,
  );
}

function quorumWords(obstacle: Obstacle): string | null {
  if (obstacle.kind === 'chosen-unlearned') return quorumWords(obstacle.cause);
  return 'able' in obstacle ? `${obstacle.able} of ${obstacle.total} can vote, ${obstacle.needed} needed` : null;
}
