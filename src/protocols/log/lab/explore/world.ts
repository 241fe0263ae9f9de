/**
 * The model checker's model of a replicated log. This file lists the possible next steps from each state. Replicas run
 * the real protocol code. The network can deliver a message late, repeatedly or never.
 *
 * A cluster state is a vector of numbers:
 * - One state id per replica. The replicas that may lead come first.
 * - One last number, which says how many more crashes and catch-ups the search allows.
 */
import { type Ballot, compareBallots, decreeNumber, nodeId, type NodeId, type Slot } from '../../../../paxos/ballot.js';
import type { LogNodeFunctions } from '../../core/replica.js';
import type { LogMessage } from '../../../../paxos/message.js';
import type { Bugs } from '../../../../paxos/bugs.js';
import type { PropertyName } from '../../../../checker/verdict/verdict.js';
import { batchWords } from '../../../../views/words/log-words.js';
import { finishHash, itemOf, mixHashLaneA, mixHashLaneB } from '../../../../sim/explore/intern.js';
import { canonicalKeyOf } from '../../../../sim/explore/plain-data.js';
import { type LogBounds, logSettingsFor } from './bounds.js';
import {
  createLogEnvelopes,
  isRequest,
  type LogEnvelope,
  type LogEnvelopes,
  logEnvelopesMax,
  type ReplyMessage,
} from './log-envelopes.js';
import {
  createReplicaStates,
  type Delivery,
  type LeadershipState,
  type SerializableReplica,
  type ReplicaOutcome,
  type ReplicaStates,
} from './replica-states.js';
import {
  type Finding,
  numbersPerFingerprintPair,
  type StateBatch,
  type StateSpace,
} from '../../../../sim/explore/search.js';
import { formatQuantity } from '../../../../views/words/words.js';
import { getOrAdd } from '../../../../collections/update.js';
import { storedAsText } from '../../../../paxos/encoding/value-bytes.js';

/** One step of the exploration. Replicas are named by their index, which is also their id. */
export type LogMove =
  | { readonly type: 'campaign'; readonly who: NodeId; readonly voters: readonly NodeId[] }
  | { readonly type: 'request' | 'beat' | 'crash'; readonly who: NodeId }
  | { readonly type: 'hear'; readonly who: NodeId; readonly deliveries: readonly Delivery[] }
  /** Replica `rejectedBy` rejects a request from replica `who`, and `who` receives the rejection in the same step. */
  | {
      readonly type: 'refuse';
      readonly who: NodeId;
      readonly rejectedBy: NodeId;
      readonly request: LogMessage;
      readonly rejection: LogMessage;
    }
  | { readonly type: 'ask'; readonly who: NodeId; readonly whom: NodeId };

type LogMoveVisitor = (next: Int32Array, findings: readonly Finding[], move: () => LogMove) => void;

export type LogWorldOptions = {
  readonly core: LogNodeFunctions;
  readonly bugs: Bugs;
  readonly bounds: LogBounds;
  /**
   * Turns on symmetry reduction: states count as equal if they differ only in the order of the replicas that never
   * lead. A test compares the results with and without the reduction.
   */
  readonly usesSymmetryReduction: boolean;
  /** The properties to check; null checks all. */
  readonly checkedProperties: readonly PropertyName[] | null;
};

export type LogWorld = {
  readonly options: LogWorldOptions;
  readonly logEnvelopes: LogEnvelopes;
  readonly replicas: ReplicaStates;
  initialState(): Int32Array;
  expand(states: Int32Array, at: number, reach: LogMoveVisitor): void;
};

const noFindings: readonly Finding[] = [];

/**
 * The last number in a state vector holds two counters. Its value is (catch-ups left) * `catchUpBudgetUnit` + (crashes
 * left).
 */
const catchUpBudgetUnit = 16;

