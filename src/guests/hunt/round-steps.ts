/**
 * The steps of which rounds are made (see rounds.ts). They sort the messages in flight by what caused them, and look
 * only at senders, receivers and answers, never into a message. So they suit any style of program.
 */
import { shuffle } from '../session/nemesis.js';
import type { InFlight } from './cluster-state.js';
import type { HuntCommand } from './command.js';
import type { Outage } from './outage.js';

export type RoundsOptions = Outage & {
  /** The nodes that have told a client a decision so far. */
  readonly deciders: ReadonlySet<string>;
};

/** Nodes that mostly get the same messages. The first, the rival, is asked to propose. */
export type Group = readonly [rival: string, ...followers: string[]];

/** All nodes, in three groups. The two sides are minorities, and either is a majority together with the middle. */
export type Groups = readonly [side: Group, side: Group, middle: Group];

type MessageKind =
  /** Sent for a client, on a timer or because of a reply, as `prepare` and `accept` are. */
  | 'request'
  /** A request that its wave has left out. */
  | 'left-out'
  /** A reaction to a request that goes back to its sender. */
  | 'reply'
  /** A reaction to a request that goes to a third node, such as a vote for a learner. */
  | 'aside'
  /** Sent together with a node's first answer, most likely to announce the decision. */
  | 'announcement';

/** A wait lasts as long as a timer of the program, so a schedule has only a few. */
const waitsMax = 6;

export class RoundSteps {
  readonly #options: RoundsOptions;
  /** A message that is missing here is a request. */
  readonly #kinds = new Map<InFlight, MessageKind>();
  /** The latest client of each node's present process. The client of a killed process waits for ever. */
  readonly #askers = new Map<string, string>();
  #waitCount = 0;

  constructor(options: RoundsOptions) {
    this.#options = options;
  }

  chance(percent: number): boolean {
    return this.#options.random.between(1, 100) <= percent;
  }

