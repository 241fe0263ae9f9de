/** The tables in src/paxos/README.md name functions that exist, and have a row for each message. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { messageTypes } from '../../src/schema/wire/messages.js';

type Row = { readonly types: readonly string[]; readonly path: string; readonly functionName: string };

const folder = new URL('../../src/paxos/', import.meta.url);

function readRows(): readonly Row[] {
  const rows: Row[] = [];
  let protocol = '';
  for (const line of readFileSync(new URL('README.md', folder), 'utf8').split('\n')) {
    protocol = /^### .*`(\w+\/)`$/.exec(line)?.[1] ?? protocol;
    const [, types, , functionName, file] = line.split('|').map((cell) => cell.trim());
    if (types === undefined || functionName === undefined || !file?.endsWith('.ts')) continue;
    rows.push({ types: types.replace(/ \(.*\)/, '').split(', '), path: protocol + file, functionName });
  }
  return rows;
}

it('the way of one command has at most ten files, and names functions that are in them', () => {
  const rows = [...readFileSync(new URL('README.md', folder), 'utf8').matchAll(/^\| `(\S+\.ts)` \| `(.+?)` \|/gm)];
  expect(rows.length).toBeGreaterThan(0);
  expect(rows.length).toBeLessThanOrEqual(10);
  for (const [, path = '', names = ''] of rows) {
    const source = readFileSync(new URL(path, folder), 'utf8');
    for (const name of names.split('`, `')) expect(source).toMatch(new RegExp(`(function|const|class) ${name}\\b`));
  }
});

describe('the tables of messages in src/paxos/README.md', () => {
  const rows = readRows();

  it.each(rows)('$types: $functionName is in $path', ({ path, functionName }) => {
    const source = readFileSync(new URL(path, folder), 'utf8');
    expect(source).toMatch(new RegExp(`^(export )?(function|const) ${functionName}\\b`, 'm'));
  });

  it('have a row for each message', () => {
    expect(new Set(rows.flatMap(({ types }) => types))).toEqual(new Set(messageTypes));
  });
});
