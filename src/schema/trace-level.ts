/**
 * Filters what a node reports, according to its trace level: either every step, or only protocol events and counts.
 * Both workers and simulated nodes use this code.
 */
import type { NodeId } from '../paxos/ballot.js';
import type { Effect, Input } from '../paxos/effect.js';
import type { Report } from '../paxos/node-runner.js';
import { appendProtocolEvents } from './facts.js';
import type {
  ActivityCountsRecord,
  ProtocolEventsRecord,
  DeliveryFaultRecord,
  ProtocolEvent,
  RefusedDatagramRecord,
  StepRecord,
  DiskSyncRecord,
} from './trace.js';
import type { TraceLevel } from './preset.js';
import { takesTypedRequest } from './session.js';

type WithoutRecordHeader<Kind> = Omit<Kind, 'node' | 'incarnation' | 'sequence' | 'atMs'>;

/**
 * A record that no protocol step produces: an injected network fault, a refused datagram, a disk sync, or a dump of the
 * node's state for a new dashboard. The dump has the form of a `StepRecord`.
 */
export type NodeObservation =
  | WithoutRecordHeader<DeliveryFaultRecord>
  | WithoutRecordHeader<RefusedDatagramRecord>
  | WithoutRecordHeader<DiskSyncRecord>
  | WithoutRecordHeader<StepRecord>;
export type ReducedReport = Report<
  NodeObservation | WithoutRecordHeader<ProtocolEventsRecord> | WithoutRecordHeader<ActivityCountsRecord>
>;

export type TraceReducer = {
  report(report: Report<NodeObservation>, atMs: number): void;
  /** Reports the buffered events and the counts, if they are due. Call it regularly, even if nothing happens. */
  tick(atMs: number): void;
  /** Reports all buffered events and counts at once, even if they are not due. */
  flush(): void;
};

/** Minimum time between two reports of counts. */
export const activityCountsIntervalMs = 250;

/** Maximum number of events in a batch. A full batch is reported at once, without waiting for `batchDelayMs`. */
const batchedEventsMax = 256;

/**
 * Creates a filter for a node's reports, which passes on only what the trace level needs. Protocol events are buffered
 * for up to `batchDelayMs` and sent in batches, so a killed process loses the latest ones. Call `tick` every
 * `batchDelayMs`.
 */
export function createTraceReducer(
  { level, self, batchDelayMs }: { readonly level: TraceLevel; readonly self: NodeId; readonly batchDelayMs: number },
  emitReport: (told: ReducedReport) => void,
): TraceReducer {
  if (level === 'steps') return { report: emitReport, tick: () => {}, flush: () => {} };
  const counter = createActivityCounter(self);
  let sequence = 0;
  let countedAtMs = 0;
  let facts: ProtocolEvent[] = [];
  let heldSinceMs = 0;
  const observe = (
    observation: WithoutRecordHeader<ProtocolEventsRecord> | WithoutRecordHeader<ActivityCountsRecord>,
  ): void => emitReport({ type: 'observation', sequence: sequence++, observation });
  const emitFacts = (): void => {
    if (facts.length === 0) return;
    const told = facts;
    facts = [];
    observe({ kind: 'facts', facts: told });
  };
  const emitCounts = (): void => {
    const counts = counter.takeCounts();
    if (counts !== null) observe(counts);
  };
  const tick = (atMs: number): void => {
    if (atMs - heldSinceMs >= batchDelayMs || facts.length >= batchedEventsMax) emitFacts();
    if (atMs - countedAtMs < activityCountsIntervalMs) return;
    countedAtMs = atMs;
    emitCounts();
  };
  return {
    report(report, atMs) {
      if (report.type === 'observation') counter.countObservation(report.observation);
      else {
        counter.countStep(report.input, report.effects, atMs);
        if (facts.length === 0) heldSinceMs = atMs;
        if (level === 'decisions') appendProtocolEvents(facts, report.input, report);
        // Without counts that show the new work, the run would seem to be done.
        if (report.input.type === 'load' || takesTypedRequest(report)) emitCounts();
      }
      tick(atMs);
    },
    tick,
    flush() {
      emitFacts();
      emitCounts();
    },
  };
}

