/**
 * A simulation as a session. Requests of the user are performed or refused, the clock can be controlled, and a seed is
 * reproducible.
 */
import { beforeAll, describe, expect, test } from 'vitest';
import { recordingLine } from '../../src/schema/released-names.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { PaceName } from '../../src/faults/pace.js';
import { noFault } from '../../src/faults/settings.js';
import { loadPreset } from '../../src/preset/load.js';
import type { Preset } from '../../src/schema/preset.js';
import type { SessionRequest } from '../../src/schema/session.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createSimulatedSession } from '../../src/sim/simulated-session.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { createHandClock } from './hand-clock.js';

const seed = 6;
const a3 = nodeId(3);
let run2: Preset;

beforeAll(async () => {
  run2 = await presetNamed('run2');
});

async function presetNamed(name: string): Promise<Preset> {
  const loaded = await loadPreset(name, { presetsFolder: 'presets', overrides: [] });
  if (!loaded.ok) expect.fail(loaded.reason);
  return loaded.preset;
}

function open(preset: Preset, pace: PaceName = 'full', isRunning = true) {
  const clock = createHandClock();
  const session = createSimulatedSession({
    preset: { ...preset, pace },
    seed,
    createMachine,
    wallClock: clock,
    isRunning,
  });
  const records: TraceRecord[] = [];
  session.subscribe((batch) => records.push(...batch));
  return { clock, session, records };
}

const lines = (records: readonly TraceRecord[]): readonly string[] => records.map((record) => recordingLine(record));
const processes = (records: readonly TraceRecord[], from: number): readonly string[] =>
  records.slice(from).flatMap((record) => (record.kind === 'process' ? `${record.subject} ${record.event.type}` : []));

describe('time', () => {
  test('at full pace the trace is that of `sim`, record for record', () => {
    const plain: TraceRecord[] = [];
    const preset: Preset = { ...run2, pace: 'full' };
    runPreset({ preset, seed, createMachine, onRecord: (record) => plain.push(record) });
    const { clock, records } = open(run2);
    clock.pass(5_000);
    const known = plain.filter(({ kind }) => kind !== 'end');
    expect(known.length).toBeGreaterThan(200);
    expect(lines(records.slice(0, known.length))).toEqual(lines(known));
  });

  test('follows the wall clock, and the pace sets the delay of messages', () => {
    const { clock, records } = open(run2, 'slow');
    // The first messages are election tokens, whose delay is a quarter of the usual one.
    clock.pass(200);
    expect(records.every(({ atMs }) => atMs === 0 || atMs <= 200)).toBe(true);
    const received = (): readonly TraceRecord[] =>
      records.filter((record) => record.kind === 'step' && record.input.type === 'message');
    expect(received()).toEqual([]);
    clock.pass(40);
    expect(received().length).toBeGreaterThan(0);
    expect(records.at(-1)?.atMs).toBeLessThanOrEqual(240);
  });

  test('the trace is the same whether the wall clock advances at once or in slices', () => {
    const [whole, sliced] = [open(run2, 'fast'), open(run2, 'fast')];
    whole.clock.pass(4_000);
    for (let ms = 0; ms < 4_000; ms += 10) sliced.clock.pass(10);
    expect(whole.records.length).toBeGreaterThan(200);
    expect(lines(sliced.records)).toEqual(lines(whole.records));
  });

  test('does not advance while stopped, advances by single steps, and then resumes', () => {
    const { clock, session, records } = open(run2, 'normal');
    clock.pass(1_000);
    session.clock.stop();
    expect([session.clock.isRunning, clock.waits]).toEqual([false, 0]);
    const before = records.length;
    clock.pass(60_000);
    expect(records.length).toBe(before);
    expect(session.clock.step()).toBe(true);
    expect(records.length).toBeGreaterThan(before);
    const stoppedAtMs = records.at(-1)?.atMs ?? 0;
    session.clock.run();
    clock.pass(500);
    expect(records.at(-1)?.atMs).toBeGreaterThan(stoppedAtMs);
    expect(records.at(-1)?.atMs).toBeLessThanOrEqual(stoppedAtMs + 500);
  });

  test('step() returns false once all nodes are killed, even at trace level counters', async () => {
    const { session } = open({ ...(await presetNamed('replicas')), trace: 'counters' }, 'full', false);
    for (const node of [0, 1, 2, 3, 4]) await session.request({ type: 'kill', node: nodeId(node) });
    while (session.clock.step());
    expect(session.clock.step()).toBe(false);
  });

  test('single steps produce the same trace as running', () => {
    const [run, stepped] = [open(run2), open(run2, 'full', false)];
    run.clock.pass(1_000);
    while (stepped.records.length < run.records.length && stepped.session.clock.step());
    expect(lines(stepped.records.slice(0, run.records.length))).toEqual(lines(run.records));
  });
});

