/**
 * A fault means what docs/faults.md says, in the simulator and on real processes, whatever state its node is in.
 * script.ts explains the scripts, and fixtures/probe.mjs the messages that make a node save or work.
 */
import { describe, expect, test } from 'vitest';
import { createJudge } from '../../../src/checker/judge.js';
import { brokenLaws } from '../laws.js';
import type { Experience } from './experience.js';
import { playReal, playSimulated, type Script, type Stage } from './script.js';

type Expected = { readonly [Fact in keyof Experience]?: unknown };
/** `real` overrides `expected` on real processes. The manual's table of differences must say why. */
type Row = readonly [name: string, script: string, expected: Expected, real?: Expected];

const probe: Stage = { run: 'test/cluster/fixtures/probe.mjs', overrides: [], subject: 'n1', request: (name) => name };

function compare(rows: readonly Row[], { stage = probe, by = 'plan' }: Partial<Script> = {}): void {
  test.for(rows)('%s', async ([, text, expected, real]) => {
    for (const [play, differences] of [[playSimulated], [playReal, real]] as const) {
      const { records, experience } = await play({ stage, text, by });
      expect(experience, play.name).toMatchObject({
        skipped: [],
        garbage: 0,
        notResponding: [],
        ...expected,
        ...differences,
      });
      // The trace goes on without a worker whose step takes a second, as a flood can. Its records then come late.
      const byTime = records.toSorted((one, other) => one.atMs - other.atMs);
      expect(brokenLaws(byTime).slice(0, 1), play.name).toEqual([]);
      const judge = createJudge();
      for (const record of records) judge.fold(record);
      expect(judge.finish().verdict.violations, play.name).toEqual([]);
    }
  });
}

/** The last message. What has not come before it will not come. */
const last = 'send z; await z';

const losses = [
  { name: 'loss', begin: 'loss 100% n0 -> $', end: 'loss 0 n0 -> $' },
  { name: 'a cut', begin: 'cut $', end: 'mend $' },
  { name: 'a partition', begin: 'partition $ | others', end: 'heal' },
];

/** `first` is the message that brings the state about. */
const paused = { name: 'paused', enter: 'pause $', leave: 'resume $', first: '' };
const states = [
  paused,
  { name: 'waiting for a slow disk', enter: 'slow-disk $ 60s; send save', leave: 'slow-disk $ 0', first: 'save ' },
  { name: 'with work queued', enter: 'send work', leave: '', first: 'work ' },
];

const lossRows = ({ enter, leave, first }: typeof paused) =>
  losses.map(
    ({ name, begin, end }): Row => [
      `${name} loses what is sent while it lasts`,
      `${enter}; send a; ${begin}; send b; ${end}; send c; ${begin}; send d; ${leave}, ${end}; ${last}`,
      { got: `${first}a c z`, lost: 'b d' },
    ],
  );

describe.each(states)('a node $name', (state) => {
  const { enter, leave, first } = state;
  compare([
    ...lossRows(state),
    [
      'a delay holds up what is sent after it begins',
      `${enter}; send a; delay 60s of a; delay 60s of b; send b; ${leave}; ${last}`,
      { got: `${first}a z` },
    ],
    [
      'a held message outlasts its hold',
      `${enter}; send a; hold n0 -> $; send b; hold nothing; send c; ${leave}; await c; release all; ${last}`,
      { got: `${first}a c b z`, held: 'b' },
    ],
    [
      'a kill loses what is not saved',
      `${enter}; kill $; send b; heal all; ${last}`,
      { got: expect.stringMatching(/^(work )?z$/), recovers: false, disks: 1 },
    ],
    [
      'a wipe empties the disk',
      `send save; await save; ${enter}; wipe $; ${last}`,
      { got: expect.stringMatching(/^save (work )?z$/), recovers: false, disks: 2 },
    ],
    [
      '"heal all" brings what is held, and not what is lost',
      `${enter}; hold a; send a; partition $ | others; send b; heal all; ${last}`,
      { got: `${first}a z`, held: 'a', lost: 'b' },
    ],
  ]);
});

