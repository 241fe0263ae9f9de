/**
 * Two separate broadcasts on the same multicast groups. Their nodes have the same ids and config file, but the
 * acceptors have different disks.
 */
// @module-tag slow
import { expect, test } from 'vitest';
import { testSeeds } from '../../../seeds.js';
import { learner, runFor, runToLearned, startCluster } from './broadcast-cluster.js';
import { strays, straysOf } from './strays.js';

test.each(testSeeds(6))('datagrams of an earlier run change nothing (seed %d)', (seed) => {
  const cluster = startCluster({ seed, count: 60, afterMs: 300, log: { window: 4 } });
  strays(cluster, straysOf(seed), seed);
  runToLearned(cluster, [learner(1), learner(2)]);
  runFor(cluster, 1_600);
  expect(cluster.opinion.linesAt(learner(1)).length).toBe(120);
  expect(cluster.opinion.linesAt(learner(2)).length).toBe(120);
});
