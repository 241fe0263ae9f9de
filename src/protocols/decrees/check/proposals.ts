/**
 * Checks the proposals and decisions of single-decree Paxos. The properties include:
 * - Agreement: at most one value is chosen or decided in a decree.
 * - Integrity: the decision of a node never changes, not even after a restart.
 */
import { compareBallots, type NodeId, type Proposal } from '../../../paxos/ballot.js';
import {
  compactEvidence,
  countingVotesText,
  evidence,
  type EvidenceRecord,
  forbiddenProposalText,
  type Violations,
} from '../../../checker/verdict/violations.js';
import type { Evidence } from '../../../checker/verdict/verdict.js';
import { isProposalAllowed } from '../../../checker/verdict/counting.js';
import { getOrAdd } from '../../../collections/update.js';
import { acceptorHistoryOf, type BallotHistory, type DecreeHistory, type RetiredDecision } from './acceptors.js';
import type { StepRecord } from '../../../schema/trace.js';
import type { Message } from '../../../paxos/message.js';
import { formatList, formatQuantity } from '../../../views/words/words.js';
import { type ValueWithEvidence, compactValue, ballotKey } from '../../../checker/verdict/remembered-values.js';

/** Checks a node's decision. The node may have counted the votes itself, received the result, or read it from disk. */
export function judgeDecision(
  violations: Violations,
  history: DecreeHistory,
  node: NodeId,
  value: string,
  origin: EvidenceRecord,
): void {
  const own = history.decisions.get(node);
  if (own === undefined) history.decisions.set(node, { value, origin });
  else if (own.value !== value) {
    const text =
      `${violations.label(node)} changed its decision from ${own.value} to ${value} in ` +
      `${decreeText(history.decree)}`;
    violations.addViolation(
      'integrity',
      text,
      decidedEvidence(violations, history.decree, node, own),
      decidedEvidence(violations, history.decree, node, { value, origin }),
    );
  }
  const first = history.firstDecision;
  if (first === null) history.firstDecision = { value, origin };
  else if (first.value !== value) reportDisagreement(violations, history.decree, first, node, { value, origin });
}

/** Checks a decision in a decree whose votes are no longer in memory. */
export function judgeRetiredDecree(
  violations: Violations,
  retired: { readonly decree: number; readonly decided: ValueWithEvidence<string> },
  node: NodeId,
  value: string,
  origin: EvidenceRecord,
): void {
  const { decree, decided } = retired;
  const thing = compactValue(value);
  if (decided.value !== thing) reportDisagreement(violations, decree, decided, node, { value: thing, origin });
}

/** Checks a proposal in a decree whose history was dropped. Only a lower ballot may have another value than the chosen. */
export function judgeRetiredProposal(
  violations: Violations,
  decided: RetiredDecision | null,
  { decree, proposal, origin }: { decree: number; proposal: Proposal; origin: EvidenceRecord },
): void {
  if (decided?.value === compactValue(proposal.value)) return;
  if (decided === null || decided.chosenIn === null) {
    violations.addSkippedCheck(`a proposal in decree ${decree} came too late to be checked`);
    return;
  }
  const order = compareBallots(proposal.ballot, decided.chosenIn);
  if (order < 0) return;
  const proposed = `${labelOrSupervisor(violations, origin.node)} proposed ${violations.proposalText(proposal)}`;
  const chosen = `${decided.value} was chosen in ballot ${violations.ballotText(decided.chosenIn)}`;
  violations.addViolation(
    order === 0 ? 'one-value-per-ballot' : 'safe-at',
    `${proposed} for ${decreeText(decree)}, although ${chosen}`,
    evidence(decided.origin, chosen),
    evidence(origin, proposed, { slot: decree }),
  );
}

function reportDisagreement(
  violations: Violations,
  decree: number,
  first: ValueWithEvidence<string>,
  node: NodeId,
  second: ValueWithEvidence<string>,
): void {
  const text = `two different values, ${first.value} and ${second.value}, are decided in ${decreeText(decree)}`;
  const before = evidence(first.origin, `${labelOrSupervisor(violations, first.origin.node)} decided ${first.value}`);
  violations.addViolation('agreement', text, before, decidedEvidence(violations, decree, node, second));
}

const decidedEvidence = (
  violations: Violations,
  slot: number,
  node: NodeId,
  { value, origin }: ValueWithEvidence<string>,
): Evidence => evidence(origin, `${violations.label(node)} decided ${value}`, { slot, nodes: [node] });

const decreeText = (decree: number): string => `decree ${decree}`;

const labelOrSupervisor = (violations: Violations, node: NodeId | null): string =>
  node === null ? 'the supervisor' : violations.label(node);

