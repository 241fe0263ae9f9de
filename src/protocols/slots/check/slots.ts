/**
 * Stores what the trace shows about each slot. Recent slots keep everything. Older slots keep only the value's digest,
 * the ballot that chose it, and the history hash (a hash of the log up to that slot). That is enough to check a lagging
 * replica. The oldest slots are forgotten, to bound memory.
 */
import { type Ballot, type NodeId, type Slot, compareBallots } from '../../../paxos/ballot.js';
import { digestOfText, emptyHistoryHash, extendHistoryHash } from '../../../paxos/encoding/digest.js';
import {
  type EvidenceRecord,
  type Violations,
  evidence,
  compactEvidence,
  slotProposalText,
} from '../../../checker/verdict/violations.js';
import { type Acceptor, type Configurations, countMemberVotes } from './acceptors.js';
import { keepNewest } from '../../../collections/update.js';
import { formatList } from '../../../views/words/words.js';
import type { Evidence } from '../../../checker/verdict/verdict.js';

/**
 * A value that was proposed in one ballot and slot, and the acceptors that have stored or sent a vote for it. Only the
 * votes of the slot's members count. A ballot that is used for two values has two candidates.
 */
export type Candidate = {
  readonly ballot: Ballot;
  readonly digest: number;
  readonly origin: EvidenceRecord;
  readonly voters: Acceptor[];
  /** The record of each vote: `votes[i]` is that of `voters[i]`. */
  readonly votes: EvidenceRecord[];
  /** The length of `voters` when the value was chosen, or else now. Violation messages name only these first voters. */
  votesUntilChosen: number;
  /** Whether we have checked this proposal against phase 1. Also true if the trace shows too little for the check. */
  isProposalJudged: boolean;
  /** Whether a quorum accepted this value after another one was chosen in the slot. */
  isChosenToo?: true;
  /** Whether a node took the value as chosen in this ballot while the slot had no chosen value. */
  isTakenAsChosen?: true;
};

export type SlotHistory = {
  readonly slot: Slot;
  readonly candidates: Candidate[];
  /** The first proposal that a quorum accepted. */
  chosen: Candidate | null;
  /** The first replica that reported the slot as applied, with the digest of the value. */
  firstAppliedBy: { readonly digest: number; readonly node: NodeId; readonly origin: EvidenceRecord } | null;
  /** A hash of the log up to and including this slot; null if unknown. */
  historyHash: number | null;
  historyOrigin: EvidenceRecord | null;
  /** The first value whose full text we saw in this slot, or null. `textDigest` is its digest. */
  valueText: string | null;
  textDigest: number;
  otherValueTexts: Map<number, string> | null;
};

/** What we keep of an old slot after its proposals and votes are dropped. */
type RetiredSlot = { readonly digest: number; readonly historyHash: number; readonly chosenIn: Ballot | null };

/** The `SlotHistory`, with all proposals and votes, is kept for this many slots below the highest applied one. */
const liveSlotsMax = 4_096;
/**
 * The votes for an applied slot may reach the trace late. While votes are missing, we keep the `SlotHistory` until the
 * log has grown by this many extra slots. Even at top throughput, that takes a few seconds.
 */
const unchosenSlotsMax = 64 * liveSlotsMax;
/** Of slots that the checker has executed, so many characters are kept. A violation names older values by checksum. */
export const executedTextLengthMax = 4_000_000;
export const slotsPerChunk = 1_024;
/** Maximum number of chunks that store the hashes of old slots. They hold about a million slots, in 10 MB. */
export const retiredChunksMax = 1_024;

type RetiredSlots = {
  readonly digests: Uint32Array;
  readonly historyHashes: Uint32Array;
  /** For each slot, its place in `ballots`, counted from 1. It is 0 if the slot is not retired. */
  readonly ballotPlaces: Uint16Array;
  readonly ballots: (Ballot | null)[];
};

export class SlotLedger {
  readonly #whole = new Map<number, SlotHistory>();
  readonly #chunks = new Map<number, RetiredSlots>();
  /** Slots below this one are forgotten. */
  #floor = 0;
  /** The executed slots that have their text, oldest first. */
  readonly #executed: { readonly slot: number; readonly length: number }[] = [];
  #executedLength = 0;