function createActivityCounter(self: NodeId) {
  const counts = { steps: 0, received: 0, sent: 0, lost: 0, refused: 0, syncs: 0, invoked: 0, answered: 0 };
  const latencies = createLatencyCounter();
  const startTimes = createOperationStartTimes();
  let requestedWorkload: Pick<ActivityCountsRecord, 'workload'> = {};
  let typed = 0;
  let isNew = false;

  const count = (effect: Effect, atMs: number): void => {
    switch (effect.type) {
      case 'send':
        counts.sent += effect.to.length - (effect.to.includes(self) ? 1 : 0);
        break;
      case 'invoke':
        counts.invoked++;
        startTimes.addStartTime(effect.sequence, atMs);
        break;
      case 'respond': {
        counts.answered++;
        const sinceMs = startTimes.takeStartTime(effect.sequence);
        if (sinceMs !== null) latencies.add(Math.round((atMs - sinceMs) * 1000));
      }
    }
  };

  return {
    countStep(input: Input, effects: readonly Effect[], atMs: number): void {
      isNew = true;
      counts.steps++;
      if (input.type === 'message' && input.from !== self) counts.received++;
      else if (input.type === 'load') requestedWorkload = { workload: input.workload };
      else if (takesTypedRequest({ input, effects })) typed++;
      for (const effect of effects) count(effect, atMs);
    },
    countObservation(seen: NodeObservation): void {
      if (seen.kind === 'step') return;
      isNew = true;
      if (seen.kind === 'sync') counts.syncs++;
      else if (seen.kind === 'refused') counts.refused += seen.datagrams;
      else if (seen.fate === 'lost') counts.lost++;
    },
    /** Returns the counts, or null if nothing has happened since the last call. */
    takeCounts(): WithoutRecordHeader<ActivityCountsRecord> | null {
      if (!isNew) return null;
      isNew = false;
      const requested = typed === 0 ? requestedWorkload : { typed, ...requestedWorkload };
      return { kind: 'counts', ...counts, ...requested, latencies: latencies.takeCounts() };
    },
  };
}

/**
 * Maximum number of pending operations whose start times we keep for one client. Beyond this limit, the oldest start
 * times are dropped. A client of a replicated log never exceeds the limit.
 */
const pendingOperationsMax = 32_768;

/** Creates a ring buffer for the start times of operations. An operation's sequence number determines its index. */
function createOperationStartTimes() {
  let sequences = new Uint32Array(0);
  let timesMs = new Float64Array(0);
  return {
    addStartTime(sequence: number, atMs: number): void {
      if (sequences.length === 0) {
        sequences = new Uint32Array(pendingOperationsMax);
        timesMs = new Float64Array(pendingOperationsMax);
      }
      sequences[sequence % pendingOperationsMax] = sequence;
      timesMs[sequence % pendingOperationsMax] = atMs;
    },
    /** Returns the start time and removes it. The result is null if the start time is unknown. */
    takeStartTime(sequence: number): number | null {
      const place = sequence % pendingOperationsMax;
      if (sequence === 0 || sequences[place] !== sequence) return null;
      sequences[place] = 0;
      return timesMs[place] ?? null;
    },
  };
}

/** A latency in microseconds, and the number of operations that had it. */

type LatencyCount = { readonly us: number; readonly count: number };

/**
 * Latencies up to this many microseconds are kept exactly. Longer ones are rounded up by at most 1/32 of their value.
 */
const exactMicrosecondsMax = 64;

export type LatencyCounter = {
  add(us: number): void;
  /** Returns the counts since the last call, sorted by latency, shortest first. */
  takeCounts(): readonly LatencyCount[];
};

export function createLatencyCounter(): LatencyCounter {
  let counts = new Map<number, number>();
  /**
   * The latest latency, and how many times in a row it occurred. Counting repeats here is faster than updating the
   * `counts` map for each one.
   */
  const row = { us: 0, count: 0 };
  const count = (): void => {
    if (row.count === 0) return;
    const rounded = roundUpLatency(row.us);
    counts.set(rounded, (counts.get(rounded) ?? 0) + row.count);
    row.count = 0;
  };
  return {
    add(us) {
      if (us !== row.us) count();
      row.us = us;
      row.count++;
    },
    takeCounts() {
      count();
      const taken = [...counts].map(([us, count]) => ({ us, count })).sort((a, b) => a.us - b.us);
      counts = new Map();
      return taken;
    },
  };
}

function roundUpLatency(us: number): number {
  let step = 1;
  while (us / step > exactMicrosecondsMax) step *= 2;
  return Math.ceil(us / step) * step;
}
