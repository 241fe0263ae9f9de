/**
 * An independent check of an atomic broadcast, which shares no code with the checker. Learned sequences must be
 * prefixes of one another. A value is learned at most as often as it was submitted. Only members vote. Each ballot has
 * one value per slot. Each member has the same disk in all active configurations.
 */
import { expect } from 'vitest';
import { formatBallot, type NodeId, type Proposal } from '../../../../src/paxos/ballot.js';
import type { Effect, PersistRecord } from '../../../../src/paxos/effect.js';
import { groupOf } from '../../../../src/paxos/settings/groups.js';
import type { MemberConfiguration } from '../../../../src/paxos/members.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';

export type Opinion = {
  fold(record: TraceRecord): void;
  /** The final check. Throws if a learner printed a value more often than it was submitted. */
  judge(): void;
  /** The submitted values, by session and sequence number. */
  readonly submitted: Map<string, string>;
  readonly acknowledged: Set<string>;
  /** Returns the lines that the node's current incarnation has printed. */
  linesAt(node: NodeId): readonly string[];
  /** The digest of each slot that any node has applied. */
  readonly slots: Map<number, number>;
  /** The ballots of all leaders, in the order in which they became leader. */
  readonly leaders: string[];
  readonly refusals: string[];
};

/** Throws at the first record that breaks a rule. */
export function createOpinion(): Opinion {
  const lines = new Map<NodeId, string[]>();
  /** The longest sequence of lines that any learner has printed. */
  const longest: string[] = [];
  const seats = new Map<NodeId, string>();
  const accepted = new Map<string, string>();
  const votes = new Map<string, Set<NodeId>>();
  /** The value of each slot that any node has reported as decided. */
  const decided = new Map<number, string>();
  /** The nodes that have persisted each configuration, by its JSON text. */
  const writers = new Map<string, Set<NodeId>>();
  const opinion: Opinion = {
    fold(record) {
      if (record.kind !== 'step') return;
      if (record.input.type === 'boot') {
        lines.delete(record.node);
        // A killed node may have persisted records that it never reported.
        for (const recovered of record.input.recovered) write(record.node, recovered);
      }
      for (const effect of record.effects) foldEffect(record.node, effect);
    },
    judge() {
      const counts = countsOf([...opinion.submitted.values()]);
      for (const [node, told] of lines) {
        for (const [value, count] of countsOf(told)) {
          expect(count, `times that node ${node} told ${value}`).toBeLessThanOrEqual(counts.get(value) ?? 0);
        }
      }
    },
    submitted: new Map(),
    acknowledged: new Set(),
    linesAt: (node) => lines.get(node) ?? [],
    slots: new Map(),
    leaders: [],
    refusals: [],
  };

  function tell(node: NodeId, from: number, told: readonly string[]): void {
    const own = lines.get(node) ?? [];
    lines.set(node, own);
    same(from, own.length, `first line told by node ${node}`);
    for (const line of told) {
      const at = own.length;
      if (at < longest.length) same(line, longest[at], `line ${at} of node ${node}`);
      else longest.push(line);
      own.push(line);
    }
  }

  function write(node: NodeId, record: PersistRecord): void {
    if (record.type === 'log-members') {
      const text = JSON.stringify(record.configurations.at(-1));
      writers.set(text, (writers.get(text) ?? new Set()).add(node));
    }
    if (record.type !== 'log-accepted') return;
    for (const [index, value] of record.values.entries()) {
      const key = `${record.first + index} at ${formatBallot(record.ballot)}`;
      same(value, accepted.get(key) ?? value, `value of slot ${key}`);
      accepted.set(key, value);
      votes.set(key, (votes.get(key) ?? new Set()).add(node));
    }
  }

  /**
   * A node may use a configuration only after a quorum has persisted it. Once a proposer uses it, the disks of its
   * members must never change.
   */
  function seat(by: NodeId, table: MemberConfiguration): void {
    const wrote = writers.get(JSON.stringify(table))?.size ?? 0;
    same(wrote >= table.quorums.phase1, true, `a quorum wrote down table ${table.number}`);
    if (groupOf(by) !== 'proposers') return;
    for (const { node, disk } of table.members) {
      same(disk, seats.get(node) ?? disk, `disk of seat ${node}`);
      seats.set(node, disk);
    }
  }

  function decide(slot: number, { ballot, value }: Proposal, counted: boolean): void {
    same(value, decided.get(slot) ?? value, `decision of slot ${slot}`);
    decided.set(slot, value);
    if (!counted) return;
    const key = `${slot} at ${formatBallot(ballot)}`;
    same(value, accepted.get(key), `decision of slot ${key}`);
    same((votes.get(key)?.size ?? 0) >= 2, true, `two votes for slot ${key}`);
  }

  function foldEffect(node: NodeId, effect: Effect): void {
    switch (effect.type) {
      case 'invoke':
        opinion.submitted.set(`${effect.session}.${effect.sequence}`, effect.operation);
        break;
      case 'respond':
        opinion.acknowledged.add(`${effect.session}.${effect.sequence}`);
        break;
      case 'chat-log':
        tell(node, effect.from, effect.lines);
        break;
      case 'applied':
        same(effect.digest, opinion.slots.get(effect.decree) ?? effect.digest, `slot ${effect.decree} at node ${node}`);
        opinion.slots.set(effect.decree, effect.digest);
        break;
      case 'configured':
        seat(node, effect.configuration);
        break;
      case 'persist':
        write(node, effect.record);
        break;
      case 'decide':
        decide(effect.decree, effect.proposal, effect.counted);
        break;
      case 'adopted':
        opinion.leaders.push(formatBallot(effect.ballot));
        break;
      case 'ignored':
        opinion.refusals.push(effect.reason);
        break;
      default:
    }
  }
  return opinion;
}

/** Replaces `expect`, which is too slow for many thousands of calls. */
function same<Value>(value: Value, expected: Value, what: string): void {
  if (value !== expected) throw new Error(`${what}: expected ${String(expected)}, found ${String(value)}`);
}

function countsOf(values: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return counts;
}
