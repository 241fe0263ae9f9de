/** The checker of single-decree Paxos on handwritten traces: correct runs, and a violation of each property. */
import { describe, expect, test } from 'vitest';
import { type Effect, send } from '../../src/paxos/effect.js';
import type { PropertyName } from '../../src/checker/verdict/verdict.js';
import { decreePropertyNames } from '../../src/protocols/decrees/check/property-sentences.js';
import {
  a2,
  a3,
  a4,
  accept,
  accepted,
  c6,
  decision,
  decree,
  l5,
  p0,
  p1,
  promise,
  proposal,
  TraceScript,
  writesAccepted,
  writesPromise,
} from './trace-script.js';
import { verdictOf } from './verdict-of.js';

const broken = (script: TraceScript): readonly PropertyName[] => [
  ...new Set(verdictOf(script.records).violations.map(({ property }) => property)),
];

/** x is chosen by a2 and a3 in 1.0; p1 has prepared 2.1. */
function chosenThenPrepared() {
  const script = TraceScript.decided();
  const prepared = script.prepares('2.1', 'y');
  return { script, prepared };
}

describe('a correct run', () => {
  test('holds, with nothing pending', () => {
    expect(verdictOf(TraceScript.decided().records)).toEqual({
      state: 'holds',
      violations: [],
      violationCount: 0,
      unknown: [],
      isOnlyUnwatched: false,
      obstacle: null,
      pending: 0,
      pendingSinceMs: null,
      stuck: null,
      checked: decreePropertyNames,
      notChecked: [],
    });
  });

  test('a second ballot that adopts the chosen value holds', () => {
    const { script, prepared } = chosenThenPrepared();
    const first = script.promises(a3, prepared, '2.1', proposal('1.0', 'x'));
    const second = script.promises(a4, prepared, '2.1', null);
    script.hears(p1, first);
    const proposed = script.proposes(second, '2.1', 'x', '1.0');
    const votes = [script.accepts(a3, proposed, '2.1', 'x'), script.accepts(a4, proposed, '2.1', 'x')];
    script.counts(p1, votes, 'chosen', '2.1', 'x');
    expect(verdictOf(script.records).state).toBe('holds');
  });

  test('an old vote that is resent for a query after a higher promise is no violation', () => {
    const { script, prepared } = chosenThenPrepared();
    script.promises(a3, prepared, '2.1', proposal('1.0', 'x'));
    const asked = script.acts(c6, send([a3], { type: 'query', decree }));
    script.hears(a3, asked, send([c6], accepted('1.0', 'x')));
    expect(verdictOf(script.records).state).toBe('holds');
  });
});

describe('rules for decisions', () => {
  test('agreement: a learner decides a value other than the decided one', () => {
    const script = TraceScript.decided();
    const lied = script.acts(p1, send([c6], decision('2.1', 'y')));
    script.prepares('3.1', 'y');
    script.hears(c6, lied);
    script.acts(l5, { type: 'decide', decree, proposal: proposal('2.1', 'y'), counted: true });
    const { violations } = verdictOf(script.records);
    const found = violations.find(({ property }) => property === 'agreement');
    expect(found?.text).toBe('two different values, x and y, are decided in decree 0');
    expect(found?.evidence.map(({ node, text }) => [node, text])).toEqual([
      [p0, 'p0 decided x'],
      [l5, 'l5 decided y'],
    ]);
  });

  test('validity: a value is proposed that no client submitted', () => {
    const script = new TraceScript();
    const prepared = script.prepares('1.0', 'x');
    const first = script.promises(a2, prepared, '1.0', null);
    const second = script.promises(a3, prepared, '1.0', null);
    script.hears(p0, first);
    script.proposes(second, '1.0', 'z', null);
    expect(broken(script)).toEqual(['validity']);
  });

  test('integrity: a node changes its decision over a restart', () => {
    const script = TraceScript.decided();
    script.exits(l5);
    script.restarts(l5, [{ type: 'decided', decree, proposal: proposal('1.0', 'y') }]);
    expect(broken(script)).toContain('integrity');
  });
});

