/** Replicas and clients that are started by hand, as real processes. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { recordRunningApp } from '../../../src/standalone/local-app.js';
import { binaryReason } from '../../../src/system/user-text.js';
import { mainPath, type Program, start } from '../../cli/program.js';
import { freeUdpPorts } from '../../free-port.js';
import { exitOf, within } from '../../waiting.js';

let folder = '';
let ports: readonly number[] = [];
const started: Program[] = [];
const clients: { readonly kill: () => void; readonly code: Promise<number | null> }[] = [];

beforeEach(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-by-hand-'));
  ports = await freeUdpPorts(3);
  writeFileSync(path.join(folder, 'config.txt'), ports.map((port) => `localhost ${port}\n`).join(''));
});

afterEach(async () => {
  for (const program of started) program.kill('SIGKILL');
  for (const { kill } of clients) kill();
  await Promise.all([...started.splice(0).map(({ exit }) => exit), ...clients.splice(0).map(({ code }) => code)]);
  rmSync(folder, { recursive: true });
});

function startHere(words: readonly string[]): Program {
  const program = start(words, { cwd: folder });
  started.push(program);
  return program;
}

const replica = (id: number, ...words: string[]): Program =>
  startHere(['replica', '--id', String(id), '--config', 'config.txt', ...words]);

type Client = {
  readonly stdout: () => string;
  readonly stderr: () => string;
  readonly code: Promise<number | null>;
  ask(...lines: string[]): void;
  /** Closes the client's standard input. */
  end(lastBytes?: Buffer): void;
  /** Resolves when the client has printed this many lines. */
  printed(lines: number): Promise<void>;
};

function client(...words: string[]): Client {
  const child = spawn(process.execPath, [mainPath, 'client', '--config', 'config.txt', ...words], { cwd: folder });
  let stdout = '';
  let stderr = '';
  let look: () => void = () => {};
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
    look();
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  const code = new Promise<number | null>((resolve) => child.once('close', resolve));
  clients.push({ kill: () => child.kill('SIGKILL'), code });
  return {
    stdout: () => stdout,
    stderr: () => stderr,
    get code() {
      return exitOf(code, 'the client', () => stdout + stderr);
    },
    ask: (...lines) => void child.stdin.write(lines.map((line) => `${line}\n`).join('')),
    end: (lastBytes) => void child.stdin.end(lastBytes),
    printed: (lines) =>
      within(
        new Promise<void>((resolve, reject) => {
          look = () => {
            if (stdout.split('\n').length > lines) resolve();
          };
          look();
          void code.then(() => reject(new Error(`ended before line ${lines}: ${stdout}${stderr}`)));
        }),
        { wanted: `${lines} lines`, seen: () => stdout + stderr },
      ),
  };
}

test('a client executes piped lines in order, and prints their results', async () => {
  for (const id of [0, 1, 2]) replica(id, '--app', 'kv');
  const asked = client('--app', 'kv');
  asked.ask('put a 1', 'get a', '', 'append a 2', 'cas a 12 "x y"', 'get a', 'nonsense');
  asked.end();
  expect(await asked.code).toBe(0);
  expect(asked.stdout().split('\n')).toEqual([
    'ok',
    '1',
    'ok, 2 characters',
    'ok',
    '"x y"',
    'not understood: put KEY VALUE, get KEY, delete KEY, cas KEY OLD NEW or append KEY TEXT',
    '',
  ]);
  expect(asked.stderr()).toContain('line 7: try: put x 7\n');
});

