/**
 * What a simulated run says of a random plan, against a plain recount of its raw records. Each command has a text of
 * its own, so the recount needs to know nothing of lanes or loads.
 */
// @module-tag slow
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { seededRandom } from '../../src/faults/random.js';
import { simulate } from '../../src/library.js';
import { readPreset } from '../../src/library/preset.js';
import { allNodes, labelOf } from '../../src/paxos/configuration.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { pick } from '../../src/sim/schedules/faults.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { idleFaultWarnings } from '../../src/views/trace/idle-faults.js';
import { catchWarnings } from '../caught-warnings.js';
import { testSeeds } from '../seeds.js';

type Entry = { readonly atMs: number; readonly command: string };
type Cluster = { readonly server: string; readonly clients: readonly string[]; readonly more?: readonly string[] };

/** No two entries have the same time, so a record's time tells which entry it belongs to. */
function randomPlan(seed: number, { server, clients, more = [] }: Cluster): readonly Entry[] {
  const random = seededRandom(seed);
  let atMs = random.between(1, 60);
  return Array.from({ length: random.between(4, 12) }, (_, index) => {
    atMs += pick(random, [1, 1, 2, 5, 15, 60]);
    const node = pick(random, [server, ...clients, ...clients]);
    const faults = ['kill', 'stop', 'restart', 'restart', 'pause', 'resume'].map((verb) => `${verb} ${node}`);
    const proposals = Array<string>(4).fill(`propose put P x${index}`);
    return { atMs, command: pick(random, [...faults, ...proposals, 'heal all', ...more]) };
  }).concat({ atMs: atMs + 1, command: 'propose put P last' });
}

const faultsOf = (plan: readonly Entry[]) => plan.map(({ atMs, command }) => ({ at: `${atMs}ms`, do: command }));
const entryText = ({ atMs, command }: Entry): string => `"${command}" at ${atMs / 1000} s`;

type Run = { readonly records: readonly TraceRecord[]; readonly warnings: readonly string[]; readonly outcome: string };

function run(name: string, seed: number, settings: object): Run {
  const read = readPreset(name, 'presets', seed, { ...settings });
  const preset = { ...read, expect: { ...read.expect, withinMs: 1_000 } };
  const records: TraceRecord[] = [];
  const result = runPreset({ preset, seed, createMachine, onRecord: (each) => records.push(each) });
  return { records, warnings: idleFaultWarnings(result.idleFaults ?? []), outcome: result.outcome.text };
}

function recount({ records }: Run) {
  const { configuration } = records.find((each) => each.kind === 'run')?.preset ?? expect.fail('no run');
  const steps = records.filter((each) => each.kind === 'step');
  const changes = records.filter((each) => each.kind === 'process');
  const sent = new Map<string, string[]>();
  const answers: string[] = [];
  for (const { node, incarnation, input, effects } of steps) {
    const under = (number: number): string[] => {
      const key = `${node} ${incarnation} ${number}`;
      return sent.set(key, sent.get(key) ?? []).get(key) ?? [];
    };
    if (input.type === 'message' && input.message.type === 'decision') answers.push(...under(input.message.decree));
    for (const effect of effects) {
      if (effect.type === 'invoke') under(effect.sequence).push(effect.operation);
      else if (effect.type === 'submit') under(effect.decree).push(effect.value);
      else if (effect.type === 'chat-log') answers.push(...effect.lines);
      else if (effect.type === 'respond' && configuration.multicast === undefined)
        answers.push(...under(effect.sequence));
    }
  }
  const nodeOf = (label = '') => allNodes(configuration).find((node) => labelOf(configuration, node) === label);
  const hasExited = (node: number, incarnation: number): boolean =>
    changes.some(
      (each) => each.subject === node && each.subjectIncarnation === incarnation && each.event.type === 'exited',
    );
  /** The steps of the node's last process. */
  const lastLifeOf = (label: string) => {
    const { node, incarnation } = steps.findLast((each) => each.node === nodeOf(label)) ?? expect.fail('no step');
    const own = steps.filter((each) => each.node === node && each.incarnation === incarnation);
    return { steps: own, isDown: hasExited(node, incarnation) };
  };
  return { steps, changes, answers, sent: [...sent.values()].flat(), nodeOf, hasExited, lastLifeOf };
}

/** A warning names the first few, and counts the others. */
function expectNamed(warning: string, pattern: RegExp, wanted: readonly string[]): void {
  const named = warning.match(pattern) ?? [];
  expect(wanted).toEqual(expect.arrayContaining(named));
  expect(named.length + Number(/(\d+) more/.exec(warning)?.[1] ?? 0), `${wanted}: ${warning}`).toBe(wanted.length);
}

function expectTrueEntries(plan: readonly Entry[], result: Run): void {
  const { steps, changes, answers, nodeOf, hasExited } = recount(result);
  const dropped: string[] = [];
  const skipped = new Map<string, string[]>();
  for (const entry of plan) {
    const [verb = '', ...words] = entry.command.split(' ');
    const rest = words.join(' ');
    const skip = (reason: string) => skipped.set(reason, [...(skipped.get(reason) ?? []), entryText(entry)]);
    if (verb === 'propose') {
      const step = steps.find(({ input }) => input.type === 'propose' && input.value === rest);
      if (step === undefined) skip('no client is running');
      else if (!answers.includes(rest) && hasExited(step.node, step.incarnation)) dropped.push(entryText(entry));
    } else if (verb === 'load') {
      const notes = result.records.filter((each) => each.kind === 'note');
      if (notes.some((each) => each.atMs === entry.atMs && each.skipped)) skip('no client is running');
    } else if (verb !== 'heal') {
      const last = changes.findLast(({ subject, atMs }) => subject === nodeOf(rest) && atMs <= entry.atMs);
      const states: Record<string, string> = { exited: 'not running', paused: 'paused already' };
      if (last?.atMs !== entry.atMs) skip(`${rest} is ${states[last?.event.type ?? ''] ?? 'not paused'}`);
    }
  }
  const entries = /"[^"]+" at [\d.]+ s/g;
  const warningsWith = (words: string) => result.warnings.filter((text) => text.includes(words));
  expectNamed(warningsWith('no answer').join(), entries, dropped);
  for (const [reason, wanted] of skipped) expectNamed(warningsWith(`skipped: ${reason}`).join(), entries, wanted);
  expect(warningsWith('skipped')).toHaveLength(skipped.size);
  expect(warningsWith('never acted')).toEqual([]);
}

