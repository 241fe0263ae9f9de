/** A node that is stopped during a sync may keep a write that it has never reported. */
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../src/faults/random.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { testSeeds } from '../seeds.js';
import { load, recordsOf } from '../tui/picture/runs.js';
import { verdictOf } from './verdict-of.js';

describe.each(['steps', 'decisions'])('at level %s', (level) => {
  test.each(testSeeds(4))('a log whose replicas are often stopped is never accused, with seed %i', async (seed) => {
    const random = seededRandom(seed);
    const stops = Array.from({ length: 30 }, (_, round) => {
      const [node, atMs] = [nodeId(random.between(0, 2)), 8_000 + 6_000 * round + random.between(0, 1_000)];
      return [
        [atMs, { type: 'stop', node }],
        [atMs + 500, { type: 'start', node }],
      ] as const;
    });
    const records = await recordsOf('replicas', {
      seed,
      untilMs: 200_000,
      overrides: ['log.snapshot-every=2', `trace=${level}`],
      requests: [[4_000, load], ...stops.flat()],
    });
    expect(verdictOf(records)).toMatchObject({ violations: [], unknown: [] });
  });
});
