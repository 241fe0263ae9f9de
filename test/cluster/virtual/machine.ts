/** A computer with one core, in virtual time. Each timer belongs to the process that set it, and waits or dies with it. */
import { setImmediate as realTurn } from 'node:timers/promises';
import { onTestFinished, vi } from 'vitest';

export type Owner = { state: 'running' | 'stopped' | 'dead' };
type Task = { readonly owner: Owner; readonly call: () => void; atMs: number };

export class VirtualMachine {
  nowMs = 0;
  readonly main: Owner = { state: 'running' };
  #owner = this.main;
  readonly #tasks = new Set<Task>();

  /** Replaces the clocks and timers until the test ends. */
  constructor() {
    const clear = (timer?: { cancel?(): void }) => timer?.cancel?.();
    vi.stubGlobal('setTimeout', (call: () => void, ms = 0) => this.after(Math.max(1, ms), call));
    vi.stubGlobal('setImmediate', (call: () => void) => this.after(0, call));
    vi.stubGlobal('setInterval', (call: () => void, ms: number) => {
      const timer = this.after(ms, () => {
        timer.refresh();
        call();
      });
      return timer;
    });
    for (const name of ['clearTimeout', 'clearInterval', 'clearImmediate']) vi.stubGlobal(name, clear);
    vi.stubGlobal('performance', { now: () => this.nowMs });
    const { bigint } = process.hrtime;
    // No two readings are equal, as on a real clock.
    process.hrtime.bigint = () => {
      this.nowMs += 0.002;
      return BigInt(Math.round(this.nowMs * 1e6));
    };
    onTestFinished(() => {
      process.hrtime.bigint = bigint;
      vi.unstubAllGlobals();
    });
  }

  after(ms: number, call: () => void, owner = this.#owner) {
    const task = { owner, call, atMs: 0 };
    const timer = {
      refresh: () => {
        task.atMs = this.nowMs + ms;
        this.#tasks.add(task);
      },
      cancel: () => void this.#tasks.delete(task),
      unref: () => timer,
    };
    timer.refresh();
    return timer;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve, this.main));
  }

  runAs(owner: Owner, call: () => void): void {
    const before = this.#owner;
    this.#owner = owner;
    call();
    this.#owner = before;
  }

  /** Runs tasks until `work` has settled. `check` is called after each, and must end a run that is stuck. */
  async run(work: Promise<unknown>, check: () => void): Promise<void> {
    let isOver = false;
    const end = () => {
      isOver = true;
    };
    work.then(end, end);
    for (await realTurn(); !isOver; await realTurn()) {
      let next: Task | null = null;
      for (const task of this.#tasks)
        if (task.owner.state === 'running' && (next === null || task.atMs < next.atMs)) next = task;
      if (next === null) continue;
      this.#tasks.delete(next);
      this.nowMs = Math.max(this.nowMs, next.atMs);
      this.runAs(next.owner, next.call);
      check();
    }
    await work;
  }
}
