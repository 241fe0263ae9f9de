/** The checks of a single-decree acceptor that restarts with its disk, with lost data, or with a wiped disk. */
import { describe, expect, test } from 'vitest';
import type { PropertyName } from '../../src/checker/verdict/verdict.js';
import {
  a2,
  a3,
  decree,
  onDiskAccepted,
  onDiskPromise,
  p0,
  p1,
  proposal,
  TraceScript,
  writesAccepted,
} from './trace-script.js';
import { verdictOf } from './verdict-of.js';

const broken = (script: TraceScript): readonly PropertyName[] =>
  verdictOf(script.records).violations.map(({ property }) => property);

describe('restarts of acceptors', () => {
  test('an acceptor that recovers its promise and its vote is no violation', () => {
    const script = TraceScript.decided();
    script.exits(a2);
    script.restarts(a2, [onDiskPromise('1.0'), onDiskAccepted('1.0', 'x')]);
    const prepared = script.prepares('2.1', 'y');
    script.promises(a2, prepared, '2.1', proposal('1.0', 'x'));
    expect(verdictOf(script.records).state).toBe('holds');
  });

  test('an acceptor that forgot its promise is caught when it starts', () => {
    const script = new TraceScript();
    script.promises(a2, script.prepares('1.0', 'x'), '1.0', null);
    script.exits(a2);
    script.restarts(a2, []);
    expect(verdictOf(script.records).violations).toMatchObject([
      { property: 'promise-monotone', text: 'a2 restarted and forgot that it promised ballot 1.p0' },
    ]);
  });

  test('an acceptor that restarts with only an older promise is caught', () => {
    const script = TraceScript.decided();
    script.promises(a2, script.prepares('2.1', 'y'), '2.1', proposal('1.0', 'x'));
    script.exits(a2);
    script.restarts(a2, [onDiskPromise('1.0'), onDiskAccepted('1.0', 'x')]);
    expect(verdictOf(script.records).violations).toMatchObject([{ property: 'promise-monotone' }]);
  });

  test('an acceptor that forgot only its vote is caught when it starts', () => {
    const script = TraceScript.decided();
    script.exits(a2);
    script.restarts(a2, [onDiskPromise('1.0')]);
    expect(verdictOf(script.records).violations).toMatchObject([
      { property: 'accept-respects-promise', text: 'a2 restarted and forgot that it accepted x in ballot 1.p0' },
    ]);
  });

  test('a wiped acceptor that does not answer is no violation', () => {
    const script = TraceScript.decided();
    script.exits(a2);
    script.restarts(a2, [], false);
    script.hears(a2, script.prepares('2.1', 'y'), { type: 'ignored', from: p1, reason: 'not my seat' });
    expect(verdictOf(script.records).state).toBe('holds');
  });

  test('a wiped acceptor that votes is caught', () => {
    const script = TraceScript.decided();
    script.exits(a2);
    script.restarts(a2, [], false);
    script.promises(a2, script.prepares('2.1', 'y'), '2.1', null);
    expect(verdictOf(script.records).violations).toMatchObject([
      {
        property: 'promise-monotone',
        evidence: [{ text: 'a2 restarted without its old disk' }, { text: 'a2 sent a promise for ballot 2.p1' }],
      },
      { property: 'safe-at', text: expect.stringContaining('a2 misreports its highest vote') },
    ]);
  });

  test('an acceptor may answer again once its original disk is back', () => {
    const script = TraceScript.decided();
    script.exits(a2);
    script.restarts(a2, [], false);
    script.exits(a2);
    script.restarts(a2, [onDiskPromise('1.0'), onDiskAccepted('1.0', 'x')]);
    script.promises(a2, script.prepares('2.1', 'y'), '2.1', proposal('1.0', 'x'));
    expect(broken(script)).toEqual([]);
  });

  test('a wiped acceptor has not lost what its new disk holds, even if the record of the write is lost', () => {
    const script = new TraceScript();
    script.exits(a2);
    script.restarts(a2, [], false);
    script.promises(a2, script.prepares('1.0', 'x'), '1.0', null);
    script.exits(a2);
    script.restarts(a2, [onDiskPromise('1.0'), onDiskAccepted('1.0', 'x')], false);
    script.promises(a2, script.prepares('2.1', 'y'), '2.1', proposal('1.0', 'x'));
    expect(verdictOf(script.records)).toMatchObject({ violations: [], unknown: [] });
  });

  test('the vote of a wiped acceptor counts, and is no violation if it had promised nothing', () => {
    const script = new TraceScript();
    script.prepares('1.0', 'x');
    script.exits(a2);
    script.restarts(a2, [], false);
    script.acts(a2, writesAccepted('1.0', 'x'));
    script.acts(p0, { type: 'chosen', decree, proposal: proposal('1.0', 'x') });
    expect(broken(script)).toEqual(['chosen-means-quorum']);
    script.acts(a3, writesAccepted('1.0', 'x'));
    script.acts(p1, { type: 'chosen', decree, proposal: proposal('1.0', 'x') });
    expect(broken(script)).toEqual(['chosen-means-quorum']);
  });
});