// How the later writes share their syncs depends on this computer's disk.
describe('a busy node without any fault', () => {
  const queuedWrites = `send stall; send saving-work; go on; ${last}`;
  compare([
    ['handles its queue in order', `send work; send a; send saving-work; ${last}`, { got: 'work a saving-work z' }],
    [
      'syncs its first write before it takes the next',
      queuedWrites,
      { gotCount: 12, writesPerSync: expect.stringMatching(/^1 /) },
    ],
    [
      'does so behind steps that write nothing',
      `send work; ${queuedWrites}`,
      { gotCount: 42, writesPerSync: expect.stringMatching(/^1 /) },
    ],
    [
      'does so after a slow disk has recovered',
      `slow-disk $ 60s; send save; slow-disk $ 0; await save; ${queuedWrites}`,
      { gotCount: 13, writesPerSync: expect.stringMatching(/^1 1 /) },
    ],
  ]);
});

const restartRows: readonly Row[] = [
  [
    'a pause, a kill and a wipe each wait for the start',
    '; restart $, pause $; restart $, kill $; restart $, wipe $',
    { life: 'ready exited ready paused exited ready exited ready exited ready', disks: 2 },
  ],
];

describe('a node that is restarting', () => {
  compare([
    ...losses.map(
      ({ name, begin, end }): Row => [
        `${name} begins and ends`,
        `restart $, ${begin}, send a; await a; restart $, ${end}, ${last}`,
        { got: 'z', lost: 'a' },
      ],
    ),
    ['a delay and a hold begin', `restart $, delay 60s of a, hold b, send a; send b; ${last}`, { got: 'z', held: 'b' }],
    ...restartRows,
    [
      'a restart and a kill each wait for the pause before them',
      '; pause $, restart $, pause $, kill $, restart $',
      { life: 'ready paused exited ready paused exited ready' },
    ],
    [
      'its disk stays',
      `send save; await save; stop $, restart $, restart $; ${last}`,
      { life: 'ready exited ready exited ready', recovers: true },
    ],
    [
      '"heal all" keeps its place',
      `cut $, restart $, kill $, heal all, pause $; send a; heal all; ${last}`,
      { got: 'a z', life: 'ready exited ready exited ready paused resumed' },
    ],
  ]);
});

describe('at the edges of a state', () => {
  compare([
    ['a cut begins before the pause', `cut $; pause $; send a; mend $; resume $; ${last}`, { got: 'z', lost: 'a' }],
    [
      'a second pause follows at once',
      `cut $; pause $; send a; mend $; resume $, pause $; send b; cut $; resume $; mend $; ${last}`,
      { got: 'b z', lost: 'a' },
    ],
    [
      'loss names a type',
      `loss 100% of a; pause $; send a; send b; heal; resume $; ${last}`,
      { got: 'b z', lost: 'a' },
    ],
    ['duplication ends in the pause', `pause $; duplicate 100% of a; send a; heal; resume $; ${last}`, { gotCount: 3 }],
    [
      'a release follows the resumption at once',
      `hold a; pause $; send a; resume $, release all; await a; ${last}`,
      { got: 'a z', held: 'a' },
    ],
    [
      'a release during a long step frees only what came before it',
      `hold a, hold b; send stall; send a; release all; send b; go on; ${last}`,
      { got: 'stall a z', held: 'a b' },
    ],
    ['a delayed message outlasts its delay', `delay 60s of a; send a; await a; heal; ${last}`, { got: 'z' }],
    [
      'a cut ends while the socket is full',
      `cut $; pause $; send flood; send many; mend $, resume $; await flood; ${last}`,
      { got: 'z' },
    ],
    [
      'a cut ends during a long step',
      `send stall; cut $; send a; mend $; go on; ${last}`,
      { got: 'stall z', lost: 'a' },
    ],
    [
      'queued writes share one sync',
      `slow-disk $ 60s; send save; send saving-work; send a; slow-disk $ 0; ${last}`,
      { gotCount: 13, syncs: 2 },
    ],
    [
      'they share it across a pause',
      `slow-disk $ 60s; send save; send saving-work; send a; slow-disk $ 0; await save; pause $; resume $; ${last}`,
      { gotCount: 13, syncs: 2 },
    ],
  ]);
});