test('a client stores piped text as it was written, or stops at the line that it cannot store', async () => {
  for (const id of [0, 1, 2]) replica(id, '--app', 'kv');
  const pipe = async (text: string, encoding: BufferEncoding) => {
    const asked = client('--app', 'kv');
    asked.end(Buffer.from(text, encoding));
    return [await asked.code, asked.stdout(), asked.stderr()];
  };
  const refusal = (reason: string) => [2, 'café\n', expect.stringContaining(`line 2: ${reason}`)];
  expect((await pipe('\ufeffput k café\r\nget k\r\n', 'utf16le')).slice(0, 2)).toEqual([0, 'ok\ncafé\n']);
  expect(await pipe('get k\nput k thé\ndelete k\n', 'latin1')).toEqual(refusal('expected UTF-8, found'));
  expect(await pipe('get k\nput k "a\x07b"\n', 'utf8')).toEqual(refusal('expected text, found the control character'));
  expect(await pipe('get k\n', 'utf16le')).toEqual([2, '', expect.stringContaining(`line 1: ${binaryReason}`)]);
  expect(await pipe(`get k\nput k ${'x'.repeat(7_901)}\n`, 'utf8')).toEqual(refusal('the value would be too long'));
  const [code, stdout, stderr] = await pipe('put k a\u00a0b\nput\u00a0k\u00a0c\nget\u3000k\nget k\n', 'utf8');
  expect([code, stdout]).toEqual([0, expect.stringMatching(/^ok\n(not understood.*\n){2}"?a\u00a0b"?\n$/)]);
  expect(String(stderr).match(/line \d: this line has [^,]+/g)).toEqual([
    'line 2: this line has a no-break space',
    'line 3: this line has the character \\u3000',
  ]);
  const [, , causes] = await pipe(`put k “a b”\nput k 'a b'\nput k "a b”\nput k it’s\nputt k "“a”"\n`, 'utf8');
  expect(String(causes).match(/line \d: this line has [^,]+/g)).toEqual([
    'line 1: this line has the quotation mark “',
    "line 2: this line has the quotation mark '",
    'line 3: this line has the quotation mark ”',
  ]);
});

/** The flags of `manual_client.py`. -1 means "none". */
const manualFlags = ['--msg_loss', '-1', '--skip_slot', '-1'];

test('a chat client continues after the leader is killed, and the history has its lines as typed', async () => {
  const replicas = [0, 1, 2].map((id) => replica(id, ...manualFlags));
  const asked = client('--client_id', '3', '--ip', 'localhost', '--port', '0', ...manualFlags);
  asked.ask('say cheese!', 'members of\tmy club: 3');
  await asked.printed(2);
  const leader = replicas.find((program) => /^this replica now leads/m.test(program.stdout()));
  leader?.kill('SIGKILL');
  await leader?.exit;
  expect(leader).toBeDefined();
  asked.ask('three', 'history');
  asked.end();
  expect(await asked.code).toBe(0);
  expect(asked.stdout()).toBe(
    'message 1\nmessage 2\nmessage 3\nclient 3: say cheese! | client 3: members of\tmy club: 3 | client 3: three\n',
  );
});

test('a client that gets no answer in time exits with code 1 and explains why', async () => {
  const asked = client('--app', 'kv', '--timeout', '0.5');
  asked.ask('get a');
  expect(await asked.code).toBe(1);
  expect(asked.stderr()).toMatch(
    new RegExp(
      '^paxos-tui: line 1: no answer within 0\\.5 s from the replicas at ports \\d+, \\d+ and \\d+; ' +
        'check that a majority of the replicas are running, and that they use --app kv$',
      'm',
    ),
  );
  expect(asked.stdout()).toBe('');
});

test('a client refuses a line that is too long', async () => {
  const asked = client();
  asked.ask('get a'.repeat(20_000));
  expect(await asked.code).toBe(2);
  const sentence = 'line 1: expected an operation of at most 15900 characters, found a longer line';
  expect(asked.stderr()).toBe(`paxos-tui: ${sentence}\n`);
});

test('SHUTDOWN ends a chat client, as in the older message log program', async () => {
  const asked = client();
  asked.ask('SHUTDOWN');
  expect(await asked.code).toBe(0);
});

test('a client that gets no answer from a user’s app names its file only if it knows it', async () => {
  writeFileSync(path.join(folder, 'mine.mjs'), 'export const create = () => ({}); export const apply = () => "ok";');
  onTestFinished(recordRunningApp({ ports: ports.map((port) => ({ port })) }, 'custom'));
  const adviceOf = async (...words: string[]): Promise<string> => {
    const asked = client('--timeout', '0.5', ...words);
    asked.ask('add');
    expect(await asked.code).toBe(1);
    return asked.stderr();
  };
  expect(await adviceOf()).toMatch(/ that they use the same file for --app$/m);
  expect(await adviceOf('--app', 'mine.mjs')).toMatch(/ that they use --app \S*mine\.mjs'?$/m);
});
