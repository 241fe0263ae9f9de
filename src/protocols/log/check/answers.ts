/**
 * A replicated log meets the expectation `answered` if:
 * - every running client has an answer to each of its planned operations, and
 * - every running replica has applied all decided slots.
 *
 * The expectation `available` leaves out the replicas that faults keep behind.
 *
 * To check the clients, we just count their calls and answers. The trace levels `decisions` and `counters` show no more
 * about a client.
 */
import { maxOf } from '../../../collections/long-lists.js';
import type { TraceRecord, ActivityCountsRecord, ProtocolEventsRecord, StepRecord } from '../../../schema/trace.js';
import { plannedRequestCount, type Preset } from '../../../schema/preset.js';
import { mayLose } from '../../../checker/progress/link-conditions.js';
import { faultsSentence } from '../../../views/sentences/process-sentences.js';
import type { ClusterView, NodeView } from '../../../views/trace/node-view.js';
import type { ExpectationState } from '../../../checker/verdict/verdict.js';
import { formatQuantity, formatList } from '../../../views/words/words.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { MessageKey } from '../../../paxos/node-runner.js';
import { unmetExpectation } from '../../../checker/verdict/time-limit.js';
import { takesTypedRequest } from '../../../schema/session.js';
import { areCutOff, isUnderFault } from './kept-behind.js';

/** `typed` requests come on top of the client's plan. A load that is started or stopped replaces that plan. */
type OperationCounts = { invoked: number; answered: number; typed: number; hasPlan: boolean; incarnation: number };

const availableHint = 'If that is intended, set expect.outcome to "available"';

export class LogAnswerTracker {
  readonly #clients = new Map<NodeId, OperationCounts>();
  /** For each client, the answers that its earlier processes got. */
  readonly #earlierAnswers = new Map<NodeId, number>();
  /** For each replica, the first slot that it has not applied yet. */
  readonly #applied = new Map<NodeId, number>();
  readonly #lastRecords = new Map<NodeId, { readonly incarnation: number; readonly sequence: number }>();
  /**
   * For each replica, the latest answer that a client received from the replica. If the replica's own trace does not
   * show the answer yet, that trace is lagging (see `#isLate`).
   */
  readonly #answers = new Map<NodeId, MessageKey>();
  #tellsSlots = true;

  fold(record: TraceRecord): void {
    if (record.node !== null) this.#lastRecords.set(record.node, record);
    else if (record.kind === 'process' && record.event.type === 'not-reporting')
      this.#lastRecords.delete(record.subject);
    if (record.kind === 'run') this.#tellsSlots = record.preset.trace !== 'counters';
    if (record.kind === 'step') this.#step(record);
    else if (record.kind === 'facts') this.#facts(record);
    else if (record.kind === 'counts') this.#counts(record);
  }

