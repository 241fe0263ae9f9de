/**
 * Checks properties on the histories of nodes. A node's history records its past promises, votes, proposals and
 * decisions. The history is stored separately from the node's state, because the checks need it even after a crash has
 * made the node forget.
 */
import {
  type Ballot,
  type BallotFormatter,
  compareBallots,
  isSameProposal,
  type NodeId,
  type Proposal,
} from '../../../../paxos/ballot.js';
import { type Effect, isSingleDecreeRecord, type PersistRecord } from '../../../../paxos/effect.js';
import type { Message } from '../../../../paxos/message.js';
import { isFeigned } from '../../../../checker/verdict/counting.js';
import type { Finding } from '../../../../sim/explore/search.js';
import { formatQuantity } from '../../../../views/words/words.js';
import { labelOf } from '../../../../paxos/configuration.js';
import type { ClusterLayout } from '../../../../paxos/layout.js';
import { majorityQuorums } from '../../../../paxos/quorum.js';

/** The history of a node. Each list is sorted by ballot, without duplicates. */
export type NodeHistory = {
  /** Highest ballot that the node promised, on disk or in a message. */
  readonly promised: Ballot | null;
  /** Proposals that the node voted for, on disk or in a message. */
  readonly votes: readonly Proposal[];
  /** Proposals that the node sent to acceptors. */
  readonly proposals: readonly Proposal[];
  /** Proposals that the node considered chosen or decided. */
  readonly decisions: readonly Proposal[];
};

export type HistoryWithFindings = { readonly history: NodeHistory; readonly findings: readonly Finding[] };

export const emptyHistory: NodeHistory = { promised: null, votes: [], proposals: [], decisions: [] };

/**
 * Adds one step to a history. The step's disk writes are added before its other effects, since a node syncs its writes
 * before it sends any message.
 */
export function historyAfterStep(
  before: NodeHistory,
  effects: readonly Effect[],
  ballotText: BallotFormatter,
): HistoryWithFindings {
  const findings: Finding[] = [];
  let history = before;
  for (const effect of effects)
    if (effect.type === 'persist') history = historyAfterPersist(history, effect.record, findings, ballotText);
  for (const effect of effects) {
    if (effect.type === 'send') history = historyAfterSend(history, effect.message, effects, findings, ballotText);
    if (effect.type === 'chosen' || effect.type === 'decide')
      history = historyAfterDecision(history, effect.proposal, findings);
  }
  return { history, findings };
}

/** Checks that a restarted node's disk still holds the node's highest promise and its latest vote. */
export function findingsOfRestart(
  { promised, votes }: NodeHistory,
  disk: DurableBallots,
  ballotText: BallotFormatter,
): readonly Finding[] {
  const last = votes.at(-1);
  const findings: Finding[] = [];
  if (isLowerBallot(disk.promised, promised)) {
    const text = `restarted and forgot that it had promised ballot ${optionalBallotText(promised, ballotText)}`;
    findings.push({ property: 'promise-monotone', text });
  }
  if (last === undefined || !isLowerBallot(disk.accepted, last.ballot)) return findings;
  const rule = 'An acceptor must remember its votes as well as its promises';
  const text = `restarted and forgot that it had accepted ${proposalText(last, ballotText)}. ${rule}`;
  return [...findings, { property: 'accept-respects-promise', text }];
}

/** The highest ballots that a disk holds as promised and as accepted. */
export type DurableBallots = { readonly promised: Ballot | null; readonly accepted: Ballot | null };

export function durableBallotsOf(records: readonly PersistRecord[]): DurableBallots {
  let promised: Ballot | null = null;
  let accepted: Ballot | null = null;
  for (const record of records) {
    const ballot =
      record.type === 'accepted' ? record.proposal.ballot : record.type === 'promised' ? record.ballot : null;
    if (isLowerBallot(promised, ballot)) promised = ballot;
    if (record.type === 'accepted' && isLowerBallot(accepted, ballot)) accepted = ballot;
  }
  return { promised, accepted };
}

