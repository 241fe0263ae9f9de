/** A stall of the gallery is not excused by a fault that touches nothing, or that has ended. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createMachine } from '../../../src/protocols/machines.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';
import { brokenBroadcastVersions } from '../../../src/protocols/broadcast/lab/broken-versions.js';
import { brokenSingleDecreeVersions } from '../../../src/protocols/decrees/lab/broken-versions.js';
import { brokenLogVersions } from '../../../src/protocols/log/lab/broken-versions.js';

const folder = join(import.meta.dirname, '../../../gallery');

/** The node that waits, the other nodes, and a link and a type of message that the scenario never uses. */
const stalls = [
  { name: 'never-asks-itself', waiter: 'Amy', others: 'Ben Cal', idleType: 'prepare Ben -> Cal', idleLink: null },
  { name: 'raises-mark-at-restart', waiter: 'c3', others: 'r0 r1 r2', idleType: 'join', idleLink: 'r2 -> r1' },
  { name: 'gives-up-too-soon', waiter: 'c3', others: 'r0 r1 r2', idleType: 'snapshot', idleLink: null },
  { name: 'answers-end-once', waiter: 'c3', others: 'r0 r1 r2', idleType: 'snapshot', idleLink: 'r1 -> r2' },
  {
    name: 'forgets-table-in-force',
    waiter: 'c1',
    others: 'p1 p2 a1 a2 a3',
    idleType: 'accept l1 -> a1',
    idleLink: 'c1 -> a1',
  },
  {
    name: 'tells-unwritten-knowledge',
    waiter: 'l1',
    others: 'p1 p2 a1 a2 a3',
    idleType: 'accept l1 -> a1',
    idleLink: 'c1 -> a1',
  },
  {
    name: 'keeps-losing-table',
    waiter: 'l1',
    others: 'p1 p2 a1 a2 a3',
    idleType: 'accept l1 -> a1',
    idleLink: 'c1 -> a1',
  },
];

const isLongWait = (command: string): boolean => Number(/^(?:quietly )?wait (\d+)s$/.exec(command)?.[1]) >= 30;
const textOf = (name: string): string => readFileSync(join(folder, `${name}.txt`), 'utf8');
const propertiesIn = (lines: readonly string[]): readonly string[] =>
  lines.flatMap((line) => /^(\S+) is violated/.exec(line)?.[1] ?? []);

test('the table has every scenario of the gallery that ends in a stall', () => {
  const all = [...brokenSingleDecreeVersions, ...brokenLogVersions, ...brokenBroadcastVersions];
  const stalling = all.filter(
    ({ name, breaks }) =>
      breaks === 'progress' || (breaks === 'all-learned' && textOf(name).split('\n').some(isLongWait)),
  );
  expect(stalls.map(({ name }) => name).sort()).toEqual(stalling.map(({ name }) => name).sort());
});

describe.each(stalls)('$name', ({ name, waiter, others, idleType, idleLink }) => {
  const [peer] = others.split(' ');
  const idle = [`hold ${idleType}`, ...(idleLink === null ? [] : [`cut ${idleLink}`])];
  const ended = [
    ...[`partition ${waiter} | ${others}`, 'wait 2s', 'heal'],
    ...[`cut ${waiter} -> ${peer}`, 'wait 2s', `mend ${waiter} -> ${peer}`],
    ...[`pause ${waiter}`, 'wait 2s', `resume ${waiter}`],
  ];

  test.each([
    ['touch nothing', idle],
    ['have ended', ended],
  ])('stays violated with faults that %s', { tags: 'slow' }, (_, faults) => {
    const lines = textOf(name).split('\n');
    const expected = propertiesIn(lines.slice(lines.lastIndexOf('verdict')));
    // The faults come before the first wait in which the stall could be found.
    const at = lines.findIndex(isLongWait);
    expect([at > 0, expected.length]).toEqual([true, 1]);
    const added = faults.flatMap((fault) => [fault, '']);
    const replay = replayScenario(lines.toSpliced(at, 0, ...added).join('\n'), createMachine);
    if (!replay.ok) throw new Error(`${name}:${replay.line}: ${replay.reason}`);
    expect(replay.blocks.filter(({ skipReason }) => skipReason !== null)).toEqual([]);
    expect(propertiesIn(replay.blocks.at(-1)?.actualLines ?? [])).toEqual(expected);
  });
});
