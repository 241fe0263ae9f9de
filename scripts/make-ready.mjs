/** Installs and builds what is missing or outdated in a clone, and says so. Standard output stays the program's. */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { installedList, isBuilt, isInstalled, root } from './clone-state.mjs';

/** Ends the process if a step fails or is interrupted. */
export function makeReady() {
  if (!isInstalled()) install();
  if (!isBuilt()) runStep('building the program', process.execPath, ['build.mjs']);
}

export function install() {
  rmSync(installedList, { force: true });
  // Under `npm install -g`, npm would pass the -g on. On Windows, npm is a batch file, which only a shell can start.
  const command = 'npm ci --global=false --include=dev --ignore-scripts --no-audit --no-fund';
  runStep('installing the packages, which can take half a minute', command, null);
}

/**
 * @param {string} work
 * @param {string} command
 * @param {string[] | null} words With null, a shell reads the command.
 */
function runStep(work, command, words) {
  process.stderr.write(`paxos-tui: ${work}\n`);
  // ctrl-c reaches the step too. We outlive it, so that the prompt returns only when npm has cleaned up.
  const outlive = () => {};
  process.on('SIGINT', outlive);
  // The option --allow-scripts belongs to an outer install, and an install into a project refuses it.
  const options = { cwd: root, stdio: ['ignore', 2, 2], env: { ...process.env, npm_config_allow_scripts: undefined } };
  const { status, signal } =
    words === null ? spawnSync(command, { ...options, shell: true }) : spawnSync(command, words, options);
  process.off('SIGINT', outlive);
  if (status === 0) return;
  process.stderr.write('paxos-tui: this step did not finish; the same command takes it again\n');
  process.exit(signal === 'SIGINT' ? 130 : (status ?? 1));
}
