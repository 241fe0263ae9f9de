/** Where the dashboard puts the files that the user saves. */
import path from 'node:path';
import { LineFile } from './line-file.js';
import { relativePathProblem } from './working-folder.js';

export type NewFile = Pick<LineFile, 'append' | 'close'> & {
  /** Where the user finds the file. It completes "Saved to". */
  readonly location: string;
};

/** Begins a file with this name. An existing file is never replaced. */
export type SavePlace = (name: string) => NewFile;

export const saveInFolder =
  (folder: string): SavePlace =>
  (name) => {
    const location = relativePathProblem(folder) === null ? path.resolve(folder, name) : name;
    const file = new LineFile(location, { canOverwrite: false, mode: 0o666 });
    return { location, append: (part) => file.append(part), close: () => file.close() };
  };
