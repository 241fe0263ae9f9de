/**
 * Judges the invariants and the goal of a user's protocol while it runs. The nodes are other processes, so the monitor
 * keeps a copy of each, feeds it from the trace in causal order, and evaluates the user's functions on the copies. What
 * it finds goes into the trace, where the checker reads it.
 *
 * After a gap in the trace, or a step that a copy takes differently, the copies mean nothing and are given up. The
 * checker then says `unknown`.
 */
import { CausalOrder } from '../../../checker/verdict/causal.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { userCodeExitCode } from '../../../schema/control.js';
import type { ProtocolFinding } from '../../../schema/protocol-finding.js';
import type { MonitorOutput, RunMonitor } from '../../../schema/run-monitor.js';
import type { ProcessRecord, RunStartRecord, StepRecord, TraceRecord } from '../../../schema/trace.js';
import type { NodeSource } from '../core/all-nodes.js';
import { unfinishedCallText, userCodeLimitMs } from '../../../paxos/user-error.js';
import { nodeCallText, type RunUserCode } from '../core/guarded-machine.js';
import { PrintedLines } from '../../../paxos/printed-lines.js';
import { type LacksReturn, UserChecks } from '../core/user-checks.js';
import { protocolWarnings, type UserNode, type UserProtocol } from '../core/user-protocol.js';
import { recordableText } from '../core/user-values.js';
import { requestCountOf, requestListsOf } from '../core/client-requests.js';
import { RequestWatch } from '../core/request-watch.js';
import { modelOf } from '../core/user-model.js';
import { type AnswerJudge, createAnswerJudge } from './answer-judge.js';
import { FloodGauge } from './flood.js';
import { GoalFindings } from './goal-findings.js';
import { NodeCopy, placeOf } from './node-copy.js';

export class ProtocolMonitor implements RunMonitor {
  readonly #checks: UserChecks;
  readonly #requests: RequestWatch;
  readonly #answers: AnswerJudge;
  #goal: GoalFindings | null = null;
  readonly #flood: FloodGauge;
  readonly #order: CausalOrder;
  /** The copy of each node's latest process. */
  readonly #copies = new Map<NodeId, NodeCopy>();
  /** The number of each node's latest process that has exited. Its last steps may still be waiting for their causes. */
  readonly #exitedIncarnations = new Map<NodeId, number>();
  readonly #running = new Set<NodeId>();
  readonly #paused = new Set<NodeId>();
  /** The nodes' records in causal order, and the supervisor's records, that have not been judged yet. */
  readonly #ready: TraceRecord[] = [];
  /** The nodes whose copies lack steps that others have heard of, since a kill kept these from the trace. */
  readonly #outdated = new Set<NodeId>();
  /** An invariant that is broken stays so for many steps, and is reported once. */
  readonly #broken = new Set<string>();
  readonly #warned = new Set<string>();
  /** Output waits here until the user's code has returned, since its readers must not be interrupted with that code. */
  readonly #outputs: (() => void)[] = [];
  #hasCopies = true;
  #isCutOff = false;

