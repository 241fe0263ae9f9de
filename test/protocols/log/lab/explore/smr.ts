/**
 * The steps of the TLA+ specification MultiPaxos-SMR by Guanzhou Hu (tlaplus/Examples), combined from the rules of
 * `multi-paxos.ts`.
 *
 * To keep its state space small, the specification restricts the leader: it replies to itself immediately, proposes the
 * first request that it has not seen, and decides slots in order. So no slot ever has two commands there. The
 * unrestricted rules are tested separately.
 */
import {
  accept,
  at,
  begin,
  believe,
  changed,
  type Cluster,
  commit,
  entryOf,
  firstCluster,
  highest,
  type Next,
  ownerOf,
  promise,
  proposalsOf,
  propose,
  type Replica,
  votesFor,
} from './multi-paxos.js';

export type Sizes = {
  readonly replicas: number;
  /** The names of the write commands. Each begins with "w". */
  readonly writes: readonly string[];
  readonly reads: readonly string[];
  readonly ballots: number;
};

type Model = {
  readonly cluster: Cluster;
  /** Slots whose decision was announced to all replicas. */
  readonly notices: readonly number[];
  /** Requests without an answer. */
  readonly pending: readonly string[];
  /** The requests and answers that clients observed, in order. */
  readonly observed: readonly string[];
  /** For each replica, whether it has terminated because all requests are answered. */
  readonly ended: readonly boolean[];
};

const slotsOf = ({ writes, reads }: Sizes): number => writes.length + reads.length;

/** Counts the states, treating permutations of the replicas as one state. The depth is counted as in TLC. */
export function countStates(sizes: Sizes): {
  readonly states: number;
  readonly depth: number;
} {
  const majority = Math.floor(sizes.replicas / 2) + 1;
  const first: Model = {
    cluster: firstCluster(sizes.replicas, majority, majority),
    notices: [],
    pending: [...sizes.writes, ...sizes.reads],
    observed: [],
    ended: Array.from({ length: sizes.replicas }, () => false),
  };
  const seen = new Set([keyOf(first)]);
  let depth = 0;
  for (let frontier = [first]; frontier.length > 0; depth++) {
    const coming: Model[] = [];
    for (const model of frontier) {
      for (const next of stepsOf(model, sizes)) {
        const key = keyOf(next);
        if (seen.has(key)) continue;
        seen.add(key);
        coming.push(next);
      }
    }
    frontier = coming;
  }
  return { states: seen.size, depth };
}

function stepsOf(model: Model, sizes: Sizes): readonly Model[] {
  const { cluster, pending, observed, ended } = model;
  if (pending.length === 0 && observed.length === 2 * slotsOf(sizes)) {
    // The replicas terminate one by one, and then the state repeats forever.
    if (ended.every((each) => each)) return [model];
    return ended.flatMap((each, who) => (each ? [] : [{ ...model, ended: ended.with(who, true) }]));
  }
  return cluster.replicas.flatMap((_, who) => [
    ...becomesLeader(model, sizes, who),
    ...hearsPrepare(model, sizes, who),
    ...takesOffice(model, who),
    ...takesRequest(model, sizes, who),
    ...hearsProposal(model, who),
    ...countsVotes(model, sizes, who),
    ...hearsDecision(model, sizes, who),
  ]);
}

/** Whether the replica owns the highest ballot that it has promised. */
const leads = (cluster: Cluster, who: number): boolean => ownerOf(cluster, at(cluster, who).promised) === who;

const only = (model: Model, cluster: Next): readonly Model[] => (cluster === null ? [] : [{ ...model, cluster }]);

const ballotsAbove = ({ promised }: Replica, { ballots }: Sizes): readonly number[] =>
  Array.from({ length: ballots - promised }, (_, index) => promised + 1 + index);

function becomesLeader(model: Model, sizes: Sizes, who: number): readonly Model[] {
  const { cluster } = model;
  if (leads(cluster, who)) return [];
  return ballotsAbove(at(cluster, who), sizes).flatMap((ballot) => {
    const begun = begin(cluster, who, ballot);
    return begun === null ? [] : only(model, promise(begun, who, ballot));
  });
}

const hearsPrepare = (model: Model, sizes: Sizes, who: number): readonly Model[] =>
  ballotsAbove(at(model.cluster, who), sizes).flatMap((ballot) => only(model, promise(model.cluster, who, ballot)));

/**
 * Completes phase 1 with all promises sent so far. Proposes again the leader's undecided commands, and those that the
 * promises report.
 */
