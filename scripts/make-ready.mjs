/** Installs and builds what is missing or outdated in a clone, and says so. Standard output stays the program's. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { directPackages, hasTools, installedList, isBuilt, isInstalled, root } from './clone-state.mjs';

/**
 * Ends the process if a step fails or is interrupted.
 * @param {{ tools?: boolean, build?: boolean }} needs `tools` are the packages for tests, types and lint.
 */
export async function makeReady({ tools = true, build = true } = {}) {
  // An install begins by emptying node_modules, so it must bring back the tools that were there.
  if (!isInstalled({ tools })) await install({ tools: tools || hasTools() });
  if (build && !isBuilt()) await runStep('building the program', [process.execPath, 'build.mjs']);
}

/** @param {{ tools: boolean }} needs */
export async function install({ tools }) {
  rmSync(installedList, { force: true });
  if (tools) await npmCi('the packages and development tools, which can take half a minute', root);
  else await installWithoutTools();
}

/**
 * npm cannot install only some of the `devDependencies`. So it installs for a package.json that names only the program's
 * packages, with our lock file, and we take over what it has installed.
 */
async function installWithoutTools() {
  const modules = path.join(root, 'node_modules');
  const folder = path.join(modules, '.installing');
  // node_modules itself stays, since it may be a container's volume.
  mkdirSync(modules, { recursive: true });
  for (const name of readdirSync(modules)) rmSync(path.join(modules, name), { recursive: true });
  mkdirSync(folder);
  const { overrides } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  const manifest = { devDependencies: directPackages({ tools: false }), overrides };
  writeFileSync(path.join(folder, 'package.json'), JSON.stringify(manifest));
  for (const file of ['package-lock.json', '.npmrc']) copyFileSync(path.join(root, file), path.join(folder, file));
  await npmCi('the packages', folder);
  const take = (name) => renameSync(path.join(folder, 'node_modules', name), path.join(modules, name));
  const listName = path.basename(installedList);
  for (const name of readdirSync(path.join(folder, 'node_modules'))) if (name !== listName) take(name);
  // The list comes last, since it says that the install is complete.
  take(listName);
  rmSync(folder, { recursive: true });
}

/**
 * @param {string} packages
 * @param {string} cwd
 */
function npmCi(packages, cwd) {
  // The user's configuration may omit either kind. The binary of esbuild is an optional package.
  const words = ['ci', '--include=dev', '--include=optional', '--ignore-scripts', '--no-audit', '--no-fund'];
  return runStep(`installing ${packages}`, npmCommand(words), cwd);
}

/** Runs what `npm pack` runs before it packs. */
export const runPrepack = () => runStep('preparing the package', npmCommand(['run', 'prepack']));

/** @param {string[]} words */
function npmCommand(words) {
  // An outer `npm install -g` or `npm pack --dry-run` would pass its option on.
  const command = ['npm', ...words, '--global=false', '--dry-run=false'];
  // On Windows, npm is a batch file, which only a shell can start.
  return process.platform === 'win32' ? ['cmd.exe', '/c', ...command] : command;
}

/**
 * @param {string} work
 * @param {string[]} commandLine
 */
async function runStep(work, [command, ...words], cwd = root) {
  process.stderr.write(`paxos-tui: ${work}\n`);
  // The option --allow-scripts belongs to an outer install, and an install into a project refuses it.
  const env = { ...process.env, npm_config_allow_scripts: undefined };
  const step = spawn(command, words, { cwd, stdio: ['ignore', 2, 2], env });
  // After ctrl-c, npm would first unpack all packages, and then remove them. The next install starts afresh anyway.
  const kill = () => step.kill('SIGKILL');
  process.on('SIGINT', kill).on('SIGTERM', kill);
  const [code] = await once(step, 'exit');
  process.off('SIGINT', kill).off('SIGTERM', kill);
  if (code === 0) return;
  process.stderr.write('paxos-tui: this step did not finish; the same command takes it again\n');
  process.exit(code ?? 130);
}
