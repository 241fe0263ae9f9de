/**
 * Measures how many states of the shipped protocol code the explorer visits per second on one core. The baseline is a
 * bare breadth-first search without a protocol, over vectors of the same length in the same hash table. The two
 * alternate in one run. Then the memory use of a larger search is measured, and a user's file is explored beside
 * Spin.
 */
import { singleDecreeFunctions } from '../src/protocols/decrees/core/machine.js';
import { type SingleDecreeBounds, stateLayoutOf } from '../src/protocols/decrees/lab/explore/bounds.js';
import { createVectorList, finishHash, mixHashLaneA, mixHashLaneB, pushVector } from '../src/sim/explore/intern.js';
import { createVisitedStates } from '../src/sim/explore/search.js';
import { exploreHere } from '../test/sim/explore/explore-here.js';
import { compareWithSpin } from './explorer-spin.js';
import { median, print } from './figures.js';

const runs = 7;
const aim = 20_000;
const duel: SingleDecreeBounds = {
  proposers: 2,
  acceptors: 3,
  learners: 0,
  rounds: 1,
  duplicates: 0,
  crashes: 0,
  timers: 0,
  loss: false,
};
const { numbersPerState } = stateLayoutOf(duel);
/** The number of values that each element of a baseline vector can have. Each step increments one element. */
const bareValues = 5;

/** Returns the CPU time so far in milliseconds. Unlike wall time, it depends little on other load on the machine. */
function workedMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

async function explore(bounds: SingleDecreeBounds) {
  const started = workedMs();
  const options = { core: singleDecreeFunctions, bounds, usesSymmetryReduction: true, checkedProperties: null };
  const result = await exploreHere(options, 1, { statesMax: null, onProgress: () => {}, isStopped: () => false });
  const perSecond = (result.states * 1000) / (workedMs() - started);
  return { ...result, perSecond };
}

/** The baseline: visits all vectors of numbers below `bareValues`. */
function searchBare(): { readonly states: number; readonly perSecond: number } {
  const started = workedMs();
  const visited = createVisitedStates();
  const next = new Int32Array(numbersPerState);
  let [present, coming] = [createVectorList(), createVectorList()];
  const reach = (): void => {
    let [a, b] = [1, 1];
    for (let part = 0; part < numbersPerState; part++) {
      a = mixHashLaneA(a, next[part] ?? 0);
      b = mixHashLaneB(b, next[part] ?? 0);
    }
    if (visited.add(finishHash(a), finishHash(b) || 1, 0, 0)) pushVector(coming, next, 0, numbersPerState);
  };
  reach();
  while (coming.length > 0) {
    [present, coming] = [coming, present];
    coming.length = 0;
    for (let at = 0; at < present.length; at += numbersPerState) {
      for (let raised = 0; raised < numbersPerState; raised++) {
        for (let part = 0; part < numbersPerState; part++) next[part] = present.numbers[at + part] ?? 0;
        const value = (next[raised] ?? 0) + 1;
        next[raised] = value;
        if (value < bareValues) reach();
      }
    }
  }
  return { states: visited.size, perSecond: (visited.size * 1000) / (workedMs() - started) };
}

const ours: number[] = [];
const bare: number[] = [];
let [states, bareStates] = [0, 0];
for (let run = 0; run < runs; run++) {
  const explored = await explore(duel);
  ours.push(explored.perSecond);
  states = explored.states;
  const searched = searchBare();
  bare.push(searched.perSecond);
  bareStates = searched.states;
}
const [oursMedian, bareMedian] = [median(ours), median(bare)];
print(
  `the protocol code: ${oursMedian.toFixed(0)} states a second on one core (aim ${aim}); a bare search ` +
    `${bareMedian.toFixed(0)}; ratio ${(bareMedian / oursMedian).toFixed(1)}; medians ` +
    `of ${runs}, ${states} and ${bareStates} states`,
);
const large = await explore({ ...duel, crashes: 1 });
const perMillion = large.bytes / large.states;
print(
  `with a crash: ${large.states} states, depth ${large.depth}, ${large.perSecond.toFixed(0)} a second; ` +
    `${perMillion.toFixed(0)} MB of tables and frontier for a million states`,
);
compareWithSpin(process.argv[2] ?? '.');
