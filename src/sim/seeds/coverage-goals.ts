/**
 * Coverage goals ("sometimes" assertions): events that random runs must cause now and then. If an event never happens,
 * no run has tested the code for it. This file counts how often each event happened in a trace.
 */
import { type Ballot, compareBallots, type NodeId, nodeIdLimit } from '../../paxos/ballot.js';
import { type PaxosProtocol, paxosProtocolOf } from '../../paxos/configuration.js';
import type { Effect } from '../../paxos/effect.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { FaultRule, FaultSettings } from '../../faults/settings.js';
import type { Preset } from '../../schema/preset.js';
import type { DeliveryFaultRecord, ProcessEvent, StepRecord, TraceRecord } from '../../schema/trace.js';
import type { Message } from '../../paxos/message.js';
import { describeCombination } from '../walk/message-combinations.js';
import { commandsOf, noOp } from '../../paxos/encoding/command.js';
import { memberIdStride } from '../../paxos/members.js';
import { getOrAdd } from '../../collections/update.js';
import { hasEvent, readDisk } from '../../views/trace/step-events.js';

/** The goals, in the order of the report. */
const logOnlyCoverageGoals = [
  'a leader that took over',
  'a leader of another round after a restart',
  'two leaders at once',
  'slots in flight at a change of leaders',
  'a hole filled with a no-op',
  'a promise in several parts',
  'a promise of some slots only',
  'a decision told with a heartbeat',
  'a missed decision fetched',
  'a snapshot taken',
  'a snapshot installed',
  'slots forgotten',
  'a restart from a snapshot',
  'a command decided twice',
  'a client sent on to the leader',
  'a read confirmed by a quorum',
  'a change of the members',
  'two changes of the members at once',
  'a joiner that caught up',
  'a wiped member with a new seat',
  'a pre-vote that found a leader',
  'votes of several steps in one message',
] as const;

type LogCoverageGoal = (typeof logOnlyCoverageGoals)[number];

/**
 * Whether the node learns a new decision in this step. Acceptors of an atomic broadcast report this as
 * 'saved-decisions'.
 */
const hasNewDecision = (step: StepRecord): boolean => hasEvent(step, 'learned') || hasEvent(step, 'saved-decisions');

const acceptsMoreSlotsThan =
  (slots: number) =>
  (effect: Effect): boolean =>
    effect.type === 'send' && effect.message.type === 'slot-accepted' && effect.message.count > slots;

class LogCoverage {
  #ballot: Ballot | null = null;
  /** Slots below `#proposedTo` have been proposed, and slots below `#appliedTo` have been applied by some replica. */
  #proposedTo = 0;
  #appliedTo = 0;
  /** The slot in which a command was decided, by session and sequence number. */
  readonly #slotOf = new Map<string, number>();
  readonly #members = new Set<string>();
  readonly #disks = new Map<NodeId, string>();
  #changeFrom = 0;

  constructor(private readonly markCovered: (name: LogCoverageGoal) => void) {}

  observeStep(step: StepRecord): void {
    const { node, input, effects, incarnation } = step;
    if (input.type === 'boot') {
      this.#disks.set(node, input.disk ?? '');
      if (readDisk(input.recovered).some(({ type }) => type === 'saved-snapshot')) {
        this.markCovered('a restart from a snapshot');
      }
    }
    if (input.type === 'message') {
      this.#message(input.message);
      if (input.message.type === 'heartbeat' && hasNewDecision(step))
        this.markCovered('a decision told with a heartbeat');
      if (input.message.type === 'slot-accept' && effects.some(acceptsMoreSlotsThan(input.message.values.length))) {
        this.markCovered('votes of several steps in one message');
      }
    }
    for (const effect of effects) this.#effect(node, incarnation, effect);
  }