function historyAfterPersist(
  facts: NodeHistory,
  record: PersistRecord,
  findings: Finding[],
  ballotText: BallotFormatter,
): NodeHistory {
  if (!isSingleDecreeRecord(record)) return facts;
  switch (record.type) {
    case 'promised':
      return historyAfterPromise(facts, record.ballot, findings, ballotText);
    case 'accepted':
      return historyAfterVote(facts, record.proposal, findings, ballotText);
    case 'decided':
      return historyAfterDecision(facts, record.proposal, findings);
    case 'round':
      return facts;
  }
}

function historyAfterVote(
  facts: NodeHistory,
  proposal: Proposal,
  findings: Finding[],
  ballotText: BallotFormatter,
): NodeHistory {
  const isBelow = isLowerBallot(proposal.ballot, facts.promised);
  if (isBelow) {
    const promised = optionalBallotText(facts.promised, ballotText);
    const text = `accepts ${proposalText(proposal, ballotText)}, despite its promise for ballot ${promised}`;
    findings.push({ property: 'accept-respects-promise', text });
  }
  return { ...facts, promised: isBelow ? facts.promised : proposal.ballot, votes: withProposal(facts.votes, proposal) };
}

function historyAfterSend(
  facts: NodeHistory,
  message: Message,
  effects: readonly Effect[],
  findings: Finding[],
  ballotText: BallotFormatter,
): NodeHistory {
  if (message.type === 'accept') return { ...facts, proposals: withProposal(facts.proposals, message.proposal) };
  if (message.type === 'accepted') {
    const { proposal } = message;
    if (facts.votes.some((vote) => isSameProposal(vote, proposal))) return facts;
    const text =
      `says that it accepted ${proposalText(proposal, ballotText)}, but has not stored this vote. A later ` +
      'proposer may never hear of the vote';
    findings.push({ property: 'accept-respects-promise', text });
    if (isFeigned(proposal.ballot, facts.promised, effects)) return facts;
    return historyAfterVote(facts, proposal, findings, ballotText);
  }
  if (message.type !== 'promise') return facts;
  const last = facts.votes.at(-1) ?? null;
  const isTrue =
    last === null || message.accepted === null ? last === message.accepted : isSameProposal(last, message.accepted);
  if (!isTrue) {
    const [report, held] = [message.accepted, last].map((each) =>
      each === null ? 'nothing' : proposalText(each, ballotText),
    );
    const risk = 'So a proposer cannot tell which value is safe, and could overwrite a chosen value';
    const text = `falsely claims in its promise that it accepted ${report}. In fact, it last accepted ${held}. ${risk}`;
    findings.push({ property: 'safe-at', text });
  }
  return historyAfterPromise(facts, message.ballot, findings, ballotText);
}

function historyAfterPromise(
  facts: NodeHistory,
  ballot: Ballot,
  findings: Finding[],
  ballotText: BallotFormatter,
): NodeHistory {
  if (!isLowerBallot(ballot, facts.promised)) return { ...facts, promised: ballot };
  findings.push({
    property: 'promise-monotone',
    text:
      `promises ballot ${ballotText(ballot)}, ` +
      `although it had promised the higher ballot ${optionalBallotText(facts.promised, ballotText)}`,
  });
  return facts;
}

function historyAfterDecision(facts: NodeHistory, proposal: Proposal, findings: Finding[]): NodeHistory {
  const other = facts.decisions.find(({ value }) => value !== proposal.value);
  if (other !== undefined) {
    findings.push({
      property: 'integrity',
      text: `decides "${proposal.value}", although it had already decided "${other.value}"`,
    });
  }
  return { ...facts, decisions: withProposal(facts.decisions, proposal) };
}

function withProposal(proposals: readonly Proposal[], added: Proposal): readonly Proposal[] {
  if (proposals.some((known) => isSameProposal(known, added))) return proposals;
  return [...proposals, added].sort((a, b) => compareBallots(a.ballot, b.ballot) || (a.value < b.value ? -1 : 1));
}

