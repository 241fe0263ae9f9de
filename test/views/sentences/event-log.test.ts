/** Sentences of the event log about single-decree Paxos, the ring election, processes and faults. */
import { describe, expect, test } from 'vitest';
import { persist, send, setTimer } from '../../../src/paxos/effect.js';
import { singleDecreeTimerWaits } from '../../../src/protocols/decrees/core/timing.js';
import { noFault } from '../../../src/faults/settings.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { createEventLog } from '../../../src/views/sentences/event-log.js';
import type { SentenceLevel } from '../../../src/views/sentences/sentence.js';
import {
  a2,
  a3,
  a4,
  accept,
  accepted,
  acceptors,
  b,
  c6,
  decision,
  decree,
  l5,
  onDiskAccepted,
  onDiskPromise,
  p0,
  p1,
  prepare,
  promise,
  proposal,
  TraceScript,
  writesPromise,
} from '../../checker/trace-script.js';

const ranks: { readonly [level in SentenceLevel]: number } = { debug: 0, info: 1, warning: 2, error: 3 };

/** Returns label and sentence of each line, as a headless run prints them, but without the times. */
function logOf(records: readonly TraceRecord[], level: SentenceLevel = 'info'): string[] {
  const view = createEventLog(1_000);
  for (const record of records) view.fold(record);
  return view.lines
    .filter((line) => ranks[line.level] >= ranks[level])
    .map(({ label, text }) => (label === '' ? text : `${label} ${text}`));
}

const lastOf = (script: TraceScript, level: SentenceLevel = 'debug'): string | undefined =>
  logOf(script.records, level).at(-1);

test('a decision is logged in the terms of the Paxos paper', () => {
  expect(logOf(TraceScript.decided().records)).toEqual([
    'script: A trace written by hand',
    'c6 submits x to p0',
    'p0 prepares ballot 1.p0: it asks a2, a3 and a4 for promises',
    'a2 promises ballot 1.p0, and reports no earlier vote',
    'a3 promises ballot 1.p0, and reports no earlier vote',
    'p0 has a quorum of promises for ballot 1.p0 (from a2 and a3). ' +
      'No promise reports a vote, so p0 proposes its own value, x',
    'a2 accepts x in ballot 1.p0',
    'a3 accepts x in ballot 1.p0',
    'p0 sees that x is chosen: a2 and a3 accepted it in ballot 1.p0',
    'l5 learns that x is decided: a2 and a3 accepted it in ballot 1.p0',
    'c6 learns the decision: x',
  ]);
});

test('a duel is logged in the terms of the Paxos paper', () => {
  const script = TraceScript.decided();
  const { length } = logOf(script.records);
  const prepared = script.prepares('2.1', 'y');
  const low = script.acts(p0, send([a3], prepare('1.0')));
  const promised = script.promises(a3, prepared, '2.1', proposal('1.0', 'x'));
  const rejected = { type: 'rejected', decree, ballot: b('1.0'), promised: b('2.1') } as const;
  const refusal = script.hears(a3, low, send([p0], rejected));
  script.hears(p0, refusal, { type: 'preempted', decree, ballot: b('1.0'), by: b('2.1') });
  script.hears(p1, script.promises(a4, prepared, '2.1', null));
  script.proposes(promised, '2.1', 'x', '1.0');
  expect(logOf(script.records).slice(length)).toEqual([
    'c6 submits y to p1',
    'p1 prepares ballot 2.p1: it asks a2, a3 and a4 for promises',
    'a3 promises ballot 2.p1, and reports its vote for x in ballot 1.p0',
    'a3 rejects ballot 1.p0: it has promised 2.p1',
    'p0 sees that its ballot 1.p0 is pre-empted by the higher ballot 2.p1. It will wait, and then try a new ballot',
    'a4 promises ballot 2.p1, and reports no earlier vote',
    'p1 has a quorum of promises for ballot 2.p1 (from a3 and a4). ' +
      'a3 reports a vote for x in ballot 1.p0, so p1 must propose x',
  ]);
});

