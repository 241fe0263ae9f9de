/** Moves plain data that is seldom read out of memory, into compressed temporary files. */
import { randomUUID } from 'node:crypto';
import { closeSync, openSync, readSync, unlinkSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { deflateSync, inflateSync } from 'node:zlib';
import { freeBytesAt, reservedBytes } from './free-space.js';

/** Makes a new copy of the data. `bytes` is its size without compression. */
export type Packed<Data> = (() => Data) & { readonly bytes?: number };

const unreachableFiles = new FinalizationRegistry<number>(closeSync);

/**
 * A temporary file without a name. It disappears when it is closed, when nothing can read from it any more, or when the
 * program ends, even after a crash.
 */
export class PackedFile {
  #file: number | null = null;
  length = 0;

  constructor(private readonly freeBytes = freeBytesAt) {}

  /** If the disk is nearly full, the compressed data stays in memory. */
  append<Data>(data: Data): Packed<Data> {
    const serialized = serialize(data);
    const bytes = deflateSync(serialized, { level: 1 });
    const begin = this.length;
    const read = this.#write(bytes) ? this.#rangeReader<Data>(begin, bytes.length) : memoryReader<Data>(bytes);
    return Object.assign(read, { bytes: serialized.length });
  }

  close(): void {
    unreachableFiles.unregister(this);
    if (this.#file !== null) closeSync(this.#file);
    this.#file = null;
  }

  #write(bytes: Buffer): boolean {
    if (this.freeBytes(tmpdir()) < reservedBytes) return false;
    try {
      if (this.#file === null) {
        this.#file = openUnlinkedFile();
        unreachableFiles.register(this, this.#file, this);
      }
      for (let written = 0; written < bytes.length;) {
        written += writeSync(this.#file, bytes, written, bytes.length - written, this.length + written);
      }
    } catch {
      return false; // The disk is full, or this user has no permission to write there.
    }
    this.length += bytes.length;
    return true;
  }

  /** Do not inline this into `append`: a closure created there could capture the data and keep it in memory. */
  #rangeReader<Data>(begin: number, length: number): () => Data {
    return () => {
      const found = Buffer.allocUnsafe(length);
      for (let read = 0; read < length;) {
        const more = this.#file === null ? 0 : readSync(this.#file, found, read, length - read, begin + read);
        if (more === 0) throw new Error('a temporary file of paxos-tui was truncated');
        read += more;
      }
      return unpacked(found);
    };
  }
}

/**
 * Returns a function that packs data for a run without an end. It begins a new file after `fileBytesMax`, so the disk
 * space of data that was dropped is given back.
 */
export function createPack(fileBytesMax = 16 * 1024 * 1024): <Data>(data: Data) => Packed<Data> {
  let file = new PackedFile();
  return (data) => {
    if (file.length >= fileBytesMax) file = new PackedFile();
    return file.append(data);
  };
}

const unpacked = <Data>(bytes: Buffer): Data => deserialize(inflateSync(bytes)) as Data;

function memoryReader<Data>(bytes: Buffer): () => Data {
  return () => unpacked(bytes);
}

function openUnlinkedFile(): number {
  const path = join(tmpdir(), `paxos-tui-${randomUUID()}`);
  const file = openSync(path, 'wx+', 0o600);
  unlinkSync(path);
  return file;
}
