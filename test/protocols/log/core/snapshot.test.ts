/** Snapshots: their content, their transfer in parts, and the slot below which the log may be compacted. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decreeNumber, nodeId, type Slot } from '../../../../src/paxos/ballot.js';
import { compactableBelow, recordDurableSnapshot } from '../../../../src/protocols/log/core/snapshots/snapshots.js';
import type { DurableSnapshots } from '../../../../src/protocols/log/core/state.js';
import { digestOfText } from '../../../../src/paxos/encoding/digest.js';
import { createExecutor, execute } from '../../../../src/protocols/log/core/state-machine.js';
import type { LogMessage } from '../../../../src/paxos/message.js';
import { changeMembers, createMembership } from '../../../../src/protocols/log/core/membership/membership.js';
import {
  readSnapshot,
  type Snapshot,
  takeSnapshot,
  addSnapshot,
  createStoredSnapshots,
  firstSnapshotPart,
  recordSnapshotPart,
  resendSnapshotRequest,
  type SnapshotFetch,
  snapshotPartFor,
  snapshotPartLength,
  type StoredSnapshots,
} from '../../../../src/protocols/log/core/snapshots/snapshot-transfer.js';
import type { Effect, Timer } from '../../../../src/paxos/effect.js';

const slot = (number: number): Slot => decreeNumber(number);
const source = nodeId(1);
const of = (number: number, text: string): Snapshot => ({ slot: slot(number), digest: digestOfText(text), text });
const long = (letter: string): string => letter.repeat(snapshotPartLength * 9 + 5);

test('a snapshot restores the app, the client table, the history hash and changes that are not active yet', () => {
  const members = [1, 2, 3].map((id) => ({ node: nodeId(id), seat: nodeId(id), disk: `${id}`.padStart(16, '0') }));
  const membership = createMembership(10, [{ number: 0, from: slot(0), members, quorums: { phase1: 2, phase2: 2 } }]);
  const executor = createExecutor('kv');
  const change = (operation: string): string => changeMembers(membership, slot(4), operation).result;
  execute(executor, { session: 7, sequence: 1, acknowledgedUpTo: 0, operation: 'put a 1' }, change);
  execute(executor, { session: 7, sequence: 2, acknowledgedUpTo: 0, operation: 'members remove 3' }, change);
  const state = { slot: slot(5), historyHash: 99, executor, membership };
  const snapshot = takeSnapshot(state);
  const read = readSnapshot('kv', snapshot.text);
  expect(read.membership).toEqual(membership);
  expect(read.membership.configurations.map(({ from }) => from)).toEqual([0, 14]);
  expect(takeSnapshot(read)).toEqual(snapshot);
});

test.each(['', '1:5', '1:51:91:x1:y', 'rubbish'])('readSnapshot() refuses the malformed text %j', (text) => {
  expect(() => readSnapshot('kv', text)).toThrow();
});

type Link = { readonly loses: (turn: number) => boolean; readonly fetchedAt?: (turn: number) => void };

/** Delivers requests and parts until the transfer ends. The resend timer fires whenever no message is in flight. */
function transfer(from: StoredSnapshots, { loses, fetchedAt }: Link): { text: string | null; turns: number } {
  let fetch: SnapshotFetch | null = null;
  let timer: Timer | null = null;
  const network: LogMessage[] = [];
  const offer = firstSnapshotPart(from, slot(0));
  if (offer !== null) network.push(offer);
  const take = (effects: readonly Effect[]): void => {
    for (const effect of effects) {
      if (effect.type === 'set-timer') timer = effect.timer;
      if (effect.type === 'send' && effect.message.type === 'snapshot-request') {
        const answer = snapshotPartFor(from, effect.message);
        if (answer !== null) network.push(answer);
      }
    }
  };
  for (let turn = 0; turn < 400; turn++) {
    fetchedAt?.(turn);
    const message = network.shift();
    if (message === undefined) {
      if (timer === null || (timer as Timer).type !== 'snapshot-resend') return { text: null, turns: turn };
      const due = timer as Timer & { type: 'snapshot-resend' };
      timer = null;
      const after = resendSnapshotRequest(fetch, slot(0), due);
      fetch = after.fetch;
      take(after.effects);
    } else if (message.type === 'snapshot' && (turn === 0 || !loses(turn))) {
      const after = recordSnapshotPart(fetch, slot(0), source, message);
      fetch = after.fetch;
      take(after.effects);
      if (after.text !== null) return { text: after.text, turns: turn };
    }
  }
  throw new Error('still under way after 400 turns');
}

