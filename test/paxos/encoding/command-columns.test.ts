/** `parseCommands` parses a batch into columns. They must contain the same commands that `commandsOf` returns. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Command, commandsOf, formatCommand, parseCommands } from '../../../src/paxos/encoding/command.js';

/** Parses the text into columns, and converts the columns back into commands. */
function commandsIn(text: string): readonly Command[] | null {
  const row = parseCommands(text);
  if (row === null) return null;
  return Array.from({ length: row.count }, (_, index) => ({
    session: row.sessions[index] ?? 0,
    sequence: row.sequences[index] ?? 0,
    acknowledgedUpTo: row.acknowledgedUpTo[index] ?? 0,
    operation: text.slice(row.operationStarts[index], row.operationEnds[index]),
  }));
}

const uint = fc.integer({ min: 0, max: 0xffff_fffe });
const command = fc
  .record({ session: uint, acknowledgedUpTo: uint, operation: fc.string({ maxLength: 5 }) })
  .map((drawn) => formatCommand({ ...drawn, sequence: drawn.acknowledgedUpTo + 1 }));
/** Valid batches, truncated batches, and the empty text. */
const text = fc.oneof(
  fc.array(command, { maxLength: 60 }).map((commands) => commands.join('')),
  fc
    .tuple(fc.array(command, { minLength: 1, maxLength: 9 }), fc.nat(9))
    .map(([all, cut]) => all.join('').slice(0, -cut - 1)),
  fc.constant(''),
);

test('parseCommands() agrees with commandsOf(), also for a text that it has parsed before', async () => {
  await fc.assert(
    fc.property(fc.array(text, { maxLength: 20 }), fc.nat(), (texts, first) => {
      for (const each of [...texts, '', ...texts.slice(first % 20)]) expect(commandsIn(each)).toEqual(commandsOf(each));
    }),
  );
});