const isLowerBallot = (a: Ballot | null, b: Ballot | null): boolean =>
  b !== null && (a === null || compareBallots(a, b) < 0);

const proposalText = ({ value, ballot }: Proposal, ballotText: BallotFormatter): string =>
  `"${value}" in ballot ${ballotText(ballot)}`;

const optionalBallotText = (ballot: Ballot | null, ballotText: BallotFormatter): string =>
  ballot === null ? 'nothing' : ballotText(ballot);

// Properties that involve several nodes. The checks look only at each node's history: what it has promised, accepted,
// proposed and decided.

/** A node with its history. Lists of these are sorted by node id: proposers first, then acceptors, then learners. */
export type HistoryOfNode = { readonly node: NodeId; readonly history: NodeHistory };

export type PropertyContext = {
  readonly configuration: ClusterLayout;
  readonly ballotText: BallotFormatter;
  /** Every value that a client submits. */
  readonly submittedValues: readonly string[];
};

/** Returns the first violation of each property. */
export function checkProperties(propertyContext: PropertyContext, nodes: readonly HistoryOfNode[]): readonly Finding[] {
  const predicates = [checkAgreement, checkValidity, checkOneValuePerBallot, checkSafeAt, checkChosenMeansQuorum];
  return predicates.flatMap((predicate) => predicate(propertyContext, nodes) ?? []);
}

/** Checks that at most one value is chosen, and that all decisions are equal. */
function checkAgreement(
  { configuration, ballotText }: PropertyContext,
  nodes: readonly HistoryOfNode[],
): Finding | null {
  const acceptors = historiesOf(configuration.acceptors, nodes);
  const { phase2 } = majorityQuorums(configuration.acceptors.length);
  const chosen = acceptors.flatMap(({ votes }) => votes).filter((vote) => votesFor(acceptors, vote) >= phase2);
  const both = twoValuesOf(chosen.sort((a, b) => compareBallots(a.ballot, b.ballot)));
  if (both !== null) {
    const what = both.map((proposal) => proposalText(proposal, ballotText));
    return { property: 'agreement', text: `two different values are chosen: ${what.join(', and ')}` };
  }
  const rivals = twoValuesOf(
    nodes.flatMap(({ node, history }) => history.decisions.map(({ value }) => ({ node, value }))),
  );
  if (rivals === null) return null;
  const who = rivals.map(({ node, value }) => `${labelOf(configuration, node)} decided "${value}"`);
  return { property: 'agreement', text: `two different values are decided: ${who.join(', but ')}` };
}

/** Returns the first item, and the first with another value. */
function twoValuesOf<Item extends { readonly value: string }>(items: readonly Item[]): readonly Item[] | null {
  const [first] = items;
  const other = items.find(({ value }) => value !== first?.value);
  return first === undefined || other === undefined ? null : [first, other];
}

const votesFor = (acceptors: readonly NodeHistory[], proposal: Proposal): number =>
  acceptors.filter(({ votes }) => votes.some((vote) => isSameProposal(vote, proposal))).length;

/** Checks that every value that is proposed, accepted or decided was submitted. */
function checkValidity(
  { configuration, ballotText, submittedValues }: PropertyContext,
  nodes: readonly HistoryOfNode[],
): Finding | null {
  for (const { node, history } of nodes) {
    const all = [...history.proposals, ...history.votes, ...history.decisions];
    const made = all.find(({ value }) => !submittedValues.includes(value));
    if (made === undefined) continue;
    const what = `${labelOf(configuration, node)} uses ${proposalText(made, ballotText)}`;
    const text = `${what}, but no client submitted that value`;
    return { property: 'validity', text };
  }
  return null;
}

