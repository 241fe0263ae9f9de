/** The warnings about the settings of a cluster that is about to start. */
import { settingWarnings, type WayOfRunning } from '../../preset/setting-warnings.js';
import type { Preset } from '../../schema/preset.js';

/** Most runs have no `--set`, and start sooner without the parser of YAML. */
export async function loadSettingWarnings(
  preset: Preset,
  set: readonly string[],
  way: WayOfRunning,
): Promise<readonly string[]> {
  const given = set.length === 0 ? [] : (await import('../../preset/overrides.js')).givenSettingsOf(preset, set);
  return settingWarnings(preset, given, way);
}