describe('the differences that the manual names', () => {
  compare([
    [
      'a delayed message and a restart',
      `delay 50s of a; send a; restart $; ${';'.repeat(25)} ${last}`,
      { got: 'a z' },
      { got: 'z' },
    ],
    [
      'the messages that a paused node keeps',
      `pause $; send many; send many; resume $; await many; ${last}`,
      { gotCount: expect.toSatisfy((count) => count <= 257) },
      { gotCount: expect.toSatisfy((count) => count > 150) },
    ],
    [
      'a slow write in a pause',
      `slow-disk $ 50s; send save; pause $; ${';'.repeat(25)} restart $; ${last}`,
      { recovers: true },
      { recovers: false },
    ],
    [
      'a disk that stops lying in a pause',
      `lie $; send save; await save; pause $; honest $; restart $; ${last}`,
      { recovers: true },
      { recovers: false },
    ],
    [
      'a delay that passes in a pause',
      `delay 50s of a; pause $; send a; ${';'.repeat(25)} resume $; ${last}`,
      { got: 'a z', delayed: 'a' },
      { got: 'z' },
    ],
    [
      'a delay that is ended in a pause',
      `delay 60s of a; pause $; send a; heal; resume $; ${last}`,
      { got: 'z' },
      { got: 'a z' },
    ],
    [
      'a fault at 0s, and the messages of start()',
      `cut $; mend $; ${last}`,
      { gotFromStart: true },
      { gotFromStart: expect.any(Boolean) },
    ],
    [
      'a stop of a paused node',
      `pause $; stop $, restart $; ${last}`,
      { life: 'ready paused exited ready' },
      { life: 'ready paused resumed exited ready' },
    ],
    [
      'a request, and a later entry of the same time',
      `; cut $, send a, heal all; await a; ${last}`,
      { got: 'a z' },
      { got: expect.stringMatching(/^(a )?z$/) },
    ],
    [
      '"release all" and a paused node',
      `hold a; send a; await a; pause $; release all; resume $; ${last}`,
      { got: 'z', held: 'a' },
      { skipped: ['release all'] },
    ],
  ]);
});

describe('the requests of keys and the library', () => {
  compare(
    [
      ...lossRows(paused).slice(1),
      [
        'a wipe of a paused node',
        `send save; await save; pause $; send a; wipe $; ${last}`,
        { got: 'save z', disks: 2 },
      ],
      [
        'a cut in a pause of the cluster, and a message on its way to a paused node',
        `delay 50s of a; pause $; send a; cut $, heal, in a pause; resume $; ${';'.repeat(25)} ${last}`,
        { got: 'z', lost: 'a' },
        { got: 'a z', lost: '' },
      ],
      [
        'a cut in a pause of the cluster strikes what a paused node has delayed',
        `delay 50s of a; send a; await a; pause $; cut $, mend $, in a pause; resume $; ${';'.repeat(25)} ${last}`,
        { got: 'z', lost: 'a' },
      ],
      [
        'an earlier cut takes nothing from a node that resumes in a pause of the cluster',
        `delay 50s of a; send a; await a; pause $; cut $; mend $; resume $, in a pause; ${';'.repeat(25)} ${last}`,
        { delayed: 'a', lost: '' },
      ],
    ],
    { by: 'requests' },
  );
});

const nodes = 'nodes={proposers: 1, acceptors: 3, learners: 1}';

const withA = expect.stringMatching(/\ba\b/);
const withoutA = expect.not.stringMatching(/\ba\b/);

// A log or a broadcast must form before a node may be missing. Its first answer shows that it has.
describe.each([
  { run: 'run3', overrides: ['clients=[{value: null}]'], subject: 'a2', value: '茶', form: '' },
  {
    run: 'replicas',
    overrides: ['clients=[{}]', 'storage=disk'],
    subject: 'r2',
    value: 'put A 茶',
    form: 'send first',
  },
  { run: 'multicast', overrides: [nodes, 'values=0', 'clients=[{}]'], subject: 'a2', value: '茶', form: 'send first' },
])('$run', ({ value, form, ...cluster }) => {
  const stage = { ...cluster, request: (name: string) => value + name };
  compare(
    [
      [
        'nothing reaches a paused node through a cut',
        `${form}; cut $; pause $; send a; mend $, resume $; await a`,
        { got: withoutA, lost: withA },
      ],
      ...restartRows,
    ],
    { stage },
  );
  compare(
    [
      [
        'a later partition takes nothing from a paused node',
        `${form}; pause $; send a; partition $ | others; resume $; await a`,
        { got: withA, lost: withoutA },
      ],
    ],
    { stage, by: 'requests' },
  );
});
