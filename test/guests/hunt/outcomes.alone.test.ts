/** What `hunt` and `grade` report after a search that goes wrong in a chosen way. Clusters and time are stand-ins. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Command } from 'commander';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { addGradeCommand } from '../../../src/guests/commands/grade/grade-command.js';
import { gradeSubmissions } from '../../../src/guests/commands/grade/grade.js';
import { createNodeSubmissionKind } from '../../../src/guests/commands/grade/node-kind.js';
import { runHuntCommand } from '../../../src/guests/commands/hunt.js';
import type { SchedulePlan } from '../../../src/guests/hunt/random-schedule.js';
import { StartError } from '../../../src/system/system-reason.js';

type End =
  | 'passes'
  | 'violates'
  | 'invents'
  | 'exits'
  | 'is late'
  | 'gives up'
  | 'floods'
  | 'signal'
  | 'time limit'
  | 'refuses'
  | 'is gone';

const world = vi.hoisted(() => ({
  /** The runs of a search count from 1. The first two ask for leftovers, and the next three show the habits. */
  endOf: (_run: number): End => 'passes',
  answerTo: (value: unknown): unknown => value,
  /** The only step of each schedule. */
  command: {},
  onClose: async () => {},
  runCount: 0,
  runMs: 0,
  /** If the first start takes more than 2.5 s, only one cluster runs at a time. */
  firstStartMs: 0,
  nowMs: 0,
  busyMs: 0,
  signal: null as string | null,
  interrupt: () => {},
  folder: '',
}));

vi.mock('../../../src/cluster/recorded-run.js', () => ({
  RecordedRun: class {
    tokens = { viewToken: '' };
    guard = { addEnvironmentMarker: () => {} };
    folder = { path: '' };
  },
}));
vi.mock('../../../src/cluster/run/run-folder.js', async (original) => ({
  ...(await original<object>()),
  runtimeFolderPath: () => world.folder,
}));
vi.mock('../../../src/guests/programs/machine-load.js', async (original) => ({
  ...(await original<object>()),
  createProcessorReader: () => () => null,
  measureOtherLoad: async () => ({ busyMs: world.busyMs, passedMs: 9_000 }),
}));
vi.mock('../../../src/cli/basics/interruption.js', () => ({
  reportInterruption: () => 130,
  watchForInterruption: () => ({
    firstSignal: new Promise((resolve) => {
      world.interrupt = () => {
        world.signal = 'SIGINT';
        resolve(world.signal);
      };
    }),
    receivedSignal: () => world.signal,
  }),
}));
vi.mock('../../../src/guests/hunt/random-schedule.js', () => ({
  async playRandomSchedule(cluster: { end: End; perform(command: object): unknown }, { workload }: SchedulePlan) {
    const step = await cluster.perform(world.command);
    const request = workload.nextRequest();
    if (cluster.end !== 'refuses') workload.observeAnswer(request, { value: world.answerTo(request.value) }, 1);
    return [step];
  },
}));
vi.mock('../../../src/guests/hunt/hunted-cluster.js', () => ({
  HuntedCluster: class {
    firstStartMs = world.firstStartMs;
    inFlight = [];
    end: End | null = null;
    async start() {
      this.end = null;
      await nextTurn();
      return null;
    }
    async perform(command: object) {
      if (this.end !== null) return { command, answer: [] };
      world.nowMs += world.runMs;
      this.end = world.endOf(++world.runCount);
      if (this.end === 'is gone') throw new StartError('ann cannot be started', Promise.resolve('it is gone'));
      if (this.end === 'signal') world.interrupt();
      if (this.end === 'time limit') {
        world.nowMs += 600_000;
        vi.advanceTimersByTime(600_000);
      }
      if (this.end === 'signal' || this.end === 'time limit') await new Promise(() => {});
      return { command, answer: [] };
    }
    close = () => world.onClose();
    finish() {
      const { end } = this;
      const property = { violates: 'agreement', invents: 'validity', exits: 'crash', 'is late': 'crash' }[
        end as string
      ];
      return {
        failure: property === undefined ? null : { property, text: `n0 ${end}`, evidence: [] },
        unjudged: end === 'gives up' ? ['it was too much'] : [],
        hasGivenUp: end === 'gives up',
        isLate: end === 'is late',
        flood: end === 'floods' ? 'messages in flight' : null,
        inFlightCount: end === 'refuses' ? 9_000 : 0,
        recording: [],
      };
    }
  },
}));

