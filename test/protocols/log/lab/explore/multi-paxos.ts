/**
 * An independent model of Multi-Paxos: replicas, each with a log, and the set of all messages ever sent. It is an
 * oracle for the real log and shares no code with it.
 *
 * Each rule here is one small step. `smr.ts` combines the rules as in the TLA+ specification MultiPaxos-SMR by Guanzhou
 * Hu (tlaplus/Examples), and must reach the state count published there.
 */

/** Ballots are numbers from 1 on, each used by one replica; 0 is none. */
export type Vote = { readonly ballot: number; readonly command: string };

export type Entry = {
  /** `open` means that the entry was accepted in an older ballot than the replica's current ballot. */
  readonly status: 'empty' | 'open' | 'accepting' | 'committed';
  readonly command: string | null;
  readonly vote: Vote | null;
};

export type Replica = {
  /** The highest ballot in the replica's promises and votes. */
  readonly promised: number;
  /** The replica's own ballot for which phase 1 is complete, or 0. */
  readonly prepared: number;
  /** The executed commands, in slot order and without gaps. */
  readonly executed: readonly string[];
  readonly entries: readonly Entry[];
  /**
   * All messages that the replica has sent. Storing them here lets the symmetry check compare replicas together with
   * their messages.
   */
  readonly sent: {
    readonly prepares: readonly number[];
    readonly promises: readonly { readonly ballot: number; readonly votes: readonly (Vote | null)[] }[];
    readonly proposals: readonly (Vote & { readonly slot: number })[];
    readonly votes: readonly { readonly ballot: number; readonly slot: number }[];
  };
};

export type Cluster = {
  readonly replicas: readonly Replica[];
  /** Sizes of the quorums of promises and of votes. */
  readonly phase1: number;
  readonly phase2: number;
};

/** The state after a step, or null if the rule does not allow the step. */
export type Next = Cluster | null;

const emptyEntry: Entry = { status: 'empty', command: null, vote: null };

const firstReplica: Replica = {
  promised: 0,
  prepared: 0,
  executed: [],
  entries: [],
  sent: { prepares: [], promises: [], proposals: [], votes: [] },
};

export const firstCluster = (count: number, phase1: number, phase2: number): Cluster => ({
  replicas: Array.from({ length: count }, () => firstReplica),
  phase1,
  phase2,
});

export const entryOf = ({ entries }: Replica, slot: number): Entry => entries[slot] ?? emptyEntry;

/** A replica begins a ballot that nobody has used. */
export function begin(cluster: Cluster, who: number, ballot: number): Next {
  if (ownerOf(cluster, ballot) >= 0) return null;
  return changed(cluster, who, (replica) => ({
    ...replica,
    prepared: 0,
    sent: { ...replica.sent, prepares: [...replica.sent.prepares, ballot] },
  }));
}

/** A replica that has promised no higher ballot promises this one, and reports all its votes. */
export function promise(cluster: Cluster, who: number, ballot: number): Next {
  if (ownerOf(cluster, ballot) < 0 || ballot < at(cluster, who).promised) return null;
  return changed(cluster, who, (replica) => {
    const entries = ballot === replica.promised ? replica.entries : replica.entries.map(opened);
    const votes = entries.map(({ vote }) => vote);
    const isKnown = replica.sent.promises.some((each) => each.ballot === ballot && isSameVotes(each.votes, votes));
    const promises = isKnown ? replica.sent.promises : [...replica.sent.promises, { ballot, votes }];
    return { ...replica, promised: ballot, entries, sent: { ...replica.sent, promises } };
  });
}

/**
 * The ballot's owner proposes one command in each slot. It must be the command of the highest vote that some quorum of
 * promises reports. If that quorum reports no vote, any command is allowed.
 */
export function propose(cluster: Cluster, who: number, { slot, ballot, command }: Vote & { slot: number }): Next {
  if (ownerOf(cluster, ballot) !== who) return null;
  const { proposals } = at(cluster, who).sent;
  const known = proposals.find((each) => each.ballot === ballot && each.slot === slot);
  if (known !== undefined) return known.command === command ? cluster : null;
  if (!isAllowed(cluster, slot, ballot, command)) return null;
  return changed(cluster, who, (replica) => ({
    ...replica,
    prepared: ballot,
    entries: withEntry(replica, slot, { ...entryOf(replica, slot), status: 'accepting', command }),
    sent: { ...replica.sent, proposals: [...proposals, { slot, ballot, command }] },
  }));
}

