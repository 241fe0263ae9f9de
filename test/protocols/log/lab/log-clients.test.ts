/** Clients of a log in a simulation with the real replicas. Each operation is answered once and executed once. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { createMachine } from '../../../../src/protocols/machines.js';
import { seededRandom } from '../../../../src/faults/random.js';
import { noFault } from '../../../../src/faults/settings.js';
import { createJudge } from '../../../../src/checker/judge.js';
import { nodeId, type Slot } from '../../../../src/paxos/ballot.js';
import { type AppName, appNames } from '../../../../src/paxos/settings/app.js';
import { bankTotal } from '../../../../src/protocols/log/core/apps/bank.js';
import { commandsOf } from '../../../../src/paxos/encoding/command.js';
import { createExecutor, execute, isRead, readState } from '../../../../src/protocols/log/core/state-machine.js';
import type { Workload } from '../../../../src/paxos/settings/workload.js';
import type { NodeAction, Preset, TimedEvent } from '../../../../src/schema/preset.js';
import { createWorld, loopbackPace } from '../../../../src/sim/world/world.js';
import { presetNamed } from '../../../sim/judged.js';
import { testSeeds } from '../../../seeds.js';

/** Gives each client a closed-loop load, adds network faults, and kills or pauses a random replica six times. */
function stormOver(preset: Preset, app: AppName, seed: number): Preset {
  const { log } = preset.configuration;
  if (log === undefined) throw new Error(`${preset.name} has no log`);
  const random = seededRandom(seed);
  const workload: Workload = { type: 'load', operations: 150, outstanding: 12, bytes: 40, readsPercent: 30 };
  const rule = { ...noFault, lossRatio: 0.1, duplicateRatio: 0.1, reorderRatio: 0.2 };
  const events = [0, 1, 2, 3, 4, 5].flatMap((turn): TimedEvent[] => {
    const node = log.members[random.between(0, log.members.length - 1)] ?? nodeId(0);
    const atMs = 300 + turn * 1_500 + random.between(0, 700);
    const [first, second] =
      random.between(0, 1) === 0 ? (['kill', 'restart'] as const) : (['pause', 'resume'] as const);
    const back: NodeAction = second === 'restart' ? { type: second, node, wipe: false } : { type: second, node };
    return [
      { atMs, action: { type: first, node } },
      { atMs: atMs + random.between(200, 790), action: back },
    ];
  });
  return {
    ...preset,
    configuration: { ...preset.configuration, log: { ...log, app, snapshotEvery: 40, batchMax: 8 } },
    clients: preset.clients.map((client) => ({ ...client, workload, afterMs: 0 })),
    rules: [rule],
    events,
    expect: { outcome: 'answered', withinMs: 120_000 },
  };
}

/** The times count the requests and answers of all clients. */
type Asked = { readonly operation: string; readonly askedAt: number; answeredAt: number; result: string | null };

/** Runs until all operations of the clients are answered, or until the preset's time limit. */
function run(preset: Preset, seed: number) {
  const asked = new Map<string, Asked>();
  const log = new Map<Slot, string>();
  const histories = new Map<Slot, Set<number>>();
  let now = 0;
  let answered = 0;
  let againAnswered = 0;
  const judge = createJudge();
  const world = createWorld({
    preset,
    seed,
    createMachine,
    pace: loopbackPace,
    onRecord: (record) => {
      judge.fold(record);
      if (record.kind !== 'step') return;
      for (const effect of record.effects) {
        if (effect.type === 'invoke') {
          const its = { operation: effect.operation, askedAt: now++, answeredAt: Infinity, result: null };
          asked.set(`${effect.session}.${effect.sequence}`, its);
        } else if (effect.type === 'respond') {
          const its = asked.get(`${effect.session}.${effect.sequence}`);
          if (its === undefined || its.result !== null) againAnswered++;
          else {
            its.result = effect.result;
            its.answeredAt = now++;
            answered++;
          }
        } else if (effect.type === 'decide') log.set(effect.decree, effect.proposal.value);
        else if (effect.type === 'applied') {
          histories.set(effect.decree, (histories.get(effect.decree) ?? new Set()).add(effect.history));
        }
      }
    },
  });
  const isDone = (): boolean => answered >= operationsOf(preset);
  const isInTime = world.runUntil(isDone, { atMs: preset.expect.withinMs, events: 3_000_000 });
  return { isInTime, asked, answered, againAnswered, log, histories, verdict: judge.verdict() };
}

