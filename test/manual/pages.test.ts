/** The manual's tables match the program. `npm run schemas` rewrites the tables. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { usageByApp } from '../../src/protocols/log/view/app-usage.js';
import { commandUsage, offeredCommands } from '../../src/tui/keys/command-line.js';
import { keyBindings } from '../../src/tui/keys/keymap.js';
import { messageKeys } from '../../src/tui/keys/message-keys.js';
import { playKeys } from '../../src/tui/keys/play-keys.js';
import { glossary } from '../../src/views/words/glossary.js';
import { runHere } from '../cli/run-here.js';
import { limitRows } from './limit-rows.js';
import { read, root } from './pages.js';
import { presetKeyTables } from './preset-key-tables.js';

const table = (left: string, right: string, rows: readonly (readonly [string, string])[]): string =>
  [[left, right], ['---', '---'], ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');

function appTable(): string {
  const apps = Object.entries(usageByApp).filter(([, usage]) => usage.length > 0);
  return table(
    'app',
    'commands',
    apps.map(([app, usage]) => [`\`${app}\``, usage.map(({ syntax }) => `\`${syntax}\``).join(', ')]),
  );
}

const commandsByPage = {
  play: ['tour', 'ask', 'play'],
  lectures: ['lecture'],
  scenarios: ['scenario'],
  presets: ['presets'],
  dashboard: ['attach'],
  recordings: ['replay', 'check', 'why', 'export'],
  simulation: ['sim', 'explore', 'gallery'],
  replicas: ['replica', 'client', 'key', 'hosts'],
  hosting: ['host', 'node'],
  hunt: ['hunt'],
  grade: ['grade'],
  multicast: ['course', 'course-kit'],
  install: ['completion'],
  commands: ['help'],
};

async function commandTable(): Promise<string> {
  const { stdout } = await runHere('help', 'all');
  const [, ...commands] = stdout.matchAll(/^Usage: paxos-tui ([\w-]*).*\n\n((?:.+\n)+)/gm);
  const rows = commands.map(([, name = '', description = '']) => {
    const [page] = Object.entries(commandsByPage).find(([, names]) => names.includes(name)) ?? [];
    if (page === undefined) throw new Error(`the command "${name}" has no page`);
    return [`[\`${name}\`](${page}.md)`, description.trim().replaceAll('\n', ' ')] as const;
  });
  return table('command', 'use it to', rows);
}

function promptTable(): string {
  const asCode = (form: string) => `\`${form.replaceAll('|', '\\|')}\``;
  const rows = offeredCommands.flatMap(({ usage, help }) =>
    help === null ? [] : [[usage.map(asCode).join(', '), help] as const],
  );
  return table('command', 'effect', rows);
}

const ofDashboard = [
  'Nodes',
  'Faults',
  'Faults panel',
  'Held messages',
  messageKeys.heading,
  'Run',
  'Diagram',
  'Time',
  'Log and messages',
  'Move',
  'Home',
  'Program',
];
const ofPlayground = [...new Set(playKeys.map(({ heading }) => heading))];

/** Returns one table for each group. Keys that only answer a prompt are left out, since the prompt explains them. */
function keyTables(groups: readonly string[]): string {
  const tables = groups.map((group) => {
    const bindings = keyBindings.filter(({ heading }) => heading === group);
    const rows = [...new Set(bindings.map(({ label }) => label))].map((meaning) => {
      const keys = new Set(bindings.flatMap(({ keys, label }) => (label === meaning ? keys : [])));
      return [
        [...keys].map((key) => `\`${key}\``).join(' '),
        meaning.replaceAll('\n', ' ').replaceAll('|', '\\|'),
      ] as const;
    });
    return `### ${group}\n\n${table('key', 'what it does', rows)}`;
  });
  return tables.join('\n\n');
}

function glossaryTable(): string {
  const terms = glossary.toSorted((one, other) => one.word.localeCompare(other.word, 'en'));
  return table(
    'term',
    'meaning',
    terms.map(({ word, text }) => [`**${word}**`, text]),
  );
}

function withSection(text: string, name: string, content: string): string {
  const [begin, end] = [`<!-- ${name} -->\n`, `<!-- end of ${name} -->`];
  const from = text.indexOf(begin);
  const to = text.indexOf(end);
  if (from < 0 || to < from) throw new Error(`there is no section "${name}"`);
  return `${text.slice(0, from)}${begin}${content}\n${text.slice(to)}`;
}

test('the manual lists the commands, apps, keys, terms and limits that there are', async () => {
  const sectionsByPage = {
    commands: { commands: await commandTable() },
    replicas: { apps: appTable() },
    'preset-keys': { 'preset keys': presetKeyTables() },
    keys: {
      'prompt commands': promptTable(),
      'dashboard keys': keyTables(ofDashboard),
      'playground keys': keyTables(ofPlayground),
      'question keys': keyTables(['Be the node']),
    },
    glossary: { glossary: glossaryTable() },
    limits: { limits: limitRows() },
  };
  for (const [page, sections] of Object.entries(sectionsByPage)) {
    const file = `docs/${page}.md`;
    const text = Object.entries(sections).reduce((all, [name, rows]) => withSection(all, name, rows), read(file));
    await expect(text).toMatchFileSnapshot(join(root, file));
  }
});

/** Returns the forms whose syntax the text does not have as code. A remark in parentheses is no part of a form. */
const formsMissingIn = (text: string, forms: readonly string[]): string[] =>
  forms
    .flatMap((form) => form.replaceAll(/ \(.*?\)/g, '').split(', or '))
    .filter((form) => !text.includes(`\`${form.replaceAll('|', '\\|')}\``));

test('the manual has the syntax of every fault and every other command of the prompt', () => {
  const text = read('docs/faults.md') + read('docs/keys.md');
  expect(formsMissingIn(text, commandUsage)).toEqual([]);
  expect(formsMissingIn(text, ['kill NODE', 'kill NODE [twice]'])).toEqual(['kill NODE [twice]']);
});

test('the manual names every variable of ours that the program reads', () => {
  const sources = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' });
  const code = sources.filter((name) => /\.tsx?$/.test(name)).map((name) => read(`src/${name}`));
  const variablesIn = (text: string) => new Set(text.match(/\bPAXOS_[A-Z_]+/g));
  expect(variablesIn(read('docs/environment.md'))).toEqual(variablesIn(code.join('\n')));
});
