/**
 * The commands of a scenario. Each one changes the world, and returns what happened or the reason why it was rejected.
 */
import { formatList } from '../../views/words/words.js';
import { hasOtherDisk } from '../../paxos/broadcast/configurations.js';
import type { MemberConfiguration } from '../../paxos/members.js';
import { requestRejected } from '../../schema/session.js';
import { multicastGroupOf, logSettingsOf, type PaxosProtocol, paxosProtocolOf } from '../../paxos/configuration.js';
import { type Ballot, type Decree, decreeNumber, type NodeId } from '../../paxos/ballot.js';
import { isSingleDecreeRecord } from '../../paxos/effect.js';
import type { Message } from '../../paxos/message.js';
import { replicasOf } from '../../paxos/settings/log-settings.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import { findNamedNode } from '../../views/faults/fault-grammar.js';
import { parseProcessCommand, processVerbs } from '../../views/faults/process-command.js';
import { toClientInput } from '../../views/faults/request-problems.js';
import { readDisk } from '../world/disk.js';
import { LogProgress } from '../schedules/log/progress.js';
import {
  diskOf,
  endNode,
  expireTimer,
  isDown,
  hasVotingDisk,
  nodeOfProcess,
  openDecree,
  pauseNode,
  submitInput,
  restartNode,
  resumeNode,
  startSecondProcess,
} from '../world/nodes.js';
import type { Datagram } from '../world/process.js';
import {
  duplicateMessage,
  expirePendingTimer,
  expireNextDueTimer,
  holdDisk,
  skipElection,
  discardHeldMessages,
  discardOldTimers,
  completeHeldSync,
  loseMessage,
} from '../world/manual-world.js';
import { hasSlowLinks, runNextDueEvent } from '../world/slow-links.js';
import { parseCluster } from './cluster.js';
import { faultCommands, namedNodesOf, nodeFaultCommand } from './fault-commands.js';
import { leaderCommands } from './leader-commands.js';
import { deliverEverything, deliverAndDescribe, forEachSelectedMessage, injectCommand } from './message-commands.js';
import { withCurrentTimerName } from './released/names.js';
import { matchesSelection, parseNth } from './selection.js';
import {
  type ScenarioCommand,
  describeNewRecords,
  takeRecordLines,
  unknownNodeReason,
  orNothing,
  type CommandResult,
  impossibleNow,
  createScenarioCluster,
  commandSucceeded,
  type ScenarioCluster,
  type ScenarioState,
  describeDatagram,
  runWithNode,
} from './scenario-world.js';
import { didYouMean } from '../../views/words/nearest.js';
import { formatObstacle, formatVerdict } from './notation/findings.js';
import { nothingLine } from './notation/terms.js';
import { judgeEndedTrace, obstacleIn } from './verdict.js';
import { describeRecord, describeSend, formatPersist, formatTimer } from './notation/notation.js';

type CommandRefusals = { readonly [command in 'election' | 'propose' | 'submit' | 'open' | 'applied']: string | null };

const submitRefusal = 'this cluster has no "submit" command; use "propose CLIENT value=VALUE"';

/**
 * Some scenario commands exist only in some protocols. For each protocol and command, this table holds the error text,
 * or null if the protocol has the command.
 */
const refusalsByProtocol: { readonly [Name in PaxosProtocol]: CommandRefusals } = {
  decrees: {
    election: null,
    propose: null,
    submit: submitRefusal,
    open: null,
    applied: 'this cluster keeps no log',
  },
  log: {
    election: 'this cluster has no "election" command; to make a node the leader, use "lead NODE"',
    propose: null,
    submit: submitRefusal,
    open: null,
    applied: null,
  },
  broadcast: {
    election: 'this cluster has no "election" command; to make a node the leader, use "lead NODE"',
    propose: 'this cluster has no "propose" command; use "submit CLIENT value=VALUE"',
    submit: null,
    open: '"open-decree" is not needed in this cluster: the leader starts the next slot automatically',
    applied: 'this cluster keeps no log',
  },
};

const commandRefusalsFor = ({ preset }: ScenarioCluster): CommandRefusals =>
  refusalsByProtocol[paxosProtocolOf(preset.configuration)];

