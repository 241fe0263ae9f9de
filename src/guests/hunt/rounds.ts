/**
 * A schedule in rounds, which makes the proposers of a consensus program meet. Random delays rarely do: the first node
 * that decides tells the others, and the contest is over.
 *
 * The nodes form two sides and a middle, so that a side and the middle are a majority. Each side has one rival. In a
 * rival's round, it gets the replies to its last round, and its new messages reach a majority. All other messages stay
 * in flight, also those that a node sends together with its answer, so each proposer must find the decision by itself.
 *
 * The rounds look only at senders, receivers and answers, and never into a message.
 */
import { shuffle } from '../session/nemesis.js';
import type { InFlight } from './cluster-state.js';
import type { HuntCommand } from './command.js';
import type { Outage } from './outage.js';

type RoundsOptions = Outage & {
  readonly mayKill: boolean;
  /** The nodes that have told a client a decision so far. */
  readonly deciders: ReadonlySet<string>;
};

/** Some of the nodes. Only the first is asked to propose. */
type Group = readonly [proposer: string, ...others: string[]];

/** Two sides and a middle need this many nodes. */
export const roundsNodesMin = 3;
/** After the contest, a proposer gets this many rounds to decide: enough for a refused ballot and a whole one. */
const lastRoundsMax = 5;
const waitsMax = 4;

export async function playRounds(options: RoundsOptions): Promise<void> {
  const { cluster, random, mayKill, deciders } = options;
  const isLucky = (one: number): boolean => random.between(1, one) === 1;
  const rounds = new Rounds(options);
  const names = cluster.nodes.map(({ name }) => name);
  const left = [...shuffle(names, random)];
  const takeGroup = (size: number): Group => [left.pop() ?? '', ...left.splice(0, size - 1)];
  const sideSize = Math.floor((names.length - 1) / 2);
  const sides: [Group, Group] = [takeGroup(sideSize), takeGroup(sideSize)];
  const middle = takeGroup(left.length);
  const majorityOf = (groups: readonly Group[]): readonly string[] => groups.flat().slice(0, names.length - sideSize);
  // Most programs break a tie between ballots by the node's name, and each contest is meant for one order of ballots.
  if (!isLucky(4)) sides.sort(([one], [other]) => names.indexOf(one) - names.indexOf(other));
  const [low, high] = sides;

  // In a contest, each rival has two rounds, as the two phases of a ballot need.
  if (mayKill && isLucky(4)) {
    // The two majorities overlap only in the middle, which must remember what it has promised and accepted.
    const turns = [high, ...shuffle([high, low, low], random)];
    for (const [turn, side] of turns.entries()) {
      if (turn === turns.indexOf(low)) for (const node of middle) await rounds.restart(node);
      await rounds.play(side[0], majorityOf([side, middle]));
      await rounds.deliverReplies(side[0]);
    }
  } else {
    // One rival overtakes the other. The order of the requests decides which of them has the higher value.
    for (const [rival] of shuffle(sides, random)) await rounds.ask(rival);
    for (const side of sides) await rounds.play(side[0], majorityOf([side, middle]));
    for (const [turn, side] of shuffle(sides, random).entries()) {
      const other = side === low ? high : low;
      // A rival that has missed a whole ballot may give up its own, and get the old replies only then.
      if (turn === 1 && side === low && isLucky(2)) {
        await rounds.deliverReplies(other[0]);
        await rounds.makeRetry(side[0]);
      }
      const staysApart = deciders.has(other[0]) || isLucky(2);
      await rounds.play(side[0], majorityOf(staysApart ? [side, middle] : [side, other, middle]));
    }
  }

  // Only an answer can show a violation, so each proposer now gets the time to decide.
  for (const [rival] of sides) await rounds.deliverReplies(rival);
  const groups = shuffle([low, high, middle], random);
  for (const group of groups) {
    const [proposer] = group;
    // A node that knows the decision may simply pass it on, so it comes last.
    const others = shuffle(groups, random)
      .filter((each) => each !== group)
      .sort(([one], [other]) => Number(deciders.has(one)) - Number(deciders.has(other)));
    for (let round = 0; round < lastRoundsMax; round++) await rounds.play(proposer, majorityOf([group, ...others]));
  }
}

/** Plays the steps of the rounds, and remembers what each message in flight is. */
class Rounds {
  readonly #options: RoundsOptions;
  /** The messages that no round of their sender will deliver: replies, and those that a round has passed over. */
  readonly #old = new Set<InFlight>();
  readonly #replies = new Set<InFlight>();
  /** The latest client of each node's present process. The client of a killed process waits for ever. */
  readonly #askers = new Map<string, string>();
  #waitCount = 0;

