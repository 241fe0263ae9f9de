/** Turns a user's values into text: decisions to compare, data to save, and states to show. */
import { recordableText } from '../../../paxos/printed-lines.js';

export { recordableText };

/**
 * Returns the same text for two decisions exactly if they are the same value. The order of fields, and of the members
 * of a Set or Map, does not count. A string gets quotes only if it could be mistaken for something else.
 */
export function decisionText(value: unknown): string {
  const isBare = typeof value === 'string' && !startOfOtherValue.test(value);
  return recordableText(isBare ? value : canonicalText(value));
}

const startOfOtherValue = /^(?:$|["[{]|(?:Set|Map) \{|(?:-?(?:\d[\d.e+-]*n?|Infinity)|NaN|true|false|null|undefined)$)/;

/** Like `decisionText`, but on one line, of any length, and with quotes around each string. */
export function canonicalText(given: unknown): string {
  const value = withToJson(given);
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null) return String(value);
  // A value that has travelled in a message has lost its undefined parts. It is still the same value.
  if (Array.isArray(value)) return `[${Array.from(value, (item) => canonicalText(item ?? null)).join(',')}]`;
  if (isSet(value)) return `Set {${[...value].map(canonicalText).sort().join(',')}}`;
  const entries = isMap(value) ? [...value] : Object.entries(value).filter(([, field]) => isData(field));
  const fields = entries.map(([key, field]) => `${canonicalText(key)}:${canonicalText(field)}`);
  return `${isMap(value) ? 'Map ' : ''}{${fields.sort().join(',')}}`;
}

/** Under a test runner, a user's file may be loaded in another realm, where `instanceof` fails. */
export const kindOf = (value: unknown): string => Object.prototype.toString.call(value).slice('[object '.length, -1);
export const isSet = (value: object): value is Set<unknown> => 'size' in value && kindOf(value) === 'Set';
export const isMap = (value: object): value is Map<unknown, unknown> => 'size' in value && kindOf(value) === 'Map';

const isData = (value: unknown): boolean => value !== undefined && typeof value !== 'function';

export function withToJson(value: unknown): unknown {
  const { toJSON } = (typeof value === 'object' && value !== null ? value : {}) as { readonly toJSON?: unknown };
  return typeof toJSON === 'function' ? toJSON.call(value) : value;
}

/** A part of a value that JSON changes. If `isLoss` is false, its content survives, and only its form changes. */
export type JsonChange = { readonly text: string; readonly isLoss: boolean };

/** Returns the value as JSON, and the worst change that this makes to it. */
export function toJson(value: unknown): { readonly json: string; readonly change: JsonChange | null } {
  if (isPlainData(value, 0)) return { json: JSON.stringify(value), change: null };
  let change: JsonChange | null = null;
  const json = JSON.stringify(value, function (this: { readonly [key: string]: unknown }, key, part: unknown) {
    const isItem = Array.isArray(this);
    const found = jsonChangeOf(isTimeValue(this[key]) ? this[key] : part, isItem);
    if (found !== null && (change === null || (found.isLoss && !change.isLoss))) {
      const place = isItem ? `item ${key} of an array` : key === '' ? 'the value' : `"${key}"`;
      change = { ...found, text: `${place} is ${found.text}` };
    }
    return part;
  });
  return { json: json ?? 'null', change };
}

/** Their `toJSON` makes a string of them, which does not come back as what it was. */
const isTimeValue = (value: unknown): boolean => /^(?:Date$|Temporal\.)/.test(kindOf(value));

/** Says what JSON would lose of the value, or returns null. */
export function jsonProblem(value: unknown): string | null {
  try {
    const { change } = toJson(value);
    return change?.isLoss === true ? change.text : null;
  } catch {
    return 'it has a cycle or a BigInt, which JSON cannot hold';
  }
}

/** Names a wrong value in a sentence. */
export function foundText(value: unknown): string {
  if (typeof value === 'function') return 'a function';
  const text = stateText(value);
  return text.length <= 60 ? text : `${text.slice(0, 60)}...`;
}

/** Deeper data may be a cycle. */
const plainDepthMax = 20;

/** Tells quickly that JSON keeps a value as it is, which it nearly always does. */
function isPlainData(value: unknown, depth: number): boolean {
  if (typeof value !== 'object')
    return typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);
  if (value === null) return true;
  if (depth > plainDepthMax || !(Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype))
    return false;
  for (const part of Array.isArray(value) ? value : Object.values(value))
    if (!isPlainData(part, depth + 1)) return false;
  return true;
}

