/**
 * Builds the program, if it is outdated, before each run of tests that may start it. A global setup would not do: it
 * runs only once, while watch mode and editors start many runs.
 */
import { execaNode } from 'execa';
import type { Plugin } from 'vitest/config';
import type { TestSpecification } from 'vitest/node';
import { isBuilt, root } from '../scripts/clone-state.mjs';

declare module 'vitest' {
  interface ProvidedContext {
    /** What a failed build printed. The tests fail with it (cli/program-hooks.ts), and watch mode goes on. */
    buildFailure: string | null;
  }
}

export const freshBuild: Plugin = {
  name: 'fresh-build',
  // It transforms nothing, so its project can use the modules that the pure tests have compiled.
  api: { vitest: { ignoreFsModuleCache: true } },
  configureVitest({ vitest, project }) {
    // Unlike a reporter in the configuration, this one is not replaced by --reporter.
    vitest.config.reporters.push({
      async onTestRunStart(files: readonly TestSpecification[]) {
        if (files.some((file) => file.project === project)) project.provide('buildFailure', await buildIfOutdated());
      },
    });
  },
};

async function buildIfOutdated(): Promise<string | null> {
  if (isBuilt()) return null;
  process.stderr.write('paxos-tui: building the program\n');
  const { failed, stderr } = await execaNode('build.mjs', { cwd: root, nodeOptions: [], reject: false });
  return failed ? stderr : null;
}
