/**
 * The words that users read for the results of operations, and for the reasons why a node ignores something. Both are
 * recorded as frozen texts (src/paxos/recorded). A kind without a sentence here is shown as it was recorded.
 */
import {
  type IgnoredReason,
  ignoredReasons,
  type SnapshotProblem,
  snapshotProblems,
} from '../../paxos/recorded/ignored-reasons.js';
import {
  type MembershipProblem,
  membershipProblems,
  type OperationResult,
  results,
} from '../../paxos/recorded/results.js';
import { formatList, formatQuantity } from './words.js';

type Sentences<Value extends { readonly kind: string }> = {
  readonly [Kind in Value['kind']]?: (value: Extract<Value, { readonly kind: Kind }>) => string;
};

function sentenceOf<Value extends { readonly kind: string }>(sentences: Sentences<Value>, value: Value | null) {
  const sentence = value === null ? undefined : sentences[value.kind as Value['kind']];
  return (sentence as ((value: Value | null) => string) | undefined)?.(value) ?? null;
}

// The results of operations.

const membershipSentences: Sentences<MembershipProblem> = {
  usage: () =>
    'expected node numbers, as in "members remove 2" or "members remove 1 remove 2", ' +
    'or quorum sizes, as in "members quorums 3+2" (3 for phase 1, 2 for phase 2)',
  'no-node-to-add': ({ found, limit }) => `cannot add "${found}": expected a node number below ${limit}, such as 3`,
  'no-node-to-remove': ({ found, limit }) =>
    `cannot remove "${found}": expected a node number below ${limit}, such as 3`,
  'no-quorums': ({ found }) =>
    `expected two quorum sizes, for phase 1 and phase 2, as in "quorums 2+2", but found "${found}"`,
  'has-not-asked': ({ node }) =>
    `node ${node} has not asked to join yet. A node asks when it starts, so start node ${node} and repeat this command`,
  'member-with-other-disk': ({ node }) =>
    `node ${node} has a new disk, so it must leave the cluster and join again. ` +
    `Do both in one command: "members remove ${node} add ${node}"`,
  'nobody-left': () => 'the cluster would have no members left',
  'quorums-too-large': ({ phase1, phase2, size }) =>
    `the cluster would have only ${size} members, ` +
    `too few for the quorum sizes ${phase1} (phase 1) and ${phase2} (phase 2)`,
  'quorums-disjoint': ({ phase1, phase2, size }) =>
    `the quorum sizes ${phase1} (phase 1) and ${phase2} (phase 2) are too small for ${size} members. ` +
    `The quorums of the two phases must overlap, so the sizes must add up to more than ${size}`,
};

/** Says in plain words why a `members` command is invalid. */
export const plainMembershipProblem = (problem: MembershipProblem): string =>
  sentenceOf(membershipSentences, problem) ?? membershipProblems.textOf(problem);

const malformedOperation =
  'the operation has a line break, or a misplaced quote or parenthesis. ' +
  'Write it on one line, and quote an argument like this: "two words"';

const expectedOneOf = (forms: string) => (): string => `not understood; expected one of: ${forms}`;

const usageSentences: Sentences<OperationResult> = {
  'malformed-operation': () => `not understood; ${malformedOperation}`,
  'kv-usage': expectedOneOf('put KEY VALUE, get KEY, delete KEY, cas KEY OLD NEW, append KEY TEXT'),
  'register-usage': expectedOneOf('read, write VALUE, cas OLD NEW'),
  'bank-usage': expectedOneOf(
    'open ACCOUNT, balance ACCOUNT, deposit ACCOUNT AMOUNT, withdraw ACCOUNT AMOUNT, transfer FROM TO AMOUNT, total',
  ),
  'other-usage': ({ rest }) => `not understood${rest}`,
};

