/** A worker process that has the real link and outbox, and reports the records that it is given. */
import { EventEmitter } from 'node:events';
import { closeSync, openSync, writeSync } from 'node:fs';
import { ControlLink, type linkBounds } from '../../../src/node/control-link.js';
import type { HubToWorker, WorkerOptions } from '../../../src/schema/control.js';
import type { NodeRecord } from '../../../src/schema/trace.js';
import { elapsedSinceMs } from '../../../src/system/machine-clock.js';
import { Connection } from './connection.js';
import type { Owner, VirtualMachine } from './machine.js';

type Surroundings = {
  readonly machine: VirtualMachine;
  readonly bounds: typeof linkBounds;
  readonly kernelBytes: number;
  readonly isResetByDeath: boolean;
  /** Must make the next `new WebSocket` return the worker's end, and give the hub the other. */
  connect(connection: Connection): void;
};

export class Sender extends EventEmitter implements Owner {
  state: Owner['state'] = 'running';
  options!: WorkerOptions;
  readonly connection: Connection;
  readonly made: NodeRecord[] = [];
  /** For each record that has left the outbox: its number, and how many were made by then. */
  readonly written: { sequence: number; madeCount: number }[] = [];
  dueCount = 0;
  hasBegun = false;
  /** Whether it was ever kept from reporting for long, by its socket or by a pause that came before it could. */
  hasHung = false;
  #link: ControlLink | null = null;
  #resumeCount = 0;

  // The parts of a child process that the supervisor uses.
  readonly pid = 1;
  readonly stdin = { on: () => this.stdin, end: (text: string) => this.#start(JSON.parse(text)) };
  readonly stdio = [null, null, null, { on: () => {}, write: () => this.#resumeCount++ }];

  constructor(private readonly surroundings: Surroundings) {
    super();
    this.connection = new Connection(surroundings.machine, this, surroundings.kernelBytes);
    this.connection.onWritten = (frame) => {
      for (const { sequence } of JSON.parse(frame).records ?? [])
        this.written.push({ sequence, madeCount: this.made.length });
    };
  }

  kill(signal: string): void {
    if (this.state === 'dead') return;
    if (signal === 'SIGCONT') this.state = 'running';
    else if (signal !== 'SIGSTOP') this.#exit(signal);
    else {
      const isOutboxOverdue = (this.written.at(-1)?.sequence ?? -1) + 1 < this.dueCount;
      this.hasHung ||= this.state === 'running' && (this.connection.workerEnd.bufferedAmount > 0 || isOutboxOverdue);
      this.state = 'stopped';
    }
  }

  report(simulated: NodeRecord): void {
    const record = { ...simulated, atMs: elapsedSinceMs(this.options.runStartedAtMs) };
    this.made.push(record);
    this.surroundings.machine.runAs(this, () => this.#link?.report(record));
  }

  #start(options: WorkerOptions): void {
    this.options = options;
    const { machine, bounds, connect } = this.surroundings;
    const { node, incarnation } = options;
    const link = () => {
      connect(this.connection);
      this.#link = new ControlLink({
        url: options.hubUrl,
        token: options.controlToken,
        hello: { type: 'hello', node, incarnation, port: 1 + node, disk: '0'.repeat(16) },
        bounds,
        onDue: (count) => this.#noteDue(count),
        onFrame: (frame) => this.#handleFrame(frame),
        onLost: () => this.#exit(null),
      });
      this.connection.open();
    };
    machine.after(30, link, this);
  }

  /** A real worker keeps the file open until it exits. */
  #noteDue(count: number): void {
    const place = this.options.dueCount;
    if (place === undefined || count === this.dueCount) return;
    this.dueCount = count;
    const file = openSync(place.path, 'r+');
    writeSync(file, Float64Array.of(count), 0, 8, place.position);
    closeSync(file);
  }

  #handleFrame(frame: HubToWorker): void {
    if (frame.type === 'peers') this.hasBegun = true;
    if (frame.type === 'roll-call') this.#link?.tell({ type: 'present', atMs: frame.atMs, readMs: 0 });
    if (frame.type === 'stop') void this.#link?.close().then(() => this.#exit(null));
    if (frame.type !== 'block') return;
    if (this.#link?.flush() === false) setTimeout(() => this.#handleFrame(frame), 5);
    else {
      this.#link?.tell({ type: 'blocked', nth: frame.nth, readMs: 0 });
      if (this.#resumeCount < frame.nth) this.state = 'stopped';
    }
  }

  #exit(signal: string | null): void {
    if (this.state === 'dead') return;
    const { machine, isResetByDeath } = this.surroundings;
    this.state = 'dead';
    this.connection.break({ isReset: isResetByDeath && signal !== null });
    machine.after(2, () => this.emit('close', signal === null ? 0 : null, signal), machine.main);
  }
}
