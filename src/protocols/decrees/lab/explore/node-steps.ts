/**
 * Computes and caches the steps that the model checker can take from a node's state.
 *
 * An acceptor's steps depend only on its state and on the messages in flight to and from it. `AcceptorWithLinks` holds
 * both, and serves as the cache key. A variable named `column` holds an `AcceptorWithLinks` or its id.
 */
import type { Finding } from '../../../../sim/explore/search.js';
import type { SingleDecreeBounds } from './bounds.js';
import {
  createInternTable,
  createPairMap,
  hashOf,
  intern,
  type InternTable,
  itemOf,
  mixHashLaneA,
  mixHashLaneB,
} from '../../../../sim/explore/intern.js';
import type { NodeOutcome, NodeStates } from './node-states.js';
import {
  type Envelopes,
  type EnvelopeSet,
  hashOfEnvelopes,
  internEnvelope,
  withEnvelope,
  withoutEnvelope,
} from './envelopes.js';
import type { NodeId } from '../../../../paxos/ballot.js';
import type { ClusterLayout } from '../../../../paxos/layout.js';

// The kinds of steps of an exploration, as numbers for its inner loop.

export const moveTypes = {
  deliver: 0,
  /** Deliver the message, and leave a copy in flight. */
  deliverCopy: 1,
  /** Deliver the message. The receiver writes to disk, crashes before it sends anything, and restarts. */
  deliverAndDie: 2,
  drop: 3,
  expire: 4,
  expireAndDie: 5,
  /** Crash and restart. */
  crash: 6,
} as const;

export type MoveType = (typeof moveTypes)[keyof typeof moveTypes];

export const isDuplicateDelivery = (kind: MoveType): boolean => kind === moveTypes.deliverCopy;

export const isCrash = (kind: MoveType): boolean =>
  kind === moveTypes.deliverAndDie || kind === moveTypes.expireAndDie || kind === moveTypes.crash;

export type AcceptorWithLinks = {
  readonly acceptorState: number;
  readonly inbound: EnvelopeSet;
  readonly outbound: EnvelopeSet;
};

/**
 * A step that changes only one acceptor and its messages. `envelopeOrTimerIndex` is the id of the step's message, or
 * the index of its timer. A plain crash has -1.
 */
type AcceptorMove = {
  readonly type: MoveType;
  readonly envelopeOrTimerIndex: number;
  readonly nextStateId: number;
  readonly findings: readonly Finding[];
  readonly changesHistory: boolean;
};

/**
 * The delivery of a message that an acceptor sent. Delivery removes the message from the acceptor's `outbound` set. The
 * result is a new `AcceptorWithLinks`, whose id is `nextStateId`.
 */
type OutboundDelivery = { readonly envelopeId: number; readonly to: NodeId; readonly nextStateId: number };

type AcceptorTransitions = {
  readonly acceptorMoves: readonly AcceptorMove[];
  readonly outboundDeliveries: readonly OutboundDelivery[];
};

export type AcceptorSteps = {
  readonly table: InternTable<AcceptorWithLinks>;
  add(column: AcceptorWithLinks): number;
  movesOf(column: number): AcceptorTransitions;
  withInboundEnvelope(column: number, parcel: number): number;
};

type AcceptorStepsOptions = {
  readonly nodes: NodeStates;
  readonly envelopes: Envelopes;
  readonly bounds: SingleDecreeBounds;
};

export function createAcceptorSteps(options: AcceptorStepsOptions): AcceptorSteps {
  const { nodes, envelopes } = options;
  const table = createInternTable<AcceptorWithLinks>();
  const moves: (AcceptorTransitions | undefined)[] = [];
  const added = createPairMap();
  const add = (column: AcceptorWithLinks): number => {
    const { acceptorState, inbound, outbound } = column;
    return intern(table, `${acceptorState}|${inbound.join()}|${outbound.join()}`, column, () => {
      const [a, b] = hashOf(nodes.stateTable, acceptorState);
      const [inA, inB] = hashOfEnvelopes(envelopes, inbound);
      const [outA, outB] = hashOfEnvelopes(envelopes, outbound);
      return [mixHashLaneA(mixHashLaneA(a, inA), outA), mixHashLaneB(mixHashLaneB(b, inB), outB)];
    });
  };
  return {
    table,
    add,
    movesOf(number) {
      const known = moves[number];
      if (known !== undefined) return known;
      const column = itemOf(table, number);
      const found = {
        acceptorMoves: acceptorMovesOf(options, column, add),
        outboundDeliveries: outboundDeliveriesOf(options, column, add),
      };
      moves[number] = found;
      return found;
    },
    withInboundEnvelope(number, parcel) {
      const known = added.get(number, parcel);
      if (known >= 0) return known;
      const column = itemOf(table, number);
      const next = add({ ...column, inbound: withEnvelope(column.inbound, parcel) });
      added.add(number, parcel, next);
      return next;
    },
  };
}

type InternAcceptor = (column: AcceptorWithLinks) => number;

