/** Reads from a replica's steps where it applies a rule of Paxos. Snapshots and membership changes are left out. */
import { keepNewest } from '../../../collections/update.js';
import {
  type Ballot,
  formatBallot,
  isSameBallot,
  type NodeId,
  type Proposal,
  type Slot,
  slotPlus,
} from '../../../paxos/ballot.js';
import { commandsOf, noOp } from '../../../paxos/encoding/command.js';
import type { MemberConfiguration } from '../../../paxos/members.js';
import type { Message } from '../../../paxos/message.js';
import type { StepRecord } from '../../../schema/trace.js';
import { Promises } from '../../../views/quiz/promises.js';
import {
  hasQuorumInOneBallot,
  type ReceivedVote,
  type ReportedVote,
  type Situation,
  type SituationReader,
} from '../../../views/quiz/situation.js';
import { findSentMessage, hasEffect } from '../../../views/trace/step.js';
import { hasEvent, readDisk, readEffect, type StepEvent } from '../../../views/trace/step-events.js';
import { isMembersOperation } from '../core/membership/membership.js';

type MessageOf<Type> = Extract<Message, { type: Type }>;

export function createLogSituationReader(known: readonly MemberConfiguration[]): SituationReader {
  const reader = new ReplicaReader(new Map(known.map((each) => [each.number, each])));
  return (step) => reader.read(step);
}

const refusalsMax = 1_000;

class ReplicaReader {
  /** Whether a start or a checkpoint has shown all that is on the disk. */
  #isDiskKnown = false;
  /** A joining replica executes nothing until it does. */
  #knowsMembers = false;
  readonly #promises = new Promises();
  readonly #ownVotes = new Map<Slot, Proposal>();
  readonly #refusals = new Map<string, true>();
  /** The decided slots that are not executed yet, with their values. */
  readonly #waiting = new Map<Slot, string>();
  #executedBelow = 0;
  /** The replica's own ballot, with the parts of each promise, and the votes in each open slot. */
  #ballot: Ballot | null = null;
  readonly #promiseParts = new Map<NodeId, readonly MessageOf<'slot-promise'>[]>();
  readonly #tallies = new Map<Slot, { readonly proposal: Proposal; votes: readonly ReceivedVote[] }>();

  constructor(private readonly configurations: Map<number, MemberConfiguration>) {}

