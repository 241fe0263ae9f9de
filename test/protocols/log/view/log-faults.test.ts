/** Sentences of the event log about faults that a user sets. */
import { describe, expect, test } from 'vitest';
import type { NodeId } from '../../../../src/paxos/ballot.js';
import { createEventLog } from '../../../../src/views/sentences/event-log.js';
import { a2, a3, p0, TraceScript } from '../../../checker/trace-script.js';

function logOf({ records }: TraceScript): readonly string[] {
  const view = createEventLog(100);
  for (const record of records) view.fold(record);
  return view.lines.map(({ label, text }) => (label === '' ? text : `${label} ${text}`));
}

const lastOf = (script: TraceScript): string | undefined => logOf(script).at(-1);

describe('faults that the user sets', () => {
  test('a partition is logged with its groups, and its end is logged too', () => {
    const script = new TraceScript();
    const faults = (groups: readonly (readonly NodeId[])[]) =>
      lastOf(script.supervisor({ kind: 'faults', settings: { seed: 1, rules: [], groups } }));
    expect(faults([[a3, p0], [a2]])).toBe('the network loses all messages between the groups {p0, a3} and {a2}');
    expect(faults([])).toBe('all network faults have ended');
  });

  test.each([
    ['before-persist', 'a2 will crash while handling the 2nd prepare message from now, before writing to disk'],
    ['torn-persist', 'a2 will crash while handling the 2nd prepare message from now, halfway through writing to disk'],
    [
      'after-persist',
      'a2 will crash while handling the 2nd prepare message from now, after writing to disk but before replying',
    ],
    ['before-send', 'a2 will crash just before sending the 2nd prepare message from now'],
  ] as const)('a crash planned %s', (point, text) => {
    const crash = { point, on: 'prepare', nth: 2 } as const;
    expect(lastOf(new TraceScript().process(a2, { type: 'crash-planned', crash }))).toBe(text);
  });

  test('a cancelled crash and a lying disk are logged', () => {
    const script = new TraceScript();
    script.process(a2, { type: 'crash-planned', crash: null });
    script.process(a2, { type: 'disk-lies', lies: true }).process(a2, { type: 'disk-lies', lies: false });
    expect(logOf(script).slice(-3)).toEqual([
      'a2 will not crash: the planned crash is cancelled',
      'a2 has a lying disk now: a crash erases data that the disk reported as saved',
      'a2 has an honest disk again: it no longer just pretends to save data',
    ]);
  });
});
