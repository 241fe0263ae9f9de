/**
 * The model checker's view of one replica: its states, and how the real protocol code reacts to each input.
 *
 * A replica object cannot be copied. So we store the inputs that led to each state, and restore the state by replaying
 * them on a new replica.
 */
import { pushAll } from '../../../../collections/long-lists.js';
import {
  type Ballot,
  compareBallots,
  decreeNumber,
  type NodeId,
  type Proposal,
  type Slot,
} from '../../../../paxos/ballot.js';
import type { Effect, Input, PersistRecord } from '../../../../paxos/effect.js';
import type { Finding } from '../../../../sim/explore/search.js';
import type { LogNode, LogNodeFunctions } from '../../core/replica.js';
import type { LogMessage } from '../../../../paxos/message.js';
import type {
  Replica,
  Acceptor,
  ClientSession,
  Commander,
  Follower,
  Leader,
  Learner,
  Scout,
} from '../../core/state.js';
import type { Bugs } from '../../../../paxos/bugs.js';
import { createInternTable, hashOfText, intern, type InternTable, itemOf } from '../../../../sim/explore/intern.js';
import { clientOfLeader, commandOf, diskIdOf, initialMembersRecord, type LogBounds, logSettingsFor } from './bounds.js';
import { canonicalKeyOf } from '../../../../sim/explore/plain-data.js';
import {
  hashOfLogEnvelopes,
  internLogEnvelope,
  type LogEnvelope,
  logEnvelopeOf,
  type LogEnvelopes,
} from './log-envelopes.js';
import type { PropertyName } from '../../../../checker/verdict/verdict.js';
import { formatLogBallot } from '../../../../paxos/members.js';
import { batchWords } from '../../../../views/words/log-words.js';
import { storedAsText } from '../../../../paxos/encoding/value-bytes.js';

/** A replica's role (candidate, leader or neither), and the replies that it is waiting for. */
export type LeadershipState =
  | { readonly type: 'none' }
  /** A candidate, which needs `missingPromises` more promises to reach a quorum. */
  | { readonly type: 'candidate'; readonly ballot: Ballot; readonly missingPromises: number }
  /** A leader. `undecidedSlots` are the slots in which its proposals are still waiting for a decision. */
  | {
      readonly type: 'leader';
      readonly ballot: Ballot;
      readonly undecidedSlots: readonly Slot[];
      readonly nextSlot: Slot;
    };

/** Facts about a replica's past that the replica itself does not store. */
type ReplicaHistory = {
  readonly node: NodeId;
  /** Inputs of the replica since its last start. */
  readonly inputs: readonly Input[];
  /** The value that the replica first applied in each slot. This list survives crashes of the replica. */
  readonly executedValues: readonly string[];
  readonly highestPromised: Ballot | null;
  /** Number of requests that the replica has received from its client. */
  readonly clientRequestCount: number;
  /** Everything that the replica wrote to disk. Empty if the bounds allow no crash. */
  readonly records: readonly PersistRecord[];
};

type ReplicaState = ReplicaHistory & {
  /** The ids of the messages that the replica has sent and that are still in the network, in ascending order. */
  readonly sentEnvelopes: readonly number[];
  readonly leadership: LeadershipState;
  /** The replica has applied every slot below this one. */
  readonly appliedBelow: Slot;
  readonly promisedBallot: Ballot | null;
  readonly acceptedProposals: ReadonlyMap<Slot, Proposal>;
  /** A string for comparing states. It leaves out `sentEnvelopes`, which is compared separately. */
  readonly key: string;
};

/** A replica's state as it is sent to another thread. That thread recomputes the remaining fields. */
export type SerializableReplica = { readonly history: ReplicaHistory; readonly sentEnvelopes: readonly LogEnvelope[] };

export type ReplicaOutcome = {
  readonly nextStateId: number;
  readonly findings: readonly Finding[];
  /** The rejection that the replica sent, if the delivered request had an outdated ballot. */
  readonly rejection: LogMessage | null;
};

export type Delivery = { readonly from: NodeId; readonly message: LogMessage };

