import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { bindImports } from './test/bind-imports.js';
import { freshBuild } from './test/fresh-build.js';
import { LongFilesFirst } from './test/long-files-first.js';
import { isLong } from './test/seeds.js';
import { ShortReport } from './test/short-report.js';

// Node.js reads these certificates whenever it starts, which takes longer than the rest of its start.
delete process.env.NODE_EXTRA_CA_CERTS;

// The temporary folder of macOS lies behind a symbolic link, and with a test's folder in it, it is too long for a socket.
if (process.platform === 'darwin') process.env.TMPDIR = '/private/tmp';

// React as in the built program: its development build takes twice as long to draw.
process.env.NODE_ENV = 'production';

// Suggested commands read as in an installation, wherever the clone lies.
process.env.PAXOS_TUI_COMMAND = 'paxos-tui';

// Every program that a test starts has a seed. The fuzzer tries new ones.
process.env.PAXOS_SEED ??= '1';

/** Tests that start programs, workers or terminals, use all cores, or try whole commands, such as `hunt`. */
const processes = 'test/**/*.{process,slow}.test.ts';
/** Those of them that `npm test` runs: the five presets, a terminal, replicas under a kill, and a worker's disk and link. */
const quickProcesses = [
  'cli/decisions',
  'terminal/run2',
  'cluster/replicas',
  'node/worker-kill',
  'node/worker-link',
].map((name) => `test/${name}.process.test.ts`);
/** Tests that replace modules of Node. */
const alone = 'test/**/*.alone.test.ts';

/** `quick` or `slow`, from scripts/test.mjs. Without it, as in an editor, all tests run. */
const suite = process.env.PAXOS_TUI_SUITE;

/** A file does more in `test:long` if it imports `isLong`, or one of the three helpers that read it. */
const longImport = /^import [^;]*\b(?:isLong|misfitsOf|nodeReleases|shippedScenarios)\b/m;

/** A file has slow tests if it gives the tag, or lets test/repeats.ts give it. */
const slowTests = /\btags:\s*\[?'slow'|\brepeat(?:Test|Describe)\b/;

function isOutside(text: string): boolean {
  if (isLong) return !longImport.test(text);
  return text.includes('@module-tag slow') ? suite === 'quick' : suite === 'slow' && !slowTests.test(text);
}

/** Returns the files in which the suite has no test, so that they are not even loaded. Only pure files have tags. */
function filesOutsideSuite(): string[] {
  if (suite === undefined && !isLong) return [];
  const folder = new URL('test/', import.meta.url);
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.test\.tsx?$/.test(name) && isOutside(readFileSync(new URL(name, folder), 'utf8')))
    .map((name) => `test/${name}`);
}

/** Only what hangs takes so long: an exhaustive search may need most of an hour on a busy machine. */
const limitMs = isLong ? 3_600_000 : 600_000;
const rounds = process.env.PAXOS_TUI_FUZZ_TURN === undefined ? {} : { runner: 'test/fuzz/round-runner.ts' };
const common = { testTimeout: limitMs, hookTimeout: limitMs, ...rounds };
const setupFiles = ['test/few-descriptors.ts', 'test/seed-properties.ts', 'test/long-tests.ts'];
const tagged = {
  ...common,
  tags: [{ name: 'slow', description: 'a sweep, a matrix or a huge input, which npm test leaves to test:slow' }],
  setupFiles: suite === undefined ? setupFiles : [...setupFiles, 'test/suite-filter.ts'],
  exclude: filesOutsideSuite(),
};
const besideOthers = { maxWorkers: 2 * availableParallelism(), sequence: { groupOrder: 1 } };

/**
 * Pure tests come first, one file on each core (left to itself, vitest spares a core: one of two). Then come tests with
 * processes, two files for each core, since they wait about as much as they compute. Test files share processes and the
 * modules that these have loaded. Only a file that replaces modules has a process of its own.
 */
export default defineConfig({
  test: {
    maxWorkers: availableParallelism(),
    reporters: [new ShortReport()],
    sequence: { sequencer: LongFilesFirst },
    // One test has to call vitest's own console, and gives it an empty line.
    onConsoleLog: (text) => text.trim() !== '',
    coverage: { include: ['src/**/*.{ts,tsx}'], reporter: ['text-summary', 'html'], reportOnFailure: true },
    projects: [
      {
        plugins: [bindImports],
        test: {
          ...tagged,
          name: 'pure',
          include: ['test/**/*.test.{ts,tsx}'],
          exclude: [processes, alone, ...tagged.exclude],
          setupFiles: [...tagged.setupFiles, 'test/leftover-timers.ts'],
          // Simulations make many short-lived objects. A larger young generation saves a sixth of their time.
          // Every core has a test file, so none is free to help with the collection.
          execArgv: ['--max-semi-space-size=128', '--single-threaded-gc'],
          isolate: false,
        },
      },
      {
        plugins: [bindImports, freshBuild],
        test: {
          ...common,
          ...besideOthers,
          name: 'processes',
          // `vitest list` builds nothing.
          provide: { buildFailure: null },
          include: suite === 'quick' ? quickProcesses : [processes],
          exclude: [...(suite === 'slow' ? quickProcesses : []), ...(isLong ? tagged.exclude : [])],
          setupFiles: [...setupFiles, 'test/cli/program-hooks.ts'],
          isolate: false,
        },
      },
      // With the same plugin, these tests use the modules that the pure tests have compiled.
      { plugins: [bindImports], test: { ...tagged, ...besideOthers, name: 'alone', include: [alone] } },
    ],
  },
});
