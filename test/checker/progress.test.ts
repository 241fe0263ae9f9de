/** The rule of progress, from the user's side: correct code is not accused, and a pass is earned. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { createJudge } from '../../src/checker/judge.js';
import { simulate } from '../../src/library.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { toCurrentRecord } from '../../src/schema/released-names.js';
import { FreezeMeter } from '../../src/system/freeze-meter.js';
import { runHere } from '../cli/run-here.js';
import { recordsOf } from '../tui/picture/runs.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-progress-'));
afterAll(() => rmSync(folder, { recursive: true }));
let fileCount = 0;

function written(extension: string, text: string): string {
  const file = join(folder, `${fileCount++}.${extension}`);
  writeFileSync(file, text);
  return file;
}

const preset = (text: string, title = 'A case'): string =>
  written('yaml', `title: ${title}\nteaches: A small case.\n${text}`);

/** Simulates the run, and checks its recording. */
async function judged(file: string, ...settings: readonly string[]) {
  const recording = written('ndjson', '');
  const { code, stdout } = await runHere(
    'sim',
    file,
    '--record',
    recording,
    ...settings.flatMap((each) => ['--set', each]),
  );
  const checked = await runHere('check', recording, '--json');
  const { properties } = JSON.parse(checked.stdout) as {
    properties: { property: string; state: string; text: string }[];
  };
  expect(checked.code).toBe(code === 1 ? 1 : 0);
  const why = /^why: (.*)$/m.exec(stdout)?.[1];
  return { code, why, ...properties.find(({ property }) => property === 'progress') };
}

describe('our protocols', () => {
  test('a value whose client is behind a partition is blocked', async () => {
    const groups = [
      [5, 3],
      [0, 1, 2, 4, 6, 7, 8],
    ].map((group) => group.map(nodeId));
    const records = await recordsOf('run3', {
      untilMs: 2_500_000,
      requests: [
        [60_000, { type: 'faults', rules: [], groups }],
        [60_000, { type: 'next-decree', only: { value: '99', proposer: null } }],
      ],
    });
    const judge = createJudge();
    for (const record of records) judge.fold(record);
    const { state, progress } = judge.finish({ kind: 'over', reason: 'the test is over' }).verdict;
    expect([state, progress]).toEqual(['holds', { state: 'blocked', text: expect.stringContaining('the partition') }]);
  });

  test('a healthy run that ends early is not judged, and says so', async () => {
    const judge = createJudge();
    for (const record of await recordsOf('run3', { untilMs: 1_800 })) judge.fold(record);
    expect(judge.finish({ kind: 'over', reason: 'the test is over' }).verdict.progress).toEqual({
      state: 'not judged',
      text: expect.stringMatching(/^the run ended with work under way \(.* wait for a decision\), too soon to tell/),
    });
  });

  test('a partition just after the start blocks, and is named', { tags: 'slow' }, async () => {
    const file = preset('f: 1\nclients: [{ lanes: [[put a 1]] }]\nexpect: { within: 120s }');
    expect(await judged(file, 'faults=[{ at: 16ms, partition: r0 | r1 r2 }]')).toMatchObject({
      ...{ code: 3, state: 'blocked', text: expect.stringMatching(/^c3 waits for an answer: the partition lost/) },
      why: expect.stringContaining('{r0} and {r1, r2}'),
    });
  });

  test('a follower that is cut off is no stall, and needs no longer time limit', { tags: 'slow' }, async () => {
    const file = preset('f: 1\nclients: [{ lanes: [[put a 1]], after: 2s }]');
    const result = await judged(file, 'faults=[{ at: 1s, partition: r0 r1 | r2 }]');
    expect(result).toMatchObject({ code: 3, state: 'blocked', why: expect.stringContaining('{r0, r1} and {r2}') });
  });

  test('a learner without a quorum of disks is blocked', { tags: 'slow' }, async () => {
    const file = preset(`nodes: { proposers: 2, acceptors: 3, learners: 2 }
clients: [{ values: [x] }, { values: [y], after: 50s }]
transport: { type: multicast }
faults: [{ at: 1s, restart: a2, wipe: true }, { at: 1s, restart: a3, wipe: true }, { at: 2s, restart: l1 }]
expect: { within: 45s }`);
    const text = 'l1 waits for the decision of slot 0: a2 and a3 lost their disks';
    expect(await judged(file)).toMatchObject({ code: 3, state: 'blocked', text });
  });

  test.each([
    ['100s', 3, 'not judged'],
    ['140s', 1, 'violated'],
  ])('a client without an answer on slow links: after %s, exit %i', { tags: 'slow' }, async (within, code, state) => {
    const file = preset(
      'f: 1\nquirks: [gives-up-too-soon]\nclients: [{ lanes: [[put A 1]] }]\nrules: [{ delay: 2500ms }]',
      'gives-up-too-soon',
    );
    expect(await judged(file, `expect={ outcome: answered, within: ${within} }`)).toMatchObject({ code, state });
  });

  test('a dead client does not wait, and its request is not called answered', { tags: 'slow' }, async () => {
    const file = preset('f: 1\nclients: [{ lanes: [[put a 1]] }]\nfaults: [{ at: 5ms, kill: c3 }]');
    expect(await judged(file)).toMatchObject({ state: 'not judged' });
  });

  test.each([
    ['a log', 'f: 1\nclients: [{ lanes: [[put a 1]] }, { lanes: [[put b 2]], after: 2s }]'],
    [
      'a broadcast',
      `nodes: { proposers: 1, acceptors: 3, learners: 1 }
clients: [{ values: [x] }, { values: 2, after: 2s }]
transport: { type: multicast }
rules: [{ to: l1, delay: 100ms }]`,
    ],
  ])('%s whose run ends before a planned request is sent is not judged', { tags: 'slow' }, async (_what, text) => {
    const file = preset(text);
    expect(await judged(file, 'expect={ within: 1s }')).toMatchObject({ code: 3, state: 'not judged' });
    expect(await judged(file, 'expect={ within: 9s }')).toMatchObject({ code: 0, state: 'holds' });
  });
});

