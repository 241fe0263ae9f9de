/** What faults have really done to messages between running nodes. A rule that touches no message does not count. */
import { maxOf } from '../../collections/long-lists.js';
import { arePartitioned } from '../../faults/rules.js';
import type { FaultRule, FaultSettings } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { SendEffect } from '../../paxos/effect.js';
import type { DeliveryFaultRecord, StepRecord, TraceRecord } from '../../schema/trace.js';
import { forkInto } from '../../views/trace/fork.js';
import { HeldMessageView } from '../../views/trace/message-index.js';
import { ruleMessageTypeOf } from '../../views/words/json-words.js';
import type { Hindrance, Link, MessageLoss } from '../verdict/progress.js';
import type { NodeConditions } from './node-conditions.js';

/** Resending makes up for less loss than this, within a few seconds. */
const harmlessLossRatio = 0.2;
/** A burst that ends with less than this probability per message may outlast a minute of resending. */
const shortBurstLeaveRatio = 0.1;
/** Slow links stretch a limit by this many delays. An election on them takes about 15. */
const slowHopsMax = 40;
/** A timeout that has grown for some time is shorter than this multiple of that time. */
const timeoutGrowthMax = 3;

type NetworkFaults = Pick<FaultSettings, 'rules' | 'groups'>;

/** The latest loss on a link. `isLasting` until the fault that caused it ends. */
type Loss = Link & { readonly kind: MessageLoss; readonly atMs: number; readonly isLasting: boolean };

export class LinkConditions {
  readonly held = new HeldMessageView();
  /** The longest delay on a link between running nodes that has carried a message. */
  delayMs = 0;
  /** The latest time at which a message was lost or held, or a delay ended. */
  disturbedMs = 0;
  private groups: NetworkFaults['groups'] = [];
  private activeRules: readonly FaultRule[] = [];
  /** Rules whose first message is still to come. Only the sending shows a message's type, and its delay in time. */
  private idleRules: readonly FaultRule[] = [];
  private losses = new Map<number, Loss>();
  private delaySinceMs = 0;
  /** The nodes' timeouts stay long after a delay has ended. */
  private grownTimeoutMs = 0;

  fork(): LinkConditions {
    return forkInto(new LinkConditions(), this);
  }

  fold(record: TraceRecord, nodes: NodeConditions, nowMs: number): void {
    if (record.kind === 'fate' || this.held.copies.length > 0) this.held.fold(record);
    if (record.kind === 'step') {
      if (this.idleRules.length > 0) this.#foldSends(record, nodes, nowMs);
    } else if (record.kind === 'fate') this.#foldFate(record, nodes, nowMs);
    else if (record.kind === 'process') this.#updateDelay(nodes, nowMs);
    else if (record.kind === 'faults') this.#setFaults(record.settings, nodes, nowMs);
    else if (record.kind === 'run') this.#setFaults(record.preset, nodes, nowMs);
  }

  stretched(limitMs: number): number {
    return Math.max(limitMs + slowHopsMax * this.delayMs, this.grownTimeoutMs);
  }

  noteLoss({ from, to }: Link, kind: MessageLoss, nowMs: number): void {
    this.losses.set(linkKey(from, to), { from, to, kind, atMs: nowMs, isLasting: this.#isBroken(from, to) });
    this.disturbedMs = nowMs;
  }

  /** The faults that still stand between running nodes: they have lost a message and go on, or hold one. */
  lastingHindrances(nodes: NodeConditions): readonly Hindrance[] {
    const held = this.held.copies.map(({ key, node }) => ({ from: key.from, to: node, kind: 'held' as const }));
    const all = [...[...this.losses.values()].filter(({ isLasting }) => isLasting), ...held];
    return hindrancesOf(all.filter(({ from, to }) => nodes.runs(from) && nodes.runs(to)));
  }

  hindrancesSince(sinceMs: number): readonly Hindrance[] {
    return hindrancesOf([...this.losses.values()].filter(({ atMs }) => atMs >= sinceMs));
  }

  #foldFate({ fate, message: { from }, node: to }: DeliveryFaultRecord, nodes: NodeConditions, nowMs: number): void {
    if ((fate !== 'lost' && fate !== 'held') || !nodes.runs(from)) return;
    const kind = arePartitioned(this.groups, from, to) ? 'partition' : fate;
    // Without a rule for the link, the message was dropped by hand.
    const isHarmless = kind === 'lost' && this.#lossRatio(from, to) > 0 && !this.#isBroken(from, to);
    if (!isHarmless) this.noteLoss({ from, to }, kind, nowMs);
  }

  #foldSends({ node, effects }: StepRecord, nodes: NodeConditions, nowMs: number): void {
    for (const effect of effects) {
      if (effect.type !== 'send') continue;
      for (const rule of this.idleRules) {
        if (!touches(rule, node, effect, nodes)) continue;
        this.idleRules = this.idleRules.filter((other) => other !== rule);
        this.activeRules = [...this.activeRules, rule];
        this.#updateDelay(nodes, nowMs);
      }
    }
  }

