/**
 * The state that a running node reports to a dashboard that has just attached. A node that starts from this dump must
 * have the same state.
 */
import { expect, test } from 'vitest';
import { decreeNumber, nodeId } from '../../../../src/paxos/ballot.js';
import { dumpAcceptorState } from '../../../../src/protocols/broadcast/core/state-dump.js';
import {
  type Acceptor,
  createAcceptor,
  recoverAcceptor,
  type SlotState,
} from '../../../../src/protocols/broadcast/core/acceptor.js';
import { nodeInGroup } from '../../../../src/paxos/settings/groups.js';
import { digestOfText } from '../../../../src/paxos/encoding/digest.js';

const nobody = { clients: [], proposers: [], acceptors: [], learners: [] };
const fresh = (): Acceptor =>
  createAcceptor({
    self: nodeInGroup('acceptors', 1),
    groupMembers: nobody,
    bugs: new Set(),
    acceptorsMax: 3,
    sizeLimits: { batchLength: 100, messageLength: 100 },
  });
const ballot = (round: number) => ({ round, node: nodeId(21) });
const entry = (round: number, value: string, changes: Partial<SlotState> = {}): SlotState => ({
  ballot: ballot(round),
  value,
  digest: digestOfText(value),
  isAcceptedHere: true,
  isDecided: false,
  ...changes,
});

test('the dump of an acceptor restores its votes, learned decisions, promise and configuration', () => {
  const acceptor = fresh();
  acceptor.promised = ballot(7);
  acceptor.persistedConfiguration = {
    number: 1,
    from: decreeNumber(0),
    members: [{ node: acceptor.self, seat: acceptor.self, disk: 'a' }],
    quorums: { phase1: 2, phase2: 2 },
  };
  const entries: readonly SlotState[] = [
    entry(1, 'a', { isDecided: true }),
    entry(1, 'b', { isDecided: true }),
    entry(2, 'c', { isAcceptedHere: false, isDecided: true }),
    entry(3, 'd', { isAcceptedHere: false, isDecided: true }),
    entry(3, 'e'),
  ];
  for (const [index, each] of entries.entries()) acceptor.slots.set(decreeNumber(index), each);
  acceptor.slots.set(decreeNumber(8), entry(3, 'f'));
  acceptor.decidedBelow = decreeNumber(4);
  acceptor.endSlot = decreeNumber(9);

  const { recovered } = dumpAcceptorState(acceptor);
  expect(recovered.map(({ type }) => type)).toEqual([
    'log-members',
    'log-promised',
    'log-accepted',
    'log-decided',
    'log-decided',
    'log-accepted',
    'log-accepted',
    'log-known',
  ]);
  const again = fresh();
  recoverAcceptor(again, 1, recovered);
  const { promised, persistedConfiguration, decidedBelow, endSlot } = acceptor;
  expect(again).toMatchObject({
    promised,
    persistedConfiguration,
    decidedBelow,
    endSlot,
    slots: acceptor.slots,
  });
});

test('the dump of a new acceptor is empty', () => {
  expect(dumpAcceptorState(fresh())).toEqual({ recovered: [], effects: [] });
});
