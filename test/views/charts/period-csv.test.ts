/** The charts' table as CSV. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { writeRecording } from '../../../src/cli/output/record-file.js';
import { createCutOffRecord, type TraceRecord } from '../../../src/schema/trace.js';
import { periodCsvOf } from '../../../src/views/charts/period-csv.js';
import { periodsMax } from '../../../src/views/charts/period-fold.js';
import { runHere } from '../../cli/run-here.js';
import { recordsOf } from '../../tui/picture/runs.js';
import { kill, loss, lostAt, madeRun, pace, request, seriesOf, steady } from './made-runs.js';

const csvAfter = (...records: (TraceRecord | readonly TraceRecord[])[]) =>
  periodCsvOf(madeRun(pace(0, 'full'), request(0, 500), ...records), 0) ?? expect.fail('no run');

test('numbers are plain and have one unit, a missing figure is empty, and text is quoted', () => {
  const { text, warnings } = csvAfter(
    steady(1_000, 1_600, 0.5),
    [loss(2_500, 0.3), kill(2_600, 1), lostAt(2_700)],
    request(3_000, 5_400),
  );
  expect(text.split('\r\n').toSpliced(1, 1)).toEqual([
    'from (s),change,answers,answers/s,median wait (ms),longest pause (ms),lost (%),mean wait (ms),p99 wait (ms),load',
    '0.5,no fault,1200,2000,0.5,0.5,,0.5,0.5,',
    '2.5,"loss 30%, r1 killed",1,,2400,2400,100,2400,2400,',
    '',
  ]);
  expect(warnings).toEqual([]);
});

test('the mean and the 99th percentile show the few long waits that the median hides', () => {
  const { text } = csvAfter(steady(1_000, 1_980, 10), request(2_000, 2_304), request(3_000, 3_904));
  expect(text).toMatch(/,10,904,,21\.88,300,\r\n$/);
});

test.each([
  ['steps that share a row', [loss(2_000, 0.1), loss(3_000, 0.2)], /^in 1 row, a network fault/],
  ['steps before the first answer', [loss(100, 0.1), loss(200, 0)], /^in 1 row, a network fault/],
  ['times in slow motion', [pace(2_000, 'slow')], /^slow motion/],
])('%s get a warning', (_, records, wanted) => {
  expect(csvAfter(records).warnings).toEqual([expect.stringMatching(wanted)]);
});

test('steps with a row each get no warning', () => {
  expect(csvAfter(loss(2_000, 0.1), loss(3_001, 0.2)).warnings).toEqual([]);
});

test('the dashboard says how many rows it lacks; the command has all, and says that the run was cut off', {
  tags: 'slow',
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-csv-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const steps = Array.from({ length: periodsMax + 50 }, (_, at) => loss(2_000 * (at + 1), at % 2 === 0 ? 0.1 : 0.2));
  const records = [
    ...(await recordsOf('replicas', { untilMs: 0 })).slice(0, 1),
    ...request(0, 500),
    ...steps,
    createCutOffRecord('a limit', 0, 1_000_000),
  ].map((record, sequence) => ({ ...record, sequence }));
  expect(periodCsvOf(seriesOf(records), 0)?.warnings[0]).toContain('lacks 52 earlier rows');
  const file = join(folder, 'long.ndjson');
  writeRecording(file, records);
  const { stdout, stderr } = await runHere('export', file, '--as', 'csv');
  expect(stderr).toContain('cut off: a limit');
  expect(stdout.match(/,loss [12]0%,/g)).toHaveLength(steps.length);
});
