/**
 * The frames that have been read from WebSockets, and wait to be parsed. Each turn of the event loop handles a slice of
 * them, and none while a listener is full.
 *
 * The option `allowSynchronousEvents` of ws would handle one frame of each socket in a turn. But a frame has 1 to 500
 * records, so under load the nodes would drift apart in time. Here, the one that is furthest behind goes first.
 */
import type { WebSocket } from 'ws';
import type { Backpressure } from '../run/backpressure.js';
import { frameText } from './frames.js';

/** Returns the time of the frame's last record, if it has records. */
type FrameHandler = (text: string) => number | undefined;

export const inboxBounds = {
  /** A socket with more waiting bytes is not read. This is several slices, so that no socket runs dry within a turn. */
  socketBytes: 1024 * 1024,
  /** A socket is read even beyond `socketBytes` as long as all queues together hold no more than this. */
  sharedBytes: 0,
  /**
   * How many bytes a queue may hold beyond `sharedBytes` before its connection is closed. This limits a socket that is
   * no longer paused, after `readToEnd`. It is large enough for all that the hub may have queued for a viewer.
   */
  lastBytes: 64 * 1024 * 1024,
};
export const sliceBytes = 256 * 1024;
const sliceMs = 8;

export class Inbox {
  readonly #queues = new Set<FrameQueue>();
  #isScheduled = false;

  constructor(
    private readonly backpressure: Backpressure,
    readonly bounds = inboxBounds,
  ) {}

  get waitingBytes(): number {
    let bytes = 0;
    for (const queue of this.#queues) bytes += queue.bytes;
    return bytes;
  }

  /** The time up to which the records of all sockets are handled. It is infinite if no frame waits. */
  get handledUntilMs(): number {
    return this.#furthestBehind()?.handledUntilMs ?? Number.POSITIVE_INFINITY;
  }

  /** Passes the socket's further frames to `handle`, in order. */
  add(socket: WebSocket, handle: FrameHandler, nowMs = (): number => 0): FrameQueue {
    const queue = new FrameQueue(socket, { handle, nowMs, inbox: this });
    this.#queues.add(queue);
    void queue.finished.then(() => this.#queues.delete(queue));
    return queue;
  }

  /** Handles what waits at once, and ignores later frames. */
  close(): void {
    for (let queue = this.#furthestBehind(); queue !== null; queue = this.#furthestBehind()) queue.handleNext();
    for (const queue of this.#queues) queue.discard();
  }

  /** Call it when a queue may have a frame to handle. */
  schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.backpressure.afterRoom(() => this.#handleSlice());
  }

  #handleSlice(): void {
    this.#isScheduled = false;
    const untilMs = performance.now() + sliceMs;
    let bytes = 0;
    const next = (): FrameQueue | null => this.#furthestBehind((queue) => queue.hasRoom());
    for (let queue = next(); queue !== null; queue = next()) {
      if (this.backpressure.isFull || bytes >= sliceBytes || performance.now() > untilMs) {
        this.schedule();
        return;
      }
      bytes += queue.handleNext();
    }
  }

  #furthestBehind(counts: (queue: FrameQueue) => boolean = () => true): FrameQueue | null {
    let found: FrameQueue | null = null;
    for (const queue of this.#queues)
      if (!queue.isEmpty && counts(queue) && (found === null || queue.handledUntilMs < found.handledUntilMs))
        found = queue;
    return found;
  }
}

type QueueOptions = { readonly handle: FrameHandler; nowMs(): number; readonly inbox: Inbox };

/** The waiting frames of one socket. */
export class FrameQueue {
  /** Resolves with the close code when the socket is closed. */
  readonly closed: Promise<number>;
  /** Like `closed`, but only when no frame waits any more. */
  readonly finished: Promise<number>;
  receivedCount = 0;
  /**
   * How far this queue has got; the inbox serves the lowest value first. It is the time of the last handled record, or
   * the arrival time of a frame that found the queue empty.
   */
  handledUntilMs = 0;
  /** Whether the handler can take a frame. */
  hasRoom = (): boolean => true;
  #frames: Buffer[] = [];
  /** bytes = the sum of the lengths of #frames */
  bytes = 0;
  #isEnding = false;
  #onEmpty = (): void => {};

  constructor(
    private readonly socket: WebSocket,
    private readonly options: QueueOptions,
  ) {
    socket.on('message', this.#receive);
    this.closed = new Promise((resolve) => socket.once('close', resolve));
    this.finished = new Promise((resolve) => {
      socket.once('close', (code) => {
        this.#onEmpty = () => resolve(code);
        if (this.isEmpty) resolve(code);
      });
    });
  }

  get isEmpty(): boolean {
    return this.#frames.length === 0;
  }

  get #isFull(): boolean {
    const { inbox } = this.options;
    return this.bytes > inbox.bounds.socketBytes && inbox.waitingBytes > inbox.bounds.sharedBytes;
  }

  /** Returns the length of the frame. */
  handleNext(): number {
    const frame = this.#frames.shift();
    if (frame === undefined) return 0;
    this.bytes -= frame.length;
    this.handledUntilMs = this.options.handle(frameText(frame)) ?? this.handledUntilMs;
    if (this.socket.isPaused && !this.#isFull) this.socket.resume();
    if (this.isEmpty) this.#onEmpty();
    return frame.length;
  }

  /** Reads on without waiting for the listeners, since the other side is ending and cannot wait. */
  readToEnd(): void {
    this.#isEnding = true;
    this.socket.resume();
  }

  /** Drops the waiting frames, and all later ones. */
  discard(): void {
    this.socket.off('message', this.#receive).resume();
    this.#frames = [];
    this.bytes = 0;
    this.#onEmpty();
  }

  readonly #receive = (frame: Buffer): void => {
    if (this.isEmpty) this.handledUntilMs = this.options.nowMs();
    this.receivedCount++;
    this.#frames.push(frame);
    this.bytes += frame.length;
    const { inbox } = this.options;
    if (this.bytes > inbox.bounds.sharedBytes + inbox.bounds.lastBytes) this.socket.terminate();
    else if (this.#isFull && !this.#isEnding) this.socket.pause();
    inbox.schedule();
  };
}
