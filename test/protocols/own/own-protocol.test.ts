/** What a user's protocol can do, and what its verdict is worth: in `simulate`, in `sim` and in `check`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, expectTypeOf, test, vi } from 'vitest';
import { simulate } from '../../../src/library.js';
import type { Protocol, ProtocolEffect, ProtocolNode } from '../../../src/library/paxos-tui.js';
import { registerCustomApp } from '../../../src/protocols/log/core/apps/custom.js';
import { watchdog } from '../../../src/system/watchdog.js';
import { drawProtocolFaults, noFaults } from '../../../src/protocols/own/lab/protocol-faults.js';
import { ProtocolMachine } from '../../../src/protocols/own/core/protocol-machine.js';
import { runProtocol } from '../../../src/protocols/own/lab/run-protocol.js';
import type { UserProtocol } from '../../../src/protocols/own/core/user-protocol.js';
import { decisionText, stateText } from '../../../src/protocols/own/core/user-values.js';
import { repeatTest } from '../../repeats.js';
import { runHere } from '../../cli/run-here.js';
import { testSeeds } from '../../seeds.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

function fileOf(name: string, text: string): string {
  writeFileSync(join(folder, `${name}.cjs`), `module.exports = ${text};`);
  return join(folder, `${name}.cjs`);
}

const starting = (effects: string, more = ''): string =>
  `{ nodes: 2, create: (id, all) => ({ id, start: () => ${effects}, timer: () => [{ decide: id }] }), ${more} }`;

const flooding =
  '{ nodes: 60, create: (id, to) => ({ start: () => [{ send: 1, to }], message: () => [{ send: 1, to }] }) }';

repeatTest([
  ['agrees', starting("[{ decide: 'a' }]"), 0, 'safety holds'],
  ['does-nothing', starting('[]'), 4, 'nothing was checked'],
  ['only-invariants', starting('[]', 'invariants: { fine: () => undefined }'), 0, 'safety holds'],
  ['changes-its-mind', starting("[{ decide: 'a' }, { timer: 't', afterMs: 5000 }]"), 1, 'n0 decided 0'],
  ['sets', starting('[{ decide: new Set([id]) }]'), 1, 'n1 decided Set {1}; its state: id=1'],
  ['slots', starting('[{ decide: id, slot: id }]'), 0, 'decides 1 in slot 1'],
  ['one-slot', starting('[{ decide: 1, slot: 1 }, { decide: id, slot: 7 }]'), 1, 'n1 decided 1 in slot 7'],
  ['returns-0', starting('[]', 'invariants: { zero: () => 0 }'), 1, 'invariants: zero'],
  ['returns-null', starting('[]', 'invariants: { none: () => null }'), 1, 'invariants: none'],
  ['returns-text', starting('[]', "invariants: { text: () => 'bad' }"), 4, '"text" returned a text'],
  ['async', starting('[]', 'invariants: { late: async () => false }'), 4, 'must not be async'],
  ['lacks-return', starting('[]', 'invariants: { mute: (ns) => { ns.length > 9 } }'), 4, 'seems to lack a "return"'],
  ['inner-return', starting('[]', 'invariants: { a(ns) { ns.some(() => { return 0 }) } }'), 4, 'lack a "return"'],
  ['misspelt-export', starting('[]', 'invariant: { never: () => false }'), 4, 'did you mean "invariants"?'],
  ['misspelt-field', starting('[{ decide: id, slots: id }]'), 1, '"slots" has no effect in an action with "decide"'],
  ['no-handler', starting("[{ send: 'hi', to: 0 }]"), 4, 'the node has no message() function'],
  ['async-start', starting('Promise.reject(new Error())'), 1, 'start() function returned a promise'],
  ['async-create', '{ nodes: 1, create: async () => ({}) }', 1, 'create() function returned a promise'],
  ['check-throws', starting('[]', 'invariants: { x: (ns) => ns[9].id }'), 4, "'id') (at check-throws.cjs:1)"],
  ['start-throws', starting('null.x'), 1, '(at start-throws.cjs:1, with an empty disk)'],
  ['saves-a-map', starting('[{ save: { votes: new Map() } }]'), 1, '"votes" is a Map'],
  ['saves-a-date', starting('[{ save: { at: new Date(1) } }]'), 1, '"at" is a Date'],
  ['endless-timer', starting("[{ timer: 't', afterMs: Infinity }]"), 1, 'needs a delay ("afterMs") of 0 ms or more'],
  ['sends-a-set', starting('[{ send: new Set(), to: 0 }, { decide: 1 }]'), 0, 'does not arrive as it was sent'],
  ['misses-goal', starting('[{ decide: 1 }]', 'goal: () => false'), 1, 'VIOLATED progress'],
  ['idles', '{ nodes: 1, create: () => ({}), goal: () => false }', 1, '10.000 s: the time for the goal was up'],
])('%s: sim, simulate and check of the recording agree', expectAgreement);

test('sim, simulate and check of the recording agree on a flood', { tags: 'slow' }, () =>
  expectAgreement('floods', flooding, 4, 'limit of 300,000 messages and timers'),
);

test.skipIf(!('Temporal' in globalThis))('a Temporal value cannot be saved', () =>
  expectAgreement(
    'saves-an-instant',
    starting('[{ save: { at: Temporal.Instant.fromEpochMilliseconds(1) } }]'),
    1,
    '"at" is a Temporal.Instant',
  ),
);

async function expectAgreement(name: string, text: string, code: number, words: string): Promise<void> {
  const [file, recording] = [fileOf(name, text), join(folder, `${name}.ndjson`)];
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const { verdict } = simulate({ protocol: file });
  warn.mockRestore();
  const sim = await runHere('sim', file, '--record', recording);
  expect(sim.stdout + sim.stderr).toContain(words);
  expect([sim.code, (await runHere('check', recording)).code]).toEqual([code, code]);
  expect([verdict.holds, verdict.violations.length > 0]).toEqual([code === 0, code === 1]);
}

test('a replay names the fault that kept the nodes from their work, as sim does', async () => {
  const [file, recording] = [fileOf('hindered', starting("[{ timer: 't', afterMs: 9 }]")), join(folder, 'why.ndjson')];
  const sim = await runHere('sim', file, '--set', 'faults=[{at: 1ms, kill: n0}]', '--record', recording);
  const replay = await runHere('replay', recording, '--headless');
  for (const { stdout } of [sim, replay]) expect(stdout).toContain('why: n0 stayed down, and the protocol could not');
});

test('the chart of a run of sim says that it is simulated, and not that its times are stretched', async () => {
  const recording = join(folder, 'chart.ndjson');
  await runHere('sim', fileOf('charted', starting('[]')), '--record', recording);
  expect((await runHere('export', recording, '--as', 'chart')).stdout).toContain('>simulated: ');
});

test('a file that does not parse is refused with the line', async () => {
  const file = join(folder, 'syntax.mjs');
  writeFileSync(file, 'export const nodes = 1;\nexport const create = (() => ({});\n');
  expect(await runHere('sim', file)).toMatchObject({ code: 2, stderr: expect.stringContaining('(at syntax.mjs:2)') });
});

test('a function that never returns is interrupted, and named with its input', () => {
  const message = (): never => {
    for (;;);
  };
  const protocol = { nodes: 1, create: () => ({ start: () => [{ send: 'hi', to: 0 }], message }) };
  const limits: number[] = [];
  const impatient: typeof watchdog = (step, limitMs) => {
    limits.push(limitMs);
    // The first attempt stands for an overloaded machine.
    return limits.length === 1 ? 'starved' : watchdog(step, 1_000);
  };
  const { verdict } = runProtocol({ protocol, name: 'spin', seed: 1, watchdog: impatient }, noFaults);
  expect(limits).toEqual([3_000, 15_000]);
  expect(verdict.unknown).toEqual([expect.stringMatching(/message\(\) function of n0 did not return .*"hi" from n0/)]);
});

test('decisions are compared as values', () => {
  const values = [1, '1', '"1"', 1n, null, 'null', undefined, Number.NaN, '', {}, '{}', [], new Set(), new Map(), [1]];
  expect(new Set(values.map(decisionText)).size).toBe(values.length);
  expect(decisionText({ a: 1, b: new Set([1, 2]) })).toBe(decisionText({ b: new Set([2, 1]), a: 1, c: undefined }));
});

test('a state is bounded, even with a long log and a cycle', () => {
  const node = { log: Array.from({ length: 5_000 }, (_, index) => index), votes: new Set([1]), self: {} };
  node.self = node;
  const { log, votes } = JSON.parse(stateText(node));
  expect([log.length, log[0], log.at(-1), votes]).toEqual([33, '... 4968 more', 4_999, [1]]);
});

test('setting a timer again adds one, and cancelling removes all that were set before', () => {
  const firedAfter = (effects: readonly ProtocolEffect[]) =>
    simulate({
      protocol: {
        nodes: 1,
        create: (_id, _nodes, _disk, host) => {
          const fired: number[] = [];
          return { fired, start: () => effects, timer: () => void fired.push(host.now()) };
        },
        invariants: { 'the type of the node is inferred': (nodes) => nodes.every(({ fired }) => fired.length < 3) },
      },
    }).states[0]?.fired;
  const [early, late] = [10, 19.5].map((afterMs) => ({ timer: 't', afterMs })) as [ProtocolEffect, ProtocolEffect];
  expectTypeOf(firedAfter).returns.toEqualTypeOf<number[] | undefined>();
  expect(firedAfter([early, late])).toEqual([10, 20]);
  expect(firedAfter([early, early, { cancel: 't' }, late, { cancel: 'other' }])).toEqual([20]);
});

/** Node 0 orders the requests, and repeats its log to the others at random times. */
const sequencer = {
  nodes: 3,
  requests: ['a', 'b', 'c'],
  create(id, nodes, disk, host) {
    let log = (disk ?? []) as readonly unknown[];
    const tick = (): ProtocolEffect => ({ timer: 'tick', afterMs: 100 + 100 * host.random() + (host.now() % 2) });
    const decide = (): ProtocolEffect[] => [{ save: log }, ...log.map((value, slot) => ({ decide: value, slot }))];
    return {
      describe: () => ({ length: log.length }),
      start: () => (id === 0 ? [tick()] : []),
      timer: () => [{ send: log, to: nodes }, tick()],
      request(number, request) {
        if (id !== 0) return [];
        if (number === log.length) log = [...log, request];
        return [...decide(), { answer: { slot: number }, to: number }];
      },
      message(_from, message) {
        if ((message as unknown[]).length <= log.length) return [];
        log = message as unknown[];
        return decide();
      },
    };
  },
  goal: (nodes) => nodes.every((node) => node.describe().length === 3),
} satisfies Protocol<Omit<ProtocolNode, 'describe'> & { describe(): { length: number } }>;

