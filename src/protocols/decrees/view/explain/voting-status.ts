/** The state of the current decree (Paxos instance) that an explanation can use. No single node can see all of it. */
import {
  type Ballot,
  compareBallots,
  type Decree,
  isSameBallot,
  type NodeId,
  type Proposal,
} from '../../../../paxos/ballot.js';
import { singleDecreeQuorums } from '../../../../paxos/configuration.js';
import { quorumsIntersect } from '../../../../paxos/quorum.js';
import { firstDecree } from '../../../../schema/preset.js';
import type { StepRecord, TraceRecord } from '../../../../schema/trace.js';
import { breaksPaxos } from '../../../../faults/grammar/node-fault-kinds.js';
import { type ClusterView, isAlive } from '../../../../views/trace/node-view.js';
import { lacksRule } from '../../../../views/cluster/lacks-rule.js';
import { type ProposalVotes, votersAmong } from '../../../../views/trace/decree-history.js';
import { DecreeReferee } from '../../../../views/trace/decree-referee.js';
import { type Judgement, noJudgement, type Report, withReport } from '../../../../views/trace/judgement.js';
import { readEffect, type StepEvent } from '../../../../views/trace/step-events.js';
import { findSentMessage } from '../../../../views/trace/step.js';
import { ClusterFold } from '../../../../views/cluster/cluster-fold.js';
import { createDecreeTracker } from '../node-steps.js';

/** The latest ballot of a proposer. */
export type BallotProgress = {
  readonly ballot: Ballot;
  readonly phase: 'preparing' | 'accepting' | 'backing off' | 'chosen' | 'over';
  /** The acceptors that promised, in the order in which their promises arrived. */
  readonly promisedBy: readonly NodeId[];
  readonly proposalsInPromises: readonly Report[];
  readonly proposal: Proposal | null;
  readonly acceptedBy: readonly NodeId[];
};

/** A vote below a ballot that its acceptor had promised. */
type BrokenPromise = {
  readonly node: NodeId;
  readonly vote: Proposal;
  readonly promised: Ballot;
  readonly wasForgotten: boolean;
};

export class VotingStatus {
  clusterView: ClusterView & { fold(record: TraceRecord): void } = new ClusterFold(createDecreeTracker);
  acceptors: readonly NodeId[] = [];
  quorumSize = 1;
  promiseQuorumSize = 1;
  decree: Decree = firstDecree;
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
  readonly brokenPromises: BrokenPromise[] = [];
  #referee: DecreeReferee | null = null;

  /** Each was accepted by a quorum in one ballot. More than one means that the protocol is broken. */
  get chosenProposals(): readonly Proposal[] {
    return this.#referee?.history.summaryOf(this.decree).chosenProposals ?? [];
  }

  /** The votes that were cast, also those that no other node has received. */
  get #votes(): readonly ProposalVotes[] {
    return this.#referee?.history.summaryOf(this.decree).votes ?? [];
  }

  judge(next: StepRecord): Judgement {
    return this.#referee?.judge(next) ?? noJudgement;
  }

  votersOf(proposal: Proposal): readonly NodeId[] {
    return votersAmong(this.#votes, proposal);
  }

  /** Returns the votes for another value in the same ballot. Correct Paxos has no such votes. */
  conflictingVotes({ ballot, value }: Proposal): ProposalVotes | undefined {
    return this.#votes.find(({ proposal }) => isSameBallot(proposal.ballot, ballot) && proposal.value !== value);
  }

  votesReceivedBy(node: NodeId, proposal: Proposal): readonly NodeId[] {
    return votersAmong(this.#receivedVotes(node), proposal);
  }

  /** The votes that the node has received for the highest ballot of which it has any. */
  newestVotesReceivedBy(node: NodeId): readonly NodeId[] {
    const byBallot = this.#receivedVotes(node).toSorted((a, b) => compareBallots(a.proposal.ballot, b.proposal.ballot));
    return byBallot.at(-1)?.voters ?? [];
  }

  #receivedVotes(node: NodeId): readonly ProposalVotes[] {
    const view = this.clusterView.nodes.get(node);
    return view === undefined || !isAlive(view) ? [] : (this.#referee?.votesReceivedBy(node, this.decree) ?? []);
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
      this.#referee = new DecreeReferee(record.preset);
      this.decree = firstDecree;
      this.submitterByValue.clear();
      this.isPaxosIntact = !lacksRule(record.preset);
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
    this.#referee?.fold(record);
    const opened = this.#referee?.judgement.opened ?? null;
    // A broken proposer may not store its round.
    if (opened !== null && findSentMessage(record, 'prepare')?.decree === this.decree)
      this.#startBallot(node, opened.round);
    const vote = this.#referee?.judgement.reply?.type === 'vote' ? findSentMessage(record, 'accepted') : null;
    if (vote?.decree === this.decree) this.#checkVote(node, vote.proposal, promised);
    for (const effect of effects) this.#foldEvent(node, readEffect(effect));
  }

  #foldEvent(node: NodeId, event: StepEvent): void {
    if (event.type === 'submit' && !this.submitterByValue.has(event.value))
      this.submitterByValue.set(event.value, node);
    if (!('decree' in event) || event.decree !== this.decree) return;
    switch (event.type) {
      case 'began-round':
        this.#startBallot(node, event.round);
        break;
      case 'propose':
        this.#updateProgress(node, { phase: 'accepting', proposal: event.proposal });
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

  #checkVote(node: NodeId, vote: Proposal, remembered: Ballot | null): void {
    const wasForgotten = remembered === null || compareBallots(remembered, vote.ballot) <= 0;
    const promised = wasForgotten ? this.forgottenPromises.get(node) : remembered;
    if (promised !== undefined && compareBallots(promised, vote.ballot) > 0)
      this.brokenPromises.push({ node, vote, promised, wasForgotten });
  }

  #foldMessage(node: NodeId, from: NodeId, { input }: StepRecord): void {
    if (input.type !== 'message' || !('decree' in input.message) || input.message.decree !== this.decree) return;
    const { message } = input;
    const tally = this.progressByProposer.get(node);
    if (message.type === 'request' && !this.requestedValues.has(node)) this.requestedValues.set(node, message.value);
    if (message.type === 'promise' && tally?.phase === 'preparing' && isSameBallot(message.ballot, tally.ballot)) {
      this.#updateProgress(node, {
        promisedBy: [...new Set([...tally.promisedBy, from])],
        proposalsInPromises: withReport(tally.proposalsInPromises, from, message.accepted),
      });
    }
    if (message.type !== 'accepted') return;
    const { ballot } = message.proposal;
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

  #updateProgress(node: NodeId, change: Partial<BallotProgress>): void {
    const tally = this.progressByProposer.get(node);
    if (tally !== undefined) this.progressByProposer.set(node, { ...tally, ...change });
  }

  /** Removes the state that was only in the memory of the process. */
  #forgetVolatileState(node: NodeId): void {
    this.progressByProposer.delete(node);
    this.requestedValues.delete(node);
  }

  #clearDecree(): void {
    this.brokenPromises.length = 0;
    this.progressByProposer.clear();
    this.requestedValues.clear();
    this.forgottenPromises.clear();
  }
}