// Checks these rules within each decree:
//
// - One-value-per-ballot: each ballot carries a single value, whether proposed, accepted or decided.
// - No two quorums accept different values.
// - Once a quorum has accepted a value, all higher ballots carry that value.
//
// Votes also show a ballot's value, so the checks work even if the proposer was killed before reporting its proposal.

/** Checks that a ballot has only one value, and returns the proposal's history. Each value has its own voters. */
export function judgeBallot(
  violations: Violations,
  history: DecreeHistory,
  proposal: Proposal,
  origin: EvidenceRecord,
  source: BallotHistory['source'] = 'other',
): BallotHistory {
  const uses = getOrAdd(history.ballots, ballotKey(proposal.ballot), () => []);
  for (const use of uses) if (use.proposal.value === proposal.value) return use;
  const added: BallotHistory = { proposal, origin, voters: new Set(), pretenders: [], quorumCompletedBy: null, source };
  const [known] = uses;
  uses.push(added);
  if (history.chosen !== null) judgeHigherBallot(violations, history, history.chosen, added);
  if (known === undefined) return added;
  const ballot = violations.ballotText(proposal.ballot);
  const values = `${known.proposal.value} and ${proposal.value}`;
  const first = ballotUseText(violations, known);
  const second = ballotUseText(violations, added);
  const text =
    known.source === 'report' || source === 'report'
      ? `ballot ${ballot} has two values in ${decreeText(history.decree)}: ${first}, and ${second}`
      : `ballot ${ballot} is used for two values in ${decreeText(history.decree)}: ${values}`;
  violations.addViolation(
    'one-value-per-ballot',
    text,
    evidence(known.origin, first, { slot: history.decree }),
    evidence(origin, second),
  );
  return added;
}

/** Says what the record that showed the proposal first tells about it. */
function ballotUseText(violations: Violations, { proposal, origin, source }: BallotHistory): string {
  return source === 'report'
    ? `${labelOrSupervisor(violations, origin.node)} reported a vote for ${violations.proposalText(proposal)}`
    : `ballot ${violations.ballotText(proposal.ballot)} was used for the value ${proposal.value}`;
}

/** Counts a vote that was stored or sent. A stranger's does not count. */
export function countVote(
  violations: Violations,
  history: DecreeHistory,
  ballot: BallotHistory,
  voter: NodeId,
  origin: EvidenceRecord,
): void {
  const { voters, proposal } = ballot;
  if (voters.has(voter) || !violations.acceptors.has(voter)) return;
  voters.add(voter);
  if (voters.size !== violations.quorum.phase2) return;
  ballot.quorumCompletedBy = compactEvidence(origin);
  const { chosen } = history;
  if (chosen === null) {
    history.chosen = ballot;
    for (const uses of history.ballots.values())
      for (const other of uses) judgeHigherBallot(violations, history, ballot, other);
  } else if (chosen.proposal.value !== proposal.value) {
    const values = `${chosen.proposal.value} and ${proposal.value}`;
    const text = `two different values, ${values}, are chosen in ${decreeText(history.decree)}`;
    const first = quorumEvidence(violations, history.decree, chosen);
    violations.addViolation('agreement', text, first, quorumEvidence(violations, history.decree, ballot));
  }
}

function judgeHigherBallot(
  violations: Violations,
  { decree }: DecreeHistory,
  chosen: BallotHistory,
  other: BallotHistory,
): void {
  if (other.source === 'proposer') return;
  const { ballot, value } = other.proposal;
  if (value === chosen.proposal.value || compareBallots(ballot, chosen.proposal.ballot) <= 0) return;
  const use = ballotUseText(violations, other);
  const lowerBallot = violations.ballotText(chosen.proposal.ballot);
  const lower = `${chosen.proposal.value} was chosen in the lower ballot ${lowerBallot}`;
  const text = `in decree ${decree}, ${use}. This is unsafe, because ${lower}`;
  violations.addViolation('safe-at', text, quorumEvidence(violations, decree, chosen), evidence(other.origin, use));
}

function quorumEvidence(
  violations: Violations,
  slot: number,
  { proposal, origin, voters, quorumCompletedBy }: BallotHistory,
): Evidence {
  const quorum = [...voters].slice(0, violations.quorum.phase2);
  const who = formatList(quorum.map((voter) => violations.label(voter)));
  return evidence(quorumCompletedBy ?? origin, `${who} had accepted ${violations.proposalText(proposal)}`, {
    slot,
    nodes: quorum,
  });
}

