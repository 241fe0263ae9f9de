/** paxos-tui key FILE: writes the key that replicas and clients on several hosts share. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { keyBytes } from '../../by-hand/cluster-key.js';
import { writeErrorReason } from '../../schema/system/line-file.js';
import { exitCodes } from '../basics/exit-codes.js';
import { exitWithUsageError } from '../basics/say.js';

export function createKeyFile(file: string): number {
  try {
    writeFileSync(file, `${randomBytes(keyBytes).toString('hex')}\n`, { flag: 'wx', mode: 0o600 });
  } catch (error) {
    return exitWithUsageError(`${file} was not created: ${writeErrorReason(error)}`);
  }
  process.stdout.write(
    `Wrote a new secret key to ${file}. Copy this file to every host, and pass it to each node with --key.\n`,
  );
  return exitCodes.success;
}
