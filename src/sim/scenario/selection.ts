/** Finds the messages in flight that a command names. */
import type { BallotFormatter, NodeId } from '../../paxos/ballot.js';
import { groupNames, groupOf } from '../../paxos/settings/groups.js';
import { nodeOfProcess } from '../world/nodes.js';
import type { Datagram } from '../world/process.js';
import type { PaxosProtocol } from '../../paxos/configuration.js';
import { withCurrentMessageName, withNodeNumbers } from './released/names.js';
import { type CommandFailure, impossibleNow } from './scenario-world.js';
import { formatMessage } from './notation/notation.js';

export type DatagramSelection = { readonly ok: true; readonly datagrams: readonly Datagram[] } | CommandFailure;

type SelectionContext = {
  readonly protocol: PaxosProtocol;
  readonly nodesByName: ReadonlyMap<string, NodeId>;
  readonly ballotText: BallotFormatter;
  /**
   * An atomic broadcast stores its values as bytes, but commands name them as text. This function decodes the values in
   * a message's description, so that the description can be matched against a command.
   */
  readonly decodeValues: (line: string) => string;
};

/**
 * Finds the messages in flight that `words` name. Examples:
 * - "p0->a2 prepare 1.0" selects the first match. With "[n]" at the end, it selects the n-th match.
 * - "p0 -> a2, a3 prepare 1.p0" selects one message to each receiver. Commands print messages in this form, so users
 *   can paste a line of output.
 * - "p1->acceptors acceptor-probe", in a broadcast, selects all copies of one multicast that are still in flight.
 */
export function selectDatagram(
  inFlight: readonly Datagram[],
  words: readonly string[],
  names: SelectionContext,
): DatagramSelection {
  const { nodesByName } = names;
  const { nth, rest } = parseNth(words);
  const [, sender = '', receivers = '', begin = ''] = selectionPattern.exec(rest.join(' ')) ?? [];
  const from = nodesByName.get(sender);
  const missing = impossibleNow(`no message matches "${words.join(' ')}"`);
  const sent = inFlight.filter((datagram) => datagram.from === from && matchesDatagram(datagram, begin, names));
  const group = groupNames.find((known) => known === receivers);
  if (from !== undefined && group !== undefined) {
    const copies = sent.filter(({ to }) => groupOf(nodeOfProcess(to)) === group);
    const message = [...new Set(copies.map((copy) => copy.message))][nth - 1];
    return message === undefined ? missing : { ok: true, datagrams: copies.filter((copy) => copy.message === message) };
  }
  const to = receivers.split(/, ?/).map((name) => nodesByName.get(name));
  if (from === undefined || to.includes(undefined))
    return { ok: false, reason: `expected "FROM->TO" or "all", got "${rest[0] ?? ''}"` };
  const datagrams = to.flatMap((node) => sent.filter((datagram) => datagram.to === node)[nth - 1] ?? []);
  return datagrams.length === 0 ? missing : { ok: true, datagrams };
}

const selectionPattern = /^([^\s,]+?) ?(?:->|\u2192) ?([^\s,]+(?:, ?[^\s,]+)*)(?: (.*))?$/u;

/**
 * Finds all messages in flight that match filters on type, sender and receiver, such as "accepted from=a2 to=l5". With
 * no filters, returns all messages.
 */
export function selectAllMatching(
  inFlight: readonly Datagram[],
  words: readonly string[],
  names: SelectionContext,
): DatagramSelection {
  const begin = words.filter((word) => !/^(from|to)=/.test(word)).join(' ');
  const ends: ((datagram: Datagram) => boolean)[] = [];
  for (const word of words) {
    const [, side, name = ''] = /^(from|to)=(.*)$/.exec(word) ?? [];
    if (side === undefined) continue;
    const node = names.nodesByName.get(name);
    if (node === undefined) return { ok: false, reason: `no message matches, because no node is called "${name}"` };
    ends.push((datagram) => (side === 'from' ? datagram.from : datagram.to) === node);
  }
  const datagrams = inFlight.filter(
    (datagram) => matchesDatagram(datagram, begin, names) && ends.every((isMeant) => isMeant(datagram)),
  );
  if (datagrams.length === 0) return impossibleNow(`no message matches "${['all', ...words].join(' ')}"`);
  return { ok: true, datagrams };
}

/** Parses a trailing "[n]", with which a command selects the n-th match. n counts from 1, and defaults to 1. */
export function parseNth(words: readonly string[]): { readonly nth: number; readonly rest: readonly string[] } {
  const [, nth] = /^\[(\d+)\]$/.exec(words.at(-1) ?? '') ?? [];
  return nth === undefined ? { nth: 1, rest: words } : { nth: Number(nth), rest: words.slice(0, -1) };
}

/** Whether `text`, such as the description of a message, begins with the `words` that the user typed to select it. */
export const matchesSelection = (words: string, text: string, nodes: ReadonlyMap<string, NodeId>): boolean =>
  isWordPrefix(words, text) || isWordPrefix(withNodeNumbers(words, nodes), withNodeNumbers(text, nodes));

/**
 * Whether `text` begins with `words`, followed by a word boundary. For example, "accept" does not match
 * "accepted 1.p0", but "slot 0" matches "slot 0: put a 1". Repeated spaces in `text` count as one, since scenario
 * commands have only single spaces.
 */
export const isWordPrefix = (words: string, text: string): boolean =>
  words === '' || /^(?:$|[\s:,])/.test(textAfterPrefix(words, text.trim().replace(/\s+/g, ' ')));

const textAfterPrefix = (words: string, text: string): string =>
  text.startsWith(words) ? text.slice(words.length) : '-';

function matchesDatagram(
  { message }: Datagram,
  words: string,
  { nodesByName, ballotText, decodeValues, protocol }: SelectionContext,
): boolean {
  return matchesSelection(
    withCurrentMessageName(words, protocol),
    decodeValues(formatMessage(message, ballotText)),
    nodesByName,
  );
}
