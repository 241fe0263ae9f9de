/** Runs vitest with the given arguments. `--quick`, `--slow` and `--long` choose a suite. */
import { execa } from 'execa';

const ownOptions = new Map([
  ['--quick', ['PAXOS_TUI_SUITE', 'quick']],
  ['--slow', ['PAXOS_TUI_SUITE', 'slow']],
  ['--long', ['PAXOS_TUI_LONG', '1']],
]);
const words = process.argv.slice(2);
const env = Object.fromEntries(words.filter((word) => ownOptions.has(word)).map((word) => ownOptions.get(word)));
let command = ['node_modules/vitest/vitest.mjs', 'run', ...words.filter((word) => !ownOptions.has(word))];
if (process.platform === 'win32') {
  process.stderr.write('The test suite needs a POSIX system, such as WSL; on Windows, the built program is tried.\n');
  command = ['scripts/try-program.mjs', '.'];
}
process.exitCode = (await execa(process.execPath, command, { stdio: 'inherit', reject: false, env })).exitCode ?? 1;
