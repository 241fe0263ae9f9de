/**
 * Generates the client load for the user's programs. The clients send requests at random times, and read the final
 * state once the faults have ended.
 */
import type { Random } from '../../faults/random.js';
import type { MessageBody } from '../../schema/hosted-settings.js';
import { formatList } from '../../views/words/words.js';
import { type HostedClient, isSyntheticAnswer } from './clients.js';
import type { FinalReadWatch } from '../check/final-read-watch.js';
import { type FinalReadsEnd, finalReadIntervalMs, repeatFinalReads, stableReadsDurationMs } from './final-reads.js';
import type { HostedRun } from '../programs/hosted-run.js';
import type { NetworkParticipant } from '../programs/trace-reports.js';
import type { HostedWorkload } from './workloads.js';

type ClientLoadOptions = {
  readonly run: HostedRun;
  readonly clients: readonly HostedClient[];
  readonly programs: readonly NetworkParticipant[];
  readonly workload: HostedWorkload;
  readonly watch: FinalReadWatch;
  readonly requestsPerSecond: number;
  readonly random: Random;
  readonly onRequest: () => void;
};

/** Once the faults have ended, the clients wait this long for the nodes to answer again. */
const recoveryTimeoutMs = 30_000;

export class ClientLoad {
  /** Number of requests that have succeeded so far (got an answer other than an error). */
  fulfilledCount = 0;
  readonly #options: ClientLoadOptions;
  #isRunning = false;

  constructor(options: ClientLoadOptions) {
    this.#options = options;
  }

  start(): void {
    this.#isRunning = true;
    if (this.#options.requestsPerSecond > 0) this.#scheduleFrom(performance.now() + this.#drawIntervalMs());
  }

  stop(): void {
    this.#isRunning = false;
  }

  async waitForAnswers(): Promise<void> {
    const { run, clients } = this.#options;
    while (clients.some(({ isFree }) => !isFree) && !run.isClosed) await run.sleep(20);
  }

  /** Returns a random time until the next request, such that the average rate is `requestsPerSecond`. */
  #drawIntervalMs(): number {
    const { random, requestsPerSecond } = this.#options;
    return random.between(0, Math.round(2_000_000 / requestsPerSecond)) / 1_000;
  }

  /**
   * Waits until `dueMs`, sends the requests that are due by then, and schedules the next ones. Several requests may be
   * due, since a timer may be late by a millisecond or more.
   */
  #scheduleFrom(dueMs: number): void {
    const { run } = this.#options;
    run.schedule(Math.max(0, dueMs - performance.now()), () => {
      if (run.backpressure.isFull) run.backpressure.afterRoom(() => this.#sendDue(performance.now()));
      else this.#sendDue(dueMs);
    });
  }

  #sendDue(dueMs: number): void {
    const { run, clients, random } = this.#options;
    if (!this.#isRunning || run.isClosed) return;
    const now = performance.now();
    let nextMs = dueMs;
    while (nextMs <= now) {
      const free = clients.filter(({ isFree }) => isFree);
      const client = free[random.between(0, Math.max(0, free.length - 1))];
      if (client === undefined) {
        // All clients are busy, so we skip the overdue requests. The request rate thus drops to what the programs can
        // serve.
        nextMs = now + 1;
        break;
      }
      void this.#sendNextRequest(client);
      nextMs += this.#drawIntervalMs();
    }
    this.#scheduleFrom(nextMs);
  }

