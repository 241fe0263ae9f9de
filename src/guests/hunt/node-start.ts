/**
 * Waits until nodes have answered `init`. A node may first ask a service or a peer, and no step of a schedule delivers
 * those messages. So they are delivered unasked, but only while such a node is idle: the messages of a node that
 * answers at once stay in flight.
 */
import type { HuntedCluster, HuntedNode, InFlight } from './hunted-cluster.js';

type NodeStart = {
  readonly cluster: HuntedCluster;
  /** The nodes that were just sent `init`. */
  readonly nodes: readonly HuntedNode[];
  /** The messages that were in flight before. They belong to the schedule. */
  readonly olderMessages: ReadonlySet<InFlight>;
  readonly limitMs: number;
  /** How long the nodes get if one of their peers is not there. */
  readonly withoutPeerMs: number;
  readonly deliver: (message: InFlight) => Promise<void>;
  readonly waitForSilence: (node: HuntedNode) => Promise<void>;
  /** Resolves when a program prints or exits, or after `limitMs`. */
  readonly waitForChange: (limitMs: number) => Promise<void>;
};

/** After this long, older messages are delivered too. A peer may need one of them before it can answer. */
const olderMessagesAfterMs = 1_000;
const lookIntervalMs = 50;

export const isStarting = ({ program, isReady }: HuntedNode): boolean => program !== null && !isReady;

/**
 * Resolves to the first node that has exited or is late, or to null. A node that may be waiting for a dead peer is left
 * to it, and becomes ready in a later step, if at all.
 */
export async function waitForInit(start: NodeStart): Promise<HuntedNode | null> {
  const { cluster, nodes, olderMessages, limitMs, withoutPeerMs, deliver, waitForSilence, waitForChange } = start;
  const sinceMs = performance.now();
  const elapsedMs = (): number => performance.now() - sinceMs;
  // As in `host`, a node gets no message before it has sent one, since it may not know its name yet.
  const isMute = (node: HuntedNode): boolean => isStarting(node) && !node.hasSent;
  while (nodes.some(isMute) && elapsedMs() < limitMs) await waitForChange(limitMs - elapsedMs());
  const mute = nodes.find((node) => isMute(node) || (node.program === null && !node.isReady));
  if (mute !== undefined) return mute;
  const spokeMs = elapsedMs();
  await Promise.all(nodes.map(waitForSilence));
  // Processes start in any order, and that must not change the run.
  const placeOf = ({ from }: InFlight): number => nodes.findIndex(({ name }) => name === from);
  if (olderMessages.size === 0) cluster.inFlight.sort((one, other) => placeOf(one) - placeOf(other));

  while (cluster.nodes.some(isStarting) && !cluster.isOver && elapsedMs() < limitMs) {
    const isOldDue = elapsedMs() - spokeMs > olderMessagesAfterMs;
    const message = cluster.inFlight.find((each) => cluster.isUp(each.to) && (isOldDue || !olderMessages.has(each)));
    if (message !== undefined) await deliver(message);
    else if (!nodes.some(isStarting) || (lacksPeer(start) && elapsedMs() - spokeMs >= withoutPeerMs)) break;
    else await waitForChange(lookIntervalMs);
    await Promise.all(nodes.map(waitForSilence));
  }
  const ended = nodes.find(({ program, isReady }) => program === null && !isReady);
  if (ended !== undefined) return ended;
  return cluster.isOver || lacksPeer(start) ? null : (nodes.find(isStarting) ?? null);
}

/** Whether another node is dead, or is itself still waiting since an earlier step. */
const lacksPeer = ({ cluster, nodes }: NodeStart): boolean =>
  cluster.nodes.some((node) => !nodes.includes(node) && (node.program === null || !node.isReady));
