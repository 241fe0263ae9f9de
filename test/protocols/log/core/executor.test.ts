/**
 * The replicated state machine executes each command of a client session exactly once, even within batches and across a
 * save and load.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Command, formatCommand } from '../../../../src/paxos/encoding/command.js';
import {
  chatLinesOf,
  createExecutor,
  execute,
  executeBatch,
  type Executor,
  isRead,
  loadExecutor,
  readState,
  resultOf,
  saveExecutor,
} from '../../../../src/protocols/log/core/state-machine.js';

const noMembers = (operation: string): string => `unexpected: ${operation}`;
const say = (sequence: number, acknowledgedUpTo = 0, session = 7): Command => ({
  session,
  sequence,
  acknowledgedUpTo,
  operation: `${session}/${sequence}`,
});

/** Executes the commands in order, and returns their results. */
function run(executor: Executor, log: readonly Command[]): (string | null)[] {
  return log.map((command) => execute(executor, command, noMembers));
}

test('commands of a pipelining client that are decided in another order are all executed, each once', () => {
  const executor = createExecutor('chat');
  expect(run(executor, [say(2), say(1), say(2), say(1)])).toEqual(['message 1', 'message 2', 'message 1', 'message 2']);
  expect(chatLinesOf(executor)).toEqual(['7/2', '7/1']);
});

test('results that the client has acknowledged are dropped, and their commands are not executed again', () => {
  const executor = createExecutor('chat');
  run(executor, [say(1), say(2), say(3, 2)]);
  expect([1, 2, 3].map((sequence) => resultOf(executor, 7, sequence))).toEqual([null, null, 'message 3']);
  expect(run(executor, [say(1), say(2), say(3, 2)])).toEqual([null, null, 'message 3']);
  expect(chatLinesOf(executor)).toHaveLength(3);
});

test('a huge jump of acknowledgedUpTo drops old results without visiting every sequence number', () => {
  const executor = createExecutor('chat');
  run(executor, [say(1), say(0xffff_ffff, 0xffff_fffe)]);
  expect(resultOf(executor, 7, 1)).toBeNull();
  expect(resultOf(executor, 7, 0xffff_ffff)).toBe('message 2');
});

test('two clients may use the same sequence numbers', () => {
  const executor = createExecutor('chat');
  run(executor, [say(1, 0, 7), say(1, 0, 8)]);
  expect(chatLinesOf(executor)).toEqual(['7/1', '8/1']);
});

test('end-session ends a session, and a late copy of a command does not reopen it', () => {
  const executor = createExecutor('chat');
  const end: Command = { session: 7, sequence: 3, acknowledgedUpTo: 2, operation: 'end-session' };
  expect(run(executor, [say(1), say(2), end, say(1), end, say(4)])).toEqual([
    'message 1',
    'message 2',
    'session ended',
    null,
    'session ended',
    null,
  ]);
  expect(chatLinesOf(executor)).toHaveLength(2);
  const copy = loadExecutor('chat', saveExecutor(executor));
  expect(run(copy, [say(1), end])).toEqual([null, 'session ended']);
  expect(copy.sessions.size).toBe(0);
});

test('a membership change is passed to the callback once, even if its command is repeated', () => {
  const executor = createExecutor('kv');
  const asked: string[] = [];
  const change = (operation: string): string => `changed ${asked.push(operation)}`;
  const command: Command = { session: 1, sequence: 1, acknowledgedUpTo: 0, operation: 'members add 3' };
  expect(execute(executor, command, change)).toBe('changed 1');
  expect(execute(executor, command, change)).toBe('changed 1');
  expect(asked).toEqual(['members add 3']);
});

test('reads do not touch the client table', () => {
  const executor = createExecutor('kv');
  run(executor, [{ session: 1, sequence: 1, acknowledgedUpTo: 0, operation: 'put a 1' }]);
  const before = saveExecutor(executor);
  expect(isRead(executor, 'get a')).toBe(true);
  expect(isRead(executor, 'put a 2')).toBe(false);
  expect(readState(executor, 'get a')).toBe('1');
  expect(saveExecutor(executor)).toBe(before);
});

/**
 * Random logs of commands from correct clients. Each client numbers its commands consecutively, and acknowledges only
 * executed commands. The network duplicates and reorders the commands.
 */
const log = fc
  .array(fc.record({ session: fc.constantFrom(3, 9), back: fc.nat(4), acknowledges: fc.boolean() }), { maxLength: 60 })
  .map((draws) => {
    const sent = new Map<number, Command[]>();
    const executed = new Map<number, Set<number>>();
    return draws.map(({ session, back, acknowledges }): Command => {
      const before = sent.get(session) ?? [];
      const done = executed.get(session) ?? new Set<number>();
      let acknowledgedUpTo = 0;
      while (acknowledges && done.has(acknowledgedUpTo + 1)) acknowledgedUpTo++;
      const sequence = before.length + 1;
      const fresh: Command = {
        session,
        sequence,
        acknowledgedUpTo,
        operation: `append k${sequence % 2} ${session}.${sequence},`,
      };
      sent.set(session, [...before, fresh]);
      executed.set(session, done);
      const chosen = [...before, fresh][Math.max(0, before.length - back)] ?? fresh;
      done.add(chosen.sequence);
      return chosen;
    });
  });

