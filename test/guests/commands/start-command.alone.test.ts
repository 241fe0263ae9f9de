/** How `host`, `hunt` and `grade` find and start the file that the user names. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import type { Installation } from '../../../src/cli/basics/installation.js';
import { silentRunOptions, type TestLimits } from '../../../src/guests/commands/grade/attempt.js';
import { runHuntTest } from '../../../src/guests/commands/grade/hunt-test.js';
import { createNodeSubmissionKind, locatePrograms } from '../../../src/guests/commands/grade/node-kind.js';
import { createHuntPlan } from '../../../src/guests/commands/hunt.js';

vi.mock('../../../src/guests/commands/grade/hunt-test.js', () => ({
  runHuntTest: vi.fn(),
  leftoversReason: vi.fn(),
  unreportedFailure: vi.fn(),
}));

const before = process.cwd();
const folder = realpathSync(mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-')));
process.chdir(folder);
afterAll(() => {
  process.chdir(before);
  rmSync(folder, { recursive: true });
});

const options = {
  binInFolder: null,
  workload: 'consensus',
  nodes: 3,
  consistencyModel: 'serializable',
  seed: 1,
  nodesNeeded: null,
  search: { nodeCount: 3, faults: [], schedulesMin: 400 },
} as const;

test('a file with the name of the interpreter is not taken for it, in a search or in its replay', () => {
  writeFileSync('node', '');
  writeFileSync('ann.js', '#!/usr/bin/env node\n', { mode: 0o644 });
  const prepared = createNodeSubmissionKind(options, {} as Installation).prepareSubmission('ann.js');
  if (prepared.ok) void prepared.startTest('hunt', 0, {} as TestLimits);
  const program = vi.mocked(runHuntTest).mock.lastCall?.[0].program;
  expect(program).toMatchObject({ bin: 'ann.js', programArguments: [] });
  expect(program && createHuntPlan({ ...program, programArguments: ['-v'] }, silentRunOptions)).toMatchObject({
    command: '/usr/bin/env',
    commandArguments: ['node', path.join(folder, 'ann.js'), '-v'],
    remarks: [expect.stringContaining('chmod +x ann.js')],
  });
});

test('--bin names a file in each folder, or the first of several programs', () => {
  expect(locatePrograms('node.sh', [folder])).toEqual({ paths: [folder], binInFolder: 'node.sh' });
  expect(locatePrograms('a.sh', ['b.sh'])).toEqual({ paths: ['a.sh', 'b.sh'], binInFolder: null });
});

test('a program that is one folder deeper than --bin says is pointed out', () => {
  mkdirSync('ben/paxos/src', { recursive: true });
  writeFileSync('ben/paxos/src/node.py', '');
  const prepare = (binInFolder: string) =>
    createNodeSubmissionKind({ ...options, binInFolder }, {} as Installation).prepareSubmission('ben');
  expect([prepare('src/node.py'), prepare('main.py')]).toEqual([
    { ok: false, reason: 'ben/src/node.py: there is no such file; try the subfolder ben/paxos' },
    { ok: false, reason: 'ben/main.py: there is no such file' },
  ]);
});
