/** Real workers obey the laws of the simulator. A seed chooses the faults; the machine chooses the rest. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { WorkerProcess } from '../../src/cluster/workers/worker-process.js';
import { defaultLoad } from '../../src/faults/grammar/load-command.js';
import { type Random, seededRandom } from '../../src/faults/random.js';
import { type NodeId, nodeId } from '../../src/paxos/ballot.js';
import { allNodes } from '../../src/paxos/configuration.js';
import { registerCustomApp } from '../../src/protocols/log/core/apps/custom.js';
import type { SessionRequest } from '../../src/schema/session.js';
import type { StepRecord, TraceRecord } from '../../src/schema/trace.js';
import { pick } from '../../src/sim/schedules/faults.js';
import { installAppModule } from '../../src/system/user-app.js';
import { importUserModule } from '../../src/system/user-module.js';
import { hasEffect } from '../../src/views/trace/step.js';
import { testSeeds } from '../seeds.js';
import { until } from '../waiting.js';
import { brokenLaws, clockMsOf } from './laws.js';
import { open } from './live-user.js';
import { processEvent } from './observer.js';

type User = Awaited<ReturnType<typeof open>>;
type Turn = { readonly user: User; readonly node: NodeId; pass(): Promise<unknown> };

const slowSteps = 'test/cluster/fixtures/steps-slowly.mjs';
const isStep = (record: TraceRecord): record is StepRecord => record.kind === 'step';
const warningsOf = ({ records }: User): string =>
  records.flatMap((each) => (each.kind === 'note' && each.level === 'warning' ? each.text : [])).join('\n');

async function restart({ user, node }: Turn): Promise<void> {
  await user.ask({ type: 'restart', node, wipe: false });
  const sinceMs = user.session.nowMs();
  await user.until((record) => record.node === node && record.atMs > sinceMs);
}

/** Each fault leaves all nodes running. */
const faults: readonly ((turn: Turn) => Promise<unknown>)[] = [
  async function holds({ user, pass }) {
    for (let count = 0; count < 3; count++) {
      await user.hold(async () => {});
      await pass();
    }
  },
  async function pauseAroundHold({ user, node, pass }) {
    await user.ask({ type: 'pause', node });
    await pass();
    await user.hold(async () => void (await pass()));
    await user.ask({ type: 'resume', node });
  },
  function pauseWithinHold({ user, node }) {
    const paused = user.ask({ type: 'pause', node });
    return user.hold(() => paused.then(() => user.ask({ type: 'resume', node })));
  },
  function overtakenPause({ user, node }) {
    return Promise.all([user.ask({ type: 'pause', node }), user.ask({ type: 'resume', node })]);
  },
  async function pauseOfCluster({ user }) {
    await user.ask({ type: 'pause-cluster' });
    await user.ask({ type: 'resume-cluster' });
  },
  async function changesOfPace({ user, pass }) {
    await user.ask({ type: 'pace', pace: 'fast' });
    await pass();
    await user.ask({ type: 'pace', pace: 'full' });
  },
  async function killAsHoldBegins(turn) {
    await Promise.all([turn.user.hold(async () => {}), turn.user.ask({ type: 'kill', node: turn.node })]);
    await restart(turn);
  },
  function restartWhilePausing(turn) {
    return Promise.all([turn.user.ask({ type: 'pause', node: turn.node }), restart(turn)]);
  },
];

async function runFaults(user: User, random: Random, work: SessionRequest | undefined): Promise<void> {
  const { configuration } = user.preset;
  const nodes = allNodes(configuration).filter((node) => !configuration.clients.includes(node));
  const pass = () => {
    const untilMs = user.session.nowMs() + random.between(0, 120);
    return until(() => user.session.nowMs() > untilMs, { wanted: 'the next fault', seen: () => user.records.at(-1) });
  };
  const order = faults.map((fault) => ({ fault, rank: random.next() })).sort((a, b) => a.rank - b.rank);
  await user.until((record) => isStep(record) && record.cause !== null);
  for (const { fault } of order) {
    if (work !== undefined) await user.ask(work);
    await pass();
    await fault({ user, node: pick(random, nodes), pass });
  }
  await pass();
  await user.session.stop?.();
}

const load: SessionRequest = { type: 'load', client: null, workload: defaultLoad };
const proposal = (value: string): SessionRequest => ({ type: 'propose', value, proposer: null, client: null });

describe.each([
  { name: 'single decrees', run: 'run', work: { type: 'next-decree' } as const },
  { name: 'the log', run: 'replicas', work: load },
  { name: 'the broadcast', run: 'multicast', work: proposal('茶') },
  { name: 'slow steps', run: slowSteps, readsClock: true },
  { name: 'a reader of the clock', run: 'test/cluster/fixtures/reads-the-clock.mjs', readsClock: true },
  { name: 'a slow app', run: 'replicas', work: load, app: resolve('test/cluster/fixtures/applies-slowly.mjs') },
])('$name', ({ run, work, app, readsClock = false }) => {
  test.each(testSeeds(2))('the laws hold under pauses, kills, restarts and holds (seed %i)', async (seed) => {
    if (app !== undefined) installAppModule(await importUserModule(app, () => {}), app);
    onTestFinished(() => registerCustomApp(null));
    const user = await open(run, ...(app === undefined ? [] : ['app=custom']));
    await runFaults(user, seededRandom(seed), work);
    expect(brokenLaws(user.records).slice(0, 2)).toEqual([]);
    expect(user.records.filter(isStep).some((step) => clockMsOf(step) !== null)).toBe(readsClock);
    expect(user.preset.configuration.log?.app === 'custom').toBe(app !== undefined);
  });
});

