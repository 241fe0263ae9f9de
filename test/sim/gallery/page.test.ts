/** Checks that bench/gallery.md, the list of broken versions, is up to date. A benchmark measures its numbers. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { brokenSingleDecreeVersions } from '../../../src/protocols/decrees/lab/broken-versions.js';
import { brokenLogVersions } from '../../../src/protocols/log/lab/broken-versions.js';
import { allBrokenVersions } from '../../../src/sim/gallery/broken-versions.js';
import { hardlyShown } from '../../protocols/broadcast/lab/broadcast-swarms.js';
import { shownByHandAlone } from '../../protocols/log/lab/log-swarm-preset.js';

const isShownByHandAlone = (name: string): boolean => [...shownByHandAlone].some((known) => known === name);

const page = readFileSync(new URL('../../../bench/gallery.md', import.meta.url), 'utf8');
const rows = page
  .split('\n')
  .filter((line) => line.startsWith('| `'))
  .map((line) => line.split('|').map((cell) => cell.trim()));

/** The page lists the bugs of single decrees first, then those of logs, then those of broadcasts. */
const logsEnd = brokenSingleDecreeVersions.length + brokenLogVersions.length;
const [ofDecrees, ofLogs] = [
  rows.slice(0, brokenSingleDecreeVersions.length),
  rows.slice(brokenSingleDecreeVersions.length, logsEnd),
];
const ofBroadcasts = rows.slice(logsEnd);
const shrunkTo = /^(\d+) \([a-z0-9-]+\)$/;

test('the page has a row for each bug, as npm run bench -- gallery writes it', () => {
  const told = rows.map(([, name, sentence, breaks]) => ({ name, sentence, breaks }));
  expect(told).toEqual(
    allBrokenVersions.map(({ name, sentence, breaks }) => ({ name: `\`${name}\``, sentence, breaks })),
  );
});

test('every bug of single decrees was caught and, if it breaks agreement, shrunk to at most 40 commands', () => {
  for (const [, name, , breaks, inner, agreement, shrunk = ''] of ofDecrees) {
    if (breaks === 'progress') {
      expect({ name, inner, agreement, shrunk }).toEqual({
        name,
        inner: expect.stringMatching(/^\d+$/),
        agreement: '–',
        shrunk: '–',
      });
      continue;
    }
    expect({ name, inner, agreement }).toEqual({
      name,
      inner: expect.stringMatching(/^\d+$/),
      agreement: expect.stringMatching(/^\d+( \(missed in [1-2] of 5 searches\))?$/),
    });
    expect(Number(shrunkTo.exec(shrunk)?.[1])).toBeLessThanOrEqual(40);
  }
});

/** Counts the commands in the bug's scenario. Each command is followed by a `----` line and its output. */
function commandsOf(name: string): string {
  const scenario = readFileSync(new URL(`../../../gallery/${name}.txt`, import.meta.url), 'utf8');
  return String(scenario.split('\n').filter((line) => line === '----').length);
}

test('each bug of broadcasts has its scenario’s length, and a number of seeds if random schedules catch it', () => {
  for (const [, quoted = '', , , inner, byHand] of ofBroadcasts) {
    const name = quoted.replaceAll('`', '');
    const isCaught = ![...hardlyShown].some((known) => known === name);
    expect({ name, inner, byHand }).toEqual({
      name,
      inner: isCaught ? expect.stringMatching(/^\d+$/) : '–',
      byHand: commandsOf(name),
    });
  }
});

test('each bug of logs has its scenario’s length; if random schedules catch it, it is nearly always shrunk', () => {
  for (const [, quoted = '', , , inner, byHand] of ofLogs) {
    const name = quoted.replaceAll('`', '');
    const isCaught = !isShownByHandAlone(name);
    expect({ name, inner, byHand }).toEqual({
      name,
      inner: isCaught ? expect.stringMatching(/^\d+( \(missed in [1-2] of 5 searches\))?$/) : '–',
      byHand: commandsOf(name),
    });
  }
  const unshrunk = ofLogs.filter(([, , , , , , shrunk = '']) => !shrunkTo.test(shrunk) && shrunk !== '–');
  expect(unshrunk.length).toBeLessThanOrEqual(4);
});
