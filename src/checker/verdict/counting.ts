/** Which votes and promises count, and the words for those that do not. Violations and certificates share both. */
import { type Ballot, compareBallots, type NodeId, type Proposal } from '../../paxos/ballot.js';
import type { Effect } from '../../paxos/effect.js';
import { formatList } from '../../views/words/words.js';

/** Why a vote or a promise that was sent does not count toward a quorum. */
export type DiscountReason =
  /** The vote is feigned: see `isFeigned`. */
  | 'refused'
  /** Only with slots, where a member is a node with one disk. */
  | 'lost-disk'
  | 'not-member'
  /** A promise in several messages, of which some had not arrived. */
  | 'incomplete';

export type Discounted = { readonly acceptor: NodeId; readonly reason: DiscountReason };

/**
 * A vote counts once it is stored or sent. The exception is a new vote that a step sends below the acceptor's promise,
 * without any write: the acceptor has refused the value, and only says otherwise.
 */
export const isFeigned = (ballot: Ballot, promised: Ballot | null, effects: readonly Effect[]): boolean =>
  promised !== null && compareBallots(ballot, promised) < 0 && effects.every(({ type }) => type !== 'persist');

/** Returns a clause that can follow "because". `who` is a list of labels. */
export function discountReasonText(reason: DiscountReason, who: readonly string[]): string {
  const names = formatList(who);
  const isOne = who.length === 1;
  switch (reason) {
    case 'refused':
      return `${names} had promised a higher ballot, and did not accept the value`;
    case 'lost-disk':
      return `${names} had lost ${isOne ? 'its disk' : 'their disks'}`;
    case 'not-member':
      return `${names} ${isOne ? 'is not a member' : 'are not members'} for this slot`;
    case 'incomplete':
      return `only a part of ${isOne ? 'it' : 'each'} had arrived`;
  }
}

/** Returns a sentence for each reason, such as "The vote from a3 does not count, because a3 had lost its disk". */
export function discountSentences(
  noun: 'vote' | 'promise',
  discounted: readonly Discounted[],
  label: (node: NodeId) => string,
): readonly string[] {
  return [...new Set(discounted.map(({ reason }) => reason))].map((reason) => {
    const senders = discounted.filter((each) => each.reason === reason).map(({ acceptor }) => acceptor);
    const who = senders.sort((a, b) => a - b).map(label);
    const subject = who.length === 1 ? `${noun} from ${who[0]} does` : `${noun}s from ${formatList(who)} do`;
    return `The ${subject} not count, because ${discountReasonText(reason, who)}`;
  });
}

/**
 * Whether promises with these `reports` allow the proposal of `value`. The proposer may pick any quorum of them. If
 * those report votes, the one with the highest ballot must be for `value`.
 */
export function isProposalAllowed(reports: readonly (Proposal | null)[], value: string, quorum: number): boolean {
  let cut: Ballot | null = null;
  for (const report of reports) {
    if (report?.value === value && (cut === null || compareBallots(report.ballot, cut) > 0)) cut = report.ballot;
  }
  let members = 0;
  for (const report of reports) {
    if (report === null || (cut !== null && compareBallots(report.ballot, cut) <= 0)) members++;
  }
  return members >= quorum;
}
