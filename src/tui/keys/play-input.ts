/**
 * The playground's input lines. They take a value to propose, a file name, a scenario command or a dashboard command.
 */
import type { PlayState } from '../../schema/playground.js';
import { requestRejected } from '../../schema/session.js';
import { parseCommand } from './command-line.js';
import { isOffered, verbOf } from './command-row.js';
import { openCommands } from './open-commands.js';
import { parseFileName, typedWords } from './file-name.js';
import {
  type InputLine,
  type InputPurpose,
  type ParsedCommand,
  parsedCommands,
  type PlayView,
  type State,
} from '../state/state.js';
import type { RunFacts } from '../state/facts.js';
import { withFreshRound } from '../../views/words/play-words.js';
import { ownCommand } from '../../system/own-command.js';

const selectedPlayNodeName = (playView: PlayView, { friends }: PlayState): string =>
  friends[playView.selected.friends]?.name ?? '';

export function playInputPrompt(purpose: InputPurpose, playView: PlayView, playState: PlayState): string {
  if (purpose === 'propose') return `${selectedPlayNodeName(playView, playState)} proposes:`;
  return purpose === 'scenario-file' ? 'Save as:' : ':';
}

export function playInputHint(purpose: InputPurpose): string {
  if (purpose === 'propose') return 'Type the value to propose, and press Enter. ctrl-u clears the line; Esc cancels.';
  if (purpose === 'scenario-file')
    return (
      'Type a file name. To replay your moves later, ' +
      `run "${ownCommand} play FILE" or "${ownCommand} scenario FILE".`
    );
  return 'Type a command, such as "deliver all prepare", "state Amy" or "home". Tab completes a word.';
}

export function parsePlayInput(
  inputLine: InputLine,
  playView: PlayView,
  playState: PlayState,
  state: State,
  facts: RunFacts,
): ParsedCommand {
  const text = inputLine.text.trim().replace(/\s+/g, ' ');
  if (text === '') return parsedCommands();
  if (inputLine.purpose === 'scenario-file')
    return parseFileName(typedWords(inputLine.text), (name) => parsedCommands({ type: 'save-scenario', name }));
  if (inputLine.purpose === 'command' && isDashboardCommand(text, playState))
    return parseCommand(inputLine.text, state, facts);
  // A move is a line of a scenario, which is read word by word.
  if (typedWords(inputLine.text).some((word) => /\s\s/.test(word)))
    return requestRejected('A value in the playground cannot have several spaces in a row. Type one space.');
  if (inputLine.purpose === 'propose') {
    if (/ \w+=/.test(text))
      return requestRejected('This value cannot be used, because it contains "=". Type it without the "=".');
    return parsedCommands({
      type: 'play',
      command: withFreshRound(`propose ${selectedPlayNodeName(playView, playState)} value=${text}`, playState),
      inputLine,
    });
  }
  const answer = /^answer (.+)$/.exec(text)?.[1];
  if (answer !== undefined) return parsedCommands({ type: 'answer', text: answer });
  return parsedCommands({ type: 'play', command: text, inputLine });
}

/** Commands of the dashboard that work without a run. */
const dashboardVerbs = [
  'help',
  'home',
  'presets',
  'again',
  'quit',
  'q',
  ...openCommands.filter(isOffered).flatMap(({ usage }) => usage.map(verbOf)),
];

/**
 * Whether a typed command is meant for the dashboard rather than for the scenario. Both have a `start` command: "start
 * NODE" goes to the scenario, and "start PRESET" to the dashboard.
 */
function isDashboardCommand(text: string, { commandVerbs, friends }: PlayState): boolean {
  const [verb = '', name = ''] = text.split(' ');
  return (
    dashboardVerbs.includes(verb) && !(commandVerbs.includes(verb) && friends.some((friend) => friend.name === name))
  );
}

/** Returns the words that may come next, for completion with Tab. */
export function playCommandCompletions(
  words: readonly string[],
  { commandVerbs, friends, messages }: PlayState,
): readonly string[] {
  if (words.length === 0) return [...new Set([...commandVerbs, ...dashboardVerbs])];
  const types = messages.map((message) => message.description.split(' ')[0] ?? '');
  return [...new Set(['all', ...friends.map(({ name }) => name), ...types])];
}
