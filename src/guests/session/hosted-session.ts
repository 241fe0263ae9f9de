/**
 * Runs the user's own programs (`host --bin`), which exchange JSON lines over standard input and output. The session
 * routes each message to a node, client or service, and warns of common mistakes in the programs.
 *
 * The parts are: processes (hosted-programs.ts, init.ts), network (routing.ts, network.ts), clients (clients.ts,
 * client-load.ts, workloads.ts), services such as key-value stores (services.ts), fault injection (nemesis.ts,
 * outages.ts), recording and clock (hosted-run.ts), and the user's requests (hosted-cluster.ts).
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { wipeDisk } from '../../cluster/run/run-folder.js';
import { openOrTearDown, type Teardown } from '../../cluster/run/teardown.js';
import { hashNumbers, type Random, seededRandom } from '../../faults/random.js';
import type { NodeId } from '../../paxos/ballot.js';
import { allNodes, labelOf } from '../../paxos/configuration.js';
import type { MessageBody } from '../../schema/hosted-settings.js';
import { update } from '../../collections/update.js';
import { stringifyExactJson } from '../../schema/exact-json.js';
import {
  requestAccepted,
  requestRejected,
  type SessionAnswer,
  type SessionRequest,
  typedRequestId,
} from '../../schema/session.js';
import { cutOffTag } from '../../schema/trace.js';
import { RunCostFold, runCostSentence } from '../../views/trace/run-cost.js';
import { formatQuantity, formatThousands } from '../../views/words/words.js';
import { mayFaultsBlockRequests, TrafficMonitor } from './advice.js';
import { ClientLoad } from '../clients/client-load.js';
import { answerTimeoutMs, HostedClient, isSyntheticAnswer } from '../clients/clients.js';
import { deliverToProgram, deliverToService, readOutput } from '../clients/routing.js';
import { EarlyMessages } from './early-messages.js';
import { createHostedCluster, type HostedCluster } from './hosted-cluster.js';
import {
  createProgramNode,
  HostedPrograms,
  type ProgramNode,
  type StartFailure,
  summarizeFailures,
} from '../programs/hosted-programs.js';
import { HostedRun, type HostedRunOptions } from '../programs/hosted-run.js';
import {
  initFailureOf,
  initTimeoutMs,
  nothingPrinted,
  type PrintedOutput,
  sendFromHost,
  sendInit,
} from '../programs/init.js';
import { invalidLineReport, quoteOf } from '../programs/line.js';
import { createNemesis, runNemesis } from './nemesis.js';
import { runOutages } from './outages.js';
import { FinalReadWatch } from '../check/final-read-watch.js';
import { failedEarlierReason } from '../clients/final-reads.js';
import { OutageWatch } from '../check/outages.js';
import { type HostedEnvelope, HostedNetwork } from '../clients/network.js';
import { type HostedRunPlan, presetOfPlan, topologyRequest } from './plan.js';
import { truncateText } from '../../views/words/printable.js';
import { endlessLineMebibytes, lineTooLongText } from '../programs/program.js';
import { createService, type Service, serviceNames } from '../clients/services.js';
import { type NetworkParticipant, strayEffect } from '../programs/trace-reports.js';
import { createWorkload } from '../clients/workloads.js';

/** What we have observed about the output of a node's latest process. */
type ObservedOutput = PrintedOutput & {
  /** Number of invalid lines (lines that are not messages) in the current window of `invalidLineWindowMs`. */
  invalidLineCount: number;
  /** Number of messages that the process has sent and received. */
  messageCount: number;
  isSlowReaderReported: boolean;
};

type HostedNode = ProgramNode & ObservedOutput & { onInitialized: () => void; earlyMessages: EarlyMessages };

const nothingObserved: ObservedOutput = {
  ...nothingPrinted,
  invalidLineCount: 0,
  messageCount: 0,
  isSlowReaderReported: false,
};

/** It may take this many requests until a read shows a write. A busy machine gets more time for them. */
const tellingRequestCount = 20;
const trafficCheckIntervalMs = 1_000;
/**
 * We show at most this many invalid output lines per program in each `invalidLineWindowMs`. Further lines are only
 * counted.
 */
const invalidLinesMax = 5;
const invalidLineWindowMs = 100;

/** Starts a run of hosted programs. Throws an error of one sentence if the run's folder cannot be created. */
export const hostPrograms = (plan: HostedRunPlan, options: HostedRunOptions): Promise<HostedCluster> =>
  openOrTearDown((teardown) => new HostedSession(plan, options, teardown).cluster);

