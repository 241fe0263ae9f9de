/**
 * A command that drives a simulated cluster (`ManualWorld`) by one step, such as "deliver this message". Scenario files
 * contain commands as text. Here they are plain data, so that the shrinker can edit them while minimizing a failing
 * run.
 */
import type { Ballot, Decree, NodeId } from '../../paxos/ballot.js';
import { isLogTimer, type Timer } from '../../paxos/effect.js';
import { isLogMessage, type Message } from '../../paxos/message.js';
import type { TraceRecord } from '../../schema/trace.js';
import { formatMessage, formatTimer } from '../scenario/notation/notation.js';
import type { Move } from '../scenario/move.js';
import type { ClusterNotation } from '../scenario/notation/terms.js';

export type ManualCommand = {
  readonly action: ManualAction;
  /**
   * The ballot that this command made a proposer start, or null. The shrinker replays a script many times, and each
   * replay updates this field.
   */
  readonly openedBallot: Ballot | null;
  /** Selects the n-th match, counting from 1, if several messages or timers have the same description. */
  readonly nth: number;
  /** Names the step of the original run that this command repeats. The name survives shrinking. */
  readonly origin?: string | undefined;
  /** The `origin` of the command that sent the message. It tells messages apart that look alike, such as resends. */
  readonly senderOrigin?: string | undefined;
};

export type ManualAction =
  /** A client proposes a value. `proposer` is null if the client chooses the proposer. */
  | { readonly type: 'propose'; readonly client: NodeId; readonly value: string; readonly proposer: NodeId | null }
  | { readonly type: 'deliver'; readonly from: NodeId; readonly to: NodeId; readonly message: Message }
  | { readonly type: 'duplicate'; readonly from: NodeId; readonly to: NodeId; readonly message: Message }
  | { readonly type: 'timer'; readonly node: NodeId; readonly timer: Timer }
  | { readonly type: 'crash'; readonly node: NodeId }
  | { readonly type: 'hold-disk'; readonly node: NodeId }
  | { readonly type: 'sync'; readonly node: NodeId }
  | { readonly type: 'restart'; readonly node: NodeId; readonly isWiped: boolean }
  | { readonly type: 'open-decree'; readonly decree: Decree };

/** Returns the command as a scenario has it. */
export function moveOfCommand(
  { action, nth }: ManualCommand,
  names: ClusterNotation,
  requestCommand: 'propose' | 'submit' = 'propose',
): Move {
  const { label } = names;
  switch (action.type) {
    case 'propose': {
      // A value that is padded with dots is abbreviated, as in "x filled=7000".
      const value = action.value.replace(/\.{8,}$/, '');
      const filled = value === action.value ? null : action.value.length;
      const to = requestCommand === 'submit' || action.proposer === null ? null : label(action.proposer);
      return { type: requestCommand, client: label(action.client), value, filled, to };
    }
    case 'deliver':
    case 'duplicate': {
      const begin = formatMessage(action.message, names);
      return {
        type: action.type,
        messages: { kind: 'link', from: label(action.from), to: [label(action.to)], begin, nth },
      };
    }
    case 'timer':
      return { type: 'timer', node: label(action.node), begin: formatTimer(action.timer, names), nth, times: 1 };
    case 'hold-disk':
    case 'sync':
      return { type: action.type, node: label(action.node) };
    case 'crash':
      return { type: 'process', action: 'kill', node: label(action.node) };
    case 'restart':
      return { type: 'process', action: action.isWiped ? 'wipe' : 'restart', node: label(action.node) };
    case 'open-decree':
      return action;
  }
}

/** Returns the nodes that take part in the action. */
export function nodesOf(action: ManualAction): readonly NodeId[] {
  switch (action.type) {
    case 'propose':
      return action.proposer === null ? [action.client] : [action.client, action.proposer];
    case 'deliver':
    case 'duplicate':
      return [action.from, action.to];
    case 'open-decree':
      return [];
    default:
      return [action.node];
  }
}

/** Returns the ballot that a message is about. For a rejection, that is the rejected ballot, not the promised one. */
export function proposerBallotOf(message: Message): Ballot | null {
  if ('ballot' in message) return message.ballot;
  return 'proposal' in message ? message.proposal.ballot : null;
}

/** Replacements for nodes, ballots and decrees, to apply a script to another cluster. */
export type Renaming = {
  readonly node: (node: NodeId) => NodeId;
  readonly ballot: (ballot: Ballot) => Ballot;
  readonly value: (value: string) => string;
  readonly decree: (decree: Decree) => Decree;
};

export const identityRenaming: Renaming = {
  node: (node) => node,
  ballot: (ballot) => ballot,
  value: (value) => value,
  decree: (decree) => decree,
};

export function renameAction(action: ManualAction, names: Renaming): ManualAction {
  const { node, value } = names;
  switch (action.type) {
    case 'propose':
      return {
        ...action,
        client: node(action.client),
        value: value(action.value),
        proposer: action.proposer === null ? null : node(action.proposer),
      };
    case 'deliver':
    case 'duplicate':
      return { ...action, from: node(action.from), to: node(action.to), message: renameMessage(action.message, names) };
    case 'timer':
      return { ...action, node: node(action.node), timer: renameTimer(action.timer, names) };
    case 'open-decree':
      return { ...action, decree: names.decree(action.decree) };
    default:
      return { ...action, node: node(action.node) };
  }
}

/** Applies a `Renaming` to the message of a script command: replaces the message's decree, ballots and value. */
function renameMessage(message: Message, { ballot, value, decree }: Renaming): Message {
  // Values inside a log message need no renaming. The replay finds the message even if its values differ (see
  // `matchingDatagram`).
  if (isLogMessage(message)) return 'ballot' in message ? { ...message, ballot: ballot(message.ballot) } : message;
  if (!('decree' in message)) return message;
  const renamed = { ...message, decree: decree(message.decree) };
  switch (renamed.type) {
    case 'request':
      return { ...renamed, value: value(renamed.value) };
    case 'prepare':
      return { ...renamed, ballot: ballot(renamed.ballot) };
    case 'promise': {
      const { accepted } = renamed;
      const report = accepted === null ? null : { ballot: ballot(accepted.ballot), value: value(accepted.value) };
      return { ...renamed, ballot: ballot(renamed.ballot), accepted: report };
    }
    case 'rejected':
      return { ...renamed, ballot: ballot(renamed.ballot), promised: ballot(renamed.promised) };
    case 'accept':
    case 'accepted':
    case 'decision': {
      const { proposal } = renamed;
      return { ...renamed, proposal: { ballot: ballot(proposal.ballot), value: value(proposal.value) } };
    }
    default:
      return renamed;
  }
}

function renameTimer(timer: Timer, { ballot, decree }: Renaming): Timer {
  if (isLogTimer(timer)) return 'ballot' in timer ? { ...timer, ballot: ballot(timer.ballot) } : timer;
  if (!('decree' in timer)) return timer;
  const renamed = { ...timer, decree: decree(timer.decree) };
  return 'ballot' in renamed ? { ...renamed, ballot: ballot(renamed.ballot) } : renamed;
}

export function ballotsOpenedBy(record: TraceRecord): readonly Ballot[] {
  if (record.kind !== 'step') return [];
  return record.effects.flatMap((effect) =>
    effect.type === 'send' && (effect.message.type === 'prepare' || effect.message.type === 'slot-prepare')
      ? [effect.message.ballot]
      : [],
  );
}
