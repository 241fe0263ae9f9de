/**
 * Waits until nodes have answered `init`. A node may first ask a service or a peer, and no step of a schedule delivers
 * those messages. So they are delivered unasked, but only while such a node is idle: the messages of a node that
 * answers without them stay in flight.
 */
import type { ClusterState, HuntedNode, InFlight } from './cluster-state.js';
import { type Timing, unseenTimerMs } from './timing.js';

type NodeStart = {
  readonly cluster: ClusterState;
  /** The nodes that were just sent `init`. */
  readonly nodes: readonly HuntedNode[];
  /** The messages that were in flight before. They belong to the schedule. */
  readonly olderMessages: ReadonlySet<InFlight>;
  readonly limitMs: number;
  readonly timing: Timing;
  readonly deliver: (message: InFlight) => Promise<void>;
  readonly waitForSilence: (node: HuntedNode) => Promise<void>;
  /** Resolves when a program prints or exits, or after `limitMs`. */
  readonly waitForChange: (limitMs: number) => Promise<void>;
};

/** An idle node may only be asleep. It gets this long to answer by itself, until one has proved to need messages. */
const graceMs = 500;
/** After this long, older messages are delivered too. A peer may need one of them before it can answer. */
const olderMessagesAfterMs = 1_000;
const lookIntervalMs = 50;

export const isStarting = ({ program, isReady }: HuntedNode): boolean => program !== null && !isReady;

/**
 * Resolves to the first node that has exited or is late, or to null. A node that may be waiting for a dead peer is left
 * to it, and is waited for again when the last peer restarts.
 */
export async function waitForInit(start: NodeStart): Promise<HuntedNode | null> {
  const { cluster, nodes, olderMessages, limitMs, timing, deliver, waitForSilence, waitForChange } = start;
  const sinceMs = performance.now();
  const elapsedMs = (): number => performance.now() - sinceMs;
  // As in `host`, a node gets no message before it has sent one, since it may not know its name yet.
  const isMute = (node: HuntedNode): boolean => isStarting(node) && !node.hasSent;
  while (nodes.some(isMute) && !cluster.isFlooded && elapsedMs() < limitMs) await waitForChange(limitMs - elapsedMs());
  const mute = nodes.find((node) => isMute(node) || (node.program === null && !node.isReady));
  if (mute !== undefined) return mute;
  const kind = nodes.some(({ incarnation }) => incarnation > 1) ? 'restart' : 'first start';
  const graceEndMs = timing.waitingStarts.has(kind) ? 0 : elapsedMs() + graceMs;
  while (nodes.some(isStarting) && elapsedMs() < graceEndMs) await waitForChange(graceEndMs - elapsedMs());
  if (nodes.some(isStarting)) timing.waitingStarts.add(kind);
  const idleMs = elapsedMs();
  await Promise.all(nodes.map(waitForSilence));
  // Processes start in any order, and that must not change the run.
  const placeOf = ({ from }: InFlight): number => nodes.findIndex(({ name }) => name === from);
  if (kind === 'first start') cluster.inFlight.sort((one, other) => placeOf(one) - placeOf(other));

  const lacksPeer = (): boolean =>
    cluster.nodes.some((node) => node.program === null || (isStarting(node) && node.mayLackMessage));
  while (cluster.nodes.some(isStarting) && !cluster.isOver && elapsedMs() < idleMs + limitMs) {
    const isOldDue = elapsedMs() - idleMs > olderMessagesAfterMs;
    const message = cluster.inFlight.find((each) => cluster.isUp(each.to) && (isOldDue || !olderMessages.has(each)));
    if (message !== undefined) await deliver(message);
    else if (lacksPeer() && (!nodes.some(isStarting) || elapsedMs() - idleMs >= unseenTimerMs(timing))) break;
    else await waitForChange(lookIntervalMs);
    await Promise.all(nodes.map(waitForSilence));
  }
  const ended = nodes.find(({ program, isReady }) => program === null && !isReady);
  if (ended !== undefined) return ended;
  return cluster.isOver || lacksPeer() ? null : (cluster.nodes.find(isStarting) ?? null);
}
