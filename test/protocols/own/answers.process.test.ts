/** One file with a model gets the same verdict in every way of running it, and its recordings need no file. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { simulate } from '../../../src/library.js';
import { start } from '../../cli/program.js';
import { runHere } from '../../cli/run-here.js';
import { serviceText } from './services.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const counter = serviceText('counter', null);

test.each([
  ['right', counter, 0, 'linearizability'],
  ['wrong', counter.replace('answers.get(id)', 'answers.get(id) + 9'), 1, 'but the model allows only'],
  ['throws', counter.replace('  model,', '  model: { ...model, apply: () => null.x },'), 4, 'cannot be checked'],
])('%s', async (name, text, code, words) => {
  const [file, simulated, live] = ['cjs', 'sim.ndjson', 'live.ndjson'].map((end) => join(folder, `${name}.${end}`));
  if (file === undefined || simulated === undefined || live === undefined) throw new Error('a path is missing');
  writeFileSync(file, text);
  const expected = { code, stdout: expect.stringContaining(words) };
  expect(await runHere('sim', file, '--record', simulated)).toMatchObject(expected);
  const { holds, violations } = simulate({ protocol: file }).verdict;
  expect([holds, violations.length]).toEqual([code === 0, Number(code === 1)]);
  const program = start([file, '--headless', '--record', live]);
  expect({ ...(await program.exit), stdout: program.stdout() }).toMatchObject(expected);
  await program.nothingLeft();
  rmSync(file);
  for (const recording of [simulated, live]) expect(await runHere('check', recording)).toMatchObject(expected);
});