  /** Returns the history of a slot, and creates it if necessary. Returns null if the slot was forgotten. */
  historyOf(slot: Slot): SlotHistory | null {
    const known = this.#whole.get(slot);
    if (known !== undefined) return known;
    if (slot < this.#floor) return null;
    const history: SlotHistory = {
      slot,
      candidates: [],
      chosen: null,
      firstAppliedBy: null,
      historyHash: null,
      historyOrigin: null,
      valueText: null,
      textDigest: 0,
      otherValueTexts: null,
    };
    this.#whole.set(slot, history);
    return history;
  }

  findHistory(slot: number): SlotHistory | null {
    return this.#whole.get(slot) ?? null;
  }

  /** Every node reports the same text for a slot, and comparing it is faster than hashing it again. */
  digestOf(slot: number, text: string): number {
    const history = this.#whole.get(slot);
    return history?.valueText === text ? history.textDigest : digestOfText(text);
  }

  /** Notes that the slot's text, of this length, is needed only to word a violation. */
  recordExecuted(slot: number, length: number): void {
    this.#executed.push({ slot, length });
    this.#executedLength += length;
    while (this.#executedLength > executedTextLengthMax || this.#executed.length > 2 * liveSlotsMax) {
      const oldest = this.#executed.shift();
      if (oldest === undefined) return;
      this.#executedLength -= oldest.length;
      const history = this.#whole.get(oldest.slot);
      if (history !== undefined) history.valueText = null;
    }
  }

  liveHistories(): Iterable<SlotHistory> {
    return this.#whole.values();
  }

  retiredSlot(slot: number): RetiredSlot | null {
    const chunk = this.#chunks.get(Math.floor(slot / slotsPerChunk));
    const at = slot % slotsPerChunk;
    const chosenIn = chunk?.ballots[(chunk.ballotPlaces[at] ?? 0) - 1];
    if (chunk === undefined || chosenIn === undefined) return null;
    return { digest: chunk.digests[at] ?? 0, historyHash: chunk.historyHashes[at] ?? 0, chosenIn };
  }

  isForgotten(slot: number): boolean {
    return slot < this.#floor && !this.#whole.has(slot) && this.retiredSlot(slot) === null;
  }

  /** Returns the hash of the log before `slot`; null if it is unknown. */
  historyHashBelow(slot: number): number | null {
    if (slot === 0) return emptyHistoryHash;
    return this.#whole.get(slot - 1)?.historyHash ?? this.retiredSlot(slot - 1)?.historyHash ?? null;
  }

  /** Drops the histories of slots far below `highestApplied`. */
  retireSlots(highestApplied: number): void {
    const floor = highestApplied - liveSlotsMax;
    // For speed, histories are dropped in batches of at least 1,024. Most calls return here.
    if (floor < this.#floor + 1_024) return;
    const old = [...this.#whole.values()].filter(({ slot, firstAppliedBy, chosen }) => {
      const isUnsettled = firstAppliedBy !== null && chosen === null;
      return slot < (isUnsettled ? floor - unchosenSlotsMax : floor);
    });
    for (const history of old.sort((one, other) => one.slot - other.slot)) this.#retire(history);
    this.#floor = floor;
  }

  /** A chosen slot may have no report of being applied: one replica was killed, and the others got its snapshot. */
  #retire({ slot, firstAppliedBy, historyHash, chosen }: SlotHistory): void {
    this.#whole.delete(slot);
    const digest = (firstAppliedBy ?? chosen)?.digest;
    if (digest === undefined) return;
    const below = this.historyHashBelow(slot);
    const hash = historyHash ?? (below === null ? null : extendHistoryHash(below, digest));
    if (hash !== null) this.#keep(slot, { digest, historyHash: hash, chosenIn: chosen?.ballot ?? null });
  }

  #keep(slot: number, { digest, historyHash, chosenIn }: RetiredSlot): void {
    const number = Math.floor(slot / slotsPerChunk);
    let chunk = this.#chunks.get(number);
    if (chunk === undefined) {
      chunk = {
        digests: new Uint32Array(slotsPerChunk),
        historyHashes: new Uint32Array(slotsPerChunk),
        ballotPlaces: new Uint16Array(slotsPerChunk),
        ballots: [],
      };
      this.#chunks.set(number, chunk);
      keepNewest(this.#chunks, retiredChunksMax);
    }
    const at = slot % slotsPerChunk;
    chunk.digests[at] = digest;
    chunk.historyHashes[at] = historyHash;
    const last = chunk.ballots.at(-1) ?? null;
    if (last === null || chosenIn === null || compareBallots(last, chosenIn) !== 0) chunk.ballots.push(chosenIn);
    chunk.ballotPlaces[at] = chunk.ballots.length;
  }
}

/** A plain loop is used for speed, since this function runs for every vote. */
export function findCandidate({ candidates }: SlotHistory, ballot: Ballot, digest: number): Candidate | null {
  for (const candidate of candidates)
    if (candidate.digest === digest && compareBallots(candidate.ballot, ballot) === 0) return candidate;
  return null;
}