  #message(message: Message): void {
    switch (message.type) {
      case 'slot-promise':
        if (message.parts > 1) this.markCovered('a promise in several parts');
        if (message.compactedBelow > message.from) this.markCovered('a promise of some slots only');
        break;
      case 'decisions':
        if (message.proposals.length > 0) this.markCovered('a missed decision fetched');
        break;
      case 'redirect':
        if (message.leader !== null) this.markCovered('a client sent on to the leader');
        break;
      case 'pre-vote-reply':
        if (message.hearsLeader) this.markCovered('a pre-vote that found a leader');
        break;
    }
  }

  #effect(node: NodeId, incarnation: number, effect: Effect): void {
    switch (effect.type) {
      case 'adopted':
        this.#adopted(incarnation, effect.ballot);
        break;
      case 'send':
        if (effect.message.type === 'heartbeat') this.#beats(effect.message.ballot);
        break;
      case 'propose':
        this.#proposedTo = Math.max(this.#proposedTo, effect.decree + 1);
        if (effect.proposal.value === noOp && effect.adoptedFrom === null)
          this.markCovered('a hole filled with a no-op');
        break;
      case 'decide':
        this.#decided(effect.decree, effect.proposal.value);
        break;
      case 'applied':
        this.#appliedTo = Math.max(this.#appliedTo, effect.decree + 1);
        if (!this.#members.has(this.#disks.get(node) ?? '')) this.markCovered('a joiner that caught up');
        break;
      case 'snapshot':
        this.markCovered(effect.installed ? 'a snapshot installed' : 'a snapshot taken');
        break;
      case 'compacted':
        this.markCovered('slots forgotten');
        break;
      case 'read-served':
        this.markCovered('a read confirmed by a quorum');
        break;
      case 'configured': {
        const { number, from, members } = effect.configuration;
        for (const { disk } of members) this.#members.add(disk);
        if (number === 0) break;
        this.markCovered('a change of the members');
        if (from > this.#changeFrom && this.#changeFrom > this.#appliedTo)
          this.markCovered('two changes of the members at once');
        this.#changeFrom = Math.max(this.#changeFrom, from);
        if (members.some(({ seat }) => seat >= memberIdStride)) this.markCovered('a wiped member with a new seat');
        break;
      }
    }
  }

  #adopted(incarnation: number, ballot: Ballot): void {
    if (this.#ballot !== null && compareBallots(ballot, this.#ballot) > 0) {
      if (this.#ballot.node !== ballot.node) this.markCovered('a leader that took over');
      else if (incarnation > 1) this.markCovered('a leader of another round after a restart');
      if (this.#proposedTo > this.#appliedTo) this.markCovered('slots in flight at a change of leaders');
    }
    this.#ballot = ballot;
  }

  /** Detects two leaders at once: an old leader sends a heartbeat after a leader with a higher ballot was elected. */
  #beats(ballot: Ballot): void {
    if (this.#ballot !== null && compareBallots(ballot, this.#ballot) < 0) this.markCovered('two leaders at once');
  }

  #decided(slot: number, value: string): void {
    for (const { session, sequence } of commandsOf(value) ?? []) {
      const key = `${session}.${sequence}`;
      const known = this.#slotOf.get(key);
      if (known === undefined) this.#slotOf.set(key, slot);
      else if (known !== slot) this.markCovered('a command decided twice');
    }
  }
}

const commonCoverageGoals = [
  'a message lost',
  'a message duplicated',
  'a message delayed',
  'a message reordered',
  'a burst of losses',
  'a link cut one way',
  'a partition',
  'a pause',
  'a kill',
  'a crash before-persist',
  'a crash torn-persist',
  'a crash after-persist',
  'a crash before-send',
  'a restart from disk',
  'a disk wiped',
  'a datagram refused by a new disk',
  'a pre-emption',
] as const;

/** The coverage goals for single-decree Paxos, in the order of the report. */
export const singleDecreeCoverageGoals = [
  ...commonCoverageGoals,
  'a restarted acceptor that answered',
  'a second election',
  'a dead neighbour passed over',
  'a duel',
  'a late promise',
  'a value adopted',
  'a client that moved on',
  'a wiped acceptor asked to vote',
  'a fourth decree',
] as const;

export const logCoverageGoals = [...commonCoverageGoals, 'a value adopted', ...logOnlyCoverageGoals] as const;

