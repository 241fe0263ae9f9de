/** Programs that print too much get a result with its cause, in `hunt`, `grade` and `host`. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { createTemporaryFolder, run, start } from '../cli/program.js';
import { until } from '../waiting.js';

const loud = new URL('fixtures/loud.mjs', import.meta.url);
const bin = fileURLToPath(loud);
const ask = 'ask c1->n0 {"type":"propose","value":0}';
const waits: readonly string[] = Array(5_000).fill('wait');

function replay(way: string, steps: readonly string[]) {
  const file = path.join(createTemporaryFolder(), 'schedule.txt');
  writeFileSync(file, ['cluster nodes=1 workload=consensus', ...steps].join('\n'));
  return run('hunt', '--bin', bin, '--replay', file, '--', ...way.split(' '));
}

test.each([
  ['long-line 5000000', 1, /no "dest"\. The line was: \{"state":"x{190}\.\.\.\n/],
  ['endless-line', 1, /well-formed is violated: n0 printed a line of more than 8 MiB/],
  ['deep-message', 1, /nested more than 1,000 deep/],
  ['many-lines', 1, /^# and \d+ more lines$/m],
  ['large-messages', 3, /more than 64 MiB of messages were in flight/],
  ['many-answers 10000', 3, /in one schedule took more than 128 MiB/],
])('hunt ends a schedule of the program %s', async (way, exitCode, cause) => {
  const { code, stdout, stderr } = await replay(way, [ask, ...waits]);
  if (exitCode === 1) expect(stdout.length).toBeLessThan(100_000);
  expect([code, cause.test(stdout + stderr)], stderr).toEqual([exitCode, true]);
});

test.each(['dots', 'heartbeats'])('hunt does not wait for the end of the %s of a program that polls', async (way) => {
  const { code, stderr } = await replay(way, [ask]);
  expect([code, stderr]).toEqual([0, expect.stringContaining('no property was violated this time')]);
});

test('large messages that are delivered or lost are no flood', async () => {
  const steps = ['deliver', 'lose'].flatMap((how) =>
    Array(17)
      .fill([ask, `${how} n0->n0 state`])
      .flat(),
  );
  const { code, stderr } = await replay('long-message 4000000', steps);
  expect([code, stderr]).toEqual([0, expect.stringContaining('no property was violated this time')]);
});

test('grade marks each of them, and goes on to the next', async () => {
  const folder = createTemporaryFolder();
  const files = ['long-line', 'endless-line', 'large-messages'].map((way) => {
    const file = path.join(folder, `${way}.mjs`);
    const code = `process.argv.push('${way}', '500000'); await import('${loud}');`;
    writeFileSync(file, `#!${process.execPath}\n${code}`, { mode: 0o755 });
    return file;
  });
  const options = ['--only', 'hunt', '--node-count', '1', '--seed', '1', '--recordings', folder];
  const { code, stdout } = await run('grade', '-w', 'consensus', ...files, ...options);
  expect([code, stdout]).toEqual([1, expect.stringMatching(/long-line.mjs +WRONG.*\n\S+ +WRONG.*\n\S+ +unknown/)]);
  expect(stdout).toMatch(/not a valid JSON message.*a line of more than 8 MiB.*64 MiB of messages were in flight/s);
});

test.each([
  ['endless-line', 1, /n0: no line break in 64 MiB/],
  ['deep-message', 1, /n0: nested more than 1,000 deep/],
  ['odd-type', 0, /safety holds/],
])('host judges the program %s', async (way, exitCode, cause) => {
  const options = ['-w', 'consensus', '--headless', '--node-count', '1', '--latency', '1', '--time-limit', '1'];
  const { code, stdout } = await run('host', '--bin', bin, ...options, '--', way);
  expect([code, stdout]).toEqual([exitCode, expect.stringMatching(cause)]);
});

test('the closing reason of host, and of its replay, repeats the warning about a long line', async () => {
  const file = path.join(createTemporaryFolder(), 'run.ndjson');
  const options = ['-w', 'consensus', '--headless', '--node-count', '1', '--time-limit', '1', '--record', file];
  const reason = /^why: perhaps what the run warned of: .*n0 printed a line of more than 8 MiB/m;
  const hosted = await run('host', '--bin', bin, ...options, '--', 'long-answer', '9000000');
  expect([hosted.code, hosted.stdout]).toEqual([3, expect.stringMatching(reason)]);
  expect((await run('replay', file, '--headless')).stdout).toMatch(reason);
});

test('host warns of a full service', async () => {
  const options = ['-w', 'consensus', '--headless', '--node-count', '1', '--time-limit', '600'];
  const program = start(['host', '--bin', bin, ...options, '--', 'fills-store', '8000000']);
  const wanted = "lin-kv has reached paxos-tui's limit of 256 MiB";
  await until(() => program.stdout().includes(wanted), { wanted, seen: program.stdout });
  program.kill('SIGINT');
  await program.exit;
});
