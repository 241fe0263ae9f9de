import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { bindImports } from './test/bind-imports.js';

// Node.js reads these certificates whenever it starts, which takes longer than the rest of its start.
delete process.env.NODE_EXTRA_CA_CERTS;

// The temporary folder of macOS lies behind a symbolic link, and with a test's folder in it, it is too long for a socket.
if (process.platform === 'darwin') process.env.TMPDIR = '/private/tmp';

// React as in the built program: its development build takes twice as long to draw.
process.env.NODE_ENV = 'production';

// Suggested commands read as in an installation, wherever the clone lies.
process.env.PAXOS_TUI_COMMAND = 'paxos-tui';

// Every program that a test starts has a seed. `test:long` tries new ones.
if (process.env.PAXOS_TUI_LONG === undefined) process.env.PAXOS_SEED ??= '1';

/** Tests that start programs, workers or terminals, or use all cores. */
const processes = 'test/**/*.process.test.ts';
/** Those of them that `npm test` runs: a live decision, a terminal, replicas under a kill, and a recording's check. */
const quickProcesses = ['cli/decisions', 'terminal/run2', 'cluster/replicas', 'cli/check'].map(
  (name) => `test/${name}.process.test.ts`,
);
/** Tests that take many seconds each. Most try whole commands, such as `hunt`. */
const slow = 'test/**/*.slow.test.ts';
/** Pure tests that sweep over many seeds or scenarios. They run with the slow ones, but before them. */
const sweeps = [
  'test/tui/picture/ranks.test.ts',
  'test/checker/{changed-facts,lost-tails,missing-records,quirks}.test.ts',
  'test/protocols/*/lab/{*fault-profiles,blocked-after-faults,explore/log}.test.ts',
  'test/sim/{coverage-goals,random-user,run-seed,strokes-seeds}.test.ts',
  'test/tui/{steps,tries,picture/cells,picture/labels,picture/paths,picture/play-picture,picture/truth,picture/values}.test.ts',
];
/** Tests that replace modules of Node. */
const alone = 'test/**/*.alone.test.ts';

/** Only what hangs takes so long: the full counts run for hours on a busy machine. */
const limitMs = process.env.PAXOS_TUI_LONG === undefined ? 600_000 : 14_400_000;
const setupFiles = ['test/few-descriptors.ts', 'test/seed-properties.ts', 'test/long-tests.ts'];
const common = { setupFiles, testTimeout: limitMs, hookTimeout: limitMs, experimental: { fsModuleCache: true } };

/**
 * Pure tests come first, one file on each core (left to itself, vitest spares a core: one of two). Then come tests with
 * processes, two files for each core, since they wait about as much as they compute. Test files share processes and the
 * modules that these have loaded. Only a file that replaces modules has a process of its own.
 */
const pure = {
  ...common,
  setupFiles: [...setupFiles, 'test/leftover-timers.ts'],
  // Simulations make many short-lived objects. A larger young generation saves a sixth of their time.
  // Every core has a test file, so none is free to help with the collection.
  execArgv: ['--max-semi-space-size=128', '--single-threaded-gc'],
  maxWorkers: availableParallelism(),
  isolate: false,
};
const besideOthers = { maxWorkers: 2 * availableParallelism(), sequence: { groupOrder: 1 } };
const withProcesses = {
  ...common,
  setupFiles: [...setupFiles, 'test/cli/program-hooks.ts'],
  ...besideOthers,
  isolate: false,
};

export default defineConfig({
  test: {
    projects: [
      {
        plugins: [bindImports],
        test: {
          name: 'pure',
          include: ['test/**/*.test.{ts,tsx}'],
          exclude: [processes, slow, alone, ...sweeps],
          ...pure,
        },
      },
      { plugins: [bindImports], test: { name: 'sweeps', include: sweeps, ...pure } },
      { test: { name: 'processes', include: quickProcesses, ...withProcesses } },
      { test: { name: 'slow', include: [processes, slow], exclude: quickProcesses, ...withProcesses } },
      { test: { name: 'alone', include: [alone], ...common, ...besideOthers } },
    ],
  },
});