class HostedSession {
  readonly cluster: HostedCluster;
  readonly #plan: HostedRunPlan;
  readonly #run: HostedRun;
  readonly #network: HostedNetwork;
  readonly #programs: HostedPrograms<HostedNode>;
  readonly #clients: ReadonlyMap<NodeId, HostedClient>;
  readonly #services: ReadonlyMap<NodeId, Service>;
  readonly #participants: ReadonlyMap<string, NetworkParticipant>;
  readonly #load: ClientLoad;
  readonly #traffic: TrafficMonitor;
  readonly #cost = new RunCostFold();
  readonly #outages = new OutageWatch();
  readonly #finalReads = new FinalReadWatch();
  /** Client requests that have reached a program. */
  readonly #deliveredRequests = new WeakSet<HostedEnvelope>();
  /** Warnings that were already shown. Each warning is shown only once. */
  readonly #reported = new Set<string>();
  /** When a fault that can block requests was last seen in force. */
  #blockedAtMs = Number.NEGATIVE_INFINITY;
  #phase: 'starting' | 'running' | 'finishing' = 'starting';

  constructor(plan: HostedRunPlan, options: HostedRunOptions, teardown: Teardown) {
    this.#plan = plan;
    const preset = presetOfPlan(plan);
    const { seed, rules, groups, configuration } = preset;
    const randomFor = (purpose: number): Random => seededRandom(hashNumbers(seed, purpose));
    this.#run = new HostedRun(preset, options, teardown);
    this.#traffic = new TrafficMonitor(plan.nodes);
    this.#run.subscribe((records) => {
      for (const record of records) {
        this.#cost.fold(record);
        this.#outages.fold(record);
        this.#finalReads.fold(record);
      }
    });

    const nodes = (configuration.guests?.nodes ?? []).map(
      (node): HostedNode => ({
        ...createProgramNode(node, labelOf(configuration, node)),
        ...nothingObserved,
        onInitialized: () => {},
        earlyMessages: new EarlyMessages(),
      }),
    );
    const others = allNodes(configuration)
      .filter((node) => nodes.every((each) => each.node !== node))
      .map((node): NetworkParticipant => ({ node, name: labelOf(configuration, node), incarnation: 1, sequence: 0 }));
    this.#participants = new Map([...nodes, ...others].map((participant) => [participant.name, participant]));
    this.#network = new HostedNetwork(
      { seed, rules, groups },
      {
        traceReporter: this.#run.traceReporter,
        isClient: (node) => configuration.clients.includes(node),
        deliver: (envelope) => this.#deliver(envelope),
        // `String` throws for an object that has a field "toString".
        messageTypeOf: ({ body: { type } }) => (typeof type === 'object' ? JSON.stringify(type) : String(type)),
        byteCountOf: ({ text }) => Buffer.byteLength(text),
        warn: (text) => this.#run.warn('full-network', text),
      },
    );
    this.#programs = new HostedPrograms({
      run: this.#run,
      nodes,
      network: this.#network,
      onExit: ({ node }, _program, wasUp) => {
        if (wasUp) for (const client of this.#clients.values()) client.handleProgramExit(node);
      },
    });
    this.#services = new Map(
      serviceNames.flatMap((name, index) => {
        const service = this.#participants.get(name);
        const warn = (text: string): void => this.#run.warn('full-store', text);
        return service === undefined ? [] : [[service.node, createService(name, randomFor(10 + index), warn)]];
      }),
    );
    this.#clients = new Map(
      others
        .filter(({ node }) => configuration.clients.includes(node))
        .map((client, index) => [client.node, this.#createClient(client, nodes[index % nodes.length] as HostedNode)]),
    );
    this.#load = new ClientLoad({
      run: this.#run,
      clients: [...this.#clients.values()],
      programs: nodes,
      workload: createWorkload(plan.workload, randomFor(2), plan.workloadSizes),
      watch: this.#finalReads,
      requestsPerSecond: plan.requestsPerSecond,
      random: randomFor(1),
      onRequest: () => this.#traffic.countRequest(),
    });
    const nemesis = createNemesis(plan.nemesis, configuration.guests?.nodes ?? [], randomFor(3));

    this.#run.record({ kind: 'faults', settings: this.#network.faultSettings });
    this.#run.stopping.add(() => this.#close());
    this.cluster = createHostedCluster({
      preset,
      remarks: plan.remarks,
      run: this.#run,
      network: this.#network,
      programs: this.#programs,
      start: async () => {
        const failure = await this.#startPrograms(others);
        if (failure !== null || this.#run.isClosed) return failure;
        this.#phase = 'running';
        const ready = `${formatQuantity(nodes.length, 'program')} ${nodes.length === 1 ? 'is' : 'are'} ready`;
        this.#run.note('info', `${ready}: starting the clients`);
        this.#watchTraffic();
        this.#load.start();
        if (plan.nemesis.length > 0) {
          runNemesis({
            nemesis,
            intervalMs: plan.nemesisIntervalMs,
            // How many numbers the clients draw depends on the programs, so the faults have their own.
            random: randomFor(4),
            schedule: (ms, act) => this.#run.schedule(ms, act),
            isActive: () => this.#phase === 'running',
            request: (request) => this.cluster.request(request),
          });
        }
        if (plan.nodesNeeded !== undefined) void this.#finishAfterOutages(plan.nodesNeeded, randomFor(5));
        else if (plan.timeLimitMs !== null) this.#finishAfter(plan.timeLimitMs);
        return null;
      },
      restart: (node, wipe) => this.#restart(node, wipe),
      propose: (request) => this.#sendTypedRequest(request),
      loadRefusalReason: 'you cannot change the load during this run; set it at the start with --rate',
    });
  }

  #createClient(client: NetworkParticipant, target: HostedNode): HostedClient {
    return new HostedClient(client, target, {
      traceReporter: this.#run.traceReporter,
      send: (envelope) => this.#network.send(envelope),
      timeouts: {
        onTimeout: ({ node }, isBehind) => {
          const program = this.#programs.find(node);
          if (program === undefined) return;
          if (isBehind) this.#warnOfDelayedAnswers(program);
          else this.#explainTimeout(program);
        },
        messageCountOf: ({ node }) => this.#programs.find(node)?.messageCount ?? 0,
        unreadMs: () => this.#run.backpressure.fullMs(),
      },
    });
  }

  async #close(): Promise<void> {
    for (const client of this.#clients.values()) client.close();
    await this.#programs.close('kill', (program) => program.kill());
  }

  async #startPrograms(others: readonly NetworkParticipant[]): Promise<StartFailure | null> {
    for (const participant of others) this.#run.recordReady(participant);
    const failure = summarizeFailures(await Promise.all(this.#programs.nodes.map((node) => this.#start(node))));
    if (failure !== null || this.#run.isClosed) return failure;
    if (this.#plan.workload !== 'broadcast') return null;
    const answers = await this.#load.requestFromAll(this.#topology());
    const place = answers.findIndex((answer) => answer.type === 'error' && !isSyntheticAnswer(answer));
    if (place < 0) return null;
    const { code, text } = answers[place] ?? {};
    const error = quoteOf(stringifyExactJson({ code, text }) ?? '');
    const name = this.#programs.nodes[place]?.name;
    this.#run.warn(
      'topology-error',
      `${name} answered the "topology" message with the error ${error}. ` +
        `That message lists each node's neighbours; answer it with "topology_ok"`,
    );
    return null;
  }

  async #start(node: HostedNode): Promise<StartFailure | null> {
    const { command, commandArguments } = this.#plan;
    const folder = this.#folderOf(node);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    update(node, { ...nothingObserved, earlyMessages: new EarlyMessages() });
    const program = this.#programs.launch(node, {
      command,
      commandArguments,
      folder,
      onOutput: (lines) => this.#handleOutput(node, lines),
      onLineTooLong: () => {
        node.hasLongLine = true;
        this.#run.warn('long-line', `${node.name} ${lineTooLongText}`);
      },
      onEndlessLine: (beginning) => {
        const report = invalidLineReport(quoteOf(beginning), `no line break in ${endlessLineMebibytes} MiB`);
        this.#run.traceReporter.reportStep(node, { type: 'act' }, [strayEffect(report)], null);
      },
    });
    const initialized = new Promise<void>((resolve) => {
      node.onInitialized = resolve;
    });
    const names = this.#programs.nodes.map(({ name }) => name);
    sendInit(this.#run.traceReporter, program, node.name, names);
    const answer = Promise.race([initialized, program.exited]);
    const first = await this.#run.waitForFirstAnswer(initTimeoutMs, program, answer);
    if (first === 'late') this.#run.noteProcessorShortage(node.name, ': try fewer nodes');
    if (first !== undefined) return initFailureOf(this.#plan, node, program, first);
    // The clients send the `topology` message (the list of neighbours) only at the start of the run. A restarted
    // program needs it again.
    if (this.#phase !== 'starting' && this.#plan.workload === 'broadcast')
      sendFromHost(this.#run.traceReporter, program, node.name, { ...this.#topology(), msg_id: 2 });
    node.isUp = true;
    this.#run.recordReady(node);
    this.#deliverEarlyMessages(node);
    return null;
  }

  #restart(node: HostedNode, wipe: boolean): Promise<SessionAnswer> | SessionAnswer {
    if (wipe && this.#plan.folder !== null)
      return requestRejected('cannot wipe the files of just one node: with --cwd, all nodes share one folder');
    return this.#programs.restart(node, () => {
      if (wipe) wipeDisk(this.#folderOf(node));
      return this.#start(node);
    });
  }

  #folderOf({ name }: HostedNode): string {
    return this.#plan.folder ?? join(this.#run.folder.path, name);
  }

  #topology(): MessageBody {
    const names = this.#programs.nodes.map(({ name }) => name);
    return topologyRequest(this.#plan.topology, names);
  }

  #handleOutput(node: HostedNode, lines: readonly string[]): void {
    const envelopes = readOutput(this.#run.traceReporter, node, lines, {
      participants: this.#participants,
      onInvalidLine: (quote, problem) => (this.#countInvalidLine(node) ? invalidLineReport(quote, problem) : null),
      onHostMessage: ({ type, in_reply_to }) => {
        if (type === 'init_ok' && in_reply_to === 1) node.onInitialized();
      },
      onUnknownReceiver: (name) => {
        const dest = truncateText(name, 40);
        this.#warnOnce(
          'unknown-receiver',
          `${node.name} sends a message to "${dest}", but no node, client or service has that name`,
        );
      },
    });
    node.messageCount += envelopes.length;
    for (const envelope of envelopes) {
      this.#traffic.count(node.name, envelope.body.type, envelope.text.length);
      this.#network.send(envelope);
    }
    if (envelopes.length > 0) this.#deliverEarlyMessages(node);
  }

  #deliverEarlyMessages(node: HostedNode): void {
    for (const envelope of node.earlyMessages.release()) this.#deliverToProgram(envelope, node);
  }

  #deliver(envelope: HostedEnvelope): void {
    const { node } = envelope.to;
    const service = this.#services.get(node);
    const program = this.#programs.find(node);
    if (service !== undefined) this.#network.send(deliverToService(this.#run.traceReporter, envelope, service));
    else if (program !== undefined) this.#deliverToProgram(envelope, program);
    else this.#clients.get(node)?.handleMessage(envelope);
  }

  #deliverToProgram(envelope: HostedEnvelope, to: HostedNode): void {
    const { program, isUp } = to;
    const client = this.#clients.get(envelope.from.node);
    const isRunning = program !== null && !program.hasExited && program.requestedEnd !== 'kill';
    // A client request also needs `isUp`: the program's current process must have answered `init`.
    if (!isRunning || (client !== undefined && !isUp)) {
      // The network may have duplicated this request. If an earlier copy reached the program, the request may have
      // taken effect, although this copy is undeliverable.
      const wasDelivered = this.#deliveredRequests.has(envelope);
      // Tell the client asynchronously, since we may still be inside the client's `sendRequest` call.
      setImmediate(() => client?.handleUndeliverable(envelope.body, wasDelivered));
      return;
    }
    if (client !== undefined) this.#deliveredRequests.add(envelope);
    else if (to.earlyMessages.hold(envelope)) return;
    to.messageCount++;
    deliverToProgram(this.#run.traceReporter, envelope, program);
  }

  /** Sends a request that the user typed. `text` is the request body in JSON, such as {"type": "read", "key": 1}. */
  #sendTypedRequest({ value: text, client: wished, requestId }: SessionRequest & { type: 'propose' }): SessionAnswer {
    let body: unknown;
    try {
      body = JSON.parse(text);
    } catch {
      body = null;
    }
    if (typeof body !== 'object' || body === null || !('type' in body) || typeof body.type !== 'string')
      return requestRejected('expected the body of a request, such as {"type": "read", "key": 1}');
    const clients = [...this.#clients.values()].filter(
      ({ participant }) => wished === null || participant.node === wished,
    );
    const client = clients.find(({ isFree }) => isFree) ?? clients.find(({ hasQueuedRequest }) => !hasQueuedRequest);
    if (client === undefined)
      return requestRejected('your previous request has not been sent yet: try again in a moment');
    if (requestId === typedRequestId) client.reportTyped({ ...body });
    void client.sendRequest({ ...body });
    return requestAccepted;
  }

  #warnOnce(topic: string, text: string): void {
    if (this.#reported.has(text) || this.#reported.size > 100) return;
    this.#reported.add(text);
    this.#run.warn(topic, text);
  }

  /** Counts an invalid line. Returns whether to show the line. */
  #countInvalidLine(node: HostedNode): boolean {
    if (node.invalidLineCount++ === 0) {
      this.#run.schedule(invalidLineWindowMs, () => {
        const left = node.invalidLineCount - invalidLinesMax;
        node.invalidLineCount = 0;
        if (left > 0)
          this.#run.warn('invalid-lines', `${node.name} printed ${left} more lines that are not valid messages`);
      });
    }
    return node.invalidLineCount <= invalidLinesMax;
  }

  #warnOfDelayedAnswers({ name }: HostedNode): void {
    this.#warnOnce(
      'delayed-answers',
      `${name} answers each request only when the next one arrives. Perhaps your program reads several lines ` +
        'at once, but handles only the first. Handle every line before you read more input',
    );
  }

  /** Warns of a likely reason why a request got no answer. */
  #explainTimeout(node: HostedNode): void {
    const { program, name } = node;
    if (program !== null && program.unreadBytes > 0 && !program.isPaused && !node.isSlowReaderReported) {
      node.isSlowReaderReported = true;
      const size = `${formatThousands(Math.ceil(program.unreadBytes / 1_000))} kB`;
      this.#run.warn(
        'slow-reader',
        `${name} reads its standard input too slowly: ${size} of messages are still unread`,
      );
    }
    // The warning about that line has given a likelier reason than the load.
    if (node.hasLongLine) return;
    this.#watchFaults();
    // The fault that swallowed the request may be over by now.
    if (this.#run.nowMs() - this.#blockedAtMs <= answerTimeoutMs + trafficCheckIntervalMs) return;
    const advice = 'To reduce the load, resend messages less often, run fewer nodes or lower --rate';
    this.#run.noteProcessorShortage(name, `. The nodes send ${this.#traffic.trafficText()}. ${advice}`);
  }

  #watchFaults(): void {
    const states = this.#programs.nodes.map((each) => ({
      isUp: each.isUp,
      isPaused: each.program?.isPaused === true,
    }));
    if (mayFaultsBlockRequests(this.#network.faultSettings, states)) this.#blockedAtMs = this.#run.nowMs();
  }

  #watchTraffic(): void {
    this.#watchFaults();
    const sinceMs = this.#run.nowMs();
    this.#run.schedule(trafficCheckIntervalMs, () => {
      const flood = this.#traffic.trafficWarning(this.#run.nowMs() - sinceMs);
      if (flood !== null) this.#run.warn('flood', flood);
      this.#watchTraffic();
    });
  }

  async #finishAfterOutages(nodesNeeded: number, random: Random): Promise<void> {
    const nodes = this.#programs.nodes.map(({ node }) => node);
    await runOutages({
      run: this.#run,
      watch: this.#outages,
      nodes,
      nodesNeeded,
      random,
      request: (each) => this.cluster.request(each),
    });
    if (!this.#run.isClosed) await this.#finish();
  }

  #finishAfter(limitMs: number): void {
    this.#run.schedule(limitMs, () => {
      const plannedCount = (this.#plan.requestsPerSecond * limitMs) / 1_000;
      const isUntested = this.#load.fulfilledCount < Math.min(tellingRequestCount, plannedCount / 4);
      // More time does not bring back the answers in a line that we have ignored.
      const mayBeSlow = this.#programs.nodes.every(({ hasLongLine }) => !hasLongLine);
      if (isUntested && mayBeSlow && this.#run.extendTimeLimit(limitMs)) this.#finishAfter(limitMs);
      else void this.#finish();
    });
  }

  /** Finishes the run: ends all faults, restarts killed programs, waits for the answers, and makes the final reads. */
  async #finish(): Promise<void> {
    this.#phase = 'finishing';
    // Until the final reads have settled, a node that lacks a value may still be catching up.
    this.#run.endReason = `${cutOffTag}it was ended during the final reads`;
    this.#load.stop();
    this.#run.note('info', 'the time limit is reached: ending all faults, then waiting for the last answers');
    await this.cluster.request({ type: 'faults', rules: [], groups: [] });
    for (const node of this.#programs.nodes) {
      if (node.program?.isPaused === true) await this.cluster.request({ type: 'resume', node: node.node });
      // Restart every program that has exited, or that we have told to exit.
      if (node.program === null || node.program.requestedEnd !== null) await this.#restart(node, false);
    }
    await this.#load.waitForAnswers();
    const readsEnd = await this.#load.readFinalState();
    if (this.#run.isClosed) return;
    this.#run.journalBuffer.flush();
    const cost = this.#cost.cost();
    if (cost !== null) this.#run.record({ kind: 'note', level: 'info', text: runCostSentence(cost), cost });
    this.#run.finish('the clients have finished');
    if (readsEnd === 'wrong so far') this.#run.endReason = `${cutOffTag}${failedEarlierReason}`;
  }
}
