/**
 * The screen's checker. Random users drive the real store, and each figure of the frames that they look at must equal a
 * plain recount of the raw records. To try new users: `npm run fuzz -- test/tui/screen-checker`
 */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { isFuzzing, testSeeds } from '../../seeds.js';
import { figureKinds, figuresOf, textOfNode } from './figures.js';
import { nodeRowFigures } from './node-rows.js';
import type { Figure, Frame } from './reading.js';
import { shownDecreeFigures } from './shown-decree.js';
import { type Habits, type Look, visit } from './user.js';
import { wholeFigures } from './whole.js';

const isWrong = ({ shown, expected }: Figure): boolean => shown !== expected;

/** Checks every frame of one user. `provenKinds` gains each kind of figure that was compared, and whose forgery failed. */
async function check(seed: number, provenKinds: Set<string>, habits?: Habits): Promise<void> {
  const look: Look = (frame, deeds) => {
    const figures = figuresOf(frame);
    const wrong = [...figures, ...nodeRowFigures(frame), ...shownDecreeFigures(frame), ...wholeFigures(frame)].filter(
      isWrong,
    );
    expect(wrong, [deeds.join(', '), ...frame.rows, ''].join('\n')).toEqual([]);
    for (const figure of figures) {
      const { kind, source } = figure;
      if (provenKinds.has(kind) || source === '') continue;
      if (figuresOf(forged(frame, figure)).some((each) => each.kind === kind && isWrong(each))) provenKinds.add(kind);
    }
  };
  await visit(seed, look, habits);
}

/** A figure that is not listed here is forged by changing its last digit. */
const forgedWords: { readonly [kind: string]: string } = {
  'badge: word': 'DECIDED',
  'badge: request': 'put another',
  'card: state': 'waits',
  'caption: presence': '',
  'charts: form': 'from each change to the next',
  'bars: length': '●',
  'bars: value': 'another',
};

function forged(frame: Frame, { kind, shown, source }: Figure): Frame {
  const { rows, badge } = frame;
  if (kind === 'badge: colour') return { ...frame, badge: { ...badge, colour: 'green' } };
  const wrong = forgedWords[kind] ?? shown.replace(/\d(?=\D*$)/, (digit) => String((Number(digit) + 1) % 10));
  const place = source.lastIndexOf(shown);
  const forgery = source.slice(0, place) + wrong + source.slice(place + shown.length);
  const forge = (text: string): string => text.replace(source, () => forgery);
  return { ...frame, rows: rows.map(forge), badge: { ...badge, text: forge(badge.text) } };
}

/** Adds a test for each user. The result gives the proven kinds, and first checks the users whose tests `-t` left out. */
function testUsers(seeds: readonly number[], habits?: Habits): () => Promise<ReadonlySet<string>> {
  const provenKinds = new Set<string>();
  const uncheckedSeeds = new Set(seeds);
  test.each(seeds)('user %i sees only true figures', (seed) => {
    uncheckedSeeds.delete(seed);
    return check(seed, provenKinds, habits);
  });
  return async () => {
    for (const seed of uncheckedSeeds) await check(seed, provenKinds, habits);
    return provenKinds;
  };
}

describe('a few users', () => {
  const proveKindsOfTwo = testUsers([2, 17]);
  const partsOf = (kinds: Iterable<string>) => new Set([...kinds].map((kind) => kind.replace(/:.*/, '')));

  test('they would have noticed a wrong figure', async () => {
    expect((await proveKindsOfTwo()).size).toBeGreaterThan(0);
  });

  describe('and three more', { tags: 'slow' }, () => {
    const proveKindsOfThree = testUsers([10, 15, 21]);

    test('they have seen each part of the screen, and would have noticed a wrong figure there', async () => {
      const kinds = [...(await proveKindsOfTwo()), ...(await proveKindsOfThree())];
      expect(partsOf(kinds)).toEqual(partsOf(figureKinds));
    });
  });
});

describe('users whose clients die, restart or report late at rare moments', { tags: 'slow' }, () => {
  testUsers([279, 549, 655, 837, 1_511, 1_959, 1_995], { proposesTwice: false });
});

/** Few users see the rate of answers in the second row. */
const seedsWithRate = [22, 33];

describe('more users', { tags: 'slow' }, () => {
  const proveKinds = testUsers([...testSeeds(18), ...seedsWithRate]);

  test.skipIf(isFuzzing)('they have seen each kind of figure, and would have noticed a wrong one', async () => {
    const provenKinds = await proveKinds();
    expect(figureKinds.filter((kind) => !provenKinds.has(kind))).toEqual([]);
  });
});

test("a node's line ends where that of its selected neighbour begins", () => {
  expect(textOfNode(['│ c1 killed  ›c2 0/160   ●───'], 'c1').trim()).toBe('killed');
});

describe('the recount shares no code with the program', () => {
  /** Types are no code, and the name of a node is no figure. */
  const sharedCodeIn = (source: string): readonly string[] =>
    [...source.matchAll(/^import (?!type |\{ labelOf \})[^;]*'([^']*)';/gm)]
      .map(([, path = '']) => path)
      .filter((path) => !/^node:|^\.\/(?:recount|recount-table|reading|figures|chart-figures|decided)\.js$/.test(path));

  test.each(['recount', 'recount-table', 'reading', 'figures', 'chart-figures', 'blocked', 'decided', 'whole'])(
    'in %s.ts',
    (name) => {
      const source = readFileSync(new URL(`${name}.ts`, import.meta.url), 'utf8');
      expect(sharedCodeIn(source)).toEqual([]);
      expect(source).not.toContain('/views/');
    },
  );

  test('and an import from the views would be noticed', () => {
    const path = '../../../src/views/words/figures.js';
    expect(sharedCodeIn(`import {\n  formatRate,\n} from '${path}';`)).toEqual([path]);
  });
});
