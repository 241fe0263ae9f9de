/**
 * Puts the nodes' trace records into causal order. Records arrive out of order: a learner's record of counting a vote
 * may come 50 ms before the acceptor's record of sending that vote.
 *
 * The ordering rules:
 * - The records of one process are ordered by sequence number.
 * - The record of receiving a message waits for the record of sending it.
 * - The records of a restarted node wait for all records of its previous process, unless the two processes ran at the
 *   same time.
 *
 * Some records never arrive:
 * - A node that was started by hand can run without reporting to us. During that time, we do not wait for its records.
 * - A process sends a message, and is killed before it reports the sending. Once we know of the exit, we pass on the
 *   receiver's record with the flag `senderLost`.
 * - A process is paused, or its records were removed from a recording. In the end we give up on that one process. All
 *   other records keep their order. Its records that come after their effects were passed on count as missing.
 *
 * We also track which later records depend on a lost record, so that the checker does not mistake the loss for a bug.
 */
import { pushAll } from '../../collections/long-lists.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { PersistRecord } from '../../paxos/effect.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { NodeRecord, ProcessEvent, ProcessRecord, StepRecord, TraceRecord } from '../../schema/trace.js';

export type CausalOrderListener = {
  /**
   * Called with each record in causal order. `senderLost` is true if the node received a message whose sending will
   * never be reported.
   */
  deliver(record: NodeRecord, senderLost: boolean): void;
  /** Called after the first record of an incarnation. */
  onStart?(node: NodeId, incarnation: number): void;
  /** Called if the records `from` to `to` are missing although later ones have arrived. */
  onGap(node: NodeId | null, incarnation: number, from: number, to: number): void;
  /** Called once for a hand-started node that never reports, although others receive its messages. */
  onNotReporting?(node: NodeId): void;
  /**
   * Called when we give up waiting for missing records. `waiting` is the number of records that were held back until
   * now.
   */
  onMissingCause(waiting: number): void;
};

type IncarnationRecords = {
  readonly node: NodeId;
  readonly incarnation: number;
  /** The sequence number after the last record that arrived. */
  nextArrivalSequence: number;
  /** The sequence number after the last record that was delivered. */
  nextDeliverySequence: number;
  queue: NodeRecord[];
  queueHead: number;
  /** Whether the process of this incarnation has ended, so that nothing more will arrive. */
  hasProcessEnded: boolean;
  /** The sequence number of the supervisor's record of this process's start; 0 without one. */
  spawnSequence: number;
  /** Whether we have stopped waiting for this process. We wait again once it reports. */
  isGivenUp: boolean;
  /** We have given up on the steps below this one, and passed on records that depend on them. */
  givenUpBelow: number;
  /** Whether the process has ended, and had reported everything. */
  isFullyReported: boolean;
  /**
   * Whether the listener has already received a record from a newer incarnation of this node. If so, we drop any record
   * that still arrives from this incarnation, since it would be out of order.
   */
  isSuperseded: boolean;
  /**
   * Earlier incarnations of the node that were still running when this incarnation started. We do not wait for their
   * records.
   */
  concurrentIncarnations: readonly IncarnationRecords[];
  /** The latest gaps in the sequence numbers, each with its first and last missing number. */
  readonly sequenceGaps: { readonly from: number; readonly to: number }[];
  /** The incarnations that are waiting for a record from this one. */
  blockedIncarnations: IncarnationRecords[];
  /**
   * Set if this incarnation may depend on a step that is missing from the trace.
   * - `sequence`: the first record of this incarnation that may be affected.
   * - `node`: the node whose step is missing. It may be any node.
   */
  lostCause: { readonly sequence: number; readonly node: NodeId } | null;
};

/** A summary of what a node reported writing to disk: the number of records, and the last record. */
type PersistedRecords = { readonly count: number; readonly lastRecord: PersistRecord | null };

const noPersistedRecords: PersistedRecords = { count: 0, lastRecord: null };

