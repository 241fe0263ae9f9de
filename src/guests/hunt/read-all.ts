/** The reads of the command `read-all`, with which a schedule ends. */
import type { MessageBody } from '../../schema/hosted-settings.js';
import type { FinalReadWatch } from '../check/final-read-watch.js';
import { answerTimeoutMs, type HostedClient, isSyntheticAnswer } from '../clients/clients.js';
import { type FinalReadsEnd, finalReadIntervalMs, type ReadRound, repeatFinalReads } from '../clients/final-reads.js';
import type { HostedWorkload } from '../clients/workloads.js';
import type { ClusterState, HuntedNode, InFlight } from './cluster-state.js';
import { guessedSettleMs, patienceMsFor, type Timing } from './timing.js';

type ReadAllOptions = {
  readonly cluster: ClusterState;
  readonly timing: Timing;
  readonly watch: FinalReadWatch;
  /** Sends the request, and resolves once the node has handled it. The answer may come later, or never. */
  readonly read: (client: HostedClient, node: HuntedNode, request: MessageBody) => Promise<PendingRead>;
  /** Delivers the messages, and resolves once their receivers have handled them. */
  readonly deliver: (messages: readonly InFlight[]) => Promise<void>;
  /** Resolves to true when a program sends a message on its own, or to false after `limitMs`. */
  readonly waitForOutput: (limitMs: number, quietSinceMs: number) => Promise<boolean>;
  readonly onNextRound: () => void;
};

export type PendingRead = { readonly client: HostedClient; answer: MessageBody | null };

/**
 * The pause between two rounds is this share of the time since the first one, up to `finalReadIntervalMs`. So a
 * schedule ends soon after the nodes have caught up.
 */
const pauseShare = 1 / 4;
/** At most this many messages are delivered in one go, since some programs never stop sending. */
const deliveriesMax = 5_000;
/** A set or a counter is read again, so its deliveries can end by the clock. Other verdicts must not depend on it. */
const deliveriesMsMax = 500;

export class ReadAll {
  readonly #options: ReadAllOptions;
  /** When a program last sent a message on its own. */
  #quietSinceMs = performance.now();
  /**
   * Whether the programs send faster than we can deliver one message at a time. All messages in flight then go out
   * together, or a node would seem to have lost what is still waiting in our queue.
   */
  #isBehind = false;

  constructor(options: ReadAllOptions) {
    this.#options = options;
  }

  async readFinalState({ finalRead, lastRequests }: HostedWorkload): Promise<FinalReadsEnd | null> {
    const { cluster, watch, onNextRound } = this.#options;
    await this.#deliverAll();
    if (finalRead === null) {
      for (const request of lastRequests()) await this.#readEveryNode(request);
      return null;
    }
    return await repeatFinalReads({
      watch,
      nowMs: () => performance.now(),
      readEveryNode: () => this.#readEveryNode(finalRead),
      waitForNextRound: async (round) => {
        const isDue = await (watch.isConverging ? this.#pauseUnlessRight(round) : this.#waitUnlessAgreed(round));
        if (!isDue || cluster.isOver) return false;
        onNextRound();
        return true;
      },
    });
  }

  async #pauseUnlessRight({ hasError, hasWrongRead, elapsedMs }: ReadRound): Promise<boolean> {
    const { timing } = this.#options;
    if (!hasError && !hasWrongRead) {
      timing.longestSettleMs = Math.max(timing.longestSettleMs, elapsedMs);
      return false;
    }
    if (elapsedMs > guessedSettleMs(timing)) return false;
    await this.#deliverFor(Math.min(finalReadIntervalMs, pauseShare * elapsedMs), () => false);
    return true;
  }

  /** In a log or a store, an old answer is no violation. We read again only to see more of what the nodes hold. */
  async #waitUnlessAgreed({ isAgreed, hasChanged }: ReadRound): Promise<boolean> {
    const { cluster, timing, waitForOutput } = this.#options;
    if (isAgreed || !hasChanged || cluster.isOver) return false;
    if (timing.hasWaitedInVain && timing.longestPauseMs === 0) return false;
    const isHeard = await waitForOutput(patienceMsFor(timing), performance.now());
    if (isHeard) await this.#deliverAll();
    else timing.hasWaitedInVain = true;
    return isHeard;
  }

  async #readEveryNode(request: MessageBody): Promise<readonly MessageBody[]> {
    const { cluster, timing, watch, read } = this.#options;
    const sinceMs = performance.now();
    const freeClient = (): HostedClient | undefined => cluster.clients.find(({ isFree }) => isFree);
    const reads: PendingRead[] = [];
    for (const node of cluster.nodes) {
      if (freeClient() === undefined) await this.#waitForAnswers(reads);
      // A request whose messages were lost would keep its client for ever.
      if (freeClient() === undefined) cluster.clients[0]?.giveUp();
      const client = freeClient();
      if (client === undefined || cluster.isOver) break;
      const pending = await read(client, node, request);
      reads.push(pending);
      await this.#deliverAll(() => pending.answer !== null);
    }
    await this.#waitForAnswers(reads);
    const answers = reads.map(({ answer }) => answer).filter((answer) => answer !== null);
    if (!watch.isConverging) return answers.filter((answer) => !isSyntheticAnswer(answer));
    if (!answers.some(isSyntheticAnswer))
      timing.longestSettleMs = Math.max(timing.longestSettleMs, performance.now() - sinceMs);
    return answers;
  }

  /** Only a set or a counter is judged by these answers, so only its clients wait for them. */
  async #waitForAnswers(reads: readonly PendingRead[]): Promise<void> {
    const { cluster, timing, watch } = this.#options;
    if (!watch.isConverging) return;
    const limitMs = Math.min(answerTimeoutMs, guessedSettleMs(timing));
    await this.#deliverFor(limitMs, () => reads.every(({ answer }) => answer !== null));
    for (const { client, answer } of reads) if (answer === null && !cluster.isOver) client.giveUp();
    // The answer of a client that has given up arrives through a promise.
    await Promise.resolve();
  }

  /** Delivers each message as soon as it is sent, since its sender may have a timeout. */
  async #deliverFor(durationMs: number, isDone: () => boolean): Promise<void> {
    const { cluster, waitForOutput } = this.#options;
    const untilMs = performance.now() + durationMs;
    while (!isDone() && !cluster.isOver && performance.now() < untilMs) {
      if (cluster.inFlight.length === 0 && !(await waitForOutput(untilMs - performance.now(), this.#quietSinceMs)))
        return;
      await this.#deliverAll();
      this.#quietSinceMs = performance.now();
    }
  }

  /** Delivers until no message is in flight. If we are behind, that may never be, and `isEnough` ends it too. */
  async #deliverAll(isEnough = (): boolean => true): Promise<void> {
    const { cluster, watch, deliver } = this.#options;
    const untilMs = performance.now() + deliveriesMsMax;
    for (let count = 0; count < deliveriesMax && cluster.inFlight.length > 0 && !cluster.isOver; count++) {
      const isLate = watch.isConverging && performance.now() > untilMs;
      this.#isBehind ||= isLate;
      await deliver(cluster.inFlight.splice(0, this.#isBehind ? cluster.inFlight.length : 1));
      if (isLate || (this.#isBehind && isEnough())) return;
    }
  }
}
