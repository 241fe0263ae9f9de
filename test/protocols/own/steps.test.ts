/** The steps of a recording are taken again, on a protocol that may have changed. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import raft from '../../../examples/raft.mjs';
import { simulate } from '../../../src/library.js';
import type { NodeHost, Protocol, ProtocolEffect, Run, SimulateOptions } from '../../../src/library/paxos-tui.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import type { UserProtocol } from '../../../src/protocols/own/core/user-protocol.js';
import { noFaults } from '../../../src/protocols/own/lab/protocol-faults.js';
import { type ProtocolRun, runProtocol } from '../../../src/protocols/own/lab/run-protocol.js';
import { readSchedule, stepNumbersOf } from '../../../src/protocols/own/lab/schedule.js';
import { isFailure, runInMode, searchModes, shrinkFailure } from '../../../src/protocols/own/lab/search.js';
import { finishShrinking } from '../../../src/protocols/own/lab/shrink.js';
import { differenceWords, placeOf } from '../../../src/protocols/own/commands/difference-words.js';
import { differencesOf } from '../../../src/protocols/own/lab/step-difference.js';
import { typeOf } from '../../../src/protocols/own/lab/steps.js';
import { takeSteps } from '../../../src/protocols/own/lab/take-steps.js';
import { watchdog } from '../../../src/system/watchdog.js';
import { catchWarnings } from '../../caught-warnings.js';
import { isFuzzing, isLong, testSeed, testSeeds } from '../../seeds.js';
import { type RaftBug, writeBrokenRaft } from './broken-raft.js';
import { synodBugs, writeSynod } from './broken-synod.js';
import { lateSave, lock, mute, reusedBallot } from './mendable.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

let savedCount = 0;
function saved(run: Run): string {
  const file = join(folder, `${savedCount++}.ndjson`);
  run.save(file);
  return file;
}

const setupOf = (protocol: Protocol, seed = 1) => ({ protocol: protocol as UserProtocol, name: 't', seed, watchdog });

function takenAgain(protocol: Protocol, { records }: ProtocolRun) {
  const schedule = readSchedule(records, protocol as UserProtocol);
  if (typeof schedule === 'string') throw new Error(schedule);
  const taken = takeSteps(setupOf(protocol), schedule);
  const changes = differencesOf(protocol as UserProtocol, schedule, taken).map(
    (each) => `${placeOf(each)}: ${differenceWords(each, schedule.configuration)}`,
  );
  return { ...taken, changes };
}

describe('from a search to its fix', () => {
  const ofRaft = (bug: RaftBug) => ({ name: bug, wrong: writeBrokenRaft(folder, bug), right: raft as Protocol });
  test.each([
    { ...ofRaft('unsaved-vote'), seed: 237, mended: /no longer sends vote to n\d in step \d/ },
    { ...ofRaft('vote-for-any-log'), seed: 4, mended: /no longer sends vote to n\d in step \d/ },
    { ...ofRaft('vote-of-old-term'), seed: 268, mended: /the violation is gone/ },
    { ...ofRaft('figure-8'), seed: 86, mended: /the violation is gone/ },
    { name: 'lock', wrong: lock(false), right: lock(true), seed: 4, mended: /no longer sends ok/ },
    { name: 'late save', wrong: lateSave(false), right: lateSave(true), seed: 1735, mended: /the violation is gone/ },
    {
      name: 'reused ballot',
      wrong: reusedBallot(false),
      right: reusedBallot(true),
      seed: 138,
      mended: /no longer|is gone/,
    },
    { name: 'mute', wrong: mute(false), right: mute(true), seed: 2, mended: /the stall is gone/ },
  ])('$name', { tags: 'slow' }, ({ wrong, right, seed, mended }) => {
    const steps = saved(simulate({ protocol: wrong, seeds: `${seed}..${seed}` }));
    const [before, after] = [simulate({ protocol: wrong, steps }), simulate({ protocol: right, steps })];
    expect(before.steps?.ending).toBe('still there');
    expect(before.verdict.holds).toBe(false);
    expect(after.steps?.text).toMatch(mended);
    expect(after.verdict.violations).toEqual([]);
    expect(after.verdict.holds).toBe(after.steps?.ending === 'gone');
    expect(simulate({ protocol: wrong, steps, seeds: 1 }).verdict.holds).toBe(false);
    expect(simulate({ protocol: right, steps, seeds: 1 }).verdict.holds).toBe(true);
  });

  test.each(synodBugs)('$name becomes a regression test that only a whole fix passes', { tags: 'slow' }, (bug) => {
    const [seeds = 1, seedsOfHalf] = bug.seeds.map((seed) => `${isLong ? 1 : seed}..${seed}` as const);
    const [buggy, correct] = [writeSynod(folder, bug, 'buggy'), writeSynod(folder, bug, 'correct')];
    const steps = saved(simulate({ protocol: buggy, seeds }));
    const agreement = [{ property: 'agreement' }];
    expect(simulate({ protocol: buggy, steps, seeds: '3..3' }).verdict.violations).toMatchObject(agreement);
    expect(simulate({ protocol: correct, steps, seeds: `${testSeed()}..${testSeed(2)}` }).verdict.holds).toBe(true);
    if (seedsOfHalf === undefined) return;
    const protocol = writeSynod(folder, bug, 'halfFixed');
    expect(simulate({ protocol, steps }).verdict.violations).toEqual([]);
    expect(simulate({ protocol, steps, seeds: seedsOfHalf }).verdict.violations).toMatchObject(agreement);
  });
});

test.each([
  ['lock', lock(false), 6],
  ['mute', mute(false), 6],
])(
  'each failure of %s comes again with the same numbers, shrunk or not',
  { tags: 'slow' },
  (_name, protocol, seeds) => {
    let failures = 0;
    for (const seed of testSeeds(seeds))
      for (const mode of searchModes) {
        const setup = setupOf(protocol, seed);
        const run = runInMode(setup, mode, noFaults);
        if (!isFailure(setup, mode, run)) continue;
        failures++;
        const shrunk = finishShrinking(shrinkFailure(setup, mode, run))?.run;
        expect(shrunk, `${mode} ${seed}`).toBeDefined();
        for (const recorded of [run, shrunk ?? run]) {
          const { ending, numbers, changes } = takenAgain(protocol, recorded);
          expect(changes, `${mode} ${seed}`).toEqual([]);
          expect(ending, `${mode} ${seed}`).toBe('still there');
          expect([...numbers.values()], `${mode} ${seed}`).toEqual([...stepNumbersOf(recorded.records).values()]);
        }
      }
    if (!isFuzzing) expect(failures).toBeGreaterThan(0);
  },
);

test('a node that is killed again while it starts has crashed once', () => {
  const protocol = mute(false);
  const run = runInMode(setupOf(protocol, 348), 'swarm', noFaults);
  const ofNode = run.records.flatMap((record) => {
    if (record.kind === 'step' && record.node === 0) return 'step';
    return record.kind === 'process' && record.subject === 0 && record.event.type === 'exited' ? 'exit' : [];
  });
  expect(ofNode.join(' ')).toContain('exit exit');
  expect(takenAgain(protocol, run).ending).toBe('still there');
});

test.each([
  { seed: 3, found: 0, text: /^all \d+ steps were replayed/ },
  {
    seed: 1,
    found: 1,
    text: /^step 1 of \d+ cannot be replayed \(n0 restarts\): the recording lacks the step that wrote this disk/,
  },
])('a node that is killed during its first start, and then finds $found records', ({ seed, found, text }) => {
  const protocol = mute(true);
  const events = [
    { atMs: 0, action: { type: 'kill', node: nodeId(0) } },
    { atMs: 50, action: { type: 'restart', node: nodeId(0), wipe: false } },
  ] as const;
  const run = runProtocol(setupOf(protocol, seed), { rules: [], events });
  const first = run.records.find((record) => record.kind === 'step' && record.node === 0);
  expect(first).toMatchObject({ incarnation: 2, input: { recovered: { length: found } } });
  expect(takenAgain(protocol, run).text).toMatch(text);
});

type Edit = {
  readonly atStart?: (host: NodeHost) => readonly ProtocolEffect[];
  readonly offer?: (value: number) => readonly unknown[];
  readonly decides?: (offered: number) => unknown;
  readonly exports?: Partial<Protocol>;
};

/** n0 decides a random number at its timer, and offers it to n1. Wrong: n1 decides its negative. */
const offering = ({
  atStart,
  offer = (value) => [{ type: 'offer', value }],
  decides = (value) => -value,
  exports,
}: Edit = {}): Protocol => ({
  paxosTuiFormat: 2,
  nodes: 2,
  create: (id, _nodes, _disk, ...[host]) => ({
    start: () => (id === 0 && host !== undefined ? (atStart?.(host) ?? [{ timer: 'offer', afterMs: 50 }]) : []),
    timer(name) {
      if (name !== 'offer') return [{ log: name }];
      const value = 1 + (host?.random() ?? 0);
      return [
        { decide: value },
        { log: `${value} at ${host?.now()}` },
        ...offer(value).map((send) => ({ send, to: 1 })),
      ];
    },
    message(_from, message) {
      const { type, value } = message as { type: string; value: number };
      return type === 'offer' ? [{ decide: decides(value) }] : [{ log: type }];
    },
  }),
  ...exports,
});