  state(view: ClusterView, preset: Preset, elapsedMs: number, withinMs: number): ExpectationState {
    const missing = this.#missingText(view, preset);
    const behind = missing === null && this.#tellsSlots ? this.#behind(view) : [];
    if (missing === null && behind.length === 0) return { state: 'held', text: this.#heldText(view, preset, []) };
    const unmet = unmetExpectation(missing ?? this.#behindText(behind), elapsedMs, withinMs);
    // A replica that is only slowed down may use all of the time.
    const isKeptBehind =
      behind.length > 0 &&
      (areCutOff(behind, view) || (unmet.state === 'failed' && behind.every((each) => isUnderFault(each, view))));
    if (isKeptBehind && preset.expect.outcome === 'available')
      return { state: 'held', text: this.#heldText(view, preset, behind) };
    const hinted = isKeptBehind ? { ...unmet, text: `${unmet.text}. ${availableHint}` } : unmet;
    const why = unmet.state === 'failed' ? this.#whyBehind(view, preset) : null;
    return why === null ? hinted : { ...hinted, why };
  }

  /** Names the faults around the replicas that lag, if all clients have their answers. Otherwise returns null. */
  #whyBehind(view: ClusterView, preset: Preset): string | null {
    const { faultSettings } = view;
    if (faultSettings === null || this.#openClients(view, preset).length > 0) return null;
    const behind = this.#behind(view);
    const paused = behind.filter(({ processState }) => processState === 'paused').map(({ label }) => label);
    if (paused.length > 0) return `${formatList(paused)} ${paused.length === 1 ? 'is' : 'are'} paused`;
    const isBehind = (node: NodeId | null): boolean => behind.some((each) => each.node === (node ?? each.node));
    const rules = faultSettings.rules.filter((rule) => mayLose(rule) && (isBehind(rule.from) || isBehind(rule.to)));
    const groups = faultSettings.groups.flat().some(isBehind) ? faultSettings.groups : [];
    if (rules.length + groups.length === 0) return null;
    return faultsSentence({ ...faultSettings, rules, groups }, (node) => labelOf(view, node));
  }

  #behind(view: ClusterView): readonly NodeView[] {
    const top = maxOf(this.#applied.values(), 0);
    return [...view.nodes.values()].filter(
      ({ node, roles }) => roles.includes('replica') && isLive(view, node) && (this.#applied.get(node) ?? 0) < top,
    );
  }

  #step({ node, incarnation, input, effects, cause }: StepRecord): void {
    // A restarted client does not wait for the answers of its earlier session, even if it asks nothing new.
    if (this.#clients.has(node)) this.#countsOf(node, incarnation);
    if (input.type === 'load') this.#countsOf(node, incarnation).hasPlan = false;
    else if (takesTypedRequest({ input, effects })) this.#countsOf(node, incarnation).typed++;
    for (const effect of effects) {
      if (effect.type === 'invoke') this.#countsOf(node, incarnation).invoked++;
      else if (effect.type === 'respond') {
        this.#countsOf(node, incarnation).answered++;
        if (cause !== null) this.#answers.set(cause.from, cause);
      } else if (effect.type === 'applied') this.#recordApplied(node, effect.decree + 1);
      else if (effect.type === 'snapshot') this.#recordApplied(node, effect.decree);
    }
  }

  #facts({ node, facts }: ProtocolEventsRecord): void {
    for (const fact of facts) {
      if (fact.type === 'applied') this.#recordApplied(node, fact.slot + 1);
      else if (fact.type === 'snapshot') this.#recordApplied(node, fact.slot);
    }
  }

  #counts({ node, incarnation, invoked, answered, typed = 0, workload }: ActivityCountsRecord): void {
    if (invoked + typed === 0 && workload === undefined && !this.#clients.has(node)) return;
    const client = this.#countsOf(node, incarnation);
    client.invoked = invoked;
    client.answered = answered;
    client.typed = typed;
    client.hasPlan = workload === undefined;
  }

  /** Returns the counters of a client. A restarted client has a new session, and begins its workload again. */
  #countsOf(node: NodeId, incarnation: number): OperationCounts {
    let client = this.#clients.get(node);
    if (client === undefined || client.incarnation !== incarnation) {
      this.#earlierAnswers.set(node, this.#allAnswersOf(node));
      client = { invoked: 0, answered: 0, typed: 0, hasPlan: true, incarnation };
      this.#clients.set(node, client);
    }
    return client;
  }

  #allAnswersOf(node: NodeId): number {
    return (this.#earlierAnswers.get(node) ?? 0) + (this.#clients.get(node)?.answered ?? 0);
  }

  #recordApplied(node: NodeId, applied: number): void {
    if (applied > (this.#applied.get(node) ?? 0)) this.#applied.set(node, applied);
  }

  #openClients(view: ClusterView, preset: Preset): readonly { node: NodeId; answered: number; asked: number }[] {
    return preset.clients.flatMap((plan) => {
      const { node } = plan;
      if (!isLive(view, node)) return [];
      const { invoked = 0, answered = 0, typed = 0, hasPlan = true } = this.#clients.get(node) ?? {};
      const asked = Math.max(invoked, typed + (hasPlan ? plannedRequestCount(plan) : 0));
      const earlier = this.#earlierAnswers.get(node) ?? 0;
      return asked > answered ? [{ node, answered: earlier + answered, asked: earlier + asked }] : [];
    });
  }

  /** What both expectations wait for. */
  #missingText(view: ClusterView, preset: Preset): string | null {
    const open = this.#openClients(view, preset);
    const [first] = open;
    if (first !== undefined) {
      const sum = (pick: 'answered' | 'asked'): number => open.reduce((total, each) => total + each[pick], 0);
      const who = open.length === 1 ? labelOf(view, first.node) : formatQuantity(open.length, 'client');
      return `${who} got answers to ${sum('answered')} of ${formatQuantity(sum('asked'), 'operation')}`;
    }
    if (!this.#tellsSlots) return null;
    const live = [...view.nodes.values()].filter((node) => node.roles.includes('replica') && isLive(view, node.node));
    if (live.length === 0) return 'no replica is running';
    const silent = live.filter(({ node }) => this.#isLate(node));
    if (silent.length > 0) {
      const who = formatList(silent.map((node) => node.label));
      return `the checker is still waiting for a status report from ${who}`;
    }
    return null;
  }

  #behindText(behind: readonly NodeView[]): string {
    const top = maxOf(this.#applied.values(), 0);
    const who = formatList(behind.map((node) => node.label));
    return `${who} ${behind.length === 1 ? 'has' : 'have'} not yet applied the log up to slot ${top - 1}`;
  }

  /**
   * Whether the replica's trace lags behind: a client has reported an answer from this replica, but the replica's own
   * record of sending that answer has not arrived yet.
   */
  #isLate(node: NodeId): boolean {
    const answer = this.#answers.get(node);
    const heard = this.#lastRecords.get(node);
    if (answer === undefined || heard === undefined || heard.incarnation !== answer.incarnation) return false;
    return heard.sequence < answer.step;
  }

  #heldText(view: ClusterView, preset: Preset, behind: readonly NodeView[]): string {
    const answered = preset.clients.reduce((sum, { node }) => sum + this.#allAnswersOf(node), 0);
    const answers = `${formatQuantity(answered, 'operation')} answered`;
    if (behind.length > 0)
      return `${answers}, while faults keep ${formatList(behind.map(({ label }) => label))} behind`;
    const top = maxOf(this.#applied.values(), 0);
    const live = [...view.nodes.values()].filter((node) => node.roles.includes('replica') && isLive(view, node.node));
    const slots = this.#tellsSlots
      ? `, and all ${live.length} running replicas applied ${formatQuantity(top, 'slot')}`
      : '';
    return answers + slots;
  }
}

const isLive = ({ nodes }: ClusterView, node: NodeId): boolean => {
  const known = nodes.get(node);
  return known !== undefined && known.exitReason === null;
};

const labelOf = ({ nodes }: ClusterView, node: NodeId): string => nodes.get(node)?.label ?? `c${node}`;
