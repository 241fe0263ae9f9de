/** The files of a script that is being followed. We know those that it writes, and take it that no others interfere. */
import { listed, type OnOutside } from './subset.js';
import { guessed, matchesPattern, type Status, sure } from './text-commands.js';
import { isKnown, unknownText } from './words.js';

/** Text in a file or a pipe, with the line of the script that wrote it. */
export type Written = { readonly text: string; readonly lineNumber: number };

export const textOf = (written: readonly Written[]): string => written.map(({ text }) => text).join('');

type Surroundings = {
  readonly onOutside: OnOutside;
  /** A job is followed to its end at once, so its use of a file may be out of order. */
  isInJob(): boolean;
  hasEffects(): boolean;
};

export class ScriptFiles {
  /** The last content of the watched file, even if it was removed since. */
  written: readonly Written[] = [];
  readonly #watchedFile: string;
  readonly #around: Surroundings;
  /** Null stands for a file that the script has removed. */
  readonly #contents = new Map<string, Written[] | null>();
  /** Files whose content may be another than we have. */
  readonly #doubtful = new Set<string>();
  /** Those that exist anyway, and those that the script has made or looked for. */
  readonly #folders = new Set(['.', '/tmp', unknownText]);

  constructor(watchedFile: string, around: Surroundings) {
    this.#watchedFile = watchedFile;
    this.#around = around;
  }

  isEmpty = (): boolean => [...this.#contents.values()].every((content) => content === null);

  isWatchedRemoved = (): boolean => this.written.length > 0 && this.#contents.get(this.#watchedFile) === null;

  /** Returns undefined for a file that the script has not touched, and null for one that it has removed. */
  read(file: string): readonly Written[] | null | undefined {
    if (file === '/dev/null') return [];
    const path = this.#pathOf(file);
    const content = this.#contents.get(path);
    if (this.#doubtful.has(path) || (content !== undefined && this.#around.isInJob()))
      this.#around.onOutside(`a read of ${file} beside a job or after rm`);
    return content;
  }

  exists(file: string, isFolder: boolean): Status {
    if (/^(?:\.\/)?(?:con|cli)driver\.py$/.test(file) && !this.#contents.has(this.#pathOf(file)))
      return sure(!isFolder);
    const content = this.read(file);
    if (content !== undefined)
      return isFolder || file === '/dev/null' ? guessed(content !== null) : sure(content !== null);
    if (isFolder) this.#folders.add(this.#pathOf(file));
    return guessed(this.#pathOf(file) !== this.#watchedFile);
  }

  open(file: string, isAppend: boolean): Written[] {
    const path = this.#pathOf(file);
    const isWatched = path === this.#watchedFile;
    const isRewritten = isWatched && !isAppend && this.written.length > 0 && this.#around.hasEffects();
    const isReachable =
      this.#folders.has(isWatched ? '.' : folderOf(path)) &&
      !this.#folders.has(path) &&
      (!isWatched || ['.', unknownText].includes(folderOf(file)));
    if (!listed.fileName.test(file) || !isReachable || isRewritten || (isWatched && this.#around.isInJob()))
      this.#around.onOutside(`> ${file}`);
    if (this.#around.isInJob() || !isKnown(path.slice(path.lastIndexOf('/') + 1))) this.#doubtful.add(path);
    const content = (isAppend ? this.#contents.get(path) : null) ?? [];
    this.#contents.set(path, content);
    if (isWatched) this.written = content;
    return content;
  }

  /** `file` may be a folder or a pattern, too. */
  remove(file: string): void {
    const path = this.#pathOf(file);
    for (const [other, content] of this.#contents) {
      const { holds, isSure } = matchesPattern(other, path);
      const isHit = other !== path && content !== null && (holds || !isSure || other.startsWith(`${path}/`));
      if (isHit || (other === path && this.#around.isInJob())) this.#doubtful.add(other);
      if (isHit && other === this.#watchedFile && !this.#around.hasEffects()) this.#around.onOutside(`rm ${file}`);
    }
    if (this.#doubtful.has(this.#watchedFile) && !this.#around.hasEffects()) this.#around.onOutside(`rm ${file}`);
    if (path !== '.') this.#folders.delete(path);
    this.#contents.set(path, null);
  }

  makeFolder(folder: string): void {
    for (let path = this.#pathOf(folder); !this.#folders.has(path) && path !== ''; path = folderOf(path)) {
      if (this.#contents.get(path) || path === this.#watchedFile) this.#around.onOutside(`mkdir ${folder}`);
      else this.#contents.delete(path);
      this.#folders.add(path);
    }
  }

  isOpenAs = (file: string, outputs: readonly Written[][]): boolean =>
    outputs.some((output) => output === this.#contents.get(this.#pathOf(file)));

  isSame = (one: string, other: string): boolean => this.#pathOf(one) === this.#pathOf(other);

  /** We do not follow `cd`, so the watched file is the same in every folder. */
  #pathOf = (file: string): string =>
    file.endsWith(`/${this.#watchedFile}`) ? this.#watchedFile : file.replace(/^\.\/|(?<=.)\/$/g, '');
}

const folderOf = (path: string): string => (path.includes('/') ? path.slice(0, path.lastIndexOf('/')) : '.');
