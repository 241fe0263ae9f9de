/** Bundles TypeScript programs for tests, each into one file, as the build does with the worker. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { build } from 'esbuild';
import { afterAll } from 'vitest';

export const guardPath = new URL('../../src/cluster/run/guard.sh', import.meta.url).pathname;

/** Creates a bundler for one test file. Its folder is removed after the tests. `entry` is relative to test/cluster. */
export function createBundler(): (entry: string) => Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const banner =
    "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);";
  return async (entry) => {
    const outfile = join(folder, basename(entry).replace(/\.ts$/, '.mjs'));
    await build({
      entryPoints: [new URL(entry, import.meta.url).pathname],
      bundle: true,
      platform: 'node',
      format: 'esm',
      target: 'node26',
      banner: { js: banner },
      outfile,
      logLevel: 'error',
    });
    return outfile;
  };
}
