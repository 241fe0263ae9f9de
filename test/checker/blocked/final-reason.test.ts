/**
 * The reason for a missing decision, after the run has ended. It must be the obstacle before the shutdown, not the
 * shutdown itself.
 */
import { describe, expect, test } from 'vitest';
import { FinalBlockedReason } from '../../../src/checker/blocked/blocked-reason.js';
import { type Decree, decreeNumber } from '../../../src/paxos/ballot.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { a2, a3, a4, decree, l5, p0, TraceScript } from '../trace-script.js';

/** All nodes are running, l5 is elected, and p0 has prepared 1.0. */
function begun(): TraceScript {
  const script = new TraceScript();
  for (const node of [0, 1, 2, 3, 4, 5, 6]) {
    script.process(node as never, { type: 'ready', port: 9000 + node, disk: '0000000000000001', canVote: true });
  }
  script.acts(l5, { type: 'elected', election: 1 });
  script.hears(a2, script.prepares('1.0', 'x'));
  return script;
}

const closed = (script: TraceScript): TraceScript => {
  for (const node of [p0, a2, a3, a4, l5]) script.process(node, { type: 'ending', how: 'stop', isShutdown: true });
  for (const node of [p0, a2, a3, a4, l5]) script.exits(node);
  return script.supervisor({ kind: 'end', reason: 'over' });
};

const down = 'a3 and a4 are down. Only 1 of 3 acceptors can vote, but a quorum needs 2';

function obstacleInHindsight(records: readonly TraceRecord[], of: Decree): string | null {
  const finalReason = new FinalBlockedReason(of);
  for (const record of records) finalReason.fold(record);
  return finalReason.reasonText(null);
}

describe('the final reason', () => {
  test('ignores nodes that were stopped at the end of the run', () => {
    expect(obstacleInHindsight(closed(begun()).records, decree)).toBeNull();
  });

  test('is the obstacle that existed before the shutdown', () => {
    expect(obstacleInHindsight(closed(begun().exits(a3).exits(a4)).records, decree)).toBe(down);
  });

  test('includes nodes that were killed just before the end', () => {
    const killed = (script: TraceScript, node: typeof a3) =>
      script.process(node, { type: 'ending', how: 'kill' }).exits(node);
    expect(obstacleInHindsight(closed(killed(killed(begun(), a3), a4)).records, decree)).toBe(down);
  });

  test('is the last obstacle in a truncated recording', () => {
    expect(obstacleInHindsight(begun().exits(a3).exits(a4).records, decree)).toBe(down);
  });

  test('for an earlier decree ignores events after the next decree was opened', () => {
    const script = begun()
      .supervisor({ kind: 'decree', decree: decreeNumber(1) })
      .exits(a3)
      .exits(a4);
    expect(obstacleInHindsight(script.records, decree)).toBeNull();
    expect(obstacleInHindsight(script.records, decreeNumber(1))).toBe(down);
  });
});
