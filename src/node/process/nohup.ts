/**
 * Decides whether the program should ignore SIGHUP. `nohup` starts a program with SIGHUP ignored, but Node.js resets
 * all signals at startup. So we guess whether we run under `nohup`, and ignore SIGHUP ourselves in three cases:
 * - PAXOS_TUI_NOHUP is 1. The start scripts in course/ set this variable when they run under `nohup`.
 * - The variable `$_` names `nohup`. Most shells set `$_`, but `sh` and `env` do not.
 * - The program has no terminal. This catches uses of `nohup` that neither variable shows.
 */
import { isatty } from 'node:tty';

export function ignoresHangUp({ _: command = '', PAXOS_TUI_NOHUP: told }: NodeJS.ProcessEnv, isTerminal = isatty) {
  return told === '1' || /(?:^|\/)nohup$/.test(command) || ![0, 1, 2].some((file) => isTerminal(file));
}
