/**
 * Whatever plain `node` loads, each of our loads gives the same program. Each way of loading has one process for all
 * graphs, which share no file.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { createBundler } from '../cluster/bundle.js';
import { isFuzzing, testSeed } from '../seeds.js';
import { type Graph, graphOf } from './module-graphs.js';

const bundle = createBundler();
const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));
const copyPath = join(import.meta.dirname, '../../dist/protocol-copy.cjs');

const graphCount = 200;
/** A copy starts a thread, which takes as long as a hundred loads. */
const copyCount = 12;

function write({ entry, files }: Graph, index: number): string {
  const place = join(folder, String(index));
  mkdirSync(place);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(place, name), text);
  return join(place, entry);
}

test('the first load, the instrumented load, the library and a copy give what Node.js gives', async () => {
  const first = testSeed();
  const graphs = Array.from({ length: graphCount }, (_, index) => graphOf(first + index));
  const program = await bundle('../system/fixtures/load-graphs.ts');
  async function load<Case extends { readonly path: string }>(way: string, cases: readonly Case[]) {
    const results: unknown[] = [];
    while (results.length < cases.length) {
      const paths = cases.slice(results.length).map(({ path }) => path);
      const { stdout, stderr } = await execa(process.execPath, [program, way, copyPath, ...paths], {
        reject: false,
        lines: true,
      });
      for (const line of stdout) results.push(JSON.parse(line));
      // Some cycles of `import` and `require` crash Node.js itself.
      if (stdout.length < paths.length) results.push({ crash: stderr });
    }
    return cases.map((each, index) => ({ ...each, result: results[index] }));
  }
  const all = await load(
    'node',
    graphs.map((graph, index) => ({ graph, path: write(graph, index) })),
  );
  const loadable = all.filter(({ result }) => typeof result === 'string');
  if (!isFuzzing) expect(loadable.length).toBeGreaterThan(graphCount / 2);
  const noteLength = ({ result }: (typeof all)[number]): number => String(result).length;
  const casesByWay = {
    first: loadable,
    instrumented: loadable,
    library: loadable.filter(({ graph }) => !JSON.stringify(graph).includes('await 0')),
    copy: loadable.toSorted((a, b) => noteLength(b) - noteLength(a)).slice(0, copyCount),
  };
  for (const [way, cases] of Object.entries(casesByWay))
    for (const [index, { result, graph }] of (await load(way, cases)).entries())
      expect(result, `${way} load of ${JSON.stringify(graph, null, 2)}`).toEqual(cases[index]?.result);
}, 120_000);
