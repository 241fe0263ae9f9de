/**
 * The work of an atomic broadcast. Clients wait for answers, and need a proposer and a quorum of acceptors. A learner
 * waits for its next slot once that is decided. It needs no proposer: only a quorum to tell it the configuration, and
 * one acceptor of that quorum to know the decision.
 */
import type { NodeConditions } from '../../../checker/progress/node-conditions.js';
import { type Conditions, shortLimitMs, type OpenWait, type Unfinished } from '../../../checker/progress/work.js';
import type { EvidenceRecord } from '../../../checker/verdict/violations.js';
import { maxOf } from '../../../collections/long-lists.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { SendEffect } from '../../../paxos/effect.js';
import { type ClusterLayout, logSettingsOf } from '../../../paxos/layout.js';
import type { MemberConfiguration } from '../../../paxos/members.js';
import { groupOf } from '../../../paxos/settings/groups.js';
import type { ClientPlan } from '../../../schema/preset.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import { forkInto } from '../../../views/trace/fork.js';
import { OpenRequests } from '../../slots/check/open-requests.js';
import { isSameRun } from '../core/configurations.js';

/** What an acceptor has last told the learners. */
type Offer = { readonly configuration: MemberConfiguration; readonly decidedBelow: number };

/** `origin` is the step in which the learner reached `nextSlot`. */
type Learner = { readonly nextSlot: number; readonly sinceMs: number; readonly origin: EvidenceRecord };

export class BroadcastWork {
  private requests: OpenRequests;
  private configuration: MemberConfiguration | null = null;
  private offers = new Map<NodeId, Offer>();
  private learners = new Map<NodeId, Learner>();
  /** One above the highest slot that is known to be decided. */
  private decidedEnd = 0;

  constructor(
    private readonly layout: ClusterLayout,
    plans: readonly ClientPlan[] = [],
  ) {
    this.requests = new OpenRequests(plans);
  }

  fork(): BroadcastWork {
    return forkInto(new BroadcastWork(this.layout), this);
  }

  get isUndone(): boolean {
    return this.requests.isUndone;
  }

  unfinished(): readonly Unfinished[] {
    const behind = this.layout.learners.filter((node) => (this.learners.get(node)?.nextSlot ?? 0) < this.decidedEnd);
    return [...this.requests.unfinished(), ...behind.map((node): Unfinished => ({ node, awaited: 'decision' }))];
  }

  fold(record: TraceRecord, nowMs: number): void {
    if (record.kind === 'process') this.requests.foldProcess(record);
    if (record.kind !== 'step') return;
    const { node, input, effects } = record;
    this.requests.foldInput(record);
    if (input.type === 'boot') {
      this.offers.delete(node);
      this.#moveLearner(record, 0, nowMs);
    }
    for (const effect of effects) {
      if (effect.type === 'send') this.#foldSend(node, effect, nowMs);
      else if (effect.type === 'decide') this.#noteDecided(effect.decree + 1, nowMs);
      else if (effect.type === 'applied') this.#moveLearner(record, effect.decree + 1, nowMs);
      else if (effect.type === 'snapshot') this.#moveLearner(record, effect.decree, nowMs);
      else if (effect.type !== 'configured') this.requests.foldEffect(effect, record, nowMs);
      else if (effect.configuration.number > (this.configuration?.number ?? -1))
        this.configuration = effect.configuration;
    }
  }

  waits({ nodes }: Conditions): readonly OpenWait[] {
    const ofLearners = [...this.learners]
      .filter(([node, { nextSlot }]) => nextSlot < this.decidedEnd && nodes.runs(node))
      .map(
        ([node, { nextSlot, sinceMs, origin }]): OpenWait => ({
          id: `learner ${node}`,
          waiting: [node],
          awaited: 'decision',
          slot: nextSlot,
          sinceMs,
          origin,
          isServable: nextSlot < this.#offeredBelow(nodes) || (nodes.isEveryServerRunning && this.#canDecide(nodes)),
          limitMs: shortLimitMs,
        }),
      );
    const isTooSmall = this.layout.acceptors.length < this.#quorum();
    const ofClients = this.requests.waits(nodes, () => this.#canDecide(nodes));
    return [
      ...ofClients.map((wait): OpenWait => (isTooSmall ? { ...wait, hindrances: [{ kind: 'no-quorum' }] } : wait)),
      ...ofLearners,
    ];
  }

  #foldSend(node: NodeId, { group, message }: SendEffect, nowMs: number): void {
    if (group !== 'learners' || message.type !== 'acceptor-status') return;
    const { configuration, isActive, decidedBelow } = message;
    if (configuration === null || !isActive) return;
    this.offers.set(node, { configuration, decidedBelow });
    this.#noteDecided(decidedBelow, nowMs);
  }

  /** A learner that had learned everything begins to wait. */
  #noteDecided(end: number, nowMs: number): void {
    if (end <= this.decidedEnd) return;
    for (const [node, learner] of this.learners)
      if (learner.nextSlot >= this.decidedEnd) this.learners.set(node, { ...learner, sinceMs: nowMs });
    this.decidedEnd = end;
  }

  #moveLearner(origin: StepRecord, nextSlot: number, nowMs: number): void {
    if (groupOf(origin.node) !== 'learners') return;
    this.#noteDecided(nextSlot, nowMs);
    this.learners.set(origin.node, { nextSlot, sinceMs: nowMs, origin });
  }

  #quorum(): number {
    const { quorums } = this.configuration ?? logSettingsOf(this.layout);
    return Math.max(quorums.phase1, quorums.phase2);
  }

  #canDecide(nodes: NodeConditions): boolean {
    const { layout, configuration } = this;
    const members = configuration?.members ?? layout.acceptors.map((node) => ({ node, disk: null }));
    const able = members.filter(({ node, disk }) => nodes.runsWithDisk(node, disk));
    return able.length >= this.#quorum() && layout.proposers.some((node) => nodes.runs(node));
  }

  /** A quorum of running acceptors offers all slots below this one. */
  #offeredBelow(nodes: NodeConditions): number {
    const offers = [...this.offers].flatMap(([node, offer]) => {
      const member = offer.configuration.members.find(
        (each) => each.node === node && nodes.runsWithDisk(node, each.disk),
      );
      return member === undefined ? [] : [offer];
    });
    const hasQuorum = ({ configuration }: Offer): boolean =>
      offers.filter((other) => isSameRun(other.configuration, configuration)).length >= configuration.quorums.phase2;
    return maxOf(
      offers.filter(hasQuorum).map(({ decidedBelow }) => decidedBelow),
      0,
    );
  }
}
