/** What a run without a dashboard says about the captions of its preset. */
import { afterAll, expect, test } from 'vitest';
import { captionCheckOf } from '../../src/cli/output/caption-check.js';
import { simulatedRecords } from '../page/simulated-records.js';
import { presetFile } from '../tui/demo/audience.js';
import { presetWith } from '../tui/scene.js';
import { removeTemporaryFolders, run } from './program.js';

afterAll(removeTemporaryFolders);

// Nothing crashes, though the shutdown of real processes ends each of them.
const captions = ['promises', 'crashes', 'learns', 'chosen'].map((when) => ({ when, say: 'Look.' }));
const demo = { f: 1, clients: [{ lanes: [['put A 1']] }], captions };

test.each([
  ['sim FILE --seed 3', { ...demo, title: 'answers-before-sync', quirks: ['answers-before-sync'] }],
  ['FILE --headless', demo],
])('%s names the first caption that has not come', async (line, data) => {
  const { code, stderr } = await run(...line.split(' ').map((word) => (word === 'FILE' ? presetFile(data) : word)));
  expect(stderr).toContain('caption 2 ("crashes") had not come when the run ended, nor had the 2 after it.');
  expect(code).toBe(0);
});

const neverComes = [{ when: 'chosen tea', say: 'Look.' }];

test.each(['--swarm', '--small'])('sim %s says nothing of captions', async (option) => {
  const { code, stderr } = await run('sim', presetFile({ ...demo, captions: neverComes }), option);
  expect(stderr).not.toContain('caption');
  expect(code).toBe(0);
});

test('only a file that runs as written is checked, and only a missing caption is named', async () => {
  const checkOf = async (name: string, ...set: string[]) =>
    captionCheckOf(await presetWith(name, set), { presetsFolder: 'presets' });
  expect(await checkOf('adopt')).toBeNull();
  expect(await checkOf('presets/adopt.yaml', 'loss=1%', `captions=${JSON.stringify(neverComes)}`)).toBeNull();
  const check = await checkOf('presets/adopt.yaml');
  for (const record of await simulatedRecords('adopt')) check?.fold(record);
  expect(check?.warning()).toBeNull();
});
