/**
 * The states and steps of one node in single-decree Paxos, for the model checker. The real protocol code computes each
 * step once. The result is cached, so the search itself handles only integer ids of states.
 */
import type { NodeId } from '../../../../paxos/ballot.js';
import { ballotFormatterOf, consensusNodes } from '../../../../paxos/configuration.js';
import type { ClusterLayout } from '../../../../paxos/layout.js';
import type { Effect, Input, PersistRecord, Timer } from '../../../../paxos/effect.js';
import type { Finding } from '../../../../sim/explore/search.js';
import type { SingleDecreeFunctions, SingleDecreeNode } from '../../core/machine.js';
import type { SingleDecreeMessage } from '../../../../paxos/message.js';
import type { SingleDecreeBounds } from './bounds.js';
import { createInternTable, hashOfText, intern, type InternTable, itemOf } from '../../../../sim/explore/intern.js';
import {
  acceptorOccurrencesOf,
  copyNode,
  keyOfNode,
  restoreSerializableNode,
  type SerializableNode,
  serializableNodeOf,
} from './node-data.js';
import { durableBallotsOf, emptyHistory, findingsOfRestart, historyAfterStep, type NodeHistory } from './properties.js';
import { canonicalKeyOf, type NodeRenaming } from '../../../../sim/explore/plain-data.js';

type NodeState = {
  readonly id: NodeId;
  /** The node's data in this state. It is never modified: each step works on a copy. */
  readonly node: SingleDecreeNode;
  /** Pending timers that the search may still fire (see `isExploredTimer`). */
  readonly timers: readonly Timer[];
  readonly disk: Disk;
  readonly history: NodeHistory;
};

/**
 * The disk of a node. The search treats two disks as equal if they have the same `key`. In a search without crashes,
 * disks are never read and `key` is empty.
 */
type Disk = { readonly records: readonly PersistRecord[]; readonly key: string };

/** A state that one thread sends to another. */
export type SerializableState = Omit<NodeState, 'node'> & { readonly node: SerializableNode };

type SentMessage = { readonly to: NodeId; readonly message: SingleDecreeMessage };

/** The result of one input. */
export type NodeOutcome = {
  readonly nextStateId: number;
  readonly effects: readonly Effect[];
  readonly sentMessages: readonly SentMessage[];
  readonly findings: readonly Finding[];
  /** Whether the step starts a round above the limit. The search skips such a step. */
  readonly isOutOfBounds: boolean;
  /** Whether the step persisted a record. If so, the search also tries a crash between persisting and sending. */
  readonly hasPersisted: boolean;
};

export type NodeStates = {
  readonly stateTable: InternTable<NodeState>;
  /** For each state id, the id of that state's history. Equal histories have the same id. */
  readonly historyIds: number[];
  initialStateOf(seat: NodeId): number;
  stepNode(state: number, input: Input): NodeOutcome;
  /**
   * Returns the outcome of a crash and restart. The crash happens after the writes of this step are durable, but before
   * the node sends anything.
   */
  crashAfterPersist(state: number, outcome: NodeOutcome): NodeOutcome;
  crash(state: number): NodeOutcome;
  withAcceptorsRenamed(state: number, rename: NodeRenaming): number;
  /**
   * Returns a hash of the places where `acceptor` appears in this node's state, such as the set of acceptors that have
   * promised. Symmetry reduction sorts the acceptors by this hash.
   */
  acceptorOccurrenceHash(state: number, acceptor: NodeId): number;
  /** Converts a state for other threads, and back. */
  toSerializable(state: NodeState): SerializableState;
  addSerializable(state: SerializableState): number;
};

type Options = {
  readonly core: SingleDecreeFunctions;
  readonly configuration: ClusterLayout;
  readonly bounds: SingleDecreeBounds;
};

export function createNodeStates(options: Options): NodeStates {
  const { core, configuration, bounds } = options;
  const stateTable = createInternTable<NodeState>();
  const historyTable = createInternTable<NodeHistory>();
  const historyIds: number[] = [];
  const participants = new Set(consensusNodes(configuration));
  const ballotText = ballotFormatterOf(configuration);
  const add = (state: NodeState): number => {
    const before = stateTable.items.length;
    const key = keyOfState(state);
    const number = intern(stateTable, key, state, () => hashOfText(key));
    if (number === before) historyIds.push(internHistory(historyTable, state.history));
    return number;
  };
  const restarted = (state: NodeState, records: readonly PersistRecord[], told: NodeHistory): NodeOutcome => {
    const { node, timers } = startNode(options, state.id, records, 2);
    const disk = { records, key: keyOfDisk(node, records) };
    const nextStateId = add({ id: state.id, node, timers, disk, history: told });
    const findings = findingsOfRestart(told, durableBallotsOf(records), ballotText);
    return { nextStateId, effects: [], sentMessages: [], findings, isOutOfBounds: false, hasPersisted: false };
  };
  return {
    stateTable,
    historyIds,
    toSerializable: (state) => ({ ...state, node: serializableNodeOf(state.node) }),
    addSerializable: (state) =>
      add({ ...state, node: restoreSerializableNode(state.node, startNode(options, state.id, [], 1).node) }),
    initialStateOf(id) {
      const { node, timers } = startNode(options, id, [], 1);
      return add({ id, node, timers, disk: diskOf(options, id, []), history: emptyHistory });
    },
    stepNode(number, input) {
      const state = itemOf(stateTable, number);
      const node = copyNode(state.node, null);
      const effects = core.step(node, input);
      const { history: after, findings } = historyAfterStep(state.history, effects, ballotText);
      const written = persistedRecordsOf(effects);
      const disk = written.length === 0 ? state.disk : diskOf(options, state.id, [...state.disk.records, ...written]);
      const timers = timersAfter(state.timers, input, effects, bounds);
      return {
        nextStateId: add({ id: state.id, node, timers, disk, history: after }),
        effects,
        sentMessages: sentMessagesOf(effects, participants),
        findings,
        isOutOfBounds: written.some((record) => record.type === 'round' && record.round > bounds.rounds),
        hasPersisted: written.length > 0,
      };
    },
    crashAfterPersist(number, { effects }) {
      const state = itemOf(stateTable, number);
      const told = historyAfterStep(
        state.history,
        effects.filter(({ type }) => type === 'persist'),
        ballotText,
      );
      // This step ends in a crash, and we skip checking it for violations. The search checks the same step without the
      // crash.
      return restarted(state, [...state.disk.records, ...persistedRecordsOf(effects)], told.history);
    },
    crash(number) {
      const state = itemOf(stateTable, number);
      return restarted(state, state.disk.records, state.history);
    },
    withAcceptorsRenamed(number, rename) {
      const state = itemOf(stateTable, number);
      return add({ ...state, node: copyNode(state.node, rename) });
    },
    acceptorOccurrenceHash: (number, acceptor) =>
      hashOfText(acceptorOccurrencesOf(itemOf(stateTable, number).node, acceptor))[0],
  };
}

