/** A long recording can be viewed while the rest of the file is still being read. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { toCurrentRecord, recordingLine } from '../../src/schema/released-names.js';
import { createMachine } from '../../src/protocols/machines.js';
import { openRecording } from '../../src/recording/open.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { seedRunners } from '../../src/sim/seeds/run-seed.js';
import { presetNamed } from '../sim/judged.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));
const records: TraceRecord[] = [];
seedRunners.plain({
  preset: await presetNamed('run2'),
  seed: 1,
  createMachine,
  onRecord: (record) => void records.push(record),
});
const lines = records.map((record) => recordingLine(record));

async function opened(text: readonly string[], waitMs: number, inMemoryMax = Number.POSITIVE_INFINITY) {
  const file = path.join(folder, 'run.trace');
  writeFileSync(file, `${text.join('\n')}\n`);
  const recording = await openRecording(file, { waitMs, inMemoryMax });
  if (!recording.ok) throw new Error(recording.reason);
  const told: TraceRecord[] = [];
  await new Promise<void>((resolve) => {
    recording.session.subscribe((batch) => {
      told.push(...batch);
      if (batch.at(-1)?.kind === 'end') resolve();
    });
  });
  const share = recording.session.readProgress?.() ?? 1;
  await recording.session.close();
  return { told, share, problem: recording.problem()?.replace(`${folder}/`, '') ?? null };
}

const recordsIn = (some: readonly string[]) => some.map((line) => toCurrentRecord(JSON.parse(line)));

test('a recording that is opened before it is fully read delivers the same records', async () => {
  const whole = await opened(lines, 60_000);
  expect(await opened(lines, 0)).toEqual(whole);
  expect(await opened(lines, 0, 0)).toEqual(whole);
  expect(whole).toEqual({ told: recordsIn(lines), share: 1, problem: null });
});

const storages = [
  ['held in memory', Number.POSITIVE_INFINITY],
  ['left in its file', 0],
] as const;

test.each(storages)('on a slow machine, a recording that is %s is fully read when it ends', async (_, heldMax) => {
  // Each line takes a second, so the reading pauses wherever it can.
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 1000));
  onTestFinished(() => clock.mockRestore());
  const whole = { told: recordsIn(lines), share: 1, problem: null };
  expect(await opened(lines, 0, heldMax)).toEqual(whole);
  expect(await opened([...lines, '', ''], 0, heldMax)).toEqual(whole);
  expect(await opened(lines.slice(0, -1), 0, heldMax)).toMatchObject({ share: 1, problem: null });
});

test.each(storages)('a recording that is %s ends at a damaged line, and reports the line', async (_, heldMax) => {
  // Opening checks only the start of the file. This line is beyond that part, so the recording still opens.
  const damaged = lines.with(200, '{"kind":"step"}');
  const { told, share, problem } = await opened(damaged, 0, heldMax);
  expect(share).toBeLessThan(1);
  expect(told.slice(0, -1)).toEqual(recordsIn(lines.slice(0, 200)));
  expect(problem).toMatch(/^run\.trace:201: /);
  const reason = `cut off: the rest of the recording cannot be read (${folder}/${problem})`;
  expect(told.at(-1)).toMatchObject({ kind: 'end', reason });
});

test('openRecording() refuses a recording if it finds the damaged line before it returns', async () => {
  const damaged = lines.with(20, '{"kind":"step"}');
  await expect(opened(damaged, 60_000)).rejects.toThrow(/run\.trace:21: /);
  await expect(opened(damaged, 60_000, 0)).rejects.toThrow(/run\.trace:21: /);
});
