/**
 * Scenario commands that inject faults. They have the same syntax as the dashboard's `:` commands. Their output is part
 * of the notation, so it is never reworded.
 */
import { requestRejected } from '../../schema/session.js';
import type { ReleaseAction } from '../../faults/held-messages.js';
import type { FaultSettings } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import { rolesOf } from '../../paxos/configuration.js';
import { isNodeFault } from '../../schema/node-faults.js';
import { type Fault, withFault, withoutFault } from '../../faults/grammar/fault.js';
import type { NamedNodes, ParseResult } from '../../faults/grammar/fault-grammar.js';
import { parseFault } from '../../faults/grammar/parse-fault.js';
import { replaceMessageNames } from '../../views/words/message-words.js';
import { injectNodeFault, nodeOfProcess } from '../world/nodes.js';
import { releaseMessage } from '../world/manual-world.js';
import { formatMove, type LinkSelector, type MoveOf } from './move.js';
import { selectMessages } from './selection.js';
import {
  describeNewRecords,
  takeRecordLines,
  type CommandResult,
  impossibleNow,
  commandSucceeded,
  type ScenarioCluster,
  type ScenarioState,
  describeDatagram,
} from './scenario-world.js';

export function healCommand({ world }: ScenarioCluster): CommandResult {
  changeFaultSettings(world, { groups: [] });
  return commandSucceeded(['the partition is healed']);
}

/**
 * Changes the fault settings, and writes them to the trace. If the cluster gets stuck, the checker uses that record to
 * explain why.
 */
function changeFaultSettings(world: ScenarioCluster['world'], change: Partial<FaultSettings>): void {
  world.settings = { ...world.settings, ...change };
  world.nodes.trace.writeSupervisorRecord({ kind: 'faults', settings: world.settings });
}

export const namedNodesOf = ({ nodesByName, preset }: ScenarioCluster): NamedNodes =>
  [...nodesByName].map(([label, node]) => ({ label, node, roles: rolesOf(preset.configuration, nodeOfProcess(node)) }));

/** Parses a fault. Strips the final period from an error message, since the message goes into a longer sentence. */
function parseScenarioFault(cluster: ScenarioCluster, text: string): ParseResult<Fault> {
  const nodes = namedNodesOf(cluster);
  // A syntax error suggests a command such as "crash a2 before-persist accept". The suggestion must name an acceptor,
  // because only acceptors persist an accept.
  const acceptors = nodes.filter(({ roles }) => roles.includes('acceptor')).map(({ node }) => node);
  const crashExample = (node: NodeId): string =>
    `${cluster.label(acceptors.includes(node) ? node : (acceptors[0] ?? node))} before-persist accept`;
  const fault = parseFault(replaceMessageNames(text, cluster.protocol), nodes, crashExample);
  return fault.ok ? fault : requestRejected(fault.reason.replace(/\.$/, ''));
}

/**
 * Starts or ends a node's fault. "crash a2 before-persist accept" plans a crash, and "spare a2" cancels it. "lie a2"
 * makes the node's disk acknowledge syncs without performing them, and "honest a2" ends that.
 */
export function nodeFaultCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  verb: string,
  words: readonly string[],
): CommandResult {
  const parsed = parseScenarioFault(cluster, [verb, ...words].join(' '));
  if (!parsed.ok) return parsed;
  if (!isNodeFault(parsed.value)) return requestRejected(`expected the name of one node after "${verb}"`);
  const { node, ...fault } = parsed.value;
  return injectNodeFault(cluster.world.nodes, node, fault)
    ? describeNewRecords(scenario, cluster)
    : impossibleNow(`${words[0]} is not running`);
}

export function partitionCommand(cluster: ScenarioCluster, groups: readonly (readonly string[])[]): CommandResult {
  const fault = parseScenarioFault(cluster, formatMove({ type: 'partition', groups }));
  if (!fault.ok) return fault;
  if (fault.value.type === 'partition') changeFaultSettings(cluster.world, { groups: fault.value.groups });
  return commandSucceeded([`nothing passes between ${groups.map((group) => group.join(',')).join(' and ')}`]);
}

export function cutCommand(
  cluster: ScenarioCluster,
  { type, words, savedWords = words }: MoveOf<'cut' | 'mend'>,
): CommandResult {
  const { world } = cluster;
  const isCut = type === 'cut';
  const fault = parseScenarioFault(cluster, [type, ...words].join(' '));
  if (!fault.ok) return fault;
  if (fault.value.type !== 'links') return requestRejected('expected a sender and a receiver, as in "cut p0 -> a2"');
  const { rules } = world.settings;
  changeFaultSettings(world, { rules: isCut ? withFault(rules, fault.value) : withoutFault(rules, fault.value) });
  const links = savedWords.join(' ').replace(/\s*->\s*/, '->');
  return commandSucceeded([isCut ? `nothing passes ${links}` : `${links} is mended`]);
}

/** Slows links down, as in `delay 2s` or `delay 2s r0 -> r1`. Only `wait` lets the time pass; `deliver` ignores it. */
export function delayCommand(
  cluster: ScenarioCluster,
  { words, savedWords = words }: MoveOf<'delay' | 'hold'>,
): CommandResult {
  const { world } = cluster;
  const fault = parseScenarioFault(cluster, ['delay', ...words].join(' '));
  if (!fault.ok) return fault;
  if (fault.value.type === 'links') changeFaultSettings(world, { rules: withFault(world.settings.rules, fault.value) });
  return commandSucceeded([`messages delayed from now on: ${savedWords.join(' ')}`]);
}

/**
 * Makes matching messages wait at their receivers instead of being handled, as in `hold prepare p0 -> a2`. Each `hold`
 * command replaces the previous one, and `hold nothing` (`move` is null) turns holding off.
 */
export function holdCommand(cluster: ScenarioCluster, move: MoveOf<'delay' | 'hold'> | null): CommandResult {
  const { world } = cluster;
  const others = world.settings.rules.filter(({ isHeld }) => !isHeld);
  if (move === null) {
    changeFaultSettings(world, { rules: others });
    return commandSucceeded(['new messages are no longer held']);
  }
  const { words, savedWords = words } = move;
  const fault = parseScenarioFault(cluster, ['hold', ...words].join(' '));
  if (!fault.ok) return fault;
  if (fault.value.type === 'links') changeFaultSettings(world, { rules: withFault(others, fault.value) });
  return commandSucceeded([`messages held from now on: ${words.length === 0 ? 'everything' : savedWords.join(' ')}`]);
}

export function releaseCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  selector: LinkSelector,
  how: ReleaseAction,
): CommandResult {
  const { world } = cluster;
  const selection = selectMessages(world.heldMessages, selector, cluster);
  if (!selection.ok) {
    const there = world.heldMessages.map((datagram) => describeDatagram(cluster, datagram)).join('; ');
    return { ...selection, reason: `${selection.reason}; held: ${there === '' ? 'nothing' : there}` };
  }
  const [datagram] = selection.datagrams;
  if (datagram === undefined || !releaseMessage(world, datagram, how))
    return impossibleNow('cannot release this held message, because its receiver is paused or down');
  const lines = takeRecordLines(scenario, cluster);
  if (how === 'deliver') return commandSucceeded(lines);
  return commandSucceeded([`${describeDatagram(cluster, datagram)} is ${how === 'drop' ? 'lost' : 'held twice'}`]);
}
