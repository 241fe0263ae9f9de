/** Installs other releases of Node.js from conda-forge. PAXOS_TUI_NODE_RELEASES can name some. */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { lacks } from '../needs.js';
import { isLong } from '../seeds.js';

/** Each stands for the newest release whose version begins like this. */
const all = ['26.1', '*'];
const named = process.env.PAXOS_TUI_NODE_RELEASES?.split(' ') ?? [];

/** The releases to test. Outside `test:long`, these are only those in PAXOS_TUI_NODE_RELEASES. */
export const nodeReleases: readonly string[] = isLong ? all : named;

/** Installs the releases below `folder`. Returns the path of each executable, by version. */
export function installNodeReleases(folder: string, releases: readonly string[]): ReadonlyMap<string, string> {
  if (releases.length === 0 || lacks('micromamba')) return new Map();
  return new Map(
    releases.map((release, index) => {
      const prefix = path.join(folder, `node-${index}`);
      const options = ['--yes', '--quiet', '--override-channels', '--channel', 'conda-forge', '--prefix', prefix];
      execFileSync('micromamba', ['create', ...options, `nodejs=${release}`], { stdio: 'pipe' });
      const node = path.join(prefix, 'bin', 'node');
      return [execFileSync(node, ['--version'], { encoding: 'utf8' }).trim(), node];
    }),
  );
}
