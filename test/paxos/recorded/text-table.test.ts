/** Recorded texts are made from a kind and fields, and are read back to the same. Their templates are frozen. */
import { describe, expect, test } from 'vitest';
import { recordedCrashPoints } from '../../../src/paxos/recorded/crash-points.js';
import { ignoredReasons, snapshotProblems } from '../../../src/paxos/recorded/ignored-reasons.js';
import { membershipProblems, results } from '../../../src/paxos/recorded/results.js';
import { createTextTable, type TextTable } from '../../../src/paxos/recorded/text-table.js';

const table = createTextTable({
  sum: 'quorums {one:number}+{other:number} (of {nodes:numbers})',
  found: 'found {word:word}: {rest}',
});

test.each([
  ['quorums 2+10 (of 1, 2)', { kind: 'sum', one: 2, other: 10, nodes: '1, 2' }],
  ['found "a b": $& {word}\n', { kind: 'found', word: '"a b"', rest: '$& {word}\n' }],
] as const)('%j is read and written', (text, value) => {
  expect(table.read(text)).toEqual(value);
  expect(table.textOf(value)).toBe(text);
});

test.each(['quorums 2+x (of 1)', 'quorums 222 of 1', 'found a b: c', 'not found a: b', ''])(
  '%j fits no template',
  (text) => {
    expect(table.read(text)).toBeNull();
  },
);

const released = { ignoredReasons, snapshotProblems, results, membershipProblems, recordedCrashPoints };
const samples: Record<string, string | number> = { number: 12, numbers: '1, 2', word: 'x1', text: 'some text' };

describe.each(Object.entries<TextTable<object>>(released))('%s', (_, { templates, textOf, read }) => {
  test('no template hides another', () => {
    for (const [kind, template] of Object.entries(templates)) {
      const fields = [...template.matchAll(/\{(\w+):?(\w*)\}/g)].map(([, name, type]) => [
        name,
        samples[type || 'text'],
      ]);
      const value = { kind, ...Object.fromEntries(fields) };
      expect(read(textOf(value))).toEqual(value);
    }
  });
});

test('the templates are those of the releases; a new one may be added, and none may change', async () => {
  const lines = Object.entries(released).flatMap(([name, { templates }]) =>
    Object.values(templates).map((template) => `${name}: ${template.replaceAll(/\{.*?\}/g, '_')}\n`),
  );
  await expect(lines.sort().join('')).toMatchFileSnapshot('templates.txt');
});
