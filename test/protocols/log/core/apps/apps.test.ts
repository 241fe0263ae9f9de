/** The apps of a replicated log (kv, register, bank, chat): their results, their reads, and their saved state. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { appNames } from '../../../../../src/paxos/settings/app.js';
import { bank, bankTotal, totalBalance } from '../../../../../src/protocols/log/core/apps/bank.js';
import { startApp } from '../../../../../src/protocols/log/core/state-machine.js';
import { operationLengthMax } from '../../../../../src/paxos/encoding/command.js';
import { parseWords, quoteWord, valueLengthMax } from '../../../../../src/protocols/log/core/apps/words.js';

/** For each app, a sequence of operations with their expected results. */
const lives = {
  kv: [
    ['get A', '(none)'],
    ['put A 9', 'ok'],
    ['get A', '9'],
    ['put A "nine lives"', 'ok'],
    ['get A', '"nine lives"'],
    ['put A "say \\"nine\\" \\\\"', 'ok'],
    ['get A', '"say \\"nine\\" \\\\"'],
    ['cas A 9 10', 'no: the value is "say \\"nine\\" \\\\"'],
    ['cas B (none) 1', 'ok'],
    ['cas B 1 2', 'ok'],
    ['cas B (none) 3', 'no: the value is 2'],
    ['append B 34', 'ok, 3 characters'],
    ['append C "a b"', 'ok, 3 characters'],
    ['get B', '234'],
    ['delete B', 'ok'],
    ['delete B', 'no: it has no value'],
    ['cas B 234 1', 'no: the value is (none)'],
    ['put empty ""', 'ok'],
    ['get empty', '""'],
    ['put odd "(none)"', 'ok'],
    ['get odd', '"(none)"'],
    ['get __proto__', '(none)'],
    ['put A', 'not understood: put KEY VALUE, get KEY, delete KEY, cas KEY OLD NEW or append KEY TEXT'],
    ['put A (none)', 'not understood: put KEY VALUE, get KEY, delete KEY, cas KEY OLD NEW or append KEY TEXT'],
    ['put A "b', 'not understood: an operation is one line; words with spaces go in "double quotes"'],
    ['', 'not understood: put KEY VALUE, get KEY, delete KEY, cas KEY OLD NEW or append KEY TEXT'],
  ],
  register: [
    ['read', '(none)'],
    ['cas (none) 1', 'ok'],
    ['cas 2 3', 'no: the value is 1'],
    ['write "a b"', 'ok'],
    ['read', '"a b"'],
    ['cas "a b" c', 'ok'],
    ['read now', 'not understood: read, write VALUE or cas OLD NEW'],
  ],
  bank: [
    ['total', '1000000000'],
    ['open ann', 'ok'],
    ['open ann', 'no: ann is open already'],
    ['open vault', 'no: vault is open already'],
    ['deposit ann 100', 'ok, vault has 999999900, ann has 100'],
    ['transfer ann bob 10', 'no: bob is not open'],
    ['open bob', 'ok'],
    ['transfer ann bob 10', 'ok, ann has 90, bob has 10'],
    ['transfer ann ann 50', 'ok, ann has 90'],
    ['transfer ann bob 91', 'no: ann has only 90'],
    ['withdraw bob 3', 'ok, bob has 7, vault has 999999903'],
    ['balance bob', '7'],
    ['balance eve', 'no: eve is not open'],
    ['transfer ann bob -5', 'no: an amount is a whole number from 1 on, of at most ten digits'],
    ['transfer ann bob 0.5', 'no: an amount is a whole number from 1 on, of at most ten digits'],
    ['total', '1000000000'],
  ],
  chat: [
    ['history', 'no message yet'],
    ['Ann: hello', 'message 1'],
    ['say Bob: hi, Ann', 'message 2'],
    ['say history', 'message 3'],
    ['Ann: two\nlines', 'message 4'],
    ['history', 'Ann: hello | Bob: hi, Ann | history | Ann: two lines'],
    ['history 2', 'history | Ann: two lines'],
    ['say ', 'no: nothing was said'],
    ['history books', 'message 5'],
    ['messages', '5'],
    ['messages after 3', 'e:Ann: two linesd:history books'],
    ['messages after 9', ''],
    ['messages are fine', 'message 6'],
  ],
} as const;

describe.each(appNames)('%s', (name) => {
  test('returns the expected result for each operation', () => {
    const app = startApp(name, null);
    const answers = lives[name].map(([operation]) => [operation, app.execute(operation)]);
    expect(answers).toEqual(lives[name]);
  });

  test('a read changes no state, and read() returns the same result as execute()', () => {
    const app = startApp(name, null);
    for (const [operation] of lives[name]) {
      const before = app.save();
      if (app.isRead(operation)) {
        const answer = app.read(operation);
        expect(app.save()).toBe(before);
        expect(app.execute(operation)).toBe(answer);
        expect(app.save()).toBe(before);
      } else app.execute(operation);
    }
  });

  test('continues with the same results after it is saved and loaded at any point', () => {
    const life = lives[name];
    for (let cut = 0; cut <= life.length; cut++) {
      const app = startApp(name, null);
      for (const [operation] of life.slice(0, cut)) app.execute(operation);
      const copy = startApp(name, app.save());
      expect(copy.save()).toBe(app.save());
      expect(copy.chatLines()).toEqual(app.chatLines());
      for (const [operation, answer] of life.slice(cut)) expect(copy.execute(operation)).toBe(answer);
    }
  });

  test('no operation throws, and each answer is one line that fits a datagram', async () => {
    const app = startApp(name, null);
    const letter = fc.constantFrom('x', ' ', '"', '\\', '\n', '\u0000', '\ud800', '\u2028', 'é');
    const words = [
      'put',
      'get',
      'cas',
      'append',
      'write',
      'open',
      'deposit',
      'say',
      'history',
      'a',
      '9',
      '(none)',
      '"',
    ];
    const word = fc.oneof(fc.constantFrom(...words), fc.string({ unit: letter }), fc.constant('w'.repeat(7_000)));
    await fc.assert(
      fc.property(fc.array(word, { maxLength: 5 }), (some) => {
        const answer = app.execute(some.join(' ').slice(0, operationLengthMax));
        expect(answer.length).toBeLessThan(16_000);
        expect(answer).not.toMatch(/[\n\r]/);
      }),
      { numRuns: 300 },
    );
  });

  test('refuses to load a malformed saved state', () => {
    const app = startApp(name, null);
    expect(() => startApp(name, `${app.save()}9:cut`)).toThrow('saved');
  });
});

