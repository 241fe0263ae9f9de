/**
 * A cache of the built-in presets, parsed at build time. Parsing the YAML at run time would delay the home screen and
 * the `presets` command by 0.14 s. The cache also stores each preset's text, so that we notice an edited file and parse
 * it again.
 */
import { readFileSync } from 'node:fs';
import type { UncheckedPreset, UncheckedPresetResult } from './problem.js';

export type ParsedPresets = { readonly [name: string]: { readonly text: string; readonly data: unknown } };

export function readParsedPresets(file: string | undefined): ParsedPresets {
  if (file === undefined) return {};
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as ParsedPresets;
  } catch {
    // Without the output of the build, every preset is parsed at run time. This is slower, but has the same result.
    return {};
  }
}

/** Parses a preset as `readYaml` does. If the text is unchanged, returns the stored data. */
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
