/**
 * Decides whether the program should ignore SIGHUP, as it must under `nohup`. It cannot inherit that setting, since
 * Node.js resets every signal to its default action at startup.
 *
 * So the program looks for signs of `nohup` in the environment: `$_`, which most shells set but `sh` and `env` do not,
 * and PAXOS_TUI_NOHUP, which our start scripts set. A program without a terminal ignores SIGHUP too, since it may be
 * running under a `nohup` that left no sign.
 */
import { isatty } from 'node:tty';

export function ignoresHangUp({ _: command = '', PAXOS_TUI_NOHUP: told }: NodeJS.ProcessEnv, isTerminal = isatty) {
  return told === '1' || /(?:^|\/)nohup$/.test(command) || ![0, 1, 2].some((file) => isTerminal(file));
}