test('the laws hold if the workers hear of a new pace at different times', async () => {
  const { send } = WorkerProcess.prototype;
  const spy = vi.spyOn(WorkerProcess.prototype, 'send').mockImplementation(function (this: WorkerProcess, frame) {
    send.call(this, frame);
    // On a busy machine, the supervisor can lose its core between two frames.
    if (frame.type === 'scaled-clock') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30);
  });
  onTestFinished(() => spy.mockRestore());
  const user = await open('test/cluster/fixtures/reads-the-clock.mjs', 'storage=memory');
  for (let count = 0; count < 8; count++) {
    const sinceMs = user.session.nowMs();
    await user.until((record) => isStep(record) && record.cause !== null && record.atMs > sinceMs);
    await user.ask({ type: 'pace', pace: count % 2 === 0 ? 'fast' : 'full' });
  }
  await user.session.stop?.();
  expect(brokenLaws(user.records).slice(0, 2)).toEqual([]);
});

test('a send comes before its receipt, even if the trace leaves the sender behind in a call of its app', async () => {
  const app = resolve('test/cluster/fixtures/applies-slowly.mjs');
  installAppModule(await importUserModule(app, () => {}), app);
  onTestFinished(() => registerCustomApp(null));
  const user = await open('replicas', 'app=custom', 'storage=memory', 'clients=[{}]');
  // Once a node has sent many batches, its records wait longest for the next.
  for (const [index, value] of [...Array(12).fill('add'), 'stall'].entries()) {
    await user.ask(proposal(value));
    await user.until(() => user.records.filter((each) => isStep(each) && hasEffect(each, 'respond')).length > index);
  }
  await user.session.stop?.();
  expect(brokenLaws(user.records).slice(0, 2)).toEqual([]);
});

const node = nodeId(1);

test('once a pause is asked for, slow code takes at most two more steps, and the rest after it', async () => {
  const user = await open(slowSteps, 'storage=memory');
  const steps = () => user.records.filter(isStep).filter((step) => step.node === node);
  await user.until(() => steps().length > 1);
  const answer = user.ask({ type: 'pause', node });
  const askedAtMs = user.session.nowMs();
  await answer;
  await user.until(processEvent(node, 'paused'));
  const pausedUntilMs = Math.floor(user.session.nowMs());
  await user.ask({ type: 'resume', node });
  const resumed = await user.until(processEvent(node, 'resumed'));
  // Steps that share a sync are recorded together, so only the clock that they read shows when they began.
  const beginnings = () => steps().flatMap((step) => clockMsOf(step) ?? []);
  await user.until(() => steps().length > 30 && beginnings().some((ms) => ms > resumed.atMs));
  expect(beginnings().filter((ms) => ms > askedAtMs && ms < pausedUntilMs).length).toBeLessThanOrEqual(2);
  const parts = steps().flatMap(({ cause }) => (cause?.step === 0 ? cause.part : []));
  expect(parts).toEqual(Array.from({ length: 30 }, (_, part) => part));
  expect(brokenLaws(user.records)).toEqual([]);
});

test('a pause of slow code is in force, and answered, while no record is read', async () => {
  const user = await open(slowSteps);
  await new Promise<void>((isFull) =>
    user.session.subscribe((records) => {
      if (!records.some(isStep)) return;
      isFull();
      return new Promise(() => {});
    }),
  );
  await user.ask({ type: 'pause', node });
  await user.session.stop?.();
  expect(user.records.some(processEvent(node, 'paused'))).toBe(true);
});

/** Resolves when n1 is in a step, which returns only after `endStep`. */
async function openStuck() {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const entered = join(folder, 'entered');
  const released = join(folder, 'released');
  const file = join(folder, 'stuck.mjs');
  writeFileSync(
    file,
    `import { existsSync, writeFileSync } from 'node:fs';
    export const paxosTuiFormat = 2;
    export const nodes = 2;
    export const create = (id) => ({
      start: () => (id === 1 ? [{ timer: 't', afterMs: 1 }] : []),
      timer() {
        writeFileSync(${JSON.stringify(entered)}, '');
        while (!existsSync(${JSON.stringify(released)}))
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
      },
    });`,
  );
  // Under a debugger, no watchdog ends the step, however slowly this test runs.
  vi.stubEnv('VSCODE_INSPECTOR_OPTIONS', '{}');
  onTestFinished(() => void vi.unstubAllEnvs());
  const user = await open(file);
  await until(() => existsSync(entered), { wanted: 'the step', seen: () => user.records.at(-1) });
  return { ...user, endStep: () => writeFileSync(released, '') };
}

test('a pause warns of a step that does not return, and begins when it does', async () => {
  const user = await openStuck();
  await user.ask({ type: 'pause', node });
  user.endStep();
  await user.until(processEvent(node, 'paused'));
  await user.session.stop?.();
  expect(warningsOf(user)).toContain('n1: not paused yet, since its step has not returned within 1 s');
  expect(brokenLaws(user.records)).toEqual([]);
});

test('a run that ends within a step warns of it', async () => {
  const user = await openStuck();
  await user.session.stop?.();
  expect(warningsOf(user)).toContain('n1: killed in a step that had not returned');
});