describe('the end of a run, its outcome and the judge agree on what is done', () => {
  const broadcast = (more: string, clients = '{ values: 3, after: 1s }'): string =>
    `nodes: { proposers: 1, acceptors: 3, learners: 2 }
clients: [${clients}]
transport: { type: multicast }
${more}`;
  const log = (more: string): string => `f: 1\nclients: [{ lanes: [[put a 1]], after: 2s }]\n${more}`;
  const decree = (more: string): string =>
    `nodes: { proposers: 1, acceptors: 3, learners: 2 }\nclients: [{ value: 5, after: 1s }]\n${more}`;

  test.each([
    ['a healthy broadcast', broadcast('', '{ values: 1 }')],
    ['a broadcast whose answers are slow', broadcast('rules: [{ to: c1, delay: 200ms }]')],
    ['a broadcast with a dead learner', broadcast('faults: [{ at: 100ms, kill: l2 }]')],
    ['a log with a dead replica', log('faults: [{ at: 1s, kill: r2 }]')],
  ])('%s holds', { tags: 'slow' }, async (_what, text) => {
    expect(await judged(preset(text))).toMatchObject({ code: 0, state: 'holds' });
  });

  test.each([
    [broadcast('faults: [{ at: 100ms, pause: l2 }]'), 'l2 waits for a decision: l2 stayed paused'],
    [broadcast('faults: [{ at: 20s, start: l2 }]'), 'l2 waits for a decision: l2 had not started'],
    [log('faults: [{ at: 1s, pause: r2 }]'), 'r2 waits for a decision: r2 stayed paused'],
    [log('faults: [{ at: 2001ms, pause: c3 }]'), 'c3 waits for an answer: c3 stayed paused'],
    [decree('faults: [{ at: 500ms, pause: l5 }]'), 'l5 waits for a decision: l5 stayed paused'],
  ])('blocked, case %#', { tags: 'slow' }, async (file, text) => {
    const result = await judged(preset(file), 'expect={ within: 4s }');
    expect(result).toMatchObject({ code: 3, state: 'blocked', text });
    expect(result.why ?? '').not.toContain('time limit');
  });

  test('a decree that a restarted client cannot reach anybody for is blocked', async () => {
    const kills = [0, 1, 2, 3].map((id) => [5_000, { type: 'kill', node: nodeId(id) }] as const);
    const records = await recordsOf('run', {
      untilMs: 20_000,
      requests: [
        ...kills,
        [8_000, { type: 'restart', node: nodeId(3), wipe: false }],
        [9_000, { type: 'next-decree' }],
      ],
    });
    const judge = createJudge();
    for (const record of records) judge.fold(record);
    expect(judge.finish({ kind: 'over', reason: 'the test is over' }).verdict.progress).toEqual({
      state: 'blocked',
      text: 'c3 waits for a decision: p0, a1 and l2 stayed down',
    });
  });

  test.each([
    ['run', 'holds'],
    ['multicast-1-acceptor', 'blocked'],
  ])('the library says of %s that progress %s, and that nothing is violated', (name, state) => {
    const { verdict } = simulate({ preset: name });
    expect(verdict).toMatchObject({ holds: true, progress: { state } });
  });
});

