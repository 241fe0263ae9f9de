/** The cluster view behind the node table: the ballots, votes, process state and faults of each node. */
import { describe, expect, test } from 'vitest';
import { persist, send } from '../../src/paxos/effect.js';
import { noFault } from '../../src/faults/settings.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import {
  a2,
  a3,
  b,
  c6,
  decree,
  l5,
  onDiskAccepted,
  onDiskPromise,
  p0,
  p1,
  prepare,
  presetOf,
  proposal,
  small,
  TraceScript,
} from '../checker/trace-script.js';

function fold(records: readonly TraceRecord[]) {
  const view = createClusterView();
  for (const record of records) view.fold(record);
  return view;
}

const rowOf = (script: TraceScript, node: typeof a2) => fold(script.records).nodes.get(node);

const roleFrom = (leader: typeof a2) =>
  ({ type: 'role', election: 1, leader, roles: { proposers: [p0], acceptors: [a2], learners: [l5] } }) as const;

describe('the rows after a decision', () => {
  const script = TraceScript.decided();

  test('show what each node promised, accepted and decided', () => {
    const { nodes, chosenProposal } = fold(script.records);
    const x = proposal('1.0', 'x');
    expect(nodes.get(p0)).toMatchObject({ label: 'p0', ballot: b('1.0'), ballotPhase: 'chosen', roles: ['proposer'] });
    expect(nodes.get(a2)).toMatchObject({
      label: 'a2',
      promisedBallot: b('1.0'),
      acceptedProposal: x,
      decidedProposal: null,
    });
    expect(nodes.get(c6)).toMatchObject({ label: 'c6', decidedProposal: x });
    expect(chosenProposal).toEqual(x);
  });

  test('count the sent and received messages', () => {
    expect(rowOf(script, a2)).toMatchObject({ sentMessages: 3, receivedMessages: 2 });
  });

  test('are reset by the next decree', () => {
    const next = TraceScript.decided().supervisor({ kind: 'decree', decree: (decree + 1) as typeof decree });
    next.acts(a2, persist(onDiskPromise('9.0')));
    const view = fold(next.records);
    expect(view).toMatchObject({ decree: 1, chosenProposal: null, decidedNodesCount: 0, decisionReceiversCount: 2 });
    expect(view.nodes.get(a2)).toMatchObject({ promisedBallot: null, acceptedProposal: null });
  });
});

test('a proposer prepares, is pre-empted, and proposes', () => {
  const script = new TraceScript();
  script.prepares('1.0', 'x');
  expect(rowOf(script, p0)).toMatchObject({ ballot: b('1.0'), ballotPhase: 'preparing' });
  script.acts(p0, { type: 'preempted', decree, ballot: b('1.0'), by: b('1.1') });
  expect(rowOf(script, p0)).toMatchObject({ ballotPhase: 'backing off' });
  script.acts(p0, { type: 'propose', decree, proposal: proposal('2.0', 'x'), adoptedFrom: null });
  expect(rowOf(script, p0)).toMatchObject({ ballot: b('2.0'), ballotPhase: 'accepting' });
});

describe('the election', () => {
  test('the winner of the latest election is the leader', () => {
    const script = new TraceScript();
    script.acts(l5, { type: 'elected', election: 1 });
    expect(fold(script.records).leader).toBe(l5);
    script.acts(a2, { type: 'started', election: 2, leader: p1 });
    script.acts(a3, { type: 'started', election: 1, leader: l5 });
    const view = fold(script.records);
    expect(view.leader).toBe(p1);
    expect([...view.nodes.values()].filter(({ isLeader }) => isLeader).map(({ label }) => label)).toEqual(['p1']);
  });

  test('a node has its role once it receives a role message or START, unless it ignores that', () => {
    const script = new TraceScript();
    const told = script.acts(l5, send([p0, a2, a3], roleFrom(l5)));
    script.hears(p0, told);
    script.hears(a2, told, { type: 'ignored', from: l5, reason: 'other lists' });
    script.acts(c6, { type: 'started', election: 1, leader: l5 });
    const assigned = [...fold(script.records).nodes.values()].filter((node) => node.hasAssignedRole);
    expect(assigned.map(({ label }) => label)).toEqual(['p0', 'c6']);
  });
});