/**
 * All commands except `cluster`, which `parseCluster` handles. docs/scenarios.md has an example of each.
 * - A node is named by its label. A timer is named as in "r0 heartbeat": the node, then the start of the timer's
 *   description.
 * - A message in flight is named as in "p0->a2 prepare". Append "[2]" for the second match.
 * - To select several messages, write "all", or filters such as "prepare", "from=p0" and "to=a2".
 * - `quietly` before a command prints only the main events: new leaders, proposals, decisions, applied values and
 *   replies to clients.
 */
const scenarioCommands: { readonly [name: string]: ScenarioCommand } = {
  ...faultCommands,
  election: (scenario, cluster) => {
    const { election } = commandRefusalsFor(cluster);
    return election === null ? createScenarioCluster(scenario, cluster.preset, true) : requestRejected(election);
  },
  propose: (scenario, cluster, words) => {
    const refusal = commandRefusalsFor(cluster).propose;
    return refusal === null ? proposeCommand(scenario, cluster, words) : requestRejected(refusal);
  },
  submit: (scenario, cluster, words) => {
    const refusal = commandRefusalsFor(cluster).submit;
    return refusal === null ? submitCommand(scenario, cluster, words) : requestRejected(refusal);
  },
  deliver: (scenario, cluster, words) =>
    words[0] === 'everything'
      ? deliverEverything(scenario, cluster, words.slice(1))
      : forEachSelectedMessage(scenario, cluster, words, deliverAndDescribe),
  drop: (scenario, cluster, words) => dropCommand(scenario, cluster, words),
  duplicate: (scenario, cluster, words) =>
    forEachSelectedMessage(scenario, cluster, words, (datagram) => {
      duplicateMessage(cluster.world, datagram);
      return [`duplicated: ${describeDatagram(cluster, datagram)}`];
    }),
  inject: (_stage, cluster, words) => injectCommand(cluster, words),
  timer: (scenario, cluster, words) => timerCommand(scenario, cluster, words),
  wait: (scenario, cluster, words) => waitCommand(scenario, cluster, words),
  ...Object.fromEntries(processVerbs.map((verb) => [verb, processCommand(verb)])),
  collide: (scenario, cluster, words) => collideCommand(scenario, cluster, words),
  ballot: (scenario, cluster, words) => ballotCommand(scenario, cluster, words),
  'hold-disk': (scenario, cluster, [name]) =>
    runWithNode(cluster, name, (node) => {
      holdDisk(cluster.world, node);
      return describeNewRecords(scenario, cluster);
    }),
  start: (scenario, cluster, words) => startCommand(scenario, cluster, words),
  sync: (scenario, cluster, [name]) =>
    runWithNode(cluster, name, (node) =>
      completeHeldSync(cluster.world, node)
        ? describeNewRecords(scenario, cluster)
        : impossibleNow(`${name} has no paused disk write to finish. To pause its next write, use "hold-disk ${name}"`),
    ),
  state: (_stage, cluster, [name]) =>
    runWithNode(cluster, name, (node) => commandSucceeded([describeDiskState(cluster, node)])),
  'open-decree': (scenario, cluster, words) => openDecreeCommand(scenario, cluster, words),
  'in-flight': (_stage, cluster) => commandSucceeded(orNothing(datagramLines(cluster, cluster.world.inFlight))),
  applied: (_stage, cluster) => commandSucceeded(appliedSlotLines(cluster)),
  verdict: (_stage, { trace, label }) => commandSucceeded(formatVerdict(judgeEndedTrace(trace), label)),
  obstacle: (_stage, { trace }) => commandSucceeded([formatObstacle(obstacleIn(trace))]),
  timers: (_stage, cluster) =>
    commandSucceeded(
      orNothing(
        cluster.world.timers.map(
          ({ node, timer }) => `${cluster.label(node)} ${formatTimer(timer, cluster.ballotText)}`,
        ),
      ),
    ),
  ...leaderCommands,
};

/** Names of the commands, for completion while the user types. `stop` is left out, since it is always refused. */
export const commandNames: readonly string[] = Object.keys(scenarioCommands).filter((name) => name !== 'stop');

/** Whether a line that begins with this word is a command. */
export const isCommandName = (word: string): boolean =>
  word === 'cluster' || word === 'quietly' || Object.hasOwn(scenarioCommands, word);

