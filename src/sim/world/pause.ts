/**
 * The pause of a simulated cluster. Virtual time stands still by itself while nobody runs an event. This file makes the
 * rest as in a live pause: disks finish their writes at once, and each waiting message has its fate in the trace.
 */
import type { Heap } from '../../collections/heap.js';
import { drawDeliveryDelays } from '../../faults/fate.js';
import { isSameMessageKey, type ReleaseAction } from '../../faults/held-messages.js';
import type { Pace } from '../../faults/pace.js';
import type { FaultSettings, RuleMessageType } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Timer } from '../../paxos/effect.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import type { TimedEvent } from '../../schema/preset.js';
import type { DueTimes } from '../../views/trace/pause-step.js';
import { isPartOfWave } from '../../views/trace/steps.js';
import { ruleMessageTypeOf } from '../../views/words/json-words.js';
import { ruleTypeName } from '../../views/words/message-words.js';
import { completeSync, deliverDatagram, isDown, isUp, type SimulatedNodes } from './nodes.js';
import type { Datagram, DeliveryFault } from './process.js';

/** `deliveryFault` is the fault that the trace has yet to report. */
type DueDatagram = { readonly type: 'datagram'; readonly datagram: Datagram; deliveryFault: DeliveryFault | null };

export type DueEvent =
  | DueDatagram
  | { readonly type: 'timer'; readonly node: NodeId; readonly incarnation: number; readonly timer: Timer }
  | { readonly type: 'sync'; readonly node: NodeId; readonly incarnation: number }
  /** A planned fault or request of the preset. */
  | { readonly type: 'plan'; readonly event: TimedEvent }
  | { readonly type: 'call'; readonly call: () => void };

const lost: DeliveryFault = { fate: 'lost', delayMs: 0 };

export class WorldPause {
  isPaused = false;
  /** The types of message to pause at. */
  awaitedTypes: readonly RuleMessageType[] = [];
  /** The type of the awaited message that was just sent. The pause begins when the current event is over. */
  #cause: RuleMessageType | null = null;

  constructor(
    private readonly nodes: SimulatedNodes,
    private readonly heap: Heap<DueEvent>,
  ) {}

  pause(cause: RuleMessageType | null): void {
    this.isPaused = true;
    const messageType = cause && ruleTypeName(cause);
    this.nodes.trace.writeSupervisorRecord({ kind: 'pause', change: 'paused', runningMs: null, messageType });
    this.settle();
  }

  resume(): void {
    this.isPaused = false;
    this.nodes.trace.writeSupervisorRecord({ kind: 'pause', change: 'resumed', runningMs: null, messageType: null });
  }

  noteSent({ message }: Datagram): void {
    if (this.awaitedTypes.length === 0 || this.isPaused) return;
    const type = ruleMessageTypeOf(message);
    if (!this.awaitedTypes.includes(type)) return;
    this.awaitedTypes = [];
    this.#cause = type;
  }

  /** Call it after each event and each request. */
  settle(): void {
    const cause = this.#cause;
    this.#cause = null;
    if (cause !== null) this.pause(cause);
    if (!this.isPaused) return;
    for (let isWriting = true; isWriting;) {
      const syncs = this.heap.take((due) => due.type === 'sync');
      for (const due of syncs) if (due.type === 'sync') completeSync(this.nodes, due.node, due.incarnation);
      isWriting = syncs.length > 0;
    }
    this.#take(({ datagram }) => isDown(this.nodes, datagram.to));
    const isReceived = ({ datagram }: DueDatagram): boolean => isUp(this.nodes, datagram.to);
    for (const { datagram } of this.#take((due) => isReceived(due) && due.deliveryFault?.fate === 'lost'))
      deliverDatagram(this.nodes, datagram, lost);
    for (const { due } of this.#waiting()) if (isReceived(due)) this.#reportDelivery(due);
  }

  /** New faults reach the messages that wait. */
  applyFaults(settings: FaultSettings, pace: Pace): void {
    for (const { due } of this.#waiting()) {
      const { key, to, message } = due.datagram;
      const copy = { key, to, type: ruleMessageTypeOf(message) };
      if (drawDeliveryDelays(settings, pace, copy).length === 0) due.deliveryFault = lost;
    }
  }

  /** Messages wait in the process of their receiver, and end with it. */
  forgetMessagesTo(node: NodeId): void {
    this.#take(({ datagram }) => datagram.to === node);
  }

  /** Returns all that is under way, in the order in which it is due. */
  dueEvents(): readonly { readonly atMs: number; readonly item: DueEvent }[] {
    return this.heap.sorted();
  }

  /** Returns when the things are due that a step looks out for. */
  dueTimes(): DueTimes {
    const events = this.dueEvents();
    const isOfWave = ({ datagram: { message, from, to }, deliveryFault }: DueDatagram): boolean =>
      isPartOfWave(message.type) && from !== to && isUp(this.nodes, to) && deliveryFault?.fate !== 'lost';
    return {
      nextAtMs: events[0]?.atMs ?? null,
      faultAtMs: events.find(({ item }) => item.type === 'plan')?.atMs ?? null,
      waveAtMs: events.flatMap(({ atMs, item }) => (item.type === 'datagram' && isOfWave(item) ? atMs : [])),
    };
  }

  /**
   * Delivers, drops or duplicates one copy of a message that is on its way to `node`. Returns false if there is none.
   * It also works outside a pause, and leaves all other events where they are.
   */
  release(node: NodeId, key: MessageKey, how: ReleaseAction): boolean {
    const copies = this.#waiting().filter(
      ({ due }) => due.datagram.to === node && isSameMessageKey(due.datagram.key, key),
    );
    const [copy] = copies;
    if (copy === undefined) return false;
    const { datagram } = copy.due;
    for (const { due } of copies) this.#reportDelivery(due);
    if (how === 'duplicate') {
      this.heap.push(copy.atMs, { ...copy.due });
      this.#reportFate(datagram, { fate: 'duplicated', delayMs: 0 });
    } else {
      this.#take((due) => due === copy.due);
      if (how === 'drop') this.#reportFate(datagram, lost);
      else deliverDatagram(this.nodes, datagram, null);
    }
    return true;
  }

  /** Reports ahead of its arrival that a message is delayed or duplicated. */
  #reportDelivery(due: DueDatagram): void {
    if (due.deliveryFault === null || due.deliveryFault.fate === 'lost') return;
    this.#reportFate(due.datagram, due.deliveryFault);
    due.deliveryFault = null;
  }

  #reportFate({ to, key }: Datagram, fault: DeliveryFault): void {
    this.nodes.byProcessKey.get(to)?.process?.reportFate(key, fault);
  }

  #waiting(): readonly { readonly atMs: number; readonly due: DueDatagram }[] {
    return this.dueEvents().flatMap(({ atMs, item }) => (item.type === 'datagram' ? { atMs, due: item } : []));
  }

  #take(isMeant: (due: DueDatagram) => boolean): readonly DueDatagram[] {
    return this.heap.take((due) => due.type === 'datagram' && isMeant(due)).filter((due) => due.type === 'datagram');
  }
}
