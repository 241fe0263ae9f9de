/** What an interactive client prints when it does not send a typed line. */
import { expect, test } from 'vitest';
import { commandProblem } from '../../../src/standalone/commands/client-words.js';

test.each([
  [
    '/hlep',
    'chat',
    '/hlep is not a command; the commands are /history, /members, /say, /help and /quit. ' +
      'To send your line as a chat message, type "/say /hlep"',
  ],
  [
    '/history of mine',
    'chat',
    '/history expects a number, as in "/history 20". ' +
      'To send your line as a chat message, type "/say /history of mine"',
  ],
  ['/history 20', 'chat', null],
  ['/say /hlep', 'chat', null],
  ['/quit now', 'kv', '/quit is not a command; the commands are /help and /quit'],
  ['/help', 'chat', null],
  ['/quit', 'kv', null],
  ['/usr/bin is a folder', 'chat', null],
  ['hello', 'chat', null],
] as const)('%s in %s', (line, app, sentence) => {
  expect(commandProblem(line, app)).toBe(sentence);
});
