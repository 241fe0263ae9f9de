/** Finds the messages in flight that a command names. */
import type { BallotFormatter, NodeId } from '../../paxos/ballot.js';
import { groupNames, groupOf } from '../../paxos/settings/groups.js';
import { nodeOfProcess } from '../world/nodes.js';
import { memberIdStride } from '../../paxos/members.js';
import type { MessageType } from '../../paxos/message.js';
import type { Datagram } from '../world/process.js';
import type { PaxosProtocol } from '../../paxos/configuration.js';
import { currentTimerType } from '../../schema/released-names.js';
import { messageName, parseMessageType } from '../../views/words/message-words.js';
import { formatMessage } from './words.js';

export type DatagramSelection =
  { readonly ok: true; readonly datagrams: readonly Datagram[] } | { readonly ok: false; readonly reason: string };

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
  const missing: DatagramSelection = { ok: false, reason: `no message matches "${words.join(' ')}"` };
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
  if (datagrams.length === 0) return { ok: false, reason: `no message matches "${['all', ...words].join(' ')}"` };
  return { ok: true, datagrams };
}

/** Parses a trailing "[n]", with which a command selects the n-th match. n counts from 1, and defaults to 1. */
export function parseNth(words: readonly string[]): { readonly nth: number; readonly rest: readonly string[] } {
  const [, nth] = /^\[(\d+)\]$/.exec(words.at(-1) ?? '') ?? [];
  return nth === undefined ? { nth: 1, rest: words } : { nth: Number(nth), rest: words.slice(0, -1) };
}

/**
 * Replaces node names in ballots by numbers: 1.p0 becomes 1.0. Version 0.1.0 wrote ballots with numbers, and its
 * scenarios must still work.
 */
export const withNodeNumbers = (words: string, nodes: ReadonlyMap<string, NodeId>): string =>
  words.replace(namedBallotPattern, (whole: string, round: string, name: string, seat?: string) => {
    const node = nodes.get(name);
    return node === undefined ? whole : `${round}.${node + (Number(seat ?? 1) - 1) * memberIdStride}`;
  });

const namedBallotPattern = /(?<![\w.])(\d+)\.(\p{L}[\p{L}\p{M}\d_-]*)(?:#(\d+))?/gu;

/** Replaces an older name of a timer by the current one: "suspicion" becomes "election-timeout". */
export const withCurrentTimerName = (words: string): string => words.replace(/^[a-z-]+/, currentTimerType);

/** Replaces old names of messages and timers with the current names, in a line of a command's output. */
export const withCurrentNames = (line: string, protocol: PaxosProtocol): string =>
  line.replace(
    /((?:-> |, )[^\s,]+ |^\S+ (?=[a-z-]+$)|receives |wakes for |handles timer |sets |held from now on: )([a-z][a-z\d-]*)/g,
    (_whole, before: string, name: string) => before + withCurrentMessageName(currentTimerType(name), protocol),
  );

/** Replaces the older name of a message in a command: "deliver r0->r1 p2a" becomes "deliver r0->r1 accept". */
export const withCurrentNamesInCommand = (command: string): string =>
  command.replace(/(?<=->\S+ |\ball )[a-z][a-z\d-]*/, (name) =>
    withCurrentMessageName(withCurrentMessageName(name, 'log'), 'broadcast'),
  );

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

/**
 * Translates the description of a promise from the wording of earlier releases to the current one:
 * - Old: "from 0 on: had nothing" or "from slot 0 on: had accepted nothing"
 * - Current: "from slot 0 on: reports no votes"
 *
 * A command may give only the first words of a description, so an incomplete description is translated too.
 */
export const withCurrentPromiseWords = (text: string): string =>
  text
    .replace(/(?<=promise \S+ from )\d/, 'slot $&')
    .replace(
      /(?<=promise \S+ from slot \d+ on[^:]*: )had\b(?: accepted)?(?: (nothing|slots|slot)\b)?/,
      (_old, reported?: keyof typeof reportedVotesWords) =>
        reported === undefined ? 'reports' : `reports ${reportedVotesWords[reported]}`,
    );

const reportedVotesWords = { nothing: 'no votes', slot: 'a vote in slot', slots: 'votes in slots' };

/** Replaces the older name of a message by the current one: "p2a 1.r0" becomes "accept 1.r0". */
export function withCurrentMessageName(words: string, protocol: PaxosProtocol): string {
  const [name = ''] = words.split(' ', 1);
  const type = parseMessageType(name, protocol);
  if (type === null) return words;
  const rest = words.slice(name.length);
  if (type === 'slot-promise') return withCurrentPromiseWords(messageName(type) + rest);
  const details = typesWithConfiguration.has(type) ? withCurrentConfigurationWords(rest) : rest;
  return withCurrentMessageDetails(messageName(type) + details);
}

/**
 * Updates a message's description from an earlier release to the current wording. For example, "redirect nobody"
 * becomes "redirect leader unknown".
 */
export const withCurrentMessageDetails = (text: string): string =>
  text
    .replace(/(?<=acceptor-probe )configuration\b/, 'announcing $&')
    .replace(/(?<=acceptor-probe announcing .+) is in force\b/, '')
    .replace(/\bno (?:slot from (\d+) on\b|slots \(starting at (\d+)\))/, 'none for slot $1$2')
    .replace(/^decisions no(?: slots?)?$/, 'decisions none')
    .replace(/(?<=rejected \S+ )for\b/, 'promised')
    .replace(/(?<=redirect )(?:unknown|nobody(?: that(?: I(?: know)?)?)?)/, 'leader unknown')
    .replace(/(?<=pre-vote )a(?: leader\?|$)/, 'is there a leader?')
    .replace(/(?<=bootstrap-probe )any(?: members\?|$)/, 'is there a cluster?')
    .replace(/(?<=bootstrap-empty knows )no(?: members|$)/, 'of no cluster');

const typesWithConfiguration: ReadonlySet<MessageType> = new Set(['acceptor-status', 'acceptor-probe', 'slot-prepare']);

/** Replaces "table" with "configuration". Earlier versions used the old word, as in "table 0 of a1 a2". */
export const withCurrentConfigurationWords = (words: string): string =>
  words.replace(/\btable(?= \d|$)/g, 'configuration').replace(/\bno table\b/, 'no configuration');
