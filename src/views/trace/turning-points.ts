/**
 * The turning points of a run: a value is chosen, another node becomes the leader, or a node starts or ends. A value is
 * chosen once a quorum has accepted it, even if no node knows this yet. Turning points are computed from the trace with
 * bounded memory.
 */
import { type Decree, decreeNumber, formatBallot, type NodeId, type Proposal } from '../../paxos/ballot.js';
import { type ClusterLayout, singleDecreeQuorums } from '../../paxos/configuration.js';
import { type Effect, isSingleDecreeRecord, type PersistRecord } from '../../paxos/effect.js';
import type { MemberConfiguration } from '../../paxos/members.js';
import type { ProcessEvent, ProcessRecord, TraceRecord } from '../../schema/trace.js';
import { keepNewest } from '../../paxos/update.js';
import { forkInto } from './fork.js';

/** The state of each node. A node without an entry has not started yet, or does not report. */
export type PresenceByNode = ReadonlyMap<NodeId, 'here' | 'gone' | 'paused'>;

/**
 * Reports that `count` consecutive decrees (slots) each got a chosen value. `decree`, `proposal` and `voters` describe
 * the first of these decrees.
 */
export type ChosenValue = {
  readonly type: 'chosen';
  readonly decree: Decree;
  readonly count: number;
  readonly proposal: Proposal;
  readonly voters: readonly NodeId[];
};

export type ClusterChange = ChosenValue | { readonly type: 'leads'; readonly node: NodeId };

export type TurningPointEvent =
  | ClusterChange
  /** A node went up, went down or was paused. The event log has the details. */
  | { readonly type: 'presence' };

export type TurningPoint = {
  /** A number that increases by one for each turning point. */
  readonly id: number;
  /** The number of the trace record that caused this change. The first record is 1. */
  readonly event: number;
  readonly atMs: number;
  readonly change: TurningPointEvent;
  readonly presence: PresenceByNode;
};

export type TurningPoints = {
  /** The turning points, the oldest first. */
  readonly turningPoints: readonly TurningPoint[];
  /** Number of old entries that were dropped from `turningPoints`. */
  readonly dropped: number;
  fold(record: TraceRecord): void;
  /** The turning points and the votes as plain data, so that a checkpoint can store them on disk. */
  readonly savedState: SavedTurningPoints;
  /**
   * Returns an independent copy. To get a copy of an earlier state instead, pass that state's `savedState` as `kept`.
   */
  fork(kept?: SavedTurningPoints): TurningPoints;
};

export type SavedTurningPoints = {
  readonly turningPoints: readonly TurningPoint[];
  /** Each decree's votes, by ballot. Once a decree's value is chosen, its entry is just 'chosen'. */
  readonly votesByDecree: ReadonlyMap<Decree, ReadonlyMap<string, ProposalVoters> | 'chosen'>;
};

/**
 * Maximum number of decrees or slots that we track. This includes those whose value is already chosen: we keep them so
 * that later votes do not announce the same choice again.
 */
const trackedDecreesMax = 5_000;

type ProposalVoters = { readonly proposal: Proposal; readonly voters: NodeId[] };

export class TurningPointFold implements TurningPoints {
  readonly turningPoints: TurningPoint[] = [];
  dropped = 0;
  private nextId = 0;
  private event = 0;
  private presence: PresenceByNode = new Map();
  private quorum = 1;
  private leader: NodeId | null = null;
  /** The configurations of a replicated log, in the order of the slots from which they are active. */
  private configurations: MemberConfiguration[] = [];
  private readonly disks = new Map<NodeId, string>();
  /** Each decree's votes, by ballot. Once a decree's value is chosen, its entry is just 'chosen'. */
  private readonly votes = new Map<Decree, Map<string, ProposalVoters> | 'chosen'>();

  constructor(private readonly turningPointsMax: number) {}

  get savedState(): SavedTurningPoints {
    return { turningPoints: this.turningPoints, votesByDecree: this.votes };
  }

  fork({ turningPoints, votesByDecree }: SavedTurningPoints = this.savedState): TurningPoints {
    const fork = forkInto(new TurningPointFold(this.turningPointsMax), this);
    const votes = [...votesByDecree].map(
      ([decree, each]) => [decree, each === 'chosen' ? each : copyVotes(each)] as const,
    );
    return Object.assign(fork, { turningPoints: [...turningPoints], votes: new Map(votes) });
  }

  fold(record: TraceRecord): void {
    this.event++;
    if (record.kind === 'process') this.#foldProcess(record);
    else if (record.kind === 'run') this.#startRun(record.preset.configuration);
    else if (record.kind === 'step') {
      const { node, input, effects, atMs } = record;
      // A node that acts is running, even if its start is missing in the trace.
      if (!this.presence.has(node)) this.#setPresence(node, 'here', atMs);
      if (input.type === 'boot' && input.disk !== undefined) this.disks.set(node, input.disk);
      for (const effect of effects) this.#foldEffect(node, effect, atMs);
    }
  }