test('requests are answered in order and the goal is reached, under any faults that end', () => {
  for (const seed of testSeeds(20)) {
    const { verdict, expectation, answers, states } = simulate({ protocol: sequencer, seed, faults: 'random' });
    expect([seed, verdict.holds, expectation.holds]).toEqual([seed, true, true]);
    expect(answers).toEqual(
      ['a', 'b', 'c'].map((request, slot) => ({ client: 'c3', request, result: `{"slot":${slot}}` })),
    );
    expect(states).toEqual([{ length: 3 }, { length: 3 }, { length: 3 }]);
  }
});

test('a goal that is missed while a fault lasts is no violation', () => {
  const { verdict, expectation, states } = simulate({ protocol: sequencer, faults: [{ at: '1ms', kill: 0 }] });
  expect([verdict.violations, expectation.holds, states[0]]).toEqual([[], false, null]);
});

test('the inputs and readings in a trace suffice to take every step again', () => {
  const protocol = sequencer as UserProtocol;
  const run = (seed: number, faults = drawProtocolFaults(protocol, seed)) =>
    runProtocol({ protocol, name: 'sequencer', seed, watchdog }, faults).records;
  const readings = { clockMs: 0, randoms: [] as number[] };
  const host = { now: () => readings.clockMs, random: () => readings.randoms.shift() ?? Number.NaN };
  const copies = new Map<number, ProtocolMachine>();
  for (const record of run(3)) {
    if (record.kind !== 'step' || record.node === protocol.nodes) continue;
    if (record.input.type === 'boot') copies.set(record.node, new ProtocolMachine(protocol, record.node, host));
    const read = record.effects.find((effect) => effect.type === 'read');
    Object.assign(readings, { clockMs: read?.clockMs, randoms: [...(read?.randoms ?? [])] });
    expect(copies.get(record.node)?.step(record.input)).toEqual(record.effects);
  }
  const firstRandom = (seed: number) =>
    run(seed, noFaults)
      .flatMap((record) => (record.kind === 'step' ? record.effects : []))
      .find((effect) => effect.type === 'read')?.randoms;
  expect(firstRandom(1)).toEqual(firstRandom(1));
  expect(firstRandom(1)).not.toEqual(firstRandom(2));
});

