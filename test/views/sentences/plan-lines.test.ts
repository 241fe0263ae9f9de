import { expect, test } from 'vitest';
import { createEventLog } from '../../../src/views/sentences/event-log.js';
import { recordsOf } from '../../tui/picture/runs.js';

test.each([
  [1, /^the planned "kill leader" was skipped: no node leads/],
  [500, /^as planned in the preset: kill leader \(the leader is r\d\)$/],
])('the line of an entry at %i ms has no second clock', async (atMs, text) => {
  const overrides = [`faults=[{at: ${atMs}ms, do: kill leader}]`];
  const records = await recordsOf('replicas', { untilMs: 11_000, overrides });
  const log = createEventLog(10_000);
  for (const record of records) log.fold(record);
  expect(log.lines.find((line) => line.text.includes('kill leader'))?.text).toMatch(text);
});
