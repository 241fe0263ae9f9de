/** Computes a replica's copy of the data by executing the decided commands. The trace does not contain the data. */
import type { NodeId, Slot } from '../../../paxos/ballot.js';
import { parseFields, parsePairs } from '../../../paxos/encoding/base-36.js';
import { createExecutor, type Executor, executeBatch } from '../core/state-machine.js';
import type { AppName } from '../../../paxos/settings/app.js';
import { type SlotsView, decidedBatchAt } from '../../../views/trace/slots.js';
import { hasCodeOf } from '../core/apps/custom.js';

type StoreEntry = readonly [name: string, value: string];

export type ReplicaStore =
  | { readonly kind: 'known'; readonly entries: readonly StoreEntry[] }
  /** The file of the user's application is not loaded. */
  | { readonly kind: 'no-code' }
  /** The replicas have a deliberate bug, so they may not have executed what was decided. */
  | { readonly kind: 'broken' }
  /** The dashboard does not have the commands of this slot. */
  | { readonly kind: 'missing-slot'; readonly slot: number };

/** `store` is null until it is asked for after the newest slot. */
type Replay = { readonly executor: Executor; nextSlot: number; store: ReplicaStore | null };

/** The latest computations for each view of the slots. The screen is drawn many times a second, and continues them. */
const replays = new WeakMap<SlotsView, Map<NodeId | null, Replay>>();

/** @param replica Replicas that are in sight together are at different slots, so each has a computation of its own. */
export function storeAfter(
  lastSlot: Slot | null,
  { slots, app, isBroken }: { readonly slots: SlotsView; readonly app: AppName; readonly isBroken: boolean },
  replica: NodeId | null = null,
): ReplicaStore {
  if (!hasCodeOf(app)) return { kind: 'no-code' };
  if (isBroken) return { kind: 'broken' };
  const end = (lastSlot ?? -1) + 1;
  const ofSlots = replays.get(slots) ?? new Map<NodeId | null, Replay>();
  const kept = ofSlots.get(replica);
  const replay =
    kept !== undefined && kept.nextSlot <= end ? kept : { executor: createExecutor(app), nextSlot: 0, store: null };
  replays.set(slots, ofSlots.set(replica, replay));
  for (; replay.nextSlot < end; replay.nextSlot++) {
    const batch = decidedBatchAt(slots, replay.nextSlot);
    if (batch === null) return { kind: 'missing-slot', slot: replay.nextSlot };
    replay.store = null;
    // A change of the members leaves the data alone.
    executeBatch(
      replay.executor,
      batch,
      () => '',
      () => {},
    );
  }
  replay.store ??= { kind: 'known', entries: [...entriesOfSavedState[app](replay.executor.app.save())] };
  return replay.store;
}

const entriesOfSavedState: { readonly [Name in AppName]: (saved: string) => Iterable<StoreEntry> } = {
  kv: parsePairs,
  bank: parsePairs,
  register: (saved) => parseFields(saved).map((value) => ['value', value]),
  chat: (saved) => parseFields(saved).map((line, index) => [`line ${index + 1}`, line]),
  custom: (saved) => [['state', saved]],
};