/**
 * Creates and boots a node. The model checker skips the startup election: it directly delivers the `start` message that
 * the winner would send.
 */
function startNode(
  { core, configuration, bounds }: Options,
  seat: NodeId,
  recovered: readonly PersistRecord[],
  incarnation: number,
): { readonly node: SingleDecreeNode; readonly timers: readonly Timer[] } {
  const { proposers, acceptors, learners } = configuration;
  const leader = consensusNodes(configuration).at(-1);
  if (leader === undefined) throw new RangeError('cannot start the search: the cluster has no nodes');
  const node = core.create({ configuration, self: seat, client: null });
  core.step(node, { type: 'boot', incarnation, canVote: true, session: 0, recovered });
  const message = { type: 'start', election: 1, leader, roles: { proposers, acceptors, learners } } as const;
  const input: Input = { type: 'message', from: leader, message };
  return { node, timers: timersAfter([], input, core.step(node, input), bounds) };
}

function diskOf(options: Options, seat: NodeId, records: readonly PersistRecord[]): Disk {
  if (options.bounds.crashes === 0) return { records: [], key: '' };
  return { records, key: keyOfDisk(startNode(options, seat, records, 2).node, records) };
}

/**
 * Sums up what matters about a disk: the node's state after a restart, and its highest promised and accepted ballots.
 * Later writes cannot reveal any other difference between two disks, so the key leaves out the records themselves.
 */
const keyOfDisk = (restarted: SingleDecreeNode, records: readonly PersistRecord[]): string =>
  `${keyOfNode(restarted)}${canonicalKeyOf(durableBallotsOf(records))}`;

function timersAfter(
  before: readonly Timer[],
  input: Input,
  effects: readonly Effect[],
  bounds: SingleDecreeBounds,
): readonly Timer[] {
  const timers =
    input.type === 'timer'
      ? before.filter((timer) => canonicalKeyOf(timer) !== canonicalKeyOf(input.timer))
      : [...before];
  for (const effect of effects) {
    if (effect.type === 'set-timer' && isExploredTimer(effect.timer, bounds)) timers.push(effect.timer);
  }
  return timers;
}

/** Whether the search may fire this timer. Election timers and client timers never fire. */
function isExploredTimer(timer: Timer, bounds: SingleDecreeBounds): boolean {
  switch (timer.type) {
    case 'back-off':
      // The search may always fire a back-off timer. The timer starts a higher round, so `bounds.rounds` already limits
      // how often it fires.
      return true;
    case 'phase-resend':
    case 'decision-resend':
    case 'learn-query':
      return timer.attempt < bounds.timers;
    default:
      return false;
  }
}

const persistedRecordsOf = (effects: readonly Effect[]): readonly PersistRecord[] =>
  effects.flatMap((effect) => (effect.type === 'persist' ? [effect.record] : []));

/**
 * Returns the protocol messages that a step sends, one entry per receiver. Messages to clients are left out, since the
 * model has no clients.
 */
function sentMessagesOf(effects: readonly Effect[], participants: ReadonlySet<NodeId>): readonly SentMessage[] {
  return effects.flatMap((effect) => {
    if (effect.type !== 'send' || !('decree' in effect.message)) return [];
    const { to, message } = effect;
    return to.filter((node) => participants.has(node)).map((node) => ({ to: node, message }));
  });
}

const keyOfState = ({ id, node, timers, disk, history }: NodeState): string =>
  [
    id,
    keyOfNode(node),
    timers
      .map((timer) => canonicalKeyOf(timer))
      .sort()
      .join(),
    disk.key,
    canonicalKeyOf(history),
  ].join('|');

function internHistory(table: InternTable<NodeHistory>, facts: NodeHistory): number {
  const key = canonicalKeyOf(facts);
  return intern(table, key, facts, () => hashOfText(key));
}
