/** Lets the first members of a replicated log form their cluster in a manual world. */
import { logSettingsOf } from '../../../../paxos/layout.js';
import { nodesStartedLater, type Preset } from '../../../../schema/preset.js';
import type { Message } from '../../../../paxos/message.js';
import { type ManualWorld, type PendingTimer, removeItem } from '../../../../sim/world/manual-world.js';
import { deliverDatagram } from '../../../../sim/world/nodes.js';
import type { Datagram } from '../../../../sim/world/process.js';
import { retainItems } from '../../../../collections/update.js';

const bootstrapMessageTypes: ReadonlySet<Message['type']> = new Set(['join', 'join-reply'] as const);

/** Whether a first member starts late. The cluster is then founded by the scenario's own commands. */
export function hasLateMember(preset: Preset): boolean {
  const late = nodesStartedLater(preset);
  return logSettingsOf(preset.configuration).members.some((node) => late.has(node));
}

/**
 * Bootstraps a log by delivering the probes, and the messages between the initial members. No message of the bootstrap
 * remains in flight.
 */
export function bootstrapCluster(world: ManualWorld): void {
  const members = new Set(world.nodes.options.preset.configuration.log?.members);
  const isFounding = ({ from, to, message }: Datagram): boolean =>
    message.type === 'bootstrap-probe' ||
    message.type === 'bootstrap-empty' ||
    (bootstrapMessageTypes.has(message.type) && members.has(from) && members.has(to));
  for (let next = world.inFlight.find(isFounding); next !== undefined; next = world.inFlight.find(isFounding)) {
    removeItem(world.inFlight, next);
    deliverDatagram(world.nodes, next, null);
  }
  const isAsking = ({ node, timer }: PendingTimer): boolean => timer.type === 'join-resend' && members.has(node);
  retainItems(world.inFlight, ({ message, to }) => message.type !== 'join-reply' && members.has(to));
  retainItems(world.timers, (pending) => !isAsking(pending));
}
