/**
 * `paxos-tui hunt` on Paxos prototypes with one bug each, and the schedules that reveal the bugs. `test:long`
 * covers every bug, adds a log and programs with heartbeats, and searches the correct prototype for a minute.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { shellQuoted } from '../../../src/views/words/words.js';
import { mainPath, run, start } from '../../cli/program.js';
import { until } from '../../waiting.js';
import { isLong } from '../../seeds.js';

const fixture = (name: string): string => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));
const hunt = (bin: string, ...words: string[]) => run('hunt', '--bin', fixture(bin), ...words);
const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-hunt-'));
afterAll(() => rmSync(folder, { recursive: true }));

const bugs = ['forgets-promise', 'counts-twice', 'own-value', 'old-ballot'];

/** Hunts for the bug, and returns the number of deliveries in the shortest failing schedule. */
async function deliveriesFor(bug: string, ...words: string[]): Promise<number> {
  const file = path.join(folder, `${bug}.txt`);
  const { code, stdout } = await hunt('paxos.mjs', '--out', file, ...words, '--', bug);
  expect(stdout).toMatch(/agreement is violated: n\d decided \d, but n\d decided \d\n/);
  expect(code).toBe(1);
  expect(readFileSync(file, 'utf8')).toBe(stdout);
  expect((await hunt('paxos.mjs', '--replay', file, '--', bug)).code).toBe(1);
  return stdout.match(/^deliver /gm)?.length ?? 0;
}

