/** The commands for a node's process, timers and disk, in any protocol. */
import { pushAll } from '../../collections/long-lists.js';
import { formatList } from '../../views/words/words.js';
import { requestRejected } from '../../schema/session.js';
import { decreeNumber, type NodeId } from '../../paxos/ballot.js';
import { isSingleDecreeRecord } from '../../paxos/effect.js';
import type { TraceRecord } from '../../schema/trace.js';
import { findNamedNode, isGroupWord, parseNodes, splitNames } from '../../faults/grammar/fault-grammar.js';
import { readDisk } from '../world/disk.js';
import {
  diskOf,
  endNode,
  isDown,
  openDecree,
  pauseNode,
  submitInput,
  restartNode,
  resumeNode,
} from '../world/nodes.js';
import {
  expirePendingTimer,
  expireNextDueTimer,
  holdDisk,
  discardHeldMessages,
  discardOldTimers,
} from '../world/manual-world.js';
import { hasSlowLinks, runNextDueEvent } from '../world/slow-links.js';
import { namedNodesOf } from './fault-commands.js';
import { type MoveOf, nthWord, proposeUsage } from './move.js';
import { deliverEverything } from './message-commands.js';
import { withCurrentTimerName } from './released/names.js';
import { matchesSelection } from './selection.js';
import {
  describeNewRecords,
  takeRecordLines,
  unknownNodeReason,
  type CommandResult,
  impossibleNow,
  commandSucceeded,
  type ScenarioCluster,
  type ScenarioState,
  runWithNode,
} from './scenario-world.js';
import { nothingLine } from './notation/terms.js';
import { describeRecord, formatPersist, formatTimer } from './notation/notation.js';
import { lostDiskTerm } from './notation/terms.js';

export function proposeCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  { client: name, value, filled, to }: MoveOf<'propose' | 'submit'>,
): CommandResult {
  // Rejects a value that contains a word such as "too=p1", which is probably a typo for "to=p1".
  if (value.split(' ').some((word) => cluster.nodesByName.has(/^\w+=(.*)$/.exec(word)?.[1] ?? '')))
    return requestRejected(proposeUsage);
  const proposer = to === null ? null : (cluster.nodesByName.get(to) ?? null);
  if (to !== null && proposer === null) return requestRejected(unknownNodeReason(cluster, to));
  return runWithNode(cluster, name, (node) => {
    const whole = value.padEnd(filled ?? 0, '.');
    submitInput(cluster.world.nodes, node, {
      type: 'propose',
      decree: cluster.world.nodes.currentDecree,
      value: whole,
      proposer,
    });
    return describeNewRecords(scenario, cluster);
  });
}

/**
 * Fires a timer. With "times=3", the timer fires three times in a row, which works only if the node sets it again each
 * time.
 */
export function timerCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  { node: name, begin, nth, times }: MoveOf<'timer'>,
): CommandResult {
  return runWithNode(cluster, name, (node) => {
    for (let count = times; count > 0; count--) {
      const own = cluster.world.timers.filter((pending) => pending.node === node);
      const timer = own.filter((pending) =>
        matchesSelection(withCurrentTimerName(begin), formatTimer(pending.timer, cluster), cluster.nodesByName),
      )[nth - 1];
      if (timer === undefined) {
        const set = formatList(own.map((pending) => `"${formatTimer(pending.timer, cluster)}"`));
        if (own.length === 0) return impossibleNow(`${name} has no timer running`);
        const choice = own.length === 1 ? 'You can fire only the timer named' : 'You can fire the timers named';
        return impossibleNow(`${name} has no timer "${`${begin} ${nthWord(nth)}`.trim()}". ${choice} ${set}`);
      }
      expirePendingTimer(cluster.world, timer);
    }
    return describeNewRecords(scenario, cluster);
  });
}

/**
 * Lets the world run by itself for some seconds: messages arrive, and timers fire when they are due. Prints only the
 * main events, as `quietly` does.
 */
export function waitCommand(scenario: ScenarioState, cluster: ScenarioCluster, seconds: number): CommandResult {
  const { world } = cluster;
  const untilMs = world.clockMs + Math.round(seconds * 1000);
  scenario.showsOnlyMilestones = true;
  world.isTimePassing = true;
  const result = runUntil(scenario, cluster, untilMs);
  world.isTimePassing = false;
  if (result.ok) world.clockMs = Math.max(world.clockMs, untilMs);
  return result;
}

