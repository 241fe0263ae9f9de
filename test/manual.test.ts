/**
 * The tables of presets, keys and benchmark results in the manual match the program. `npm run schemas` rewrites them.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { listPresets } from '../src/preset/list.js';
import { keyBindings } from '../src/tui/keys/keymap.js';
import { playKeys } from '../src/tui/keys/play-keys.js';
import { limitRows } from './limit-rows.js';

const root = join(import.meta.dirname, '..');
const read = (file: string): string => readFileSync(join(root, file), 'utf8');

async function presetRows(): Promise<string> {
  const presets = await listPresets(join(root, 'presets'));
  const rows = presets.map(({ name, teaches }) => `| \`${name}\` | ${teaches} |`);
  return ['| preset | what it teaches |', '| --- | --- |', ...rows].join('\n');
}

const faults = ['Faults', 'Faults panel', 'Held messages'];
const ofDashboard = [
  'Diagram',
  'Nodes',
  ...faults,
  'Run',
  'Violations',
  'Lectures and steps',
  'Time',
  'Log and messages',
  'Move',
  'Home',
  'Pages',
  'Program',
];
const ofPlayground = [...new Set(playKeys.map(({ heading }) => heading))];

/** Returns one table for each group. Keys that only answer a prompt are left out, since the prompt explains them. */
function keyTables(groups: readonly string[]): string {
  return groups
    .map((group) => {
      const bindings = keyBindings.filter(({ heading, label }) => heading === group && label !== null);
      const rows = [...new Set(bindings.map(({ label }) => label))].map((meaning) => {
        const keys = new Set(bindings.flatMap(({ keys, label }) => (label === meaning ? keys : [])));
        return `| ${[...keys].map((key) => `\`${key}\``).join(' ')} | ${meaning?.replaceAll('\n', ' ')} |`;
      });
      return `### ${group}\n\n| key | what it does |\n| --- | --- |\n${rows.join('\n')}`;
    })
    .join('\n\n');
}

/** Returns the rows of docs/figures.md whose first cell is bold. Each figure is kept there and copied to the README. */
function headlines(): string {
  const rows = read('docs/figures.md')
    .split('\n')
    .filter((line) => line.startsWith('| **'))
    .map((line) => line.split(' | ').slice(0, 2).join(' | ').replaceAll('**', ''));
  expect(rows).toHaveLength(5);
  return ['| [measured](docs/figures.md) on two cores | |', '| --- | --- |', ...rows.map((row) => `${row} |`)].join(
    '\n',
  );
}

function withSection(text: string, name: string, content: string): string {
  const [begin, end] = [`<!-- ${name} -->\n`, `<!-- end of ${name} -->`];
  const from = text.indexOf(begin);
  const to = text.indexOf(end);
  if (from < 0 || to < from) throw new Error(`there is no section "${name}"`);
  return `${text.slice(0, from)}${begin}${content}\n${text.slice(to)}`;
}

test('the manual lists the presets, keys and figures that there are', async () => {
  const sections = [
    ['docs/presets.md', 'presets', await presetRows()],
    ['docs/dashboard.md', 'keys', keyTables(ofDashboard)],
    ['docs/play.md', 'keys', keyTables(ofPlayground)],
    ['docs/limits.md', 'limits', limitRows()],
    ['README.md', 'figures', headlines()],
  ] as const;
  for (const [file, name, content] of sections) {
    await expect(withSection(read(file), name, content)).toMatchFileSnapshot(join(root, file));
  }
});

/** Returns a page's broken links: those whose target file or heading does not exist in the project. */
function brokenLinks(page: string, text: string): string[] {
  const links = [...text.matchAll(/\]\((?!https?:)([^)\s]+)\)/g)].map(([, link = '']) => link);
  return links.filter((link) => {
    const [file = '', heading] = link.split('#');
    const path = file === '' ? join(root, page) : join(root, dirname(page), file);
    if (!existsSync(path)) return true;
    return heading !== undefined && !headingsOf(readFileSync(path, 'utf8')).includes(heading);
  });
}

const headingsOf = (text: string): string[] =>
  [...text.matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replaceAll(/[^\w\s-]/g, '')
      .replaceAll(' ', '-'),
  );

test('every link between the pages has a target, and README links to every page', () => {
  const docs = readdirSync(join(root, 'docs')).filter((name) => name.endsWith('.md'));
  const pages = [
    'README.md',
    'ARCHITECTURE.md',
    'CONTRIBUTING.md',
    'CHANGELOG.md',
    ...docs.map((name) => `docs/${name}`),
    ...readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('README.md'))
      .map((name) => `src/${name}`),
  ];
  for (const page of pages) expect({ page, broken: brokenLinks(page, read(page)) }).toEqual({ page, broken: [] });
  for (const name of docs) expect(read('README.md')).toContain(`(docs/${name})`);
  expect(brokenLinks('README.md', '[a](docs/none.md) [b](docs/play.md#none) [c](docs/play.md#paxos-by-hand)')).toEqual([
    'docs/none.md',
    'docs/play.md#none',
  ]);
});