let output = '';
beforeEach(async () => {
  const folder = await mkdtemp(path.join(tmpdir(), 'paxos-tui-outcomes-'));
  Object.assign(world, {
    answerTo: (value: unknown) => value,
    command: { type: 'ask' },
    onClose: async () => {},
    runCount: 0,
    runMs: 500,
    firstStartMs: 9_000,
    nowMs: 0,
    busyMs: 0,
    signal: null,
    folder,
  });
  output = '';
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  vi.spyOn(performance, 'now').mockImplementation(() => world.nowMs);
  for (const stream of [process.stdout, process.stderr])
    vi.spyOn(stream, 'write').mockImplementation((text) => {
      output += text;
      return true;
    });
});
afterEach(async () => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  await rm(world.folder, { recursive: true });
});

function hunt(timeLimit = 60): Promise<number> {
  const program = { bin: process.execPath, programArguments: [], workload: 'consensus', nodeCount: 1 };
  const own = { ...program, timeLimit, faults: [], out: path.join(world.folder, 'found.txt') };
  return runHuntCommand(own as never, {} as never, {} as never);
}

/** If `state` is given, each test ends with it at once. */
function grade(only = ['hunt'], state?: string): Promise<number> {
  const search = { nodeCount: 1, faults: [], schedulesMin: 30 };
  const options = { binInFolder: null, workload: 'consensus', nodes: 1, seed: 1, nodesNeeded: null, search };
  const kind = createNodeSubmissionKind(options as never, {} as never);
  if (state !== undefined) {
    const { prepareSubmission } = kind;
    const attempt = { state, cause: 'crash', reason: 'its own reason', remarks: [], recording: 'own.ndjson' };
    const startTest = async () => ({ attempt, busyTime: { busyMs: 0, passedMs: 9_000 } });
    kind.prepareSubmission = (submission) => ({ ...prepareSubmission(submission), startTest }) as never;
  }
  const csv = path.join(world.folder, 'grades.csv');
  const bin = path.join(world.folder, 'ann');
  writeFileSync(bin, '', { mode: 0o755 });
  // Before any test, `grade` has two runs of its own for the leftovers.
  world.runCount = -2;
  return gradeSubmissions([bin], kind, { only, timeLimit: 600, csv, junit: path.join(world.folder, 'grades.xml') });
}

/** Runs the command, so that its defaults apply. */
async function gradeWith(...words: readonly string[]): Promise<number | null> {
  const bin = path.join(world.folder, 'ann');
  writeFileSync(bin, '', { mode: 0o755 });
  world.runCount = -2;
  const program = new Command();
  let exitCode: number | null = null;
  addGradeCommand(program, {} as never, (code) => {
    exitCode = code;
  });
  const csv = path.join(world.folder, 'grades.csv');
  await program.parseAsync(['grade', bin, '-w', 'consensus', '--only', 'hunt', '--csv', csv, ...words], {
    from: 'user',
  });
  return exitCode;
}

const mark = (): string | undefined => /^ann {2,}(.+?) {2,}/m.exec(output)?.[1];

/** The runs from the given number on end in these ways, and all others pass. */
const from =
  (first: number, ...ends: End[]) =>
  (run: number): End =>
    ends[run - first] ?? 'passes';

const cases: [string, (run: number) => End, string, number, RegExp][] = [
  ['nothing', from(1), 'ok', 0, /no property was violated: tried \d{3} /],
  ['a check that gives up', from(20, 'gives up'), 'unknown', 4, /in at least one schedule, it was too much; tried/],
  ['a suspicion whose replay passes', from(20, 'violates'), 'ok', 0, /no property was violated/],
  ['a suspicion whose replay fails', from(20, 'violates', 'violates'), 'WRONG', 1, /n0 violates/],
  ['a suspicion whose replay is late once', from(20, 'violates', 'is late', 'violates'), 'WRONG', 1, /n0 violates/],
  ['a violation in the habits that never repeats', from(3, 'violates'), 'WRONG', 1, /not certain that a replay/],
  ['a violation in their second run', from(4, 'violates'), 'WRONG', 1, /n0 violates/],
  ['a violation on processes that init does not reset', from(5, 'violates'), 'ok', 0, /no property was violated/],
  ['a violation, then late nodes', from(3, 'violates', 'is late', 'is late', 'is late'), 'WRONG', 1, /n0 violates/],
  [
    'a violation, then a missing program',
    from(3, 'violates', 'passes', 'passes', 'is gone'),
    'WRONG',
    1,
    /n0 violates/,
  ],
  ['an exit while asking for leftovers', from(1, 'exits'), 'FAILED', 1, /n0 exits/],
  ['an exit, then a violation', from(3, 'exits', 'violates'), 'WRONG', 1, /n0 violates/],
  ['an exit that never repeats', from(3, 'exits'), 'FAILED', 1, /n0 exits/],
  ['a node that is late once', from(20, 'is late'), 'ok', 0, /no property was violated/],
  ['a node that is late once in the habits', from(3, 'is late'), 'ok', 0, /no property was violated/],
  ['a node that stays late', from(20, 'is late', 'is late', 'is late'), 'FAILED', 1, /n0 is late/],
  ['a flood in the habits', from(3, 'floods'), 'unknown', 3, /more than 100,000 messages were in flight/],
  ['a flood in the search', from(20, 'floods'), 'unknown', 3, /more than 100,000 messages were in flight/],
  ['no success, with a backlog', () => 'refuses', 'unknown', 3, /9,000 more were waiting: a timer that runs out/],
];

