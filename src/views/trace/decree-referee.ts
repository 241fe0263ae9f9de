/**
 * Judges each step of single-decree Paxos by the votes that were really cast, and by what the node had received. It
 * reads only the trace, never the name of a bug. The checkers do not use it, to stay independent.
 */
import { getOrAdd, keepNewest } from '../../collections/update.js';
import {
  type Ballot,
  compareBallots,
  type Decree,
  isSameBallot,
  isSameProposal,
  type NodeId,
  type Proposal,
} from '../../paxos/ballot.js';
import { singleDecreeQuorums } from '../../paxos/configuration.js';
import { hasOnlyWritten } from '../../paxos/cut-step.js';
import type { QuorumSizes } from '../../paxos/quorum.js';
import type { Preset } from '../../schema/preset.js';
import type { StepRecord } from '../../schema/trace.js';
import { lacksRule } from '../cluster/lacks-rule.js';
import { decreesMax } from './cast-votes.js';
import { DecreeHistory, type ProposalVotes, votersAmong, withVote } from './decree-history.js';
import { forkInto } from './fork.js';
import {
  type Belief,
  type Judgement,
  noJudgement,
  type Offer,
  type ReceivedPromises,
  type Reply,
  withReport,
} from './judgement.js';
import { hasEvent, readDisk, readEffect } from './step-events.js';
import { findSentMessage, hasEffect } from './step.js';

/** What a process has received and done in one decree. */
type Knowledge = ReceivedPromises & {
  /** Its newest ballot. The promises and `proposal` belong to it. */
  readonly ballot: Ballot | null;
  readonly proposal: Proposal | null;
  readonly isPreempted: boolean;
  readonly receivedVotes: readonly ProposalVotes[];
  readonly hasLearned: boolean;
};

/** What a node has told others in one decree. This outlasts its restarts. */
type Testimony = {
  readonly promised: Ballot | null;
  readonly falseVotes: readonly Proposal[];
  /** The value that it took or gave out as chosen, without proof. */
  readonly mistake: string | null;
};

type Participant = Knowledge & Testimony;

const noBallot = { promisers: [], reports: [], ballot: null, proposal: null, isPreempted: false };
const noKnowledge: Knowledge = { ...noBallot, receivedVotes: [], hasLearned: false };
const newcomer: Participant = { ...noKnowledge, promised: null, falseVotes: [], mistake: null };

export class DecreeReferee {
  readonly history = new DecreeHistory();
  /** The judgement of the newest step. */
  judgement = noJudgement;
  private readonly decrees = new Map<Decree, Map<NodeId, Participant>>();
  private readonly quorums: QuorumSizes;

  constructor(private readonly preset: Pick<Preset, 'configuration' | 'quirks'>) {
    this.quorums = singleDecreeQuorums(preset.configuration);
  }

  fork(): DecreeReferee {
    return forkInto(new DecreeReferee(this.preset), this);
  }

  /** The votes that have reached the running process of this node. */
  votesReceivedBy(node: NodeId, decree: Decree): readonly ProposalVotes[] {
    return this.#participant(node, decree).receivedVotes;
  }

  /** Judges the next step, without folding it. */
  judge(record: StepRecord): Judgement {
    const decree = decreeOfStep(record);
    return decree === null ? noJudgement : this.#judge(record, decree, this.#beforeEffects(record, decree));
  }

  fold(record: StepRecord): void {
    const { node, input } = record;
    const decree = decreeOfStep(record);
    this.judgement = noJudgement;
    if (input.type === 'boot') this.#restart(node, input);
    else if (decree !== null) {
      const self = this.#beforeEffects(record, decree);
      this.judgement = this.#judge(record, decree, self);
      this.#keep(node, decree, afterEffects(self, record, this.judgement));
    }
    this.history.fold(record, this.quorums.phase2);
  }

