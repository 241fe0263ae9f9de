/** Commands that deliver, drop, duplicate or forge messages. */
import { requestRejected } from '../../schema/session.js';
import type { NodeId } from '../../paxos/ballot.js';
import { multicastGroupOf, type PaxosProtocol } from '../../paxos/configuration.js';
import type { Message } from '../../paxos/message.js';
import type { Datagram } from '../world/process.js';
import { parseBroadcastMessage, parseNodeWithDisk } from '../../protocols/broadcast/lab/scenario/message-parser.js';
import { messageSyntaxes, parseMessage } from '../../protocols/decrees/lab/scenario/message-parser.js';
import { logMessageSyntaxes, parseLogMessage } from '../../protocols/log/lab/scenario/message-parser.js';
import type { MessageSelector, MoveOf } from './move.js';
import { describeSend } from './notation/notation.js';
import { deliverEverythingUsage } from './parse-move.js';
import { nodeOfProcess } from '../world/nodes.js';
import { deliverMessage, faultOnDelivery, injectMessage, loseMessage } from '../world/manual-world.js';
import { selectMessages } from './selection.js';
import { withCurrentMessageName, withNodeNumbers } from './released/names.js';
import {
  takeRecordLines,
  orNothing,
  type CommandResult,
  commandSucceeded,
  type ScenarioCluster,
  type ScenarioState,
  describeDatagram,
} from './scenario-world.js';

/** `deliver everything` gives up after this many messages, since the nodes would probably keep sending forever. */
const deliveriesMax = 10_000;

/**
 * Applies an action to one message, or to all selected messages in the order they were sent. Messages that nodes send
 * as a result of the action are not included.
 */
export function forEachSelectedMessage(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  selector: MessageSelector,
  act: (datagram: Datagram, scenario: ScenarioState, cluster: ScenarioCluster) => readonly string[],
): CommandResult {
  const { inFlight } = cluster.world;
  const describe = (datagram: Datagram): string => describeDatagram(cluster, datagram);
  const selection = selectMessages(inFlight, selector, cluster);
  if (!selection.ok) {
    const there = inFlight.length === 0 ? 'no message is in flight' : `in flight: ${inFlight.map(describe).join('; ')}`;
    return { ...selection, reason: `${selection.reason}; ${there}` };
  }
  return commandSucceeded(selection.datagrams.flatMap((datagram) => act(datagram, scenario, cluster)));
}

export function deliverAndDescribe(
  datagram: Datagram,
  scenario: ScenarioState,
  cluster: ScenarioCluster,
): readonly string[] {
  const fate = faultOnDelivery(cluster.world, datagram);
  const isHeard = deliverMessage(cluster.world, datagram);
  if (!isHeard || (fate === null && scenario.newRecords.length === 0))
    scenario.unhandledMessages.push({ datagram, isReceiverDown: !isHeard });
  if (scenario.showsOnlyMilestones) return takeRecordLines(scenario, cluster);
  if (!isHeard) return [`lost, because the receiver is down: ${describeDatagram(cluster, datagram)}`];
  const lines = takeRecordLines(scenario, cluster);
  if (fate !== null) return [`${describeDatagram(cluster, datagram)} is ${fate.fate}`];
  return lines.length === 0 ? [`${describeDatagram(cluster, datagram)} waits`] : lines;
}

/** Delivers messages until none is in flight. With "among p1,a1,a2", delivers only messages between these nodes. */
export function deliverEverything(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  among: readonly string[] | null,
): CommandResult {
  const members = among?.map((name) => cluster.nodesByName.get(name)) ?? null;
  if (members?.includes(undefined) === true) return requestRejected(deliverEverythingUsage);
  const isMeant = ({ from, to }: Datagram): boolean =>
    members === null || (members.includes(from) && members.includes(to));
  const lines: string[] = [];
  for (let count = 0; count < deliveriesMax; count++) {
    const first = cluster.world.inFlight.find(isMeant);
    if (first === undefined) return commandSucceeded(orNothing(lines));
    lines.push(...deliverAndDescribe(first, scenario, cluster));
  }
  return requestRejected(`gave up after delivering ${deliveriesMax} messages: there are still more in flight`);
}

