/**
 * Tracks each acceptor of a log: what it promised, and whether a kill may have lost its last trace records. A node that
 * gets a new disk counts as a new acceptor.
 */
import { type Ballot, type NodeId, type Proposal, type Slot, compareBallots } from '../../../paxos/ballot.js';
import { configurationKey, type MemberConfiguration, type Member } from '../../../paxos/members.js';
import { listsOfSlot, type ListVersions, withListVersion } from '../../../paxos/lists-of-slot.js';
import {
  type Violations,
  configurationEvidence,
  type EvidenceRecord,
  evidence,
  quorumAnswersText,
} from '../../../checker/verdict/violations.js';
import type { Evidence } from '../../../checker/verdict/verdict.js';
import type { DiscountReason } from '../../../checker/verdict/counting.js';
import { type ValueWithEvidence, higherPromise } from '../../../checker/verdict/remembered-values.js';

/** The state that an acceptor reported as persisted. After a restart, we check that this state is still on disk. */
export type DurableState = {
  /** The highest ballot in a `log-promised` record. */
  promised: Ballot | null;
  /** The configurations in the latest `log-members` record. */
  configurations: readonly MemberConfiguration[] | null;
};

export type Acceptor = {
  readonly node: NodeId;
  readonly disk: string;
  /** The highest promise that the acceptor has stored or sent. Accepting a proposal counts as promising its ballot. */
  promised: ValueWithEvidence<Ballot> | null;
  /**
   * The highest ballot that this acceptor promised or voted for in a step whose trace record is lost. The checker
   * infers the ballot from messages that other nodes received.
   */
  highestUnreportedBallot: (ValueWithEvidence<Ballot> & { readonly incarnation: number }) | null;
  /** The content of the disk at the latest restart. Null before the first restart. */
  recoveredState: {
    readonly incarnation: number;
    readonly promised: Ballot | null;
    readonly origin: EvidenceRecord;
    /**
     * Whether any earlier process of this acceptor was killed. The disk may then hold promises that the trace lacks.
     */
    readonly isAfterLostReports: boolean;
  } | null;
  /**
   * Whether the acceptor was killed, so that its last promises and votes may be missing from the trace. Cleared when
   * the acceptor restarts and reports the content of its disk.
   */
  mayHaveLostReports: boolean;
  /**
   * Votes in slots below this one may be missing from the trace for good. A killed acceptor may leave a vote
   * unreported. We normally find the vote on its disk at the restart, but a snapshot may have replaced the vote.
   */
  lostVotesBelow: number;
  /** The acceptor's disk contains a snapshot of all slots below this one. */
  snapshotBelow: number;
  /**
   * For slots below this one, the checker may see the node apply a value before it sees the votes. The node may have
   * learned these decisions from its disk, or from a step whose trace record is lost.
   */
  unreportedDecidedBelow: number;
  /** Promises and configurations that the disk must contain. */
  durableState: DurableState;
  /** A long promise is sent in several messages. This field collects the parts that were sent so far. */
  sentPromise: {
    readonly key: string;
    readonly sentParts: Set<number>;
    readonly proposalsInPromise: Map<number, Proposal>;
  } | null;
};

export class Acceptors {
  readonly #byKey = new Map<string, Acceptor>();
  /** Each node's current `Acceptor`. A node that restarts with another disk counts as another acceptor. */
  readonly #currentAcceptors = new Map<NodeId, { readonly acceptor: Acceptor; readonly incarnation: number }>();
  /** For each node, the incarnations that were killed before they reported their disk id. */
  readonly #unreported = new Map<NodeId, Set<number>>();

  constructor(private readonly violations: Violations) {}

  /** Returns the `Acceptor` for the node's current disk; null before the node's first start. */
  currentAcceptor(node: NodeId): Acceptor | null {
    return this.#currentAcceptors.get(node)?.acceptor ?? null;
  }

  acceptorOf(node: NodeId, disk: string): Acceptor {
    // Fast path: this function runs for every message, and `disk` is nearly always the node's current disk.
    const current = this.currentAcceptor(node);
    if (current?.disk === disk) return current;
    const key = `${node} ${disk}`;
    let acceptor = this.#byKey.get(key);
    if (acceptor === undefined) {
      acceptor = {
        node,
        disk,
        promised: null,
        highestUnreportedBallot: null,
        recoveredState: null,
        mayHaveLostReports: this.#unreported.has(node),
        lostVotesBelow: 0,
        snapshotBelow: 0,
        unreportedDecidedBelow: 0,
        durableState: { promised: null, configurations: null },
        sentPromise: null,
      };
      this.#byKey.set(key, acceptor);
    }
    return acceptor;
  }

