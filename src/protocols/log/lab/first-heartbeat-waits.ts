/**
 * Tracks which replicas have begun to follow a ballot, and have had no heartbeat of it since. Such a replica grants no
 * pre-vote. The delayed messages of a walk look like a slow network, so its wait may last `firstHeartbeatWaitMaxMs`.
 */
import { type Ballot, isSameBallot, type NodeId } from '../../../paxos/ballot.js';
import type { TraceRecord } from '../../../schema/trace.js';

type Process = { readonly node: NodeId; readonly incarnation: number };

const keyOf = ({ node, incarnation }: Process): string => `${node}.${incarnation}`;

export class FirstHeartbeatWaits {
  readonly #ballotByProcess = new Map<string, Ballot>();

  fold(record: TraceRecord): void {
    if (record.kind !== 'step') return;
    const { input, effects } = record;
    for (const effect of effects) {
      if (effect.type !== 'leader-changed') continue;
      if (effect.ballot === null) this.#ballotByProcess.delete(keyOf(record));
      else this.#ballotByProcess.set(keyOf(record), effect.ballot);
    }
    if (input.type !== 'message' || input.message.type !== 'heartbeat') return;
    const awaited = this.#ballotByProcess.get(keyOf(record)) ?? null;
    if (isSameBallot(awaited, input.message.ballot)) this.#ballotByProcess.delete(keyOf(record));
  }

  isWaiting(replica: Process): boolean {
    return this.#ballotByProcess.has(keyOf(replica));
  }
}