export function createLogWorld(options: LogWorldOptions): LogWorld {
  const { bounds, checkedProperties } = options;
  const { replicas: count, leaders, slots, rounds } = bounds;
  const { quorums } = logSettingsFor(bounds);
  const logEnvelopes = createLogEnvelopes();
  const replicas = createReplicaStates({ ...options, logEnvelopes });
  const lookUp = createOutcomeCache(replicas, logEnvelopes);
  const places = Array.from({ length: count }, (_, place) => nodeId(place));
  const before = new Int32Array(count + 1);
  const next = new Int32Array(count + 1);
  let reach: LogMoveVisitor = () => {};
  const stateOf = (place: number) => itemOf(replicas.stateTable, before[place] ?? 0);

  const finish = (who: NodeId, outcome: ReplicaOutcome, cost: number, move: () => LogMove): void => {
    next.set(before);
    next[who] = outcome.nextStateId;
    next[count] = (before[count] ?? 0) - cost;
    // Drop in-flight replies that are no longer needed, such as promises to a candidate that is now leader.
    for (let asker = 0; asker < leaders; asker++) {
      const office = lookUp.leadershipIdOf(next[asker] ?? 0);
      if (asker !== who) next[who] = lookUp.withoutUnusedReplies(next[who] ?? 0, asker, office);
      if (asker !== who || office === lookUp.leadershipIdOf(before[asker] ?? 0)) continue;
      for (let other = 0; other < count; other++) {
        if (other !== who) next[other] = lookUp.withoutUnusedReplies(next[other] ?? 0, asker, office);
      }
    }
    let isIdle = true;
    for (let place = 0; place < count; place++) if (next[place] !== before[place]) isIdle = false;
    if (isIdle && outcome.findings.length === 0) return;
    const alone = outcome.findings.map(({ property, text }) => ({ property, text: `r${who} ${text}` }));
    const isNews = lookUp.history(next[who] ?? 0) !== lookUp.history(before[who] ?? 0);
    const together = isNews ? checkAppliedValues({ replicas }, next, who, quorums.phase2) : [];
    const all = alone.length + together.length === 0 ? noFindings : [...alone, ...together];
    reach(
      next,
      checkedProperties === null ? all : all.filter(({ property }) => checkedProperties.includes(property)),
      move,
    );
  };
  const campaign = (who: NodeId): void => {
    const voters = places
      .filter((place) => place !== who && stateOf(place).leadership.type !== 'leader')
      .map((node) => ({ node, round: stateOf(node).promisedBallot?.round ?? 0 }))
      .sort((a, b) => a.round - b.round);
    const needed = quorums.phase1 - 1;
    if (voters.length < needed) return;
    // The candidate picks its ballot from the highest round in the pre-vote replies. Quorums with the same highest
    // round lead to the same ballot. The search therefore tries one quorum per round.
    let last = -1;
    for (let highest = Math.max(0, needed - 1); highest < voters.length; highest++) {
      const round = needed === 0 ? 0 : (voters[highest]?.round ?? 0);
      if (round === last || round >= rounds) continue;
      last = round;
      const asked = needed === 0 ? [] : [...voters.slice(0, needed - 1), ...voters.slice(highest, highest + 1)];
      const nodes = asked.map(({ node }) => node);
      const outcome = lookUp.campaign(before[who] ?? 0, nodes, round);
      if (outcome !== null) finish(who, outcome, 0, () => ({ type: 'campaign', who, voters: nodes }));
    }
  };
  /** Returns the in-flight replies for this ballot that satisfy `isMeant`, along with their senders. */
  const answersTo = (ballot: Ballot, isMeant: (envelope: LogEnvelope) => boolean) =>
    places.flatMap((from) =>
      stateOf(from)
        .sentEnvelopes.map((number) => ({ from, number, message: itemOf(logEnvelopes, number) }))
        .filter(({ message }) => !isRequest(message) && hasBallot(message, ballot) && isMeant(message)),
    );
  const hear = (who: NodeId, answers: readonly (Delivery & { readonly number: number })[]): void => {
    const outcome = lookUp.receiveReplies(before[who] ?? 0, answers);
    finish(who, outcome, 0, () => ({ type: 'hear', who, deliveries: answers }));
  };
  const lead = (who: NodeId): void => {
    const { leadership, clientRequestCount, appliedBelow } = stateOf(who);
    if (leadership.type !== 'candidate') campaign(who);
    if (leadership.type === 'candidate') {
      const promises = answersTo(leadership.ballot, ({ type }) => type === 'slot-promise');
      const seen = new Set<string>();
      for (const some of combinationsOfSize(promises, leadership.missingPromises)) {
        const key = some
          .map(({ number }) => number)
          .sort()
          .join();
        if (!seen.has(key)) hear(who, some);
        seen.add(key);
      }
    }
    if (leadership.type !== 'leader') return;
    for (const slot of leadership.undecidedSlots) {
      const votes = answersTo(
        leadership.ballot,
        (envelope) => envelope.type === 'slot-accepted' && coversSlot(slot, envelope),
      );
      if (votes.length + 1 >= quorums.phase2) hear(who, votes);
    }
    if (leadership.nextSlot < slots && clientRequestCount < slots) {
      finish(who, lookUp.request(before[who] ?? 0), 0, () => ({ type: 'request', who }));
    }
    if (appliedBelow > 0) finish(who, lookUp.beat(before[who] ?? 0), 0, () => ({ type: 'beat', who }));
  };
  const hearQuestions = (asker: NodeId): void => {
    for (const number of stateOf(asker).sentEnvelopes) {
      const message = itemOf(logEnvelopes, number);
      if (!isRequest(message)) continue;
      for (const who of places) {
        if (who === asker) continue;
        const outcome = lookUp.receiveEnvelope(before[who] ?? 0, number, asker);
        finish(who, outcome, 0, () => ({ type: 'hear', who, deliveries: [{ from: asker, message }] }));
        const { rejection } = outcome;
        if (rejection === null) continue;
        const refused = lookUp.receiveRejection(before[asker] ?? 0, { from: who, message: rejection });
        finish(asker, refused, 0, () => ({ type: 'refuse', who: asker, rejectedBy: who, request: message, rejection }));
      }
    }
  };
  const catchUp = (who: NodeId): void => {
    const { appliedBelow, leadership } = stateOf(who);
    if (leadership.type === 'leader' && !lookUp.asks(before[who] ?? 0)) return;
    for (const whom of places) {
      const told = whom === who ? null : lookUp.catchUpReplyIdOf(before[whom] ?? 0, appliedBelow);
      if (told === null) continue;
      finish(who, lookUp.receiveCatchUpReply(before[who] ?? 0, told), catchUpBudgetUnit, () => ({
        type: 'ask',
        who,
        whom,
      }));
    }
  };
  return {
    options,
    logEnvelopes,
    replicas,
    initialState() {
      const state = new Int32Array(count + 1);
      for (const place of places) state[place] = replicas.initialStateOf(representativeReplicaOf(options, place));
      state[count] = bounds.catchUps * catchUpBudgetUnit + bounds.crashes;
      return state;
    },
    expand(states, at, visitor) {
      for (let part = 0; part <= count; part++) before[part] = states[at + part] ?? 0;
      reach = visitor;
      const left = before[count] ?? 0;
      for (let who = 0; who < leaders; who++) {
        lead(nodeId(who));
        hearQuestions(nodeId(who));
      }
      for (const who of places) {
        if (left >= catchUpBudgetUnit) catchUp(who);
        if (left % catchUpBudgetUnit > 0)
          finish(who, lookUp.crash(before[who] ?? 0), 1, () => ({ type: 'crash', who }));
      }
    },
  };
}

