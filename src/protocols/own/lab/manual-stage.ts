/**
 * A stage without a clock of its own: nothing happens until a director delivers a message, fires a timer or crashes a
 * node. Whatever it does could also happen to real processes that are slow enough. A timer may fire late, but never
 * early, and the timers of one node keep their order. What the protocol's assumptions rule out does not happen.
 */
import { createHeap } from '../../../collections/heap.js';
import { retainItems } from '../../../collections/update.js';
import { hashNumbers, type Random, seededRandom } from '../../../faults/random.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { Timer } from '../../../paxos/effect.js';
import { goalWithinMs } from '../../../schema/protocol-finding.js';
import {
  completeSync,
  createNodes,
  deliverDatagram,
  endNode,
  expireTimer,
  isDown,
  restartNode,
  type SimulatedNodes,
  startAllNodes,
} from '../../../sim/world/nodes.js';
import type { Datagram } from '../../../sim/world/process.js';
import { loopbackPace } from '../../../sim/world/world.js';
import { AssumedLinks } from './assumed-links.js';
import { crashedMaxOf } from './protocol-faults.js';
import type { Stage, StageOptions } from './stage.js';

/** Yields after each event that it causes. Once it returns, the faults are over. */
export type Director = (stage: ManualStage) => Iterator<void, void>;

export type PendingTimer = {
  readonly node: NodeId;
  readonly incarnation: number;
  readonly timer: Timer;
  readonly afterMs: number;
  readonly dueAtMs: number;
};

type Timing = {
  /** How long a delivery or a crash takes: 1 ms, unless the director keeps the times of a recording. */
  readonly moveMs?: number;
  readonly watchesAfterWork?: boolean;
  /** Timers up to this length excuse no stall. */
  readonly fairTimerMs?: number;
  /** Whether no message overtakes another in the calm. */
  readonly keepsOrder?: boolean;
};

/** A longer timer never fires at a director's wish. Otherwise a timeout that doubles would outgrow the clock. */
const firedAfterMsMax = 60_000;
/** A node may count many ticks, or ignore many old timers, before it acts. */
const silentTimersMax = 100;
/** Many timeouts in a row may make nodes wait so long that they have too few tries left to reach their goal. */
const fairTimeoutMs = goalWithinMs / 10;

export class ManualStage implements Stage {
  readonly nodes: SimulatedNodes;
  readonly watchesAfterWork: boolean;
  cutOffReason: string | null = null;
  /** What the nodes have sent since the director last emptied this list. */
  readonly sent: Datagram[] = [];
  /** Each node's timers, in the order in which they are due. */
  readonly #timers = new Map<NodeId, PendingTimer[]>();
  readonly #unsynced: { readonly node: NodeId; readonly incarnation: number }[] = [];
  /** The events after the faults, when messages and timers come on time. */
  readonly #calm = createHeap<Datagram | PendingTimer>();
  /** Null if the protocol assumes nothing of its links. */
  readonly #links: AssumedLinks | null;
  readonly #random: Random;
  readonly #moves: Iterator<void, void>;
  #nowMs = 0;
  #eventCount = 0;
  #lastFaultMs = Number.POSITIVE_INFINITY;
  #longestTimeoutMs = 0;
  #isCalm = false;
  #latestArrivalMs = 0;
  #released: readonly Datagram[] = [];
  readonly #latestTimers = new Map<NodeId, PendingTimer>();

  /** Without `calmsDown`, the run ends with the director's last move. */
  constructor(
    readonly options: StageOptions,
    director: Director,
    private readonly calmsDown: boolean,
    private readonly timing: Timing = {},
  ) {
    this.watchesAfterWork = timing.watchesAfterWork ?? false;
    this.#random = seededRandom(hashNumbers(options.seed, 0xca13));
    const { assumptions } = options;
    const isAssumed = assumptions.orderedLinks || assumptions.noLoss || assumptions.noDuplicates;
    this.#links = isAssumed ? new AssumedLinks(assumptions) : null;
    this.nodes = createNodes(options, {
      nowMs: () => this.#nowMs,
      sendDatagram: (datagram) => this.#send(datagram),
      setTimer: (node, incarnation, timer, afterMs) =>
        this.#setTimer({ node, incarnation, timer, afterMs, dueAtMs: this.#nowMs + afterMs }),
      startSync: (node, incarnation) => this.#unsynced.push({ node, incarnation }),
      drawSession: () => 0,
    });
    startAllNodes(this.nodes);
    this.#sync();
    this.#moves = director(this);
  }

