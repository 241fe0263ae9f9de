/**
 * Runs a command in the test's own process, without the build. Use it for commands that answer immediately and start no
 * process.
 */
import { vi } from 'vitest';
import { runCommandLine } from '../../src/cli/command-line.js';
import { installation } from '../source-installation.js';

/** Calls must not overlap, since each one captures all output of this process. */
export async function runHere(...words: readonly string[]) {
  const written = { stdout: '', stderr: '' };
  const spies = (['stdout', 'stderr'] as const).map((stream) =>
    vi.spyOn(process[stream], 'write').mockImplementation((text) => {
      written[stream] += String(text);
      return true;
    }),
  );
  const removers = [
    newListenerRemover(process.stdout, 'error'),
    ...['SIGHUP', 'SIGINT', 'SIGTERM'].map((signal) => newListenerRemover(process, signal)),
  ];
  try {
    return { code: await runCommandLine(words, installation), ...written };
  } finally {
    for (const spy of spies) spy.mockRestore();
    // A command listens until its process ends, but this process runs hundreds of them.
    for (const remove of removers) remove();
  }
}

function newListenerRemover(emitter: NodeJS.EventEmitter, event: string): () => void {
  const before = emitter.listeners(event);
  return () => {
    for (const listener of emitter.listeners(event))
      if (!before.includes(listener)) emitter.off(event, listener as () => void);
  };
}