export type ReplicaStates = {
  readonly stateTable: InternTable<ReplicaState>;
  initialStateOf(node: NodeId): number;
  receiveMessages(state: number, deliveries: readonly Delivery[]): ReplicaOutcome;
  /**
   * Makes the replica start an election, and fakes the pre-vote replies of `voters`. Each reply reports `round` as the
   * highest promised round. Returns null if no ballot starts, or if the ballot exceeds the search's `bounds`.
   */
  campaign(state: number, voters: readonly NodeId[], round: number): ReplicaOutcome | null;
  /** Delivers the next command of the replica's client. */
  submitNextCommand(state: number): ReplicaOutcome;
  sendHeartbeat(state: number): ReplicaOutcome;
  crash(state: number): ReplicaOutcome;
  /**
   * Returns the reply that this replica would give to a catch-up request for the slots starting at `from`. Returns null
   * if the replica has no decision to send.
   */
  catchUpReplyOf(state: number, from: Slot): LogMessage | null;
  /** Whether this replica's catch-up timer can make it ask others for missed decisions. */
  wouldCatchUp(state: number): boolean;
  /** Removes the replica's in-flight messages that match `isDropped`. Returns the id of the resulting state. */
  withoutEnvelopes(state: number, isDropped: (envelope: LogEnvelope) => boolean): number;
  toSerializable(state: ReplicaState): SerializableReplica;
  addSerializable(state: SerializableReplica): number;
};

type Options = {
  readonly core: LogNodeFunctions;
  readonly bugs: Bugs;
  readonly bounds: LogBounds;
  readonly logEnvelopes: LogEnvelopes;
  /** Whether replicas that can never become leader count as interchangeable. */
  readonly usesSymmetryReduction: boolean;
};

/**
 * Performs one step of the search. It calls `take` to give the replica an input, once or several times. Returns false
 * if the step is impossible.
 */
type InputDriver = (replica: Replica, take: (input: Input) => void) => boolean;

