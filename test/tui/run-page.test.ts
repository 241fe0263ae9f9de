/** The page about a simulation has the command that repeats it. */
import { expect, onTestFinished, test } from 'vitest';
import { defaultOptions, type RunOptions } from '../../src/cli/basics/run-options.js';
import { createTargetOpener } from '../../src/cli/dashboard/dashboard-targets.js';
import { runPage } from '../../src/tui/screens/pages/run-page.js';
import { installation } from './guided-run.js';
import { openDashboardOn } from './simulated-dashboard.js';

/** The program is started on `replicas` with the options. It then opens a preset with settings, as `:sim` does. */
test.each<[command: string, options: Partial<RunOptions>, name: string, set: string[]]>([
  ['replicas --sim --seed 1 --pace normal', {}, 'replicas', []],
  [
    'replicas --set f=2 --set batch=1 --sim --seed 6 --pace normal',
    { set: ['f=2'] },
    'replicas',
    ['batch=1', 'seed=6'],
  ],
  [
    "replicas --app kv --set 'title=café au lait' --sim --seed 1 --pace fast",
    { app: 'kv', set: ['title=café au lait', 'pace=fast'] },
    'replicas',
    [],
  ],
  ['run3 --set loss=0.2 --sim --seed 1 --pace normal', { app: 'kv', set: ['f=2'] }, 'run3', ['loss=0.2']],
])('the command has the settings of the run: %s', async (command, options, name, set) => {
  const opener = createTargetOpener('replicas', { ...defaultOptions, ...options }, installation);
  const { store, runner } = await openDashboardOn(name, () =>
    opener.open({ type: 'preset', name, isSimulated: true, set }),
  );
  onTestFinished(() => runner.shutDown());
  expect(runPage(store.state, store.facts).rows).toContainEqual({ name: 'to repeat', text: `paxos-tui ${command}` });
});
