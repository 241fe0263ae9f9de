/** `paxos-tui host` with programs that misbehave, and our own replicas as hosted programs. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { mainPath, run, start } from '../cli/program.js';
import { exitOf, within } from '../waiting.js';
import { lacks } from '../needs.js';
import { readLines } from '../../src/system/input-lines.js';
import { isLong } from '../seeds.js';

const fixture = (name: string): string => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));

const hoardingEcho = `import json, sys
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    answer = {**body, 'type': body['type'] + '_ok', 'in_reply_to': body['msg_id']}
    print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': answer}))
`;

/**
 * Hosts two copies of a program from fixtures/ for two seconds. `rest` has options, then optionally `--` and the
 * program's own arguments.
 */
const host = (name: string, workload: string, ...rest: string[]) =>
  run(
    'host',
    '--headless',
    '--log-level',
    'info',
    '--bin',
    fixture(name),
    '-w',
    workload,
    '--node-count',
    '2',
    '--rate',
    '50',
    '--time-limit',
    '2',
    '--seed',
    '1',
    ...rest,
  );

describe.concurrent('the mistake of an incorrect program is reported', () => {
  test.each([
    [
      'an echo with a wrong payload',
      'misfit.mjs',
      'echo',
      ['--', 'echoes-wrong'],
      /same-payload: n\d answered "what\?" to/,
    ],
    [
      'answers of another type',
      'misfit.mjs',
      'echo',
      ['--', 'answers-otherwise'],
      /expected "type": "echo_ok", found "echo"/,
    ],
    [
      'a greeting on standard output',
      'misfit.mjs',
      'echo',
      ['--', 'greets'],
      /n\d: not JSON\. The line was: Hello, I am a node!/,
    ],
    [
      'threads that print at the same time',
      'misfit.mjs',
      'echo',
      ['--', 'interlaces'],
      /n\d: two messages in one line, perhaps because two threads printed at the same time\. The line was: \{"src"/,
    ],
  ])('%s', async (_name, program, workload, rest, sentence) => {
    const { code, stdout } = await host(program, workload, ...rest);
    expect(stdout).toMatch(sentence);
    expect(stdout).not.toContain('the outcome is as expected');
    expect(code).toBe(1);
  });
});

test.concurrent('a refused topology and an ignored option are named once', async () => {
  const { stdout, stderr } = await host('misfit.mjs', 'broadcast', '--rate', '0', '--key-count', '3');
  // The closing reason may repeat a warning.
  const log = stdout.replace(/^why: .*/m, '');
  expect(log.match(/n0 answered the "topology" message with the error .*topology is unknown here/g)).toHaveLength(1);
  expect(stderr).toContain('--key-count is ignored: it applies only if the workload (-w) is kafka or txn-*');
});

test.concurrent('a run without requests has an unknown verdict', async () => {
  const { code, stdout } = await host('misfit.mjs', 'echo', '--rate', '0');
  expect(stdout).toContain('the outcome is as expected: no request was sent');
  expect(code).toBe(4);
});

test.concurrent('the JUnit report gives the reason for an error or a failure', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-junit-'));
  const file = path.join(folder, 'report.xml');
  try {
    expect((await host('misfit.mjs', 'echo', '--junit', file, '--', 'ends-at-once')).code).toBe(3);
    expect(readFileSync(file, 'utf8')).toMatch(
      /errors="2".*<error message="n0 ended with code 3 before it answered the &quot;init&quot; message/s,
    );
    expect((await host('misfit.mjs', 'echo', '--junit', file, '--', 'echoes-wrong')).code).toBe(1);
    expect(readFileSync(file, 'utf8')).toMatch(/tests="2" failures="1".*<failure message="n\d answered &quot;what/s);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test.concurrent('a line that was cut off by a kill is not a violation', async () => {
  const faults = ['--nemesis', 'kill', '--nemesis-interval', '0.3', '--node-count', '1'];
  const { code, stdout } = await host('misfit.mjs', 'echo', ...faults, '--', 'stammers');
  expect(stdout).toContain('safety holds: no property was violated');
  expect(code).toBe(0);
});

test.concurrent('clients wait until a program that was started again has answered init', async () => {
  const faults = ['--nemesis', 'kill', '--nemesis-interval', '0.3', '--node-count', '2'];
  const { code, stdout } = await host('misfit.mjs', 'echo', ...faults, '--', 'wakes-slowly');
  expect(stdout).toContain('safety holds: no property was violated');
  expect(code).toBe(0);
});

test.concurrent('a program that crashes by itself fails the expectation', async () => {
  const { code, stdout } = await host('misfit.mjs', 'echo', '--node-count', '1', '--', 'breaks-down');
  expect(stdout).toMatch(/not as expected: n0 ended by itself \(exit 1: RangeError: no such slot\); 3 of \d+ requests/);
  expect(code).toBe(3);
});

test('a program that needs a while after a kill is waited for', async () => {
  const faults = ['--nemesis', 'kill', '--nemesis-interval', '1', '--node-count', '1'];
  const { code, stdout } = await host('misfit.mjs', 'echo', ...faults, '--', 'rests');
  expect(stdout).toContain('no answer from n0: the clients will retry for up to 30 s');
  expect(stdout).toContain('the outcome is as expected');
  expect(code).toBe(0);
});

test.concurrent('a program that answers one request late gets a hint about the cause', async () => {
  const words = ['--bin', fixture('misfit.mjs'), '-w', 'echo', '--node-count', '1', '--', 'is-behind'];
  const program = start(['host', '--headless', ...words]);
  await program.waitFor(
    /n0 answers each request only when the next one arrives\. Perhaps your program reads several lines/,
  );
  program.kill('SIGINT');
  await program.exit;
  await program.nothingLeft();
});

test.skipIf(lacks('python3'))(
  'PYTHONUNBUFFERED is not inherited, since it hides missing flushes, but can be set explicitly',
  { concurrent: true },
  async () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-hoards-'));
    const program = path.join(folder, 'hoards.py');
    writeFileSync(program, hoardingEcho);
    const hosted = `'${process.execPath}' '${mainPath}' host --headless -w echo --node-count 1 --time-limit 1`;
    const runWith = async (words: string) => {
      const started = start([], { shell: `PYTHONUNBUFFERED=1 ${hosted} ${words} '${program}'` });
      const { code } = await started.exit;
      return { code, text: started.stderr() };
    };
    try {
      const [silent, asked] = await Promise.all([
        runWith('--bin python3 --'),
        runWith('--bin env -- PYTHONUNBUFFERED=1 python3'),
      ]);
      expect(silent.text).toMatch(
        /printed nothing\. .* flush the output .*\. Setting PYTHONUNBUFFERED .* does not pass/,
      );
      expect(silent.code).toBe(3);
      expect(asked.code).toBe(0);
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
);

describe.concurrent('misbehaving programs are reported', () => {
  test.each([
    [
      'ends-in-colour',
      3,
      /n0 ended with code 3 before it answered the "init" message\. Its last output was "\\x1b\[2Jpanic/,
    ],
    [
      'ends-at-once',
      3,
      /n0 ended with code 3 before it answered the "init" message\. Its last output was "I have no configuration/,
    ],
    [
      'asks-people',
      3,
      /n0 did not answer the "init" message within 10 s\. It printed "Your name: " and may be waiting for a user/,
    ],
    ['forgets-line-ends', 3, /without a line break\. End each message with \\n\. The message was: \{.*init_ok/],
    ['never-ends-line', 3, /within 10 s\. It printed a line of more than 8 MiB/],
    ['is-silent', 3, /n0 did not answer the "init" message within 10 s\. It printed nothing\. .* flush the output/],
    ['says-nobody', 3, /n\d sends a message to "n99", but no node, client or service has that name/],
    ['escapes', 0, /\\x1b\[2J\\x1b\]0;mine\\x07 red/],
    ['storms', 0, /n\d sends? [\d,]+ messages a second, nearly all "hello".*: check for a loop that sends/],
    ['is-verbose', 0, /n\d printed a line of more than 8 MiB; the line is ignored/],
    ['chatters', 0, /more lines left out/],
  ])('%s', async (how, code, sentence) => {
    const result = await host('misfit.mjs', 'echo', '--', how);
    expect(result.stdout + result.stderr).toMatch(sentence);
    expect(result.stdout + result.stderr).not.toContain('\u001b');
    expect(result.code).toBe(code);
  });
});

test('our own replicas stay safe as hosted programs under every kind of fault', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-node-'));
  const script = path.join(folder, 'node');
  try {
    expect((await run('node', '--script', script, '--disk', 'disks')).code).toBe(0);
    const faults = ['--loss', '5%', '--nemesis', 'partition,kill,pause', '--nemesis-interval', '2', '--seed', '1'];
    const words = ['--bin', script, '--node-count', '3', '--concurrency', '2n', '--rate', '50'];
    const { code, stdout } = await run('host', '--headless', ...words, ...faults, '--time-limit', isLong ? '16' : '6');
    expect(stdout).toContain('safety holds: no property was violated');
    expect(code).toBe(0);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test.concurrent('a disk path that outlives the run causes a warning', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-node-'));
  try {
    const write = (disk: string) => run('node', '--script', path.join(folder, 'node'), '--disk', disk);
    expect((await write(path.join(folder, 'disks'))).stderr).toMatch(
      /--disk .+ is an absolute path, so data from one test is still there in the next\. Use a relative path/,
    );
    expect((await write('disks')).stderr).toBe('');
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test.concurrent('our node accepts any JSON as key or value, and refuses unknown requests', async () => {
  const node = spawn(process.execPath, [mainPath, 'node'], { stdio: ['pipe', 'pipe', 'inherit'] });
  // The readline of newer Node releases also ends a line at U+2028.
  const lines = readLines(node.stdout, 10_000);
  let id = 0;
  const ask = async (body: object): Promise<object> => {
    node.stdin.write(`${JSON.stringify({ src: 'c1', dest: 'n1', body: { ...body, msg_id: ++id } })}\n`);
    const line = await within(lines.next(), { wanted: `the answer to ${JSON.stringify(body)}`, seen: () => '' });
    const { in_reply_to: answered, ...answer } = JSON.parse(line.value?.kind === 'text' ? line.value.text : '').body;
    expect(answered).toBe(id);
    return answer;
  };
  expect(await ask({ type: 'init', node_id: 'n1', node_ids: ['n1'] })).toEqual({ type: 'init_ok' });
  const [key, value] = [{ a: [1, 'two words', '"'] }, 'ü \u007f \u2028 \\ (none) \n 🙂'];
  expect(await ask({ type: 'read', key })).toMatchObject({ type: 'error', code: 20 });
  expect(await ask({ type: 'cas', key, from: 1, to: 2 })).toMatchObject({ type: 'error', code: 20 });
  expect(await ask({ type: 'write', key, value })).toEqual({ type: 'write_ok' });
  expect(await ask({ type: 'read', key })).toEqual({ type: 'read_ok', value });
  expect(await ask({ type: 'cas', key, from: 1, to: 2 })).toMatchObject({ type: 'error', code: 22 });
  expect(await ask({ type: 'cas', key, from: value, to: null })).toEqual({ type: 'cas_ok' });
  expect(await ask({ type: 'read', key })).toEqual({ type: 'read_ok', value: null });
  expect(await ask({ type: 'txn' })).toMatchObject({ type: 'error', code: 10 });
  node.stdin.end();
  expect(await exitOf(once(node, 'exit'), 'the node', () => '')).toEqual([0, null]);
});

test.concurrent('a missing program is reported by name', async () => {
  const { code, stderr } = await run('host', '--headless', '--bin', 'no-such-program');
  expect(stderr).toContain('no-such-program cannot be started: there is no such program');
  expect(code).toBe(2);
});

// Only Linux finds children that have left their process group.
describe.skipIf(lacks('Linux')).concurrent('child processes of hosted programs are cleaned up', () => {
  test('when the run is over', async () => {
    expect((await host('misfit.mjs', 'echo', '--', 'forks')).code).toBe(0); // `run` checks for leftovers.
  });

  test.each(['SIGINT', 'SIGKILL'] as const)('after %s', async (signal) => {
    const words = ['--log-level', 'info', '--bin', fixture('misfit.mjs'), '-w', 'echo', '--', 'forks'];
    const program = start(['host', '--headless', ...words]);
    await program.waitFor(/starting the clients/);
    // paxos-tui itself, five programs with two children each, and the guard process that cleans up.
    expect(program.left().length).toBeGreaterThanOrEqual(17);
    program.kill(signal);
    await program.exit;
    await program.nothingLeft();
  });
});
