/** The file of a schedule, in an encoding other than UTF-8. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readSchedule } from '../../../src/guests/hunt/schedule-file.js';
import { undecodableReason } from '../../../src/system/user-text.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('only a comment may have undecodable bytes', () => {
  const file = join(folder, 'schedule.txt');
  const start = '# für alle\ncluster nodes=3 workload=consensus\n';
  writeFileSync(file, start, 'latin1');
  expect(readSchedule(file)).toMatchObject({ nodeCount: 3 });
  writeFileSync(file, `${start}deliver n0->n1 café\n`, 'latin1');
  expect(readSchedule(file)).toBe(`${file}:3: ${undecodableReason}`);
});
