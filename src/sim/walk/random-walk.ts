/**
 * A random walk over a cluster. Each step makes one process act, and then delivers the resulting messages. Some links
 * are cut, and the cuts change now and then. A message that cannot get through is lost or delayed.
 */
import type { NodeId } from '../../paxos/ballot.js';
import type { Timer } from '../../paxos/effect.js';
import type { MessageType } from '../../paxos/message.js';
import type { Random } from '../../faults/random.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import { formatList } from '../../views/words/words.js';
import { pick } from '../schedules/faults.js';
import {
  initialStatusOf,
  MessageCombinations,
  type ProcessStatus,
  type ReceiverRole,
  updateStatus,
} from './message-combinations.js';
import {
  type InFlightMessage,
  ManualCluster,
  type ManualClusterOptions,
  type ManualProcess,
} from './manual-cluster.js';

/** Selects the messages that are delivered in one step. */
export type DeliveryFilter = {
  /** Message types that are lost, from any sender. */
  readonly lostTypes?: readonly MessageType[];
  isDelivered?(inFlight: InFlightMessage): boolean;
  /** Whether to deliver this message even if the connectivity does not allow it. */
  ignoresConnectivity?(inFlight: InFlightMessage): boolean;
};

/** Maximum number of deliveries in one step of the walk, since two nodes could answer each other forever. */
const deliveriesPerStepMax = 400;
const delayedMessagesMax = 60;
const duplicateChanceOneIn = 20;

export type WalkOptions = Omit<ManualClusterOptions, 'onRecord'> & {
  readonly onRecord: (record: TraceRecord) => void;
  /** The role in which a node other than a client starts. */
  readonly initialRoleOf: (node: NodeId) => ReceiverRole;
};

export class RandomWalk {
  readonly cluster: ManualCluster;
  readonly random: Random;
  readonly messageCombinations = new MessageCombinations();
  /** Messages that were not delivered at first and may still arrive. */
  readonly delayedMessages: InFlightMessage[] = [];
  readonly stepDescriptions: string[] = [];
  eventCount = 0;
  /** One above the highest decided slot. */
  slotCount = 0;
  readonly #statuses = new Map<ManualProcess, ProcessStatus>();
  /** Whether a link is cut, by index of the sender, then of the receiver. */
  readonly #isDisconnected: boolean[][];
  readonly #initialRoleOf: WalkOptions['initialRoleOf'];
  readonly #clients: ReadonlySet<NodeId>;
  /** Message types that are lost until the connectivity changes. */
  #lostTypes: readonly MessageType[] = [];
  /** A message that cannot get through is normally lost. One in this many is kept and delivered later. */
  readonly #delayedOneIn: number;

  constructor(options: WalkOptions) {
    const { preset, random } = options;
    const { clients } = preset.configuration;
    this.random = random;
    this.#initialRoleOf = options.initialRoleOf;
    this.#clients = new Set(clients);
    this.#delayedOneIn = pick(random, [2, 5, 1000]);
    this.cluster = new ManualCluster({
      ...options,
      onRecord: (record, manualProcess) => {
        if (record.kind === 'step' && manualProcess !== null) {
          for (const effect of record.effects)
            if (effect.type === 'decide') this.slotCount = Math.max(this.slotCount, effect.decree + 1);
          this.#updateStatus(manualProcess, record);
        }
        options.onRecord(record);
      },
    });
    this.#isDisconnected = this.cluster.manualProcesses.map(() => this.cluster.manualProcesses.map(() => false));
  }

