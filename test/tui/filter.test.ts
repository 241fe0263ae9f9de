/** The syntax of filters, in every list. */
import { expect, test } from 'vitest';
import { parseTextFilter } from '../../src/views/words/text-filter.js';
import { factsOf, feedAt, press, screenOf, stateAt } from './scene.js';

test.each([
  ['A4 promise', ['a4 promise'], []],
  ['!Heartbeat', [], ['heartbeat']],
  ['a4 !ack promise !slot 7', ['a4 promise'], ['ack', 'slot 7']],
  ['hi! ! \\!x', ['hi! ! !x'], []],
  ['put A | Put B|', ['put a', 'put b'], []],
  ['a\\|b|c !d|e !f\\|g', ['a|b', 'c'], ['d', 'e', 'f|g']],
  ['|', [], []],
])('%s wants %j and excludes %j', (text, wanted, excluded) => {
  expect(parseTextFilter(text)).toEqual({ wanted, excluded });
});

const feed = await feedAt('replicas', 15_000);

test.each([
  ['2', 'decides'],
  ['3', 'heartbeat'],
  ['4', 'append'],
  ['5', 'heartbeat'],
])('in the pane of key %s, !%s hides those lines and keeps others', { tags: 'slow' }, (key, word) => {
  const start = stateAt(140, 60);
  const state = { ...start, eventLog: { ...start.eventLog, level: word === 'heartbeat' ? 'debug' : 'info' } } as const;
  const linesAfter = (...keys: readonly string[]): readonly string[] => {
    const screen = screenOf(press(state, factsOf(feed), key, ...keys).state, feed);
    return screen
      .slice(screen.findLastIndex((row) => row.includes('╭')) + 1, -2)
      .map((row) => row.replace(/^.*?││/, ''))
      .filter((row) => /\d/.test(row));
  };
  expect(linesAfter().join()).toContain(word);
  const filtered = linesAfter('f', ...`!${word}`, 'enter');
  expect(filtered.join()).not.toContain(word);
  expect(linesAfter('f', ...`!${word}`).join()).not.toContain(word);
  expect(linesAfter('f', ...`zzz|${word}`).join()).toContain(word);
  expect(filtered.length).toBeGreaterThan(2);
});