export function playCommand(scenario: ScenarioState, line: string): CommandResult {
  const all = line.trim().split(/\s+/);
  scenario.showsOnlyMilestones = all[0] === 'quietly';
  const [name = '', ...words] = scenario.showsOnlyMilestones ? all.slice(1) : all;
  if (name === 'cluster') {
    const parsed = parseCluster(words);
    return parsed.ok
      ? createScenarioCluster(scenario, parsed.preset, false, parsed.isStandalone)
      : requestRejected(parsed.reason);
  }
  const command = Object.hasOwn(scenarioCommands, name) ? scenarioCommands[name] : undefined;
  if (command === undefined) {
    const names = ['cluster', ...commandNames];
    return requestRejected(
      `unknown command "${name}"${didYouMean(name, names) || `, expected one of ${names.join(', ')}`}`,
    );
  }
  if (scenario.cluster === null)
    return requestRejected(
      `"${name}" needs a cluster, but there is none yet; begin the scenario with "cluster proposers=1 acceptors=3 ..."`,
    );
  scenario.cluster.world.clockMs++;
  const answer = command(scenario, scenario.cluster, words);
  const played = answer.ok ? commandSucceeded(orNothing(answer.lines)) : answer;
  discardOldTimers(scenario.cluster.world);
  discardHeldMessages(scenario.cluster.world);
  return played;
}

function dropCommand(scenario: ScenarioState, cluster: ScenarioCluster, words: readonly string[]): CommandResult {
  const dropped: Datagram[] = [];
  const played = forEachSelectedMessage(scenario, cluster, words, (datagram) => {
    loseMessage(cluster.world, datagram);
    dropped.push(datagram);
    return [];
  });
  if (!played.ok || scenario.showsOnlyMilestones) return played;
  return commandSucceeded(datagramLines(cluster, dropped).map((line) => `lost: ${line}`));
}

/**
 * Proposes a value. The value may contain spaces. It ends before the option `filled=` or `to=`, or at the end of the
 * line.
 */
function proposeCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  [name, ...words]: readonly string[],
): CommandResult {
  const [, before, value, filled, behind] =
    /^(?:to=(\S+) )?value=(\S+(?: (?!(?:to|filled)=)\S+)*)(?: filled=(\d{1,5}))?(?: to=(\S+))?$/.exec(
      words.join(' '),
    ) ?? [];
  // Rejects a value that contains a word such as "too=p1", which is probably a typo for "to=p1".
  const [odd] = value?.split(' ').filter((word) => cluster.nodesByName.has(/^\w+=(.*)$/.exec(word)?.[1] ?? '')) ?? [];
  const to = before ?? behind ?? null;
  const proposer = to === null ? null : (cluster.nodesByName.get(to) ?? null);
  if (value === undefined || odd !== undefined || (before !== undefined && behind !== undefined)) {
    return requestRejected('expected "propose CLIENT value=VALUE" or "propose CLIENT value=VALUE to=PROPOSER"');
  }
  if (to !== null && proposer === null) return requestRejected(unknownNodeReason(cluster, to));
  return runWithNode(cluster, name, (node) => {
    const whole = value.padEnd(Number(filled ?? 0), '.');
    submitInput(cluster.world.nodes, node, {
      type: 'propose',
      decree: cluster.world.nodes.currentDecree,
      value: whole,
      proposer,
    });
    return describeNewRecords(scenario, cluster);
  });
}

/** Submits a value in a broadcast, where a client sends it to all proposers. */
function submitCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  [name, ...words]: readonly string[],
): CommandResult {
  const [, value, filled] =
    /^value=(\S+(?: (?!(?:to|filled)=)\S+)*)(?: filled=(\d{1,5}))?$/.exec(words.join(' ')) ?? [];
  if (value === undefined) return requestRejected('expected "submit CLIENT value=VALUE"');
  return runWithNode(cluster, name, (node) => {
    const { configuration } = cluster.preset;
    if (!configuration.clients.includes(nodeOfProcess(node))) return requestRejected(`${name} is not a client`);
    const whole = toClientInput(configuration, value.padEnd(Number(filled ?? 0), '.'));
    const { nodes } = cluster.world;
    submitInput(nodes, node, { type: 'propose', decree: nodes.currentDecree, value: whole, proposer: null });
    return describeNewRecords(scenario, cluster);
  });
}

/**
 * Fires a timer. With "times=3", the timer fires three times in a row, which works only if the node sets it again each
 * time.
 */
function timerCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  [name, ...all]: readonly string[],
): CommandResult {
  const [, times] = /^times=([1-9]\d{0,2})$/.exec(all.at(-1) ?? '') ?? [];
  const words = times === undefined ? all : all.slice(0, -1);
  return runWithNode(cluster, name, (node) => {
    const { nth, rest } = parseNth(words);
    for (let count = Number(times ?? 1); count > 0; count--) {
      const own = cluster.world.timers.filter((pending) => pending.node === node);
      const timer = own.filter((pending) =>
        matchesSelection(
          withCurrentTimerName(rest.join(' ')),
          formatTimer(pending.timer, cluster.ballotText),
          cluster.nodesByName,
        ),
      )[nth - 1];
      if (timer === undefined) {
        const set = formatList(own.map((pending) => `"${formatTimer(pending.timer, cluster.ballotText)}"`));
        if (own.length === 0) return impossibleNow(`${name} has no timer running`);
        const choice = own.length === 1 ? 'You can fire only the timer named' : 'You can fire the timers named';
        return impossibleNow(`${name} has no timer "${words.join(' ')}". ${choice} ${set}`);
      }
      expirePendingTimer(cluster.world, timer);
    }
    return describeNewRecords(scenario, cluster);
  });
}

/** Lets a proposer abandon its current ballot and begin the next one. */
function ballotCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  [name, ...more]: readonly string[],
): CommandResult {
  const { preset, world, trace } = cluster;
  if (more.length > 0) return requestRejected(`expected "ballot ${name}"`);
  if (paxosProtocolOf(preset.configuration) !== 'decrees')
    return requestRejected(
      'this cluster has no "ballot" command; use "campaign NODE", which makes the node start phase 1',
    );
  return runWithNode(cluster, name, (node) => {
    const seat = world.nodes.byProcessKey.get(node);
    if (seat?.state !== 'up') return impossibleNow(`${name} is ${seat?.state === 'down' ? 'gone' : 'paused'}`);
    const { currentDecree } = world.nodes;
    const boot = trace.findLastIndex((record) => isStepOf(record, node) && record.input.type === 'boot');
    const ballot = trace
      .slice(boot)
      .flatMap((record) => ballotsStartedBy(record, node, currentDecree))
      .at(-1);
    if (ballot === undefined)
      return impossibleNow(`${name} has not started a ballot yet; use "propose ${name} value=VALUE" first`);
    const timer = { type: 'back-off', decree: currentDecree, ballot } as const;
    expireTimer(world.nodes, node, seat.incarnation, timer);
    const isBegun = scenario.newRecords.some((record) => ballotsStartedBy(record, node, currentDecree).length > 0);
    return isBegun
      ? describeNewRecords(scenario, cluster)
      : impossibleNow(`${name} already knows the decision, so it starts no new ballot`);
  });
}

const isStepOf = (record: TraceRecord, node: NodeId): record is StepRecord =>
  record.kind === 'step' && record.node === node;

function ballotsStartedBy(record: TraceRecord, node: NodeId, decree: Decree): readonly Ballot[] {
  if (!isStepOf(record, node)) return [];
  return record.effects.flatMap((effect) => {
    if (effect.type === 'propose') return effect.decree === decree ? [effect.proposal.ballot] : [];
    if (effect.type !== 'send' || effect.message.type !== 'prepare') return [];
    return effect.message.decree === decree ? [effect.message.ballot] : [];
  });
}

/**
 * Lets the world run by itself for some seconds: messages arrive, and timers fire when they are due. Prints only the
 * main events, as `quietly` does.
 */
function waitCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  [time = '', ...more]: readonly string[],
): CommandResult {
  const [, seconds] = /^(\d{1,3}(?:\.\d)?)s$/.exec(time) ?? [];
  if (!(Number(seconds) > 0) || more.length > 0)
    return requestRejected('expected a number of seconds, as in "wait 10s"');
  const { world } = cluster;
  const untilMs = world.clockMs + Number(seconds) * 1000;
  const lines: string[] = [];
  scenario.showsOnlyMilestones = true;
  if (hasSlowLinks(world)) {
    while (runNextDueEvent(world, untilMs)) lines.push(...takeRecordLines(scenario, cluster));
    world.clockMs = Math.max(world.clockMs, untilMs);
    return commandSucceeded(lines);
  }
  do {
    lines.push(...takeRecordLines(scenario, cluster));
    const delivered = deliverEverything(scenario, cluster, []);
    if (!delivered.ok) return delivered;
    lines.push(...delivered.lines.filter((line) => line !== nothingLine));
    discardOldTimers(world);
  } while (expireNextDueTimer(world, untilMs));
  world.clockMs = Math.max(world.clockMs, untilMs);
  return commandSucceeded(lines);
}

