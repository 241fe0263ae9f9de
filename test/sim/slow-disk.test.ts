/** The fault `slow-disk`. What it shares with the other node faults is in test/faults/every-node-fault.test.ts. */
import { describe, expect, test } from 'vitest';
import { simulate } from '../../src/library.js';
import type { PaceName } from '../../src/faults/pace.js';
import { seededRandom } from '../../src/faults/random.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { replayScenario } from '../../src/sim/scenario/replay.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { createWorld, simulatedPace } from '../../src/sim/world/world.js';
import { Silence } from '../../src/views/cluster/silence.js';
import { FaultyRun } from '../tui/faulty-run.js';
import { testSeeds } from '../seeds.js';
import { presetChanged } from './judged.js';

const syncsOf = (records: readonly TraceRecord[], node: number) =>
  records.flatMap((each) => (each.kind === 'sync' && each.node === node ? each : []));

/** Simulates `run3` for a minute of the nodes' time. */
async function recordsOf(faults: string, paceName: PaceName = 'full'): Promise<readonly TraceRecord[]> {
  const preset = await presetChanged('run3', [`faults=[${faults}]`, `pace=${paceName}`]);
  const records: TraceRecord[] = [];
  const pace = simulatedPace(paceName);
  const world = createWorld({ preset, seed: 1, createMachine, pace, onRecord: (each) => records.push(each) });
  world.runUntil(() => false, { atMs: 60_000 * pace.timeScale, events: 100_000 });
  return records;
}

describe('in a simulation', () => {
  test.each([
    ['full', 500],
    ['normal', 10_000],
  ] as const)('at the pace %s, 500ms make each sync of that node %i ms longer', async (pace, longerMs) => {
    const records = await recordsOf('{at: 0s, slow-disk: a1 500ms}', pace);
    const timesOf = (node: number) =>
      new Set(syncsOf(records, node).map(({ durationUs }) => Math.floor(durationUs / 10_000) * 10));
    expect([timesOf(1), timesOf(2)]).toEqual([new Set([longerMs]), new Set([0])]);
  });

  test('the fault survives a restart, and the write that it held up does not', async () => {
    const records = await recordsOf('{at: 0s, slow-disk: acceptors 500ms}, {at: 200ms, restart: acceptors}');
    const [first] = syncsOf(records, 1);
    expect([first?.incarnation, (first?.durationUs ?? 0) >= 500_000]).toEqual([2, true]);
    const boots = records.flatMap((each) => (each.kind === 'step' && each.input.type === 'boot' ? each.input : []));
    expect(boots.filter(({ incarnation }) => incarnation > 1).map(({ recovered }) => recovered)).toEqual([[], [], []]);
  });

  test.each([
    ['0', 1_000],
    ['100ms', 1_100],
  ])('the new time %s also shortens the sync under way', async (time, endMs) => {
    const records = await recordsOf(`{at: 0s, slow-disk: a1 50s}, {at: 1s, slow-disk: a1 ${time}}`);
    expect(Math.floor((syncsOf(records, 1)[0]?.atMs ?? 0) / 10) * 10).toBe(endMs);
  });

  test('slow motion does not hurry through a slow sync, as it does through a timer', async () => {
    const records = await recordsOf('{at: 0s, slow-disk: acceptors 100ms}', 'normal');
    const silence = new Silence();
    const first = syncsOf(records, 1)[0] ?? expect.fail('no sync');
    for (const record of records) if (record.atMs < first.atMs - 100) silence.fold(record);
    expect(silence.fromMs).toBeGreaterThan(first.atMs);
  });

  const seeds = 3;
  test.each(['run', 'run2', 'run3', 'multicast', 'replicas'])(
    '%s is safe and finishes under disks that change their speed, and restarts',
    { tags: 'slow' },
    async (name) => {
      const { proposers, acceptors, learners, log } = (await presetChanged(name, [])).configuration;
      const nodes = log?.members ?? [...proposers, ...acceptors, ...learners];
      const written = await presetChanged(name, ['expect.within=60m']);
      for (const seed of testSeeds(seeds)) {
        const random = seededRandom(seed);
        const anyNode = () => nodes[random.between(0, nodes.length - 1)] ?? expect.fail('no node');
        const events = Array.from({ length: 12 }, (_, at) => ({
          atMs: at * at * random.between(1, 60),
          action:
            at % 4 === 3
              ? ({ type: 'restart', node: anyNode(), wipe: false } as const)
              : ({
                  type: 'slow-disk',
                  node: anyNode(),
                  delayMs: [0, 50, 400, 3_000][random.between(0, 3)] ?? 0,
                } as const),
        })).sort((a, b) => a.atMs - b.atMs);
        const { verdict, outcome } = runPreset({
          preset: { ...written, events },
          seed,
          createMachine,
          onRecord: () => {},
        });
        expect([verdict.state, outcome.state], `seed ${seed}: ${JSON.stringify(verdict.unknown)}`).toEqual([
          'holds',
          'held',
        ]);
      }
    },
  );

  test("a user's protocol whose timeouts are too short is blocked by its disks, not violated", async () => {
    const { default: protocol } = await import('../../examples/raft.mjs' as string);
    const { verdict } = simulate({ protocol, faults: [{ at: '0s', do: 'slow-disk all 2s' }] });
    expect(verdict.progress).toMatchObject({ state: 'blocked', text: expect.stringContaining('disks took longer') });
  });
});

describe('in a scenario', () => {
  const start = ['cluster proposers=1 acceptors=3 learners=1 clients=1', 'slow-disk a1 1s', 'propose c5 value=x'];

  test.each([
    [['wait 900ms'], 0],
    [['wait 1100ms'], 1],
    [['wait 600ms', 'wait 600ms'], 1],
    [['delay 10ms', 'wait 900ms'], 0],
    [['delay 10ms', 'wait 1100ms'], 1],
    [['wait 100ms', 'sync a1'], 2],
    [['wait 100ms', 'slow-disk a1 0'], 2],
    [['wait 100ms', 'kill a1', 'wait 5s'], 0],
    [['hold-disk a1', 'wait 5s'], 0],
    [['deliver c5->p0 request', 'deliver p0->a1 prepare'], 1],
  ])('after %j, a1 has completed %i syncs', (lines, count) => {
    const result = replayScenario([...start, ...lines].join('\n\n'), createMachine);
    expect(result.ok ? syncsOf(result.trace, 1).length : result.reason).toBe(count);
  });
});

describe('bad input', () => {
  const advice = 'Write "slow-disk a2 500ms", or 0 to end it.';

  test.each([
    ['slow-disk', 'Which node? Write "slow-disk p0 500ms".'],
    ['slow-disk a2', `Expected one time up to 60s. ${advice}`],
    ...['61s', '-5ms', '80-120ms', '500 ms', '5s now', 'långsam'].map((time) => [
      `slow-disk a2 ${time}`,
      `Expected one time up to 60s, found "${time}". ${advice}`,
    ]),
  ])('%s', (line, problem) => {
    const { state, requests } = new FaultyRun().command(line);
    expect([state.overlay, requests]).toMatchObject([{ problem }, []]);
  });

  test.each([
    [['faults=[{at: 0s, slow-disk: c5 1s}]'], 'c5 is a client and keeps nothing on disk'],
    [['faults=[{at: 0s, slow-disk: a1 1s}]', 'storage=memory'], 'a1 has no disk'],
    [['faults=[{at: 0s, slow-disk: 500ms}]'], 'there is no node 500ms'],
  ])('a preset with %j is refused', async (overrides, reason) => {
    await expect(presetChanged('run3', overrides)).rejects.toThrow(reason);
  });
});
