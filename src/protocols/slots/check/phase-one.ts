/**
 * Checks the property safe-at (C2 in "Paxos Made Moderately Complex"). A proposed value must be either already chosen,
 * or allowed by the promises of a phase-1 quorum.
 *
 * A promise counts only if it covers the slot, and comes from a member of the slot's configuration. A long promise is
 * split into several messages, and the leader must have received them all.
 *
 * The full check needs trace level `steps`. At level `decisions`, we check only that the leader counted enough
 * promises.
 */
import { isProposalAllowed } from '../../../checker/verdict/counting.js';
import type { Ballot, NodeId, Proposal, Slot } from '../../../paxos/ballot.js';
import type { MemberConfiguration } from '../../../paxos/members.js';
import type { LogMessage } from '../../../paxos/message.js';
import {
  type Violations,
  type EvidenceRecord,
  evidence,
  forbiddenProposalText,
  slotProposalText,
} from '../../../checker/verdict/violations.js';
import { type Acceptor, type Configurations, isMemberOf } from './acceptors.js';
import { formatList, formatQuantity } from '../../../views/words/words.js';
import { ballotKey } from '../../../checker/verdict/remembered-values.js';

type SlotPromise = LogMessage & { type: 'slot-promise' };

/** One acceptor's promise, as received by the leader so far. A long promise arrives in several messages. */
type PromiseInParts = {
  readonly acceptor: Acceptor;
  readonly stateVersion: number;
  /** First slot that the promise covers. */
  readonly firstSlot: Slot;
  readonly receivedParts: Set<number>;
  missingPartCount: number;
  readonly reports: Map<number, Proposal>;
};

type Leadership = {
  readonly ballot: Ballot;
  readonly completePromises: Map<Acceptor, PromiseInParts>;
  readonly partialPromises: Map<Acceptor, PromiseInParts>;
  /** Members whose promises the leader claims to have counted. */
  readonly countedAcceptors: Set<NodeId>;
  /** The first slot in which this leader may propose, as the leader reported it. */
  firstSlot: number;
};

/** So many recent ballots are remembered, and the highest of each proposer, which it may still lead. */
const leadershipsMax = 64;

export class PhaseOne {
  readonly #leaderships = new Map<number, Leadership>();
  /** For each proposer, the highest round seen, and the highest that was dropped from `#leaderships`. */
  readonly #highestRounds = new Map<number, number>();
  readonly #forgottenRounds = new Map<number, number>();

  constructor(
    private readonly violations: Violations,
    private readonly configurations: Configurations,
  ) {}

  /** Records one part of a promise, as received by the ballot's proposer. */
  recordPromisePart(acceptor: Acceptor, message: SlotPromise): void {
    const { ballot, stateVersion, compactedBelow, part, parts, pvalues } = message;
    const leadership = this.#leadership(ballot);
    if (leadership.completePromises.has(acceptor)) return;
    let heard = leadership.partialPromises.get(acceptor);
    const firstSlot = Math.max(compactedBelow, message.from) as Slot;
    if (heard === undefined || heard.stateVersion !== stateVersion || heard.firstSlot !== firstSlot) {
      heard = {
        acceptor,
        stateVersion,
        firstSlot,
        receivedParts: new Set(),
        missingPartCount: parts,
        reports: new Map(),
      };
      leadership.partialPromises.set(acceptor, heard);
    }
    if (heard.receivedParts.has(part)) return;
    heard.receivedParts.add(part);
    heard.missingPartCount--;
    for (const { slot, proposal } of pvalues) heard.reports.set(slot, proposal);
    if (heard.missingPartCount > 0) return;
    leadership.partialPromises.delete(acceptor);
    leadership.completePromises.set(acceptor, heard);
  }

