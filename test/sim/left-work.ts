/**
 * A second opinion on whether a run's work is done, for random users. It reads only what the nodes did and which have
 * exited, and shares no code with the checker.
 */
import { paces } from '../../src/faults/pace.js';
import type { NodeId } from '../../src/paxos/ballot.js';
import type { ClusterLayout } from '../../src/paxos/layout.js';
import type { StepRecord, TraceRecord } from '../../src/schema/trace.js';

export class LeftWork {
  /** Whether a client has exited with an open request. Nobody knows what became of it. */
  hasLostRequest = false;
  readonly #dead = new Set<NodeId>();
  readonly #openRequests = new Map<NodeId, Set<number>>();
  /** A restarted client of a user's protocol repeats the requests that were answered before. */
  readonly #answeredIds = new Set<number>();
  /** Typed requests wait behind those, and have the ids after the file's. */
  readonly #typedCounts = new Map<NodeId, number>();
  #fileRequests = 0;
  #decree = 0;
  readonly #knownDecrees = new Map<NodeId, Set<number>>();
  readonly #appliedCounts = new Map<NodeId, number>();
  /** When each slot was first applied. */
  readonly #appliedMs: number[] = [];
  #nowMs = 0;
  /** So long may a follower of a log be behind. */
  #lagMaxMs = 3_000;

  constructor(private readonly layout: ClusterLayout) {}

  fold(record: TraceRecord): void {
    if (record.kind === 'run') this.#lagMaxMs *= paces[record.preset.pace].timeScale;
    if (record.kind === 'step') this.#foldStep(record);
    if (record.kind === 'finding' && record.finding.type === 'checks') this.#fileRequests = record.finding.requests;
    if (record.kind === 'decree') this.#decree = record.decree;
    if (record.kind !== 'process') return;
    if (record.event.type === 'spawned') this.#dead.delete(record.subject);
    if (record.event.type !== 'exited') return;
    this.#dead.add(record.subject);
    this.hasLostRequest ||= (this.#openRequests.get(record.subject)?.size ?? 0) > 0;
    this.#openRequests.delete(record.subject);
    this.#typedCounts.delete(record.subject);
  }

  /** Names something that a living node has not done, or returns null. */
  example(): string | null {
    const { log, multicast, guests, learners, clients } = this.layout;
    const living = (nodes: readonly NodeId[]): readonly NodeId[] => nodes.filter((node) => !this.#dead.has(node));
    for (const [node, open] of this.#openRequests)
      if ([...open].some((id) => !this.#answeredIds.has(id))) return `node ${node} has an open request`;
    if (guests !== undefined) {
      const [node] = [...this.#typedCounts].find(([, count]) => count > 0) ?? [];
      return node === undefined ? null : `node ${node} has a typed request left`;
    }
    if (log === undefined) {
      const node = living([...learners, ...clients]).find((each) => !this.#knownDecrees.get(each)?.has(this.#decree));
      return node === undefined ? null : `node ${node} does not know decree ${this.#decree}`;
    }
    const lagMs = multicast === undefined ? this.#lagMaxMs : 0;
    const most = this.#appliedMs.filter((atMs) => atMs <= this.#nowMs - lagMs).length;
    const appliers = living(multicast === undefined ? log.members : learners);
    const node = appliers.find((each) => (this.#appliedCounts.get(each) ?? 0) < most);
    return node === undefined ? null : `node ${node} has not applied ${most} slots`;
  }

  #foldStep({ node, input, effects, atMs }: StepRecord): void {
    this.#nowMs = atMs;
    if (input.type === 'boot') {
      const decided = input.recovered.flatMap((saved) => (saved.type === 'decided' ? saved.decree : []));
      this.#knownDecrees.set(node, new Set(decided));
      this.#openRequests.set(node, new Set());
      // A learner prints all values again.
      if (this.layout.multicast !== undefined) this.#appliedCounts.delete(node);
    }
    const answered = effects.filter((each) => each.type === 'respond' && each.sequence >= this.#fileRequests).length;
    this.#typedCounts.set(node, (this.#typedCounts.get(node) ?? 0) + Number(input.type === 'propose') - answered);
    for (const effect of effects) {
      if (effect.type === 'invoke') this.#openRequests.get(node)?.add(effect.sequence);
      if (effect.type === 'respond') this.#openRequests.get(node)?.delete(effect.sequence);
      if (effect.type === 'respond' && this.layout.guests !== undefined) this.#answeredIds.add(effect.sequence);
      if (effect.type === 'decide' || effect.type === 'chosen') this.#knownDecrees.get(node)?.add(effect.decree);
      if (effect.type !== 'applied' && effect.type !== 'snapshot') continue;
      const count = effect.type === 'applied' ? effect.decree + 1 : effect.decree;
      while (this.#appliedMs.length < count) this.#appliedMs.push(atMs);
      this.#appliedCounts.set(node, Math.max(count, this.#appliedCounts.get(node) ?? 0));
    }
  }
}
