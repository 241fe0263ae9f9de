/** The playground's input lines. They take a value to propose, a scenario command or a dashboard command. */
import type { PlayState } from '../../schema/playground.js';
import { requestRejected } from '../../schema/session.js';
import { parseCommand } from './command-line.js';
import { isOffered, verbOf } from './command-row.js';
import { openCommands } from './open-commands.js';
import { typedWords } from './file-name.js';
import type { InputForm } from './key-row.js';
import {
  type InputLine,
  type InputPurpose,
  type ParsedCommand,
  parsedCommands,
  type PlayView,
} from '../state/state.js';
import { withFreshRound } from '../../views/words/play-words.js';

/** Names of films, one for each friend, which Enter alone proposes. */
const exampleValues = ['Oppenheimer', 'Alien', 'Casablanca', 'Metropolis', 'Barbie', 'Jaws', 'Psycho', 'Vertigo'];

export const exampleValueOf = ({ selected }: PlayView, { freshProposal }: PlayState): string =>
  freshProposal?.value ?? exampleValues[selected.friends % exampleValues.length] ?? '';

/** The prompts that differ in the playground. */
export function playInputForms(
  inputLine: InputLine,
  playView: PlayView,
  playState: PlayState,
): { readonly [purpose in InputPurpose]?: InputForm } {
  const proposer = playState.friends[playView.selected.friends]?.name ?? '';
  const example = exampleValueOf(playView, playState);
  const play = (command: string): ParsedCommand => parsedCommands({ type: 'play', command, inputLine });
  return {
    propose: {
      prompt: () => `${proposer} proposes:`,
      hint: (text) =>
        `${text.trim() === '' ? `Enter proposes ${example}. Or type a value.` : 'Enter proposes it.'} Esc cancels.`,
      parse: (text) =>
        parseMove(text.trim() || example, (value) =>
          / \w+=/.test(value)
            ? requestRejected('This value cannot be used, because it contains "=". Type it without the "=".')
            : play(withFreshRound(`propose ${proposer} value=${value}`, playState)),
        ),
    },
    command: {
      prompt: () => ':',
      hint: () => 'Type a command, such as "deliver all prepare", "state Amy" or "home". Tab completes a word.',
      parse(text, state, facts) {
        if (isDashboardCommand(text, playState)) return parseCommand(text, state, facts);
        return parseMove(text, (move) => {
          const answer = /^answer (.+)$/.exec(move)?.[1];
          return answer === undefined ? play(move) : parsedCommands({ type: 'answer', text: answer });
        });
      },
    },
  };
}

/** A move is a line of a scenario, which is read word by word. */
function parseMove(text: string, parse: (words: string) => ParsedCommand): ParsedCommand {
  if (text.trim() === '') return parsedCommands();
  return typedWords(text).some((word) => /\s\s/.test(word))
    ? requestRejected('A value in the playground cannot have several spaces in a row. Type one space.')
    : parse(text.trim().replace(/\s+/g, ' '));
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
  const [verb = '', name = ''] = text.trim().split(/\s+/);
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
