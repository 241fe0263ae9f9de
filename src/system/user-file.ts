/** The one reader of the text files that users save: presets, cluster files, scenarios, lectures, schedules and keys. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { errorReason } from './system-reason.js';
import { type DecodedText, decodeUserText } from './user-text.js';

export type UserFile =
  | ({ readonly ok: true } & DecodedText)
  /**
   * `reason` continues a sentence that begins with "FILE: ". `beginning` is the start of a text that is too large, by
   * which a caller may recognise a file of another kind. Otherwise it is empty.
   */
  | { readonly ok: false; readonly isAbsent: boolean; readonly reason: string; readonly beginning: string };

export const kibibyte = 1024;
export const mebibyte = 1024 * kibibyte;

/** Reads a file or a pipe in any encoding that `decodeUserText` knows. Never reads much more than `bytesMax`. */
export function readUserFile(file: string, bytesMax: number): UserFile {
  const refusal = (reason: string, isAbsent = false, beginning = ''): UserFile => ({
    ok: false,
    isAbsent,
    reason,
    beginning,
  });
  try {
    const { bytes, size } = readBytes(file, bytesMax);
    const decoded = decodeUserText(bytes.subarray(0, bytesMax));
    if (bytes.length <= bytesMax)
      return decoded === null ? refusal('expected a text file, found binary data') : { ok: true, ...decoded };
    const limit = bytesMax < mebibyte ? `${bytesMax / kibibyte} KiB` : `${bytesMax / mebibyte} MiB`;
    const found = size > bytesMax ? ` (${size} bytes)` : '';
    return refusal(`this file is too large${found}; the limit is ${limit}`, false, decoded?.text);
  } catch (error) {
    const isAbsent = (error as NodeJS.ErrnoException).code === 'ENOENT';
    return refusal(isAbsent ? 'there is no such file' : `cannot be read (${errorReason(error)})`, isAbsent);
  }
}

/** Reads up to the end, or until there are more than `bytesMax` bytes. The `size` of a pipe is 0. */
function readBytes(file: string, bytesMax: number): { readonly bytes: Buffer; readonly size: number } {
  const descriptor = openSync(file, 'r');
  try {
    const chunks: Buffer[] = [];
    for (let total = 0; total <= bytesMax; ) {
      const chunk = Buffer.allocUnsafe(64 * kibibyte);
      const count = readSync(descriptor, chunk);
      if (count === 0) break;
      chunks.push(chunk.subarray(0, count));
      total += count;
    }
    return { bytes: Buffer.concat(chunks), size: fstatSync(descriptor).size };
  } finally {
    closeSync(descriptor);
  }
}
