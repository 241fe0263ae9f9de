/** Captions on real processes, in a real terminal. */
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { presetFile } from '../tui/demo/audience.js';
import { expectRestored, openProgram } from './terminal.js';

test('a demo survives ctrl-z at a caption, and records each hold with its end', async () => {
  const file = presetFile({
    teaches: 'A lesson. '.repeat(12),
    nodes: { proposers: 1, acceptors: 3, learners: 1 },
    clients: [{ value: 'Tee' }],
    pace: 'fast',
    faults: [{ at: '1s', do: 'restart a1' }],
    captions: [{ when: 'a1 crashes', say: 'Two of three are still a quorum. Grüße! '.repeat(2) }],
  });
  const recording = `${file}.ndjson`;
  const terminal = openProgram([file, '--record', recording], { columns: 80, rows: 24 });
  onTestFinished(() => terminal.close());
  await terminal.until(/Demo +A lesson.*\n PAUSED/);
  terminal.press('\u001a');
  const waking = setInterval(() => terminal.signal('SIGCONT'), 200);
  await terminal.until(/2 of 3 acceptors up[\s\S]*1\/1 +Two of three.*\n PAUSED/).finally(() => clearInterval(waking));
  await terminal.until(/3 of 3 acceptors up[\s\S]*End +Tee is decided/);
  terminal.press('qy');
  expect(await terminal.exited).toBe(0);
  expectRestored(terminal);
  const records = readFileSync(recording, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));
  const shutdown = records.findIndex(({ event }) => event?.isShutdown);
  const holds = records.slice(0, shutdown).flatMap(({ isHold, change }) => (isHold ? change : []));
  expect(holds.join()).toMatch(/^paused,resumed,paused,resumed/);
});
