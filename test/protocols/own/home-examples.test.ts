/** The examples on the home screen, and which files may be loaded at all. */
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { exampleProtocols } from '../../../src/cli/basics/example-protocols.js';
import { installationAt } from '../../../src/cli/basics/installation.js';
import { loadRun } from '../../../src/cli/basics/load-run.js';

const installation = installationAt(new URL('../../../src/main.tsx', import.meta.url).href);
const fromHome = { overrides: [], isNamed: false };

test('the home screen lists every example, with the nodes that it has', async () => {
  const files = readdirSync(installation.examplesFolder).filter((name) => name.endsWith('.mjs'));
  expect(exampleProtocols.map(({ name }) => name)).toEqual(files.map((name) => `examples/${name}`));
  for (const { name, nodeCount, hasClient } of exampleProtocols) {
    const loaded = await loadRun(name, fromHome, installation);
    const layout = loaded.ok ? loaded.preset.configuration : null;
    expect([layout?.guests?.nodes.length, layout?.clients.length]).toEqual([nodeCount, hasClient ? 1 : 0]);
  }
});

test('any other file is loaded only if the command line names it', async () => {
  const file = `${installation.examplesFolder}/raft.mjs`;
  expect(await loadRun(file, fromHome, installation)).toMatchObject({ ok: false });
  expect(await loadRun(file, { ...fromHome, isNamed: true }, installation)).toMatchObject({ ok: true });
});