// Checks that every decision rests on a quorum.
//
// - Chosen-means-quorum: a proposer may treat a proposal as chosen only if a phase-2 quorum accepted it.
// - Learned-means-chosen: a learner that counts votes needs a phase-2 quorum, too. A decision received in a message is
//   valid if the value is chosen. If another node had already decided it, that node answers for it.

export function judgeQuorum(
  violations: Violations,
  property: 'chosen-means-quorum' | 'learned-means-chosen',
  history: DecreeHistory,
  node: NodeId,
  proposal: Proposal,
  origin: EvidenceRecord,
): void {
  const uses = history.ballots.get(ballotKey(proposal.ballot));
  const same = uses?.find((use) => use.proposal.value === proposal.value);
  const votes = same?.voters.size ?? 0;
  if (votes >= violations.quorum.phase2) return;
  const claim =
    `${violations.label(node)} treats ${proposal.value} as chosen in ballot ` +
    `${violations.ballotText(proposal.ballot)}`;
  const nodes = [...(same?.voters ?? [])];
  const pretenders = same?.pretenders.filter((each) => !nodes.includes(each)) ?? [];
  const discounted = violations.discountedVotesText(
    nodes,
    pretenders.map((acceptor) => ({ acceptor, reason: 'refused' })),
  );
  const needed = `A quorum needs ${violations.quorum.phase2}`;
  const few = votes === 0 ? 'no acceptor' : `only ${formatQuantity(votes, 'acceptor')}`;
  const count =
    discounted === null
      ? `${few} accepted it in that ballot. ${needed}`
      : `${countingVotesText(votes)} for it. ${needed}. ${discounted}`;
  const voters = formatList([...nodes, ...pretenders].map((voter) => violations.label(voter)));
  const ballot = same ?? uses?.[0];
  const use = ballot === undefined ? 'no record shows this ballot' : ballotUseText(violations, ballot);
  const sent =
    voters === '' ? `Nobody voted for ${proposal.value} in it` : `Votes for ${proposal.value} then came from ${voters}`;
  const first = evidence(ballot?.origin ?? origin, `${use}. ${sent}`, { slot: history.decree, nodes });
  violations.addMissingEvent(property, `${claim}, but ${count}`, first, evidence(origin, claim));
}

/** Checks a decision that a node received in a message. */
export function judgeReceivedDecision(
  violations: Violations,
  history: DecreeHistory,
  node: NodeId,
  value: string,
  origin: EvidenceRecord,
): void {
  const { firstDecision } = history;
  if (firstDecision?.value === value) return;
  for (const decision of history.decisions.values()) if (decision.value === value) return;
  for (const uses of history.ballots.values())
    if (uses.some(({ proposal, quorumCompletedBy }) => proposal.value === value && quorumCompletedBy !== null)) return;
  const what = `${value} was decided in ${decreeText(history.decree)}`;
  const text = `${violations.label(node)} is told that ${what}, but no quorum had accepted this value`;
  const known = firstDecision === null ? 'no node had decided anything' : `${firstDecision.value} was decided`;
  const second = evidence(origin, `${violations.label(node)} learned ${value}`, { slot: history.decree });
  violations.addMissingEvent('learned-means-chosen', text, evidence(firstDecision?.origin ?? origin, known), second);
}

// Safe-at (Paxos Made Simple, P2c): to propose a value v, a proposer needs promises from a phase-1 quorum. If these
// promises list accepted proposals, v must be the value of the proposal with the highest ballot. If they list none, any
// v is allowed. A proposer that has more promises than it needs may pick any quorum among them.
//
// The rule relies on truthful promises, so a promise that hides an accepted proposal is a violation, too.

type PromiseMessage = Extract<Message, { type: 'promise' }>;

/** Records a promise that the ballot's proposer received. */
export function recordReceivedPromise(
  violations: Violations,
  history: DecreeHistory,
  node: NodeId,
  from: NodeId,
  message: PromiseMessage,
): void {
  if (message.ballot.node !== node || !violations.acceptors.has(from)) return;
  const known = history.proposers.get(node);
  const order = known === undefined ? 1 : compareBallots(message.ballot, known.ballot);
  if (known !== undefined && order === 0) known.promises.set(from, message.accepted);
  if (order <= 0) return; // Promises for older ballots do not matter any more.
  const promises = new Map([[from, message.accepted]]);
  history.proposers.set(node, { ballot: message.ballot, promises, proposed: null });
}

