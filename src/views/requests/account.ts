/**
 * The one account of requests. Whatever shows a count or a wait takes it from here. The checkers do not.
 *
 * - A request begins when a user types it, or else when its client sends it.
 * - It is answered when its client gets the result, or the decision of its decree. In a broadcast, it is answered when
 *   the first learner prints its value.
 * - It is given up when its client stops waiting, or goes down. An answer that comes after all still counts,
 *   unless its client ignores it, as that of a hosted program does after its timeout.
 * - Its wait is the difference of the two timestamps.
 *
 * Each node's records must come in order, but those of different nodes need not.
 */
import type { Decree, NodeId, Proposal } from '../../paxos/ballot.js';
import { hasOnlyWritten } from '../../paxos/cut-step.js';
import type { Effect, Input } from '../../paxos/effect.js';
import { protocolLayouts, protocolOf } from '../../protocols/layouts.js';
import { typedRequestId } from '../../schema/session.js';
import {
  type ActivityCountsRecord,
  isShutdown,
  type ProcessRecord,
  type StepRecord,
  type TraceRecord,
} from '../../schema/trace.js';
import { forkInto } from '../trace/fork.js';
import { askedProgram, hasEffect } from '../trace/step.js';
import { BroadcastValues } from './broadcast-values.js';
import type { ClientAccount } from './client-account.js';
import { Ledger } from './ledger.js';
import type { ClientRequest, RequestCounts, RequestEvent, RequestsView, TypedRequest } from './request.js';

const noCounts: RequestCounts = { asked: 0, answered: 0, givenUp: 0, waiting: 0 };

/** Whether a program has ended by itself and without an error, as a student's client does after its last value. */
export const hasFinished = (event: ProcessRecord['event']): boolean =>
  event.type === 'exited' && !event.expected && event.code === 0;

/** Whether a `respond` in this step is an answer. The client of a hosted program also responds when it gives up. */
export const isAnsweringInput = (input: Input): boolean => input.type !== 'act';

export class RequestAccount implements RequestsView {
  private readonly ledger = new Ledger();
  private broadcast: BroadcastValues | null = null;
  /** The hosted program that each client has asked last, and the counts of each program. */
  private readonly askedPrograms = new Map<NodeId, NodeId>();
  private readonly programCounts = new Map<NodeId, { readonly asked: number; readonly answered: number }>();
  private isHosted = false;
  /** The client of a user's protocol sends the requests of its file first. They have the numbers below this. */
  private fileRequestCount = 0;
  private overAtMs = Number.POSITIVE_INFINITY;

  fork(): RequestAccount {
    return forkInto(new RequestAccount(), this);
  }

  get asked(): number {
    return this.ledger.asked;
  }

  get answered(): number {
    return this.ledger.answered;
  }

  get givenUp(): number {
    return this.ledger.givenUp;
  }

  get typedWaiting(): readonly ClientRequest[] {
    return this.ledger.typedWaiting;
  }

  get newestTyped(): TypedRequest | null {
    return this.ledger.newestTyped;
  }

  get singleRequests(): readonly ClientRequest[] | null {
    return this.ledger.singleRequests;
  }

  get waiting(): number {
    return this.asked - this.answered - this.givenUp;
  }

  get unreported(): number {
    return this.ledger.unreported;
  }

  countsOf(client: NodeId): RequestCounts {
    return this.ledger.clients.get(client) ?? noCounts;
  }

  countsAt(program: NodeId): Pick<RequestCounts, 'asked' | 'answered'> {
    return this.programCounts.get(program) ?? noCounts;
  }

  answeredSinceStart(client: NodeId): number {
    const account = this.ledger.clients.get(client);
    return account === undefined ? 0 : account.answered - account.answeredBeforeStart;
  }

  oldestWaiting(client?: NodeId): ClientRequest | null {
    if (client !== undefined) return this.ledger.clients.get(client)?.oldest ?? null;
    let found: ClientRequest | null = null;
    for (const { oldest } of this.ledger.clients.values())
      if (oldest !== null && (found === null || oldest.askedAtMs < found.askedAtMs)) found = oldest;
    return found;
  }

  waitingAs(client: NodeId, sequence: number): ClientRequest | null {
    const account = this.ledger.clients.get(client);
    return account?.answerable.get(sequence)?.find(({ id }) => account.open.has(id)) ?? null;
  }

