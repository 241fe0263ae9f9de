/** Finds the commands that are decided in more than one slot. A replica executes them only in the lowest. */
import { getOrAdd, keepNewest } from '../../../collections/update.js';
import type { Slot } from '../../../paxos/ballot.js';
import { createCommandPosition, moveToNextCommand } from '../../../paxos/encoding/command.js';
import { forkInto } from '../../../views/trace/fork.js';

/** The commands of one slot and session whose numbers go from `first` to `end - 1`. */
type Run = { readonly slot: Slot; readonly session: number; readonly first: number; end: number };

/** A command that returns after more slots than these is not recognised. */
const slotsMax = 1_000;
const sessionsMax = 1_000;

export const commandKey = (session: number, sequence: number): string => `${session} ${sequence}`;

export class RepeatedCommands {
  private readonly runsBySlot = new Map<Slot, readonly Run[]>();
  /** Above every decided number of the session. Nearly all commands are new by this test alone. */
  private readonly endsBySession = new Map<number, number>();
  private readonly repeatsBySlot = new Map<Slot, Map<string, Slot>>();
  private highestSlot = 0;

  fork(): RepeatedCommands {
    return forkInto(new RepeatedCommands(), this);
  }

  /** Takes the decisions of all nodes, in any order. */
  add(slot: Slot, batch: string): void {
    if (this.runsBySlot.has(slot) || slot <= this.highestSlot - slotsMax) return;
    this.highestSlot = Math.max(this.highestSlot, slot);
    const runs = runsOf(slot, batch);
    const suspects = runs.filter(({ session, first }) => first < (this.endsBySession.get(session) ?? 0));
    if (suspects.length > 0)
      for (const others of this.runsBySlot.values())
        for (const other of others) for (const run of suspects) this.#compare(run, other);
    for (const { session, end } of runs)
      this.endsBySession.set(session, Math.max(end, this.endsBySession.get(session) ?? 0));
    keepNewest(this.endsBySession, sessionsMax);
    keepNewest(this.runsBySlot.set(slot, runs), slotsMax);
  }

  /** The lowest slot of each command that this slot repeats, by its `commandKey`. */
  repeatsIn(slot: Slot): ReadonlyMap<string, Slot> | undefined {
    return this.repeatsBySlot.get(slot);
  }

  #compare(one: Run, other: Run): void {
    if (one.session !== other.session) return;
    const end = Math.min(one.end, other.end);
    for (let sequence = Math.max(one.first, other.first); sequence < end; sequence++) {
      const repeats = getOrAdd(this.repeatsBySlot, Math.max(one.slot, other.slot) as Slot, () => new Map());
      const key = commandKey(one.session, sequence);
      repeats.set(key, Math.min(one.slot, other.slot, repeats.get(key) ?? one.slot) as Slot);
      keepNewest(this.repeatsBySlot, slotsMax);
    }
  }
}

function runsOf(slot: Slot, batch: string): readonly Run[] {
  const runs: Run[] = [];
  const place = createCommandPosition();
  while (place.end < batch.length && moveToNextCommand(place, batch)) {
    const { session, sequence } = place;
    const run = runs.at(-1);
    if (run?.session === session && run.end === sequence) run.end++;
    else runs.push({ slot, session, first: sequence, end: sequence + 1 });
  }
  return runs;
}