/** The coverage goals for an atomic broadcast, a protocol without compaction or pre-vote. */
const broadcastCoverageGoals = [
  ...commonCoverageGoals.filter((name) => name !== 'a datagram refused by a new disk'),
  'a value adopted',
  'a leader that took over',
  'two leaders at once',
  'slots in flight at a change of leaders',
  'a hole filled with a no-op',
  'a missed decision fetched',
  'a decision told with a heartbeat',
  'a command decided twice',
] as const satisfies readonly CoverageGoal[];

/** Minimum number of successive losses on a link that count as a burst. */
const burstLossesMin = 4;

export type CoverageGoal = (typeof singleDecreeCoverageGoals)[number] | (typeof logCoverageGoals)[number];

/**
 * Maps a coverage goal's name to a clearer text for the printed report. The names must not change, since they are keys
 * in JSON reports.
 */
const coverageGoalDescriptions: ReadonlyMap<string, string> = new Map<CoverageGoal, string>([
  ['a message lost', 'a lost message'],
  ['a message duplicated', 'a duplicated message'],
  ['a message delayed', 'a delayed message'],
  ['a message reordered', 'two messages that arrived out of order'],
  ['a burst of losses', 'several lost messages in a row on one link'],
  ['a link cut one way', 'a link that was cut in one direction only'],
  ['a partition', 'a network partition'],
  ['a pause', 'a paused node'],
  ['a kill', 'a killed node'],
  ['a crash before-persist', 'a crash just before a disk write'],
  ['a crash torn-persist', 'a crash in the middle of a disk write'],
  ['a crash after-persist', 'a crash just after a disk write'],
  ['a crash before-send', 'a crash just before sending a message'],
  ['a restart from disk', 'a node that restarted with data on its disk'],
  ['a disk wiped', 'a node that restarted after losing its disk'],
  [
    'a datagram refused by a new disk',
    'a message refused because its receiver had lost its disk and become a new node',
  ],
  ['a pre-emption', 'a proposer that gave up its ballot because of a higher ballot'],
  ['a restarted acceptor that answered', 'an acceptor that promised or voted after a restart'],
  ['a dead neighbour passed over', 'a node that did not answer in the startup election, and was left out'],
  ['a duel', 'two competing proposers that each had to give up a ballot'],
  ['a late promise', 'a promise that arrived after its proposer had started a newer ballot'],
  ['a value adopted', 'a proposer that had to propose a value reported in a promise'],
  ['a client that moved on', 'a client that gave up on one proposer and tried another'],
  ['a wiped acceptor asked to vote', 'an acceptor that was asked to vote after it had lost its disk'],
  ['a fourth decree', 'a long run, with at least four instances of Paxos'],
  ['a leader that took over', 'a change of leader'],
  ['a leader of another round after a restart', 'a leader that restarted and was elected again'],
  ['two leaders at once', 'an old leader that still sent heartbeats after a new one was elected'],
  ['slots in flight at a change of leaders', 'a change of leader before all proposed commands were executed'],
  ['a hole filled with a no-op', 'a leader that filled an empty slot with a no-op (a command that does nothing)'],
  ['a promise in several parts', 'a promise that did not fit into one message'],
  ['a promise of some slots only', 'a prepare message for slots that the acceptor had already deleted'],
  ['a decision told with a heartbeat', 'a heartbeat that told a node about a newly decided slot'],
  ['a missed decision fetched', 'a node that missed a decision and fetched it later'],
  ['a snapshot taken', 'a replica that took a snapshot'],
  ['a snapshot installed', 'a replica that loaded a snapshot'],
  ['slots forgotten', 'a replica that deleted old log slots because a snapshot covered them'],
  ['a command decided twice', 'a command that was decided in two slots'],
  ['a client sent on to the leader', 'a client that was redirected to the leader'],
  ['a read confirmed by a quorum', 'a read that was answered once a quorum had confirmed the leader'],
  ['a change of the members', 'a membership change'],
  ['two changes of the members at once', 'two membership changes in progress at the same time'],
  ['a joiner that caught up', 'a new replica that caught up on the log before it became a member'],
  ['a wiped member with a new seat', 'a replica that lost its disk and rejoined as a new member'],
  ['a pre-vote that found a leader', 'a replica that objected to an election because it still heard from the leader'],
  ['votes of several steps in one message', 'an acceptor that answered several accept messages with one reply'],
]);

