/** Compares a replay with its recording, and finds where the edited code first behaves differently. */
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import { dataAfter, writtenRecord } from '../core/saved-data.js';
import type { UserProtocol } from '../core/user-protocol.js';
import { fieldsOf, stateWords } from '../view/own-protocol-words.js';
import type { Schedule } from './schedule.js';
import { bodyOf, firstStart, typeOf } from './steps.js';
import type { TakenSteps } from './take-steps.js';

/** An effect as the user wrote it, with one for each receiver. What a node logs does not count. */
export type Action = {
  readonly kind: 'send' | 'save' | 'decide' | 'timer' | 'cancel' | 'error';
  /** The type of a message, the name of a timer, or a slot. */
  readonly name: string;
  /** The message or saved data as JSON, the decided value, or a timer's delay. */
  readonly data: string;
  readonly to?: NodeId;
};

/** `record` is of the replay. `number` is null after the last fault of a stall, where steps have no numbers. */
export type Difference = { readonly number: number | null; readonly record: StepRecord } & (
  | { readonly kind: 'state'; readonly before: string; readonly now: string }
  | ({ readonly kind: 'effects' } & { readonly [Part in 'removed' | 'added' | 'kept']: readonly Action[] })
);

/** Returns the first step with other effects. If a state differs earlier, the first such step comes before it. */
export function differencesOf(protocol: UserProtocol, schedule: Schedule, taken: TakenSteps): readonly Difference[] {
  const invariants = new Set([...schedule.invariants, ...Object.keys(protocol.invariants ?? {})]);
  const recorded = stepsByNode(schedule.origins.values());
  const replayed = stepsByNode(taken.run.records);
  const readBefore = createReader(recorded, invariants);
  const readNow = createReader(replayed, invariants);
  const pairs = [
    ...[...replayed].map(([node, [record]]) => ({ number: firstStart, original: recorded.get(node)?.[0], record })),
    ...[...taken.stepsByRecord].map(([record, { number, happening }]) => ({
      number: number <= schedule.steps.length ? number : null,
      original: schedule.origins.get(happening),
      record,
    })),
  ];
  const found: Difference[] = [];
  for (const { number, original, record } of pairs) {
    if (original?.kind !== 'step' || record?.kind !== 'step') continue;
    // The recording lacks a first start if the node was killed during it.
    if (number === firstStart && original.input.type === 'boot' && original.input.recovered.length > 0) continue;
    const before = readBefore(original);
    const now = readNow(record);
    const removed = without(before.actions, now.actions);
    const added = without(now.actions, before.actions);
    if (removed.length + added.length > 0)
      return [...found, { number, record, kind: 'effects', removed, added, kept: without(now.actions, added) }];
    const states = found.length === 0 ? differingStates(before.state, now.state) : null;
    if (states !== null) found.push({ number, record, kind: 'state', ...states });
  }
  return found;
}

function stepsByNode(records: Iterable<TraceRecord>): ReadonlyMap<NodeId, readonly StepRecord[]> {
  const steps = new Map<NodeId, StepRecord[]>();
  for (const record of records) if (record.kind === 'step') getOrAdd(steps, record.node, () => []).push(record);
  return steps;
}

/** A record has only the changes to a state or a disk. So the steps of each node must be read in their order. */
function createReader(
  steps: ReadonlyMap<NodeId, readonly StepRecord[]>,
  invariants: ReadonlySet<string>,
): (step: StepRecord) => { readonly actions: readonly Action[]; readonly state: string } {
  const nodes = new Map<NodeId, { read: number; disk: string; state: string }>();
  return (step) => {
    const node = getOrAdd(nodes, step.node, () => ({ read: 0, disk: '', state: '{}' }));
    const all = steps.get(step.node) ?? [];
    for (const { input, effects } of all.slice(node.read, all.indexOf(step, node.read) + 1)) {
      if (input.type === 'boot') {
        node.disk = input.recovered.reduce(dataAfter, '');
        node.state = '{}';
      }
      node.disk = effects.flatMap((effect) => writtenRecord(effect) ?? []).reduce(dataAfter, node.disk);
      node.state = effects.find((effect) => effect.type === 'state')?.text ?? node.state;
      node.read++;
    }
    return { actions: actionsOf(step, node.disk, invariants), state: node.state };
  };
}

function actionsOf({ effects }: StepRecord, disk: string, invariants: ReadonlySet<string>): readonly Action[] {
  const actions = effects.flatMap((effect, index): Action | Action[] => {
    const next = effects[index + 1];
    switch (effect.type) {
      case 'send': {
        const data = bodyOf(effect.message);
        const name = typeOf(data);
        return effect.to.map((to) => ({ kind: 'send', name, data, to }));
      }
      case 'decide':
        return { kind: 'decide', name: String(effect.decree), data: effect.proposal.value };
      case 'set-timer':
        return next?.type === 'timer-named' ? { kind: 'timer', name: next.name, data: String(effect.minMs) } : [];
      case 'timer-cancelled':
        return { kind: 'cancel', name: effect.name, data: '' };
      case 'print':
        // An error's text has a line number, which any edit may change.
        return effect.isStray && !invariants.has(effect.text) ? { kind: 'error', name: '', data: '' } : [];
      default:
        return [];
    }
  });
  const isSaved = effects.some((effect) => writtenRecord(effect) !== null);
  return isSaved ? [{ kind: 'save', name: '', data: disk }, ...actions] : actions;
}

/** Each of `others` removes one equal action. */
function without(actions: readonly Action[], others: readonly Action[]): readonly Action[] {
  const left = [...actions];
  for (const other of others) {
    const index = left.findIndex((action) => isSame(action, other));
    if (index >= 0) left.splice(index, 1);
  }
  return left;
}

/** The order of the fields does not count. */
const isSame = (a: Action, b: Action): boolean =>
  a.kind === b.kind &&
  a.name === b.name &&
  a.to === b.to &&
  (a.data === b.data || stateWords(a.data, b.data) + stateWords(b.data, a.data) === '');

/** Returns the fields that differ. One that the edit has added or removed is no difference in behaviour. */
function differingStates(before: string, now: string): { readonly before: string; readonly now: string } | null {
  if (before === now) return null;
  const old = fieldsOf(before);
  const present = fieldsOf(now);
  if (old === null || present === null) return { before, now };
  const names = [...old.keys()].filter((name) => present.has(name) && present.get(name) !== old.get(name));
  const wordsOf = (fields: typeof old): string => names.map((name) => `${name}=${fields.get(name)}`).join(' ');
  return names.length === 0 ? null : { before: wordsOf(old), now: wordsOf(present) };
}