export function createReplicaStates({
  core,
  bugs,
  bounds,
  logEnvelopes,
  usesSymmetryReduction,
}: Options): ReplicaStates {
  const log = logSettingsFor(bounds);
  const stateTable = createInternTable<ReplicaState>();
  const start = (node: NodeId, inputs: readonly Input[]): LogNode => {
    const replica = core.create(node, log, bugs);
    for (const input of inputs) runInput(core, replica, input);
    return replica;
  };
  const bootOf = (node: NodeId, written: readonly PersistRecord[]): Input => ({
    type: 'boot',
    incarnation: 1,
    canVote: true,
    session: node,
    recovered: [initialMembersRecord(bounds), ...written],
    disk: diskIdOf(node),
  });
  /**
   * Whether the catch-up timer makes the replica ask others for missing decisions. A replica asks only after a full
   * timer period without progress, so we fire the timer up to three times.
   */
  const wouldAsk = ({ node, inputs }: ReplicaHistory): boolean => {
    const replica = start(node, inputs);
    const timer: Input = { type: 'timer', timer: { type: 'catch-up', attempt: 0 } };
    const isQuestion = (effect: Effect): boolean => effect.type === 'send' && effect.message.type === 'catch-up';
    return [1, 2, 3].some(() => runInput(core, replica, timer).some(isQuestion));
  };
  const add = (past: ReplicaHistory, { replica }: LogNode, sentEnvelopes: readonly number[]): number => {
    const { acceptor, learner, highestRound } = replica;
    const leadership = leadershipStateOf(replica);
    const hasName = past.node < bounds.leaders || !usesSymmetryReduction;
    const ofDisk = (): string => keyOfReplica(start(past.node, [bootOf(past.node, past.records)]).replica);
    const key = [
      hasName ? `${past.node} ${past.clientRequestCount} ${Math.min(highestRound, bounds.rounds)}` : '',
      keyOfReplica(replica),
      leadership.type === 'leader' && bounds.catchUps > 0 && wouldAsk(past) ? 'asks' : '',
      past.executedValues.join(),
      bounds.crashes === 0 ? '' : `${canonicalKeyOf(past.highestPromised)} ${ofDisk()}`,
    ].join('|');
    const { appliedBelow } = learner;
    const { promised: promisedBallot, accepted } = acceptor;
    return put({
      ...past,
      sentEnvelopes,
      leadership,
      appliedBelow,
      promisedBallot,
      acceptedProposals: new Map(accepted),
      key,
    });
  };
  const put = (state: ReplicaState): number =>
    intern(stateTable, `${state.key}|${state.sentEnvelopes.join()}`, state, () =>
      hashOfText(`${state.key}|${hashOfLogEnvelopes(logEnvelopes, state.sentEnvelopes).join()}`),
    );
  const lettersOf = (said: readonly number[]): readonly LogEnvelope[] =>
    said.map((envelope) => itemOf(logEnvelopes, envelope));
  const take = (number: number, drive: InputDriver, asked = 0): ReplicaOutcome | null => {
    const before = itemOf(stateTable, number);
    const { node, clientRequestCount } = before;
    const replica = start(node, before.inputs);
    const inputs = [...before.inputs];
    const effects: Effect[] = [];
    const isTaken = drive(replica.replica, (input) => {
      inputs.push(input);
      pushAll(effects, runInput(core, replica, input));
    });
    if (!isTaken) return null;
    const written = effects.flatMap((effect) => (effect.type === 'persist' ? [effect.record] : []));
    const past: ReplicaHistory = {
      node,
      inputs,
      executedValues: executedValuesAfter(before.executedValues, replica.replica),
      highestPromised: higherBallot(before.highestPromised, replica.replica.acceptor.promised),
      clientRequestCount: clientRequestCount + asked,
      records: bounds.crashes === 0 ? [] : [...before.records, ...written],
    };
    const said = sentEnvelopesAfter(logEnvelopes, before.sentEnvelopes, effects, node);
    const findings = findingsOfStep(before, written, replica.replica, lettersOf(said));
    return { nextStateId: add(past, replica, said), findings, rejection: rejectionIn(effects) };
  };
  const certainly = (outcome: ReplicaOutcome | null): ReplicaOutcome => {
    if (outcome === null) throw new Error('bug in "explore": a required step of a replica was skipped');
    return outcome;
  };
  const message = ({ from, message: said }: Delivery): Input => ({
    type: 'message',
    from,
    message: said,
    disk: diskIdOf(from),
  });
  return {
    stateTable,
    initialStateOf: (node) => {
      const inputs = [bootOf(node, [])];
      return add(
        { node, inputs, executedValues: [], highestPromised: null, clientRequestCount: 0, records: [] },
        start(node, inputs),
        [],
      );
    },
    receiveMessages: (state, deliveries) =>
      certainly(
        take(state, (_, give) => {
          for (const delivery of deliveries) give(message(delivery));
          return true;
        }),
      ),
    campaign: (state, voters, round) =>
      take(state, (replica, give) => {
        const before = replica.highestRound;
        const promised = round === 0 ? null : { round, node: voters[0] ?? replica.self };
        for (let count = 0; count < electionTimeoutsMax && replica.leadership.preVote === null; count++) {
          give({ type: 'timer', timer: { type: 'election-timeout', heard: replica.leadership.electionTimerNumber } });
        }
        for (const from of voters) {
          const nonce = replica.leadership.preVote?.nonce;
          if (nonce === undefined) break;
          give(message({ from, message: { type: 'pre-vote-reply', nonce, hearsLeader: false, promised } }));
        }
        return replica.highestRound > before && replica.highestRound <= bounds.rounds && replica.scout !== null;
      }),
    submitNextCommand: (state) => {
      const { node, clientRequestCount } = itemOf(stateTable, state);
      const commands = commandOf(node, clientRequestCount + 1);
      const invoke: LogMessage = { type: 'client-request', session: node + 1, commands };
      return certainly(
        take(
          state,
          (_, give) => {
            give(message({ from: clientOfLeader(bounds, node), message: invoke }));
            return true;
          },
          1,
        ),
      );
    },
    sendHeartbeat: (state) =>
      certainly(
        take(state, ({ leader }, give) => {
          if (leader !== null) give({ type: 'timer', timer: { type: 'heartbeat', ballot: leader.ballot } });
          return true;
        }),
      ),
    crash(state) {
      const before = itemOf(stateTable, state);
      const inputs = [bootOf(before.node, before.records)];
      const node = start(before.node, inputs);
      const executedValues = executedValuesAfter(before.executedValues, node.replica);
      const nextStateId = add({ ...before, inputs, executedValues }, node, before.sentEnvelopes);
      return {
        nextStateId,
        findings: findingsOfStep(before, [], node.replica, lettersOf(before.sentEnvelopes)),
        rejection: null,
      };
    },
    catchUpReplyOf(state, from) {
      const { node, inputs } = itemOf(stateTable, state);
      const asking = log.members.find((member) => member !== node) ?? node;
      const effects = runInput(
        core,
        start(node, inputs),
        message({ from: asking, message: { type: 'catch-up', from } }),
      );
      const answers = effects.flatMap((effect) => (effect.type === 'send' ? [effect.message] : []));
      const reply = answers.find((answer) => answer.type === 'decisions' && answer.proposals.length > 0);
      return (reply ?? null) as LogMessage | null;
    },
    wouldCatchUp: (state) => wouldAsk(itemOf(stateTable, state)),
    withoutEnvelopes(number, isDropped) {
      const state = itemOf(stateTable, number);
      const sentEnvelopes = state.sentEnvelopes.filter((envelope) => !isDropped(itemOf(logEnvelopes, envelope)));
      return sentEnvelopes.length === state.sentEnvelopes.length ? number : put({ ...state, sentEnvelopes });
    },
    toSerializable: ({
      node,
      inputs,
      executedValues,
      highestPromised,
      clientRequestCount,
      records,
      sentEnvelopes,
    }) => ({
      history: { node, inputs, executedValues, highestPromised, clientRequestCount, records },
      sentEnvelopes: lettersOf(sentEnvelopes),
    }),
    addSerializable: ({ history, sentEnvelopes }) =>
      add(
        history,
        start(history.node, history.inputs),
        sortedAscending(sentEnvelopes.map((envelope) => internLogEnvelope(logEnvelopes, envelope))),
      ),
  };
}

