/** The protocols' READMEs name functions and broken versions that exist, and have a row for each message. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { bugNames } from '../../src/paxos/bugs.js';
import { isUsedByProtocol, messageTypes } from '../../src/schema/wire/messages.js';

const read = (protocol: string, path: string): string =>
  readFileSync(new URL(`../../src/protocols/${protocol}/${path}`, import.meta.url), 'utf8');

/** Returns the cells of the table under a heading, without its first two lines. */
function tableOf(protocol: string, heading: string): readonly (readonly string[])[] {
  const section = read(protocol, 'README.md').split(`## ${heading}\n`)[1]?.split('\n## ')[0] ?? '';
  const lines = section.split('\n').filter((line) => line.startsWith('| '));
  expect(lines.length).toBeGreaterThan(2);
  return lines.slice(2).map((line) => line.slice(2, -2).split(' | '));
}

const quotedIn = (cell = ''): readonly string[] => [...cell.matchAll(/`(.+?)`/g)].map(([, name = '']) => name);

describe.each(['decrees', 'log', 'broadcast'] as const)('the table of messages of %s', (protocol) => {
  const rows = () => tableOf(protocol, 'Which function handles which message');

  it('names functions that are in their files', () => {
    for (const [, , name, file] of rows())
      expect(read(protocol, `core/${file}`)).toMatch(new RegExp(`^(export )?(function|const) ${name}\\b`, 'm'));
  });

  it('has a row for each message of the protocol, and for no other', () => {
    const listed = rows().flatMap(([types = '']) => types.replace(/ \(.*\)/, '').split(', '));
    expect(new Set(listed)).toEqual(new Set(messageTypes.filter((type) => isUsedByProtocol(type, protocol))));
  });
});

it('the way of one command has at most ten files, and names functions that are in them', () => {
  const rows = tableOf('log', 'The way of one command');
  expect(rows.length).toBeLessThanOrEqual(10);
  for (const [file, names] of rows) {
    const source = read('log', quotedIn(file).join(''));
    for (const name of quotedIn(names)) expect(source).toMatch(new RegExp(`(function|const|class) ${name}\\b`));
  }
});

it('each rule of single decrees names broken versions that exist', () => {
  const named = tableOf('decrees', 'Why each step is safe').flatMap(([, , versions]) => quotedIn(versions));
  expect(bugNames).toEqual(expect.arrayContaining(named));
});

it("the files in the table of the slots' checker exist", () => {
  for (const [files] of tableOf('slots', 'The checker'))
    for (const file of quotedIn(files)) expect(read('slots', `check/${file}`)).not.toBe('');
});
