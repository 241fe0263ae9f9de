/** The requests of a log or a broadcast that have no answer yet. Any answer is a step forward for all clients. */
import type { NodeConditions } from '../../../checker/progress/node-conditions.js';
import { longLimitMs, shortLimitMs, type OpenWait, type Unfinished } from '../../../checker/progress/work.js';
import { compactEvidence, type EvidenceRecord } from '../../../checker/verdict/violations.js';
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import { type ClientPlan, plannedRequestCount } from '../../../schema/preset.js';
import type { ProcessRecord, StepRecord } from '../../../schema/trace.js';
import { forkInto } from '../../../views/trace/fork.js';

type OpenRequest = { readonly operation: string; readonly origin: EvidenceRecord; readonly sinceMs: number };

export class OpenRequests {
  /** By client and sequence number. A client moves its requests to a new session if its id was taken. */
  private byClient = new Map<NodeId, Map<number, OpenRequest>>();
  /** The clients that have ended with an open request, and have had no answer since. */
  private unanswered = new Set<NodeId>();
  /** How many of its planned requests each client has yet to send. */
  private unsent: Map<NodeId, number>;
  private readonly planned: ReadonlyMap<NodeId, number>;
  private count = 0;
  private movedMs = 0;

  constructor(plans: readonly ClientPlan[] = []) {
    this.planned = new Map(plans.map((plan) => [plan.node, plannedRequestCount(plan)]));
    this.unsent = new Map(this.planned);
  }

  fork(): OpenRequests {
    return forkInto(new OpenRequests(), this);
  }

  get isUndone(): boolean {
    return this.count + this.unanswered.size > 0 || [...this.unsent.values()].some((count) => count > 0);
  }

  unfinished(): readonly Unfinished[] {
    return [...this.byClient].flatMap(([node, open]) => (open.size > 0 ? { node, awaited: 'answer' } : []));
  }

  foldProcess({ subject, event }: ProcessRecord): void {
    if (event.type === 'exited' || event.type === 'not-reporting') this.#forget(subject);
  }

  /** A restarted client begins its plan again. A load that the user starts or stops takes the place of the plan. */
  foldInput({ node, input }: StepRecord): void {
    if (input.type === 'load') this.unsent.delete(node);
    if (input.type !== 'boot') return;
    this.#forget(node);
    this.unsent.set(node, this.planned.get(node) ?? 0);
  }

  foldEffect(effect: Effect, origin: StepRecord, nowMs: number): void {
    if (effect.type === 'invoke') {
      if (this.count === 0) this.movedMs = nowMs;
      const open = getOrAdd(this.byClient, origin.node, () => new Map());
      if (!open.has(effect.sequence)) {
        this.count++;
        this.unsent.set(origin.node, (this.unsent.get(origin.node) ?? 0) - 1);
      }
      open.set(effect.sequence, { operation: effect.operation, origin, sinceMs: nowMs });
    } else if (effect.type === 'respond') {
      if (this.byClient.get(origin.node)?.delete(effect.sequence) === true) this.count--;
      if (this.unanswered.size > 0) this.unanswered.delete(origin.node);
      this.movedMs = nowMs;
    }
  }

  /** A dead client does not wait, and a restarted one has forgotten its requests. */
  #forget(client: NodeId): void {
    const count = this.byClient.get(client)?.size ?? 0;
    if (count > 0) this.unanswered.add(client);
    this.count -= count;
    this.byClient.delete(client);
  }

  includes(matches: (operation: string) => boolean): boolean {
    return [...this.byClient.values()].some((open) => [...open.values()].some(({ operation }) => matches(operation)));
  }

  /** `isServable` is called only if a client waits. */
  waits(nodes: NodeConditions, isServable: () => boolean): readonly OpenWait[] {
    if (this.count === 0) return [];
    const clients = [...this.byClient].filter(([node, open]) => open.size > 0 && nodes.runs(node));
    const firsts = clients.map(([node, open]) => ({ node, ...(open.values().next().value as OpenRequest) }));
    const [oldest] = firsts.sort((a, b) => a.sinceMs - b.sinceMs);
    if (oldest === undefined) return [];
    const wait: OpenWait = {
      id: 'clients',
      waiting: clients.map(([node]) => node).sort((a, b) => a - b),
      awaited: 'answer',
      sinceMs: this.movedMs,
      origin: compactEvidence(oldest.origin),
      request: oldest.operation,
      oldest,
      isServable: isServable(),
      limitMs: nodes.isEveryServerRunning ? shortLimitMs : longLimitMs,
    };
    return [wait];
  }
}