function operationsOf({ clients }: Preset): number {
  let operations = 0;
  for (const { workload } of clients) {
    if (workload?.type === 'lanes') for (const lane of workload.lanes) operations += lane.length;
    else if (workload?.type === 'load') operations += workload.operations ?? 0;
  }
  return operations;
}

const presets = [
  'single-client-multiple-requests',
  'multiple-clients-single-request',
  'multiple-clients-multiple-requests',
  'proposer-0-fails-before',
  'proposers-0-and-1-fail-before',
  'proposer-0-fails-after',
  'skip-slot',
  'message-loss',
  'bank',
  'reconfigure',
  'paused-leader',
  'simulation',
  'join',
  'chained',
  'quorum-loss',
  'slow-followers',
];

const seeds = testSeeds(1);

describe.each(presets)('%s', (name) => {
  test.each(seeds)('under seed %i: each operation is answered once, with its result in the log', async (seed) => {
    const preset = await presetNamed(name);
    const { asked, answered, againAnswered, log, histories, isInTime } = run(preset, seed);
    expect({ isInTime, answered, againAnswered }).toEqual({
      isInTime: true,
      answered: operationsOf(preset),
      againAnswered: 0,
    });
    // All replicas that executed a slot had the same history there.
    for (const seen of histories.values()) expect(seen.size).toBe(1);
    expectAnswersOf(preset, log, asked);
  });
});

/**
 * Executes the decided log again, and checks that each write has the result that its client received. A read must show
 * a state with every write that was answered before it, and with none that was asked after it. A client that waits long
 * sends a read as a command too, but that slot does not bind the leader, which may still answer outside the log.
 */
function expectAnswersOf(preset: Preset, log: ReadonlyMap<Slot, string>, asked: ReadonlyMap<string, Asked>): void {
  const app = preset.configuration.log?.app ?? 'kv';
  const executor = createExecutor(app);
  const differs = ({ operation, result }: Asked): boolean => readState(executor, operation) !== result;
  const reads = [...asked.values()].filter(({ operation, result }) => result !== null && isRead(executor, operation));
  const wrongReads = new Set(reads.filter(differs));
  const executed = new Set<Asked>();
  let lastAskedAt = -1;
  for (const slot of [...log.keys()].sort((a, b) => a - b)) {
    for (const command of commandsOf(log.get(slot) ?? '') ?? []) {
      const its = asked.get(`${command.session}.${command.sequence}`);
      const result = execute(executor, command, () => its?.result ?? '');
      if (its === undefined || result === null || isRead(executor, its.operation)) continue;
      if (its.result !== null) expect(result).toBe(its.result);
      if (executed.has(its)) continue;
      executed.add(its);
      lastAskedAt = Math.max(lastAskedAt, its.askedAt);
      for (const read of reads) {
        if (its.answeredAt < read.askedAt) wrongReads.add(read);
        if (wrongReads.has(read) && lastAskedAt < read.answeredAt && !differs(read)) wrongReads.delete(read);
      }
    }
  }
  expect([...wrongReads]).toEqual([]);
  if (app === 'bank') expect(readState(executor, 'total')).toBe(String(bankTotal));
}

test('a stale, an early or an invented result of a read is noticed', async () => {
  // In this run, a read's answer is older than its copy in the log.
  const seed = 35;
  const preset = stormOver(await presetNamed('multiple-clients-multiple-requests'), 'register', seed);
  const { asked, log } = run(preset, seed);
  expectAnswersOf(preset, log, asked);
  const reads = [...asked.values()].filter(({ operation }) => operation === 'read');
  const middle = reads[reads.length >> 1];
  for (const result of [reads[0]?.result, reads.at(-1)?.result, 'never written']) {
    const forged = new Map([...asked].map(([id, its]) => [id, its === middle ? { ...its, result: `${result}` } : its]));
    expect(() => expectAnswersOf(preset, log, forged)).toThrow();
  }
});

describe.each(appNames)('%s under load and random faults', (app) => {
  test.each(seeds)('under seed %i: each operation is answered once, and the checker finds nothing', async (seed) => {
    const preset = stormOver(await presetNamed('multiple-clients-multiple-requests'), app, seed);
    const { asked, answered, againAnswered, log, verdict, isInTime } = run(preset, seed);
    expect({ isInTime, answered, againAnswered }).toEqual({
      isInTime: true,
      answered: operationsOf(preset),
      againAnswered: 0,
    });
    expect(verdict.violations).toEqual([]);
    expectAnswersOf(preset, log, asked);
  });
});
