/** Installs other releases of Node.js from the npm registry. PAXOS_TUI_NODE_RELEASES can name some. */
import { execFileSync } from 'node:child_process';
import path from 'node:path';

const all = ['20.19.0', '20.20.2', '22.12.0', '22.24.0', '24.0.0', '24.23.0'];
const named = process.env.PAXOS_TUI_NODE_RELEASES?.split(' ') ?? [];

/** The releases to test. The list is empty unless PAXOS_TUI_NODE_RELEASES or PAXOS_TUI_LONG is set. */
export const nodeReleases: readonly string[] = process.env.PAXOS_TUI_LONG === undefined ? named : all;

/** Installs the releases below `folder`. Returns the path of each executable, by version. */
export function installNodeReleases(folder: string, releases: readonly string[]): ReadonlyMap<string, string> {
  if (releases.length === 0) return new Map();
  const packageName = `node-${process.platform === 'darwin' ? 'bin-' : ''}${process.platform}-${process.arch}`;
  const packages = releases.map((release) => `node-${release}@npm:${packageName}@${release}`);
  execFileSync('npm', ['install', '--prefix', folder, '--ignore-scripts', ...packages], { stdio: 'ignore' });
  return new Map(
    releases.map((release) => [release, path.join(folder, 'node_modules', `node-${release}`, 'bin', 'node')]),
  );
}
