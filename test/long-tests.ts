/**
 * Names a test that has not ended after a minute, with the programs that it waits for and their output. The test goes
 * on, since a busy machine may only have slowed it down.
 */
import { clearTimeout, setTimeout } from 'node:timers';
import { beforeEach } from 'vitest';
import { runningPrograms } from './cli/running-programs.js';
import { deadlineMs } from './waiting.js';

beforeEach(({ task, onTestFinished }) => {
  const timer = setTimeout(() => {
    const open = [...new Set(process.getActiveResourcesInfo())].join(', ');
    const lines = [`still waiting after a minute: ${task.fullName}`, `open: ${open}`, ...runningPrograms()];
    process.stderr.write(`${lines.join('\n')}\n`);
  }, deadlineMs).unref();
  onTestFinished(() => clearTimeout(timer));
});
