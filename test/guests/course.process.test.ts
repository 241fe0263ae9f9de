/** Hosts unmodified course programs: paxos-tui's own implementation, and incorrect ones. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { portSharingOptions } from '../../src/guests/course/port-sharing.js';
import { mainPath, run, start } from '../cli/program.js';
import { lacks } from '../needs.js';
import { isLong } from '../seeds.js';

const student = fileURLToPath(new URL('fixtures/course', import.meta.url));
const ours = fileURLToPath(new URL('../../course', import.meta.url));
/** Outside `test:long`, skips cases that other tests cover too or that take most of a minute. */
const isForEachRun = ([name]: readonly [string, ...(readonly unknown[])]): boolean =>
  isLong || !['ours', 'deaf'].includes(name);
let folder: string;

beforeAll(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-hosted-course-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Creates a student's folder. The parameter `way` names the mistake that its programs make. */
function folderOf(way: string, name = way): string {
  const own = path.join(folder, name);
  cpSync(student, own, { recursive: true });
  writeFileSync(path.join(own, 'way'), way);
  return own;
}

/** Runs `paxos-tui host`. The long time limit only catches hangs: a run ends by itself, even on a busy machine. */
const host = (programs: string, ...rest: string[]) => run(...wordsFor(programs), '--time-limit', '500', ...rest);
const wordsFor = (programs: string): readonly string[] => [
  'host',
  '--headless',
  '--log-level',
  'info',
  '--course',
  programs,
  '--values',
  '20',
  '--settle',
  '0.3',
];

// Without a network of their own, the datagrams of these programs could leave the machine.
const inPrivate = describe.skipIf(lacks('a private network'));

inPrivate.concurrent('correct programs pass', () => {
  const programs = [
    ['ours', ours, []],
    ['ours, whatever is lost', ours, ['--loss', '10%', '--latency', '5', '--latency-dist', 'uniform']],
    ["a student's", student, []],
  ] as const;
  test.each(programs.filter(isForEachRun))('%s', async (_name, programs, rest) => {
    const { code, stdout, stderr } = await host(programs, ...rest);
    expect(stdout + stderr).toContain(
      'the outcome is as expected: l1 and l2 learned all 40 submitted values, in the same order',
    );
    expect(code).toBe(0);
  });

  test.skipIf(lacks('python3'))(
    'in Python, with scripts that have no #! line, one of them not executable',
    async () => {
      const { code, stdout } = await host(fileURLToPath(new URL('fixtures/course-python', import.meta.url)));
      expect(stdout).toContain(
        'client.sh is not executable, but paxos-tui can still run it. ' +
          'To get rid of this warning, run: chmod +x client.sh',
      );
      expect(stdout).toContain(
        'the outcome is as expected: l1 and l2 learned all 40 submitted values, in the same order',
      );
      expect(code).toBe(0);
    },
  );

  test.skipIf(lacks('python3'))(
    'in the edition without scripts, where clients receive the messages for learners',
    async () => {
      const { code, stdout } = await host(fileURLToPath(new URL('fixtures/course-main', import.meta.url)));
      expect(stdout).toContain(
        'the outcome is as expected: l1 and l2 learned all 40 submitted values, in the same order',
      );
      expect(code).toBe(0);
    },
  );

  test.runIf(isLong)('our own programs learn nothing without a quorum', async () => {
    const { code, stdout } = await host(ours, '--acceptors', '1', '--time-limit', '3');
    expect(stdout).toContain('the outcome is as expected: nothing was decided for 3 s');
    expect(code).toBe(0);
  });
});

inPrivate.concurrent('the mistake of an incorrect program is reported', () => {
  const programs = [
    ['bytes', [], 1, /only-submitted: l\d printed "b'\d+'", which is a Python bytes object\. Make your learner print/],
    ['words', [], 1, /printed "Learned value: \d+", with extra text next to the value/],
    ['long-lines', [], 1, /l\d printed far more than the clients submit, so its further output is ignored/],
    ['twice', [], 1, /once-each: l\d printed "\d+" twice, but clients submitted that value only once/],
    [
      'right',
      ['--acceptors', '1'],
      1,
      /needs-quorum: l\d learned "\d+" without a quorum\. .* never had the 2 running acceptors that a quorum needs/,
    ],
    ['right', ['--values', '0', '--time-limit', '1'], 4, /safety is unknown: no learner printed a value/],
    ['ends', [], 3, /a\d failed to start: acceptor.sh ended with code 1 .* Its last output was "ModuleNotFoundError/],
    ['deaf', [], 3, /a\d did not start listening for multicast messages within \d+ s/],
  ] as const;
  test.each(programs.filter(isForEachRun))('%s %j', async (way, rest, expected, sentence) => {
    const { code, stdout, stderr } = await host(folderOf(way), ...rest);
    expect(stdout + stderr).toMatch(sentence);
    expect(code).toBe(expected);
  });

  test('a learner that prints many short lines is ignored after the limit', async () => {
    const program = start([...wordsFor(folderOf('many-lines')), '--log-level', 'warning', '--time-limit', '500']);
    await program.waitFor(/l1 printed far more than the clients submit/);
    program.kill('SIGINT');
    await program.exit;
    expect(program.stdout().match(/printed far more/g)).toHaveLength(1);
  });

  test('unflushed output is reported during the run, and the warning is withdrawn when it arrives', async () => {
    const flushFile = path.join(folder, 'flush');
    const programs = folderOf(`hoards until ${flushFile}`, 'prints late');
    const recording = path.join(folder, 'withdrawn.ndjson');
    const program = start([
      ...wordsFor(programs),
      '--log-level',
      'warning',
      '--time-limit',
      '500',
      '--record',
      recording,
    ]);
    const [warning] = await program.waitFor(/l\d received \d+ messages but has printed nothing yet.*/);
    expect(warning).toContain('perhaps it is waiting for a lost message');
    expect(warning).not.toContain('PYTHON');
    writeFileSync(flushFile, '');
    await program.waitFor(/no longer true: l\d received \d+ messages but has printed nothing yet/);
    expect((await program.exit).code).toBe(0);
    expect(readFileSync(recording, 'utf8')).toMatch(/"withdraws":"l\d received/);
  });
});

test('where no private network can be created, the errors of the attempts are not shown', async () => {
  writeFileSync(path.join(folder, 'unshare'), '#!/bin/sh\necho "unshare: not permitted" >&2; exit 1', { mode: 0o755 });
  // Where multicast stays on the machine anyway, this program starts, and fails at once.
  const words = [process.execPath, mainPath, ...wordsFor(folderOf('ends', 'unshared'))].map((word) => `'${word}'`);
  const program = start([], { shell: `PATH='${folder}':$PATH exec ${words.join(' ')}` });
  await program.exit;
  expect(program.stdout() + program.stderr()).toMatch(/--may-leave|cannot create a private network/);
  expect(program.stderr()).not.toContain('unshare:');
});

test('the relay uses the port sharing options that the platform supports', () => {
  expect(portSharingOptions('linux')).toEqual({ reuseAddr: true, reusePort: true });
  expect(portSharingOptions('darwin')).toEqual({ reuseAddr: true, reusePort: false });
});

inPrivate.concurrent('child processes of hosted programs are cleaned up', () => {
  test('when the run is over', async () => {
    expect((await host(folderOf('leaves'))).code).toBe(0); // `run` checks for leftover processes.
  });

  test.each(['SIGINT', 'SIGKILL'] as const)('after %s', async (signal) => {
    const words = ['--log-level', 'info', '--course', folderOf('leaves'), '--settle', '60'];
    const program = start(['host', '--headless', ...words]);
    await program.waitFor(/all programs are ready/);
    // Seven programs with one child each, the relay and the guard.
    expect(program.left().length).toBeGreaterThanOrEqual(16);
    program.kill(signal);
    await program.exit;
    await program.nothingLeft();
  });
});
