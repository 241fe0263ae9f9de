/** Returns the protocol events of a single step. */
import type { Effect, Input } from '../../src/paxos/effect.js';
import { appendProtocolEvents } from '../../src/schema/facts.js';
import type { ProtocolEvent } from '../../src/schema/trace.js';

export function factsOf(
  input: Input,
  effects: readonly Effect[],
  cutOff: readonly Effect[] = [],
): readonly ProtocolEvent[] {
  const facts: ProtocolEvent[] = [];
  appendProtocolEvents(facts, input, { effects, cutOff });
  return facts;
}