/**
 * A record waits until the record that caused it has arrived, which can take long if a node is paused. If more records
 * than this are waiting, we give up on the cause that has been missing longest. The verdict then becomes unknown.
 */
const waitingRecordsMax = 100_000;

/**
 * Maximum number of gaps that we remember in the sequence numbers of one process. A gap means lost records, and a
 * single gap already makes the verdict unknown. So older gaps are safe to forget.
 */
const sequenceGapsMax = 1_000;

export class CausalOrder {
  readonly #streams = new Map<number, IncarnationRecords>();
  #supervisorArrived = 0;
  /** No record of the supervisor is missing from this one on. */
  #supervisorWholeFrom = 0;
  /** If the nodes are started by hand, maps each node to its first incarnation that reported to us. Otherwise null. */
  #firstIncarnations: Map<NodeId, number> | null = null;
  readonly #notReporting = new Set<NodeId>();
  readonly #persisted = new Map<NodeId, PersistedRecords>();
  /**
   * The incarnations to check again, since their next record may no longer have to wait. We use a work list because
   * recursion could overflow the stack on a long chain of waiting records.
   */
  readonly #streamsToCheck: IncarnationRecords[] = [];
  waiting = 0;

  constructor(
    private readonly listener: CausalOrderListener,
    private readonly waitingMax = waitingRecordsMax,
  ) {}