function runUntil(scenario: ScenarioState, cluster: ScenarioCluster, untilMs: number): CommandResult {
  const { world } = cluster;
  const lines: string[] = [];
  if (hasSlowLinks(world)) {
    while (runNextDueEvent(world, untilMs)) pushAll(lines, takeRecordLines(scenario, cluster));
    return commandSucceeded(lines);
  }
  do {
    pushAll(lines, takeRecordLines(scenario, cluster));
    const delivered = deliverEverything(scenario, cluster, null);
    if (!delivered.ok) return delivered;
    pushAll(
      lines,
      delivered.lines.filter((line) => line !== nothingLine),
    );
    discardOldTimers(world);
  } while (expireNextDueTimer(world, untilMs));
  return commandSucceeded(lines);
}

export function processCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  move: MoveOf<'process'>,
): CommandResult {
  const { action, node: name } = move;
  const { world } = cluster;
  if (/,./.test(name) || isGroupWord(name, namedNodesOf(cluster))) return groupCommand(scenario, cluster, move);
  const node = findNamedNode(namedNodesOf(cluster), name)?.node;
  if (node === undefined) return requestRejected(unknownNodeReason(cluster, name));
  if (action === 'restart' || action === 'wipe') return restartAndDescribe(scenario, cluster, node, action === 'wipe');
  if (action === 'pause') pauseNode(world.nodes, node);
  else if (action === 'resume') resumeNode(world.nodes, node);
  else {
    // A sync that is pending must not complete after we kill the node. `holdDisk` also clears the node's pending
    // sync, so we call it here.
    if (world.heldDisks.has(node)) holdDisk(world, node);
    endNode(world.nodes, node, 'kill', action === 'kill-written');
  }
  return describeNewRecords(scenario, cluster);
}

function groupCommand(scenario: ScenarioState, cluster: ScenarioCluster, move: MoveOf<'process'>): CommandResult {
  const group = parseNodes(splitNames(move.node), namedNodesOf(cluster));
  if (!group.ok) return group;
  const lines = group.value.flatMap((node) => {
    const result = processCommand(scenario, cluster, { ...move, node: cluster.label(node) });
    return result.ok ? result.lines.filter((line) => line !== nothingLine) : [];
  });
  return commandSucceeded(lines);
}

export function restartAndDescribe(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  node: NodeId,
  wipe: boolean,
): CommandResult {
  restartNode(cluster.world.nodes, node, wipe, false);
  discardHeldMessages(cluster.world, node);
  if (cluster.skipStartup === null) return describeNewRecords(scenario, cluster);
  const boot = scenario.newRecords.filter((record) => record.kind !== 'step' || record.input.type === 'boot');
  cluster.skipStartup(node);
  scenario.newRecords = [];
  // Print only the "starts with ..." line. Hide the messages of the startup, which this scenario skips.
  return commandSucceeded(boot.flatMap((record) => describeRecord(record, cluster).slice(0, 1)));
}

/** Starts a node that has not started yet or is down. */
export const startCommand = (scenario: ScenarioState, cluster: ScenarioCluster, name: string): CommandResult =>
  runWithNode(cluster, name, (node) =>
    isDown(cluster.world.nodes, node)
      ? restartAndDescribe(scenario, cluster, node, false)
      : impossibleNow(`${name} is already running`),
  );

export function openDecreeCommand(scenario: ScenarioState, cluster: ScenarioCluster, decree: number): CommandResult {
  openDecree(cluster.world.nodes, decreeNumber(decree));
  const idle = (record: TraceRecord): boolean => record.kind === 'step' && record.effects.length === 0;
  scenario.newRecords = scenario.newRecords.filter((record) => !idle(record));
  return describeNewRecords(scenario, cluster);
}

/** Returns the latest record of each type on the node's disk. */
export function describeDiskState(cluster: ScenarioCluster, node: NodeId, hasMemberDisk: boolean): string {
  const { nodes } = cluster.world;
  const latest = new Map<string, string>();
  for (const record of readDisk(diskOf(nodes, node))) {
    // Keep the latest record per type and decree. For a record that covers several slots, the key is its first slot.
    const place = isSingleDecreeRecord(record) ? record.decree : 'first' in record ? record.first : '';
    latest.set(`${record.type} ${place}`, formatPersist(record, cluster));
  }
  const held = latest.size === 0 ? 'no data' : [...latest.values()].join(', ');
  const life = isDown(nodes, node) ? ' (down)' : '';
  const holds = `${cluster.label(node)}${life} holds ${held}`;
  if (!hasMemberDisk) return `${holds}${lostDiskTerm}`;
  return latest.size === 0 ? `${holds} on disk` : holds;
}
