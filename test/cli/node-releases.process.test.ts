/**
 * The built program with several releases of Node.js. Each release finds a code cache left by a different release.
 * Node.js comes from the npm registry.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { installNodeReleases, nodeReleases } from './node-releases.js';
import { mainPath } from './program.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.runIf(nodeReleases.length > 0)('a release of Node never reads the code cache of another one', () => {
  const installed = installNodeReleases(folder, nodeReleases);
  const env = { ...process.env, XDG_CACHE_HOME: path.join(folder, 'caches') };
  for (const [release, node] of [...installed, ...installed]) {
    expect(execFileSync(node, ['--version'], { encoding: 'utf8' })).toBe(`v${release}\n`);
    const log = execFileSync(node, [mainPath, 'run2', '--headless'], { encoding: 'utf8', env });
    expect(log, release).toContain('the outcome is as expected');
  }
});
