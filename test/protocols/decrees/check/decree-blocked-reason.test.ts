/** The sentence that says why a single decree is not decided. */
import { describe, expect, test } from 'vitest';
import { type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import { persist } from '../../../../src/paxos/effect.js';
import { createJudge } from '../../../../src/checker/judge.js';
import { type FaultSettings, noFault } from '../../../../src/faults/settings.js';
import type { Preset } from '../../../../src/schema/preset.js';
import {
  a2,
  a3,
  a4,
  b,
  c6,
  decree,
  l5,
  p0,
  p1,
  presetOf,
  proposal,
  small,
  TraceScript,
} from '../../../checker/trace-script.js';

const everyone = [p0, p1, a2, a3, a4, l5, c6];

/** All nodes are running and have received START, and a value was submitted. */
function busy(preset: Preset = presetOf(small)): TraceScript {
  const script = started(preset);
  script.acts(c6, { type: 'submit', decree, value: 'x', proposer: p0 });
  return script;
}

function started(preset: Preset = presetOf(small)): TraceScript {
  const script = up(preset);
  for (const node of everyone) script.acts(node, { type: 'started', election: 1, leader: l5 });
  return script;
}

function up(preset: Preset = presetOf(small)): TraceScript {
  const script = new TraceScript(preset);
  for (const node of everyone) {
    script.process(node, { type: 'spawned', pid: 1 });
    script.process(node, { type: 'ready', port: 1, disk: '0123456789abcdef', canVote: true });
  }
  return script;
}

function stuck(script: TraceScript): string | null {
  const judge = createJudge();
  for (const record of script.records) judge.fold(record);
  return judge.verdict().stuck;
}

function loses(script: TraceScript, node: NodeId | null): TraceScript {
  const ends =
    node === null
      ? [noFault]
      : [
          { ...noFault, from: node },
          { ...noFault, to: node },
        ];
  const rules = ends.map((rule) => ({ ...rule, lossRatio: 1 }));
  return script.supervisor({ kind: 'faults', settings: { seed: 1, rules, groups: [] } });
}

const cut = (from: NodeId, to: NodeId) => ({ ...noFault, from, to, lossRatio: 1 });

function faults(script: TraceScript, settings: Partial<FaultSettings>): TraceScript {
  return script.supervisor({ kind: 'faults', settings: { seed: 1, rules: [], groups: [], ...settings } });
}

function preempts(script: TraceScript, times: number): TraceScript {
  for (let round = 1; round <= times; round++) {
    const [self, rival] = round % 2 === 0 ? [p0, p1] : [p1, p0];
    script.acts(self, persist({ type: 'round', decree, round }), {
      type: 'preempted',
      decree,
      ballot: b(`${round}.${self}`),
      by: b(`${round + 1}.${rival}`),
    });
  }
  return script;
}

describe('why nothing is decided', () => {
  test('no reason is given while a decision is still possible', () => {
    expect(stuck(busy())).toBeNull();
    expect(stuck(preempts(busy(), 3))).toBeNull();
    expect(stuck(busy().exits(a2).exits(p0))).toBeNull();
  });

  test('no leader is elected yet', () => {
    expect(stuck(up())).toBe('Paxos cannot start until a node wins the election');
  });

  test('no client has a value', () => {
    const preset = presetOf(small, { clients: [{ node: c6, value: null, proposerIndex: 0, afterMs: 0 }] });
    expect(stuck(started(preset))).toBe('no client has a value to submit');
    expect(stuck(started(preset).exits(c6))).toBe('no client has a value to submit, because c6 is down');
    expect(stuck(started())).toBeNull(); // Its client is about to submit a value.
  });

  test('too few acceptors can vote, and the reason is given for each of the others', () => {
    const script = busy().exits(a2).process(a3, { type: 'paused' });
    expect(stuck(script)).toBe('a2 is down, a3 is paused. Only 1 of 3 acceptors can vote, but a quorum needs 2');
    expect(stuck(script.process(a3, { type: 'resumed' }))).toBeNull();
    expect(stuck(loses(script, a4))).toBe(
      'a2 is down, a4 is cut off (loss 100 %). Only 1 of 3 acceptors can vote, but a quorum needs 2',
    );
  });

  test('wiped acceptors abstain', () => {
    const script = busy();
    for (const node of [a2, a3]) {
      script.exits(node);
      script.restarts(node, [], false);
      script.process(node, { type: 'spawned', pid: 2 });
      script.process(node, { type: 'ready', port: 1, disk: 'fedcba9876543210', canVote: false });
    }
    expect(stuck(script)).toBe(
      'a2 and a3 are unable to take part (disk lost). Only 1 of 3 acceptors can vote, but a quorum needs 2',
    );
  });

  test('all proposers or all learners are down', () => {
    expect(stuck(busy().exits(p0).exits(p1))).toBe('no proposer can propose: p0 and p1 are down');
    expect(stuck(busy().exits(l5).exits(c6))).toBe('no learner can learn the decision: l5 is down');
    expect(stuck(busy().exits(l5))).toBeNull(); // The client can still learn from the proposers.
  });

  test('if a quorum holds one vote, a learner is missing, and no proposer', () => {
    const script = busy().exits(p0).exits(p1).exits(l5);
    const vote = persist({ type: 'accepted', decree, proposal: proposal('1.0', 'x') });
    script.acts(a2, vote);
    expect(stuck(script)).toBe('no proposer can propose: p0 and p1 are down');
    script.acts(a3, vote);
    expect(stuck(script)).toBe('no learner can learn the decision: l5 is down');
    expect(stuck(script.exits(a3))).toBe('no proposer can propose: p0 and p1 are down');
  });

  test('all messages are lost', () => {
    expect(stuck(loses(busy(), null))).toBe('all messages are lost (loss 100 %)');
  });

  test('two proposers pre-empt each other', () => {
    expect(stuck(preempts(busy(), 14))).toBe(
      'p0 and p1 keep interrupting each other with higher ballots (14 ballots so far)',
    );
  });

  test.each([
    [1, 'duel'],
    [8, undefined],
  ])('a second after the last pre-emption, with the clock at %ix, the obstacle is %s', (speed, kind) => {
    const script = preempts(busy(presetOf(small, { pace: 'full' })), 14).supervisor({ kind: 'clock', speed });
    const later: readonly unknown[] = Array.from({ length: 4 }, () => script.acts(a2));
    const judge = createJudge();
    for (const record of script.records)
      judge.fold({ ...record, atMs: record.atMs + 250 * (later.indexOf(record) + 1) });
    expect(judge.verdict().obstacle?.kind).toBe(kind);
  });

  test('the pre-emptions of an earlier decree do not count in a new one', () => {
    const script = preempts(busy(), 14);
    expect(stuck(script.supervisor({ kind: 'decree', decree: nodeId(1) as number as typeof decree }))).toBeNull();
  });
});

describe('after a value is chosen', () => {
  const chosen = (): TraceScript => {
    const script = busy();
    script.acts(p0, { type: 'chosen', decree, proposal: proposal('1.0', 'x') });
    return script;
  };

  test('no reason is given while all nodes can still learn it', () => {
    expect(stuck(chosen())).toBeNull();
    expect(stuck(chosen().exits(a2).exits(a3))).toBeNull();
  });

  test('a learner that is down cannot learn it', () => {
    expect(stuck(chosen().exits(l5))).toBe('x is chosen, but no learner can learn the decision: l5 is down');
  });

  test('a value that a broken node takes as chosen is called so only if a quorum has voted for it', () => {
    const script = busy(presetOf(small, { quirks: ['small-phase-2-quorum'] }));
    const vote = (node: NodeId, value: string) =>
      script.acts(node, persist({ type: 'accepted', decree, proposal: proposal('1.0', value) }));
    vote(a2, 'x');
    script.acts(p0, { type: 'chosen', decree, proposal: proposal('1.0', 'x') });
    expect(stuck(script.exits(l5))).toBeNull();
    vote(a3, 'y');
    expect(stuck(script)).toBeNull();
    vote(a4, 'x');
    expect(stuck(script)).toBe('x is chosen, but no learner can learn the decision: l5 is down');
  });

  test('if no running node knows it, a quorum is needed to find it again', () => {
    expect(stuck(chosen().exits(p0))).toBeNull(); // p1 finds it with any two acceptors.
    expect(stuck(chosen().exits(p0).exits(a2).exits(a3))).toBe(
      'no running node has learned the chosen value x yet, and a2 and a3 are down. ' +
        'Only 1 of 3 acceptors can vote, but a quorum needs 2',
    );
  });

  test('the nodes that cannot learn it are named', () => {
    expect(stuck(chosen().process(c6, { type: 'paused' }))).toBe(
      'some nodes cannot learn the chosen value x, because c6 is paused',
    );
    expect(stuck(loses(chosen(), null))).toBe(
      'some nodes cannot learn the chosen value x, because all messages are lost (loss 100 %)',
    );
    expect(stuck(loses(chosen(), c6))).toBe(
      'some nodes cannot learn the chosen value x, because c6 is cut off (loss 100 %)',
    );
  });
});

describe('partitions and cut links', () => {
  test.each<[string, Partial<FaultSettings>, string | null]>([
    [
      'a partition in which no proposer reaches a quorum',
      { groups: [[p0, a2], [p1, a3], [a4]] },
      'because of the partition, no proposer can reach a quorum (2 of 3 acceptors): p0 reaches a2, p1 reaches a3',
    ],
    [
      'a proposer without any acceptor',
      {
        groups: [
          [p0, p1],
          [a2, a3, a4],
        ],
      },
      'because of the partition, no proposer can reach a quorum (2 of 3 acceptors): p0 reaches no ' +
        'acceptor, p1 reaches no acceptor',
    ],
    [
      'one side of the partition has a quorum',
      {
        groups: [
          [p0, a2, a3],
          [p1, a4],
        ],
      },
      null,
    ],
    [
      'the learners are cut off',
      { groups: [[p0, p1, a2, a3, a4], [l5]] },
      'because of the partition, no learner (l5) can receive a quorum of votes',
    ],
    [
      'the clients are cut off',
      { groups: [[p0, p1, a2, a3, a4, l5], [c6]] },
      'because of the partition, only p0 and p1 can reach a quorum. But no client can reach those proposers',
    ],
    ['one link cut one way', { rules: [cut(p0, a2)] }, null],
    [
      'one-way cuts leave no proposer with a quorum',
      { rules: [cut(p0, a2), cut(a3, p0), cut(p1, a2), cut(p1, a3), cut(a4, p1)] },
      'because of cut links, no proposer can reach a quorum (2 of 3 acceptors): p0 reaches a4, p1 reaches no acceptor',
    ],
    [
      'a link drops only one type of message',
      { rules: [{ ...cut(p0, a2), types: ['accept'] }, cut(p0, a3), cut(p1, a3)] },
      null,
    ],
  ])('%s', (_name, settings, sentence) => {
    expect(stuck(faults(busy(), settings))).toBe(sentence);
  });

  test('an acceptor is down on the only side of a partition that had a quorum', () => {
    expect(
      stuck(
        faults(busy(), {
          groups: [
            [p0, a2, a3],
            [p1, a4],
          ],
        }).exits(a3),
      ),
    ).toBe('because of the partition, no proposer can reach a quorum (2 of 3 acceptors): p0 reaches a2, p1 reaches a4');
  });
});

test('nodes on the other side of a partition cannot learn the chosen value', () => {
  const script = TraceScript.decided();
  for (const node of everyone) script.process(node, { type: 'spawned', pid: 1 });
  expect(stuck(script)).toBeNull();
  const late = new TraceScript();
  for (const node of everyone) late.process(node, { type: 'spawned', pid: 1 });
  const prepared = late.prepares('1.0', 'x');
  const [first, second] = [late.promises(a2, prepared, '1.0', null), late.promises(a3, prepared, '1.0', null)];
  late.hears(p0, first);
  const proposed = late.proposes(second, '1.0', 'x', null);
  late.counts(
    p0,
    [late.accepts(a2, proposed, '1.0', 'x'), late.accepts(a3, proposed, '1.0', 'x')],
    'chosen',
    '1.0',
    'x',
  );
  expect(stuck(late)).toBeNull();
  faults(late, {
    groups: [
      [p0, p1, a2, a3, a4],
      [l5, c6],
    ],
  });
  expect(stuck(late)).toBe('l5 and c6 cannot hear from any node that has learned the chosen value x');
});

describe('messages that are held', () => {
  const held = (script: TraceScript, step: number): TraceScript => {
    const message = { from: p0, incarnation: 1, step, part: 0 };
    script.records.push({
      kind: 'fate',
      node: a2,
      incarnation: 1,
      sequence: 100 + step,
      atMs: 9,
      message,
      fate: 'held',
      delayMs: 0,
    });
    return script;
  };
  const holding = { rules: [{ ...noFault, isHeld: true }] };

  test('are given as the reason until the user releases them', () => {
    const script = held(faults(busy(), holding), 1);
    expect(stuck(script)).toBe('1 message is held back until you release it; it is from p0 to a2');
    expect(stuck(held(script, 2))).toBe('2 messages are held back until you release them; the first is from p0 to a2');
  });

  test('are not the reason after the rule that holds them is removed, or if no message is held', () => {
    expect(stuck(faults(held(faults(busy(), holding), 1), {}))).toBeNull();
    expect(stuck(faults(busy(), holding))).toBeNull();
  });
});
