/** Checks the path of an output file before the work begins, so that no result is lost at the end. */
import { accessSync, constants } from 'node:fs';
import path from 'node:path';
import { lookAt } from './look-at.js';
import { errorReason } from './system-reason.js';

/** Returns why `file` cannot be written, or null. An existing file is accepted, and replaced later. */
export function whyNotWritable(option: string, file: string | undefined): string | null {
  if (file === undefined) return null;
  const folder = path.dirname(path.resolve(file));
  const around = lookAt(folder);
  if (around.stats?.isDirectory() !== true)
    return `${option} ${file}: ${around.refusal ?? `there is no folder ${folder}`}`;
  const { stats, refusal } = lookAt(file);
  if (refusal !== null) return `${option} ${file}: ${refusal}`;
  if (stats !== null && !stats.isFile())
    return `${option} needs a file, but "${file}" is a folder, a device, a pipe or a socket`;
  try {
    accessSync(folder, constants.W_OK);
    if (stats !== null) accessSync(file, constants.W_OK);
  } catch (error) {
    return `${option} ${file}: ${errorReason(error)}`;
  }
  return null;
}