function acceptorMovesOf(
  { nodes, envelopes, bounds }: AcceptorStepsOptions,
  column: AcceptorWithLinks,
  add: InternAcceptor,
): readonly AcceptorMove[] {
  const { acceptorState, inbound, outbound } = column;
  const moves: AcceptorMove[] = [];
  const move = (
    kind: MoveType,
    envelopeOrTimerIndex: number,
    next: AcceptorWithLinks,
    outcome: NodeOutcome | null,
  ): void => {
    const findings = outcome?.findings ?? [];
    moves.push({
      type: kind,
      envelopeOrTimerIndex,
      nextStateId: add(next),
      findings,
      changesHistory: isHistoryChanged(nodes, acceptorState, next.acceptorState),
    });
  };
  const step = (outcome: NodeOutcome, what: number, left: EnvelopeSet, acts: MoveTypesOfInput): void => {
    if (outcome.isOutOfBounds) return;
    const answers = outcome.sentMessages.map(({ to, message }) =>
      internEnvelope(envelopes, { from: null, to, message }),
    );
    const after = { acceptorState: outcome.nextStateId, outbound: answers.reduce(withEnvelope, outbound) };
    const isKept = acts.duplicateType !== null && bounds.duplicates === 'any';
    if (!isKept) move(acts.normalType, what, { ...after, inbound: left }, outcome);
    if (acts.duplicateType !== null && bounds.duplicates !== 0)
      move(acts.duplicateType, what, { ...after, inbound }, outcome);
    if (bounds.crashes === 0 || !outcome.hasPersisted) return;
    const crashed = nodes.crashAfterPersist(acceptorState, outcome);
    move(
      acts.crashType,
      what,
      { acceptorState: crashed.nextStateId, inbound: isKept ? inbound : left, outbound },
      crashed,
    );
  };
  const { id, timers } = itemOf(nodes.stateTable, acceptorState);
  for (const parcel of inbound) {
    const { from, message } = itemOf(envelopes, parcel);
    const left = withoutEnvelope(inbound, parcel);
    if (from === null) throw new Error(`bug in "explore": a message to acceptor ${id} has no sender`);
    step(nodes.stepNode(acceptorState, { type: 'message', from, message }), parcel, left, deliveryMoveTypes);
    if (bounds.loss) move(moveTypes.drop, parcel, { ...column, inbound: left }, null);
  }
  for (const parcel of bounds.loss ? outbound : []) {
    move(moveTypes.drop, parcel, { ...column, outbound: withoutEnvelope(outbound, parcel) }, null);
  }
  for (const [place, timer] of timers.entries()) {
    step(nodes.stepNode(acceptorState, { type: 'timer', timer }), place, inbound, timerMoveTypes);
  }
  if (bounds.crashes === 0) return moves;
  const crashed = nodes.crash(acceptorState);
  // Skips a crash that changes nothing, which is the case if the node has all of its state on disk.
  if (crashed.nextStateId !== acceptorState)
    move(moveTypes.crash, -1, { ...column, acceptorState: crashed.nextStateId }, crashed);
  return moves;
}

type MoveTypesOfInput = {
  readonly normalType: MoveType;
  readonly duplicateType: MoveType | null;
  readonly crashType: MoveType;
};

const deliveryMoveTypes: MoveTypesOfInput = {
  normalType: moveTypes.deliver,
  duplicateType: moveTypes.deliverCopy,
  crashType: moveTypes.deliverAndDie,
};
const timerMoveTypes: MoveTypesOfInput = {
  normalType: moveTypes.expire,
  duplicateType: null,
  crashType: moveTypes.expireAndDie,
};

function outboundDeliveriesOf(
  { envelopes }: AcceptorStepsOptions,
  column: AcceptorWithLinks,
  add: InternAcceptor,
): readonly OutboundDelivery[] {
  return column.outbound.map((parcel) => {
    const { to } = itemOf(envelopes, parcel);
    if (to === null) throw new Error('"explore" does not support messages between acceptors, but an acceptor sent one');
    return {
      envelopeId: parcel,
      to,
      nextStateId: add({ ...column, outbound: withoutEnvelope(column.outbound, parcel) }),
    };
  });
}

// The steps of proposers and learners. Each step is computed once and cached.

export type ProposerLearnerStep = StateAfterStep & {
  /** Envelopes that the step sends to acceptors. */
  readonly acceptorEnvelopes: readonly { readonly acceptorIndex: number; readonly envelopeId: number }[];
  readonly proposerLearnerEnvelopes: readonly number[];
  /**
   * The alternative outcome in which the node crashes right after its disk write. Null if the step wrote nothing, or if
   * the bounds allow no crash.
   */
  readonly stateAfterCrash: StateAfterStep | null;
};

type StateAfterStep = {
  readonly nextStateId: number;
  readonly findings: readonly Finding[];
  /** Whether the node's history has changed. */
  readonly changesHistory: boolean;
};

type LocalMove = { readonly type: MoveType; readonly timerIndex: number; readonly step: ProposerLearnerStep };