/** Why an app refused an operation that it understood. */
const refusalSentences: Sentences<OperationResult> = {
  'invalid-amount': () => 'the amount is not valid; use a positive whole number with at most ten digits',
  'value-too-long': ({ lengthMax }) => `the value would be too long; the limit is ${lengthMax} characters`,
  'account-name-too-long': ({ lengthMax }) => `the account name is longer than ${lengthMax} characters`,
  'empty-message': () => 'the chat message is empty',
  'no-such-key': () => 'this key does not exist',
  'other-value': ({ value }) => `the stored value is ${value}, not the expected value`,
  'account-not-open': ({ account }) => `${account} is not open`,
  'account-open-already': ({ account }) => `${account} is open already`,
  'balance-too-low': ({ account, balance }) => `${account} has only ${balance}`,
  'other-refusal': ({ why }) => why,
};

const unchangedMembersReason = (problem: string): string =>
  sentenceOf(membershipSentences, membershipProblems.read(problem)) ?? problem;

/** Words the result of an operation for people to read. Programs get the recorded result. */
export function plainResult(recorded: string): string {
  const result = results.read(recorded);
  if (result?.kind === 'members-unchanged') return `not done: ${unchangedMembersReason(result.problem)}`;
  if (result?.kind === 'value-appended') return `ok, ${formatQuantity(result.length, 'character')}`;
  const refusal = sentenceOf(refusalSentences, result);
  return refusal === null ? (sentenceOf(usageSentences, result) ?? recorded) : `no: ${refusal}`;
}

/** Whether the app understood the operation, and said no. */
export const isRefusedByApp = (recorded: string): boolean =>
  sentenceOf(refusalSentences, results.read(recorded)) !== null;

/** Whether the app could not read the operation. */
export const isNotUnderstood = (recorded: string): boolean =>
  sentenceOf(usageSentences, results.read(recorded)) !== null;

/** Returns which limit on length the operation exceeded, or null if that is not its result. */
export function exceededLimitReason(recorded: string): string | null {
  const result = results.read(recorded);
  const isExcess = result?.kind === 'value-too-long' || result?.kind === 'account-name-too-long';
  return isExcess ? sentenceOf(refusalSentences, result) : null;
}

/** Words the result of a membership change: "2 members from slot 9 on: r0 and r1". A cut list keeps its count. */
export function withMemberNames(recorded: string): string {
  const result = results.read(recorded);
  if (result?.kind !== 'members-changed') return recorded;
  const names = result.nodes.split(', ').map((id) => `r${id}`);
  return `${formatQuantity(names.length, 'member')} from slot ${result.from} on: ${formatList(names)}`;
}

/** Returns why an operation failed, or null if the result does not report a failure. */
export function failureReason(recorded: string): string | null {
  const result = results.read(recorded);
  if (result?.kind === 'members-unchanged') return unchangedMembersReason(result.problem);
  if (result?.kind === 'malformed-operation') return malformedOperation;
  return sentenceOf(refusalSentences, result) ?? sentenceOf(usageSentences, result);
}

// The reasons why a node ignores a message or an operation.

const unreadable = 'the received snapshot cannot be read';

const snapshotSentences: Sentences<SnapshotProblem> = {
  'not-four-fields': () => `${unreadable}: it is not in the expected format`,
  'not-three-fields': () => `${unreadable}: the application data in it is not in the expected format`,
  'incomplete-session': ({ session }) =>
    `the received snapshot is damaged. The saved results of one client (session ${session}) are incomplete`,
  'half-pair': ({ at }) =>
    `the received snapshot is damaged. One of its lists ends in the middle of an entry (at position ${at} of the list)`,
  'no-field': ({ at, length }) => `the received snapshot is damaged at character ${at} of ${length}`,
  'no-membership': () => 'the received snapshot has an invalid list of members',
  'wrong-bank-total': ({ found, total }) =>
    `the received snapshot of the bank app is damaged. The accounts add up to ${found} instead of ${total}`,
  'too-many-register-values': ({ count }) =>
    `the received snapshot holds ${count} values, but the app of this cluster (register) stores only one value`,
};

const foreignBallot = (type: string) => (): string =>
  `this ${type} message uses a ballot that does not belong to its sender`;

const otherLists = (): string =>
  'the sender and this node disagree about which nodes are the proposers, acceptors and learners';

