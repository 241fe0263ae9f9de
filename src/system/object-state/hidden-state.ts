/**
 * Tells the hidden state of a node's parts, with few questions to the inspector, which is slow. There are three
 * shortcuts. The first readings and the thorough ones take none of them, and so check them.
 *
 * - The methods of an object literal have the same variables. One that has always had those of an earlier method, or
 *   none at all, is not inspected.
 * - A function is inspected only once if no function assigns to its variables.
 * - After equal starts, such variables are equal, unless they hold objects that the node has made itself.
 */
import { getOrAdd } from '../../collections/update.js';
import { assignedNamesOf, mayCaptureThis } from './function-text.js';
import { type HiddenParts, hiddenPartsOf } from './hidden-parts.js';
import { isObject } from './shared-objects.js';

/** `name` is the field or variable of `holder` through which the object was reached. */
export type HeldObject = { readonly object: object; readonly holder: object | null; readonly name: string };

/** An object's own hidden state, the method whose variables it shares, or null if it hides nothing. */
export type Hidden = HiddenParts | HeldObject | null;

/** What is known of all functions with one text. */
export type Source = {
  readonly id: number;
  /** The inspector does not show the `this` that an arrow function has captured. */
  readonly capturesThis: boolean;
  /** By the name of the field that holds such a function, and by the functions beside it. */
  readonly habits: Map<string, Habit>;
};

/** A function has had the variables of its `leader`, or with null, none. It is not steady if that has once changed. */
type Habit = { readonly leader: Source | null; isSteady: boolean; isReliedOn: boolean };

/** `given` are the objects that the start has got from us. */
type Start = { readonly given: readonly unknown[]; readonly methods: ReadonlyMap<string, HiddenParts> };

export class HiddenState {
  readonly #sources = new Map<string, Source>();
  readonly #sourcesOfFunctions = new WeakMap<object, Source>();
  /** All instances of a class have the same `#` fields. These classes have none. */
  readonly #plainPrototypes = new WeakSet<object>([Object, Array, Map, Set].map(({ prototype }) => prototype));
  /** The names to which some function may assign. Null stands for all. */
  #assigned: Set<string> | null = new Set();
  readonly #inspected = new WeakMap<object, HiddenParts>();
  readonly #starts = new Map<string, Start>();

  constructor(private readonly shared: ReadonlySet<unknown>) {}

  sourceOf(code: object): Source {
    const known = this.#sourcesOfFunctions.get(code);
    if (known !== undefined) return known;
    const text = Function.prototype.toString.call(code);
    const source = getOrAdd(this.#sources, text, () => {
      const assigned = assignedNamesOf(text);
      if (assigned === null) this.#assigned = null;
      for (const name of assigned ?? []) this.#assigned?.add(name);
      return { id: this.#sources.size, capturesThis: mayCaptureThis(text), habits: new Map() };
    });
    this.#sourcesOfFunctions.set(code, source);
    return source;
  }

  mayHide(object: object): boolean {
    if (typeof object === 'function') return true;
    const prototype = Object.getPrototypeOf(object);
    return prototype !== null && !this.#plainPrototypes.has(prototype) && !this.shared.has(object);
  }

