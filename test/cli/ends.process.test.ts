/** The end of a run. The exit code says how it ended, and no process or file is left behind. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { recordingLine } from '../../src/schema/released-names.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { isLong } from '../seeds.js';
import { mainPath, recordsOf, run, start } from './program.js';
import { runHere } from './run-here.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** A run that keeps going until the test stops it. */
const endless = [
  'run3',
  '--headless',
  '--set',
  'expect.outcome=undecided',
  '--set',
  'crashes=[{node: 0, point: before-send, on: prepare}]',
];

describe('the exit code says how the run ended', () => {
  test('it is 3, with the reason, if nothing is decided in time', async () => {
    const { code, stdout } = await run(
      'minority',
      '--headless',
      '--set',
      'expect.outcome=decided',
      '--set',
      'expect.within=1s',
    );
    expect(code).toBe(3);
    // On a busy machine, the timeout may come before the START message or the crashes, when nothing blocks the run yet.
    const why =
      '(why: (a2, a3 and a4 are down|Paxos cannot start until a node wins the election|' +
      'paxos-tui found no further cause)|seed )';
    expect(stdout).toMatch(new RegExp(`^the outcome is not as expected: after 1 s, .*\\n${why}`, 'm'));
  });

  test('it is 3 if a value is decided although no decision was expected', async () => {
    const { code, stdout } = await run('run', '--headless', '--set', 'expect.outcome=undecided');
    expect(code).toBe(3);
    expect(stdout).toContain(
      'the outcome is not as expected: 210 is decided, but the preset expects that nothing is decided',
    );
  });

  test('it is 0 with --pace fast, and the output ends with the verdict and the seed', async () => {
    const { code, stdout } = await run('run', '--headless', '--pace', 'fast', '--seed', '7');
    expect(code).toBe(0);
    expect(stdout).toContain('the pace (speed) of the run is set to "fast"');
    const lines = stdout.trimEnd().split('\n');
    expect(lines.at(-3)).toBe('safety holds: no property was violated');
    expect(lines.at(-2)).toMatch(/^the outcome is as expected: /);
    expect(lines.filter((line) => line === lines.at(-2))).toHaveLength(2);
    expect(stdout).not.toMatch(/is asked to stop|has ended/);
    expect(stdout).toMatch(/^seed 7 \(--seed 7 gives a similar run: same random choices, different timing\)\n$/m);
  });

  test.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)('%s stops all processes, with exit code %d', async (signal, expected) => {
    const program = start(endless);
    await program.waitFor(/c5 +submits/);
    expect(program.left().length).toBeGreaterThan(8);
    program.kill(signal);
    expect(await program.exit).toEqual({ code: expected, signal: null });
    await program.nothingLeft();
    expect(program.stderr()).toBe('paxos-tui: interrupted\n');
  });

  test('SIGHUP is ignored if there is no terminal', async () => {
    const program = start([...endless, '--set', 'faults=[{at: 2s, pause: 2}]'], { isGroup: true });
    await program.waitFor(/c5 +submits/);
    // An exiting shell sends SIGHUP to the whole process group, including the workers.
    program.kill('SIGHUP');
    await program.waitFor(/is paused/);
    expect(program.stdout()).not.toMatch(/SIGHUP/);
    program.kill('SIGTERM');
    expect((await program.exit).code).toBe(143);
    await program.nothingLeft();
  });

  test('kill -9 while the workers are starting leaves no process or disk behind', async () => {
    const kills = isLong ? 40 : 2;
    for (let each = 0; each < kills; each++) {
      const program = start([...endless, '--set', 'storage=disk']);
      await program.untilSpawned(1 + ((1 + 3 * each) % 7));
      program.kill('SIGKILL');
      expect(await program.exit).toMatchObject({ signal: 'SIGKILL' });
      // The guard process cleans up only registered workers. Any other worker notices the kill by itself after
      // starting.
      await program.nothingLeft();
    }
  });

  test('SIGINT before the first worker has started also stops all processes', async () => {
    const program = start(endless);
    await program.waitFor(/the pace \(speed\) of the run is set to "full"/);
    program.kill('SIGINT');
    expect((await program.exit).code).toBe(130);
    await program.nothingLeft();
  });

  test('the run ends without an error when the reader of its output closes the pipe', async () => {
    const program = start([], { shell: `'${process.execPath}' '${mainPath}' ${quoted(endless)} | head -n 1` });
    expect((await program.exit).code).toBe(0);
    await program.nothingLeft();
    expect(program.stderr()).toBe('');
    expect(program.stdout()).toMatch(/run3: .*\n$/);
  });

  test('kill -9 leaves nothing behind, even if a worker is paused', async () => {
    const program = start([...endless, '--set', 'faults=[{at: 50ms, pause: 2}]']);
    await program.waitFor(/is paused/);
    expect(program.left().length).toBeGreaterThan(8);
    program.kill('SIGKILL');
    expect(await program.exit).toEqual({ code: null, signal: 'SIGKILL' });
    await program.nothingLeft();
  });
});

