/**
 * State-space exploration of the real log code. The correct version is explored completely. For each version with a
 * broken rule, the search finds the shortest violation.
 */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import type { PropertyName } from '../../../../../src/checker/verdict/verdict.js';
import type { Input } from '../../../../../src/paxos/effect.js';
import {
  type LogNode,
  logNodeFunctions,
  type LogNodeFunctions,
} from '../../../../../src/protocols/log/core/replica.js';
import { type LogBugName, bugsOf } from '../../../../../src/paxos/bugs.js';
import { itemOf } from '../../../../../src/sim/explore/intern.js';
import type { LogBounds } from '../../../../../src/protocols/log/lab/explore/bounds.js';
import { findLogCounterexample } from '../../../../../src/protocols/log/lab/explore/counterexample.js';
import {
  createLogWorld,
  logStateSpaceOf,
  type LogWorldOptions,
} from '../../../../../src/protocols/log/lab/explore/world.js';
import { createShard, type SearchResult, searchStates } from '../../../../../src/sim/explore/search.js';
import { isLong } from '../../../../seeds.js';

const five: LogBounds = { replicas: 5, leaders: 2, slots: 1, rounds: 1, catchUps: 1, crashes: 0 };
const three: LogBounds = { ...five, replicas: 3 };

function optionsOf(
  bounds: LogBounds,
  quirks: readonly LogBugName[] = [],
  core: LogNodeFunctions = logNodeFunctions,
): LogWorldOptions {
  return { core, bugs: bugsOf(quirks), bounds, usesSymmetryReduction: true, checkedProperties: null };
}

/**
 * Explores the states. With several shards, tasks and results are cloned, because threads can exchange only plain data.
 */
function explore(options: LogWorldOptions, shards = 1): Promise<SearchResult> {
  const parts = Array.from({ length: shards }, (_, index) =>
    createShard(logStateSpaceOf(createLogWorld(options)), index, shards),
  );
  const asks = parts.map((shard) => (task: Parameters<typeof shard.runTask>[0]) => {
    return shards === 1 ? shard.runTask(task) : structuredClone(shard.runTask(structuredClone(task)));
  });
  return searchStates({ shards: asks, statesMax: null, onProgress: () => {}, isStopped: () => false });
}

describe('the shipped log violates no property in any state', () => {
  test.each<readonly [string, LogBounds]>([
    ['five replicas, two leaders, one catch-up', five],
    ...(isLong
      ? ([
          ['three replicas, two rounds', { ...three, rounds: 2 }],
          ['three replicas and two slots', { ...three, slots: 2 }],
          ['five replicas, a crash and two catch-ups', { ...five, catchUps: 2, crashes: 1 }],
          ['five replicas, three leaders', { ...five, leaders: 3 }],
          // 3.8 million states, which take about three minutes on one core.
          ['five replicas and two slots', { ...five, slots: 2 }],
        ] as const)
      : []),
  ])('%s', async (_name, bounds) => {
    const result = await explore(optionsOf(bounds));
    expect(result.end).toEqual({ state: 'complete' });
    // A lower bound, which shows that the exploration is not trivially small.
    expect(result.states).toBeGreaterThan(5_000);
  });
});

describe('the exploration finds the shortest counterexample for a broken version', () => {
  test.each<[LogBugName, LogBounds, PropertyName]>([
    ['claims-above-its-ballot', five, 'agreement'],
    ['decides-across-ballots', five, 'agreement'],
    ['omits-slots-from-promise', three, 'learned-means-chosen'],
    ['proposes-over-reports', three, 'learned-means-chosen'],
    ['counts-refusals', { ...three, rounds: 2 }, 'learned-means-chosen'],
    ['adopts-lowest-pvalue', { ...three, rounds: 2 }, 'learned-means-chosen'],
  ])('%s', async (quirk, bounds, property) => {
    const options = optionsOf(bounds, [quirk]);
    const result = await explore(options);
    const found = findLogCounterexample(result, options, [quirk]);
    expect(found?.findings.map((finding) => finding.property)).toContain(property);
    expect(found?.depth).toBe(result.depth + 1);
    expect(found?.text).not.toMatch(/\b(?:canvass|invoke|suspicion)\b/); // Names of version 0.1.0.
    expect(found?.verdict.join('\n')).toContain('is violated');
  });
});

