/**
 * What a protocol gives to the reader of presets. Each has a file `preset/presets.ts`,
 * listed in src/protocols/presets.ts.
 */
import type * as v from 'valibot';
import type { Preset } from '../schema/preset.js';
import type { DataPath, Problem } from './shapes/problem.js';
import type { BugName } from '../paxos/bugs.js';
import type { GivenSetting, SettingRemark } from '../schema/setting-remark.js';

export type ProtocolPresets<Shape extends v.GenericSchema = v.GenericSchema> = {
  /** The name of the protocol in `presets --json`. */
  readonly family: string;
  /** Whether unchecked data is meant for this protocol. A problem says that it has keys of another protocol, too. */
  recognises(data: unknown): boolean | Problem;
  readonly shape: Shape;
  /** Assigns node ids, and checks that the settings agree with each other. */
  presetOf(checked: v.InferOutput<Shape>, origin: PresetOrigin): PresetConversion;
  /** The section of each key that `--set` accepts without one: `skip-slot` stands for `log.skip-slot`. */
  readonly sectionsByShortName?: ReadonlyMap<string, string>;
  /** Removes from the data what contradicts the key that `--set` is about to set. */
  withoutConflictingKey?(data: unknown, path: DataPath): unknown;
  /** Describes why a run without a dashboard would wait in vain. Null if the clients have work, or need none. */
  missingWorkload?(preset: Preset): MissingWorkload | null;
  /** A sentence about a valid preset that will hardly do what its user wants, or null. */
  warning?(preset: Preset): string | null;
  /** The settings that other settings leave without effect, however the preset is run. */
  unusedSettings?(preset: Preset, given: readonly GivenSetting[]): readonly SettingRemark[];
  /** The deliberate bugs that the protocol's nodes can have. */
  readonly bugs?: readonly BugName[];
};

export type PresetConversion =
  { readonly ok: true; readonly preset: Preset } | { readonly ok: false; readonly problems: readonly Problem[] };

export type PresetOrigin = {
  readonly name: string;
  /** The seed for presets without one. */
  readonly seed: number;
  /** The preset as the user wrote it. */
  readonly data: unknown;
};

export type MissingWorkload = {
  /** The problem with the preset, such as "has no clients". Printed after the preset's name. */
  readonly reason: string;
  readonly advice: string;
  /** A preset setting that would make the first client send a request, such as `clients.0.value=55`, or null. */
  readonly suggestedOverride: string | null;
};

export const needsTypingReason = (input: string): string =>
  `gives its clients nothing to send, and you can type ${input} only in the dashboard`;

/** Returns the first of `wanted` among the keys of a mapping, in the mapping's order. Anything else has no keys. */
export const findKey = (mapping: unknown, wanted: readonly string[]): string | undefined =>
  typeof mapping === 'object' && mapping !== null && !Array.isArray(mapping)
    ? Object.keys(mapping).find((key) => wanted.includes(key))
    : undefined;
