/**
 * A broken version gets the same verdict on real processes as in the simulator, wherever a crash strikes. Each cluster
 * is so small that only one order of steps leads to its bug, however busy the machine is.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { createJudge } from '../../../src/checker/judge.js';
import { type NodeId, nodeId } from '../../../src/paxos/ballot.js';
import { type CrashPoint, crashPoints } from '../../../src/paxos/node-runner.js';
import { createMachine } from '../../../src/protocols/machines.js';
import type { Preset } from '../../../src/schema/preset.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { answerRequest, type WorldRequest } from '../../../src/sim/simulated-session.js';
import { createWorld, simulatedPace } from '../../../src/sim/world/world.js';
import { createEventLog } from '../../../src/views/sentences/event-log.js';
import { textWithSubject } from '../../../src/views/sentences/sentence.js';
import { load, start } from '../live-user.js';
import { processEvent } from '../observer.js';

type Case = {
  readonly quirk: string;
  readonly cluster: string;
  /** A crash that leads up to the bug. `requestsAfterCrash` says what follows it. */
  readonly firstCrash?: string;
  /** The node and the received message for the crashes around a disk write, which come after the wrong step. */
  readonly atWrite: readonly [node: string, message: string];
  /** The same for the crash before a send, which cuts a wrong step short. */
  readonly atSend: readonly [node: string, message: string];
  readonly violated: (point: CrashPoint) => readonly string[];
};

const log: Case = {
  quirk: 'applies-over-holes',
  cluster: 'f: 0, log: {app: kv, skip-slot: 0}, clients: [{lanes: [[put a 1]], times: 20}]',
  atWrite: ['r0', 'accept 10'],
  atSend: ['r0', 'client-reply 1'],
  violated: () => ['total-order'],
};

const cases: Record<string, Case> = {
  'single decrees': {
    quirk: 'skips-prepare',
    cluster: 'nodes: {proposers: 1, acceptors: 2, learners: 1}, clients: [{value: x}]',
    atWrite: ['a1', 'accept 1'],
    atSend: ['p0', 'accept 2'],
    violated: () => ['safe-at'],
  },
  'a log': log,
  // p1 crashes after one accept. Restarted, it proposes c2's value over the vote of a1, and a1 votes for that too.
  'a broadcast': {
    quirk: 'proposes-over-reports',
    cluster:
      'nodes: {proposers: 1, acceptors: 1, learners: 1}, clients: [{values: [x]}, {values: 0}], ' +
      'broadcast: {acceptors-max: 1}, transport: {type: multicast}, rules: [{types: [accepted], loss: 1}]',
    firstCrash: 'p1 before-send accept 2',
    atWrite: ['a1', 'accept 2'],
    atSend: ['a1', 'accepted 3'],
    violated: (point) =>
      point === 'after-persist' || point === 'before-send' ? ['agreement', 'safe-at'] : ['safe-at'],
  },
};

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

describe.each(Object.entries(cases))('%s', (_, broken) => {
  test.each(crashPoints)('with a crash %s', async (point) => {
    const preset = await presetOf(broken, point);
    const simulated = simulate(preset);
    const real = await runForReal(preset);
    expect(violatedIn(simulated)).toEqual(broken.violated(point));
    expect(violatedIn(real)).toEqual(broken.violated(point));
    expect(crashLinesOf(real)).toEqual(crashLinesOf(simulated));
  });
});

test('a log that records only its decisions, with a crash before-send', async () => {
  const preset = await presetOf(log, 'before-send', 'trace=decisions');
  expect(violatedIn(simulate(preset))).toEqual(['total-order']);
  expect(violatedIn(await runForReal(preset))).toEqual(['total-order']);
});

async function presetOf(broken: Case, point: CrashPoint, ...overrides: readonly string[]): Promise<Preset> {
  const { quirk, cluster, firstCrash, atWrite, atSend } = broken;
  const [node, message] = point === 'before-send' ? atSend : atWrite;
  const crashes = [...(firstCrash === undefined ? [] : [firstCrash]), `${node} ${point} ${message}`];
  const file = join(folder, 'broken.yaml');
  writeFileSync(file, `{title: ${quirk}, teaches: a bug, quirks: [${quirk}], ${cluster}, crashes: [${crashes}]}`);
  return (await load(file, 'seed=1', ...overrides)).preset;
}

/** The nodes that crash, in order. All but the last are restarted. */
const crashingNodes = ({ crashes }: Preset): readonly NodeId[] => crashes.map(({ node }) => node);

function simulate(preset: Preset): readonly TraceRecord[] {
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => void records.push(record);
  const world = createWorld({ preset, seed: 1, createMachine, pace: simulatedPace('full'), onRecord });
  const nodes = crashingNodes(preset);
  for (const node of nodes) {
    world.runUntil(() => records.some(processEvent(node, 'exited')), { atMs: 60_000, events: 10_000 });
    if (node === nodes.at(-1)) break;
    for (const request of requestsAfterCrash(node)) expect(answerRequest(world, preset, request)).toEqual({ ok: true });
  }
  return records;
}

async function runForReal(preset: Preset): Promise<readonly TraceRecord[]> {
  const { session, records, until, ask } = await start({ preset });
  const nodes = crashingNodes(preset);
  for (const node of nodes) {
    await until(processEvent(node, 'exited'));
    if (node === nodes.at(-1)) break;
    for (const request of requestsAfterCrash(node)) await ask(request);
  }
  await session.close();
  return records;
}

/** The crashed node comes back, and hears only of the second client's value. */
const requestsAfterCrash = (node: NodeId): readonly WorldRequest[] => [
  { type: 'kill', node: nodeId(1) },
  { type: 'propose', client: nodeId(2), proposer: null, value: 'y' },
  { type: 'restart', node, wipe: false },
];

function violatedIn(records: readonly TraceRecord[]): readonly string[] {
  const judge = createJudge();
  for (const record of records) judge.fold(record);
  const { violations } = judge.finish({ kind: 'over', reason: 'the test has ended it' }).verdict;
  return [...new Set(violations.map(({ property }) => property))].sort();
}

function crashLinesOf(records: readonly TraceRecord[]): readonly string[] {
  const log = createEventLog(100_000);
  for (const record of records) log.fold(record);
  const lines = log.lines.map(textWithSubject).filter((line) => line.includes('crashed as planned'));
  expect(lines).not.toEqual([]);
  return lines;
}
