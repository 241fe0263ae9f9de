/**
 * A file in which each worker notes how many of its records were due to be sent. Records that wait in a worker or in
 * its socket die with it, and leave no gap in the numbers. The file outlives the worker, and shows that loss.
 */
import { closeSync, openSync, readSync, writeSync } from 'node:fs';

export type DueCountPlace = { readonly path: string; readonly position: number };

export type DueCount = { readonly place: DueCountPlace; read(): number };

/** The supervisor's side. Each process that it starts gets the next eight bytes. */
export class DueCounts {
  readonly #file: number;
  #bytes = 0;

  constructor(private readonly path: string) {
    this.#file = openSync(path, 'wx+', 0o600);
  }

  add(): DueCount {
    const count = new Float64Array(1);
    const position = this.#bytes;
    this.#bytes += writeSync(this.#file, count, 0, count.byteLength, position);
    const read = (): number => {
      readSync(this.#file, count, 0, count.byteLength, position);
      return count[0] ?? 0;
    };
    return { place: { path: this.path, position }, read };
  }

  close(): void {
    closeSync(this.#file);
  }
}

/** The worker's side. Returns a function that replaces its count. */
export function openDueCount({ path, position }: DueCountPlace): (count: number) => void {
  const file = openSync(path, 'r+');
  const written = new Float64Array(1);
  return (count) => {
    if (count === written[0]) return;
    written[0] = count;
    writeSync(file, written, 0, written.byteLength, position);
  };
}