  get unansweredSinceMs(): number | null {
    if (this.waiting === 0) return null;
    const { clients, lastAnswerAtMs } = this.ledger;
    let sinceMs = Number.POSITIVE_INFINITY;
    for (const client of clients.values()) {
      sinceMs = Math.min(sinceMs, client.oldest?.askedAtMs ?? client.reportsWaitingSinceMs ?? sinceMs);
      if (client.hasGivenUpSince(lastAnswerAtMs)) sinceMs = Math.min(sinceMs, client.givenUpSinceMs);
    }
    return Math.max(sinceMs, lastAnswerAtMs);
  }

  get isNewestOutcomeGivenUp(): boolean {
    return [...this.ledger.clients.values()].some((client) => client.hasGivenUpSince(this.ledger.lastAnswerAtMs));
  }

  hasGivenUpSinceAnswer(client: NodeId): boolean {
    const account = this.ledger.clients.get(client);
    return account?.hasGivenUpSince(account.lastAnswerAtMs) ?? false;
  }

  waitedMs(sinceMs: number, nowMs: number): number {
    return Math.max(0, Math.min(nowMs, this.overAtMs) - sinceMs);
  }

  /** Takes a record in running time, and returns what it meant for the requests. */
  fold(record: TraceRecord): readonly RequestEvent[] {
    if (record.kind === 'step') this.#foldStep(record);
    else if (record.kind === 'counts') this.#foldCounts(record);
    else if (record.kind === 'end' || isShutdown(record)) this.overAtMs = Math.min(this.overAtMs, record.atMs);
    else if (record.kind === 'process') this.#foldProcess(record);
    else if (record.kind === 'finding' && record.finding.type === 'checks')
      this.fileRequestCount = record.finding.requests;
    else if (record.kind === 'run') {
      const { answersByLearning, isHosted } = protocolLayouts[protocolOf(record.preset.configuration)];
      this.isHosted = isHosted === true;
      if (answersByLearning === true) this.broadcast = new BroadcastValues(record.preset.configuration.learners);
      if ((record.preset.trace ?? 'steps') !== 'steps') this.ledger.singleRequests = null;
    }
    return this.ledger.takeEvents();
  }

