/**
 * Checks the reference model of single-decree Paxos. The model must reach the same number of states as the published
 * specification. Each step of the protocol code must match one model step, or none. Protocol states are explored
 * together with all messages ever sent, since the model never forgets a message.
 */
import { expect, test } from 'vitest';
import { compareBallots, type Proposal } from '../../../../../src/paxos/ballot.js';
import type { NodeId } from '../../../../../src/paxos/ballot.js';
import {
  singleDecreeFunctions,
  type SingleDecreeFunctions,
} from '../../../../../src/protocols/decrees/core/machine.js';
import { type SingleDecreeBounds, valueOfProposer } from '../../../../../src/protocols/decrees/lab/explore/bounds.js';
import { itemOf } from '../../../../../src/sim/explore/intern.js';
import {
  nodeStateIdOf,
  type TrailStep,
  trailStepOf,
} from '../../../../../src/protocols/decrees/lab/explore/counterexample.js';
import {
  type SingleDecreeWorld,
  createSingleDecreeWorld,
} from '../../../../../src/protocols/decrees/lab/explore/world.js';
import { isLong } from '../../../../seeds.js';
import { initialModel, keyOf, type Model, nextModels, reachable, type Sizes, withMessages } from './abstract-paxos.js';
import { brokenCores, small } from './broken-cores.js';

const published: Sizes = { acceptors: 3, values: 2, ballots: 2 };

test('the oracle reaches the 3,921 states of the specification, at depth 17', { tags: 'slow' }, () => {
  const { keys, depth } = reachable(published);
  expect({ states: keys.size, depth }).toEqual({ states: 3921, depth: 17 });
});

/** Rounds first, then nodes: 1.0, 1.1, 2.0, ... become 0, 1, 2, ... */
const numberOfBallot = (bounds: SingleDecreeBounds, { round, node }: Proposal['ballot']): number =>
  (round - 1) * bounds.proposers + node;

const valueNumber = (bounds: SingleDecreeBounds, value: string): number =>
  Array.from({ length: bounds.proposers }, (_, place) => valueOfProposer(place)).indexOf(value);

/**
 * Translates the messages that the step sent into messages of the model. A repeated promise for the acceptor's current
 * ballot is omitted.
 */
function saidBy(
  { bounds, configuration }: SingleDecreeWorld,
  { node, outcome }: TrailStep,
  model: Model,
): readonly string[] {
  const place = configuration.acceptors.indexOf(node);
  const vote = ({ ballot, value }: Proposal): string =>
    `${numberOfBallot(bounds, ballot)} ${valueNumber(bounds, value)}`;
  return (outcome?.sentMessages ?? []).flatMap(({ message }) => {
    if (message.type === 'prepare') return [`1a ${numberOfBallot(bounds, message.ballot)}`];
    if (message.type === 'accept') return [`2a ${vote(message.proposal)}`];
    if (message.type === 'accepted') return [`2b ${place} ${vote(message.proposal)}`];
    if (message.type !== 'promise') return [];
    const ballot = numberOfBallot(bounds, message.ballot);
    if (model.acceptors[place]?.maxBal === ballot) return [];
    return [`1b ${place} ${ballot} ${message.accepted === null ? '-1 -1' : vote(message.accepted)}`];
  });
}

function modelOf(world: SingleDecreeWorld, state: Int32Array, msgs: readonly string[]): Model {
  const { bounds, configuration, nodes } = world;
  const acceptors = configuration.acceptors.map((acceptor: NodeId) => {
    const memory = itemOf(nodes.stateTable, nodeStateIdOf(world, state, acceptor))
      .node.acceptor?.memoryByDecree.values()
      .next().value;
    const { promised, accepted } = memory ?? { promised: null, accepted: null };
    return {
      maxBal: promised === null ? -1 : numberOfBallot(bounds, promised),
      maxVBal: accepted === null ? -1 : numberOfBallot(bounds, accepted.ballot),
      maxVal: accepted === null ? -1 : valueNumber(bounds, accepted.value),
    };
  });
  return { acceptors, msgs };
}

type Strays = { readonly pairs: number; readonly models: ReadonlySet<string>; readonly stray: string | null };

