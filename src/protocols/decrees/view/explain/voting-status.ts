/**
 * Tracks the ballots of the current decree (Paxos instance), using the trace of all nodes:
 * - the replies that each proposer has counted
 * - the votes for each proposal
 * - the chosen values
 */
import {
  type Ballot,
  compareBallots,
  type Decree,
  formatBallot,
  isSameBallot,
  type NodeId,
  type Proposal,
} from '../../../../paxos/ballot.js';
import type { Message } from '../../../../paxos/message.js';
import { singleDecreeQuorums } from '../../../../paxos/configuration.js';
import { quorumsIntersect } from '../../../../paxos/quorum.js';
import { firstDecree } from '../../../../schema/preset.js';
import type { StepRecord, TraceRecord } from '../../../../schema/trace.js';
import { breaksPaxos } from '../../../../faults/grammar/node-fault-kinds.js';
import { type ClusterView, isAlive } from '../../../../views/trace/node-view.js';
import { readEffect, type StepEvent } from '../../../../views/trace/step-events.js';
import { ClusterFold } from '../../../../views/cluster/cluster-fold.js';
import { createDecreeTracker } from '../node-steps.js';

export type ProposalInPromise = { readonly reporter: NodeId; readonly proposal: Proposal };

/** The latest ballot of a proposer. */
export type BallotProgress = {
  readonly ballot: Ballot;
  readonly phase: 'preparing' | 'accepting' | 'backing off' | 'chosen' | 'over';
  /** The acceptors that promised, in the order in which their promises arrived. */
  readonly promisedBy: readonly NodeId[];
  readonly proposalsInPromises: readonly ProposalInPromise[];
  readonly proposal: Proposal | null;
  readonly acceptedBy: readonly NodeId[];
};

/**
 * A proposal and the acceptors that voted for it, in the order of their votes. A vote counts even if no other node has
 * received it.
 */
export type ProposalVotes = { readonly proposal: Proposal; readonly voters: readonly NodeId[] };

/** Votes are counted per ballot and value, because a broken proposer may use one ballot for two values. */
const proposalKey = ({ ballot, value }: Proposal): string => `${formatBallot(ballot)} ${value}`;

export class VotingStatus {
  clusterView: ClusterView & { fold(record: TraceRecord): void } = new ClusterFold(createDecreeTracker);
  acceptors: readonly NodeId[] = [];
  quorumSize = 1;
  promiseQuorumSize = 1;
  decree: Decree = firstDecree;
  /**
   * The chosen values. Each of them was accepted by a quorum in one ballot. More than one value means that the protocol
   * is broken.
   */
  chosenProposals: readonly Proposal[] = [];
  /**
   * Whether the assumptions of Paxos have held so far in the trace: all nodes follow the rules, and all disks keep
   * their writes. While this is true, explanations may rely on the guarantees of Paxos, as in "this ballot will never
   * get a quorum".
   */
  isPaxosIntact = true;
  readonly progressByProposer = new Map<NodeId, BallotProgress>();
  /**
   * The value that a client asked each proposer to propose. Phase 1 may force the proposer to adopt another value
   * instead. The entry is removed when the proposer's process ends.
   */
  readonly requestedValues = new Map<NodeId, string>();
  /** For each value, the client that submitted it first. */
  readonly submitterByValue = new Map<string, NodeId>();
  /** The highest promise that each acceptor has lost, in a restart or by wrongly promising a lower ballot. */
  readonly forgottenPromises = new Map<NodeId, Ballot>();
  readonly #votesByProposal = new Map<string, ProposalVotes>();
  /** The votes that each node has received, by node and proposal. */
  readonly #receivedVotes = new Map<string, readonly NodeId[]>();

  votersOf(proposal: Proposal): readonly NodeId[] {
    return this.#votesByProposal.get(proposalKey(proposal))?.voters ?? [];
  }

  /** Returns the votes for another value in the same ballot. Correct Paxos has no such votes. */
  conflictingVotes({ ballot, value }: Proposal): ProposalVotes | undefined {
    return [...this.#votesByProposal.values()].find(
      ({ proposal }) => isSameBallot(proposal.ballot, ballot) && proposal.value !== value,
    );
  }