test('the library warns of fields that have no effect', () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  // The sequencer would add a warning that it has no model, unless an earlier test has used that up.
  const protocol = { nodes: 1, create: () => ({ start: () => [{ decide: 'a' }] }) };
  simulate({ protocol, preset: 'run2', ...({ fault: [] } as object) });
  const warnings = warn.mock.calls.map(([text]) => String(text));
  warn.mockRestore();
  expect(warnings).toEqual([
    expect.stringMatching(/^"preset" has no/),
    expect.stringMatching(/^"fault" .* mean .*faults/),
  ]);
});

test('an exception in a state machine is reported with its function, place, input and seed', async () => {
  const app = (name: string, commands: string) =>
    fileOf(name, `{ create: () => ({}), apply: (state, command) => command === 'boom' ? null.x : 1, ${commands} }`);
  const refused = await runHere('sim', 'replicas', '--app', app('sample', "commands: ['boom']"));
  expect(refused.stderr).toContain('(at sample.cjs:1, given the command "boom")');
  const later = app('later', "commands: ['a']");
  const { stdout, stderr } = await runHere('sim', 'replicas', '--app', later, '--set', 'clients=[{lanes: [[boom]]}]');
  registerCustomApp(null);
  expect(stderr).toMatch(/with seed 1, your apply\(\) function threw .* \(at later.cjs:1, given the command "boom"\)/);
  expect(stdout).toContain(`--app ${later}`);
});
