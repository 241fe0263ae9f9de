/** Reads the records in causal order, and passes each step to the checks of the properties that it affects. */
import {
  type Ballot,
  type Decree,
  type NodeId,
  type Proposal,
  compareBallots,
  higherBallot,
} from '../../../paxos/ballot.js';
import {
  type Effect,
  type Input,
  isSingleDecreeRecord,
  type PersistRecord,
  type SendEffect,
} from '../../../paxos/effect.js';
import type { MessageKey } from '../../../paxos/node-runner.js';
import type { Message } from '../../../paxos/message.js';
import type { NodeRecord, StepRecord } from '../../../schema/trace.js';
import {
  countVote,
  judgeBallot,
  judgeDecision,
  judgePromiseReport,
  judgeProposal,
  judgeQuorum,
  judgeRetiredDecree,
  judgeRetiredProposal,
  judgeReceivedDecision,
  recordReceivedPromise,
  ValidityChecker,
} from './proposals.js';
import { isFeigned } from '../../../checker/verdict/counting.js';
import type { Violations } from '../../../checker/verdict/violations.js';
import * as promises from './acceptors.js';
import { type AcceptorHistory, DecreeHistories, type DecreeHistory } from './acceptors.js';

type BootInput = Extract<Input, { type: 'boot' }>;

/** A node's latest start, among the records processed so far. */
type NodeStart = { readonly record: StepRecord; readonly canVote: boolean };

export class DecreeStepReader {
  readonly #decreeHistories = new DecreeHistories();
  readonly #validity: ValidityChecker;
  readonly #starts = new Map<NodeId, NodeStart>();

  constructor(private readonly violations: Violations) {
    this.#validity = new ValidityChecker(violations);
  }

  get unknownReasons(): Iterable<string> {
    return this.#validity.unknownReasons;
  }

  /** A version number for `unknownReasons`: it increases whenever the reasons change. */
  get unknownCount(): number {
    return this.#validity.changeCount;
  }

  /**
   * Checks one trace record. `senderLost` is true if the step received a message, and the sender's record of that
   * message is lost.
   */
  readStep(record: NodeRecord, senderLost: boolean): void {
    if (record.kind !== 'step') return;
    const { input, cause, effects } = record;
    if (input.type === 'boot') this.#boot(record, input);
    if (input.type === 'message') {
      if (senderLost && cause !== null) this.#inferFromMessage(record, cause, input.message);
      if (input.message.type === 'promise') {
        const history = this.#decreeHistories.historyOf(input.message.decree);
        if (history !== null) recordReceivedPromise(this.violations, history, record.node, input.from, input.message);
      }
    }
    // Handle the step's disk writes first, since they complete before any of its messages is sent.
    for (const effect of effects) if (effect.type === 'persist') this.#persist(record, effect.record);
    for (const effect of effects) this.#effect(record, effect);
  }