describe('the rule', () => {
  const recorded = simulate({ protocol: offering() });
  const steps = saved(recorded);
  const again = (edit: Edit) => simulate({ protocol: offering(edit), steps });
  const timer = { timer: 'offer', afterMs: 50 };
  const withHello = (value: number) => [{ type: 'hello' }, { type: 'offer', value }];

  test.each<[string, Edit, string]>([
    ['a fix', { decides: (value) => value }, 'all 2 steps were replayed, and the violation is gone'],
    ['a further field', { offer: (value) => [{ by: 'me', type: 'offer', value }] }, 'is still there'],
    ['a further message before it', { offer: withHello }, 'is still there'],
    ['a longer timer', { atStart: () => [{ ...timer, afterMs: 90_000 }] }, 'is still there'],
    [
      'another type',
      { offer: (value) => [{ type: 'bid', value }] },
      'step 2 of 2 cannot be replayed (n1 gets offer from n0): n0 no longer sends offer to n1 in step 1',
    ],
    [
      'the same message from another step',
      { atStart: () => [timer, { send: { type: 'offer', value: 1 }, to: 1 }], offer: () => [] },
      'n0 no longer sends offer to n1 in step 1',
    ],
    [
      'another timer',
      { atStart: () => [{ ...timer, timer: 'bid' }] },
      'step 1 of 2 cannot be replayed (the timer "offer" of n0 fires): n0 no longer has that timer',
    ],
    [
      'another violation',
      { exports: { invariants: { never: () => false } } },
      '0 of 2 steps were replayed, and another violation came; the recording has agreement: n1 decided',
    ],
  ])('%s', (_name, edit, text) => expect(again(edit).steps?.text).toContain(text));

  test('a run that could not take its steps does not hold, nor does its recording prove anything', () => {
    const run = again({ offer: () => [] });
    expect(run.steps).toMatchObject({ ending: 'not taken', asked: 2, taken: 1 });
    expect(run.verdict.holds).toBe(false);
    expect(simulate({ protocol: offering({ decides: (value) => value }), steps: saved(run) }).steps?.ending).toBe(
      'unknown',
    );
  });

  test('a step reads the time and the numbers that it read, whatever earlier steps draw', () => {
    catchWarnings();
    const drawing: Edit = { atStart: (host) => [{ ...timer, afterMs: 10 * host.random() }] };
    expect(again(drawing).log).toEqual(recorded.log);
    expect(takenAgain(offering(drawing), runProtocol(setupOf(offering()), noFaults)).notes).toEqual([
      expect.stringContaining('at its start, n0 draws more random numbers'),
    ]);
  });

  test('a timer never fires early, nor before an earlier one', () => {
    catchWarnings();
    const { log } = again({
      atStart: () => [
        { ...timer, afterMs: 70 },
        { timer: 'new', afterMs: 60 },
      ],
    });
    expect(log).toEqual(['n0: new', expect.stringMatching(/ at 70$/)]);
  });

  test('a new message comes first on an ordered link that loses nothing, and otherwise after the steps', () => {
    catchWarnings();
    const assumptions = { orderedLinks: true, noLoss: true };
    expect(again({ offer: withHello, exports: { assumptions } }).log).toContain('n1: hello');
    expect(again({ offer: withHello }).log).not.toContain('n1: hello');
    expect(again({ offer: withHello, decides: (value) => value }).log).toContain('n1: hello');
  });

  test.each<[string, SimulateOptions['faults'], Protocol['assumptions']]>([
    ['no crashes', [{ at: '1ms', restart: 'n1' }], { nodesDownMax: 0 }],
    ['no restarts', [{ at: '1ms', restart: 'n1' }], { noRestarts: true }],
    ['no duplicates', [{ at: '1ms', do: 'duplicate 100%' }], { noDuplicates: true }],
  ])('a step is not taken against the assumption of %s', (words, faults = [], assumptions = {}) => {
    const decides = (value: number) => value;
    const faulty = saved(simulate({ protocol: offering({ decides }), faults }));
    const textOf = (exports = {}) => simulate({ protocol: offering({ decides, exports }), steps: faulty }).steps?.text;
    expect(textOf()).toContain('neither the recording nor this run has a failure');
    expect(textOf({ assumptions })).toContain(`the protocol assumes ${words}`);
  });

  test('a violation is not gone if the protocol has only lost its invariant', () => {
    const decides = (value: number) => value;
    const broken = saved(
      simulate({ protocol: offering({ decides, exports: { invariants: { never: () => false } } }) }),
    );
    const run = simulate({ protocol: offering({ decides }), steps: broken });
    expect(run.verdict.holds).toBe(false);
    expect(run.verdict.text).toContain('no longer has the invariant "never"');
    expect(() => simulate({ protocol: offering({ decides }), steps: broken, seeds: 1 })).toThrow('"never"');
  });

  test('a recording that is cut short before its violation proves nothing', () => {
    const cut = join(folder, 'cut.ndjson');
    const text = readFileSync(steps, 'utf8');
    writeFileSync(cut, text.slice(0, text.lastIndexOf('"kind":"step"')));
    const run = simulate({ protocol: offering({ decides: (value) => value }), steps: cut });
    expect(run.steps?.ending).toBe('unknown');
    expect(run.verdict.holds).toBe(false);
  });

  const withoutNames = join(folder, 'old.ndjson');
  writeFileSync(withoutNames, readFileSync(steps, 'utf8').replace(/,\{"type":"timer-named"[^}]*\}/, ''));

  test.each<[string, SimulateOptions, string]>([
    ['timers without names', { protocol: offering(), steps: withoutNames }, 'did not record the names of timers'],
    ['no protocol', { steps }, '"steps" needs "protocol"'],
    ['a seed', { protocol: offering(), steps, seed: 3 }, 'give "steps" or "seed", not both'],
    ['no file', { protocol: offering(), steps: 'none.ndjson' }, 'none.ndjson: there is no such file'],
    ['more nodes', { protocol: { ...offering(), nodes: 3 }, steps }, 'but the protocol has 3 nodes and 0 clients'],
    ['a preset', { protocol: offering(), steps: saved(simulate({ preset: 'run' })) }, 'which is no protocol file'],
  ])('simulate refuses steps with %s', (_name, options, text) => expect(() => simulate(options)).toThrow(text));
});

