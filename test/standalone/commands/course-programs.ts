/**
 * Starts the course's programs as its test harness does: through the shell scripts in a copy of course/, with one
 * shared configuration file.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { groupNames } from '../../../src/paxos/settings/groups.js';
import { freeGroups } from '../../node/fixtures/free-group.js';
import { exitOf, within } from '../../waiting.js';

export const courseFolder = fileURLToPath(new URL('../../../course', import.meta.url));

type Role = 'acceptor' | 'proposer' | 'learner' | 'learn' | 'client';

export type CourseProgram = {
  readonly pid: number;
  readonly exit: Promise<{ readonly code: number | null; readonly signal: NodeJS.Signals | null }>;
  readonly out: () => string;
  readonly err: () => string;
  /** Resolves when the program has printed `count` complete lines. Rejects if it exits first. */
  lines(count: number): Promise<void>;
  /** Resolves when standard error matches `pattern`. Rejects if the program exits first. */
  says(pattern: RegExp): Promise<void>;
  /** Writes to standard input, and leaves it open. */
  write(text: string | Buffer): void;
  end(): void;
  kill(signal: NodeJS.Signals): void;
};

export type Course = {
  readonly folder: string;
  readonly config: string;
  start(role: Role, id: number, ...words: readonly string[]): CourseProgram;
  close(): Promise<void>;
};

/** Uses multicast groups of its own, so that the programs receive no datagrams of other tests. */
export async function openCourse(): Promise<Course> {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
  cpSync(courseFolder, path.join(folder, 'implementation'), { recursive: true });
  const config = path.join(folder, 'paxos.conf');
  const groups = await freeGroups();
  writeFileSync(config, groupNames.map((name) => `${name}  ${groups[name].address} ${groups[name].port}`).join('\n'));
  const running: CourseProgram[] = [];
  return {
    folder,
    config,
    start(role, id, ...words) {
      const child = spawn(`./${role}.sh`, [`${id}`, config, ...words], {
        cwd: path.join(folder, 'implementation'),
        // A separate runtime folder, so that the programs find no dashboard.
        env: { ...process.env, TMPDIR: folder, XDG_RUNTIME_DIR: folder },
      });
      const program = programOf(child);
      running.push(program);
      return program;
    },
    async close() {
      for (const program of running) program.kill('SIGKILL');
      await Promise.all(running.map(({ exit }) => exit));
      rmSync(folder, { recursive: true });
    },
  };
}

function programOf(child: ChildProcess): CourseProgram {
  const [out, err] = [heardFrom(child.stdout), heardFrom(child.stderr)];
  child.stdin?.on('error', () => {}); // Writing fails if the program was killed.
  const exit = new Promise<{ code: number | null; signal: NodeJS.Signals | null }>((resolve) => {
    child.once('close', (code, signal) => resolve({ code, signal }));
  });
  const until = (heard: Heard, wanted: string, isThere: () => boolean): Promise<void> =>
    within(
      new Promise<void>((resolve, reject) => {
        const look = (): void => {
          if (isThere()) resolve();
        };
        heard.listeners.add(look);
        look();
        void exit.then(() => reject(new Error(`ended too soon: ${heard.text()} ${err.text()}`)));
      }),
      { wanted, seen: () => out.text() + err.text() },
    );
  return {
    pid: child.pid ?? 0,
    get exit() {
      return exitOf(exit, child.spawnargs.join(' '), () => out.text() + err.text());
    },
    out: out.text,
    err: err.text,
    lines: (count) => until(out, `${count} lines`, () => out.lines() >= count),
    says: (pattern) => until(err, String(pattern), () => pattern.test(err.text())),
    write: (text) => void child.stdin?.write(text),
    end: () => void child.stdin?.end(),
    kill: (signal) => void child.kill(signal),
  };
}

type Heard = { text(): string; lines(): number; readonly listeners: Set<() => void> };

function heardFrom(stream: NodeJS.ReadableStream | null): Heard {
  const pieces: string[] = [];
  let lines = 0;
  const listeners = new Set<() => void>();
  stream?.on('data', (bytes: Buffer) => {
    const text = bytes.toString('latin1');
    pieces.push(text);
    lines += text.split('\n').length - 1;
    for (const listener of listeners) listener();
  });
  return { text: () => pieces.join(''), lines: () => lines, listeners };
}