  #setFaults({ rules, groups }: NetworkFaults, nodes: NodeConditions, nowMs: number): void {
    const before = this.activeRules;
    const wasActive = (rule: FaultRule): boolean =>
      before.includes(rule) || before.some((each) => JSON.stringify(each) === JSON.stringify(rule));
    const isIdle = (rule: FaultRule): boolean => (rule.types !== null || rule.delayMaxMs > 0) && !wasActive(rule);
    this.groups = groups;
    this.idleRules = rules.filter(isIdle);
    this.activeRules = rules.filter((rule) => !this.idleRules.includes(rule));
    for (const [key, loss] of this.losses)
      if (loss.isLasting && !this.#isBroken(loss.from, loss.to)) this.losses.set(key, { ...loss, isLasting: false });
    this.#updateDelay(nodes, nowMs);
  }

  #updateDelay(nodes: NodeConditions, nowMs: number): void {
    const delayMs = longestDelayMs(this.activeRules, nodes);
    if (delayMs < this.delayMs) {
      const grownMs = this.delayMs + timeoutGrowthMax * (nowMs - this.delaySinceMs);
      this.grownTimeoutMs = Math.max(this.grownTimeoutMs, Math.min(grownMs, slowHopsMax * this.delayMs));
      this.disturbedMs = nowMs;
    }
    if (this.delayMs === 0) this.delaySinceMs = nowMs;
    this.delayMs = delayMs;
  }

  #isBroken(from: NodeId, to: NodeId): boolean {
    // 1 - (1 - 0.2) is a little less than 0.2.
    return arePartitioned(this.groups, from, to) || this.#lossRatio(from, to) > harmlessLossRatio - 1e-9;
  }

  #lossRatio(from: NodeId, to: NodeId): number {
    let arrivalRatio = 1;
    for (const rule of this.activeRules) if (coversLink(rule, from, to)) arrivalRatio *= 1 - lastingLossRatio(rule);
    return 1 - arrivalRatio;
  }
}

/** Node ids are below 2^21. */
export const linkKey = (from: NodeId, to: NodeId): number => from * 0x20_0000 + to;

/** Returns the share of messages that a rule may keep from arriving for a long time. */
export function lastingLossRatio({ lossRatio, burst, isHeld }: FaultRule): number {
  if (isHeld) return 1;
  if (burst === null) return lossRatio;
  if (burst.leaveRatio < shortBurstLeaveRatio) return Math.max(lossRatio, burst.lossRatio);
  const burstShare = burst.enterRatio / (burst.enterRatio + burst.leaveRatio);
  return burstShare * burst.lossRatio + (1 - burstShare) * lossRatio;
}

function hindrancesOf(losses: readonly (Link & { readonly kind: MessageLoss })[]): readonly Hindrance[] {
  return [...new Set(losses.map(({ kind }) => kind))].map((kind) => {
    const links = losses.flatMap(({ from, to, kind: its }) => (its === kind ? [{ from, to }] : []));
    const byKey = new Map(links.map((link) => [linkKey(link.from, link.to), link]));
    return { kind, links: [...byKey].sort(([one], [other]) => one - other).map(([, link]) => link) };
  });
}

const coversLink = (rule: FaultRule, from: NodeId | null, to: NodeId | null): boolean =>
  (rule.from ?? from) === from && (rule.to ?? to) === to;

const touches = (rule: FaultRule, from: NodeId, { to, group, message }: SendEffect, nodes: NodeConditions): boolean =>
  (rule.from ?? from) === from &&
  (rule.to === null || (nodes.runs(rule.to) && (group !== undefined || to.includes(rule.to)))) &&
  (rule.types === null || rule.types.includes(ruleMessageTypeOf(message)));

/** Returns the longest time that the rules add to one message between two running nodes. */
function longestDelayMs(rules: readonly FaultRule[], nodes: NodeConditions): number {
  const delays = rules.filter(({ delayMaxMs }) => delayMaxMs > 0);
  if (delays.every(({ from, to }) => from === null && to === null))
    return delays.reduce((sum, { delayMaxMs }) => sum + delayMaxMs, 0);
  // Null stands for the nodes that no rule names.
  const ends = (side: 'from' | 'to'): readonly (NodeId | null)[] =>
    [...new Set([null, ...delays.map((rule) => rule[side])])].filter((node) => node === null || nodes.runs(node));
  const delayMs = (from: NodeId | null, to: NodeId | null): number =>
    delays.reduce((sum, rule) => sum + (coversLink(rule, from, to) ? rule.delayMaxMs : 0), 0);
  const receivers = ends('to');
  return maxOf(ends('from').flatMap((from) => receivers.map((to) => delayMs(from, to))));
}
