/** The pause of a process that blocks on a pipe, which works on every system. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import { createProcessPause } from '../../src/system/process-pause.js';
import { createBundler } from '../cluster/bundle.js';

const bundle = createBundler();

async function startChild() {
  const program = await bundle('../system/fixtures/blocks-on-request.ts');
  const child = spawn(process.execPath, [program], { stdio: ['pipe', 'pipe', 'inherit', 'pipe'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  if (child.stdout === null) throw new Error('the child has no output');
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  return {
    child,
    ask: (nth: number) => void child.stdin?.write(`${nth}\n`),
    nextLine: async (): Promise<string | undefined> => (await lines.next()).value,
  };
}

test('a child blocks until it is resumed, even after a pause whose request was lost', async () => {
  const { child, ask, nextLine } = await startChild();
  const { nth, resume } = createProcessPause(child);
  resume('first');
  ask(nth());
  expect(await nextLine()).toBe('blocks');
  const resumedAtNs = process.hrtime.bigint();
  resume('second');
  const [atNs = 0, line] = (await nextLine())?.split(' ') ?? [];
  expect(BigInt(atNs)).toBeGreaterThan(resumedAtNs);
  expect(line).toBe('second');
});

test('a blocked child goes on when its parent is gone, so that it can exit', async () => {
  const { child, ask, nextLine } = await startChild();
  ask(createProcessPause(child).nth());
  expect(await nextLine()).toBe('blocks');
  child.stdio[3]?.destroy();
  expect(await nextLine()).toMatch(/^\d+ null$/);
});
