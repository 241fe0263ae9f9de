/** Runs the words of the page's address, such as `#tour practice --seed 7`, as a command line. */
import type { Command } from 'commander';
import { exitCodes } from '../cli/basics/exit-codes.js';
import type { Installation } from '../cli/basics/installation.js';
import { exitWithUsageError, printNotice } from '../cli/basics/say.js';
import { addLessonCommands, createProgram, parseAndRun, usageError } from '../cli/parser.js';
import { presetForMissingScript, presetNames } from '../preset/load.js';
import { appNames } from '../paxos/settings/app.js';
import { internalErrorText } from '../system/internal-error.js';
import { needsComputerText } from '../system/platform.js';
import { typedWords, unquotedWord } from '../tui/keys/file-name.js';
import { didYouMean } from '../views/words/nearest.js';
import { formatList, formatThousands, shellQuoted } from '../views/words/words.js';
import { parsedValue, type ParseResult } from '../faults/grammar/fault-grammar.js';
import { requestRejected } from '../schema/session.js';

/** Any other option is refused. So a link can never make the page save a file. */
const optionsInBrowser = [
  ...['--set', '--pace', '--sim', '--paused', '--app', '--seed', '--ascii', '--no-ascii', '--version'],
  ...['--without-rule', '--votes', '--promised', '--print', '--acceptors', '--proposers', '--names'],
];

/** `hash` is empty, or begins with "#". Resolves to the exit code. */
export async function runAddress(hash: string, installation: Installation): Promise<number> {
  const words: string[] = [];
  for (const typed of typedWords(percentDecoded(hash.slice(1)))) {
    const read = unquotedWord(typed);
    if (!read.ok) return exitWithUsageError(read.reason);
    words.push(read.word);
  }
  let code: number = exitCodes.success;
  const program = createProgram(installation.version);
  program.hook('preAction', refuseWhatNeedsComputer);
  addLessonCommands(program, installation, (exit) => {
    code = exit;
  });
  for (const option of [program, ...program.commands].flatMap(({ options }) => options))
    option.hideHelp(!optionsInBrowser.includes(option.long ?? ''));
  // What the page runs is the run of --sim, so the rules of that option apply.
  program.setOptionValueWithSource('sim', true, 'default');
  const problem = firstWordProblem(words, program, await presetNames(installation.presetsFolder));
  if (problem !== null) return exitWithUsageError(problem);
  try {
    return (await parseAndRun(program, words, installation)) ?? code;
  } catch (error) {
    printNotice(`internal error: ${internalErrorText(error)}`);
    return exitCodes.fatalError;
  }
}

/** Browsers take more, but mail programs and forums often cut a longer link. */
const addressLengthMax = 8_000;

/** Returns the `hash` that `runAddress` reads as these words. It has no character at which a pasted link would end. */
export function addressOf(words: readonly string[]): ParseResult<string> {
  const escaped = (character: string): string => Buffer.from(character).toString('hex').replace(/../g, '%$&');
  const hash = `#${shellQuoted(words).replace(/[^\w.,:=-]/gu, escaped)}`;
  if (hash.length <= addressLengthMax) return parsedValue(hash);
  const [found, limit] = [hash.length, addressLengthMax].map(formatThousands);
  return requestRejected(`This run is too long for a link (${found} characters; the limit is ${limit})`);
}

/** A "%" without two hexadecimal digits stands for itself, as in `loss=20%`. */
function percentDecoded(text: string): string {
  return text.replace(/(?:%[\da-f]{2})+/gi, (escapes) => {
    const bytes = Buffer.from(escapes.replaceAll('%', ''), 'hex');
    return new TextDecoder().decode(bytes);
  });
}

function firstWordProblem([word]: readonly string[], program: Command, presets: readonly string[]): string | null {
  const commands = program.commands.map((command) => command.name());
  const names = [...presets, ...commands];
  if (word === undefined || word.startsWith('-') || names.includes(presetForMissingScript(word))) return null;
  const hint = didYouMean(word, names) || '; other commands and your own files need a terminal';
  return `the address begins with "${word}", but this page opens only presets, ${formatList(commands)}${hint}`;
}

function refuseWhatNeedsComputer(program: Command, command: Command): void {
  for (const owner of [program, command]) {
    for (const option of owner.options) {
      const isGiven = owner.getOptionValueSource(option.attributeName()) === 'cli';
      if (isGiven && option.hidden) throw usageError(needsComputerText(option.long ?? option.flags));
    }
  }
  const { app } = program.opts<{ readonly app?: string }>();
  if (app !== undefined && !appNames.some((name) => name === app)) throw usageError(needsComputerText(`--app ${app}`));
}
