/** The lines of the event log about duplicated and resent messages. */
import { expect, test } from 'vitest';
import { labelOf } from '../../../src/paxos/configuration.js';
import { createEventLog } from '../../../src/views/sentences/event-log.js';
import { textWithSubject } from '../../../src/views/sentences/sentence.js';
import { formatNodes } from '../../../src/views/words/words.js';
import { recordsOf } from '../../tui/picture/runs.js';

async function logOf(name: string, override: string) {
  const records = await recordsOf(name, { untilMs: 30_000, overrides: [override] });
  const log = createEventLog(100_000);
  for (const record of records) log.fold(record);
  return { records, lines: log.lines };
}

test('a duplicated message is not said to be received', async () => {
  const { records, lines } = await logOf('run', 'rules=[{duplicate: 100%, from: p0, to: a1}]');
  const event = 1 + records.findIndex((record) => record.kind === 'fate' && record.fate === 'duplicated');
  expect(lines.filter((line) => line.event === event).map(textWithSubject)).toEqual([
    'a message from p0 to a1 is duplicated',
  ]);
});

test('a resend names every receiver that the diagram draws, also one whose copy was not lost', async () => {
  const { records, lines } = await logOf('run2', 'loss=30%');
  const [run] = records;
  if (run?.kind !== 'run') expect.fail('the trace has no start');
  const resends = lines.filter(({ isResend }) => isResend);
  expect(resends.length).toBeGreaterThan(10);
  for (const { event, text } of resends) {
    const step = records[event - 1];
    const receivers = (step?.kind === 'step' ? step.effects : []).flatMap((effect) =>
      effect.type === 'send' ? formatNodes(effect.to, (node) => labelOf(run.preset.configuration, node)) : [],
    );
    expect(receivers, text).toContain(text.split(' to ').at(-1));
  }
});
