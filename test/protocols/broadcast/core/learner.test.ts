/** What a learner keeps when its broadcast has ended, or when no node mentions a slot any longer. */
import { describe, expect, test } from 'vitest';
import { type Ballot, decreeNumber } from '../../../../src/paxos/ballot.js';
import { nodeInGroup } from '../../../../src/paxos/settings/groups.js';
import { createLearner } from '../../../../src/protocols/broadcast/core/learner.js';
import { type BroadcastNode, stepBroadcastNode } from '../../../../src/protocols/broadcast/core/machine.js';
import type { Effect, Input } from '../../../../src/paxos/effect.js';
import type { Message, MessageType } from '../../../../src/paxos/message.js';
import { digestOfText } from '../../../../src/paxos/encoding/digest.js';
import { type Bugs, noBugs } from '../../../../src/paxos/bugs.js';
import { majorityQuorums } from '../../../../src/paxos/quorum.js';
import { leftoversOf } from './leftovers.js';

const acceptors = [1, 2].map((id) => nodeInGroup('acceptors', id));
const leader = nodeInGroup('proposers', 1);
const ballot: Ballot = { round: 1, node: leader };
const [zero, one] = [decreeNumber(0), decreeNumber(1)];
const configuration = {
  number: 0,
  from: zero,
  members: acceptors.map((node) => ({ node, seat: node, disk: `disk${node}` })),
  quorums: majorityQuorums(3),
};
const nobody = { clients: [], proposers: [], acceptors, learners: [] };
const text = '7.1.0:1:x';

/** Creates a learner that has already discovered the acceptors of its broadcast. */
function createStand() {
  const state = createLearner({ groupMembers: nobody, bugs: noBugs, acceptorsMax: 3 });
  const node: BroadcastNode = { role: 'learner', state };
  const step = (input: Input): readonly Effect[] => stepBroadcastNode(node, input);
  const hear = (message: Message, from = leader): readonly Effect[] =>
    step({ type: 'message', from, disk: `disk${from}`, message });
  /** Fires the learner's timer `ticks` times. Returns the types of the messages that it sends. */
  const wait = (ticks: number): ReadonlySet<MessageType> => {
    const asked = new Set<MessageType>();
    for (let tick = 0; tick < ticks; tick++) {
      for (const effect of step({ type: 'timer', timer: { type: 'learn', attempt: 0 } })) {
        if (effect.type === 'send') asked.add(effect.message.type);
      }
    }
    return asked;
  };
  step({ type: 'boot', incarnation: 1, canVote: true, session: 9, recovered: [] });
  const present = {
    nonce: 9,
    hearsLeader: true,
    promised: ballot,
    decidedBelow: zero,
    endSlot: zero,
    isActive: true,
  } as const;
  for (const acceptor of acceptors) hear({ type: 'acceptor-status', ...present, configuration }, acceptor);
  return { node, hear, wait };
}

const proposed: Message = { type: 'slot-accept', ballot, first: one, values: [text], decided: zero };
const voted: Message = { type: 'broadcast-accepted', ballot, first: one, digests: [digestOfText(text)] };

test('a learner probes for another run if its own is silent and it knows no decision', () => {
  const { hear, wait } = createStand();
  hear(proposed);
  expect(wait(30)).toEqual(new Set(['acceptor-probe']));
});

test('a learner stays with its run once it knows a decision, even one that it cannot print yet', () => {
  const { hear, wait } = createStand();
  hear(proposed);
  const effects = acceptors.flatMap((acceptor) => hear(voted, acceptor));
  expect(effects).toMatchObject([{ type: 'decide', decree: 1 }]);
  expect(wait(30)).toEqual(new Set(['catch-up']));
});