/**
 * Returns the id that the model gives to a replica. Under symmetry reduction, replicas that never lead are
 * interchangeable and share one id. For example, five replicas with two possible leaders get the ids 0, 1, 2, 2, 2.
 */
const representativeReplicaOf = ({ bounds, usesSymmetryReduction }: LogWorldOptions, place: NodeId): NodeId =>
  usesSymmetryReduction ? nodeId(Math.min(place, bounds.leaders)) : place;

const hasBallot = (envelope: LogEnvelope, ballot: Ballot): boolean => compareBallots(envelope.ballot, ballot) === 0;

const coversSlot = (slot: Slot, { first, count }: ReplyMessage & { type: 'slot-accepted' }): boolean =>
  slot >= first && slot < first + count;

function isReplyAwaited(leadershipState: LeadershipState, envelope: ReplyMessage): boolean {
  if (leadershipState.type === 'none' || !hasBallot(envelope, leadershipState.ballot)) return false;
  if (leadershipState.type === 'candidate') return envelope.type === 'slot-promise';
  return envelope.type === 'slot-accepted' && leadershipState.undecidedSlots.some((slot) => coversSlot(slot, envelope));
}

/** Returns all subsets of this size, in order. */
function combinationsOfSize<Item>(items: readonly Item[], count: number): readonly (readonly Item[])[] {
  if (count <= 0) return [[]];
  return items.flatMap((item, place) =>
    combinationsOfSize(items.slice(place + 1), count - 1).map((rest) => [item, ...rest]),
  );
}

/**
 * Checks that each value applied by replica `who` was accepted by a quorum, and that no replica applied a different
 * value in the same slot.
 */