describe('clock jumps and changes of pace', () => {
  test('the simulation does not catch up after the computer has slept', () => {
    const { clock, records } = open(run2, 'slow');
    clock.pass(1_000);
    clock.skip(3_600_000);
    clock.pass(0);
    expect(records.at(-1)?.atMs).toBeLessThan(3_000);
  });

  test('a change of pace changes the speed, but not the trace', async () => {
    const [plain, hasty] = [open(run2, 'slow'), open(run2, 'slow')];
    plain.clock.pass(40_450);
    hasty.clock.pass(450);
    expect(await hasty.session.request({ type: 'pace', pace: 'full' })).toEqual({ ok: true });
    expect(hasty.session.clock.pace).toBe('full');
    hasty.clock.pass(1_000);
    expect(plain.records.length).toBeGreaterThan(200);
    expect(lines(hasty.records)).toEqual(lines(plain.records));
    await hasty.session.request({ type: 'pace', pace: 'slow' });
    hasty.clock.pass(500);
    plain.clock.pass(500);
    expect(lines(hasty.records)).toEqual(lines(plain.records));
  });

  test("the times of the preset's events scale with the pace", () => {
    const planned: Preset = { ...run2, events: [{ atMs: 100, action: { type: 'kill', node: a3 } }] };
    for (const [pace, stretch] of [
      ['full', 1],
      ['fast', 4],
    ] as const) {
      const { clock, records } = open(planned, pace);
      clock.pass(100 * stretch + 1);
      const done = records.find((record) => record.kind === 'process' && record.event.type === 'ending');
      expect(done).toMatchObject({ subject: a3, atMs: 100 * stretch });
    }
  });
});

