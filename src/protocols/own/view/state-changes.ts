/** Finds the entries that differ between two states. It knows how `core/user-values.ts` marks what it leaves out. */

/** `path` is, for example, `votes[3].ballot`. The value of an entry that was removed is undefined. */
export type StateChange = { readonly path: string; readonly isEntry: boolean; readonly value: unknown };

/** The recorded entries of a list or a map, and how many earlier ones were left out. A list's keys are its indexes. */
export type Entries = {
  readonly isList: boolean;
  readonly byKey: ReadonlyMap<string, unknown>;
  readonly leftOut: number;
};

/** A value this short is easier to read whole. */
const wholeLengthMax = 24;

/** Returns null for a value that has no entries. */
export function entriesOf(value: unknown): Entries | null {
  if (typeof value !== 'object' || value === null) return null;
  if (Array.isArray(value)) {
    const leftOut = countIn(value[0], /^\.\.\. (\d+) more$/);
    const items = leftOut === 0 ? value : value.slice(1);
    return { isList: true, leftOut, byKey: new Map(items.map((item, index) => [String(leftOut + index), item])) };
  }
  const byKey = new Map(Object.entries(value));
  const leftOut = countIn(byKey.get('...'), /^(\d+) more$/);
  if (leftOut > 0) byKey.delete('...');
  return { isList: false, leftOut, byKey };
}

const countIn = (marker: unknown, pattern: RegExp): number =>
  typeof marker === 'string' ? Number(pattern.exec(marker)?.[1] ?? 0) : 0;

function entryPath(path: string, key: string): string {
  if (/^-?\d+$/.test(key)) return `${path}[${key}]`;
  return /^[\p{L}_$][\p{L}\p{M}\w$]*$/u.test(key) ? `${path}.${key}` : `${path}[${JSON.stringify(key)}]`;
}

/** Both states are JSON. One that is no object is a single field without a name. */
export function stateChanges(json: string, earlierJson: string): readonly StateChange[] {
  const fields = fieldsIn(json);
  const earlier = fieldsIn(earlierJson);
  const names = new Set([...fields.keys(), ...earlier.keys()]);
  if (!fields.has('')) names.delete('');
  return [...(fields.has('') ? [''] : names)].flatMap((name) =>
    changesOf(name, false, fields.get(name), earlier.get(name)),
  );
}

function fieldsIn(json: string): ReadonlyMap<string, unknown> {
  try {
    const state: unknown = JSON.parse(json);
    return new Map(json.startsWith('{') ? Object.entries(state as object) : [['', state]]);
  } catch {
    return new Map(json === '' ? [] : [['', json]]); // The disk is empty, or the recording was edited by hand.
  }
}

/** Returns the entries that changed, or the whole value if that is as short. */
function changesOf(path: string, isEntry: boolean, value: unknown, earlier: unknown): readonly StateChange[] {
  const json = JSON.stringify(value) ?? '';
  if (json === (JSON.stringify(earlier) ?? '')) return [];
  const whole = [{ path, isEntry, value }];
  const now = entriesOf(value);
  const before = entriesOf(earlier);
  if (now === null || before?.isList !== now.isList || json.length <= wholeLengthMax) return whole;
  const changes = comparedKeys(now, before).flatMap((key) =>
    changesOf(entryPath(path, key), true, now.byKey.get(key), before.byKey.get(key)),
  );
  const isFirstEntry = before.byKey.size === 0 && changes.length === 1;
  return changes.length > 0 && (isFirstEntry || lengthOf(changes) < lengthOf(whole)) ? changes : whole;
}

const lengthOf = (changes: readonly StateChange[]): number =>
  changes.reduce((sum, { path, value }) => sum + path.length + (JSON.stringify(value) ?? 'removed').length, 0);

/** An entry that has only moved out of the recorded part, or into it, has not changed. */
function comparedKeys(now: Entries, before: Entries): readonly string[] {
  const keys = [...new Set([...now.byKey.keys(), ...before.byKey.keys()])];
  if (now.isList) return keys.filter((key) => Number(key) >= Math.max(now.leftOut, before.leftOut));
  const [more, fewer] = now.leftOut > before.leftOut ? [now, before] : [before, now];
  const moved = [...fewer.byKey.keys()].filter((key) => !more.byKey.has(key)).slice(0, more.leftOut - fewer.leftOut);
  return keys.filter((key) => !moved.includes(key));
}
