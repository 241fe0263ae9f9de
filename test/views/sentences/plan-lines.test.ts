import { expect, test } from 'vitest';
import { findMoment } from '../../../src/views/diagram/moments.js';
import { createEventLog } from '../../../src/views/sentences/event-log.js';
import { recordsOf } from '../../tui/picture/runs.js';

test.each([
  [1, /^the planned "kill leader" was skipped: no node leads/],
  [500, /^as planned in the preset: kill leader \(the leader is r\d\)$/],
])('the line of an entry at %i ms has no second clock, but a lecture may quote that time', async (atMs, text) => {
  const overrides = [`faults=[{at: ${atMs}ms, do: kill leader}]`];
  const records = await recordsOf('replicas', { untilMs: 11_000, overrides });
  const log = createEventLog(10_000);
  for (const record of records) log.fold(record);
  const event = findMoment(records, `at ${atMs} ms`, { wording: 'released' });
  expect(log.lines.find((line) => line.event === event)?.text).toMatch(text);
});
