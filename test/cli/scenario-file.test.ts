/** Scenario files in the encodings that users' machines write. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readScenarioText } from '../../src/cli/scenarios/shipped-scenarios.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const text = '# für alle\ncluster friends=Zoë,Ben,Cal\n';

test('a scenario is read from UTF-16, but a command in Latin-1 is refused', () => {
  const file = path.join(folder, 'mine.txt');
  writeFileSync(file, Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le'));
  expect(readScenarioText(file)).toEqual({ ok: true, text });
  writeFileSync(file, Buffer.from(text, 'latin1'));
  const found = '"cluster friends=Zoë,Ben,Cal"';
  expect(readScenarioText(file)).toEqual({
    ok: false,
    isAbsent: false,
    reason: `the line ${found} is not valid UTF-8; save the file as UTF-8`,
  });
  writeFileSync(file, Buffer.from(text.replace('ë', 'e'), 'latin1'));
  expect(readScenarioText(file)).toMatchObject({ ok: true });
});
