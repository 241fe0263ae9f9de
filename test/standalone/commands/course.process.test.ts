/** The Paxos roles as the course requires them: separate programs, run from a copy of course/. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, statSync, watch, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type Course, courseFolder, type CourseProgram, openCourse } from './course-programs.js';
import { run } from '../../cli/program.js';

let course: Course;
beforeEach(async () => {
  course = await openCourse();
});
afterEach(() => course.close());

/** Starts the acceptors and two proposers. */
function startServers(acceptors = 3): readonly CourseProgram[] {
  const ids = Array.from({ length: acceptors }, (_, index) => index + 1);
  return [...ids.map((id) => course.start('acceptor', id)), ...[1, 2].map((id) => course.start('proposer', id))];
}

const many = (count: number, from = 0): string =>
  Array.from({ length: count }, (_, index) => `${(from + index * 7919) % 32_768}\n`).join('');

const sorted = (text: string): readonly string[] => text.trimEnd().split('\n').sort();

/** Stops all programs as the course's harness does, and expects each to exit with code 0. */
async function endAll(programs: readonly CourseProgram[]): Promise<void> {
  spawnSync('pkill', ['-f', course.config]);
  for (const program of programs) expect(await program.exit, program.err()).toEqual({ code: 0, signal: null });
}

describe('a copy of the folder is a complete implementation', () => {
  test('two learners and a late one learn the values of two clients in the same order', async () => {
    const learners = [course.start('learner', 1), course.start('learn', 2)];
    const clients = [course.start('client', 1), course.start('client', 2)];
    const servers = startServers();
    const values = ['5\n5\n\n\r\n', many(200), '\x00\xff\xfe last, without a newline'];
    clients[0]?.write(Buffer.from(values.join(''), 'latin1'));
    clients[0]?.end();
    clients[1]?.write(many(300, 1));
    const count = 205 + 300;
    await Promise.all(learners.map((learner) => learner.lines(count)));
    const late = course.start('learner', 3);
    await late.lines(count);
    const [first = ''] = learners.map((learner) => learner.out());
    expect(learners.map((learner) => learner.out())).toEqual([first, first]);
    expect(late.out()).toBe(first);
    expect(sorted(first)).toEqual(sorted(`${values.join('')}\n${many(300, 1)}`));
    await endAll([...learners, ...clients, ...servers, late]);
    expect(late.out()).toBe(first);
    expect([...servers, ...learners, ...clients].map((program) => program.err()).join('')).toBe('');
  });

  test('SIGTERM stops every role while values are being decided, and all printed lines are complete', async () => {
    const programs = [course.start('learner', 1), course.start('learner', 2), ...startServers(2)];
    const client = course.start('client', 1);
    client.write(many(20_000));
    await Promise.all(programs.slice(0, 2).map((learner) => learner.lines(500)));
    await endAll([...programs, client]);
    const [one = '', other = ''] = programs.map((program) => program.out());
    const [shorter, longer] = one.length < other.length ? [one, other] : [other, one];
    expect(longer.startsWith(shorter)).toBe(true);
    expect([one, other].every((text) => text.endsWith('\n'))).toBe(true);
  });
});

describe('the exit of one process does not affect the others', () => {
  test('a learner that was killed continues at the end of its file', async () => {
    const out = path.join(course.folder, 'learn1');
    const reference = course.start('learner', 2);
    const first = course.start('learner', 1, '--out', out);
    startServers();
    const client = course.start('client', 1);
    client.write(many(300));
    await reference.lines(300);
    first.kill('SIGKILL');
    await first.exit;
    const whole = readFileSync(out, 'latin1');
    writeFileSync(out, whole.slice(0, -2), 'latin1'); // As if killed in the middle of a line.
    const second = course.start('learner', 1, '--out', out);
    client.write(many(300, 5));
    await reference.lines(600);
    await grown(out, reference.out().length);
    second.kill('SIGTERM');
    expect(await second.exit).toEqual({ code: 0, signal: null });
    expect(readFileSync(out, 'latin1')).toBe(reference.out());
    expect(reference.out().startsWith(whole)).toBe(true);
  });

  test('a client exits at a line that is too long, after the earlier lines are decided', async () => {
    startServers();
    const learner = course.start('learner', 1);
    const client = course.start('client', 1);
    client.write(`1\n2\n${'x'.repeat(20_000)}\n3\n`);
    expect(await client.exit).toEqual({ code: 2, signal: null });
    expect(client.err()).toBe(
      'client 1: line 3 of standard input is longer than the limit of 15900 bytes. ' +
        'All earlier lines were decided. This line and later lines were not submitted\n',
    );
    await learner.lines(2);
    expect(learner.out()).toBe('1\n2\n');
  });

  test('a restarted acceptor warns that it does not vote, and the others keep deciding', async () => {
    const [first] = startServers();
    const learner = course.start('learner', 1);
    const client = course.start('client', 1);
    client.write('1\n');
    await learner.lines(1);
    first?.kill('SIGKILL');
    await first?.exit;
    const again = course.start('acceptor', 1);
    await again.says(/^acceptor 1: ignoring a message from p\d: acceptor 1 has lost its original disk\. .* not vote/m);
    client.write('2\n');
    await learner.lines(2);
    expect(learner.out()).toBe('1\n2\n');
  });
});

