/**
 * The work of a replicated log: clients wait for answers. They need all founders until the log has begun, and then a
 * quorum of each configuration still in use. A replica that stays behind has not finished, but that is never a stall.
 */
import type { NodeConditions } from '../../../checker/progress/node-conditions.js';
import type { Conditions, OpenWait, Unfinished } from '../../../checker/progress/work.js';
import { maxOf } from '../../../collections/long-lists.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { MemberConfiguration } from '../../../paxos/members.js';
import type { ClientPlan } from '../../../schema/preset.js';
import type { TraceRecord } from '../../../schema/trace.js';
import { forkInto } from '../../../views/trace/fork.js';
import { OpenRequests } from '../../slots/check/open-requests.js';
import { configurationsInUse, withConfiguration } from '../../slots/check/slot-obstacles.js';
import { isMembersOperation } from '../core/membership/membership.js';

/** A follower learns of a decision with a later message. It has at least this long, and at most twice as long. */
const followMs = 1_000;

/** A leader may delay one membership change while it completes another, and reports each wait only once. */
type ChangeReports = { readonly leader: NodeId | null; readonly isDelayed: boolean; readonly isIncomplete: boolean };
const noChangeReports: ChangeReports = { leader: null, isDelayed: false, isIncomplete: false };

export class LogWork {
  private requests: OpenRequests;
  private configurations: readonly MemberConfiguration[] = [];
  /** The replicas that know the members. The others wait for all founders, or for a replica that knows. */
  private initiated = new Set<NodeId>();
  /** The first slot that each replica has not applied since its start. */
  private nextSlots = new Map<NodeId, number>();
  /** The highest of these slots, over all starts of each replica. */
  private reachedSlots: Map<NodeId, number>;
  /** A running replica should have applied all slots below `due`, and from `nextDueMs` on those below `nextDue`. */
  private following = { due: 0, nextDue: 0, nextDueMs: 0 };
  private changeReports = noChangeReports;
  /** The replicas that were seen to start with an empty disk. Others may know members that the trace lacks. */
  private startedEmpty = new Set<NodeId>();

  constructor(
    private readonly founders: readonly NodeId[],
    replicas: readonly NodeId[] = [],
    plans: readonly ClientPlan[] = [],
  ) {
    this.reachedSlots = new Map(replicas.map((node) => [node, 0]));
    this.requests = new OpenRequests(plans);
  }

  fork(): LogWork {
    return forkInto(new LogWork(this.founders), this);
  }

  get isUndone(): boolean {
    return this.requests.isUndone;
  }

  unfinished({ nodes }: Conditions): readonly Unfinished[] {
    const end = maxOf(this.reachedSlots.values(), 0);
    const behind = [...this.reachedSlots].filter(
      ([node, slot]) => slot < (nodes.runs(node) ? this.following.due : end),
    );
    return [...this.requests.unfinished(), ...behind.map(([node]): Unfinished => ({ node, awaited: 'decision' }))];
  }

  fold(record: TraceRecord, nowMs: number): void {
    if (nowMs >= this.following.nextDueMs) {
      const nextDue = maxOf(this.reachedSlots.values(), 0);
      this.following = { due: this.following.nextDue, nextDue, nextDueMs: nowMs + followMs };
    }
    if (record.kind === 'process') this.requests.foldProcess(record);
    if (record.kind !== 'step') return;
    const { node, input, effects } = record;
    this.requests.foldInput(record);
    if (input.type === 'boot') {
      this.nextSlots.delete(node);
      if (input.recovered.length === 0) {
        this.initiated.delete(node);
        this.startedEmpty.add(node);
      }
    }
    for (const effect of effects) {
      if (effect.type === 'applied') this.#advance(node, effect.decree + 1);
      else if (effect.type === 'snapshot') this.#advance(node, Math.max(effect.decree, this.#nextSlotOf(node)));
      else if (effect.type === 'configured') {
        this.configurations = withConfiguration(this.configurations, effect.configuration);
        this.initiated.add(node);
      } else if (effect.type === 'blocked' && (effect.change ?? effect.leaving) !== undefined)
        this.#noteChangeReport(
          node,
          effect.change === undefined ? 'isIncomplete' : 'isDelayed',
          effect.nodes.length > 0,
        );
      else this.requests.foldEffect(effect, record, nowMs);
    }
  }

  waits({ nodes }: Conditions): readonly OpenWait[] {
    const { isDelayed, isIncomplete } = this.changeReports;
    return this.requests.waits(
      nodes,
      () => this.#hasQuorums(nodes) && !((isDelayed || isIncomplete) && this.requests.includes(isMembersOperation)),
    );
  }

  #noteChangeReport(leader: NodeId, kind: 'isDelayed' | 'isIncomplete', waits: boolean): void {
    const before = this.changeReports.leader === leader ? this.changeReports : noChangeReports;
    this.changeReports = { ...before, leader, [kind]: waits };
  }

  #hasQuorums(nodes: NodeConditions): boolean {
    if (this.configurations.length === 0)
      return (
        this.founders.length > 0 && this.founders.every((id) => this.startedEmpty.has(id) && nodes.runsWithDisk(id))
      );
    // A stopped replica cannot pass its decisions on, so they may have to be found again.
    const running = nodes.servers.filter((node) => nodes.runs(node));
    const next = maxOf(
      running.map((node) => this.#nextSlotOf(node)),
      0,
    );
    const needed = configurationsInUse(this.configurations, next);
    const hasQuorum = ({ members, quorums }: MemberConfiguration): boolean => {
      const able = members.filter(({ node, disk }) => nodes.runsWithDisk(node, disk));
      const voters = able.length === members.length ? able : able.filter(({ node }) => this.initiated.has(node));
      return voters.length >= Math.max(quorums.phase1, quorums.phase2);
    };
    return needed.length > 0 && needed.every(hasQuorum);
  }

  #advance(node: NodeId, slot: number): void {
    this.nextSlots.set(node, slot);
    if (slot > (this.reachedSlots.get(node) ?? 0)) this.reachedSlots.set(node, slot);
  }

  #nextSlotOf(node: NodeId): number {
    return this.nextSlots.get(node) ?? 0;
  }
}
