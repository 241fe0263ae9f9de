/**
 * A full disk during the recording. The file keeps all complete records, and the end of the run mentions the problem.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { mainPath, run, start } from './program.js';

/** The file size limit, in the blocks that the shell's `ulimit -f` uses. */
const blocks = 16;

test.each([
  ['a simulation', 'sim run2', /^paxos-tui: (.*kept\.ndjson) was only partly saved: the file has reached the size/m],
  ['a live run', 'run2 --headless', /^paxos-tui: the recording is incomplete: the file has reached the size/m],
])('%s keeps the complete records and exits with code 2 if the disk is full', async (_, words, sentence) => {
  const command = `'${process.execPath}' '${mainPath}' ${words} --record kept.ndjson`;
  const shell = `ulimit -f ${blocks}; cd "$TMPDIR"; pwd; exec ${command}`;
  const program = start([], { shell });
  expect((await program.exit).code).toBe(2);
  expect(program.stderr()).toMatch(sentence);
  expect(program.stdout()).toMatch(/^the outcome is as expected/m);
  const [folder = ''] = program.stdout().split('\n');
  const kept = path.join(folder, 'kept.ndjson');
  const lines = readFileSync(kept, 'utf8').split('\n');
  expect(lines.pop()).toBe('');
  expect(lines.length).toBeGreaterThan(5);
  for (const line of lines) JSON.parse(line);
  // `check` finds no violation in the file, but its verdict may be unknown.
  expect([0, 4]).toContain((await run('check', kept)).code);
  await program.nothingLeft();
});
