/** The warning about commands that the app does not understand. */
import { expect, test } from 'vitest';
import { loadPreset, presetNames } from '../../../../src/preset/load.js';
import { runHere } from '../../../cli/run-here.js';

async function warningsOf(name: string, ...overrides: string[]): Promise<string[]> {
  const warnings: string[] = [];
  const loaded = await loadPreset(name, { presetsFolder: 'presets', overrides, warn: (text) => warnings.push(text) });
  expect(loaded.ok).toBe(true);
  return warnings;
}

test('the run goes on after the warning, which names a preset of that app', async () => {
  const { code, stderr } = await runHere('sim', 'replicas', '--app', 'bank');
  expect(stderr).toContain('replicas: 6 commands, such as "put A 9", do not fit the app bank; see the preset "bank"');
  expect(code).toBe(0);
});

test.each([
  ['bank', 'app=kv', /"open Ann".*"replicas"/],
  ['message-loss', 'app=bank', /"bank"/],
  ['replicas', 'clients.0.lanes=[[get A, pút A 1]]', /the command "pút A 1" does/],
])('%s with %s gets a warning', async (name, override, wanted) => {
  expect(await warningsOf(name, override)).toEqual([expect.stringMatching(wanted)]);
});

test('the advice for an app without a preset works', async () => {
  const [warning = ''] = await warningsOf('replicas', 'app=register');
  const [, override = ''] = /--set '(.*)'/.exec(warning) ?? [];
  expect(await warningsOf('replicas', 'app=register', override)).toEqual([]);
});

test('a refusal, a change of members and the end of a session fit', async () => {
  expect(await warningsOf('bank', 'clients=[{lanes: [[balance Zoe, members remove 2, end-session]]}]')).toEqual([]);
});

test('no built-in preset gets a warning', { tags: 'slow' }, async () => {
  for (const name of await presetNames('presets')) expect(await warningsOf(name)).toEqual([]);
});
