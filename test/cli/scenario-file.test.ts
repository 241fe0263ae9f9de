/** Scenario files in the encodings that users' machines write. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readScenarioText } from '../../src/cli/scenarios/shipped-scenarios.js';
import { undecodableReason } from '../../src/system/user-text.js';
import { runHere } from './run-here.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const text = '# für alle\ncluster friends=Zoë,Ben,Cal\n';

test('a scenario is read from UTF-16, but a command in Latin-1 is refused', () => {
  const file = path.join(folder, 'mine.txt');
  writeFileSync(file, Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le'));
  expect(readScenarioText(file)).toEqual({ ok: true, text, undecodableLine: null });
  writeFileSync(file, Buffer.from(text, 'latin1'));
  expect(readScenarioText(file)).toEqual({ ok: false, isAbsent: false, reason: `line 2: ${undecodableReason}` });
  writeFileSync(file, Buffer.from(text.replace('ë', 'e'), 'latin1'));
  expect(readScenarioText(file)).toMatchObject({ ok: true, text: expect.stringMatching(/^# f\uFFFDr alle\n/) });
});

test('--write leaves a file alone whose comment cannot be decoded, but keeps a valid U+FFFD', async () => {
  const file = path.join(folder, 'written.txt');
  const bytes = Buffer.from('cluster acceptors=3\n# für alle\n', 'latin1');
  writeFileSync(file, bytes);
  expect((await runHere('scenario', file)).code).toBe(0);
  expect(await runHere('scenario', file, '--write')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(`${file}:2: ${undecodableReason}`),
  });
  expect(readFileSync(file)).toEqual(bytes);
  writeFileSync(file, '# \uFFFD\ncluster acceptors=3\npropose c5 value=\uFFFD\n');
  expect((await runHere('scenario', file, '--write')).code).toBe(0);
  expect(readFileSync(file, 'utf8')).toMatch(/^# \uFFFD\n.*c5 is asked to propose \uFFFD\n/s);
});