const dropsOf = (client: string, { warnings }: Run): string =>
  warnings.find((text) => text.includes(`${client}'s`)) ?? '';
const droppedCountIn = (warning: string): number => Number(/drops? (\d+) of/.exec(warning)?.[1] ?? 0);

describe('the warnings and the outcome agree with the records', () => {
  test.each(testSeeds(25))('of a log (seed %i)', (seed) => {
    const lanes = {
      c3: [
        ['put A 1', 'put A 2', 'get A'],
        ['put B 1', 'get B'],
      ],
      c4: [['put C 1', 'get C']],
    };
    const plan = randomPlan(seed, { server: 'r1', clients: ['c3', 'c4'], more: ['load 1', 'load 2', 'load off'] });
    const clients = Object.values(lanes).map((own) => ({ lanes: own }));
    const result = run('replicas', seed, { clients, faults: faultsOf(plan) });
    expectTrueEntries(plan, result);
    const { answers, lastLifeOf, steps, nodeOf } = recount(result);
    for (const [client, own] of Object.entries(lanes)) {
      const life = lastLifeOf(client);
      const isSent = (command: string): boolean =>
        life.steps.some(({ effects }) => effects.some((each) => each.type === 'invoke' && each.operation === command));
      const isReplaced = life.steps.some(({ input }) => input.type === 'load');
      const dropped = own
        .flat()
        .filter((each) => !answers.includes(each) && (life.isDown || (isReplaced && !isSent(each))));
      expectNamed(dropsOf(client, result), /(?<=")(put|get) [^"]+/g, dropped);
      expect(droppedCountIn(dropsOf(client, result))).toBe(dropped.length);
    }
    for (const [, cause] of result.warnings.join().matchAll(/"([^"]+)" drop/g))
      expect(plan.map(({ command }) => command)).toContain(cause);
    const [, all, client, own] = /^(\d+) operations? answered|(c\d) got answers to (\d+)/.exec(result.outcome) ?? [];
    const effects = steps.filter(({ node }) => node === (nodeOf(client) ?? node)).flatMap((step) => step.effects);
    if ((all ?? own) !== undefined)
      expect(effects.filter(({ type }) => type === 'respond')).toHaveLength(Number(all ?? own));
  });

  test.each(testSeeds(10))('of a broadcast (seed %i)', (seed) => {
    const values = { c1: ['a', 'b', 'c'], c2: ['d', 'e'] };
    const plan = randomPlan(seed, { server: 'a1', clients: ['c1', 'c2'] });
    const clients = Object.values(values).map((own) => ({ values: own, after: '80ms' }));
    const result = run('multicast', seed, { clients, faults: faultsOf(plan) });
    expectTrueEntries(plan, result);
    const { sent, lastLifeOf } = recount(result);
    for (const [client, own] of Object.entries(values)) {
      const unsent = own.filter((value) => lastLifeOf(client).isDown && !sent.includes(value));
      expect(droppedCountIn(dropsOf(client, result))).toBe(unsent.length);
    }
    const [, submitted] = /learned .*?(\d+) submitted/.exec(result.outcome) ?? [];
    if (submitted !== undefined) expect(sent).toHaveLength(Number(submitted));
  });

  test.each(testSeeds(10))('of a single decree (seed %i)', (seed) => {
    const plan = randomPlan(seed, { server: 'a1', clients: ['c5', 'c6'] });
    const cluster = { nodes: { proposers: 1, acceptors: 3, learners: 1 }, clients: [{ value: 'a' }, { value: 'b' }] };
    expectTrueEntries(plan, run('run3', seed, { ...cluster, faults: faultsOf(plan) }));
  });

  test.each(testSeeds(10))("of a user's protocol, through the library (seed %i)", (seed) => {
    catchWarnings();
    const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-plan-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const create = () => ({
      message: () => [],
      request: (id: number, request: unknown) => [{ answer: request, to: id }],
    });
    const protocol = { format: 2, nodes: 2, requests: [...'abcdefghij'], create } as const;
    const plan = randomPlan(seed, { server: 'n0', clients: ['c2'] });
    const { save, idleFaults = [], expectation } = simulate({ protocol, seed, faults: faultsOf(plan) });
    save(join(folder, 'run.ndjson'));
    const lines = readFileSync(join(folder, 'run.ndjson'), 'utf8').trimEnd().split('\n');
    const result = { records: lines.map((line) => JSON.parse(line)), warnings: idleFaults, outcome: expectation.text };
    expectTrueEntries(plan, result);
    const askedCount = protocol.requests.length + plan.filter(({ command }) => command.startsWith('propose')).length;
    expect(result.outcome).toBe(`${new Set(recount(result).answers).size} of ${askedCount} requests answered`);
  });
});
