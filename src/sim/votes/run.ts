/** Turns a history of ballots into a scenario, and lets the real nodes and the checker confirm it. */
import type { Ballot } from '../../paxos/ballot.js';
import type { CreateMachine } from '../../paxos/machine-options.js';
import type { Playground } from '../../schema/playground.js';
import { createClusterView } from '../../views/cluster/cluster-view.js';
import {
  type AcceptorStates,
  acceptorName,
  ballotParts,
  typedBallotText,
  type Vote,
} from '../../views/words/typed-votes.js';
import { valueWords } from '../../views/words/words.js';
import { createPlayground } from '../play/create-playground.js';
import type { ScenarioScript } from '../play/script.js';
import {
  acceptorsOf,
  highestVoteIn,
  lastBallotOf,
  participantsOf,
  quorumSizeOf,
  quorumsAmong,
  shownBallotsOf,
} from './acceptors.js';
import type { VotesAnswer } from './answer.js';
import { acceptorNames, votesText, voteText } from './answer-words.js';
import type { HistoryBallot } from './history-search.js';

/** A ballot of the run. One that only leaves promises has no quorum and no voters. */
type RunBallot = HistoryBallot & {
  readonly proposer: number;
  readonly quorum: readonly number[];
  /** The highest vote that the quorum reports. */
  readonly report: Vote | null;
  /** The acceptors that promise, but are neither in the quorum nor among the voters. */
  readonly bystanders: readonly number[];
};

export type VotesRun = { readonly title: string; readonly script: ScenarioScript; readonly playground: Playground };

/**
 * Returns a playground in which the whole run is played. For an unreachable state, the run stops before the ballot that
 * cannot come about.
 */
export function playVotes(given: AcceptorStates, answer: VotesAnswer, createMachine: CreateMachine): VotesRun {
  const isReachable = answer.type === 'reachable';
  const ballots = runBallotsOf(given, answer.history, isReachable ? (given.promised ?? []) : []);
  const votes = votesText(given);
  const opening = isReachable
    ? `This run leads to the votes ${votes}.`
    : `This run leads as far as Paxos can get towards the votes ${votes}.`;
  const cluster = `cluster friends=${acceptorsOf(given).map(acceptorName).join(',')}`;
  const ownValues = new Map<number, string>();
  const steps = [
    { command: cluster, comment: [opening], eventCount: 0 },
    ...ballots.flatMap((ballot, place) =>
      [...startCommands(given, ballot, ballots.slice(place), ownValues), ...messageCommands(ballot)].map(
        (command, index) => ({ command, comment: index === 0 ? [ballotComment(given, ballot)] : [], eventCount: 0 }),
      ),
    ),
    ...[...ownValues.keys()].map((proposer, index) => ({
      command: `restart ${acceptorName(proposer)}`,
      comment: index === 0 ? [restartComment] : [],
      eventCount: 0,
    })),
    { command: 'verdict', comment: [], eventCount: 0 },
  ];
  const title = 'play --votes';
  const script = { steps, closingComment: [], isFromVotes: true };
  const playground = createPlayground({ title, script, createMachine });
  for (const { command } of steps.slice(1)) {
    const refusal = playground.playCommand(command);
    if (refusal !== null) throw new Error(`the run to ${votes} fails at "${command}": ${refusal}`);
  }
  if (playground.state().verdict.state !== 'holds' || (isReachable && !endsIn(given, playground)))
    throw new Error(`the nodes or the checker do not confirm the run to ${votes}`);
  return { title, script, playground };
}

const restartComment = 'Each proposer restarts, so that it is free to propose again. Promises and votes stay on disk.';

function runBallotsOf(
  given: AcceptorStates,
  history: readonly HistoryBallot[],
  promised: readonly number[],
): readonly RunBallot[] {
  const values = [...new Set(shownBallotsOf(given).map(({ value }) => value))];
  const numbers = new Set([...history.map(({ ballot }) => ballot), ...promised.filter((ballot) => ballot > 0)]);
  const votes: (Vote | null)[] = given.votes.map(() => null);
  return [...numbers]
    .sort((one, other) => one - other)
    .map((ballot) => {
      const voted = history.find((each) => each.ballot === ballot);
      const { value, voters } = voted ?? { value: values[0] ?? 'x', voters: [] };
      const quorum = voted === undefined ? [] : quorumFor(given, voted, votes);
      const report = highestVoteIn(quorum, votes);
      for (const voter of voters) votes[voter] = { ballot, value };
      const bystanders = acceptorsOf(given).filter(
        (each) => promised[each] === ballot && ![...quorum, ...voters].includes(each),
      );
      // Whole numbers name no server. With one proposer for each value, none has to change its mind.
      const proposer = ballotParts(given, ballot).server ?? Math.max(0, values.indexOf(value));
      return { ballot, value, voters, proposer, quorum, report, bystanders };
    });
}

