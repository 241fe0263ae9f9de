/**
 * A cluster of the user's programs that the bug hunt drives step by step: no message is delivered without a command.
 * After each command, the cluster waits until the programs have finished reacting. The checker judges what the clients
 * observed.
 */
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createJudge } from '../../checker/judge.js';
import type { OrphanGuard } from '../../cluster/run/guard.js';
import { seededRandom } from '../../faults/random.js';
import { comparableText } from '../clients/client-load.js';
import { invalidLineText, parseProgramLine } from '../programs/line.js';
import { type HostedRunPlan, presetOfPlan, topologyOf } from '../session/plan.js';
import { createProgramOutput, lastErrorText } from '../programs/program-output.js';
import { exitText, Program } from '../programs/program.js';
import { createService, type Service, serviceNames } from '../clients/services.js';
import type { NetworkParticipant } from '../programs/trace-reports.js';
import { createWorkload } from '../clients/workloads.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Effect, Input } from '../../paxos/effect.js';
import type { MessageBody } from '../../schema/hosted-settings.js';
import type { MessageKey } from '../../paxos/node-runner.js';
import { update } from '../../paxos/update.js';
import { stringifyExactJson } from '../../schema/exact-json.js';
import { createEndRecord, type ProcessEvent, type TraceRecord, traceVersion } from '../../schema/trace.js';
import { hostedMessageParts, hostedMessageWords } from '../../views/words/hosted-words.js';
import type { HuntCommand, PlayedCommand } from './command.js';
import { SilenceDetector } from './silence.js';

export type HuntedProgram = {
  readonly plan: HostedRunPlan;
  readonly guard: OrphanGuard;
  readonly programVersion: string;
  /** The working folder, with a subfolder for each node of each cluster. */
  readonly folder: string;
  readonly environmentMarker: string;
  /** How long to wait for a spontaneous message, such as one sent by a timer, while all programs are idle. */
  patienceMs: number;
  /** An idle program may send a message on its own, after a pause. This is the longest such pause so far, or 0. */
  longestPauseMs: number;
};

export type InFlight = {
  readonly from: string;
  readonly to: string;
  readonly words: string;
  readonly type: string;
  /** The message as a line of JSON, ready to be written to the receiver's standard input. */
  readonly line: string;
  readonly body: MessageBody;
  readonly text: string;
  readonly key: MessageKey;
};

/** A violated property. `text` says in one line what is wrong, and `evidence` has the observations that prove it. */
export type Failure = { readonly property: string; readonly text: string; readonly evidence: readonly string[] };

type HuntedNode = NetworkParticipant & {
  readonly folder: string;
  program: Program | null;
  silence: SilenceDetector | null;
  exited: Promise<string>;
  onInitialized: () => void;
};

type PendingRequest = {
  readonly node: string;
  readonly sequence: number;
  readonly body: MessageBody;
  readonly messageId: number;
};
type Client = NetworkParticipant & { pending: PendingRequest | null; requestCount: number };

const initTimeoutMs = 10_000;
/**
 * Maximum number of messages that the `read-all` command delivers in one go. The limit is needed because some programs
 * never stop sending.
 */
const finalDeliveriesMax = 5_000;
const hostName = 'c0';

export class HuntedCluster {
  inFlight: InFlight[] = [];
  readonly nodes: readonly HuntedNode[];
  readonly clients: readonly Client[];
  trace: TraceRecord[] = [];
  failure: Failure | null = null;
  runCount = 0;
  /**
   * New answers to client requests. `playRandomSchedule` empties this list and passes the answers to the workload,
   * whose later requests depend on them.
   */
  answered: { readonly client: number; readonly request: MessageBody; readonly answer: MessageBody }[] = [];
  readonly #program: HuntedProgram;
  /** The folder of this cluster. Its name is unique among the clusters of a hunt. */
  readonly #folder: string;
  readonly #participants: ReadonlyMap<string, NetworkParticipant>;
  #services: ReadonlyMap<string, Service> = new Map();
  #judge = createJudge(false);
  /** What happened since the last command: the messages that were sent, and a description of every other event. */
  #happened: (InFlight | string)[] = [];
  #commandCount = 0;
  /**
   * Total time spent waiting for expected messages. We limit the total because a program may send heartbeats forever
   * without ever sending the message that we expect.
   */
  #searchedMs = 0;
  #isClosed = false;
  #supervisorSequence = 0;
  #onOutput: () => void = () => {};