test('a client that is never answered while others are is named, without advice to wait longer', {
  tags: 'slow',
}, async () => {
  const file = preset(
    `f: 1
quirks: [answers-end-once]
clients: [{ lanes: [[end-session]], after: 2s }, { lanes: [[get A]], times: 9, pause: 10s }]
faults: [{ at: 1900ms, cut: replicas -> c3 }, { at: 2100ms, mend: replicas -> c3 }]
expect: { within: 35s }`,
    'answers-end-once',
  );
  expect(await judged(file)).toMatchObject({
    state: 'not judged',
    text: 'c3 waits for an answer, and others get theirs',
    why: expect.stringMatching(/^a request of c3 has had no answer for 3\d s, while others were answered/),
  });
});

describe('a live run whose stopped nodes exit only with the shutdown', () => {
  /** Stops the `victims` when the first request is made. `isCut`: the shutdown follows at once. */
  async function progressOf(victims: readonly number[], how: 'kill' | 'stop', isCut = false) {
    const recording = written('ndjson', '');
    await runHere('sim', preset('f: 1\nclients: [{ lanes: [[put a 1]] }]'), '--record', recording);
    const judge = createJudge();
    const end = (nodes: readonly number[], how: 'kill' | 'stop', atMs: number, isShutdown = false): void => {
      const stamp = { node: null, incarnation: 1, sequence: 0, atMs, subjectIncarnation: 1 } as const;
      for (const subject of nodes.map(nodeId))
        judge.fold({ ...stamp, kind: 'process', subject, event: { type: 'ending', how, isShutdown } });
    };
    let atMs = 0;
    for (const line of readFileSync(recording, 'utf8').trim().split('\n').slice(0, -1)) {
      const record = toCurrentRecord(JSON.parse(line));
      ({ atMs } = record);
      judge.fold(record.kind === 'run' ? { ...record, url: 'ws://127.0.0.1:1' } : record);
      if (record.kind !== 'step' || !record.effects.some(({ type }) => type === 'invoke')) continue;
      end(victims, how, atMs);
      if (isCut) break;
    }
    const others = [0, 1, 2, 3].filter((node) => !victims.includes(node));
    end(others, 'stop', atMs, true);
    return judge.finish({ kind: 'over', reason: 'the test is over' }).verdict.progress;
  }

  test.each(['kill', 'stop'] as const)('holds if the work is done after a %s', async (how) => {
    expect(await progressOf([2], how)).toEqual({ state: 'holds' });
  });

  test.each(['kill', 'stop'] as const)('is blocked by a %s, and not by the shutdown', async (how) => {
    const text = 'c3 waits for an answer: r1 and r2 stayed down';
    expect(await progressOf([1, 2], how, true)).toEqual({ state: 'blocked', text });
    expect(await progressOf([], 'kill', true)).toMatchObject({ state: 'not judged' });
  });
});

