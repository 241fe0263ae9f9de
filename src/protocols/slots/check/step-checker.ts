/**
 * A partial checker for random walks, which must see all steps in order. It tells nodes apart by their disks, so it can
 * follow a node that runs twice, or a second cluster. It checks these rules:
 *
 * - Each slot has one decided value, and each ballot has one value for a slot.
 * - No proposal contradicts a chosen value.
 * - All replicas have the same history, and each request has one answer.
 */
import {
  type Ballot,
  type BallotFormatter,
  compareBallots,
  formatBallot,
  type Proposal,
  type Slot,
} from '../../../paxos/ballot.js';
import { broadcastBallotText } from '../../../paxos/settings/groups.js';
import type { Effect, PersistRecord } from '../../../paxos/effect.js';
import { commandsOf, answersOf } from '../../../paxos/encoding/command.js';
import { formatLogBallot, type MemberConfiguration } from '../../../paxos/members.js';
import type { StepRecord } from '../../../schema/trace.js';
import { getOrAdd } from '../../../collections/update.js';
import type { PropertyName } from '../../../checker/verdict/verdict.js';

export type StepFinding = { readonly property: PropertyName; readonly text: string; readonly slot: Slot | null };

type BallotVotes = { readonly ballot: Ballot; readonly value: string; readonly voters: Set<string> };

type SlotVotes = {
  /** The value of each ballot, and the disks that accepted it. */
  readonly votesByBallot: BallotVotes[];
  chosenProposal: Proposal | null;
  readonly processesWithDecision: Set<string>;
};

export class StepChecker {
  readonly #slots = new Map<Slot, SlotVotes>();
  readonly #digests = new Map<Slot, number>();
  /** Maps slot n to the hash of everything applied before slot n. */
  readonly #histories = new Map<Slot, number>();
  /**
   * The disk ids of the acceptors whose votes count. Null after a log's first membership change, because this checker
   * cannot track quorums across a change.
   */
  #voters: Set<string> | null = new Set();
  #quorum = Number.POSITIVE_INFINITY;
  /** Maps the number of each configuration of a log to the disk ids of its members. */
  readonly #configurations = new Map<number, string>();
  /** The proposed values of each ballot. */
  readonly #proposed = new Map<string, Map<Slot, string>>();
  /** The process that led with each ballot. */
  readonly #leaders = new Map<string, string>();
  readonly #disks = new Map<string, string>();
  /** The slot in which each command was decided, by session and sequence number. */
  readonly #slotsByCommand = new Map<string, Slot>();
  readonly #answers = new Map<string, string>();
  /** The reads that a leader has answered without a slot. */
  readonly #servedReads = new Set<string>();
  readonly #answeredBeforeRead = new Map<string, Slot>();
  /** Maps a replica's disk id to the first slot that the replica has not yet reported as applied. */
  readonly #appliedByDisk = new Map<string, Slot>();
  /** The highest slot that holds an answered command, plus one. */
  #answeredBelow = 0 as Slot;
  readonly #ballotText: BallotFormatter;

  constructor(
    /** Whether the cluster runs an atomic broadcast rather than a replicated log. */
    private readonly isBroadcast: boolean,
    /**
     * Disks left over from an earlier cluster, if the walk has bootstrapped a second one. Processes with these disks
     * are not checked.
     */
    private readonly disksOfEarlierRun: ReadonlySet<string> = new Set(),
  ) {
    this.#ballotText = isBroadcast ? broadcastBallotText : formatLogBallot;
  }

  checkStep(record: StepRecord): StepFinding | null {
    const { node, incarnation, input } = record;
    if (input.type === 'boot') this.#disks.set(`${node}.${incarnation}`, input.disk ?? '');
    const disk = this.#disks.get(`${node}.${incarnation}`);
    // Skips a process that belongs to an earlier cluster.
    if (disk === undefined || this.disksOfEarlierRun.has(disk)) return null;
    for (const effect of record.effects) {
      const wrong = this.#checkEffect(record, effect);
      if (wrong !== null) return wrong;
    }
    return this.isBroadcast ? null : this.#checkAppliedAfterRestart(record, disk);
  }

