/**
 * Gives the inline code of a page to the program's parsers: command lines, options, preset keys, and the commands of
 * the `:` prompt, of scenarios and of schedules. Nothing is run. A word in capitals stands for any value.
 */
import { type Command, CommanderError } from 'commander';
import { installationAt } from '../../src/cli/on-computer.js';
import { defineCommands } from '../../src/cli/command-line.js';
import { parseSchedule } from '../../src/guests/hunt/command.js';
import { loadPreset, presetNames } from '../../src/preset/load.js';
import { ownLayoutOf } from '../../src/protocols/own/layout.js';
import { ownPresetOf } from '../../src/protocols/own/preset/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { isCommandName, parseMove } from '../../src/sim/scenario/parse-move.js';
import { parseCourseArguments } from '../../src/standalone/commands/course/course-options.js';
import { commandUsage, commandVerbs, parseCommand } from '../../src/tui/keys/command-line.js';
import { factsOf, feedAt, feedOf, stateAt } from '../tui/scene.js';
import { presetKeyTables } from './preset-key-tables.js';

type Language = {
  /** Whether the code looks as if it were written in this language. */
  readonly claims: (code: string) => boolean;
  readonly accepts: (code: string) => boolean | Promise<boolean>;
};

/** Returns the code that a language claims and none accepts. */
export async function falseCodeIn(page: string, text: string): Promise<string[]> {
  const prose = text.replaceAll(/^ *```[\s\S]*?^ *```$/gm, '');
  const ofPage = { 'docs/scenarios.md': scenario, 'docs/hunt.md': schedule }[page] ?? prompt;
  const tables = prose.match(/^\| (?:first )?command \| (?:effect|nodes|prints) \|\n(?:\|.*\n)+/gm) ?? [];
  const commands = tables.flatMap((table) => table.match(/^\| .*?[^\\]\|/gm) ?? []).flatMap(codeIn);
  const keys = (prose.match(/(?:\bkeys?|settings|`--set` takes)(?:(?:,|,? and)?\s`[a-z][^`]+`)+/g) ?? []).flatMap(
    codeIn,
  );
  const languagesOf = (code: string): readonly Language[] => {
    if (commands.includes(code)) return [ofPage];
    if (keys.includes(code) && code !== '--set') return [presetKey];
    return [shell, presetKey, ofPage].filter(({ claims }) => claims(code));
  };
  const wrong: string[] = [];
  for (const code of new Set(codeIn(prose))) {
    const answers = await Promise.all(languagesOf(code).map(({ accepts }) => accepts(code)));
    if (answers.length > 0 && !answers.includes(true)) wrong.push(code);
  }
  return wrong;
}

const codeIn = (text: string): string[] =>
  [...text.matchAll(/`([^`]+)`/g)].map(([, code = '']) => code.replaceAll('\\|', '|').replaceAll('\n', ' '));

/** Returns the first of several words, or '' for a single word, which could be anything. */
const verbOf = (code: string): string => /^(\S+) /.exec(code)?.[1] ?? '';

// The command line.

const installation = installationAt(new URL('../../src/main.tsx', import.meta.url).href);
const program = defineCommands(installation, () => {});
const presets = await presetNames(installation.presetsFolder);
const ofOtherPrograms =
  /^(?:npm|parallel|python3|eval|declare|set|read|jobs|pkill|pgrep) |^(?:--allow-git=all|--inspect)$/;

const commandNamed = (name: string): Command | undefined =>
  program.commands.find((command) => [command.name(), ...command.aliases()].includes(name));
const isPlaceholder = (word: string): boolean => /^[A-Z][A-Z.]*$/.test(word);

const shell: Language = {
  claims: (code) =>
    !ofOtherPrograms.test(code) &&
    (/^(?:npx )?paxos-tui(?: |\.html#)|(?:^| )--?[a-z]/.test(code) || commandNamed(verbOf(code)) !== undefined),
  async accepts(code) {
    const line = code
      .replace(/^(?:npx )?paxos-tui(?: |\.html#)/, '')
      .replaceAll('"', "'")
      .replace(/ \| .*/, '');
    const parts = line.split(/ (?=--?[a-z])/).map((part) => part.match(/(?<=')[^']+(?=')|[^\s']+/g) ?? []);
    const [first, ...operands] = line.startsWith('-') ? [] : (parts.shift() ?? []);
    const command = commandNamed(first ?? '') ?? program;
    if (first !== undefined && !takesOperands(command, command === program ? [first, ...operands] : operands))
      return false;
    for (const [flag, value = ''] of parts)
      if (flag === '--set' && value !== '' && !(await isSetting(value))) return false;
    // Options that stand alone may be those of any one command.
    return (first === undefined ? program.commands : [command]).some((each) =>
      parts.every((option) => takesOption(each, option) || takesOption(program, option)),
    );
  },
};

function takesOperands(command: Command, operands: readonly string[]): boolean {
  return operands.every((word, index) => {
    const { registeredArguments } = command;
    const argument = registeredArguments[index] ?? registeredArguments.find(({ variadic }) => variadic);
    if (argument === undefined || isPlaceholder(word)) return argument !== undefined;
    if (command.name() === 'help') return word === 'all' || commandNamed(word) !== undefined;
    if (argument.name() === 'preset') return presets.includes(word) || word.includes('.');
    return argument.argChoices?.includes(word) ?? true;
  });
}

/** An option may be named without its value. */
function takesOption(command: Command, [flag = '', ...values]: readonly string[]): boolean {
  // The course's scripts have a parser of their own. It needs a value, and most options take "1".
  if (command.name() === 'course') {
    const value = values.find((word) => !isPlaceholder(word)) ?? { '--interface': '127.0.0.1' }[flag] ?? '1';
    return parseCourseArguments(['learner', '1', 'paxos.conf', flag, value], {}).ok !== false;
  }
  const option = command.options.find(({ long, short }) => flag === long || flag === short);
  if (option === undefined || values.length === 0) return option !== undefined;
  if (values.every(isPlaceholder)) return option.required || option.optional;
  try {
    return command.parseOptions([flag, ...values]).operands.length === 0;
  } catch (error) {
    if (error instanceof CommanderError) return false;
    throw error;
  }
}

// Presets.

const keys = codeIn((presetKeyTables().match(/^\| `.*?` \|/gm) ?? []).join());
/** A key may be named by a part of its path. */
const isKey = (key: string): boolean => keys.some((path) => dotted(path).includes(dotted(key)));
const dotted = (path: string): string => `.${path.replaceAll(/\[\]|\.\d+/g, '')}.`;

/** Claims `storage: memory` and `expect.within`. */
const presetKey: Language = {
  claims: (code) =>
    /^[a-z.-]+: [^A-Z]/.test(code) ||
    (/^[a-z[\]]+\.[\w.-]+$/.test(code) && keys.some((key) => key.split(/\W/)[0] === code.split(/\W/)[0])),
  accepts: (code) => (code.includes(': ') ? isSetting(code.replace(': ', '=')) : isKey(code)),
};

/** Whether a cluster of any kind takes this `--set`. */
async function isSetting(setting: string): Promise<boolean> {
  for (const name of ['run3', 'replicas', 'multicast'])
    if ((await loadPreset(name, { presetsFolder: installation.presetsFolder, overrides: [setting], seed: 1 })).ok)
      return true;
  return ownPreset([setting]).ok;
}

const ownPreset = (settings: readonly string[]) => ownPresetOf('own.mjs', ownLayoutOf(3, []), settings, 1);

// The prompt, scenarios and schedules.

const own = ownPreset([]);
if (!own.ok) throw new Error(own.reason);
const ownStart = { kind: 'run', version: 1, atMs: 0, preset: own.preset, url: null } as TraceRecord;
const runs = [
  await feedAt('run3', 1_000),
  await feedAt('replicas', 5_000),
  await feedAt('join', 5_000),
  feedOf([ownStart]),
].map((feed) => factsOf(feed));

/** Many commands need a certain state, such as a cut link. So the prompt's own list of forms counts, too. */
const forms = commandUsage.flatMap((form) => form.replaceAll(/ \(.*?\)/g, '').split(', or '));

const prompt: Language = {
  // Without a colon, `sim run2` is a command line, and `slot 7` a moment of a lecture.
  claims: (code) =>
    /^:\w/.test(code) || (commandVerbs.includes(verbOf(code)) && !shell.claims(code) && verbOf(code) !== 'slot'),
  accepts(code) {
    const line = code.replace(/^:/, '');
    return (
      forms.includes(line) || runs.some((facts) => parseCommand(line.replace('NODE', '1'), stateAt(80, 24), facts).ok)
    );
  },
};

/** A command may be named without its arguments. Brackets mark what is optional, but `[2]` is typed as it stands. */
const scenario: Language = {
  claims: (code) => isCommandName(verbOf(code)),
  accepts: (code) =>
    isCommandName(code) || parseMove(code.replaceAll(/\[(\D.*?)\]/g, '$1').replace('COMMAND', 'verdict')).ok,
};

const isStep = (code: string): boolean =>
  parseSchedule(code.startsWith('cluster ') ? code : `cluster nodes=3 workload=echo\n${code}`).ok;

const schedule: Language = { claims: () => false, accepts: (code) => isStep(code) || isStep(`${code} n0->n1`) };