  /** Returns the time of the oldest waiting record; null if there is none. */
  get waitingSinceMs(): number | null {
    const stream = oldestWaiting(this.#streams.values());
    return stream?.queue[stream.queueHead]?.atMs ?? null;
  }

  /**
   * If the given record may depend on a step that is missing from the trace, returns the node that took the step.
   * Otherwise returns null.
   */
  nodeOfLostCause(node: NodeId, incarnation: number, sequence: number): NodeId | null {
    const lost = this.#streams.get(streamKey(node, incarnation))?.lostCause ?? null;
    return lost !== null && sequence >= lost.sequence ? lost.node : null;
  }

  /** Whether this exit counts the records of its process, and the last of them has arrived. */
  hasAllRecordsOf({ subject, subjectIncarnation, event }: ProcessRecord): boolean {
    const arrived = this.#streams.get(streamKey(subject, subjectIncarnation))?.nextArrivalSequence ?? 0;
    return event.type === 'exited' && event.recordCount === arrived;
  }

  fold(record: TraceRecord): void {
    // Most records are steps, so this test comes first.
    if (record.kind === 'step') this.#receive(record, record.node, record.incarnation, record.sequence, record.cause);
    else if (record.node === null) this.#foldSupervisor(record);
    else this.#receive(record, record.node, record.incarnation, record.sequence, null);
    this.#drainStreams();
    if (this.waiting > this.waitingMax) this.#giveUpUntil(this.waitingMax / 2);
  }

  /** Ends the trace: waiting records are delivered without their causes. */
  endTrace(): void {
    if (this.waiting > 0) this.#giveUpUntil(0);
    for (const stream of this.#streams.values()) stream.hasProcessEnded = true;
  }

  #foldSupervisor(record: TraceRecord): void {
    if (record.sequence < this.#supervisorArrived) return;
    if (record.sequence > this.#supervisorArrived) {
      this.listener.onGap(null, record.incarnation, this.#supervisorArrived, record.sequence - 1);
      this.#supervisorWholeFrom = record.sequence;
    }
    this.#supervisorArrived = record.sequence + 1;
    if (record.kind === 'run' && record.byHand === true) this.#firstIncarnations ??= new Map();
    if (record.kind !== 'process') return;
    const { subject, subjectIncarnation, event } = record;
    if (event.type === 'spawned') {
      const stream = this.#stream(subject, subjectIncarnation);
      stream.spawnSequence = record.sequence;
      // A gap may hide the exit of a process that started before it.
      stream.concurrentIncarnations = [...this.#earlierIncarnations(stream)].filter(
        ({ hasProcessEnded, spawnSequence }) => !hasProcessEnded && spawnSequence >= this.#supervisorWholeFrom,
      );
    } else if (event.type === 'reporting') {
      if (this.#firstIncarnations?.has(subject) === false) this.#firstIncarnations.set(subject, subjectIncarnation);
      this.#stream(subject, subjectIncarnation).hasProcessEnded = false;
    } else if (event.type === 'exited' || event.type === 'not-reporting') {
      const stream = this.#stream(subject, subjectIncarnation);
      stream.hasProcessEnded = true;
      stream.isFullyReported = isCleanEnd(event) || this.hasAllRecordsOf(record);
      this.#recheckWaiters(stream);
    }
  }

  #receive(record: NodeRecord, node: NodeId, incarnation: number, sequence: number, cause: MessageKey | null): void {
    const stream = this.#stream(node, incarnation);
    // Drop a duplicate, or a record that arrives too late to be delivered in order.
    if (sequence < stream.nextArrivalSequence || stream.isSuperseded) return;
    stream.isGivenUp = false;
    if (sequence < stream.givenUpBelow) return;
    if (sequence > stream.nextArrivalSequence) {
      const gap = { from: stream.nextArrivalSequence, to: sequence - 1 };
      stream.sequenceGaps.push(gap);
      if (stream.sequenceGaps.length > sequenceGapsMax) stream.sequenceGaps.shift();
      this.listener.onGap(node, incarnation, gap.from, gap.to);
      this.#recheckWaiters(stream);
    }
    stream.nextArrivalSequence = sequence + 1;
    if (stream.queue.length > 0) {
      stream.queue.push(record);
      this.waiting++;
      return;
    }
    const blocker = this.#blockerOf(stream, cause);
    if (blocker === null) this.#deliver(stream, record, sequence, cause);
    else {
      stream.queue.push(record);
      this.waiting++;
      blocker.blockedIncarnations.push(stream);
    }
  }

  #drainStreams(): void {
    for (let stream = this.#streamsToCheck.pop(); stream !== undefined; stream = this.#streamsToCheck.pop())
      this.#drain(stream);
  }

  /** Delivers the records of `stream` in order, until one has to wait for a record of another process. */
  #drain(stream: IncarnationRecords): void {
    for (let record = stream.queue[stream.queueHead]; record !== undefined; record = stream.queue[stream.queueHead]) {
      const cause = causeOf(record);
      const blocker = this.#blockerOf(stream, cause);
      if (blocker !== null) {
        blocker.blockedIncarnations.push(stream);
        return;
      }
      this.#dequeue(stream);
      this.#deliver(stream, record, record.sequence, cause);
    }
  }

  #deliver(stream: IncarnationRecords, record: NodeRecord, sequence: number, cause: MessageKey | null): void {
    const senderLost = cause !== null && this.#isLost(cause);
    const isFirst = stream.nextDeliverySequence === 0;
    if (isFirst) for (const before of this.#earlierIncarnations(stream)) before.isSuperseded = true;
    if (stream.lostCause === null) {
      const node = senderLost ? cause.from : this.#lostCauseOfStep(stream, record, cause);
      if (node !== null) stream.lostCause = { sequence, node };
    }
    if (record.kind === 'step') this.#recordPersisted(record);
    stream.nextDeliverySequence = sequence + 1;
    if (stream.blockedIncarnations.length > 0) this.#recheckWaiters(stream);
    this.listener.deliver(record, senderLost);
    if (isFirst) this.listener.onStart?.(stream.node, stream.incarnation);
  }

  #lostCauseOfStep(stream: IncarnationRecords, record: NodeRecord, cause: MessageKey | null): NodeId | null {
    if (cause !== null) return this.nodeOfLostCause(cause.from, cause.incarnation, cause.step);
    if (record.kind !== 'step' || record.input.type !== 'boot') return null;
    return this.#lostCauseOfStart(stream, record.input.recovered);
  }

  /**
   * Checks whether the disk of a restarted node (`recovered`) may depend on a step that is missing from the trace.
   * Returns the node that took the missing step, or null. Two examples, in which node A has restarted:
   * - A wrote to its disk, and died before reporting the write. We return A.
   * - Before the restart, A received a message from B, but B's step is missing. We return B.
   */
  #lostCauseOfStart(stream: IncarnationRecords, recovered: readonly PersistRecord[]): NodeId | null {
    if (recovered.length === 0) return null;
    const earlier = [...this.#earlierIncarnations(stream)];
    const { count, lastRecord } = this.#persisted.get(stream.node) ?? noPersistedRecords;
    const isReported = count === recovered.length && isSameRecord(lastRecord, recovered.at(-1) ?? null);
    if (!isReported && !earlier.every(({ isFullyReported }) => isFullyReported)) return stream.node;
    return earlier.find(({ lostCause }) => lostCause !== null)?.lostCause?.node ?? null;
  }

  #recordPersisted({ node, input, effects }: StepRecord): void {
    if (input.type === 'boot') {
      this.#persisted.set(node, { count: input.recovered.length, lastRecord: input.recovered.at(-1) ?? null });
    }
    for (const effect of effects) {
      if (effect.type !== 'persist') continue;
      const { record } = effect;
      const { count } = this.#persisted.get(node) ?? noPersistedRecords;
      // A checkpoint overwrites the whole disk with `record.records`, so we count from scratch.
      if (record.type !== 'checkpoint') this.#persisted.set(node, { count: count + 1, lastRecord: record });
      else this.#persisted.set(node, { count: record.records.length, lastRecord: record.records.at(-1) ?? null });
    }
  }

