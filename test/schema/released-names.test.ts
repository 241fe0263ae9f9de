/**
 * Messages and events keep their first release's names in files, in `--json` and between processes, even if the code
 * renames them.
 */
import { expect, test } from 'vitest';
import { messageTypes } from '../../src/schema/wire/messages.js';
import {
  currentMessageType,
  toCurrentRecord,
  currentTimerType,
  recordingLine,
  releasedMessageTypes,
  withCurrentMessageTypes,
  withReleasedMessageTypes,
} from '../../src/schema/released-names.js';
import type { TraceRecord } from '../../src/schema/trace.js';

const head = { kind: 'step', node: 0, incarnation: 1, sequence: 0, atMs: 0, cause: null } as const;
const step = (input: object, effects: readonly object[] = []): TraceRecord =>
  ({ ...head, input, effects }) as unknown as TraceRecord;

test('each message of the first release keeps its name', () => {
  const names = [
    'token token-ack role role-ack start start-ack start-query request prepare promise accept accepted rejected',
    'decision decision-ack query invoke read invoked leader-is p1a p1b p2a p2b preempted heartbeat heard canvass',
    'canvassed catch-up decisions snapshot-query snapshot join welcome census memberless submit submitted roll',
    'present voted',
  ];
  expect(releasedMessageTypes).toEqual(expect.arrayContaining(names.join(' ').split(' ')));
  expect(releasedMessageTypes.map(currentMessageType)).toEqual(messageTypes);
});

test.each([
  [step({ type: 'message', from: 1, message: { type: 'slot-prepare' } }), '"type":"p1a"'],
  [step({ type: 'act' }, [{ type: 'send', to: [1], message: { type: 'pre-vote' } }]), '"type":"canvass"'],
  [
    step({ type: 'message', from: 1, message: { type: 'slot-promise', from: 0, compactedBelow: 4, stateVersion: 7 } }),
    '{"type":"p1b","from":0,"mark":4,"cut":7}',
  ],
  [step({ type: 'act' }, [{ type: 'send', to: [1], message: { type: 'decisions', endSlot: 9 } }]), '"top":9'],
  [step({ type: 'boot', canVote: true, recovered: [{ type: 'log-snapshot', compactedBelow: 3 }] }), '"mark":3'],
  [step({ type: 'act' }, [{ type: 'persist', record: { type: 'log-snapshot', compactedBelow: 3 } }]), '"mark":3'],
  [
    { ...head, kind: 'process', event: { type: 'exited', stderrTail: 'x' } } as unknown as TraceRecord,
    '"lastWords":"x"',
  ],
  [step({ type: 'timer', timer: { type: 'election-timeout' } }), '"type":"suspicion"'],
  [step({ type: 'act' }, [{ type: 'set-timer', timer: { type: 'pre-vote-timeout' } }]), '"type":"canvass-end"'],
  [step({ type: 'act' }, [{ type: 'leader-changed', ballot: null }]), '"type":"follow"'],
  [step({ type: 'act' }, [{ type: 'blocked', nodes: [2] }]), '"type":"waiting"'],
  [{ ...head, kind: 'process', event: { type: 'not-reporting' } } as unknown as TraceRecord, '"type":"unheard"'],
  [{ ...head, kind: 'faults', rules: [{ types: ['slot-accept'] }] } as unknown as TraceRecord, '"types":["p2a"]'],
])('%j is written with %s, and survives a round trip', (record, text) => {
  expect(recordingLine(record)).toContain(text);
  expect(toCurrentRecord(JSON.parse(recordingLine(record)))).toEqual(record);
});

test('a name that was never renamed stays unchanged, and so does a value that looks like a name', () => {
  const record = step({ type: 'message', from: 1, message: { type: 'accept', proposal: { value: 'p1a' } } });
  expect(recordingLine(record)).toBe(JSON.stringify(record));
  expect(toCurrentRecord(JSON.parse(recordingLine(record)))).toEqual(record);
  expect([currentTimerType('heartbeat'), currentTimerType('roll')]).toEqual(['heartbeat', 'acceptor-probe']);
});

test('the message type in the "on" field of a planned crash is translated, too', () => {
  const crash = { point: 'before-send', on: 'slot-promise', nth: 1 };
  const frame = { type: 'plan-crash', crash };
  expect(withReleasedMessageTypes(frame)).toEqual({ ...frame, crash: { ...crash, on: 'p1b' } });
  expect(withCurrentMessageTypes(withReleasedMessageTypes(frame))).toEqual(frame);
});
