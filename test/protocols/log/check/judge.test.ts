/** The checker of replicated logs on handwritten traces, each of which breaks one rule. */
import { describe, expect, test } from 'vitest';
import type { PropertyName } from '../../../../src/checker/verdict/verdict.js';
import { type Effect, persist, send } from '../../../../src/paxos/effect.js';
import type { LogSettings } from '../../../../src/paxos/settings/log-settings.js';
import type { TraceLevel } from '../../../../src/schema/preset.js';
import { Clocks } from '../../../../src/checker/verdict/clocks.js';
import { ClientChecker } from '../../../../src/protocols/log/check/clients.js';
import { AppliedSlots } from '../../../../src/protocols/slots/check/applied-slots.js';
import { SlotLedger } from '../../../../src/protocols/slots/check/slots.js';
import type { NodeId } from '../../../../src/paxos/ballot.js';
import { emptyHistoryHash, extendHistoryHash } from '../../../../src/paxos/encoding/digest.js';
import { Violations } from '../../../../src/checker/verdict/violations.js';
import { b, presetOf, small } from '../../../checker/trace-script.js';
import { verdictOf } from '../../../checker/verdict-of.js';
import { c3, command, diskOf, founded, LogScript, r0, r1, r2, r4, slot } from './log-script.js';

const both: readonly TraceLevel[] = ['steps', 'decisions'];
const x = command(2, 'put a 2');
const y = command(3, 'put a 3');

type Case = {
  readonly property: PropertyName;
  readonly rule: string;
  readonly levels: readonly TraceLevel[];
  readonly settings?: Partial<LogSettings>;
  readonly text?: string;
  readonly breaks: (script: LogScript) => void;
};

const first = command(1, 'put a 1');
const firstVote = { slot: slot(0), proposal: { ballot: b('1.0'), value: first } };