  votesReceivedBy(node: NodeId, proposal: Proposal): readonly NodeId[] {
    return this.#receivedVotes.get(`${node} ${proposalKey(proposal)}`) ?? [];
  }

  /** The votes that the node has received for the highest ballot of which it has any. */
  newestVotesReceivedBy(node: NodeId): readonly NodeId[] {
    const heard = [...this.#votesByProposal.values()]
      .map(({ proposal }) => proposal)
      .filter((proposal) => this.votesReceivedBy(node, proposal).length > 0);
    const newest = heard.sort((one, other) => compareBallots(one.ballot, other.ballot)).at(-1);
    return newest === undefined ? [] : this.votesReceivedBy(node, newest);
  }

  hasLearned(node: NodeId): boolean {
    return this.clusterView.nodes.get(node)?.decidedProposal != null;
  }

  /**
   * Returns the nodes that consider this value chosen, in the order of their ids. A crashed node counts only if it is a
   * learner, because only learners write the decision to disk.
   */
  nodesThatLearned(value: string): readonly NodeId[] {
    return [...this.clusterView.nodes.values()]
      .filter((node) => node.decidedProposal?.value === value && (isAlive(node) || node.roles.includes('learner')))
      .map(({ node }) => node);
  }

  isChosen(value: string): boolean {
    return this.chosenProposals.some((choice) => choice.value === value);
  }

  fold(record: TraceRecord): void {
    if (record.kind === 'run') {
      this.#clearDecree();
      this.clusterView = new ClusterFold(createDecreeTracker);
      this.decree = firstDecree;
      this.submitterByValue.clear();
      this.isPaxosIntact = (record.preset.quirks ?? []).length === 0;
      this.acceptors = record.preset.configuration.acceptors;
      const quorums = singleDecreeQuorums(record.preset.configuration);
      this.quorumSize = quorums.phase2;
      this.promiseQuorumSize = quorums.phase1;
      this.isPaxosIntact &&= quorumsIntersect(quorums, this.acceptors.length);
    }
    let promised = record.kind === 'step' ? this.#promiseOf(record.node) : null;
    this.clusterView.fold(record);
    if (this.clusterView.decree > this.decree) {
      this.decree = this.clusterView.decree;
      promised = null;
      this.#clearDecree();
    }
    if (record.kind === 'step') this.#foldStep(record, promised);
    if (record.kind !== 'process') return;
    if (record.event.type === 'exited') this.#forgetVolatileState(record.subject);
    if (breaksPaxos(record.event)) this.isPaxosIntact = false;
  }

  #promiseOf(node: NodeId): Ballot | null {
    return this.clusterView.nodes.get(node)?.promisedBallot ?? null;
  }

  /**
   * Updates the voting status with one step of a node. `promised` is the ballot that the node had promised before the
   * step.
   */
  #foldStep(record: StepRecord, promised: Ballot | null): void {
    const { node, input, effects } = record;
    if (input.type === 'boot') this.#forgetVolatileState(node);
    const others = [this.#promiseOf(node), this.forgottenPromises.get(node)];
    if (promised !== null && others.every((other) => other == null || compareBallots(other, promised) < 0))
      this.forgottenPromises.set(node, promised);
    if (input.type === 'message') this.#foldMessage(node, input.from, record);
    for (const effect of effects) this.#foldEvent(node, readEffect(effect));
  }