/** Whether the acceptor has voted in this ballot for the value with this digest, or for any if that is undefined. */
export function hasVoted(history: SlotHistory, acceptor: Acceptor, ballot: Ballot, digest?: number): boolean {
  for (const candidate of history.candidates) {
    const isOfValue = digest === undefined || candidate.digest === digest;
    if (isOfValue && compareBallots(candidate.ballot, ballot) === 0 && candidate.voters.includes(acceptor)) return true;
  }
  return false;
}

/** A vote in a log names no value. Returns the digest that it stands for, unless the ballot has none or several. */
export function soleDigestAt({ candidates }: SlotHistory, ballot: Ballot): number | undefined {
  const inBallot = candidates.filter((candidate) => compareBallots(candidate.ballot, ballot) === 0);
  return inBallot.length === 1 ? inBallot[0]?.digest : undefined;
}

/** Whether a quorum has accepted this value in the slot, as the first one or not. */
export const isChosen = ({ chosen, candidates }: SlotHistory, digest: number): boolean =>
  chosen?.digest === digest || candidates.some((each) => each.isChosenToo === true && each.digest === digest);

/** Cites the record of the acceptor's vote for the candidate. */
export function voteEvidence(
  { slot }: SlotHistory,
  { origin, voters, votes }: Candidate,
  acceptor: Acceptor,
  text: string,
): Evidence {
  const vote = votes[voters.indexOf(acceptor)] ?? origin;
  return evidence(vote, text, { slot, nodes: [acceptor.node] });
}

export function recordValueText(history: SlotHistory, digest: number, text: string): void {
  if (history.valueText === null) {
    history.valueText = text;
    history.textDigest = digest;
  } else if (history.textDigest !== digest) {
    history.otherValueTexts ??= new Map();
    history.otherValueTexts.set(digest, text);
  }
}

/** Returns the text of a value; null if only its digest is known. */
export function valueTextOf(history: SlotHistory, digest: number): string | null {
  if (history.valueText !== null && history.textDigest === digest) return history.valueText;
  return history.otherValueTexts?.get(digest) ?? null;
}

// Finds the chosen value of each slot: the value that a phase-2 quorum of the slot's configuration accepted in one
// ballot. Checks three invariants in "Paxos Made Moderately Complex":
//
// - R1 (agreement): a slot has at most one chosen value.
// - C1: a ballot has at most one value per slot.
// - C2: once a value is chosen, all higher ballots have the same value in that slot.

export class ChosenValues {
  /**
   * We know the configuration of every slot below this one. A membership change in slot s takes effect in slot s +
   * `window`. So we know the configurations for `window` slots beyond the applied ones.
   */
  #configurationsKnownBelow = 0;

  /** `onChosen` is called when a slot's value is chosen. `recountVotesFromSlot` may call it again for that slot. */
  constructor(
    private readonly violations: Violations,
    private readonly slots: SlotLedger,
    private readonly configurations: Configurations,
    private readonly onChosen: (history: SlotHistory) => void,
  ) {}

  /** Records that we know which configuration applies to each slot below `slot`. */
  markConfigurationsKnownBelow(slot: number): void {
    if (slot > this.#configurationsKnownBelow) this.#configurationsKnownBelow = slot;
  }

  /** Returns the `Candidate` that collects the votes for this value in this ballot, and creates it if necessary. */
  getOrAddCandidate(history: SlotHistory, ballot: Ballot, digest: number, origin: EvidenceRecord): Candidate {
    const known = findCandidate(history, ballot, digest);
    if (known !== null) return known;
    const candidate: Candidate = {
      ballot,
      digest,
      origin: compactEvidence(origin),
      voters: [],
      votes: [],
      votesUntilChosen: 0,
      isProposalJudged: false,
    };
    const rival = history.candidates.find((each) => compareBallots(each.ballot, ballot) === 0);
    history.candidates.push(candidate);
    if (rival !== undefined) this.#reportSecondValue(history, rival, candidate);
    if (history.chosen !== null) this.#judgeHigherBallot(history, history.chosen, candidate);
    return candidate;
  }

  #reportSecondValue(history: SlotHistory, first: Candidate, second: Candidate): void {
    const words = `${this.#words(history, first.digest)} and ${this.#words(history, second.digest)}`;
    this.violations.addViolation(
      'one-value-per-ballot',
      `ballot ${this.violations.ballotText(first.ballot)} is used for two values in slot ${history.slot}: ${words}`,
      this.#proposalEvidence(history, first),
      this.#proposalEvidence(history, second),
    );
  }

