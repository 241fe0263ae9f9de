/** paxos-tui course-kit FOLDER: writes the kit, our solution to the course's assignment. The kit needs only Node.js. */
import { chmod, copyFile, mkdir, readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { exitCodes } from '../../../cli/basics/exit-codes.js';
import type { Installation } from '../../../cli/basics/installation.js';
import { exitWithUsageError } from '../../../cli/basics/say.js';
import { errorReason } from '../../../system/system-reason.js';

/** We recognise a kit that we wrote earlier by the first words of one of its files. We may overwrite that kit. */
const courseKitMarker = { file: 'paxos.cjs', opening: '// The course kit of paxos-tui' };

/** Writes the kit. Resolves to the exit code. */
export async function writeCourseKit(folder: string, { courseFolder }: Installation): Promise<number> {
  try {
    const problem = await folderProblem(folder);
    if (problem !== null) return exitWithUsageError(`${folder}: ${problem}`);
    await mkdir(folder, { recursive: true });
    const files = (await readdir(courseFolder)).map((name) => path.join(courseFolder, name));
    for (const file of [...files, path.join(courseFolder, '..', 'LICENSE')]) {
      const copy = path.join(folder, path.basename(file));
      await copyFile(file, copy);
      await chmod(copy, file.endsWith('.sh') ? 0o755 : 0o644);
    }
  } catch (error) {
    return exitWithUsageError(`${folder}: cannot write the programs to this folder (${errorReason(error)})`);
  }
  process.stdout.write(
    `wrote all programs to the folder ${folder}. The README.md in that folder explains how to start them\n`,
  );
  return exitCodes.success;
}

/**
 * Returns why the kit cannot be written to the folder, or null. The folder must be empty or hold an earlier kit, so
 * that we never overwrite unrelated files.
 */
async function folderProblem(folder: string): Promise<string | null> {
  let names: readonly string[];
  try {
    names = await readdir(folder);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return null;
    return code === 'ENOTDIR' ? 'expected a folder, found a file' : `it cannot be read (${errorReason(error)})`;
  }
  const [first] = names;
  if (first === undefined || (await isCourseKit(folder))) return null;
  return `the folder is not empty (it contains ${first}); choose a new or empty folder`;
}

async function isCourseKit(folder: string): Promise<boolean> {
  try {
    return (await readFile(path.join(folder, courseKitMarker.file), 'utf8')).startsWith(courseKitMarker.opening);
  } catch {
    return false; // The folder does not contain the file.
  }
}
