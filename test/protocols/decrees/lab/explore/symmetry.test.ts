/**
 * Two optimizations must not change the result of an exploration: counting symmetric states once, and sharing the work
 * among processor cores.
 */
import { describe, expect, test } from 'vitest';
import {
  singleDecreeFunctions,
  type SingleDecreeFunctions,
} from '../../../../../src/protocols/decrees/core/machine.js';
import type { SingleDecreeBounds } from '../../../../../src/protocols/decrees/lab/explore/bounds.js';
import { findSingleDecreeCounterexample } from '../../../../../src/protocols/decrees/lab/explore/counterexample.js';
import { type SendShardTask, createShard, searchStates } from '../../../../../src/sim/explore/search.js';
import {
  type SingleDecreeWorld,
  type SingleDecreeWorldOptions,
  createSingleDecreeWorld,
  singleDecreeStateSpaceOf,
} from '../../../../../src/protocols/decrees/lab/explore/world.js';
import { brokenCores, small } from './broken-cores.js';
import { exploreHere } from '../../../../sim/explore/explore-here.js';

const toTheEnd = { statesMax: null, onProgress: () => {}, isStopped: () => false };

/** Counts all states. `plain` is the count without symmetry reduction, where the order of acceptors matters. */
function allStates(world: SingleDecreeWorld): { readonly states: number; readonly plain: number } {
  const seen = new Set<string>();
  let frontier: Int32Array[] = [];
  let plain = 0;
  const reach = (state: Int32Array): void => {
    if (world.usesSymmetryReduction) world.symmetryReduction.canonicalize(state);
    const key = state.join();
    if (seen.has(key)) return;
    seen.add(key);
    plain += world.usesSymmetryReduction ? world.symmetryReduction.equivalentStateCount(state) : 1;
    frontier.push(state.slice());
  };
  reach(world.initialState());
  while (frontier.length > 0) {
    const present = frontier;
    frontier = [];
    for (const state of present) world.expand(state, 0, reach);
  }
  return { states: seen.size, plain };
}

describe('symmetry reduction of acceptors', () => {
  test.each<[string, SingleDecreeBounds]>([
    ['one proposer and a learner', { ...small, proposers: 1, learners: 1 }],
    ['one proposer, a crash and a duplicate', { ...small, proposers: 1, crashes: 1, duplicates: 1 }],
    ['losses as steps', { ...small, proposers: 1, loss: true }],
    ['four acceptors', { ...small, proposers: 1, acceptors: 4, duplicates: 'any' }],
    ['a duel on two acceptors', { ...small, acceptors: 2 }],
    ['timers', { ...small, proposers: 1, acceptors: 2, timers: 1 }],
  ])('%s: the permutations add up to the number of states without the reduction', { tags: 'slow' }, (_name, bounds) => {
    const symmetric = allStates(
      createSingleDecreeWorld({
        core: singleDecreeFunctions,
        bounds,
        usesSymmetryReduction: true,
        checkedProperties: [],
      }),
    );
    const plain = allStates(
      createSingleDecreeWorld({
        core: singleDecreeFunctions,
        bounds,
        usesSymmetryReduction: false,
        checkedProperties: [],
      }),
    );
    expect(symmetric.plain).toBe(plain.states);
    expect(symmetric.states).toBeLessThan(plain.states);
  });

  test.each(brokenCores.filter(({ property }) => ['safe-at', 'chosen-means-quorum'].includes(property)))(
    '$name is found at the same depth',
    { tags: 'slow' },
    async ({ core: wrong, bounds, property }) => {
      const options = { core: wrong, bounds: { ...bounds, acceptors: 3 }, checkedProperties: [property] };
      const symmetric = await exploreHere({ ...options, usesSymmetryReduction: true }, 1, toTheEnd);
      const plain = await exploreHere({ ...options, usesSymmetryReduction: false }, 1, toTheEnd);
      expect(symmetric.end.state).toBe('violated');
      expect(plain).toMatchObject({ depth: symmetric.depth, end: { state: 'violated' } });
      const found = findSingleDecreeCounterexample(plain, { ...options, usesSymmetryReduction: false }, []);
      expect(found?.verdict.join()).toContain('is violated');
    },
  );
});

describe('an exploration with several shards', () => {
  test('gives the same counts with three shards as with one', { tags: 'slow' }, async () => {
    const options: SingleDecreeWorldOptions = {
      core: singleDecreeFunctions,
      bounds: { ...small, acceptors: 2, learners: 1 },
      usesSymmetryReduction: true,
      checkedProperties: null,
    };
    const alone = await exploreHere(options, 1, toTheEnd);
    const { end, states, depth, transitions } = await exploreHere(options, 3, toTheEnd);
    expect({ end, states, depth, transitions }).toEqual({
      end: { state: 'complete' },
      states: alone.states,
      depth: alone.depth,
      transitions: alone.transitions,
    });
  });

  test('exchanges only plain data between shards, as threads require', async () => {
    const withFunction: SingleDecreeFunctions = {
      ...singleDecreeFunctions,
      create(options) {
        const node = singleDecreeFunctions.create(options);
        Object.assign(node.acceptor ?? {}, { compare: () => 0 });
        return node;
      },
    };
    const bounds = { ...small, proposers: 1, learners: 1 };
    const options: SingleDecreeWorldOptions = {
      core: withFunction,
      bounds,
      usesSymmetryReduction: true,
      checkedProperties: null,
    };
    const parts = [0, 1].map((index) =>
      createShard(singleDecreeStateSpaceOf(createSingleDecreeWorld(options)), index, 2),
    );
    const shards = parts.map(
      (shard): SendShardTask =>
        (task) =>
          structuredClone(shard.runTask(structuredClone(task))),
    );
    const shared = await searchStates({ ...toTheEnd, shards });
    expect(shared).toMatchObject({ end: { state: 'complete' }, states: 913, depth: 18 });
  });

  test('finds the same violation with four shards as with one', { tags: 'slow' }, async () => {
    const [broken] = brokenCores.filter(({ property }) => property === 'agreement');
    if (broken === undefined) throw new Error('no such core');
    const options: SingleDecreeWorldOptions = {
      ...broken,
      usesSymmetryReduction: true,
      checkedProperties: ['agreement'],
    };
    const results = [await exploreHere(options, 1, toTheEnd), await exploreHere(options, 4, toTheEnd)];
    const found = results.map((result) => findSingleDecreeCounterexample(result, options, []));
    expect(found[1]?.findings).toEqual(found[0]?.findings);
    expect(found[1]?.depth).toBe(found[0]?.depth);
    const ends = results.map(({ end }) => (end.state === 'violated' ? end.violatingStep.to : null));
    expect(ends[1]).toEqual(ends[0]);
  });
});

describe('an exploration ends early', () => {
  test('at its limit of states or when it is stopped, and then does not report that it is complete', {
    tags: 'slow',
  }, async () => {
    const options: SingleDecreeWorldOptions = {
      core: singleDecreeFunctions,
      bounds: small,
      usesSymmetryReduction: true,
      checkedProperties: null,
    };
    const full = await exploreHere(options, 2, { ...toTheEnd, statesMax: 5000 });
    expect(full.end.state).toBe('full');
    expect(full.states).toBeGreaterThanOrEqual(5000);
    const stopped = await exploreHere(options, 2, { ...toTheEnd, isStopped: () => true });
    expect(stopped.end.state).toBe('stopped');
    const whole = await exploreHere({ ...options, bounds: { ...small, proposers: 1 } }, 1, {
      ...toTheEnd,
      statesMax: 10_000,
    });
    expect(whole.end.state).toBe('complete');
  });
});