function checkAppliedValues(world: Pick<LogWorld, 'replicas'>, state: Int32Array, who: NodeId, phase2: number) {
  const findings: Finding[] = [];
  const { stateTable } = world.replicas;
  const all = Array.from(state.subarray(0, -1), (number) => itemOf(stateTable, number));
  for (const [place, value] of (all[who]?.executedValues ?? []).entries()) {
    const slot = decreeNumber(place);
    const holding = all.filter(({ acceptedProposals }) => acceptedProposals.get(slot)?.value === value).length;
    const what = `r${who} executes "${batchWords(value, storedAsText)}" in slot ${slot}`;
    const other = all.findIndex(({ executedValues }) => (executedValues[slot] ?? value) !== value);
    if (other >= 0) {
      const theirs = batchWords(all[other]?.executedValues[slot] ?? '', storedAsText);
      const text = `${what}, but r${other} executed "${theirs}"`;
      findings.push({ property: 'agreement', text });
    }
    // Check that the value was chosen. `holding` is the number of acceptors whose latest vote is for the value. Older
    // votes can be ignored: once a value is chosen, every higher ballot proposes it too.
    if (holding >= phase2) continue;
    const voters = holding === 0 ? 'no acceptor' : `only ${formatQuantity(holding, 'acceptor')}`;
    const text = `${what}, but ${voters} accepted that value. A quorum is ${formatQuantity(phase2, 'acceptor')}`;
    findings.push({ property: 'learned-means-chosen', text });
  }
  return findings;
}

/** Caches the outcome of each step of a replica, so that it is computed only once. */
function createOutcomeCache(replicas: ReplicaStates, logEnvelopes: LogEnvelopes) {
  const { stateTable } = replicas;
  const offices: (number | undefined)[] = [];
  const officeNumbers = new Map<string, number>();
  const officeOf: LeadershipState[] = [];
  const kept = new Map<number, number>();
  const heard = new Map<number, ReplicaOutcome>();
  const told = new Map<number, number>();
  const tellings: { readonly key: string; readonly message: LogMessage }[] = [];
  const others = new Map<string, ReplicaOutcome | null>();
  const once = <Found extends ReplicaOutcome | null>(key: string, find: () => Found): Found => {
    const known = others.get(key);
    if (known !== undefined) return known as Found;
    const found = find();
    others.set(key, found);
    return found;
  };
  const asking: (boolean | undefined)[] = [];
  const histories: (string | undefined)[] = [];
  return {
    /** Returns the replica's applied values joined into a string, for quick comparison. */
    history: (state: number): string => (histories[state] ??= itemOf(stateTable, state).executedValues.join()),
    /** Returns an id for the `LeadershipState` within this replica state. Equal leadership states get the same id. */
    leadershipIdOf(state: number): number {
      const known = offices[state];
      if (known !== undefined) return known;
      const key = canonicalKeyOf(itemOf(stateTable, state).leadership);
      const number = officeNumbers.get(key) ?? officeNumbers.size;
      officeNumbers.set(key, number);
      officeOf[number] = itemOf(stateTable, state).leadership;
      offices[state] = number;
      return number;
    },
    /**
     * Drops in-flight replies that their receiver no longer waits for. Returns the sender's new state id.
     *
     * @param state The sender's state id.
     * @param asker The receiver.
     */
    withoutUnusedReplies(state: number, asker: number, number: number): number {
      const key = (state * 8 + asker) * logEnvelopesMax + number;
      const known = kept.get(key);
      if (known !== undefined) return known;
      // `number` is the id of the receiver's `LeadershipState`, which tells which replies the receiver still waits for.
      const office = officeOf[number];
      const found = replicas.withoutEnvelopes(
        state,
        (envelope) =>
          !isRequest(envelope) && envelope.ballot.node === asker && !(office && isReplyAwaited(office, envelope)),
      );
      kept.set(key, found);
      return found;
    },
    receiveEnvelope(state: number, envelope: number, from: NodeId): ReplicaOutcome {
      const key = state * logEnvelopesMax + envelope;
      return getOrAdd(heard, key, () =>
        replicas.receiveMessages(state, [{ from, message: itemOf(logEnvelopes, envelope) }]),
      );
    },
    receiveReplies: (state: number, answers: readonly (Delivery & { readonly number: number })[]): ReplicaOutcome =>
      once(
        `${state} hears ${answers
          .map(({ number }) => number)
          .sort()
          .join()}`,
        () => replicas.receiveMessages(state, answers),
      ),
    receiveRejection: (state: number, refusal: Delivery): ReplicaOutcome =>
      once(`${state} is refused ${canonicalKeyOf(refusal.message)}`, () => replicas.receiveMessages(state, [refusal])),
    campaign: (state: number, voters: readonly NodeId[], round: number): ReplicaOutcome | null =>
      once(`${state} campaigns ${round}`, () => replicas.campaign(state, voters, round)),
    request: (state: number): ReplicaOutcome => once(`${state} is asked`, () => replicas.submitNextCommand(state)),
    beat: (state: number): ReplicaOutcome => once(`${state} beats`, () => replicas.sendHeartbeat(state)),
    crash: (state: number): ReplicaOutcome => once(`${state} crashes`, () => replicas.crash(state)),
    asks: (state: number): boolean => (asking[state] ??= replicas.wouldCatchUp(state)),
    /** Returns an id for the reply that this replica would give to a catch-up request, or null if there is no reply. */
    catchUpReplyIdOf(state: number, from: Slot): number | null {
      const key = state * 8 + from;
      let number = told.get(key);
      if (number === undefined) {
        const message = replicas.catchUpReplyOf(state, from);
        const text = canonicalKeyOf(message);
        number = message === null ? -1 : tellings.findIndex((each) => each.key === text);
        if (message !== null && number < 0) number = tellings.push({ key: text, message }) - 1;
        told.set(key, number);
      }
      return number < 0 ? null : number;
    },
    receiveCatchUpReply: (state: number, telling: number): ReplicaOutcome =>
      once(`${state} is told ${telling}`, () => {
        const message = tellings[telling]?.message;
        const from = itemOf(stateTable, state).node === 0 ? nodeId(1) : nodeId(0);
        return message === undefined
          ? { nextStateId: state, findings: [], rejection: null }
          : replicas.receiveMessages(state, [{ from, message }]);
      }),
  };
}

