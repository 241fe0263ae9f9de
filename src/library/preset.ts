/**
 * Reads a preset for the library. The caller gives a name, a path or an object. All functions here are synchronous,
 * because `simulate` is.
 */
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import * as v from 'valibot';
import { checkPreset } from '../preset/check.js';
import type { ClusterLayout } from '../paxos/layout.js';
import { readFaults } from '../preset/read-faults.js';
import { expectedMessage } from '../preset/shapes/quantities.js';
import { plannedFaultShape } from '../preset/shapes/preset-faults.js';
import { recogniseFile } from '../preset/foreign/file-kind.js';
import { parseUserFile } from '../preset/load.js';
import { applyOverrides } from '../preset/overrides.js';
import { formatPath, type UncheckedPreset, type UncheckedPresetResult } from '../preset/shapes/problem.js';
import { readYaml } from '../preset/yaml-file.js';
import type { Preset, TimedEvent } from '../schema/preset.js';
import { seedMax } from '../system/seed.js';
import { fileBytesMax, readUserFile } from '../system/user-file.js';
import { didYouMean } from '../views/words/nearest.js';
import { presetWarningOf } from '../preset/kind.js';
import { warn } from './warnings.js';

/** Settings that replace those of the preset, such as `faults`. */
type Settings = { readonly [name: string]: unknown };

/** Reads a preset. Throws a one-sentence TypeError if the preset cannot be read or is invalid. */
export function readPreset(
  preset: string | object,
  presetsFolder: string,
  seed: number,
  settings: Settings,
  overrides: readonly string[] = [],
): Preset {
  const given = typeof preset === 'string' ? readPresetFile(preset, presetsFolder) : presetOfData(preset);
  if (given.ok && given.warnings !== undefined) warn(given.warnings);
  const read = given.ok ? applyOverrides(given.uncheckedPreset, overrides) : given;
  if (!read.ok) throw new TypeError(read.reason);
  const { data, locationOf } = read.uncheckedPreset;
  const source: UncheckedPreset = {
    data: { ...(data as object), ...settings },
    locationOf: (path) => (String(path[0]) in settings ? 'simulate' : locationOf(path)),
  };
  const checked = checkPreset(source, typeof preset === 'string' ? preset : 'preset', seed);
  if (!checked.ok) throw new TypeError(checked.reason);
  const warning = presetWarningOf(checked.preset);
  if (warning !== null) warn(`${checked.preset.name}: ${warning}`);
  return checked.preset;
}

/** Fills in a default title and description, so that a caller of the library may leave them out of a preset object. */
const presetOfData = (data: object): UncheckedPresetResult => ({
  ok: true,
  uncheckedPreset: {
    data: {
      title: 'A cluster started from code',
      teaches: 'a JavaScript program set up this cluster with the paxos-tui library',
      ...data,
    },
    locationOf: () => 'preset',
  },
});

function readPresetFile(nameOrPath: string, presetsFolder: string): UncheckedPresetResult {
  const names = readdirSync(presetsFolder).map((name) => basename(name, '.yaml'));
  const file = names.includes(nameOrPath) ? join(presetsFolder, `${nameOrPath}.yaml`) : nameOrPath;
  const read = readUserFile(file, fileBytesMax.preset);
  if (!read.ok) {
    const reason = read.isAbsent ? `there is no such preset or file${didYouMean(nameOrPath, names)}` : read.reason;
    return { ok: false, reason: `${nameOrPath}: ${reason}` };
  }
  const { text } = read;
  const recognised = recogniseFile(file, text);
  if (recognised.kind === 'other') return { ok: false, reason: recognised.reason };
  return parseUserFile(recognised.kind, text, nameOrPath, [], (yaml) => readYaml(yaml, nameOrPath));
}

/** Reads the timed faults for a simulation of the user's own protocol. Throws a TypeError if one is invalid. */
export function readTimedFaults(faults: unknown, layout: ClusterLayout): readonly TimedEvent[] {
  const list = v.array(plannedFaultShape('own'), expectedMessage("a list of faults, or 'random'"));
  const written = v.safeParse(list, faults ?? []);
  if (!written.success) {
    const [{ path = [], message }] = written.issues;
    throw new TypeError(`faults${formatPath(path.map(({ key }) => key as string | number))}: ${message}`);
  }
  const read = readFaults({ storage: 'disk', faults: written.output }, layout);
  const [problem] = read.problems;
  if (problem !== undefined) throw new TypeError(`${formatPath(problem.path)}: ${problem.text}`);
  return read.faults.events;
}

export function checkSeed(seed: number): void {
  if (!Number.isInteger(seed) || seed < 0 || seed > seedMax)
    throw new RangeError(`seed: expected a whole number from 0 to ${seedMax}, found ${seed}`);
}