  async #sendNextRequest(client: HostedClient): Promise<void> {
    const { workload, onRequest, clients } = this.#options;
    const place = clients.indexOf(client);
    const request = workload.nextRequest(place);
    onRequest();
    const answer = await client.sendRequest(request);
    if (answer.type !== 'error') this.fulfilledCount++;
    workload.observeAnswer(request, answer, place);
  }

  /** Sends the request to every program. Returns the answers in the order of the programs. */
  async requestFromAll(request: MessageBody, isFinal = false): Promise<readonly MessageBody[]> {
    const { clients, programs } = this.#options;
    const answers: MessageBody[] = [];
    await Promise.all(
      clients.map(async (client, index) => {
        // With 2 clients and 5 programs, client 0 asks programs 0, 2 and 4.
        for (let place = index; place < programs.length; place += clients.length)
          answers[place] = await client.sendRequest(request, isFinal, programs[place]);
      }),
    );
    return answers;
  }

  /** Reads the nodes' state at the end of the run, so that the checker can detect lost writes. */
  async readFinalState(): Promise<FinalReadsEnd | null> {
    const { finalRead } = this.#options.workload;
    if (finalRead !== null) return await this.#readUntilStable(finalRead);
    await this.#readOnce(await this.#waitForRecovery());
    return null;
  }

  /**
   * Waits for the nodes to answer again after the faults, since a killed or partitioned node may need a while. Returns
   * the nodes that serve requests again.
   */
  async #waitForRecovery(): Promise<readonly NetworkParticipant[]> {
    const { run, programs, workload } = this.#options;
    // If no request has ever succeeded, the run is inconclusive anyway, so there is no point in waiting.
    if (this.fulfilledCount === 0) return [];
    const beganMs = run.loadAdjustedTimeMs();
    for (let round = 0; ; round++) {
      const probe = workload.probeRequest();
      const answers = await this.requestFromAll(probe, true);
      const able = programs.filter((_, place) => isServed(probe, answers[place] ?? {}));
      const silent = programs.filter((_, place) => isSyntheticAnswer(answers[place] ?? {}));
      const isLate = run.loadAdjustedTimeMs() - beganMs > recoveryTimeoutMs;
      if (run.isClosed || (silent.length === 0 && able.length > 0)) return able;
      if (isLate) return await this.#askAlone(silent, able);
      const problem =
        silent.length === 0
          ? 'all nodes answer with errors'
          : `no answer from ${formatList(silent.map(({ name }) => name))}`;
      if (round === 0) run.note('info', `${problem}: the clients will retry for up to ${recoveryTimeoutMs / 1_000} s`);
      await run.sleep(finalReadIntervalMs);
    }
  }

  /**
   * Gives the nodes a last chance, one at a time: requests that come at the same instant can make proposers duel. Asks
   * the silent nodes, and the others too if no node serves. Returns the nodes that serve requests.
   */
  async #askAlone(
    silent: readonly NetworkParticipant[],
    ableBefore: readonly NetworkParticipant[],
  ): Promise<readonly NetworkParticipant[]> {
    const { run, clients, programs, workload } = this.#options;
    const able = [...ableBefore];
    const answersAll = async (nodes: readonly NetworkParticipant[]): Promise<boolean> => {
      for (const node of nodes) {
        const probe = workload.probeRequest();
        const answer = run.isClosed ? undefined : await clients[0]?.sendRequest(probe, true, node);
        if (answer === undefined || isSyntheticAnswer(answer)) return false;
        if (isServed(probe, answer)) able.push(node);
      }
      return true;
    };
    if ((await answersAll(silent)) && able.length === 0)
      await answersAll(programs.filter((node) => !silent.includes(node)));
    return able;
  }

  /**
   * Sends the workload's final requests, which check for lost data. They go only to the nodes that have recovered from
   * the faults (`able`).
   */
  async #readOnce(able: readonly NetworkParticipant[]): Promise<void> {
    const { run, clients, workload } = this.#options;
    for (const [place, request] of workload.lastRequests().entries()) {
      if (run.isClosed) return;
      await clients[place % clients.length]?.sendRequest(request, false, able[place % able.length]);
    }
  }

  /** Repeats the final read until all nodes give the same right answer twice in a row, or the time for it is up. */
  #readUntilStable(request: MessageBody): Promise<FinalReadsEnd> {
    const { run, watch } = this.#options;
    let roundCount = 0;
    return repeatFinalReads({
      watch,
      nowMs: () => run.loadAdjustedTimeMs(),
      recoveryMs: recoveryTimeoutMs,
      readEveryNode: async () => {
        const answers = await this.requestFromAll(request, true);
        run.journalBuffer.flush();
        return answers;
      },
      waitForNextRound: async ({ isAgreed, hasChanged, hasError, hasWrongRead }) => {
        const mayRecover = hasError && watch.isConverging && this.fulfilledCount > 0;
        if (isAgreed && !hasChanged && !hasWrongRead && !mayRecover) return false;
        // A problem in the first round often goes away by itself, so the user hears only of one in the second.
        if (++roundCount === 2 && (!isAgreed || hasWrongRead)) {
          const problem = isAgreed
            ? 'the final reads lack acknowledged data. Waiting for the nodes to catch up'
            : 'the nodes give different answers to the final reads. Waiting for the nodes to agree';
          run.note('info', `${problem}; the test ends if no answer changes for ${stableReadsDurationMs / 1_000} s`);
        }
        await run.sleep(finalReadIntervalMs);
        return !run.isClosed;
      },
    });
  }
}

/**
 * Whether the node executed the request. A read that returns error 20 ("key does not exist") counts as executed: the
 * node is working, even if it has lost the key.
 */
const isServed = (request: MessageBody, answer: MessageBody): boolean =>
  answer.type !== 'error' || (request.type === 'read' && answer.code === 20);