describe('the election', () => {
  const token = (candidate: typeof a2) => ({ type: 'token', election: 1, candidate, hops: 1 }) as const;
  const ack = (candidate: typeof a2) => ({ type: 'token-ack', election: 1, candidate }) as const;
  const roles = { proposers: [p0, p1], acceptors: [...acceptors], learners: [l5] };

  test('a forwarded token is logged at level info, and other token messages only at debug', () => {
    const script = new TraceScript();
    const own = script.acts(l5, send([p0], token(l5)));
    const passed = script.hears(p0, own, send([l5], ack(l5)), send([p1], token(l5)));
    script.hears(p1, script.acts(p0, send([p1], token(p0))), send([p0], ack(p0)));
    script.hears(
      p1,
      passed,
      { type: 'elected', election: 1 },
      send([p0], { type: 'role', election: 1, leader: l5, roles }),
    );
    expect(logOf(script.records, 'debug').slice(1)).toEqual([
      'l5 sends its id (an "election token") to p0. The election only picks the node that hands out the roles',
      'p0 tells l5 that the election token has arrived',
      "p0 forwards l5's election token to p1",
      'p0 sends its id (an "election token") to p1. The election only picks the node that hands out the roles',
      "p1 does not forward p0's election token: the highest id wins the election, and p1 has a higher id than p0",
      'p1 tells p0 that the election token has arrived',
      'p1 has the highest id of all reachable nodes but the clients, so it wins the startup election. ' +
        'The winner only hands out the roles',
      'p1 assigns roles to p0',
    ]);
    expect(logOf(script.records).slice(1)).toEqual([
      "p0 forwards l5's election token to p1",
      'p1 has the highest id of all reachable nodes but the clients, so it wins the startup election. ' +
        'The winner only hands out the roles',
      'p1 assigns roles to p0',
    ]);
  });

  test('START is logged with the roles, and its resend is not logged at level info', () => {
    const script = new TraceScript();
    const start = { type: 'start', election: 1, leader: l5, roles: roles } as const;
    const said = script.acts(l5, { type: 'started', election: 1, leader: l5 }, send([p0, c6], start));
    script.hears(c6, said, { type: 'started', election: 1, leader: l5 });
    script.acts(l5, send([p0], start));
    const sentence = 'knows the role of each node: proposers p0 and p1; acceptors a2, a3 and a4; learner l5';
    expect(logOf(script.records).slice(1)).toEqual([
      `l5 ${sentence}`,
      'l5 has assigned the roles, and tells p0 and c6 to start Paxos',
    ]);
    expect(logOf(script.records, 'debug')).toContain(`c6 ${sentence}`);
  });

  test('a skipped neighbour and a restarted election are logged', () => {
    const script = new TraceScript();
    script.acts(p0, { type: 'suspect', node: p1 });
    expect(lastOf(script, 'warning')).toBe('p0 gets no answer from p1, so the election goes on without that node');
    const timer = { type: 'election-silence', election: 1, heard: 0 } as const;
    script.step(p0, { type: 'timer', timer }, [setTimer(timer, singleDecreeTimerWaits.electionSilence, 0)], null);
    expect(logOf(script.records).length).toBe(2);
    script.step(p0, { type: 'timer', timer }, [send([p1], token(p0))], null);
    expect(lastOf(script, 'info')).toBe('p0 has received no election message for a while, so it restarts the election');
  });
});

