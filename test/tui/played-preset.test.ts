/** Users play in a simulated dashboard, type `:save preset`, and run the file. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { createRunSaver } from '../../src/cli/dashboard/run-saver.js';
import { listLocalFiles } from '../../src/cli/dashboard/saved-files.js';
import { singleEffectRules } from '../../src/faults/grammar/fault.js';
import { type Random, seededRandom } from '../../src/faults/random.js';
import { allNodes, labelOf } from '../../src/paxos/configuration.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { createSimulatedSession } from '../../src/sim/simulated-session.js';
import { saveInFolder } from '../../src/system/save-place.js';
import type { RunSaver } from '../../src/tui/run-saver.js';
import { repeatTest } from '../repeats.js';
import { testSeeds } from '../seeds.js';
import { createHandClock } from '../sim/hand-clock.js';
import { installation } from './guided-run.js';
import { footerRows, presetWith } from './scene.js';
import { openDashboardOn } from './simulated-dashboard.js';

const root = mkdtempSync(path.join(tmpdir(), 'paxos-tui-played-'));
afterAll(() => rmSync(root, { recursive: true }));

type Entry = { readonly at: string; readonly do: string };

/** At the pace full, a millisecond of the test's clock is one of the preset. */
async function play(name: string, { seed = 1, pace = 'full', set = [] as readonly string[] } = {}) {
  const folder = mkdtempSync(path.join(root, 'run-'));
  const wallClock = createHandClock();
  const preset = await presetWith(name, [...set, `seed=${seed}`, `pace=${pace}`]);
  const session = createSimulatedSession({ preset, seed, createMachine, wallClock, isRunning: true });
  const start = async () => ({ ok: true, session, onViolation: () => {} }) as const;
  const saver = createRunSaver({ ...installation, savePlace: saveInFolder(folder) }, () => set);
  let saving: ReturnType<RunSaver> | undefined;
  const runSaver: RunSaver = (wish, run) => (saving = saver(wish, run));
  const dashboard = await openDashboardOn(name, async () => ({ ok: true, start }), wallClock, runSaver);
  const { store, type, pass } = dashboard;

  /** The first character is the key that opens the prompt. */
  async function enter(...lines: readonly string[]): Promise<void> {
    for (const line of lines) {
      await type(line.charAt(0));
      if (store.state.overlay?.type !== 'input') continue;
      await type('ctrl-u');
      store.dispatch({ type: 'type-text', text: line.slice(1) });
      await type('enter');
    }
  }

  async function trySave(fileName: string) {
    await enter(`:save preset ${fileName}`);
    const result = await saving;
    await pass(0);
    return result;
  }

  async function save(fileName = 'played.yaml') {
    expect(await trySave(fileName)).toMatchObject({ isSaved: true });
    const file = path.join(folder, fileName);
    const { title, faults }: { title: string; faults: Entry[] } = parse(readFileSync(file, 'utf8'));
    return { file, title, faults, commands: faults.map((entry) => entry.do) };
  }

  function records(): readonly TraceRecord[] {
    let all: readonly TraceRecord[] = [];
    session.subscribe((batch) => {
      all = batch;
    })();
    return all;
  }

  return { ...dashboard, preset, folder, enter, trySave, save, records };
}

type Player = Awaited<ReturnType<typeof play>>;

/** As `paxos-tui sim FILE`, but until a second after the last entry, even if that is a fault. */
async function runFile(file: string) {
  const preset = await presetWith(file, []);
  const records: TraceRecord[] = [];
  const untilMs = (preset.events.at(-1)?.atMs ?? 0) + 1_000;
  const onRecord = (record: TraceRecord): void => void records.push(record);
  return { ...runPreset({ preset, seed: preset.seed, createMachine, onRecord, untilMs }), records };
}

/**
 * What reached the clients and the processes, each with the network's faults at that moment. One change of the network
 * may be saved as several entries, or as none if it made no difference.
 */
function requestsIn(records: readonly TraceRecord[]): readonly unknown[] {
  const requests: object[] = [];
  let network = {};
  for (const record of records) {
    if (record.kind === 'faults') {
      const { rules, groups } = record.settings;
      network = {
        rules: singleEffectRules(rules)
          .map((rule) => JSON.stringify(rule))
          .sort(),
        groups,
      };
    }
    if (record.kind === 'step' && ['propose', 'plan-value', 'load'].includes(record.input.type))
      requests.push({ node: record.node, ...record.input, network });
    if (record.kind === 'process') requests.push({ node: record.subject, event: record.event.type, network });
  }
  return [...requests, network];
}

