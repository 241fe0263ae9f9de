/** Entry point of the programs for the course: `node paxos.cjs acceptor 1 CONFIG`. */
import { exitIfNodeIsUnsupported } from '../../../system/node-version.js';
import { writeStderr } from '../../../node/process/files.js';
import { runCourseRole } from './course.js';
import { exitCodes } from '../../../cli/basics/exit-codes.js';
import { internalErrorText } from '../../../system/internal-error.js';

function exitWithError(error: unknown): never {
  writeStderr(`internal error: ${internalErrorText(error)}`);
  process.exit(exitCodes.fatalError);
}

exitIfNodeIsUnsupported();
process.on('uncaughtException', exitWithError);
process.on('unhandledRejection', exitWithError);
runCourseRole(process.argv.slice(2), process.env).then((code) => process.exit(code), exitWithError);
