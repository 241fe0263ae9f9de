/** The part of the command line that the web page's address shares: general options, presets, lessons and errors. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Command, CommanderError, Help, InvalidArgumentError, Option } from 'commander';
import { didYouMean } from '../views/words/nearest.js';
import { addAskCommand } from './play/ask-command.js';
import { addLectureCommand } from './play/lecture-command.js';
import { addPlayCommand } from './play/play-command.js';
import { reportOptionsWithoutEffect } from './run-kinds.js';
import { runPreset } from './run/run.js';
import { addTourCommand } from './play/tour-command.js';
import { paceNames } from '../faults/pace.js';
import { otherSystemAdvice } from '../preset/foreign/other-commands.js';
import { isSeedText, seedMax } from '../system/seed.js';
import { sentenceLevels } from '../views/sentences/sentence.js';
import { withOwnCommand } from './help/with-own-command.js';
import { appNames } from '../paxos/settings/app.js';
import { exitCodes } from './basics/exit-codes.js';
import type { Installation } from './basics/installation.js';
import type { RunOptions } from './basics/run-options.js';
import { exitWithUsageError } from './basics/say.js';
import { addGalleryCommand } from './prove/gallery-command.js';

const wholeSentenceCode = 'paxos-tui.wholeSentence';

/** A hook of the parser throws this to refuse the command line. */
export const usageError = (sentence: string): CommanderError =>
  new CommanderError(exitCodes.badInput, wholeSentenceCode, sentence);

/** Resolves to null if a command has run, and to the exit code after the help or a usage error. */
export async function parseAndRun(
  program: Command,
  words: readonly string[],
  installation: Installation,
): Promise<number | null> {
  try {
    await program.parseAsync(words, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.code === wholeSentenceCode) return exitWithUsageError(error.message);
    return error.exitCode === 0
      ? exitCodes.success
      : exitWithUsageError(usageErrorText(error, program, words, installation));
  }
  return null;
}

/** Adds the action for a preset, and the commands that need no processes. */
export function addLessonCommands(
  program: Command,
  installation: Installation,
  setExitCode: (code: number) => void,
): void {
  program.hook('preAction', reportOptionsWithoutEffect);
  program.action(async (nameOrPath: string | undefined) => {
    setExitCode(await runPreset(nameOrPath ?? null, program.opts<RunOptions>(), installation));
  });

  program.commandsGroup('Learn and teach:');
  addTourCommand(program, installation, setExitCode);
  addAskCommand(program, installation, setExitCode);
  addLectureCommand(program, installation, setExitCode);
  addPlayCommand(program, installation, setExitCode);
  addGalleryCommand(program, installation, setExitCode);
}

/** Returns an error message of the `commander` library as one line, without its prefix. */
function usageErrorText(
  { code, message }: CommanderError,
  program: Command,
  words: readonly string[],
  { presetsFolder }: Installation,
): string {
  const [word = ''] = words;
  const isCommand = program.commands.some((command) => [command.name(), ...command.aliases()].includes(word));
  const advice = isCommand && word !== 'sim' ? null : otherSystemAdvice(words);
  if (advice !== null && (code === 'commander.excessArguments' || code === 'commander.unknownOption')) return advice;
  if (code === 'commander.excessArguments') {
    const names = program.commands.map((command) => command.name());
    const isKnown = names.includes(word) || existsSync(join(presetsFolder, `${word}.yaml`));
    const guess = isKnown ? '' : didYouMean(word, names);
    if (guess !== '') return `there is no command ${word}${guess}`;
    const [, expected, found] = /Expected (\d+) arguments? but got (\d+)/.exec(message) ?? [];
    return `too many arguments: expected ${expected}, found ${found}; see --help`;
  }
  if (code === 'commander.missingMandatoryOptionValue') {
    const options = program.commands.find((command) => command.name() === word)?.options ?? [];
    const { long, argChoices } = options.find(({ flags }) => message.includes(`'${flags}'`)) ?? {};
    if (argChoices !== undefined) return `add the option ${long} with one of these values: ${argChoices.join(', ')}`;
  }
  const [first = '', ...rest] = message.replace(/^error: /, '').split('\n');
  const hint = rest.map((line) => line.replace(/^\(Did you mean (.*)\?\)$/, '; did you mean $1?')).join('');
  const sentence = usageErrorRewrites.reduce((text, [from, to]) => text.replace(from, to), first.replace(/\.$/, ''));
  return `${sentence}${hint === '' ? '; see --help' : hint}`;
}

