/** Entry point of the programs for the course: `node paxos.cjs acceptor 1 CONFIG`. */
import { writeStderr } from '../../../node/process/files.js';
import { runCourseRole } from './course.js';
import { exitCodes } from '../../../cli/basics/exit-codes.js';

function exitWithError(error: unknown): never {
  const sentence = error instanceof Error ? error.message : String(error);
  writeStderr(`internal error: ${sentence.replaceAll(/\s*\n\s*/g, ' ')}`);
  if (process.env.PAXOS_TUI_STACK !== undefined && error instanceof Error) writeStderr(error.stack ?? '');
  process.exit(exitCodes.fatalError);
}

process.on('uncaughtException', exitWithError);
process.on('unhandledRejection', exitWithError);
runCourseRole(process.argv.slice(2), process.env).then((code) => process.exit(code), exitWithError);
