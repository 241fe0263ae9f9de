/**
 * Replaces some strings from the protocol code with clearer wording, for display only.
 *
 * The original strings must never change:
 * - Results of the state machine must be identical on all replicas.
 * - Reasons for ignoring a message must match the recording during a replay.
 */

import { formatList } from './words.js';

/** A pattern for a whole string, and its replacement. A reworded string must stay unchanged if it is reworded again. */
type Rewording = readonly [recorded: RegExp, shown: string];

function reword(text: string, rewordings: readonly Rewording[]): string {
  const rewording = rewordings.find(([recorded]) => recorded.test(text));
  return rewording === undefined ? text : text.replace(...rewording);
}

// Clearer wording for the results of operations. The first table covers the errors of the `members` command.

const membershipProblems: readonly Rewording[] = [
  [
    /^node (\d+) has not asked to join; start it, then ask again$/,
    'node $1 has not asked to join yet. A node asks when it starts, so start node $1 and repeat this command',
  ],
  [
    /^node (\d+) is a member with another disk; remove it in the same command$/,
    'node $1 has a new disk, so it must leave the cluster and join again. ' +
      'Do both in one command: "members remove $1 add $1"',
  ],
  [/^nobody would be left$/, 'the cluster would have no members left'],
  [
    /^quorums (\d+)\+(\d+) are more than (\d+) members can form$/,
    'the cluster would have only $3 members, too few for the quorum sizes $1 (phase 1) and $2 (phase 2)',
  ],
  [
    /^quorums (\d+)\+(\d+) need not meet among (\d+) members$/,
    'the quorum sizes $1 (phase 1) and $2 (phase 2) are too small for $3 members. ' +
      'The quorums of the two phases must overlap, so the sizes must add up to more than $3',
  ],
  [
    /^expected "members add NODE remove NODE quorums 2\+2", or some of these parts$/,
    'expected node numbers, as in "members add 3" or "members add 3 remove 1", ' +
      'or quorum sizes, as in "members quorums 3+2" (3 for phase 1, 2 for phase 2)',
  ],
  [
    /^(".*") is no node to add: expected a number below (\d+), or with its disk, as \S+$/,
    'cannot add $1: expected a node number below $2, such as 3',
  ],
  [
    /^(".*") is no node to remove: expected a number below (\d+)$/,
    'cannot remove $1: expected a node number below $2, such as 3',
  ],
  [
    /^(".*") are no quorums: expected phase 1 and phase 2, as 2\+2$/,
    'expected two quorum sizes, for phase 1 and phase 2, as in "quorums 2+2", but found $1',
  ],
];

/** Says in plain words why a `members` command is invalid. */
export const plainMembershipProblem = (reason: string): string => reword(reason, membershipProblems);