test('a learner drops a stale proposal, and still learns the slot if it is proposed again', () => {
  const { node, hear, wait } = createStand();
  hear({ ...proposed, first: zero } as Message);
  expect(leftoversOf(node)).toEqual({ slots: 1 });
  const word = {
    nonce: 0,
    hearsLeader: true,
    promised: ballot,
    decidedBelow: zero,
    endSlot: zero,
    isActive: true,
  } as const;
  for (let count = 0; count < 30; count++) {
    hear({ type: 'acceptor-status', ...word, configuration }, acceptors[1]);
    wait(1);
  }
  expect(leftoversOf(node)).toEqual({});
  for (const acceptor of acceptors) hear({ ...voted, first: zero } as Message, acceptor);
  expect(hear({ ...proposed, first: zero } as Message)).toMatchObject([
    { type: 'decide' },
    { type: 'applied' },
    { type: 'chat-log' },
  ]);
});

test('a learner stays with a run whose configuration is not active only if a slot is decided', () => {
  /** Returns the types of the messages that the learner sends while acceptor 2 keeps sending its status. */
  const askedWhile = (isActive: boolean, decidedBelow: typeof zero): ReadonlySet<MessageType> => {
    const { hear, wait } = createStand();
    const word = {
      nonce: 0,
      hearsLeader: false,
      promised: null,
      decidedBelow,
      endSlot: decidedBelow,
      configuration,
      isActive,
    } as const;
    const asked = new Set<MessageType>();
    for (let count = 0; count < 30; count++) {
      hear({ type: 'acceptor-status', ...word }, acceptors[1]);
      for (const type of wait(1)) asked.add(type);
    }
    return asked;
  };
  expect(askedWhile(true, zero)).toEqual(new Set());
  expect(askedWhile(false, zero)).toEqual(new Set(['acceptor-probe']));
  expect(askedWhile(false, one), 'its answers may be slow').toEqual(new Set(['catch-up']));
});

const table = (number: number, ...disks: readonly string[]) => ({
  ...configuration,
  number,
  members: disks.map((disk, index) => ({
    node: nodeInGroup('acceptors', index + 1),
    seat: nodeInGroup('acceptors', index + 1),
    disk,
  })),
});
const ours = table(0, 'a', 'b', 'c');
/**
 * An acceptor's status: its id, its disk id, its persisted configuration, and the nonce of the probe that it answers.
 */
type Word = readonly [number, string, typeof ours, number];

/** Sends the statuses to a new learner. Returns the numbers of the configurations that it treats as active. */
function tablesJoined(bugs: Bugs, ...words: readonly Word[]): readonly number[] {
  const state = createLearner({ groupMembers: nobody, bugs, acceptorsMax: 3 });
  const node: BroadcastNode = { role: 'learner', state };
  stepBroadcastNode(node, { type: 'boot', incarnation: 1, canVote: true, session: 9, recovered: [] });
  const effects = words.flatMap(([id, disk, written, nonce]) => {
    const word = {
      hearsLeader: false,
      promised: ballot,
      decidedBelow: one,
      endSlot: one,
      isActive: false,
      nonce,
    } as const;
    const message: Message = { type: 'acceptor-status', ...word, configuration: written };
    return stepBroadcastNode(node, { type: 'message', from: nodeInGroup('acceptors', id), disk, message });
  });
  return effects.flatMap((effect) => (effect.type === 'configured' ? [effect.configuration.number] : []));
}

test('a learner adopts a configuration once a quorum of its members reply that they persisted it', () => {
  const joins = (...words: readonly Word[]): boolean => tablesJoined(noBugs, ...words).length > 0;
  expect(joins([1, 'a', ours, 9], [3, 'c', ours, 9])).toBe(true);
  expect(tablesJoined(new Set(['founds-alone']), [1, 'a', ours, 9]), 'where that rule is broken').toEqual([0]);
  expect(joins([1, 'a', ours, 9], [1, 'a', ours, 9]), 'one that answers twice').toBe(false);
  expect(joins([1, 'a', ours, 9], [2, 'z', ours, 9]), 'one whose seat another disk holds').toBe(false);
  expect(joins([1, 'a', ours, 9], [2, 'b', table(1, 'a', 'b', 'c'), 9]), 'another table').toBe(false);
  expect(joins([1, 'a', ours, 9], [2, 'b', table(0, 'z', 'b', 'c'), 9]), 'of another run').toBe(false);
  expect(joins([1, 'a', ours, 9], [2, 'b', ours, 0]), 'a word that nobody asked for').toBe(false);
});

