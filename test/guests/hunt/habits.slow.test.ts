/** How `hunt` starts nodes, reads them at the end, and confirms a failure. */
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { createTemporaryFolder, run } from '../../cli/program.js';

const bin = fileURLToPath(new URL('fixtures/habits.mjs', import.meta.url));
const fileNamed = (name: string): string => path.join(createTemporaryFolder(), name);
const add = (client: number, element: unknown = 7): string =>
  `ask c${client}->n0 ${JSON.stringify({ type: 'add', element })}`;
const holds = { code: 0, stdout: expect.stringContaining('all properties hold so far') };

function replay(nodeCount: number, steps: readonly string[], ...habit: string[]) {
  const file = fileNamed('schedule.txt');
  writeFileSync(file, [`cluster nodes=${nodeCount} workload=g-set`, ...steps].join('\n'));
  return run('hunt', '--bin', bin, '--replay', file, '--', ...habit);
}

describe.concurrent('the final reads', () => {
  test('the last of nine nodes is read', async () => {
    expect(await replay(9, [add(1), 'read-all'], 'none')).toMatchObject(holds);
    const { code, stdout } = await replay(9, [add(1), 'read-all'], 'none', 'n8');
    expect(stdout).toContain('nothing-lost is violated: at the end of the run, n8 is missing');
    expect(code).toBe(1);
  });

  test('the nodes are read although all clients are waiting', async () => {
    const waiting = [1, 2, 3, 4, 5].map((client) => add(client, 'unanswered'));
    expect(await replay(2, [add(1), ...waiting, 'read-all'], 'none')).toMatchObject(holds);
  });

  test.each([
    [1, ['stores-late', '1500']],
    [2, ['stale-at-first']],
    [2, ['refuses-at-first']],
    [7, ['reads-slowly']],
  ])('%i silent nodes get time to catch up: %j', async (nodeCount, habit) => {
    expect(await replay(nodeCount, [add(1), 'read-all'], ...habit)).toMatchObject(holds);
  });

  test('host waits for a node that agrees with itself on old data', async () => {
    const words = ['--headless', '-w', 'g-set', '--node-count', '1', '--rate', '50', '--time-limit', '1'];
    expect((await run('host', '--bin', bin, ...words, '--', 'stores-late', '2500')).code).toBe(0);
  });

  test('a crash ends the reads, and the data that was still missing does not count as lost', async () => {
    const [file, recording] = [fileNamed('schedule.txt'), fileNamed('run.ndjson')];
    writeFileSync(file, `cluster nodes=2 workload=g-set\n${add(1)}\nread-all\n`);
    const result = await run('hunt', '--bin', bin, '--replay', file, '--record', recording, '--', 'dies-while-stale');
    expect(result).toMatchObject({ code: 1, stdout: expect.stringContaining('crash is violated: n0 ended') });
    expect((await run('check', recording)).stdout).not.toContain('VIOLATED');
  });

  test('a transaction gets all its messages, however slow the node is', async () => {
    const file = fileNamed('schedule.txt');
    writeFileSync(file, 'cluster nodes=1 workload=txn-list-append\nread-all\n');
    expect((await run('hunt', '--bin', bin, '--replay', file)).stdout).toContain('nothing-invented is violated');
  });

  test('in lin-kv, a read without an answer does not keep its client', async () => {
    const file = fileNamed('schedule.txt');
    const write = 'ask c1->n0 {"type":"write","key":9,"value":1}';
    writeFileSync(file, `cluster nodes=1 workload=lin-kv\n${write}\nread-all\n${write}\n`);
    expect((await run('hunt', '--bin', bin, '--replay', file, '--', 'never-reads')).stderr).not.toContain('skipped');
  });

  test('in lin-kv, an answer that comes after read-all is still checked', async () => {
    const file = fileNamed('schedule.txt');
    const write = 'ask c1->n0 {"type":"write","key":9,"value":1}';
    writeFileSync(file, `cluster nodes=1 workload=lin-kv\n${write}\nread-all\nwait\n`);
    expect((await run('hunt', '--bin', bin, '--replay', file, '--', 'reads-slowly')).code).toBe(1);
  });

  test('in lin-kv, every node is asked for the keys in use', async () => {
    const styles = bin.replace('habits.mjs', 'styles.mjs');
    const file = fileNamed('schedule.txt');
    writeFileSync(file, 'cluster nodes=2 workload=lin-kv\nask c1->n0 {"type":"write","key":9,"value":1}\nread-all\n');
    const replayWith = (style: string) => run('hunt', '--bin', styles, '--replay', file, '--', 'lin-kv', style);
    expect((await replayWith('alone')).code).toBe(1);
    expect(await replayWith('service')).toMatchObject(holds);
  });
});

