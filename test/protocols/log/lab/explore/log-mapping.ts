/**
 * A refinement mapping from the steps of the real log code to the independent model. A step of a replica corresponds to
 * one step of the model, to several in a row (a datagram may contain many slots), or to none.
 *
 * The mapping uses only the trace, which contains the writes and messages of a step, and not the state of the replica.
 * It does not support membership changes.
 */
import type { Ballot } from '../../../../../src/paxos/ballot.js';
import type { Effect, PersistRecord } from '../../../../../src/paxos/effect.js';
import { digestOfText } from '../../../../../src/paxos/encoding/digest.js';
import type { Pvalue } from '../../../../../src/paxos/message.js';
import type { TraceRecord } from '../../../../../src/schema/trace.js';
import {
  accept,
  at,
  begin,
  chosenAt,
  type Cluster,
  commit,
  entryOf,
  firstCluster,
  type Next,
  promise,
  propose,
} from './multi-paxos.js';

export type Mapping = {
  /** `taken` counts the steps of the model. `idle` counts the steps of replicas that map to no step of the model. */
  readonly taken: number;
  readonly idle: number;
  /** Describes the first step that the model does not allow; null if all steps were allowed. */
  readonly stray: string | null;
  fold(record: TraceRecord): void;
};

/** Maps ballots to numbers in the same order. */
const numberOf = ({ round, node }: Ballot): number => round * 1000 + node + 1;

const words = (ballot: Ballot): string => `${ballot.round}.${ballot.node}`;

/** Thrown for a step that the model does not allow. */
class Stray extends Error {}

export function createMapping(): Mapping {
  let cluster: Cluster = firstCluster(0, 0, 0);
  let [taken, idle] = [0, 0];
  let stray: string | null = null;
  const take = (next: Next, what: string): void => {
    if (next === null) throw new Stray(what);
    if (next !== cluster) taken++;
    cluster = next;
  };
  const write = (who: number, record: PersistRecord): void => {
    if (record.type === 'checkpoint') for (const part of record.records) write(who, part);
    if (record.type === 'log-promised' && numberOf(record.ballot) > at(cluster, who).promised) {
      take(promise(cluster, who, numberOf(record.ballot)), `promises ${words(record.ballot)}`);
    }
    if (record.type !== 'log-accepted') return;
    const ballot = numberOf(record.ballot);
    for (const [index, command] of record.values.entries()) {
      const slot = record.first + index;
      const { vote } = entryOf(at(cluster, who), slot);
      if (vote !== null && vote.ballot >= ballot) continue; // A checkpoint or a recovery repeats old votes.
      const what = `accepts ${words(record.ballot)} in slot ${slot}`;
      take(accept(cluster, who, slot, ballot), what);
      if (entryOf(at(cluster, who), slot).command !== command) throw new Stray(`${what} with another command`);
    }
  };
  /** Commits the slots below `below` in the model. The replica has applied them, or has them in a snapshot. */
  const execute = (who: number, below: number, what: string): void => {
    for (let slot = at(cluster, who).executed.length; slot < below; slot++) {
      take(commit(cluster, who, slot, chosenAt(cluster, slot)[0] ?? ''), `${what}: slot ${slot} is not chosen`);
    }
  };
  const act = (who: number, effect: Effect): void => {
    if (effect.type === 'scout')
      take(begin(cluster, who, numberOf(effect.ballot)), `scouts at ${words(effect.ballot)}`);
    if (effect.type === 'decide') {
      const { decree: slot, proposal } = effect;
      if (at(cluster, who).executed[slot] === proposal.value) return; // Already applied before a restart.
      const what = `takes ${words(proposal.ballot)} for decided in slot ${slot}`;
      take(commit(cluster, who, slot, proposal.value), what);
    }
    if (effect.type === 'snapshot') execute(who, effect.decree, 'has a snapshot');
    if (effect.type === 'applied') {
      execute(who, effect.decree + 1, 'executes');
      const command = at(cluster, who).executed[effect.decree] ?? '';
      if (digestOfText(command) !== effect.digest) throw new Stray(`executes another command in slot ${effect.decree}`);
    }
    if (effect.type !== 'send' || effect.message.type !== 'slot-accept') return;
    const { ballot, first, values } = effect.message;
    for (const [index, command] of values.entries()) {
      const slot = first + index;
      const proposal = { slot, ballot: numberOf(ballot), command };
      take(propose(cluster, who, proposal), `proposes ${words(ballot)} in slot ${slot}`);
    }
  };
  /**
   * A step may send a promise in several parts. Checks that the combined parts report the replica's votes correctly.
   */
  const report = (who: number, effects: readonly Effect[]): void => {
    const parts = effects.flatMap((each) =>
      each.type === 'send' && each.message.type === 'slot-promise' ? [each.message] : [],
    );
    const [first] = parts;
    if (first === undefined) return;
    const pvalues = new Map(parts.flatMap((part) => part.pvalues).map((each: Pvalue) => [each.slot as number, each]));
    const what = `tells its votes to ${words(first.ballot)}`;
    take(promise(cluster, who, numberOf(first.ballot)), what);
    for (const [slot, { vote }] of at(cluster, who).entries.entries()) {
      if (slot < Math.max(first.from, first.compactedBelow)) continue;
      const told = pvalues.get(slot)?.proposal;
      const isTrue =
        vote === null ? told === undefined : told?.value === vote.command && numberOf(told.ballot) === vote.ballot;
      if (!isTrue) throw new Stray(`${what}, and not as they are in slot ${slot}`);
    }
  };
  return {
    get taken() {
      return taken;
    },
    get idle() {
      return idle;
    },
    get stray() {
      return stray;
    },
    fold(record) {
      if (record.kind === 'run') {
        const { log } = record.preset.configuration;
        if (log !== undefined) cluster = firstCluster(log.members.length, log.quorums.phase1, log.quorums.phase2);
      }
      if (record.kind !== 'step' || stray !== null || cluster.replicas[record.node] === undefined) return;
      const { node: who, input, effects } = record;
      const before = taken;
      try {
        // The last write of a killed replica may be on disk although its step was never reported.
        if (input.type === 'boot') for (const each of input.recovered) write(who, each);
        for (const effect of effects) if (effect.type === 'persist') write(who, effect.record);
        report(who, effects);
        for (const effect of effects) act(who, effect);
      } catch (error) {
        if (!(error instanceof Stray)) throw error;
        stray = `r${who} ${error.message}`;
      }
      if (taken === before) idle++;
    },
  };
}