test.each(cases)('hunt after %s', async (_, endOf, __, code, text) => {
  world.endOf = endOf;
  expect([await hunt(), output]).toEqual([code, expect.stringMatching(text)]);
});

test.each(cases)('grade after %s', async (_, endOf, label, __, text) => {
  world.endOf = endOf;
  await grade();
  expect([mark(), output]).toEqual([label, expect.stringMatching(text)]);
});

test('two clusters that answer the same value are not tested further', async () => {
  Object.assign(world, { endOf: from(1), answerTo: () => 7 });
  expect([await hunt(), world.runCount]).toEqual([3, 2]);
  expect([await grade(['calm', 'hunt']), world.runCount, mark()]).toEqual([4, 0, 'unknown']);
  expect(output).toMatch(/both answered 7: .* left over .* fixed answer\. .* relative path/);
});

test.each([[null], [-1], [0.5], ['0'], [[0]], [true], [2 ** 31 - 1]])(
  'the answer %j, which our clients never propose, is wrong',
  async (value) => {
    Object.assign(world, { endOf: () => 'invents', answerTo: () => value });
    expect([await hunt(), await grade(), mark()]).toEqual([1, 1, 'WRONG']);
    expect(output).not.toContain('both answered');
  },
);

test('an exit in that check is reported, and does not hide the leftovers', async () => {
  Object.assign(world, { endOf: from(-1, 'exits'), answerTo: () => 7 });
  expect([await grade(['calm', 'hunt']), world.runCount]).toEqual([1, 0]);
  expect(output).toMatch(/^ann +unknown +FAILED .*both answered 7.*in the check before the first test, n0 exits/ms);
});

test('an exit in that check does not hide the leftovers if there is only one test', async () => {
  Object.assign(world, { endOf: from(-1, 'exits'), answerTo: () => 7 });
  await grade();
  expect(output).toMatch(/^ann +FAILED .*n0 exits.*also: .*both answered 7/ms);
});

test('leftovers that only the search finds do not take back an exit that followed their value', async () => {
  const answerTo = () => (world.runCount === 0 ? undefined : 7);
  Object.assign(world, { endOf: from(-1, 'invents', 'exits'), answerTo });
  await grade();
  expect([mark(), output]).toEqual(['FAILED', expect.stringMatching(/"hunt": n0 exits/)]);
});

test('a node that was late after a left-over value is not held against the later search', async () => {
  const answerTo = () => (world.runCount === 0 || world.runCount === 1 ? undefined : 7);
  Object.assign(world, { endOf: from(-1, 'invents', 'is late', 'is late'), answerTo });
  await grade();
  expect([mark(), output]).toEqual(['unknown', expect.stringMatching(/both answered 7/)]);
});

test('ctrl-c right after the second answer does not make a violation of the leftovers', async () => {
  const onClose = async () => {
    if (world.runCount < 0 || world.signal !== null) return;
    world.interrupt();
    await nextTurn();
  };
  Object.assign(world, { endOf: from(0, 'invents'), answerTo: () => 7, onClose });
  expect([await grade(), mark()]).toEqual([130, '-']);
});