describe('resends and routine messages are logged only at level debug', () => {
  test.each([
    ['repeats prepare 1.p0 to a2', prepare('1.0')],
    ['repeats accept 1.p0 = x to a2', accept('1.0', 'x')],
    ['tells a2 that x is decided', decision('1.0', 'x')],
    ['asks a2 what was decided', { type: 'query', decree }],
    ['is still waiting for the signal to start Paxos, and asks a2 for it', { type: 'start-query' }],
  ] as const)('%s', (text, message) => {
    const script = new TraceScript();
    script.acts(p0, send([a2], message));
    expect(lastOf(script)).toBe(`p0 ${text}`);
    expect(lastOf(script, 'info')).toBe('script: A trace written by hand');
  });

  test.each([
    ['promises ballot 1.p0, and reports no earlier vote', 'repeats promise 1.p0 to a2', promise('1.0', null), []],
    ['accepts x in ballot 1.p0', 'repeats accepted 1.p0 = x to a2', accepted('1.0', 'x'), [writesPromise('1.0')]],
  ] as const)(
    'the first reply is logged at info, even if it was not persisted: %s',
    (first, again, message, writes) => {
      const script = new TraceScript();
      script.acts(p0, ...writes, send([a2], message));
      expect(lastOf(script, 'info')).toBe(`p0 ${first}`);
      script.acts(p0, send([a2], message));
      expect(lastOf(script)).toBe(`p0 ${again}`);
      expect(lastOf(script, 'info')).toBe(`p0 ${first}`);
    },
  );

  test('a received reply that changes nothing is logged as a plain receipt', () => {
    const script = new TraceScript();
    const low = script.acts(a2, send([p0], promise('1.0', proposal('0.1', 'y'))));
    script.hears(p0, low);
    expect(lastOf(script)).toBe('p0 receives promise 1.p0 (accepted 0.p1 = y) from a2');
    script.hears(l5, script.acts(a3, send([l5], accepted('1.0', 'x'))));
    expect(lastOf(script)).toBe('l5 receives accepted 1.p0 = x from a3');
  });
});

describe('restarts and exits', () => {
  test('a restart is logged with the recovered state, or with the loss of the disk', () => {
    const script = TraceScript.decided();
    script.restarts(a2, [{ type: 'round', decree, round: 3 }, onDiskPromise('1.0'), onDiskAccepted('1.0', 'x')]);
    expect(lastOf(script)).toBe(
      'a2 finds on its disk its last round number (3), ' +
        'its promise for ballot 1.p0 and its vote for x in ballot 1.p0',
    );
    script.restarts(a3, []);
    expect(lastOf(script)).toBe('a3 finds nothing on its disk');
    script.restarts(a4, [], false);
    expect(lastOf(script, 'warning')).toBe('a4 has forgotten its promises and ballots, so it must not vote or propose');
    script.restarts(c6, [], false);
    expect(lastOf(script, 'info')).toBe('c6 restarts without its original disk');
  });

  test.each([
    ['info', 'has ended (SIGKILL)', {}],
    [
      'warning',
      'crashed as planned, while handling a message, before writing to disk',
      { crashPoint: 'before-persist' },
    ],
    [
      'warning',
      'crashed as planned, while handling one of its prepare messages, before writing to disk',
      { crashPoint: 'before-persist of slot-prepare number 1' },
    ],
    [
      'warning',
      'crashed as planned, just before sending one of its promise messages',
      { crashPoint: 'planned crash: before-send of promise 2' },
    ],
    ['warning', 'crashed as planned at one of its crash points', { crashPoint: 'one of its crash points' }],
    [
      'warning',
      'exited with code 1: out of memory',
      { expected: false, code: 1, signal: null, stderrTail: 'out of memory' },
    ],
    ['warning', 'was killed by an unexpected signal: SIGTERM (from outside)', { expected: false, signal: 'SIGTERM' }],
    ['warning', 'was killed by an unexpected signal: SIGSEGV', { expected: false, signal: 'SIGSEGV' }],
  ] as const)('%s: %s', (level, text, end) => {
    const script = new TraceScript().exits(a2, end);
    expect(lastOf(script, level)).toBe(`a2 ${text}`);
  });
});

