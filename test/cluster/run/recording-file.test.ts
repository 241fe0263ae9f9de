/** The recording shares its file system with the nodes' disks. */
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { RecordingFile } from '../../../src/cluster/run/recording-file.js';
import { freeBytesAt, reservedBytes } from '../../../src/system/free-space.js';
import { PackedFile } from '../../../src/system/packed-data.js';

const mebibyte = 2 ** 20;

test.each([
  { room: 8, disks: true, recorded: 1, problem: expect.stringMatching(/the nodes need.*TMPDIR/) },
  { room: 64, disks: true, recorded: 2, problem: null },
  { room: 3, disks: false, recorded: 2, problem: null },
  { room: 2, disks: false, recorded: 1.75, problem: expect.stringMatching(/is full.*TMPDIR/) },
])(
  'with $room MiB free, $recorded of 2 MiB are recorded (disks: $disks)',
  async ({ room, disks, recorded, problem }) => {
    const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const freeBytes = (file: string): number => room * mebibyte - statSync(file).size;
    const recording = new RecordingFile(path.join(folder, 'trace'), { leavesRoomForNodes: disks }, freeBytes);
    const kept = path.join(folder, 'kept');
    recording.keepAt(kept);
    for (let line = 0; line < 16; line++) recording.append([], ['x'.repeat(mebibyte / 8 - 1)]);
    await recording.close();
    expect(statSync(kept).size).toBe(recorded * mebibyte);
    expect(recording.problem).toEqual(problem);
  },
);

test.each([
  { bsize: mebibyte, frsize: 4096 },
  { bsize: 4096, frsize: 0 },
])('a block of %j has 4096 bytes', (sizes) => {
  expect(freeBytesAt('', () => ({ blocks: 9, bavail: 1, ...sizes }))).toBe(4096);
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
