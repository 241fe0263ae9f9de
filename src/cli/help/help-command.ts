/** The help: one screen for `--help`, a command's page for `help COMMAND`, and all pages for `help all`. */
import type { Command } from 'commander';
import { maxOf } from '../../collections/long-lists.js';
import { didYouMean } from '../../views/words/nearest.js';
import { presetSummaries } from '../basics/preset-summaries.js';
import { exitWithUsageError } from '../basics/say.js';
import { ownCommand } from '../../system/own-command.js';
import { withOwnCommand } from './with-own-command.js';

const referenceText = `
Examples:
  paxos-tui                            open the home screen
  paxos-tui tour                       learn Paxos in ten minutes
  paxos-tui run2                       run a preset (a ready-made cluster)
  paxos-tui run2 --set loss=20%        lose a fifth of all messages
  paxos-tui run2 --sim --seed 6        simulate it: pause, step, go back
  paxos-tui ./mine.yaml                run your own preset
  paxos-tui ./run.sh                   run the nodes that this script lists
  paxos-tui run3 --headless            print the log and a verdict
  paxos-tui run3 --json > run3.ndjson  save a recording, one event per line

Exit codes:
  0    the run had the outcome that its preset expects, such as a decision
  1    the run violated a property: a rule that Paxos must never break
  2    bad usage or input
  3    the run did not have the expected outcome
  4    the run could not be fully checked
  5    "paxos-tui check" replayed a recording, and got different results
  70   paxos-tui had an internal error
  129  the terminal was closed (SIGHUP)
  130  you pressed ctrl-c (SIGINT)
  141  the output pipe was closed
  143  another process stopped paxos-tui (SIGTERM)
`;

export function addHelpCommand(program: Command, setExitCode: (code: number) => void): void {
  const referencePage = program.helpInformation.bind(program);
  program.helpInformation = () => firstScreen(program);
  program
    .command('help')
    .description('print the options of a command; "help all" prints all help')
    .argument('[command]', 'a command, or "all"')
    .action((name: string | undefined) => {
      const command = program.commands.find((each) => each.name() === name || each.aliases().includes(name ?? ''));
      if (name === undefined) program.outputHelp();
      else if (command !== undefined) command.outputHelp();
      else if (name === 'all' || Object.hasOwn(presetSummaries, name)) {
        process.stdout.write(withOwnCommand(`${referencePage()}${referenceText}`));
        for (const each of name === 'all' ? visibleCommandsOf(program) : []) {
          process.stdout.write(`\n${'-'.repeat(80)}\n`);
          each.outputHelp();
        }
      } else {
        const guess = didYouMean(name, ['all', ...program.commands.map((each) => each.name())]);
        setExitCode(exitWithUsageError(`there is no command ${name}${guess || `; "${ownCommand} help" lists them`}`));
      }
    });
}

const visibleCommandsOf = (program: Command): Command[] => program.createHelp().visibleCommands(program);

/** With the next prompt, this fills a terminal of 24 rows. */
function firstScreen(program: Command): string {
  const leftWidth = Math.max(24, `${ownCommand} PRESET|FILE `.length);
  const rows = (heading: string, pairs: readonly (readonly [string, string])[]): string =>
    pairs
      .map(([left, right], at) => `${(at === 0 ? heading : '').padEnd(10)}${left.padEnd(leftWidth)}${right}`)
      .join('\n');
  const commands = visibleCommandsOf(program);
  const groups = [...new Set(commands.map((command) => command.helpGroup()))];
  const groupWidth = maxOf(groups.map(({ length }) => length));
  const namesIn = (group: string) => commands.filter((each) => each.helpGroup() === group).map((each) => each.name());
  return `Run a real Paxos cluster, break it, and see why it stays safe.

${rows('Usage:', [
  [ownCommand, 'open the home screen'],
  [`${ownCommand} tour`, 'learn Paxos in ten minutes, with small tasks'],
  [`${ownCommand} PRESET|FILE`, 'run a cluster'],
])}
${rows('Presets:', Object.entries(presetSummaries))}
${rows('Options:', [
  ['--set KEY=VALUE', 'change a setting, as in --set loss=20%'],
  ['--sim', 'simulate the cluster: pause, step, go back'],
  ['--headless, --json', 'no dashboard: print the events and a verdict'],
  ['--record FILE', 'save the run for replay'],
])}

Commands ("paxos-tui help COMMAND" explains one, "help all" all):
${groups.map((group) => `  ${group.padEnd(groupWidth)} ${namesIn(group).join(', ')}`).join('\n')}
`;
}
