/**
 * The events of a run in order, and the state after each event. The state is computed from the last checkpoint before
 * the event. There is a checkpoint every few thousand events.
 */
import { pushAll } from '../collections/long-lists.js';
import type { Decree, NodeId } from '../paxos/ballot.js';
import type { Judge } from '../checker/judge.js';
import { proofOf, subject, type Verdict, type Violation } from '../checker/verdict/verdict.js';
import type { StoredRecords } from '../schema/session.js';
import type { StepRecord, TraceRecord } from '../schema/trace.js';
import type { EventLog } from '../views/sentences/event-log.js';
import type { TurningPoints } from '../views/trace/turning-points.js';
import type { MessagesView, MessageView } from '../views/trace/messages.js';
import { isProposalOnRequest, onlyDecreeOf, quorumReplyTest, reportedDecreeOf } from './evidence.js';
import { Milestones, DecreeIndex } from './event-index.js';
import type { ClusterView } from '../views/trace/node-view.js';
import type { SlotsView } from '../views/trace/slots.js';
import type { TrafficView } from '../views/trace/traffic.js';
import {
  type Checkpoint,
  foldRecord,
  type FoldedViews,
  memoryCheckpoint,
  type Pack,
  forkViews,
  withShortLists,
  packedCheckpoint,
  MemoryRecords,
  type PastRecords,
  DiskRecords,
  PastVerdicts,
} from './past.js';
import { StepIndex } from './step-index.js';
import { TimeMarks } from './time-marks.js';
import { withoutCause } from '../views/trace/step.js';
import type { EventLogLine } from '../views/sentences/sentence.js';

/** The state after one event. */
export type PastMoment = {
  /** The number of the event. 0 is the moment before the first event. */
  readonly event: number;
  /** The record of the event; null before the first event. */
  readonly record: TraceRecord | null;
  /** The id of the first log line of the event. */
  readonly firstLineId: number;
  readonly cluster: ClusterView;
  readonly verdict: Verdict;
  readonly eventLog: EventLog;
  readonly messages: MessagesView;
  readonly turns: TurningPoints;
  readonly slots: SlotsView;
  readonly traffic: TrafficView;
};

export type EvidenceEvents = {
  readonly proof: readonly number[];
  /** For each event in `proof`, a sentence that explains its part in the violation. */
  readonly texts: readonly string[];
  readonly senders: readonly number[];
  /** The nodes that act in these events, and the nodes that the violation's evidence is about. */
  readonly nodes: readonly NodeId[];
  /** The decree or slot of the violation; null if it is not about one. */
  readonly decree: Decree | null;
};

export type TimelineOptions = {
  /** Number of records that are kept. The user can go back to any of them. */
  readonly recordsMax: number;
  /** Fewer are kept if the packed ones are larger than this. Large records come with large checkpoints. */
  readonly packedBytesMax?: number;
  /**
   * Initial number of events between two checkpoints. The spacing doubles whenever there are too many checkpoints.
   *
   * To show a past event, the timeline replays the records since the previous checkpoint.
   */
  readonly checkpointSpacing: number;
  /** The file of the records; null if they are kept in memory. */
  readonly recordStore?: StoredRecords | null;
  /** Packs the checkpoints, and the older records that are kept in memory. */
  readonly pack?: Pack | null;
  /** Whether the checkpoint at this event keeps only the newest log lines, messages and slots. */
  readonly hasShortLists?: (event: number) => boolean;
  readonly decreeIndexSpacing?: number;
  /**
   * Whether checkpoints include the event log and the message list. Set this to false to save memory if these lists are
   * never needed for past events.
   */
  readonly hasPastLists?: boolean;
};

const checkpointsMax = { held: 128, shelved: 192 } as const;
/**
 * When the user views a past event, we save an extra checkpoint this many events before it. Stepping backwards is then
 * fast, because each step replays only a few events.
 */
