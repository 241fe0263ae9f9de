/**
 * Runs a student's Paxos implementation (`host --course`), starting the programs as the course's test harness does. All
 * datagrams pass through a relay, so that we can drop, delay or hold them. Clients read their values from standard
 * input, and learners print the values that they learn.
 *
 * Only the handling of the submission's folder (folder.ts, conf.ts) and the relay (relay.ts, relay-main.ts) are
 * specific to the course. For the parts shared with other hosted programs, see src/guests/hosted.ts.
 */
import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { openOrTearDown, type Teardown } from '../../cluster/run/teardown.js';
import { hashNumbers, type Random, seededRandom } from '../../faults/random.js';
import { isDrawBelowRatio } from '../../faults/rules.js';
import {
  createHostedCluster,
  createNemesis,
  createProgramNode,
  exitText,
  type HostedCluster,
  HostedNetwork,
  HostedPrograms,
  HostedRun,
  type HostedRunOptions,
  lastErrorText,
  type Program,
  type ProgramNode,
  runNemesis,
  type StartFailure,
  summarizeFailures,
} from '../hosted.js';
import { truncateText } from '../../views/words/printable.js';
import type { NodeId } from '../../paxos/ballot.js';
import { textOfBytes } from '../../paxos/encoding/value-bytes.js';
import { allNodes, labelOf } from '../../paxos/configuration.js';
import type { Effect, Input } from '../../paxos/effect.js';
import { type GroupName, groupNames, groupOf, idInGroup } from '../../paxos/settings/groups.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import { requestRejected, type SessionAnswer } from '../../schema/session.js';
import { errorReasonWithPath } from '../../system/system-reason.js';
import { createClusterView } from '../../views/cluster/cluster-view.js';
import { notLearnedReason } from '../../views/cluster/course-checks.js';
import { formatQuantity } from '../../views/words/words.js';
import { copyFolder } from './folder.js';
import { datagramText, type ProgramAddress, type RelayedDatagram, type RelayEvent } from './frames.js';
import { type CoursePlan, lateLearnerId, manualClientId, type PlannedKill, presetOfCoursePlan } from './plan.js';
import { type Relay, startRelay } from './relay.js';
import { hostedMessageParts } from '../../views/words/json-words.js';
import { typedInput } from '../clients/clients.js';

type CourseNode = ProgramNode & {
  readonly role: GroupName;
  readonly address: ProgramAddress;
  onListening: () => void;
  /** For a learner: the number of lines that its latest process has printed. */
  printedLineCount: number;
  printedBytes: number;
  /** For a client: the number of values written to its standard input since the run began. */
  submittedValueCount: number;
};

type HostedDatagram = {
  readonly key: MessageKey;
  readonly from: CourseNode;
  readonly to: CourseNode;
  readonly text: string;
  /**
   * The role that the datagram was multicast to, as an index into `groupNames`. A unicast datagram has the special
   * index `directDatagramRoleIndex`.
   */
  readonly roleIndex: number;
  readonly bytes: Buffer;
};

type CourseOptions = HostedRunOptions & { readonly relayPath: string };

/**
 * How long a program may take to start listening. The limit is long, since many programs may start a Java virtual
 * machine at the same time.
 */
const listenTimeoutMs = 20_000;
/** Time to keep running after all values are learned, to catch a learner that prints a value twice. */
const duplicateValueWaitMs = 500;
/** The checker keeps each line of a learner. One that prints this much beyond the submitted values has long failed. */
export const surplusLinesMax = 100_000;
export const surplusMebibytesMax = 16;
/** More than the log shows of a line. Decoding takes many times the memory of the bytes. */
const logLineBytesMax = 10_000;
const pollIntervalMs = 50;
const silenceCheckIntervalMs = 10_000;
const roleStartOrder: readonly GroupName[] = ['acceptors', 'learners', 'proposers'];

/** Starts a run. Throws a one-sentence error if the run's folder cannot be created. */
export const hostCoursePrograms = (plan: CoursePlan, options: CourseOptions): Promise<HostedCluster> =>
  openOrTearDown((teardown) => new CourseSession(plan, options, teardown).cluster);

