/** The lines that say what a learner prints, how a pre-vote is answered, and why a leader steps down. */
import { expect, test } from 'vitest';
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createWorld, loopbackPace } from '../../src/sim/world/world.js';
import { findMoment } from '../../src/views/diagram/moments.js';
import { entriesOf } from '../../src/views/sentences/contents.js';
import { createEventLog } from '../../src/views/sentences/event-log.js';
import { lineMatcher } from '../../src/views/sentences/line-filter.js';
import { MergedLines } from '../../src/views/sentences/repeats.js';
import { info, textWithSubject } from '../../src/views/sentences/sentence.js';
import { listed } from '../../src/views/sentences/value-phrases.js';
import { presetWith } from '../tui/scene.js';

async function run(name: string, untilMs: number, overrides: readonly string[] = []) {
  const preset = await presetWith(name, overrides);
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => void records.push(record);
  const world = createWorld({ preset, seed: 1, createMachine, pace: loopbackPace, onRecord });
  world.runUntil(() => false, { atMs: untilMs, events: 100_000 });
  let log = createEventLog(100_000);
  for (const [index, record] of records.entries()) {
    log.fold(record);
    if (index % 200 === 0) log = log.fork();
  }
  return {
    eventOf: (words: string) => findMoment(records, words),
    linesWith(filter: string) {
      const merged = new MergedLines();
      for (const line of log.lines.filter(lineMatcher({ filter, level: 'info', node: null }))) merged.add(line);
      return merged.items;
    },
  };
}

test('a learner names the values that it prints', async () => {
  const { linesWith } = await run('multicast', 600);
  const [line] = linesWith('l1 prints lines');
  const values = line?.contents === undefined ? [] : entriesOf(line.contents);
  expect(line?.text).toBe(`prints lines 1 to 30: ${values.slice(0, 15).join(', ')} and 15 more`);
});

test.each([1, 30, 3_000])('a list of values of length %i counts those that it leaves out', (length) => {
  const { text, values = [] } = info(listed(Array(500).fill('x'.repeat(length)), 'decided'));
  expect(text.length).toBeLessThan(120);
  expect(text).toMatch(new RegExp(`^"x.* and ${500 - values.length} more$`));
});

test('repeated answers to a pre-vote share a line', { tags: 'slow' }, async () => {
  const { linesWith } = await run('chained', 4_000);
  expect(linesWith('says no').map(textWithSubject)).toEqual([
    expect.stringMatching(/^r2 says no to r1's pre-vote: it still counts on r0, and \d more times until/),
  ]);
});

test('a leader refuses a pre-vote because it leads', { tags: 'slow' }, async () => {
  const { linesWith } = await run('replicas', 3_000, ['faults=[{at: 1s, cut: r0 -> r1}]']);
  expect(linesWith('r0 says no')[0]?.text).toContain("to r1's pre-vote: it is the leader");
});

test('a leader without a quorum names who is silent, and then lets another campaign', { tags: 'slow' }, async () => {
  const { linesWith, eventOf } = await run('quorum-loss', 5_000);
  const [line] = linesWith('steps down');
  expect(line?.text).toBe('steps down as leader: no answer from r1, r3 and r4, so no quorum');
  expect(eventOf('so no quorum')).toBe(line?.event);
  expect(linesWith('r2 prepares ballot')).not.toEqual([]);
});