  /** Call it right after a node's start. Starts with the same `key` must have had the same inputs. */
  noteStart(node: object, given: readonly unknown[], key: string): void {
    const methodOf = (name: string): unknown => Object.getOwnPropertyDescriptor(node, name)?.value;
    const first = getOrAdd(this.#starts, key, () => {
      const isPortable = ([, value]: readonly [string, unknown]): boolean =>
        (!isObject(value) && typeof value !== 'symbol') || this.shared.has(value) || given.includes(value);
      const names = Object.getOwnPropertyNames(node).filter((name) => {
        const method = methodOf(name);
        if (typeof method !== 'function' || this.shared.has(method)) return false;
        const { habits } = this.sourceOf(method);
        return habits.size === 0 || [...habits.values()].some(({ isSteady }) => !isSteady);
      });
      const found = hiddenPartsOf(names.map(methodOf) as object[]).map(
        (parts, at) => [names[at] ?? '', parts] as const,
      );
      return { given, methods: new Map(found.filter(([, { own }]) => own.every(isPortable))) };
    });
    const ofThisStart = (value: unknown): unknown => (isObject(value) && given[first.given.indexOf(value)]) || value;
    for (const [name, parts] of first.methods) {
      const method = methodOf(name);
      const own = parts.own.map(([variable, value]) => [variable, ofThisStart(value)] as const);
      if (typeof method === 'function') this.#inspected.set(method, { ...parts, own });
    }
  }

  /** Takes objects that `mayHide`. Returns one of them instead if an earlier shortcut was wrong about it. */
  read(objects: readonly HeldObject[], isThorough: boolean): readonly Hidden[] | HeldObject {
    const sourcesByHolder = new Map<object | null, string>();
    for (const { object, holder, name } of objects)
      if (typeof object === 'function')
        sourcesByHolder.set(holder, `${sourcesByHolder.get(holder) ?? ''} ${name}=${this.sourceOf(object).id}`);
    const placeOf = ({ holder, name }: HeldObject): string => `${name}${sourcesByHolder.get(holder)}`;
    const usual = objects.map((held) => (isThorough ? undefined : this.#usualLeaderOf(held, placeOf(held), objects)));
    const wanted = objects.filter((_, at) => usual[at] === undefined);
    const asked = wanted.map(({ object }) => object).filter((object) => isThorough || !this.#isUnchanged(object));
    for (const [at, parts] of hiddenPartsOf(asked).entries()) this.#inspected.set(asked[at] as object, parts);
    const hidden: Hidden[] = [];
    for (const [at, held] of objects.entries()) {
      const found = usual[at] === undefined ? this.#hiddenOf(held, wanted) : usual[at];
      if (usual[at] === undefined && !this.#noteHabit(held.object, placeOf(held), found)) return held;
      hidden.push(found);
    }
    return hidden;
  }

  #isUnchanged(object: object): boolean {
    const own = typeof object === 'function' ? this.#inspected.get(object)?.own : undefined;
    return own?.every(([name]) => name[0] !== '#' && this.#assigned?.has(name) === false) ?? false;
  }

  #hiddenOf(held: HeldObject, others: readonly HeldObject[]): Hidden {
    const parts = this.#inspected.get(held.object) as HiddenParts;
    if (parts.own.length === 0) return null;
    const hasSameVariables = (other: HeldObject): boolean => {
      const { own, scopes } = this.#inspected.get(other.object) as HiddenParts;
      const isEqual = ([name, value]: readonly [string, unknown], at: number): boolean =>
        own[at]?.[0] === name && Object.is(own[at]?.[1], value);
      return scopes === parts.scopes && own.length === parts.own.length && parts.own.every(isEqual);
    };
    const earlier = isMethod(held) ? others.slice(0, others.indexOf(held)) : [];
    return earlier.find((other) => other.holder === held.holder && isMethod(other) && hasSameVariables(other)) ?? parts;
  }

  /** Returns undefined if the object has no steady habit. */
  #usualLeaderOf(
    { object, holder }: HeldObject,
    place: string,
    others: readonly HeldObject[],
  ): HeldObject | null | undefined {
    const habit = typeof object === 'function' ? this.sourceOf(object).habits.get(place) : undefined;
    if (habit?.isSteady !== true) return undefined;
    const isLeader = (other: HeldObject): boolean =>
      other.holder === holder && typeof other.object === 'function' && this.sourceOf(other.object) === habit.leader;
    const leader = habit.leader === null ? null : others.find(isLeader);
    habit.isReliedOn ||= leader !== undefined;
    return leader;
  }

  /** Returns false if a habit has broken on which a reading has relied. */
  #noteHabit(object: object, place: string, hidden: Hidden): boolean {
    if (typeof object !== 'function') {
      if (hidden === null) this.#plainPrototypes.add(Object.getPrototypeOf(object));
      return true;
    }
    const leader = hidden !== null && 'object' in hidden ? this.sourceOf(hidden.object) : null;
    const habit = getOrAdd(this.sourceOf(object).habits, place, () => ({ leader, isSteady: true, isReliedOn: false }));
    habit.isSteady &&= (hidden === null || leader !== null) && habit.leader === leader;
    return habit.isSteady || !habit.isReliedOn;
  }
}

/** A function that is written in an object literal has the name of its field. */
const isMethod = ({ object, name }: HeldObject): boolean =>
  typeof object === 'function' && Object.getOwnPropertyDescriptor(object, 'name')?.value === name;