  constructor(program: HuntedProgram, folder: string) {
    this.#program = program;
    this.#folder = folder;
    const preset = presetOfPlan(program.plan);
    const { names = [], clients, guests } = preset.configuration;
    const participants = names.map((name, index) => ({ node: index as NodeId, name, incarnation: 1, sequence: 0 }));
    this.nodes = participants
      .filter(({ node }) => guests?.nodes.includes(node))
      .map((each) => ({
        ...each,
        ...{ incarnation: 0, folder: join(folder, each.name), program: null, silence: null },
        ...{ exited: Promise.resolve(''), onInitialized: () => {} },
      }));
    this.clients = participants
      .filter(({ node }) => clients.includes(node))
      .map((each) => ({ ...each, pending: null, requestCount: 0 }));
    const known = [...this.nodes, ...this.clients];
    const others = participants.filter(({ node }) => known.every((each) => each.node !== node));
    this.#participants = new Map([...known, ...others].map((each) => [each.name, each]));
  }

  /**
   * Prepares the cluster for a new schedule. Starting a program is slow, so a running one is reused: we empty its
   * folder and send another `init`. Returns null, or the reason why a program did not start.
   */
  async start(): Promise<string | null> {
    this.runCount++;
    this.#services = new Map(serviceNames.map((name) => [name, createService(name, seededRandom(1))]));
    this.#judge = createJudge(false);
    for (const client of this.clients) update(client, { pending: null, requestCount: 0, sequence: 0 });
    this.inFlight = [];
    this.trace = [];
    this.failure = null;
    this.answered = [];
    this.#commandCount = 0;
    this.#searchedMs = 0;
    this.#supervisorSequence = 0;
    const preset = presetOfPlan(this.#program.plan);
    this.#recordOfHost({
      ...{ kind: 'run', version: traceVersion, program: this.#program.programVersion, cluster: '0'.repeat(16) },
      ...{ startedAt: new Date().toISOString(), preset, url: null },
    });
    for (const participant of this.#participants.values())
      if (!this.nodes.some(({ name }) => name === participant.name)) this.#recordReady(participant);
    const problems = await Promise.all(
      this.nodes.map((node) => {
        node.incarnation = 0;
        emptyFolder(node.folder);
        return this.#start(node);
      }),
    );
    this.#happened = [];
    return problems.find((problem) => problem !== null) ?? null;
  }

  /**
   * Performs one command of a schedule. Returns the command as performed and a description of what happened next, or
   * null if the command is impossible.
   *
   * A command names a message by sender, receiver and content (`words`), such as "write key 3, value 4". When a
   * schedule is played again, the content may differ: the programs may draw random numbers, or earlier commands may
   * have been removed. If no message matches exactly, we take the oldest one with the same sender, receiver and type.
   */
  async perform(command: HuntCommand): Promise<PlayedCommand | null> {
    this.#commandCount++;
    const performed = await this.#carryOut(command);
    if (performed === null) return null;
    const lines = groupReceivers(this.#happened);
    this.#happened = [];
    return { command: performed, answer: lines.length === 0 ? ['(nothing)'] : lines };
  }

  /** Returns the recording so far, with an end record. */
  recording(): readonly TraceRecord[] {
    const isEnded = this.trace.at(-1)?.kind === 'end';
    const end = createEndRecord('the schedule ends here', this.#supervisorSequence, this.#nowMs());
    return isEnded ? [...this.trace] : [...this.trace, end];
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.nodes.map((node) => this.#kill(node)));
    rmSync(this.#folder, { recursive: true, force: true });
  }

  isUp(name: string): boolean {
    return this.nodes.some((node) => node.name === name && node.program !== null) || this.#services.has(name);
  }

  /**
   * Performs a command of the schedule. If the named message does not exist, `deliver` and `lose` take another message
   * of the same type. Returns the command as it was actually performed, or null if it is impossible.
   */
  async #carryOut(command: HuntCommand): Promise<HuntCommand | null> {
    switch (command.type) {
      case 'ask':
        return (await this.#ask(command)) ? command : null;
      case 'deliver':
      case 'lose': {
        if (command.type === 'deliver' && !this.isUp(command.to)) return null;
        const message = await this.#findMessage(command);
        if (message === undefined) return null;
        this.inFlight.splice(this.inFlight.indexOf(message), 1);
        if (command.type === 'deliver') await this.#deliver(message);
        else this.#recordLoss(message);
        return { ...command, words: message.words };
      }
      case 'kill':
      case 'restart': {
        const node = this.nodes.find(({ name }) => name === command.node);
        if (node === undefined || (node.program === null) === (command.type === 'kill')) return null;
        if (command.type === 'kill') await this.#kill(node);
        else await this.#restart(node);
        return command;
      }
      case 'wait':
        return (await this.#waitForOutput()) ? command : null;
      case 'read-all':
        await this.#readAll();
        return command;
    }
  }

  async #start(node: HuntedNode): Promise<string | null> {
    if (this.#isClosed) return `${node.name} was not started: the cluster has been stopped`;
    node.incarnation++;
    node.sequence = 0;
    const exited = node.program === null ? this.#launch(node) : node.exited;
    const initialized = new Promise<null>((resolve) => {
      node.onInitialized = () => resolve(null);
    });
    const names = this.nodes.map(({ name }) => name);
    this.#sendFromHost(node, { type: 'init', msg_id: 1, node_id: node.name, node_ids: names });
    this.#recordProcessEvent(node, { type: 'spawned', pid: node.program?.pid ?? 0 });
    const problem = await Promise.race([initialized, exited, lateAfter(initTimeoutMs)]);
    if (problem !== null) return `${node.name} did not answer the "init" message: it ${problem}`;
    this.#recordReady(node);
    const { workload, topology } = this.#program.plan;
    if (workload === 'broadcast')
      this.#sendFromHost(node, { type: 'topology', topology: topologyOf(topology, names), msg_id: 2 });
    await this.#waitForSilence(node);
    return null;
  }

  /** Starts the process of a node. The promise resolves when the process exits, with a text that says why. */
  #launch(node: HuntedNode): Promise<string> {
    const { plan, guard, environmentMarker } = this.#program;
    const program = new Program({
      ...{ command: plan.command, commandArguments: plan.commandArguments, folder: plan.folder ?? node.folder },
      environmentMarker: `${environmentMarker}-${basename(this.#folder)}-${node.name}-${node.incarnation}`,
      onOutput: (lines) => this.#handleOutput(node, lines),
      output: createProgramOutput({ print: () => {}, schedule: (ms, act) => setTimeout(act, ms).unref() }),
    });
    const { pid } = program;
    if (pid !== 0) guard.addGroup(pid);
    node.program = program;
    node.silence = new SilenceDetector(pid);
    node.exited = program.exited.then((exit) => {
      if (pid !== 0) guard.removeGroup(pid);
      if (node.program === program) node.program = null;
      const expected = program.requestedEnd !== null;
      const stderrTail = expected ? '' : program.output.lastErrorLine();
      this.#recordProcessEvent(node, { type: 'exited', ...exit, expected, crashPoint: null, stderrTail });
      const reason =
        program.startFailure === null
          ? `ended ${exitText(exit)}${lastErrorText(program.output.lastErrorLine())}`
          : `cannot be started: ${program.startFailure}`;
      if (!expected) this.failure ??= { property: 'crash', text: `${node.name} ${reason}`, evidence: [] };
      return reason;
    });
    return node.exited;
  }

  async #restart(node: HuntedNode): Promise<void> {
    const problem = await this.#start(node);
    if (problem !== null) this.failure ??= { property: 'crash', text: `${problem}, after a restart`, evidence: [] };
  }

  async #kill(node: HuntedNode): Promise<void> {
    const { program, silence } = node;
    if (program === null) return;
    this.#recordProcessEvent(node, { type: 'ending', how: 'kill' });
    program.kill();
    await program.exited;
    silence?.close();
  }

  /** Waits until the program has processed all messages that it has received. */
  async #waitForSilence({ program, silence }: HuntedNode): Promise<void> {
    if (program === null || silence === null) return;
    await silence.waitForSilence(() => program.hasExited);
  }

  #handleOutput(node: HuntedNode, lines: readonly string[]): void {
    node.silence?.handleOutput();
    const effects: Effect[] = [];
    const sent: InFlight[] = [];
    for (const text of lines) {
      if (text.trim() === '') continue;
      const line = parseProgramLine(text, (name) => this.#participants.has(name));
      if (!line.ok) {
        effects.push({ type: 'print', text: `${line.problem}: ${text}`, isStray: true });
        this.#happened.push(`${node.name} prints ${invalidLineText(text, line.problem)}`);
        continue;
      }
      if (line.dest === hostName) {
        if (line.body.type === 'init_ok') node.onInitialized();
        continue;
      }
      const to = this.#participants.get(line.dest);
      if (to === undefined) continue;
      const key = { from: node.node, incarnation: node.incarnation, step: node.sequence, part: sent.length };
      effects.push({ type: 'send', to: [to.node], message: { type: 'json', body: line.text } });
      sent.push(createMessage(node.name, line.src, line.dest, line.body, line.text, key));
    }
    if (effects.length === 0) return;
    this.#record(node, { type: 'act' }, effects, null);
    this.#happened.push(...sent);
    for (const message of sent) {
      const client = this.clients.find(({ name }) => name === message.to);
      if (client === undefined) this.inFlight.push(message);
      else this.#handleAnswer(client, node, message);
    }
    this.#onOutput();
  }

  async #findMessage(command: HuntCommand & { readonly type: 'deliver' | 'lose' }): Promise<InFlight | undefined> {
    const { from, to, words } = command;
    const [type] = words.split(' ');
    for (;;) {
      const onLink = this.inFlight.filter((each) => each.from === from && each.to === to);
      const found = onLink.find((each) => each.words === words) ?? onLink.find((each) => each.type === type);
      const { longestPauseMs, patienceMs } = this.#program;
      if (found !== undefined || longestPauseMs === 0 || this.#searchedMs > patienceMs) return found;
      const sinceMs = performance.now();
      if (!(await this.#waitForOutput())) return undefined;
      this.#searchedMs += performance.now() - sinceMs;
    }
  }

  async #deliver({ from, to, line, body, text, key }: InFlight): Promise<void> {
    const sender = this.#participants.get(from);
    const receiver = this.#participants.get(to);
    const service = this.#services.get(to);
    if (sender === undefined || receiver === undefined) return;
    const input = { type: 'message', from: sender.node, message: { type: 'json', body: text } } as const;
    if (service !== undefined) {
      const answer = { ...service(body, from), in_reply_to: body.msg_id };
      const answerText = stringifyExactJson(answer) ?? '{}';
      const { sequence: step, node, incarnation } = receiver;
      this.#record(
        receiver,
        input,
        [{ type: 'send', to: [sender.node], message: { type: 'json', body: answerText } }],
        key,
      );
      const reply = createMessage(to, to, from, answer, answerText, { from: node, incarnation, step, part: 0 });
      this.#happened.push(reply);
      this.inFlight.push(reply);
      return;
    }
    const node = this.nodes.find(({ name }) => name === to);
    if (node?.program == null) return;
    this.#record(receiver, input, [], key);
    node.program.write(line);
    await this.#waitForSilence(node);
  }

  #sendFromHost({ name, program }: HuntedNode, body: MessageBody): void {
    program?.write(`${JSON.stringify({ src: hostName, dest: name, body })}\n`);
  }

  async #ask({ client: name, node: target, body }: HuntCommand & { readonly type: 'ask' }): Promise<boolean> {
    const client = this.clients.find((each) => each.name === name);
    const node = this.nodes.find((each) => each.name === target);
    if (client === undefined || client.pending !== null || node?.program == null) return false;
    const messageId = ++client.requestCount;
    const { final: _, ...request } = body;
    const text = JSON.stringify({ ...request, msg_id: messageId });
    const key = { from: client.node, incarnation: 1, step: client.sequence, part: 0 };
    client.pending = { node: target, sequence: messageId - 1, body: request, messageId };
    this.#record(
      client,
      { type: 'act' },
      [
        { type: 'invoke', session: 0, sequence: messageId - 1, operation: JSON.stringify(body) },
        { type: 'send', to: [node.node], message: { type: 'json', body: text } },
      ],
      null,
    );
    await this.#deliver(createMessage(name, name, target, request, text, key));
    return true;
  }

  #handleAnswer(client: Client, from: HuntedNode, { body, text, key }: InFlight): void {
    const { pending } = client;
    const isAnswer = pending !== null && body.in_reply_to === pending.messageId;
    const { in_reply_to: _, msg_id: __, ...answer } = body;
    const result = stringifyExactJson(answer) ?? '';
    const effects: readonly Effect[] = isAnswer
      ? [{ type: 'respond', session: 0, sequence: pending.sequence, result }]
      : [];
    const input = { type: 'message', from: from.node, message: { type: 'json', body: text } } as const;
    if (isAnswer) {
      client.pending = null;
      this.answered.push({ client: Number(client.name.slice(1)), request: pending.body, answer: body });
    }
    this.#record(client, input, effects, key);
  }

  /** Resolves to true when a program sends a message on its own, or to false after `patienceMs`. */
  async #waitForOutput(): Promise<boolean> {
    const sinceMs = performance.now();
    const isHeard = await new Promise<boolean>((resolve) => {
      const timer = setTimeout(() => resolve(false), this.#program.patienceMs);
      this.#onOutput = () => {
        clearTimeout(timer);
        resolve(true);
      };
    });
    this.#onOutput = () => {};
    if (!isHeard) return false;
    this.#program.longestPauseMs = Math.max(this.#program.longestPauseMs, performance.now() - sinceMs);
    await Promise.all(this.nodes.map((node) => this.#waitForSilence(node)));
    return true;
  }

  /** Reads from all nodes until they agree, or until their answers no longer change. */
  async #readAll(): Promise<void> {
    for (const node of this.nodes) if (node.program === null) await this.#restart(node);
    const { workload, workloadSizes } = this.#program.plan;
    const read = createWorkload(workload, seededRandom(1), workloadSizes).finalRead;
    if (read === null) return;
    let before = '';
    do {
      await this.#deliverAll();
      this.answered.length = 0;
      for (const [index, { name }] of this.nodes.entries()) {
        const client = this.clients.filter(({ pending }) => pending === null)[0];
        if (client === undefined || index > this.clients.length) return;
        await this.#ask({ type: 'ask', client: client.name, node: name, body: { ...read, final: true } });
        await this.#deliverAll();
      }
      const answers = this.answered.map(({ answer }) => comparableText(answer));
      const now = answers.join('\n');
      if (now === before || new Set(answers).size === 1) break;
      before = now;
    } while (await this.#waitForOutput());
    this.#fold(createEndRecord('the clients have sent their final reads', this.#supervisorSequence++, this.#nowMs()));
  }

  async #deliverAll(): Promise<void> {
    for (let count = 0; count < finalDeliveriesMax; count++) {
      const message = this.inFlight.shift();
      if (message === undefined) return;
      await this.#deliver(message);
    }
  }

  /** Returns a made-up time for the trace records. A schedule has no clock, so each command counts as one second. */
  #nowMs(): number {
    return this.#commandCount * 1_000;
  }

  #record(participant: NetworkParticipant, input: Input, effects: readonly Effect[], cause: MessageKey | null): void {
    const { node, incarnation } = participant;
    const sequence = participant.sequence++;
    this.#fold({ kind: 'step', node, incarnation, sequence, atMs: this.#nowMs(), input, effects, cause });
  }

  #recordLoss({ to, key }: InFlight): void {
    const receiver = this.#participants.get(to);
    if (receiver === undefined) return;
    const { node, incarnation } = receiver;
    const sequence = receiver.sequence++;
    this.#fold({
      ...{ kind: 'fate', node, incarnation, sequence, atMs: this.#nowMs(), message: key, fate: 'lost', delayMs: 0 },
    });
  }

  #recordReady(participant: NetworkParticipant): void {
    this.#recordProcessEvent(participant, { type: 'ready', port: 0, disk: '0'.repeat(16), canVote: true });
  }

  #recordProcessEvent({ node, incarnation }: NetworkParticipant, event: ProcessEvent): void {
    this.#recordOfHost({ kind: 'process', subject: node, subjectIncarnation: incarnation, event });
  }

  #recordOfHost(entry: object): void {
    const envelope = { node: null, incarnation: 1, sequence: this.#supervisorSequence++, atMs: this.#nowMs() };
    this.#fold({ ...envelope, ...entry } as TraceRecord);
  }

  #fold(record: TraceRecord): void {
    this.trace.push(record);
    const before = this.#judge.verdictVersion();
    this.#judge.fold(record);
    if (this.#judge.verdictVersion() === before || this.failure !== null) return;
    const [violation] = this.#judge.verdict().violations;
    if (violation === undefined) return;
    const { property, text, evidence } = violation;
    this.failure = { property, text, evidence: evidence.map((each) => each.text) };
  }
}