const nearCheckpointDistance = 100;
const nearCheckpointSpacing = 4_000;
const nearCheckpointsMax = 8;
/** Short checkpoints are cheap, so the newest events get two more, this far apart. A step back is then quick. */
const recentCheckpointSpacing = 2_000;
const explanationEventsMax = 50_000;
/** How many events we look back to find related earlier events, such as the request that belongs to an answer. */
const lookBackEventCount = 10_000;
const lateReportMaxMs = 5_000;
const noLines: readonly EventLogLine[] = [];
const noMessages: readonly MessageView[] = [];

export class Timeline {
  readonly #judge: Judge;
  readonly #folds: FoldedViews;
  readonly #recordsMax: number;
  readonly #packedBytesMax: number;
  readonly #hasPastLists: boolean;
  readonly #checkpointsMax: number;
  readonly #pack: Pack | null;
  readonly #hasShortLists: (event: number) => boolean;
  readonly #milestones = new Milestones();
  readonly #records: PastRecords;
  readonly #decreeIndex: DecreeIndex;
  readonly timeMarks = new TimeMarks();
  readonly steps = new StepIndex();
  total = 0;
  /** Number of the last event that was dropped. */
  discarded = 0;
  #newest: TraceRecord | null = null;
  /** Number of events between two checkpoints. */
  #spacing: number;
  #checkpoints: Checkpoint[];
  #nearCheckpoints: readonly Checkpoint[] = [];
  #recentCheckpoints: readonly Checkpoint[] = [];
  #milestoneEvents: number[] = [];
  /** The checker's verdict at each event. */
  readonly #verdicts = new PastVerdicts();
  #judgeStamp: string | number;
  /** The id of the first line that the newest event added to the event log. */
  #firstLineId = 0;
  #violations = 0;

  /** `folds` are the live views of the run, such as the event log. The caller must keep them up to date. */
  constructor(
    folds: Omit<FoldedViews, 'blockedReason'> & { readonly judge: Judge },
    {
      recordsMax,
      packedBytesMax = Number.POSITIVE_INFINITY,
      checkpointSpacing,
      recordStore = null,
      pack = null,
      hasShortLists = () => false,
      decreeIndexSpacing,
      hasPastLists = true,
    }: TimelineOptions,
  ) {
    this.#spacing = checkpointSpacing;
    this.#judge = folds.judge;
    const { eventLog, messages, turns, slots, traffic } = folds;
    this.#folds = { eventLog, messages, turns, slots, traffic, blockedReason: folds.judge.blockedReason };
    this.#recordsMax = recordsMax;
    this.#packedBytesMax = packedBytesMax;
    this.#hasPastLists = hasPastLists;
    this.#checkpointsMax = checkpointsMax[recordStore === null ? 'held' : 'shelved'];
    this.#pack = pack;
    this.#hasShortLists = hasShortLists;
    this.#records = recordStore === null ? new MemoryRecords(pack) : new DiskRecords(recordStore);
    this.#decreeIndex = new DecreeIndex(decreeIndexSpacing);
    this.#checkpoints = [memoryCheckpoint(0, this.#folds)];
    this.#verdicts.add(0, folds.judge.verdict());
    this.#judgeStamp = folds.judge.verdictVersion();
  }

  /** The oldest event whose state can still be shown. */
  get first(): number {
    return Math.max(1, this.discarded);
  }

