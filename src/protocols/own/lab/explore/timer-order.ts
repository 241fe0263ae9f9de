/**
 * Which of a node's timers can be due first. A step may come after any delay, so the order depends on when the timers
 * were set. All that is known of that is a zone, as in timed automata: an upper bound for the difference between any
 * two of the present time and the times at which the timers are due.
 */
import { createInternTable, intern, itemOf } from '../../../../sim/explore/intern.js';
import type { TimerChange } from './node-graph.js';

/**
 * `names` are the timers in the order of their setting. Index 0 of `bounds` is the present time, and the timers follow:
 * `bounds[i][j]` is the most that time i can lie after time j.
 */
type Zone = { readonly names: readonly string[]; readonly bounds: readonly (readonly number[])[] };

export const noTimers = 0;

export class TimerOrder {
  readonly #zones = createInternTable<Zone>();

  constructor() {
    this.#idOf({ names: [], bounds: [[0]] });
  }

  /** Returns the zones after a step, one for each timer of the name `fired` that can be due first. */
  after(id: number, fired: string | null, changes: readonly TimerChange[]): readonly number[] {
    const zone = itemOf(this.#zones, id);
    const before =
      fired === null ? [zone] : zone.names.flatMap((name, at) => (name === fired ? fire(zone, at + 1) : []));
    return before.map((each) => this.#idOf(afterDelay(changes.reduce(withChange, each))));
  }

  #idOf(zone: Zone): number {
    return intern(this.#zones, `${JSON.stringify(zone.names)}${zone.bounds}`, zone);
  }
}

/** Timers that are due at the same time fire in the order of their setting. */
function fire({ names, bounds }: Zone, timer: number): Zone | [] {
  const bound = (i: number, j: number): number => bounds[i]?.[j] ?? 0;
  // The timer is due by now, and no later than any other.
  const row = bounds.map((_, j) =>
    bounds.reduce((least, _row, via) => Math.min(least, (via > 0 && via < timer ? -1 : 0) + bound(via, j)), Infinity),
  );
  if ((row[timer] ?? 0) < 0) return [];
  const tighter = bounds.map((each, i) => each.map((most, j) => Math.min(most, bound(i, timer) + (row[j] ?? 0))));
  return without({ names, bounds: tighter }, (at) => at === timer);
}

function withChange(zone: Zone, { name, afterMs }: TimerChange): Zone {
  const { names, bounds } = zone;
  if (afterMs === null) return without(zone, (at) => names[at - 1] === name);
  const ofNew = [...(bounds[0] ?? []).map((most) => most + afterMs), 0];
  return { names: [...names, name], bounds: [...bounds.map((row) => [...row, (row[0] ?? 0) - afterMs]), ofNew] };
}

function without({ names, bounds }: Zone, isGone: (at: number) => boolean): Zone {
  const kept = <Item>(items: readonly Item[]): Item[] => items.filter((_, at) => !isGone(at));
  return { names: names.filter((_, at) => !isGone(at + 1)), bounds: kept(bounds).map(kept) };
}

const afterDelay = ({ names, bounds }: Zone): Zone => ({
  names,
  bounds: bounds.map((row, i) => (i === 0 ? row.map((_, j) => (j === 0 ? 0 : Infinity)) : row)),
});
