/**
 * Measures the coverage of random walks by counting deliveries per "combination": the message type, the receiver's
 * role, and how the message's ballot compares with the receiver's. A walk prefers combinations that it has not seen.
 * The goal is to reach every possible combination over many walks.
 */
import { type Ballot, compareBallots, decreeNumber, type Proposal, type Slot } from '../../paxos/ballot.js';
import type { Effect } from '../../paxos/effect.js';
import { ballotOf, type Message, type MessageType } from '../../paxos/message.js';
import { messageTypes } from '../../schema/wire/messages.js';
import type { MemberConfiguration } from '../../paxos/members.js';
import type { StepRecord } from '../../schema/trace.js';
import { messageName } from '../../views/words/message-words.js';

const receiverRoles = ['newcomer', 'follower', 'candidate', 'leader', 'learner', 'client'] as const;
export type ReceiverRole = (typeof receiverRoles)[number];

/** How the message's ballot compares with the receiver's; `none` if one of them has no ballot. */
const ballotOrders = {
  none: '',
  older: ' of an older ballot',
  same: ' of its ballot',
  newer: ' of a newer ballot',
} as const;
const ballotOrderTexts = Object.values(ballotOrders);

const messageTypeCodes = new Map<string, number>(messageTypes.map((type, code) => [type, code]));

/** The status of a process, as its steps report it. */
export type ProcessStatus = {
  role: ReceiverRole;
  /**
   * The process's own ballot while it is a candidate or the leader. Otherwise the highest ballot that it has promised
   * or followed.
   */
  ballot: Ballot | null;
  /** The process has reported that it applied every slot below this one. */
  appliedBelow: Slot;
  /** The newest configuration that the process has reported since it started. */
  configuration: MemberConfiguration | null;
};

export function initialStatusOf({ input }: StepRecord, role: ReceiverRole): ProcessStatus {
  const snapshot =
    input.type === 'boot' ? input.recovered.findLast((record) => record.type === 'log-snapshot') : undefined;
  return { role, ballot: null, appliedBelow: snapshot?.slot ?? decreeNumber(0), configuration: null };
}

export function updateStatus(status: ProcessStatus, effects: readonly Effect[]): void {
  for (const effect of effects) {
    switch (effect.type) {
      case 'applied':
        status.appliedBelow = decreeNumber(effect.decree + 1);
        break;
      case 'snapshot':
        status.appliedBelow = effect.decree;
        break;
      case 'configured':
        status.configuration = effect.configuration;
        if (status.role === 'newcomer') status.role = 'follower';
        break;
      case 'scout':
        status.role = 'candidate';
        status.ballot = effect.ballot;
        break;
      case 'adopted':
        status.role = 'leader';
        break;
      case 'preempted':
        status.role = 'follower';
        status.ballot = effect.by;
        break;
      case 'leader-changed':
        if (effect.ballot !== null && isOwnBallot(status, effect.ballot)) break;
        if (status.role === 'leader' || status.role === 'candidate') status.role = 'follower';
        status.ballot = effect.ballot ?? status.ballot;
        break;
    }
  }
}

const isOwnBallot = ({ ballot }: ProcessStatus, other: Ballot): boolean =>
  ballot !== null && compareBallots(ballot, other) === 0;

/**
 * Counts messages by three things: the message type, the receiver's role, and whether the message's ballot is older
 * than, equal to or newer than the receiver's. Combinations are stored as numbers, and get names only in reports.
 */
export class MessageCombinations {
  readonly #counts = new Uint32Array(messageTypes.length * receiverRoles.length * ballotOrderTexts.length);

  countMessage(message: Message, status: ProcessStatus): void {
    const code = combinationCodeOf(message, status);
    this.#counts[code] = this.countOfCombinationCode(code) + 1;
  }

  /** Returns how often the combination of this message and this receiver status has occurred. */
  combinationCountOf(message: Message, status: ProcessStatus): number {
    return this.countOfCombinationCode(combinationCodeOf(message, status));
  }

  countOfCombinationCode(code: number): number {
    return this.#counts[code] ?? 0;
  }

  countsByName(): { readonly [name: string]: number } {
    const named: { [name: string]: number } = {};
    for (const [code, count] of this.#counts.entries()) if (count > 0) named[combinationNameOf(code)] = count;
    return named;
  }
}

function combinationCodeOf(message: Message, { role, ballot }: ProcessStatus): number {
  const said = newestBallotOf(message);
  const order = said === null || ballot === null ? 0 : 2 + Math.sign(compareBallots(said, ballot));
  const type = messageTypeCodes.get(message.type) ?? 0;
  return (type * receiverRoles.length + receiverRoles.indexOf(role)) * ballotOrderTexts.length + order;
}

function combinationNameOf(code: number): string {
  const order = ballotOrderTexts[code % ballotOrderTexts.length] ?? '';
  const rest = Math.floor(code / ballotOrderTexts.length);
  const role = receiverRoles[rest % receiverRoles.length] ?? '';
  return `${messageTypes[Math.floor(rest / receiverRoles.length)]}${order} at a ${role}`;
}

const ballotOrderDescriptions: { readonly [text: string]: string } = {
  [ballotOrders.none]: ', when either the message or the receiver had no ballot',
  [ballotOrders.older]: ' with a lower ballot than it had',
  [ballotOrders.same]: ' with the same ballot as it had',
  [ballotOrders.newer]: ' with a higher ballot than it had',
};

/**
 * Turns a combination's name into a readable text for the printed report. Returns null for an unknown name. The names
 * must not change, since they are keys in JSON reports.
 */
export function describeCombination(name: string, tables: readonly ExpectedCombinations[]): string | null {
  const [, typeName, order = '', role] = /^(\S+)(.*) at a (\w+)$/.exec(name) ?? [];
  const type = messageTypes.find((known) => known === typeName);
  const ballot = ballotOrderDescriptions[order];
  if (type === undefined || ballot === undefined) return null;
  const hasSeveralOrders = tables.some((expected) => Object.keys(expected[type] ?? {}).length > 1);
  return `a ${role} that received the message "${messageName(type)}"${order !== '' || hasSeveralOrders ? ballot : ''}`;
}

/** Returns the highest ballot in a message. */
function newestBallotOf(message: Message): Ballot | null {
  if (message.type === 'slot-rejected') return message.promised;
  return message.type === 'decisions' ? message.proposals.reduce(newerBallot, null) : ballotOf(message);
}

const newerBallot = (before: Ballot | null, { ballot }: Proposal): Ballot =>
  before === null || compareBallots(ballot, before) > 0 ? ballot : before;

// The combinations that the walks are expected to reach. Each occurs in at least 2% of the seeds. If one is still
// missing after many seeds, either the protocol has changed or the walks have lost coverage.

/**
 * The combinations that the walks should reach, as a table: message type, then ballot order, then receiver roles. For
 * example, `'pre-vote-reply': { newer: ['follower'] }` means that a follower should receive a pre-vote reply whose
 * ballot is newer than its own.
 */
export type ExpectedCombinations = {
  readonly [type in MessageType]?: { readonly [order in keyof typeof ballotOrders]?: readonly ReceiverRole[] };
};

/** Returns the combinations that the walks should reach, named as in `MessageCombinations.countsByName`. */
export const combinationNamesOf = (expected: ExpectedCombinations): readonly string[] =>
  Object.entries(expected).flatMap(([type, rolesByOrder]) =>
    Object.entries(rolesByOrder).flatMap(([order, roles]) =>
      roles.map((role) => `${type}${ballotOrders[order as keyof typeof ballotOrders]} at a ${role}`),
    ),
  );
