/**
 * Finds the highest value among the entries below a key, in bounded memory. The answer is exact for recent keys, and
 * for the keys that the caller has announced. For other keys, it lies between `highestBelow` and `forgottenBelow`.
 */
import { firstPlace } from '../../../collections/binary-search.js';

type Point = { readonly key: number; readonly value: number };
type Entry<Item> = Point & { readonly item: Item };

export class PrefixMaxima<Item> {
  /** Only the entries that no lower key beats. So both keys and values ascend. */
  #entries: Entry<Item>[] = [];
  /** For each dropped entry, some point has `key <= entry.key` and `value >= entry.value`. Both ascend here, too. */
  #forgotten: Point[] = [];
  #lengthMax = 0;

  /** The latest `recentCount` different values are always kept. `awaitedKeys` lists the keys of questions to come. */
  constructor(
    private readonly recentCount: number,
    private readonly awaitedKeys: () => readonly number[],
  ) {}

  add(key: number, value: number, item: Item): void {
    insert(this.#entries, { key, value, item });
    if (this.#entries.length > this.#lengthMax) this.#thinOut();
  }

  highestBelow(key: number): Entry<Item> | undefined {
    return lastBelow(this.#entries, key);
  }

  /** No forgotten entry below this key had a higher value than the result. */
  forgottenBelow(key: number): number {
    return lastBelow(this.#forgotten, key)?.value ?? Number.NEGATIVE_INFINITY;
  }

  /** Of the old entries between two awaited keys, only the first and the last remain. */
  #thinOut(): void {
    const latest = this.#entries.splice(-this.recentCount);
    const old = this.#entries.filter(({ value }, at, all) => value !== all[at - 1]?.value);
    const recent = old.splice(-this.recentCount);
    const keys = this.awaitedKeys().toSorted((a, b) => a - b);
    const kept: Entry<Item>[] = [];
    for (const { first, last } of spansBetween(keys, old)) {
      kept.push(first);
      if (first === last) continue;
      kept.push(last);
      insert(this.#forgotten, { key: first.key, value: last.value });
    }
    this.#forgotten = spansBetween(keys, this.#forgotten).map(({ first, last }) => ({
      key: first.key,
      value: last.value,
    }));
    this.#entries = [...kept, ...recent, ...latest];
    this.#lengthMax = this.#entries.length + this.recentCount;
  }
}

const lastBelow = <Each extends Point>(points: readonly Each[], limit: number): Each | undefined =>
  points[firstPlace(points, ({ key }) => key >= limit) - 1];

/** Keeps keys and values ascending: the point is left out if it is beaten, and replaces the points that it beats. */
function insert<Each extends Point>(points: Each[], point: Each): void {
  const isLast = (points.at(-1) ?? point).key <= point.key;
  const at = isLast ? points.length : firstPlace(points, ({ key }) => key > point.key);
  if ((points[at - 1] ?? point).value > point.value) return;
  if (isLast) points.push(point);
  else points.splice(at, Math.max(0, firstPlace(points, ({ value }) => value >= point.value) - at), point);
}

/** Cuts the points at the sorted keys, and returns the ends of each piece. */
function spansBetween<Each extends Point>(keys: readonly number[], points: readonly Each[]) {
  const spans: { readonly place: number; readonly first: Each; last: Each }[] = [];
  for (const point of points) {
    const place = firstPlace(keys, (key) => key > point.key);
    const span = spans.at(-1);
    if (span?.place === place) span.last = point;
    else spans.push({ place, first: point, last: point });
  }
  return spans;
}
