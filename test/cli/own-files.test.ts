/** Finds the user's scenarios and presets among other files by their content, the newest first. */
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { listLocalFiles } from '../../src/cli/dashboard/saved-files.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('scenarios and presets are listed, other texts and YAML files are not', async () => {
  const files = {
    'played.txt': '# Played by hand.\nformat 2\ncluster friends=Amy,Ben,Cal quirk=forgets-promise\n',
    'bare.txt': 'cluster\n',
    'notes.txt': 'A cluster of ideas.\n',
    'empty.txt': '',
    'mine.yaml': 'title: Mine\nteaches: What is mine.\nnodes: { proposers: 1 }\n',
    'compose.yml': 'title: Something else\nservices: {}\n',
  };
  for (const [place, [name, text]] of Object.entries(files).entries()) {
    writeFileSync(path.join(folder, name), text);
    utimesSync(path.join(folder, name), 1_000 + place, 1_000 + place);
  }
  mkdirSync(path.join(folder, 'folder.txt'));
  expect((await listLocalFiles(folder)).map(({ name, kind, description }) => [name, kind, description])).toEqual([
    ['./mine.yaml', 'preset', 'Mine'],
    ['./bare.txt', 'scenario', ''],
    ['./played.txt', 'scenario', 'Played by hand.'],
  ]);
  expect(await listLocalFiles(path.join(folder, 'absent'))).toEqual([]);
});
