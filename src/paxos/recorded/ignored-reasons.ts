/**
 * The reasons why a node ignores a message or an operation. The effect `ignored` carries a reason as text, and a replay
 * compares that text with the recording. So a template is frozen once it is released. What users read is made from the
 * kind and its fields, in views/words/recorded-words.ts.
 */
import type { NodeId } from '../ballot.js';
import type { Effect } from '../effect.js';
import { createTextTable, type EntryOf } from './text-table.js';

export const ignoredReasons = createTextTable({
  // Messages of the wrong protocol, or from the wrong sender.
  'hosted-message': 'this cluster hosts no programs',
  'slot-message': '{type:word}: this cluster has no log',
  'not-log-message': '{type:word}: this cluster replicates a log',
  'not-for-clients': '{type:word}: clients have no log',
  'not-from-replica': '{type:word} from a node that is not a replica',
  'from-replica': '{type:word} from a replica',
  'not-from-acceptor': 'a {type:word} from a node that is not an acceptor',
  'decision-from-stranger': 'a decision from a node that is neither learner nor proposer',
  'prepare-of-other-node': 'a prepare from a node that does not own its ballot',
  'accept-of-other-node': 'an accept from a node that does not own its ballot',
  'ballot-of-other-node': '{type:word} {ballot:word} from a node that does not own this ballot',
  'role-with-other-lists': 'a role assignment whose lists are not those of this configuration',
  'start-with-other-lists': 'a START whose lists are not those of this configuration',
  'prepare-without-configuration': 'a prepare without a configuration: its proposer runs an earlier version',
  'invalid-batch': '{type:word}: not a valid batch of {items:word}',

  // Contradictions that correct Paxos cannot produce.
  'second-value-in-ballot': '{type:word} {ballot:word} with a second value in one ballot',
  'second-value-in-slot': '{type:word} {ballot:word} with a second value in slot {slot:number}',
  'slot-decided-otherwise': '{type:word} {ballot:word} with another value than the decided one in slot {slot:number}',
  'vote-for-second-value': 'a vote for a second value in ballot {ballot:word}',
  'second-decision': 'a decision that contradicts the known one: {known}',
  'second-decision-in-slot': 'a new decision for slot {slot:number} contradicts the earlier decision',
  'log-differs': 'its log differs from that of replicas {replicas:numbers} before slot {slot:number}',
  /** `cause` is the text of another reason. */
  'replica-stops': 'this replica stops, and its disk must not be used again: {cause}',

  // Disks and membership.
  'disk-lost': 'asked to vote, but this node has lost the disk with its promises',
  'other-disk-listed': 'acceptor {id:number} does not vote, as the configuration lists a different disk',
  'acceptor-id-too-high': 'acceptor ids must be 1 to {idMax:number}, so acceptor {id:number} does not take part',
  'different-log': 'the log of another run of this cluster',
  'admitted-by-non-member':
    'replica {replica:number} is not a member, so it cannot admit this replica: start a member, or stop all replicas to begin a new log',
  'snapshot-digest-differs': 'the snapshot of the slots below {slot:number} does not match its digest',
  /** `problem` is a text of `snapshotProblems`, or an error of a user's state machine. */
  'snapshot-unreadable': 'a snapshot that cannot be read: {problem}',

  // Operations of clients.
  'not-a-read': 'read {sequence:number}: "{operation}" is not a read',
  'empty-operation': 'the operation is empty',
  'operation-too-long': 'the operation is too long: {length:number} characters, but the limit is {lengthMax:number}',
  'value-too-long': 'the value is too long: {length:number} characters, but the limit is {lengthMax:number}',
  'session-ended': 'this session has ended; restart the client',
  'unknown-replica': 'there is no replica {replica:number} in this cluster',
});

export type IgnoredReason = EntryOf<typeof ignoredReasons>;

export const ignored = (from: NodeId, reason: IgnoredReason): Effect => ({
  type: 'ignored',
  from,
  reason: ignoredReasons.textOf(reason),
});

/** Why the text of a snapshot cannot be read. */
export const snapshotProblems = createTextTable({
  'not-four-fields': 'a snapshot has not the four fields of slot, history, membership and executed state',
  'not-three-fields': 'a saved state has not the three fields of app, sessions and ended sessions',
  'incomplete-session': 'saved session {session:word} has not mark and results',
  'half-pair': "a saved state ends after {at:number} pairs' first half",
  'no-field': 'a saved state has no field at character {at:number} of {length:number}',
  'no-number': 'a saved state has "{found}" where a whole number was expected',
  'no-membership': 'this is no membership: {found}',
  'wrong-bank-total': 'a saved bank holds {found:word} where {total:number} was expected',
  'too-many-register-values': 'a saved register has {count:number} fields where one was expected',
});

export type SnapshotProblem = EntryOf<typeof snapshotProblems>;

export const snapshotError = (problem: SnapshotProblem): Error => new Error(snapshotProblems.textOf(problem));
