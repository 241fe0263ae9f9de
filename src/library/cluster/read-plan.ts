/** Turns the options of `startCluster` into a preset. Runs in the owner, so that the test's process loads no app. */
import { join } from 'node:path';
import type { PaceName } from '../../faults/pace.js';
import { appNames } from '../../paxos/settings/app.js';
import { errorMessageOf } from '../../paxos/user-error.js';
import { appSettings } from '../../preset/app-settings.js';
import type { Preset } from '../../schema/preset.js';
import { drawSeed } from '../../system/seed.js';
import { installAppModule } from '../../system/user-app.js';
import { importUserModule } from '../../system/user-module.js';
import { readPreset } from '../preset.js';
import type { ClusterPlan } from './calls.js';
import { headlessWay, settingWarnings } from '../../preset/setting-warnings.js';
import { givenSettingsOf } from '../../preset/overrides.js';
import { warn } from '../warnings.js';

/** Throws a one-sentence TypeError if the plan is invalid. */
export async function readPlan(plan: ClusterPlan): Promise<{ readonly preset: Preset; readonly pace: PaceName }> {
  const overrides = [...(await settingsOfApp(plan.app)), ...plan.overrides];
  const preset = readPreset(plan.preset, join(plan.packageFolder, 'presets'), drawSeed(), {}, overrides);
  const isPaced = overrides.some((override) => override.startsWith('pace='));
  for (const warning of settingWarnings(preset, givenSettingsOf(preset, plan.overrides), headlessWay(isPaced)))
    warn(warning);
  return { preset, pace: isPaced ? preset.pace : (preset.headlessPace ?? 'full') };
}

async function settingsOfApp(app: string | null): Promise<readonly string[]> {
  if (app === null) return [];
  const builtIn = appNames.find((name) => name === app);
  try {
    if (builtIn === undefined) installAppModule(await importUserModule(app, () => {}), app);
  } catch (error) {
    const expected = /[./]/.test(app) ? '' : `; expected ${appNames.join(', ')}, or the file of a state machine`;
    throw new TypeError(`app: ${app}: ${errorMessageOf(error)}${expected}`, { cause: error });
  }
  // The test sends the commands. Those of the preset are for another app.
  return [...appSettings(builtIn ?? 'custom'), 'clients=[{}]'];
}