const stepping = (change: (node: LogNode, input: Input) => Input): LogNodeFunctions => ({
  ...logNodeFunctions,
  step: (node, input) => logNodeFunctions.step(node, change(node, input)),
});

/** Returns a version that loses the records of these types at a restart. */
const forgetting = (...types: readonly string[]): LogNodeFunctions =>
  stepping((_, input) =>
    input.type === 'boot'
      ? { ...input, recovered: input.recovered.filter(({ type }) => !types.includes(type)) }
      : input,
  );

const ignoresItsPromise = stepping(({ replica }, input) => {
  if (input.type === 'message' && input.message.type === 'slot-accept') replica.acceptor.promised = null;
  return input;
});

const crashing: LogBounds = { ...three, crashes: 1 };

describe('the exploration catches a broken log that violates', () => {
  test.each<[PropertyName, LogNodeFunctions, LogBounds]>([
    ['promise-monotone', forgetting('log-promised', 'log-accepted'), crashing],
    ['one-value-per-ballot', forgetting('log-round', 'log-promised', 'log-accepted'), { ...crashing, slots: 2 }],
    ['accept-respects-promise', ignoresItsPromise, three],
  ])('%s', async (property, core, bounds) => {
    const options = { ...optionsOf(bounds, [], core), checkedProperties: [property] };
    const result = await explore(options);
    const found = findLogCounterexample(result, options, []);
    expect(found?.findings.map((finding) => finding.property)).toContain(property);
    expect(found?.verdict.join('\n')).toContain('is violated');
  });
});

test('symmetry reduction treats all permutations of the replicas that never lead as one state', () => {
  const bounds = { ...five, replicas: 4, leaders: 1 };
  const count = (usesSymmetryReduction: boolean): { readonly plain: number; readonly sorted: ReadonlySet<string> } => {
    const world = createLogWorld({ ...optionsOf(bounds), usesSymmetryReduction });
    const space = logStateSpaceOf(world);
    const seen = new Set<string>();
    const sorted = new Set<string>();
    const frontier: Int32Array[] = [];
    const reach = (state: Int32Array): void => {
      space.canonicalize(state);
      if (seen.has(state.join())) return;
      seen.add(state.join());
      frontier.push(state.slice());
      const texts = Array.from(state.subarray(0, -1), (number) => {
        const { key, sentEnvelopes } = itemOf(world.replicas.stateTable, number);
        return `${key.slice(key.indexOf('|'))} ${sentEnvelopes
          .map((letter) => JSON.stringify(world.logEnvelopes.items[letter]))
          .sort()
          .join()}`;
      });
      sorted.add([texts[0], ...texts.slice(1).sort(), state.at(-1)].join('\n'));
    };
    reach(space.initialState());
    for (let state = frontier.pop(); state !== undefined; state = frontier.pop()) space.expand(state, 0, reach);
    return { plain: seen.size, sorted };
  };
  const [symmetric, plain] = [count(true), count(false)];
  expect(symmetric.sorted).toEqual(plain.sorted);
  expect(symmetric.plain).toBe(symmetric.sorted.size);
  expect(plain.plain).toBeGreaterThan(2 * symmetric.plain);
});

test('two shards give the same counts as one', async () => {
  const alone = await explore(optionsOf(three));
  const { states, depth, transitions } = await explore(optionsOf(three), 2);
  expect({ states, depth, transitions }).toEqual({
    states: alone.states,
    depth: alone.depth,
    transitions: alone.transitions,
  });
});
