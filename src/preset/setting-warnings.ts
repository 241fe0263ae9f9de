/**
 * Warns of the settings that a run does not follow. test/preset/every-setting.test.ts tries every key of the
 * schema, so a new key cannot be ignored in silence.
 */
import type { Preset } from '../schema/preset.js';
import { ignored, type SettingRemark, type GivenSetting } from '../schema/setting-remark.js';
import { formatList } from '../views/words/words.js';
import { actingBugsOf, kindOfPreset } from './kind.js';

export type WayOfRunning = {
  readonly isSimulated: boolean;
  readonly hasDashboard: boolean;
  /** What else this run does not follow. Of several remarks on a key, the first counts. */
  readonly remarks?: readonly SettingRemark[];
};

export function settingWarnings(preset: Preset, given: readonly GivenSetting[], way: WayOfRunning): readonly string[] {
  const remarks = [
    ...(kindOfPreset(preset)?.unusedSettings?.(preset, given) ?? []),
    ...remarksOfWay(preset, way),
    ...(way.remarks ?? []),
  ];
  const firstRemarkOn = (leaf: string) => remarks.find(({ keys }) => keys.some((key) => isWithin(leaf, key)));
  const warnings = remarks.flatMap((remark) => {
    const subjects = given.flatMap((setting) => {
      const leaves = setting.leaves.filter((leaf) => firstRemarkOn(leaf) === remark);
      return remark.keys
        .filter((key) => leaves.some((leaf) => isWithin(leaf, key)))
        .map((key) => (isWithin(setting.key, key) ? `--set ${setting.text}` : `"${key}" in --set ${setting.key}`));
    });
    if (subjects.length === 0 && remark.isAlsoForFile === true) subjects.push(`${preset.name}: "${remark.keys[0]}"`);
    return subjects.map((subject) => `${subject} ${remark.text}`);
  });
  return [...foreignBugWarnings(preset), ...new Set(warnings)];
}

const isWithin = (inner: string, outer: string): boolean => `${inner}.`.startsWith(`${outer}.`);

const addressKeys = ['ports', 'interface', 'ttl', 'groups'].map((key) => `transport.${key}`);

function remarksOfWay({ expect }: Preset, { isSimulated, hasDashboard }: WayOfRunning): readonly SettingRemark[] {
  const remarks = [ignored(['lesson'], 'it only orders the list of presets')];
  if (isSimulated)
    remarks.push(
      ignored(addressKeys, 'a simulation uses no real network'),
      ignored(['log.log-dir'], 'simulated replicas write no files'),
    );
  if (isSimulated && !hasDashboard)
    remarks.push(ignored(['pace'], 'it has no effect on a simulation without the dashboard'));
  if (hasDashboard) remarks.push(ignored(['headless'], 'it is the pace without the dashboard; here, use --pace'));
  if (hasDashboard && expect.outcome !== 'undecided')
    remarks.push({ keys: ['expect.within'], text: 'does not end this run: the dashboard has no time limit' });
  return remarks;
}

/** Real processes without the dashboard take the pace `headless`, unless the user gives another. */
export const headlessWay = (isPaced: boolean): WayOfRunning => ({
  isSimulated: false,
  hasDashboard: false,
  remarks: isPaced ? [ignored(['headless'], 'the given pace takes its place')] : [],
});

function foreignBugWarnings(preset: Preset): readonly string[] {
  const acting = actingBugsOf(preset);
  const foreign = (preset.quirks ?? []).filter((bug) => !acting.includes(bug));
  if (foreign.length === 0) return [];
  const names = formatList(foreign);
  const subject =
    foreign.length === 1 ? `the bug ${names} is ignored: it is` : `the bugs ${names} are ignored: they are`;
  return [`${preset.name}: ${subject} in another protocol than the one that this preset runs`];
}