/**
 * We fire up to this many election timeouts to make a replica start a pre-vote. The first timeout might just make a
 * leader step down, or make a follower restart its timer.
 */
const electionTimeoutsMax = 3;

/**
 * Gives the replica one input and returns all effects. Messages that the replica sends to itself are delivered within
 * the same call. Disk writes count as durable at once.
 */
function runInput(core: LogNodeFunctions, node: LogNode, input: Input): Effect[] {
  const { self, ownDiskId } = node.replica;
  const all: Effect[] = [];
  const inbox = [input];
  for (const next of inbox) {
    const effects = core.step(node, next);
    pushAll(all, effects);
    for (const effect of effects) {
      if (effect.type !== 'send' || !effect.to.includes(self)) continue;
      inbox.push({ type: 'message', from: self, message: effect.message, disk: ownDiskId });
    }
  }
  return all;
}

function leadershipStateOf({ scout, leader, membership }: Replica): LeadershipState {
  const quorum = membership?.configurations[0]?.quorums.phase1 ?? 0;
  if (leader !== null) {
    return {
      type: 'leader',
      ballot: leader.ballot,
      undecidedSlots: [...leader.commanders.keys()],
      nextSlot: leader.nextSlot,
    };
  }
  if (scout === null) return { type: 'none' };
  return { type: 'candidate', ballot: scout.ballot, missingPromises: quorum - scout.promiseStartByMember.size };
}

function rejectionIn(effects: readonly Effect[]): LogMessage | null {
  for (const effect of effects)
    if (effect.type === 'send' && effect.message.type === 'slot-rejected') return effect.message;
  return null;
}

/** Updates a replica's list of in-flight message ids (`before`) with the messages that a step sent to others. */
function sentEnvelopesAfter(
  logEnvelopes: LogEnvelopes,
  before: readonly number[],
  effects: readonly Effect[],
  self: NodeId,
): readonly number[] {
  const said = new Set(before);
  for (const effect of effects) {
    if (effect.type !== 'send' || effect.to.every((node) => node === self)) continue;
    const envelope = logEnvelopeOf(effect.message);
    if (envelope !== null) said.add(internLogEnvelope(logEnvelopes, envelope));
  }
  return said.size === before.length ? before : sortedAscending([...said]);
}

const sortedAscending = (numbers: readonly number[]): readonly number[] => [...numbers].sort((a, b) => a - b);

// Two states of a replica count as equal if they differ only in `ignoredFields`. A field may be listed there only if no
// later step depends on it. If in doubt, do not list the field: the search gets larger, but misses nothing.

type ReplicaField = keyof (Acceptor & Learner & Scout & Leader & Commander & ClientSession & Follower);