describe('users, faults and refusals', () => {
  test.each([
    ['the network loses 20 % of all messages', [{ ...noFault, lossRatio: 0.2 }]],
    [
      'the network loses 0.5 % of all prepare and accept messages from p0 to a2 ' + 'and delays them by 10 to 20 ms',
      [
        {
          ...noFault,
          from: p0,
          to: a2,
          types: ['prepare', 'accept'],
          lossRatio: 0.005,
          delayMinMs: 10,
          delayMaxMs: 20,
        },
      ],
    ],
    [
      'the network duplicates 100 % of all messages to a3. It also delays all accept messages by 150 ms',
      [
        { ...noFault, to: a3, duplicateRatio: 1 },
        { ...noFault, types: ['accept'], delayMinMs: 150, delayMaxMs: 150 },
      ],
    ],
    [
      'the network delivers 10 % of all messages out of order. It also loses accept messages in bursts. ' +
        'Each message has a 5 % chance of starting a burst. A burst lasts for about 4 messages. During a burst, ' +
        'all of the messages are lost. ' +
        'It also holds back all prepare messages to a3 until you release them',
      [
        { ...noFault, reorderRatio: 0.1 },
        { ...noFault, types: ['accept'], burst: { enterRatio: 0.05, leaveRatio: 0.25, lossRatio: 1 } },
        { ...noFault, to: a3, types: ['prepare'], isHeld: true },
      ],
    ],
  ] as const)('%s', (text, rules) => {
    expect(lastOf(new TraceScript().supervisor({ kind: 'faults', settings: { seed: 1, rules, groups: [] } }))).toBe(
      text,
    );
  });

  test('refused datagrams name reason and address', () => {
    const script = new TraceScript();
    const envelope = { kind: 'refused', node: a2, incarnation: 1, sequence: 0, atMs: 1, message: null } as const;
    const details = { reason: 'garbage', bytes: 12, address: '127.0.0.1:5000' } as const;
    script.records.push({ ...envelope, ...details, datagrams: 1 }, { ...envelope, ...details, datagrams: 900 });
    const newer = { ...details, reason: 'other version', found: 'message 41' } as const;
    script.records.push({ ...envelope, ...newer, datagrams: 1 });
    expect(logOf(script.records, 'warning')).toEqual([
      'a2 refuses a message (12 bytes) from 127.0.0.1:5000: the message is not in a valid format',
      'a2 refuses 900 messages (the last one from 127.0.0.1:5000): ' + 'the message is not in a valid format',
      'a2 refuses a message (12 bytes) from 127.0.0.1:5000: the sender runs another version of paxos-tui ' +
        '(unknown message type 41); start all nodes with the same version',
    ]);
  });

  test('a proposal, a failover, an ignored message and supervisor events are logged', () => {
    const script = new TraceScript();
    script.step(c6, { type: 'propose', decree, value: '7', proposer: p1 }, [], null);
    script.acts(c6, { type: 'failover', decree, from: p0, to: p1 });
    script.acts(c6, { type: 'ignored', from: l5, reason: 'a decision that contradicts the known one: x' });
    script.supervisor({ kind: 'decree', decree: (decree + 1) as typeof decree });
    script.supervisor({ kind: 'pace', pace: 'slow' }).supervisor({ kind: 'note', level: 'warning', text: 'look here' });
    script.supervisor({ kind: 'end', reason: 'stopped by the user' });
    expect(logOf(script.records).slice(1)).toEqual([
      'c6 wants 7 to be chosen, and picks p1 as its proposer',
      'c6 gets no answer from p0, so it asks p1 instead',
      'c6 ignores a message from l5: this node has already decided x, but the sender announces a different decision',
      'decree 1 begins: the nodes run Paxos to agree on one more value',
      'the pace (speed) of the run is set to "slow"',
      'look here',
      'the run is over: stopped by the user',
    ]);
  });

  test.each(['the simulation is over', 'the recording is cut short'])('"%s" is logged as it is', (reason) => {
    expect(logOf(new TraceScript().supervisor({ kind: 'end', reason }).records).at(-1)).toBe(reason);
  });
});

test('the oldest lines are dropped and counted, and ids keep rising', () => {
  const script = new TraceScript();
  for (let round = 1; round < 1000; round++)
    script.acts(a2, writesPromise(`${round}.0`), send([p0], promise(`${round}.0`, null)));
  script.acts(p0, persist({ type: 'round', decree, round: 1 }));
  const view = createEventLog(100);
  for (const record of script.records) view.fold(record);
  expect(view.lines.length).toBeLessThanOrEqual(125);
  expect(view.lines.length + view.dropped).toBe(1000);
  expect(view.lines.at(-1)).toMatchObject({ id: 999, node: a2, label: 'a2', level: 'info' });
});