/** Resolves when the file has at least `bytes` bytes. */
async function grown(file: string, bytes: number): Promise<void> {
  const watcher = watch(file);
  await new Promise<void>((resolve) => {
    const look = (): void => {
      if (statSync(file).size >= bytes) resolve();
    };
    watcher.on('change', look);
    look();
  });
  watcher.close();
}

describe('a program that cannot start prints one sentence and exits with code 2', () => {
  test.each([
    ['acceptor', '0', [], 'course: expected an id from 1 to 19, found "0"'],
    [
      'client',
      '1',
      ['--loss', 'much'],
      'course: --loss: expected a ratio from 0 to 1, or from 0% to 100%, found "much"',
    ],
    [
      'learner',
      '1',
      ['--interface', '192.0.2.1'],
      'learner 1: the multicast address GROUP on the interface 192.0.2.1 cannot be used: ' +
        'the chosen network interface does not exist or is switched off; choose another interface, or switch it on',
    ],
  ] as const)('%s %s %j', async (role, id, words, sentence) => {
    const program = course.start(role, Number(id), ...words);
    expect(await program.exit).toEqual({ code: 2, signal: null });
    expect(program.err().replace(/239[.\d]+:\d+/, 'GROUP')).toBe(`${sentence}\n`);
    expect(program.out()).toBe('');
  });

  test('a config file with an invalid multicast address', async () => {
    const file = readFileSync(course.config, 'latin1');
    writeFileSync(course.config, file.replace(/^acceptors .*$/m, 'acceptors 10.0.0.1 7000'));
    const program = course.start('acceptor', 1);
    expect(await program.exit).toEqual({ code: 2, signal: null });
    expect(program.err()).toBe(
      `acceptor 1: ${course.config}:3: expected an IPv4 multicast address, ` +
        'from 224.0.0.0 to 239.255.255.255, found "10.0.0.1"\n',
    );
  });
});

describe('course-kit', () => {
  test('writes a complete implementation, and overwrites an earlier kit', async () => {
    const kit = path.join(course.folder, 'kit');
    for (const _ of ['new', 'again']) {
      expect(await run('course-kit', kit)).toEqual({
        code: 0,
        stdout: `wrote all programs to the folder ${kit}. The README.md in that folder explains how to start them\n`,
        stderr: '',
      });
    }
    expect(readdirSync(kit).sort()).toEqual([...readdirSync(courseFolder), 'LICENSE'].sort());
    const textOf = (name: string): string => readFileSync(path.join(kit, name), 'utf8');
    const bundled = new Set(textOf('paxos.cjs').match(/(?<=^\/\/ .*node_modules\/)(?:@[^/]+\/)?[^/]+/gm));
    expect(bundled).toContain('ws');
    for (const name of bundled) expect(textOf('THIRD-PARTY-LICENSES.txt')).toContain(`\n${name} `);
    const help = spawnSync(path.join(kit, 'learn.sh'), ['--help'], { encoding: 'utf8' });
    expect(help).toMatchObject({ status: 0, stderr: '' });
    expect(help.stdout).toContain('usage: ./learner.sh ID CONFIG');
  });

  test('refuses a folder that contains other files', async () => {
    const folder = path.join(course.folder, 'mine');
    mkdirSync(folder);
    writeFileSync(path.join(folder, 'thesis.txt'), '');
    const advice = 'choose a new or empty folder';
    const sentence = `${folder}: the folder is not empty (it contains thesis.txt); ${advice}`;
    expect(await run('course-kit', folder)).toEqual({ code: 2, stdout: '', stderr: `paxos-tui: ${sentence}\n` });
    expect(readdirSync(folder)).toEqual(['thesis.txt']);
  });
});
