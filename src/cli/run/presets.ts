/** paxos-tui presets: lists the presets, with one line for each. */
import { listPresets } from '../../preset/list.js';
import type { Installation } from '../basics/installation.js';
import { exitCodes } from '../basics/exit-codes.js';

/** Prints the list as text, or with `isJson` as one JSON object per line. */
export async function printPresets(installation: Installation, isJson: boolean): Promise<number> {
  const presets = await listPresets(installation.presetsFolder, installation.parsedPresetsFile);
  if (isJson) {
    process.stdout.write(presets.map((preset) => `${JSON.stringify(preset)}\n`).join(''));
    return exitCodes.success;
  }
  const width = Math.max(...presets.map(({ name }) => name.length));
  for (const { name, title, teaches } of presets) {
    process.stdout.write(`${name.padEnd(width)}  ${title}. ${teaches}\n`);
  }
  return exitCodes.success;
}