/**
 * Rewrites for the error messages of the `commander` library, as [pattern, replacement]. By our convention, an error
 * about an option begins with the option and its value.
 */
const usageErrorRewrites: readonly (readonly [RegExp, string])[] = [
  [/^option '(--[\w-]+)[^']*' argument '(.*)' is invalid\. /s, '$1 $2: '],
  [/^command-argument value '(.*)' is invalid for argument '(.*)'\. /s, '$2 $1: '],
  [/: Allowed choices are /, ': expected one of '],
  [/^option '(.*)' argument missing$/, '$1: this option needs a value'],
  [/^required option '(.*)' not specified$/, '$1 is missing'],
  [/^missing required argument '(.*)'$/, 'missing argument: $1'],
];

/** Describes an option in the help. Its choices get a sentence of their own, instead of "(choices: ...)". */
function optionDescription(option: Option): string {
  const text = new Help().optionDescription(option);
  return text.replace(/ \(choices: (.*?)(?:, (default: .*))?\)$/, (_, choices: string, fallback?: string) => {
    return `. Possible values: ${choices.replaceAll('"', '')}${fallback === undefined ? '' : ` (${fallback})`}`;
  });
}

// Creates the command-line parser. It defines the options for running a cluster, which most commands accept.

export function createProgram(version: string): Command {
  const collect = (value: string, before: readonly string[]) => [...before, value];
  return new Command('paxos-tui')
    .configureHelp({ optionDescription })
    .description('A laboratory for Paxos in the terminal: run a real cluster, break it, and see why it stays safe.')
    .argument(
      '[preset]',
      'the cluster to run: the name of a preset (see "paxos-tui presets"), ' +
        'or a file such as preset.yaml, run.sh, hosts.txt, config.txt or paxos.conf, or your own protocol, such as raft.mjs',
    )
    .option(
      '--headless',
      'no dashboard: print the events and a verdict. ' +
        'The run ends as soon as it fails or reaches its goal, such as a decision',
    )
    .option('--json', 'no dashboard: print each event as a line of JSON, and the verdict on stderr')
    .option('--set <key=value>', 'change a setting of the preset for this run; may be repeated', collect)
    .setOptionValueWithSource('set', [], 'default') // `.default([])` would show up in --help.
    .addOption(
      new Option(
        '--pace <pace>',
        'speed of the run. "full" is real time; the others are slow motion (default: depends on the preset)',
      ).choices(paceNames),
    )
    .option('--sim', 'simulate the cluster instead of starting real processes')
    .option('--paused', 'start with the cluster paused: Right takes a step, and Z resumes')
    .option(
      '--app <app>',
      `app that the replicas run: ${appNames.join(', ')}, or a file with your own state machine`,
      parseApp,
    )
    .option('--seed <number>', 'seed for all random choices, such as faults and timeouts', parseSeed)
    .option('--record <file>', 'save all events of the run to this file')
    .option('--steps <recording>', 'with a protocol file of your own: replay the steps of this recording')
    .addOption(
      new Option(
        '--netem <where>',
        'with "--netem kernel", Linux drops the messages, instead of paxos-tui. Normally, the loss is simulated. ' +
          'Needs root, and a preset that uses multicast',
      ).choices(['kernel']),
    )
    .addOption(
      new Option('--log-level <level>', 'print only log lines that are at least this important')
        .choices(sentenceLevels)
        .default('info'),
    )
    .option('--no-color', 'no colours (same as setting NO_COLOR)')
    .option('--ascii', 'draw with ASCII characters only (default: depends on the terminal and locale)')
    .option('--no-ascii', 'always draw with Unicode lines and arrows, whatever the locale')
    .version(version, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print this help')
    .helpCommand(false)
    .exitOverride()
    .configureOutput({
      writeOut: (page) => void process.stdout.write(withOwnCommand(page)),
      outputError: () => {}, // We print errors ourselves, as one sentence.
    });
}

/** A file stays its path until `loadAppOption` has loaded it. */
function parseApp(text: string): string {
  if (/[./]/.test(text) || appNames.some((name) => name === text)) return text;
  throw new InvalidArgumentError(`expected one of ${appNames.join(', ')}, or a file such as ./counter.js`);
}

function parseSeed(text: string): string {
  if (isSeedText(text)) return text;
  throw new InvalidArgumentError(`expected a whole number from 0 to ${seedMax}`);
}
