/** The settings of a preset that a random run replaces with its own. */
import { labOf } from '../../protocols/labs.js';
import type { Preset } from '../../schema/preset.js';
import { ignored, ignoredStorage, type SettingRemark } from '../../schema/setting-remark.js';
import type { RunMode } from './run-seed.js';

const workKeys = ['lanes', 'keys', 'times', 'pause', 'load', 'values', 'after'].map((key) => `clients.${key}`);

export function replacedSettingsOf(preset: Preset, mode: RunMode): readonly SettingRemark[] {
  if (mode === 'plain') return [];
  const ofWalks = [
    ignoredStorage(preset, 'with --strokes, every node has a disk'),
    ignored(['trace'], '--strokes records every step'),
    ignored(['values', ...workKeys], '--strokes makes up its own requests'),
  ];
  return [
    ignored(['headless'], 'a random run chooses its own delays'),
    ignored(['expect'], 'a random run must finish its work after the faults, and has its own time limit'),
    ignored(['captions'], 'a random run shows no captions'),
    ...(mode === 'strokes' ? ofWalks : []),
    ...(labOf(preset.configuration).drawnSettingsOf?.(preset, mode) ?? []),
  ];
}