const appResults: readonly Rewording[] = [
  [/^not understood: ((?:open ACCOUNT|put KEY VALUE|read), .*) or (.*)$/, 'not understood; expected one of: $1, $2'],
  [
    /^not understood: an operation is one line; words with spaces go in "double quotes"$/,
    'not understood; the operation has a line break, or a misplaced quote or parenthesis. ' +
      'Write it on one line, and quote an argument like this: "two words"',
  ],
  [
    /^no: an amount is a whole number from 1 on, of at most ten digits$/,
    'no: the amount is not valid; use a positive whole number with at most ten digits',
  ],
  [/^no: a value has at most (\d+) characters$/, 'no: the value would be too long; the limit is $1 characters'],
  [/^no: an account's name has at most (\d+) characters$/, 'no: the account name is longer than $1 characters'],
  [/^no: it has no value$/, 'no: this key does not exist'],
  [/^no: the value is (\S+|".*")$/, 'no: the stored value is $1, not the expected value'],
  [/^no: nothing was said$/, 'no: the chat message is empty'],
];

const notDone = 'not done: ';

/** Rewords the result of an operation for people to read. Programs get the original result. */
export const plainResult = (result: string): string =>
  result.startsWith(notDone)
    ? notDone + plainMembershipProblem(result.slice(notDone.length))
    : reword(result, appResults);

/** Turns the result "members 0, 1 from slot 9 on" into "from slot 9 on, the members are r0 and r1". */
export const withMemberNames = (result: string): string =>
  result.replace(
    /^members ([\d, ]+) (from slot \d+ on)$/,
    (_, ids: string, from: string) => `${from}, the members are ${formatList(ids.split(', ').map((id) => `r${id}`))}`,
  );

/** Returns why an operation of a built-in app failed, or null if the result does not report a failure. */
export function failureReason(result: string): string | null {
  const plain = plainResult(result);
  if (plain.startsWith('not understood; the ')) return plain.slice('not understood; '.length);
  return /^(?:no: |not done: |(?=not understood))(.*)$/s.exec(plain)?.[1] ?? null;
}

// Clearer wording for the reasons why a node ignores a message.

const stopped = 'so this replica stops. Its log may be wrong, so erase its disk before you restart it';

const ignoredReasons: readonly Rewording[] = [
  [
    /^an? (prepare|accept) from a node that does not own its ballot$/,
    'this $1 message uses a ballot that does not belong to its sender',
  ],
  [
    /^(prepare|accept) (\S+) from a node that does not own this ballot$/,
    'this $1 message uses ballot $2, which does not belong to its sender',
  ],
  [
    /^accept (\S+) with a second value in one ballot$/,
    'this acceptor has already accepted a different value in ballot $1, and a ballot may have only one value',
  ],
  [
    /^accept (\S+) with a second value in slot (\d+)$/,
    'the message proposes a second value for slot $2 in ballot $1, but a ballot may have only one value per slot',
  ],
  [
    /^accept (\S+) with another value than the decided one in slot (\d+)$/,
    'slot $2 is already decided, but this accept message (ballot $1) carries a different value',
  ],
  [
    /^a vote for a second value in ballot (\S+)$/,
    'ballot $1 may have only one value, but an earlier vote in that ballot was for a different value',
  ],
  [/^a (promise|accepted|rejected) from a node that is not an acceptor$/, 'only acceptors may send $1 messages'],
  [
    /^a decision from a node that is neither learner nor proposer$/,
    'only learners and proposers may announce the decided value',
  ],
  [
    /^a decision that contradicts the known one: (.*)$/,
    'this node has already decided $1, but the sender announces a different decision',
  ],
  [
    /^asked to vote, but this node has lost the disk with its promises$/,
    'this acceptor lost its disk and forgot its promises, so it must not promise or vote',
  ],
  [
    /^acceptor (\d+) does not vote, as the configuration lists a different disk$/,
    'acceptor $1 has lost its original disk. It may have forgotten promises, so it must not vote',
  ],
  [
    /^a prepare without a configuration: its proposer runs an earlier version$/,
    'this prepare message does not list the acceptors; its sender must be running an older version of paxos-tui',
  ],
  [
    /^a (?:role assignment|START) whose lists are not those of this configuration$/,
    'the sender and this node disagree about which nodes are the proposers, acceptors and learners',
  ],
  [
    /^this cluster hosts no programs$/,
    'only programs started by "paxos-tui host" use this type of message, and this cluster runs the built-in Paxos',
  ],
  [
    /^(\S+): this cluster has no log$/,
    'the message type $1 belongs to a replicated log or an atomic broadcast, but this cluster runs basic Paxos',
  ],
  [
    /^(\S+): this cluster replicates a log$/,
    'the message type "$1" belongs to another protocol, not to a replicated log',
  ],
  [/^(\S+) from a node that is not a replica$/, 'only replicas may send $1 messages'],
  [/^(\S+): clients have no log$/, '$1 messages are not meant for clients'],
  [/^(\S+): not a valid batch of (\w+)$/, 'the list of $2 in this $1 message is not valid'],
  [
    /^the log of another run of this cluster$/,
    'the sender and this replica belong to different runs of the cluster, so their logs must not be mixed',
  ],
  [
    /^the snapshot of the slots below (\d+) does not match its digest$/,
    'the snapshot of the slots below $1 arrived damaged (its checksum is wrong)',
  ],
  [
    /^a snapshot that cannot be read: a snapshot has not the four fields .*$/,
    'the received snapshot cannot be read: it is not in the expected format',
  ],
  [
    /^a snapshot that cannot be read: a saved state has not the three fields .*$/,
    'the received snapshot cannot be read: the application data in it is not in the expected format',
  ],
  [
    /^a snapshot that cannot be read: saved session (\S+) has not mark and results$/,
    'the received snapshot is damaged. The saved results of one client (session $1) are incomplete',
  ],
  [
    /^a snapshot that cannot be read: a saved state ends after (\d+) pairs' first half$/,
    'the received snapshot is damaged. One of its lists ends in the middle of an entry (at position $1 of the list)',
  ],
  [
    /^a snapshot that cannot be read: a saved state has no field at character (\d+) of (\d+)$/,
    'the received snapshot is damaged at character $1 of $2',
  ],
  [
    /^a snapshot that cannot be read: this is no membership: .*$/s,
    'the received snapshot has an invalid list of members',
  ],
  [
    /^a snapshot that cannot be read: a saved bank holds (\S+) where (\d+) was expected$/,
    'the received snapshot of the bank app is damaged. The accounts add up to $1 instead of $2',
  ],
  [
    /^a snapshot that cannot be read: a saved register has (\d+) fields where one was expected$/,
    'the received snapshot holds $1 values, but the app of this cluster (register) stores only one value',
  ],
  [/^read (\d+): (".*") is not a read$/, 'request $1 is marked as read-only, but its command $2 is not a read'],
  [/^a snapshot that cannot be read: (.*)$/, 'the received snapshot cannot be read ($1)'],
  [
    /^replica (\d+) is not a member, so it cannot admit this replica: start a member, or stop all replicas .*$/,
    'this replica tried to join through replica $1, which is not a member of the cluster. Make sure that a member ' +
      'is running. If all members have lost their disks, stop every replica and start again with a new log',
  ],
  [
    /^this replica stops, and its disk must not be used again: its log .* replicas (.*) before slot (\d+)$/,
    'this replica stops, because its log differs from that of other replicas (node ids $1) somewhere before slot $2. ' +
      'Erase the disk of this replica before you restart it',
  ],
  [/^this replica stops, and its disk must not be used again: (.*)$/, `$1, ${stopped}`],
  [
    /^this session has ended; restart the client$/,
    'this client has signed off from the cluster, so it sends no more operations; restart the client',
  ],
  [
    /^there is no replica (\d+) in this cluster$/,
    'replica $1 cannot be added, because the cluster settings do not list it. The command was not sent',
  ],
];

/** Says in plain words why a node ignored a message or an operation. */
export const plainIgnoredReason = (reason: string): string => reword(reason, ignoredReasons);
