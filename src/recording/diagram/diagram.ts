/**
 * The model of a space-time diagram. Each node has a vertical lifeline, each event is a point on a lifeline (a
 * `Moment`), and each message is an arrow. The other files in this folder draw this model.
 */
import type { NodeId } from '../../paxos/ballot.js';
import { labelOf, rolesOf, type Wording, wordingOf } from '../../paxos/configuration.js';
import { type Protocol, protocolOf } from '../../protocols/layouts.js';
import type { Role } from '../../paxos/layout.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { Message } from '../../paxos/message.js';
import type { NodeRecord, ProcessRecord, RunStartRecord, StepRecord, TraceRecord } from '../../schema/trace.js';
import { lifelineOrder } from '../../views/diagram/drawing.js';
import { diagramNamesOf, turningPointWords } from '../../views/diagram/row-text.js';
import { isHeartbeat } from '../../views/words/message-words.js';
import { hasEffect, type SentCopy, sentCopiesOf, withoutCause } from '../../views/trace/step.js';
import { type FateChange, SentMessages } from '../../views/trace/sent-messages.js';
import { TurningPointFold } from '../../views/trace/turning-points.js';
import { markOfProcess, marksOfStep } from './marks.js';
import { CausalOrder } from '../../checker/verdict/causal.js';
import type { Mark } from '../../views/diagram/event-marks.js';

export type Lifeline = {
  readonly node: NodeId;
  readonly label: string;
  readonly roles: readonly Role[];
  /** Whether several nodes of the same role share the lifeline. `node` is the first of these nodes. */
  readonly isShared: boolean;
};

/**
 * A moment is an event of a node, drawn as a point on its lifeline. Moments are sorted by time, and a cause comes
 * before its effect.
 */
export type Moment = {
  readonly node: NodeId;
  readonly atMs: number;
  readonly marks: readonly Mark[];
  /** Consequences for the whole cluster, such as a chosen value or a new leader. */
  readonly clusterNotes: readonly string[];
};

type ArrowOutcome = 'delivered' | 'lost' | 'refused' | 'no receiver' | 'unseen';

export type Arrow = {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: Message;
  /** Index in `moments` of the point where the arrow starts. Null if the message was sent outside the time window. */
  readonly sentMomentIndex: number | null;
  /**
   * Index in `moments` of the point where the message arrived or was lost. Null if this happened outside the time
   * window, or if the receiver was down.
   */
  readonly endMomentIndex: number | null;
  /** The fate of the message. 'unseen' means that it had not arrived by the end of the time window. */
  readonly deliveryOutcome: ArrowOutcome;
  /**
   * Whether the message has several receivers. If so, each arrow is labelled near its receiver, so that the labels do
   * not overlap.
   */
  readonly hasManyReceivers: boolean;
  /** Whether this is a copy of a message that has already arrived. */
  readonly isDuplicate: boolean;
};

export type Diagram = {
  readonly title: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly lifelines: readonly Lifeline[];
  readonly moments: readonly Moment[];
  readonly arrows: readonly Arrow[];
  readonly wording: Wording;
};

/** Maximum number of cluster-wide changes, such as a chosen value or a new leader, that are shown for one event. */
const turningPointsPerEventMax = 100;

/** Creates the diagram. `records` begins with the first record of the run. */
export function diagramOf(run: RunStartRecord, records: readonly TraceRecord[], selection: DiagramSelection): Diagram {
  const { configuration, title } = run.preset;
  const wording = wordingOf(configuration);
  const drawing = new DiagramBuilder(selection, protocolOf(configuration), wording);
  const turns = new TurningPointFold(turningPointsPerEventMax);
  turns.fold(run);
  const diagramNames = diagramNamesOf(configuration);
  for (const happening of nodeEventsOf(records)) {
    const before = turns.turningPoints.at(-1)?.id ?? -1;
    turns.fold(happening.record);
    const fresh = turns.turningPoints.filter(({ id }) => id > before);
    drawing.addEvent(
      happening,
      fresh.flatMap(({ change }) => (change.type === 'presence' ? [] : turningPointWords(change, diagramNames))),
    );
  }
  const { moments, arrows } = drawing.momentsAndArrows();
  const busy = new Set([...moments.map(({ node }) => node), ...arrows.flatMap(({ from, to }) => [from, to])]);
  // The configuration does not list clients that were started by hand, so we also include every node that appears in
  // the events.
  const lifelines = [...new Set([...lifelineOrder(configuration), ...busy])]
    .filter((node) => (selection.nodes === null ? busy.has(node) : selection.nodes.has(node)))
    .map((node) => ({
      node,
      label: labelOf(configuration, node),
      roles: rolesOf(configuration, node),
      isShared: false,
    }));
  return {
    title,
    fromMs: selection.fromMs,
    toMs: selection.toMs,
    lifelines,
    wording,
    moments,
    arrows,
  };
}

class DiagramBuilder {
  readonly #moments: Moment[] = [];
  readonly #arrows: Arrow[] = [];
  readonly #sent = new SentMessages<DrawnCopy>();

  constructor(
    private readonly selection: DiagramSelection,
    private readonly protocol: Protocol,
    private readonly wording: Wording,
  ) {}

