/**
 * Controls the guard (guard.sh), a small sh process. If paxos-tui is killed, the guard ends all processes of the run
 * and removes the run's folder. On Windows, the guard is guard-main.ts.
 */
import type { Writable } from 'node:stream';
import { guardShell, spawnGuard } from '../../system/guard-process.js';
import { tryStart } from '../../system/start-process.js';
import { StartError } from '../../system/system-reason.js';
import type { KernelDropRule } from './kernel-loss.js';

export type OrphanGuard = {
  readonly pid: number;
  addProcess(pid: number): void;
  removeProcess(pid: number): void;
  /**
   * Makes the guard kill a whole process group, so that a program's child processes die too. `leader` is the pid of the
   * group leader.
   */
  addGroup(leader: number): void;
  removeGroup(leader: number): void;
  /**
   * Makes the guard (the clean-up process) also kill every process whose environment contains this text. This catches
   * processes that have left their process group. Linux only.
   */
  addEnvironmentMarker(text: string): void;
  /** Registers a firewall rule, so that the guard removes the rule if paxos-tui is killed. */
  addKernelDropRule(drop: KernelDropRule): void;
  /** Ends the guard process. Call it after paxos-tui's own clean-up. Resolves when the guard has exited. */
  dismiss(): Promise<void>;
};

/**
 * Starts the guard, the process that cleans up if paxos-tui is killed. Throws a `StartError` if it cannot be started.
 */
export function startOrphanGuard(options: {
  readonly guardPath: string;
  /** The guard removes nothing outside of this folder. */
  readonly runtimeFolder: string;
  /** The folder to remove if paxos-tui is killed; null if there is none. */
  readonly runFolder: string | null;
  /** Whether the guard inherits the terminal, so that it can restore the terminal modes. */
  readonly attachTerminal: boolean;
  /** Called if the guard exits before `dismiss` is called. */
  readonly onUnexpectedExit: () => void;
}): OrphanGuard {
  const terminalDescriptor = options.attachTerminal && process.stdout.isTTY ? process.stdout.fd : null;
  const start = tryStart(() => spawnGuard({ ...options, terminalDescriptor }));
  if (start.child === null)
    throw new StartError(`could not run ${guardShell}, which paxos-tui needs to clean up after a run`, start.failure);
  const { child, pid } = start;
  const stdin = child.stdin as Writable;
  let isDone = false;
  const gone = new Promise<void>((resolve) => {
    child.once('exit', () => {
      process.off('exit', leave);
      if (!isDone) options.onUnexpectedExit();
      resolve();
    });
  });
  // If a write fails, the guard has exited. `onUnexpectedExit` reports this, so the error is ignored here.
  stdin.on('error', () => {});
  const tell = (line: string): void => {
    if (!isDone && stdin.writable) stdin.write(`${line}\n`);
  };
  /**
   * Tells the guard not to restore the terminal. Called on a normal exit, where paxos-tui restores the terminal itself.
   */
  const leave = (): void => tell('leave');
  process.on('exit', leave);
  if (options.runFolder !== null) tell(`folder ${options.runFolder}`);
  return {
    pid,
    addProcess: (worker) => tell(`add ${worker}`),
    removeProcess: (worker) => tell(`remove ${worker}`),
    addGroup: (leader) => tell(`add -${leader}`),
    removeGroup: (leader) => tell(`remove -${leader}`),
    addEnvironmentMarker: (text) => tell(`mark ${text}`),
    addKernelDropRule: ({ address, port, probabilityText }) => tell(`drop ${address} ${port} ${probabilityText}`),
    dismiss: () => {
      tell('done');
      isDone = true;
      stdin.end();
      return gone;
    },
  };
}