describe.concurrent('the start of a node', () => {
  test.each([
    ['waits-for-service', ['kill n0', 'restart n0']],
    ['waits-for-peers', ['kill n0', 'restart n0']],
    ['waits-for-peers', ['kill n0', 'kill n1', 'restart n0', 'restart n1']],
    ['waits-for-peers', ['kill n1', 'kill n2']],
  ])('a node that %s starts, also after %j', async (habit, steps) => {
    const result = await replay(3, [...steps, add(1), 'read-all'], habit);
    expect(result).toMatchObject(holds);
    expect(result.stderr).not.toContain('skipped');
  });

  test('a node that waits for a dead peer has not failed, and gets no request', async () => {
    const { code, stderr } = await replay(2, ['kill n0', 'kill n1', 'restart n0', add(1)], 'waits-for-peers');
    expect(stderr).toContain('skipped 1 of 4 saved steps');
    expect(code).toBe(0);
  });

  test.each(['greets-at-start', 'greets-and-sleeps'])(
    'the messages of a node that %s are left to the schedule',
    async (habit) => {
      const steps = ['lose n0->n1 greeting', 'kill n1', 'restart n1', 'lose n1->n0 greeting', 'lose n1->n0 greeting'];
      expect((await replay(2, steps, habit)).stderr).not.toContain('skipped');
    },
  );

  test('a node that still hangs when its peers are back has failed', async () => {
    const steps = ['kill n0', 'kill n1', 'restart n0', 'restart n1'];
    const { stdout } = await replay(2, steps, 'asks-and-hangs-after-restart');
    expect(stdout).toContain('crash is violated: after a restart, n0 did not answer');
  });

  test('a node whose question was lost has not failed', async () => {
    const steps = ['kill n0', 'kill n1', 'restart n0', 'lose n0->n1 hello', 'restart n1', 'read-all'];
    const { code, stdout } = await replay(2, steps, 'waits-for-peers');
    expect(stdout).toContain('not judged: the checker cannot tell whether n0 kept its data');
    expect(code).toBe(0);
  });

  test('a node that hangs after a restart has failed', async () => {
    const { code, stdout } = await replay(1, ['kill n0', 'restart n0'], 'hangs-after-restart');
    expect(stdout).toContain('crash is violated: after a restart, n0 did not answer the "init" message');
    expect(code).toBe(1);
  });
});

describe.concurrent('a search', () => {
  test('does not accuse a process that ignores a second init', async () => {
    const out = fileNamed('found.txt');
    const words = ['-w', 'g-set', '--node-count', '1', '--faults', 'none', '--time-limit', '4', '--out', out];
    expect((await run('hunt', '--bin', bin, ...words, '--', 'ignores-second-init')).code).not.toBe(1);
    expect(existsSync(out)).toBe(false);
  });

  test('shrinks lost data, although reads are answered on a timer', async () => {
    const words = ['-w', 'g-set', '--node-count', '2', '--faults', 'none', '--out', fileNamed('found.txt'), '--json'];
    const { stdout } = await run('hunt', '--bin', bin, ...words, '--', 'reads-slowly', 'n1');
    expect(JSON.parse(stdout)).toMatchObject({ violation: { property: 'nothing-lost' }, steps: { length: 2 } });
  });

  test.each(['100', '1500'])('saves a file that fails in a replay, with a timer of %s ms', async (delay) => {
    const out = fileNamed('found.txt');
    const words = ['--node-count', '2', '--faults', 'none', '--time-limit', '20', '--out', out];
    expect((await run('hunt', '--bin', bin, ...words, '--', 'none', delay)).code).toBe(1);
    expect((await run('hunt', '--bin', bin, '--replay', out, '--', 'none', delay)).code).toBe(1);
  });
});