export type ProposerLearnerSteps = {
  /**
   * Delivers a message to a proposer or learner. Returns null if the step would exceed the bounds of the search.
   *
   * @param state The id of the receiver's state.
   * @param parcel The id of the message.
   * @param place The sender's index among the acceptors. Any other sender has `missingAcceptorIndex`.
   */
  receiveEnvelope(state: number, parcel: number, place: number): ProposerLearnerStep | null;
  /** Returns the steps that need no message: timers and crashes. */
  localMovesOf(state: number): readonly LocalMove[];
};

export const missingAcceptorIndex = 7;

type ProposerLearnerStepsOptions = {
  readonly nodes: NodeStates;
  readonly envelopes: Envelopes;
  readonly bounds: SingleDecreeBounds;
  readonly configuration: ClusterLayout;
};

export function createProposerLearnerSteps(options: ProposerLearnerStepsOptions): ProposerLearnerSteps {
  const { nodes, envelopes, configuration } = options;
  const received = createPairMap();
  const steps: (ProposerLearnerStep | null)[] = [];
  const own: (readonly LocalMove[] | undefined)[] = [];
  return {
    receiveEnvelope(state, parcel, place) {
      const what = parcel * 8 + place;
      const known = received.get(state, what);
      if (known >= 0) return steps[known] ?? null;
      const { from, message } = itemOf(envelopes, parcel);
      const sender = from ?? configuration.acceptors[place];
      if (sender === undefined) throw new RangeError(`bug in "explore": there is no acceptor with index ${place}`);
      const step = proposerLearnerStepOf(
        options,
        state,
        nodes.stepNode(state, { type: 'message', from: sender, message }),
      );
      received.add(state, what, steps.push(step) - 1);
      return step;
    },
    localMovesOf(state) {
      own[state] ??= findLocalMoves(options, state);
      return own[state];
    },
  };
}

function proposerLearnerStepOf(
  options: ProposerLearnerStepsOptions,
  state: number,
  outcome: NodeOutcome,
): ProposerLearnerStep | null {
  const { nodes, envelopes, bounds, configuration } = options;
  if (outcome.isOutOfBounds) return null;
  const { id } = itemOf(nodes.stateTable, state);
  const acceptorEnvelopes: { acceptorIndex: number; envelopeId: number }[] = [];
  const proposerLearnerEnvelopes: number[] = [];
  for (const { to, message } of outcome.sentMessages) {
    const acceptorIndex = configuration.acceptors.indexOf(to);
    if (acceptorIndex < 0) proposerLearnerEnvelopes.push(internEnvelope(envelopes, { from: id, to, message }));
    else
      acceptorEnvelopes.push({ acceptorIndex, envelopeId: internEnvelope(envelopes, { from: id, to: null, message }) });
  }
  const mayDie = bounds.crashes > 0 && outcome.hasPersisted;
  const stateAfterCrash = mayDie ? stateAfterStepOf(nodes, state, nodes.crashAfterPersist(state, outcome)) : null;
  const { nextStateId, findings, changesHistory } = stateAfterStepOf(nodes, state, outcome);
  return { nextStateId, findings, changesHistory, acceptorEnvelopes, proposerLearnerEnvelopes, stateAfterCrash };
}

function findLocalMoves(options: ProposerLearnerStepsOptions, state: number): readonly LocalMove[] {
  const { nodes, bounds } = options;
  const moves: LocalMove[] = [];
  for (const [timerIndex, timer] of itemOf(nodes.stateTable, state).timers.entries()) {
    const step = proposerLearnerStepOf(options, state, nodes.stepNode(state, { type: 'timer', timer }));
    if (step !== null) moves.push({ type: moveTypes.expire, timerIndex, step });
    if (step !== null && step.stateAfterCrash !== null) {
      moves.push({ type: moveTypes.expireAndDie, timerIndex, step: { ...noSentEnvelopes, ...step.stateAfterCrash } });
    }
  }
  if (bounds.crashes === 0) return moves;
  const crashed = stateAfterStepOf(nodes, state, nodes.crash(state));
  if (crashed.nextStateId !== state)
    moves.push({ type: moveTypes.crash, timerIndex: -1, step: { ...noSentEnvelopes, ...crashed } });
  return moves;
}

const stateAfterStepOf = (
  nodes: NodeStates,
  state: number,
  { nextStateId, findings }: NodeOutcome,
): StateAfterStep => ({
  nextStateId,
  findings,
  changesHistory: isHistoryChanged(nodes, state, nextStateId),
});

/** Whether two states of a node differ in their history: what the node has promised, accepted, proposed and decided. */
const isHistoryChanged = ({ historyIds }: NodeStates, state: number, next: number): boolean =>
  historyIds[state] !== historyIds[next];

const noSentEnvelopes: Omit<ProposerLearnerStep, keyof StateAfterStep> = {
  acceptorEnvelopes: [],
  proposerLearnerEnvelopes: [],
  stateAfterCrash: null,
};

/** Returns proposers and learners in the order in which a state lists them (see `StateLayout`). */
export const proposersAndLearnersOf = ({ proposers, learners }: ClusterLayout): readonly NodeId[] => [
  ...proposers,
  ...learners,
];