test('a learner moves to the next configuration once a quorum has persisted it', () => {
  const older = table(0, 'a', 'b');
  const later = table(1, 'a', 'b', 'c');
  const joinsAfter = (...words: readonly Word[]): readonly number[] =>
    tablesJoined(noBugs, [1, 'a', older, 9], [2, 'b', older, 9], ...words);
  expect(joinsAfter([1, 'a', later, 0], [3, 'c', later, 0])).toEqual([0, 1]);
  expect(joinsAfter([3, 'c', later, 0], [3, 'c', later, 0]), 'one alone').toEqual([0]);
  const other = table(1, 'a', 'z', 'c');
  expect(joinsAfter([1, 'a', other, 0], [3, 'c', other, 0]), 'of another run').toEqual([0]);
});

test('a learner decides with the votes of a quorum, and counts a repeated vote once', () => {
  const { hear } = createStand();
  const votes = [0, 0, 1].map((index) => acceptors[index]);
  hear({ ...proposed, first: zero });
  const decides = votes.map((from) => hear({ ...voted, first: zero }, from).some(({ type }) => type === 'decide'));
  expect(decides).toEqual([false, false, true]);
});

test('a learner repeats its request for a missing decision at every tick', () => {
  const { hear, wait } = createStand();
  hear(proposed);
  for (const acceptor of acceptors) hear(voted, acceptor);
  expect([1, 2, 3].map(() => [...wait(1)])).toEqual([[], ['catch-up'], ['catch-up']]);
});

describe('a learner whose configuration has lost to a rival', () => {
  const rival = table(0, 'y', 'z');
  const status = { hearsLeader: true, promised: ballot, decidedBelow: zero, endSlot: zero, isActive: true } as const;
  type Stand = ReturnType<typeof createStand>;
  /** Delivers the message from each of the rival's members. */
  const hearRival = ({ node }: Stand, message: Message, members = rival.members): readonly Effect[] =>
    members.flatMap(({ node: from, disk }) => stepBroadcastNode(node, { type: 'message', from, disk, message }));
  const joinRival = (stand: Stand): readonly Effect[] =>
    hearRival(stand, { type: 'acceptor-status', ...status, nonce: 9, configuration: rival });

  test('probes when it hears of the rival, and follows it once a quorum has answered', () => {
    const stand = createStand();
    expect(hearRival(stand, { type: 'acceptor-status', ...status, nonce: 0, configuration: rival })).toEqual([]);
    expect(stand.wait(1)).toEqual(new Set(['acceptor-probe']));
    expect(joinRival(stand)).toEqual([{ type: 'configured', configuration: rival }]);
  });

  test('does not add the votes of its former members to those of the rival', () => {
    const stand = createStand();
    stand.hear(proposed);
    stand.hear(voted, acceptors[0]);
    joinRival(stand);
    stand.hear(proposed);
    expect(hearRival(stand, voted, rival.members.slice(1))).toEqual([]);
    expect(hearRival(stand, voted)).toMatchObject([{ type: 'decide' }]);
  });

  test('forgets how far its former members had decided', () => {
    const stand = createStand();
    stand.hear({ type: 'acceptor-status', ...status, nonce: 0, decidedBelow: one, configuration }, acceptors[0]);
    joinRival(stand);
    expect(
      hearRival(stand, { type: 'decisions', first: zero, endSlot: one, proposals: [{ ballot, value: text }] }),
    ).toEqual([]);
    expect(stand.wait(2)).toEqual(new Set());
  });
});