  #dequeue(stream: IncarnationRecords): void {
    stream.queueHead++;
    this.waiting--;
    if (stream.queueHead === stream.queue.length) {
      stream.queue.length = 0;
      stream.queueHead = 0;
    } else if (stream.queueHead >= 1_024 && stream.queueHead * 2 > stream.queue.length) {
      stream.queue = stream.queue.slice(stream.queueHead);
      stream.queueHead = 0;
    }
  }

  #recheckWaiters(stream: IncarnationRecords): void {
    pushAll(this.#streamsToCheck, stream.blockedIncarnations);
    stream.blockedIncarnations = [];
  }

  /**
   * Returns the process that the next record of `stream` must wait for, or null. A record waits for:
   * - earlier processes of the same node;
   * - the process that sent the message `cause`.
   */
  #blockerOf(stream: IncarnationRecords, cause: MessageKey | null): IncarnationRecords | null {
    if (stream.nextDeliverySequence === 0) {
      for (const before of this.#earlierIncarnations(stream)) {
        if (mayDeliverMore(before)) return before;
      }
    }
    if (cause === null) return null;
    const { from, incarnation, step } = cause;
    const sender = this.#stream(from, incarnation);
    if (sender.nextDeliverySequence > step) return null;
    // The step is lost if the sender's records skip it, or end before it.
    const next = sender.queue[sender.queueHead];
    return (next === undefined ? mayDeliverMore(sender) : next.sequence <= step) ? sender : null;
  }

  /**
   * A restarted node's records must wait for the records of its earlier incarnations. Yields the incarnations to wait
   * for, newest first.
   */
  *#earlierIncarnations(stream: IncarnationRecords): Generator<IncarnationRecords> {
    const first = this.#firstIncarnations?.get(stream.node) ?? 1;
    for (let incarnation = stream.incarnation - 1; incarnation >= first; incarnation--) {
      const before = this.#stream(stream.node, incarnation);
      // Two incarnations that ran at the same time have no fixed order.
      if (stream.concurrentIncarnations.includes(before)) continue;
      yield before;
      // We have already delivered a record of this incarnation. So the wait for all older incarnations is over.
      if (before.nextDeliverySequence > 0) return;
    }
  }

  #isLost({ from, incarnation, step }: MessageKey): boolean {
    const sender = this.#stream(from, incarnation);
    if (this.#firstIncarnations?.has(from) === false && !this.#notReporting.has(from)) {
      this.#notReporting.add(from);
      this.listener.onNotReporting?.(from);
    }
    if (sender.isGivenUp) sender.givenUpBelow = Math.max(sender.givenUpBelow, step + 1);
    if (sender.nextDeliverySequence <= step) return true;
    return sender.sequenceGaps.length > 0 && sender.sequenceGaps.some((gap) => step >= gap.from && step <= gap.to);
  }

  /** Gives up on one missing cause after the other, until at most `waitingMax` records wait. */
  #giveUpUntil(waitingMax: number): void {
    this.listener.onMissingCause(this.waiting);
    while (this.waiting > waitingMax) {
      this.#giveUpOnOneCause();
      this.#drainStreams();
    }
  }

  /** Follows the chain of waits from the oldest waiting record, and gives up on the cause at its end. */
  #giveUpOnOneCause(): void {
    const chain: IncarnationRecords[] = [];
    let stream = oldestWaiting(this.#streams.values());
    while (stream !== null && !chain.includes(stream)) {
      const record = stream.queue[stream.queueHead];
      if (record === undefined) {
        stream.isGivenUp = true;
        this.#recheckWaiters(stream);
        return;
      }
      chain.push(stream);
      stream = this.#blockerOf(stream, causeOf(record));
    }
    // The records wait for each other, so one of them names a cause that it cannot have, as an injected message does.
    const circle = chain.slice(stream === null ? -1 : chain.indexOf(stream));
    const first = oldestWaiting(circle.filter((each) => this.#blockerOf(each, null) === null));
    const record = first?.queue[first.queueHead];
    if (first === null || record === undefined) throw new Error(`${this.waiting} records wait for nothing`);
    this.#dequeue(first);
    this.#deliver(first, record, record.sequence, causeOf(record));
    this.#streamsToCheck.push(first);
  }

  #stream(node: NodeId, incarnation: number): IncarnationRecords {
    const key = streamKey(node, incarnation);
    const known = this.#streams.get(key);
    if (known !== undefined) return known;
    const stream: IncarnationRecords = {
      node,
      incarnation,
      nextArrivalSequence: 0,
      nextDeliverySequence: 0,
      queue: [],
      queueHead: 0,
      hasProcessEnded: this.#firstIncarnations !== null,
      spawnSequence: 0,
      isGivenUp: false,
      givenUpBelow: 0,
      isFullyReported: false,
      isSuperseded: false,
      concurrentIncarnations: [],
      sequenceGaps: [],
      blockedIncarnations: [],
      lostCause: null,
    };
    this.#streams.set(key, stream);
    return stream;
  }
}

