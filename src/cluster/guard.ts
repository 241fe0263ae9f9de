/**
 * Controls the guard (guard.sh), a small sh process. If paxos-tui is killed, the guard ends all processes of the run
 * and removes the run's folder.
 */
import { spawn } from 'node:child_process';
import type { KernelDropRule } from './kernel-loss.js';

export type OrphanGuard = {
  readonly pid: number;
  addProcess(pid: number): void;
  removeProcess(pid: number): void;
  /** Adds a whole process group, given the pid of its leader, since a program may have started child processes. */
  addGroup(leader: number): void;
  removeGroup(leader: number): void;
  /** Makes the guard also kill every process whose environment contains this text, in any group. Linux only. */
  addEnvironmentMarker(text: string): void;
  /** Adds a firewall rule that the guard removes if this program is killed. */
  addKernelDropRule(drop: KernelDropRule): void;
  /** Ends the guard after this program has cleaned up by itself. Resolves when the guard has exited. */
  dismiss(): Promise<void>;
};

/**
 * Starts the guard, the clean-up process. Throws a one-sentence error if sh cannot be started. `onUnexpectedExit` is
 * called if the guard exits before this program ends it.
 *
 * The guard runs in its own session, so that it survives this process. It inherits the terminal, so that it can restore
 * the terminal's modes.
 */
export function startOrphanGuard(options: {
  readonly guardPath: string;
  /** The guard removes nothing outside of this folder. */
  readonly runtimeFolder: string;
  /** The folder that the guard removes; null if there is none. */
  readonly runFolder: string | null;
  readonly attachTerminal: boolean;
  readonly onUnexpectedExit: () => void;
}): OrphanGuard {
  const hasTerminal = options.attachTerminal && process.stdout.isTTY;
  const terminal = hasTerminal ? { words: ['terminal'], stdio: [process.stdout.fd] } : { words: [], stdio: [] };
  const child = spawn('/bin/sh', [options.guardPath, options.runtimeFolder, ...terminal.words], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore', ...terminal.stdio],
  });
  const { stdin, pid } = child;
  if (pid === undefined || stdin === null) throw new Error('could not start the cleanup process with /bin/sh');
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
  child.on('error', () => {});
  const tell = (line: string): void => {
    if (!isDone && stdin.writable) stdin.write(`${line}\n`);
  };
  /**
   * Tells the guard that this process exits normally. The guard then leaves the terminal alone, since this process
   * restores the terminal itself.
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
