/** Formats proposals, lists, nodes and numbers for all texts that users read. */
import type { BallotFormatter, NodeId, Proposal } from '../../paxos/ballot.js';
import type { PlanValueInput, Effect } from '../../paxos/effect.js';
import { type QuorumSizes, quorumsIntersect } from '../../paxos/quorum.js';

/** Formats ballot and value, as in "1.p0 = 55". */
export const formatProposal = (proposal: Proposal, ballotText: BallotFormatter): string =>
  `${ballotText(proposal.ballot)} = ${proposal.value}`;

/** Quotes a value that reads like words of the sentence, such as "right" or "two words". Leaves 55, x and Alien. */
export const valueWords = (value: string): string =>
  /^\p{Ll}{2,}$|\s/u.test(value) ? quotedUnlessNumber(value) : value;

/** Quotes a value unless it is a number, so that the value is not mistaken for a word of the sentence around it. */
export const quotedUnlessNumber = (value: string): string =>
  /^\d+$/.test(value) ? value : value.includes('"') ? `'${value}'` : `"${value}"`;

/** Formats a proposal for use in a sentence, as in "55 in ballot 1.p0". */
export const proposalWords = ({ ballot, value }: Proposal, ballotText: BallotFormatter): string =>
  `${valueWords(value)} in ballot ${ballotText(ballot)}`;

export const plannedValueText = ({ decree, value }: PlanValueInput): string =>
  `is told to submit ${value === null ? 'nothing' : valueWords(value)} in decree ${decree}`;

/** Formats a list, as in "a3", "a3 and a4" or "a3, a4 and a5". */
export function formatList(words: readonly string[]): string {
  if (words.length < 2) return words[0] ?? '';
  return `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}

/** Returns the labels of the nodes in the order of their ids, as in "a3 and a4". */
export function formatNodes(nodes: Iterable<NodeId>, label: (node: NodeId) => string): string {
  return formatList([...nodes].sort((a, b) => a - b).map(label));
}

/** Formats the groups of a partition, as in "the groups {p0, a3} and {p1, a4}". */
export function formatGroups(groups: readonly (readonly NodeId[])[], label: (node: NodeId) => string): string {
  const texts = groups.map(
    (group) =>
      `{${group
        .toSorted((a, b) => a - b)
        .map(label)
        .join(', ')}}`,
  );
  return `the groups ${formatList(texts)}`;
}

/** Formats a whole number with separated thousands. The result is the same in every locale. */
export const formatThousands = (count: number): string => String(count).replace(/\B(?=(?:\d{3})+$)/g, ',');

/** Formats a time in seconds, as in "1.250". */
export const formatSeconds = (ms: number): string => (ms / 1_000).toFixed(3);

/** Formats a time as the header's clock shows it, as in "1:07". */
export function formatClock(elapsedMs: number): string {
  const seconds = Math.floor(elapsedMs / 1_000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}

/** The same clock to the millisecond, as in "1:07.250". */
export function formatExactClock(ms: number): string {
  const whole = Math.max(0, Math.round(ms));
  return `${formatClock(whole)}.${String(whole % 1_000).padStart(3, '0')}`;
}

/** Formats a quantity with its noun, as in "1 record" or "3 records". */
export const formatQuantity = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

export const formatMegabytes = (bytes: number): string => `${formatThousands(Math.ceil(bytes / 1_000_000))} MB`;

/** Returns a text such as "1 slot" or "1,204 slots". */
export const formatCount = (count: number, noun: string): string =>
  `${formatThousands(count)} ${noun}${count === 1 ? '' : 's'}`;

/**
 * Says why a leader delays a membership change. The nodes in `silent` are not answering, and without them the new
 * members would lack a quorum. The caller adds the leader's name.
 */
export function memberChangeBlockedText(operation: string, silent: readonly string[]): string {
  const isOne = silent.length === 1;
  const until = isOne ? `${silent[0]} answers` : `more nodes answer (${formatList(silent)} are silent)`;
  const why = 'Otherwise the change would leave too few reachable members for a quorum';
  return `delays the command "${operation}" until ${until}. ${why}`;
}

/**
 * Says why a membership change is not complete: the nodes in `leaving` must keep running until the nodes in `lacking`
 * have the whole replicated log. The caller adds the leader's name.
 */
export function memberChangeIncompleteText(leaving: readonly string[], lacking: readonly string[]): string {
  // Do not advise the user to keep an old member running if its old disk is gone. A node that has rejoined with a new
  // disk appears in both `leaving` and `lacking`.
  const needed = leaving.filter((name) => !lacking.includes(name));
  const removed = `the old ${needed.length === 1 ? 'member' : 'members'} ${formatList(needed)}`;
  const advice = needed.length === 0 ? '' : `. Until the change is complete, ${removed} must keep running`;
  const why = `A quorum of the new members must first have the whole log (not yet confirmed by ${formatList(lacking)})`;
  return `cannot complete the membership change yet. ${why}${advice}`;
}

/** Returns "a quorum needs 2 of them", or "flexible quorums: phase 1 needs 4 members, and phase 2 needs 2". */
export const quorumSizesText = ({ phase1, phase2 }: QuorumSizes): string =>
  phase1 === phase2
    ? `a quorum needs ${phase1} of them`
    : `flexible quorums: phase 1 needs ${formatQuantity(phase1, 'member')}, and phase 2 needs ${phase2}`;

/** Returns a text such as "1st", "2nd" or "11th". */
export function formatOrdinal(count: number): string {
  const isTeen = Math.floor(count / 10) % 10 === 1;
  return `${count}${isTeen ? 'th' : (['th', 'st', 'nd', 'rd'][count % 10] ?? 'th')}`;
}

/** Returns "restarts" for the first restart, and later a text such as "restarts for the 2nd time". */
export const restartText = (incarnation: number): string =>
  incarnation <= 2 ? 'restarts' : `restarts for the ${formatOrdinal(incarnation - 1)} time`;

/** Returns a text such as "nobody knows it", "Ann and Cay know it" or "all know it". */
export function knownByText(names: readonly string[], everybody: number): string {
  if (names.length === 0) return 'nobody knows it';
  if (names.length === everybody) return 'all know it';
  return `${formatList(names)} ${names.length === 1 ? 'knows' : 'know'} it`;
}

/** Returns a text such as "2 of the 3 are a quorum, and any two quorums have a member in common". */
export function quorumWords(quorum: number, acceptors: number): string {
  const size = `${quorum} of the ${acceptors} ${quorum === 1 ? 'is' : 'are'} a quorum`;
  if (quorumsIntersect({ phase1: quorum, phase2: quorum }, acceptors)) {
    return `${size}, and any two quorums have a member in common`;
  }
  return (
    `a quorum needs only ${quorum} of the ${acceptors} votes. That is too few: two quorums with no member in ` +
    'common could choose different values'
  );
}

const shownValuesMax = 3;

/** Lists the first few values, and says how many more there are. */
export function formatFirstValues(values: readonly string[]): string {
  const more = values.length - shownValuesMax;
  const shown = values.slice(0, shownValuesMax).join(', ');
  return more > 0 ? `${shown} and ${more} more` : shown;
}

/** Quotes words for a POSIX shell. */
export const shellQuoted = (words: readonly string[]): string =>
  words.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)).join(' ');

/** A decision without a slot is one in slot 0. */
export const decisionWords = ({ decree, proposal }: Effect & { type: 'decide' }): string =>
  `decides ${proposal.value}${decree === 0 ? '' : ` in slot ${decree}`}`;