/**
 * Explores every state with every history of messages that leads to it. If the model does not allow a step, the
 * result's `stray` field describes that step.
 */
function follow(
  options: { readonly core: SingleDecreeFunctions; readonly bounds: SingleDecreeBounds },
  pairsMax: number | null,
): Strays {
  const world = createSingleDecreeWorld({ ...options, usesSymmetryReduction: false, checkedProperties: [] });
  const { proposers, rounds, acceptors } = options.bounds;
  const sizes: Sizes = { acceptors, values: proposers, ballots: proposers * rounds };
  const first = world.initialState();
  const allowed = new Map<string, ReadonlySet<string>>();
  const happenings = new Map<string, TrailStep>();
  const seen = new Set([`${first.join()}|`]);
  let frontier: { readonly state: Int32Array; readonly model: Model }[] = [
    { state: first, model: initialModel(sizes) },
  ];
  let stray: string | null = null;
  while (frontier.length > 0 && stray === null && (pairsMax === null || seen.size < pairsMax)) {
    const coming: typeof frontier = [];
    for (const { state, model } of frontier) {
      const own = keyOf(model);
      const steps = allowed.get(own) ?? new Set([own, ...nextModels(model, sizes).map(keyOf)]);
      allowed.set(own, steps);
      world.expand(state, 0, (next, kind, who, what, place) => {
        const step = `${who} ${nodeStateIdOf(world, state, who)} ${kind} ${what} ${place}`;
        const happening = happenings.get(step) ?? trailStepOf(world, state, kind, who, what, place);
        happenings.set(step, happening);
        const after = modelOf(world, next, withMessages(model.msgs, saidBy(world, happening, model)));
        const key = keyOf(after);
        if (!steps.has(key)) stray ??= `${own} -> ${key}`;
        const pair = `${next.join()}|${after.msgs.join()}`;
        if (seen.has(pair)) return;
        seen.add(pair);
        coming.push({ state: next.slice(), model: after });
      });
    }
    frontier = coming;
  }
  return { pairs: seen.size, models: new Set(allowed.keys()), stray };
}

/** Two proposers and three acceptors have millions of histories, so the test checks only the first ones. */
const pairsMax = isLong ? 300_000 : 5_000;

test.each<[string, SingleDecreeBounds, pairs: number | null]>([
  ['one proposer, a crash and a duplicate', { ...small, proposers: 1, duplicates: 1, crashes: 1 }, pairsMax],
  ['two proposers on two acceptors', { ...small, acceptors: 2 }, null],
  ['two proposers on two acceptors, two rounds', { ...small, acceptors: 2, rounds: 2 }, pairsMax],
  ['two proposers on three acceptors', small, pairsMax],
  ['two proposers, a crash and a duplicate', { ...small, duplicates: 1, crashes: 1 }, pairsMax],
])('%s: the model allows every step', { tags: 'slow' }, (_name, bounds, pairs) => {
  const followed = follow({ core: singleDecreeFunctions, bounds }, pairs);
  expect(followed.stray).toBeNull();
  expect(followed.pairs).toBeGreaterThan(500);
  if (bounds.rounds > 1) return;
  const { keys } = reachable({ acceptors: bounds.acceptors, values: bounds.proposers, ballots: bounds.proposers });
  for (const model of followed.models) expect(keys.has(model)).toBe(true);
});

test.each(['accept-respects-promise', 'safe-at'])('the model refuses a version that breaks %s', (property) => {
  const broken = brokenCores.find((each) => each.property === property);
  expect(
    follow({ core: broken?.core ?? singleDecreeFunctions, bounds: { ...small, acceptors: 2 } }, null).stray,
  ).not.toBeNull();
});

test('ballots are mapped to numbers in the same order', () => {
  const bounds = { ...small, rounds: 2 };
  const ballots = [1, 2].flatMap((round) => [0, 1].map((node) => ({ round, node: node as NodeId })));
  const sorted = [...ballots].sort(compareBallots);
  expect(sorted.map((ballot) => numberOfBallot(bounds, ballot))).toEqual([0, 1, 2, 3]);
});
