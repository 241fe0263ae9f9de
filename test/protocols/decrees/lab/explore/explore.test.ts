/**
 * Small but complete explorations of the shipped protocol code. For broken versions they find the shortest violation.
 */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import type { PropertyName } from '../../../../../src/checker/verdict/verdict.js';
import {
  type SingleDecreeFunctions,
  singleDecreeFunctions,
} from '../../../../../src/protocols/decrees/core/machine.js';
import type { SingleDecreeBounds } from '../../../../../src/protocols/decrees/lab/explore/bounds.js';
import { findSingleDecreeCounterexample } from '../../../../../src/protocols/decrees/lab/explore/counterexample.js';
import type { SingleDecreeWorldOptions } from '../../../../../src/protocols/decrees/lab/explore/world.js';
import { isLong } from '../../../../seeds.js';
import { brokenCores, small } from './broken-cores.js';
import { exploreHere } from '../../../../sim/explore/explore-here.js';

const toTheEnd = { statesMax: null, onProgress: () => {}, isStopped: () => false };
const shipped = (bounds: SingleDecreeBounds): SingleDecreeWorldOptions => ({
  core: singleDecreeFunctions,
  bounds,
  usesSymmetryReduction: true,
  checkedProperties: null,
});

describe('the exploration catches broken versions', () => {
  test.each(brokenCores)('$name: $property', async ({ core: wrong, bounds, property }) => {
    const options: SingleDecreeWorldOptions = {
      core: wrong,
      bounds,
      usesSymmetryReduction: true,
      checkedProperties: [property],
    };
    const result = await exploreHere(options, 1, toTheEnd);
    const found = findSingleDecreeCounterexample(result, options, []);
    expect(found?.findings.map((finding) => finding.property)).toContain(property);
    expect(found?.depth).toBe(result.depth + 1);
    expect(found?.verdict.join('\n')).toContain('is violated');
    expect(
      (await exploreHere({ ...options, core: singleDecreeFunctions }, 1, { ...toTheEnd, statesMax: 1000 })).end.state,
    ).not.toBe('violated');
  });
});

test('an exploration counts votes that were sent and never stored', async () => {
  const core: SingleDecreeFunctions = {
    ...singleDecreeFunctions,
    create: (options) => singleDecreeFunctions.create({ ...options, bugs: new Set(['forgets-accepted']) }),
  };
  const explore = async (property: PropertyName, bounds: SingleDecreeBounds) => {
    const options = { ...shipped(bounds), core, checkedProperties: [property] };
    return findSingleDecreeCounterexample(await exploreHere(options, 1, toTheEnd), options, ['forgets-accepted']);
  };
  const oneAcceptor = { ...small, acceptors: 1 };
  expect(await explore('chosen-means-quorum', oneAcceptor)).toBeNull();
  expect(await explore('safe-at', oneAcceptor)).toBeNull();
  const found = await explore('agreement', { ...oneAcceptor, crashes: 1 });
  expect(found?.findings).toMatchObject([{ text: expect.stringContaining('two different values are chosen') }]);
});

const twoRounds: SingleDecreeBounds = { ...small, proposers: 1, rounds: 2, crashes: 2, duplicates: 1 };

const atLength: readonly [string, SingleDecreeBounds, states: number, depth: number][] = [
  ['two crashes and a duplicate in two rounds', twoRounds, 317_468, 28],
  ['a duel and a crash', { ...small, crashes: 1 }, 699_065, 27],
];

describe('the shipped protocol is explored completely within these bounds, without a violation', () => {
  test.each<[string, SingleDecreeBounds, states: number, depth: number]>([
    ['one proposer', { ...small, proposers: 1, learners: 1 }, 913, 18],
    ['a duel', small, 103_231, 26],
    [
      'a duel on two acceptors, a crash and a duplicate',
      { ...small, acceptors: 2, crashes: 1, duplicates: 1 },
      33_398,
      21,
    ],
    ...(isLong ? atLength : []),
  ])('%s', async (_name, bounds, states, depth) => {
    const result = await exploreHere(shipped(bounds), 1, toTheEnd);
    expect(result).toMatchObject({ end: { state: 'complete' }, states, depth });
  });
});
