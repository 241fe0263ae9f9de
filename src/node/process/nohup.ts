/**
 * Makes `nohup` work. `nohup` sets SIGHUP to "ignore", but Node.js undoes that at startup. So we ignore SIGHUP
 * ourselves if we see one of these signs of `nohup`:
 * - PAXOS_TUI_NOHUP is 1. The start scripts in course/ set this variable when they run under `nohup`.
 * - The variable `$_` is the path of `nohup`. Most shells set `$_`, but `sh` and the `env` command do not.
 * - The program has no terminal.
 */
import { isatty } from 'node:tty';

export function ignoresHangUp({ _: command = '', PAXOS_TUI_NOHUP: told }: NodeJS.ProcessEnv, isTerminal = isatty) {
  return told === '1' || /(?:^|\/)nohup$/.test(command) || ![0, 1, 2].some((file) => isTerminal(file));
}