test('a snapshot arrives whole, in parts that each fit a datagram', () => {
  const from = createStoredSnapshots();
  addSnapshot(from, of(100, long('a')));
  expect(transfer(from, { loses: () => false })).toEqual({ text: long('a'), turns: 9 });
});

test('under random message loss, a snapshot arrives complete or not at all', async () => {
  await fc.assert(
    fc.property(fc.array(fc.boolean(), { minLength: 40, maxLength: 40 }), (lost) => {
      const from = createStoredSnapshots();
      addSnapshot(from, of(100, long('b')));
      const { text } = transfer(from, { loses: (turn) => lost[turn] === true });
      expect(text === long('b') || (text === null && lost.filter((one) => one).length >= 6)).toBe(true);
    }),
    { numRuns: 30 },
  );
});

test('a transfer is abandoned if the sender stops replying', () => {
  const from = createStoredSnapshots();
  addSnapshot(from, of(100, long('c')));
  expect(transfer(from, { loses: () => true }).text).toBeNull();
});

test('a transfer continues if the sender takes one more snapshot, and restarts if it takes two at once', () => {
  for (const [later, expected] of [
    [[200], 'a'],
    [[200, 300], 'c'],
  ] as const) {
    const from = createStoredSnapshots();
    addSnapshot(from, of(100, long('a')));
    const texts = ['b', 'c'];
    const fetchedAt = (turn: number): void => {
      if (turn === 3) for (const [index, at] of later.entries()) addSnapshot(from, of(at, long(texts[index] ?? '')));
    };
    expect(transfer(from, { loses: () => false, fetchedAt }).text).toBe(long(expected));
  }
});

test('the sender keeps an old snapshot as long as a replica fetches it, and then drops it', () => {
  const from = createStoredSnapshots();
  addSnapshot(from, of(100, long('a')));
  let last = 100;
  const takeAnother = (): void => addSnapshot(from, of(++last, long(`${last % 10}`)));
  const fetchedAt = (turn: number): void => {
    if (turn % 2 === 1) takeAnother();
  };
  expect(transfer(from, { loses: () => false, fetchedAt }).text).toBe(long('a'));
  expect(last).toBeGreaterThan(103);
  takeAnother();
  takeAnother();
  expect(from.previousSnapshot?.slot).toBe(last - 1);
});

const part = (number: number, text: string, at: number): LogMessage & { type: 'snapshot' } => {
  const from = createStoredSnapshots();
  addSnapshot(from, of(number, text));
  const found = snapshotPartFor(from, { ...of(number, text), part: at });
  if (found?.type !== 'snapshot') throw new Error(`no part ${at}`);
  return found;
};

test('a transfer ignores parts of other snapshots, and does not start for slots that are already applied', () => {
  const begun = recordSnapshotPart(null, slot(0), source, part(100, long('a'), 0));
  const mixed = recordSnapshotPart(begun.fetch, slot(0), nodeId(2), part(100, long('b'), 1));
  expect(mixed).toEqual({ fetch: begun.fetch, effects: [], text: null });
  const newer = recordSnapshotPart(begun.fetch, slot(0), nodeId(2), part(200, long('b'), 0));
  expect(newer.fetch).toBe(begun.fetch);
  expect(recordSnapshotPart(null, slot(100), source, part(100, long('a'), 0)).fetch).toBeNull();
});

test('a transfer that has timed out on a slow link goes on when the next part arrives', () => {
  const { fetch: abandoned } = recordSnapshotPart(null, slot(0), source, part(100, long('a'), 0));
  const { fetch } = recordSnapshotPart(null, slot(0), source, part(100, long('a'), 1), abandoned);
  expect([...(fetch?.receivedParts.keys() ?? [])]).toEqual([0, 1]);
});