  /**
   * Checks that a restarted replica still has every slot that it reported as applied. Other replicas rely on this
   * report when they compact their logs.
   */
  #checkAppliedAfterRestart({ input, effects }: StepRecord, disk: string): StepFinding | null {
    let claimed = this.#appliedByDisk.get(disk) ?? (0 as Slot);
    if (input.type === 'boot') {
      const applied = appliedBelowAtBoot(input.recovered, effects);
      const text =
        `a replica told the others that it had executed slot ${applied}, then forgot that slot in a restart. The ` +
        'others may already have deleted the slot, so its decision could be lost';
      if (applied < claimed) return { property: 'votes-kept', text, slot: null };
    }
    for (const effect of effects) {
      if (effect.type !== 'send' || effect.message.type !== 'replica-status') continue;
      if (effect.message.applied > claimed) claimed = effect.message.applied;
    }
    this.#appliedByDisk.set(disk, claimed);
    return null;
  }

  #checkEffect(record: StepRecord, effect: Effect): StepFinding | null {
    switch (effect.type) {
      case 'persist':
        return this.#checkPersisted(record, effect.record);
      case 'adopted':
        return this.#checkLeader(record, effect.ballot);
      case 'propose':
        return this.#checkProposal(record, effect.decree, effect.proposal);
      case 'decide':
        return this.#checkDecision(record, effect.decree, effect.proposal);
      case 'applied':
        return (
          checkSlotHash(
            this.#digests,
            effect.decree,
            effect.digest,
            'agreement',
            'replicas executed different commands',
          ) ??
          checkSlotHash(
            this.#histories,
            (effect.decree + 1) as Slot,
            effect.history,
            'applied-is-prefix',
            'two replicas that reached this slot had executed different commands',
          )
        );
      case 'snapshot':
        return effect.decree === 0
          ? null
          : checkSlotHash(
              this.#histories,
              effect.decree,
              effect.history,
              'snapshot-keeps-slots',
              'a snapshot does not match the commands in the log',
            );
      case 'configured':
        return this.#checkConfiguration(effect.configuration);
      case 'invoke':
        this.#answeredBeforeRead.set(commandKeyOf(effect), this.#answeredBelow);
        return null;
      case 'respond':
        return this.#recordResponse(effect);
      case 'read-served': {
        this.#servedReads.add(commandKeyOf(effect));
        const floor = this.#answeredBeforeRead.get(commandKeyOf(effect)) ?? 0;
        const text =
          `a read returned stale data. The command in slot ${floor - 1} completed before the read began, but the ` +
          'read did not see it';
        return effect.index < floor ? { property: 'linearizability', text, slot: null } : null;
      }
      case 'send': {
        const { message } = effect;
        if (message.type === 'heartbeat' || message.type === 'slot-accept') return this.#checkDecidedBelow(message);
        return message.type === 'client-reply' ? this.#checkAnswers(message) : null;
      }
      default:
        return null;
    }
  }

  #checkPersisted({ node, incarnation }: StepRecord, record: PersistRecord): StepFinding | null {
    if (record.type !== 'log-accepted') return null;
    const disk = this.#disks.get(`${node}.${incarnation}`) ?? '';
    for (const [index, value] of record.values.entries()) {
      const slot = (record.first + index) as Slot;
      const wrong = this.#checkVote(slot, { ballot: record.ballot, value }, disk);
      if (wrong !== null) return wrong;
    }
    return null;
  }

  #checkVote(slot: Slot, { ballot, value }: Proposal, disk: string): StepFinding | null {
    const facts = this.#factsOf(slot);
    const known = votesAtBallot(facts, ballot, value);
    if (known.value !== value)
      return {
        property: 'one-value-per-ballot',
        text: `two different values are accepted in the same ballot ${this.#ballotText(ballot)}`,
        slot,
      };
    if (contradictsChosenProposal(facts, { ballot, value }))
      return { property: 'safe-at', text: contradictionText(facts, ballot, 'accepted', this.#ballotText), slot };
    known.voters.add(disk);
    if (this.#voters === null || known.voters.size < this.#quorum) return null;
    let votes = 0;
    for (const voter of known.voters) if (this.#voters.has(voter)) votes++;
    return votes < this.#quorum ? null : this.#checkChosen(facts, slot, { ballot, value });
  }

  #checkChosen(facts: SlotVotes, slot: Slot, proposal: Proposal): StepFinding | null {
    const { chosenProposal } = facts;
    if (chosenProposal !== null && chosenProposal.value !== proposal.value) {
      return {
        property: 'agreement',
        text: `different values are chosen in ballots ${twoBallotsText(chosenProposal, proposal, this.#ballotText)}`,
        slot,
      };
    }
    if (chosenProposal === null || compareBallots(proposal.ballot, chosenProposal.ballot) < 0)
      facts.chosenProposal = proposal;
    return null;
  }

  /**
   * Checks that each ballot has only one leader process. Otherwise two incarnations of a node could propose different
   * values in the same ballot.
   */
  #checkLeader({ node, incarnation }: StepRecord, ballot: Ballot): StepFinding | null {
    const text = formatBallot(ballot);
    const name = `${node}.${incarnation}`;
    const known = this.#leaders.get(text) ?? name;
    this.#leaders.set(text, known);
    return known === name
      ? null
      : {
          property: 'one-value-per-ballot',
          text: `two leaders have the same ballot ${this.#ballotText(ballot)}`,
          slot: null,
        };
  }

  #checkProposal({ node, incarnation }: StepRecord, slot: Slot, proposal: Proposal): StepFinding | null {
    const facts = this.#factsOf(slot);
    const { ballot, value } = proposal;
    const name = formatBallot(ballot);
    this.#proposed.set(name, (this.#proposed.get(name) ?? new Map<Slot, string>()).set(slot, value));
    if (votesAtBallot(facts, ballot, value).value !== value) {
      return {
        property: 'one-value-per-ballot',
        text: `two different values are proposed in the same ballot ${this.#ballotText(ballot)}`,
        slot,
      };
    }
    if (facts.chosenProposal?.value !== value && facts.processesWithDecision.has(`${node}.${incarnation}`)) {
      return {
        property: 'safe-at',
        text:
          `a node proposes a value in ballot ${this.#ballotText(ballot)}, ` +
          'although it knows that another value is decided',
        slot,
      };
    }
    return contradictsChosenProposal(facts, proposal)
      ? { property: 'safe-at', text: contradictionText(facts, ballot, 'proposed', this.#ballotText), slot }
      : null;
  }

  /**
   * Checks a leader's announcement that all slots below `decided` are decided. Followers will take this leader's
   * proposals in those slots as chosen. So each of those proposals must equal the chosen value.
   */
  #checkDecidedBelow({ ballot, decided }: { readonly ballot: Ballot; readonly decided: Slot }): StepFinding | null {
    for (const [slot, value] of this.#proposed.get(formatBallot(ballot)) ?? []) {
      const chosen = slot < decided ? this.#slots.get(slot)?.chosenProposal : null;
      if (chosen && chosen.value !== value) {
        return {
          property: 'learned-means-chosen',
          text:
            `the leader of ballot ${this.#ballotText(ballot)} proposed one value, but another value was chosen. ` +
            'The leader still announces the slot as decided, so its followers may learn the wrong value',
          slot,
        };
      }
    }
    return null;
  }

  /** Checks that a reported decision has the chosen value, whichever node reports it. */
  #checkDecision({ node, incarnation }: StepRecord, slot: Slot, proposal: Proposal): StepFinding | null {
    const facts = this.#factsOf(slot);
    const { chosenProposal } = facts;
    if (chosenProposal !== null && chosenProposal.value !== proposal.value) {
      return {
        property: 'agreement',
        text: `different values are decided in ballots ${twoBallotsText(chosenProposal, proposal, this.#ballotText)}`,
        slot,
      };
    }
    const isNews = facts.processesWithDecision.size === 0;
    facts.processesWithDecision.add(`${node}.${incarnation}`);
    facts.chosenProposal ??= proposal;
    if (!isNews) return null;
    for (const { session, sequence } of commandsOf(proposal.value) ?? []) {
      const key = commandKeyOf({ session, sequence });
      if ((this.#slotsByCommand.get(key) ?? slot) >= slot) this.#slotsByCommand.set(key, slot);
    }
    return null;
  }

  #recordResponse(effect: Effect & { type: 'respond' }): StepFinding | null {
    const slot = this.#slotsByCommand.get(commandKeyOf(effect));
    if (slot !== undefined && slot >= this.#answeredBelow) this.#answeredBelow = (slot + 1) as Slot;
    return null;
  }

  #checkAnswers({ session, answers }: { readonly session: number; readonly answers: string }): StepFinding | null {
    for (const { sequence, result } of answersOf(answers) ?? []) {
      const key = commandKeyOf({ session, sequence });
      // A request that went through the log must get the same result at every retry. A read that bypasses the log may
      // see newer data when it is retried, also if the retry gets a slot.
      const isFixed = this.#slotsByCommand.has(key) && !this.#servedReads.has(key);
      const before = isFixed ? (this.#answers.get(key) ?? result) : result;
      if (before !== result)
        return {
          property: 'executed-once',
          text: `a client got two different answers to its request ${sequence}: "${before}" and "${result}"`,
          slot: null,
        };
      this.#answers.set(key, result);
    }
    return null;
  }

  /** Remembers the voters and the quorum size. In a replicated log, also checks that the nodes agree on the members. */
  #checkConfiguration({ number, members, quorums }: MemberConfiguration): StepFinding | null {
    if (!this.isBroadcast) {
      // This checker cannot track quorums across a membership change, so it stops counting votes at the first change.
      if (number > 0) this.#voters = null;
      const disks = members.map(({ disk }) => disk).join(' ');
      const known = this.#configurations.get(number) ?? disks;
      if (known !== disks)
        return {
          property: 'membership',
          text: `two nodes disagree about who is in version ${number} of the cluster's member list`,
          slot: null,
        };
      this.#configurations.set(number, disks);
    }
    for (const { disk } of members) this.#voters?.add(disk);
    this.#quorum = quorums.phase2;
    return null;
  }

  #factsOf(slot: Slot): SlotVotes {
    return getOrAdd(this.#slots, slot, () => ({
      votesByBallot: [],
      chosenProposal: null,
      processesWithDecision: new Set(),
    }));
  }
}