  findAcceptor(node: NodeId, disk: string): Acceptor | null {
    return this.#byKey.get(`${node} ${disk}`) ?? null;
  }

  /** Notes that the record of a start is missing. The node may have a new disk, so its steps count for no acceptor. */
  recordMissingBoot(node: NodeId): void {
    this.#currentAcceptors.delete(node);
  }

  /** Records an acceptor's start, and checks that its disk still contains the highest promise that it has made. */
  recordBoot(
    node: NodeId,
    disk: string,
    { promised, snapshotBelow }: { readonly promised: Ballot | null; readonly snapshotBelow: number },
    origin: EvidenceRecord,
  ): Acceptor {
    const acceptor = this.acceptorOf(node, disk);
    const before = higherPromise(acceptor.promised, acceptor.highestUnreportedBallot);
    if (before !== null && (promised === null || compareBallots(promised, before.value) < 0)) {
      const forgotten = this.violations.ballotText(before.value);
      const text = this.violations.forgottenText(node, `promised ballot ${forgotten}`);
      const holds = promised === null ? 'no promise' : `a promise for ballot ${this.violations.ballotText(promised)}`;
      const second = evidence(origin, `at the restart, the disk contained ${holds}`);
      this.violations.addViolation('promise-monotone', text, this.#promisedEvidence(node, before), second);
    }
    if (promised !== null) acceptor.promised = higherPromise(acceptor.promised, { value: promised, origin });
    acceptor.highestUnreportedBallot = null;
    const isAfterLostReports = acceptor.mayHaveLostReports || acceptor.recoveredState?.isAfterLostReports === true;
    if (acceptor.mayHaveLostReports) acceptor.lostVotesBelow = Math.max(acceptor.lostVotesBelow, snapshotBelow);
    acceptor.mayHaveLostReports = this.#unreported.get(node)?.delete(origin.incarnation) === true;
    acceptor.snapshotBelow = Math.max(acceptor.snapshotBelow, snapshotBelow);
    if (origin.incarnation > 1) {
      acceptor.recoveredState = { incarnation: origin.incarnation, promised, origin, isAfterLostReports };
    }
    this.#currentAcceptors.set(node, { acceptor, incarnation: origin.incarnation });
    return acceptor;
  }

  /** Notes that a process was killed, so that its last steps may never be reported. */
  recordKill(node: NodeId, incarnation: number): void {
    const current = this.#currentAcceptors.get(node);
    if (current?.incarnation === incarnation) {
      current.acceptor.mayHaveLostReports = true;
      return;
    }
    this.#unreported.set(node, (this.#unreported.get(node) ?? new Set()).add(incarnation));
    for (const acceptor of this.#byKey.values()) if (acceptor.node === node) acceptor.mayHaveLostReports = true;
  }

  recordPromise(acceptor: Acceptor, ballot: Ballot, origin: EvidenceRecord): void {
    const { promised, node } = acceptor;
    if (promised === null || compareBallots(ballot, promised.value) >= 0) {
      if (promised === null || compareBallots(ballot, promised.value) > 0)
        acceptor.promised = { value: ballot, origin };
      return;
    }
    const low = this.violations.ballotText(ballot);
    const high = this.violations.ballotText(promised.value);
    const who = this.violations.label(node);
    const text = `${who} promises ballot ${low}, although it had promised the higher ballot ${high}`;
    const second = evidence(origin, `${this.violations.label(node)} promised ballot ${low}`);
    this.violations.addViolation('promise-monotone', text, this.#promisedEvidence(node, promised), second);
  }

  /** Checks a vote that the acceptor casts. The ballot of the vote must not be lower than the promised ballot. */
  recordAccepted(acceptor: Acceptor, ballot: Ballot, slot: number, what: () => string, origin: EvidenceRecord): void {
    const { promised, node } = acceptor;
    const order = promised === null ? 1 : compareBallots(ballot, promised.value);
    if (order === 0) return;
    if (order > 0 || promised === null) {
      acceptor.promised = { value: ballot, origin };
      return;
    }
    const who = this.violations.label(node);
    const text =
      `${who} accepts ${what()}, ` +
      `although it had promised the higher ballot ${this.violations.ballotText(promised.value)}`;
    const second = evidence(origin, `${this.violations.label(node)} accepted ${what()}`, { slot });
    this.violations.addViolation('accept-respects-promise', text, this.#promisedEvidence(node, promised), second);
  }

  /** Records a promise or vote that is missing from the acceptor's trace, but that another node has received. */
  recordUnreportedBallot(acceptor: Acceptor, ballot: Ballot, incarnation: number, origin: EvidenceRecord): void {
    const { recoveredState, highestUnreportedBallot, node } = acceptor;
    if (recoveredState !== null && incarnation < recoveredState.incarnation) {
      if (recoveredState.promised !== null && compareBallots(recoveredState.promised, ballot) >= 0) return;
      const who = this.violations.label(node);
      const text = `${who} restarted and forgot that it promised ballot ${this.violations.ballotText(ballot)}`;
      const first = this.#promisedEvidence(node, { value: ballot, origin });
      const second = evidence(recoveredState.origin, 'at the restart, the disk did not contain this promise');
      this.violations.addViolation('promise-monotone', text, first, second);
      return;
    }
    if (highestUnreportedBallot === null || compareBallots(ballot, highestUnreportedBallot.value) > 0) {
      acceptor.highestUnreportedBallot = { value: ballot, origin, incarnation };
    }
  }

  #promisedEvidence(node: NodeId, { value, origin }: ValueWithEvidence<Ballot>) {
    const heard =
      origin.node === node || origin.node === null ? '' : ` (heard by ${this.violations.label(origin.node)})`;
    return evidence(
      origin,
      `${this.violations.label(node)} promised ballot ${this.violations.ballotText(value)}${heard}`,
      {
        nodes: [node],
      },
    );
  }
}

// Collects the membership configurations that the nodes report. All nodes must agree on each configuration, since
// it defines a slot's quorums.

type KnownConfiguration = ValueWithEvidence<MemberConfiguration> & { readonly node: NodeId | null };

export class Configurations {
  /** Known configurations, oldest first. */
  readonly #known: KnownConfiguration[] = [];
  /** The same, and the versions that differ from them. */
  #versions: ListVersions = [];
  readonly #disks = new Set<string>();
  /** Reported configurations for which the checker has not yet found a membership command in the log. */
  readonly #unconfirmed = new Set<KnownConfiguration>();
  /** Caches the acceptors for which `wasEverMember` returned true, since that function runs for every vote. */
  readonly #knownMembers = new Set<Acceptor>();

  constructor(private readonly violations: Violations) {}

  /** Returns the latest reported configuration that starts at or before `slot`; null if there is none. */
  configurationAt(slot: number): MemberConfiguration | null {
    return this.knownAt(slot)?.value ?? null;
  }

  /** All lists by which the slot may be decided. There are several only after a violation of `membership`. */
  configurationsAt(slot: number): readonly MemberConfiguration[] {
    return listsOfSlot(this.#versions, slot);
  }

  /** Like `configurationAt`, but with the record that first showed the configuration. */
  knownAt(slot: number): ValueWithEvidence<MemberConfiguration> | null {
    for (let index = this.#known.length - 1; index >= 0; index--) {
      const known = this.#known[index];
      if (known !== undefined && known.value.from <= slot) return known;
    }
    return null;
  }

  /**
   * Returns the member whose member id is `seat`, searching the newest configurations first. In an atomic broadcast, an
   * older configuration may list the member with an outdated disk id.
   */
  memberWithId(seat: NodeId): Member | null {
    for (let index = this.#known.length - 1; index >= 0; index--) {
      const member = this.#known[index]?.value.members.find((each) => each.seat === seat);
      if (member !== undefined) return member;
    }
    return null;
  }

  get latest(): MemberConfiguration | null {
    return this.#known.at(-1)?.value ?? null;
  }

  /** Whether the acceptor was a member in some configuration. */
  wasEverMember(acceptor: Acceptor): boolean {
    if (this.#knownMembers.has(acceptor)) return true;
    const isSeated = this.#disks.has(`${acceptor.node} ${acceptor.disk}`);
    if (isSeated) this.#knownMembers.add(acceptor);
    return isSeated;
  }

  /** Whether the node was a member in some configuration, with any disk. */
  wasEverListed(node: NodeId): boolean {
    return this.#known.some(({ value }) => value.members.some((member) => member.node === node));
  }

  /**
   * Records a configuration that `node` reported, or, if that is null, one that the checker computed from the log.
   * Returns the first slot whose votes may count differently now, or null if the list adds nothing.
   */
  recordConfiguration(node: NodeId | null, configuration: MemberConfiguration, origin: EvidenceRecord): Slot | null {
    const { number, members, quorums } = configuration;
    const known = this.#known.find(({ value }) => value.number === number);
    const told = { value: configuration, origin, node };
    if (known !== undefined && configurationKey(known.value) !== configurationKey(configuration))
      this.#reportDifference(known, told);
    const versions = withListVersion(this.#versions, configuration);
    if (versions === this.#versions) return null;
    this.#versions = versions;
    for (const member of members) this.#disks.add(`${member.node} ${member.disk}`);
    if (known !== undefined) return Math.min(known.value.from, configuration.from) as Slot;
    if (quorums.phase1 + quorums.phase2 <= members.length) {
      const text =
        `a member list (configuration ${number}) lets ${members.length} members decide with only ` +
        `${quorumAnswersText(quorums)}. Quorums this small might not overlap`;
      const shown = this.#evidenceOf(told);
      this.violations.addViolation('membership', text, shown, shown);
    }
    this.#known.push(told);
    if (number > 0) this.#unconfirmed.add(told);
    this.#known.sort((a, b) => a.value.number - b.value.number);
    return configuration.from;
  }

  /** Marks configuration `number` as confirmed: a command in the log created it. */
  confirmConfiguration(number: number): void {
    for (const told of this.#unconfirmed) if (told.value.number === number) this.#unconfirmed.delete(told);
  }

  /**
   * Reports a violation if a node announced a configuration, but no command in the log created it. Call this only after
   * slots 0 to `below - 1` have been executed.
   */
  judgeUnconfirmedConfigurations(below: number): void {
    for (const told of this.#unconfirmed) {
      const { number, from } = told.value;
      if (from >= below) continue;
      this.#unconfirmed.delete(told);
      const change = `the cluster's member list changes at slot ${from} (to configuration ${number})`;
      const text = `${change}. Only a command in the log may change it, and no command did`;
      const first = this.#evidenceOf(told);
      this.violations.addMissingEvent(
        'membership',
        text,
        first,
        evidence(told.origin, `no "members" command in the log created this member list (configuration ${number})`, {
          slot: from,
        }),
      );
    }
  }

  #reportDifference(known: KnownConfiguration, told: KnownConfiguration): void {
    const configuration = told.value;
    const hasSameQuorums = quorumAnswersText(known.value.quorums) === quorumAnswersText(configuration.quorums);
    const content = hasSameQuorums ? 'name different members or disks' : 'have different quorum sizes';
    const difference = known.value.from === configuration.from ? content : 'take effect at different slots';
    const text = `two member lists both claim to be configuration ${configuration.number}, but they ${difference}`;
    this.violations.addViolation('membership', text, this.#evidenceOf(known), this.#evidenceOf(told));
  }

  #evidenceOf({ value, origin, node }: KnownConfiguration): Evidence {
    const start = node === null ? 'the commands in the log give' : `${this.violations.label(node)} has`;
    return configurationEvidence(this.violations, origin, start, value);
  }
}

/** Whether the acceptor is a member. Only votes and promises of members count. */
export function isMemberOf({ members }: MemberConfiguration, { node, disk }: Acceptor): boolean {
  for (const member of members) if (member.node === node && member.disk === disk) return true;
  return false;
}

/** Why a vote or promise does not count in a slot with these members. Undefined if it does, or may for want of a disk. */
export function outsiderReason(
  { members }: MemberConfiguration,
  { node, disk }: { readonly node: NodeId; readonly disk: string | undefined },
): DiscountReason | undefined {
  const member = members.find((each) => each.node === node);
  if (member === undefined) return 'not-member';
  return disk === undefined || disk === member.disk ? undefined : 'lost-disk';
}

export function countMemberVotes(configuration: MemberConfiguration, voters: readonly Acceptor[]): number {
  let votes = 0;
  for (const voter of voters) if (isMemberOf(configuration, voter)) votes++;
  return votes;
}
