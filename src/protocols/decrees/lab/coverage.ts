/** The coverage goals of single-decree Paxos, and how a trace shows them. */
import { type Ballot, compareBallots, type NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import type { TraceRecord } from '../../../schema/trace.js';
import { commonCoverageGoals, type Coverage } from '../../../sim/seeds/coverage.js';

/** The coverage goals for single-decree Paxos, in the order of the report. */
export const singleDecreeCoverageGoals = [
  ...commonCoverageGoals,
  'a restarted acceptor that answered',
  'a second election',
  'a dead neighbour passed over',
  'a duel',
  'a late promise',
  'a value adopted',
  'a client that moved on',
  'a wiped acceptor asked to vote',
  'a fourth decree',
] as const;

type DecreeGoal = (typeof singleDecreeCoverageGoals)[number];

const descriptions: { readonly [goal in DecreeGoal]?: string } = {
  'a restarted acceptor that answered': 'an acceptor that promised or voted after a restart',
  'a dead neighbour passed over': 'a node that did not answer in the startup election, and was left out',
  'a duel': 'two competing proposers that each had to give up a ballot',
  'a late promise': 'a promise that arrived after its proposer had started a newer ballot',
  'a client that moved on': 'a client that gave up on one proposer and tried another',
  'a wiped acceptor asked to vote': 'an acceptor that was asked to vote after it had lost its disk',
  'a fourth decree': 'a long run, with at least four instances of Paxos',
};

export const decreeCoverage: Coverage = {
  goals: singleDecreeCoverageGoals,
  descriptions,
  observe: (markCovered) => new DecreeCoverageObserver(markCovered),
};

class DecreeCoverageObserver {
  /** The last ballot of each proposer. */
  readonly #ballots = new Map<NodeId, Ballot>();
  /** Proposers that a higher ballot has pre-empted in the current decree. Two or more count as duelling proposers. */
  readonly #preempted = new Set<NodeId>();
  #decree = 0;
  /** Nodes that have lost the right to vote, because their disk was replaced. */
  readonly #wipedNodes = new Set<NodeId>();

  constructor(private readonly markCovered: (goal: DecreeGoal) => void) {}

  fold(record: TraceRecord): void {
    if (record.kind === 'decree' && record.decree === 3) this.markCovered('a fourth decree');
    if (record.kind !== 'step') return;
    const { node, incarnation, input, effects } = record;
    if (input.type === 'boot' && !input.canVote) this.#wipedNodes.add(node);
    if (input.type === 'message' && input.message.type === 'promise') this.#promise(node, input.message.ballot);
    for (const effect of effects) this.#effect(node, incarnation, effect);
  }

  #promise(node: NodeId, ballot: Ballot): void {
    const own = this.#ballots.get(node);
    if (own !== undefined && compareBallots(ballot, own) < 0) this.markCovered('a late promise');
  }

  #effect(node: NodeId, incarnation: number, effect: Effect): void {
    switch (effect.type) {
      case 'send':
        if (effect.message.type === 'prepare') this.#ballots.set(node, effect.message.ballot);
        if (incarnation > 1 && (effect.message.type === 'promise' || effect.message.type === 'accepted')) {
          this.markCovered('a restarted acceptor that answered');
        }
        break;
      case 'elected':
        if (effect.election > 1) this.markCovered('a second election');
        break;
      case 'suspect':
        this.markCovered('a dead neighbour passed over');
        break;
      case 'preempted':
        this.#preemption(node, effect.decree);
        break;
      case 'failover':
        this.markCovered('a client that moved on');
        break;
      case 'ignored':
        if (this.#wipedNodes.has(node)) this.markCovered('a wiped acceptor asked to vote');
        break;
    }
  }

  /** Records a preemption. Two proposers that were both preempted in one decree count as duelling. */
  #preemption(node: NodeId, decree: number): void {
    if (decree !== this.#decree) this.#preempted.clear();
    this.#decree = decree;
    this.#preempted.add(node);
    if (this.#preempted.size > 1) this.markCovered('a duel');
  }
}
