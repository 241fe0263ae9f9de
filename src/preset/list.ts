/** Lists the presets that come with the program, in the recommended order for learning. */
import { presetKindOf, type PresetFamily } from './kind.js';
import { type ParsedPresets, readParsedPresets } from './parsed-presets.js';
import { type PresetsLocation, presetNames, readBuiltInPreset } from './load.js';

export type PresetEntry = {
  readonly name: string;
  readonly title: string;
  readonly teaches: string;
  readonly family: PresetFamily;
};

type OrderedPresetEntry = PresetEntry & { readonly lesson: number };

/** Returns the presets. An invalid preset stays in the list. If the user starts it, the mistake is printed. */
export async function listPresets(presetsFolder: string, parsedPresetsFile?: string): Promise<readonly PresetEntry[]> {
  const place: PresetsLocation =
    parsedPresetsFile === undefined ? { presetsFolder } : { presetsFolder, parsedPresetsFile };
  const names = await presetNames(place.presetsFolder);
  const parsed = readParsedPresets(parsedPresetsFile);
  const entries = await Promise.all(names.map((name) => readPresetEntry(name, place, parsed)));
  return entries
    .toSorted((a, b) => a.lesson - b.lesson || a.name.localeCompare(b.name))
    .map(({ name, title, teaches, family }) => ({ name, title, teaches, family }));
}

async function readPresetEntry(
  name: string,
  place: PresetsLocation,
  parsed: ParsedPresets,
): Promise<OrderedPresetEntry> {
  const read = await readBuiltInPreset(name, place, parsed);
  const data: unknown = read.ok ? read.uncheckedPreset.data : null;
  const kind = presetKindOf(data);
  const { title, teaches, lesson } = (
    typeof data === 'object' && data !== null ? data : {}
  ) as Partial<OrderedPresetEntry>;
  return {
    name,
    title: typeof title === 'string' ? title : 'This file is not a valid preset',
    teaches: typeof teaches === 'string' ? teaches : '',
    family: kind.ok ? kind.kind.family : 'decrees',
    lesson: typeof lesson === 'number' ? lesson : Number.MAX_SAFE_INTEGER,
  };
}