function takesOffice(model: Model, who: number): readonly Model[] {
  const { cluster } = model;
  const { promised: ballot, prepared, entries } = at(cluster, who);
  const promises = cluster.replicas.flatMap(({ sent }) => sent.promises.filter((each) => each.ballot === ballot));
  if (!leads(cluster, who) || prepared !== 0 || promises.length < cluster.phase1) return [];
  let next: Next = changed(cluster, who, (replica) => ({ ...replica, prepared: ballot }));
  const slots = Math.max(entries.length, ...promises.map(({ votes }) => votes.length));
  for (let slot = 0; slot < slots; slot++) {
    const command = highest(promises.map(({ votes }) => votes[slot]))?.command;
    const { status } = entryOf(at(cluster, who), slot);
    if (next === null || command === undefined || (status !== 'open' && status !== 'empty')) continue;
    next = propose(next, who, { slot, ballot, command });
  }
  return only(model, next);
}

function takesRequest(model: Model, sizes: Sizes, who: number): readonly Model[] {
  const { cluster, pending, observed } = model;
  const replica = at(cluster, who);
  const { promised: ballot, prepared, entries } = replica;
  if (!leads(cluster, who) || prepared !== ballot) return [];
  let slot = 0;
  while (slot < slotsOf(sizes) && entryOf(replica, slot).status !== 'empty') slot++;
  const command = pending.find((each) => entries.every((entry) => entry.command !== each));
  if (slot === slotsOf(sizes) || command === undefined) return [];
  const proposed = propose(cluster, who, { slot, ballot, command });
  const asked = { ...model, observed: withEvent(observed, `asked ${command}`) };
  return proposed === null ? [] : only(asked, accept(proposed, who, slot, ballot));
}

function hearsProposal(model: Model, who: number): readonly Model[] {
  const { cluster } = model;
  const replica = at(cluster, who);
  return proposalsOf(cluster)
    .filter(({ slot, ballot }) => ballot > (entryOf(replica, slot).vote?.ballot ?? 0))
    .flatMap(({ slot, ballot }) => only(model, accept(cluster, who, slot, ballot)));
}

function countsVotes(model: Model, sizes: Sizes, who: number): readonly Model[] {
  const { cluster, notices, pending, observed } = model;
  const { promised, prepared, executed } = at(cluster, who);
  const slot = executed.length;
  const command = acceptingAt(cluster, who, slot, sizes);
  if (!leads(cluster, who) || prepared !== promised || command === null) return [];
  if (votesFor(cluster, slot, prepared) < cluster.phase2) return [];
  const value = executed.findLast((each) => sizes.writes.includes(each)) ?? 'nothing';
  const told = {
    ...model,
    notices: notices.includes(slot) ? notices : [...notices, slot].sort(),
    pending: pending.filter((each) => each !== command),
    observed: withEvent(observed, `answered ${command} ${value}`),
  };
  return only(told, commit(cluster, who, slot, command));
}

/**
 * A decision notice contains no ballot, so a follower commits whichever command it has in the slot, even one from an
 * older ballot. Multi-Paxos does not allow this, but the specification does: it checks only what clients observe, and
 * they never observe this step. Using the strict rule `commit` here would give 432 fewer states.
 */
function hearsDecision(model: Model, sizes: Sizes, who: number): readonly Model[] {
  const { cluster, notices } = model;
  const slot = at(cluster, who).executed.length;
  const command = acceptingAt(cluster, who, slot, sizes);
  if (leads(cluster, who) || command === null || !notices.includes(slot)) return [];
  return only(model, believe(cluster, who, slot, command));
}

function acceptingAt(cluster: Cluster, who: number, slot: number, sizes: Sizes): string | null {
  const { status, command } = entryOf(at(cluster, who), slot);
  return slot < slotsOf(sizes) && status === 'accepting' ? command : null;
}

const withEvent = (observed: readonly string[], event: string): readonly string[] =>
  observed.includes(event) ? observed : [...observed, event];

/**
 * Returns a key that is equal for all permutations of the replicas. This works because no replica refers to another.
 */
function keyOf({ cluster, notices, pending, observed, ended }: Model): string {
  const replicas = cluster.replicas.map((replica, who) => 2 * numberOf(replica) + (ended[who] === true ? 1 : 0)).sort();
  return `${replicas.join()}|${notices.join()}|${pending.join()}|${observed.join()}`;
}

const known = new WeakMap<Replica, number>();
const numbers = new Map<string, number>();

/** Returns the same number for equal replicas, regardless of the order in which they sent their messages. */
function numberOf(replica: Replica): number {
  const own = known.get(replica);
  if (own !== undefined) return own;
  const { promised, prepared, executed, entries, sent } = replica;
  const said = [sent.prepares, sent.promises, sent.proposals, sent.votes].map((all) =>
    all.length < 2 ? all : all.map((each) => JSON.stringify(each)).sort(),
  );
  const text = JSON.stringify([promised, prepared, executed, entries, said]);
  const number = numbers.get(text) ?? numbers.size;
  numbers.set(text, number);
  known.set(replica, number);
  return number;
}
