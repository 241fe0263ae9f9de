/** Traces of an atomic broadcast without a violation, and traces that leave the verdict unknown. */
import { describe, expect, test } from 'vitest';
import { digestOfText, emptyHistoryHash, extendHistoryHash } from '../../../../src/paxos/encoding/digest.js';
import { a1, a3, BroadcastScript, c1, c2, l1, l2, p2, sessionOf, slot, value } from './broadcast-script.js';
import { both, judged, report, seven, waits, x, y } from './violation.js';

const sound: readonly (readonly [string, (script: BroadcastScript) => void])[] = [
  ['without further steps', () => {}],
  [
    'with several values in one slot',
    (script) => {
      script.submits(c1, 2, 'x');
      script.submits(c2, 2, 'y');
      script.decides(2, `${x}${y}`);
      script.acknowledges(c1, 2);
    },
  ],
  [
    'where a value was decided twice and printed once',
    (script) => {
      const proposed = script.decides(2, seven, []);
      script.acts(l1, ...script.learned(l1, 2, seven, []));
      expect(proposed.effects).toHaveLength(2);
    },
  ],
  [
    'where a learner restarts and prints all lines again',
    (script) => {
      script.exits(l2, { signal: 'SIGTERM', code: 0 });
      script.exits(l2);
      script.boots(l2);
      for (const [number, client] of [c1, c2].entries()) {
        script.acts(l2, ...script.learned(l2, number, value(client, 1, '7')));
      }
    },
  ],
  [
    'where a value is acknowledged above a slot that is not decided',
    (script) => {
      script.submits(c1, 2, 'x');
      script.decides(3, x, []);
      script.acknowledges(c1, 2);
    },
  ],
  [
    'where values look like commands of other logs',
    (script) => {
      const lines = ['members remove 41', 'end-session', '', '\u00ff\u0000', '/clear'];
      for (const [index, line] of lines.entries()) {
        script.submits(c1, index + 2, line);
        script.decides(index + 2, value(c1, index + 2, line));
        script.acknowledges(c1, index + 2);
      }
    },
  ],
  [
    'where a new leader proposes the decided values again',
    (script) => {
      const reports = [report(0, seven), report(1, value(c2, 1, '7'))];
      script.leads('2.22', [
        [a1, reports],
        [a3, []],
      ]);
      const again = script.proposesIn('2.22', 0, seven, value(c2, 1, '7'));
      for (const node of [a1, a3]) script.votes(node, again);
    },
  ],
  [
    'where an acceptor reports a decided value that it never accepted',
    (script) =>
      script.leads('2.22', [
        [a3, [report(0, seven), report(1, value(c2, 1, '7'))]],
        [a1, [report(0, seven), report(1, value(c2, 1, '7'))]],
      ]),
  ],
  [
    'where an acceptor is killed and restarts with a new disk, so it is not a member',
    (script) => {
      script.exits(a3);
      script.boots(a3);
      script.submits(c1, 2, 'x');
      script.decides(2, x);
      script.acknowledges(c1, 2);
    },
  ],
];

describe('a correct trace has no violation', () => {
  for (const level of both) {
    test.each(sound)(`at level ${level}, %s`, (_, goesOn) => {
      const script = BroadcastScript.served();
      goesOn(script);
      expect(judged(script, level)).toEqual({ state: 'holds', unknown: [], pending: 0, found: [] });
    });
  }
});

describe('the checker cannot verify', () => {
  test('a value whose client was killed before it reported the submission', () => {
    const script = BroadcastScript.served();
    const session = sessionOf(c1);
    script.untold(c1, { type: 'invoke', session, sequence: 2, operation: 'x' });
    script.exits(c1);
    script.decides(2, x);
    expect(judged(script, 'steps')).toMatchObject({
      state: 'unknown',
      unknown: ['slot 2 contains "x", but the recording does not show whether any client submitted this value'],
      found: [],
    });
  });

  test.each([
    ['and accepts that it continues with the next line', 3, []],
    ['but catches lines that it skips afterwards', 7, ['all-learned']],
  ])('what a learner printed before the dashboard attached, %s', (_, from, found) => {
    const script = BroadcastScript.served();
    script.exits(l2);
    script.boots(l2);
    const history = extendHistoryHash(
      extendHistoryHash(emptyHistoryHash, digestOfText(seven)),
      digestOfText(value(c2, 1, '7')),
    );
    script.acts(l2, { type: 'snapshot', decree: slot(2), digest: history, history, installed: true });
    for (const [index, line] of ['x', 'y'].entries()) {
      const batch = value(c1, index + 2, line);
      script.submits(c1, index + 2, line);
      script.decides(index + 2, batch, [l1]);
      const applied = script.learned(l2, index + 2, batch).slice(0, 1);
      script.acts(l2, ...applied, { type: 'chat-log', from: index === 0 ? 2 : from, lines: [line] });
    }
    const verdict = judged(script, 'steps');
    expect(verdict.unknown).toEqual(['the recording does not show what l2 printed before the dashboard connected']);
    expect(verdict.found.map(({ property }) => property)).toEqual(found);
  });

  test('a decision that needs the unreported vote of a killed acceptor', () => {
    const script = BroadcastScript.served();
    script.submits(c1, 2, 'x');
    const proposed = script.proposesIn('1.21', 2, x);
    script.votes(a1, proposed);
    script.exits(a3);
    script.acts(l1, ...script.learned(l1, 2, x));
    expect(judged(script, 'steps')).toMatchObject({ state: 'unknown', found: [] });
  });
});

test('a lagging learner is not a violation while a fault is active', () => {
  const script = BroadcastScript.served();
  script.submits(c1, 2, 'x');
  script.decides(2, x, [l1]);
  script.acknowledges(c1, 2);
  script.process(p2, { type: 'paused' });
  waits(script, 61_000);
  expect(judged(script, 'steps')).toMatchObject({ state: 'holds' });
});
