/** Makes small random graphs of files. Each file notes, as it runs, what it sees of those that it loads. */
import { seededRandom } from '../../src/faults/random.js';

export type Graph = { readonly entry: string; readonly files: { readonly [name: string]: string } };

type File = { readonly index: number; readonly name: string; readonly format: 'module' | 'commonjs' | 'json' };
type Pick = <Item>(items: readonly Item[]) => Item;

/** The entry is a protocol whose node decides all notes. They are kept in a global, under the name of the graph. */
export function graphOf(seed: number): Graph {
  const random = seededRandom(seed);
  const pick: Pick = (items) => items[Math.floor((random.next() / 2 ** 32) * items.length)] as (typeof items)[number];
  const type = pick([undefined, undefined, 'module', 'commonjs'] as const);
  const files = Array.from({ length: pick([2, 3, 3, 4, 4, 5]) }, (_, index): File => {
    const ending = pick([
      'mjs',
      'cjs',
      'mjs',
      'cjs',
      'cjs',
      'js',
      'js',
      'mts',
      'cts',
      'ts',
      ...(index > 0 ? ['json'] : []),
    ]);
    const byEnding = ({ m: 'module', c: 'commonjs' } as const)[ending.charAt(0)];
    const format = ending === 'json' ? 'json' : (byEnding ?? type ?? pick(['module', 'commonjs'] as const));
    return { index, name: `f${index}.${ending}`, format };
  });
  const notes = `(globalThis.notes${seed} ??= [])`;
  const sources = files.map((file) => {
    const isLoaded = ({ index }: File): boolean =>
      pick(index > file.index ? [true, true, false] : [true, ...Array(9).fill(false)]);
    const loaded = files.filter((other) => other !== file && isLoaded(other));
    return [file.name, sourceOf(file, pick([loaded, loaded.toReversed()]), notes, pick)];
  });
  return {
    entry: files[0]?.name ?? '',
    files: { ...Object.fromEntries(sources), 'package.json': JSON.stringify({ type }) },
  };
}

function sourceOf(file: File, loaded: readonly File[], notes: string, pick: Pick): string {
  const { index, name, format } = file;
  if (format === 'json') return JSON.stringify({ [`v${index}`]: name });
  const isModule = format === 'module';
  const exporting = (field: string, value: string): string =>
    isModule ? `export const ${field} = ${value};` : `exports.${field} = ${value};`;
  // In a cycle, a value may not be there yet.
  const seen = loaded.map(({ index }) => `see(() => Object.entries(m${index}).map(([key, value]) => [key, value]))`);
  const protocol = [
    exporting('nodes', '1'),
    exporting('create', `() => ({ start: () => [{ decide: ${notes}.join(' ') }] })`),
  ];
  // A file that loads and exports nothing could be of either format.
  const isBare = index > 0 && loaded.length === 0 && pick([true, false, false, false]);
  return [
    `const see = (read${name.endsWith('ts') ? ': () => unknown' : ''}) => {`,
    '  try { return JSON.stringify(read()); } catch (error) { return error.name; }',
    '};',
    ...(isModule && pick([true, ...Array(14).fill(false)]) ? ['await 0;'] : []),
    ...loaded.map((other) => (isModule ? importOf(other, pick) : requireOf(other, pick))),
    `${notes}.push('${name}', (() => typeof this)(), ${seen.join(', ')});`,
    ...(isBare ? [] : [exporting(`v${index}`, `'${name}'`)]),
    ...(index === 0 ? protocol : []),
    ...(isModule && index > 0 && !isBare && pick([true, false, false]) ? [`export default '${name}';`] : []),
  ].join('\n');
}

function importOf({ index, name, format }: File, pick: Pick): string {
  const from = `from './${name}'${format === 'json' ? " with { type: 'json' }" : ''};`;
  return pick([
    `import * as m${index} ${from}`,
    `import * as m${index} ${from}`,
    `import * as m${index} ${from} export * ${from}`,
    `import * as m${index} ${from} export * as all${index} ${from}`,
    `import { createRequire as create${index} } from 'node:module';
     const m${index} = create${index}(import.meta.url)('./${name}');`,
  ]);
}

const requireOf = ({ index, name }: File, pick: Pick): string =>
  pick([
    `const m${index} = require('./${name}');`,
    `const m${index} = require('./${name}');`,
    `const m${index} = require('.' + '/${name}');`,
    `const m${index} = require('./${name}'); module.exports = exports = { ...require('./${name}') };`,
  ]);
