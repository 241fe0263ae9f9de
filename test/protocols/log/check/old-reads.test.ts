/** Reads and answers that are judged long after their call, when the checker has dropped much of what came between. */
import { expect, test } from 'vitest';
import { Clocks } from '../../../../src/checker/verdict/clocks.js';
import { Violations } from '../../../../src/checker/verdict/violations.js';
import { type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import { formatCommand } from '../../../../src/paxos/encoding/command.js';
import { ClientChecker } from '../../../../src/protocols/log/check/clients.js';
import { LogReplay } from '../../../../src/protocols/log/check/replay.js';
import { recordValueText, type SlotHistory, SlotLedger } from '../../../../src/protocols/slots/check/slots.js';
import { small } from '../../../checker/trace-script.js';
import { r0, slot } from './log-script.js';

const writer = nodeId(7);
const reader = nodeId(8);
const ignore = (): void => {};

/** The check against the log alone, as for a key that the search has skipped. A client's id is also its session. */
function startLog() {
  const violations = new Violations(small);
  const slots = new SlotLedger();
  const replay: LogReplay = new LogReplay(slots, { app: 'kv', window: 8, snapshotEvery: 1_000 }, () => -1, {
    onExecuted: (executed) => clients.recordExecutedCommand(executed),
    onSlotExecuted: () => clients.judgeWaitingReads(),
    onMalformedSlot: ignore,
    onReusedNumber: ignore,
    onSnapshot: ignore,
  });
  const clients = new ClientChecker(violations, replay, new Clocks(), 'kv', ignore);
  let nowMs = 0;
  const now = (node: NodeId) => ({ node, incarnation: 1, sequence: ++nowMs, atMs: nowMs });
  /** Slot n holds "put a n". */
  function write(count: number, { isAnswered = true } = {}): void {
    for (let left = count; left > 0; left--) {
      const sequence = replay.nextSlot + 1;
      const operation = `put a ${replay.nextSlot}`;
      clients.recordCall(writer, writer, sequence, operation, now(writer));
      const history = slots.historyOf(slot(replay.nextSlot)) as SlotHistory;
      recordValueText(
        history,
        1,
        formatCommand({ session: writer, sequence, acknowledgedUpTo: sequence - 1, operation }),
      );
      history.firstAppliedBy = { digest: 1, node: r0, origin: now(r0) };
      replay.executeDecidedSlots();
      if (isAnswered) clients.recordAnswer(writer, sequence, 'ok', now(writer));
    }
  }
  function finish(): string {
    clients.endTrace();
    if (violations.violationCount > 0) return 'violated';
    return clients.unknownCount > 0 ? 'unknown' : 'holds';
  }
  const loseReplies = (): void => violations.setLostCauseLookup(({ node }) => (node === reader ? r0 : null));
  return { replay, clients, now, write, finish, loseReplies };
}

test.each([
  { seen: 9, state: 'holds' },
  { seen: 8, state: 'violated' },
])('a read of slot $seen, sent after slot 9, that takes 7,000 slots: $state', { tags: 'slow' }, ({ seen, state }) => {
  const { clients, now, write, finish } = startLog();
  write(10);
  clients.recordCall(reader, reader, 1, 'get a', now(reader));
  clients.recordServedRead(reader, 1, seen + 1, now(r0));
  write(7_000);
  clients.recordAnswer(reader, 1, `${seen}`, now(reader));
  expect(finish()).toBe(state);
});

test.each([
  { seen: 9, state: 'holds' },
  { seen: 10, state: 'violated' },
])('a read of slot $seen, answered before slot 10 and reported late: $state', { tags: 'slow' }, ({ seen, state }) => {
  const { clients, now, write, finish } = startLog();
  write(10);
  clients.recordCall(reader, reader, 1, 'get a', now(reader));
  const answered = now(reader);
  write(1);
  clients.recordServedRead(reader, 1, seen + 1, now(r0));
  write(7_000);
  clients.recordAnswer(reader, 1, `${seen}`, answered);
  expect(finish()).toBe(state);
});

test('past states are right in any order of reading, also across the states that the replay saves', () => {
  const { replay, write } = startLog();
  write(300);
  const slots = [10, 290, 295, 20, 256, 255, 257];
  expect(slots.map((each) => replay.readStateBelow(each, 'get a'))).toEqual(slots.map((each) => `${each - 1}`));
});

test.each([
  { slots: 100, result: '12', state: 'holds' },
  { slots: 100, result: '8', state: 'violated' },
  { slots: 600, result: '590', state: 'holds' },
  { slots: 600, result: '12', state: 'unknown' },
])('a killed replica answers $result to a read that took $slots slots: $state', ({ slots, result, state }) => {
  const { clients, now, write, finish, loseReplies } = startLog();
  loseReplies();
  write(10);
  clients.recordCall(reader, reader, 1, 'get a', now(reader));
  write(slots);
  clients.recordAnswer(reader, 1, result, now(reader));
  write(2);
  expect(finish()).toBe(state);
});

test.each([
  { seen: 10, state: 'holds' },
  { seen: 9, state: 'violated' },
])('a read of slot $seen, after a killed replica has shown slot 10: $state', ({ seen, state }) => {
  const { clients, now, write, finish, loseReplies } = startLog();
  loseReplies();
  write(10);
  write(2, { isAnswered: false });
  clients.recordCall(reader, reader, 1, 'get a', now(reader));
  clients.recordAnswer(reader, 1, '10', now(reader));
  clients.recordCall(reader, reader, 2, 'get a', now(reader));
  clients.recordServedRead(reader, 2, seen + 1, now(r0));
  clients.recordAnswer(reader, 2, `${seen}`, now(reader));
  expect(finish()).toBe(state);
});

test.each([
  { slots: 100, result: '90', state: 'violated' },
  { slots: 600, result: '590', state: 'unknown' },
  { slots: 600, result: '609', state: 'unknown' },
])('a killed replica answers $result before it is written, reported $slots slots late: $state', (row) => {
  const { clients, now, write, finish, loseReplies } = startLog();
  loseReplies();
  write(10);
  clients.recordCall(reader, reader, 1, 'get a', now(reader));
  const answered = now(reader);
  write(row.slots);
  clients.recordAnswer(reader, 1, row.result, answered);
  expect(finish()).toBe(row.state);
});

test.each([
  { seen: 610, state: 'holds' },
  { seen: 609, state: 'unknown' },
])('a read of slot $seen, after a killed replica has shown slot 610 to an old read: $state', ({ seen, state }) => {
  const { clients, now, write, finish, loseReplies } = startLog();
  loseReplies();
  write(10);
  clients.recordCall(reader, reader, 1, 'get a', now(reader));
  write(600);
  write(2, { isAnswered: false });
  clients.recordAnswer(reader, 1, '610', now(reader));
  clients.recordCall(reader, reader, 2, 'get a', now(reader));
  clients.recordServedRead(reader, 2, seen + 1, now(r0));
  clients.recordAnswer(reader, 2, `${seen}`, now(reader));
  expect(finish()).toBe(state);
});

test('the only read of an idle client, answered by a killed replica and reported late, holds', () => {
  const { clients, now, write, finish, loseReplies } = startLog();
  loseReplies();
  write(600);
  clients.recordCall(reader, reader, 1, 'get a', now(reader));
  const answered = now(reader);
  write(200);
  clients.recordAnswer(reader, 1, '599', answered);
  expect(finish()).toBe('holds');
});