/** Each decree or slot with its value. */
function decisionsIn(records: readonly TraceRecord[]): readonly string[] {
  const effects = records.flatMap((record) => (record.kind === 'step' ? record.effects : []));
  return [
    ...new Set(effects.flatMap((each) => (each.type === 'decide' ? `${each.decree} ${each.proposal.value}` : []))),
  ];
}

const values = [
  'green tea',
  'say "hi"',
  "it's",
  'no #1',
  '# grüße',
  'чай: 茶, {x}',
  'a  b',
  '007',
  'leader',
  '50% \\n',
];

const pick = <Item>(random: Random, items: readonly Item[]): Item => items[random.between(0, items.length - 1)] as Item;

function proposalOf({ preset }: Player, random: Random): string {
  const { proposers } = preset.configuration;
  const value = pick(random, values);
  if (preset.name === 'replicas') return `${pick(random, ['p', ':propose '])}put B ${JSON.stringify(value)}`;
  if (preset.name === 'multicast') return pick(random, ['p', ':propose ']) + value;
  return pick(random, ['p', ':next decree ']) + value + pick(random, ['', ` p${pick(random, proposers)}`]);
}

async function actWildly(player: Player, random: Random): Promise<void> {
  const { configuration } = player.preset;
  const node = (): string => labelOf(configuration, pick(random, allNodes(configuration)));
  const keys = ['X', 'x', 'r', 'z', 'H', 'u', 'd', 'b', 'Z', 'right'];
  const lines = [
    ...['kill', 'restart', 'cut', 'pause'].map((verb) => `:${verb} ${pick(random, [node(), node(), 'leader'])}`),
    `:partition ${node()} | ${node()}`,
    `:delay 5-20ms ${node()} -> all`,
    `:propose ${pick(random, values)}`,
    ':load 2 10b 50%',
    ':heal',
    'l40',
    'L10',
  ];
  const kind = random.between(0, 2);
  if (kind === 0) await player.type(pick(random, ['up', 'down']), pick(random, keys));
  else await player.enter(kind === 1 ? pick(random, lines) : proposalOf(player, random));
  if (player.store.state.overlay !== null) await player.type('esc');
}

describe.each(['run', 'run2', 'run3', 'replicas', 'multicast'])('the saved run of %s', { tags: 'slow' }, (name) => {
  test.each(testSeeds(2))('makes the same requests in the same order, with one trace (seed %i)', async (seed) => {
    const random = seededRandom(seed);
    const player = await play(name, { seed, pace: pick(random, ['normal', 'fast', 'full']) });
    await player.pass(random.between(0, 2_000));
    await player.enter(proposalOf(player, random));
    for (let turn = 0; turn < 20; turn++) {
      await player.pass(pick(random, [0, 7, 200]));
      await actWildly(player, random);
    }
    if (player.store.facts.cluster.isPaused) await player.type('Z');
    await player.type('H');
    if (name === 'replicas') await player.enter(':load off');
    await player.pass(1_000);
    const { file } = await player.save();
    const again = await runFile(file);
    expect(requestsIn(again.records), readFileSync(file, 'utf8')).toEqual(requestsIn(player.records()));
    expect((await runFile(file)).hash).toBe(again.hash);
  });

  test.each(testSeeds(1))('decides the same values, if the user was calm (seed %i)', async (seed) => {
    const random = seededRandom(seed);
    const pace = pick(random, ['normal', 'full']);
    const player = await play(name, { seed, pace });
    const settle = () => player.pass(pace === 'full' ? 3_000 : 40_000);
    const voters = allNodes(player.preset.configuration)
      .map((node) => labelOf(player.preset.configuration, node))
      .filter((label) => /^[ar]/.test(label));
    await settle();
    const before = decisionsIn(player.records()).length;
    for (let turn = 0; turn < 3; turn++) {
      const fault = name === 'run' ? 'restart' : pick(random, ['kill', 'stop', 'restart']);
      for (const line of [`:${fault} ${pick(random, voters)}`, proposalOf(player, random), 'H']) {
        await player.enter(line);
        await settle();
      }
    }
    const again = await runFile((await player.save()).file);
    expect(again.outcome.state).toBe('held');
    expect(requestsIn(again.records)).toEqual(requestsIn(player.records()));
    expect(decisionsIn(again.records)).toEqual(decisionsIn(player.records()));
    expect(decisionsIn(again.records).length).toBeGreaterThanOrEqual(before + 3);
  });
});

async function playSettled(...options: Parameters<typeof play>): Promise<Player> {
  const player = await play(...options);
  await player.pass(1_000);
  return player;
}

