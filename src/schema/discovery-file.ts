/**
 * When a user starts a node in a terminal, the node reads a discovery file to find the hub. The hub is the dashboard's
 * server, to which nodes report. Each file is named after its cluster, and is in the user's runtime folder. Only that
 * user may read the file, since it contains the token that controls the hub.
 */
import { chmodSync, existsSync, lstatSync, mkdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import * as v from 'valibot';
import { machineClockMs, machineClockName } from '../system/machine-clock.js';
import { isOpenToOthers } from '../system/platform.js';
import { errorReason } from '../system/system-reason.js';
import { ownCommand } from '../system/own-command.js';

export type DiscoveryRecord = {
  /** The address of the hub (the dashboard's server), with the token for viewers. */
  readonly url: string;
  readonly controlToken: string;
  /** Process id of the hub. */
  readonly pid: number;
  /**
   * The start of the run on the hub's monotonic clock. `name` identifies the clock (machine-clock.ts), and `zeroMs` is
   * the start time. Timestamps (`atMs`) are relative to `zeroMs`.
   */
  readonly clock?: { readonly name: string; readonly zeroMs: number };
  /**
   * The start of the run on the wall clock, in milliseconds since 1970. This is a fallback for processes that cannot
   * use `clock`. It is too imprecise for ordering events across processes.
   */
  readonly startedAtMs: number;
  /**
   * The highest incarnation (start count) that each node has reported, by node id. A diskless node looks up its count
   * here after a restart.
   */
  readonly starts?: { readonly [node: string]: number };
};

export type DiscoveryFile = { readonly folder: string; readonly path: string };

/** Returns the numeric id of the user. We do not use the user's name, since a user in a container may have none. */
export const userId = (): number => process.geteuid?.() ?? 0;

/**
 * Returns the two folders to search for a discovery file. New files go into the first.
 *
 * One folder is in the user's runtime directory (XDG_RUNTIME_DIR), and one is in the temporary directory. We search
 * both because the writer and the reader may choose differently: `su -` and cron do not set XDG_RUNTIME_DIR.
 */
export function discoveryFolders(): readonly [string, ...string[]] {
  const temporary = join(tmpdir(), `paxos-tui-${userId()}`, 'by-hand');
  const inRuntime = (folder: string): string => join(folder, 'paxos-tui', 'by-hand');
  // Under sudo or in a container, XDG_RUNTIME_DIR may be left over from another login and name a folder that does not
  // exist.
  const given = process.env.XDG_RUNTIME_DIR ?? '';
  return isAbsolute(given) && existsSync(given)
    ? [inRuntime(given), temporary]
    : [temporary, inRuntime(`/run/user/${userId()}`)];
}

/**
 * Returns the possible discovery files of a cluster, in the order of `discoveryFolders`. `cluster` is an id of 16
 * hexadecimal digits.
 */
export function discoveryFilesOf(cluster: string): readonly [DiscoveryFile, ...DiscoveryFile[]] {
  const fileIn = (folder: string): DiscoveryFile => ({ folder, path: join(folder, `${cluster}.json`) });
  const [first, ...others] = discoveryFolders();
  return [fileIn(first), ...others.map(fileIn)];
}

export function findRunningHub(cluster: string): DiscoveryRecord | null {
  for (const place of discoveryFilesOf(cluster)) {
    const hub = readDiscoveryFile(place);
    if (hub !== null && typeof hub !== 'string' && isProcessAlive(hub.pid)) return hub;
  }
  return null;
}

/**
 * Creates the folder to which discovery files are written (the first of `discoveryFolders`). Throws an error with a
 * one-sentence message if the folder might belong to another user.
 */
export function prepareDiscoveryFolder(): void {
  const [folder] = discoveryFolders();
  for (const each of [dirname(folder), folder]) {
    mkdirSync(each, { recursive: true, mode: 0o700 });
    const stat = lstatSync(each);
    if (!stat.isDirectory())
      throw new Error(`${each} is a link or a file, but paxos-tui needs a folder there. Remove it and start again`);
    if (stat.uid !== userId())
      throw new Error(`the folder ${each} belongs to another user, so the dashboard cannot save its address there`);
    if (isOpenToOthers(stat)) chmodSync(each, 0o700);
  }
}

/** Returns a string that changes with every write to the file, like an ETag. Returns null if there is no file. */
export function discoveryFileStamp({ path }: DiscoveryFile): string | null {
  try {
    const stat = lstatSync(path, { throwIfNoEntry: false });
    return stat === undefined ? null : `${stat.ino} ${stat.mtimeMs} ${stat.mode} ${stat.uid}`;
  } catch {
    return null; // This user has no permission to open the folder.
  }
}

/**
 * Reads a discovery file. Returns null if there is no file. Returns an error text if the file is unusable, for example
 * because other users could have read or written it.
 */
export function readDiscoveryFile(file: DiscoveryFile): DiscoveryRecord | string | null {
  const { folder, path } = file;
  try {
    const problem = permissionProblem(folder, true) ?? permissionProblem(path, false);
    if (problem !== null) return problem;
    const meeting: unknown = JSON.parse(readFileSync(path, 'utf8'));
    return isDiscoveryRecord(meeting)
      ? meeting
      : `${path} is invalid. paxos-tui creates this file so that nodes can find the dashboard. ` +
          `Remove the file and run "${ownCommand} attach" again`;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'ENOENT' ? null : `${path} cannot be read: ${errorReason(error)}`;
  }
}

function permissionProblem(path: string, isFolder: boolean): string | null {
  const stat = lstatSync(path);
  const kind = isFolder ? 'folder' : 'file';
  if (isFolder ? !stat.isDirectory() : !stat.isFile())
    return `${path} is ignored, because it is not an ordinary ${kind} (it might be a link). Remove it`;
  if (stat.uid !== userId()) return `${path} is ignored, because it belongs to another user`;
  if (!isOpenToOthers(stat)) return null;
  const mode = (stat.mode & 0o777).toString(8);
  return (
    `${path} is ignored, because other users have access to it (permissions ${mode}). Remove the ${kind} and run ` +
    `"${ownCommand} attach" again`
  );
}

/** The start of a run, as a discovery file and a dashboard's notice give it. */
export const runStartShapes = {
  startedAtMs: v.pipe(v.number(), v.finite()),
  clock: v.optional(v.object({ name: v.string(), zeroMs: v.pipe(v.number(), v.finite()) })),
};

const discoveryShape = v.object({
  url: v.pipe(
    v.string(),
    v.check((url) => URL.canParse(url) && new URL(url).hostname === '127.0.0.1'),
  ),
  controlToken: v.string(),
  pid: v.pipe(v.number(), v.safeInteger()),
  ...runStartShapes,
});

const isDiscoveryRecord = (value: unknown): value is DiscoveryRecord => v.is(discoveryShape, value);

/** Converts the cluster's start time to this process's monotonic clock. */
export function hubStartTime({ clock, startedAtMs }: DiscoveryRecord): {
  readonly name: string | null;
  readonly zeroMs: number;
} {
  // If we share the hub's monotonic clock, its start time needs no conversion.
  if (clock !== undefined && clock.name === machineClockName()) return clock;
  // With a different clock, estimate the start time from the wall clock. That is good enough for display.
  return { name: null, zeroMs: machineClockMs() - (Date.now() - startedAtMs) };
}

/**
 * Returns the next incarnation (start count) of a diskless node. The dashboard remembers the count that the node last
 * reported, and we add 1.
 */
export function nextIncarnation(cluster: string, node: number): number {
  const starts = findRunningHub(cluster)?.starts?.[node] ?? 0;
  return Number.isSafeInteger(starts) && starts >= 0 && starts < 0xffff_ffff ? starts + 1 : 1;
}

/** Whether a process with this id exists. Ids are reused, so the process may be an unrelated program. */
export function isProcessAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
