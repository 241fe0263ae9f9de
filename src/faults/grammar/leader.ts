/** Who leads, and the word "leader" in a command. The prompt, presets and the library all ask here. */
import type { NodeId } from '../../paxos/ballot.js';
import { decisionUnitOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import type { Preset } from '../../schema/preset.js';
import { type ClusterView, currentConfiguration, type NodeView } from '../../views/trace/node-view.js';
import { arePartitioned } from '../rules.js';
import { plannedVerbs } from './fault-command.js';
import { namedNodesIn, splitFaultWords } from './fault-grammar.js';

/** A leader that is paused or cut off still believes that it leads, but the others are about to replace it. */
export function workingLeaderOf({ leader, nodes, logView, faultSettings }: ClusterView): NodeView | null {
  const found = leader === null ? undefined : nodes.get(leader);
  if (found?.processState !== 'up') return null;
  const voters = logView === null ? null : currentConfiguration(logView);
  if (voters === null) return found;
  const reached = voters.members.filter(({ node }) => !arePartitioned(faultSettings?.groups ?? [], found.node, node));
  return reached.length >= voters.quorums.phase2 ? found : null;
}

export const possibleLeadersIn = (layout: ClusterLayout): readonly NodeId[] =>
  namedNodesIn(layout)
    .filter(({ roles }) => roles.includes('replica') || roles.includes('proposer'))
    .map(({ node }) => node);

export const noLeaderReason = 'no node leads at this moment';

export const withLeader = (command: string, label: string): string =>
  command.replace(/(?<=[\s,|>→=])leader(?=$|[\s,|→]|->)/g, () => label);

/** The word keeps any meaning that a user has given it: as a value, a node's name, a role or a type of message. */
export function namesLeader(command: string, { guests, names }: ClusterLayout): boolean {
  const [verb = ''] = splitFaultWords(command);
  const isUsersWord = guests !== undefined || names?.includes('leader') === true;
  return !isUsersWord && (verb === 'members' || plannedVerbs.includes(verb)) && withLeader(command, '') !== command;
}

/** Returns why this command can never name the leader in this cluster, or null. */
export function problemOfLeader(
  command: string,
  { configuration, trace }: Pick<Preset, 'configuration' | 'trace'>,
): string | null {
  const [verb] = splitFaultWords(command);
  if (decisionUnitOf(configuration) === 'decree')
    return 'A single decree has no "leader", since any proposer may begin a ballot. Name the node instead.';
  if (trace === 'counters')
    return 'At trace=counters, the nodes do not report who the "leader" is. Name the node, or use trace=decisions.';
  if (verb === 'resume') return 'A paused node is never the "leader". Name the node, or write "heal all".';
  return verb === 'start' ? 'A node that has not started is never the "leader". Name the node instead.' : null;
}