const ignoredFields: ReadonlySet<string> = new Set<ReplicaField>([
  // We ignore which replicas have promised or voted. `keyOfReplica` compares only how many have.
  'promiseStartByMember',
  'partialPromises',
  'promiseStartByConfiguration',
  'voters',
  'configuration',
  // Fields that control retransmission, or that match up the parts of a long promise.
  'stateVersion',
  'tick',
  'sentInTick',
  'isResending',
  'flow',
  'transmission',
  'sentAfterNonce',
  'replyAges',
  'repliedAtMs',
  'promisedAtMs',
  'appliedAtLastTick',
  'appliedAtLastCheck',
  'lackedRepliesAtLastCheck',
  'hasClientsToTell',
  'voteWait',
  'isCatchingUp',
  'peersDecidedBelow',
  'endSlot',
  // Fields for client sessions, reads and command results. We ignore these fields, because replicas with equal
  // decisions compute equal results.
  'sessions',
  'receivedSequenceRanges',
  'pendingReads',
  'nonce',
  'ackedRound',
  'ackedRoundAtLastCheck',
  'heartbeatsSent',
  'heartbeatsAtReply',
  'heartbeatsAtNewestReply',
  'executor',
  'historyHash',
  'reportedChatLineCount',
  // These fields track what is already on disk. They affect only disk writes, and a restart rebuilds them from disk.
  'durableBelow',
  'persistedDecisionSlots',
]);

function keyOfReplica({ acceptor, learner, scout, leader }: Replica): string {
  const { leaderDecidedBelow, appliedBelow } = learner;
  // `leaderDecidedBelow` is the leader's commit index. It matters only while this replica lags behind that index. In
  // all other states we clear it, so that more states compare as equal.
  const told = {
    ...learner,
    leaderDecidedBelow: leaderDecidedBelow.decided > appliedBelow ? leaderDecidedBelow : null,
  };
  const counts = [
    scout?.promiseStartByMember.size,
    ...[...(leader?.commanders.values() ?? [])].map(({ voters }) => voters.size),
  ];
  return `${counts.join()} ${canonicalKeyOf([acceptor, told, scout, leader], ignoredFields)}`;
}

// Checks the properties that involve only one replica, such as never accepting a ballot below its promise. The checks
// compare what the replica did in this step with what it did earlier.

function findingsOfStep(
  { highestPromised, executedValues }: Pick<ReplicaState, 'highestPromised' | 'executedValues'>,
  written: readonly PersistRecord[],
  { learner }: Replica,
  said: readonly LogEnvelope[],
): readonly Finding[] {
  const findings: Finding[] = [];
  const find = (property: PropertyName, text: string): void => {
    findings.push({ property, text });
  };
  for (const record of written) {
    if (record.type !== 'log-promised' && record.type !== 'log-accepted') continue;
    if (!isLowerBallot(record.ballot, highestPromised)) continue;
    const what = `${optionalBallotText(record.ballot)} after it promised ${optionalBallotText(highestPromised)}`;
    if (record.type === 'log-promised') find('promise-monotone', `promises ${what}`);
    else find('accept-respects-promise', `accepts ${what}`);
  }
  for (const [slot, { value }] of learner.decided) {
    const known = executedValues[slot] ?? value;
    if (known !== value)
      find(
        'agreement',
        `learns "${batchWords(value, storedAsText)}" for slot ${slot}, but had already executed "${batchWords(known, storedAsText)}" in that slot`,
      );
  }
  const values = new Map<string, string>();
  for (const envelope of said) {
    if (envelope.type !== 'slot-accept') continue;
    for (const [index, value] of envelope.values.entries()) {
      const place = `${optionalBallotText(envelope.ballot)} in slot ${envelope.first + index}`;
      const known = values.get(place) ?? value;
      values.set(place, value);
      if (known !== value)
        find(
          'one-value-per-ballot',
          `proposes "${batchWords(known, storedAsText)}" and "${batchWords(value, storedAsText)}" at ${place}`,
        );
    }
  }
  return findings;
}

/**
 * Returns a copy of the list `before`, extended with the value of each newly applied slot. If a restarted replica
 * applies a slot again, the first value is kept.
 */
function executedValuesAfter(before: readonly string[], { learner }: Replica): readonly string[] {
  const executed = [...before];
  for (let slot = executed.length; slot < learner.appliedBelow; slot++) {
    executed.push(learner.decided.get(decreeNumber(slot))?.value ?? '');
  }
  return executed;
}

const higherBallot = (a: Ballot | null, b: Ballot | null): Ballot | null => (isLowerBallot(a, b) ? b : a);

const isLowerBallot = (a: Ballot | null, b: Ballot | null): boolean =>
  b !== null && (a === null || compareBallots(a, b) < 0);

const optionalBallotText = (ballot: Ballot | null): string => (ballot === null ? 'nothing' : formatLogBallot(ballot));