  #foldEvent(node: NodeId, event: StepEvent): void {
    if (event.type === 'submit' && !this.submitterByValue.has(event.value))
      this.submitterByValue.set(event.value, node);
    if (event.type === 'send') this.#foldSend(node, event.message);
    if (!('decree' in event) || event.decree !== this.decree) return;
    switch (event.type) {
      case 'began-round':
        this.#startBallot(node, event.round);
        break;
      case 'propose':
        this.#updateProgress(node, { phase: 'accepting', proposal: event.proposal });
        break;
      case 'accepted':
        this.#recordVote(node, event.proposal);
        break;
      case 'preempted':
        this.#updateProgress(node, { phase: 'backing off' });
        break;
      case 'learned':
        if (this.progressByProposer.get(node)?.phase !== 'chosen')
          this.#updateProgress(node, { phase: event.asProposer ? 'chosen' : 'over' });
        break;
    }
  }

  /**
   * Detects new ballots and votes from a sent message. This is a fallback for deliberately broken nodes, which may skip
   * the disk write that we normally rely on.
   */
  #foldSend(node: NodeId, message: Message): void {
    // A deliberately broken acceptor may send a vote without persisting it, so sending counts as voting too.
    const accepted = this.clusterView.nodes.get(node)?.acceptedProposal ?? null;
    if (message.type === 'accepted' && message.decree === this.decree && message.proposal === accepted)
      this.#recordVote(node, accepted);
    if (message.type !== 'prepare' || message.decree !== this.decree) return;
    const tally = this.progressByProposer.get(node);
    if (tally === undefined || !isSameBallot(tally.ballot, message.ballot))
      this.#startBallot(node, message.ballot.round);
  }

  #foldMessage(node: NodeId, from: NodeId, { input }: StepRecord): void {
    if (input.type !== 'message' || !('decree' in input.message) || input.message.decree !== this.decree) return;
    const { message } = input;
    const tally = this.progressByProposer.get(node);
    if (message.type === 'request' && !this.requestedValues.has(node)) this.requestedValues.set(node, message.value);
    if (message.type === 'promise' && tally?.phase === 'preparing' && isSameBallot(message.ballot, tally.ballot)) {
      if (tally.promisedBy.includes(from)) return;
      const reports = message.accepted === null ? [] : [{ reporter: from, proposal: message.accepted }];
      this.#updateProgress(node, {
        promisedBy: [...tally.promisedBy, from],
        proposalsInPromises: [...tally.proposalsInPromises, ...reports],
      });
    }
    if (message.type !== 'accepted') return;
    const { ballot } = message.proposal;
    const received = this.votesReceivedBy(node, message.proposal);
    if (!received.includes(from))
      this.#receivedVotes.set(`${node} ${proposalKey(message.proposal)}`, [...received, from]);
    if (tally === undefined || !isSameBallot(ballot, tally.ballot) || tally.acceptedBy.includes(from)) return;
    this.#updateProgress(node, { acceptedBy: [...tally.acceptedBy, from] });
  }

  #startBallot(node: NodeId, round: number): void {
    const ballot = { round, node };
    this.progressByProposer.set(node, {
      ballot,
      phase: 'preparing',
      promisedBy: [],
      proposalsInPromises: [],
      proposal: null,
      acceptedBy: [],
    });
  }

  #recordVote(node: NodeId, proposal: Proposal): void {
    const voters = [...this.votersOf(proposal).filter((voter) => voter !== node), node];
    this.#votesByProposal.set(proposalKey(proposal), { proposal, voters });
    if (voters.length >= this.quorumSize && !this.isChosen(proposal.value))
      this.chosenProposals = [...this.chosenProposals, proposal];
  }

  #updateProgress(node: NodeId, change: Partial<BallotProgress>): void {
    const tally = this.progressByProposer.get(node);
    if (tally !== undefined) this.progressByProposer.set(node, { ...tally, ...change });
  }

  /** Removes the state that was only in the memory of the process. */
  #forgetVolatileState(node: NodeId): void {
    this.progressByProposer.delete(node);
    this.requestedValues.delete(node);
    for (const key of this.#receivedVotes.keys()) if (key.startsWith(`${node} `)) this.#receivedVotes.delete(key);
  }

  #clearDecree(): void {
    this.chosenProposals = [];
    this.progressByProposer.clear();
    this.requestedValues.clear();
    this.#votesByProposal.clear();
    this.#receivedVotes.clear();
    this.forgottenPromises.clear();
  }
}

/** Returns the accepted proposal with the highest ballot in the promises. The proposer must adopt its value. */
export function highestProposalInPromises(reports: readonly ProposalInPromise[]): ProposalInPromise | null {
  let highest: ProposalInPromise | null = null;
  for (const report of reports) {
    if (highest === null || compareBallots(report.proposal.ballot, highest.proposal.ballot) > 0) highest = report;
  }
  return highest;
}
