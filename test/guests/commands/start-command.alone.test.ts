/** How `host`, `hunt` and `grade` find and start the file that the user names. */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import type { Installation } from '../../../src/cli/basics/installation.js';
import { silentRunOptions, type TestLimits } from '../../../src/guests/commands/grade/attempt.js';
import { runHuntTest } from '../../../src/guests/commands/grade/hunt-test.js';
import { createNodeSubmissionKind } from '../../../src/guests/commands/grade/node-kind.js';
import { createHuntPlan } from '../../../src/guests/commands/hunt.js';

vi.mock('../../../src/guests/commands/grade/hunt-test.js', () => ({ runHuntTest: vi.fn() }));

const before = process.cwd();
const folder = realpathSync(mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-')));
process.chdir(folder);
afterAll(() => {
  process.chdir(before);
  rmSync(folder, { recursive: true });
});

const options = {
  workload: 'consensus',
  nodes: 3,
  consistencyModel: 'serializable',
  seed: 1,
  nodesNeeded: null,
  search: { nodeCount: 3, faults: [] },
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