function appliedBelowAtBoot(recovered: readonly PersistRecord[], effects: readonly Effect[]): Slot {
  let applied = 0 as Slot;
  for (const record of recovered) if (record.type === 'log-snapshot' && record.slot > applied) applied = record.slot;
  for (const effect of effects) {
    if (effect.type === 'applied' && effect.decree >= applied) applied = (effect.decree + 1) as Slot;
  }
  return applied;
}

function votesAtBallot({ votesByBallot }: SlotVotes, ballot: Ballot, value: string): BallotVotes {
  for (const known of votesByBallot) if (compareBallots(known.ballot, ballot) === 0) return known;
  const fresh: BallotVotes = { ballot, value, voters: new Set() };
  votesByBallot.push(fresh);
  return fresh;
}

/** Whether the proposal has a higher ballot than the chosen proposal, but another value. */
const contradictsChosenProposal = ({ chosenProposal }: SlotVotes, { ballot, value }: Proposal): boolean =>
  chosenProposal !== null && chosenProposal.value !== value && compareBallots(ballot, chosenProposal.ballot) > 0;

function contradictionText(
  { chosenProposal }: SlotVotes,
  ballot: Ballot,
  how: 'proposed' | 'accepted',
  ballotText: BallotFormatter,
): string {
  const at = chosenProposal === null ? 'none' : ballotText(chosenProposal.ballot);
  return `a value is ${how} in ballot ${ballotText(ballot)}, although a different value was chosen in ballot ${at}`;
}

function checkSlotHash(
  known: Map<Slot, number>,
  slot: Slot,
  found: number,
  property: PropertyName,
  text: string,
): StepFinding | null {
  const before = known.get(slot);
  if (before === undefined) known.set(slot, found);
  return before === undefined || before === found ? null : { property, text, slot };
}

const twoBallotsText = (one: Proposal, other: Proposal, ballotText: BallotFormatter): string =>
  `${ballotText(one.ballot)} and ${ballotText(other.ballot)}`;

const commandKeyOf = ({ session, sequence }: { readonly session: number; readonly sequence: number }): string =>
  `${session}.${sequence}`;