test('equal states are saved as the same text, whichever operations led to them', () => {
  const [one, other] = [startApp('kv', null), startApp('kv', null)];
  for (const operation of ['put a 1', 'put b 2', 'delete a', 'put a 3']) one.execute(operation);
  for (const operation of ['put a 3', 'put b 2']) other.execute(operation);
  expect(other.save()).toBe(one.save());
});

/** Reference model of the store: the new value of a key after each operation, or null if the operation fails. */
const meanings = {
  put: (_present: string | undefined, value: string, _next: string): string | null => value,
  append: (present: string | undefined, value: string): string | null => (present ?? '') + value,
  cas: (present: string | undefined, value: string, next: string): string | null => (present === value ? next : null),
};

test('the key-value store behaves like a Map', async () => {
  const key = fc.constantFrom('a', 'b', 'a b', '"', '\\', '(none)', '');
  const value = fc.oneof(fc.string({ unit: 'grapheme-ascii' }), key);
  const operation = fc.record({ verb: fc.constantFrom('put', 'append', 'cas'), key, value, next: value });
  await fc.assert(
    fc.property(fc.array(operation), (operations) => {
      const app = startApp('kv', null);
      const table = new Map<string, string>();
      for (const { verb, key: name, value: some, next } of operations) {
        const meant = meanings[verb](table.get(name), some, next);
        const words = verb === 'cas' ? [name, some, next] : [name, some];
        expect(app.execute([verb, ...words.map(quoteWord)].join(' ')).startsWith('ok')).toBe(meant !== null);
        if (meant !== null) table.set(name, meant);
        expect(app.read(`get ${quoteWord(name)}`)).toBe(quoteWord(table.get(name) ?? null));
      }
    }),
  );
});

test('no operations change the bank’s total balance or overdraw an account', async () => {
  const account = fc.constantFrom('vault', 'ann', 'bob', 'eve');
  const amount = fc.constantFrom('1', '5', '1000', '999999999', '0', '-1', 'x');
  const operation = fc.oneof(
    account.map((name) => `open ${name}`),
    fc.tuple(fc.constantFrom('deposit', 'withdraw'), account, amount).map((words) => words.join(' ')),
    fc.tuple(account, account, amount).map((words) => `transfer ${words.join(' ')}`),
  );
  await fc.assert(
    fc.property(fc.array(operation), (operations) => {
      const accounts = bank.create();
      for (const text of operations) {
        bank.execute(accounts, text);
        expect(totalBalance(accounts)).toBe(bankTotal);
        expect(Math.min(...accounts.values())).toBeGreaterThanOrEqual(0);
      }
    }),
  );
});

test('the bank refuses to load a state with the wrong total balance', () => {
  expect(() => bank.load('5:vault1:5')).toThrow('a saved bank holds 5 where 1000000000 was expected');
});

test('words survive a round trip through quoteWord() and parseWords()', async () => {
  const word = fc.option(fc.string({ unit: fc.constantFrom('x', ' ', '"', '\\', '(', 'é', '😀') }));
  await fc.assert(
    fc.property(fc.array(word), (words) => {
      expect(parseWords(words.map(quoteWord).join(' '))).toEqual(words);
    }),
  );
});

test('the length of a value is limited, so that it always fits in an answer', () => {
  const app = startApp('kv', null);
  const half = '"'.repeat(valueLengthMax / 2);
  expect(app.execute(`put a ${quoteWord(half)}`)).toBe('ok');
  expect(app.execute(`append a ${quoteWord(half)}`)).toBe(`ok, ${valueLengthMax} characters`);
  expect(app.execute('append a x')).toBe(`no: a value has at most ${valueLengthMax} characters`);
  expect(app.execute('get a').length).toBe(2 * valueLengthMax + 2);
});

test('a put has the same effect on the fast path and on the general path, which a trailing space forces', async () => {
  const letters = fc.constantFrom('a', '(', '"', ' ', '\\', '\u0001', '\u007f', 'é', '(none)');
  const texts = fc.array(letters, { maxLength: 7 }).map((parts) => `put ${parts.join('')}`);
  await fc.assert(
    fc.property(texts, (operation) => {
      const [plain, parted] = [startApp('kv', null), startApp('kv', null)];
      expect(plain.execute(operation)).toBe(parted.execute(`${operation} `));
      expect(plain.save()).toBe(parted.save());
    }),
    { numRuns: 3_000 },
  );
});

test.each([
  ['kv', 'append A (none)'],
  ['register', 'write (none)'],
  ['register', `write ${'x'.repeat(valueLengthMax + 1)}`],
  ['bank', `open ${'x'.repeat(1_000)}`],
] as const)('%s refuses a missing or overlong word, and keeps its state (%#)', (name, operation) => {
  const app = startApp(name, null);
  const before = app.save();
  expect(app.execute(operation)).not.toMatch(/^ok/);
  expect(app.save()).toBe(before);
});
