/** A client that never reports must not fill the checker's memory. Beyond a limit, the verdict is unknown. */
import { expect, test } from 'vitest';
import { ClientChecker, unreportedCallsMax } from '../../../../src/protocols/log/check/clients.js';
import { LogReplay } from '../../../../src/protocols/log/check/replay.js';
import { SlotLedger } from '../../../../src/protocols/slots/check/slots.js';
import { Clocks } from '../../../../src/checker/verdict/clocks.js';
import { Violations } from '../../../../src/checker/verdict/violations.js';
import { small } from '../../../checker/trace-script.js';
import { c3, command, r0 } from './log-script.js';

const origin = { node: r0, incarnation: 1, sequence: 0, atMs: 0 };
const ignore = (): void => {};

test.each([
  ['that a replica received from the client', true],
  ['that show only in the log, after a kill', false],
])('requests %s are kept up to a limit', (_how, isReceived) => {
  const violations = new Violations(small);
  const listener = { onExecuted: ignore, onSlotExecuted: ignore, onMalformedSlot: ignore, onReusedNumber: ignore };
  const settings = { app: 'kv', window: 8, snapshotEvery: 1_000 } as const;
  const replay = new LogReplay(new SlotLedger(), settings, () => -1, { ...listener, onSnapshot: ignore });
  const clients = new ClientChecker(violations, replay, new Clocks(), 'kv', ignore);
  clients.recordKill(r0);
  const request = (sequence: number): void => {
    if (isReceived) clients.inferCalls(c3, 7, command(sequence, 'put a 1'), origin);
    const executed = { session: 7, sequence, acknowledgedUpTo: sequence - 1, operation: 'put a 1' };
    clients.recordExecutedCommand({
      slot: sequence,
      command: executed,
      result: 'ok',
      isReported: true,
      node: r0,
      origin,
    });
  };
  for (let sequence = 1; sequence <= unreportedCallsMax; sequence++) request(sequence);
  expect(clients.unknownCount).toBe(0);
  request(unreportedCallsMax + 1);
  expect(clients.unknownCount).toBe(1);
  // The first request is forgotten, so a wrong answer to it goes unnoticed.
  clients.recordCall(c3, 7, 1, 'put a 1', origin);
  clients.recordAnswer(7, 1, 'wrong', origin);
  expect(violations.violations).toEqual([]);
});
