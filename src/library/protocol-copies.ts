/**
 * Fresh copies of a protocol file. Each is a new thread, where Node.js loads the file for the first time, so it shares
 * no variable, global or package with another. `src/protocols/own/commands/copy-main.ts` is the thread's program.
 */
import { errorMessageOf } from '../paxos/user-error.js';
import type { CopyWork, InCopy } from '../protocols/own/lab/service.js';
import type { UserFile } from '../schema/control.js';
import { ServingThread } from '../system/serving-thread.js';

/** `script` is the path of the thread's program, `name` is what the user typed, and `code` is what was first loaded. */
export type CopySource = { readonly script: string; readonly name: string; readonly code: UserFile };

export const startCopy = (source: CopySource): ServingThread<CopyWork> => new ServingThread(source.script, source);

export const noCopyText = (reason: string): string =>
  `${reason}. Without a fresh copy of the file, no violation is confirmed, and nodes may share its variables unnoticed`;

/** `warn` is told if there is no copy. */
export const inCopiesOf =
  (source: CopySource, warn?: (text: string) => void): InCopy =>
  (name, ...given) => {
    let copy: ServingThread<CopyWork> | undefined;
    try {
      copy = startCopy(source);
      return Reflect.apply(copy.call, copy, [name, ...given]);
    } catch (error) {
      const reason = `${source.name}: ${errorMessageOf(error)}`;
      warn?.(noCopyText(reason));
      return { ok: false, reason };
    } finally {
      copy?.end();
    }
  };
