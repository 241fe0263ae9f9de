/** paxos-tui key FILE: writes the key that replicas and clients on several hosts share. */
import { writeErrorReason } from '../../system/line-file.js';
import { exitCodes } from '../../cli/basics/exit-codes.js';
import { exitWithUsageError } from '../../cli/basics/say.js';
import { writeKeyFile } from '../hosts/hosts.js';

export function createKeyFile(file: string): number {
  try {
    writeKeyFile(file);
  } catch (error) {
    return exitWithUsageError(`${file} was not created: ${writeErrorReason(error)}`);
  }
  process.stdout.write(
    `Wrote a new secret key to ${file}. Copy this file to every host, and pass it to each node with --key.\n`,
  );
  return exitCodes.success;
}