const ignoredSentences: Sentences<IgnoredReason> = {
  'hosted-message': () =>
    'only programs started by "paxos-tui host" use this type of message, and this cluster runs the built-in Paxos',
  'slot-message': ({ type }) =>
    `the message type ${type} belongs to a replicated log or an atomic broadcast, but this cluster runs basic Paxos`,
  'not-log-message': ({ type }) => `the message type "${type}" belongs to another protocol, not to a replicated log`,
  'not-for-clients': ({ type }) => `${type} messages are not meant for clients`,
  'not-from-replica': ({ type }) => `only replicas may send ${type} messages`,
  'not-from-acceptor': ({ type }) => `only acceptors may send ${type} messages`,
  'decision-from-stranger': () => 'only learners and proposers may announce the decided value',
  'prepare-of-other-node': foreignBallot('prepare'),
  'accept-of-other-node': foreignBallot('accept'),
  'ballot-of-other-node': ({ type, ballot }) =>
    `this ${type} message uses ballot ${ballot}, which does not belong to its sender`,
  'role-with-other-lists': otherLists,
  'start-with-other-lists': otherLists,
  'prepare-without-configuration': () =>
    'this prepare message does not list the acceptors; its sender must be running an older version of paxos-tui',
  'invalid-batch': ({ type, items }) => `the list of ${items} in this ${type} message is not valid`,
  'second-value-in-ballot': ({ ballot }) =>
    `this acceptor has already accepted a different value in ballot ${ballot}, and a ballot may have only one value`,
  'second-value-in-slot': ({ ballot, slot }) =>
    `the message proposes a second value for slot ${slot} in ballot ${ballot}, ` +
    'but a ballot may have only one value per slot',
  'slot-decided-otherwise': ({ ballot, slot }) =>
    `slot ${slot} is already decided, but this accept message (ballot ${ballot}) carries a different value`,
  'vote-for-second-value': ({ ballot }) =>
    `ballot ${ballot} may have only one value, but an earlier vote in that ballot was for a different value`,
  'second-decision': ({ known }) =>
    `this node has already decided ${known}, but the sender announces a different decision`,
  'replica-stops': ({ cause }) => replicaStopsSentence(cause),
  'disk-lost': () => 'this acceptor lost its disk and forgot its promises, so it must not promise or vote',
  'other-disk-listed': ({ id }) =>
    `acceptor ${id} has lost its original disk. It may have forgotten promises, so it must not vote`,
  'different-log': () =>
    'the sender and this replica belong to different runs of the cluster, so their logs must not be mixed',
  'admitted-by-non-member': ({ replica }) =>
    `this replica tried to join through replica ${replica}, which is not a member of the cluster. Make sure that a ` +
    'member is running. If all members have lost their disks, stop every replica and start again with a new log',
  'snapshot-digest-differs': ({ slot }) =>
    `the snapshot of the slots below ${slot} arrived damaged (its checksum is wrong)`,
  'snapshot-unreadable': ({ problem }) =>
    sentenceOf(snapshotSentences, snapshotProblems.read(problem)) ?? `${unreadable} (${problem})`,
  'not-a-read': ({ sequence, operation }) =>
    `request ${sequence} is marked as read-only, but its command "${operation}" is not a read`,
  'value-too-long': ({ length, lengthMax }) => `the value is too long: ${length} bytes, the limit is ${lengthMax}`,
  'session-ended': () =>
    'this client has signed off from the cluster, so it sends no more operations; restart the client',
  'unknown-replica': ({ replica }) =>
    `replica ${replica} cannot be added, because the cluster settings do not list it. The command was not sent`,
};

function replicaStopsSentence(cause: string): string {
  const reason = ignoredReasons.read(cause);
  if (reason?.kind !== 'log-differs')
    return `${cause}, so this replica stops. Its log may be wrong, so erase its disk before you restart it`;
  return (
    `this replica stops, because its log differs from that of other replicas (node ids ${reason.replicas}) ` +
    `somewhere before slot ${reason.slot}. Erase the disk of this replica before you restart it`
  );
}

/** Says in plain words why a node ignored a message or an operation. `show` may reword the reason's fields. */
export function plainIgnoredReason(recorded: string, show = (reason: IgnoredReason) => reason): string {
  const reason = ignoredReasons.read(recorded);
  return sentenceOf(ignoredSentences, reason === null ? null : show(reason)) ?? recorded;
}
