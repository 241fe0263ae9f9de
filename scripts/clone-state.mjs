/**
 * Says whether a clone's packages are installed and its program is built. Both answers rest on a file that is written
 * last, so work that was interrupted counts as not done. This runs before any package exists, and before each start.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('..', import.meta.url));
/** npm lists here what it has installed, once it has finished. */
export const installedList = path.join(root, 'node_modules/.package-lock.json');
/** pnpm writes this file instead. */
const pnpmList = path.join(root, 'node_modules/.modules.yaml');
const wantedList = path.join(root, 'package-lock.json');
const builtList = path.join(root, 'node_modules/.cache/paxos-tui-built.txt');
const sources = [
  'src',
  'presets',
  'build.mjs',
  'scripts/core-digest.mjs',
  'scripts/licences.mjs',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
];
const products = ['dist', 'course/paxos.cjs', 'course/THIRD-PARTY-LICENSES.txt'];

/**
 * The packages that package.json names, each with its exact version. All are `devDependencies`, since the bundles contain
 * what they use. The program is built from those in `config.programPackages`; the others are tools.
 * @param {{ tools: boolean }} needs Whether the tools count too.
 * @returns {Record<string, string>}
 */
export function directPackages({ tools }) {
  const { config, devDependencies } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  if (tools) return devDependencies;
  return Object.fromEntries(config.programPackages.map((name) => [name, devDependencies[name]]));
}

/**
 * @param {{ tools: boolean }} needs
 * @returns {boolean}
 */
export function isInstalled({ tools }) {
  const hasDirectPackages = Object.entries(directPackages({ tools })).every(
    ([name, version]) => readJson(manifestOf(name))?.version === version,
  );
  // pnpm ignores package-lock.json, and shows only the direct packages.
  return hasDirectPackages && (existsSync(pnpmList) || agreesWithLockFile());
}

function agreesWithLockFile() {
  const installed = packagesIn(installedList);
  const wanted = packagesIn(wantedList);
  if (installed === null || wanted === null) return false;
  const isAsLocked = (folder) =>
    installed[folder].version === wanted[folder].version && existsSync(path.join(root, folder, 'package.json'));
  return Object.keys(installed)
    .filter((folder) => folder in wanted)
    .every(isAsLocked);
}

/**
 * Whether the last install included the tools. The test runner stands for all of them: some others, such as strip-ansi,
 * also come with the program's packages.
 * @returns {boolean}
 */
export const hasTools = () => existsSync(manifestOf('vitest'));

/** @returns {boolean} */
export function isBuilt() {
  return existsSync(builtList) && readFileSync(builtList, 'utf8') === listFiles([...sources, ...products]);
}

/** @returns {string} A text that changes whenever a source does. */
export const listSources = () => listFiles(sources);

/**
 * Call this before a build, and its result afterwards. A source that is edited in between then counts as not built.
 * @returns {() => void}
 */
export function beginBuild() {
  const before = listSources();
  return () => {
    mkdirSync(path.dirname(builtList), { recursive: true });
    writeFileSync(builtList, before + listFiles(products));
  };
}

/** @param {string} name */
const manifestOf = (name) => path.join(root, 'node_modules', name, 'package.json');

/** @param {string} lockFile */
const packagesIn = (lockFile) => readJson(lockFile)?.packages ?? null;

/** @param {string} file */
function readJson(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    // The file is missing or half written. `npm ci` then mends it, or says what is wrong.
    return null;
  }
}

/**
 * A line for each file in or below these names, with its size and the time of its last change.
 * @param {readonly string[]} names
 * @returns {string}
 */
function listFiles(names) {
  const lines = names.map((name) => {
    const stats = statSync(root + name, { throwIfNoEntry: false });
    if (stats === undefined) return '';
    if (!stats.isDirectory()) return `${name} ${stats.size} ${stats.mtimeMs}\n`;
    return listFiles(readdirSync(root + name).map((entry) => `${name}/${entry}`));
  });
  return lines.join('');
}