/** Checks that no two different values are proposed, accepted or decided in one ballot. */
function checkOneValuePerBallot({ ballotText }: PropertyContext, nodes: readonly HistoryOfNode[]): Finding | null {
  const values = new Map<string, string>();
  for (const { history } of nodes) {
    for (const { ballot, value } of [...history.proposals, ...history.votes, ...history.decisions]) {
      const key = ballotText(ballot);
      const known = values.get(key) ?? value;
      if (known !== value) {
        return {
          property: 'one-value-per-ballot',
          text: `ballot ${key} is used for two different values: "${known}" and "${value}"`,
        };
      }
      values.set(key, value);
    }
  }
  return null;
}

/**
 * Checks that every proposal is safe at its ballot, as defined in "The Part-Time Parliament" and in Lamport's Voting
 * specification. For each lower ballot b, there must be a quorum in which every acceptor either voted for the
 * proposal's value in b, or will never vote in b.
 */
function checkSafeAt({ configuration, ballotText }: PropertyContext, nodes: readonly HistoryOfNode[]): Finding | null {
  const acceptors = historiesOf(configuration.acceptors, nodes);
  const { phase1 } = majorityQuorums(configuration.acceptors.length);
  for (const { node, history } of nodes) {
    for (const proposal of history.proposals) {
      // The earlier ballots that already have votes.
      const lower = acceptors
        .flatMap(({ votes }) => votes.map(({ ballot }) => ballot))
        .filter(isBallotBelow(proposal.ballot));
      const isSafe = (ballot: Ballot): boolean =>
        acceptors.filter((acceptor) => allowsValue(acceptor, ballot, proposal.value)).length >= phase1;
      // An earlier ballot with no votes so far could still choose a different value. To prevent this, a quorum must
      // have promised at least the proposal's ballot.
      const promised = acceptors.filter((acceptor) => hasPromised(acceptor, proposal.ballot)).length;
      if (promised >= phase1 && lower.every(isSafe)) continue;
      const what = proposalText(proposal, ballotText);
      const risk = 'a lower ballot could end up with a different chosen value';
      const text = `${labelOf(configuration, node)} proposes ${what}. That is unsafe, because ${risk}`;
      return { property: 'safe-at', text };
    }
  }
  return null;
}

/** Checks each proposal that a node considers chosen: a quorum must have accepted that value in that ballot. */
function checkChosenMeansQuorum(
  { configuration, ballotText }: PropertyContext,
  nodes: readonly HistoryOfNode[],
): Finding | null {
  const acceptors = historiesOf(configuration.acceptors, nodes);
  const { phase2 } = majorityQuorums(configuration.acceptors.length);
  for (const { node, history } of nodes) {
    for (const decision of history.decisions) {
      const votes = votesFor(acceptors, decision);
      if (votes >= phase2) continue;
      const isProposer = configuration.proposers.includes(node);
      const what = `${labelOf(configuration, node)} treats ${proposalText(decision, ballotText)} as chosen`;
      const voters = votes === 0 ? 'no acceptor' : `only ${formatQuantity(votes, 'acceptor')}`;
      const quorum = `A quorum is ${formatQuantity(phase2, 'acceptor')}`;
      const text = `${what}, but ${voters} accepted that proposal. ${quorum}`;
      return { property: isProposer ? 'chosen-means-quorum' : 'learned-means-chosen', text };
    }
  }
  return null;
}

/** Whether the acceptor voted for `value` in `ballot`, or skipped `ballot` and has promised a higher one. */
function allowsValue(facts: NodeHistory, ballot: Ballot, value: string): boolean {
  const vote = facts.votes.find((each) => compareBallots(each.ballot, ballot) === 0);
  if (vote !== undefined) return vote.value === value;
  return facts.promised !== null && compareBallots(facts.promised, ballot) > 0;
}

const hasPromised = ({ promised }: NodeHistory, ballot: Ballot): boolean =>
  promised !== null && compareBallots(promised, ballot) >= 0;

const historiesOf = (seats: readonly NodeId[], nodes: readonly HistoryOfNode[]): readonly NodeHistory[] =>
  nodes.filter(({ node }) => seats.includes(node)).map(({ history }) => history);

const isBallotBelow =
  (bound: Ballot) =>
  (ballot: Ballot): boolean =>
    compareBallots(ballot, bound) < 0;