class CourseSession {
  readonly cluster: HostedCluster;
  readonly #run: HostedRun;
  readonly #network: HostedNetwork<HostedDatagram>;
  readonly #programs: HostedPrograms<CourseNode>;
  readonly #random: Random;
  /** The cluster's state, built from the trace records. It tells us which values have been learned. */
  readonly #view = createClusterView();
  readonly #relayPath: string;
  /** How much a learner prints if it learns each planned value once. */
  readonly #planned: { readonly lineCount: number; readonly bytes: number };
  #relay: Relay | null = null;
  #onRelayOpened: (problem: string | null) => void = () => {};
  #plannedKills: readonly PlannedKill[];
  /** Number of clients whose standard input we are still feeding with values to submit. */
  #clientsWithInput = 0;
  /**
   * We tell the user once per role that a node multicasts to its own group. This set holds the roles already reported.
   */
  readonly #rolesWithOwnTraffic = new Set<GroupName>();
  /**
   * The warning we gave about a learner that receives messages but prints nothing, or null. We keep the warning so that
   * we can withdraw it if the learner does print.
   */
  #silence: { readonly learner: CourseNode; readonly warning: string } | null = null;
  #isFinished = false;

  constructor(
    private readonly plan: CoursePlan,
    options: CourseOptions,
    teardown: Teardown,
  ) {
    this.#plannedKills = plan.plannedKills;
    this.#relayPath = options.relayPath;
    this.#planned = { lineCount: plan.values.flat().length, bytes: bytesOfLines(plan.values.flat()) };
    const preset = presetOfCoursePlan(plan);
    const { seed, rules, groups, configuration } = preset;
    this.#run = new HostedRun(preset, options, teardown);
    this.#random = seededRandom(hashNumbers(seed, 1));
    this.#network = new HostedNetwork<HostedDatagram>(
      { seed, rules, groups },
      {
        traceReporter: this.#run.traceReporter,
        isClient: () => false,
        deliver: (datagram) => this.#deliver(datagram),
        messageTypeOf: ({ text }) => hostedMessageParts(text).type,
        byteCountOf: ({ bytes }) => bytes.length,
        warn: (text) => this.#run.warn('full-network', text),
      },
    );
    this.#programs = new HostedPrograms({
      run: this.#run,
      nodes: allNodes(configuration).map((node) => this.#createNode(node, labelOf(configuration, node))),
      network: this.#network,
      onExit: (node, program) => {
        this.#relay?.sendCommand({ type: 'end', node: node.node });
        this.#warnOfLeftovers(node, program);
      },
    });
    this.#run.record({ kind: 'faults', settings: this.#network.faultSettings });
    this.#run.stopping.add(() => this.#relay?.close());
    this.#run.stopping.add(() => this.#close());
    this.#run.subscribe((records) => {
      for (const record of records) this.#view.fold(record);
    });
    this.cluster = createHostedCluster({
      preset,
      remarks: plan.remarks,
      run: this.#run,
      network: this.#network,
      programs: this.#programs,
      start: async () => {
        const failure = (await this.#openRelay()) ?? (await this.#startServers());
        if (failure === null && !this.#run.isClosed) void this.#runClients();
        return failure;
      },
      restart: (node) => this.#programs.restart(node, () => this.#start(node, [])),
      propose: ({ value }) => this.#submitTypedValue(value),
      loadRefusalReason: 'you cannot change the load during this run; set it at the start with --values',
    });
  }

  #createNode(node: NodeId, name: string): CourseNode {
    const role = groupOf(node) ?? 'clients';
    const listensTo = role === 'clients' ? this.plan.conventions.clientListenGroup : role;
    return {
      ...createProgramNode(node, name),
      role,
      address: programAddressOf(node, listensTo, this.plan.seed),
      onListening: () => {},
      printedLineCount: 0,
      printedBytes: 0,
      submittedValueCount: 0,
    };
  }

  #nodesOf(role: GroupName): CourseNode[] {
    return this.#programs.nodes.filter((node) => node.role === role);
  }

  /**
   * Ends the programs. After a completed run, we send SIGTERM as the course's test harness does, so that we can report
   * child processes that survive. After an aborted run, we just kill the programs.
   */
  async #close(): Promise<void> {
    const { pkillPattern } = this.plan.conventions;
    if (this.#isFinished) {
      await this.#programs.close('stop', (program, { name }) =>
        program.stopProcessesMatching(pkillPattern(this.#confPath(name))),
      );
    } else await this.#programs.close('kill', (program) => program.kill());
  }

  /** Starts the relay and copies the submission's folder. The programs run in the copy, since they may write files. */
  async #openRelay(): Promise<StartFailure | null> {
    const failed = (reason: string): StartFailure => ({ reason, problem: 'ended' });
    const isOpen = new Promise<string | null>((resolve) => {
      this.#onRelayOpened = resolve;
    });
    const places = this.#programs.nodes.map(({ address }) => address);
    const relay = await startRelay(this.#relayPath, places, {
      backpressure: this.#run.backpressure,
      onEvent: (event) => this.#handleRelayEvent(event),
      onDatagram: (datagram) => this.#handleDatagram(datagram),
      onUnexpectedExit: () =>
        this.#run.warn(
          'no-relay',
          "paxos-tui's message relay has exited, so your programs can no longer reach each other",
        ),
    });
    this.#relay = typeof relay === 'string' ? null : relay;
    if (this.#run.isClosed) return null;
    if (this.#relay === null)
      return failed(`cannot start the helper process that passes messages between the programs: ${relay}`);
    this.#run.guard.addGroup(this.#relay.pid);
    if (!this.#relay.isMulticastLocal && !this.plan.allowsExternalTraffic) return failed(externalTrafficText);
    if (this.#relay.commandPrefix.length === 0)
      this.#run.note(
        'info',
        'cannot create a private network for your programs, so their ports may clash with other software here',
      );
    try {
      for (const folder of new Set(this.#programs.nodes.map(({ name }) => this.#folderOf(name)))) {
        copyFolder(this.plan.folder, folder);
        for (const name of this.plan.conventions.scripts) chmodSync(join(folder, name), 0o755);
      }
    } catch (error) {
      return failed(`${this.plan.name} cannot be copied into the run's folder: ${errorReasonWithPath(error)}`);
    }
    this.#relay.sendCommand({ type: 'open', places });
    const problem = await isOpen;
    return problem === null ? null : failed(problem);
  }

  /**
   * Returns a program's working folder. Normally all programs share one folder.
   *
   * If the submission reads its config file from a fixed relative path, each program gets its own folder. That lets us
   * give each program a different config file.
   */
  #folderOf(name: string): string {
    const shared = join(this.#run.folder.path, 'programs');
    return this.plan.conventions.fixedConfPath === null ? shared : join(shared, name);
  }

  #confPath(name: string): string {
    const { fixedConfPath } = this.plan.conventions;
    return fixedConfPath === null
      ? join(this.#run.folder.path, name, 'paxos.conf')
      : join(this.#folderOf(name), fixedConfPath);
  }

  /** Starts the acceptors, proposers and learners. Skips a learner that the test starts late. */
  async #startServers(): Promise<StartFailure | null> {
    for (const role of roleStartOrder) {
      const nodes = this.#nodesOf(role).filter(({ node }) => node !== lateLearnerId(this.plan));
      const failure = summarizeFailures(await Promise.all(nodes.map((node) => this.#start(node, []))));
      if (failure !== null || this.#run.isClosed) return failure;
    }
    return null;
  }

  /** Starts a program. `values` are written to the standard input of a client. */
  async #start(node: CourseNode, values: readonly string[]): Promise<StartFailure | null> {
    if (this.#relay === null || this.#run.isClosed) return null;
    const { role, name, address } = node;
    const { acceptors, conventions } = this.plan;
    const conf = this.#confPath(name);
    mkdirSync(dirname(conf), { recursive: true, mode: 0o700 });
    writeFileSync(conf, conventions.confTextFor(address, acceptors.max));
    node.printedLineCount = 0;
    node.printedBytes = 0;
    this.#relay.sendCommand({ type: 'begin', node: node.node });
    const [command = '', ...commandArguments] = [
      ...this.#relay.commandPrefix,
      ...lowPriorityCommand,
      ...shellCommand,
      ...conventions.startCommand(role, idInGroup(node.node), conf),
    ];
    const program = this.#programs.launch(node, {
      command,
      commandArguments,
      folder: this.#folderOf(name),
      encoding: 'latin1',
      // If the program under test is paxos-tui itself, PAXOS_RUN gives all its nodes the same cluster id. By default, a
      // node derives the id from its multicast addresses. But we give each node different addresses, so that the relay
      // can intercept its datagrams.
      environment: { PAXOS_RUN: this.#run.runId },
      onOutput: (lines) => this.#handleOutput(node, lines),
    });
    if (role === 'clients') {
      // A client counts as ready at once, because it might never listen on a port.
      this.#recordUp(node);
      await this.#writeValues(node, program, values);
      return null;
    }
    program.closeStdin();
    return this.#waitUntilListening(node, program);
  }

  async #waitUntilListening(node: CourseNode, program: Program): Promise<StartFailure | null> {
    const { name, role } = node;
    const listens = new Promise<void>((resolve) => {
      node.onListening = resolve;
    });
    const first = await this.#run.waitForFirstAnswer(listenTimeoutMs, program, Promise.race([listens, program.exited]));
    if (first === undefined) {
      this.#recordUp(node);
      return null;
    }
    const lastError = lastErrorText(program.output.lastErrorLine());
    const script = this.plan.conventions.programNameOf(role);
    if (first !== 'late') {
      const how = `${script} ended ${exitText(first)} before it began to listen for multicast messages`;
      return { reason: `${name} failed to start: ${how}${lastError}`, problem: 'ended' };
    }
    const silent = `${name} did not start listening for multicast messages within ${listenTimeoutMs / 1_000} s`;
    const expected = `Check that your program uses the port from the "${role}" line of the config file`;
    return { reason: `${silent}${lastError}. ${expected}`, problem: 'late' };
  }

  #recordUp(node: CourseNode): void {
    node.isUp = true;
    this.#run.recordReady(node, node.address.ports[node.role]);
  }

  #warnOfLeftovers({ name }: CourseNode, { leftoverCommandLines }: Program): void {
    const [first] = leftoverCommandLines;
    if (first === undefined) return;
    const more =
      leftoverCommandLines.length === 1 ? '' : ` and ${formatQuantity(leftoverCommandLines.length - 1, 'other')}`;
    const why =
      "Pass the config file's path as an argument to every process that you start. " +
      "The course's tests use that path to find the processes to stop";
    this.#run.warn(
      'leftovers',
      `${name} was stopped, but left processes running: "${truncateText(first, 80)}"${more}. ${why}`,
    );
  }

  async #runClients(): Promise<void> {
    const { clientStartDelayMs, values, timeLimitMs, nemesis, hasLateLearner } = this.plan;
    this.#run.note('info', `all programs are ready; the clients start in ${clientStartDelayMs / 1_000} s`);
    await this.#run.sleepLoadAdjusted(clientStartDelayMs);
    if (nemesis.length > 0) this.#startNemesis();
    this.#clientsWithInput = values.length;
    for (const [index, own] of values.entries()) {
      const client = this.#nodesOf('clients')[index];
      if (client !== undefined) void this.#start(client, own);
      if (hasLateLearner && index === 0) await this.#startLateLearner();
    }
    void this.#watchForSilence();
    if (timeLimitMs === null) return;
    const how = await this.#waitForEnd(timeLimitMs);
    this.#warnAboutSilence();
    this.#isFinished = true;
    this.#run.finish(how);
  }

  #startNemesis(): void {
    const { seed, nemesis, nemesisIntervalMs } = this.plan;
    const servers = this.#programs.nodes.flatMap(({ node, role }) => (role === 'clients' ? [] : [node]));
    runNemesis({
      nemesis: createNemesis(nemesis, servers, seededRandom(hashNumbers(seed, 3))),
      intervalMs: nemesisIntervalMs,
      random: this.#random,
      schedule: (ms, act) => this.#run.schedule(ms, act),
      isActive: () => !this.#run.isClosed,
      request: (request) => this.cluster.request(request),
    });
  }

  /**
   * Waits one second, starts the late learner, and waits another second, as the course's test harness does. This
   * happens between the starts of the first and the second client.
   */
  async #startLateLearner(): Promise<void> {
    await this.#run.sleepLoadAdjusted(1_000);
    const learner = this.#programs.find(lateLearnerId(this.plan) as NodeId);
    if (learner !== undefined) void this.#start(learner, []);
    await this.#run.sleepLoadAdjusted(1_000);
  }

  /** Writes the values to a client's standard input and then closes the input, as the course's test harness does. */
  async #writeValues(client: CourseNode, program: Program, values: readonly string[]): Promise<void> {
    const { valuesPerSecond } = this.plan;
    const sinceMs = this.#run.nowMs();
    for (let at = 0; at < values.length && !program.hasExited && !this.#run.isClosed;) {
      // The timer may have fired late, so we catch up by writing all values that are due by now.
      const due =
        valuesPerSecond === null
          ? valueBatchMax
          : Math.floor(((this.#run.nowMs() - sinceMs) * valuesPerSecond) / 1_000) + 1 - at;
      const batch = values.slice(at, at + Math.max(0, due));
      at += batch.length;
      const effects = batch.map(
        (operation): Effect => ({ type: 'invoke', session: 0, sequence: client.submittedValueCount++, operation }),
      );
      // Record the submission before the client gets the values, so that the trace shows the cause before its effects.
      const input: Input = client.node === manualClientId(this.plan) ? typedInput(batch[0] ?? '') : { type: 'act' };
      this.#run.traceReporter.reportStep(client, input, effects, null);
      program.write(batch.map((value) => `${textOfBytes(value)}\n`).join(''));
      if (valuesPerSecond !== null) await this.#run.sleep(1_000 / Math.min(valuesPerSecond, 100));
    }
    program.closeStdin();
    this.#clientsWithInput = Math.max(0, this.#clientsWithInput - 1);
  }

  /**
   * Starts an extra client to submit a value that the user typed. The value cannot go to a running client, since some
   * clients send nothing until their standard input is closed.
   */
  #submitTypedValue(value: string): Promise<SessionAnswer> | SessionAnswer {
    const id = manualClientId(this.plan);
    const client = id === null ? undefined : this.#programs.find(id);
    if (client === undefined) return requestRejected('you cannot add values to this run');
    return this.#programs.restart(client, () => this.#start(client, [value]));
  }

  /**
   * Handles lines that a program printed. A learner's lines are learned values. Any other program's lines are log
   * output.
   */
  #handleOutput(node: CourseNode, lines: readonly string[]): void {
    if (node.role !== 'learners') {
      node.program?.output.addLines(lines.map((line) => textOfBytes(line.slice(0, logLineBytesMax))));
      return;
    }
    if (this.#hasPrintedTooMuch(node)) return;
    const effect = { type: 'chat-log', from: node.printedLineCount, lines } as const;
    this.#run.traceReporter.reportStep(node, { type: 'act' }, [effect], null);
    if (node.printedLineCount === 0 && node === this.#silence?.learner)
      this.#run.withdrawWarning(this.#silence.warning);
    node.printedLineCount += lines.length;
    node.printedBytes += bytesOfLines(lines);
    if (this.#hasPrintedTooMuch(node))
      this.#run.warn(
        'long-output',
        `${node.name} printed far more than the clients submit, so its further output is ignored`,
      );
  }

  #hasPrintedTooMuch({ printedLineCount, printedBytes }: CourseNode): boolean {
    const { lineCount, bytes } = this.#planned;
    return printedLineCount > lineCount + surplusLinesMax || printedBytes > bytes + surplusMebibytesMax * 2 ** 20;
  }

  async #watchForSilence(): Promise<void> {
    while (
      this.#silence === null &&
      this.#nodesOf('learners').every(({ printedLineCount }) => printedLineCount === 0)
    ) {
      await this.#run.sleepLoadAdjusted(silenceCheckIntervalMs);
      this.#warnAboutSilence();
    }
  }

  /** Warns if no learner has printed anything, usually because the programs do not flush their output. */
  #warnAboutSilence(): void {
    // A single silent learner may just have missed the messages. So we warn only if all learners are silent.
    const isSilent = this.#nodesOf('learners').every(({ printedLineCount, isUp }) => printedLineCount === 0 && isUp);
    if (!isSilent || this.#silence !== null || !this.#isDecidable) return;
    const receivedBy = ({ node }: CourseNode): number => this.#view.nodes.get(node)?.receivedMessages ?? 0;
    const learner = this.#nodesOf('learners').find((each) => receivedBy(each) > 0);
    if (learner === undefined) return;
    const messages = formatQuantity(receivedBy(learner), 'message');
    const received = `${learner.name} received ${messages} but has printed nothing yet`;
    const why = 'perhaps it is waiting for a lost message, or does not flush its output after each line';
    const warning = `${received}: ${why}${learner.program?.bufferedOutputHint() ?? ''}`;
    this.#silence = { learner, warning };
    this.#run.warn('silent-learner', warning);
  }

  get #isDecidable(): boolean {
    const { running, max } = this.plan.acceptors;
    return running > max / 2;
  }

  /** Waits until everything is learned or the time is over. Returns the reason why the run ends. */
  async #waitForEnd(limitMs: number): Promise<string> {
    const { extendsTimeLimit } = this.plan;
    // Grading uses a clock that slows down on a busy machine, so that the programs get extra time.
    const clock = (): number => (extendsTimeLimit ? this.#run.loadAdjustedTimeMs() : this.#run.readingMs());
    let untilMs = clock() + limitMs;
    let learned = 0;
    for (let quietSinceMs: number | null = null; ;) {
      await this.#run.sleep(pollIntervalMs);
      this.#runPlannedKills();
      const nowMs = clock();
      const before = learned;
      learned = this.#nodesOf('learners').reduce((sum, { printedLineCount }) => sum + printedLineCount, 0);
      if (extendsTimeLimit && learned > before) untilMs = nowMs + limitMs;
      const end = this.#endOfLearning();
      quietSinceMs = end === null ? null : (quietSinceMs ?? nowMs);
      if (end !== null && quietSinceMs !== null && nowMs - quietSinceMs > duplicateValueWaitMs) return end;
      if (nowMs <= untilMs) continue;
      const isUntested = learned === 0 && this.#isDecidable && !extendsTimeLimit;
      if (!isUntested || !this.#run.extendTimeLimit(limitMs)) return 'the time limit is reached';
      untilMs = nowMs + limitMs;
    }
  }

  /** Returns why we can stop waiting for the learners, or null if we expect more output. */
  #endOfLearning(): string | null {
    if (this.#clientsWithInput > 0) return null;
    if (this.#isDecidable && notLearnedReason(this.#view) === null) return 'every learner has every value';
    // Stop waiting once every learner has printed as many lines as there are submitted values. Even if some lines are
    // wrong, more output is unlikely.
    const submitted = this.#view.learnedValues?.submittedCount ?? 0;
    const learners = this.#nodesOf('learners').filter(({ program }) => program !== null);
    const hasEnough = (node: CourseNode): boolean =>
      node.printedLineCount >= submitted || this.#hasPrintedTooMuch(node);
    const isFull = submitted > 0 && learners.length > 0 && learners.every(hasEnough);
    return isFull ? 'each learner printed enough lines (at least one per submitted value)' : null;
  }

  #runPlannedKills(): void {
    const learned = this.#view.learnedValues?.orderedLineCount ?? 0;
    const isDue = ({ learnedValueRatio }: PlannedKill): boolean =>
      learned >= learnedValueRatio * this.#planned.lineCount;
    const due = this.#plannedKills.filter(isDue);
    this.#plannedKills = this.#plannedKills.filter((kill) => !isDue(kill));
    const sentBy = ({ node }: CourseNode): number => this.#view.nodes.get(node)?.sentMessages ?? 0;
    for (const { action } of due) {
      const nodes = this.#nodesOf(action === 'kill an acceptor' ? 'acceptors' : 'proposers').filter(({ isUp }) => isUp);
      // Kill the node that has sent the most messages. Among proposers, that is probably the leader.
      const [busiest] = nodes.sort((one, other) => sentBy(other) - sentBy(one));
      if (busiest !== undefined) void this.cluster.request({ type: 'kill', node: busiest.node });
    }
  }

  #handleRelayEvent(event: RelayEvent): void {
    if (event.type === 'opened') this.#onRelayOpened(null);
    if (event.type === 'failed')
      this.#onRelayOpened(`cannot receive the programs' multicast messages; the system reports "${event.reason}"`);
    if (event.type === 'unread') {
      const lost = formatQuantity(event.datagrams, 'message');
      this.#run.warn('unread', `your programs send more than paxos-tui can follow, so it dropped ${lost}`);
    }
    const node = 'node' in event ? this.#programs.find(event.node) : undefined;
    if (node === undefined) return;
    if (event.type === 'listens') node.onListening();
    if (event.type === 'deaf') {
      this.#run.warn(
        'deaf-relay',
        `messages from ${node.name} to other ${node.role} are lost, because paxos-tui cannot listen on their port. ` +
          'Install Perl, or let the program set SO_REUSEADDR and SO_REUSEPORT before it binds its socket',
      );
    }
    if (event.type === 'overflow') {
      const lost = formatQuantity(event.datagrams, 'message');
      this.#run.warn(
        'slow-reader',
        `${node.name} read its messages too slowly, so the operating system dropped ${lost}`,
      );
    }
  }

  /**
   * Routes a datagram from a program: a multicast goes to the members of a role, and a unicast reply to a single
   * program.
   */
  #handleDatagram({ from, roleIndex, to, bytes }: RelayedDatagram): void {
    const sender = this.#programs.find(from as NodeId);
    if (sender === undefined || this.#run.isClosed) return;
    const group = groupNames[roleIndex];
    const isReceiver = (node: CourseNode): boolean =>
      group === undefined ? node.node === to : node.address.own === group && node !== sender;
    const receivers = this.#programs.nodes.filter((node) => isReceiver(node) && node.program !== null);
    if (group === sender.role) this.#noteOwnTraffic(sender);
    const text = datagramText(bytes);
    const message = { type: 'json', body: text } as const;
    const send: Effect = { type: 'send', to: receivers.map(({ node }) => node), message };
    const effect = group === undefined ? send : { ...send, group };
    const step = this.#run.traceReporter.reportStep(sender, { type: 'act' }, [effect], null);
    const { sharedLossRatio } = this.plan;
    const isLost = sharedLossRatio > 0 && isDrawBelowRatio(this.#random.next(), sharedLossRatio);
    for (const [part, receiver] of receivers.entries()) {
      const key = { from: sender.node, incarnation: sender.incarnation, step, part };
      if (isLost) this.#run.traceReporter.reportMessageFate(receiver, key, 'lost', 0);
      else this.#network.send({ key, from: sender, to: receiver, text, roleIndex, bytes });
    }
  }

  #noteOwnTraffic({ name, role }: CourseNode): void {
    if (this.#rolesWithOwnTraffic.has(role)) return;
    this.#rolesWithOwnTraffic.add(role);
    const limit = `Network faults do not affect the copies that ${name} receives itself`;
    this.#run.note('info', `${name} sends messages to its own group, the ${role}. ${limit}`);
  }

  #deliver({ key, from, to, text, roleIndex, bytes }: HostedDatagram): void {
    if (to.program === null) return;
    const message = { type: 'json', body: text } as const;
    if (this.#relay?.sendDatagram({ from: from.node, roleIndex, to: to.node, bytes }) === false)
      this.#run.traceReporter.reportMessageFate(to, key, 'lost', 0);
    else this.#run.traceReporter.reportStep(to, { type: 'message', from: from.node, message }, [], key);
  }
}