  #restart(node: NodeId, { recovered }: Extract<StepRecord['input'], { type: 'boot' }>): void {
    for (const nodes of this.decrees.values()) nodes.set(node, { ...(nodes.get(node) ?? newcomer), ...noKnowledge });
    for (const event of readDisk(recovered)) {
      if (event.type === 'saved-decisions' && event.decree !== null && this.decrees.has(event.decree))
        this.#keep(node, event.decree, { ...this.#participant(node, event.decree), hasLearned: true });
    }
  }

  /** The node after it has received the step's message. */
  #beforeEffects(record: StepRecord, decree: Decree): Participant {
    const { node, input } = record;
    const self = this.#participant(node, decree);
    if (input.type !== 'message' || hasOnlyWritten(record)) return self;
    const { from, message } = input;
    if (message.type === 'accepted')
      return { ...self, receivedVotes: withVote(self.receivedVotes, from, message.proposal) };
    if (message.type !== 'promise' || !isSameBallot(message.ballot, self.ballot)) return self;
    const isRepeat = self.promisers.includes(from);
    if (isRepeat && self.proposal !== null) return self;
    const reports = withReport(self.reports, from, message.accepted);
    return {
      ...self,
      promisers: isRepeat ? self.promisers : [...self.promisers, from],
      reports: reports.toSorted((one, other) => compareBallots(other.vote.ballot, one.vote.ballot)),
    };
  }

  #judge(record: StepRecord, decree: Decree, self: Participant): Judgement {
    const prepared = findSentMessage(record, 'prepare')?.ballot ?? null;
    const isNew = hasEvent(record, 'began-round') || (this.#mayBlame(decree) && !isSameBallot(prepared, self.ballot));
    const belief = this.#judgeBelief(record, decree, self);
    const tells = findSentMessage(record, 'decision') !== null;
    return {
      opened: isNew ? prepared : null,
      isInquiryOver: this.#isInquiryOver(record, decree, self),
      offer: this.#judgeOffer(record, decree, self),
      reply: this.#judgeReply(record, decree, self),
      belief,
      bluffs: tells && belief === null && !self.hasLearned && this.#mayBlame(decree),
    };
  }

  /**
   * Whether what the trace lacks may be held against a node. Correct nodes break no rule, so there it can only mean
   * that records were missed. And what is known of an old decree may have been dropped.
   */
  #mayBlame(decree: Decree): boolean {
    return lacksRule(this.preset) && !this.decrees.has((decree + decreesMax) as Decree);
  }

  #isInquiryOver(record: StepRecord, decree: Decree, self: Participant): boolean {
    const count = self.promisers.length;
    if (count !== this.quorums.phase1 || count === this.#participant(record.node, decree).promisers.length)
      return false;
    const isPreparing = self.proposal === null && !self.isPreempted && !self.hasLearned;
    return isPreparing && self.reports.length === 0 && record.effects.length === 0;
  }

  #judgeOffer(record: StepRecord, decree: Decree, self: Participant): Offer | null {
    // A crash may come between the choice of a value and its first message.
    const proposal = (findSentMessage(record, 'accept') ?? record.effects.find((effect) => effect.type === 'propose'))
      ?.proposal;
    if (proposal === undefined) return null;
    const isOfBallot = isSameBallot(proposal.ballot, self.ballot);
    const { promisers, reports, proposal: first } = isOfBallot ? self : noKnowledge;
    const offer = { proposal, promisers, reports };
    if (!hasEffect(record, 'propose'))
      return first === null || first.value === proposal.value
        ? null
        : { type: 'second-value', first: first.value, ...offer };
    const needed = this.quorums.phase1;
    if (promisers.length < needed)
      return this.#mayBlame(decree)
        ? { type: 'too-few-promises', needed, ...offer }
        : { type: 'unconfirmed', ...offer };
    const [report] = reports;
    if (report === undefined) return { type: 'free', ...offer };
    const highest = reports.filter(({ vote }) => isSameBallot(vote.ballot, report.vote.ballot));
    if (!highest.some(({ vote }) => vote.value === proposal.value)) return { type: 'wrong-value', report, ...offer };
    const rival = highest.find(({ vote }) => vote.value !== report.vote.value);
    return rival === undefined ? { type: 'bound', report, ...offer } : { type: 'torn', report, rival, ...offer };
  }

  #judgeReply(record: StepRecord, decree: Decree, self: Participant): Reply | null {
    const { votes } = this.history.summaryOf(decree);
    const isCast = (proposal: Proposal): boolean => votersAmong(votes, proposal).includes(record.node);
    const promise = findSentMessage(record, 'promise');
    if (promise !== null) {
      if (!hasEvent(record, 'promised') && isSameBallot(promise.ballot, self.promised)) return { type: 'repeat' };
      const vote = votes.findLast(({ voters }) => voters.includes(record.node))?.proposal;
      const isFalse = promise.accepted !== null && !isCast(promise.accepted) && this.#mayBlame(decree);
      return isFalse && vote !== undefined ? { type: 'false-report', vote } : { type: 'promise' };
    }
    const announced = findSentMessage(record, 'accepted')?.proposal;
    if (announced === undefined) return null;
    if (hasEffect(record, 'persist')) return { type: 'vote' };
    const isAsked = record.input.type === 'message' && record.input.message.type === 'accept';
    if (!isAsked || isCast(announced) || !this.#mayBlame(decree)) return { type: 'repeat' };
    return { type: this.history.castVotes.voteOf(record) === null ? 'false-vote' : 'vote' };
  }

  #judgeBelief(record: StepRecord, decree: Decree, self: Participant): Belief | null {
    const learned = record.effects.map(readEffect).find((event) => event.type === 'learned');
    if (learned === undefined) return null;
    const { proposal, counted: isCounted } = learned;
    const { votes, chosenValues } = this.history.summaryOf(decree);
    const unconfirmed: Belief = { type: 'unconfirmed', proposal };
    if (!isCounted) {
      if (chosenValues.includes(proposal.value)) return { type: 'told', proposal };
      const isMistake = [...(this.decrees.get(decree)?.values() ?? [])].some(
        ({ mistake }) => mistake === proposal.value,
      );
      return isMistake ? { type: 'misled', proposal } : unconfirmed;
    }
    const needed = this.quorums.phase2;
    const senders = votersAmong(self.receivedVotes, proposal);
    const pretenders = senders.filter((sender) =>
      this.#participant(sender, decree).falseVotes.some((each) => isSameProposal(each, proposal)),
    );
    const voters = senders.filter((sender) => !pretenders.includes(sender));
    if (voters.length < needed)
      return this.#mayBlame(decree) ? { type: 'too-few-votes', proposal, voters, pretenders, needed } : unconfirmed;
    const cast = votersAmong(votes, proposal);
    return voters.every((voter) => cast.includes(voter)) ? { type: 'counted', proposal, voters } : unconfirmed;
  }

  #participant(node: NodeId, decree: Decree): Participant {
    return this.decrees.get(decree)?.get(node) ?? newcomer;
  }

  #keep(node: NodeId, decree: Decree, participant: Participant): void {
    getOrAdd(this.decrees, decree, () => new Map()).set(node, participant);
    keepNewest(this.decrees, decreesMax);
  }
}

