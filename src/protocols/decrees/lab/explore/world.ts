/**
 * The model checker's model of single-decree Paxos: nodes that run the real protocol code, and a set of messages in
 * flight. The model skips the election that a real cluster holds at startup. It has no clients either; instead, the
 * initial state has one request in flight to each proposer.
 */
import { decreeNumber } from '../../../../paxos/ballot.js';
import type { ClusterLayout } from '../../../../paxos/layout.js';
import type { SingleDecreeFunctions } from '../../core/machine.js';
import type { PropertyName } from '../../../../checker/verdict/verdict.js';
import {
  clusterLayoutFor,
  type SingleDecreeBounds,
  faultBudgetOf,
  type StateLayout,
  stateLayoutOf,
  valueOfProposer,
} from './bounds.js';
import { createSymmetryReduction, type SymmetryReduction } from './symmetry-reduction.js';
import {
  type AcceptorWithLinks,
  type AcceptorSteps,
  createAcceptorSteps,
  createProposerLearnerSteps,
  proposersAndLearnersOf,
} from './node-steps.js';
import { createExpansion, createStepCheck, type VisitSuccessor } from './expansion.js';
import {
  createEnvelopes,
  createProposerLearnerLinks,
  type Envelope,
  type Envelopes,
  type EnvelopeSet,
  internEnvelope,
  type ProposerLearnerLinks,
} from './envelopes.js';
import { createNodeStates, type NodeStates, type SerializableState } from './node-states.js';
import { numbersPerFingerprintPair, type StateBatch, type StateSpace } from '../../../../sim/explore/search.js';

export type SingleDecreeWorldOptions = {
  readonly core: SingleDecreeFunctions;
  readonly bounds: SingleDecreeBounds;
  /**
   * Turns on symmetry reduction: states count as equal if they differ only in the order of the acceptors. A test
   * compares the results with and without the reduction.
   */
  readonly usesSymmetryReduction: boolean;
  /** The properties to check; null checks all. */
  readonly checkedProperties: readonly PropertyName[] | null;
};

export type SingleDecreeWorld = {
  readonly configuration: ClusterLayout;
  readonly bounds: SingleDecreeBounds;
  readonly layout: StateLayout;
  readonly nodes: NodeStates;
  readonly envelopes: Envelopes;
  readonly acceptorSteps: AcceptorSteps;
  readonly proposerLearnerLinks: ProposerLearnerLinks;
  readonly symmetryReduction: SymmetryReduction;
  readonly usesSymmetryReduction: boolean;
  initialState(): Int32Array;
  /** Calls `visit` for every successor of the state at index `at` of `states`. */
  expand(states: Int32Array, at: number, visit: VisitSuccessor): void;
};

export function createSingleDecreeWorld({
  core,
  bounds,
  usesSymmetryReduction,
  checkedProperties,
}: SingleDecreeWorldOptions): SingleDecreeWorld {
  const configuration = clusterLayoutFor(bounds);
  const layout = stateLayoutOf(bounds);
  const envelopes = createEnvelopes();
  const nodes = createNodeStates({ core, configuration, bounds });
  const acceptorSteps = createAcceptorSteps({ nodes, envelopes, bounds });
  const proposerLearnerLinks = createProposerLearnerLinks(envelopes);
  const proposerLearnerSteps = createProposerLearnerSteps({ nodes, envelopes, bounds, configuration });
  const parts = {
    configuration,
    bounds,
    layout,
    nodes,
    envelopes,
    acceptorSteps,
    proposerLearnerLinks,
    usesSymmetryReduction,
  };
  const stepCheck = createStepCheck({ ...parts, checkedProperties });
  return {
    ...parts,
    symmetryReduction: createSymmetryReduction({
      layout,
      acceptors: configuration.acceptors,
      nodes,
      acceptorSteps,
      proposerLearnerLinks,
    }),
    initialState: () => createInitialState(parts),
    expand: createExpansion({ ...parts, proposerLearnerSteps, stepCheck }),
  };
}

/** Adapts a `SingleDecreeWorld` to the search's `StateSpace` interface. */
export function singleDecreeStateSpaceOf(world: SingleDecreeWorld): StateSpace {
  const { layout, symmetryReduction, usesSymmetryReduction } = world;
  return {
    numbersPerState: layout.numbersPerState,
    lastFingerprint: symmetryReduction.lastFingerprint,
    initialState: () => world.initialState(),
    expand: (states, at, reach) =>
      world.expand(states, at, (next, _kind, _who, _what, _place, findings) => reach(next, findings)),
    canonicalize: (state) => {
      if (usesSymmetryReduction) symmetryReduction.canonicalize(state);
    },
    fingerprint: (state) => symmetryReduction.fingerprint(state),
    createStateSender: () => createStateSender(world),
    createStateReceiver: () => createStateReceiver(world),
  };
}

type WorldParts = Omit<SingleDecreeWorld, 'symmetryReduction' | 'initialState' | 'expand'>;

