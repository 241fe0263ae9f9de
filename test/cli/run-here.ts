/**
 * Runs a command in the test's own process, without the build. Use it for commands that answer immediately and start no
 * process.
 */
import { vi } from 'vitest';
import { runCommandLine } from '../../src/cli/command-line.js';
import { installationAt } from '../../src/cli/basics/installation.js';

const installation = installationAt(new URL('../../src/main.tsx', import.meta.url).href);

/** Calls must not overlap, since each one captures all output of this process. */
export async function runHere(...words: readonly string[]) {
  const written = { stdout: '', stderr: '' };
  const spies = (['stdout', 'stderr'] as const).map((stream) =>
    vi.spyOn(process[stream], 'write').mockImplementation((text) => {
      written[stream] += String(text);
      return true;
    }),
  );
  try {
    return { code: await runCommandLine(words, installation), ...written };
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
}
