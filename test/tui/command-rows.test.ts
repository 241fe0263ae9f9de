import { expect, expectTypeOf, test } from 'vitest';
import { commandNamed, offeredCommands } from '../../src/tui/keys/command-line.js';
import { type CommandRow, verbOf } from '../../src/tui/keys/command-row.js';

test('each form of a command leads to its own row, which must have a parser', () => {
  for (const row of offeredCommands)
    for (const form of row.usage)
      expect(commandNamed(form.split(' ', 2).join(' ')) ?? commandNamed(verbOf(form)), form).toBe(row);
  expectTypeOf<Omit<CommandRow, 'parse'>>().not.toExtend<CommandRow>();
});
