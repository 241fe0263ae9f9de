/**
 * Creates incorrect recordings from a correct one, each with one altered fact, such as a sent message. A "change" is a
 * function that returns the replacement for a matching fact. Each result has the change at a different position.
 */
import type { Effect, Input, PersistRecord } from '../../src/paxos/effect.js';
import type { Message } from '../../src/paxos/message.js';
import type { ProtocolEventsRecord, ProtocolEvent, StepRecord, TraceRecord } from '../../src/schema/trace.js';

/** Returns the facts that replace `fact`, or null if the change does not apply to it. */
type Changed<Fact> = (fact: Fact, record: StepRecord) => readonly Fact[] | null;

/** A change to a step: to one of its effects, or to a record that the node recovered from its disk. */
export type StepChange = {
  readonly effect?: Changed<Effect>;
  readonly held?: Changed<PersistRecord>;
  /** Replaces all effects of a step, or returns null. */
  readonly step?: (record: StepRecord) => readonly Effect[] | null;
};

export type FactChange = (fact: ProtocolEvent, record: ProtocolEventsRecord) => readonly ProtocolEvent[] | null;

/** Changes effects of this type. `change` returns null to leave an effect unchanged. */
export function effect<Type extends Effect['type']>(
  type: Type,
  change: (fact: Effect & { type: Type }, record: StepRecord) => readonly Effect[] | null,
): StepChange {
  const isIt = (fact: Effect): fact is Effect & { type: Type } => fact.type === type;
  return { effect: (fact, record) => (isIt(fact) ? change(fact, record) : null) };
}

export function written<Type extends PersistRecord['type']>(
  type: Type,
  change: (fact: PersistRecord & { type: Type }) => readonly PersistRecord[] | null,
): StepChange {
  const isIt = (fact: PersistRecord): fact is PersistRecord & { type: Type } => fact.type === type;
  return effect('persist', ({ record }) => {
    const changed = isIt(record) ? change(record) : null;
    return changed === null ? null : changed.map((each) => ({ type: 'persist', record: each }));
  });
}

export function sent<Type extends Message['type']>(
  type: Type,
  change: (message: Message & { type: Type }) => Message | null,
): StepChange {
  const isIt = (message: Message): message is Message & { type: Type } => message.type === type;
  return effect('send', (send) => {
    const message = isIt(send.message) ? change(send.message) : null;
    return message === null ? null : [{ ...send, message }];
  });
}

/** Alters the records of this type that a restarting node recovered from its disk. */
export function held<Type extends PersistRecord['type']>(
  type: Type,
  change: (fact: PersistRecord & { type: Type }) => readonly PersistRecord[] | null,
): StepChange {
  const isIt = (fact: PersistRecord): fact is PersistRecord & { type: Type } => fact.type === type;
  return { held: (fact) => (isIt(fact) ? change(fact) : null) };
}

/** Returns up to `most` recordings, each changed at one place. The places are spread over the recording. */
export function wrongRuns(
  records: readonly TraceRecord[],
  { effect: ofEffect, held: ofDisk, step: ofStep }: StepChange,
  most: number,
): readonly (readonly TraceRecord[])[] {
  const versions: { readonly at: number; readonly record: TraceRecord }[] = [];
  for (const [at, record] of records.entries()) {
    if (record.kind !== 'step') continue;
    for (const effects of ofEffect === undefined ? [] : replaced(record.effects, (fact) => ofEffect(fact, record))) {
      versions.push({ at, record: { ...record, effects } });
    }
    const allEffects = ofStep?.(record) ?? null;
    if (allEffects !== null) versions.push({ at, record: { ...record, effects: allEffects } });
    const { input } = record;
    if (ofDisk === undefined || input.type !== 'boot') continue;
    for (const recovered of replaced(input.recovered, (fact) => ofDisk(fact, record))) {
      const changed: Input = { ...input, recovered };
      versions.push({ at, record: { ...record, input: changed } });
    }
  }
  return spread(versions, most).map(({ at, record }) => records.with(at, record));
}

/** Returns incorrect recordings at trace level `decisions`, as `wrongRuns` does at level `steps`. */
export function wrongFacts(
  records: readonly TraceRecord[],
  change: FactChange,
  most: number,
): readonly (readonly TraceRecord[])[] {
  const versions = records.flatMap((record, at) => {
    if (record.kind !== 'facts') return [];
    return replaced(record.facts, (fact) => change(fact, record)).map((facts) => ({
      at,
      record: { ...record, facts },
    }));
  });
  return spread(versions, most).map(({ at, record }) => records.with(at, record));
}

/** Returns all copies of the list in which exactly one fact is changed. */
function replaced<Fact>(facts: readonly Fact[], change: (fact: Fact) => readonly Fact[] | null): (readonly Fact[])[] {
  return facts.flatMap((fact, at) => {
    const instead = change(fact);
    return instead === null ? [] : [[...facts.slice(0, at), ...instead, ...facts.slice(at + 1)]];
  });
}

function spread<Thing>(things: readonly Thing[], most: number): readonly Thing[] {
  if (things.length <= most) return things;
  return Array.from({ length: most }, (_, index) => things[Math.floor((index * things.length) / most)] as Thing);
}