  #foldStep(record: StepRecord): void {
    const { node, input, effects, atMs } = record;
    if (input.type === 'boot') this.#start(node, input.incarnation, atMs);
    // A client that knows the decision already does not decide again.
    if (input.type === 'message' && input.message.type === 'decision' && !hasOnlyWritten(record))
      this.#decide(input.message, record);
    if (input.type === 'propose' && !hasEffect(record, 'ignored') && !hasEffect(record, 'submit'))
      this.#give(input.value, record);
    for (const effect of effects) this.#foldEffect(effect, record);
  }

  #foldEffect(effect: Effect, record: StepRecord): void {
    switch (effect.type) {
      case 'submit':
        this.#submit(effect, record);
        break;
      case 'decide':
        this.#decide(effect, record);
        break;
      case 'invoke':
        if (this.broadcast === null) this.#sendOperation(effect, record);
        else this.#sendValue(effect.operation, record);
        break;
      case 'respond':
        if (this.broadcast === null) this.#respond(effect, record);
        break;
      case 'chat-log':
        this.broadcast?.print(effect, record, this.ledger);
        break;
    }
  }

  // How requests begin.

  /** A client may have to hold a request back, but the user who typed it waits from now on. */
  #give(text: string, record: StepRecord): void {
    const { unsent } = this.ledger.clientOf(record.node);
    if (isTypedInput(record.input)) unsent.push(this.#begin(text, record, true));
    else if (this.broadcast === null) unsent.push(null);
  }

  #submit({ decree, value }: Effect & { type: 'submit' }, record: StepRecord): void {
    const { answerable } = this.ledger.clientOf(record.node);
    answerable.set(decree, [...(answerable.get(decree) ?? []), this.#begin(value, record, isTypedInput(record.input))]);
  }

  #sendOperation({ sequence, operation }: Effect & { type: 'invoke' }, record: StepRecord): void {
    const { node } = record;
    const { answerable, unsent } = this.ledger.clientOf(node);
    // A client that changes its session sends its operations again.
    if (answerable.has(sequence)) return;
    // A typed request to a hosted program waits in line with those of the workload.
    const isGiven = this.isHosted ? unsent[0]?.text === operation : sequence >= this.fileRequestCount;
    const request = (isGiven ? unsent.shift() : null) ?? this.#begin(operation, record, false);
    answerable.set(sequence, [request]);
    this.ledger.noteTyped(request, { sequence });
    const program = this.isHosted ? askedProgram(record) : null;
    if (program === null) return;
    const { asked, answered } = this.countsAt(program);
    this.askedPrograms.set(node, program);
    this.programCounts.set(program, { asked: asked + 1, answered });
  }

  #sendValue(value: string, record: StepRecord): void {
    const { unsent } = this.ledger.clientOf(record.node);
    if (unsent[0]?.text === value) unsent.shift();
    else this.#begin(value, record, false);
  }

  #begin(text: string, { node, input, atMs }: StepRecord, isTyped: boolean): ClientRequest {
    const fields = { client: node, text, isTyped, isProposed: input.type === 'propose', askedAtMs: atMs };
    return this.broadcast?.begin(fields, this.ledger) ?? this.ledger.begin(fields);
  }

  // How requests end.

  #respond({ sequence, result }: Effect & { type: 'respond' }, { node, input, atMs }: StepRecord): void {
    const { ledger } = this;
    const client = ledger.clientOf(node);
    const request = client.answerable.get(sequence)?.[0];
    client.answerable.delete(sequence);
    if (request === undefined) {
      if (isAnsweringInput(input)) ledger.answerUnknown(client, atMs);
      return;
    }
    if (!isAnsweringInput(input)) {
      ledger.giveUp(request, atMs);
      return;
    }
    ledger.answer(request, atMs, sequence);
    ledger.noteTyped(request, { result });
    const program = this.askedPrograms.get(node);
    if (program === undefined) return;
    const { asked, answered } = this.countsAt(program);
    this.programCounts.set(program, { asked, answered: answered + 1 });
  }

  #decide({ decree, proposal }: { decree: Decree; proposal: Proposal }, { node, atMs }: StepRecord): void {
    const answerable = this.ledger.clients.get(node)?.answerable;
    for (const request of answerable?.get(decree) ?? [])
      this.ledger.answer({ ...request, decidedValue: proposal.value }, atMs);
    answerable?.delete(decree);
  }

  #giveUpAll(client: ClientAccount, atMs: number): void {
    for (const request of this.ledger.giveUpAll(client, atMs)) this.broadcast?.noteGivenUp(request);
  }

  // The processes of the clients.

  #foldProcess({ subject, subjectIncarnation, event, atMs }: ProcessRecord): void {
    if (event.type === 'reporting' && this.ledger.clients.has(subject)) this.ledger.clientOf(subject).downAtMs = null;
    const isDown = event.type === 'exited' || (event.type === 'not-reporting' && event.how !== 'not yet');
    // The end of a run gives nothing up.
    if (!isDown || atMs >= this.overAtMs) return;
    const client = this.ledger.clientOf(subject);
    if (subjectIncarnation < client.reported.incarnation) return;
    // A process may end before its first report.
    if (subjectIncarnation > client.reported.incarnation)
      client.reported = { incarnation: subjectIncarnation, invoked: 0, answered: 0 };
    client.hasFinished = hasFinished(event) && this.broadcast !== null;
    if (client.hasFinished) return;
    client.downAtMs = atMs;
    this.#giveUpAll(client, atMs);
  }

  #start(node: NodeId, incarnation: number, atMs: number): void {
    const client = this.ledger.clientOf(node);
    if (!client.hasFinished) this.#giveUpAll(client, atMs);
    client.hasFinished = false;
    client.downAtMs = null;
    client.unsent = [];
    client.reported = { incarnation, invoked: 0, answered: 0 };
    client.answeredBeforeStart = client.answered;
    // The new process uses the same numbers again.
    client.answerable.clear();
  }

  #foldCounts(report: ActivityCountsRecord): void {
    const { node, incarnation, atMs } = report;
    const known = this.ledger.clientOf(node).reported.incarnation;
    if (incarnation < known) return;
    if (incarnation > known && known > 0) this.#start(node, incarnation, atMs);
    this.ledger.addReport(report);
  }
}

const isTypedInput = (input: Input): boolean => input.type === 'propose' && input.requestId === typedRequestId;