test.each<[End, string, string, RegExp]>([
  ['violates', 'passed', 'WRONG', /"calm": in the check .*n0 violates/],
  ['violates', 'failed', 'WRONG', /"calm": in the check .*n0 violates.*also: its own reason; see own.ndjson/s],
  ['violates', 'wrong', 'WRONG', /"calm": its own reason.*also: in the check .*n0 violates.*; see \S+ann-check/s],
  ['exits', 'failed', 'FAILED', /"calm": its own reason.*also: in the check .*n0 exits/s],
  ['exits', 'wrong', 'WRONG', /"calm": its own reason.*also: in the check .*n0 exits/s],
])('if a node %s in that check and the last test has %s, grade says %s', async (end, state, label, text) => {
  world.endOf = from(-1, end);
  await grade(['calm'], state);
  expect([mark(), output]).toEqual([label, expect.stringMatching(text)]);
  for (const file of ['grades.csv', 'grades.xml']) {
    const saved = readFileSync(path.join(world.folder, file), 'utf8');
    expect([saved.includes(`n0 ${end}`), saved.includes('its own reason')]).toEqual([true, state !== 'passed']);
  }
});

test.each([
  [100, 'its default', 'ok', 600],
  [1_000, 'its default', 'ok', 400],
  [8_000, 'its default', 'ok', 400],
  [9_000, 'its default', 'unknown', 393],
  [9_000, '3600', 'unknown', 393],
  [20_000, '7200', 'unknown', 353],
  [9_000, '7200', 'ok', 400],
  [9_000, '3599', 'ok', 393],
  [2_000, '600', 'ok', 293],
  [15_000, '600', 'ok', 33],
  [25_000, '600', 'unknown', 17],
])(
  'if a schedule takes %i ms, grade with the time limit %s says %s after about %i',
  async (runMs, limit, label, count) => {
    Object.assign(world, { endOf: from(1), runMs });
    const code = await gradeWith(...(limit === 'its default' ? [] : ['--time-limit', limit]));
    expect([mark(), code]).toEqual([label, label === 'ok' ? 0 : 4]);
    const csv = readFileSync(path.join(world.folder, 'grades.csv'), 'utf8');
    expect(csv).toContain(label === 'ok' ? 'ann,1,1,passed,' : 'ann,0,1,unknown,');
    expect(Math.abs(Number(/tried (\d+) /.exec(output)?.[1]) - count)).toBeLessThanOrEqual(1);
    const [line] = /^ {2}test "hunt": .*/m.exec(output) ?? [''];
    expect(line.includes('raise --time-limit')).toBe(count < 400);
    expect(line.includes('docs/grade.md#')).toBe(label === 'ok');
  },
);

test('on a busy machine too, an unfinished search is unknown, and names its count and the option', async () => {
  Object.assign(world, { endOf: from(1), runMs: 30_000, busyMs: 9_000 });
  expect([await gradeWith(), mark()]).toEqual([4, 'unknown']);
  expect(output).toMatch(
    /test "hunt": a pass needs at least 400 schedules; tried 11\d schedules; .*raise --time-limit/,
  );
});

test.each([20, 21])('late nodes from run %i on, whose retries pass, do not cut the search short', async (first) => {
  for (const ends of [
    ['is late', 'is late', 'is late'],
    ['is late', 'passes', 'is late'],
    ['is late', 'passes', 'passes', 'is late'],
  ] as const) {
    Object.assign(world, { endOf: from(first, ...ends), runMs: 1_000, firstStartMs: 2_000 });
    output = '';
    await gradeWith();
    expect([ends, mark(), output]).toEqual([ends, 'ok', expect.stringMatching(/tried 40\d schedules/)]);
  }
});

test('a terminal shows the progress of the search, and a pipe does not', async () => {
  const { isTTY } = process.stderr;
  onTestFinished(() => void Object.assign(process.stderr, { isTTY }));
  vi.stubEnv('TERM', 'xterm');
  const progressOf = async (isTTY: boolean, endOf: (run: number) => End): Promise<readonly string[]> => {
    Object.assign(process.stderr, { isTTY });
    Object.assign(world, { endOf, runMs: 125 });
    output = '';
    await gradeWith();
    return output.replaceAll('\u001B[K', '').split('\r');
  };
  const lines = await progressOf(true, from(1));
  expect(lines.slice(1, 402)).toEqual(Array.from({ length: 401 }, (_, count) => `  hunt: ${count} of 400 schedules`));
  expect(lines[402]).toMatch(/^ {2}hunt: 401 schedules; /);
  // The line is erased before the result.
  expect(lines.at(-1)).toMatch(/^paxos-tui: {3}hunt: passed/);
  const failing = await progressOf(true, (run) => (run >= 20 ? 'violates' : 'passes'));
  expect(failing.at(-2)).toBe('  hunt: shortening a failing schedule');
  expect(await progressOf(false, from(1))).toEqual([expect.not.stringContaining('of 400')]);
});