const cases: readonly Case[] = [
  {
    property: 'agreement',
    rule: 'two quorums choose two values in one slot',
    levels: both,
    text: 'two different values are chosen in slot 0: ',
    breaks: (script) => {
      script.leads('2.1', [
        [r1, []],
        [r2, []],
      ]);
      const proposed = script.proposesLog('2.1', 0, [x]);
      script.acceptsLog(r1, proposed);
      script.acceptsLog(r2, proposed);
    },
  },
  {
    property: 'agreement',
    rule: 'a replica applies a value other than the chosen one',
    levels: both,
    breaks: (script) => script.acts(r2, script.applied(0, x)),
  },
  {
    property: 'total-order',
    rule: 'a replica skips a slot',
    levels: both,
    text: 'r0 applies slot 2 out of order: its next slot should be slot 1',
    breaks: (script) => {
      script.decided[1] = '';
      script.decides('1.0', 2, x);
    },
  },
  {
    property: 'applied-is-prefix',
    rule: 'a replica reports a different history hash',
    levels: both,
    breaks: (script) => script.acts(r1, { ...script.applied(0, first), history: 1 }),
  },
  {
    property: 'membership',
    rule: 'a node that is not a member accepts',
    levels: both,
    settings: { joiners: [r4] },
    breaks: (script) => {
      script.boots(r4);
      script.acts(r4, { type: 'configured', configuration: founded });
      script.acts(r4, persist({ type: 'log-accepted', ballot: b('1.0'), first: slot(1), values: [x] }));
    },
  },
  {
    property: 'membership',
    rule: 'two replicas have different configurations with the same number',
    levels: both,
    breaks: (script) =>
      script.acts(r2, { type: 'configured', configuration: { ...founded, quorums: { phase1: 3, phase2: 1 } } }),
  },
  {
    property: 'promise-monotone',
    rule: 'an acceptor forgets its promise over a restart',
    levels: both,
    breaks: (script) => {
      script.exits(r1);
      script.boots(r1, []);
    },
  },
  {
    property: 'promise-monotone',
    rule: 'an acceptor persists a lower promise after a higher one',
    levels: both,
    breaks: (script) => {
      script.acts(r2, persist({ type: 'log-promised', ballot: b('5.1') }));
      script.acts(r2, persist({ type: 'log-promised', ballot: b('4.0') }));
    },
  },
  {
    property: 'accept-respects-promise',
    rule: 'an acceptor accepts below its promise',
    levels: both,
    breaks: (script) => {
      script.acts(r2, persist({ type: 'log-promised', ballot: b('5.1') }));
      script.acceptsLog(r2, script.proposesLog('1.0', 1, [x]));
    },
  },
  {
    property: 'accept-respects-promise',
    rule: 'an acceptor sends a vote that it did not persist',
    levels: ['steps'],
    breaks: (script) => {
      const vote = send([r0], { type: 'slot-accepted', ballot: b('1.0'), first: slot(1), count: 1 });
      script.acceptsLog(r2, script.proposesLog('1.0', 1, [x]), vote);
    },
  },
  {
    property: 'votes-kept',
    rule: 'a disk lost a vote over a restart',
    levels: ['steps'],
    breaks: (script) => {
      script.exits(r1);
      script.boots(r1, [{ type: 'log-promised', ballot: b('1.0') }]);
    },
  },
  {
    property: 'votes-kept',
    rule: 'a checkpoint omits a vote that no snapshot covers',
    levels: ['steps'],
    breaks: (script) =>
      script.acts(r1, persist({ type: 'checkpoint', records: [{ type: 'log-promised', ballot: b('1.0') }] })),
  },
  {
    property: 'promise-monotone',
    rule: 'a checkpoint keeps only an older promise',
    levels: ['steps'],
    breaks: (script) => {
      script.acts(r2, persist({ type: 'log-promised', ballot: b('5.1') }));
      script.acts(r2, persist({ type: 'checkpoint', records: [{ type: 'log-promised', ballot: b('1.0') }] }));
    },
  },
  {
    property: 'one-value-per-ballot',
    rule: 'a leader sends two values under one ballot',
    levels: both,
    breaks: (script) => {
      script.proposesLog('1.0', 1, [x]);
      script.proposesLog('1.0', 1, [y]);
    },
  },
  {
    property: 'safe-at',
    rule: 'a new leader proposes a value other than the one that a promise reports',
    levels: both,
    breaks: (script) => {
      script.leads('2.1', [
        [r1, [firstVote]],
        [r2, []],
      ]);
      script.proposesLog('2.1', 0, [x]);
    },
  },
  {
    property: 'safe-at',
    rule: 'a leader proposes without a quorum of promises',
    levels: both,
    breaks: (script) => {
      script.leads('2.1', [[r1, [firstVote]]]);
      script.proposesLog('2.1', 1, [x]);
    },
  },
  {
    property: 'safe-at',
    rule: 'a promise omits a vote',
    levels: ['steps'],
    breaks: (script) =>
      script.leads('2.1', [
        [r1, []],
        [r2, []],
      ]),
  },
  {
    property: 'learned-means-chosen',
    rule: 'a replica applies a value that only one acceptor accepted',
    levels: both,
    breaks: (script) => {
      const proposed = script.proposesLog('1.0', 1, [x]);
      const vote = script.acceptsLog(r0, proposed);
      script.hears(r0, vote, script.applied(1, x));
    },
  },
  {
    property: 'snapshot-keeps-slots',
    rule: 'two snapshots of the same slots differ',
    levels: both,
    breaks: (script) => {
      const { history } = script.applied(0, first);
      const taken = { type: 'snapshot', decree: slot(1), history, installed: false } as const;
      script.acts(r0, { ...taken, digest: 1 });
      script.acts(r1, script.applied(0, first), { ...taken, digest: 2 });
    },
  },
  {
    property: 'snapshot-keeps-slots',
    rule: 'a snapshot with a different history hash is installed',
    levels: both,
    breaks: (script) => script.acts(r2, { type: 'snapshot', decree: slot(1), history: 1, digest: 1, installed: true }),
  },
  {
    property: 'snapshot-keeps-slots',
    rule: 'a snapshot covers slots that were not applied',
    levels: both,
    text: 'r0 takes a snapshot of the slots below 5, although r0 has applied only the slots below 1',
    breaks: (script) => script.acts(r0, { type: 'snapshot', decree: slot(5), history: 1, digest: 1, installed: false }),
  },
  {
    property: 'total-order',
    rule: 'an installed snapshot undoes an applied slot',
    levels: both,
    text: 'r0 installs a snapshot of the slots below 0, although r0 has already applied all slots below 1',
    breaks: (script) => script.acts(r0, { type: 'snapshot', decree: slot(0), history: 1, digest: 1, installed: true }),
  },
  {
    property: 'snapshot-keeps-slots',
    rule: 'a slot that no snapshot covers is compacted',
    levels: ['steps'],
    breaks: (script) => script.acts(r0, { type: 'compacted', decree: slot(1) }),
  },
  {
    property: 'validity',
    rule: 'a command is decided that no client invoked',
    levels: ['steps'],
    breaks: (script) => script.decides('1.0', 1, command(9, 'put a 9')),
  },
  {
    property: 'executed-once',
    rule: 'a client gets the result of executing its command twice',
    levels: ['steps'],
    breaks: (script) => {
      const append = command(2, 'append a x');
      script.invokes(2, 'append a x');
      script.decides('1.0', 1, append);
      script.decides('1.0', 2, append);
      script.answers(2, 'ok, 3 characters');
    },
  },
  {
    property: 'acknowledged-not-lost',
    rule: 'a client gets an answer to a command that is in no slot',
    levels: ['steps'],
    breaks: (script) => {
      script.invokes(2, 'put a 2');
      script.answers(2, 'ok');
    },
  },
  {
    property: 'linearizability',
    rule: 'a read is served from a state that was stale when the read began',
    levels: ['steps'],
    breaks: (script) => {
      script.invokes(2, 'get a');
      script.acts(r2, { type: 'read-served', session: 7, sequence: 2, index: slot(0) });
      script.answers(2, '(none)', r2);
    },
  },
  {
    property: 'progress',
    rule: 'a client gets no answer although there is no obstacle',
    levels: ['steps'],
    breaks: (script) => {
      script.invokes(2, 'put a 2');
      // Each record advances the time of the run by one millisecond.
      for (let count = 0; count < 31_000; count++) script.acts(c3);
    },
  },
  {
    property: 'agreement',
    rule: 'a disk stores a decided value other than the chosen one',
    levels: ['steps'],
    text: 'r1 stores "put a 2" as the decision for slot 0, but "put a 1" was chosen',
    breaks: (script) => {
      script.exits(r1);
      const held = { type: 'log-decided', first: slot(0), proposals: [{ ballot: b('1.0'), value: x }] } as const;
      script.boots(r1, [{ type: 'log-accepted', ballot: b('1.0'), first: slot(0), values: [first] }, held]);
    },
  },
  {
    property: 'total-order',
    rule: 'a restarted replica skips slots',
    levels: both,
    text: 'r2 applies slot 1 out of order: its next slot should be slot 0',
    breaks: (script) => {
      script.exits(r2);
      script.boots(r2, []);
      script.acts(r2, script.applied(1, x));
    },
  },
  {
    property: 'total-order',
    rule: 'a replica restarts from a snapshot that it never had',
    levels: both,
    text:
      'r2 skips slots when it restarts: it claims to have a snapshot of the slots below 9. ' +
      'But it never took or received a snapshot that covers slot 0 or higher',
    breaks: (script) => {
      script.crashesAsPlanned(r2);
      script.boots(r2, [{ type: 'log-snapshot', slot: slot(9), digest: 1, text: '' }]);
    },
  },
  {
    property: 'membership',
    rule: 'a node accepts in a slot before its membership begins',
    levels: both,
    settings: { joiners: [r4] },
    text: ' for slot 0 in ballot 1.r0, but r4 is not among the members that may vote on this slot',
    breaks: (script) => {
      const members = [...founded.members, { node: r4, seat: r4, disk: diskOf(r4) }];
      script.boots(r4);
      const quorums = { phase1: 3, phase2: 3 };
      const configuration = { number: 1, from: slot(8), members, quorums };
      script.acts(r0, { type: 'configured', configuration });
      script.acts(r4, persist({ type: 'log-accepted', ballot: b('1.0'), first: slot(0), values: [first] }));
    },
  },
  {
    property: 'learned-means-chosen',
    rule: 'a quorum includes a node that is not a member in that slot',
    levels: both,
    settings: { joiners: [r4] },
    text: 'r0 and r4 sent votes for it. The vote from r4 does not count, because r4 is not a member for this slot',
    breaks: (script) => {
      const members = [...founded.members, { node: r4, seat: r4, disk: diskOf(r4) }];
      const configuration = { number: 1, from: slot(9), members, quorums: { phase1: 3, phase2: 3 } };
      script.boots(r4);
      script.acts(r0, { type: 'configured', configuration });
      const proposed = script.proposesLog('1.0', 1, [x]);
      script.acts(r4, persist({ type: 'log-accepted', ballot: b('1.0'), first: slot(1), values: [x] }));
      script.hears(r0, script.acceptsLog(r0, proposed), script.applied(1, x));
    },
  },
  {
    property: 'membership',
    rule: 'the initial members differ from those of the preset',
    levels: both,
    settings: { members: [r0, r1] },
    text: 'the cluster did not start with the members and quorum sizes that the preset asks for',
    breaks: () => {},
  },
  {
    property: 'membership',
    rule: 'all replicas report a configuration that no command in the log created',
    levels: ['steps'],
    text:
      "the cluster's member list changes at slot 8 (to configuration 1). " +
      'Only a command in the log may change it, and no command did',
    breaks: (script) => {
      const configuration = { ...founded, number: 1, from: slot(8) };
      for (const node of [r0, r1, r2]) script.acts(node, { type: 'configured', configuration });
      script.acts(r1, script.applied(0, first));
    },
  },
  {
    property: 'votes-kept',
    rule: 'a checkpoint changes an accepted value',
    levels: ['steps'],
    text: 'r1 rewrites its data on disk and wrongly forgets that it accepted "put a 1" for slot 0 in ballot 1.r0',
    breaks: (script) => {
      const accepted = { type: 'log-accepted', ballot: b('1.0'), first: slot(0), values: [x] } as const;
      script.acts(r1, persist({ type: 'checkpoint', records: [accepted] }));
    },
  },
  {
    property: 'safe-at',
    rule: 'both parts of a split promise omit a vote',
    levels: ['steps'],
    text:
      'r1 omits an earlier vote from its promise for ballot 2.r1. ' +
      'It had accepted "put a 1" for slot 0 in ballot 1.r0',
    breaks: (script) => {
      const part = (each: number): Effect => {
        const rest = { from: slot(0), compactedBelow: slot(0), stateVersion: 1, parts: 2, pvalues: [] };
        return send([r1], { type: 'slot-promise', ballot: b('2.1'), part: each, ...rest });
      };
      script.acts(r1, persist({ type: 'log-promised', ballot: b('2.1') }), part(0), part(1));
    },
  },
  {
    property: 'safe-at',
    rule: 'a promise reports slots as compacted that no snapshot covers',
    levels: ['steps'],
    text:
      'r1 omits the votes for the slots below 1 from its promise for ballot 2.r1. ' +
      'That is safe only with a snapshot of all those slots, which r1 lacks',
    breaks: (script) => {
      const rest = { from: slot(0), compactedBelow: slot(1), stateVersion: 1, part: 0, parts: 1, pvalues: [] };
      const promise = send([r1], { type: 'slot-promise', ballot: b('2.1'), ...rest });
      script.acts(r1, persist({ type: 'log-promised', ballot: b('2.1') }), promise);
    },
  },
  {
    property: 'safe-at',
    rule: 'a leader counts a promise that was never given',
    levels: ['decisions'],
    text: 'r1 becomes leader in ballot 2.r1 by counting a promise that r2 never gave',
    breaks: (script) => {
      script.acts(r1, persist({ type: 'log-promised', ballot: b('2.1') }));
      script.acts(r1, { type: 'adopted', ballot: b('2.1'), from: slot(1), promises: [r1, r2] });
    },
  },
  {
    property: 'safe-at',
    rule: 'a leader proposes in a slot that its promises do not cover',
    levels: ['decisions'],
    text:
      'r1 proposes a value for slot 1 in ballot 2.r1, ' +
      'but has not collected a quorum of promises (phase 1) for this slot',
    breaks: (script) => {
      script.leads(
        '2.1',
        [
          [r1, []],
          [r2, []],
        ],
        2,
      );
      script.proposesLog('2.1', 1, [x]);
    },
  },
  {
    property: 'snapshot-keeps-slots',
    rule: 'the first snapshot of a slot differs from the state that the log produces',
    levels: ['steps'],
    settings: { snapshotEvery: 1 },
    text: 'two snapshots differ, although both cover the same slots (those below 1)',
    breaks: (script) => {
      const { history } = script.applied(0, first);
      script.acts(r0, { type: 'snapshot', decree: slot(1), history, digest: 1, installed: false });
    },
  },
  {
    property: 'validity',
    rule: 'a decided text is not a valid batch of commands',
    levels: ['steps'],
    text: 'the value in slot 1 is not a valid list of commands',
    breaks: (script) => script.decides('1.0', 1, `${command(1, 'put a 1')}and more`),
  },
  {
    property: 'validity',
    rule: 'a membership change is decided in place of the command that the client invoked',
    levels: ['steps'],
    text: 'slot 1 contains "members remove 1", but the client had sent "put a 2"',
    breaks: (script) => {
      script.invokes(2, 'put a 2');
      script.decides('1.0', 1, command(2, 'members remove 1'));
    },
  },
  {
    property: 'validity',
    rule: 'a request number is reused for a different operation',
    levels: ['steps'],
    text:
      'the command "put a 7" in slot 1 reuses the request id of the earlier command "put a 1". ' +
      'A client never sends two commands with the same id',
    breaks: (script) => script.decides('1.0', 1, command(1, 'put a 7')),
  },
];