/** A replica votes for a proposal, unless it has promised a higher ballot. */
export function accept(cluster: Cluster, who: number, slot: number, ballot: number): Next {
  const proposal = proposalsOf(cluster).find((each) => each.ballot === ballot && each.slot === slot);
  if (proposal === undefined || ballot < at(cluster, who).promised) return null;
  const { command } = proposal;
  return changed(cluster, who, (replica) => {
    const { votes } = replica.sent;
    const isKnown = votes.some((each) => each.ballot === ballot && each.slot === slot);
    return {
      ...replica,
      promised: ballot,
      entries: withEntry(replica, slot, { status: 'accepting', command, vote: { ballot, command } }),
      sent: { ...replica.sent, votes: isKnown ? votes : [...votes, { ballot, slot }] },
    };
  });
}

/** Any replica may commit a command that a quorum has accepted in one ballot. */
export const commit = (cluster: Cluster, who: number, slot: number, command: string): Next =>
  isChosen(cluster, slot, command) ? believe(cluster, who, slot, command) : null;

/**
 * Commits a slot without checking that its command is chosen, and executes all consecutive committed slots. This is a
 * helper, not a rule of the model.
 */
export const believe = (cluster: Cluster, who: number, slot: number, command: string): Cluster =>
  changed(cluster, who, (replica) => {
    const entries = withEntry(replica, slot, { ...entryOf(replica, slot), status: 'committed', command });
    const executed = [...replica.executed];
    for (let next = entries[executed.length]; next?.status === 'committed'; next = entries[executed.length]) {
      executed.push(next.command ?? '');
    }
    return { ...replica, entries, executed };
  });

const isChosen = (cluster: Cluster, slot: number, command: string): boolean =>
  chosenAt(cluster, slot).includes(command);

/** Returns the chosen commands of a slot. There is at most one if all steps followed the rules. */
export const chosenAt = (cluster: Cluster, slot: number): readonly string[] =>
  proposalsOf(cluster)
    .filter((each) => each.slot === slot && votesFor(cluster, slot, each.ballot) >= cluster.phase2)
    .map(({ command }) => command);

export const proposalsOf = ({ replicas }: Cluster): Replica['sent']['proposals'] =>
  replicas.flatMap(({ sent }) => sent.proposals);

export const votesFor = ({ replicas }: Cluster, slot: number, ballot: number): number =>
  replicas.filter(({ sent }) => sent.votes.some((vote) => vote.slot === slot && vote.ballot === ballot)).length;

/** The replica that began this ballot; -1 for none. */
export const ownerOf = ({ replicas }: Cluster, ballot: number): number =>
  replicas.findIndex(({ sent }) => sent.prepares.includes(ballot));

/** The vote of the highest ballot. */
export const highest = (votes: readonly (Vote | null | undefined)[]): Vote | null =>
  votes.reduce<Vote | null>((top, vote) => (vote && vote.ballot > (top?.ballot ?? 0) ? vote : top), null);

/**
 * Whether a phase-1 quorum of promises allows this command: either none of them reports a vote for the slot, or the
 * command was reported at a ballot at least as high as all their votes. If a replica sent several promises for this
 * ballot, any of them may count.
 */
function isAllowed(cluster: Cluster, slot: number, ballot: number, command: string): boolean {
  const told = cluster.replicas.map(({ sent }) => sent.promises.filter((each) => each.ballot === ballot));
  const bounds = [
    0,
    ...told.flat().flatMap(({ votes }) => (votes[slot]?.command === command ? [votes[slot].ballot] : [])),
  ];
  return bounds.some((bound) => {
    const isWithin = ({ votes }: { readonly votes: readonly (Vote | null)[] }): boolean =>
      (votes[slot]?.ballot ?? 0) <= bound;
    return told.filter((promises) => promises.some(isWithin)).length >= cluster.phase1;
  });
}

export function at(cluster: Cluster, who: number): Replica {
  const replica = cluster.replicas[who];
  if (replica === undefined) throw new RangeError(`no replica ${who}`);
  return replica;
}

export const changed = (cluster: Cluster, who: number, change: (replica: Replica) => Replica): Cluster => ({
  ...cluster,
  replicas: cluster.replicas.with(who, change(at(cluster, who))),
});

const opened = (entry: Entry): Entry => (entry.status === 'accepting' ? { ...entry, status: 'open' } : entry);

function withEntry({ entries }: Replica, slot: number, entry: Entry): readonly Entry[] {
  const all = [...entries];
  while (all.length <= slot) all.push(emptyEntry);
  all[slot] = entry;
  return all;
}

const isSameVotes = (a: readonly (Vote | null)[], b: readonly (Vote | null)[]): boolean =>
  a.length === b.length &&
  a.every((vote, slot) => vote?.ballot === b[slot]?.ballot && vote?.command === b[slot]?.command);