describe('rules for acceptors', () => {
  test('promise-monotone: an acceptor promises a lower ballot after a higher one', () => {
    const script = new TraceScript();
    const low = script.prepares('1.0', 'x');
    const high = script.prepares('2.1', 'y');
    script.promises(a2, high, '2.1', null);
    script.promises(a2, low, '1.0', null);
    expect(verdictOf(script.records).violations[0]).toMatchObject({
      property: 'promise-monotone',
      text: 'a2 promises ballot 1.p0, although it had promised the higher ballot 2.p1',
      evidence: [{ text: 'a2 promised ballot 2.p1' }, { text: 'a2 promised ballot 1.p0' }],
    });
  });

  test('promise-monotone: an acceptor sends a promise below the one that it has persisted', () => {
    const script = new TraceScript();
    const low = script.prepares('1.0', 'x');
    const high = script.prepares('2.1', 'y');
    script.promises(a2, high, '2.1', null);
    script.hears(a2, low, send([p0], promise('1.0', null)));
    expect(verdictOf(script.records).violations[0]).toMatchObject({
      property: 'promise-monotone',
      text: 'a2 promises ballot 1.p0, although it had promised the higher ballot 2.p1',
    });
  });

  test('promise-monotone: an acceptor sends a promise that it never persisted', () => {
    const script = new TraceScript();
    const prepared = script.prepares('1.0', 'x');
    script.hears(a2, prepared, send([p0], promise('1.0', null)));
    expect(broken(script)).toEqual(['promise-monotone']);
  });

  test('accept-respects-promise: an acceptor accepts below its promise', () => {
    const script = new TraceScript();
    const low = script.prepares('1.0', 'x');
    const promised = [script.promises(a2, low, '1.0', null), script.promises(a3, low, '1.0', null)] as const;
    script.hears(p0, promised[0]);
    const proposed = script.proposes(promised[1], '1.0', 'x', null);
    const high = script.prepares('2.1', 'y');
    script.promises(a2, high, '2.1', null);
    script.accepts(a2, proposed, '1.0', 'x');
    expect(broken(script)).toEqual(['accept-respects-promise']);
  });

  test('accept-respects-promise: an acceptor sends a vote that it never persisted', () => {
    const script = TraceScript.decided();
    const low = script.acts(p0, send([a4], accept('1.0', 'x')));
    script.hears(a4, low, send([p0, l5], accepted('1.0', 'x')));
    expect(broken(script)).toEqual(['accept-respects-promise']);
  });
});

describe('rules for proposers', () => {
  test('one-value-per-ballot: a resend carries another value', () => {
    const script = TraceScript.decided();
    script.acts(p0, send([a4], accept('1.0', 'y')));
    expect(broken(script)).toEqual(['one-value-per-ballot']);
  });

  test('safe-at: a proposer ignores the vote that a promise reported', () => {
    const { script, prepared } = chosenThenPrepared();
    const first = script.promises(a3, prepared, '2.1', proposal('1.0', 'x'));
    const second = script.promises(a4, prepared, '2.1', null);
    script.hears(p1, first);
    script.proposes(second, '2.1', 'y', null);
    const [violation] = verdictOf(script.records).violations;
    expect(violation).toMatchObject({
      property: 'safe-at',
      text:
        'p1 proposes y in ballot 2.p1, but a promise reported a vote for a different value. ' +
        'p1 must reuse the reported value with the highest ballot',
      evidence: [
        {
          text:
            'for ballot 2.p1, p1 had received promises from a3 (which reported a vote for x in ballot 1.p0) and a4 ' +
            '(which reported no vote)',
        },
        {},
      ],
    });
  });

  test('safe-at: an acceptor accepts a value that conflicts with the chosen one, and no proposal is recorded', () => {
    const script = TraceScript.decided();
    script.acts(a4, writesAccepted('2.1', 'y'));
    const [violation] = verdictOf(script.records).violations;
    expect(violation).toMatchObject({
      property: 'safe-at',
      text:
        'in decree 0, ballot 2.p1 was used for the value y. ' +
        'This is unsafe, because x was chosen in the lower ballot 1.p0',
    });
  });

  test('agreement: two quorums accept two values, although no node reports a decision', () => {
    const script = new TraceScript();
    for (const [ballot, value] of [
      ['1.0', 'x'],
      ['2.1', 'y'],
    ] as const) {
      for (const acceptor of [a2, a3]) script.acts(acceptor, writesAccepted(ballot, value));
    }
    expect(broken(script)).toContain('agreement');
  });

  test('safe-at: a proposer adopts the lower of two reports', () => {
    const script = new TraceScript();
    for (const value of ['x', 'y', 'z']) script.prepares('9.0', value);
    script.acts(a2, writesAccepted('1.0', 'x'));
    script.acts(a3, writesAccepted('2.1', 'y'));
    const prepared = script.prepares('3.0', 'z');
    const low = script.promises(a2, prepared, '3.0', proposal('1.0', 'x'));
    const high = script.promises(a3, prepared, '3.0', proposal('2.1', 'y'));
    script.hears(p0, low);
    script.proposes(high, '3.0', 'x', '1.0');
    expect(broken(script)).toEqual(['safe-at']);
  });

  test('safe-at: a proposer proposes without a quorum of promises', () => {
    const script = new TraceScript();
    const prepared = script.prepares('1.0', 'x');
    script.proposes(script.promises(a2, prepared, '1.0', null), '1.0', 'x', null);
    expect(broken(script)).toEqual(['safe-at']);
    expect(verdictOf(script.records).violations[0]?.text).toContain(
      'This is unsafe, because p0 does not have a quorum of promises',
    );
  });

  test('safe-at: a proposer counts a duplicated promise twice', () => {
    const script = new TraceScript();
    const prepared = script.prepares('1.0', 'x');
    const promised = script.promises(a2, prepared, '1.0', null);
    script.hears(p0, promised);
    script.proposes(promised, '1.0', 'x', null);
    expect(broken(script)).toEqual(['safe-at']);
  });

  test('safe-at: a promise omits the vote of its acceptor', () => {
    const { script, prepared } = chosenThenPrepared();
    script.promises(a3, prepared, '2.1', null);
    expect(broken(script)).toEqual(['safe-at']);
  });
});

