/**
 * Broken versions of the protocol, one for each property that an exploration checks, and the bounds at which each
 * violation is found.
 */
import type { Effect, Input } from '../../../../../src/paxos/effect.js';
import {
  singleDecreeFunctions,
  type SingleDecreeFunctions,
  type SingleDecreeNode,
} from '../../../../../src/protocols/decrees/core/machine.js';
import type { PropertyName } from '../../../../../src/checker/verdict/verdict.js';
import type { SingleDecreeBounds } from '../../../../../src/protocols/decrees/lab/explore/bounds.js';

export const small: SingleDecreeBounds = {
  proposers: 2,
  acceptors: 3,
  learners: 0,
  rounds: 1,
  duplicates: 0,
  crashes: 0,
  timers: 0,
  loss: false,
};

export type Broken = {
  readonly name: string;
  readonly property: PropertyName;
  readonly core: SingleDecreeFunctions;
  readonly bounds: SingleDecreeBounds;
};

const stepping = (step: (node: SingleDecreeNode, input: Input) => Effect[]): SingleDecreeFunctions => ({
  ...singleDecreeFunctions,
  step,
});

/** Returns protocol code that loses the records of these types at a restart. */
const forgetting = (...types: readonly string[]): SingleDecreeFunctions =>
  stepping((node, input) => {
    if (input.type !== 'boot') return singleDecreeFunctions.step(node, input);
    return singleDecreeFunctions.step(node, {
      ...input,
      recovered: input.recovered.filter(({ type }) => !types.includes(type)),
    });
  });

/** Returns a version in which proposers and learners take one vote as a phase-2 quorum. */
const quorumOfOne = (phase1: number): SingleDecreeFunctions => ({
  ...singleDecreeFunctions,
  create(options) {
    const node = singleDecreeFunctions.create(options);
    const quorum = { phase1, phase2: 1 };
    const { proposer, learner } = node;
    return {
      ...node,
      proposer: proposer === null ? null : { ...proposer, quorum },
      learner: learner === null ? null : { ...learner, quorum },
    };
  },
});

const ignoresItsPromise = stepping((node, input) => {
  const memory = node.acceptor?.memoryByDecree.get(node.decree);
  if (memory !== undefined && input.type === 'message' && input.message.type === 'accept') memory.promised = null;
  return singleDecreeFunctions.step(node, input);
});

const ignoresReports = stepping((node, input) => {
  if (input.type !== 'message' || input.message.type !== 'promise') return singleDecreeFunctions.step(node, input);
  return singleDecreeFunctions.step(node, { ...input, message: { ...input.message, accepted: null } });
});

/** A proposer that chooses its value again at each further promise. */
const notFrozen = stepping((node, input) => {
  const proposing = node.proposer?.decrees.get(node.decree);
  const isPromise = input.type === 'message' && input.message.type === 'promise';
  if (isPromise && proposing?.phase === 'accepting') proposing.phase = 'preparing';
  return singleDecreeFunctions.step(node, input);
});

const makesUpValues = stepping((node, input) => {
  if (input.type !== 'message' || input.message.type !== 'request') return singleDecreeFunctions.step(node, input);
  return singleDecreeFunctions.step(node, { ...input, message: { ...input.message, value: 'made-up' } });
});

export const brokenCores: readonly Broken[] = [
  {
    name: 'an acceptor that forgets its promise over a crash',
    property: 'promise-monotone',
    core: forgetting('promised', 'accepted'),
    bounds: { ...small, crashes: 1 },
  },
  {
    name: 'an acceptor that accepts below its promise',
    property: 'accept-respects-promise',
    core: ignoresItsPromise,
    bounds: small,
  },
  {
    name: 'a proposer that does not freeze its value',
    property: 'one-value-per-ballot',
    core: notFrozen,
    bounds: small,
  },
  { name: 'a proposer that ignores reports', property: 'safe-at', core: ignoresReports, bounds: small },
  { name: 'a proposer that needs one vote', property: 'chosen-means-quorum', core: quorumOfOne(2), bounds: small },
  {
    name: 'a learner that needs one vote',
    property: 'learned-means-chosen',
    core: quorumOfOne(2),
    bounds: { ...small, proposers: 1, learners: 1 },
  },
  { name: 'proposers that need one vote', property: 'agreement', core: quorumOfOne(2), bounds: small },
  { name: 'a proposer that makes values up', property: 'validity', core: makesUpValues, bounds: small },
  {
    name: 'a learner that forgets its decision and needs one vote',
    property: 'integrity',
    core: { create: quorumOfOne(1).create, step: forgetting('decided').step },
    bounds: { ...small, acceptors: 2, learners: 1, crashes: 1 },
  },
];
