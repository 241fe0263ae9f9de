/** What a new user does with each of the five main presets: look, kill, restart, lose messages, and propose. */
import { afterAll, beforeAll, describe, test } from 'vitest';
import { openProgram, type Terminal } from './terminal.js';

type Walk = {
  readonly roles: readonly string[];
  /** What the header or the picture shows once the preset's own values are decided. */
  readonly settled: RegExp;
  /** The node to disturb, and its place in the order of selection. */
  readonly victim: readonly [label: string, place: number];
  /** The nodes that must show a decided value. */
  readonly learning: readonly string[];
  readonly valueFor: (number: number) => string;
  readonly shownAs: (value: string) => RegExp;
};

const labels = (letter: string, first: number, last: number): readonly string[] =>
  Array.from({ length: last - first + 1 }, (_, index) => `${letter}${first + index}`);

const decrees = {
  roles: ['CLIENTS', 'PROPOSERS', 'ACCEPTORS', 'LEARNERS'],
  settled: / all (?:learners and clients )?know/,
  valueFor: String,
  shownAs: (value: string) => new RegExp(`(?:^ +✓?|decided +)${value}\\b`),
};
/** A vote stands in parentheses, and is cut short. */
const asCell = (value: string): RegExp => new RegExp(` ${value} `);

const walks = {
  run: { ...decrees, victim: ['a1', 2], learning: ['p0', 'l2', 'c3'] },
  run2: { ...decrees, victim: ['a3', 11], learning: ['p0', ...labels('l', 6, 10), ...labels('c', 11, 18)] },
  run3: { ...decrees, victim: ['a1', 5], learning: ['p0', 'l4', ...labels('c', 5, 8)] },
  multicast: {
    roles: [...decrees.roles, 'LEADER'],
    settled: /200 of 200/,
    victim: ['a1', 4],
    learning: ['l1', 'l2'],
    valueFor: (number) => `word${number}`,
    shownAs: asCell,
  },
  replicas: {
    roles: ['CLIENTS', 'REPLICAS', 'LEADER', 'follower'],
    settled: /│ delete A +│.*\n.*│ got ok/,
    victim: ['r2', 4],
    learning: labels('r', 0, 2),
    valueFor: (number) => `put k ${number}`,
    shownAs: asCell,
  },
} satisfies { readonly [preset: string]: Walk };

const sizes = [
  { columns: 80, rows: 24, number: 99 },
  { columns: 160, rows: 48, number: 77 },
] as const;

/** Defines the tests for one cluster of real processes. It serves both sizes, since its start costs the most. */
export function describePreset(preset: keyof typeof walks): void {
  const { roles, settled, victim, learning, valueFor, shownAs }: Walk = walks[preset];
  const [label, place] = victim;
  let terminal: Terminal;
  const untilPicture = (holds: (picture: readonly string[]) => boolean): Promise<void> =>
    terminal.until(/\[0 Cluster\]/, () => holds(pictureOf(terminal.screen())));
  const untilCard = (what: RegExp, isThere = true): Promise<void> =>
    untilPicture((picture) => partsOf(picture, label).some((part) => what.test(part)) === isThere);
  const hasLossyWire = (picture: readonly string[]): boolean => picture.some((row) => row.includes('~~~'));

  describe(preset, () => {
    beforeAll(async () => {
      terminal = openProgram([preset, '--pace', 'fast'], sizes[0]);
      await terminal.until(settled);
    });
    afterAll(() => terminal.close());

    describe.each(sizes)('at $columns x $rows', ({ columns, rows, number }) => {
      test('the roles are shown, and the four keys', async () => {
        terminal.resize(columns, rows);
        await terminal.until(
          new RegExp(
            `^(?=.{${columns}}$)╭─\\[0 Cluster\\].*╮$[\\s\\S]*\\n p propose {2}X kill \\w+ {2}(?:r restart {2})?l loss`,
            'm',
          ),
        );
        await untilPicture((picture) => roles.every((role) => picture.some((row) => row.includes(role))));
      });

      test('a killed node looks dead until it is restarted', async () => {
        terminal.press(`g${'j'.repeat(place)}X`);
        await untilCard(/━ killed ┓|^ killed /);
        terminal.press('r');
        await untilCard(/killed|starting/, false);
        await terminal.until(/ (\d+) of \1 \w+ up/);
      });

      test('loss shows on the card and on its wire', async () => {
        terminal.press('l30\r');
        await untilCard(/loss 30 ?%|^ loss |^ ! /);
        await untilPicture(hasLossyWire);
        terminal.press('l0\r');
        await untilCard(/loss|^ ! /, false);
        await untilPicture((picture) => !hasLossyWire(picture));
      });

      test('a proposed value is decided, and shown at every node that learns it', async () => {
        const value = valueFor(number);
        terminal.press(`p${value}\r`);
        await terminal.until(new RegExp(`DECIDED ${value} |"${value}" is number `));
        await untilPicture((picture) =>
          learning.every((each) => partsOf(picture, each).some((part) => shownAs(value).test(part))),
        );
        await terminal.until(/^ +SAFE /);
      });
    });
  });
}

/** The rows of the first frame on the screen. */
const pictureOf = (screen: readonly string[]): readonly string[] =>
  screen.slice(
    screen.findIndex((row) => row.startsWith('╭')) + 1,
    screen.findIndex((row) => row.startsWith('╰')),
  );

/** What the picture says about a node: its card and its cells, or the text after its name. */
function partsOf(picture: readonly string[], label: string): readonly string[] {
  const corner = new RegExp(`[╭┏] ${label} `);
  const top = picture.findIndex((row) => corner.test(row));
  const afterName = new RegExp(`(?<=[ ›]${label}) .*?(?= [a-z]\\d+ |[│┃]|$)`, 'g');
  if (top < 0) return picture.flatMap((row) => row.match(afterName) ?? []);
  const left = picture[top]?.search(corner) ?? 0;
  const bottom = picture.findIndex((row, index) => index > top && /[╰┗]/.test(row.charAt(left)));
  const card = picture.slice(top, bottom + 1).flatMap((row) => row.slice(left).match(/^..*?[│┃╮┓╯┛][^│┃╭┏╰┗]*/) ?? []);
  return [...card, ...picture.filter((row) => row.startsWith(`│ ${label} `))];
}
