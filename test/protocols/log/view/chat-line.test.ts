/** A line in a chat is sent as a message, unless it is clearly a command. */
import { expect, test } from 'vitest';
import { completeChatCommand, parseChatLine } from '../../../../src/protocols/log/view/app-usage.js';

test.each([
  'say cheese!',
  'members of my club: 3',
  'members add up',
  'history is written by the victors',
  'messages after 3',
  'one\ttwo',
  '  indented',
  '/usr/bin is a folder',
])('%j is sent as plain text', (line) => {
  expect(parseChatLine(line)).toEqual({ type: 'text', text: line });
});

test.each([
  ['/history', 'history'],
  ['/history 5', 'history 5'],
  ['history 5', 'history 5'],
  ['/members add 3', 'members add 3'],
  ['members add 2 remove 2', 'members add 2 remove 2'],
])('%j is a command', (line, text) => {
  expect(parseChatLine(line)).toEqual({ type: 'operation', text });
});

test('/say sends a command as plain text', () => {
  expect(parseChatLine('/say /history 5')).toEqual({ type: 'text', text: '/history 5' });
});

test('only input that begins with a slash is completed', () => {
  expect(completeChatCommand('/h')).toEqual([['/history ', '/help'], '/h']);
  expect(completeChatCommand('h')).toEqual([[], 'h']);
});
