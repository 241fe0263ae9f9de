/** The places where the home screen looks for recordings. */
import { copyFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { listSavedRecordings } from '../../src/cli/dashboard/saved-files.js';
import { runtimeFolderPath } from '../../src/cluster/run/run-folder.js';

test('recordings are found in the current folder, and where runs keep them after a violation', async () => {
  const temporary = mkdtempSync(path.join(tmpdir(), 'saved-files-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(temporary, { recursive: true });
  });
  vi.stubEnv('TMPDIR', temporary);
  const current = path.join(temporary, 'current');
  for (const folder of [current, runtimeFolderPath()]) mkdirSync(folder);
  const listed = [
    path.join(current, 'mine.ndjson'),
    path.join(runtimeFolderPath(), 'trace-924ec3.ndjson'),
    path.join(temporary, 'paxos-tui-run2-today.ndjson'),
  ];
  for (const file of [...listed, path.join(temporary, 'other.ndjson')])
    copyFileSync(path.join(import.meta.dirname, '../page/recordings/live-run.ndjson'), file);
  expect((await listSavedRecordings(current)).map(({ file }) => file).toSorted()).toEqual(listed.toSorted());
});