  read(step: StepRecord): readonly Situation[] {
    const { input, effects } = step;
    if (input.type === 'boot') this.#fold({ type: 'checkpoint', records: input.recovered });
    const found =
      input.type === 'message'
        ? [...this.#readMessage(input.from, input.message, step), ...this.#readDecision(step)]
        : [];
    const isPlain =
      this.#isDiskKnown &&
      !hasEffect(step, 'configured') &&
      !effects.some((effect) => effect.type === 'snapshot' && effect.installed);
    for (const effect of effects) this.#fold(readEffect(effect));
    return isPlain ? found : [];
  }

  #fold(event: StepEvent): void {
    this.#promises.fold(event);
    switch (event.type) {
      case 'checkpoint':
        this.#isDiskKnown = true;
        this.#ownVotes.clear();
        for (const each of readDisk(event.records)) this.#fold(each);
        break;
      case 'accepted':
        for (const [index, value] of event.values.entries())
          this.#ownVotes.set(slotPlus(event.first, index), { ballot: event.ballot, value });
        break;
      case 'scout':
      case 'preempted':
      case 'leader-changed':
        if (event.type === 'leader-changed' && isSameBallot(event.ballot, this.#ballot)) break;
        this.#tallies.clear();
        if (event.type !== 'scout') break;
        this.#ballot = event.ballot;
        this.#promiseParts.clear();
        break;
      case 'propose':
        if (!this.#waiting.has(event.decree)) this.#tallies.set(event.decree, { proposal: event.proposal, votes: [] });
        break;
      case 'learned':
        this.#waiting.set(event.decree, event.proposal.value);
        this.#tallies.delete(event.decree);
        break;
      case 'applied':
        this.#waiting.delete(event.decree);
        this.#executedBelow = event.decree + 1;
        break;
      case 'saved-snapshot':
        this.#knowsMembers = true;
        this.#executedBelow = Math.max(this.#executedBelow, event.end);
        break;
      case 'configured':
        this.#knowsMembers = true;
        this.configurations.set(event.configuration.number, event.configuration);
        break;
      default: // No question depends on the other events.
    }
  }

  #readMessage(from: NodeId, message: Message, step: StepRecord): readonly Situation[] {
    if (hasEffect(step, 'ignored')) return [];
    switch (message.type) {
      case 'slot-prepare':
        return from === step.node ? [] : this.#readPrepare(message, step);
      case 'slot-accept':
        return from === step.node ? [] : this.#readAccept(message, step);
      case 'slot-promise':
        this.#keepPromisePart(from, message);
        return this.#readTakeover(step);
      case 'slot-accepted':
        return Array.from({ length: message.count }, (_, index) =>
          this.#readVote(from, message.ballot, slotPlus(message.first, index), step),
        ).flat();
      default:
        return [];
    }
  }

  #isNewRefusal(ballot: Ballot, subject: string, step: StepRecord): boolean {
    if (findSentMessage(step, 'slot-rejected') === null) return false;
    const key = `${formatBallot(ballot)} ${subject}`;
    if (this.#refusals.has(key)) return false;
    keepNewest(this.#refusals.set(key, true), refusalsMax);
    return this.#promises.hasPreparedAbove(ballot);
  }

  #readPrepare({ ballot, from: slot }: MessageOf<'slot-prepare'>, step: StepRecord): readonly Situation[] {
    const refuses = this.#isNewRefusal(ballot, 'prepare', step);
    const parts = step.effects.flatMap((each) =>
      each.type === 'send' && each.message.type === 'slot-promise' ? each.message : [],
    );
    // Should this prepare come again and be refused, it is a repeated message.
    this.#refusals.set(`${formatBallot(ballot)} prepare`, true);
    if ((!refuses && !hasEvent(step, 'promised')) || parts.some((part) => part.compactedBelow > slot)) return [];
    const votes = Array.from(this.#ownVotes, ([at, proposal]) => ({ slot: at, proposal }))
      .filter((vote) => vote.slot >= slot)
      .sort((one, other) => one.slot - other.slot);
    if (votes.some(({ proposal }) => changesMembers(proposal))) return [];
    const reported = parts.flatMap(({ pvalues }) => pvalues);
    const move = refuses ? 'refuse' : 'promise';
    return [{ rule: 'promise', promised: this.#promises.highest, ballot, slot, votes, move, reported }];
  }

  #readAccept({ ballot, first: slot, values }: MessageOf<'slot-accept'>, step: StepRecord): readonly Situation[] {
    const proposal = { ballot, value: values[0] ?? noOp };
    const earlier = this.#ownVotes.get(slot) ?? null;
    // For a slot whose decision the replica knows, its vote no longer matters.
    if (isSameBallot(earlier?.ballot ?? null, ballot) || this.#isDecided(slot) || changesMembers(proposal)) return [];
    const refuses = this.#isNewRefusal(ballot, `accept ${slot}`, step);
    if (!refuses && findSentMessage(step, 'slot-accepted')?.first !== slot) return [];
    const move = refuses ? 'refuse' : 'vote';
    return [{ rule: 'vote', promised: this.#promises.highest, slot, earlier, proposal, move }];
  }

  #keepPromisePart(from: NodeId, message: MessageOf<'slot-promise'>): void {
    const known = this.#promiseParts.get(from) ?? [];
    if (!isSameBallot(message.ballot, this.#ballot) || known.length === known[0]?.parts) return;
    const others = known.filter(
      (each) => each.stateVersion === message.stateVersion && each.from === message.from && each.part !== message.part,
    );
    this.#promiseParts.set(from, [...others, message]);
  }

  /** The slots that a new leader fills at once, and the one after them if it lies behind all reported votes. */
  #readTakeover({ node: leader, effects }: StepRecord): readonly Situation[] {
    const won = effects.find((effect) => effect.type === 'adopted');
    if (won === undefined) return [];
    const parts = [...this.#promiseParts.values()].flat();
    if (parts.some(({ compactedBelow }) => compactedBelow > won.from)) return [];
    const proposed = effects.filter((effect) => effect.type === 'propose');
    const next = slotPlus(won.from, proposed.length);
    const isRestEmpty = parts.every(({ pvalues }) => pvalues.every(({ slot }) => slot < next));
    const slots = proposed.map(({ decree, proposal, adoptedFrom }) => ({
      slot: decree,
      adopted: adoptedFrom && { ballot: adoptedFrom, value: proposal.value },
    }));
    return [...slots, ...(isRestEmpty ? [{ slot: next, adopted: null }] : [])].flatMap(({ slot, adopted }) => {
      const { members = [], quorums } = this.#configurationAt(slot) ?? {};
      const reports = this.#reportsFor(slot).filter(({ from }) =>
        members.some(({ node, seat }) => node === from && won.promises.includes(seat)),
      );
      // With more promises than a quorum, its own included, Paxos would allow the leader to choose among them.
      const isOneQuorum =
        reports.length === quorums?.phase1 &&
        reports.length === won.promises.length &&
        reports.some(({ from }) => from === leader);
      if (!isOneQuorum || this.#isDecided(slot) || reports.some(({ vote }) => vote && changesMembers(vote))) return [];
      const move = adopted === null ? 'free' : 'adopt';
      return { rule: 'fill', ballot: won.ballot, slot, own: null, reports, ownPromise: null, move, adopted };
    });
  }

  #readVote(from: NodeId, ballot: Ballot, slot: Slot, { node, input, effects }: StepRecord): readonly Situation[] {
    const tally = this.#tallies.get(slot);
    const configuration = this.#configurationAt(slot);
    if (tally === undefined || configuration === undefined || !isSameBallot(tally.proposal.ballot, ballot)) return [];
    const disk = 'disk' in input ? input.disk : undefined;
    const isMember = configuration.members.some((each) => each.node === from && (from === node || each.disk === disk));
    const { votes: earlier, proposal } = tally;
    if (!isMember || earlier.some((each) => each.from === from)) return [];
    const newest = { from, vote: proposal };
    tally.votes = [...earlier, newest];
    if (this.#isDecided(slot) || changesMembers(proposal)) return [];
    const move = effects.some((effect) => effect.type === 'decide' && effect.decree === slot) ? 'decide' : 'wait';
    const quorum = configuration.quorums.phase2;
    // Paxos would allow the leader to count its own vote at once, and the votes that the promises have reported.
    const known = [...tally.votes, { from: node, vote: this.#ownVotes.get(slot) ?? null }, ...this.#reportsFor(slot)];
    if (move === 'wait' && hasQuorumInOneBallot(known, quorum)) return [];
    return [{ rule: 'learn', slot, quorum, earlier, newest, move }];
  }

  #reportsFor(slot: Slot): readonly ReportedVote[] {
    return Array.from(this.#promiseParts, ([from, parts]) => ({
      from,
      vote: parts.flatMap(({ pvalues }) => pvalues).find((each) => each.slot === slot)?.proposal ?? null,
    }));
  }

  /** Only the first decision of a step: what becomes of the others depends on it. */
  #readDecision({ effects }: StepRecord): readonly Situation[] {
    const decisions = effects.filter((effect) => effect.type === 'decide');
    const [first] = decisions.sort((one, other) => one.decree - other.decree);
    // A no-op could be executed at any time.
    if (first === undefined || first.proposal.value === noOp || changesMembers(first.proposal)) return [];
    const { decree: slot, proposal } = first;
    const move = effects.some((effect) => effect.type === 'applied' && effect.decree === slot) ? 'execute' : 'wait';
    if (!this.#knowsMembers) return [];
    const [laterSlot = null] = [...this.#waiting].find(([at, value]) => at > slot && value !== noOp) ?? [];
    return [{ rule: 'execute', slot, value: proposal.value, executedBelow: this.#executedBelow, laterSlot, move }];
  }

  #isDecided(slot: Slot): boolean {
    return slot < this.#executedBelow || this.#waiting.has(slot);
  }

  #configurationAt(slot: Slot): MemberConfiguration | undefined {
    return [...this.configurations.values()].sort((a, b) => a.number - b.number).findLast(({ from }) => from <= slot);
  }
}

const changesMembers = ({ value }: Proposal): boolean =>
  commandsOf(value)?.some(({ operation }) => isMembersOperation(operation)) === true;