/** A step of single-decree Paxos acts on one decree at most. */
function decreeOfStep({ input, effects }: StepRecord): Decree | null {
  if (input.type === 'message' && 'decree' in input.message) return input.message.decree;
  for (const effect of effects) if (effect.type === 'send' && 'decree' in effect.message) return effect.message.decree;
  return null;
}

function afterEffects(self: Participant, record: StepRecord, judgement: Judgement): Participant {
  const { opened, offer, reply, belief, bluffs } = judgement;
  const ballot = opened ?? offer?.proposal.ballot ?? self.ballot;
  const own = isSameBallot(ballot, self.ballot) ? self : noBallot;
  const falseVote = reply?.type === 'false-vote' ? findSentMessage(record, 'accepted') : null;
  const bluff = bluffs ? findSentMessage(record, 'decision') : null;
  return {
    ballot,
    promisers: own.promisers,
    reports: own.reports,
    proposal: offer?.proposal ?? own.proposal,
    isPreempted: own.isPreempted || hasEffect(record, 'preempted'),
    receivedVotes: self.receivedVotes,
    hasLearned: self.hasLearned || belief !== null,
    promised: findSentMessage(record, 'promise')?.ballot ?? self.promised,
    falseVotes: falseVote === null ? self.falseVotes : [...self.falseVotes, falseVote.proposal].slice(-decreesMax),
    mistake: (belief?.type === 'too-few-votes' ? belief : bluff)?.proposal.value ?? self.mistake,
  };
}
