/**
 * An outage, for programs with timers: one node is cut off for so long that the timers of the others run out. Random
 * delays cannot do this, since they last for a number of commands, and an election timeout lasts for seconds.
 */
import type { Random } from '../../faults/random.js';
import type { HuntCommand } from './command.js';
import type { InFlight } from './cluster-state.js';
import type { HuntedCluster } from './hunted-cluster.js';

export type Outage = {
  readonly cluster: HuntedCluster;
  readonly random: Random;
  /** Plays a command. Returns false if it is impossible. */
  readonly play: (command: HuntCommand) => Promise<boolean>;
  /** Returns a request of a free client to this node, or null if all clients are waiting. */
  readonly requestTo: (node: string) => HuntCommand | null;
  readonly shouldStop: () => boolean;
};

/**
 * The outage lasts this many times as long as the longest pause that we have seen. That pause ended with the quickest
 * of several timers, and election timeouts commonly range up to twice their minimum.
 */
const pausesPerOutage = 2;
const requestsPerPhase = 16;
/** A program may answer a request only after its next heartbeats. We wait for this many timers. */
const waitsPerRequestMax = 3;

/** The messages from and to the node are only delayed, so an outage needs neither of the faults `loss` and `kill`. */
export async function playOutage({ cluster, random, play, requestTo, shouldStop }: Outage): Promise<void> {
  const names = cluster.nodes.map(({ name }) => name);
  const anyOf = (nodes: readonly string[]): string => nodes[random.between(0, nodes.length - 1)] ?? '';
  // The node that sends on its own is most likely the leader.
  let cutOff: string | null = (random.between(0, 3) > 0 ? cluster.lastSpontaneousSender : null) ?? anyOf(names);
  const mayPass = ({ from, to }: InFlight): boolean =>
    cluster.isUp(to) && (from === to || (from !== cutOff && to !== cutOff));
  const deliverAll = async (): Promise<void> => {
    for (
      let next = cluster.inFlight.find(mayPass);
      next !== undefined && !shouldStop();
      next = cluster.inFlight.find(mayPass)
    )
      if (!(await play({ type: 'deliver', from: next.from, to: next.to, words: next.words }))) return;
  };
  const waitingFor = (isNode: (name: string) => boolean): number =>
    cluster.clients.filter(({ pendingTarget }) => pendingTarget !== null && isNode(pendingTarget.name)).length;
  const sendRequests = async (count: number, nodes: readonly string[]): Promise<void> => {
    for (let left = count; left > 0 && !shouldStop(); left--) {
      const request = requestTo(anyOf(nodes));
      const waiting = waitingFor((name) => name !== cutOff);
      if (request === null || !(await play(request))) continue;
      await deliverAll();
      for (let waits = 0; waits < waitsPerRequestMax && waitingFor((name) => name !== cutOff) > waiting; waits++) {
        if (shouldStop() || !(await play({ type: 'wait' }))) break;
        await deliverAll();
      }
    }
  };

  const untilMs = performance.now() + pausesPerOutage * cluster.longestPauseMs;
  do await deliverAll();
  while (performance.now() < untilMs && !shouldStop() && (await play({ type: 'wait' })));
  const others = names.filter((name) => name !== cutOff);
  await sendRequests(requestsPerPhase, others);
  // The node that is cut off comes last: by then it has missed something, and it may keep all clients waiting.
  await sendRequests(requestsPerPhase, [cutOff]);
  cutOff = null;
  await deliverAll();
  await sendRequests(requestsPerPhase, names);
}