/** Returns the text for a coverage goal in the printed report: its description if it has one, otherwise its name. */
export const describeCoverageGoal = (name: string): string =>
  coverageGoalDescriptions.get(name) ?? describeCombination(name) ?? name;

/** Returns the goals for runs of this preset. */
export const coverageGoalsOf = ({ configuration }: Pick<Preset, 'configuration'>): readonly CoverageGoal[] =>
  goalsByProtocol[paxosProtocolOf(configuration)];

const goalsByProtocol: { readonly [Name in PaxosProtocol]: readonly CoverageGoal[] } = {
  decrees: singleDecreeCoverageGoals,
  log: logCoverageGoals,
  broadcast: broadcastCoverageGoals,
};

const createLogCoverage = (markCovered: (name: CoverageGoal) => void): LogCoverage => new LogCoverage(markCovered);

const logCoverageByProtocol: {
  readonly [Name in PaxosProtocol]: (markCovered: (name: CoverageGoal) => void) => LogCoverage | null;
} = {
  decrees: () => null,
  log: createLogCoverage,
  broadcast: createLogCoverage,
};

type CoverageCounts = { readonly [name in CoverageGoal]?: number };

export type CoverageCounter = { fold(record: TraceRecord): void; counts(): CoverageCounts };

export function createCoverageCounter(): CoverageCounter {
  return new TraceCoverageCounter();
}

const linkKeyOf = ({ from }: MessageKey, to: NodeId): number => from * nodeIdLimit + to;

class TraceCoverageCounter implements CoverageCounter {
  readonly #counts = new Map<CoverageGoal, { count: number }>();
  /** The last ballot of each proposer. */
  readonly #ballots = new Map<NodeId, Ballot>();
  /** Proposers that a higher ballot has pre-empted in the current decree. Two or more count as duelling proposers. */
  readonly #preempted = new Set<NodeId>();
  #decree = 0;
  /** Nodes that have lost the right to vote, because their disk was replaced. */
  readonly #wipedNodes = new Set<NodeId>();
  /**
   * Whether to look for bursts of lost messages. True while a fault rule causes bursts. False during a partition, whose
   * losses would look like a burst.
   */
  #isBursty = false;
  /** Losses since the last message that arrived, by sender and receiver. */
  readonly #lossesInARow = new Map<number, number>();
  /**
   * Detects reordered messages. Each message carries its sender's step number. For each receiver and sender
   * incarnation, we store the highest number received. A lower number means that the message was overtaken.
   */
  readonly #latestSteps = new Map<NodeId, Map<number, { step: number }>>();

  /** Coverage of a replicated log; null for single decrees. */
  #log: LogCoverage | null = null;

  counts(): CoverageCounts {
    const names: readonly CoverageGoal[] = this.#log ? logCoverageGoals : singleDecreeCoverageGoals;
    const counts: { [name in CoverageGoal]?: number } = {};
    for (const [name, { count }] of this.#counts) if (names.includes(name)) counts[name] = count;
    return counts;
  }

  fold(record: TraceRecord): void {
    switch (record.kind) {
      case 'fate':
        this.#fate(record);
        break;
      case 'refused':
        if (record.reason === 'not for this disk') this.#markCovered('a datagram refused by a new disk');
        break;
      case 'faults':
        this.#faults(record.settings);
        break;
      case 'process':
        this.#process(record.event);
        break;
      case 'decree':
        if (record.decree === 3) this.#markCovered('a fourth decree');
        break;
      case 'run':
        this.#log = logCoverageByProtocol[paxosProtocolOf(record.preset.configuration)]((name) =>
          this.#markCovered(name),
        );
        break;
      case 'step':
        this.#step(record);
        this.#log?.observeStep(record);
        break;
    }
  }

