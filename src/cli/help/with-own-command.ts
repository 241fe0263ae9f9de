/**
 * Help pages and questions.txt are written for the command `paxos-tui`. In them, a command either stands in double
 * quotes or begins an indented line.
 */
import { ownCommand } from '../../system/own-command.js';

/** An example, and the lines of explanation that continue under it. */
const examplePattern = /^( +(?:echo .*\| )?)paxos-tui( .*(?:\n {8,}.*)*)/gm;

/** Returns the page with commands that the user can paste. The explanations stay in one column. */
export function withOwnCommand(page: string, command: string = ownCommand): string {
  const shift = ' '.repeat(Math.max(0, command.length - 'paxos-tui'.length));
  return page
    .replaceAll(/"paxos-tui(?=\s)/g, () => `"${command}`)
    .replaceAll(examplePattern, (_, before, rest) => `${before}${command}${rest.replaceAll('\n', `\n${shift}`)}`);
}
