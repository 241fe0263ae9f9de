/** The one-sentence reason why a client cannot take a request. It is the same for live and simulated clusters. */
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import type { ClusterLayout } from '../../src/paxos/layout.js';
import { operationLengthMax } from '../../src/paxos/encoding/command.js';
import type { Workload } from '../../src/paxos/settings/workload.js';
import { clientDownText, problemOfLoad, problemOfProposal } from '../../src/faults/grammar/client-requests.js';

const ids = (...numbers: number[]) => numbers.map(nodeId);
const ofDecrees: ClusterLayout = { proposers: ids(0), acceptors: ids(1), learners: ids(2), clients: ids(3) };
const ofLog: ClusterLayout = {
  proposers: [],
  acceptors: [],
  learners: [],
  clients: ids(3),
  log: {
    members: ids(0, 1, 2),
    joiners: [],
    quorums: { phase1: 2, phase2: 2 },
    app: 'kv',
    window: 8,
    batchMax: 64,
    snapshotEvery: 100,
    skipSlot: null,
  },
};
const load: Workload = { type: 'load', operations: null, outstanding: 1, bytes: 64, readsPercent: 0 };

describe('an operation', () => {
  const problem = (value: string, client: number | null = null, proposer: number | null = null) =>
    problemOfProposal(ofLog, {
      type: 'propose',
      value,
      client: client === null ? null : nodeId(client),
      proposer: proposer === null ? null : nodeId(proposer),
    });

  test.each([
    ['put a 1', null, null],
    ['', null, 'an empty operation cannot be proposed'],
    ['put a 1\nput a 2', null, 'an operation must be a single line'],
    ['x'.repeat(operationLengthMax), 3, null],
    ['x'.repeat(operationLengthMax + 1), 3, 'the operation is too long: 15901 characters, the limit is 15900'],
    ['put a 1', 0, 'r0 is not a client'],
    ['put a 1', 9, 'there is no node 9 in this cluster'],
  ])('%#', (value, client, expected) => {
    expect(problem(value, client)).toBe(expected);
  });

  test('is refused if it names a proposer', () => {
    expect(problem('put a 1', null, 1)).toBe('r1 is not a proposer');
  });
});

test('a load is allowed only for clients of a log, with at least one pending operation', () => {
  const problem = (configuration: ClusterLayout, client: number | null, workload: Workload | null) =>
    problemOfLoad(configuration, { type: 'load', client: client === null ? null : nodeId(client), workload });
  expect(problem(ofLog, null, load)).toBeNull();
  expect(problem(ofLog, 3, null)).toBeNull();
  expect(problem(ofLog, 0, load)).toBe('r0 is not a client');
  expect(problem(ofLog, null, { ...load, outstanding: 0 })).toBe(
    '"outstanding" (the number of pending operations per client) must be 1 or more',
  );
  expect(problem(ofDecrees, null, load)).toBe(
    'only clients of a replicated log can generate load, and this cluster has no log',
  );
});

test('a client that is not running is named', () => {
  expect(clientDownText(ofLog, null)).toBe('no client is running');
  expect(clientDownText(ofLog, nodeId(3))).toBe('c3 is not running');
});