// Adapts a `LogWorld` to the search's `StateSpace` interface. Replicas that never lead are interchangeable, so
// `canonicalize` sorts them by the hashes of their states (symmetry reduction).

export function logStateSpaceOf(world: LogWorld): StateSpace {
  const { replicas, options } = world;
  const { replicas: count, leaders } = options.bounds;
  const { stateTable } = replicas;
  const numbersPerState = count + 1;
  const lastFingerprint = new Int32Array(2);
  const isBefore = (a: number, b: number): boolean => {
    const ofA = stateTable.hashLanesA[a] ?? 0;
    const ofB = stateTable.hashLanesA[b] ?? 0;
    return ofA === ofB ? (stateTable.hashLanesB[a] ?? 0) < (stateTable.hashLanesB[b] ?? 0) : ofA < ofB;
  };
  return {
    numbersPerState,
    lastFingerprint,
    initialState: () => world.initialState(),
    expand: (states, at, reach) => world.expand(states, at, (next, findings) => reach(next, findings)),
    canonicalize(state) {
      if (!options.usesSymmetryReduction) return;
      for (let place = leaders + 1; place < count; place++) {
        const replica = state[place] ?? 0;
        let to = place;
        for (; to > leaders && isBefore(replica, state[to - 1] ?? 0); to--) state[to] = state[to - 1] ?? 0;
        state[to] = replica;
      }
    },
    fingerprint(state) {
      let a = mixHashLaneA(0x6a09e667, state[count] ?? 0);
      let b = mixHashLaneB(0x3c6ef372, state[count] ?? 0);
      for (let place = 0; place < count; place++) {
        a = mixHashLaneA(a, stateTable.hashLanesA[state[place] ?? 0] ?? 0);
        b = mixHashLaneB(b, stateTable.hashLanesB[state[place] ?? 0] ?? 0);
      }
      lastFingerprint[0] = finishHash(a);
      lastFingerprint[1] = finishHash(b) || 1;
    },
    createStateSender() {
      let told = 0;
      return (states) => {
        const definitions = stateTable.items.slice(told).map((state) => replicas.toSerializable(state));
        told = stateTable.items.length;
        return { definitions, states };
      };
    },
    createStateReceiver() {
      const own: number[] = [];
      return ({ definitions, states }: StateBatch) => {
        for (const state of definitions as readonly SerializableReplica[]) own.push(replicas.addSerializable(state));
        for (let at = 0; at < states.length; at += numbersPerState + numbersPerFingerprintPair) {
          for (let place = 0; place < count; place++) {
            const number = own[states[at + place] ?? -1];
            if (number === undefined)
              throw new RangeError('bug in "explore": a thread received an unknown id for a replica\'s state');
            states[at + place] = number;
          }
        }
      };
    },
  };
}
