/** The `:` commands that open another run. They are named after the subcommands of `paxos-tui`. */
import { paceNames } from '../../faults/pace.js';
import { requestRejected } from '../../schema/session.js';
import type { HomeTarget } from '../state/menu.js';
import { type ParsedCommand, parsedEffect, type State, transitionTo } from '../state/state.js';
import { tourNames } from '../state/tour.js';
import type { CommandRow } from './command-row.js';
import { parseFileName, typedName, typedWords } from './file-name.js';
import { alwaysAllowed } from './key-row.js';
import { switchToTarget } from './run-keys.js';

const presetOptions = ['--seed', '--pace', '--paused', '--set'];

export const openCommands: readonly CommandRow[] = [
  {
    usage: ['start PRESET [--sim] [--seed 6] [--set loss=20%]'],
    help: 'starts a preset, as in the shell',
    whyUnavailable: alwaysAllowed,
    parse: ({ text }) => parsePresetCommand(typedWords(text).slice(1), false),
    complete: ({ words, state }) => (words.length > 0 ? [...presetOptions, '--sim'] : namesOf('preset', state)),
  },
  {
    usage: ['sim PRESET [--seed 6]'],
    help: 'simulates a preset',
    whyUnavailable: alwaysAllowed,
    parse: ({ text }) => parsePresetCommand(typedWords(text).slice(1), true),
    complete: ({ words, state }) => (words.length > 0 ? presetOptions : namesOf('preset', state)),
  },
  {
    usage: ['play [SCENARIO]'],
    help: 'opens the playground',
    whyUnavailable: alwaysAllowed,
    parse: ({ text, rest }) => (rest === '' ? go({ type: 'play', scenario: null }) : parseScenario(text)),
    complete: ({ state }) => namesOf('play', state),
  },
  {
    usage: ['scenario NAME'],
    help: 'opens a scenario',
    whyUnavailable: alwaysAllowed,
    parse: ({ text }) => parseScenario(text),
    complete: ({ state }) => namesOf('play', state),
  },
  {
    usage: ['gallery QUIRK'],
    help: 'opens a broken version',
    whyUnavailable: alwaysAllowed,
    parse: ({ text }) => parseName(text, 'broken version', (name) => ({ type: 'exhibit', name })),
    complete: ({ state }) => namesOf('exhibit', state),
  },
  {
    usage: ['tour [TASK]'],
    help: 'opens the tour',
    whyUnavailable: alwaysAllowed,
    parse: ({ rest }) => go({ type: 'step', name: rest === '' ? '1' : rest }),
    complete: () => tourNames,
  },
  {
    usage: ['replay FILE'],
    help: 'opens a recording',
    needsComputer: true,
    whyUnavailable: alwaysAllowed,
    parse: ({ text }) => parseName(text, 'recording', (file) => ({ type: 'recording', file })),
    complete: ({ state }) => namesOf('recording', state),
  },
  {
    usage: ['attach ADDRESS'],
    help: 'attaches to a running cluster',
    needsComputer: true,
    whyUnavailable: alwaysAllowed,
    parse: ({ text, rest, state }) =>
      rest === '' ? attachToOwnCluster(state.home) : parseName(text, 'cluster', (url) => ({ type: 'cluster', url })),
  },
];

/** A preset's name or path starts the preset, like a program's name in a shell. Returns null for any other line. */
export function parseBarePreset(text: string, { home }: State): ParsedCommand | null {
  const words = typedWords(text);
  const [name = '', next] = words;
  const isPreset = home.entries.some(({ target }) => target.type === 'preset' && target.name === name);
  const isWhole = next === undefined || next.startsWith('--');
  return (isPreset || /[./]/.test(name)) && isWhole ? parsePresetCommand(words, false) : null;
}

const go = (to: HomeTarget): ParsedCommand =>
  parsedEffect((before, facts) => {
    const { state, commands } = switchToTarget(before, facts, to);
    return state.overlay?.type === 'question' ? transitionTo(state, { type: 'check', to }) : { state, commands };
  });

const missingName = (what: string): ParsedCommand =>
  requestRejected(`The name of the ${what} is missing. The home screen (key P) lists the names.`);

function parseName(text: string, what: string, targetOf: (name: string) => HomeTarget): ParsedCommand {
  const words = typedWords(text).slice(1);
  return words.length === 0 ? missingName(what) : parseFileName(words, (name) => go(targetOf(name)));
}

const parseScenario = (text: string): ParsedCommand =>
  parseName(text, 'scenario', (scenario) => ({ type: 'play', scenario }));

/**
 * Parses a preset's name and its options. Accepts only the options that affect the run itself: --sim, --paused,
 * --seed, --pace and --set.
 */
function parsePresetCommand(words: readonly string[], isSimulation: boolean): ParsedCommand {
  if (words.length === 0) return missingName('preset');
  const end = words.findIndex((word, at) => at > 0 && word.startsWith('--'));
  const options =
    end === -1
      ? []
      : words
          .slice(end)
          .join(' ')
          .split(/ (?=--)/);
  const set: string[] = [];
  let isSimulated = isSimulation;
  let isPaused = false;
  for (const option of options) {
    const [word = '', value = ''] = option.split(/[ =](.*)/);
    if (word === '--sim' && value === '') isSimulated = true;
    else if (word === '--paused' && value === '') isPaused = true;
    else if (word === '--seed' && /^\d{1,10}$/.test(value)) set.push(`seed=${value}`);
    else if (word === '--pace' && paceNames.some((pace) => pace === value)) set.push(`pace=${value}`);
    else if (word === '--set' && /^[\w.-]+=./.test(value)) set.push(value);
    else
      return requestRejected(
        `The option "${option}" is not understood. Options look like this: "--sim", "--seed 6", "--pace fast", ` +
          '"--set loss=20%".',
      );
  }
  return parseFileName(end === -1 ? words : words.slice(0, end), (name) =>
    go({ type: 'preset', name, isSimulated, ...(isPaused ? { isPaused } : {}), ...(set.length === 0 ? {} : { set }) }),
  );
}

/** Attaches to the user's running cluster. Rejects the command if there is none, or more than one. */
function attachToOwnCluster({ entries, isLoaded }: State['home']): ParsedCommand {
  const running = entries.filter(({ target }) => target.type === 'cluster');
  const [first, ...others] = running;
  if (first === undefined) {
    return requestRejected(
      isLoaded
        ? 'You have no other cluster running.'
        : 'Which cluster? The home screen (key P) lists your running clusters.',
    );
  }
  if (others.length > 0)
    return requestRejected(
      `${running.length} clusters are running. Choose one on the home screen, under "Running now".`,
    );
  return go(first.target);
}

const namesOf = (type: HomeTarget['type'], { home }: State): readonly string[] => [
  ...new Set(
    home.entries.flatMap(({ target }) => (target.type === type ? (targetArgument(target) ?? []) : [])).map(typedName),
  ),
];

/**
 * Returns the argument of the `:` command that opens this target, such as the name of a preset. Returns null for a
 * target without a name, such as free play.
 */
function targetArgument(to: HomeTarget): string | null {
  switch (to.type) {
    case 'preset':
    case 'exhibit':
    case 'step':
      return to.name;
    case 'play':
      return to.scenario;
    case 'votes':
      return null;
    case 'recording':
    case 'lecture':
      return to.file;
    case 'question':
      return String(to.number);
    case 'cluster':
      return to.url;
  }
}
