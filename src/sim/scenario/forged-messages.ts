/** The command `inject`, which forges a message. */
import type { Message } from '../../paxos/message.js';
import { requestRejected } from '../../schema/session.js';
import { injectMessage } from '../world/manual-world.js';
import { parseNodeWithDisk } from './disk-names.js';
import type { MoveOf } from './move.js';
import { withCurrentMessageName } from './released/names.js';
import { type CommandResult, commandSucceeded, describeDatagram, type ScenarioCluster } from './scenario-world.js';

export type MessageParser = {
  parse(words: string, nodes: ScenarioCluster['nodesByName']): Message | null;
  /** Describes the syntax that this parser accepts. An error shows this text after the word "expected". */
  expected(name: string): string;
  /**
   * Whether the sender may have a disk number: "a1#9" means a1 with its ninth disk. A scenario may make up the number.
   * The message then looks like a stale one from an earlier cluster.
   */
  readonly namesDisks?: true;
};

export function injectCommand(
  cluster: ScenarioCluster,
  { from: sender, to: receiver, message: words }: MoveOf<'inject'>,
  { parse, expected, namesDisks }: MessageParser,
): CommandResult {
  const stray = namesDisks === true && sender.includes('#') ? parseNodeWithDisk(sender, cluster.nodesByName) : null;
  const from = stray?.node ?? cluster.nodesByName.get(sender);
  const to = cluster.nodesByName.get(receiver);
  if (from === undefined || to === undefined)
    return requestRejected(`expected "FROM->TO", got "${sender}->${receiver}"`);
  const text = withCurrentMessageName(words, cluster.protocol);
  const message = parse(text, cluster.nodesByName);
  if (message === null) {
    return requestRejected(`"${words}" is not a valid message; expected ${expected(firstWordOf(text))}`);
  }
  return commandSucceeded([describeDatagram(cluster, injectMessage(cluster.world, from, to, message, stray?.disk))]);
}

/** Returns the syntax of the message called `name`. If there is no such message, lists the names that exist. */
export function expectedSyntax(syntaxes: readonly string[], name: string): string {
  const forms = syntaxes.filter((syntax) => firstWordOf(syntax) === name);
  if (forms.length > 0) return forms.map((form) => `"${form}"`).join(' or ');
  return `a message that starts with one of these words: ${[...new Set(syntaxes.map(firstWordOf))].join(', ')}`;
}

const firstWordOf = (text: string): string => text.split(' ', 1).join('');
