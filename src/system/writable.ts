/** Checks the path of an output file before the work begins, so that no result is lost at the end. */
import { accessSync, constants, statSync } from 'node:fs';
import path from 'node:path';
import { errorReason } from './system-reason.js';

/** Returns why `file` cannot be written, or null. An existing file is accepted, and replaced later. */
export function whyNotWritable(option: string, file: string | undefined): string | null {
  if (file === undefined) return null;
  const folder = path.dirname(path.resolve(file));
  const folderStats = statSync(folder, { throwIfNoEntry: false });
  if (folderStats?.isDirectory() !== true) return `${option} ${file}: there is no folder ${folder}`;
  const fileStats = statSync(file, { throwIfNoEntry: false });
  if (fileStats !== undefined && !fileStats.isFile())
    return `${option} needs a file, but "${file}" is a folder, a device, a pipe or a socket`;
  try {
    accessSync(folder, constants.W_OK);
    if (fileStats !== undefined) accessSync(file, constants.W_OK);
  } catch (error) {
    return `${option} ${file}: ${errorReason(error)}`;
  }
  return null;
}
