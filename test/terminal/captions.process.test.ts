/** Captions on real processes, in a real terminal. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { presetFile } from '../tui/demo/audience.js';
import { expectRestored, openProgram } from './terminal.js';

const recordsIn = (recording: string) =>
  readFileSync(recording, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));

test('a demo waits through ctrl-z, yields to an attached dashboard, and records each hold with its end', async () => {
  const file = presetFile({
    teaches: 'A lesson. '.repeat(12),
    nodes: { proposers: 1, acceptors: 3, learners: 1 },
    clients: [{ value: 'Tee' }],
    pace: 'fast',
    faults: [{ at: '1s', do: 'restart a1' }],
    captions: [{ when: 'a1 crashes', say: 'Two of three are still a quorum. Grüße! '.repeat(2) }],
  });
  const recording = `${file}.ndjson`;
  const size = { columns: 80, rows: 24 };
  const env = { TMPDIR: path.dirname(file) };
  const terminal = openProgram([file, '--record', recording], size, env);
  onTestFinished(() => terminal.close());
  await terminal.until(/Demo \d+s A lesson.*\n PAUSED/);
  terminal.press('\u001a');
  const waking = setInterval(() => terminal.signal('SIGCONT'), 200);
  onTestFinished(() => clearInterval(waking));
  await terminal.until(/Demo +A lesson.*\n PAUSED/);
  terminal.press(' i');
  await terminal.until(/PAUSED +The demo waits at caption 1\/1/);
  clearInterval(waking);
  terminal.press(' -');
  await terminal.until(/2 of 3 acceptors up.*20x slow[\s\S]*1\/1 +Two of three.*\n PAUSED/);
  const guest = openProgram(['attach'], size, env);
  onTestFinished(() => guest.close());
  await guest.until(/PAUSED/);
  guest.press('X');
  await terminal.until(/changed the run/);
  await guest.untilNot(/PAUSED/);
  terminal.press('qy');
  expect(await terminal.exited).toBe(0);
  expectRestored(terminal);
  const records = recordsIn(recording);
  const shutdown = records.findIndex(({ event }) => event?.isShutdown);
  const holds = records.slice(0, shutdown).flatMap(({ isHold, change }) => (isHold ? change : []));
  expect(holds.join()).toMatch(/^paused,resumed,paused,resumed/);
});

test('a signal at a caption ends the run, and its recording is complete', async () => {
  const recording = `${presetFile({})}.ndjson`;
  const terminal = openProgram(['adopt', '--record', recording], { columns: 80, rows: 24 });
  onTestFinished(() => terminal.close());
  await terminal.until(/PAUSED/);
  terminal.signal('SIGTERM');
  await terminal.exited;
  expectRestored(terminal);
  const records = recordsIn(recording);
  const countOf = (type: string) => records.filter(({ event }) => event?.type === type).length;
  expect([countOf('exited'), records.at(-1).kind]).toEqual([countOf('spawned'), 'end']);
});