  /** Checks C1 and C2 in a slot whose history was dropped. A deposed leader may still propose there, in a lower ballot. */
  judgeRetiredSlot(slot: Slot, { ballot, digest, origin }: Pick<Candidate, 'ballot' | 'digest' | 'origin'>): void {
    const retired = this.slots.retiredSlot(slot);
    if (retired === null || retired.chosenIn === null || retired.digest === digest) return;
    const order = compareBallots(ballot, retired.chosenIn);
    if (order < 0) return;
    const { violations } = this;
    const what = slotProposalText(violations.batchOrDigestText(digest, null), slot, violations.ballotText(ballot));
    const value = violations.batchOrDigestText(retired.digest, null);
    const chosen = `${value} was chosen in ballot ${violations.ballotText(retired.chosenIn)}`;
    violations.addViolation(
      order === 0 ? 'one-value-per-ballot' : 'safe-at',
      `a leader proposes ${what}, although ${chosen}`,
      evidence(origin, `long before, ${chosen}`),
      evidence(origin, `a leader proposed ${what}`, { slot }),
    );
  }

  recordVote(history: SlotHistory, candidate: Candidate, acceptor: Acceptor, origin: EvidenceRecord): void {
    const { voters } = candidate;
    if (voters.includes(acceptor)) return;
    voters.push(acceptor);
    candidate.votes.push(compactEvidence(origin));
    if (history.chosen === candidate) return;
    candidate.votesUntilChosen = voters.length;
    this.recheckCandidates(history);
  }

  #markChosenIfQuorum(history: SlotHistory, candidate: Candidate): void {
    const { slot } = history;
    if (slot >= this.#configurationsKnownBelow) return;
    const lists = this.configurations.configurationsAt(slot);
    if (!lists.some((list) => countMemberVotes(list, candidate.voters) >= list.quorums.phase2)) return;
    const { chosen } = history;
    if (chosen === null) {
      history.chosen = candidate;
      this.onChosen(history);
      for (const other of history.candidates) this.#judgeHigherBallot(history, candidate, other);
    } else if (chosen.digest !== candidate.digest && candidate.isChosenToo !== true) {
      candidate.isChosenToo = true;
      const words = `${this.#words(history, chosen.digest)} and ${this.#words(history, candidate.digest)}`;
      const text = `two different values are chosen in slot ${slot}: ${words}`;
      const first = this.quorumEvidence(history, chosen);
      const second = this.quorumEvidence(history, candidate);
      this.violations.addViolation('agreement', text, first, second);
    }
  }

  /** Recounts the votes for each proposal, since votes may have arrived before the slot's configuration was known. */
  recheckCandidates(history: SlotHistory): void {
    for (const candidate of history.candidates)
      if (history.chosen !== candidate) this.#markChosenIfQuorum(history, candidate);
  }

  /** Recounts the votes from slot `from` on, since a configuration that was reported late may change the quorum. */
  recountVotesFromSlot(from: Slot): void {
    for (const history of this.slots.liveHistories()) {
      if (history.slot < from) continue;
      const { chosen } = history;
      history.chosen = null;
      if (chosen !== null) this.#markChosenIfQuorum(history, chosen);
      this.recheckCandidates(history);
    }
  }

  quorumEvidence(history: SlotHistory, candidate: Candidate): Evidence {
    const { ballot, digest, origin, voters, votes, votesUntilChosen } = candidate;
    const nodes = voters.slice(0, votesUntilChosen).map(({ node }) => node);
    const who = formatList(nodes.map((node) => this.violations.label(node)));
    const what = `${this.#words(history, digest)} in ballot ${this.violations.ballotText(ballot)}`;
    return evidence(
      votes[votesUntilChosen - 1] ?? origin,
      voters.length === 0 ? `no acceptor had accepted ${what}` : `${who} had accepted ${what}`,
      { slot: history.slot, nodes },
    );
  }

  /** Checks that once a value is chosen, every higher ballot has the same value (invariant C2 above). */
  #judgeHigherBallot(history: SlotHistory, chosen: Candidate, other: Candidate): void {
    if (other.digest === chosen.digest || compareBallots(other.ballot, chosen.ballot) <= 0) return;
    const lowerBallot = this.violations.ballotText(chosen.ballot);
    const lower = `${this.#words(history, chosen.digest)} was chosen in the lower ballot ${lowerBallot}`;
    const second = this.#proposalEvidence(history, other);
    this.violations.addViolation(
      'safe-at',
      `${second.text}, although ${lower}`,
      this.quorumEvidence(history, chosen),
      second,
    );
  }

  #proposalEvidence(history: SlotHistory, { ballot, digest, origin }: Candidate): Evidence {
    const what = `ballot ${this.violations.ballotText(ballot)} was used for ${this.#words(history, digest)}`;
    return evidence(origin, `${what} in slot ${history.slot}`, { slot: history.slot });
  }

  #words(history: SlotHistory, digest: number): string {
    return this.violations.batchOrDigestText(digest, valueTextOf(history, digest));
  }
}
