/**
 * Builds the program when npm installs it from a clone or from a Git address. What only a package needs is built by the
 * script `prepack` in package.json, which serves `npm pack`, `npm run pack`, `npm publish` and, from here, Git addresses.
 */
import { existsSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import path from 'node:path';
import { isBuilt } from './clone-state.mjs';
import { install, runPrepack } from './make-ready.mjs';
import { exitIfNodeIsUnsupported } from '../src/system/node-version.js';

const { npm_config_global: isGlobal, npm_config_global_prefix: prefix, _PACOTE_NO_PREPARE_: fromGit } = process.env;
const { npm_command: command, npm_config_local_prefix: userFolder } = process.env;

// `npx paxos-tui` in a clone may run this script while npm fills its cache. npm hides the output, and its cache stays
// broken after a ctrl-c. So the work is left to bin.mjs.
if (command !== 'exec' || !isThisFolder(userFolder)) {
  exitIfNodeIsUnsupported();
  if (fromGit !== undefined) {
    if (isGlobal === 'true' && prefix !== undefined) replaceGlobalLink(prefix);
    await runPrepack();
  }
  if (!existsSync('node_modules/esbuild')) await install({ tools: false });
  if (!isBuilt()) await import('../build.mjs');
}

/**
 * For `npm install -g git+ADDRESS`, npm clones into a temporary folder and runs `npm install` there, but passes the -g
 * on. That inner install brings no packages, and puts a link to the temporary folder where the program belongs. We
 * turn the link back into the folder that the outer install is about to fill.
 * @param {string} prefix
 */
function replaceGlobalLink(prefix) {
  const installed = path.join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules/paxos-tui');
  if (!isThisFolder(installed)) return;
  unlinkSync(installed);
  mkdirSync(installed);
}

/** @param {string | undefined} folder */
function isThisFolder(folder) {
  return folder !== undefined && existsSync(folder) && realpathSync.native(folder) === realpathSync.native('.');
}
