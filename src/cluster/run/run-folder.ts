/**
 * A run's temporary folder holds the nodes' disks, the recording and the control token. It lies in a folder that only
 * the current user can read.
 */
import { chmodSync, lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { createHash, randomBytes } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import * as v from 'valibot';
import { maxOf } from '../../collections/long-lists.js';
import type { NodeId } from '../../paxos/ballot.js';
import { replicasOf } from '../../paxos/settings/log-settings.js';
import { machineBootId } from '../../system/machine-clock.js';
import { userId } from '../../schema/discovery-file.js';
import type { Preset } from '../../schema/preset.js';
import { stateOfLock, takeLock } from '../../system/folder-lock.js';
import { isOpenToOthers, temporaryFolderVariable } from '../../system/platform.js';
import { type OrphanGuard, startOrphanGuard } from './guard.js';
import type { Journal } from './journal.js';
import type { Teardown } from './teardown.js';

/** The content of `control.json`. Any process that can read this file can control the run. */
export type ControlFile = {
  readonly url: string;
  readonly controlToken: string;
  readonly pid: number;
  /** The folder in which the run was started, to which its preset's path is relative. */
  readonly workingFolder: string;
};

export type RunFolder = {
  readonly path: string;
  readonly controlFilePath: string;
  readonly tracePath: string;
  readonly dueCountsPath: string;
  /** The default place for a recording that is kept after its run. */
  readonly keptTracePath: string;
};

/**
 * Matches the name of a run folder: run-PID-KERNELID-RANDOM. KERNELID identifies the machine. PID is only informative,
 * since pids are not unique across containers.
 */
const runFolderPattern = /^run-\d+-(\w+)-\w{6}$/;
const lockFileName = 'alive';
const traceFileName = 'trace.ndjson';
/**
 * Normally a lock tells us whether a run folder is still in use. If we cannot check the lock, we remove the folder once
 * nothing in it has changed for this long.
 */
const abandonedFolderAgeMs = 3 * 24 * 3_600_000;

export function runtimeFolderPath(): string {
  return join(tmpdir(), `paxos-tui-${userId()}`);
}

/**
 * Chooses the path of a run folder, but does not create the folder. The caller must first pass the path to the clean-up
 * process. That way the folder is removed no matter when we are killed.
 *
 * Throws if the parent folder (`runtimeFolderPath`) is a symlink or belongs to another user.
 */
export function planRunFolder(): RunFolder {
  const runtimeFolder = runtimeFolderPath();
  inTemporaryFolder(() => mkdirSync(runtimeFolder, { recursive: true, mode: 0o700 }));
  assertOwnedByUser(runtimeFolder);
  const mark = randomBytes(3).toString('hex');
  const path = join(runtimeFolder, `run-${process.pid}-${kernelId()}-${mark}`);
  return {
    path,
    controlFilePath: join(path, 'control.json'),
    tracePath: join(path, traceFileName),
    dueCountsPath: join(path, 'due-counts'),
    keptTracePath: join(runtimeFolder, `trace-${mark}.ndjson`),
  };
}

/** Calls `write`. If the temporary folder is at fault, throws a sentence that names it and says what to do. */
export function inTemporaryFolder<Result>(write: () => Result): Result {
  try {
    return write();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EMFILE' || code === 'ENFILE') throw error;
    const variable = `the environment variable ${temporaryFolderVariable}`;
    // The system's message is left out. On a read-only file system, it misleadingly says "no such file or directory".
    const sentence =
      code === 'ENOSPC'
        ? `the temporary folder ${tmpdir()} is full. Free some space, or set ${variable} to another folder`
        : `cannot write to the temporary folder ${tmpdir()}. Set ${variable} to a writable folder`;
    throw new Error(sentence, { cause: error });
  }
}

/**
 * Creates the run folder, and returns a function that removes it. A lock keeps other paxos-tui processes from removing
 * the folder while this process is alive.
 */
export function makeRunFolder({ path }: RunFolder): () => Promise<void> {
  inTemporaryFolder(() => mkdirSync(path, { mode: 0o700 }));
  const lock = takeLock(join(path, lockFileName));
  return async () => {
    await rm(path, { recursive: true, force: true, maxRetries: 5, retryDelay: 20 });
    lock?.release();
  };
}

/**
 * Returns eight hex digits that identify this machine, derived from the kernel's boot id.
 *
 * Two machines may share the temporary folder. A lock (a Unix socket) held on one machine looks free on the other. So
 * each run folder's name includes this id, and we check only the locks of our own machine.
 */
function kernelId(): string {
  const name = machineBootId();
  return name === null ? 'unknown' : createHash('sha256').update(name).digest('hex').slice(0, 8);
}

export function nodeDiskFolder(runFolder: RunFolder, node: NodeId): string {
  return join(runFolder.path, `disk-${node}`);
}

/**
 * Returns the folder to which a replica of the chat app writes its log: the preset's `logFolder`, or by default a
 * subfolder of the run folder. Returns null for any other node.
 */
export function logFolderOf(runFolder: RunFolder, { configuration, logFolder }: Preset, node: NodeId): string | null {
  const { log } = configuration;
  if (log?.app !== 'chat' || !replicasOf(log).includes(node)) return null;
  return logFolder === undefined ? join(runFolder.path, 'logs') : resolve(logFolder);
}

/** Whether the nodes have disks or chat logs. */
export const nodesWriteFiles = ({ storage, configuration }: Preset): boolean =>
  storage === 'disk' || configuration.log?.app === 'chat';

export function writeControlFile(runFolder: RunFolder, control: ControlFile): void {
  const text = `${JSON.stringify(control)}\n`;
  inTemporaryFolder(() => writeFileSync(runFolder.controlFilePath, text, { mode: 0o600, flag: 'wx' }));
}

/** Returns the control file of the run that listens on this port, or null if none is found or readable. */
export async function findControlFile(port: number): Promise<ControlFile | null> {
  for await (const { control } of findLiveRuns((url) => url.port === String(port))) return control;
  return null;
}

/** Returns this user's running clusters, each with the path of its recording. */
export async function findRunningClusters(): Promise<readonly FoundCluster[]> {
  const found: FoundCluster[] = [];
  for await (const { control, path } of findLiveRuns(() => true)) {
    const url = new URL(control.url).origin;
    found.push({ url, tracePath: join(path, traceFileName), workingFolder: control.workingFolder });
  }
  return found;
}

/** `url` lacks the view token, and so gives control to this user. */
type FoundCluster = { readonly url: string; readonly tracePath: string; readonly workingFolder: string };

async function* findLiveRuns(
  isWanted: (url: URL) => boolean,
): AsyncGenerator<{ readonly control: ControlFile; readonly path: string }> {
  const runtimeFolder = runtimeFolderPath();
  try {
    assertOwnedByUser(runtimeFolder);
    for (const name of readdirSync(runtimeFolder)) {
      const path = join(runtimeFolder, name);
      const control = runFolderPattern.test(name) ? readControlFile(join(path, 'control.json')) : null;
      if (control === null || !isWanted(new URL(control.url))) continue;
      if ((await runOwnerState(runtimeFolder, name)) === 'alive') yield { control, path };
    }
  } catch {
    // `runtimeFolder` is missing or belongs to another user, so we yield no runs.
  }
}

/** Removes the folders of runs that have ended. */
export async function removeStaleRunFolders(): Promise<void> {
  const runtimeFolder = runtimeFolderPath();
  const names = readdirSync(runtimeFolder).filter((name) => runFolderPattern.test(name));
  await Promise.all(
    names.map(async (name) => {
      const path = join(runtimeFolder, name);
      const owner = await runOwnerState(runtimeFolder, name);
      if (owner === 'alive' || (owner === 'unknown' && !isAbandonedFolder(path))) return;
      await rm(path, { recursive: true, force: true });
    }),
  );
}

async function runOwnerState(runtimeFolder: string, name: string): Promise<'alive' | 'gone' | 'unknown'> {
  const [, kernel] = runFolderPattern.exec(name) ?? [];
  const state = kernel === kernelId() ? await stateOfLock(join(runtimeFolder, name, lockFileName)) : 'none';
  return state === 'none' ? 'unknown' : state === 'held' ? 'alive' : 'gone';
}

function isAbandonedFolder(path: string): boolean {
  try {
    const changedMs = [path, ...readdirSync(path).map((name) => join(path, name))].map(
      (each) => lstatSync(each).mtimeMs,
    );
    return Date.now() - maxOf(changedMs) > abandonedFolderAgeMs;
  } catch (error) {
    // Another process is removing the folder: its own run as it ends, or one that starts.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}

/** Simulates the loss of a node's disk by emptying its folder. The node creates a fresh disk at its next start. */
export function wipeDisk(folder: string): void {
  rmSync(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 20 });
  mkdirSync(folder, { mode: 0o700 });
}

/**
 * Throws unless the runtime folder belongs to this user. In a shared /tmp, another user could have created the folder
 * first, and we must not write into such a folder.
 */
function assertOwnedByUser(runtimeFolder: string): void {
  const stat = lstatSync(runtimeFolder);
  if (!stat.isDirectory())
    throw new Error(
      `${runtimeFolder} is a link or a file, but paxos-tui needs a folder there. Remove it and start again`,
    );
  if (stat.uid !== userId())
    throw new Error(
      `the folder ${runtimeFolder} belongs to another user, so paxos-tui cannot keep its temporary files there`,
    );
  if (isOpenToOthers(stat)) chmodSync(runtimeFolder, 0o700);
}

function readControlFile(path: string): ControlFile | null {
  try {
    const control: unknown = JSON.parse(readFileSync(path, 'utf8'));
    return v.is(controlFileShape, control) ? control : null;
  } catch {
    return null; // The file is missing or incomplete while a run starts or ends.
  }
}

const controlFileShape = v.object({
  url: v.string(),
  controlToken: v.string(),
  pid: v.number(),
  workingFolder: v.string(),
});

// Starts the guard, the process that cleans up if paxos-tui is killed. The guard starts before the run folder is
// created, and exits last.

export function startRunFolderGuard(options: {
  readonly guardPath: string;
  readonly folder: RunFolder;
  readonly teardown: Teardown;
  /** Returns the journal in which to write warnings. */
  readonly journal: () => Journal;
  /**
   * The second half of a warning that begins "If paxos-tui is killed now, ". For example: "the nodes might be left
   * running".
   */
  readonly leftoverWarning: string;
}): OrphanGuard {
  const { guardPath, folder, teardown, journal, leftoverWarning } = options;
  const guard = startOrphanGuard({
    guardPath,
    runtimeFolder: runtimeFolderPath(),
    runFolder: folder.path,
    attachTerminal: false,
    onUnexpectedExit: () =>
      journal().note(
        'warning',
        `a helper process has exited, but the run continues. If paxos-tui is killed now, ${leftoverWarning}`,
      ),
  });
  teardown.add(() => guard.dismiss());
  teardown.add(makeRunFolder(folder));
  return guard;
}