describe('requests', () => {
  const wishes: readonly SessionRequest[] = [
    { type: 'kill', node: a3 },
    { type: 'propose', value: '99', proposer: nodeId(1), client: null },
    { type: 'loss', node: null, lossRatio: 0.2 },
    { type: 'restart', node: a3, wipe: false },
    { type: 'next-decree' },
    { type: 'pause', node: nodeId(4) },
    { type: 'pace', pace: 'fast' },
    { type: 'resume', node: nodeId(4) },
    { type: 'restart', node: nodeId(5), wipe: true },
  ];

  test('the same requests at the same events give the same trace, running or stopped', async () => {
    for (const isRunning of [true, false]) {
      const runs = [open(run2, 'full', isRunning), open(run2, 'full', isRunning)];
      for (const { clock, session } of runs) {
        for (const wish of wishes) {
          if (isRunning) clock.pass(37);
          else for (let step = 0; step < 40; step++) session.clock.step();
          expect(await session.request(wish)).toEqual({ ok: true });
        }
        clock.pass(2_000);
      }
      const [one, other] = runs.map(({ records }) => lines(records));
      expect(one?.length).toBeGreaterThan(300);
      expect(one).toEqual(other);
    }
  });

  test('a request on a stopped clock takes effect at the time of the last event', async () => {
    const { session, records } = open(run2, 'full', false);
    while (records.length < 200) session.clock.step();
    const before = records.length;
    const atMs = records.at(-1)?.atMs;
    await session.request({ type: 'kill', node: a3 });
    expect(processes(records, before)).toEqual(['3 ending', '3 exited']);
    expect(records.at(-1)?.atMs).toBe(atMs);
  });

  test('a paused node is resumed before it is stopped', async () => {
    const { session, records } = open(run2, 'full', false);
    await session.request({ type: 'pause', node: a3 });
    const before = records.length;
    await session.request({ type: 'stop', node: a3 });
    expect(processes(records, before)).toEqual(['3 resumed', '3 ending', '3 exited']);
  });

  const nobody = nodeId(40);
  test.each<[wish: SessionRequest, reason: string, before: readonly SessionRequest[]]>([
    [{ type: 'kill', node: nobody }, 'there is no node 40 in this cluster', []],
    [{ type: 'loss', node: nobody, lossRatio: 1 }, 'there is no node 40 in this cluster', []],
    [{ type: 'kill', node: a3 }, 'a3 is not running', [{ type: 'kill', node: a3 }]],
    [{ type: 'stop', node: a3 }, 'a3 is not running', [{ type: 'stop', node: a3 }]],
    [{ type: 'pause', node: a3 }, 'a3 is paused already', [{ type: 'pause', node: a3 }]],
    [{ type: 'resume', node: a3 }, 'a3 is not paused', []],
    [{ type: 'propose', value: '', proposer: null, client: null }, 'an empty value cannot be proposed', []],
    [{ type: 'propose', value: 'x', proposer: a3, client: null }, 'a3 is not a proposer', []],
    [{ type: 'propose', value: 'x', proposer: null, client: a3 }, 'a3 is not a client', []],
    [{ type: 'propose', value: 'x', proposer: nobody, client: null }, 'there is no node 40 in this cluster', []],
    [
      { type: 'propose', value: 'x', proposer: null, client: nodeId(11) },
      'c11 is not running',
      [{ type: 'kill', node: nodeId(11) }],
    ],
    [
      { type: 'propose', value: 'ä'.repeat(40_000), proposer: null, client: null },
      'the value is too long: 80000 bytes, the limit is 65432',
      [],
    ],
  ])('$1', async (wish, reason, before) => {
    const { session, records } = open(run2, 'full', false);
    for (const each of before) await session.request(each);
    const told = records.length;
    expect(await session.request(wish)).toEqual({ ok: false, reason });
    expect(records.length).toBe(told);
  });

  test('a request with fault rules is accepted and recorded', async () => {
    const { session, records } = open(run2, 'full', false);
    const rules = [{ ...noFault, from: a3, lossRatio: 1 }];
    expect(await session.request({ type: 'faults', rules, groups: [] })).toEqual({ ok: true });
    expect(records.at(-1)).toMatchObject({ kind: 'faults', settings: { rules } });
  });
});

test('close() records the end, nothing follows it, and a late subscriber receives all records', async () => {
  const { clock, session, records } = open(run2);
  clock.pass(100);
  await session.close();
  clock.pass(10_000);
  expect(records.at(-1)).toMatchObject({ kind: 'end', reason: 'the run was ended' });
  expect(await session.ended).toBe('the run was ended');
  expect(await session.request({ type: 'next-decree' })).toEqual({ ok: false, reason: 'the run has ended' });
  expect(session.clock.step()).toBe(false);
  const late: TraceRecord[] = [];
  session.subscribe((batch) => late.push(...batch));
  expect(late).toEqual(records);
});

