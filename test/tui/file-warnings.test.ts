/** What is printed before the dashboard opens cannot be seen, so the dashboard has to say it too. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { defaultOptions } from '../../src/cli/basics/run-options.js';
import { createTargetOpener } from '../../src/cli/dashboard/dashboard-targets.js';
import { defaultConf } from '../../src/guests/course/conf.js';
import { installation } from './guided-run.js';
import { openDashboardOn } from './simulated-dashboard.js';

test('the dashboard names a line of a cluster file that is ignored', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const name = path.join(folder, 'paxos.conf');
  writeFileSync(name, `${defaultConf}timout 0.1`);
  const { open } = createTargetOpener(null, defaultOptions, installation);
  const { store, runner } = await openDashboardOn(name, () => open({ type: 'preset', name, isSimulated: true }));
  onTestFinished(() => runner.shutDown());
  expect(store.state.notice?.text).toContain('paxos.conf:5: ');
});