test('an unanswered request fails a regression test, though it violates no property', () => {
  const protocol: Protocol = {
    paxosTuiFormat: 2,
    nodes: 1,
    requests: ['a'],
    create: () => ({ start: () => [{ decide: 1 }], request: () => [] }),
  };
  const { verdict } = simulate({ protocol, steps: saved(simulate({ protocol })), seeds: 1 });
  expect(verdict).toMatchObject({ holds: false, violations: [] });
});

describe('the first difference', () => {
  const long = 'ä'.repeat(400);
  const acting = (effects: readonly unknown[], fields = {}): Protocol => ({
    paxosTuiFormat: 2,
    nodes: 2,
    create(id) {
      const node = {
        start: () => (id === 0 ? [{ save: { long, n: 0 } }, { timer: 'go', afterMs: 50 }] : []),
        timer(name: string) {
          Object.assign(node, fields);
          return name === 'go' ? (effects as ProtocolEffect[]) : [];
        },
        message: () => [],
      };
      return node;
    },
  });
  const changesOf = (before: Protocol, now: Protocol) =>
    takenAgain(now, runProtocol(setupOf(before), noFaults)).changes;
  const ask = (fields = {}, to = [0, 1]) => ({ send: { type: 'ask', ...fields }, to });

  test.each<[string, unknown[], unknown[]]>([
    ['sent ask to n0 and n1; now it does nothing', [ask()], []],
    ['sent ask to n1; now it does not', [ask()], [ask({}, [0])]],
    [
      'sent ask with b=1 to n1; now it sends ask with b=2 to n1',
      [ask({ a: 0, b: 1 }, [1])],
      [ask({ a: 0, b: 2 }, [1])],
    ],
    ['sent 1 to n1; now it sends 2 to n1', [{ send: 1, to: 1 }], [{ send: 2, to: 1 }]],
    ['sent ask to n0 and n1; now it also saves n=1', [ask()], [ask(), { save: { n: 1 } }]],
    ['saved n=1; now it saves n=2', [{ save: { long, n: 1 } }], [{ save: { long, n: 2 } }]],
    ['returned no effects; now it sets the timer "t" to 5 ms', [], [{ timer: 't', afterMs: 5 }]],
    ['failed with an error; now it decides 1 in slot 2', ['invalid'], [{ decide: 1, slot: 2 }]],
  ])('n0 %s', (text, before, now) => {
    expect(changesOf(acting(before), acting(now))).toEqual([`step 1: n0 ${text}`]);
  });

  test('long values are cut to the place where they differ', () => {
    const [text] = changesOf(acting([ask({ v: `${long}A${long}` })]), acting([ask({ v: `${long}B${long}` })]));
    expect(text).toMatch(/\.ä{30}Aä+\..*now.*\.ä{30}Bä+\./);
  });

  test('a state differs, though the effects do not', () => {
    expect(changesOf(acting([], { a: 1, b: 1 }), acting([], { a: 1, b: 2 }))).toEqual([
      'step 1: n0 had b=1; now it has b=2',
    ]);
  });

  test('a log line, a new field of the state and the order of fields do not count', () => {
    const edited = acting([{ log: 'here' }, ask({ b: 2, a: 1 })], { debug: 1 });
    expect(changesOf(acting([ask({ a: 1, b: 2 })]), edited)).toEqual([]);
  });

  test('unchanged code has none under random faults', { tags: 'slow' }, () => {
    for (const seed of testSeeds(4)) {
      const run = runInMode(setupOf(raft as Protocol, seed), 'swarm', noFaults);
      expect(takenAgain(raft as Protocol, run).changes, `seed ${seed}`).toEqual([]);
    }
  });
});

