/** Adapts a script to clusters with fewer nodes. */
import { type Ballot, nodeId, type NodeId } from '../../paxos/ballot.js';
import type { ClusterLayout } from '../../paxos/configuration.js';
import { identityRenaming, type ManualCommand, nodesOf, renameAction } from './manual-command.js';
import { type LogClusterSpec, nodeIdsByRole, type RoleCounts, type ShrinkScript } from './script.js';
import { nodeOfMemberId } from '../../paxos/members.js';
import { majorityQuorums } from '../../paxos/quorum.js';

/** Minimum number of voters. With one or two voters, a majority is all of them, so the scenario would teach nothing. */
const votersMin = 3;

/**
 * Yields scripts for slightly smaller clusters, the most promising first. The caller must test whether they still fail.
 */
export function* smallerClusters(script: ShrinkScript): Iterable<ShrinkScript> {
  const configuration = nodeIdsByRole(script);
  yield* withoutIdleNodes(script, configuration);
  yield* withFewerAcceptors(script, configuration.acceptors);
  yield* withMergedNodes(script, configuration.clients);
  yield* withMergedNodes(script, configuration.learners);
  yield* withVotesToProposers(script, configuration.learners);
  yield* withoutOneNode(script, configuration);
}

/**
 * Renumbers the nodes. `stays` lists the old ids of the remaining nodes, in the order of their new ids. Commands of
 * removed nodes are dropped.
 */
export function withRemainingNodes(
  { commands, ...rest }: Omit<ShrinkScript, 'counts'>,
  stays: { readonly [role in keyof RoleCounts]: readonly NodeId[] },
): ShrinkScript {
  const { proposers, acceptors, learners, clients } = stays;
  // A scenario has at least one node of each role.
  const counts = {
    proposers: Math.max(1, proposers.length),
    acceptors: Math.max(1, acceptors.length),
    learners: Math.max(1, learners.length),
    clients: Math.max(1, clients.length),
  };
  const ids = nodeIdsByRole({ ...rest, counts });
  const newIds = new Map<NodeId, NodeId>();
  for (const role of ['proposers', 'acceptors', 'learners', 'clients'] as const) {
    for (const [index, old] of stays[role].entries()) {
      const id = ids[role][index];
      if (id !== undefined) newIds.set(old, id);
    }
  }
  const kept = commands.filter(({ action }) => nodesOf(action).every((node) => newIds.has(node)));
  return {
    ...rest,
    counts,
    commands: kept.map((command) => withRenamedNodes(rest, command, (node) => newIds.get(node) ?? node)),
  };
}

/**
 * Renames the nodes in a command, including the owner of each ballot.
 *
 * In a replicated log, a node gets a new id for its ballots each time it rejoins: node 3 uses 3, then 103, then 203. So
 * renaming node 3 to 2 also turns 103 into 102.
 */
function withRenamedNodes(
  { log }: Pick<ShrinkScript, 'log'>,
  command: ManualCommand,
  node: (node: NodeId) => NodeId,
): ManualCommand {
  const ballot = ({ round, node: owner }: Ballot): Ballot => {
    const holder = log === null ? owner : nodeOfMemberId(owner);
    return { round, node: nodeId(node(holder) + owner - holder) };
  };
  const action = renameAction(command.action, { ...identityRenaming, node, ballot });
  return { ...command, action, openedBallot: command.openedBallot === null ? null : ballot(command.openedBallot) };
}

/**
 * Tries to remove all idle nodes at once. A node is idle if no command names it. Acceptors stay, since their number
 * determines the majority.
 */
function withoutIdleNodes(script: ShrinkScript, configuration: ClusterLayout): readonly ShrinkScript[] {
  const busy = new Set(script.commands.flatMap(({ action }) => nodesOf(action)));
  const some = (ids: readonly NodeId[]): readonly NodeId[] => {
    const used = ids.filter((node) => busy.has(node));
    return used.length > 0 ? used : ids.slice(0, 1);
  };
  const { proposers, acceptors, learners, clients } = configuration;
  const stays = { proposers: some(proposers), acceptors, learners: some(learners), clients: some(clients) };
  const smaller = withRemainingNodes(script, stays);
  const isSmaller = (['proposers', 'learners', 'clients'] as const).some(
    (role) => smaller.counts[role] < script.counts[role],
  );
  return isSmaller ? [smaller] : [];
}

/**
 * Returns candidate scripts with fewer acceptors (see `removableVoters`). The first candidates remove the acceptors
 * that the script mentions least often.
 */
function withFewerAcceptors(script: ShrinkScript, acceptors: readonly NodeId[]): readonly ShrinkScript[] {
  const configuration = nodeIdsByRole(script);
  const uses = (node: NodeId): number => script.commands.filter(({ action }) => nodesOf(action).includes(node)).length;
  const byUse = acceptors.toSorted((a, b) => uses(a) - uses(b) || b - a);
  return removableVoters(byUse).map((gone) =>
    withRemainingNodes(script, { ...configuration, acceptors: withoutNodes(acceptors, gone) }),
  );
}

/**
 * Yields scripts in which several nodes of one role are merged into one node. For example, two clients become one
 * client that makes both requests, or all learners become one learner that receives all votes.
 */
function* withMergedNodes(script: ShrinkScript, ids: readonly NodeId[]): Iterable<ShrinkScript> {
  const [first] = ids;
  if (first !== undefined && ids.length > 2) yield mergeNodes(script, first, ids.slice(1));
  for (const [stays, leaves] of pairsOf(ids)) yield mergeNodes(script, stays, [leaves]);
}

