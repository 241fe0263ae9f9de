/** Sentences of the event log that depend on earlier records. */
import { expect, test } from 'vitest';
import { noFault } from '../../../../src/faults/settings.js';
import { send } from '../../../../src/paxos/effect.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { createEventLog } from '../../../../src/views/sentences/event-log.js';
import { c4, LogScript, r0, slotOf } from '../../../views/log-script.js';
import {
  a2,
  a3,
  b,
  c6,
  decision,
  decree,
  p1,
  proposal,
  TraceScript,
  writesAccepted,
} from '../../../checker/trace-script.js';

function logOf(records: readonly TraceRecord[]): string[] {
  const view = createEventLog(1_000);
  for (const record of records) view.fold(record);
  return view.lines
    .filter(({ level }) => level !== 'debug')
    .map(({ label, text }) => (label === '' ? text : `${label} ${text}`));
}

const lastOf = (script: TraceScript): string | undefined => logOf(script.records).at(-1);

test('the log says that all network faults have ended only if there were faults before', () => {
  const settings = (lossRatio: number) =>
    ({
      kind: 'faults',
      settings: { seed: 1, rules: lossRatio === 0 ? [] : [{ ...noFault, lossRatio }], groups: [] },
    }) as const;
  const script = new TraceScript().supervisor(settings(0));
  expect(logOf(script.records).slice(1)).toEqual([]);
  script.supervisor(settings(0.2)).supervisor(settings(0));
  expect(lastOf(script)).toBe('all network faults have ended');
});

test("the log names the value that was chosen instead of a client's own, even for a late client", () => {
  const script = TraceScript.decided();
  const late = { type: 'submit', decree, value: 'hello', proposer: p1 } as const;
  script.acts(c6, late);
  const again = script.acts(p1, send([c6], decision('1.0', 'x')));
  script.hears(c6, again, send([p1], { type: 'decision-ack', decree }));
  expect(lastOf(script)).toBe('c6 learns that its value "hello" was not chosen: x was already decided in ballot 1.p0');
  const { length } = logOf(script.records);
  script.hears(c6, again, send([p1], { type: 'decision-ack', decree }));
  expect(logOf(script.records).length).toBe(length);
});

test.each([
  [['99'], ' (it had asked for 99)'],
  [['7', '99', '7'], ' (it had asked for 7 and 99)'],
  [['x', '99'], ''],
])('a client that asked for %j and learns x', (values, remark) => {
  const script = new TraceScript();
  for (const acceptor of [a2, a3]) script.acts(acceptor, writesAccepted('1.0', 'x'));
  for (const value of values) script.acts(c6, { type: 'submit', decree, value, proposer: p1 });
  script.hears(c6, script.acts(p1, send([c6], decision('1.0', 'x'))), {
    type: 'decide',
    decree,
    proposal: proposal('1.0', 'x'),
    counted: false,
  });
  expect(lastOf(script)).toBe(`c6 learns the decision: x${remark}`);
});

test('a replica that ran before the attach is logged with its state, and not as restarted', () => {
  const script = new LogScript();
  const recovered = [{ type: 'log-promised', ballot: b('3.0') }] as const;
  const boot = { type: 'boot', incarnation: 2, canVote: true, session: 1, recovered, disk: '0'.repeat(16) } as const;
  const snapshot = { type: 'snapshot', decree: slotOf(9), digest: 1, history: 2, installed: true } as const;
  const { length } = logOf(script.records);
  script.step(r0, boot, [snapshot], null);
  script.step(c4, boot, [], null);
  expect(logOf(script.records).slice(length)).toEqual([
    'r0 was already running when this dashboard connected; it holds its promise for ballot 3.r0',
    'c4 was already running when this dashboard connected',
  ]);
});

test('the polling requests of a chat client are not logged at level info', () => {
  const script = new LogScript();
  const ask = (value: string, sequence: number): void => {
    script.step(
      c4,
      { type: 'propose', decree, value, proposer: null },
      [{ type: 'invoke', session: 77, sequence, operation: value }],
      null,
    );
    script.acts(c4, { type: 'respond', session: 77, sequence, result: 'x' });
  };
  const { length } = logOf(script.records);
  ask('messages after 12', 1);
  expect(logOf(script.records).slice(length)).toEqual([]);
  ask('history 3', 2);
  expect(logOf(script.records).slice(length)).toEqual([
    'c4 submits "history 3"',
    expect.stringMatching(/^c4 gets an answer to "history 3" after .* ms: "x"$/),
  ]);
});

test('the end of a run is logged without repeating its reason', () => {
  const script = new TraceScript().supervisor({ kind: 'end', reason: 'the run was ended' });
  expect(lastOf(script)).toBe('the run was ended');
});
