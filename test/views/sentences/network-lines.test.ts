/** The lines of the event log about duplicated, delayed, held and resent messages. */
import { expect, test } from 'vitest';
import { labelOf } from '../../../src/paxos/configuration.js';
import { createEventLog } from '../../../src/views/sentences/event-log.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { shownLineMatcher } from '../../../src/tui/panes/event-log-pane.js';
import { selectedMessage, waitingMessages } from '../../../src/tui/state/selected-message.js';
import { lineMatcher } from '../../../src/views/sentences/line-filter.js';
import { feedOf } from '../../tui/scene.js';
import { openDashboard } from '../../tui/simulated-dashboard.js';
import { type EventLogLine, textWithSubject } from '../../../src/views/sentences/sentence.js';
import { formatNodes } from '../../../src/views/words/words.js';
import { recordsOf } from '../../tui/picture/runs.js';

async function logOf(name: string, override: string) {
  const records = await recordsOf(name, { untilMs: 30_000, overrides: [override] });
  const log = createEventLog(100_000);
  for (const record of records) log.fold(record);
  return { records, lines: log.lines };
}

const shownTexts = (lines: readonly EventLogLine[], filter: string): readonly string[] =>
  lines.filter(lineMatcher({ filter, level: 'info', node: null })).map(textWithSubject);

test.each([
  ['duplicate: 100%', 'is duplicated'],
  ['delay: 50ms', expect.stringMatching(/^is delayed by \d+ ms$/)],
  ['hold: true', 'is held back until you release it'],
])('the log names a message that the rule "%s" hits', async (rule, end) => {
  const { lines } = await logOf('run', `rules=[{${rule}, from: p0, to: a1, types: [prepare]}]`);
  const subject = "p0's prepare 1.p0 to a1 ";
  expect(shownTexts(lines, subject)[0]?.replace(subject, '')).toEqual(end);
});

test.each([
  ['in a pause', '', 'is duplicated'],
  ['while it is held', 'hold prepare', 'is duplicated, and the copy is held back too'],
])('a message that is duplicated by hand %s has a lasting line', async (_, command, end) => {
  const { store, records, type } = await openDashboard('run3', 1, true);
  if (command !== '') await type(':', ...command, 'enter');
  const prepare = () =>
    waitingMessages(store.facts).find(
      ({ message, state, to }) => message.type === 'prepare' && to === 1 && (command === '' || state === 'held'),
    );
  for (let presses = 0; presses < 60 && prepare() === undefined; presses++) await type('right');
  for (let presses = 0; presses < 20 && selectedMessage(store.state, store.facts)?.to !== 1; presses++)
    await type('down');
  await type('*');
  const { lines } = feedOf(records).eventLog;
  // The strip under the picture has it too.
  expect(lines.filter(shownLineMatcher(store.state)).at(-1)?.text).toBe(`p0's prepare 1.p0 to a1 ${end}`);
});

test.each(['kill', 'pause'] as const)(
  'a client is seen to ask the other replicas after a %s of the leader',
  async (type) => {
    const requests = [
      [20_000, { type, node: nodeId(0) }],
      [20_001, { type: 'propose', value: 'put Z 1', proposer: null, client: null }],
    ] as const;
    const { lines } = feedOf(await recordsOf('replicas', { untilMs: 30_000, requests })).eventLog;
    expect(shownTexts(lines, 'put z 1').slice(0, 2)).toEqual([
      'c3 submits "put Z 1" to r0',
      'c3 resends its request ("put Z 1") to r0, r1 and r2',
    ]);
  },
);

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
