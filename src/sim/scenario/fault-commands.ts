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
import { type Fault, withFault, withoutFault } from '../../views/faults/fault.js';
import { type NamedNodes, type ParseResult, partitionGroupsIn } from '../../views/faults/fault-grammar.js';
import { nodeFaultVerbs } from '../../views/faults/node-fault-kinds.js';
import { parseFault } from '../../views/faults/parse-fault.js';
import { replaceMessageNames } from '../../views/words/message-words.js';
import { injectNodeFault, nodeOfProcess } from '../world/nodes.js';
import { releaseMessage } from '../world/manual-world.js';
import { selectDatagram } from './selection.js';
import {
  type ScenarioCommand,
  describeNewRecords,
  takeRecordLines,
  orNothing,
  type CommandResult,
  impossibleNow,
  commandSucceeded,
  type ScenarioCluster,
  type ScenarioState,
  describeDatagram,
} from './scenario-world.js';

export const faultCommands: { readonly [name: string]: ScenarioCommand } = {
  ...Object.fromEntries(
    nodeFaultVerbs.map((verb): [string, ScenarioCommand] => [
      verb,
      // We ignore any words after "lie NODE" and "honest NODE", because version 0.1.0 allowed them in scenarios.
      (scenario, cluster, words) =>
        nodeFaultCommand(scenario, cluster, verb, verb === 'lie' || verb === 'honest' ? words.slice(0, 1) : words),
    ]),
  ),
  // Version 0.1.0's name for the commands `crash` and `spare`.
  'plan-crash': (scenario, cluster, words) =>
    words[1] === 'never'
      ? nodeFaultCommand(scenario, cluster, 'spare', words.slice(0, 1))
      : nodeFaultCommand(scenario, cluster, 'crash', words),
  partition: (_scenario, cluster, words) => partitionCommand(cluster, words),
  heal: (_scenario, { world }) => {
    changeFaultSettings(world, { groups: [] });
    return commandSucceeded(['the partition is healed']);
  },
  cut: (_scenario, cluster, words) => cutCommand(cluster, words, true),
  mend: (_scenario, cluster, words) => cutCommand(cluster, words, false),
  delay: (_scenario, cluster, words) => delayCommand(cluster, words),
  hold: (_scenario, cluster, words) => holdCommand(cluster, words),
  release: (scenario, cluster, words) => releaseCommand(scenario, cluster, words, 'deliver'),
  discard: (scenario, cluster, words) => releaseCommand(scenario, cluster, words, 'drop'),
  copy: (scenario, cluster, words) => releaseCommand(scenario, cluster, words, 'duplicate'),
  held: (_scenario, cluster) =>
    commandSucceeded(orNothing(cluster.world.heldMessages.map((datagram) => describeDatagram(cluster, datagram)))),
};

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

/** Converts groups in the syntax of version 0.1.0, one word for each group: "p0,a2 p1" becomes "p0,a2 | p1". */
export const withGroupBars = (text: string): string => (text.includes('|') ? text : text.replaceAll(' ', ' | '));

function partitionCommand(cluster: ScenarioCluster, words: readonly string[]): CommandResult {
  const text = withGroupBars(words.join(' '));
  const fault = parseScenarioFault(cluster, `partition ${text}`);
  if (!fault.ok) return fault;
  if (fault.value.type === 'partition') changeFaultSettings(cluster.world, { groups: fault.value.groups });
  const groups = (partitionGroupsIn(text) ?? []).map((group) => group.join(','));
  return commandSucceeded([`nothing passes between ${groups.join(' and ')}`]);
}

function cutCommand(cluster: ScenarioCluster, words: readonly string[], isCut: boolean): CommandResult {
  const { world } = cluster;
  const fault = parseScenarioFault(cluster, [isCut ? 'cut' : 'mend', ...words].join(' '));
  if (!fault.ok) return fault;
  if (fault.value.type !== 'links') return requestRejected('expected a sender and a receiver, as in "cut p0 -> a2"');
  const { rules } = world.settings;
  changeFaultSettings(world, { rules: isCut ? withFault(rules, fault.value) : withoutFault(rules, fault.value) });
  const links = words.join(' ').replace(/\s*->\s*/, '->');
  return commandSucceeded([isCut ? `nothing passes ${links}` : `${links} is mended`]);
}

/** Slows links down, as in `delay 2s` or `delay 2s r0 -> r1`. Only `wait` lets the time pass; `deliver` ignores it. */
function delayCommand(cluster: ScenarioCluster, words: readonly string[]): CommandResult {
  const { world } = cluster;
  const fault = parseScenarioFault(cluster, ['delay', ...words].join(' '));
  if (!fault.ok) return fault;
  if (fault.value.type === 'links') changeFaultSettings(world, { rules: withFault(world.settings.rules, fault.value) });
  return commandSucceeded([`messages delayed from now on: ${words.join(' ')}`]);
}

/**
 * Makes matching messages wait at their receivers instead of being handled, as in `hold prepare p0 -> a2`. Each `hold`
 * command replaces the previous one, and `hold nothing` turns holding off.
 */
function holdCommand(cluster: ScenarioCluster, words: readonly string[]): CommandResult {
  const { world } = cluster;
  const others = world.settings.rules.filter(({ isHeld }) => !isHeld);
  if (words.length === 1 && words[0] === 'nothing') {
    changeFaultSettings(world, { rules: others });
    return commandSucceeded(['new messages are no longer held']);
  }
  const fault = parseScenarioFault(cluster, ['hold', ...words].join(' '));
  if (!fault.ok) return fault;
  if (fault.value.type === 'links') changeFaultSettings(world, { rules: withFault(others, fault.value) });
  return commandSucceeded([`messages held from now on: ${words.length === 0 ? 'everything' : words.join(' ')}`]);
}

function releaseCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  words: readonly string[],
  how: ReleaseAction,
): CommandResult {
  const { world } = cluster;
  const selection = selectDatagram(world.heldMessages, words, cluster);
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
