/** The bounds of a search of a user's file: which resource a step uses, and which bounds are complete. */
import { maxOf, minOf } from '../../../../collections/long-lists.js';
import { isWithin, type Usage } from '../../../../sim/explore/rising-bounds.js';

/** The bounds that are not raised. Null where none is given. `timeouts` counts those of all names. */
export type GivenBounds = {
  readonly crashes: number | null;
  readonly timeouts: number | null;
  readonly timeoutsByName: ReadonlyMap<string, number>;
};

/**
 * At most so many of each, and infinite for any number. `timeouts` is for all timers together, or for each name, and
 * then no other timer fires. The name null stands for the timers without a bound of their own.
 */
export type FileBound = {
  readonly crashes: number;
  readonly timeouts: number | readonly (readonly [name: string | null, count: number])[];
};

export const isAnyGiven = ({ crashes, timeouts, timeoutsByName }: GivenBounds): boolean =>
  crashes !== null || timeouts !== null || timeoutsByName.size > 0;

export const crashResource = 0;
const otherTimeouts = 1;
/** Each name with a bound of its own multiplies the number of bounds. */
const raisedNamesMax = 4;
/** A client's timeouts count only if the network makes no copies of its requests. */
export const clientRetryName = 'client-retry';
/** Of the bounds by name, only those that were completed last are candidates for the largest. */
const candidatesMax = 100;

const totalOf = (usage: Usage): number => usage.slice(otherTimeouts).reduce((sum, used) => sum + used, 0);

export class FileBounds {
  /** The timers that were pending in some state. */
  readonly seenNames = new Set<string>();
  /** By resource. */
  readonly #names: (string | null)[];

  constructor(readonly given: GivenBounds) {
    this.#names = [null, null, ...given.timeoutsByName.keys()];
  }

  isGiven(name: string): boolean {
    return this.given.timeouts !== null || this.given.timeoutsByName.has(name);
  }

  resourceOf(name: string): number {
    const { timeouts, timeoutsByName } = this.given;
    const known = this.#names.indexOf(name);
    if (known >= 0) return known;
    const hasRoom = timeouts === null && this.#names.length < 2 + timeoutsByName.size + raisedNamesMax;
    return hasRoom ? this.#names.push(name) - 1 : otherTimeouts;
  }

  allows(usage: Usage): boolean {
    const { timeouts } = this.given;
    return totalOf(usage) <= (timeouts ?? Infinity) && usage.every((used, resource) => used <= this.#limitOf(resource));
  }

  boundOf(usage: Usage): FileBound {
    const byName = usage.flatMap((count, at) =>
      at === crashResource || count === 0 ? [] : [[this.#names[at] ?? null, count] as const],
    );
    const isTotal = byName.length === 0 || this.#names.length === 2;
    return { crashes: usage[crashResource] ?? 0, timeouts: isTotal ? totalOf(usage) : byName };
  }

  /** Whether runs with this use keep to the bound. */
  includes({ crashes, timeouts }: FileBound, usage: Usage): boolean {
    if ((usage[crashResource] ?? 0) > crashes) return false;
    if (typeof timeouts === 'number') return totalOf(usage) <= timeouts;
    const limits = new Map(timeouts);
    return usage.every((used, at) => at === crashResource || used <= (limits.get(this.#names[at] ?? null) ?? 0));
  }

  /**
   * Returns the largest bounds that include none of `unfinished`: first those on all timeouts together, then those by
   * name that go further. The given bounds by name hold for all of them.
   */
  largest(finished: readonly Usage[], unfinished: readonly Usage[]): readonly FileBound[] {
    const crashesOf = (usage: Usage): number => usage[crashResource] ?? 0;
    const timeoutsWith = (crashes: number): number => {
      const blocking = unfinished.filter((usage) => crashesOf(usage) <= crashes);
      return Math.min(minOf(blocking.map(totalOf)) - 1, this.given.timeouts ?? Infinity);
    };
    const last = this.#limitOf(crashResource);
    const counts = Array.from({ length: maxOf(unfinished.map(crashesOf), 0) }, (_, crashes) => crashes);
    const totals = [...counts, last]
      .map((crashes) => ({ crashes, timeouts: timeoutsWith(crashes) }))
      .filter(({ timeouts }, at, all) => timeouts > (all[at + 1]?.timeouts ?? -1));
    const isComplete = (bound: Usage): boolean => !unfinished.some((usage) => isWithin(usage, bound));
    const byName = finished
      .slice(-candidatesMax)
      .filter((usage) => isComplete(usage) && !totals.some((total) => this.includes(total, usage)))
      .map((usage) => this.#widened(usage, unfinished));
    const isLargest = (bound: Usage, at: number): boolean =>
      !byName.some((other, place) => isWithin(bound, other) && (place < at || !isWithin(other, bound)));
    return [...totals, ...byName.filter(isLargest).map((usage) => this.boundOf(usage))];
  }

  /** Raises each bound that is above 0 as far as it stays complete. */
  #widened(usage: Usage, unfinished: readonly Usage[]): Usage {
    if (this.given.timeouts !== null) return usage;
    return usage.reduce((bound: Usage, used, resource) => {
      const blocking = unfinished.filter((other) => isWithin(other, bound.with(resource, Infinity)));
      const most = Math.min(minOf(blocking.map((other) => other[resource] ?? 0)) - 1, this.#limitOf(resource));
      return used === 0 ? bound : bound.with(resource, most);
    }, usage);
  }

  #limitOf(resource: number): number {
    const name = this.#names[resource] ?? null;
    if (resource === crashResource) return this.given.crashes ?? Infinity;
    return (name === null ? null : this.given.timeoutsByName.get(name)) ?? Infinity;
  }
}
