/**
 * Speeds up the start with V8's code cache, which we store in the user's cache folder. We keep one cache file for each
 * build of Node.js, since V8 crashes on a file from another build. V8's own version check cannot tell the releases of
 * Node 20 apart.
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
 * Delay before we save V8's code cache. By then V8 has compiled the start-up code, and has not yet discarded any of it.
 */
const cacheSaveDelayMs = 10_000;
/**
 * We overwrite the cache file only if the new cache is over 10% larger. Several commands share the file, and a short
 * command must not replace a more complete cache.
 */
const worthwhileGrowth = 1.1;

/**
 * Runs the JavaScript bundle `name` from this folder, with V8's code cache.
 *
 * The name must change whenever the bundle's content does. V8 compares only the source's length, so it could accept a
 * stale cache.
 */
export function runCached(name: string): void {
  const file = join(__dirname, name);
  const cacheFile = cacheFileOf(`${name}-${startKind(process.argv.slice(2))}`);
  const cachedData = cacheFile === null ? undefined : readIfExists(cacheFile);
  // The bundle is pure ASCII, so we can read it as latin1, which is 10 ms faster than UTF-8.
  const source = readFileSync(file, 'latin1');
  const script = new Script(source, { filename: file, ...(cachedData && { cachedData }) });
  const storedBytes = script.cachedDataRejected === false ? (cachedData?.length ?? 0) : 0;
  if (cacheFile !== null) saveCacheAfterStartup(script, cacheFile, storedBytes);
  script.runInThisContext()(require, pathToFileURL(file).href);
}

/**
 * Classifies the command line, so that each kind of command gets its own cache file. A cache holds only code that has
 * run. If the home screen shared a cache with `--help`, it could take almost twice as long to start.
 */
function startKind(words: readonly string[]): string {
  if (words.length === 0) return 'bare';
  return words.includes('--headless') ? 'headless' : 'other';
}

/**
 * Saves V8's code cache after `cacheSaveDelayMs`. If the program exits before then, saving would delay the exit by 40
 * ms. So we save at exit only if there is no cache yet.
 */
function saveCacheAfterStartup(script: Script, cacheFile: string, storedBytes: number): void {
  const writtenBefore = fileModifiedAtMs(cacheFile);
  const save = (): void => {
    clearTimeout(timer);
    process.off('exit', saveFirst);
    // All workers of a cluster try to save at about the same time. Skip if another process has saved since we started.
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
 * Returns the path of the cache file, or null if there is no safe folder. The cache is executable code, so a folder is
 * safe only if we alone can write to it.
 */
function cacheFileOf(name: string): string | null {
  try {
    const caches = userCacheFolder();
    const folder = join(caches, 'paxos-tui');
    // Create the folders one by one. Node's recursive mkdir loops forever on file systems where mkdir fails with
    // ENOENT, such as /proc and autofs.
    for (const missing of [caches, folder].filter((each) => !existsSync(each))) mkdirSync(missing, { mode: 0o700 });
    const { uid, mode } = statSync(folder);
    if (uid !== process.getuid?.() || (mode & 0o022) !== 0) return null;
    // The version alone does not identify a build of Node.js, since distributions apply different patches. So the file
    // name also includes the executable's size and modification time.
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
  // Under sudo, $HOME may belong to another user. We must not create the cache folder there: root would own the folder,
  // and that user could not write to it.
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
 * Saves the cache atomically: write a temporary file, fsync, rename. Otherwise a power failure could leave an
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
