/** Adapts a script to smaller clusters, for protocols in which each node is a proposer, acceptor, learner or client. */
import type { NodeId } from '../../paxos/ballot.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { pairsOf, removableVoters, withNewIds, withoutNodes, withRenamedNodes } from './fewer-nodes.js';
import { type ManualCommand, nodesOf } from './manual-command.js';
import { layoutOfScript, type ShrinkScript } from './script.js';

export type RoleCounts = {
  readonly proposers: number;
  readonly acceptors: number;
  readonly learners: number;
  readonly clients: number;
};

/** Returns the words after `cluster` for these numbers of nodes. */
export type WordsOfCounts = (counts: RoleCounts) => readonly string[];

/** A script, and how its cluster is written when the numbers change. */
type RoleScript = Omit<ShrinkScript, 'clusterWords'> & { readonly wordsOf: WordsOfCounts };

export const roleCountsOf = ({ proposers, acceptors, learners, clients }: ClusterLayout): RoleCounts => ({
  proposers: proposers.length,
  acceptors: acceptors.length,
  learners: learners.length,
  clients: clients.length,
});

/** Example: "proposers=2 acceptors=3 learners=1 clients=1". */
export const roleWords: WordsOfCounts = (counts) => Object.entries(counts).map(([role, count]) => `${role}=${count}`);

/** See `Shrinker.smallerClusters`. */
export function* withFewerRoles(whole: ShrinkScript, wordsOf: WordsOfCounts): Iterable<ShrinkScript> {
  const configuration = layoutOfScript(whole);
  const script = { ...whole, wordsOf };
  yield* withoutIdleNodes(script, configuration);
  yield* withFewerAcceptors(script, configuration);
  yield* withMergedNodes(script, configuration, configuration.clients);
  yield* withMergedNodes(script, configuration, configuration.learners);
  yield* withVotesToProposers(script, configuration);
  yield* withoutOneNode(script, configuration);
}

/**
 * Renumbers the nodes. `stays` lists the old ids of the remaining nodes, in the order of their new ids. Commands of
 * removed nodes are dropped.
 */
export function withRemainingNodes(
  { commands, quirks, hasElection, wordsOf }: RoleScript,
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
  const clusterWords = wordsOf(counts);
  const ids = layoutOfScript({ clusterWords, quirks });
  const newIds = new Map<NodeId, NodeId>();
  for (const role of ['proposers', 'acceptors', 'learners', 'clients'] as const) {
    for (const [index, old] of stays[role].entries()) {
      const id = ids[role][index];
      if (id !== undefined) newIds.set(old, id);
    }
  }
  return { clusterWords, quirks, hasElection, commands: withNewIds(commands, newIds) };
}

/**
 * Tries to remove all idle nodes at once. A node is idle if no command names it. Acceptors stay, since their number
 * determines the majority.
 */
function withoutIdleNodes(script: RoleScript, configuration: ClusterLayout): readonly ShrinkScript[] {
  const busy = new Set(script.commands.flatMap(({ action }) => nodesOf(action)));
  const some = (ids: readonly NodeId[]): readonly NodeId[] => {
    const used = ids.filter((node) => busy.has(node));
    return used.length > 0 ? used : ids.slice(0, 1);
  };
  const { proposers, acceptors, learners, clients } = configuration;
  const stays = { proposers: some(proposers), acceptors, learners: some(learners), clients: some(clients) };
  const isSmaller = (['proposers', 'learners', 'clients'] as const).some(
    (role) => stays[role].length < configuration[role].length,
  );
  return isSmaller ? [withRemainingNodes(script, stays)] : [];
}

/**
 * Returns candidate scripts with fewer acceptors (see `removableVoters`). The first candidates remove the acceptors
 * that the script mentions least often.
 */
function withFewerAcceptors(script: RoleScript, configuration: ClusterLayout): readonly ShrinkScript[] {
  const { acceptors } = configuration;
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
function* withMergedNodes(
  script: RoleScript,
  configuration: ClusterLayout,
  ids: readonly NodeId[],
): Iterable<ShrinkScript> {
  const [first] = ids;
  if (first !== undefined && ids.length > 2) yield mergeNodes(script, configuration, first, ids.slice(1));
  for (const [stays, leaves] of pairsOf(ids)) yield mergeNodes(script, configuration, stays, [leaves]);
}

function mergeNodes(
  script: RoleScript,
  configuration: ClusterLayout,
  stays: NodeId,
  leaving: readonly NodeId[],
): ShrinkScript {
  const commands = withRenamedNodes(script.commands, (node) => (leaving.includes(node) ? stays : node));
  const { learners, clients } = configuration;
  return withRemainingNodes(
    { ...script, commands },
    {
      ...configuration,
      learners: withoutNodes(learners, leaving),
      clients: withoutNodes(clients, leaving),
    },
  );
}

/**
 * Returns scripts that each have one learner fewer. The `accepted` messages for the removed learner go to the ballot's
 * proposer instead. The last learner is never removed.
 */
function withVotesToProposers(script: RoleScript, configuration: ClusterLayout): readonly ShrinkScript[] {
  const { learners } = configuration;
  if (learners.length < 2) return [];
  return learners.map((learner) => {
    const commands = script.commands.map((command): ManualCommand => {
      const { action } = command;
      const isVote = action.type === 'deliver' && action.to === learner && action.message.type === 'accepted';
      return isVote ? { ...command, action: { ...action, to: action.message.proposal.ballot.node } } : command;
    });
    return withRemainingNodes(
      { ...script, commands },
      { ...configuration, learners: withoutNodes(learners, [learner]) },
    );
  });
}

/** Removes a proposer or learner with all of its commands. */
function withoutOneNode(script: RoleScript, configuration: ClusterLayout): readonly ShrinkScript[] {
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