/** Returns the saved file and its run. */
async function expectRepeated(player: Player, fileName?: string) {
  const saved = await player.save(fileName);
  const again = await runFile(saved.file);
  expect(requestsIn(again.records)).toEqual(requestsIn(player.records()));
  return { ...saved, ...again };
}

describe('a saved preset', { tags: 'slow' }, () => {
  test.each(['run', 'replicas', 'multicast'])('of %s keeps every value as it was typed', async (name) => {
    const player = await playSettled(name);
    for (const value of values) {
      await player.enter(name === 'replicas' ? `pput B ${JSON.stringify(value)}` : `p${value}`);
      await player.pass(200);
    }
    expect((await expectRepeated(player)).commands).toHaveLength(values.length);
  });

  test('ends a load at the moment of saving', async () => {
    const player = await playSettled('replicas');
    await player.type('b');
    await player.pass(100);
    const { file, faults, commands } = await player.save();
    expect(commands).toEqual(['load 16', 'load off']);
    expect(faults.map(({ at }) => Math.round(Number.parseInt(at, 10) / 20) * 20)).toEqual([1_000, 1_100]);
    expect((await runFile(file)).outcome.state).toBe('held');
  });

  test('resumes a paused node before its stop, as the key does', async () => {
    const player = await playSettled('run3');
    await player.enter(':pause a1', ':stop a1', ':stop a2');
    expect((await expectRepeated(player)).commands).toEqual(['pause a1', 'resume a1', 'stop a1', 'stop a2']);
  });

  test('can be played and saved again', async () => {
    const first = await playSettled('run3', { set: ['nodes.acceptors=5'] });
    await first.enter(':cut a5', 'ptea');
    const { file, title } = await first.save();
    const second = await play(file);
    await second.pass(2_000);
    await second.enter(':cut a4', 'pmilk');
    const commands = ['cut a5', 'next decree tea', 'cut a4', 'next decree milk'];
    expect(await expectRepeated(second)).toMatchObject({ title, commands });
  });

  test.each([
    [':loss 10% c4', 'loss 10% c4'],
    ['H', 'heal'],
  ])('has only the change that %s made after a planned "cut leader"', async (line, command) => {
    const player = await playSettled('replicas', { set: ['faults=[{at: 900ms, do: cut leader}]'] });
    await player.enter(line, 'pput B 1');
    expect((await expectRepeated(player)).commands).toEqual(['cut leader', command, 'propose put B 1']);
  });

  test.each([0, 500])('has the actions of the branch on the screen, if they were %i ms apart', async (gapMs) => {
    const player = await playSettled('run3');
    await player.enter(':kill a1');
    const event = player.records().length;
    await player.pass(gapMs);
    await player.enter(':kill a2', 'ptea', `:event ${event}`);
    const original = ['kill a1', 'kill a2', 'next decree tea'];
    expect((await player.save('past.yaml')).commands).toEqual(original);
    await player.enter('A', 'pmilk');
    expect((await expectRepeated(player, 'branch.yaml')).commands).toEqual(['kill a1', 'next decree milk']);
    await player.type('V', 'V');
    expect((await player.save()).commands).toEqual(original);
  });

  test('keeps a long quiet wait, and names what comes too late for a preset', async () => {
    const player = await playSettled('run3');
    await player.enter('ptea');
    await player.pass(3_000_000);
    await player.enter('pmilk');
    const { faults, outcome } = await expectRepeated(player);
    expect(faults.map(({ at }) => at)).toEqual(['1001ms', '3001002ms']);
    expect(outcome).toMatchObject({ state: 'held', text: expect.stringContaining('milk') });
    await player.pass(1_000_000);
    await player.enter('pcoffee');
    expect((await player.save('late.yaml')).faults).toEqual(faults);
    expect(player.store.state.notice?.text).toContain('Saved 2 actions. Left out: 1 action after the first hour');
  });

  test.each(['full', 'normal'])(
    'kills a node after the step that the user has just seen, at the pace %s',
    async (pace) => {
      const player = await play('run', { pace });
      await player.pass(30_001);
      await player.enter('ptea');
      await player.type('s');
      while (decisionsIn(player.records()).length < 2) await player.type('.');
      await player.enter('E', ':kill p0', ':kill l2');
      const { commands, records } = await expectRepeated(player);
      expect(commands).toEqual(['next decree tea', 'kill p0', 'kill l2']);
      expect(decisionsIn(records)).toEqual(['0 210', '1 tea']);
    },
  );

  test('keeps the actions before a planned one that follows closely', async () => {
    const player = await playSettled('run3', { set: ['faults=[{at: 1003ms, do: loss 10%}]'] });
    for (const line of [':cut a1', ':kill a2', 'ptea']) {
      await player.enter(line);
      await player.pass(1);
    }
    await expectRepeated(player);
  });
});

