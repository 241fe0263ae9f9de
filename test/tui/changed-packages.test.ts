/** The build patches the rendering packages (changed-packages.mjs). Their output must be the same with the patches. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Chalk } from 'chalk';
import { build, type BuildOptions, type OnLoadOptions } from 'esbuild';
import fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

type Packages = typeof import('./fixtures/rows.js');

async function packagesWith(name: string, options: BuildOptions): Promise<Packages & { readonly files: string[] }> {
  const outfile = path.join(folder, `${name}.mjs`);
  const entry = fileURLToPath(new URL('fixtures/rows.ts', import.meta.url));
  const { metafile } = await build({
    ...options,
    entryPoints: [entry],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    metafile: true,
    // Ink's development tools are not installed, and some of its dependencies call `require`.
    alias: { ...options.alias, 'react-devtools-core': 'node:module' },
    banner: {
      js: "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);",
    },
  });
  return { ...(await import(outfile)), files: Object.keys(metafile.inputs).map((file) => path.resolve(file)) };
}

const { changedPackages } = await import(new URL('../../changed-packages.mjs', import.meta.url).href);
const [original, changed] = await Promise.all([packagesWith('original', {}), packagesWith('changed', changedPackages)]);

const colours = new Chalk({ level: 3 });
const texts = ['a', 'plain ', '─│→…–·›▁█●✕', 'é', 'e\u0301', '漢字', '👩‍👩‍👧', '↔\ufe0f', '1\u20e3', '각', '\ue000'];
const styles = [
  String,
  colours.red,
  colours.bold,
  colours.dim,
  colours.bgBlue,
  (text: string) => colours.red(`a${colours.bold(text)}b`),
];
const piece = fc.tuple(fc.constantFrom(...texts), fc.constantFrom(...styles)).map(([text, style]) => style(text));
const row = fc.array(piece, { maxLength: 12 }).map((pieces) => pieces.join(''));
const numRuns = process.env.PAXOS_TUI_LONG === undefined ? 80 : 5_000;

test('every patch applies to a file that these tests run', () => {
  const filters: RegExp[] = [];
  changedPackages.plugins[0].setup({ onLoad: ({ filter }: OnLoadOptions) => filters.push(filter) });
  expect(filters).not.toEqual([]);
  expect(filters.filter((filter) => !changed.files.some((file) => filter.test(file)))).toEqual([]);
});

test('boxes with wrapped and truncated texts are laid out the same', () => {
  expect(changed.layOut(['a', 'b'])).toMatch(/│a +││b +│/);
  // The two versions of string-width disagree on the parts of "↔\ufe0f", so they break a long word at different places.
  const wrappable = row.filter((text) => !text.includes('\ufe0f'));
  fc.assert(
    fc.property(fc.array(wrappable, { minLength: 1, maxLength: 3 }), (rows) => {
      expect(changed.layOut(rows)).toBe(original.layOut(rows));
    }),
    { numRuns },
  );
});

test('every punctuation mark, arrow, line and symbol has the same width', () => {
  const characters = Array.from({ length: 0x2800 }, (_, code) => String.fromCodePoint(code));
  expect(characters.filter((each) => changed.stringWidth(each) !== original.stringWidth(each))).toEqual([]);
});

test('the cache of truncated texts does not mistake a digit of the text for a digit of the width', () => {
  const cutTwice = ({ measureAndCut }: Packages) => [
    measureAndCut('a text of 1', 10),
    measureAndCut('a text of ', 110),
  ];
  expect(cutTwice(changed)).toEqual(['a text of…', 'a text of ']);
  expect(cutTwice(original)).toEqual(['a text of…', 'a text of…']);
});

test('rows with colours, wide characters and clipped ends are drawn the same', () => {
  expect(changed.draw([colours.red('a → b')])).toContain('a → b');
  fc.assert(
    fc.property(fc.array(row, { minLength: 1, maxLength: 4 }), (rows) => {
      expect(changed.draw(rows)).toBe(original.draw(rows));
    }),
    { numRuns },
  );
});

/** Returns the heap growth after measuring many different texts, like those that a running counter produces. */
function megabytesKept({ measureAndCut }: Packages): number {
  const before = usedHeapMegabytes();
  for (let count = 0; count < 20_000; count++) measureAndCut(`${count} records read`);
  return usedHeapMegabytes() - before;
}

function usedHeapMegabytes(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  return process.memoryUsage().heapUsed / 1_000_000;
}

test('the changed packages do not retain texts that they measured and truncated', () => {
  expect(changed.measureAndCut('1234567890123')).toBe('123456789…');
  expect(megabytesKept(changed)).toBeLessThan(2);
  // The original packages must show the leak, or the measurement would prove nothing.
  expect(megabytesKept(original)).toBeGreaterThan(3);
});