describe('rules for chosen values', () => {
  test('chosen-means-quorum: a proposer counts a duplicated vote twice', () => {
    const script = new TraceScript();
    const prepared = script.prepares('1.0', 'x');
    const promised = [script.promises(a2, prepared, '1.0', null), script.promises(a3, prepared, '1.0', null)] as const;
    script.hears(p0, promised[0]);
    const proposed = script.proposes(promised[1], '1.0', 'x', null);
    const vote = script.accepts(a2, proposed, '1.0', 'x');
    script.counts(p0, [vote, vote], 'chosen', '1.0', 'x');
    expect(verdictOf(script.records).violations).toMatchObject([
      {
        property: 'chosen-means-quorum',
        text: 'p0 treats x as chosen in ballot 1.p0, but only 1 acceptor accepted it in that ballot. A quorum needs 2',
        evidence: [
          { text: 'ballot 1.p0 was used for the value x. Votes for x then came from a2' },
          { text: 'p0 treats x as chosen in ballot 1.p0' },
        ],
      },
    ]);
  });

  test('learned-means-chosen: a learner mixes two ballots in one quorum', () => {
    const script = new TraceScript();
    for (const value of ['x', 'y']) script.prepares('9.0', value);
    script.acts(a2, writesAccepted('1.0', 'x'), send([l5], accepted('1.0', 'x')));
    script.acts(a3, writesAccepted('2.1', 'x'), send([l5], accepted('2.1', 'x')));
    script.acts(l5, { type: 'decide', decree, proposal: proposal('2.1', 'x'), counted: true });
    expect(broken(script)).toEqual(['learned-means-chosen']);
  });

  test('learned-means-chosen: a client receives a decision for a value that was not chosen', () => {
    const script = new TraceScript();
    script.prepares('1.0', 'x');
    const rumour = script.acts(p0, send([c6], decision('1.0', 'x')));
    script.hears(c6, rumour, { type: 'decide', decree, proposal: proposal('1.0', 'x'), counted: false });
    expect(broken(script)).toEqual(['learned-means-chosen']);
  });
});

describe('many decrees', () => {
  test('agreement is still checked in an old decree whose votes were dropped', { tags: 'slow' }, () => {
    const script = TraceScript.decided();
    const later = { ...proposal('1.0', 'x') };
    for (let number = 1; number <= 1_000; number++) {
      const opened = number as typeof decree;
      script.acts(c6, { type: 'submit', decree: opened, value: 'x', proposer: p0 });
      const vote = { type: 'accepted', decree: opened, proposal: later } as const;
      for (const acceptor of [a2, a3]) script.acts(acceptor, { type: 'persist', record: vote });
      script.acts(l5, { type: 'decide', decree: opened, proposal: later, counted: true });
    }
    expect(verdictOf(script.records).state).toBe('holds');
    script.acts(c6, { type: 'decide', decree, proposal: proposal('1.0', 'x'), counted: false });
    expect(verdictOf(script.records).state).toBe('holds');
    script.acts(c6, { type: 'decide', decree, proposal: proposal('1.0', 'z'), counted: false });
    expect(broken(script)).toEqual(['agreement']);
  });

  test('the first violations are kept and all are counted', () => {
    const script = new TraceScript();
    for (let ballot = 60; ballot > 0; ballot--) script.acts(a4, writesPromise(`${ballot}.0`));
    const { violations, violationCount } = verdictOf(script.records);
    expect([violations.length, violationCount]).toEqual([20, 59]);
  });
});

test('the verdict is unknown if the trace has no run record', () => {
  expect(verdictOf(TraceScript.decided().records.slice(1))).toMatchObject({
    state: 'unknown',
    unknown: ['the recording lacks its first line, which describes the run'],
  });
});

test('evidence of a quorum has the time of the vote that completed it', () => {
  const script = TraceScript.decided();
  const votes = script.records.filter(
    (record) => record.kind === 'step' && record.effects.some((effect) => isAcceptance(effect)),
  );
  expect(votes).toHaveLength(2);
  script.acts(a4, writesAccepted('2.1', 'y'));
  const [violation] = verdictOf(script.records).violations;
  expect(violation?.evidence[0]).toMatchObject({
    atMs: votes[1]?.atMs,
    text: 'a2 and a3 had accepted x in ballot 1.p0',
  });
});

const isAcceptance = (effect: Effect): boolean => effect.type === 'persist' && effect.record.type === 'accepted';