  statusOf(manualProcess: ManualProcess): ProcessStatus | null {
    return manualProcess.runner === null ? null : (this.#statuses.get(manualProcess) ?? null);
  }

  /** Returns true with a probability of 1 / `count`. */
  chanceOneIn(count: number): boolean {
    return this.random.between(1, count) === 1;
  }

  pick<Item>(items: readonly Item[]): Item {
    return pick(this.random, items);
  }

  isLeader(manualProcess: ManualProcess): boolean {
    return this.statusOf(manualProcess)?.role === 'leader';
  }

  isCandidateOrLeader(manualProcess: ManualProcess): boolean {
    const posture = this.statusOf(manualProcess)?.role;
    return posture === 'leader' || posture === 'candidate';
  }

  /** Tells the checker that a second cluster bootstraps. `strangers` are the processes left over from the first. */
  restartChecker(strangers: readonly ManualProcess[]): void {
    this.cluster.recordSecondCluster(strangers);
  }

  canReceiveFrom(to: ManualProcess, from: ManualProcess): boolean {
    return this.#isDisconnected[from.index]?.[to.index] !== true;
  }

  /** Sets which links are cut, and which message types are lost. Links to and from clients always work. */
  setConnectivity(
    isDeaf: (from: ManualProcess, to: ManualProcess) => boolean,
    lost: readonly MessageType[] = [],
  ): void {
    this.#lostTypes = lost;
    for (const from of this.cluster.manualProcesses) {
      const row = this.#isDisconnected[from.index];
      if (row === undefined) continue;
      for (const to of this.cluster.manualProcesses) {
        row[to.index] = !this.#clients.has(from.node) && !this.#clients.has(to.node) && isDeaf(from, to);
      }
    }
  }

  /** Delivers all messages in flight, including those sent in response. Messages on cut links are lost or delayed. */
  deliverAll(deliveryFilter: DeliveryFilter = {}): void {
    const { inFlightMessages } = this.cluster;
    for (let at = 0; at < inFlightMessages.length && at < deliveriesPerStepMax; at++) {
      const inFlight = inFlightMessages[at];
      if (inFlight === undefined) break;
      const isHeard = this.#passes(inFlight, deliveryFilter) && this.deliverMessage(inFlight);
      // A delivered message sometimes arrives a second time.
      if (!isHeard || this.chanceOneIn(duplicateChanceOneIn)) this.#delayOrDrop(inFlight);
    }
    inFlightMessages.length = 0;
  }

  deliverMessage(inFlight: InFlightMessage): boolean {
    const status = this.#statuses.get(inFlight.to);
    if (status !== undefined) this.messageCombinations.countMessage(inFlight.message, status);
    this.eventCount++;
    return this.cluster.deliverMessage(inFlight);
  }

  /** Returns how often the walk has seen this combination of message and receiver. */
  combinationCountOf({ message, to }: InFlightMessage): number {
    const status = this.#statuses.get(to);
    return status === undefined ? 0 : this.messageCombinations.combinationCountOf(message, status);
  }

  /** Fires the timer. With `isHushed`, the messages that it causes are lost. */
  expireTimer(manualProcess: ManualProcess, type: Timer['type'], isHushed = false): boolean {
    const before = this.cluster.inFlightMessages.length;
    this.eventCount++;
    const isSet = this.cluster.expireTimer(manualProcess, type);
    if (isHushed) this.cluster.inFlightMessages.length = before;
    return isSet;
  }

  #passes(inFlight: InFlightMessage, { lostTypes, isDelivered, ignoresConnectivity }: DeliveryFilter): boolean {
    const { from, to, message } = inFlight;
    if (
      this.#lostTypes.includes(message.type) ||
      lostTypes?.includes(message.type) === true ||
      isDelivered?.(inFlight) === false
    )
      return false;
    return this.canReceiveFrom(to, from) || ignoresConnectivity?.(inFlight) === true;
  }

  #delayOrDrop(inFlight: InFlightMessage): void {
    if (!this.chanceOneIn(this.#delayedOneIn)) return;
    if (this.delayedMessages.length < delayedMessagesMax) this.delayedMessages.push(inFlight);
    else this.delayedMessages[this.random.between(0, delayedMessagesMax - 1)] = inFlight;
  }

  #updateStatus(manualProcess: ManualProcess, record: StepRecord): void {
    let status = this.#statuses.get(manualProcess);
    if (status === undefined || record.input.type === 'boot') {
      const { node } = manualProcess;
      status = initialStatusOf(record, this.#clients.has(node) ? 'client' : this.#initialRoleOf(node));
      this.#statuses.set(manualProcess, status);
    }
    updateStatus(status, record.effects);
  }
}

export const processNamesOf = (manualProcesses: readonly ManualProcess[]): string =>
  manualProcesses.length === 0 ? 'nobody' : formatList(manualProcesses.map(({ name }) => name));

// The functions below deliver messages that were delayed in earlier steps of the walk.

const lateDeliveriesPerStepMax = 4;
const comparedMessagesMax = 4;

export function deliverDelayedMessages(walk: RandomWalk): string | null {
  const { delayedMessages } = walk;
  const told: string[] = [];
  for (let more = walk.random.between(1, lateDeliveriesPerStepMax); more > 0 && delayedMessages.length > 0; more--) {
    const inFlight = pickLeastSeenMessage(walk, delayedMessages);
    delayedMessages.splice(delayedMessages.indexOf(inFlight), 1);
    told.push(`${inFlight.message.type} from ${inFlight.from.name} to ${inFlight.to.name}`);
    walk.deliverMessage(inFlight);
  }
  walk.deliverAll();
  return told.length === 0 ? null : `delayed messages arrive: ${told.join(', ')}`;
}

/** Samples a few messages, and picks the one whose kind was delivered least often (see `MessageCombinations`). */
function pickLeastSeenMessage(walk: RandomWalk, letters: readonly InFlightMessage[]): InFlightMessage {
  let best = walk.pick(letters);
  for (let more = comparedMessagesMax - 1; more > 0; more--) {
    const other = walk.pick(letters);
    if (walk.combinationCountOf(other) < walk.combinationCountOf(best)) best = other;
  }
  return best;
}