/** A process that ends cleanly sends its last records first. */
export const isCleanEnd = (end: Extract<ProcessEvent, { type: 'exited' | 'not-reporting' }>): boolean =>
  end.type === 'exited' ? end.code === 0 : end.how === 'left';

const mayDeliverMore = ({ hasProcessEnded, isGivenUp, queue, queueHead }: IncarnationRecords): boolean =>
  queueHead < queue.length || !(hasProcessEnded || isGivenUp);

/** Returns the process whose next record has waited longest; null if no record waits. */
function oldestWaiting(streams: Iterable<IncarnationRecords>): IncarnationRecords | null {
  let oldest: IncarnationRecords | null = null;
  let oldestAtMs = Number.POSITIVE_INFINITY;
  for (const stream of streams) {
    const atMs = stream.queue[stream.queueHead]?.atMs ?? oldestAtMs;
    if (atMs >= oldestAtMs) continue;
    oldest = stream;
    oldestAtMs = atMs;
  }
  return oldest;
}

const isSameRecord = (one: PersistRecord | null, other: PersistRecord | null): boolean =>
  one === other || JSON.stringify(one) === JSON.stringify(other);

const causeOf = (record: NodeRecord): MessageKey | null => (record.kind === 'step' ? record.cause : null);

/** Packs a node id (below 2^21) and an incarnation (below 2^32) into one number. */
const streamKey = (node: NodeId, incarnation: number): number => incarnation * 0x20_0000 + node;