  #markCovered(name: CoverageGoal): void {
    const seen = this.#counts.get(name);
    if (seen === undefined) this.#counts.set(name, { count: 1 });
    else seen.count++;
  }

  #faults({ rules, groups }: FaultSettings): void {
    this.#isBursty = groups.length === 0 && rules.some(({ burst }) => burst !== null);
    if (this.#lossesInARow.size > 0) this.#lossesInARow.clear();
    const cuts = rules.filter(({ from, to, lossRatio }) => from !== null && to !== null && lossRatio === 1);
    const isBothWays = (cut: FaultRule): boolean => cuts.some(({ from, to }) => from === cut.to && to === cut.from);
    if (cuts.some((cut) => !isBothWays(cut))) this.#markCovered('a link cut one way');
    if (groups.length > 0 || cuts.some((cut) => cut.from !== cut.to && isBothWays(cut)))
      this.#markCovered('a partition');
  }

  #fate({ fate, message, node }: DeliveryFaultRecord): void {
    if (fate === 'lost') {
      this.#markCovered('a message lost');
      if (this.#isBursty) this.#countLoss(linkKeyOf(message, node));
    } else if (fate === 'duplicated') this.#markCovered('a message duplicated');
    else if (fate === 'delayed') this.#markCovered('a message delayed');
  }

  #countLoss(link: number): void {
    const inARow = (this.#lossesInARow.get(link) ?? 0) + 1;
    this.#lossesInARow.set(link, inARow);
    if (inARow === burstLossesMin) this.#markCovered('a burst of losses');
  }

  #process(event: ProcessEvent): void {
    if (event.type === 'paused') this.#markCovered('a pause');
    if (event.type === 'ready' && !event.canVote) this.#markCovered('a disk wiped');
    if (event.type !== 'exited') return;
    if (event.crashPoint === null) this.#markCovered('a kill');
    else {
      const name = commonCoverageGoals.find((each) => each === `a crash ${event.crashPoint}`);
      if (name !== undefined) this.#markCovered(name);
    }
  }

  #step(record: StepRecord): void {
    const { node, incarnation, input, cause, effects } = record;
    if (input.type === 'boot') {
      if (input.recovered.length > 0) this.#markCovered('a restart from disk');
      if (!input.canVote) this.#wipedNodes.add(node);
    }
    if (input.type === 'message') {
      if (input.message.type === 'promise') this.#promise(node, input.message.ballot);
      if (cause !== null && this.#lossesInARow.size > 0) this.#lossesInARow.delete(linkKeyOf(cause, node));
      if (cause !== null) this.#checkOrder(node, cause);
    }
    for (const effect of effects) this.#effect(node, incarnation, effect);
  }

  #promise(node: NodeId, ballot: Ballot): void {
    const own = this.#ballots.get(node);
    if (own !== undefined && compareBallots(ballot, own) < 0) this.#markCovered('a late promise');
  }

  #checkOrder(node: NodeId, { from, incarnation, step }: MessageKey): void {
    const sender = incarnation * nodeIdLimit + from;
    const senders = getOrAdd(this.#latestSteps, node, () => new Map());
    const latest = senders.get(sender);
    if (latest === undefined) senders.set(sender, { step });
    else if (step < latest.step) this.#markCovered('a message reordered');
    else latest.step = step;
  }

  #effect(node: NodeId, incarnation: number, effect: Effect): void {
    switch (effect.type) {
      case 'send':
        if (effect.message.type === 'prepare') this.#ballots.set(node, effect.message.ballot);
        if (incarnation > 1 && (effect.message.type === 'promise' || effect.message.type === 'accepted')) {
          this.#markCovered('a restarted acceptor that answered');
        }
        break;
      case 'elected':
        if (effect.election > 1) this.#markCovered('a second election');
        break;
      case 'suspect':
        this.#markCovered('a dead neighbour passed over');
        break;
      case 'preempted':
        this.#preemption(node, effect.decree);
        break;
      case 'propose':
        if (effect.adoptedFrom !== null) this.#markCovered('a value adopted');
        break;
      case 'failover':
        this.#markCovered('a client that moved on');
        break;
      case 'ignored':
        if (this.#wipedNodes.has(node)) this.#markCovered('a wiped acceptor asked to vote');
        break;
    }
  }

  /** Records a preemption. Two proposers that were both preempted in one decree count as duelling. */
  #preemption(node: NodeId, decree: number): void {
    this.#markCovered('a pre-emption');
    if (decree !== this.#decree) this.#preempted.clear();
    this.#decree = decree;
    this.#preempted.add(node);
    if (this.#preempted.size > 1) this.#markCovered('a duel');
  }
}
