/** `hunt` and `host` agree on programs of every workload, in each usual style, and on wrong ones. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { hostedWorkloads } from '../../../src/schema/hosted-settings.js';
import { createTemporaryFolder, run } from '../../cli/program.js';

const bin = fileURLToPath(new URL('fixtures/styles.mjs', import.meta.url));
const converging = ['broadcast', 'g-set', 'g-counter', 'pn-counter'];

/** A short run on a busy machine may test nothing, and is then repeated with more time. */
async function runUntilTested(command: string[], workload: string, style: string, nodeCount: number) {
  const words = [...command, '--bin', bin, '-w', workload, '--node-count', String(nodeCount)];
  for (let seconds = 0.5; ; seconds *= 4) {
    const result = await run(...words, '--time-limit', String(seconds), '--', workload, style);
    if (result.code !== 4 || seconds > 30) return result;
  }
}

const host = ['host', '--headless', '--rate', '100'];

const correct = hostedWorkloads.flatMap((workload) => [
  { workload, style: 'alone', nodeCount: 1, faults: 'loss' },
  { workload, style: 'batches', nodeCount: 2, faults: 'loss' },
  { workload, style: 'service', nodeCount: 2, faults: 'loss,kill' },
  ...(converging.includes(workload) ? [{ workload, style: 'gossips', nodeCount: 2, faults: 'loss' }] : []),
]);

describe('a correct program passes', () => {
  test.each(correct)('$workload, $style', async ({ workload, style, nodeCount, faults }) => {
    const out = path.join(createTemporaryFolder(), 'found.txt');
    const results = await Promise.all([
      runUntilTested(['hunt', '--faults', faults, '--out', out], workload, style, nodeCount),
      runUntilTested(host, workload, style, nodeCount),
    ]);
    for (const { code, stdout, stderr } of results) expect(code, stdout + stderr).toBe(0);
  });
});

/** Returns the steps that the search has saved, once they have failed in a replay too. */
async function findAndReplay(workload: string, style: string, property: string, ...options: string[]) {
  const out = path.join(createTemporaryFolder(), 'found.txt');
  const words = ['hunt', '--bin', bin, '-w', workload, '--time-limit', '300', '--out', out, ...options];
  const { code, stdout, stderr } = await run(...words, '--', workload, style);
  expect(stdout).toContain(`${property} is violated: `);
  expect(code).toBe(1);
  const replayed = await run('hunt', '--bin', bin, '--replay', out, '--', workload, style);
  expect(replayed).toMatchObject({ code: 1, stdout: expect.stringContaining(`${property} is violated: `), stderr: '' });
  const steps = readFileSync(out, 'utf8').match(/^(?:ask|deliver|lose|kill|restart|wait|read-all)\b/gm);
  return { steps, stderr };
}

describe.concurrent('a wrong program fails', () => {
  test.each([
    ['broadcast', 'alone', 'nothing-lost'],
    ['g-set', 'alone', 'nothing-lost'],
    ['g-counter', 'alone', 'right-sum'],
    ['pn-counter', 'alone', 'right-sum'],
    ['echo', 'garbles', 'same-payload'],
    ['unique-ids', 'alone', 'unique-ids'],
    ['lin-kv', 'alone', 'linearizability'],
    ['kafka', 'alone', ''],
    ['txn-list-append', 'alone', ''],
    ['txn-rw-register', 'alone', ''],
    ['consensus', 'alone', 'agreement'],
  ])('%s, %s', async (workload, style, property) => {
    const words = [...host, '--bin', bin, '-w', workload, '--node-count', '2', '--time-limit', '3'];
    const [hosted, { steps, stderr }] = await Promise.all([
      run(...words, '--record', path.join(createTemporaryFolder(), 'run.ndjson'), '--', workload, style),
      findAndReplay(workload, style, property, '--node-count', '2', '--faults', 'none'),
    ]);
    expect(hosted.code).toBe(1);
    expect(stderr).not.toContain('--faults loss');
    if (converging.includes(workload)) expect(steps).toEqual(['ask', 'read-all']);
  });

  test.each(['once', 'once-with-heartbeats', 'once-in-batches'])(
    'a broadcast that does not retry: %s',
    async (style) => {
      const { steps } = await findAndReplay(
        'broadcast',
        style,
        'nothing-lost',
        '--node-count',
        '2',
        '--faults',
        'loss',
      );
      if (style === 'once') expect(steps).toEqual(['ask', 'lose', 'read-all']);
      expect(steps).toContain('lose');
    },
  );

  test.each([
    ['lin-kv', 'linearizability', ['ask', 'kill', 'restart', 'ask']],
    ['unique-ids', 'unique-ids', ['ask', 'kill', 'restart', 'ask']],
    ['g-set', 'nothing-lost', ['ask', 'kill', 'read-all']],
  ])('a single node of %s that forgets in a crash', async (workload, property, expected) => {
    const { steps, stderr } = await findAndReplay(workload, 'alone', property, '--node-count', '1');
    expect(steps).toEqual(expected);
    expect(stderr).toContain('if your program keeps its state only in memory, search with --faults loss\n');
  });
});