describe("a user's protocol", () => {
  /** n0 announces a value once, and the others save it. */
  const announcing = (goal: string, more = ''): string =>
    written(
      'mjs',
      `export const nodes = 3;
      export const create = (id, all, disk) => ({
        value: disk?.value ?? null,
        start: () => (id === 0 ? [{ timer: 'tell', afterMs: 50 }] : []),
        timer: () => [{ send: 'x', to: all }],
        message(_, value) { this.value = value; return [{ save: { value } }, { decide: value }]; },
      });
      export const invariants = { fine: () => true };
      export const goal = (all) => all.every((node) => ${goal});
      ${more}`,
    );
  const [reachable, never] = ['node.value !== null', 'false'];

  test.each([
    [
      'a wiped disk',
      reachable,
      '',
      'faults=[{at: 300ms, kill: n1}, {at: 600ms, restart: n1, wipe: true}]',
      3,
      'blocked',
    ],
    ['a dead node', never, '', 'faults=[{at: 300ms, kill: n1}]', 3, 'blocked'],
    [
      'a dead node that is not needed',
      never,
      'export const paxosTuiFormat = 2, nodesNeeded = 2;',
      'faults=[{at: 300ms, kill: n1}]',
      1,
      'violated',
    ],
    ['no running node', never, '', 'faults=[{at: 300ms, kill: all}]', 3, 'blocked'],
    ['only paused nodes', never, '', 'faults=[{at: 300ms, pause: all}]', 3, 'blocked'],
    ['a cut that has lost a message', reachable, '', 'faults=[{at: 1ms, cut: n0 -> n1}]', 3, 'blocked'],
    ['a cut that touches nothing', never, '', 'faults=[{at: 1ms, cut: n1 -> n2}]', 1, 'violated'],
    ['light loss that hits a message which is never sent again', never, '', 'loss=10%', 3, 'blocked'],
    ['loss that hits nothing', never, '', 'loss=0.1%', 1, 'violated'],
    ['a fault that comes after the limit', never, '', 'faults=[{at: 30s, kill: n1}]', 1, 'violated'],
    ['a late fault after the goal', reachable, '', 'faults=[{at: 30s, restart: n1}]', 0, 'holds'],
  ])('%s', { tags: 'slow' }, async (_what, goal, more, setting, code, state) => {
    expect(await judged(announcing(goal, more), setting)).toMatchObject({ code, state });
  });

  test('two-phase commit without its coordinator is blocked', async () => {
    const result = await judged('examples/two-phase-commit.mjs', 'faults=[{at: 12ms, kill: n0}]');
    expect(result).toMatchObject({ code: 3, state: 'blocked', text: 'the goal is not reached: n0 stayed down' });
  });

  test('Raft on links that are slower than its timeouts is blocked', { tags: 'slow' }, async () => {
    expect(await judged('examples/raft.mjs', 'rules=[{delay: 400ms}]')).toMatchObject({ code: 3, state: 'blocked' });
  });

  /** n0 asks n1 for ever, and `onTimer` is what else it does each time. The goal is out of reach. */
  const asking = (onTimer: string): string =>
    written(
      'mjs',
      `export const nodes = 2;
      export const create = (id) => ({
        round: 0,
        start: () => (id === 0 ? [{ timer: 'ask', afterMs: 100 }, { timer: 'tidy', afterMs: 5000 }] : []),
        timer(name) {
          if (name === 'tidy') return [{ timer: 'tidy', afterMs: 5000 }];
          ${onTimer};
          return [{ send: this.round, to: 1 }, { timer: 'ask', afterMs: 100 }];
        },
        message() {},
      });
      export const invariants = { fine: () => true };
      export const goal = () => false;`,
    );

  test.each([
    ['resends the same message', '', '200ms', 'violated'],
    ['begins a new round too early', 'this.round++', '200ms', 'blocked'],
    ['begins a new round after two round trips', 'this.round++', '20ms', 'violated'],
  ])('on slow links, a timer that %s', { tags: 'slow' }, async (_what, onTimer, delay, state) => {
    expect(await judged(asking(onTimer), `rules=[{delay: ${delay}}]`)).toMatchObject({ state });
  });

  test('a node that resends each second is not accused under bursts', { tags: 'slow' }, () => {
    const file = written(
      'mjs',
      `export const nodes = 2;
      export const create = (id) => ({
        answers: 0,
        start: () => (id === 0 ? [{ timer: 'ask', afterMs: 1000 }] : []),
        timer: () => [{ send: 'ping', to: 1 }, { timer: 'ask', afterMs: 1000 }],
        message() { return id === 1 ? [{ send: 'pong', to: 0 }] : [{ decide: 'x', slot: this.answers++ }]; },
      });
      export const goal = ([asker]) => asker.answers >= 20;`,
    );
    const faults = [{ at: '0s', do: 'burst 5%' }];
    const stateOf = (seed: number) => simulate({ protocol: file, faults, seed }).verdict.progress;
    const states = new Set(Array.from({ length: 40 }, (_, seed) => stateOf(seed + 1).state));
    expect([...states].sort()).toEqual(['blocked', 'holds']);
  });

  test('a real stall is not excused by light loss', async () => {
    expect(await judged(asking(''), 'loss=3%')).toMatchObject({ code: 1, state: 'violated' });
  });

  test('work that takes longer than the limit is no stall while it moves forward', { tags: 'slow' }, async () => {
    const raft = readFileSync('examples/raft.mjs', 'utf8');
    const many = raft.replace(
      /^const clients = [^;]*/m,
      "const clients = [Array.from({ length: 150 }, () => 'get a')]",
    );
    const { stdout, code } = await runHere('sim', written('mjs', many), '--set', 'rules=[{delay: 25ms}]');
    const endS = Number([...stdout.matchAll(/^ *(\d+\.\d{3}) /gm)].at(-1)?.[1]);
    expect([code, stdout.includes('150 of 150 requests answered'), endS > 13]).toEqual([0, true, true]);
  });
});

test('a freeze is measured, unless the cluster is paused anyway', () => {
  let [nowMs, isCounting] = [0, true];
  const meter = new FreezeMeter(
    () => nowMs,
    () => isCounting,
  );
  const after = (ms: number): number => {
    nowMs += ms;
    return meter.frozenMs();
  };
  const counted = [after(100), after(900), after(15_100)];
  isCounting = false;
  expect([...counted, after(15_000)]).toEqual([0, 0, 15_000, 15_000]);
  meter.stop();
});

test('time in which the process works is no freeze', () => {
  let nowMs = 0;
  const clock = (): number => nowMs;
  const meter = new FreezeMeter(clock, () => true, clock);
  nowMs = 15_000;
  expect(meter.frozenMs()).toBe(0);
  meter.stop();
});
