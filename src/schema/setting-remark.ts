/** What a run has to say about settings that it does not follow. preset/setting-warnings.ts makes warnings of it. */
import type { Preset } from './preset.js';

export type SettingRemark = {
  /** Paths without the indexes of lists, such as `clients.after`. A key stands for all keys below it, too. */
  readonly keys: readonly string[];
  /** Continues the name of the setting, as in "is ignored: a simulation writes no files". */
  readonly text: string;
  /** A file may have settings for other ways of running, so usually only `--set` gets the warning. */
  readonly isAlsoForFile?: boolean;
};

/** One `--set`. `leaves` are the innermost keys that its value gives. All are written as in a `SettingRemark`. */
export type GivenSetting = {
  readonly text: string;
  readonly key: string;
  readonly value: unknown;
  readonly leaves: readonly string[];
};

export const ignored = (keys: readonly string[], reason: string): SettingRemark => ({
  keys,
  text: `is ignored: ${reason}`,
});

/** The user of such a file would believe that every run has tested nodes without disks. */
export const ignoredStorage = ({ storage }: Preset, reason: string): SettingRemark => ({
  ...ignored(['storage'], reason),
  isAlsoForFile: storage === 'memory',
});