  #startRun(configuration: ClusterLayout): void {
    this.quorum = singleDecreeQuorums(configuration).phase2;
    this.configurations = [];
    this.leader = null;
    this.votes.clear();
  }

  #foldProcess({ subject, event, atMs }: ProcessRecord): void {
    const now = presenceAfter(event.type);
    if (now !== null && this.presence.get(subject) !== now) this.#setPresence(subject, now, atMs);
  }

  #setPresence(node: NodeId, now: 'here' | 'gone' | 'paused', atMs: number): void {
    this.presence = new Map([...this.presence, [node, now]]);
    this.#add({ type: 'presence' }, atMs);
  }

  #foldEffect(node: NodeId, effect: Effect, atMs: number): void {
    switch (effect.type) {
      case 'persist':
        this.#foldPersist(node, effect.record, atMs);
        break;
      case 'elected':
      case 'adopted':
        if (this.leader !== node) this.#add({ type: 'leads', node }, atMs);
        this.leader = node;
        break;
      case 'configured':
        this.#configure(effect.configuration);
        break;
    }
  }

  #foldPersist(node: NodeId, record: PersistRecord, atMs: number): void {
    if (isSingleDecreeRecord(record)) {
      if (record.type !== 'accepted') return;
      const { decree, proposal } = record;
      const voters = this.#vote(node, decree, proposal, this.quorum);
      if (voters !== null) this.#add({ type: 'chosen', decree, count: 1, proposal, voters }, atMs);
      return;
    }
    if (record.type !== 'log-accepted') return;
    const { ballot, first, values } = record;
    const chosen: ChosenValue[] = [];
    for (const [index, value] of values.entries()) {
      const decree = decreeNumber(first + index);
      const table = this.#configurationAt(decree);
      const voters = table === null ? null : this.#voteAsMember(node, decree, { ballot, value }, table);
      if (voters === null) continue;
      const last = chosen.at(-1);
      if (last !== undefined && last.decree + last.count === decree) {
        chosen[chosen.length - 1] = { ...last, count: last.count + 1 };
      } else {
        chosen.push({ type: 'chosen', decree, count: 1, proposal: { ballot, value }, voters });
      }
    }
    for (const deed of chosen) this.#add(deed, atMs);
  }

  #voteAsMember(
    node: NodeId,
    decree: Decree,
    proposal: Proposal,
    { members, quorums }: MemberConfiguration,
  ): readonly NodeId[] | null {
    const isMember = members.some((each) => each.node === node && each.disk === this.disks.get(node));
    return isMember ? this.#vote(node, decree, proposal, quorums.phase2) : null;
  }

  /** Counts a vote. If this vote completes a quorum, returns the voters of the proposal, else null. */
  #vote(node: NodeId, decree: Decree, proposal: Proposal, quorum: number): readonly NodeId[] | null {
    const known = this.votes.get(decree);
    if (known === 'chosen') return null;
    const ballots = known ?? new Map<string, ProposalVoters>();
    if (known === undefined) {
      this.votes.set(decree, ballots);
      keepNewest(this.votes, trackedDecreesMax);
    }
    const key = formatBallot(proposal.ballot);
    const votes = ballots.get(key) ?? { proposal, voters: [] };
    ballots.set(key, votes);
    if (votes.voters.includes(node)) return null;
    votes.voters.push(node);
    if (votes.voters.length < quorum) return null;
    this.votes.set(decree, 'chosen');
    return votes.voters;
  }

  #configure(table: MemberConfiguration): void {
    if (this.configurations.some(({ number }) => number === table.number)) return;
    this.configurations = [...this.configurations, table].sort((a, b) => a.number - b.number);
  }

  #configurationAt(slot: number): MemberConfiguration | null {
    return this.configurations.findLast(({ from }) => from <= slot) ?? null;
  }

  #add(change: TurningPointEvent, atMs: number): void {
    this.turningPoints.push({ id: this.nextId++, event: this.event, atMs, change, presence: this.presence });
    if (this.turningPoints.length <= this.turningPointsMax * 1.25) return;
    this.dropped += this.turningPoints.splice(0, this.turningPoints.length - this.turningPointsMax).length;
  }
}

const copyVotes = (ballots: ReadonlyMap<string, ProposalVoters>): Map<string, ProposalVoters> =>
  new Map([...ballots].map(([key, { proposal, voters }]) => [key, { proposal, voters: [...voters] }]));

/** Returns the state of the node after an event of its process, or null if the event does not change it. */
function presenceAfter(event: ProcessEvent['type']): 'here' | 'gone' | 'paused' | null {
  switch (event) {
    case 'spawned':
    case 'ready':
    case 'reporting':
    case 'resumed':
      return 'here';
    case 'paused':
      return 'paused';
    case 'exited':
    case 'not-reporting':
      return 'gone';
    default:
      return null;
  }
}