  constructor(options: RoundsOptions) {
    this.#options = options;
  }

  async play(node: string, receivers: readonly string[]): Promise<void> {
    const { random, deciders } = this.#options;
    if (deciders.has(node)) return;
    if (this.#isAsked(node)) {
      await this.deliverReplies(node);
      if (this.#newMessagesOf(node).length === 0) await this.makeRetry(node);
    } else await this.ask(node);
    await this.#waitWhile(() => this.#isAsked(node) && this.#newMessagesOf(node).length === 0);
    if (!this.#isAsked(node)) return;
    const messages = this.#newMessagesOf(node);
    for (const message of messages) if (!receivers.includes(message.to)) this.#old.add(message);
    for (const receiver of shuffle(receivers, random))
      await this.#deliverUntilReply(messages.filter(({ to }) => to === receiver));
  }

  async ask(node: string): Promise<void> {
    const request = this.#options.requestTo(node);
    if (request?.type !== 'ask') return;
    this.#askers.set(node, request.client);
    await this.#perform(request);
  }

  async deliverReplies(node: string): Promise<void> {
    const { cluster, random } = this.#options;
    const replies = cluster.inFlight.filter((each) => each.to === node && this.#replies.has(each));
    for (const reply of shuffle(replies, random)) if (this.#isAsked(node)) await this.#perform(deliveryOf(reply));
  }

  async restart(node: string): Promise<void> {
    for (const message of this.#newMessagesOf(node)) this.#old.add(message);
    this.#askers.delete(node);
    await this.#perform({ type: 'kill', node });
    await this.#perform({ type: 'restart', node });
  }

  /** Makes a node send again. Programs do that on a timer, for another request, or after a restart. */
  async makeRetry(node: string): Promise<void> {
    const { cluster, random, mayKill } = this.#options;
    const countBefore = this.#newMessagesOf(node).length;
    const isStuck = (): boolean => this.#isAsked(node) && this.#newMessagesOf(node).length === countBefore;
    const freeClientCount = (): number => cluster.clients.filter(({ isFree }) => isFree).length;
    const prefersKill = mayKill && random.between(0, 1) === 0;
    if (!prefersKill) await this.#waitWhile(isStuck);
    if (!prefersKill && isStuck() && freeClientCount() > 1) await this.ask(node);
    if (!mayKill || !isStuck() || freeClientCount() === 0) return;
    await this.restart(node);
    await this.ask(node);
  }

  #isAsked(node: string): boolean {
    const asker = this.#askers.get(node);
    return this.#options.cluster.clients.some(
      ({ participant, pendingTarget }) => participant.name === asker && pendingTarget?.name === node,
    );
  }

  #newMessagesOf(node: string): readonly InFlight[] {
    return this.#options.cluster.inFlight.filter((each) => each.from === node && !this.#old.has(each));
  }

  /** Delivers the messages of one link in order, until one gets a reply. The others are left for the next round. */
  async #deliverUntilReply(messages: readonly InFlight[]): Promise<void> {
    for (const message of messages) {
      this.#old.add(message);
      const reactions = (await this.#perform(deliveryOf(message))).filter(({ from }) => from === message.to);
      const replies = reactions.filter(({ to }) => to === message.from);
      for (const each of reactions) this.#old.add(each);
      for (const each of replies) this.#replies.add(each);
      if (replies.length > 0) return;
    }
  }

  async #waitWhile(isStuck: () => boolean): Promise<void> {
    const { play, shouldStop } = this.#options;
    while (isStuck() && this.#waitCount < waitsMax && !shouldStop()) {
      this.#waitCount = (await play({ type: 'wait' })) ? this.#waitCount + 1 : waitsMax;
      await this.#serve();
    }
  }

  /** Returns the messages that were sent in reaction to the command. */
  async #perform(command: HuntCommand): Promise<readonly InFlight[]> {
    const { cluster, play, shouldStop } = this.#options;
    const before = new Set(cluster.inFlight);
    if (!shouldStop()) await play(command);
    await this.#serve();
    return cluster.inFlight.filter((each) => !before.has(each));
  }

  /** Delivers all messages to and from services. A node may keep its state there, and can do nothing without them. */
  async #serve(): Promise<void> {
    const { cluster, play, shouldStop } = this.#options;
    const isNode = (name: string): boolean => cluster.nodes.some((node) => node.name === name);
    while (!shouldStop()) {
      const message = cluster.inFlight.find(({ from, to }) => cluster.isUp(to) && !(isNode(from) && isNode(to)));
      if (message === undefined || !(await play(deliveryOf(message)))) return;
    }
  }
}

const deliveryOf = ({ from, to, words }: InFlight): HuntCommand => ({ type: 'deliver', from, to, words });