function createMessage(
  from: string,
  src: string,
  to: string,
  body: MessageBody,
  text: string,
  key: MessageKey,
): InFlight {
  const words = hostedMessageWords(text);
  const { type } = hostedMessageParts(text);
  // `src` and `to` need no JSON escaping, since paxos-tui itself chooses the names of nodes and clients.
  return { from, to, words, type, line: `{"src":"${src}","dest":"${to}","body":${text}}\n`, body, text, key };
}

/** Formats a message that went to several nodes as one line, such as "n0 -> n1, n2 prepare ballot 3". */
function groupReceivers(happened: readonly (InFlight | string)[]): readonly string[] {
  const lines = new Map<string, string[]>();
  for (const each of happened) {
    if (typeof each === 'string') lines.set(each, []);
    else {
      const line = `${each.from} -> # ${each.words}`;
      lines.set(line, [...(lines.get(line) ?? []), each.to]);
    }
  }
  return [...lines].map(([line, receivers]) => line.replace('#', receivers.join(', ')));
}

const lateAfter = (ms: number): Promise<string> =>
  new Promise((resolve) => setTimeout(() => resolve(`was silent for ${ms / 1_000} s`), ms).unref());

/** Empties a folder. The folder itself is kept, since a program may be running in it. */
function emptyFolder(folder: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  for (const name of readdirSync(folder)) rmSync(join(folder, name), { recursive: true, force: true });
}
