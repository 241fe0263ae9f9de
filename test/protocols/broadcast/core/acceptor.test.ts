/** Which slots an acceptor of a broadcast takes for decided. A leader's word holds only for votes in its own ballot. */
import { expect, test } from 'vitest';
import { decreeNumber } from '../../../../src/paxos/ballot.js';
import type { Effect } from '../../../../src/paxos/effect.js';
import { nodeInGroup } from '../../../../src/paxos/settings/groups.js';
import {
  type Acceptor,
  createAcceptor,
  handleAccept,
  handleHeartbeat,
  handlePrepare,
  recoverAcceptor,
} from '../../../../src/protocols/broadcast/core/acceptor.js';

const [self, proposer] = [nodeInGroup('acceptors', 1), nodeInGroup('proposers', 1)];
const zero = decreeNumber(0);
const members = [{ node: self, seat: self, disk: 'a' }];
const configuration = { number: 0, from: zero, members, quorums: { phase1: 1, phase2: 1 } };

function newAcceptor(): Acceptor {
  const acceptor = createAcceptor({
    self,
    groupMembers: { clients: [], proposers: [], acceptors: [], learners: [] },
    bugs: new Set(),
    acceptorsMax: 1,
    sizeLimits: { batchLength: 100, messageLength: 100 },
  });
  acceptor.disk = 'a';
  return acceptor;
}

type Move = (acceptor: Acceptor) => void;

const ballotOf = (round: number) => ({ round, node: proposer });
const prepare =
  (round: number): Move =>
  (acceptor) =>
    handlePrepare(
      acceptor,
      proposer,
      'p',
      { type: 'slot-prepare', ballot: ballotOf(round), from: zero, configuration },
      [],
    );
const accept =
  (round: number, slot: number, decidedBelow = 0): Move =>
  (acceptor) => {
    const [ballot, first, decided] = [ballotOf(round), decreeNumber(slot), decreeNumber(decidedBelow)];
    handleAccept(acceptor, proposer, 'p', { type: 'slot-accept', ballot, first, values: [`v${slot}`], decided }, []);
  };
const heartbeat =
  (round: number, decidedBelow: number): Move =>
  (acceptor) =>
    handleHeartbeat(
      acceptor,
      'p',
      { type: 'heartbeat', ballot: ballotOf(round), nonce: 1, decided: decreeNumber(decidedBelow) },
      [],
    );

test.each<[string, boolean, readonly Move[]]>([
  ['a vote alone', false, [accept(1, 0)]],
  ['a vote, then the word of its leader', true, [accept(1, 0), heartbeat(1, 1)]],
  ['a vote, then that word in the next accept', true, [accept(1, 0), accept(1, 1, 1)]],
  ['the word of a leader, then its late accept', true, [heartbeat(1, 1), accept(1, 0)]],
  ['the word of a leader, an older word, then its late accept', true, [heartbeat(1, 1), heartbeat(1, 0), accept(1, 0)]],
  ['the word of a leader about no slot, then its accept', false, [heartbeat(1, 0), accept(1, 0)]],
  ['the word of a leader, then a vote in a later ballot', false, [heartbeat(1, 1), prepare(2), accept(2, 0)]],
  ['a vote, then the word of a later leader', false, [accept(1, 0), prepare(2), heartbeat(2, 1)]],
  ['a vote, then the word of a leader that was replaced', false, [accept(1, 0), prepare(2), heartbeat(1, 1)]],
  ['a decision, then a vote in a later ballot', true, [accept(1, 0), heartbeat(1, 1), prepare(2), accept(2, 0)]],
])('after %s, slot 0 is decided: %s', (_, isDecided, moves) => {
  const acceptor = newAcceptor();
  for (const move of [prepare(1), ...moves]) move(acceptor);
  expect(acceptor.slots.get(zero)?.isDecided).toBe(isDecided);
});

test('the same value in a higher ballot is a new vote', () => {
  const acceptor = newAcceptor();
  for (const move of [prepare(1), accept(1, 0), prepare(3), accept(3, 0)]) move(acceptor);
  expect(acceptor.slots.get(zero)?.ballot).toEqual(ballotOf(3));
});

test('an acceptor promises a ballot only to its owner', () => {
  const answerTo = (from: typeof proposer): readonly Effect[] => {
    const effects: Effect[] = [];
    const message = { type: 'slot-prepare', ballot: ballotOf(1), from: zero, configuration } as const;
    handlePrepare(newAcceptor(), from, 'p', message, effects);
    return effects;
  };
  expect(answerTo(nodeInGroup('proposers', 2))).toEqual([]);
  expect(answerTo(proposer).some((effect) => effect.type === 'send' && effect.message.type === 'slot-promise')).toBe(
    true,
  );
});

test('two promises for one ballot never share a state version, also across a restart', () => {
  const versionsOf = (incarnation: number): readonly number[] => {
    const acceptor = newAcceptor();
    recoverAcceptor(acceptor, incarnation, []);
    const effects: Effect[] = [];
    const message = { type: 'slot-prepare', ballot: ballotOf(1), from: zero, configuration } as const;
    handlePrepare(acceptor, proposer, 'p', message, effects);
    for (const move of [accept(1, 0), heartbeat(1, 0)]) move(acceptor);
    handlePrepare(acceptor, proposer, 'p', message, effects);
    return effects.flatMap((effect) =>
      effect.type === 'send' && effect.message.type === 'slot-promise' ? effect.message.stateVersion : [],
    );
  };
  expect(new Set([1, 2].flatMap(versionsOf)).size).toBe(4);
});

test('a vote on a disk without a record of its promise counts as that promise', () => {
  const acceptor = newAcceptor();
  recoverAcceptor(acceptor, 2, [{ type: 'log-accepted', ballot: ballotOf(3), first: zero, values: ['x'] }]);
  for (const move of [prepare(2), accept(2, 0)]) move(acceptor);
  expect(acceptor.slots.get(zero)).toMatchObject({ ballot: ballotOf(3), value: 'x' });
});