describe('broken logs are caught', () => {
  for (const { property, rule, levels, settings, text, breaks } of cases) {
    test.each(levels)(`${property}: ${rule}, at level %s`, (level) => {
      const script = LogScript.served(settings);
      breaks(script);
      const verdict = verdictOf(script.told(level));
      const found = verdict.violations.filter((violation) => violation.property === property);
      expect(found.map((violation) => violation.text)).toContainEqual(expect.stringContaining(text ?? ''));
    });
  }

  test('agreement and applied-is-prefix are still checked for retired slots', () => {
    const violations = new Violations(presetOf(small).configuration);
    const slots = new SlotLedger();
    const replicas = new AppliedSlots(violations, slots, 'kv');
    const at = (node: NodeId) => ({ node, incarnation: 1, sequence: 0, atMs: 0 });
    const histories: number[] = [];
    for (let number = 0, history = emptyHistoryHash; number < 6_000; number++) {
      history = extendHistoryHash(history, number);
      histories.push(history);
      replicas.recordAppliedSlot(r0, slot(number), number, history, at(r0));
      // Marks the slot as chosen so that the ledger can retire it. A slot without reported votes would be kept.
      Object.assign(slots.historyOf(slot(number)) ?? {}, { chosen: { digest: number } });
    }
    expect(slots.findHistory(0)).toBe(null);
    for (const number of [0, 1]) replicas.recordAppliedSlot(r1, slot(number), number, histories[number] ?? 0, at(r1));
    expect(violations.violations).toEqual([]);
    replicas.recordAppliedSlot(r1, slot(2), 99, histories[2] ?? 0, at(r1));
    replicas.recordAppliedSlot(r1, slot(3), 3, 0, at(r1));
    expect(violations.violations.map(({ property }) => property)).toEqual(['agreement', 'applied-is-prefix']);
  });

  test('bank-total: balances that do not add up', () => {
    // The real app is correct, so a fake replaces it. Its total drops from 100 to 99 after slot 1.
    const violations = new Violations(presetOf(small).configuration);
    const totals = ['100', '99'];
    const broken = {
      initialBankTotal: '100',
      bankTotal: () => totals.shift() ?? '',
      nextSlot: 0,
      readStateBelow: () => null,
      lacksValues: () => false,
      isReadOperation: () => false,
      oldestStateSlot: 0,
      couldReadReturn: () => null,
      firstSlotThatReturns: () => null,
      isRepeatedEnd: () => false,
    };
    const clients = new ClientChecker(violations, broken, new Clocks(), 'bank', () => {});
    const origin = { node: c3, incarnation: 1, sequence: 0, atMs: 0 };
    clients.recordCall(c3, 7, 1, 'transfer a b 1', origin);
    const ofBank = { session: 7, sequence: 1, acknowledgedUpTo: 0, operation: 'transfer a b 1' };
    clients.recordExecutedCommand({ slot: 0, command: ofBank, result: 'ok', isReported: true, node: r0, origin });
    expect(violations.violations).toEqual([]);
    clients.recordExecutedCommand({ slot: 1, command: ofBank, result: 'ok', isReported: true, node: r0, origin });
    expect(violations.violations.map(({ property }) => property)).toEqual(['bank-total']);
  });
});

