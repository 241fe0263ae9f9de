/**
 * The work of a user's protocol: to reach its goal and answer its requests, or else to decide. We know nothing of its
 * quorums and resends. So it needs all its nodes unless it says otherwise, and links on which no fault still stands.
 */
import type { Conditions, OpenWait } from '../../../checker/progress/work.js';
import type { Hindrance } from '../../../checker/verdict/progress.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { goalWithinMs } from '../../../schema/protocol-finding.js';
import type { RunStartRecord, StepRecord, TraceRecord } from '../../../schema/trace.js';
import { forkInto } from '../../../views/trace/fork.js';
import { OwnProtocolOutcome } from './own-protocol-outcome.js';

/** Two round trips, as in Paxos. If no timeout is that long, each try is given up before it can succeed. */
const delaysPerTry = 4;
/** So many timers without a step forward show that the nodes keep trying. */
const retryTimersMin = 20;

export class OwnWork {
  readonly outcome = new OwnProtocolOutcome();
  /** A request that the file lacks may put its goal out of reach. */
  hasTypedRequest = false;
  /** The highest slot that each node has decided since its start. */
  private decidedSlots = new Map<NodeId, number>();
  private highestSlot = -1;
  /** The highest slot at the latest answer. */
  private answeredSlot = 0;
  private longestTimerMs = 0;
  private timerCount = 0;
  private movedMs = 0;

  constructor(
    private readonly run: RunStartRecord,
    private readonly nodesNeeded: number | null = null,
  ) {}

  fork(): OwnWork {
    return forkInto(new OwnWork(this.run, this.nodesNeeded), this);
  }

  get isUndone(): boolean {
    return !this.outcome.isWorkDone;
  }

  fold(record: TraceRecord, nowMs: number): void {
    this.outcome.fold(record);
    if (record.kind === 'step') this.#foldStep(record, nowMs);
    else if (record.kind === 'finding' && record.finding.type === 'goal-lost') this.#move(nowMs);
  }

  waits({ nodes, links }: Conditions): readonly OpenWait[] {
    const { outcome } = this;
    if (outcome.isWorkDone) return [];
    const clients = outcome.hasOpenRequest ? this.run.preset.configuration.clients : [];
    const absent = clients.filter((node) => !nodes.runs(node));
    const isTimingOut = this.timerCount >= retryTimersMin && delaysPerTry * links.delayMs > this.longestTimerMs;
    const hindrances: readonly Hindrance[] = [
      ...(absent.length > 0 ? [{ kind: 'down', nodes: absent } as const] : []),
      ...links.lastingHindrances(nodes),
      ...(isTimingOut ? [{ kind: 'slow-links' } as const] : []),
    ];
    const able = nodes.servers.filter((node) => nodes.runsWithDisk(node));
    const awaited = outcome.isGoalOpen ? 'goal' : outcome.hasOpenRequest ? 'answer' : 'decision';
    const wait: OpenWait = {
      ...{ id: 'work', waiting: awaited === 'answer' ? clients : nodes.servers, awaited, hindrances },
      ...{ sinceMs: this.movedMs, origin: this.run, limitMs: goalWithinMs },
      isServable: this.isEnough(able, nodes.servers) && hindrances.length === 0 && !this.hasTypedRequest,
    };
    return [wait];
  }

  isEnough(some: readonly NodeId[], all: readonly NodeId[]): boolean {
    return some.length >= (this.nodesNeeded ?? all.length);
  }

  #foldStep({ node, input, effects }: StepRecord, nowMs: number): void {
    if (input.type === 'boot') this.decidedSlots.delete(node);
    if (input.type === 'propose') this.hasTypedRequest = true;
    for (const effect of effects) {
      if (effect.type === 'decide') this.#foldDecision(node, effect.decree, nowMs);
      else if (effect.type === 'respond') {
        this.answeredSlot = Math.max(0, this.highestSlot);
        this.#move(nowMs);
      } else if (effect.type === 'set-timer' && effect.timer.type !== 'operation-retry') {
        this.longestTimerMs = Math.max(this.longestTimerMs, effect.maxMs);
        this.timerCount++;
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
    this.timerCount = 0;
  }
}
