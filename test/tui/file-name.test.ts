/** Every command and prompt that takes a file reads its name as a shell does. */
import { homedir } from 'node:os';
import { expect, test } from 'vitest';
import type { PlayState } from '../../src/schema/playground.js';
import { parseCommand } from '../../src/tui/keys/command-line.js';
import { typedName } from '../../src/tui/keys/file-name.js';
import { inputFormOf } from '../../src/tui/keys/input-keys.js';
import { emptySearchLine, type InputPurpose, type ParsedCommand, type PlayView } from '../../src/tui/state/state.js';
import { factsOf, feedAt, stateAt } from './scene.js';

const facts = factsOf(await feedAt('run', 100), { ownsProcesses: false });
const state = stateAt(80, 24);
const playState = { commandVerbs: [], friends: [] } as unknown as PlayState;

const resultOf = (parsed: ParsedCommand) =>
  parsed.ok ? (parsed.effect?.(state, facts) ?? parsed).commands[0] : parsed.reason;
const command = (text: string) => resultOf(parseCommand(text, state, facts));
const playing = { ...state, playView: { selected: { friends: 0 } } as PlayView };
const inPlayground = (purpose: InputPurpose, text: string) =>
  resultOf(inputFormOf({ ...emptySearchLine, purpose }, playing, { ...facts, playState }).parse(text, state, facts));

test.each([
  ['~/a.x', `${homedir()}/a.x`],
  ['~/"my  pic".x', `${homedir()}/my  pic.x`],
  ['"~/a.x"', '~/a.x'],
  ['~a/~.x', '~a/~.x'],
  ["'a --sim \\ 😀.x'", 'a --sim \\ 😀.x'],
  ['my\\ pic.x', 'my pic.x'],
  ['"it\'s \\"a\\" \\b.x"', 'it\'s "a" \\b.x'],
  [typedName('\'"\\.x'), '\'"\\.x'],
])('%s names the file %s', (typed, file) => {
  for (const verb of ['record', 'export svg', 'export html', 'save preset', 'save scenario'])
    expect(command(`${verb} ${typed}`)).toMatchObject({ saveRequest: { file } });
  for (const verb of ['start', 'sim', ''])
    expect(command(`${verb} ${typed} --seed 6`)).toMatchObject({ to: { name: file, set: ['seed=6'] } });
  for (const verb of ['play', 'scenario'])
    expect(command(`${verb} ${typed}`)).toMatchObject({ to: { scenario: file } });
  expect(command(`replay ${typed}`)).toMatchObject({ to: { file } });
  expect(inPlayground('command', `replay ${typed}`)).toMatchObject({ to: { file } });
  expect(inPlayground('scenario-file', typed)).toMatchObject({ name: file });
});

test.each([
  ["record it's.x", "The quote ' is not closed. If it is part of the name, type it as \\'."],
  ['replay ""', 'The name is empty. Type it between the quotes.'],
])('%s is refused', (text, reason) => {
  expect(command(text)).toBe(reason);
});

test('the quotes of a setting belong to its value', () => {
  expect(command('sim run --set title="a b"')).toMatchObject({ to: { set: ['title="a b"'] } });
});