function mergeNodes(script: ShrinkScript, stays: NodeId, leaving: readonly NodeId[]): ShrinkScript {
  const configuration = nodeIdsByRole(script);
  const { learners, clients } = configuration;
  return withRemainingNodes(withMergedCommands(script, stays, leaving), {
    ...configuration,
    learners: withoutNodes(learners, leaving),
    clients: withoutNodes(clients, leaving),
  });
}

/** Merges nodes: in every command, replaces each node in `leaving` with the node `stays`. */
const withMergedCommands = (script: ShrinkScript, stays: NodeId, leaving: readonly NodeId[]): ShrinkScript => ({
  ...script,
  commands: script.commands.map((command) =>
    withRenamedNodes(script, command, (node) => (leaving.includes(node) ? stays : node)),
  ),
});

/**
 * Returns scripts that each have one learner fewer. The `accepted` messages for the removed learner go to the ballot's
 * proposer instead. The last learner is never removed.
 */
function withVotesToProposers(script: ShrinkScript, learners: readonly NodeId[]): readonly ShrinkScript[] {
  if (learners.length < 2) return [];
  return learners.map((learner) => {
    const commands = script.commands.map((command): ManualCommand => {
      const { action } = command;
      const isVote = action.type === 'deliver' && action.to === learner && action.message.type === 'accepted';
      return isVote ? { ...command, action: { ...action, to: action.message.proposal.ballot.node } } : command;
    });
    return withRemainingNodes(
      { ...script, commands },
      { ...nodeIdsByRole(script), learners: withoutNodes(learners, [learner]) },
    );
  });
}

/** Removes a proposer or learner with all of its commands. */
function withoutOneNode(script: ShrinkScript, configuration: ClusterLayout): readonly ShrinkScript[] {
  const { proposers, learners } = configuration;
  return [
    ...(proposers.length < 2 ? [] : proposers).map((gone) =>
      withRemainingNodes(script, { ...configuration, proposers: withoutNodes(proposers, [gone]) }),
    ),
    ...(learners.length < 2 ? [] : learners).map((gone) =>
      withRemainingNodes(script, { ...configuration, learners: withoutNodes(learners, [gone]) }),
    ),
  ];
}

function pairsOf(ids: readonly NodeId[]): readonly (readonly [NodeId, NodeId])[] {
  return ids.flatMap((one, place) => ids.slice(place + 1).map((other) => [one, other] as const));
}

// Shrinks the cluster of a replicated log by removing clients, members, and nodes that are waiting to join.

type LogNodes = {
  readonly members: readonly NodeId[];
  readonly joiners: readonly NodeId[];
  readonly clients: readonly NodeId[];
};

/** Yields scripts for slightly smaller clusters, the most promising first. The caller tests if they still fail. */
export function* smallerLogClusters(script: ShrinkScript, log: LogClusterSpec): Iterable<ShrinkScript> {
  const all = logNodesOf(script, log);
  const { members, joiners, clients } = all;
  const [first, ...others] = clients;
  if (first !== undefined && others.length > 0)
    yield withRemainingReplicas(withMergedCommands(script, first, others), log, { ...all, clients: [first] });
  for (const gone of others)
    yield withRemainingReplicas(script, log, { ...all, clients: withoutNodes(clients, [gone]) });
  if (clients.length > 1 && first !== undefined)
    yield withRemainingReplicas(script, log, { ...all, clients: withoutNodes(clients, [first]) });
  // Keep all replicas if the script has a membership change. Removing a replica renumbers the nodes, but the text of
  // the change would still have the old ids.
  if (script.commands.some(({ action }) => action.type === 'propose' && action.value.startsWith('members'))) return;
  for (const gone of joiners)
    yield withRemainingReplicas(script, log, { ...all, joiners: withoutNodes(joiners, [gone]) });
  for (const gone of removableVoters(members))
    yield withRemainingReplicas(script, log, { ...all, members: withoutNodes(members, gone) });
}

function logNodesOf({ counts }: ShrinkScript, { replicas, joiners }: LogClusterSpec): LogNodes {
  let next = 0;
  const take = (count: number): readonly NodeId[] => Array.from({ length: count }, () => nodeId(next++));
  return { members: take(replicas), joiners: take(joiners), clients: take(counts.clients) };
}

/** Renumbers the replicas. Commands of removed replicas are dropped. */
function withRemainingReplicas(
  script: ShrinkScript,
  log: LogClusterSpec,
  { members, joiners, clients }: LogNodes,
): ShrinkScript {
  const newIds = new Map([...members, ...joiners, ...clients].map((old, index) => [old, nodeId(index)]));
  const kept = script.commands.filter(({ action }) => nodesOf(action).every((node) => newIds.has(node)));
  const isSame = members.length === log.replicas;
  const quorums = isSame ? log.quorums : majorityQuorums(members.length);
  return {
    ...script,
    counts: { ...script.counts, clients: clients.length },
    log: { ...log, replicas: members.length, joiners: joiners.length, quorums },
    commands: kept.map((command) => withRenamedNodes(script, command, (node) => newIds.get(node) ?? node)),
  };
}

const withoutNodes = (nodes: readonly NodeId[], gone: readonly NodeId[]): readonly NodeId[] =>
  nodes.filter((node) => !gone.includes(node));

/**
 * Returns the sets of voters to try removing. We remove pairs, since a pair always lowers the majority by one: 5 voters
 * need 3 votes, and 3 voters need 2. With just one voter more than `votersMin`, we remove single voters.
 */
function removableVoters(nodes: readonly NodeId[]): readonly (readonly NodeId[])[] {
  if (nodes.length <= votersMin) return [];
  return nodes.length === votersMin + 1 ? nodes.map((one) => [one]) : pairsOf(nodes);
}