/** Of the quorums that allow the value, takes one with as many of the voters as possible. */
function quorumFor(
  given: AcceptorStates,
  { ballot, value, voters }: HistoryBallot,
  votes: readonly (Vote | null)[],
): readonly number[] {
  const votersIn = (quorum: readonly number[]): number => quorum.filter((each) => voters.includes(each)).length;
  const [best] = quorumsAmong(participantsOf(given, ballot), quorumSizeOf(given))
    .filter((quorum) => (highestVoteIn(quorum, votes)?.value ?? value) === value)
    .sort((one, other) => votersIn(other) - votersIn(one));
  if (best === undefined) throw new Error(`no quorum allows ${voteText(given, { ballot, value })}`);
  return best;
}

const usesOwnValue = ({ voters, report }: RunBallot): boolean => voters.length > 0 && report === null;

/**
 * A proposer keeps the first value that it is asked for, until it restarts. So it is asked for the value that it will
 * next need, among the `coming` ballots. `ownValues` keeps track of this.
 */
function startCommands(
  given: AcceptorStates,
  ballot: RunBallot,
  coming: readonly RunBallot[],
  ownValues: Map<number, string>,
): readonly string[] {
  const { proposer } = ballot;
  const name = acceptorName(proposer);
  const round = `round=${ballotParts(given, ballot.ballot).round}`;
  const own = ownValues.get(proposer);
  if (own !== undefined && (own === ballot.value || !usesOwnValue(ballot))) return [`ballot ${name} ${round}`];
  const { value } = coming.find((each) => each.proposer === proposer && usesOwnValue(each)) ?? ballot;
  ownValues.set(proposer, value);
  return [...(own === undefined ? [] : [`restart ${name}`]), `propose ${name} value=${value} ${round}`];
}

/** No vote reaches a proposer or a learner, since a proposer that knows a decision starts no more ballots. */
function messageCommands({ proposer, quorum, voters, bystanders }: RunBallot): readonly string[] {
  const deliver = (type: string, receivers: readonly number[]): readonly string[] =>
    receivers.length === 0
      ? []
      : [`deliver ${acceptorName(proposer)}->${receivers.map(acceptorName).join(',')} ${type}`];
  return [
    ...deliver('prepare', quorum),
    ...(quorum.length === 0 ? [] : ['deliver all promise']),
    ...deliver('accept', voters),
    ...deliver('prepare', bystanders),
    'drop all',
  ];
}

function ballotComment(
  given: AcceptorStates,
  { ballot, value, voters, quorum, report, bystanders }: RunBallot,
): string {
  const heading = `Ballot ${typedBallotText(given, ballot)}`;
  if (voters.length === 0) return `${heading} gets no vote, and is only promised by ${acceptorNames(bystanders)}.`;
  const why =
    report === null
      ? `reports no vote, so the proposer is free to propose ${valueWords(value)}`
      : `reports ${voteText(given, report)} as its highest vote, so the proposer must propose ${valueWords(value)}`;
  const hidden = voters.filter((voter) => lastBallotOf(given, voter) > ballot);
  const later = hidden.length === 0 ? '' : ` ${acceptorNames(hidden)} will overwrite this vote.`;
  return (
    `${heading}: the quorum of ${acceptorNames(quorum)} ${why}. ${acceptorNames(voters)} ` +
    `vote${voters.length === 1 ? 's' : ''} for it.${later}`
  );
}

/** Compares the given state with what the acceptors have promised and accepted in the run. */
function endsIn(given: AcceptorStates, playground: Playground): boolean {
  const cluster = createClusterView();
  for (const record of playground.records()) cluster.fold(record);
  const isBallot = (found: Ballot | null, ballot: number): boolean => {
    if (found === null) return ballot === 0;
    const { round, server } = ballotParts(given, ballot);
    return found.round === round && (server === null || found.node === server);
  };
  return [...cluster.nodes.values()].every(
    ({ node, acceptedProposal, promisedBallot }) =>
      acceptedProposal?.value === given.votes[node]?.value &&
      isBallot(acceptedProposal?.ballot ?? null, lastBallotOf(given, node)) &&
      (given.promised === null || isBallot(promisedBallot, given.promised[node] ?? 0)),
  );
}