describe('an acceptor that has voted in a ballot promises it without another write', () => {
  const counts = (ballot: string): Effect => ({
    type: 'adopted',
    ballot: b(ballot),
    from: slot(1),
    promises: [r0, r2],
  });
  const violationsIn = (script: LogScript) => verdictOf(script.told('decisions')).violations.map(({ text }) => text);
  const invented = [expect.stringContaining('a promise that r2 never gave')];

  test.each(both)('so a leader that resumes its ballot may count it: %s', (level) => {
    const script = LogScript.served();
    script.invokes(2, 'put a 2');
    script.acceptsLog(r2, script.proposesLog('1.0', 1, [x]));
    const asked = script.acts(r0, send([r2], { type: 'slot-prepare', ballot: b('1.0'), from: slot(2) }));
    script.hears(r0, script.promisesLog(r2, asked, '1.0', [], 2, []), counts('1.0'));
    expect(verdictOf(script.told(level))).toMatchObject({ state: 'holds', violations: [] });
  });

  test("also if the vote is reported in one record with the acceptor's start", () => {
    const script = LogScript.served();
    script.invokes(2, 'put a 2');
    script.acceptsLog(r2, script.proposesLog('1.0', 1, [x]));
    script.acts(r0, counts('1.0'));
    const records = script.told('decisions');
    const facts = records.flatMap((record) => (record.kind === 'facts' && record.node === r2 ? record.facts : []));
    const batched = records.map((record) => {
      if (record.kind !== 'facts' || record.node !== r2) return record;
      return { ...record, facts: record.sequence === 0 ? facts : [] };
    });
    expect(verdictOf(batched)).toMatchObject({ state: 'holds', violations: [] });
  });

  test('but not if the acceptor has neither voted nor promised', () => {
    const script = LogScript.served();
    script.acts(r0, counts('1.0'));
    expect(violationsIn(script)).toEqual(invented);
  });

  test('a later vote does not make up for a promise with which the ballot was won', () => {
    const script = LogScript.served();
    script.invokes(2, 'put a 2');
    script.acts(r0, persist({ type: 'log-promised', ballot: b('2.0') }), counts('2.0'));
    script.acceptsLog(r2, script.proposesLog('2.0', 1, [x]));
    expect(violationsIn(script)).toEqual(invented);
  });
});