describe('processes', () => {
  const started = (): TraceScript =>
    new TraceScript()
      .process(a2, { type: 'spawned', pid: 42 })
      .process(a2, { type: 'ready', port: 1, disk: '0123456789abcdef', canVote: true });

  test('up, paused, up again', () => {
    expect(rowOf(started(), a2)).toMatchObject({ processState: 'up', pid: 42, exitReason: null, incarnation: 1 });
    expect(rowOf(started().process(a2, { type: 'paused' }), a2)?.processState).toBe('paused');
    expect(rowOf(started().process(a2, { type: 'paused' }).process(a2, { type: 'resumed' }), a2)?.processState).toBe(
      'up',
    );
    expect(fold(started().records).upNodesCount).toBe(1);
  });

  test.each([
    ['killed', 'kill', {}, 'SIGKILL'],
    ['stopped', 'stop', { code: 0, signal: null }, 'exit 0'],
    ['killed', null, { expected: false, signal: 'SIGTERM' }, 'SIGTERM from outside'],
    ['killed', null, { expected: false, signal: 'SIGKILL' }, 'SIGKILL from outside'],
    ['crashed', null, { expected: false, signal: 'SIGABRT' }, 'SIGABRT'],
    [
      'crashed',
      null,
      { expected: false, code: 70, signal: null, stderrTail: 'no space left' },
      'exit 70: no space left',
    ],
    [
      'crashed',
      null,
      { crashPoint: 'before-persist' },
      'crashed as planned, while handling a message, before writing to disk',
    ],
  ] as const)('%s', (state, how, end, exit) => {
    const script = started();
    if (how !== null) script.process(a2, { type: 'ending', how });
    expect(rowOf(script.exits(a2, end), a2)).toMatchObject({ processState: state, pid: null, exitReason: exit });
  });

  test('a node that restarts from its disk shows its recovered promise and vote', () => {
    const script = TraceScript.decided();
    script.exits(a2);
    script.restarts(a2, [onDiskPromise('1.0'), onDiskAccepted('1.0', 'x'), onDiskPromise('2.1')]);
    expect(rowOf(script, a2)).toMatchObject({
      promisedBallot: b('2.1'),
      acceptedProposal: proposal('1.0', 'x'),
      mustAbstain: false,
    });
  });

  test('a wiped acceptor shows nothing and abstains; a wiped client does not', () => {
    const script = TraceScript.decided();
    for (const node of [a2, c6]) {
      script.exits(node);
      script.restarts(node, [], false);
      script.process(node, { type: 'spawned', pid: 43 });
      script.process(node, { type: 'ready', port: 1, disk: 'fedcba9876543210', canVote: false });
    }
    expect(rowOf(script, a2)).toMatchObject({
      incarnation: 2,
      promisedBallot: null,
      acceptedProposal: null,
      mustAbstain: true,
    });
    expect(rowOf(script, c6)).toMatchObject({ hasOriginalDisk: false, mustAbstain: false, decidedProposal: null });
  });

  test('a node that has exited is not counted among those that should learn the decision', () => {
    const script = TraceScript.decided();
    expect(fold(script.records)).toMatchObject({ decidedNodesCount: 2, decisionReceiversCount: 2 });
    expect(fold(script.exits(c6).records)).toMatchObject({ decidedNodesCount: 1, decisionReceiversCount: 1 });
  });
});

describe('faults', () => {
  test('loss on the links of one node is shown for that node, and global loss for the cluster', () => {
    const rules = [
      { ...noFault, from: a2, lossRatio: 0.2 },
      { ...noFault, to: a2, lossRatio: 0.3 },
      { ...noFault, lossRatio: 0.5 },
      { ...noFault, lossRatio: 0.5 },
      { ...noFault, types: ['prepare' as const], lossRatio: 1 },
      { ...noFault, from: p0, to: a3, lossRatio: 1 },
    ];
    const script = new TraceScript().supervisor({ kind: 'faults', settings: { seed: 1, rules, groups: [] } });
    const view = fold(script.records);
    expect(view.lossRatio).toBeCloseTo(0.75);
    expect(view.nodes.get(a2)?.lossRatio).toBeCloseTo(0.3);
    expect(view.nodes.get(a3)?.lossRatio).toBe(0);
  });

  test('losses and refusals are counted at the receiver', () => {
    const script = new TraceScript();
    const { sequence } = script.acts(p0, send([a2], prepare('1.0')));
    const message = { from: p0, incarnation: 1, step: sequence, part: 0 };
    const envelope = { node: a2, incarnation: 1, sequence: 0, atMs: 1 };
    script.records.push({ ...envelope, kind: 'fate', message, fate: 'lost', delayMs: 0 });
    const flood = { bytes: 3, address: '127.0.0.1:1', message: null, datagrams: 7 };
    script.records.push({ ...envelope, kind: 'refused', reason: 'garbage', ...flood });
    expect(rowOf(script, a2)).toMatchObject({ lostMessages: 1, refusedDatagrams: 7, receivedMessages: 0 });
  });
});

describe('configured faults', () => {
  const crash = { point: 'torn-persist', on: 'accept', nth: 1 } as const;

  test('a planned crash is shown until the process exits or the crash is cancelled', () => {
    const script = new TraceScript(presetOf(small, { crashes: [{ node: a2, ...crash }] }));
    expect(rowOf(script, a2)?.nodeFaults).toEqual({ 'plan-crash': { type: 'plan-crash', crash } });
    expect(rowOf(script, a3)?.nodeFaults).toEqual({});
    script.process(a3, { type: 'crash-planned', crash }).exits(a2);
    expect(rowOf(script, a2)?.nodeFaults).toEqual({});
    expect(rowOf(script, a3)?.nodeFaults).toEqual({ 'plan-crash': { type: 'plan-crash', crash } });
    expect(rowOf(script.process(a3, { type: 'crash-planned', crash: null }), a3)?.nodeFaults).toEqual({});
  });

  test('a lying disk is still shown after the process restarts', () => {
    const script = new TraceScript().process(a2, { type: 'disk-lies', lies: true }).exits(a2);
    script.process(a2, { type: 'spawned', pid: 2 });
    expect(rowOf(script, a2)?.nodeFaults).toEqual({ 'disk-lies': { type: 'disk-lies', lies: true } });
    expect(rowOf(script, a3)?.nodeFaults).toEqual({});
    expect(rowOf(script.process(a2, { type: 'disk-lies', lies: false }), a2)?.nodeFaults).toEqual({});
  });

  test('the partition of a preset holds from the start', () => {
    const groups = [[p0, a2], [a3]];
    expect(fold(new TraceScript(presetOf(small, { groups })).records).faultSettings?.groups).toEqual(groups);
  });
});

test('the pace, the end reason and the time come from the latest records', () => {
  const script = new TraceScript().supervisor({ kind: 'pace', pace: 'slow' });
  expect(fold(script.records)).toMatchObject({ pace: 'slow', endReason: null, lastRecordAtMs: 1 });
  expect(fold(script.supervisor({ kind: 'end', reason: 'stopped' }).records).endReason).toBe('stopped');
});