export function dropCommand(
  scenario: ScenarioState,
  cluster: ScenarioCluster,
  selector: MessageSelector,
): CommandResult {
  const dropped: Datagram[] = [];
  const played = forEachSelectedMessage(scenario, cluster, selector, (datagram) => {
    loseMessage(cluster.world, datagram);
    dropped.push(datagram);
    return [];
  });
  if (!played.ok || scenario.showsOnlyMilestones) return played;
  return commandSucceeded(datagramLines(cluster, dropped).map((line) => `lost: ${line}`));
}

/** Describes messages. Copies of one message to several nodes of a group share a line. */
export function datagramLines(cluster: ScenarioCluster, datagrams: readonly Datagram[]): readonly string[] {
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

type MessageParser = {
  parse(words: string, nodes: ScenarioCluster['nodesByName']): Message | null;
  /** Describes the syntax that this parser accepts. An error shows this text after the word "expected". */
  expected(name: string): string;
  /**
   * Parses a sender with a disk number: "a1#9" means a1 with disk number 9. Returns null if there is no "#".
   *
   * A scenario may make up the disk number. The message then looks like a stale one from an earlier cluster.
   */
  parseSender(
    sender: string,
    nodes: ScenarioCluster['nodesByName'],
  ): { readonly node: NodeId; readonly disk: string } | null;
};

const parseSenderWithDisk: MessageParser['parseSender'] = (sender, nodes) =>
  sender.includes('#') ? parseNodeWithDisk(sender, nodes) : null;

const firstWordOf = (text: string): string => text.split(' ', 1).join('');

/** Returns the syntax of the message called `name`. If there is no such message, lists the names that exist. */
function expectedSyntax(syntaxes: readonly string[], name: string): string {
  const forms = syntaxes.filter((syntax) => firstWordOf(syntax) === name);
  if (forms.length > 0) return forms.map((form) => `"${form}"`).join(' or ');
  return `a message that starts with one of these words: ${[...new Set(syntaxes.map(firstWordOf))].join(', ')}`;
}

const messageParsers: { readonly [Name in PaxosProtocol]: MessageParser } = {
  decrees: { parse: parseMessage, expected: (name) => expectedSyntax(messageSyntaxes, name), parseSender: () => null },
  log: {
    parse: (words, nodes) => parseLogMessage(withNodeNumbers(words, nodes)),
    expected: (name) => expectedSyntax(logMessageSyntaxes, name),
    parseSender: parseSenderWithDisk,
  },
  broadcast: {
    parse: parseBroadcastMessage,
    expected: () =>
      'a message such as "rejected 1.p1 promised 2.p1". docs/scenarios.md lists the messages that you can inject',
    parseSender: parseSenderWithDisk,
  },
};

export function injectCommand(
  cluster: ScenarioCluster,
  { from: sender, to: receiver, message: words }: MoveOf<'inject'>,
): CommandResult {
  const { parse, expected, parseSender } = messageParsers[cluster.protocol];
  const stray = parseSender(sender, cluster.nodesByName);
  const [from, to] = [stray?.node ?? cluster.nodesByName.get(sender), cluster.nodesByName.get(receiver)];
  if (from === undefined || to === undefined)
    return requestRejected(`expected "FROM->TO", got "${sender}->${receiver}"`);
  const text = withCurrentMessageName(words, cluster.protocol);
  const message = parse(text, cluster.nodesByName);
  if (message === null) {
    return requestRejected(`"${words}" is not a valid message; expected ${expected(firstWordOf(text))}`);
  }
  return commandSucceeded([describeDatagram(cluster, injectMessage(cluster.world, from, to, message, stray?.disk))]);
}
