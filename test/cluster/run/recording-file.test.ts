/** The recording shares its file system with the nodes' disks. */
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { RecordingFile } from '../../../src/cluster/run/recording-file.js';
import { reservedBytes } from '../../../src/system/free-space.js';
import { PackedFile } from '../../../src/system/packed-data.js';

const mebibyte = 2 ** 20;

test.each([
  { room: 8, recorded: 1, problem: expect.stringContaining('TMPDIR') },
  { room: 64, recorded: 2, problem: null },
])('with $room MiB free, $recorded of 2 MiB are recorded', async ({ room, recorded, problem }) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const freeBytes = (file: string): number => room * mebibyte - statSync(file).size;
  const recording = new RecordingFile(path.join(folder, 'trace'), undefined, freeBytes);
  const kept = path.join(folder, 'kept');
  recording.keepAt(kept);
  for (let line = 0; line < 16; line++) recording.append([], ['x'.repeat(mebibyte / 8 - 1)]);
  await recording.close();
  expect(statSync(kept).size).toBe(recorded * mebibyte);
  expect(recording.problem).toEqual(problem);
});

test.each([
  [reservedBytes, true],
  [reservedBytes - 1, false],
])("with %i bytes free, the dashboard's past goes to the disk: %s", (freeBytes, isWritten) => {
  const file = new PackedFile(() => freeBytes);
  expect(file.append('茶')()).toBe('茶');
  expect(file.length > 0).toBe(isWritten);
  file.close();
});
