/** A WebSocket from a worker to the hub. What the kernel has no room for waits in the worker, and dies with it. */
import { EventEmitter } from 'node:events';
import type { Owner, VirtualMachine } from './machine.js';

export class Connection {
  /** The kernel delivers nothing to the hub before this time. */
  stalledUntilMs = 0;
  onWritten = (_frame: string): void => {};
  #inWorker: string[] = [];
  #inKernel: string[] = [];
  #closeCode: number | null = null;
  #isClosed = false;
  #isMoving = false;

  readonly workerEnd = Object.assign(new EventEmitter(), {
    readyState: 0,
    bufferedAmount: 0,
    send: (frame: string) => {
      this.onWritten(frame);
      this.#inWorker.push(frame);
      this.workerEnd.bufferedAmount += frame.length;
      this.#write();
    },
    close: (code: number) => {
      this.workerEnd.readyState = 2;
      this.#closeCode = code;
      this.#planMove();
    },
  });

  readonly hubEnd = Object.assign(new EventEmitter(), {
    isPaused: false,
    send: (frame: string) => void this.machine.after(0.1, () => this.workerEnd.emit('message', frame), this.worker),
    pause: () => {
      this.hubEnd.isPaused = true;
    },
    resume: () => {
      this.hubEnd.isPaused = false;
      this.#planMove();
    },
    terminate: () => {
      this.stalledUntilMs = 0;
      this.break({ isReset: true });
    },
  });

  constructor(
    private readonly machine: VirtualMachine,
    private readonly worker: Owner,
    private readonly kernelBytesMax: number,
  ) {}

  open(): void {
    this.workerEnd.readyState = 1;
    this.workerEnd.emit('open');
  }

  /** A reset loses what the kernel has taken, too. */
  break({ isReset }: { readonly isReset: boolean }): void {
    this.workerEnd.readyState = 3;
    this.#inWorker = [];
    if (isReset) this.#inKernel = [];
    this.#closeCode ??= 1006;
    this.#planMove();
  }

  #write(): void {
    while (this.#inKernel.reduce((sum, { length }) => sum + length, 0) < this.kernelBytesMax) {
      const frame = this.#inWorker.shift();
      if (frame === undefined) break;
      this.workerEnd.bufferedAmount -= frame.length;
      this.#inKernel.push(frame);
    }
    this.#planMove();
  }

  #planMove(): void {
    if (this.#isMoving || this.#isClosed) return;
    this.#isMoving = true;
    this.machine.after(Math.max(0.1, this.stalledUntilMs - this.machine.nowMs), () => this.#move(), this.machine.main);
  }

  #move(): void {
    this.#isMoving = false;
    if (this.hubEnd.isPaused) return;
    while (!this.hubEnd.isPaused && this.#inKernel.length > 0)
      this.hubEnd.emit('message', Buffer.from(this.#inKernel.shift() ?? ''));
    if (this.#inWorker.length > 0) this.machine.after(0.1, () => this.#write(), this.worker);
    else if (this.#inKernel.length === 0 && this.#closeCode !== null) {
      this.#isClosed = true;
      this.hubEnd.emit('close', this.#closeCode);
      this.machine.after(0.1, () => this.workerEnd.emit('close'), this.worker);
    }
  }
}
