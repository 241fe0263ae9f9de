/** Parses a message of single-decree Paxos that a scenario forges. */
import {
  type Ballot,
  type Decree,
  decreeNumber,
  nodeId,
  type NodeId,
  type Proposal,
} from '../../../../paxos/ballot.js';
import type { Message } from '../../../../paxos/message.js';

/** The valid ways to write a single-decree message. The error text for an invalid message lists them. */
export const messageSyntaxes = [
  'request <value>',
  'prepare <ballot>',
  'promise <ballot>',
  'promise <ballot> (accepted <ballot> = <value>)',
  'accept <ballot> = <value>',
  'accepted <ballot> = <value>',
  'rejected <ballot> (promised <ballot>)',
  'decision <ballot> = <value>',
  'decision-ack',
  'query',
] as const;

const decreeSuffix = /^(.*?) in decree (\d+)$/;
const ballotPattern = String.raw`(\d+\.\d+)`;
const messagePatterns = {
  request: /^request (.+)$/,
  prepare: new RegExp(`^prepare ${ballotPattern}$`),
  promise: new RegExp(`^promise ${ballotPattern}(?: \\(accepted ${ballotPattern} = (.+)\\))?$`),
  proposal: new RegExp(`^(accept|accepted|decision) ${ballotPattern} = (.+)$`),
  rejected: new RegExp(`^rejected ${ballotPattern} \\(promised ${ballotPattern}\\)$`),
} as const;

/**
 * Parses a single-decree message. It belongs to the first decree, unless the text ends with "in decree N". A ballot may
 * name its node, as in 1.Amy. Returns null if the text matches none of `messageSyntaxes`.
 */
export function parseMessage(words: string, nodes: ReadonlyMap<string, NodeId>): Message | null {
  const [, before, number] = decreeSuffix.exec(words) ?? [];
  const decree = decreeNumber(Number(number ?? 0));
  const withId = (_: string, round: string, name: string): string => `${round}${nodes.get(name) ?? name}`;
  const numbered = (before ?? words)
    .replace(/^((?!request )[a-z]+ \d+\.)([^\s=()]+)/, withId)
    .replace(/( \((?:accepted|promised) \d+\.)([^\s=()]+)/, withId);
  return parseSingleDecreeMessage(numbered, decree);
}

function parseSingleDecreeMessage(words: string, decree: Decree): Message | null {
  if (words === 'query' || words === 'decision-ack') return { type: words, decree };
  const [, value] = messagePatterns.request.exec(words) ?? [];
  if (value !== undefined) return { type: 'request', decree, session: 0, sequence: 0, value };
  const [, prepared] = messagePatterns.prepare.exec(words) ?? [];
  if (prepared !== undefined) return { type: 'prepare', decree, ballot: parseBallot(prepared) };
  const [, refused, promised] = messagePatterns.rejected.exec(words) ?? [];
  if (refused !== undefined && promised !== undefined) {
    return { type: 'rejected', decree, ballot: parseBallot(refused), promised: parseBallot(promised) };
  }
  return parsePromise(words, decree) ?? parseProposal(words, decree);
}

function parsePromise(words: string, decree: Decree): Message | null {
  const [, promised, reported, value] = messagePatterns.promise.exec(words) ?? [];
  if (promised === undefined) return null;
  const accepted: Proposal | null =
    reported === undefined || value === undefined ? null : { ballot: parseBallot(reported), value };
  return { type: 'promise', decree, ballot: parseBallot(promised), accepted };
}

function parseProposal(words: string, decree: Decree): Message | null {
  const [, type, proposed, value] = messagePatterns.proposal.exec(words) ?? [];
  if (proposed === undefined || value === undefined) return null;
  const proposal = { ballot: parseBallot(proposed), value };
  if (type === 'accept') return { type, decree, proposal };
  return type === 'accepted' ? { type, decree, proposal } : { type: 'decision', decree, proposal };
}

function parseBallot(text: string): Ballot {
  const [round, node] = text.split('.');
  return { round: Number(round), node: nodeId(Number(node)) };
}