  shuffled<Item>(items: readonly Item[]): readonly Item[] {
    return shuffle(items, this.#options.random);
  }

  /** Returns the first nodes of these groups that make a majority. */
  majorityOf(groups: readonly Group[]): readonly string[] {
    return groups.flat().slice(0, Math.floor(this.#options.cluster.nodes.length / 2) + 1);
  }

  hasDecided(node: string): boolean {
    return this.#options.deciders.has(node);
  }

  /** Whether a client waits for the node's present process. */
  isAsked(node: string): boolean {
    const asker = this.#askers.get(node);
    return this.#options.cluster.clients.some(
      ({ participant, pendingTarget }) => participant.name === asker && pendingTarget?.name === node,
    );
  }

  /** Whether the node owes an answer, and has no requests for another wave. */
  isStuck(node: string): boolean {
    return this.isAsked(node) && this.#requestsOf(node).length === 0;
  }

  /** Returns the messages of one kind, or all of them, oldest first. */
  inFlight(kind?: MessageKind): readonly InFlight[] {
    return this.#options.cluster.inFlight.filter((each) => kind === undefined || this.#kindOf(each) === kind);
  }

  repliesTo(node: string): readonly InFlight[] {
    return this.inFlight('reply').filter(({ to }) => to === node);
  }

  async ask(node: string): Promise<void> {
    const request = this.#options.requestTo(node);
    if (request?.type !== 'ask') return;
    this.#askers.set(node, request.client);
    await this.#perform(request);
  }

  /** Does nothing if the schedule may not kill, or if no client is left to ask the new process. */
  async restart(node: string): Promise<void> {
    if (this.#freeClientCount() === 0 || !(await this.#perform({ type: 'kill', node }))) return;
    this.#askers.delete(node);
    this.#leaveOut(this.#requestsOf(node));
    await this.#perform({ type: 'restart', node });
  }

  /**
   * Gets a node to send requests, unless it has some or has decided. A stuck program sends again on a timer, for
   * another client, or after a restart.
   */
  async makeSend(node: string): Promise<void> {
    while (this.isStuck(node) && this.#waitCount < waitsMax)
      this.#waitCount = (await this.#perform({ type: 'wait' })) ? this.#waitCount + 1 : waitsMax;
    if (this.isStuck(node) && this.#freeClientCount() > 1) await this.ask(node);
    if (this.isStuck(node)) await this.restart(node);
    if (!this.isAsked(node) && !this.hasDecided(node)) await this.ask(node);
  }

  /**
   * Delivers the node's requests to each receiver, oldest first, until one gets a reply. The later ones remain for the
   * next wave, and those to other nodes are left out.
   */
  async playWave(node: string, receivers: readonly string[]): Promise<void> {
    const requests = this.#requestsOf(node);
    this.#leaveOut(requests.filter(({ to }) => !receivers.includes(to)));
    for (const receiver of receivers) {
      for (const request of requests.filter(({ to }) => to === receiver)) {
        const reactions = await this.#deliver(request);
        if (reactions.some(({ to }) => to === node)) break;
      }
    }
  }

  /** Plays a whole round: the node gets the replies to its last wave, and its next wave reaches the receivers. */
  async playRound(node: string, receivers: readonly string[]): Promise<void> {
    await this.deliverReplies(node);
    await this.makeSend(node);
    if (this.isAsked(node)) await this.playWave(node, this.shuffled(receivers));
  }

  async deliverReplies(node: string): Promise<void> {
    for (const reply of this.repliesTo(node)) if (this.isAsked(node)) await this.#deliver(reply);
  }

  async deliverAll(messages: readonly InFlight[]): Promise<void> {
    for (const message of messages) await this.#deliver(message);
  }

  async deliverAny(messages: readonly InFlight[]): Promise<void> {
    await this.deliverAll(this.shuffled(messages).slice(0, 1));
  }

  /** Delivers replies to a node until it reacts or answers. */
  async deliverUntilReaction(replies: readonly InFlight[]): Promise<void> {
    for (const reply of replies) if (!this.isAsked(reply.to) || (await this.#deliver(reply)).length > 0) return;
  }

  /** Returns the receiver's reactions. */
  async #deliver(message: InFlight): Promise<readonly InFlight[]> {
    const { cluster, deciders, shouldStop } = this.#options;
    // After a flood, the callers still have thousands of messages, and looking at each would block for minutes.
    if (shouldStop()) return [];
    const isReply = this.#kindOf(message) === 'reply';
    const deciderCount = deciders.size;
    const before = new Set(cluster.inFlight);
    // Of two equal messages, the cluster takes the older. If this one stays in flight, no wave must take it again.
    if (!isReply) this.#leaveOut([message]);
    await this.#perform(deliveryOf(message));
    const reactions = cluster.inFlight.filter((each) => each.from === message.to && !before.has(each));
    for (const each of reactions) {
      if (deciders.size > deciderCount) this.#kinds.set(each, 'announcement');
      else if (!isReply) this.#kinds.set(each, each.to === message.from ? 'reply' : 'aside');
    }
    return reactions;
  }

  #kindOf(message: InFlight): MessageKind {
    return this.#kinds.get(message) ?? 'request';
  }

  #requestsOf(node: string): readonly InFlight[] {
    return this.inFlight('request').filter(({ from }) => from === node);
  }

  #leaveOut(requests: readonly InFlight[]): void {
    for (const request of requests) this.#kinds.set(request, 'left-out');
  }

  #freeClientCount(): number {
    return this.#options.cluster.clients.filter(({ isFree }) => isFree).length;
  }

  /** Returns whether the command was played. */
  async #perform(command: HuntCommand): Promise<boolean> {
    const { play, shouldStop } = this.#options;
    const isPlayed = !shouldStop() && (await play(command));
    await this.#serve();
    return isPlayed;
  }

  /** Delivers all messages to and from services. A node may keep its state there, and can do nothing without them. */
  async #serve(): Promise<void> {
    const { cluster, play, shouldStop } = this.#options;
    const isNode = (name: string): boolean => cluster.nodes.some((node) => node.name === name);
    while (!shouldStop()) {
      const message = cluster.inFlight.find(({ from, to }) => !(isNode(from) && isNode(to)) && cluster.isUp(to));
      if (message === undefined || !(await play(deliveryOf(message)))) return;
    }
  }
}

const deliveryOf = ({ from, to, words }: InFlight): HuntCommand => ({ type: 'deliver', from, to, words });