  get eventsUntilCheckpoint(): number {
    const untilNext = (spacing: number): number => spacing - (this.total % spacing);
    return Math.min(untilNext(this.#spacing), untilNext(recentCheckpointSpacing));
  }

  /**
   * Adds a record. Call this after all views have processed the record.
   *
   * @param lineFrom The id of the record's first line in the event log.
   * @param isTurn Whether the record makes another node the leader, or holds the vote that completes a quorum.
   * @param place The record's index in order of arrival.
   */
  add(record: TraceRecord, lineFrom: number, isTurn = false, place = this.total): void {
    this.#records.add(record, place);
    this.#newest = record;
    this.#firstLineId = lineFrom;
    const total = ++this.total;
    this.#decreeIndex.add(record, total);
    this.timeMarks.fold(record, total);
    this.steps.add(record);
    const stamp = this.#judge.verdictVersion();
    let isMoment = this.#milestones.fold(record) || isTurn;
    if (stamp !== this.#judgeStamp || total === 1) {
      this.#judgeStamp = stamp;
      const verdict = this.#judge.verdict({ isExplained: false });
      this.#verdicts.add(total, verdict);
      if (verdict.violationCount > this.#violations) {
        isMoment = true;
        this.timeMarks.add({ kind: 'violation', atMs: this.timeMarks.endMs, event: total });
      }
      this.#violations = verdict.violationCount;
    }
    if (isMoment) this.#milestoneEvents.push(total);
    if (total % this.#spacing === 0) this.#keepCheckpoint();
    else if (total % recentCheckpointSpacing === 0) this.#keepRecentCheckpoint();
  }

  /** Returns the number and the record of the newest event, and the current event log. */
  newestMoment(): Pick<PastMoment, 'event' | 'record' | 'firstLineId' | 'eventLog'> {
    const { eventLog } = this.#folds;
    return { event: this.total, record: this.#newest, firstLineId: this.#firstLineId, eventLog };
  }

  momentAt(wanted: number): PastMoment {
    const event = Math.max(this.discarded, Math.min(this.total, wanted));
    if (event === this.total) return this.#momentOf(event, forkViews(this.#folds), this.#firstLineId);
    // Start from a checkpoint strictly before `event`. We must replay `event` itself to see what it changed.
    const start = this.#checkpointBefore(Math.max(this.discarded, event - 1));
    // `#nearCheckpoints` speed up stepping backwards, but take much memory. Drop them if the user has jumped away.
    if (!this.#nearCheckpoints.includes(start)) this.#nearCheckpoints = [];
    const folds = start.restoreViews();
    let firstLineId = nextLineId(folds.eventLog);
    for (let next = start.event + 1; next <= event; next++) {
      const since = next - 1 - start.event;
      if (
        since >= nearCheckpointDistance &&
        (next === event - nearCheckpointDistance || since % nearCheckpointSpacing === 0)
      ) {
        this.#nearCheckpoints = [...this.#nearCheckpoints, memoryCheckpoint(next - 1, folds)].slice(
          -nearCheckpointsMax,
        );
      }
      firstLineId = nextLineId(folds.eventLog);
      const record = this.#records.recordAt(next);
      if (record !== null) foldRecord(folds, record);
    }
    return this.#momentOf(event, folds, firstLineId);
  }

  #momentOf(event: number, { blockedReason, ...views }: FoldedViews, firstLineId: number): PastMoment {
    const verdict = { ...this.#verdicts.verdictAt(event), ...blockedReason.explanation() };
    return {
      event,
      record: this.#records.recordAt(event),
      firstLineId,
      cluster: blockedReason.view,
      verdict,
      ...views,
    };
  }

  /** The verdict at the newest event, without an explanation of what blocks the cluster. */
  get newestVerdict(): Verdict {
    return this.#judge.verdict({ isExplained: false });
  }

  /** The violations that the checker had reported by that event, or by the oldest one that is kept. */
  violationsAt(event: number): readonly Violation[] {
    return this.#verdicts.verdictAt(Math.max(this.discarded, event)).violations;
  }

  /** Returns the next or previous event with a milestone, or null if there is none. */
  nextMilestone(from: number, direction: -1 | 1): number | null {
    const next = this.#milestoneEvents.findIndex((event) => event > from);
    if (direction === 1) return this.#milestoneEvents[next] ?? null;
    const end = next === -1 ? this.#milestoneEvents.length : next;
    const before = this.#milestoneEvents[end - 1] === from ? end - 2 : end - 1;
    return this.#milestoneEvents[before] ?? null;
  }

  /**
   * Returns the event that was current at time `atMs`. If the run has not reached that time, returns the newest event.
   *
   * Events can be slightly out of time order. We stop just before the first event that is later than `atMs`. For
   * example, with events at 10, 30 and 20 ms, time 25 gives the event at 10 ms.
   */
  eventAtTime(atMs: number): number {
    const later = this.#records.firstEventAfter(atMs);
    return later === null ? this.total : later - 1;
  }

  /**
   * Returns the events that prove a violation, and the earlier events that led to them. Examples of such earlier events
   * are the sending of a message, a client's request, and the votes of a quorum.
   *
   * Events that the timeline has dropped are left out.
   */
  eventsOfEvidence(violation: Violation): EvidenceEvents {
    const proof: number[] = [];
    const texts: string[] = [];
    const senders: number[] = [];
    const nodes: NodeId[] = [];
    let decree = reportedDecreeOf(violation);
    for (const { node, incarnation, sequence, atMs, text, [subject]: about } of proofOf(violation)) {
      const event = this.#eventOfRecord({ node, incarnation, sequence }, this.eventAtTime(atMs));
      const record = event === null ? null : this.#records.recordAt(event);
      if (event === null || record === null) continue;
      proof.push(event);
      texts.push(text);
      const named = [...(about?.nodes ?? []), ...(node === null ? [] : [node])];
      pushAll(nodes, named);
      if (record.kind !== 'step') continue;
      decree ??= onlyDecreeOf(record);
      if (decree !== null) pushAll(senders, this.#quorumEvents(quorumReplyTest(record, decree), named, event));
      if (record.cause === null || isProposalOnRequest(record)) continue;
      const { from, incarnation: ofSender, step } = record.cause;
      const sent = this.#eventOfRecord({ node: from, incarnation: ofSender, sequence: step }, event);
      if (sent !== null) senders.push(sent);
      const asked = this.#requestEvent(record, event);
      if (asked !== null) senders.push(asked);
    }
    pushAll(
      nodes,
      [...proof, ...senders].flatMap((event) => this.#records.recordAt(event)?.node ?? []),
    );
    return { proof, texts, senders, nodes: [...new Set(nodes)], decree };
  }

  /**
   * For each of `nodes`, finds its first event that satisfies `isReply`. The search goes back from event `last`, at
   * most `lookBackEventCount` events.
   */
  #quorumEvents(isReply: ((record: StepRecord) => boolean) | null, nodes: readonly NodeId[], last: number): number[] {
    if (isReply === null || nodes.length === 0) return [];
    const events = new Map<NodeId, number>();
    for (let event = last; event > Math.max(this.discarded, last - lookBackEventCount); event--) {
      const record = this.#records.recordAt(event);
      if (record?.kind === 'step' && nodes.includes(record.node) && isReply(record)) events.set(record.node, event);
    }
    return [...events.values()];
  }

  /**
   * Returns the event number of the request whose answer a client receives in the given step. The search goes back from
   * event `last`. Returns null if the step has no answer, or if the request is not found.
   */
  #requestEvent({ node, effects }: StepRecord, last: number): number | null {
    const result = effects.find(({ type }) => type === 'respond');
    if (result?.type !== 'respond') return null;
    for (let event = last; event > Math.max(this.discarded, last - lookBackEventCount); event--) {
      const record = this.#records.recordAt(event);
      if (record?.kind !== 'step' || record.node !== node) continue;
      const isRequest = record.effects.some(
        (effect) =>
          effect.type === 'invoke' && effect.session === result.session && effect.sequence === result.sequence,
      );
      if (isRequest) return event;
    }
    return null;
  }

  /** Finds the event number of the record with this node, incarnation and sequence. Searches backwards from `last`. */
  #eventOfRecord(
    { node, incarnation, sequence }: { readonly node: NodeId | null; incarnation: number; sequence: number },
    last: number,
  ): number | null {
    for (let event = last; event > Math.max(this.discarded, last - lookBackEventCount); event--) {
      const record = this.#records.recordAt(event);
      if (record?.node !== node || record.sequence !== sequence) continue;
      if (record.node === null || record.incarnation === incarnation) return event;
    }
    return null;
  }

  /** Returns the record's position in the trace, or null if the record is no longer available. */
  eventOf(record: TraceRecord): number | null {
    const incarnation = record.node === null ? 0 : record.incarnation;
    return this.#eventOfRecord({ ...record, incarnation }, this.eventAtTime(record.atMs));
  }

  /** Returns null if the event has been discarded, or has not happened yet. */
  recordAt(event: number): TraceRecord | null {
    return this.#records.recordAt(event);
  }

  /** Returns the time of that event, in milliseconds of the run. */
  timeOf(event: number): number {
    return this.#records.recordAt(event)?.atMs ?? 0;
  }

  /** Returns the event number of the last checkpoint before `event`. */
  checkpointEventBefore(event: number): number {
    return this.#checkpointBefore(Math.max(this.discarded, event - 1)).event;
  }

  /** Replays the records between two events, and yields the log lines of each record. */
  *linesBetween(begin: number, end: number): Generator<readonly EventLogLine[]> {
    const start = this.#checkpointBefore(begin);
    const chronicle = start.eventLog();
    for (let event = start.event + 1; event <= end; event++) {
      const record = this.#records.recordAt(event);
      if (record === null) continue;
      const before = nextLineId(chronicle);
      chronicle.fold(record);
      const count = nextLineId(chronicle) - before;
      if (event > begin) yield count === 0 ? noLines : chronicle.lines.slice(-count);
    }
  }

  /**
   * Yields the messages that were sent between two events, in order. The messages are rebuilt from the records. Records
   * after `end` are read too, since they may show that a message was delivered or lost.
   */
  *messagesBetween(begin: number, end: number): Generator<readonly MessageView[]> {
    const start = this.#checkpointBefore(begin);
    const fold = start.messages();
    const open: MessageView[] = [];
    for (let event = start.event + 1; event <= end || (open.length > 0 && event <= this.total); event++) {
      const record = this.#records.recordAt(event);
      if (record === null) continue;
      const before = nextMessageId(fold);
      fold.fold(record);
      const count = nextMessageId(fold) - before;
      if (count > 0 && event > begin && event <= end) pushAll(open, fold.messages.slice(-count));
      if (event <= begin) continue;
      const newest = fold.messages.at(-1)?.id ?? 0;
      const next = open.findIndex(({ id }) => newest - id < fold.messagesMax);
      yield next === 0 || open.length === 0 ? noMessages : open.splice(0, next === -1 ? open.length : next);
    }
    if (open.length > 0) yield open;
  }

  /** Yields the kept records up to that event. */
  *recordsUntil(event: number): Generator<TraceRecord> {
    for (let next = this.discarded + 1; next <= event; next++) {
      const record = this.#records.recordAt(next);
      if (record !== null) yield record;
    }
  }

  /**
   * Returns the records that show how `decree` was decided, up to `event`. The result begins with older background
   * records, such as node starts. `isComplete` is false if records are missing.
   *
   * @param decree Pass null for the latest decrees.
   * @param marks How many extra blocks of events to read before the decree begins. The client's request may be there. A
   *   block has 8,000 events by default.
   * @param eventsMax Limits the work: we read at most twice this many events.
   */
  recordsOfDecree(
    decree: Decree | null,
    event: number,
    marks: number,
    eventsMax: number,
  ): { readonly records: Iterable<TraceRecord>; readonly isComplete: boolean } {
    const wanted = this.#decreeIndex.historyStartEvent(decree, event, marks);
    // If `decree` is null, go back no further than roughly `eventsMax` events.
    const latest = decree === null ? this.#decreeIndex.indexedEventBefore(event - eventsMax) : 0;
    const begin = Math.max(this.discarded, wanted, latest);
    const end = Math.min(event, begin + 2 * eventsMax);
    return { records: this.#recordsBetween(begin, end), isComplete: begin <= wanted && end === event };
  }

  /**
   * Returns the records from somewhat before `fromMs` to somewhat after `toMs`. The result begins with any older
   * records that are needed as background, such as node starts.
   */
  recordsAround(fromMs: number, toMs: number): Iterable<TraceRecord> {
    const begin = Math.max(
      this.discarded,
      this.#decreeIndex.indexedEventBefore(this.eventAtTime(fromMs) - lookBackEventCount),
    );
    return this.#recordsBetween(begin, this.eventAtTime(toMs + lateReportMaxMs));
  }

  /**
   * Returns the records with a lasting effect on the cluster, such as node starts and changes of speed or faults.
   * Callers must tolerate a few other records in the result. All of them come from the events up to `event`.
   */
  clusterStateRecords(event = this.total): Iterable<TraceRecord> {
    return this.#recordsBetween(event, event);
  }

  /**
   * Returns the records needed to explain `event`: normally all kept records up to `event`.
   *
   * If there are more than `eventsMax` records, we start where the current decree (Paxos instance) began. If there are
   * still too many, we return none.
   */
  explanationRecords(event: number, eventsMax = explanationEventsMax): Iterable<TraceRecord> {
    if (event - this.discarded <= eventsMax) return this.recordsUntil(event);
    const begin = Math.max(this.discarded, this.#decreeIndex.decreeOpeningEvent(event) - 1);
    return event - begin > eventsMax ? [] : this.#recordsBetween(begin, event);
  }

  *#recordsBetween(begin: number, end: number): Generator<TraceRecord> {
    for (const event of this.#decreeIndex.prerequisiteEvents(begin)) {
      const record = this.#records.singleRecordAt(event);
      if (record !== null) yield withoutCause(record);
    }
    for (let event = begin + 1; event <= end; event++) {
      const record = this.#records.recordAt(event);
      if (record !== null) yield record;
    }
  }

  /** Returns the newest checkpoint up to this event. */
  #checkpointBefore(event: number): Checkpoint {
    const [first] = this.#checkpoints;
    if (first === undefined) throw new Error('cannot show a past event, because no earlier state of the run was saved');
    const isBetter = (best: Checkpoint, each: Checkpoint): boolean => each.event <= event && each.event > best.event;
    return [...this.#checkpoints, ...this.#recentCheckpoints, ...this.#nearCheckpoints].reduce(
      (best, each) => (isBetter(best, each) ? each : best),
      first,
    );
  }

  #keepCheckpoint(): void {
    const event = this.total;
    const pack = this.#pack;
    const folds = this.#hasShortLists(event) ? withShortLists(this.#folds) : this.#folds;
    this.#checkpoints.push(
      pack === null ? memoryCheckpoint(event, folds, this.#hasPastLists) : packedCheckpoint(event, folds, pack),
    );
    if (this.total - this.discarded > this.#recordsMax) this.#discardOldest();
    while (this.#checkpoints.length > 2 && this.#records.packedBytes > this.#packedBytesMax) this.#discardOldest();
    if (this.#checkpoints.length <= this.#checkpointsMax) return;
    this.#spacing *= 2;
    this.#checkpoints = this.#checkpoints.filter((each, index) => index === 0 || each.event % this.#spacing === 0);
  }

  #keepRecentCheckpoint(): void {
    this.#recentCheckpoints = this.#hasShortLists(this.total)
      ? [...this.#recentCheckpoints.slice(-1), memoryCheckpoint(this.total, withShortLists(this.#folds))]
      : [];
  }

  /** Drops the oldest checkpoint, and the events between it and the next checkpoint. */
  #discardOldest(): void {
    this.#checkpoints.shift();
    const first = this.#checkpoints[0]?.event ?? 0;
    this.discarded = first;
    this.#records.discardUpTo(first, this.#decreeIndex.discardUpTo(first));
    this.#verdicts.discardBefore(first);
    this.steps.discardUpTo(first);
    this.#milestoneEvents = this.#milestoneEvents.filter((event) => event > first);
    this.#nearCheckpoints = this.#nearCheckpoints.filter(({ event }) => event >= first);
  }
}

const nextMessageId = ({ dropped, messages }: MessagesView): number => dropped + messages.length;

export const nextLineId = (chronicle: EventLog): number => chronicle.dropped + chronicle.lines.length;
