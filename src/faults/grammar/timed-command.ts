/** Reads and writes the command of a preset's timed entry: a fault or a request, in the words of the `:` prompt. */
import type { NodeId } from '../../paxos/ballot.js';
import { labelOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { protocolOf } from '../../protocols/layouts.js';
import { protocolViewOf } from '../../protocols/views.js';
import { isNodeFault } from '../../schema/node-faults.js';
import type { PlannedAction, Preset, TimedAction } from '../../schema/preset.js';
import { requestRejected, typedRequestId } from '../../schema/session.js';
import type { WorkRequest } from '../../schema/work-request.js';
import type { ReadProposal } from '../../views/protocol-view.js';
import { actionCommandText, type CommandScene, parsePlannedActions, plannedVerbs } from './fault-command.js';
import { namedNodesIn, parsedValue, type ParseResult } from './fault-grammar.js';
import { namesLeader, possibleLeadersIn, problemOfLeader, withLeader } from './leader.js';
import { loadCommandText, parseLoadRequests } from './load-command.js';
import { isActiveFault, problemOfNodeFault } from './node-fault-kinds.js';
import { planAdvice } from './plan-advice.js';

export type PlannedCluster = Pick<Preset, 'configuration' | 'storage' | 'trace'>;

/** `client` is the client that is to send a request. Null leaves that to the cluster. */
type TimedCommand = { readonly command: string; readonly client: NodeId | null };

const requestVerbs: readonly string[] = ['propose', 'next', 'load', 'members'];
const timedVerbs = (): readonly string[] => [...plannedVerbs, ...requestVerbs];

export const commandSceneOf = (configuration: ClusterLayout): CommandScene => ({
  names: namedNodesIn(configuration),
  protocol: protocolOf(configuration),
  crashExampleOf: (node) => `${labelOf(configuration, node)} before-persist accept`,
});

/** Refuses what the prompt would refuse at any time. */
export function parseTimedCommand(timed: TimedCommand, cluster: PlannedCluster): ParseResult<readonly TimedAction[]> {
  const parsed = parseWithoutAdvice(timed, cluster);
  if (parsed.ok) return parsed;
  const { configuration } = cluster;
  const advice = planAdvice(timed.command, {
    verbs: timedVerbs(),
    hasOperations: configuration.log !== undefined && configuration.log.app !== 'custom',
    parse: (command) => parseWithoutAdvice({ ...timed, command }, cluster),
    textOf: (action) => timedCommandOf(action, configuration).command,
  });
  return requestRejected(advice ?? reasonNamingLeader(timed.command, cluster) ?? parsed.reason);
}

/** Explains a mistyped fault as if "leader" were a node, so that the word is quoted as typed, and listed as a name. */
function reasonNamingLeader(command: string, cluster: PlannedCluster): string | null {
  const [verb] = splitAtVerb(command);
  const ofLeader = `${verb} leader`;
  const takesLeader = namesLeader(ofLeader, cluster.configuration) && problemOfLeader(ofLeader, cluster) === null;
  if (!takesLeader || verb === 'members' || verb === 'heal') return null;
  const scene = commandSceneOf(cluster.configuration);
  const candidate = scene.names.find(({ roles }) => roles.includes('replica') || roles.includes('proposer'));
  if (candidate === undefined) return null;
  const parsed = parsePlannedActions(command, { ...scene, names: [...scene.names, { ...candidate, label: 'leader' }] });
  return parsed.ok ? null : parsed.reason;
}

function parseWithoutAdvice(timed: TimedCommand, cluster: PlannedCluster): ParseResult<readonly TimedAction[]> {
  const { command, client } = timed;
  const [verb, rest] = splitAtVerb(command);
  if (!timedVerbs().includes(verb)) return requestRejected(`"${verb}" is not a fault or a request.`);
  if (client !== null && !requestVerbs.includes(verb))
    return requestRejected(`"${verb}" takes no "client": only propose, next decree, load and members do.`);
  if (verb === 'heal' && rest.trim() === 'all') return parsedValue([{ type: 'heal-all' }]);
  if (!namesLeader(command, cluster.configuration)) return parseExactCommand(timed, cluster);
  const problem = problemOfLeader(command, cluster);
  if (problem !== null) return requestRejected(problem);
  const tries = possibleLeadersIn(cluster.configuration).map((node) => parseWithLeader(timed, node, cluster));
  if (tries.some(({ ok }) => ok)) return parsedValue([{ type: 'with-leader', command: command.trim(), client }]);
  return tries[0] ?? requestRejected('This cluster has no node that could lead.');
}

export const parseWithLeader = ({ command, client }: TimedCommand, leader: NodeId, cluster: PlannedCluster) =>
  parseExactCommand({ command: withLeader(command, labelOf(cluster.configuration, leader)), client }, cluster);

/** Parses a command whose meaning does not depend on the cluster's state. */
function parseExactCommand(
  timed: TimedCommand,
  cluster: PlannedCluster,
): ParseResult<readonly (PlannedAction | WorkRequest)[]> {
  const [verb] = splitAtVerb(timed.command);
  if (requestVerbs.includes(verb)) return parseRequests(timed, cluster.configuration);
  const parsed = parsePlannedActions(timed.command, commandSceneOf(cluster.configuration));
  if (!parsed.ok) return parsed;
  const reasons = parsed.value.map((action) => {
    if (!isNodeFault(action)) return null;
    const { node, ...fault } = action;
    const state = { processPhase: 'up', isFaultActive: !isActiveFault(fault) } as const;
    return problemOfNodeFault(fault, { preset: cluster, node, ...state });
  });
  const possible = parsed.value.filter((_, index) => reasons[index] === null);
  return possible.length > 0 ? parsedValue(possible) : requestRejected(reasons[0] ?? '');
}

/** The rest may be a value, so it keeps its spaces. */
function splitAtVerb(command: string): readonly [verb: string, rest: string] {
  const [, verb = '', rest = ''] = /^\s*(\S*)\s?(.*)$/s.exec(command) ?? [];
  return [verb, rest];
}

function parseRequests({ command, client }: TimedCommand, layout: ClusterLayout): ParseResult<readonly WorkRequest[]> {
  const [verb, rest] = splitAtVerb(command);
  if ((verb === 'load' || verb === 'members') && protocolOf(layout) !== 'log')
    return requestRejected(`"${verb}" works only in a replicated log. Here, a client can "propose" a value.`);
  if (layout.clients.length === 0) return requestRejected(`"${verb}" needs a client, and this cluster has none.`);
  if (verb === 'next') return parseNextDecree({ command: rest, client }, layout);
  if (verb === 'load')
    return parseLoadRequests(client === null ? rest : `${rest} ${labelOf(layout, client)}`, namedNodesIn(layout));
  const read = readValue(verb === 'members' ? command : rest, layout);
  if (!read.ok) return read;
  const { value, proposer } = read;
  return parsedValue([{ type: 'propose', value, proposer, client, requestId: typedRequestId }]);
}

function parseNextDecree(
  { command, client }: TimedCommand,
  layout: ClusterLayout,
): ParseResult<readonly WorkRequest[]> {
  const [noun, rest] = splitAtVerb(command);
  if (noun !== 'decree') return requestRejected('Did you mean "next decree"?');
  if (protocolOf(layout) !== 'decrees')
    return requestRejected('"next decree" works only for single decrees. Write "propose" instead.');
  if (rest.trim() === '')
    return client === null
      ? parsedValue([{ type: 'next-decree' }])
      : requestRejected('Without a value, all clients take part in the next decree. Add one, or remove "client".');
  const read = readValue(rest, layout);
  if (!read.ok) return read;
  const only = { value: read.value, proposer: read.proposer };
  return parsedValue([{ type: 'next-decree', only: client === null ? only : { ...only, client } }]);
}

function readValue(text: string, layout: ClusterLayout): ReadProposal {
  if (text.trim() === '') return requestRejected('"propose" must be followed by what the client is to send.');
  const rules = protocolViewOf(layout).clientRequests;
  const read = rules.read?.(text, layout) ?? { ok: true, value: text, proposer: null };
  const problem = read.ok ? rules.findProblem(rules.toInput(read.value)) : null;
  return problem === null ? read : requestRejected(problem);
}

/** The reverse of `parseTimedCommand`. */
export function timedCommandOf(action: TimedAction, layout: ClusterLayout): TimedCommand {
  switch (action.type) {
    case 'heal-all':
      return { command: 'heal all', client: null };
    case 'with-leader':
      return action;
    case 'load':
      return { command: loadCommandText(action.workload), client: action.client };
    case 'next-decree': {
      const { only } = action;
      return { command: `next decree${only ? ` ${proposalText(only)}` : ''}`, client: only?.client ?? null };
    }
    case 'propose': {
      const isMembers = protocolOf(layout) === 'log' && splitAtVerb(action.value)[0] === 'members';
      return { command: isMembers ? action.value : `propose ${proposalText(action)}`, client: action.client };
    }
    default:
      return { command: actionCommandText(action, namedNodesIn(layout)), client: null };
  }
}

const proposalText = ({ value, proposer }: { readonly value: string; readonly proposer: NodeId | null }): string =>
  proposer === null ? value : `${value} p${proposer}`;