test('a name gets the extension by which the home screen finds it, and the copy still finds its schema', async () => {
  const { enter, trySave, folder } = await playSettled('replicas');
  await enter(':partition leader c3 | others');
  await trySave('story');
  expect(await listLocalFiles(folder)).toMatchObject([{ name: './story.yaml' }]);
  const text = readFileSync(path.join(folder, 'story.yaml'), 'utf8');
  expect(text).toContain('partition r0 c3 | r1 r2 c4');
  const schema = /\$schema=(.+)/.exec(text)?.[1] ?? '';
  expect(path.resolve(folder, schema)).toBe(path.resolve('schemas/preset.schema.json'));
});

describe('the notice', () => {
  test('names what is left out', async () => {
    const player = await playSettled('run3');
    await player.enter(':hold accept', 'ptea');
    await player.pass(30);
    await player.type('h', 'enter', 'backspace', 'esc');
    await player.enter(':pace fast');
    expect((await player.trySave('a.yaml'))?.text).toMatch(
      /^Saved 2 actions\. Left out: 1 message to a\d delivered by hand; 1 message to a\d dropped by hand; changes of pace\./,
    );
  });

  test('begins a row with the command, stays until a key is pressed, and is repeated in the shell', async () => {
    const { store, runner, enter, save, type, pass } = await playSettled('run');
    await enter('ptea');
    const { file } = await save();
    await pass(60_000);
    await type();
    expect(footerRows({ ...store.state, columns: 200 }, store.facts)).toContain(` paxos-tui ${file}`);
    await type('down');
    expect(store.state.notice).toBeNull();
    const said: string[] = [];
    await runner.reportSaves((text) => said.push(text));
    expect(said).toEqual([`Saved 1 action. Run the file with: paxos-tui ${file}`]);
  });
});

describe('files', () => {
  async function playFile(name: string, text: string): Promise<Player> {
    writeFileSync(path.join(root, name), text);
    const player = await playSettled(path.join(root, name));
    await player.enter(':loss 10%');
    return player;
  }

  async function expectRefusal(player: Player, fileName: string, reason: string): Promise<void> {
    expect(await player.trySave(fileName)).toEqual({ isSaved: false, text: expect.stringContaining(reason) });
    expect(readdirSync(player.folder)).toEqual([]);
  }

  const json = JSON.stringify({ title: 'Mine', teaches: 'Little.', f: 0, clients: [{}], faults: [] });

  test.each(['mine.json', 'mine'])('a run of the preset file %s is saved', async (name) => {
    expect((await expectRepeated(await playFile(name, json))).commands).toEqual(['loss 10%']);
  });

  repeatTest(['a.txt', 'a.mjs', 'a.sh'])(
    'the name %s is refused, since it would not open as a preset',
    async (name) => {
      await expectRefusal(await playFile('good.yaml', json), name, 'ends in .yaml');
    },
  );

  test("a run of another system's cluster file is refused", async () => {
    await expectRefusal(await playFile('config.txt', 'localhost 10000\n'), 'a.yaml', 'opened from a preset');
  });

  test('a preset that has got a mistake since the start is refused', async () => {
    const player = await playFile('edited.yaml', json);
    writeFileSync(path.join(root, 'edited.yaml'), 'title: [');
    await expectRefusal(player, 'a.yaml', 'edited.yaml:1');
  });
});

test('a saved demo has its plan, but neither its captions nor its lesson', async () => {
  const { preset, enter, save } = await play('adopt');
  await enter(':kill a3');
  const saved = await presetWith((await save()).file, []);
  expect(preset.narration?.captions[0]).toBeDefined();
  expect(saved.teaches).toMatch(/^This run repeats /);
  expect([saved.narration?.captions, saved.events.length]).toEqual([[], preset.events.length + 1]);
});

test.each([
  ['minority', 'H', 'decided', []],
  ['minority', ':kill a5', 'undecided', []],
  ['multicast-1-acceptor', 'H', 'learned', ['nodes.acceptors=3', 'values=2', 'faults=[{at: 0s, do: loss 100%}]']],
])('%s, saved right after %s, expects "%s"', { tags: 'slow' }, async (name, line, outcome, set) => {
  const { enter, pass, save } = await play(name, { set });
  await pass(500);
  await enter(line);
  const { file } = await save();
  expect((await presetWith(file, [])).expect.outcome).toBe(outcome);
  expect((await runFile(file)).outcome).toMatchObject({ state: 'held' });
});
