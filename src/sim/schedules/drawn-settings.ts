/** Remarks on the settings that a random run draws for itself. */
import { maxOf } from '../../collections/long-lists.js';
import type { Preset } from '../../schema/preset.js';
import { ignoredStorage, type SettingRemark } from '../../schema/setting-remark.js';

export const drawnStorage = (preset: Preset): SettingRemark =>
  ignoredStorage(preset, 'random faults choose for each run whether the nodes have disks');

/** For a run that takes the lower of `value` and one of `choices`. */
export function drawnLimit(key: string, value: number, choices: readonly number[]): readonly SettingRemark[] {
  if (choices.every((choice) => value <= choice)) return [];
  const most = Math.min(value, maxOf(choices, 0));
  return [{ keys: [key], text: `is only an upper limit: each random run draws its own, of at most ${most}` }];
}