function jsonChangeOf(part: unknown, isItem: boolean): JsonChange | null {
  if (typeof part === 'number')
    return Number.isFinite(part) ? null : { text: `${part}, which JSON turns into null`, isLoss: true };
  if (typeof part === 'function') return { text: 'a function, which JSON leaves out', isLoss: false };
  if (part === undefined) return isItem ? { text: 'undefined, which JSON turns into null', isLoss: false } : null;
  if (typeof part !== 'object' || part === null || Array.isArray(part)) return null;
  const builtIn = kindOf(part);
  if (builtIn !== 'Object') return { text: `a ${builtIn}, which JSON cannot hold`, isLoss: true };
  const className: string = Object.getPrototypeOf(part)?.constructor?.name ?? 'Object';
  if (className === 'Object') return null;
  return { text: `of the class ${className}, which JSON turns into a plain object`, isLoss: false };
}

/** Returns the fields of a node that hold data. */
export const plainFieldsOf = (node: object): { readonly [name: string]: unknown } =>
  Object.fromEntries(Object.entries(node).filter(([, field]) => isData(field)));

// Every step may record a state, so its size is bounded.
const itemsShownMax = 32;
const depthShownMax = 5;
const partsShownMax = 1_000;
export const charactersShownMax = 200;

/**
 * Returns a state as JSON for people to read. A Map becomes an object, and a Set an array. Of a long list, such as a
 * log, only the end is kept; "..." marks whatever is left out. A field that holds our `host` is not state.
 */
export function stateText(state: unknown, host?: object): string {
  let partsLeft = partsShownMax;
  const textOf = (given: unknown, depth: number): string => {
    const value = typeof given === 'object' ? withToJson(given) : given;
    if (typeof value === 'number') return Number.isFinite(value) ? String(value) : `"${value}"`;
    if (typeof value === 'boolean') return String(value);
    if (!isData(value) || value === null) return 'null';
    if (typeof value !== 'object') return quoted(String(value));
    if (depth > depthShownMax || partsLeft <= 0) return '"..."';
    if (Array.isArray(value)) return listText(value, depth);
    if (isSet(value)) return listText([...value], depth);
    if (isMap(value)) return fieldsText([...value.keys()], [...value.values()], depth);
    const names = Object.keys(value);
    const fields = Object.values(value);
    if (fields.every(isShown)) return fieldsText(names, fields, depth);
    return fieldsText(
      names.filter((_, at) => isShown(fields[at])),
      fields.filter(isShown),
      depth,
    );
  };
  const isShown = (field: unknown): boolean => isData(field) && field !== host;
  const listText = (items: readonly unknown[], depth: number): string => {
    const first = firstShown(items.length);
    let text = first > 0 ? `["... ${first} more",` : '[';
    for (let at = first; at < items.length; at++) text += (at > first ? ',' : '') + textOf(items[at], depth + 1);
    return `${text}]`;
  };
  const fieldsText = (names: readonly unknown[], fields: readonly unknown[], depth: number): string => {
    const first = depth === 0 ? 0 : firstShown(names.length);
    const end = depth === 0 ? Math.min(names.length, partsShownMax) : names.length;
    let text = end - first < names.length ? `{"...":"${names.length - end + first} more",` : '{';
    for (let at = first; at < end; at++)
      text += `${at > first ? ',' : ''}${quoted(String(names[at]))}:${textOf(fields[at], depth + 1)}`;
    return `${text}}`;
  };
  const firstShown = (count: number): number => {
    partsLeft -= Math.min(count, itemsShownMax);
    return Math.max(0, count - itemsShownMax);
  };
  return textOf(state, 0);
}

/** The same names and words come again in every state. */
const quotedTexts = new Map<string, string>();
const quotedTextsMax = 10_000;

function quoted(text: string): string {
  if (text.length > charactersShownMax) return JSON.stringify(`${text.slice(0, charactersShownMax)}...`);
  const known = quotedTexts.get(text);
  if (known !== undefined) return known;
  if (quotedTexts.size >= quotedTextsMax) quotedTexts.clear();
  const json = JSON.stringify(text);
  quotedTexts.set(text, json);
  return json;
}

/** Whether an async function returned the value. If so, its rejection is caught, as it would end our process. */
export function isSilencedPromise(value: unknown): boolean {
  if (typeof value !== 'object' || Array.isArray(value) || kindOf(value) !== 'Promise') return false;
  (value as Promise<unknown>).catch(() => {}); // The caller reports that the function is async.
  return true;
}