/** Restarts a client, which happens to draw the session id of its previous start. */
function collideCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  [name, ...more]: readonly string[],
): CommandResult {
  const { preset, world } = cluster;
  return runWithNode(cluster, name, (node) => {
    if (more.length > 0 || !preset.configuration.clients.includes(node))
      return requestRejected('expected the name of one client after "collide"');
    if (paxosProtocolOf(preset.configuration) !== 'log' || world.nodes.options.isStandalone !== true)
      return requestRejected('"collide" needs a log that is started by hand, as in "cluster replicas=3 by-hand"');
    world.nodesRepeatingSession.add(node);
    return restartAndDescribe(scenario, cluster, node, true);
  });
}

/** Parses a command that kills, restarts, pauses or resumes a node. Returns null for any other command. */
export function parseScenarioProcessCommand(words: readonly string[]) {
  // Ignore extra words after "pause NODE" and "resume NODE". Version 0.1.0 allowed them.
  const read = words[0] === 'pause' || words[0] === 'resume' ? words.slice(0, 2) : words;
  const limit = 'a scenario can kill a node, but cannot stop it gracefully';
  return parseProcessCommand(read, ['kill', 'kill-written', 'restart', 'wipe', 'pause', 'resume'], limit);
}

function processCommand(verb: string): ScenarioCommand {
  return (scenario, cluster, words) => {
    const command = parseScenarioProcessCommand([verb, ...words]);
    if (command === null) return nodeFaultCommand(scenario, cluster, verb, words);
    if (!command.ok) return command;
    const { action, name } = command.value;
    const { world } = cluster;
    const node = findNamedNode(namedNodesOf(cluster), name)?.node;
    if (node === undefined) return requestRejected(unknownNodeReason(cluster, name));
    if (action === 'restart' || action === 'wipe')
      return restartAndDescribe(scenario, cluster, node, action === 'wipe');
    if (action === 'pause') pauseNode(world.nodes, node);
    else if (action === 'resume') resumeNode(world.nodes, node);
    else {
      // A sync that is pending must not complete after we kill the node. `holdDisk` also clears the node's pending
      // sync, so we call it here.
      if (world.heldDisks.has(node)) holdDisk(world, node);
      endNode(world.nodes, node, 'kill', action === 'kill-written');
    }
    return describeNewRecords(scenario, cluster);
  };
}

function restartAndDescribe(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  node: NodeId,
  wipe: boolean,
): CommandResult {
  restartNode(cluster.world.nodes, node, wipe, false);
  discardHeldMessages(cluster.world, node);
  if (!cluster.skipsElection) return describeNewRecords(scenario, cluster);
  const boot = scenario.newRecords.filter((record) => record.kind !== 'step' || record.input.type === 'boot');
  skipElection(cluster.world, [node]);
  scenario.newRecords = [];
  // Print only the "starts with ..." line. Hide the node's election messages, since this scenario skips the election.
  return commandSucceeded(
    boot.flatMap((record) => describeRecord(record, cluster.label, cluster.ballotText).slice(0, 1)),
  );
}

/**
 * Starts a node that has not started yet or is down. "start p1 again" starts a second process for the running proposer
 * p1.
 */
function startCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  [name, how, ...more]: readonly string[],
): CommandResult {
  const { nodes } = cluster.world;
  if (more.length > 0 || (how !== undefined && how !== 'again')) {
    return requestRejected(`expected "start ${name}" or "start ${name} again"`);
  }
  return runWithNode(cluster, name, (place) => {
    if (how === undefined) {
      return isDown(nodes, place)
        ? restartAndDescribe(scenario, cluster, place, false)
        : impossibleNow(`${name} is already running`);
    }
    const node = nodeOfProcess(place);
    if (multicastGroupOf(cluster.preset.configuration, node) !== 'proposers') {
      return requestRejected(
        `"again" would start a second process with the same id as ${name}. ` +
          'That works only for proposers, in a scenario that begins with "cluster broadcast"',
      );
    }
    const twin = startSecondProcess(nodes, node);
    cluster.nodesByName.set(cluster.label(twin), twin);
    return describeNewRecords(scenario, cluster);
  });
}

function openDecreeCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  [number]: readonly string[],
): CommandResult {
  if (number === undefined || !/^\d+$/.test(number)) return requestRejected('expected "open-decree NUMBER"');
  const refusal = commandRefusalsFor(cluster).open;
  if (refusal !== null) return requestRejected(refusal);
  openDecree(cluster.world.nodes, decreeNumber(Number(number)));
  const idle = (record: TraceRecord): boolean => record.kind === 'step' && record.effects.length === 0;
  scenario.newRecords = scenario.newRecords.filter((record) => !idle(record));
  return describeNewRecords(scenario, cluster);
}

/** Returns the latest record of each type on the node's disk. */
function describeDiskState(cluster: ScenarioCluster, node: NodeId): string {
  const { nodes } = cluster.world;
  const latest = new Map<string, string>();
  for (const record of readDisk(diskOf(nodes, node))) {
    // Keep the latest record per type and decree. For a record that covers several slots, the key is its first slot.
    const place = isSingleDecreeRecord(record) ? record.decree : 'first' in record ? record.first : '';
    const protocol = paxosProtocolOf(cluster.preset.configuration);
    latest.set(`${record.type} ${place}`, formatPersist(record, cluster.ballotText, protocol));
  }
  const held = latest.size === 0 ? 'no data' : [...latest.values()].join(', ');
  const life = isDown(nodes, node) ? ' (down)' : '';
  const holds = `${cluster.label(node)}${life} holds ${held}`;
  if (!hasMemberDisk(cluster, node)) return `${holds} (it has lost its original disk)`;
  return latest.size === 0 ? `${holds} on disk` : holds;
}

function hasMemberDisk({ world: { nodes }, preset, trace }: ScenarioCluster, node: NodeId): boolean {
  if (multicastGroupOf(preset.configuration, node) === null) return hasVotingDisk(nodes, node);
  return !isMemberReplaced(trace, node, diskOf(nodes, node).id);
}

/** Describes messages. Copies of one message to several nodes of a group share a line. */
function datagramLines(cluster: ScenarioCluster, datagrams: readonly Datagram[]): readonly string[] {
  const isToGroup = ({ to }: Datagram): boolean =>
    multicastGroupOf(cluster.preset.configuration, nodeOfProcess(to)) !== null;
  if (!datagrams.some(isToGroup)) return datagrams.map((datagram) => describeDatagram(cluster, datagram));
  const copies = new Map<Message, Datagram[]>();
  for (const datagram of datagrams) copies.set(datagram.message, [...(copies.get(datagram.message) ?? []), datagram]);
  return [...copies.values()].flatMap((ofOne) => {
    const [{ from, message }] = ofOne as [Datagram, ...Datagram[]];
    const to = ofOne.map((datagram) => datagram.to);
    return cluster.decodeValues(describeSend(from, to, message, cluster.label, cluster.ballotText));
  });
}

function appliedSlotLines(cluster: ScenarioCluster): readonly string[] {
  const { preset, trace, label } = cluster;
  const refusal = commandRefusalsFor(cluster).applied;
  if (refusal !== null) return [refusal];
  const progress = new LogProgress(preset.clients);
  for (const record of trace) progress.fold(record);
  return replicasOf(logSettingsOf(preset.configuration)).map((node) => {
    const { slot, historyHash } = progress.appliedStateOf(node);
    const told = historyHash === null ? '' : ` (hash of these commands: ${historyHash.toString(16).padStart(8, '0')})`;
    return `${label(node)} has applied the commands in all slots below ${slot}${told}`;
  });
}

/**
 * A member is identified by both its node id and its disk id. Returns true if the latest active configuration lists
 * `node`, but with a disk other than `disk`.
 */
function isMemberReplaced(trace: readonly TraceRecord[], node: NodeId, disk: string): boolean {
  let latest: MemberConfiguration | null = null;
  for (const record of trace) {
    for (const effect of record.kind === 'step' ? record.effects : []) {
      if (effect.type !== 'configured') continue;
      if (latest === null || effect.configuration.number >= latest.number) latest = effect.configuration;
    }
  }
  return latest !== null && hasOtherDisk(latest, node, disk);
}
