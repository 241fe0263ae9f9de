/** A few words for the picture's frame on what holds the cluster up. The header has the whole sentence. */
import { unreachedText } from '../../checker/blocked/obstacle-text.js';
import type { Obstacle } from '../../checker/verdict/obstacle.js';
import { formatRatio } from '../../faults/grammar/fault-grammar.js';
import { nodeLabelIn, type RunFacts } from '../state/facts.js';
import type { Picture } from './model.js';

/** Returns the most telling words first. */
export function hindrances(facts: RunFacts, { lacksLeader = false }: Picture): readonly string[] {
  const { obstacle } = facts.verdict;
  const { lossRatio, faultSettings } = facts.cluster;
  const sides = (faultSettings?.groups ?? []).map((nodes) => nodes.map((node) => nodeLabelIn(facts, node)).join(' '));
  return [
    (obstacle && quorumWords(obstacle)) ?? (lacksLeader ? 'waits for a leader' : null),
    sides.length > 0 ? `partition ${sides.join(' | ')}` : null,
    lossRatio > 0 ? `all links lose ${formatRatio(lossRatio)}` : null,
  ].filter((words) => words !== null);
}

function quorumWords(obstacle: Obstacle): string | null {
  if (obstacle.kind === 'chosen-unlearned') return quorumWords(obstacle.cause);
  if ('able' in obstacle) return `no quorum: has ${obstacle.able} of ${obstacle.total}, needs ${obstacle.needed}`;
  return 'reach' in obstacle ? `no quorum: ${unreachedText(obstacle)}` : null;
}