  /** Records the promises that a leader claims to have counted. */
  recordLeadership(
    node: NodeId,
    ballot: Ballot,
    from: Slot,
    promises: readonly NodeId[],
    origin: EvidenceRecord,
  ): void {
    const leadership = this.#leadership(ballot);
    for (const seat of promises) leadership.countedAcceptors.add(seat);
    leadership.firstSlot = Math.min(leadership.firstSlot, from);
    const configuration = this.configurations.configurationAt(from);
    if (configuration === null) return;
    const countIn = ({ members }: MemberConfiguration): number =>
      members.filter(({ seat }) => leadership.countedAcceptors.has(seat)).length;
    if (this.configurations.configurationsAt(from).some((list) => countIn(list) >= list.quorums.phase1)) return;
    const { phase1 } = configuration.quorums;
    const count = countIn(configuration);
    const what = `for slots ${from} and higher in ballot ${this.violations.ballotText(ballot)}`;
    const had = `${count === 0 ? '' : 'only '}${formatQuantity(count, 'promise')}`;
    const who = this.violations.label(node);
    const text = `${who} becomes leader ${what}. This is unsafe: it has ${had}, but a quorum needs ${phase1}`;
    const givers = formatList(promises.map((seat) => this.#memberLabel(seat)));
    const counted = promises.length === 0 ? 'no promises' : `promises from ${givers}`;
    const first = evidence(origin, `${this.violations.label(node)} counted ${counted}`, {
      slot: from,
      nodes: promises.flatMap((seat) => this.configurations.memberWithId(seat)?.node ?? []),
    });
    this.violations.addMissingEvent(
      'safe-at',
      text,
      first,
      evidence(origin, `${this.violations.label(node)} became leader ${what}`),
    );
  }

  /** Checks that the proposer has completed phase 1 for this ballot and slot. Used at trace level `decisions`. */
  judgeProposerLeads(node: NodeId, ballot: Ballot, slot: Slot, origin: EvidenceRecord): void {
    const known = this.#leaderships.get(ballotKey(ballot));
    if (known !== undefined && known.firstSlot <= slot) return;
    if (this.#skipsForgotten(ballot)) return;
    const who = this.violations.label(node);
    const text =
      `${who} proposes a value for slot ${slot} in ballot ${this.violations.ballotText(ballot)}, but has not ` +
      'collected a quorum of promises (phase 1) for this slot';
    const told = evidence(origin, `${who} proposed a value in ballot ${this.violations.ballotText(ballot)}`);
    this.violations.addMissingEvent(
      'safe-at',
      text,
      evidence(origin, `the recording does not show that ${who} had a quorum of promises for slot ${slot}`, { slot }),
      told,
    );
  }

  /** Checks that the leader's promises allow this proposal. Called for the proposal's first `accept` message. */
  judgeProposal(node: NodeId, slot: Slot, proposal: Proposal, origin: EvidenceRecord): void {
    const configuration = this.configurations.configurationAt(slot);
    if (configuration === null) return;
    const { ballot, value } = proposal;
    const heard = [...(this.#leaderships.get(ballotKey(ballot))?.completePromises.values() ?? [])];
    const reportsIn = (list: MemberConfiguration): readonly (Proposal | null)[] =>
      heard
        .filter((each) => each.firstSlot <= slot && isMemberOf(list, each.acceptor))
        .map(({ reports }) => reports.get(slot) ?? null);
    const allows = (list: MemberConfiguration): boolean =>
      isProposalAllowed(reportsIn(list), value, list.quorums.phase1);
    if (this.configurations.configurationsAt(slot).some(allows) || this.#skipsForgotten(ballot)) return;
    const counted = reportsIn(configuration);
    const { phase1 } = configuration.quorums;
    const what = slotProposalText(
      this.violations.batchOrDigestText(0, value),
      slot,
      this.violations.ballotText(ballot),
    );
    const who = this.violations.label(node);
    const text = forbiddenProposalText(who, what, counted.length >= phase1);
    const reports = heard.map((each) => {
      const from = each.acceptor.node;
      const promise = `The promise from ${from === node ? `${who} itself` : this.violations.label(from)}`;
      if (isMemberOf(configuration, each.acceptor)) return `${promise} ${this.#reportText(each, slot)}`;
      const disk = configuration.members.some((member) => member.node === from) ? ' with its current disk' : '';
      const why = `this slot's member list does not include ${this.violations.label(from)}${disk}`;
      return `${promise} does not count, because ${why}`;
    });
    const first =
      reports.length === 0
        ? `${who} had not received a complete promise (a large promise is sent in several messages)`
        : `${who} had ${formatQuantity(counted.length, 'valid promise')} for slot ${slot}. ${reports.join('. ')}`;
    const second = evidence(origin, `${this.violations.label(node)} proposed ${what}`);
    this.violations.addMissingEvent(
      'safe-at',
      text,
      evidence(origin, first, { slot, nodes: heard.map(({ acceptor }) => acceptor.node) }),
      second,
    );
  }

  /** If the ballot's promises may have been dropped, makes the verdict unknown and returns true. */
  #skipsForgotten(ballot: Ballot): boolean {
    if (ballot.round > (this.#forgottenRounds.get(ballot.node) ?? -1)) return false;
    const what = `a leader proposed a value in ballot ${this.violations.ballotText(ballot)}`;
    this.violations.addSkippedCheck(`${what}, which is so old that the checker has forgotten its promises`);
    return true;
  }

  #memberLabel(seat: NodeId): string {
    const member = this.configurations.memberWithId(seat);
    return member === null ? `the unknown member ${seat}` : this.violations.label(member.node);
  }

  #reportText({ firstSlot, reports }: PromiseInParts, slot: Slot): string {
    if (firstSlot > slot) return `does not count, because it was made only for slots ${firstSlot} and higher`;
    const report = reports.get(slot);
    if (report === undefined) return 'counts (it reported no earlier vote)';
    const ballot = this.violations.ballotText(report.ballot);
    return `counts (it reported a vote for ${this.violations.batchOrDigestText(0, report.value)} in ballot ${ballot})`;
  }

  #leadership(ballot: Ballot): Leadership {
    const key = ballotKey(ballot);
    const known = this.#leaderships.get(key);
    if (known !== undefined) return known;
    const leadership: Leadership = {
      ballot,
      completePromises: new Map(),
      partialPromises: new Map(),
      countedAcceptors: new Set(),
      firstSlot: Number.POSITIVE_INFINITY,
    };
    this.#leaderships.set(key, leadership);
    raiseRound(this.#highestRounds, ballot);
    for (const [old, { ballot: late }] of this.#leaderships) {
      if (this.#leaderships.size <= leadershipsMax) break;
      if (late.round === this.#highestRounds.get(late.node)) continue;
      this.#leaderships.delete(old);
      raiseRound(this.#forgottenRounds, late);
    }
    return leadership;
  }
}

function raiseRound(rounds: Map<number, number>, { node, round }: Ballot): void {
  rounds.set(node, Math.max(rounds.get(node) ?? round, round));
}
