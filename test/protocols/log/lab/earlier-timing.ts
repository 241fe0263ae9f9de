/**
 * A negative control: the nodes of fixed-timing.ts, which also lack the rules that find a dead or unreachable leader
 * quickly.
 */
import type { Effect, Input } from '../../../../src/paxos/effect.js';
import type { CreateMachine } from '../../../../src/paxos/machine-options.js';
import { update } from '../../../../src/collections/update.js';
import type { LogClient } from '../../../../src/protocols/log/core/client/client.js';
import { createReplicaMachine, type LogNode } from '../../../../src/protocols/log/core/replica.js';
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
