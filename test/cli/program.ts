/**
 * Runs the built program as a child process with a separate temporary folder. Its descendants inherit the folder's path
 * in their environment, which lets tests find them.
 */
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { runtimeFolderPath } from '../../src/cluster/run/run-folder.js';
import { toCurrentRecord } from '../../src/schema/released-names.js';
import type { NodeId } from '../../src/paxos/ballot.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { until, within } from '../waiting.js';
import { running } from './running-programs.js';

export const mainPath = fileURLToPath(new URL('../../dist/main.js', import.meta.url));

type Exit = { readonly code: number | null; readonly signal: NodeJS.Signals | null };

export type Program = {
  readonly stdout: () => string;
  readonly stderr: () => string;
  /** Has no deadline of its own, since a search may work for minutes. See test/long-tests.ts. */
  readonly exit: Promise<Exit>;
  /** Resolves when stdout matches. Rejects if the program exits before that, or after a minute. */
  waitFor(pattern: RegExp): Promise<RegExpExecArray>;
  kill(signal: NodeJS.Signals): void;
  /** Resolves as soon as the trace shows `count` spawned workers, while the program is spawning the next one. */
  untilSpawned(count: number): Promise<void>;
  /** Returns the ids of the program's processes that are still running. */
  left(): number[];
  /** Resolves when the program's processes and run folders are gone. Rejects if any remain after a minute. */
  nothingLeft(): Promise<void>;
};

const temporaries: string[] = [];

/** Also ends the programs of tests that failed, and removes what these have left. */
export function removeTemporaryFolders(): void {
  for (const child of running.keys()) child.kill('SIGKILL');
  for (const folder of temporaries.splice(0)) rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}

/** A folder for a program's TMPDIR, which is removed after the test file. */
export function createTemporaryFolder(): string {
  const temporary = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
  temporaries.push(temporary);
  return temporary;
}

export function start(
  words: readonly string[],
  /** `isGroup`: starts the program in its own process group, and sends signals to the whole group. */
  options: { readonly shell?: string; readonly cwd?: string; readonly isGroup?: boolean } = {},
): Program {
  const temporary = createTemporaryFolder();
  const env = { ...process.env, TMPDIR: temporary, NO_COLOR: '' };
  const { cwd, isGroup = false } = options;
  const child =
    options.shell === undefined
      ? spawn(process.execPath, [mainPath, ...words], {
          env,
          stdio: ['ignore', 'pipe', 'pipe'],
          cwd,
          detached: isGroup,
        })
      : spawn('sh', ['-c', options.shell], { env, stdio: ['ignore', 'pipe', 'pipe'], cwd });
  let stdout = '';
  let stderr = '';
  const listeners = new Set<() => void>();
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
    for (const listener of listeners) listener();
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  const exit = new Promise<Exit>((resolve) => child.once('close', (code, signal) => resolve({ code, signal })));
  const seen = (): string => stdout + stderr;
  running.set(child, seen);
  void exit.then(() => running.delete(child));

  const left = () => processesWith(`TMPDIR=${temporary}`);
  return {
    stdout: () => stdout,
    stderr: () => stderr,
    exit,
    kill: (signal) => void (isGroup ? process.kill(-Number(child.pid), signal) : child.kill(signal)),
    untilSpawned: async (count) => {
      const spawned = (): number => {
        const [trace] = runFolders(temporary).map((folder) => path.join(folder, 'trace.ndjson'));
        if (trace === undefined || !existsSync(trace)) return 0;
        return readFileSync(trace, 'utf8').split('"spawned"').length - 1;
      };
      await until(() => child.exitCode !== null || spawned() >= count, {
        wanted: `${count} workers`,
        seen,
        everyMs: 1,
      });
    },
    left,
    waitFor: (pattern) => {
      const matched = new Promise<RegExpExecArray>((resolve, reject) => {
        const look = () => {
          const match = pattern.exec(stdout);
          if (match !== null) resolve(match);
        };
        listeners.add(look);
        look();
        void exit.then(() => reject(new Error(`ended without ${pattern}: ${stdout}${stderr}`)));
      });
      return within(matched, { wanted: String(pattern), seen });
    },
    nothingLeft: () => untilNothingLeft(temporary),
  };
}

/** Waits until no process has `temporary` as its TMPDIR and no run folder lies in it. Then removes it. */
export async function untilNothingLeft(temporary: string): Promise<void> {
  const seen = () => [...processesWith(`TMPDIR=${temporary}`), ...runFolders(temporary)];
  await until(() => seen().length === 0, { wanted: 'the end of all processes and run folders', seen });
  rmSync(temporary, { recursive: true });
}

/** On a busy machine, any run may end before its checker has caught up. */
const lagNotice = /^paxos-tui: checking the remaining events; .*\n/m;

/** Runs the program until it exits, and checks that it leaves no process or run folder behind. */
export async function run(...words: string[]) {
  const program = start(words);
  const { code } = await program.exit;
  await program.nothingLeft();
  return { code, stdout: program.stdout(), stderr: program.stderr().replace(lagNotice, '') };
}

export function recordsOf(stdout: string): TraceRecord[] {
  return stdout
    .trimEnd()
    .split('\n')
    .map((line) => toCurrentRecord(JSON.parse(line)));
}

/** Returns the values that each node decided in decree 0. A node that decided two values has both in its set. */
export function decisionsOf(records: readonly TraceRecord[]): Map<NodeId, Set<string>> {
  const decisions = new Map<NodeId, Set<string>>();
  for (const record of records) {
    if (record.kind !== 'step') continue;
    for (const effect of record.effects) {
      if (effect.type !== 'decide' || effect.decree !== 0) continue;
      const values = decisions.get(record.node) ?? new Set();
      decisions.set(record.node, values.add(effect.proposal.value));
    }
  }
  return decisions;
}

/** Returns the ids of processes with this environment entry. Users can inspect their own processes. */
export function processesWith(variable: string): number[] {
  if (process.platform !== 'linux') {
    // With "e", ps prints the environment after the command line.
    return execFileSync('ps', ['axeww', '-o', 'pid=,command='], { encoding: 'utf8', maxBuffer: 2 ** 28 })
      .split('\n')
      .filter((line) => `${line} `.includes(` ${variable} `))
      .map((line) => Number.parseInt(line, 10));
  }
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((pid) => {
      try {
        return readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0').includes(variable);
      } catch {
        return false; // The process has exited, or belongs to another user.
      }
    });
}

/**
 * Returns the run folders of programs whose TMPDIR is `temporary`. It does not look inside them, since they may be
 * removed at any moment.
 */
export function runFolders(temporary: string): string[] {
  const runtimeFolder = path.join(temporary, path.basename(runtimeFolderPath()));
  if (!existsSync(runtimeFolder)) return [];
  return readdirSync(runtimeFolder)
    .filter((name) => name.startsWith('run-'))
    .map((name) => path.join(runtimeFolder, name));
}
