/** Tells from the trace whether hosted programs serve their clients while only `nodesNeeded` of them run. */
import type { NodeId } from '../../paxos/ballot.js';
import type { HostedLayout } from '../../paxos/layout.js';
import type { MessageBody } from '../../schema/hosted-settings.js';
import { isShutdown, type StepRecord, type TraceRecord } from '../../schema/trace.js';
import { parseBody } from './operation.js';

/**
 * The nodes serve once a client has had this many successes, with a write among them and no timeout between them. One
 * would be too few: a cache answers reads, and a store that only spreads its keys still has some of them.
 */
export const servedCount = 10;

export type FailedOutage = {
  readonly dead: readonly NodeId[];
  readonly durationMs: number;
  readonly successCount: number;
  /** Whether the nodes had served just before, when all of them ran. */
  readonly wasServing: boolean;
};

type Streak = { count: number; hasWrite: boolean; isWriting: boolean };

export class OutageWatch {
  /** The first outage that ended before the other nodes served. */
  failure: FailedOutage | null = null;
  /** Whether the nodes have served since the latest start or exit of one. */
  isServing = false;
  /** The nodes that the others have not yet done without. Empty in a run without `nodesNeeded`. */
  readonly untested = new Set<NodeId>();
  readonly #down = new Set<NodeId>();
  /** Has only the clients that have sent a request since the latest start or exit. */
  readonly #streaks = new Map<NodeId, Streak>();
  #spareCount = 0;
  #sinceMs = 0;
  #successCount = 0;
  #wasServing = false;

  fold(record: TraceRecord): void {
    if (record.kind === 'run') this.#begin(record.preset.configuration.guests);
    if (isShutdown(record)) this.#spareCount = 0;
    if (this.#spareCount === 0) return;
    if (record.kind === 'step') this.#foldStep(record);
    if (record.kind !== 'process') return;
    if (record.event.type === 'exited') {
      if (this.#down.size === 0) this.#wasServing = this.isServing;
      this.#down.add(record.subject);
      this.#reset(record.atMs);
    } else if (record.event.type === 'spawned') {
      if (this.#down.size >= this.#spareCount && !this.isServing) this.#fail(record.atMs);
      this.#down.delete(record.subject);
      this.#reset(record.atMs);
    }
  }

  #begin(layout: HostedLayout | undefined): void {
    if (layout?.nodesNeeded === undefined) return;
    this.#spareCount = layout.nodes.length - layout.nodesNeeded;
    for (const node of layout.nodes) this.untested.add(node);
  }

  #fail(atMs: number): void {
    this.failure ??= {
      dead: [...this.#down].sort((a, b) => a - b),
      durationMs: atMs - this.#sinceMs,
      successCount: this.#successCount,
      wasServing: this.#wasServing,
    };
  }

  #reset(atMs: number): void {
    this.#sinceMs = atMs;
    this.#successCount = 0;
    this.#streaks.clear();
    this.isServing = false;
  }

  #foldStep({ node, input, effects }: StepRecord): void {
    for (const effect of effects) {
      const streak = this.#streaks.get(node);
      if (effect.type === 'invoke')
        this.#streaks.set(node, {
          count: 0,
          hasWrite: false,
          ...streak,
          isWriting: isWrite(parseBody(effect.operation)),
        });
      if (effect.type !== 'respond' || streak === undefined) continue;
      // Without a message, the client has given up.
      if (input.type === 'act') this.#streaks.delete(node);
      else if (parseBody(effect.result).type !== 'error') this.#countSuccess(streak);
    }
  }

  #countSuccess(streak: Streak): void {
    this.#successCount++;
    streak.count++;
    streak.hasWrite ||= streak.isWriting;
    if (streak.count < servedCount || !streak.hasWrite) return;
    this.isServing = true;
    if (this.#down.size >= this.#spareCount) for (const node of this.#down) this.untested.delete(node);
  }
}

function isWrite({ type, txn }: MessageBody): boolean {
  if (Array.isArray(txn)) return txn.some((operation) => operation?.[0] !== 'r');
  return type !== 'read' && type !== 'poll' && type !== 'list_committed_offsets';
}
