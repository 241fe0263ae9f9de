/** Runs one seeded random walk. At the end the cluster heals, and every node must become quiescent. */
import { hashNumbers, seededRandom } from '../../faults/random.js';
import { labOf } from '../../protocols/labs.js';
import type { WalkOutcome, WalkRunOptions } from './walk.js';

export function runRandomWalk(options: WalkRunOptions): WalkOutcome {
  const { walk, name } = labOf(options.preset.configuration);
  if (walk === undefined) throw new RangeError(`there are no random walks for ${name.withArticle}`);
  return walk.run(options, seededRandom(hashNumbers(options.seed, 0x5720)));
}
