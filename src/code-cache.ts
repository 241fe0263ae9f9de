/**
 * V8's code cache: compiled code for a faster start, stored in the user's cache folder. Only the build of Node.js that
 * wrote a cache may read it, since V8 crashes on the cache of another release. V8 itself does not detect this, since it
 * compares version numbers that are the same in all releases of Node 20.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Script } from 'node:vm';

/**
 * Number of cache files that are kept. This is enough for a few versions of this program under a few versions of
 * Node.js.
 */
const cacheFilesMax = 12;

/**
 * The program saves the cache after this time. By then V8 has compiled all the start-up code, and has not dropped any
 * of this code yet.
 */
const cacheSaveDelayMs = 10_000;
/**
 * A new cache replaces the stored one only if it is larger by this factor. A clearly larger cache covers code that the
 * stored one lacks, probably because a simpler command wrote the stored one.
 */
const worthwhileGrowth = 1.1;

/**
 * Runs a bundle that is stored next to this file. The name of the bundle must change with its content, since V8
 * compares only the length of the code before it accepts a cache.
 */
export function runCached(name: string): void {
  const file = join(__dirname, name);
  const cacheFile = cacheFileOf(`${name}-${startKind(process.argv.slice(2))}`);
  const cachedData = cacheFile === null ? undefined : readIfExists(cacheFile);
  // The bundle is pure ASCII. Decoding it as UTF-8 would take 10 ms longer.
  const source = readFileSync(file, 'latin1');
  const script = new Script(source, { filename: file, ...(cachedData && { cachedData }) });
  const storedBytes = script.cachedDataRejected === false ? (cachedData?.length ?? 0) : 0;
  if (cacheFile !== null) saveCacheAfterStartup(script, cacheFile, storedBytes);
  script.runInThisContext()(require, pathToFileURL(file).href);
}

/**
 * Chooses one of several caches by the command line, since a cache holds only the code that was executed. For example,
 * the cache of `--help` lacks the code of the home screen, which would then take almost twice as long to appear.
 */
function startKind(words: readonly string[]): string {
  if (words.length === 0) return 'bare';
  return words.includes('--headless') ? 'headless' : 'other';
}

/**
 * Saves the cache after `cacheSaveDelayMs`, if it is clearly larger than the stored one. On an earlier exit, the cache
 * is saved only if none is stored yet: creating a cache just to compare sizes would delay the exit by 40 ms.
 */
function saveCacheAfterStartup(script: Script, cacheFile: string, storedBytes: number): void {
  const writtenBefore = fileModifiedAtMs(cacheFile);
  const save = (): void => {
    clearTimeout(timer);
    process.off('exit', saveFirst);
    // All workers of a cluster reach this line at the same time, but only one needs to write the file.
    if (fileModifiedAtMs(cacheFile) !== writtenBefore) return;
    const cache = script.createCachedData();
    if (cache.length > storedBytes * worthwhileGrowth) saveCache(cacheFile, cache);
  };
  const saveFirst = (): void => {
    if (storedBytes === 0) save();
  };
  const timer = setTimeout(save, cacheSaveDelayMs).unref();
  process.on('exit', saveFirst);
}

const fileModifiedAtMs = (file: string): number | undefined => statSync(file, { throwIfNoEntry: false })?.mtimeMs;

/**
 * Returns the path of the cache. The cache contains code, so its folder must not be writable by other users. Returns
 * null if there is no safe folder.
 */
function cacheFileOf(name: string): string | null {
  try {
    const caches = userCacheFolder();
    const folder = join(caches, 'paxos-tui');
    // The folders are created one by one. Node's recursive mkdir never ends on file systems that answer ENOENT, such as
    // /proc and autofs.
    for (const missing of [caches, folder].filter((each) => !existsSync(each))) mkdirSync(missing, { mode: 0o700 });
    const { uid, mode } = statSync(folder);
    if (uid !== process.getuid?.() || (mode & 0o022) !== 0) return null;
    // The executable's size and modification time are part of the name, since distributions build the same version of
    // Node.js with different patches.
    const { size, mtimeMs } = statSync(process.execPath);
    const node = [process.version, process.platform, process.arch, size, Math.floor(mtimeMs)].join('-');
    return join(folder, `${name}-${node}`);
  } catch {
    return null; // Without a cache the start is only slower.
  }
}

function userCacheFolder(): string {
  const given = process.env.XDG_CACHE_HOME ?? '';
  if (given.startsWith('/')) return given;
  const home = process.env.HOME ?? '';
  // Under sudo, the home folder may belong to another user. If root created the cache folder there, the home folder's
  // owner could not write to it.
  if (statSync(home).uid !== process.getuid?.()) throw new Error(`${home} belongs to another user`);
  return join(home, process.platform === 'darwin' ? 'Library/Caches' : '.cache');
}

function readIfExists(file: string): Buffer | undefined {
  try {
    return readFileSync(file);
  } catch {
    return undefined;
  }
}

/**
 * Saves the cache. The file is written and synced before it gets its name. Otherwise a power failure could leave an
 * incomplete cache, which would crash V8.
 */
function saveCache(file: string, cache: Buffer): void {
  const unfinished = `${file}.${process.pid}`;
  try {
    writeFileSync(unfinished, cache, { flag: 'wx', mode: 0o600, flush: true });
    renameSync(unfinished, file);
    removeOldCacheFiles(join(file, '..'));
  } catch {
    rmSync(unfinished, { force: true });
  }
}

function removeOldCacheFiles(folder: string): void {
  const files = readdirSync(folder).map((name) => join(folder, name));
  const newestFirst = files.map((file) => ({ file, atMs: statSync(file).mtimeMs })).sort((a, b) => b.atMs - a.atMs);
  for (const { file } of newestFirst.slice(cacheFilesMax)) rmSync(file);
}