const quoted = (words: readonly string[]) => words.map((word) => `'${word}'`).join(' ');

describe('recordings', () => {
  const file = path.join(folder, 'run3.ndjson');

  test('--record writes a recording that replays with the same verdict', async () => {
    expect((await run('run3', '--headless', '--record', file)).code).toBe(0);
    expect(statSync(file).mode & 0o777).toBe(0o666 & ~process.umask());
    const { code, stdout, stderr } = await run('replay', file, '--headless');
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout).toMatch(/^the outcome is as expected: \d+ is decided/m);
    expect(stdout).toContain('safety holds');
    const printed = await run('replay', file, '--json');
    expect(recordsOf(printed.stdout)).toEqual(recordsOf(readFileSync(file, 'utf8')));
  });

  test('a recording in which a node is killed shortly before the end also replays with the same verdict', async () => {
    const killed = path.join(folder, 'killed.ndjson');
    const words = ['--headless', '--record', killed, '--set', 'faults=[{at: 0ms, kill: 1}]'];
    expect((await run('run3', ...words)).code).toBe(0);
    const { code, stdout } = await runHere('replay', killed, '--headless');
    expect(code).toBe(0);
    expect(stdout).not.toContain('is asked to stop');
  });

  test('a recording that is truncated in the middle of a line can be replayed', async () => {
    const text = readFileSync(file, 'utf8');
    const cut = path.join(folder, 'cut.ndjson');
    writeFileSync(cut, text.slice(0, Math.floor(text.length * 0.9)));
    const { code, stdout, stderr } = await runHere('replay', cut, '--headless');
    expect(stderr).toContain('the end of the recording is missing');
    expect([0, 4]).toContain(code); // Depending on timing, some nodes may not know the decision yet.
    expect(stdout).toMatch(/^(?:the outcome is as expected|the final outcome is unknown): /m);
  });

  test('a truncated recording gives exit code 4, and says whether the expectation had held', async () => {
    const records = recordsOf(readFileSync(file, 'utf8'));
    const begun = records.findIndex((record) => record.kind === 'step');
    const early = await runHere('replay', write('early.ndjson', records.slice(0, begun)), '--headless');
    expect(early.code).toBe(4);
    expect(early.stdout).toMatch(
      new RegExp(
        '^the final outcome is unknown: ' + 'the recording ends too early\\. Last recorded state: 0 of the \\d+ ',
        'm',
      ),
    );
    const late = await runHere('replay', write('late.ndjson', records.slice(0, -1)), '--headless');
    expect(late.code).toBe(4);
    expect(late.stdout).toMatch(/^the outcome is as expected: /m);
  });

  test('a missing record gives exit code 4', async () => {
    const records = recordsOf(readFileSync(file, 'utf8'));
    const missing = records.findIndex((record) => record.kind === 'step' && record.node === 1 && record.sequence === 3);
    const { code, stdout } = await runHere('replay', write('gap.ndjson', records.toSpliced(missing, 1)), '--headless');
    expect(code).toBe(4);
    expect(stdout).toContain('safety is unknown: the recording is missing step 3 of a1');
  });

  test('two decided values give exit code 1, with the evidence', async () => {
    const records = recordsOf(readFileSync(file, 'utf8')).map(withOtherDecision);
    const { code, stdout } = await runHere('replay', write('split.ndjson', records), '--headless');
    expect(code).toBe(1);
    expect(stdout).toMatch(/^safety is VIOLATED: \d+ violations$/m);
    expect(stdout).toMatch(/^VIOLATED agreement: /m);
  });

  test('a recording of a later version is refused', async () => {
    const [first, ...rest] = recordsOf(readFileSync(file, 'utf8'));
    const later = write('later.ndjson', [{ ...first, version: 2 } as TraceRecord, ...rest]);
    const { code, stderr } = await runHere('replay', later, '--headless');
    expect(code).toBe(2);
    expect(stderr).toMatch(/uses version 2 of the recording format/);
  });

  function write(name: string, records: readonly TraceRecord[]): string {
    const written = path.join(folder, name);
    writeFileSync(written, records.map((record) => `${recordingLine(record)}\n`).join(''));
    return written;
  }
});

