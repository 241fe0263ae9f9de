/** A read-only file system that holds the presets, scenarios and lectures of the package, and nothing else. */
import path from 'node:path';

/** The text of each file, by its path in the package. src/web/build.mjs substitutes it. */
declare const shippedFiles: { readonly [name: string]: string };

type Stats = { readonly size: number; isFile(): boolean; isDirectory(): boolean };
/** Stands for a file descriptor. */
type OpenFile = { readonly size: number; unread: Buffer };

export const packageFolder = '/paxos-tui';

const files: ReadonlyMap<string, string> = new Map(
  Object.entries(shippedFiles).map(([name, text]) => [`${packageFolder}/${name}`, text]),
);

export const existsSync = (file: string): boolean => files.has(path.resolve(file));

export function readFileSync(file: string, _encoding: 'utf8'): string {
  const text = files.get(path.resolve(file));
  if (text !== undefined) return text;
  throw Object.assign(new Error(`the web page does not contain ${file}`), { code: 'ENOENT' });
}

export function readdirSync(folder: string, { recursive = false } = {}): string[] {
  const below = [...files.keys()].flatMap((file) =>
    file.startsWith(`${folder}/`) ? file.slice(folder.length + 1) : [],
  );
  return recursive ? below : [...new Set(below.map((name) => name.replace(/\/.*/, '')))];
}

export const statSync = (file: string): Stats => fstatSync(openSync(file, 'r'));

export const fstatSync = ({ size }: OpenFile): Stats => ({ size, isFile: () => true, isDirectory: () => false });

export function openSync(file: string, flags: string): OpenFile {
  if (flags !== 'r') refuseToWrite();
  const unread = Buffer.from(readFileSync(file, 'utf8'));
  return { size: unread.length, unread };
}

export function readSync(file: OpenFile, into: Buffer): number {
  const count = file.unread.copy(into);
  file.unread = file.unread.subarray(count);
  return count;
}

export function closeSync(): void {}

export function refuseToWrite(): never {
  throw Object.assign(new Error('a web page cannot write files'), { code: 'EROFS' });
}

/** A page has no links, and its folder has no other name. */
export const realpathSync = { native: (file: string): string => path.resolve(file) };

export const constants = { W_OK: 2 };
export {
  refuseToWrite as accessSync,
  refuseToWrite as ftruncateSync,
  refuseToWrite as rmSync,
  refuseToWrite as writeSync,
};
