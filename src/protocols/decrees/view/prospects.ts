/** What a decree waits for, and what can still come of it under the faults in force. */
import { type Ballot, compareBallots, type NodeId } from '../../../paxos/ballot.js';
import { singleDecreeQuorums } from '../../../paxos/configuration.js';
import { type Awaited, needOfAll, nodesAs, type Prospects } from '../../../views/cluster/awaited.js';
import { type Links, onTheirWay, type SentVote, votesOnTheirWay } from '../../../views/cluster/links.js';
import type { ShownRun } from '../../../views/cluster/node-cells.js';
import type { DecidingRun } from '../../../views/cluster/outcome.js';
import type { NodeView } from '../../../views/trace/node-view.js';

export function decreeAwaited(run: ShownRun): Awaited {
  const { nodes, leader, typedValue } = run.cluster;
  const proposers = nodesAs('proposer', run);
  const acceptors = nodesAs('acceptor', run);
  const clients = nodesAs('client', run).filter((node) => nodes.get(node)?.submittedValue != null);
  // The startup election passes through every node, and waits for each.
  if (leader === null && clients.length === 0)
    return { stage: '', needs: [needOfAll([...proposers, ...acceptors, ...nodesAs('learner', run)])] };
  const busy = proposers.filter((node) => hasValue(node, run) && nodes.get(node)?.processState === 'up');
  const asked = typedValue?.proposer == null ? proposers : [typedValue.proposer];
  const peers = busy.length > 0 ? busy : asked;
  const { phase1, phase2 } = quorumsOf(run);
  const isAccepting = busy.some((node) => nodes.get(node)?.ballotPhase === 'accepting');
  return {
    stage: '',
    needs: [
      { nodes: peers, count: 1, peers: busy.length > 0 ? [] : clients, types: ['request'] },
      { nodes: acceptors, count: isAccepting ? 0 : phase1, peers, types: ['prepare', 'promise'] },
      { nodes: acceptors, count: phase2, peers, types: ['accept', 'accepted'] },
    ],
  };
}

export const decreeProspects: Prospects = {
  mayAnswer(_request, run, links) {
    const voters = votersOf(run).map(({ node }) => node);
    const counters = (proposer: NodeId): readonly NodeId[] => [proposer, ...nodesAs('learner', run)];
    const sent = votesOnTheirWay({ type: 'accepted', voters, counters }, run, links).filter(
      ({ first }) => first === run.cluster.decree,
    );
    return (
      nodesAs('proposer', run).some((proposer) => mayDecide(proposer, sent, run, links)) ||
      nodesAs('learner', run).some((learner) => mayCollectVotes(learner, sent, run, links))
    );
  },

  leftBehind(run, links) {
    const { nodes, chosenProposal } = run.cluster;
    if (chosenProposal === null) return [];
    const knows = (node: NodeId): boolean => nodes.get(node)?.decidedProposal != null;
    const learners = nodesAs('learner', run);
    const sources = [...learners, ...nodesAs('proposer', run)].filter(knows);
    return learners.filter(
      (learner) =>
        !knows(learner) &&
        !sources.some((source) => links.answers(learner, source, ['query', 'decision'])) &&
        !mayCollectVotes(learner, [], run, links),
    );
  },
};

const quorumsOf = ({ cluster: { preset } }: ShownRun) =>
  preset === null ? { phase1: 1, phase2: 1 } : singleDecreeQuorums(preset.configuration);

const votersOf = ({ cluster }: ShownRun): readonly NodeView[] =>
  [...cluster.nodes.values()].filter(({ roles, mustAbstain }) => roles.includes('acceptor') && !mustAbstain);

const hasValue = (proposer: NodeId, { cluster }: ShownRun): boolean =>
  cluster.activity?.progressOf(proposer).proposing?.decree === cluster.decree;

/** Whether the client has submitted a value for this decree, or its preset has one for it. */
function maySubmit(client: NodeId, { cluster: { nodes, preset } }: ShownRun): boolean {
  const own = nodes.get(client);
  const isPlanned = preset?.clients.some(({ node, value }) => node === client && value !== null) === true;
  return own !== undefined && (own.submittedValue !== null || (isPlanned && !own.isPresetValueWithheld));
}

const isSame = (one: Ballot | null | undefined, other: Ballot | null): boolean =>
  one != null && other !== null && compareBallots(one, other) === 0;

type Count = {
  readonly node: NodeId;
  readonly of: 'promises' | 'votes';
  readonly ballot: Ballot | null;
  /** The votes of this decree that are on their way to any node. */
  readonly sent?: readonly SentVote[];
};

/** The answers that a node has counted or is about to stay good, whatever has become of their senders. */
function reachesQuorum({ node, of, ballot, sent = [] }: Count, coming: readonly NodeView[], run: ShownRun): boolean {
  const tally = run.cluster.activity?.progressOf(node)[of];
  const counted = tally?.decree === run.cluster.decree && isSame(tally.ballot, ballot) ? tally.from : [];
  const { phase1, phase2 } = quorumsOf(run);
  const arriving = sent.filter((vote) => vote.to === node && isSame(vote.ballot, ballot)).map(({ from }) => from);
  return (
    new Set([...counted, ...arriving, ...coming.map((voter) => voter.node)]).size >= (of === 'votes' ? phase2 : phase1)
  );
}

/** Whether the proposer can get a value and its promises, and it or a learner the votes. */
function mayDecide(proposer: NodeId, sent: readonly SentVote[], run: DecidingRun, links: Links): boolean {
  const { nodes } = run.cluster;
  const own = nodes.get(proposer);
  if (own === undefined || own.mustAbstain || !links.runs(proposer)) return false;
  const { ballot } = own;
  const voters = votersOf(run);
  const promising = voters.filter(({ node }) => links.answers(proposer, node, ['prepare', 'promise']));
  const getsValue =
    hasValue(proposer, run) ||
    promising.some(({ acceptedProposal }) => acceptedProposal !== null) ||
    onTheirWay(['accept'], run).some(({ to }) => promising.some(({ node }) => node === to)) ||
    nodesAs('client', run).some((client) => maySubmit(client, run) && links.passes(client, proposer, 'request'));
  if (!getsValue || !reachesQuorum({ node: proposer, of: 'promises', ballot }, promising, run)) return false;
  return [proposer, ...nodesAs('learner', run)].filter(links.runs).some((counter) => {
    const voting = voters.filter(
      ({ node, acceptedProposal }) =>
        links.passes(node, counter, 'accepted') &&
        (links.passes(proposer, node, 'accept') || (counter !== proposer && isSame(acceptedProposal?.ballot, ballot))),
    );
    return reachesQuorum({ node: counter, of: 'votes', ballot, sent }, voting, run);
  });
}

/** A learner needs no proposer for a value that is chosen: it asks the acceptors for their votes. */
function mayCollectVotes(learner: NodeId, sent: readonly SentVote[], run: ShownRun, links: Links): boolean {
  if (!links.runs(learner)) return false;
  const answering = votersOf(run).filter(({ node }) => links.answers(learner, node, ['query', 'accepted']));
  const votes = [
    ...answering.map(({ acceptedProposal }) => acceptedProposal),
    ...sent.filter(({ to }) => to === learner),
  ];
  return votes.some((vote) => {
    const ballot = vote?.ballot ?? null;
    const alike = answering.filter((voter) => isSame(voter.acceptedProposal?.ballot, ballot));
    return reachesQuorum({ node: learner, of: 'votes', ballot, sent }, alike, run);
  });
}
