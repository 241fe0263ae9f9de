/** Applies `--set key=value`, which changes a setting of a preset for one run. */
import { type DataPath, formatPath, type UncheckedPreset, type UncheckedPresetResult } from './shapes/problem.js';
import { keepSubmissionsAsText, parsePlainYaml } from './yaml-file.js';
import { presetKindOf, kindOfPreset } from './kind.js';
import type { Preset } from '../schema/preset.js';
import { ownCommand } from '../system/own-command.js';
import { plansRequests } from '../schema/planned-requests.js';
import type { GivenSetting } from '../schema/setting-remark.js';

type Override = { readonly text: string; readonly path: DataPath; readonly value: unknown };

/**
 * Applies the `--set` overrides in order. If an overridden value is invalid, the error message points to the `--set`
 * option instead of the preset file.
 */
export function applyOverrides(source: UncheckedPreset, texts: readonly string[]): UncheckedPresetResult {
  const kind = presetKindOf(source.data);
  if (texts.some((text) => text.startsWith('app=')) && kind.ok && kind.kind.sectionsByShortName?.has('app') !== true)
    return {
      ok: false,
      reason:
        'this preset has no replicas, so it cannot run an app. ' +
        `Use a preset with replicas, as in "${ownCommand} replicas"`,
    };
  const overrides: Override[] = [];
  let data: unknown = structuredClone(source.data);
  for (const text of texts) {
    const parsed = parseOverride(text);
    if (typeof parsed === 'string') return { ok: false, reason: `--set ${text}: ${parsed}` };
    const spelled = { ...parsed, ...expandShortName(data, parsed) };
    const gap = listGapReason(data, spelled.path);
    if (gap !== null) return { ok: false, reason: `--set ${text}: ${gap}` };
    overrides.push(spelled);
    data = withValueAtPath(withoutConflictingKey(data, spelled.path), spelled.path, spelled.value);
  }
  const locationOf = (path: DataPath): string => {
    const guilty = overrides.findLast(({ path: overridden }) =>
      overridden.every((part, index) => part === path[index]),
    );
    return guilty === undefined ? source.locationOf(path) : `--set ${guilty.text}`;
  };
  return { ok: true, uncheckedPreset: { data, locationOf } };
}

/** Parses the `key=value` of a `--set` option. If the text is invalid, returns a string that says what is wrong. */
function parseOverride(text: string): Override | string {
  const equals = text.indexOf('=');
  const key = text.slice(0, Math.max(equals, 0)).trim();
  if (equals < 1 || key === '') return 'expected key=value, such as loss=20%';
  const path = parsePath(key);
  if (path === null)
    return 'expected the name of a setting (such as "loss", "nodes.acceptors" or "clients.0.value") before "="';
  const written = text.slice(equals + 1).trim();
  if (path.at(-1) === 'value') return { text, path, value: written === 'null' ? null : written };
  const document = parsePlainYaml(written);
  if (document === null || document.errors.length > 0)
    return 'the value after "=" is not valid YAML; check its brackets and quotation marks';
  keepSubmissionsAsText(document.contents, path);
  return { text, path, value: document.toJS() };
}

/** Parses `clients[0].value` or `clients.0.value`. Returns null if the text is not a path. */
function parsePath(key: string): DataPath | null {
  const parts = key.replaceAll(/\[(\d+)\]/g, '.$1').split('.');
  if (parts.some((part) => !/^(?:[A-Za-z][\w-]*|\d+)$/.test(part) || part === 'constructor')) return null;
  return parts.map((part) => (/^\d+$/.test(part) ? Number(part) : part));
}

/**
 * Checks that each list index in the path names an existing item or appends one. For example, `clients.5` is an error
 * if there are only two clients. Returns the error text, or null.
 */
function listGapReason(data: unknown, path: DataPath): string | null {
  let current = data;
  for (const [index, part] of path.entries()) {
    const length = Array.isArray(current) ? current.length : 0;
    if (typeof part === 'number' && part > length) {
      const place = formatPath(path.slice(0, index + 1));
      const next = formatPath([...path.slice(0, index), length]);
      return `${place} does not exist. Entries count from 0, and the next one that you can add is ${next}`;
    }
    current = typeof current === 'object' && current !== null ? Reflect.get(current, part) : undefined;
  }
  return null;
}

/**
 * Returns a copy of `data` with `value` at `path`. Missing parts of the path are created. The result is checked later.
 */