test.each([
  ['does not ask again for parts that may wait in a queue', 0, [1]],
  ['asks for one more part if nothing has arrived for a whole timeout', 2, [1, 3]],
])('a transfer that has parts 0 and 2 %s', (_, partsAtLastTimeout, asked) => {
  const { fetch } = recordSnapshotPart(null, slot(0), source, part(100, long('a'), 0));
  recordSnapshotPart(fetch, slot(0), source, part(100, long('a'), 2));
  const { effects } = resendSnapshotRequest(fetch, slot(0), { slot: slot(100), part: partsAtLastTimeout, attempt: 0 });
  expect(effects.filter(({ type }) => type === 'send')).toMatchObject(asked.map((part) => ({ message: { part } })));
});

test('a snapshot that does not match its digest is ignored', () => {
  const { fetch, effects, text } = recordSnapshotPart(null, slot(0), source, { ...part(100, 'a', 0), digest: 7 });
  expect({ fetch, text }).toEqual({ fetch: null, text: null });
  expect(effects).toEqual([
    { type: 'ignored', from: source, reason: 'the snapshot of the slots below 100 does not match its digest' },
  ]);
});

test('a part never ends within a character', () => {
  const text = `${'x'.repeat(snapshotPartLength - 1)}😀${'y'.repeat(snapshotPartLength)}`;
  const texts = [0, 1, 2].map((at) => part(1, text, at).text);
  expect(texts.join('')).toBe(text);
  for (const one of texts) expect(/\p{Surrogate}/u.test(one)).toBe(false);
});

test.each([
  ['majorities of three', { phase1: 2, phase2: 2 }, [30, 20, 10], 20],
  ['every phase-1 quorum is one member', { phase1: 1, phase2: 3 }, [30, 20, 10], 10],
  ['phase 1 needs all', { phase1: 3, phase2: 1 }, [30, 20, 10], 30],
  ['majorities of five, two silent', { phase1: 3, phase2: 3 }, [50, 40, 30], 30],
])('%s: a slot is compactable once each phase-1 quorum has a snapshot of it', (_title, quorums, durable, below) => {
  const size = quorums.phase1 === 3 && quorums.phase2 === 3 ? 5 : 3;
  const members = Array.from({ length: size }, (_, id) => ({ node: nodeId(id), seat: nodeId(id), disk: `d${id}` }));
  const membership = createMembership(10, [{ number: 0, from: slot(0), members, quorums }]);
  const reports: DurableSnapshots = new Map();
  for (const [id, at] of durable.entries()) recordDurableSnapshot(reports, nodeId(id), `d${id}`, slot(at));
  expect(compactableBelow(reports, membership, slot(0))).toBe(below);
  recordDurableSnapshot(reports, nodeId(0), 'd0', slot(0));
  expect(compactableBelow(reports, membership, slot(0))).toBe(below);
});

test('compaction ignores the snapshots of a wiped disk, and respects configurations that are not active yet', () => {
  const disk = (id: number): string => `${id}`.padStart(16, '0');
  const members = [1, 2, 3].map((id) => ({ node: nodeId(id), seat: nodeId(id), disk: disk(id) }));
  const membership = createMembership(10, [{ number: 0, from: slot(0), members, quorums: { phase1: 2, phase2: 2 } }]);
  const reports: DurableSnapshots = new Map();
  recordDurableSnapshot(reports, nodeId(1), disk(1), slot(30));
  recordDurableSnapshot(reports, nodeId(2), disk(2), slot(20));
  expect(compactableBelow(reports, membership, slot(25))).toBe(20);
  changeMembers(membership, slot(24), `members add 4:${disk(4)} add 5:${disk(5)} remove 1 remove 2`);
  expect(compactableBelow(reports, membership, slot(25))).toBe(0);
  recordDurableSnapshot(reports, nodeId(4), disk(4), slot(25));
  recordDurableSnapshot(reports, nodeId(5), disk(5), slot(25));
  expect(compactableBelow(reports, membership, slot(25))).toBe(20);
  recordDurableSnapshot(reports, nodeId(2), disk(9), slot(40));
  expect(compactableBelow(reports, membership, slot(25))).toBe(0);
  expect(compactableBelow(reports, membership, slot(34))).toBe(25);
});
