/** What the shrinker needs from the replicated log. */
import { nodeId, type NodeId } from '../../../paxos/ballot.js';
import { type ClusterLayout, logSettingsOf } from '../../../paxos/layout.js';
import { nodeOfMemberId } from '../../../paxos/members.js';
import { majorityQuorums } from '../../../paxos/quorum.js';
import { removableVoters, withNewIds, withoutNodes, withRenamedNodes } from '../../../sim/shrink/fewer-nodes.js';
import { layoutOfScript, type ShrinkScript } from '../../../sim/shrink/script.js';
import type { Shrinker } from '../../../sim/shrink/shrinker.js';
import { slotCommandBudget, slotScriptsOf } from '../../slots/lab/scripts.js';
import { bootstrapCluster, hasLateMember } from './scenario/bootstrap.js';

export const logShrinker: Shrinker = {
  *scriptsOf(run) {
    for (const { script, keptPart } of slotScriptsOf(run, logClusterWords, true)) {
      yield { script, keptPart };
      yield { script: withOwnFounding(script), keptPart };
    }
  },
  smallerClusters,
  commandBudget: slotCommandBudget,
  executesValues: true,
  skipStartup(world) {
    if (!hasLateMember(world.nodes.options.preset)) bootstrapCluster(world);
  },
};

const lateFounderWord = 'late=r0';
const founder = nodeId(0);

/**
 * The command `cluster` founds the cluster at once. In a run, replicas may restart or get requests before they know the
 * members, and then act differently. With a member that starts late, the script repeats the founding as it happened.
 */
function withOwnFounding(script: ShrinkScript): ShrinkScript {
  const start = { action: { type: 'restart', node: founder, isWiped: false }, openedBallot: null, nth: 1 } as const;
  return { ...script, clusterWords: [...script.clusterWords, lateFounderWord], commands: [start, ...script.commands] };
}

/** Leaves the founding to `cluster` again. The replay skips the commands of the founding, whose messages are gone. */
function withoutOwnFounding({ clusterWords, commands, ...script }: ShrinkScript): ShrinkScript {
  const start = commands.find(({ action }) => action.type === 'restart' && action.node === founder);
  return {
    ...script,
    clusterWords: clusterWords.filter((word) => word !== lateFounderWord),
    commands: commands.filter((command) => command !== start),
  };
}

/** Lists all settings. Of the nodes, only their numbers count. */
export function logClusterWords(layout: ClusterLayout): readonly string[] {
  const { members, joiners, app, window, batchMax, snapshotEvery, quorums, skipSlot } = logSettingsOf(layout);
  const usual = majorityQuorums(members.length);
  const isUsual = usual.phase1 === quorums.phase1 && usual.phase2 === quorums.phase2;
  return [
    `replicas=${members.length}`,
    ...(joiners.length === 0 ? [] : [`joiners=${joiners.length}`]),
    `clients=${layout.clients.length}`,
    `app=${app}`,
    `window=${window}`,
    `batch=${batchMax}`,
    `snapshot-every=${snapshotEvery}`,
    ...(isUsual ? [] : [`quorums=${quorums.phase1}+${quorums.phase2}`]),
    ...(skipSlot === null ? [] : [`skip-slot=${skipSlot}`]),
  ];
}

/** Removes the founding, clients, nodes that are waiting to join, and members. */
function* smallerClusters(script: ShrinkScript): Iterable<ShrinkScript> {
  if (script.clusterWords.includes(lateFounderWord)) yield withoutOwnFounding(script);
  const layout = layoutOfScript(script);
  const { members, joiners } = logSettingsOf(layout);
  const [first, ...others] = layout.clients;
  if (first !== undefined && others.length > 0) {
    const commands = withRenamedNodes(
      script.commands,
      (node) => (others.includes(node) ? first : node),
      nodeOfMemberId,
    );
    yield withoutNodesOf({ ...script, commands }, layout, others);
    for (const gone of [...others, first]) yield withoutNodesOf(script, layout, [gone]);
  }
  // Keep all replicas if the script has a membership change. Removing a replica renumbers the nodes, but the text of
  // the change would still have the old ids.
  if (script.commands.some(({ action }) => action.type === 'propose' && action.value.startsWith('members'))) return;
  for (const gone of joiners) yield withoutNodesOf(script, layout, [gone]);
  for (const gone of removableVoters(members)) yield withoutNodesOf(script, layout, gone);
}

/**
 * Renumbers the nodes that stay, and drops the commands of the others. A node gets a new id for its ballots each time
 * it rejoins: node 3 uses 3, then 103, then 203. So renaming node 3 to 2 also turns 103 into 102.
 */
function withoutNodesOf(script: ShrinkScript, layout: ClusterLayout, gone: readonly NodeId[]): ShrinkScript {
  const log = logSettingsOf(layout);
  const members = withoutNodes(log.members, gone);
  const joiners = withoutNodes(log.joiners, gone);
  const clients = withoutNodes(layout.clients, gone);
  const quorums = members.length === log.members.length ? log.quorums : majorityQuorums(members.length);
  const newIds = new Map([...members, ...joiners, ...clients].map((old, index) => [old, nodeId(index)]));
  return {
    ...script,
    clusterWords: [
      ...logClusterWords({ ...layout, clients, log: { ...log, members, joiners, quorums } }),
      ...script.clusterWords.filter((word) => word === lateFounderWord),
    ],
    commands: withNewIds(script.commands, newIds, nodeOfMemberId),
  };
}
