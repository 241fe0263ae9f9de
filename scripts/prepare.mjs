/**
 * Builds the program when npm installs it from a clone or from a Git address. A packed file is built already, so
 * `prepack` takes this script out of its package.json, and npm has no script to ask about.
 *
 * For `npm install -g git+ADDRESS`, npm clones into a temporary folder and runs `npm install` there, but passes the -g
 * on. That inner install brings no packages, and puts a link to the temporary folder where the program belongs. We
 * install the packages, and turn the link back into the folder that the outer install is about to fill.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs';
import path from 'node:path';

const { npm_config_global: isGlobal, npm_config_global_prefix: prefix, _PACOTE_NO_PREPARE_: fromGit } = process.env;

if (!existsSync('node_modules/esbuild')) {
  // The option --allow-scripts belongs to the outer install, and an install into a project refuses it.
  const env = { ...process.env, npm_config_allow_scripts: undefined };
  execFileSync('npm', ['ci', '--global=false', '--include=dev', '--ignore-scripts'], { stdio: 'inherit', env });
}
if (isGlobal === 'true' && fromGit !== undefined && prefix !== undefined) {
  const installed = path.join(prefix, 'lib/node_modules/paxos-tui');
  if (existsSync(installed) && realpathSync(installed) === process.cwd()) {
    unlinkSync(installed);
    mkdirSync(installed);
  }
}
await import('../build.mjs');