test.each<[string, End[], string, RegExp]>([
  ['a suspicion', ['violates'], 'unknown', /its replay did not finish \(n0 violates\)/],
  ['a violation', ['violates', 'violates'], 'WRONG', /n0 violates/],
  ['an exit', ['exits', 'exits'], 'FAILED', /n0 exits/],
  ['a late node', ['is late'], 'FAILED', /n0 is late/],
  ['a node that stays late', ['is late', 'is late', 'is late'], 'FAILED', /n0 is late/],
])('the time limit of grade after %s', async (_, ends, label, text) => {
  world.endOf = from(50, ...ends, 'time limit');
  await grade();
  expect([mark(), output]).toEqual([label, expect.stringMatching(text)]);
  // An attempt that was discarded leaves no folder.
  expect(readdirSync(world.folder).some((name) => name.startsWith('hunt-'))).toBe(label !== 'unknown');
});

test('a late node on a busy machine is unknown, if no time is left to repeat the test', async () => {
  Object.assign(world, { endOf: from(50, 'is late', 'time limit'), busyMs: 9_000 });
  await grade();
  expect([mark(), output]).toEqual(['unknown', expect.stringMatching(/n0 is late.*no time was left to try again/)]);
});

test('ctrl-c does not take back a node that stays late', async () => {
  world.endOf = from(50, 'is late', 'is late', 'is late', 'signal');
  expect([await grade(), mark()]).toEqual([130, 'FAILED']);
});

test.each<[End, string]>([
  ['violates', 'WRONG'],
  ['exits', 'FAILED'],
  ['is late', 'ok'],
])('if a node %s only in the check before the first test, grade says %s', async (end, label) => {
  world.endOf = from(-1, end);
  await grade();
  expect(mark()).toBe(label);
});

test.each<[End, number]>([
  ['signal', 130],
  ['time limit', 1],
])('a violation in the check before the first test outlasts a %s in that check', async (end, code) => {
  world.endOf = from(-1, 'violates', end);
  expect([await grade(), mark(), output]).toEqual([code, 'WRONG', expect.stringMatching(/--replay \S+ann-check/)]);
});

test('after ctrl-c, the table and the CSV file have the violation, and name its schedule', async () => {
  world.endOf = from(20, 'violates', 'violates', 'signal');
  expect([await grade(), mark()]).toEqual([130, 'WRONG']);
  const file = /--replay (\S+)/.exec(output)?.[1] ?? '';
  expect(readFileSync(file, 'utf8')).toContain('was not fully shortened');
  const csv = readFileSync(path.join(world.folder, 'grades.csv'), 'utf8');
  expect(csv).toMatch(/^ann,0,1,wrong,/m);
  expect(csv).toContain(file);
});

test('a schedule that was shortened to the end does not say otherwise', async () => {
  world.endOf = (run) => (run >= 20 ? 'violates' : 'passes');
  await hunt();
  expect(output).toContain('Below is the shortest failing schedule found');
});

test.each([
  ['hunt', hunt],
  ['grade', grade],
])('%s mentions a kill only if it has outlasted the whole shrinking', async (_, command) => {
  const mentions = async (endOf: (run: number) => End): Promise<readonly string[]> => {
    Object.assign(world, { endOf, command: { type: 'kill', node: 'n0' }, runCount: 0, signal: null });
    output = '';
    await command();
    expect(output).toContain('n0 violates');
    return output.match(/\w+ (?:a|and) kills?\b(?! none)/g) ?? [];
  };
  expect(await mentions((run) => (run >= 20 ? 'violates' : 'passes'))).toContain('needs a kill');
  expect(await mentions(from(20, 'violates', 'violates', 'signal'))).toEqual([]);
});

test('the link of a pass leads to a heading of the manual', async () => {
  world.endOf = from(1);
  await grade();
  const [, page, anchor] = /see (docs\/\S+)#(\S+)/.exec(output) ?? [];
  const text = readFileSync(new URL(`../../../${page}`, import.meta.url), 'utf8');
  expect(text.toLowerCase()).toContain(`# ${anchor?.replaceAll('-', ' ')}\n`);
});

test('the first schedules stop at the time limit, and the search gets its own', async () => {
  Object.assign(world, { endOf: from(1), runMs: 3_000 });
  await hunt(5);
  // Two for the leftovers, two for the habits, and two for the search.
  expect(world.runCount).toBe(6);
});