describe.concurrent('bad input gets one sentence', () => {
  test.each([
    [['--replay', 'no-such-file'], 2, /--replay no-such-file: /],
    [['--replay', fixture('paxos.mjs')], 2, /paxos\.mjs:2: expected a first command such as "cluster nodes=3 /],
    [['--faults', 'rain'], 2, /--faults rain: expected "loss", "kill", "loss,kill" or "none"/],
    [['-w', 'echo'], 3, /no request succeeded, even without faults; to see why, run "paxos-tui host --bin/],
  ] as const)('%j', async (words, code, sentence) => {
    const result = await hunt('paxos.mjs', ...words);
    expect(result.stderr).toMatch(sentence);
    expect(result.code).toBe(code);
  });
});

test.concurrent('a proposer that ignores accepted values is found, and the schedule is shortened', async () => {
  // Restarting programs takes most of a hunt's time, so this one runs without kills.
  expect(await deliveriesFor('own-value', '--seed', '3', '--faults', 'none')).toBeLessThan(25);
});

test.concurrent.each(bugs)(
  'the saved schedule for %s breaks that version, but not the correct prototype',
  async (bug) => {
    const wrong = await hunt('paxos.mjs', '--replay', fixture(`${bug}.txt`), '--', bug);
    expect(wrong.stdout).toContain('agreement is violated: ');
    expect(wrong.code).toBe(1);
    // The schedule with a kill also shows that the correct prototype recovers its promise.
    if (!isLong && bug !== 'forgets-promise') return;
    const right = await hunt('paxos.mjs', '--replay', fixture(`${bug}.txt`));
    expect(right.stdout).toContain('all properties hold so far');
    expect(right.code).toBe(0);
  },
);

test('the saved schedule breaks a log that reorders its messages, but not a correct log', async () => {
  const words = ['-w', 'kafka', '--replay', fixture('mixes.txt')];
  const wrong = await hunt('../../fixtures/logs.mjs', ...words, '--', 'mixes');
  expect(wrong.stdout).toMatch(
    /growing-offsets is violated: at [\d.]+ s, (?:n\d returned|a client asked for) Kafka log "\d" /,
  );
  expect(wrong.code).toBe(1);
  expect((await hunt('../../fixtures/logs.mjs', ...words)).code).toBe(0);
});

test('a schedule can be saved as a recording and printed as JSON', async () => {
  const recording = path.join(folder, 'own-value.ndjson');
  const options = ['--replay', fixture('own-value.txt'), '--json', '--record', recording];
  const { stdout } = await hunt('paxos.mjs', ...options, '--', 'own-value');
  expect(JSON.parse(stdout)).toMatchObject({
    violation: { property: 'agreement' },
    steps: expect.arrayContaining([
      { command: 'deliver n0->n2 prepare ballot 3', answer: ['n2 -> n0 promise ballot 3, accepted null'] },
    ]),
  });
  const checked = await run('check', recording);
  expect(checked.stdout).toMatch(/VIOLATED {2}agreement +n2 decided 1, but n0 decided 0/);
  expect(checked.code).toBe(1);
});

test('an interrupted search leaves no program behind', async () => {
  const file = path.join(folder, 'interrupted.txt');
  const program = start(['hunt', '--bin', fixture('paxos.mjs'), '--out', file]);
  // The search has begun once there are more processes than the first cluster needs.
  await until(() => program.left().length > 8, { wanted: 'nine processes', seen: program.stderr });
  program.kill('SIGINT');
  expect((await program.exit).code).toBe(130);
  await program.nothingLeft();
  expect(existsSync(file)).toBe(false); // A program that the interrupt killed is not a failure.
});

test('a hunt that is interrupted while it shortens keeps its failure', async () => {
  const file = path.join(folder, 'cut-short.txt');
  const words = ['--seed', '3', '--faults', 'none', '--out', file, '--', 'own-value'];
  // A terminal gets every progress line without delay.
  const code = `process.stderr.isTTY = true;
    const write = process.stderr.write.bind(process.stderr);
    let isSent = false;
    process.stderr.write = (text, ...rest) => {
      if (!isSent && text.includes('shortest failing run so far')) isSent = process.kill(process.pid, 'SIGINT');
      return write(text, ...rest);
    };`;
  const preload = `data:text/javascript,${encodeURIComponent(code)}`;
  const command = [process.execPath, '--import', preload, mainPath, 'hunt', '--bin', fixture('paxos.mjs'), ...words];
  const program = start([], { shell: `TERM=xterm exec ${shellQuoted(command)}` });
  expect((await program.exit).code).toBe(130);
  await program.nothingLeft();
  expect(program.stderr()).toMatch(
    /the failing run may still contain needless steps: the search for a shorter run stopped early\n.* seed 3 /,
  );
  expect(readFileSync(file, 'utf8')).toContain('agreement is violated: ');
  expect((await hunt('paxos.mjs', '--replay', file, '--', 'own-value')).code).toBe(1);
});

test('a short search suggests a longer time limit', async () => {
  const { code, stdout, stderr } = await hunt('paxos.mjs', '--time-limit', '0.2');
  // On a busy machine, no schedule finishes in that time.
  const why = stdout.startsWith('nothing was tested') ? 'more time to finish a schedule' : 'after thousands of tries';
  expect(stderr).toContain(`${why}; to search longer, use --time-limit 2\n`);
  expect(code).toBe(stdout.startsWith('no property was violated') ? 0 : 4);
});

describe.runIf(isLong)('a long search', () => {
  test.each(bugs)('finds %s', async (bug) => {
    expect(await deliveriesFor(bug, '--time-limit', '600')).toBeLessThan(25);
  });

  test('a bug that needs several requests is found in a log', async () => {
    const words = ['-w', 'kafka', '--faults', 'none', '--seed', '1', '--out', path.join(folder, 'log.txt')];
    const { code, stdout } = await hunt('../../fixtures/logs.mjs', ...words, '--', 'mixes');
    expect(stdout).toMatch(
      /growing-offsets is violated: at [\d.]+ s, (?:n\d returned|a client asked for) Kafka log "\d" /,
    );
    expect(code).toBe(1);
  });

  test('programs with heartbeats get time to elect a leader', async () => {
    const { code, stdout, stderr } = await hunt('leader.mjs', '--out', path.join(folder, 'leader.txt'));
    expect(stderr).toContain('your program is not deterministic');
    expect(stdout).toContain('agreement is violated: ');
    expect(code).toBe(1);
    // As the warning says, a replay of a program with real timers may need several attempts.
    let replayCode: number | null = 0;
    for (let attempt = 0; attempt < 10 && replayCode === 0; attempt++)
      replayCode = (await hunt('leader.mjs', '--replay', path.join(folder, 'leader.txt'))).code;
    expect(replayCode).toBe(1);
  });

  test('a bug that needs a second election is found, although elections take seconds', async () => {
    const words = ['-w', 'lin-kv', '--faults', 'none', '--out', path.join(folder, 'raft.txt')];
    const { code, stdout, stderr } = await hunt('raft.mjs', ...words, '--', '2000', 'stale-reads');
    expect(stderr).toContain("your program's timers took up to ");
    expect(stdout).toContain('linearizability is violated: ');
    expect(code).toBe(1);
  });

  test('finds nothing in the correct prototype', async () => {
    const { code, stdout } = await hunt('paxos.mjs');
    expect(stdout).toMatch(/no property was violated: tried \d+ schedules/);
    expect(code).toBe(0);
  });
});