const bytesOfLines = (lines: readonly string[]): number => lines.reduce((sum, { length }) => sum + length + 1, 0);

/** Runs a program at low priority. Some programs busy-wait, and could starve the relay of CPU time. */
const lowPriorityCommand = ['nice', '-n', '10'];
/**
 * Runs a script through a shell, as the course's test harness does, so that scripts without a #! line work. We pass
 * --norc because bash reads ~/.bashrc when its standard input is a socket, as it is here.
 */
const shellCommand = [...(existsSync('/bin/bash') ? ['/bin/bash', '--norc'] : ['/bin/sh']), '-c', 'exec "$0" "$@"'];
/** Number of values written to a client at once when there is no rate limit. Each batch is one trace record. */
const valueBatchMax = 500;

const externalTrafficText =
  "your programs' multicast messages might reach other computers, because no private network can be created here.\n" +
  (process.platform === 'linux'
    ? 'A private network needs the programs unshare and ip, and either root or user namespaces. Without one, ' +
      '"sudo ip route add 239.0.0.0/8 dev lo src 127.0.0.1" keeps the messages on this machine. '
    : 'To keep the messages on this machine, run "sudo route add -net 239.0.0.0/8 -interface lo0". ') +
  'To run anyway, add --may-leave';

/**
 * Gives each node its own multicast address and its own ports. The ports must differ too, because some programs receive
 * every datagram sent to their port, whatever the address.
 */
function programAddressOf(node: NodeId, own: GroupName, seed: number): ProgramAddress {
  // Several runs may use this host's network at once. Picking the ports by seed makes collisions rare.
  const run = seed % 50;
  const first = 10_000 + run * 400 + node * 4;
  const ports = { clients: first, proposers: first + 1, acceptors: first + 2, learners: first + 3 };
  return { node, group: `239.77.${run}.${node + 1}`, ports, own };
}
