/** Observes a session. It keeps the records, and lets a test wait for a certain record instead of a fixed time. */
import type { Session } from '../../src/schema/session.js';
import type { ProcessEvent, ProcessRecord, TraceRecord } from '../../src/schema/trace.js';
import { within } from '../waiting.js';

export type Observer = {
  readonly records: readonly TraceRecord[];
  /** Resolves with the first record, past or future, that matches the predicate. */
  until<Found extends TraceRecord>(holds: (record: TraceRecord) => record is Found): Promise<Found>;
  untilSome(holds: (record: TraceRecord) => boolean): Promise<TraceRecord>;
  events(node: number): readonly ProcessEvent[];
  stop(): void;
};

export function observe(session: Session): Observer {
  const records: TraceRecord[] = [];
  const waiting = new Set<() => void>();
  const stop = session.subscribe((batch) => {
    records.push(...batch);
    for (const check of [...waiting]) check();
  });
  const untilSome = (holds: (record: TraceRecord) => boolean): Promise<TraceRecord> =>
    within(
      new Promise<TraceRecord>((resolve) => {
        let checked = 0;
        const check = (): void => {
          const found = records.slice(checked).find(holds);
          checked = records.length;
          if (found === undefined) return;
          waiting.delete(check);
          resolve(found);
        };
        waiting.add(check);
        check();
      }),
      { wanted: `a record with ${holds}`, seen: () => records.slice(-20) },
    );
  return {
    records,
    until: async <Found extends TraceRecord>(holds: (record: TraceRecord) => record is Found) =>
      (await untilSome(holds)) as Found,
    untilSome,
    events: (node) => records.flatMap((record) => (isProcess(record) && record.subject === node ? [record.event] : [])),
    stop,
  };
}

export function isProcess(record: TraceRecord): record is ProcessRecord {
  return record.kind === 'process';
}

/** Returns a predicate for the process record with this node, event type and incarnation. */
export function processEvent(node: number, type: ProcessEvent['type'], incarnation = 1) {
  return (record: TraceRecord): record is ProcessRecord =>
    isProcess(record) &&
    record.subject === node &&
    record.subjectIncarnation === incarnation &&
    record.event.type === type;
}