/** Checks a proposal when the proposer first sends it. */
export function judgeProposal(
  violations: Violations,
  history: DecreeHistory,
  node: NodeId,
  proposal: Proposal,
  origin: EvidenceRecord,
): void {
  const proposer = history.proposers.get(node);
  const isSame = proposer !== undefined && compareBallots(proposer.ballot, proposal.ballot) === 0;
  if (isSame && proposer.proposed === proposal.value) return; // Already checked: this `accept` message is a resend.
  const promises = isSame ? proposer.promises : new Map<NodeId, Proposal | null>();
  if (isSame) proposer.proposed = proposal.value;
  else history.proposers.set(node, { ballot: proposal.ballot, promises, proposed: proposal.value });
  if (isProposalAllowed([...promises.values()], proposal.value, violations.quorum.phase1)) return;
  const what = violations.proposalText(proposal);
  const who = violations.label(node);
  const text = forbiddenProposalText(who, what, promises.size >= violations.quorum.phase1);
  const heard = formatList(
    [...promises].map(
      ([from, report]) => `${violations.label(from)} (which reported ${reportText(violations, report)})`,
    ),
  );
  const received = heard === '' ? 'no promise' : `${promises.size === 1 ? 'a promise' : 'promises'} from ${heard}`;
  const first = evidence(
    origin,
    `for ballot ${violations.ballotText(proposal.ballot)}, ${who} had received ${received}`,
    {
      slot: history.decree,
      nodes: [...promises.keys()],
    },
  );
  violations.addMissingEvent('safe-at', text, first, evidence(origin, `${who} proposed ${what}`));
}

/** Checks that a promise reports the acceptor's highest-ballot accepted proposal. */
export function judgePromiseReport(
  violations: Violations,
  history: DecreeHistory,
  message: PromiseMessage,
  origin: StepRecord,
): void {
  const { accepted } = acceptorHistoryOf(history, origin.node);
  const report = message.accepted;
  const order = compareReports(report, accepted?.value ?? null);
  if (order === 0) return;
  const promise = `promise for ballot ${violations.ballotText(message.ballot)}`;
  const who = violations.label(origin.node);
  const told = `reports ${reportText(violations, report)}`;
  const cast = accepted === null ? 'had cast no vote' : `had accepted ${violations.proposalText(accepted.value)}`;
  const text = `${who} misreports its highest vote. It ${cast}, but its ${promise} ${told}`;
  const first = evidence(accepted?.origin ?? origin, `${who} ${cast}`);
  const second = evidence(origin, `${who}'s ${promise} ${told}`);
  if (order < 0) violations.addViolation('safe-at', text, first, second);
  else violations.addMissingEvent('safe-at', text, first, second);
}

function compareReports(a: Proposal | null, b: Proposal | null): number {
  if (a === null || b === null) return Number(a !== null) - Number(b !== null);
  return compareBallots(a.ballot, b.ballot);
}

const reportText = (violations: Violations, report: Proposal | null): string =>
  report === null ? 'no vote' : `a vote for ${violations.proposalText(report)}`;

// Validity: every value that is proposed, chosen or decided was submitted by a client.

export class ValidityChecker {
  /**
   * Warnings about values that we cannot trace to a client, perhaps because the client's record is lost. The key is
   * "DECREE VALUE".
   */
  readonly #unproven = new Map<string, string>();
  /** Increases with each change of `#unproven`. */
  changeCount = 0;

  constructor(private readonly violations: Violations) {}

  recordSubmission(history: DecreeHistory, value: string): void {
    history.submittedValues.add(value);
    if (this.#unproven.size > 0 && this.#unproven.delete(`${history.decree} ${value}`)) this.changeCount++;
  }

  judgeValue(history: DecreeHistory, value: string, origin: EvidenceRecord, what: string): void {
    if (history.submittedValues.has(value)) return;
    const { decree } = history;
    if (history.untraceableValues.has(value)) {
      if (this.#unproven.size >= untraceableValuesMax) {
        this.violations.addSkippedCheck('too many values could not be traced to a client, so some were not checked');
        return;
      }
      this.changeCount++;
      this.#unproven.set(
        `${decree} ${value}`,
        `the recording does not show whether a client submitted ${value} in decree ${decree}`,
      );
      return;
    }
    const text = `${value} is ${what} in decree ${decree}, but no client submitted this value`;
    const submissions = [...history.submittedValues].slice(0, 8).join(', ');
    const known = submissions === '' ? 'no client had submitted anything' : `clients had submitted ${submissions}`;
    this.violations.addMissingEvent(
      'validity',
      text,
      evidence(origin, `${value} is ${what}`, { slot: decree }),
      evidence(origin, known),
    );
  }

  get unknownReasons(): Iterable<string> {
    return [...this.#unproven.values()].slice(0, untraceableValuesShownMax);
  }
}

/** Maximum number of warnings about values that cannot be traced back to a client. */
const untraceableValuesMax = 1_000;
const untraceableValuesShownMax = 16;
