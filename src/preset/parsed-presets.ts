/**
 * A cache of the built-in presets, parsed at build time. Parsing the YAML at run time would delay the home screen and
 * the `presets` command by 0.14 s. The cache also stores each preset's text, so that we notice an edited file and parse
 * it again.
 */
import { readFileSync } from 'node:fs';
import type { UncheckedPreset, UncheckedPresetResult } from './shapes/problem.js';

export type ParsedPresets = { readonly [name: string]: { readonly text: string; readonly data: unknown } };

export function readParsedPresets(file: string | undefined): ParsedPresets {
  if (file === undefined) return {};
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as ParsedPresets;
  } catch {
    // The cache file is missing or unreadable. Every preset is then parsed at run time, which is only slower.
    return {};
  }
}

/** Parses a preset's YAML, or returns the cached `parsed.data` if `parsed` was built from the same text. */
export async function readPresetText(
  text: string,
  file: string,
  parsed: ParsedPresets[string] | undefined,
): Promise<UncheckedPresetResult> {
  if (parsed?.text === text) {
    const uncheckedPreset: UncheckedPreset = { data: parsed.data, locationOf: () => file };
    return { ok: true, uncheckedPreset };
  }
  const { readYaml } = await import('./yaml-file.js');
  return readYaml(text, file);
}