/** The learner of run3 claims to have learned a different value than the clients did. */
function withOtherDecision(record: TraceRecord): TraceRecord {
  if (record.kind !== 'step' || record.node !== 4) return record;
  const effects = record.effects.map((effect) =>
    effect.type === 'decide' ? { ...effect, proposal: { ...effect.proposal, value: 'another' } } : effect,
  );
  return { ...record, effects };
}

describe('attach', () => {
  test('a second program watches the same run to its end', async () => {
    const owner = start([...endless, '--set', 'expect.within=5m', '--json']);
    const [, url = ''] = await owner.waitFor(/"url":"([^"]+)"/);
    const viewer = start(['attach', url, '--json']);
    await viewer.waitFor(/"kind":"run"/);
    owner.kill('SIGINT');
    expect((await owner.exit).code).toBe(130);
    await viewer.exit;
    await Promise.all([owner.nothingLeft(), viewer.nothingLeft()]);
    expect(recordsOf(viewer.stdout())).toEqual(recordsOf(owner.stdout()));
  });

  test('a viewer that loses its connection before the end of the run reports safety as unknown', async () => {
    const owner = start([...endless, '--set', 'expect.within=5m', '--json']);
    const [, url = ''] = await owner.waitFor(/"url":"([^"]+)"/);
    const viewer = start(['attach', url, '--headless']);
    await viewer.waitFor(/submits/);
    owner.kill('SIGKILL');
    await viewer.exit;
    expect(viewer.stdout()).toContain(
      'safety is unknown: the run was cut off: the connection to the cluster was lost before its last events arrived',
    );
    await Promise.all([owner.nothingLeft(), viewer.nothingLeft()]);
  });

  test('a viewer that misses the end of a broadcast fails no check', async () => {
    const owner = start(['multicast', '--headless', '--json', '--pace', 'slow']);
    const [, url = ''] = await owner.waitFor(/"url":"([^"]+)"/);
    const viewer = start(['attach', url, '--json']);
    await viewer.waitFor(/"kind":"step"/);
    owner.kill('SIGKILL');
    expect((await viewer.exit).code).toBe(4);
    expect(viewer.stderr()).toContain('all learned: unknown');
    expect(recordsOf(viewer.stdout()).at(-1)).toMatchObject({ kind: 'end', reason: expect.stringMatching(/^cut off/) });
    await Promise.all([owner.nothingLeft(), viewer.nothingLeft()]);
  });

  test('a wrong token is refused', async () => {
    const owner = start([...endless, '--set', 'expect.within=5m', '--json']);
    const [, url = ''] = await owner.waitFor(/"url":"([^"]+)"/);
    const { code, stdout } = await run('attach', url.replace(/.{8}$/, '00000000'), '--json');
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
    owner.kill('SIGINT');
    await owner.exit;
    await owner.nothingLeft();
  });
});
