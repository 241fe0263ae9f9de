/**
 * The work of a user's protocol: to reach its goal and answer its requests, or else to decide. We know nothing of its
 * quorums and resends. So it needs all its nodes unless it says otherwise, and links on which no fault still stands.
 */
import type { Conditions, OpenWait, Unfinished } from '../../../checker/progress/work.js';
import type { Hindrance } from '../../../checker/verdict/progress.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { goalWithinMs } from '../../../schema/protocol-finding.js';
import type { RunStartRecord, StepRecord, TraceRecord } from '../../../schema/trace.js';
import { forkInto } from '../../../views/trace/fork.js';
import { OwnProtocolOutcome } from './own-protocol-outcome.js';
import { Tries } from './tries.js';

export class OwnWork {
  readonly outcome = new OwnProtocolOutcome();
  /** A request that the file lacks may put its goal out of reach. And the goal may need one that is planned. */
  hasTypedRequest: boolean;
  /** The clients with a typed request, until they have nothing left to ask. */
  private typedAt = new Set<NodeId>();
  /** The highest slot that each node has decided since its start. */
  private decidedSlots = new Map<NodeId, number>();
  private highestSlot = -1;
  /** The highest slot at the latest answer. */
  private answeredSlot = 0;
  private tries = new Tries();
  private movedMs = 0;
  private nodesDownMax: number | null = null;
  private restarted = new Set<NodeId>();

  constructor(
    private readonly run: RunStartRecord,
    private readonly nodesNeeded: number | null = null,
  ) {
    this.hasTypedRequest = run.preset.events.some(({ action }) => action.type === 'propose');
  }

  fork(): OwnWork {
    return forkInto(new OwnWork(this.run, this.nodesNeeded), this);
  }

  get isUndone(): boolean {
    return !this.outcome.isWorkDone;
  }

  unfinished(): readonly Unfinished[] {
    return [...this.typedAt].map((node) => ({ node, awaited: 'answer' }));
  }

  fold(record: TraceRecord, nowMs: number): void {
    this.outcome.fold(record);
    if (record.kind === 'step') this.#foldStep(record, nowMs);
    else if (record.kind === 'finding' && record.finding.type === 'goal-lost') this.#move(nowMs);
    else if (record.kind === 'finding' && record.finding.type === 'assumptions')
      this.nodesDownMax = record.finding.assumptions.nodesDownMax;
  }

  waits({ nodes, links }: Conditions): readonly OpenWait[] {
    const { outcome } = this;
    if (outcome.isWorkDone) return [];
    const clients = outcome.hasOpenRequest ? this.run.preset.configuration.clients : [];
    const absent = clients.filter((node) => !nodes.runs(node));
    const slowest = nodes.stepDelayMs > links.delayMs - nodes.stepDelayMs ? 'slow-disks' : 'slow-links';
    const hindrances: readonly Hindrance[] = [
      ...(absent.length > 0 ? [{ kind: 'down', nodes: absent } as const] : []),
      ...links.lastingHindrances(nodes),
      ...this.#recoveries(nodes),
      ...(this.tries.areTooShortFor(links.delayMs) ? [{ kind: slowest } as const] : []),
    ];
    const able = nodes.servers.filter((node) => nodes.runsWithDisk(node));
    const awaited = outcome.isGoalOpen ? 'goal' : outcome.hasOpenRequest ? 'answer' : 'decision';
    const wait: OpenWait = {
      id: 'work',
      waiting: awaited === 'answer' ? clients : nodes.servers,
      awaited,
      hindrances,
      sinceMs: this.movedMs,
      origin: this.run,
      limitMs: goalWithinMs,
      isServable: this.isEnough(able, nodes.servers) && hindrances.length === 0 && !this.hasTypedRequest,
    };
    return [wait];
  }

  isEnough(some: readonly NodeId[], all: readonly NodeId[]): boolean {
    return some.length >= (this.nodesNeeded ?? all.length);
  }

  /** A node that recovers is as good as down, and we cannot tell when it has recovered. */
  #recoveries(nodes: Conditions['nodes']): readonly Hindrance[] {
    if (this.nodesDownMax === null || !nodes.servers.some((node) => this.restarted.has(node))) return [];
    const crashed = nodes.servers.filter((node) => this.restarted.has(node) || !nodes.runs(node));
    return crashed.length > this.nodesDownMax ? [{ kind: 'recovering', nodes: crashed }] : [];
  }

  #foldStep(record: StepRecord, nowMs: number): void {
    const { node, input, effects } = record;
    this.tries.fold(record);
    if (input.type === 'boot') this.decidedSlots.delete(node);
    if (input.type === 'boot' && input.incarnation > 1) this.restarted.add(node);
    if (input.type === 'propose') {
      this.hasTypedRequest = true;
      this.typedAt.add(node);
    } else if (input.type === 'boot' || effects.at(-1)?.type === 'respond') this.typedAt.delete(node);
    for (const effect of effects) {
      if (effect.type === 'decide') this.#foldDecision(node, effect.decree, nowMs);
      else if (effect.type === 'respond') {
        this.answeredSlot = Math.max(0, this.highestSlot);
        this.#move(nowMs);
      }
    }
  }

  /** If there are requests, later slots than the answered ones help nobody: leaders may fill them for ever. */
  #foldDecision(node: NodeId, slot: number, nowMs: number): void {
    const before = this.decidedSlots.get(node) ?? -1;
    if (slot <= before) return;
    this.decidedSlots.set(node, slot);
    this.highestSlot = Math.max(this.highestSlot, slot);
    if (!this.outcome.hasRequests || before < this.answeredSlot) this.#move(nowMs);
  }

  #move(nowMs: number): void {
    this.movedMs = nowMs;
    this.tries.reset();
  }
}