  /** Checks that a restarted node's disk holds its promises and votes, unless that disk was lost and replaced. */
  #boot(record: StepRecord, boot: BootInput): void {
    const { node, incarnation } = record;
    this.#starts.set(node, { record, canVote: boot.canVote });
    const disks = new Map<Decree, { promised: Ballot | null; accepted: Proposal | null }>();
    for (const written of boot.recovered.filter(isSingleDecreeRecord)) {
      const history = this.#decreeHistories.historyOf(written.decree);
      if (history === null) continue;
      const disk = disks.get(written.decree) ?? { promised: null, accepted: null };
      disks.set(written.decree, disk);
      if (written.type === 'promised') disk.promised = higherBallot(disk.promised, written.ballot);
      if (written.type === 'accepted') {
        disk.promised = higherBallot(disk.promised, written.proposal.ballot);
        if (disk.accepted === null || compareBallots(written.proposal.ballot, disk.accepted.ballot) > 0) {
          disk.accepted = written.proposal;
        }
        this.#markUntraceable(history, written.proposal.value);
        this.#vote(history, node, written.proposal, record);
      }
      if (written.type === 'decided') this.#judgeDecidedValue(record, history, written.proposal.value, 'decided', true);
    }
    for (const history of this.#decreeHistories.liveHistories()) {
      history.proposers.delete(node);
      if (!this.violations.acceptors.has(node) || incarnation === 1) continue;
      const disk = disks.get(history.decree) ?? { promised: null, accepted: null };
      if (!boot.canVote) {
        promises.recordLostDisk(promises.acceptorHistoryOf(history, node), disk, record);
        continue;
      }
      promises.judgeRecovery(this.violations, history, node, disk, record);
      promises.acceptorHistoryOf(history, node).recoveredState = {
        incarnation,
        promised: disk.promised,
        origin: record,
      };
    }
  }

  #persist(record: StepRecord, written: PersistRecord): void {
    if (written.type !== 'promised' && written.type !== 'accepted') return;
    const history = this.#decreeHistories.historyOf(written.decree);
    if (history === null) return;
    const acceptor = promises.acceptorHistoryOf(history, record.node);
    if (written.type === 'promised') {
      promises.judgePromiseWritten(this.violations, acceptor, written.ballot, record);
      return;
    }
    promises.judgeAcceptance(this.violations, acceptor, written.proposal, record);
    this.#vote(history, record.node, written.proposal, record);
  }

  #effect(record: StepRecord, effect: Effect): void {
    switch (effect.type) {
      case 'send':
        this.#send(record, effect);
        break;
      case 'submit': {
        const history = this.#decreeHistories.historyOf(effect.decree);
        if (history !== null) this.#validity.recordSubmission(history, effect.value);
        break;
      }
      case 'propose': {
        const history = this.#decreeHistories.historyOf(effect.decree);
        if (history !== null) this.#validity.judgeValue(history, effect.proposal.value, record, 'proposed');
        break;
      }
      case 'chosen':
      case 'decide':
        this.#readDecision(record, effect);
        break;
    }
  }

  #send(record: StepRecord, { message }: SendEffect): void {
    if (message.type !== 'promise' && message.type !== 'accept' && message.type !== 'accepted') return;
    const history = this.#decreeHistories.historyOf(message.decree);
    if (history === null) {
      if (message.type !== 'accept') return;
      const decided = this.#decreeHistories.retiredDecision(message.decree);
      judgeRetiredProposal(this.violations, decided, { ...message, origin: record });
      return;
    }
    const { node } = record;
    if (message.type === 'accept') {
      judgeProposal(this.violations, history, node, message.proposal, record);
      judgeBallot(this.violations, history, message.proposal, record, 'proposer');
      return;
    }
    const acceptor = promises.acceptorHistoryOf(history, node);
    if (acceptor.lostWithDisk !== null)
      promises.judgeLostDisk(this.violations, acceptor, node, voteText(message, this.violations), record);
    if (message.type === 'accepted') this.#sendVote(record, history, acceptor, message.proposal);
    else {
      promises.judgePromiseSent(this.violations, acceptor, message.ballot, record);
      judgePromiseReport(this.violations, history, message, record);
      if (message.accepted !== null) judgeBallot(this.violations, history, message.accepted, record, 'report');
    }
  }

  /** A vote that the acceptor has stored, or has sent before, is already counted. */
  #sendVote(record: StepRecord, history: DecreeHistory, acceptor: AcceptorHistory, vote: Proposal): void {
    const { node, effects } = record;
    const ballot = judgeBallot(this.violations, history, vote, record);
    if (ballot.voters.has(node)) return;
    const { promised } = acceptor;
    if (promised !== null && isFeigned(vote.ballot, promised.value, effects)) {
      promises.reportFeignedVote(this.violations, promised, vote, record);
      if (!ballot.pretenders.includes(node)) ballot.pretenders = [...ballot.pretenders, node];
      return;
    }
    promises.judgeAcceptance(this.violations, acceptor, vote, record);
    promises.reportUnstoredVote(this.violations, vote, record);
    countVote(this.violations, history, ballot, node, record);
  }

  #readDecision(record: StepRecord, effect: Extract<Effect, { type: 'chosen' | 'decide' }>): void {
    const { node } = record;
    const { decree, proposal } = effect;
    const history = this.#decreeHistories.historyOf(decree);
    if (history === null) {
      const decided = this.#decreeHistories.retiredDecision(decree);
      if (decided !== null) judgeRetiredDecree(this.violations, { decree, decided }, node, proposal.value, record);
      else
        this.violations.addUnknownReason(
          `a decision in decree ${decree} came too late to be checked. The checker keeps only recent votes`,
        );
      return;
    }
    if (effect.type === 'chosen') judgeQuorum(this.violations, 'chosen-means-quorum', history, node, proposal, record);
    else if (effect.counted) judgeQuorum(this.violations, 'learned-means-chosen', history, node, proposal, record);
    else judgeReceivedDecision(this.violations, history, node, proposal.value, record);
    judgeBallot(this.violations, history, proposal, record);
    this.#judgeDecidedValue(record, history, proposal.value, effect.type === 'chosen' ? 'chosen' : 'decided', false);
  }

  #judgeDecidedValue(record: StepRecord, history: DecreeHistory, value: string, what: string, vouched: boolean): void {
    if (vouched) this.#markUntraceable(history, value);
    this.#validity.judgeValue(history, value, record, what);
    judgeDecision(this.violations, history, record.node, value, record);
  }

  /**
   * Infers from a received message what the sender did. Used when the sender's own trace record is lost. Messages may
   * be passed in any order: we infer the same facts.
   */
  #inferFromMessage(record: StepRecord, cause: MessageKey, message: Message): void {
    if (!('decree' in message)) return;
    const history = this.#decreeHistories.historyOf(message.decree);
    if (history === null) return;
    switch (message.type) {
      case 'request':
        this.#validity.recordSubmission(history, message.value);
        break;
      case 'promise':
        this.#inferVote(record, cause, history, message.ballot);
        if (message.accepted === null) break;
        this.#markUntraceable(history, message.accepted.value);
        this.#vote(history, cause.from, message.accepted, record);
        break;
      case 'accepted':
        this.#inferVote(record, cause, history, message.proposal.ballot);
        this.#markUntraceable(history, message.proposal.value);
        this.#vote(history, cause.from, message.proposal, record);
        break;
      case 'accept':
        this.#markUntraceable(history, message.proposal.value);
        judgeBallot(this.violations, history, message.proposal, record);
        break;
      case 'decision':
        this.#markUntraceable(history, message.proposal.value);
        judgeDecision(this.violations, history, cause.from, message.proposal.value, record);
        break;
    }
  }

  #inferVote(record: StepRecord, cause: MessageKey, history: DecreeHistory, ballot: Ballot): void {
    const { from, incarnation } = cause;
    const acceptor = promises.acceptorHistoryOf(history, from);
    const start = this.#starts.get(from);
    if (start?.canVote === false && start.record.incarnation === incarnation) {
      const what = `a promise or vote for ballot ${this.violations.ballotText(ballot)}`;
      promises.judgeLostDisk(this.violations, acceptor, from, what, record);
      return;
    }
    if (acceptor.recoveredState === null && start?.canVote === true && start.record.incarnation > incarnation) {
      // The acceptor has restarted since it sent this message, and its disk had nothing for this decree. We note the
      // empty disk here. The check below then reports that the acceptor forgot the message's ballot.
      acceptor.recoveredState = { incarnation: start.record.incarnation, promised: null, origin: start.record };
    }
    promises.judgeUnreportedBallot(this.violations, acceptor, from, { value: ballot, origin: record, incarnation });
  }

  #vote(history: DecreeHistory, node: NodeId, proposal: Proposal, record: StepRecord): void {
    countVote(this.violations, history, judgeBallot(this.violations, history, proposal, record), node, record);
  }

  #markUntraceable(history: DecreeHistory, value: string): void {
    if (!history.submittedValues.has(value)) history.untraceableValues.add(value);
  }
}

const voteText = (message: Extract<Message, { type: 'promise' | 'accepted' }>, violations: Violations): string =>
  message.type === 'promise'
    ? `a promise for ballot ${violations.ballotText(message.ballot)}`
    : `a vote for ${violations.proposalText(message.proposal)}`;
