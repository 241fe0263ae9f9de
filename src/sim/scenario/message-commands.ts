/** Commands that deliver, drop, duplicate or forge messages. */
import { requestRejected } from '../../schema/session.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { PaxosProtocol } from '../../paxos/configuration.js';
import type { Message } from '../../paxos/message.js';
import type { Datagram } from '../world/process.js';
import {
  logMessageSyntaxes,
  messageSyntaxes,
  parseBroadcastMessage,
  parseLogMessage,
  parseMessage,
  parseNodeWithDisk,
} from './message-parser.js';
import { deliverMessage, faultOnDelivery, injectMessage } from '../world/manual-world.js';
import { selectDatagram, selectAllMatching, type DatagramSelection } from './selection.js';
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
  words: readonly string[],
  act: (datagram: Datagram, scenario: ScenarioState, cluster: ScenarioCluster) => readonly string[],
): CommandResult {
  const { inFlight } = cluster.world;
  const describe = (datagram: Datagram): string => describeDatagram(cluster, datagram);
  const selection: DatagramSelection =
    words[0] === 'all'
      ? selectAllMatching(inFlight, words.slice(1), cluster)
      : selectDatagram(inFlight, words, cluster);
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
  words: readonly string[],
): CommandResult {
  const [preposition, list = '', ...more] = words;
  const members = list.split(',').map((name) => cluster.nodesByName.get(name));
  const isAmong = preposition === 'among' && more.length === 0 && !members.includes(undefined);
  if (preposition !== undefined && !isAmong) {
    return requestRejected(
      'expected "deliver everything" or "deliver everything among NODE,NODE". ' +
        'The second form delivers only the messages between the listed nodes',
    );
  }
  const isMeant = ({ from, to }: Datagram): boolean => !isAmong || (members.includes(from) && members.includes(to));
  const lines: string[] = [];
  for (let count = 0; count < deliveriesMax; count++) {
    const first = cluster.world.inFlight.find(isMeant);
    if (first === undefined) return commandSucceeded(orNothing(lines));
    lines.push(...deliverAndDescribe(first, scenario, cluster));
  }
  return requestRejected(`gave up after delivering ${deliveriesMax} messages: there are still more in flight`);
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

export function injectCommand(cluster: ScenarioCluster, [arrow = '', ...words]: readonly string[]): CommandResult {
  const { parse, expected, parseSender } = messageParsers[cluster.protocol];
  const [sender = '', receiver = ''] = arrow.split('->');
  const stray = parseSender(sender, cluster.nodesByName);
  const [from, to] = [stray?.node ?? cluster.nodesByName.get(sender), cluster.nodesByName.get(receiver)];
  if (from === undefined || to === undefined) return requestRejected(`expected "FROM->TO", got "${arrow}"`);
  const text = withCurrentMessageName(words.join(' '), cluster.protocol);
  const message = parse(text, cluster.nodesByName);
  if (message === null) {
    return requestRejected(`"${words.join(' ')}" is not a valid message; expected ${expected(firstWordOf(text))}`);
  }
  return commandSucceeded([describeDatagram(cluster, injectMessage(cluster.world, from, to, message, stray?.disk))]);
}
