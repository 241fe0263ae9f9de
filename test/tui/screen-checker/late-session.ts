/**
 * Makes a simulation or a recording arrive as a live run does. Each node's reports come in order, but late, some of
 * them later than the reorder buffer waits, and a kill may lose the last ones. Timestamps go on in a pause, and a
 * change of pace is a record. A simulation can be held, as for a screen that is behind.
 */
import { getOrAdd } from '../../../src/collections/update.js';
import type { Random } from '../../../src/faults/random.js';
import type { NodeId } from '../../../src/paxos/ballot.js';
import { type RecordListener, requestAccepted, type Session } from '../../../src/schema/session.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { pick } from '../../../src/sim/schedules/faults.js';
import type { WallClock } from '../../../src/sim/simulated-session.js';

const lagsMs = [0, 5, 20, 50, 50, 50, 50, 50, 50, 120, 120, 400, 2_500];

/** The run's own time must pass as fast as `wallClock`, except in its pauses. */
export function lateSession(run: Session, wallClock: WallClock, random: Random): Session {
  const arrived: TraceRecord[] = [];
  const listeners = new Set<RecordListener>();
  const unreported = new Map<NodeId, TraceRecord[]>();
  let supervisorSequence = 0;
  let holds = false;
  let pausedMs = 0;
  let pause: { readonly wallMs: number } | null = null;

  const deliver = (records: readonly TraceRecord[]): void => {
    arrived.push(...records);
    for (const listener of listeners) listener(records);
  };
  const report = (node: NodeId): void => deliver(unreported.get(node)?.splice(0) ?? []);
  const supervise = (record: TraceRecord): void => deliver([{ ...record, sequence: supervisorSequence++ }]);

  function take(record: TraceRecord): void {
    const atMs = record.atMs + pausedMs + (pause === null ? 0 : wallClock.nowMs() - pause.wallMs);
    const { node } = record;
    if (node !== null) {
      const count = getOrAdd(unreported, node, () => []).push({ ...record, atMs });
      if (count === 1) wallClock.after(pick(random, lagsMs), () => report(node));
    } else if (record.kind === 'pause') {
      pausedMs = atMs - record.atMs;
      pause = record.change === 'resumed' ? null : { wallMs: wallClock.nowMs() };
      supervise({ ...record, atMs, runningMs: record.atMs, kind: holds ? 'hold' : 'pause' });
    } else {
      // The supervisor reads a worker's connection to its end, but a killed worker may not have written all.
      if (record.kind === 'process' && record.event.type === 'exited') {
        if (record.event.signal === 'SIGKILL' && pick(random, [true, false])) unreported.delete(record.subject);
        report(record.subject);
      }
      if (record.kind === 'end') for (const each of unreported.keys()) report(each);
      supervise({ ...record, atMs });
    }
  }

  run.subscribe((records) => records.forEach(take));
  return {
    kind: 'live',
    mayControl: run.mayControl,
    ended: run.ended,
    close: () => run.close(),
    async holdUntil(isReady) {
      if (pause !== null || !run.mayControl) return isReady();
      holds = true;
      await run.request({ type: 'pause-cluster' });
      await isReady();
      await run.request({ type: 'resume-cluster' });
      holds = false;
    },
    subscribe(listener) {
      listener([...arrived]);
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    async request(request) {
      if (request.type !== 'pace') return run.request(request);
      supervise({ kind: 'pace', node: null, incarnation: 1, sequence: 0, atMs: wallClock.nowMs(), pace: request.pace });
      return requestAccepted;
    },
  };
}

/** A session that gives out each record of a recording at its time. */
export function playedSession(recording: readonly TraceRecord[], wallClock: WallClock): Session {
  return {
    kind: 'live',
    mayControl: false,
    ended: new Promise(() => {}),
    close: async () => {},
    request: async () => ({ ok: false, reason: 'this run is played from a recording' }),
    subscribe(listener) {
      listener(recording.slice(0, 1));
      for (const record of recording.slice(1)) wallClock.after(record.atMs, () => listener([record]));
      return () => {};
    },
  };
}
