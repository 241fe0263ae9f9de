/** The usage of each application: its operations, and tab completion of operations and of remembered names. */
import { describe, expect, test } from 'vitest';
import { appNames } from '../../../../src/paxos/settings/app.js';
import { startApp } from '../../../../src/protocols/log/core/state-machine.js';
import { usageByApp, completeOperation, namesInOperation } from '../../../../src/protocols/log/view/app-usage.js';

const examples: { readonly [argument: string]: string } = { AMOUNT: '5', COUNT: '5', OLD: '(none)' };

describe.each(appNames)('%s', (app) => {
  test.each(usageByApp[app])('understands $form', ({ syntax }) => {
    const operation = syntax.replace(/[A-Z]+/g, (argument) => examples[argument] ?? 'a');
    expect(startApp(app, null).execute(operation)).not.toContain('not understood');
  });
});

test.each([
  ['', [['put ', 'get ', 'delete ', 'cas ', 'append '], '']],
  ['p', [['put '], 'p']],
  ['get ', [['apple', 'pear'], '']],
  ['get a', [['apple'], 'a']],
  ['put a', [['apple '], 'a']],
  ['put apple ', [[], '']],
  ['nonsense a', [[], 'a']],
])('a key-value line %j becomes %j', (line, completions) => {
  expect(completeOperation('kv', ['pear', 'apple'], line)).toEqual(completions);
});

test('accounts and keys are remembered, values are not', () => {
  expect(namesInOperation('bank', 'transfer ann bob 10')).toEqual(['ann', 'bob']);
  expect(namesInOperation('kv', 'put  a b')).toEqual(['a']);
  expect(namesInOperation('kv', 'put "a b" c')).toEqual([]);
  expect(namesInOperation('chat', 'say a')).toEqual([]);
});