  momentsAndArrows(): { readonly moments: readonly Moment[]; readonly arrows: readonly Arrow[] } {
    // No record of the receiver tells the end of these messages.
    const unfinished = [...this.#sent.all()].flatMap(({ copy, fate: { end } }) =>
      (end === null || end === 'no receiver') && copy.sentMomentIndex !== null && !isHeartbeat(copy.message)
        ? arrowOf(copy, null, end ?? 'unseen')
        : [],
    );
    return withoutEmptyMoments(this.#moments, [...this.#arrows, ...unfinished]);
  }

  /**
   * Adds a node's event to the diagram.
   *
   * @param rules Notes to draw across all lifelines, for example that a value was chosen.
   */
  addEvent(happening: NodeEvent, rules: readonly string[]): void {
    const { node, atMs, record } = happening;
    if (atMs > this.selection.toMs || !isSelected(this.selection, node)) return;
    if (record.kind === 'process') {
      const mark = markOfProcess(record);
      if (mark !== null && isInWindow(this.selection, atMs))
        this.#moments.push({ node, atMs, marks: [mark], clusterNotes: [] });
    }
    const [change] = this.#sent.fold(record);
    if (record.kind === 'step') this.#addStep(happening, record, rules, change);
    else if ((change?.event === 'lost' || change?.event === 'refused') && isInWindow(this.selection, atMs)) {
      this.#arrows.push(arrowOf(change.copy, this.#moments.length, change.event));
      this.#moments.push({ node, atMs, marks: [], clusterNotes: [] });
    }
  }

  #addStep(
    { node, atMs }: NodeEvent,
    record: StepRecord,
    clusterNotes: readonly string[],
    arrival: FateChange<DrawnCopy> | undefined,
  ): void {
    const { input, cause } = record;
    const marks = marksOfStep(record, this.protocol, this.wording);
    // The diagram has no arrows for messages that a node sends to itself.
    const sends = sentCopiesOf(record).filter(({ to }) => to !== node && isSelected(this.selection, to));
    const isArrival = input.type === 'message' && cause !== null && cause.from !== node;
    const isArrivalShown = isArrival && isSelected(this.selection, cause.from);
    const isShown = isInWindow(this.selection, atMs);
    const moment = isShown && (marks.length > 0 || sends.length > 0 || isArrivalShown) ? this.#moments.length : null;
    if (moment !== null) this.#moments.push({ node, atMs, marks, clusterNotes });
    // Draw the arrow of a heartbeat only if the receiver did something visible, such as learn a decision.
    const isNews = isArrivalShown && (marks.length > 0 || !isHeartbeat(input.message));
    if (isNews && moment !== null) {
      // The record of the sender may be missing.
      const unknown = { key: cause, to: node, message: input.message, hasManyReceivers: true, sentMomentIndex: null };
      const isDuplicate = arrival?.before.end === 'arrived';
      this.#arrows.push({ ...arrowOf(arrival?.copy ?? unknown, moment, 'delivered'), isDuplicate });
    }
    for (const copy of sends) this.#sent.add({ ...copy, sentMomentIndex: moment });
  }
}

type DrawnCopy = SentCopy & Pick<Arrow, 'sentMomentIndex'>;

const arrowOf = (
  { key, to, message, sentMomentIndex, hasManyReceivers }: DrawnCopy,
  endMomentIndex: number | null,
  deliveryOutcome: ArrowOutcome,
): Arrow => ({
  from: key.from,
  to,
  message,
  sentMomentIndex,
  endMomentIndex,
  deliveryOutcome,
  hasManyReceivers,
  isDuplicate: false,
});

/** Removes the moments that have nothing to draw: no text and no arrow. */
function withoutEmptyMoments(
  moments: readonly Moment[],
  arrows: readonly Arrow[],
): { readonly moments: readonly Moment[]; readonly arrows: readonly Arrow[] } {
  const touched = new Set(arrows.flatMap(({ sentMomentIndex, endMomentIndex }) => [sentMomentIndex, endMomentIndex]));
  const places = new Map<number, number>();
  const kept = moments.filter(({ marks }, index) => {
    const isKept = marks.length > 0 || touched.has(index);
    if (isKept) places.set(index, places.size);
    return isKept;
  });
  const placeOf = (moment: number | null): number | null => (moment === null ? null : (places.get(moment) ?? null));
  return {
    moments: kept,
    arrows: arrows.map((arrow) => ({
      ...arrow,
      sentMomentIndex: placeOf(arrow.sentMomentIndex),
      endMomentIndex: placeOf(arrow.endMomentIndex),
    })),
  };
}

// Sorts the steps in causal order, so that no arrow points upward. Timestamps alone are not enough: with clock skew, a
// message can seem to arrive before it was sent.

type NodeEvent = { readonly node: NodeId; readonly atMs: number; readonly record: NodeRecord | ProcessRecord };

/** Minimum time between a send and its arrival in a diagram. One microsecond is the resolution of timestamps. */
const receiptDelayMinMs = 0.001;

