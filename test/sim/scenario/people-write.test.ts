/** Comments and commands of users stay in a scenario when its results are rewritten. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createMachine } from '../../../src/protocols/machines.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';

const begin = 'cluster proposers=1 acceptors=3 learners=1 clients=1';
/** Sample lines: one comment, and commands that are valid at any time. */
const written = [
  'propose c5 value=tea',
  'deliver everything',
  'quietly wait 1s',
  '  timers',
  'verdict ',
  'held',
  'hold accepted',
  'in-flight',
  'state a2',
  'applied',
  '# said by people',
] as const;

/** The output below a command: missing, correct, or the first few lines of an outdated one. */
const answers = fc.record({
  kind: fc.constantFrom('none', 'right', 'old'),
  lines: fc.nat(6),
  separator: fc.constantFrom('----', '---- ', '----\t'),
  /** The lines before the next command: none, or blank lines that may contain whitespace. */
  gap: fc.constantFrom([], [''], ['  '], ['', '\t', '']),
  isSpaced: fc.boolean(),
});
const old = [
  'p0 a1 a2 are up and know their roles',
  '  persists round 1',
  'held from now on: prepare',
  'agreement is violated: x and y',
];

test('a replay keeps all commands and comments, and a second replay changes nothing', { tags: 'slow' }, async () => {
  const entries = fc.array(fc.tuple(fc.constantFrom(...written), answers), { maxLength: 8 });
  const property = fc.property(entries, answers, (rest, first) => {
    const commands = [begin, ...rest.map(([line]) => line)];
    const right = replay(commands.join('\n\n')).blocks.map(({ actualLines }) => actualLines);
    const lines = [begin, ...rest.map(([line]) => line)].flatMap((command, index) => {
      const { kind, lines: many, separator, gap, isSpaced } = rest[index - 1]?.[1] ?? first;
      const place = commands.slice(0, index).filter((line) => !line.startsWith('#')).length;
      const answer = kind === 'right' ? (right[place] ?? []) : old.slice(0, many);
      const isAnswered = kind !== 'none' && !command.startsWith('#');
      const shown = isAnswered ? [separator, ...answer.map((line) => (isSpaced ? `${line} ` : line))] : [];
      return [command, ...shown, ...gap];
    });
    const { text } = replay(lines.join('\n'));
    expect(text.split('\n').filter((line) => (commands as string[]).includes(line))).toEqual(commands);
    expect(replay(text).text).toBe(text);
  });
  await fc.assert(property, { numRuns: 100 });
});

const whole = [begin, '----', 'p0 a1 a2 a3 l4 c5 are up and know their roles'];

test('a mistyped command directly below an output fails with its line number', () => {
  const replayed = replayScenario([...whole, 'propos c5 value=tea'].join('\n'), createMachine);
  expect(replayed).toMatchObject({ ok: false, line: 4, reason: expect.stringContaining('unknown command "propos"') });
});

test('an output that contains a blank line fails with its line number', () => {
  const parted = [begin, '----', '', ...whole.slice(2)].join('\n');
  expect(replayScenario(parted, createMachine)).toMatchObject({
    ok: false,
    line: 4,
    reason: expect.stringContaining('no blank lines in between'),
  });
});

function replay(text: string) {
  const replayed = replayScenario(text, createMachine);
  if (!replayed.ok) throw new Error(`line ${replayed.line}: ${replayed.reason}`);
  return replayed;
}