function createInitialState({
  configuration,
  bounds,
  layout,
  nodes,
  envelopes,
  acceptorSteps,
  proposerLearnerLinks,
  usesSymmetryReduction,
}: WorldParts) {
  const { proposers, acceptors, clients } = configuration;
  const state = new Int32Array(layout.numbersPerState);
  for (const [place, seat] of proposersAndLearnersOf(configuration).entries())
    state[place] = nodes.initialStateOf(seat);
  const requests = proposers.map((proposer, place) => {
    const from = clients[place] ?? proposer;
    const message = {
      type: 'request',
      decree: decreeNumber(0),
      session: 1,
      sequence: 1,
      value: valueOfProposer(place),
    } as const;
    return internEnvelope(envelopes, { from, to: proposer, message });
  });
  state[layout.linksIndex] = proposerLearnerLinks.add(requests.sort((a, b) => a - b));
  state[layout.faultBudgetIndex] = faultBudgetOf(bounds);
  for (const [place, seat] of acceptors.entries()) {
    const acceptorState = nodes.initialStateOf(usesSymmetryReduction ? (acceptors[0] ?? seat) : seat);
    state[layout.firstAcceptorIndex + place] = acceptorSteps.add({ acceptorState, inbound: [], outbound: [] });
  }
  return state;
}

// Sends states to another thread. A state refers to its parts by id, and each thread assigns its own ids. So the sender
// also sends every part that the receiver does not know yet, and the receiver translates the ids to its own.

/**
 * The tables that assign ids to the parts of a state, such as messages and node states. Each thread has its own tables,
 * so ids differ between threads.
 */
type InternedParts = {
  readonly envelopes: Envelopes;
  readonly nodes: NodeStates;
  readonly acceptorSteps: AcceptorSteps;
  readonly proposerLearnerLinks: ProposerLearnerLinks;
};

/**
 * The nodes and messages that the ids in a state stand for. We send them to another thread along with a batch of
 * states. Each list is in order of id, and continues where the previous batch left off.
 */
type InternedDefinitions = {
  readonly envelopes: readonly Envelope[];
  readonly nodes: readonly SerializableState[];
  readonly acceptorsWithLinks: readonly AcceptorWithLinks[];
  readonly proposerLearnerLinks: readonly EnvelopeSet[];
};

/**
 * Creates a function that packs states into a batch for another thread. Create one per receiving thread.
 *
 * A state refers to its nodes and messages by id. Each thread assigns its own ids, so the other thread cannot interpret
 * ours. Each batch therefore also carries the definitions of all ids that are new since the previous batch.
 */
function createStateSender({ envelopes, nodes, acceptorSteps, proposerLearnerLinks }: InternedParts) {
  const told = { parcels: 0, nodes: 0, columns: 0, middle: 0 };
  return (states: Int32Array): StateBatch => {
    const definitions: InternedDefinitions = {
      envelopes: envelopes.items.slice(told.parcels),
      nodes: nodes.stateTable.items.slice(told.nodes).map((state) => nodes.toSerializable(state)),
      acceptorsWithLinks: acceptorSteps.table.items.slice(told.columns),
      proposerLearnerLinks: proposerLearnerLinks.table.items.slice(told.middle),
    };
    told.parcels = envelopes.items.length;
    told.nodes = nodes.stateTable.items.length;
    told.columns = acceptorSteps.table.items.length;
    told.middle = proposerLearnerLinks.table.items.length;
    return { definitions, states };
  };
}

/**
 * Creates a function that receives batches of states from another thread. Create one per sending thread. Each thread
 * assigns its own ids to nodes and messages, so the function replaces the ids in the batch with local ids.
 */
function createStateReceiver({
  layout,
  envelopes,
  nodes,
  acceptorSteps,
  proposerLearnerLinks,
}: InternedParts & { readonly layout: StateLayout }) {
  const own = { parcels: [] as number[], nodes: [] as number[], columns: [] as number[], middle: [] as number[] };
  const numberOf = (numbers: readonly number[], theirs: number): number => {
    const number = numbers[theirs];
    if (number === undefined) throw new RangeError(`bug in "explore": a thread received an unknown id (${theirs})`);
    return number;
  };
  const set = (theirs: EnvelopeSet): EnvelopeSet =>
    theirs.map((parcel) => numberOf(own.parcels, parcel)).sort((a, b) => a - b);
  const renumber = (states: Int32Array): void => {
    for (let at = 0; at < states.length; at += layout.numbersPerState + numbersPerFingerprintPair) {
      for (let part = 0; part < layout.numbersPerState; part++) {
        if (part === layout.faultBudgetIndex) continue;
        const numbers =
          part < layout.proposerLearnerCount ? own.nodes : part === layout.linksIndex ? own.middle : own.columns;
        states[at + part] = numberOf(numbers, states[at + part] ?? 0);
      }
    }
  };
  return ({ definitions, states }: StateBatch): void => {
    const told = definitions as InternedDefinitions;
    for (const envelope of told.envelopes) own.parcels.push(internEnvelope(envelopes, envelope));
    for (const node of told.nodes) own.nodes.push(nodes.addSerializable(node));
    for (const { acceptorState, inbound, outbound } of told.acceptorsWithLinks) {
      const column = {
        acceptorState: numberOf(own.nodes, acceptorState),
        inbound: set(inbound),
        outbound: set(outbound),
      };
      own.columns.push(acceptorSteps.add(column));
    }
    for (const each of told.proposerLearnerLinks) own.middle.push(proposerLearnerLinks.add(set(each)));
    renumber(states);
  };
}