describe('a client of version 0.1.0 may end its session twice', () => {
  const [end, endAgain] = [command(2, 'end-session'), command(3, 'end-session')];
  const ended = (): LogScript => {
    const script = LogScript.served();
    script.invokes(2, 'end-session');
    script.decides('1.0', 1, end);
    script.answers(2, 'session ended');
    script.invokes(3, 'end-session');
    return script;
  };

  test('the second end-session is no violation, whether or not it is decided in a slot', () => {
    const inSlot = ended();
    inSlot.decides('1.0', 2, endAgain);
    for (const script of [inSlot, ended()]) {
      script.answers(3, 'session ended');
      expect(verdictOf(script.told())).toMatchObject({ state: 'holds', violations: [] });
    }
  });

  test('any other answered command must still be in a slot', () => {
    const script = ended();
    script.invokes(4, 'put a 4');
    script.answers(4, 'ok');
    expect(verdictOf(script.told()).violations).toMatchObject([{ property: 'acknowledged-not-lost' }]);
  });

  test('the first end-session must still be in a slot', () => {
    const script = LogScript.served();
    script.invokes(2, 'end-session');
    script.answers(2, 'session ended');
    expect(verdictOf(script.told()).violations).toMatchObject([{ property: 'acknowledged-not-lost' }]);
  });
});
