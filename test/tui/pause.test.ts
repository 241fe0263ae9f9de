/** The keys of the pause, in a dashboard over a simulation. */
import { expect, test } from 'vitest';
import { seededRandom } from '../../src/faults/random.js';
import { parseCommand } from '../../src/tui/keys/command-line.js';
import { waitingMessages } from '../../src/tui/state/selected-message.js';
import { isFuzzing, testSeeds } from '../seeds.js';
import { factsOf, feedAt, feedOf, headerRows, press, stateAt, widthOf } from './scene.js';
import { openDashboard } from './simulated-dashboard.js';

test('":pause at" pauses, Right takes a step, "." one event, and Z goes on', async () => {
  const { store, type, pass, header } = await openDashboard('run3');
  await type(...':pause at prepares', 'enter');
  await pass(10_000);
  expect(header()).toMatch(/PAUSED .* messages wait/);
  const { total } = store.facts.events;
  await type('.');
  expect(store.facts.events.total).toBe(total + 1);
  await type('right', 'right', 'right', 'right', 'right');
  expect(store.facts.cluster.chosenProposal).not.toBeNull();
  await type('Z');
  expect(header()).not.toContain('PAUSED');
  expect(store.facts.clockState).toBe('running');
});

test('in a live pause, Right steps at the newest event, however the user got there, and not in the past', async () => {
  const { timeline } = await feedAt('run3', 1_500);
  const pause = { kind: 'pause', node: null, incarnation: 1, sequence: 99, atMs: 1_500 } as const;
  const feed = feedOf([
    ...timeline.recordsUntil(timeline.total),
    { ...pause, change: 'paused', runningMs: 1_500, messageType: null },
  ]);
  const { total } = feed.timeline;
  const commandsAt = (atEvent: number | null, key: string) => {
    const viewedEvent = atEvent === null ? null : ({ event: atEvent, isPast: true } as never);
    return press(stateAt(80, 24, { atEvent }), factsOf(feed, { viewedEvent }), key).commands;
  };
  const step = [expect.objectContaining({ request: { type: 'step-cluster' } })];
  expect([commandsAt(null, 'right'), commandsAt(total, 'right')]).toEqual([step, step]);
  expect([commandsAt(total - 1, 'right'), commandsAt(null, '.')]).toEqual([[], []]);
});

test.each([
  ['wait if their worker has stood still since', { lateMs: 4_000 }, 3, / [3-6] messages wait/],
  ['are otherwise gone, from the picture and from the count', {}, 0, / no message waits/],
])('prepares that were sent 4 s before a pause %s', async (_, late, count, header) => {
  const { records, type, pass } = await openDashboard('run3');
  await type(...':pause at prepares', 'enter');
  await pass(10_000);
  const delayed = records.map((record) =>
    record.kind === 'pause'
      ? { ...record, atMs: record.atMs + 4_000, runningMs: record.atMs + 4_000, ...late }
      : record,
  );
  const facts = factsOf(feedOf(delayed));
  expect(waitingMessages(facts).filter(({ message }) => message.type === 'prepare')).toHaveLength(count);
  expect(headerRows(stateAt(120, 36), facts, 2).join('\n')).toMatch(header);
});

test.each([
  ['run3', 'pause at', 'Name one type of message, as in "pause at accept".'],
  ['run3', 'pause at acept', 'This protocol has no message "acept"; did you mean accept?'],
  ['replicas', 'pause at accept', ['slot-accept']],
  ['replicas', 'pause at nothing', []],
])('%s, :%s', async (name, text, expected) => {
  expect(parseCommand(text, stateAt(80, 24), factsOf(await feedAt(name, 100)))).toMatchObject(
    typeof expected === 'string' ? { reason: expected } : { commands: [{ request: { types: expected } }] },
  );
});

test.each(['run2', 'replicas', 'multicast'])(
  'random keys with pauses keep %s safe, and a pause still',
  { tags: 'slow' },
  async (name) => {
    const keys = [...'ZZZXrs.,Ed', 'right', 'right', 'right', 'left', 'up', 'down', 'enter', 'backspace', 'esc', 'esc'];
    let pausedMoments = 0;
    for (const seed of testSeeds(2)) {
      const { records, type, pass, header } = await openDashboard(name, seed);
      const random = seededRandom(seed);
      for (let count = 0; count < (isFuzzing ? 300 : 40); count++) {
        await type(keys[random.between(0, keys.length - 1)] ?? 'Z');
        const latest = records.findLast((record) => record.kind === 'pause');
        const before = records.length;
        await pass(300);
        if (latest?.change !== 'paused') continue;
        pausedMoments++;
        expect(records.length, `seed ${seed}`).toBe(before);
        expect(
          header()
            .split('\n')
            .filter((row) => widthOf(row) > 80 || /undefined|NaN/.test(row)),
        ).toEqual([]);
      }
      expect(feedOf(records).judge.verdict().violations, `seed ${seed}`).toEqual([]);
    }
    if (!isFuzzing) expect(pausedMoments).toBeGreaterThan(0);
  },
);
