/** The warnings that depend on a setting's value or source, and those outside `sim`. See also every-setting.test.ts. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { bugNames } from '../../src/paxos/bugs.js';
import { actingBugsOf } from '../../src/preset/kind.js';
import { loadPreset, presetNames } from '../../src/preset/load.js';
import { givenSettingsOf } from '../../src/preset/overrides.js';
import { headlessWay, settingWarnings, type WayOfRunning } from '../../src/preset/setting-warnings.js';
import { labOf } from '../../src/protocols/labs.js';
import type { Preset } from '../../src/schema/preset.js';
import { replacedSettingsOf } from '../../src/sim/seeds/replaced-settings.js';
import { runHere } from '../cli/run-here.js';

async function load(name: string, ...overrides: string[]): Promise<Preset> {
  const loaded = await loadPreset(name, { presetsFolder: 'presets', overrides });
  if (!loaded.ok) throw new Error(loaded.reason);
  return loaded.preset;
}

const sim = { isSimulated: true, hasDashboard: false };
const waysOf = (preset: Preset) =>
  ({
    sim,
    dashboard: { isSimulated: false, hasDashboard: true },
    '--sim': { isSimulated: true, hasDashboard: true },
    '--headless': headlessWay(false),
    '--headless --pace': headlessWay(true),
    '--swarm': { ...sim, remarks: replacedSettingsOf(preset, 'swarm') },
    '--strokes': { ...sim, remarks: replacedSettingsOf(preset, 'strokes') },
    '--small': { ...sim, remarks: labOf(preset.configuration).loweredSettingsOf?.(preset) ?? [] },
  }) satisfies Record<string, WayOfRunning>;

test('a shipped preset gets no warning, however it is run', async () => {
  for (const name of await presetNames('presets')) {
    const preset = await load(name);
    expect(Object.values(waysOf(preset)).flatMap((way) => settingWarnings(preset, [], way))).toEqual([]);
  }
});

test.each([
  ['run', 'dashboard', 'headless=slow', '--set headless=slow is ignored'],
  ['run', 'dashboard', 'expect.within=1s', 'does not end this run'],
  ['run', 'dashboard', 'transport.ports=20000', null],
  ['run', '--sim', 'transport.ports=20000', 'no real network'],
  ['run', '--sim', 'pace=slow', null],
  ['run', '--headless', 'pace=slow', null],
  ['run', '--headless', 'headless=slow', null],
  ['run', '--headless --pace', 'headless=slow', 'the given pace takes its place'],
  ['stress', '--headless', 'log={app: kv, log-dir: x}', '"log.log-dir" in --set log is ignored: only real replicas'],
  ['stress', 'sim', 'log={app: kv, log-dir: x}', 'only real replicas'],
  ['skip-slot', '--headless', 'log-dir=x', null],
  ['stress', '--swarm', 'batch=100', 'is only an upper limit: each random run draws its own, of at most 4'],
  ['stress', '--swarm', 'batch=1', null],
  ['failover', '--swarm', 'quorums=4+2', 'a quarter of the random runs draw their own'],
  ['replicas', '--swarm', 'quorums=3+1', null],
  ['stress', '--small', 'batch=100', 'is limited: --small allows at most 4 commands'],
  ['stress', '--small', 'batch=4', null],
  ['stress', '--small', 'clients=9', 'at most 3 clients'],
  ['stress', '--strokes', 'clients[0].after=1s', 'makes up its own requests'],
  ['multicast', '--swarm', 'values=500', 'at most 40'],
  ['multicast', 'sim', 'clients=[{values: 3}];values=9', 'every client has "values" of its own'],
] as const)('%s, %s, --set %s', async (name, way, settings, warning) => {
  const set = settings.split(';');
  const preset = await load(name, ...set);
  expect(settingWarnings(preset, givenSettingsOf(preset, set), waysOf(preset)[way])).toEqual(
    warning === null ? [] : [expect.stringContaining(warning)],
  );
});

test("of a file's own settings, only those that would mislead get a warning", async () => {
  const preset = await load('stress', 'storage=memory', 'app=kv', 'log-dir=x', 'headless=slow', 'batch=100');
  expect(settingWarnings(preset, [], waysOf(preset)['--strokes'])).toEqual([
    expect.stringContaining('stress: "log.log-dir" is ignored'),
    expect.stringContaining('stress: "storage" is ignored'),
  ]);
});

test.each([
  ['run', 'decrees', ['paxos/quorum.ts', 'schema/wire/datagram.ts']],
  ['stress', 'log', []],
  ['multicast', 'broadcast', []],
])('the bugs that act in %s are those that its code asks for', async (name, protocol, shared) => {
  const core = `protocols/${protocol}/core`;
  const own = readdirSync(`src/${core}`, { recursive: true }).map((file) => `${core}/${file}`);
  const files = [...own, ...shared, 'paxos/node-runner.ts'].filter((file) => file.endsWith('.ts'));
  const code = files.map((file) => readFileSync(`src/${file}`, 'utf8')).join();
  expect(actingBugsOf({ ...(await load(name)), quirks: bugNames })).toEqual(
    bugNames.filter((bug) => code.includes(`'${bug}'`)),
  );
});

test.each([
  ['run --set title=reads-unconfirmed --set quirks=[reads-unconfirmed]', 'the bug reads-unconfirmed is ignored'],
  ['run --swarm --set loss=0', 'random faults take its place'],
  ['skip-slot --set crashes=[] --set skip-slot=9000', '"skip-slot: 9000" never acted'],
  ['skip-slot --set crashes=[] --set skip-slot=9000 --set trace=decisions', '"skip-slot: 9000" never acted'],
  ['skip-slot --set crashes=[] --set skip-slot=1 --set trace=decisions', null],
  ['skip-slot --set crashes=[] --set skip-slot=1', null],
  // The first leader crashes before this slot, and the second one passes it.
  ['skip-slot --set skip-slot=4', '"skip-slot: 4" never acted'],
  ['skip-slot --strokes --set skip-slot=9000', '"skip-slot: 9000" never acted'],
  ['replicas --strokes', null],
  ['stress --small --set batch=9 --set log.batch=100', '--set log.batch=100 is limited'],
])('sim %s', { tags: 'slow' }, async (words, warning) => {
  const { code, stderr } = await runHere('sim', ...words.split(' '));
  expect(code).toBe(0);
  expect(stderr.split('\n').slice(0, -1)).toEqual(warning === null ? [] : [expect.stringContaining(warning)]);
});