  nowMs = (): number => this.#nowMs;
  eventCount = (): number => this.#eventCount;
  lastFaultMs = (): number => this.#lastFaultMs;
  nextAtMs = (): number | null => (this.#isCalm ? this.#calm.nextAtMs() : this.#nowMs);
  fairFromMs = (): number =>
    this.calmsDown && this.#longestTimeoutMs <= Math.max(fairTimeoutMs, this.timing.fairTimerMs ?? 0)
      ? this.#lastFaultMs
      : Number.POSITIVE_INFINITY;

  advance(): void {
    if (!this.#isCalm) {
      if (this.#moves.next().done === true) this.#calmDown();
      return;
    }
    const next = this.#calm.pop();
    if (next === null) return;
    this.#nowMs = next.atMs;
    if ('timer' in next.item) this.#fire(next.item);
    else this.#deliver(next.item);
  }

  /** Lets time pass, in which nothing happens. */
  waitUntil(atMs: number): void {
    this.#nowMs = Math.max(this.#nowMs, atMs);
  }

  /** The time for the goal begins. The director may go on, but only as a sound network would. */
  endFaults(): void {
    this.#lastFaultMs = Math.min(this.#lastFaultMs, this.#nowMs);
  }

  /** These messages are not lost, but arrive once the director has returned, if they still can. */
  release(datagrams: readonly Datagram[]): void {
    this.#released = datagrams.filter((datagram) => this.arrivalsUpTo(datagram).length > 0);
  }

  /** Returns the messages that must arrive before this one, and then this one. Empty if it can arrive no more. */
  arrivalsUpTo(datagram: Datagram): readonly Datagram[] {
    return this.#links?.arrivalsUpTo(datagram) ?? [datagram];
  }

  /** Returns the list with the messages of each ordered link in their order. */
  inLinkOrder(datagrams: readonly Datagram[]): readonly Datagram[] {
    return this.#links?.inOrder(datagrams) ?? datagrams;
  }

  /** The message must be the first of its `arrivalsUpTo`. */
  deliver(datagram: Datagram): void {
    this.#nowMs += this.timing.moveMs ?? 1;
    this.#links?.noteDelivered(datagram);
    this.#deliver(datagram);
  }

  hasTimer(node: NodeId): boolean {
    return this.#timersOf(node).some(({ timer }) => !this.options.isCancelled(node, timer));
  }

  /** Returns the node's timers that are not cancelled, in the order in which they are due. */
  timersOf(node: NodeId): readonly PendingTimer[] {
    const timers = this.#timersOf(node);
    retainItems(timers, ({ timer }) => !this.options.isCancelled(node, timer));
    return timers;
  }

  /** Returns the timer that the node has set last, unless it has fired. */
  latestTimerOf(node: NodeId): PendingTimer | undefined {
    return this.#timersOf(node).find((timer) => timer === this.#latestTimers.get(node));
  }

  /** Waits until one of `timersOf` is due, and fires it. */
  fire(pending: PendingTimer): void {
    retainItems(this.#timersOf(pending.node), (timer) => timer !== pending);
    this.waitUntil(pending.dueAtMs);
    this.#fire(pending);
  }

  /** Fires the node's next timer, and with `untilSent` those after it, until the node sends something. */
  *fireTimers(node: NodeId, untilSent: boolean): Generator<void, void> {
    const timers = this.#timersOf(node);
    const sentBefore = this.sent.length;
    for (let left = untilSent ? silentTimersMax : 1; left > 0 && this.sent.length === sentBefore;) {
      const [next] = timers;
      if (next === undefined || next.afterMs > firedAfterMsMax) return;
      timers.shift();
      if (this.options.isCancelled(node, next.timer)) continue;
      left--;
      this.waitUntil(next.dueAtMs);
      this.#fire(next);
      yield;
    }
  }

  mayCrash(node: NodeId): boolean {
    const { assumptions, preset } = this.options;
    const members = preset.configuration.guests?.nodes ?? [];
    if (!members.includes(node)) return true;
    const down = members.filter((each) => isDown(this.nodes, each));
    return !down.includes(node) && down.length < crashedMaxOf(assumptions, members.length);
  }

  /** Kills a node that `mayCrash`, and starts it again on its disk unless it or every node stays down. */
  crash(node: NodeId, staysDown = false): void {
    if (staysDown || this.options.assumptions.noRestarts)
      this.#end(node, () => endNode(this.nodes, node, 'kill', true));
    else this.restart(node, false);
  }

  /** Starts a node that is down or `mayCrash`. */
  restart(node: NodeId, wipe: boolean): void {
    this.#end(node, () => restartNode(this.nodes, node, wipe, true));
  }

  #end(node: NodeId, endProcess: () => void): void {
    this.#nowMs += this.timing.moveMs ?? 1;
    this.#timers.delete(node);
    this.#links?.noteCrash(node);
    endProcess();
    this.#endEvent();
  }

  /** Whatever the director has not delivered is lost, if it may be. */
  #calmDown(): void {
    this.endFaults();
    this.#isCalm = true;
    if (!this.calmsDown) return;
    const arriving = new Set([...this.#released, ...(this.#links?.owed() ?? [])]);
    for (const datagram of this.inLinkOrder([...arriving])) this.#send(datagram);
    for (const pending of [...this.#timers.values()].flat())
      if (!this.options.isCancelled(pending.node, pending.timer)) this.#setTimer(pending);
  }

  #send(datagram: Datagram): void {
    const { baseDelayMinMs, baseDelayMaxMs } = loopbackPace;
    if (this.#isCalm) {
      const drawnMs = this.#nowMs + this.#random.between(baseDelayMinMs, baseDelayMaxMs);
      const atMs = this.timing.keepsOrder === true ? Math.max(drawnMs, this.#latestArrivalMs) : drawnMs;
      this.#latestArrivalMs = atMs;
      this.#calm.push(this.#links?.dueAtMs(datagram, atMs) ?? atMs, datagram);
      return;
    }
    this.#links?.noteSent(datagram);
    this.sent.push(datagram);
  }

  #setTimer(pending: PendingTimer): void {
    if (this.#isCalm) {
      this.#longestTimeoutMs = Math.max(this.#longestTimeoutMs, pending.afterMs);
      this.#calm.push(Math.max(this.#nowMs, pending.dueAtMs), pending);
      return;
    }
    this.#latestTimers.set(pending.node, pending);
    const timers = this.#timersOf(pending.node);
    timers.splice(timers.findLastIndex(({ dueAtMs }) => dueAtMs <= pending.dueAtMs) + 1, 0, pending);
  }

  #timersOf(node: NodeId): PendingTimer[] {
    const timers = this.#timers.get(node) ?? [];
    this.#timers.set(node, timers);
    return timers;
  }

  #deliver(datagram: Datagram): void {
    deliverDatagram(this.nodes, datagram, null);
    this.#endEvent();
  }

  #fire({ node, incarnation, timer }: PendingTimer): void {
    expireTimer(this.nodes, node, incarnation, timer);
    this.#endEvent();
  }

  #endEvent(): void {
    this.#eventCount++;
    this.#sync();
  }

  /** Disks take no time. A crash during a write is the same as one just before or after the step. */
  #sync(): void {
    for (let next = this.#unsynced.shift(); next !== undefined; next = this.#unsynced.shift())
      completeSync(this.nodes, next.node, next.incarnation);
  }
}