test('a stall that needs one message to overtake another is shrunk to that step', () => {
  const protocol: Protocol = {
    nodes: 2,
    assumptions: { noLoss: true, noDuplicates: true, nodesDownMax: 0 },
    paxosTuiFormat: 2,
    goal: (nodes) => nodes.some((node) => 'heard' in node && node.heard === 'ab'),
    create(id) {
      const node = {
        heard: '',
        start: () => [{ decide: 1 }, ...(id === 0 ? ['a', 'b'].map((send) => ({ send, to: 1 })) : [])],
        message(_from: number, letter: unknown) {
          node.heard += letter;
          return [];
        },
      };
      return node;
    },
  };
  for (const first of [1, 11, 21]) {
    const steps = saved(simulate({ protocol, seeds: `${first}..${first + 9}` }));
    expect(simulate({ protocol, steps }).steps).toMatchObject({ ending: 'still there', asked: 1 });
  }
});

test('a stall that needs a lost message comes again, and a retry mends it', () => {
  const goal = (nodes: readonly object[]) => nodes.some((node) => 'isGreeted' in node);
  const greeting = (retries: boolean): Protocol => ({
    nodes: 2,
    goal,
    create(id) {
      const greet = () => [
        { decide: 1 },
        { send: 'hello', to: 1 },
        ...(retries ? [{ timer: 'greet', afterMs: 50 }] : []),
      ];
      const node = {
        start: () => (id === 0 ? greet() : []),
        timer: greet,
        message: () => void Object.assign(node, { isGreeted: true }),
      };
      return node;
    },
  });
  const steps = saved(simulate({ protocol: greeting(false), seeds: 20 }));
  expect(simulate({ protocol: greeting(false), steps }).verdict.violations).toMatchObject([{ property: 'progress' }]);
  expect(simulate({ protocol: greeting(true), steps }).steps?.ending).toBe('gone');
});