describe('a branch from a past event', () => {
  /** Returns all records from the first one on, as a new subscriber receives them. */
  const recordsOf = ({ session }: ReturnType<typeof open>): readonly string[] => {
    const records: TraceRecord[] = [];
    session.subscribe((batch) => records.push(...batch))();
    return lines(records);
  };
  const kill: SessionRequest = { type: 'kill', node: a3 };

  test.each(['run2', 'replicas', 'multicast'])(
    'has the same past, despite changes of pace and faults: %s',
    { tags: 'slow' },
    async (name) => {
      const run = open(await presetNamed(name), 'fast');
      run.clock.pass(900);
      await run.session.request({ type: 'pace', pace: 'full' });
      run.clock.pass(60);
      await run.session.request({ type: 'loss', node: null, lossRatio: 0.2 });
      run.clock.pass(40);
      run.session.clock.stop();
      await run.session.request({ type: 'kill', node: nodeId(0) });
      run.session.clock.run();
      run.clock.pass(500);
      const whole = recordsOf(run);
      for (const share of [1, 0.9, 0.6, 0.3, 0]) {
        const wanted = Math.max(1, Math.floor(whole.length * share));
        run.session.clock.branchAt(wanted);
        const past = recordsOf(run);
        expect(past.length).toBeGreaterThanOrEqual(wanted);
        expect(past).toEqual(whole.slice(0, past.length));
        expect(run.session.clock.switchBranch()).toBe(true);
        expect(recordsOf(run)).toEqual(whole);
      }
    },
  );

  test('repeats the original run without new requests, and diverges after a kill', { tags: 'slow' }, async () => {
    const run = open(run2, 'fast');
    run.clock.pass(4_000);
    const whole = recordsOf(run);
    const half = Math.floor(whole.length / 2);
    run.session.clock.branchAt(half);
    while (recordsOf(run).length < whole.length && run.session.clock.step());
    expect(recordsOf(run).slice(0, whole.length)).toEqual(whole);
    run.session.clock.branchAt(half);
    expect(await run.session.request(kill)).toEqual({ ok: true });
    run.session.clock.run();
    run.clock.pass(4_000);
    expect(recordsOf(run).slice(0, half)).toEqual(whole.slice(0, half));
    expect(recordsOf(run).slice(0, whole.length)).not.toEqual(whole);
  });

  test('does not repeat a request that took effect after the branch point', async () => {
    const run = open(run2, 'slow');
    run.clock.pass(1_200);
    run.clock.skip(300); // Leaves many events overdue when the request comes.
    await run.session.request(kill);
    const killed = recordsOf(run).findIndex((line) => line.includes('"ending"'));
    expect(killed).toBeGreaterThan(0);
    run.session.clock.branchAt(killed - 1);
    run.session.clock.run();
    run.clock.pass(3_000);
    expect(recordsOf(run).length).toBeGreaterThan(killed + 20);
    expect(recordsOf(run).filter((line) => line.includes('"ending"'))).toEqual([]);
  });
});

describe('a listener that is behind', () => {
  async function behind() {
    const run = open(await presetNamed('replicas'));
    let catchUp = (): void => {};
    let caughtUp: Promise<void> | null = new Promise((resolve) => {
      catchUp = resolve;
    });
    run.session.subscribe(() => caughtUp);
    const release = async (): Promise<void> => {
      const promise = caughtUp;
      caughtUp = null;
      catchUp();
      await promise;
    };
    return { ...run, release };
  }

  test('stops virtual time, which then goes on without a jump and gives the same trace', async () => {
    const { clock, records, release } = await behind();
    const before = records.length;
    clock.pass(60_000);
    expect(records).toHaveLength(before);
    await release();
    clock.pass(500);
    const plain = open(await presetNamed('replicas'));
    plain.clock.pass(500);
    expect(records.length).toBeGreaterThan(before);
    expect(lines(records)).toEqual(lines(plain.records));
  });

  test('does not delay a request, which takes effect at the time that the listener has reached', async () => {
    const { clock, session, records, release } = await behind();
    clock.pass(60_000);
    await release();
    clock.pass(500);
    session.subscribe(() => new Promise(() => {}));
    const before = records.length;
    clock.pass(60_000);
    expect(await session.request({ type: 'kill', node: nodeId(1) })).toEqual({ ok: true });
    expect(processes(records, before)).toContain('1 exited');
    expect(records.at(-1)?.atMs).toBeLessThanOrEqual(500);
  });

  test('does not restart a simulation that the user has stopped meanwhile', async () => {
    const { clock, session, records, release } = await behind();
    const before = records.length;
    session.clock.stop();
    await release();
    clock.pass(500);
    expect(records).toHaveLength(before);
  });
});