function nodeEventsOf(records: readonly TraceRecord[]): readonly NodeEvent[] {
  const happenings: NodeEvent[] = [];
  const lastAtMs = new Map<NodeId, number>();
  const sentAtMs = new Map<string, number>();
  const order = new CausalOrder({
    deliver: (record) => {
      const cause =
        record.kind === 'step' && record.cause !== null ? sentAtMs.get(stepKeyText(record.cause)) : undefined;
      const notBefore = Math.max(
        lastAtMs.get(record.node) ?? 0,
        (cause ?? Number.NEGATIVE_INFINITY) + receiptDelayMinMs,
      );
      const atMs = Math.max(record.atMs, notBefore);
      lastAtMs.set(record.node, atMs);
      if (record.kind === 'step' && hasEffect(record, 'send')) {
        const { node: from, incarnation, sequence: step } = record;
        sentAtMs.set(stepKeyText({ from, incarnation, step }), atMs);
      }
      happenings.push({ node: record.node, atMs, record });
    },
    onGap: () => {}, // A diagram can be drawn even if some records are missing.
    onMissingCause: () => {},
  });
  for (const record of records) {
    order.fold(record);
    if (record.kind === 'process') happenings.push({ node: record.subject, atMs: record.atMs, record });
  }
  order.endTrace();
  // The sort is stable, so events with equal times stay in causal order.
  return happenings.sort((a, b) => a.atMs - b.atMs);
}

const stepKeyText = ({ from, incarnation, step }: Omit<MessageKey, 'part'>): string => `${from} ${incarnation} ${step}`;

// The part of a recording that a diagram shows.

export type DiagramSelection = {
  /** Start of the time window, in milliseconds since the start of the run. The window includes `fromMs` and `toMs`. */
  readonly fromMs: number;
  readonly toMs: number;
  /** The nodes to show. Null selects every node that does something in the time window. */
  readonly nodes: ReadonlySet<NodeId> | null;
};

export const isInWindow = ({ fromMs, toMs }: DiagramSelection, atMs: number): boolean => atMs >= fromMs && atMs <= toMs;
export const isSelected = ({ nodes }: DiagramSelection, node: NodeId): boolean => nodes === null || nodes.has(node);

// Collects the records for drawing a time window. To save memory, we drop most records from long before the window. We
// keep the ones that still matter, such as a change of leader (see `hasLastingEffect`).

/**
 * We start to drop old records once this many are in memory. Records inside the diagram's time window are never
 * dropped, so memory may still have to hold more.
 */
const keptRecordsMax = 40_000;
/**
 * The share of `keptRecordsMax` reserved for records just before the diagram's time window. We need those records to
 * find the messages in flight at the start of the window.
 */
const recordsBeforeWindowRatio = 0.25;
/** Maximum time by which a record may be out of order in the recording, since workers send records in batches. */
const lateRecordToleranceMs = 5_000;

export class TimeWindowRecords {
  keptRecords: TraceRecord[] = [];
  /** Whether reading stopped early because the time window has too many records. */
  isIncomplete = false;
  readonly #lookBackLength: number;

  /** `isEnough` tells whether the given records already fill a diagram. If so, we stop reading. */
  constructor(
    private readonly window: Pick<DiagramSelection, 'fromMs' | 'toMs'>,
    private readonly isEnough: (records: readonly TraceRecord[]) => boolean,
    private keptMax = keptRecordsMax,
  ) {
    this.#lookBackLength = keptMax * recordsBeforeWindowRatio;
  }

  /** Adds a record. Returns whether more records are needed. */
  add(record: TraceRecord): boolean {
    this.keptRecords.push(record);
    if (this.keptRecords.length < this.keptMax) return true;
    if (record.atMs > this.window.toMs + lateRecordToleranceMs) return false;
    this.#dropOldRecords();
    if (this.keptRecords.length * 2 < this.keptMax) return true;
    this.isIncomplete = this.isEnough(this.keptRecords);
    this.keptMax = this.keptRecords.length * 2;
    return !this.isIncomplete;
  }

  #dropOldRecords(): void {
    const begin = this.keptRecords.findIndex(({ atMs }) => atMs >= this.window.fromMs);
    const recent = (begin < 0 ? this.keptRecords.length : begin) - this.#lookBackLength;
    if (recent <= 0) return;
    const gone = this.keptRecords.slice(0, recent);
    // From `gone`, keep each node's last record. The causal sort waits for the sender's records before it places a
    // received message. Dropping all records of a sender would stall the sort.
    const last = new Map(gone.map((record) => [record.node, record]));
    const left = gone.filter((record) => last.get(record.node) === record || hasLastingEffect(record));
    this.keptRecords = [...left.map(withoutCause), ...this.keptRecords.slice(recent)];
  }
}

/** Whether the record is needed to interpret later ones. Examples are a boot, a membership change and a new leader. */
function hasLastingEffect(record: TraceRecord): boolean {
  if (record.node === null) return true;
  if (record.kind !== 'step') return false;
  const { input, effects } = record;
  const lasts = ({ type }: { readonly type: string }): boolean =>
    type === 'configured' || type === 'elected' || type === 'adopted';
  return input.type === 'boot' || effects.some(lasts);
}
