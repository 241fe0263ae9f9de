/**
 * Remembers each node's promises and votes in the last few ballots. The event log uses this history to name the members
 * of a quorum, and to recognise resent messages.
 */
import type { Ballot, Decree, NodeId, Proposal } from '../../../paxos/ballot.js';
import type { Message } from '../../../paxos/message.js';
import type { StepRecord } from '../../../schema/trace.js';
import { forkInto } from '../../../views/trace/fork.js';
import { readEffect, type StepEvent } from '../../../views/trace/step-events.js';

type VoteTally = {
  readonly phase: 1 | 2;
  readonly decree: Decree;
  readonly ballot: Ballot;
  /** For each sender, the accepted proposal that its promise reports, or null. */
  readonly acceptedProposalBySender: Map<NodeId, Proposal | null>;
  /** Whether the node has begun this ballot, and has neither proposed a value in it nor given it up. */
  isPreparing: boolean;
};

/**
 * Number of ballots for which votes are kept at each node. This is generous: a node rarely receives votes for more than
 * two ballots at a time.
 */
const voteTalliesMax = 8;
/**
 * Number of sent promises and votes that are remembered per node, to recognise resends. The limit leaves room for
 * several open decrees, each with one promise and one vote.
 */
const sentVotesMax = 16;

const phaseChanges: readonly StepEvent['type'][] = ['began-round', 'propose', 'preempted', 'learned'];

export class VoteTracker {
  private readonly tallies = new Map<NodeId, VoteTally[]>();
  /** For each node, the `voteKey` of each promise and vote that it has recently sent, oldest first. */
  private readonly sentVotes = new Map<NodeId, readonly string[]>();

  fork(): VoteTracker {
    const fork = forkInto(new VoteTracker(), this);
    const copy = (tally: VoteTally): VoteTally => ({
      ...tally,
      acceptedProposalBySender: new Map(tally.acceptedProposalBySender),
    });
    for (const [node, tallies] of this.tallies) fork.tallies.set(node, tallies.map(copy));
    return fork;
  }

  fold({ node, input, effects }: StepRecord): void {
    if (input.type === 'boot') this.tallies.delete(node);
    for (const effect of effects) this.#foldPhase(node, readEffect(effect));
    if (input.type !== 'message') return;
    const { from, message } = input;
    if (message.type === 'promise') {
      this.#tally(node, 1, message.decree, message.ballot).acceptedProposalBySender.set(from, message.accepted);
    } else if (message.type === 'accepted') {
      this.#tally(node, 2, message.decree, message.proposal.ballot).acceptedProposalBySender.set(from, null);
    }
  }

  /**
   * Remembers the promises and votes that the step sends. Call this after the event log has described the step, or the
   * log could mistake a first send for a resend.
   */
  recordSentVotes({ node, effects }: StepRecord): void {
    for (const effect of effects) {
      if (effect.type !== 'send') continue;
      const what = voteKey(effect.message);
      const said = this.sentVotes.get(node) ?? [];
      if (what !== null && !said.includes(what)) this.sentVotes.set(node, [...said, what].slice(-sentVotesMax));
    }
  }

  /** Whether the node has sent this promise or vote before. */
  hasSentBefore(node: NodeId, message: Message): boolean {
    const what = voteKey(message);
    return what !== null && this.sentVotes.get(node)?.includes(what) === true;
  }

  /** Returns the nodes that promised `ballot` to `node`, with the proposal that each had accepted. */
  promisesFor(node: NodeId, decree: Decree, ballot: Ballot): ReadonlyMap<NodeId, Proposal | null> {
    return this.#find(node, 1, decree, ballot)?.acceptedProposalBySender ?? new Map();
  }

  /** Returns the nodes whose votes for `ballot` have reached `node`. */
  votersFor(node: NodeId, decree: Decree, ballot: Ballot): readonly NodeId[] {
    return [...(this.#find(node, 2, decree, ballot)?.acceptedProposalBySender.keys() ?? [])];
  }

  isPreparing(node: NodeId, decree: Decree, ballot: Ballot): boolean {
    return this.#find(node, 1, decree, ballot)?.isPreparing === true;
  }

  #foldPhase(node: NodeId, event: StepEvent): void {
    if (!phaseChanges.includes(event.type) || !('decree' in event) || event.decree === null) return;
    for (const tally of this.tallies.get(node) ?? []) if (tally.decree === event.decree) tally.isPreparing = false;
    if (event.type === 'began-round')
      this.#tally(node, 1, event.decree, { round: event.round, node }).isPreparing = true;
  }

  #tally(node: NodeId, phase: 1 | 2, decree: Decree, ballot: Ballot): VoteTally {
    const known = this.#find(node, phase, decree, ballot);
    if (known !== undefined) return known;
    const tally: VoteTally = { phase, decree, ballot, acceptedProposalBySender: new Map(), isPreparing: false };
    const tallies = this.tallies.get(node);
    if (tallies === undefined) {
      this.tallies.set(node, [tally]);
      return tally;
    }
    tallies.push(tally);
    if (tallies.length > voteTalliesMax) tallies.shift();
    return tally;
  }

  #find(node: NodeId, phase: 1 | 2, decree: Decree, ballot: Ballot): VoteTally | undefined {
    return this.tallies
      .get(node)
      ?.find(
        (tally) =>
          tally.phase === phase &&
          tally.decree === decree &&
          tally.ballot.round === ballot.round &&
          tally.ballot.node === ballot.node,
      );
  }
}

/** Returns a key for a promise or vote, or null for other messages. */
function voteKey(message: Message): string | null {
  if (message.type !== 'promise' && message.type !== 'accepted') return null;
  const { round, node } = message.type === 'promise' ? message.ballot : message.proposal.ballot;
  return `${message.type} ${message.decree} ${round} ${node}`;
}

// Submitted values whose decree is not decided yet. With these values, the event log can say whether a client's value
// was chosen.

type Submission = { readonly decree: Decree; readonly values: readonly string[]; readonly newest: string };

const submittedValuesMax = 8;

export class PendingSubmissions {
  private readonly open = new Map<NodeId, Submission>();

  fork(): PendingSubmissions {
    return forkInto(new PendingSubmissions(), this);
  }

  /**
   * Updates the pending submissions. Call this after the event log has described the step, since the description needs
   * the submissions as they were before the step.
   */
  fold({ node, input, effects }: StepRecord): void {
    if (input.type === 'boot') this.open.delete(node);
    if (input.type === 'message' && input.message.type === 'decision') {
      if (this.open.get(node)?.decree === input.message.decree) this.open.delete(node);
    }
    for (const effect of effects) {
      if (effect.type !== 'submit') continue;
      const { decree, value } = effect;
      const values = new Set([...this.pendingValues(node, decree), value]);
      this.open.set(node, { decree, values: [...values].slice(-submittedValuesMax), newest: value });
    }
  }

  /** Returns the values that `node` has submitted for this decree: its own, and those that the user has typed. */
  pendingValues(node: NodeId, decree: Decree): readonly string[] {
    const submission = this.open.get(node);
    return submission?.decree === decree ? submission.values : [];
  }

  /** Returns the value that `node` still asks for in this decree, or null. */
  newestValue(node: NodeId, decree: Decree): string | null {
    const submission = this.open.get(node);
    return submission?.decree === decree ? submission.newest : null;
  }
}
