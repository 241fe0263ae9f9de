import { expect, test } from 'vitest';
import { loadPreset } from '../../src/preset/load.js';
import { createMachine } from '../../src/protocols/machines.js';
import { type Preset, withoutNarration } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runPreset, runWithRandomFaults } from '../../src/sim/seeds/run-seed.js';
import { fileWith } from '../tui/demo/audience.js';
import { presetWith } from '../tui/scene.js';

test.each([
  [{ when: 'r0 dies' }, 'captions[0].when: expected [NODE] VERB [DETAIL], such as "r0 crashes", found "r0 dies"'],
  [{ when: 'r2 is killed' }, 'did you mean "r2 crashes"?'],
  [{ when: 'pause r1' }, 'did you mean "r1 pauses"?'],
  [{ when: 'a leader is elected' }, 'did you mean "leads"?'],
  [{ when: 'r0 sings' }, 'use one of these verbs: submits, '],
  [{ when: '1.r0' }, 'expected [NODE] VERB [DETAIL]'],
  [{ when: 'leader crashes' }, 'expected a node (r0, r1, r2, c3, c4) before "crashes", found "leader"'],
  [{ when: 'crashes r0' }, 'expected nothing after "crashes", found "r0"'],
  [{ when: 'leads again' }, 'a ballot such as'],
  [{ when: 'executes 3' }, 'a slot such as'],
  [{ when: 'sends promis' }, 'did you mean promise?'],
  [{ say: 'x'.repeat(121) }, 'captions[0].say: expected at most 120 columns of text, found 121'],
  [{ say: '茶'.repeat(61) }, 'found 122'],
])('the caption %j is refused', async (caption, reason) => {
  const overrides = [`captions=${JSON.stringify([{ when: 'leads', say: 'Look.', ...caption }])}`];
  const loaded = await loadPreset('replicas', { presetsFolder: 'presets', overrides });
  expect(loaded).toEqual({ ok: false, reason: expect.stringContaining(reason) });
});

test.each([
  ['{ when: leads, say: TEXT }', 'Without r2, both others must vote.'],
  ['{ when: leads, say: TEXT }', 'Well, then'],
  ['{ when: leads, say: TEXT }', 'Now, phase 1: ask.'],
  ['{ when: leads, say: TEXT }', 'Phase 1: ask.'],
  ['when: leads\n    say: TEXT', 'Phase 1: ask.'],
  ['when: leads\n    say: TEXT', '"thé" is chosen.'],
  ['when: leads\n    say: TEXT', '`put` is chosen.'],
])('in %j, the advice for %j is to use quotes, which helps', async (form, say) => {
  const load = (text: string) => {
    const file = fileWith(`title: A\nteaches: B\nf: 1\nclients: [{}]\ncaptions:\n  - ${form.replace('TEXT', text)}\n`);
    return loadPreset(file, { presetsFolder: 'presets', overrides: [] });
  };
  expect(await load(say)).toEqual({ ok: false, reason: expect.stringMatching(/in (single )?quotes/) });
  expect(await load(`'${say}'`)).toHaveProperty('preset.narration.captions.0.say', say);
});

test('a moment that the trace leaves out is refused', async () => {
  const overrides = ['trace=decisions', 'captions=[{when: leads, say: Look.}]'];
  const loaded = await loadPreset('replicas', { presetsFolder: 'presets', overrides });
  expect(loaded).toEqual({ ok: false, reason: expect.stringContaining('"trace: decisions" leaves out') });
});

test.each([
  [['pace=fast', 'seed=7', 'nodes.acceptors=3'], 4],
  [['loss=1%'], 0],
  [['faults=[]', 'nodes.acceptors=1'], 0],
])('with %j, adopt has %i captions', async (overrides, count) => {
  expect((await presetWith('adopt', overrides)).narration?.captions).toHaveLength(count);
});

test('a cluster file tells nothing', async () => {
  const file = fileWith('127.0.0.1 9001\n127.0.0.1 9002\n127.0.0.1 9003\n', 'config.txt');
  expect(await presetWith(file, [])).not.toHaveProperty('narration');
});

function simulate(run: typeof runPreset, preset: Preset) {
  const records: TraceRecord[] = [];
  const { hash } = run({ preset, seed: 1, createMachine, onRecord: (record) => records.push(record) });
  return { hash, first: records[0] };
}

test('captions are recorded, but not hashed', async () => {
  const preset = await presetWith('adopt', []);
  const { hash, first } = simulate(runPreset, preset);
  expect(first).toHaveProperty('preset.narration.captions.length', 4);
  expect(hash).toBe(simulate(runPreset, withoutNarration(preset)).hash);
});

test.each(['duel', 'skip-slot', 'multicast'])(
  '%s tells nothing under random faults',
  { tags: 'slow' },
  async (name) => {
    expect(simulate(runWithRandomFaults, await presetWith(name, [])).first).not.toHaveProperty('preset.narration');
  },
);
