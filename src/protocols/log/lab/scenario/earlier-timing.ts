/**
 * The nodes of a log with the elections and resends of release 31cd1346f. They differ from those of the next
 * release (fixed-timing.ts) as described below.
 */
import type { Effect, Input } from '../../../../paxos/effect.js';
import type { CreateMachine } from '../../../../paxos/machine-options.js';
import { update } from '../../../../collections/update.js';
import type { LogClient } from '../../core/client/client.js';
import { createReplicaMachine, type LogNode } from '../../core/replica.js';
import { stepFixedClient, stepFixedReplica } from './fixed-timing.js';

export const createEarlierMachine: CreateMachine = (options) =>
  createReplicaMachine(options, undefined, { stepReplica, stepClient });

/**
 * Any accept defers the election timeout. A leader waits for votes forever, but steps down at the first check without
 * replies. A new leader tells no client.
 */
function stepReplica(node: LogNode, input: Input): Effect[] {
  const { leadership, self } = node.replica;
  const { hasHeardAccept } = leadership;
  const effects = stepFixedReplica(node, input);
  if (input.type === 'timer' && input.timer.type === 'catch-up')
    update(leadership, { hasHeardAccept, isTickShort: true });
  if (node.replica.leader === null) return effects;
  update(node.replica.leader, { voteWait: null, lackedRepliesAtLastCheck: true });
  return effects.filter(
    (effect) => effect.type !== 'send' || effect.message.type !== 'redirect' || effect.message.leader !== self,
  );
}

/** A read is never resent as a command, and the first three rounds of resends go only to a known leader. */
function stepClient(client: LogClient, input: Input): Effect[] {
  const { connection, outstanding } = client;
  const effects = stepFixedClient(client, input);
  if (input.type !== 'timer' || input.timer.type !== 'operation-retry') return effects;
  for (const operation of outstanding.operationRing) if (operation !== null) operation.resendCount = 0;
  if (connection.unansweredRounds >= 4 || !connection.isLeaderKnown) return effects;
  return effects.map((effect) => (effect.type === 'send' ? { ...effect, to: [connection.leader] } : effect));
}
