/**
 * Writes the state of a user's model as text, and reads it back. The search for linearizability tries many orders from
 * one state, and merges states whose texts are equal. So the text keeps all that `apply` could notice: classes, the
 * order of keys and members, and which parts are the same object.
 */

type Written = string | number | boolean | null | readonly Written[];

/** A part of a state that cannot be copied. The message names it, such as "a function". */
export class UncopyablePart extends Error {}

export class ModelStates {
  readonly #prototypes: (object | null)[] = [];

  write(state: unknown): string {
    const seen = new Map<object, number>();
    const written = (value: unknown): Written => {
      if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value;
      if (typeof value === 'number') return Number.isFinite(value) ? value : ['number', String(value)];
      if (typeof value === 'bigint') return ['bigint', String(value)];
      if (value === undefined) return ['undefined'];
      if (typeof value !== 'object') throw new UncopyablePart(`a ${typeof value}`);
      const place = seen.get(value);
      if (place !== undefined) return ['same', place];
      seen.set(value, seen.size);
      const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
      const members = membersOf(kind, value).map(written);
      const fields = Object.entries(value).filter(([key]) => kind !== 'Array' || !Object.hasOwn(members, key));
      return [kind, this.#numberOf(Object.getPrototypeOf(value)), members, fields.flat().map(written)];
    };
    return JSON.stringify(written(state));
  }

  read(text: string): unknown {
    const seen: object[] = [];
    const value = (written: Written): unknown => {
      if (typeof written !== 'object' || written === null) return written;
      const [kind, detail, members, fields] = written as [string, number, Written[], Written[]];
      if (kind === 'number') return Number(detail);
      if (kind === 'bigint') return BigInt(detail);
      if (kind === 'undefined') return undefined;
      if (kind === 'same') return seen[detail];
      const made: object = kind === 'Array' ? [] : kind === 'Map' ? new Map() : kind === 'Set' ? new Set() : {};
      seen.push(made);
      const parts = members.map(value);
      if (Array.isArray(made)) for (const part of parts) made.push(part);
      else if (made instanceof Set) for (const part of parts) made.add(part);
      else if (made instanceof Map) for (let at = 0; at < parts.length; at += 2) made.set(parts[at], parts[at + 1]);
      for (let at = 0; at < fields.length; at += 2) {
        const field = { value: value(fields[at + 1] ?? null), writable: true, enumerable: true, configurable: true };
        Object.defineProperty(made, fields[at] as string, field);
      }
      return Object.setPrototypeOf(made, this.#prototypes[detail] ?? null);
    };
    return value(JSON.parse(text));
  }

  #numberOf(prototype: { readonly constructor?: unknown } | null): number {
    const known = this.#prototypes.indexOf(prototype);
    if (known >= 0) return known;
    if (/this\.#/.test(String(prototype?.constructor))) throw new UncopyablePart('an object with private members (#)');
    return this.#prototypes.push(prototype) - 1;
  }
}

function membersOf(kind: string, value: object): readonly unknown[] {
  if (kind === 'Array' || kind === 'Set') return [...(value as Set<unknown>)];
  if (kind === 'Map') return [...(value as Map<unknown, unknown>)].flat();
  if (kind === 'Object') return [];
  throw new UncopyablePart(`a ${kind}`);
}
