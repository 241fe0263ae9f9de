/** Tells the sources of a run's records, its sockets and pipes, whether a listener is full. They read nothing then. */
import type { Readable } from 'node:stream';

/**
 * After a chunk of at least this size, a pipe is paused until a later turn of the event loop. Otherwise Node.js would
 * read up to 2 MiB from it in one turn.
 */
const longChunkBytes = 16 * 1024;

export class Backpressure {
  /** Each listener that is full, with the newest promise that it has returned. */
  readonly #full = new Map<object, Promise<unknown>>();
  readonly #waiting: (() => void)[] = [];
  #isLifted = false;
  #fullSinceMs = 0;
  #earlierFullMs = 0;

  get isFull(): boolean {
    return this.#full.size > 0;
  }

  /** For how long the sources were not read, in all. Their silence in that time means nothing. */
  fullMs(): number {
    return this.#earlierFullMs + (this.isFull ? performance.now() - this.#fullSinceMs : 0);
  }

  /** Takes what a listener has returned. If that is a promise, the listener is full until it settles. */
  observe(listener: object, result: unknown): void {
    if (!(result instanceof Promise) || this.#isLifted || this.#full.get(listener) === result) return;
    if (!this.isFull) this.#fullSinceMs = performance.now();
    this.#full.set(listener, result);
    void result.finally(() => {
      if (this.#full.get(listener) === result) this.forget(listener);
    });
  }

  forget(listener: object): void {
    if (!this.#full.delete(listener) || this.isFull) return;
    this.#earlierFullMs += performance.now() - this.#fullSinceMs;
    for (const read of this.#waiting.splice(0)) setImmediate(read);
  }

  /**
   * Turns backpressure off for good. Call it only when the sources are ending: they have a limited amount left, so it
   * is safe to read it all without waiting for the listeners.
   */
  lift(): void {
    this.#isLifted = true;
    for (const listener of this.#full.keys()) this.forget(listener);
  }

  /** Calls `read` once there has been room, and never at once. Another source may have taken that room by then. */
  afterRoom(read: () => void): void {
    if (this.isFull) this.#waiting.push(read);
    else setImmediate(read);
  }

  /**
   * Lets a pipe deliver one chunk each time there is room, so that no pipe starves. Returns a function after which the
   * pipe is read to its end.
   */
  throttle(pipe: Readable): () => void {
    const onChunk = ({ length }: Buffer): void => {
      if (!this.isFull && length < longChunkBytes) return;
      pipe.pause();
      this.afterRoom(() => pipe.resume());
    };
    pipe.on('data', onChunk);
    return () => void pipe.off('data', onChunk).resume();
  }
}