function withValueAtPath(data: unknown, [part, ...rest]: DataPath, value: unknown): unknown {
  if (part === undefined) return value;
  if (typeof part === 'number') {
    const list = Array.isArray(data) ? [...data] : [];
    list[part] = withValueAtPath(list[part], rest, value);
    return Array.from(list);
  }
  const mapping = typeof data === 'object' && data !== null && !Array.isArray(data) ? { ...data } : {};
  return { ...mapping, [part]: withValueAtPath((mapping as Record<string, unknown>)[part], rest, value) };
}

// The functions below expand the shorthands that --set accepts.

type PathAndValue = { readonly path: DataPath; readonly value: unknown };

/** Expands a --set shorthand: `skip-slot` becomes `log.skip-slot`, and `clients=30` sets the number of clients. */
function expandShortName(data: unknown, { path, value }: PathAndValue): PathAndValue {
  const [key, ...rest] = path;
  const kind = presetKindOf(data);
  const place = kind.ok ? kind.kind.sectionsByShortName?.get(String(key)) : undefined;
  if (place !== undefined) return { path: [place, ...path], value };
  const isCount = key === 'clients' && rest.length === 0 && typeof value === 'number' && value >= 0 && value <= 1_000;
  if (!isCount || !Number.isInteger(value)) return { path, value };
  const clients = expandClientCounts(data);
  // The preset has no client to copy. Leave the number in place: validation will report that `clients` must be a list.
  if (clients.length === 0 && value > 0) return { path, value };
  // `clients=N` repeats the preset's clients until there are N.
  return { path, value: Array.from({ length: value }, (_, index) => clients[index % clients.length]) };
}

/** Returns the list of clients, with each entry that has `count: n` expanded into n entries. */
function expandClientCounts(data: unknown): readonly unknown[] {
  const { clients } = (data ?? {}) as { readonly clients?: unknown };
  if (!Array.isArray(clients)) return [];
  return clients.flatMap((client: unknown) => {
    if (typeof client !== 'object' || client === null || !('count' in client)) return [client];
    const { count, ...single } = client;
    return Array.from({ length: typeof count === 'number' ? Math.min(Math.max(count, 0), 1_000) : 1 }, () => single);
  });
}

function withoutConflictingKey(data: unknown, path: DataPath): unknown {
  const kind = presetKindOf(data);
  return (kind.ok ? kind.kind.withoutConflictingKey?.(data, path) : undefined) ?? data;
}

/** Reads the keys of the `--set` options from which `preset` was made. */
export function givenSettingsOf(preset: Preset, texts: readonly string[]): readonly GivenSetting[] {
  const overrides = texts.flatMap((text) => {
    const parsed = parseOverride(text);
    if (typeof parsed === 'string') return [];
    const section = kindOfPreset(preset)?.sectionsByShortName?.get(String(parsed.path[0]));
    return section === undefined ? parsed : { ...parsed, path: [section, ...parsed.path] };
  });
  const lastByPath = new Map(overrides.map((override) => [formatPath(override.path), override]));
  return [...lastByPath.values()].map(({ text, path, value }) => {
    const written = path.filter((part) => typeof part === 'string').join('.');
    const key = written === 'clients' && typeof value === 'number' ? 'clients.count' : written;
    return { text, key, value, leaves: leavesOf(key, value) };
  });
}

function leavesOf(key: string, value: unknown): readonly string[] {
  const entries = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  if (entries.length === 0) return [key];
  return entries.flatMap(([name, inner]) => leavesOf(Array.isArray(value) ? key : `${key}.${name}`, inner));
}

export const faultKeys = ['loss', 'rules', 'partition', 'crashes', 'faults'];

/** Whether a `--set` is about faults. */
export const setsFault = (text: string): boolean => faultKeys.includes(text.trim().split(/\W/)[0] ?? '');

/** Random faults take the place of a preset's. That is worth a warning if a user wrote these. Otherwise null. */
export function replacedFaultsWarning(preset: Preset, overrides: readonly string[]): string | null {
  if (plansRequests(preset))
    return "the preset's planned requests and faults are left out here, since random ones take their place";
  const isUsers = preset.name === 'preset' || /[./]/.test(preset.name) || overrides.some(setsFault);
  const { rules, groups, crashes, events } = preset;
  const hasFaults = rules.length + groups.length + crashes.length + events.length > 0;
  return isUsers && hasFaults ? "the preset's own faults never act here, since random faults take their place" : null;
}
