/** Asks the system what is at a path that a user has given. */
import { accessSync, type Stats, statSync } from 'node:fs';
import { errorReason } from './system-reason.js';

/**
 * `refusal` is the system's reason if it cannot look at the path, such as "permission denied". Both fields are null if
 * nothing is there.
 */
type Look = { readonly stats: Stats | null; readonly refusal: string | null };

export function lookAt(path: string): Look {
  try {
    return { stats: statSync(path), refusal: null };
  } catch (error) {
    return { stats: null, refusal: (error as NodeJS.ErrnoException).code === 'ENOENT' ? null : errorReason(error) };
  }
}

export const isFile = (path: string): boolean => lookAt(path).stats?.isFile() === true;

/** The system's reason why this user lacks the rights in `mode`, such as `constants.W_OK`. Null if they have them. */
export function accessRefusal(path: string, mode: number): string | null {
  try {
    accessSync(path, mode);
    return null;
  } catch (error) {
    return errorReason(error);
  }
}
