/** Starts the process that owns a cluster, and calls its functions. Only a pending call keeps our process alive. */
import { type ChildProcess, fork } from 'node:child_process';
import type { Socket } from 'node:net';
import { startFailureReason } from '../../system/system-reason.js';
import type { ConnectionListener } from '../log-client.js';
import { PaxosError } from '../paxos-error.js';
import type { Call, OwnerCalls, OwnerMessage } from './calls.js';
import { warn } from '../warnings.js';

type PendingCall = { resolve(value: unknown): void; reject(error: Error): void };

/** We keep this much from the end of the owner's standard error, where the reason for a crash is. */
const errorTailLengthMax = 2_000;

export class OwnerLink {
  readonly #owner: ChildProcess;
  readonly #pending = new Map<number, PendingCall>();
  readonly #exited: Promise<void>;
  #callCount = 0;
  /** Why no further call can be made, or null. */
  #endReason: string | null = null;

  constructor(
    ownerPath: string,
    private readonly listener: ConnectionListener,
  ) {
    // The flags of our Node.js, such as --test or --inspect, are not meant for the owner. In a process group of its
    // own, it outlives a ctrl-c for long enough to save the recording.
    this.#owner = fork(ownerPath, { execArgv: [], detached: true, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
    let errorTail = '';
    this.#owner.stderr?.setEncoding('utf8').on('data', (text: string) => {
      errorTail = (errorTail + text).slice(-errorTailLengthMax);
    });
    this.#owner.on('message', (message: OwnerMessage) => this.#receive(message));
    this.#exited = new Promise((resolve) => {
      const end = (cause: string): void => {
        this.#end(`the process that runs the cluster has ended (${cause})`);
        resolve();
      };
      this.#owner.on('error', (error) => end(startFailureReason(error)));
      this.#owner.once('exit', (code, signal) => end(signal ?? `exit code ${code} ${errorTail}`.trim()));
    });
    (this.#owner.stderr as Socket | null)?.unref();
  }

  call<Name extends keyof OwnerCalls>(name: Name, ...input: Parameters<OwnerCalls[Name]>) {
    return new Promise<unknown>((resolve, reject) => {
      if (this.#endReason !== null) throw new PaxosError(`${name}(): ${this.#endReason}`, false);
      const call: Call = { id: ++this.#callCount, name, input };
      // If sending fails, the owner has exited or never started, and that rejects the call.
      if (this.#owner.pid !== undefined) this.#owner.send(call, () => {});
      this.#pending.set(call.id, { resolve, reject });
      this.#keepAlive(true);
    }) as ReturnType<OwnerCalls[Name]>;
  }

  /** Makes the owner end its cluster. Resolves when the owner has exited. */
  async close(): Promise<void> {
    this.#end('the cluster was stopped');
    this.#keepAlive(true);
    if (this.#owner.connected) this.#owner.disconnect();
    await this.#exited;
  }

  #receive(message: OwnerMessage): void {
    if (message.type === 'records') {
      for (const record of message.records) this.listener.onRecord(record);
      return;
    }
    if (message.type === 'warning') {
      warn(message.text);
      return;
    }
    const call = this.#pending.get(message.id);
    if (call === undefined) return;
    this.#pending.delete(message.id);
    this.#keepAlive(this.#pending.size > 0);
    if (message.type === 'returned') call.resolve(message.value);
    else call.reject(message.isBadInput ? new TypeError(message.reason) : new PaxosError(message.reason, false));
  }

  #end(reason: string): void {
    if (this.#endReason !== null) return;
    this.#endReason = reason;
    this.listener.onLost(reason);
    for (const { reject } of this.#pending.values()) reject(new PaxosError(reason, true));
    this.#pending.clear();
  }

  #keepAlive(isWanted: boolean): void {
    for (const handle of [this.#owner, this.#owner.channel]) handle?.[isWanted ? 'ref' : 'unref']();
  }
}