test('a stall that needs a step which a kill kept from the trace is saved with that step', () => {
  const protocol: Protocol = {
    nodes: 1,
    goal: ([node]) => node !== undefined && 'isDone' in node && node.isDone === true,
    create(_id, _nodes, disk) {
      const node = {
        isDone: false,
        // The long timer keeps the shrinker from playing the steps by hand.
        start: () => [disk === undefined ? { timer: 'save', afterMs: 10 } : { timer: 'idle', afterMs: 2_000 }],
        timer(name: string) {
          if (name === 'idle') return [{ timer: 'idle', afterMs: 2_000 }];
          node.isDone = true;
          return [{ save: 1 }, { decide: 1 }];
        },
      };
      return node;
    },
  };
  const events = [{ atMs: 11, action: { type: 'restart', node: nodeId(0), wipe: false } }] as const;
  const endings = Array.from({ length: 12 }, (_, seed) => {
    const setup = setupOf(protocol, seed);
    const run = runProtocol(setup, { rules: [], events });
    const shrunk = finishShrinking(shrinkFailure(setup, 'swarm', run))?.run;
    return shrunk === undefined ? [] : [run, shrunk].map((each) => takenAgain(protocol, each).ending).join(', then ');
  });
  expect(new Set(endings.flat())).toEqual(new Set(['not taken, then still there', 'still there, then still there']));
});

test.each(['ask', 'bestätigt', 'да'])('a replay names a text message by its whole first word: %s', (word) =>
  expect(typeOf(JSON.stringify(`${word} 7`))).toBe(word),
);
