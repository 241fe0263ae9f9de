/**
 * Decides which speed the screen names. A run fast-forwards in short bursts between its messages, and a figure that
 * followed them could not be read. The clock itself is not smoothed.
 */
import type { NamedSpeed } from './state/facts.js';

/** A value is shown once it has lasted this long. */
const settleMs = 2_000;
/** Without a key, a value stays on the screen at least this long. */
const standMs = 2_500;
/** A change so soon after a key is taken for its effect. A live cluster reports that a little later. */
const keyEffectMs = 1_000;

/** A value that follows another one, but leaves out its short changes. */
class Steady<Value> {
  #shown: { readonly value: Value; readonly sinceMs: number };
  /** The actual value. */
  #latest: { readonly value: Value; readonly sinceMs: number };

  constructor(
    value: Value,
    private readonly isSame: (one: Value, other: Value) => boolean = Object.is,
  ) {
    this.#shown = { value, sinceMs: Number.NEGATIVE_INFINITY };
    this.#latest = this.#shown;
  }

  get value(): Value {
    return this.#shown.value;
  }

  /** `isLasting` says that the value need not prove that, and `isAskedFor` that the user waits to see it. */
  follow(value: Value, nowMs: number, { isLasting = false, isAskedFor = false } = {}): void {
    if (!this.isSame(value, this.#latest.value)) this.#latest = { value, sinceMs: nowMs };
    if (this.isSame(value, this.#shown.value)) return;
    const hasSettled = isLasting || nowMs - this.#latest.sinceMs >= settleMs;
    const hasStood = nowMs - this.#shown.sinceMs >= standMs;
    if (isAskedFor || (hasSettled && hasStood)) this.#shown = { value, sinceMs: nowMs };
  }
}

type Moment = { readonly nowMs: number; readonly isStanding: boolean; readonly isRequestWaiting: boolean };

const isSameSpeed = (one: NamedSpeed, other: NamedSpeed): boolean =>
  one.pace === other.pace && one.clockSpeed === other.clockSpeed && one.slowdownFactor === other.slowdownFactor;

export class SteadySpeed {
  #speed: Steady<NamedSpeed> | null = null;
  readonly #awaitsMessages = new Steady(false);
  #keyAtMs = Number.NEGATIVE_INFINITY;

  noteKey(nowMs: number): void {
    this.#keyAtMs = nowMs;
  }

  /** Takes the speed of this moment, and returns the one to name. A run that stands does not fast-forward. */
  follow(actual: NamedSpeed, { nowMs, isStanding, isRequestWaiting }: Moment): NamedSpeed {
    const calm = { ...actual, clockSpeed: 1 };
    this.#speed ??= new Steady(calm, isSameSpeed);
    const isLasting = isStanding || actual.pace !== this.#speed.value.pace;
    const isAskedFor = isLasting && nowMs - this.#keyAtMs < keyEffectMs;
    this.#speed.follow(isLasting ? calm : actual, nowMs, { isLasting, isAskedFor });
    const named = this.#speed.value;
    this.#awaitsMessages.follow(isRequestWaiting && named.clockSpeed === 1, nowMs, { isLasting: true });
    return { ...named, awaitsMessages: this.#awaitsMessages.value };
  }
}