test('each command is executed once, even if commands are duplicated and reordered', async () => {
  await fc.assert(
    fc.property(log, (commands) => {
      const executor = createExecutor('kv');
      const first = new Map<string, string>();
      const order: string[] = [];
      for (const command of commands) {
        const name = `${command.session}.${command.sequence},`;
        const result = execute(executor, command, noMembers);
        const known = first.get(name);
        if (known === undefined && result !== null) {
          first.set(name, result);
          order.push(name);
        } else if (result !== null) expect(result).toBe(known);
      }
      for (const key of [0, 1]) {
        const expected = order.filter((name) => Number(/\.(\d+),/.exec(name)?.[1]) % 2 === key).join('');
        expect(readState(executor, `get k${key}`)).toBe(expected === '' ? '(none)' : expected);
      }
      expect(new Set(order)).toEqual(new Set(commands.map(({ session, sequence }) => `${session}.${sequence},`)));
    }),
  );
});

test('an executor saved and loaded at any point gives the same results, and a replay changes nothing', async () => {
  await fc.assert(
    fc.property(log, fc.nat(60), (commands, cut) => {
      const executor = createExecutor('kv');
      run(executor, commands.slice(0, cut));
      const copy = loadExecutor('kv', saveExecutor(executor));
      expect(saveExecutor(copy)).toBe(saveExecutor(executor));
      expect(run(copy, commands.slice(cut))).toEqual(run(executor, commands.slice(cut)));
      expect(saveExecutor(copy)).toBe(saveExecutor(executor));
      const before = readState(copy, 'get k0');
      run(copy, commands);
      expect(readState(copy, 'get k0')).toBe(before);
    }),
  );
});

test('the client table keeps only the results that the client has not acknowledged', () => {
  const executor = createExecutor('register');
  for (let sequence = 1; sequence <= 5_000; sequence++) {
    const operation = `write ${sequence}`;
    execute(executor, { session: 1, sequence, acknowledgedUpTo: Math.max(0, sequence - 10), operation }, noMembers);
  }
  expect(executor.sessions.get(1)?.results.size).toBe(10);
  expect(saveExecutor(executor).length).toBeLessThan(300);
});

test.each(['', '0:', '0:0:', '0:0:0:0:', '0:3:1:10:', 'x'])('loadExecutor() refuses the malformed text %j', (text) => {
  expect(() => loadExecutor('kv', text)).toThrow('saved');
});

/** Operations as a user might type them, including quoted words and invalid operations. */
const operation = fc.constantFrom(
  ...['put a 1', 'put a 1 ', 'put  a 1', 'put a', 'put (a 1', 'put a (none)', 'put a "b c"', 'put a "b c', 'put ä ö'],
  ...[
    'put a\t1',
    'putt a 1',
    `put a ${'long'.repeat(9)}`,
    `put ${'long'.repeat(9)} 1`,
    'get a',
    'cas a 1 2',
    'delete a',
  ],
  ...['append a 12', 'members add 3', 'members', 'end-session', '', 'put a 1:2.3.4:5:x'],
);

test('a batch gives the same state and results as its commands executed one by one', async () => {
  const commands = fc.array(fc.record({ session: fc.constantFrom(3, 9), ahead: fc.nat(2), operation }), {
    maxLength: 40,
  });
  const isLong = fc.boolean();
  await fc.assert(
    fc.property(fc.array(commands, { maxLength: 4 }), isLong, (batches, hasFiller) => {
      const [together, alone] = [createExecutor('kv'), createExecutor('kv')];
      const next = new Map<number, number>();
      for (const drawn of batches) {
        const batch = drawn.map(({ session, ahead, operation: asked }): Command => {
          const sequence = (next.get(session) ?? 0) + ahead;
          next.set(session, sequence);
          return { session, sequence: sequence + 1, acknowledgedUpTo: Math.max(0, sequence - 3), operation: asked };
        });
        // Only long texts have their properties cached, so a long command makes the batch exercise that cache.
        if (hasFiller)
          batch.push({ session: 1, sequence: 1, acknowledgedUpTo: 0, operation: `put b ${'.'.repeat(300)}` });
        const answers: unknown[] = [];
        executeBatch(together, batch.map(formatCommand).join(''), noMembers, ({ session, sequence }, result) =>
          answers.push([session, sequence, result]),
        );
        const results = run(alone, batch);
        const expected = batch.map(({ session, sequence }, index) => [session, sequence, results[index]]);
        expect(answers).toEqual(expected.filter(([, , result]) => result !== null));
        expect(saveExecutor(together)).toBe(saveExecutor(alone));
      }
    }),
  );
});

test('a malformed batch executes nothing, not even the commands before the error', () => {
  const executor = createExecutor('chat');
  executeBatch(executor, `${formatCommand(say(1))}7.2.0:9:short`, noMembers, () => {});
  expect(chatLinesOf(executor)).toEqual([]);
});

test('the commands of a batch are executed in order', () => {
  const batch = [say(1), say(2, 1)].map(formatCommand).join('');
  const executor = createExecutor('chat');
  executeBatch(executor, batch, noMembers, () => {});
  expect(chatLinesOf(executor)).toEqual(['7/1', '7/2']);
});