  constructor(
    private readonly protocol: UserProtocol,
    private readonly runUserCode: RunUserCode,
    private readonly output: MonitorOutput,
    /** What the file has printed while it was loaded. */
    private readonly loading: {
      readonly printed: readonly string[];
      readonly lacksReturn?: LacksReturn;
    } | null = null,
    /** See `GoalFindings`. */
    private readonly fairFromMs = 0,
  ) {
    const source: NodeSource = {
      machineOf: (node) => this.#copies.get(node)?.machine,
      statusOf: (node) => (this.#paused.has(node) ? 'paused' : this.#running.has(node) ? 'running' : 'down'),
    };
    this.#checks = new UserChecks(protocol, source, (text) => this.#warn(text), loading?.lacksReturn);
    this.#requests = new RequestWatch(protocol, (text) => this.#warn(text));
    this.#answers = createAnswerJudge(protocol, (text) => this.#warn(text));
    this.#flood = new FloodGauge(protocol.nodes);
    this.#order = new CausalOrder({
      deliver: (record) => void this.#ready.push(record),
      onGap: () => this.#giveUpCopies(),
      // A copy needs only the inputs of its own node, which a step records even if their sending is missing.
      onMissingCause: () => {},
    });
  }

  get dueAtMs(): number | null {
    const deadline = this.#hasCopies && this.#checks.hasGoal ? this.#goal?.deadline() : null;
    return this.hasTimeLeft ? (deadline?.atMs ?? null) : null;
  }

  get hasTimeLeft(): boolean {
    return this.#hasCopies && this.#goal?.hasTimeLeft === true;
  }

  advance(records: readonly TraceRecord[], nowMs: number): void {
    for (const record of records) {
      if (this.#isCutOff) break;
      const flood = this.#flood.fold(record);
      if (flood !== null) this.#cutOff(flood);
      else if (record.kind === 'run') this.#begin(record);
      else if (record.kind === 'process' && record.event.type === 'exited' && record.event.code === userCodeExitCode)
        this.#endWithNode(record.event.stderrTail.split('\n').at(-1) ?? '');
      else if (record.kind === 'note' && record.missesRecordsOf !== undefined) this.#endAtGap();
      if (!this.#hasCopies) continue;
      if (record.node === null) this.#ready.push(record);
      this.#order.fold(record);
    }
    this.#judgeReady();
    if (this.#hasCopies) this.#goal?.noteTime(nowMs);
    this.#writeOutputs();
  }

  finish(): void {
    this.#order.endTrace();
    this.#judgeReady();
    if (this.#hasCopies) this.#goal?.finish();
    this.#writeOutputs();
  }

  /** A violation in the steps before stands. */
  #endWithNode(reason: string): void {
    this.#judgeReady();
    if (!this.#isCutOff) this.#cutOff(reason);
  }

  /** A violation in the steps before stands. */
  #endAtGap(): void {
    this.#judgeReady();
    this.#giveUpCopies();
  }

  #begin(run: RunStartRecord): void {
    const { invariantNames: invariants, hasGoal } = this.#checks;
    this.#goal = new GoalFindings(run, this.protocol, (finding) => this.#report(finding), this.fairFromMs);
    this.#goal.note({ type: 'checks', invariants, hasGoal, requests: requestCountOf(requestListsOf(this.protocol)) });
    if (modelOf(this.protocol) !== null) this.#goal.note({ type: 'model' });
    for (const text of protocolWarnings(this.protocol)) this.#warn(text);
    this.#print(this.loading?.printed ?? []);
  }

  #judgeReady(): void {
    if (this.#ready.length === 0) return;
    const ready = this.#ready.splice(0).values();
    const printed = new PrintedLines();
    const judgeNext = (): boolean => {
      if (this.#answers.isBusy) {
        const finding = this.#answers.work();
        if (finding !== null) this.#report(finding);
        return true;
      }
      const record = this.#hasCopies ? ready.next().value : undefined;
      if (record !== undefined) this.#judge(record);
      this.#print(printed.take());
      return record !== undefined;
    };
    // The nodes have printed their lines already.
    const end = this.runUserCode(judgeNext, userCodeLimitMs, (line) => {
      if (this.#checks.runningCheck !== null && !this.#checks.isSeekingCulprits) printed.add(line);
    });
    if (end === 'done') return;
    if (end === 'starved') {
      this.#giveUpCopies();
      this.#report({ type: 'check-interrupted' });
      return;
    }
    const [node, copy] = [...this.#copies].find(([, { machine }]) => machine.runningCall !== null) ?? [];
    const check = { what: this.#checks.runningCheck ?? this.#answers.runningCall ?? 'protocol', given: null };
    const code = node === undefined ? check : nodeCallText(copy?.machine.runningCall ?? null, node);
    this.#cutOff(unfinishedCallText(code, false));
  }

  #judge(record: TraceRecord): void {
    this.#goal?.noteTime(record.atMs);
    if (record.kind === 'process') this.#foldProcess(record);
    if (record.kind === 'step' && record.node < this.protocol.nodes) this.#judgeStep(record);
    if (record.kind === 'step') this.#answers.add(record);
    this.#goal?.fold(record);
    if (!this.#hasCopies || this.#goal?.isAsked !== true) return;
    const { isReached, failure } = this.#checks.evaluateGoal(this.#runningNodes());
    if (failure === null) this.#goal.noteResult(isReached);
    else this.#cutOff(failure);
  }

  #foldProcess({ subject, subjectIncarnation, event }: ProcessRecord): void {
    if (event.type === 'paused' && this.#running.has(subject)) this.#paused.add(subject);
    if (event.type === 'resumed' || event.type === 'exited') this.#paused.delete(subject);
    if (event.type !== 'exited') return;
    this.#running.delete(subject);
    this.#exitedIncarnations.set(subject, subjectIncarnation);
  }

  #judgeStep(record: StepRecord): void {
    const { node, incarnation } = record;
    if (record.input.type === 'boot') {
      this.#outdated.delete(node);
      this.#copies.set(node, new NodeCopy(this.protocol, node));
      if (incarnation > (this.#exitedIncarnations.get(node) ?? 0)) this.#running.add(node);
    }
    if (record.cause !== null && this.#copies.get(record.cause.from)?.lacks(record.cause))
      this.#outdated.add(record.cause.from);
    const difference = this.#copies.get(node)?.repeat(record) ?? null;
    const unknownReason = this.#copies.get(node)?.machine.unknownReason ?? null;
    if (unknownReason !== null) {
      this.#cutOff(unknownReason);
      return;
    }
    if (difference !== null) {
      this.#giveUpCopies();
      this.#report(difference);
      return;
    }
    this.#requests.noteStep(node, this.#copies.get(node)?.machine);
    const { broken, failure } = this.#checks.brokenInvariants(this.#runningNodes(), this.#outdated.size === 0);
    for (const finding of this.#checks.takeIneffective()) this.#report(finding);
    for (const each of broken.filter(({ invariant }) => !this.#broken.has(invariant))) {
      const { invariant, assertion } = each;
      this.#broken.add(invariant);
      const states = this.#runningCopies()
        .flatMap(({ latestChange }) => latestChange ?? [])
        .sort((a, b) => a.step.atMs - b.step.atMs);
      const step = placeOf(record);
      if (assertion !== null) this.#report({ type: 'assertion-failed', invariant, text: assertion });
      const culprits = this.#checks.culpritsFinding(each, node);
      if (culprits !== null) this.#report(culprits);
      this.#report({ type: 'invariant-broken', invariant: recordableText(invariant), step, states });
    }
    if (failure !== null) this.#cutOff(`after a step of n${node}, ${failure}`);
  }

  /** In the order of their ids. As in a simulation, a node that is paused does not count. */
  #runningCopies(): readonly NodeCopy[] {
    const ids = [...this.#running].filter((node) => !this.#paused.has(node)).sort((a, b) => a - b);
    return ids.flatMap((node) => this.#copies.get(node) ?? []);
  }

  #runningNodes(): readonly UserNode[] {
    return this.#runningCopies().flatMap(({ machine }) => (machine.node === null ? [] : [machine.node]));
  }

  #giveUpCopies(): void {
    this.#hasCopies = false;
  }

  #cutOff(reason: string): void {
    this.#giveUpCopies();
    this.#isCutOff = true;
    this.#outputs.push(() => this.output.cutOff(reason));
  }

  #report(finding: ProtocolFinding): void {
    this.#outputs.push(() => this.output.report(finding));
  }

  #print(lines: readonly string[]): void {
    for (const line of lines) this.#outputs.push(() => this.output.print?.(line));
  }

  #writeOutputs(): void {
    for (const write of this.#outputs.splice(0)) write();
  }

  #warn(text: string): void {
    if (!this.#warned.has(text)) this.#outputs.push(() => this.output.warn(text));
    this.#warned.add(text);
  }
}
