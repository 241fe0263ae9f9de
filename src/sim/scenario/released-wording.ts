/**
 * Compares the answers (the output of commands) recorded in a scenario file with the current ones. The file may come
 * from an earlier version, which used other words. So some sentences count as equal if they name the same property,
 * nodes, ballots and numbers. This applies to verdicts, to answers of the `obstacle` command, and to a node's reasons
 * for refusing a message.
 */
import type { PaxosProtocol } from '../../paxos/configuration.js';
import type { NodeId } from '../../paxos/ballot.js';
import { plainIgnoredReason, plainResult } from '../../views/recorded-words.js';
import { withCurrentConfigurationWords, withCurrentNames, withNodeNumbers } from './selection.js';

type NamesOfCluster = { readonly protocol: PaxosProtocol; readonly nodesByName: ReadonlyMap<string, NodeId> };

/**
 * Pairs of old and current wording. Some sentences need no pair: their old and current versions already count as equal,
 * since they mention the same nodes, numbers and other facts (see `factsOf`).
 */
const replacedTexts: readonly (readonly [released: string | RegExp, current: string])[] = [
  ['has a disk that lies', 'has a lying disk'],
  ['not the disk of that seat', 'its sender now has a different disk'],
  ['its sender has another disk than before', 'its sender now has a different disk'],
  [', not the disk of its seat', ', not the disk that the cluster knows'],
  [
    'asked to vote, but this disk is not the one that the seat is known by',
    'asked to vote, but this node has lost the disk with its promises',
  ],
  ['join let me in', 'join asks to join'],
  ['redirect nobody that I know', 'redirect unknown'],
  [' holds back ', ' delays '],
  ['does not answer the change until', 'delays the answer to the change until'],
  [/ until the log is at (.+)$/, ' until $1 have the log'],
  ['answers the change of the members', 'completes the membership change'],
  [/ is gone, as planned, /, ' has crashed as planned, '],
  [/ is gone$/, ' has ended'],
  [' wakes for ', ' handles timer '],
  ['passes over ', 'skips '],
  ['says something', 'prints or sends something'],
  ['scouts at ', 'campaigns at '],
  [' by the promises of ', ' with promises of '],
  [' a snapshot to slot ', ' a snapshot of the slots below '],
  ['serves a read below slot ', 'answers a read from the state below slot '],
  [/(knows that configuration .+) is in force$/, '$1 is active'],
  [/ as its number (\d+)$/, ' with sequence number $1'],
  ['is told that its number ', 'is told that sequence number '],
  [/ \([RAC]\d(?:, [RAC]\d)?\)$/, ''],
  ['the ring election is still running', 'the nodes are still electing one'],
  ['no replica knows the members of the log yet', 'no replica knows yet which replicas belong to the cluster'],
  [
    'the log began with other members or quorums than the preset names',
    'the cluster did not start with the members and quorum sizes that the preset asks for',
  ],
  [
    'a trace record is missing, and another record depends on it',
    'a recorded event was caused by an event that is missing from the recording',
  ],
  ['is told that sequence number ', 'is told that its value with sequence number '],
  [/is told that (\S+) = (.*) in slot (\d+) is decided$/, 'is told the decision for slot $3: $2 (ballot $1)'],
  [', not the disk that the cluster knows', ' (it has lost its original disk)'],
  ['and the first members have not met', 'but the cluster cannot form until all its members have started'],
  ['is asked to end its load', 'is asked to stop its stream of requests'],
  ['is asked for a load', 'is asked to send a stream of requests'],
  ['delays the answer to the change', 'delays its answer to the members command'],
  [/ until (\S+) have the log$/, ' until $1 has the log'],
  [/ from slot (\d+) with promises of (.+)$/, ' from slot $1 on, since $2 promised this ballot'],
  [' of its chat log', ' to its copy of the chat'],
  ['answers a read from the state below slot ', 'answers a read with the data from before slot '],
  [
    'but two quorums may have no member in common, so they could choose',
    'which is too few: two quorums might have no member in common, and choose',
  ],
  [/ holds (?!all |them )([^;]+?) until you release them/g, ' holds all $1 messages until you release them'],
  [/, (\S+ messages until you release them)/g, ' and $1'],
  ['its sender now has a different disk', 'its sender has a new disk and may have forgotten its promises'],
  // Earlier versions wrote these operations and keys without quotes, so the quotes are removed for the comparison.
  [/(still waits for the answer to )"(.*)"(, although there were no faults)/, '$1$2$3'],
  [/" for "(.*)"(\. The replica had applied everything|, but that was never the correct result)/, '" for $1 $2'],
  [/(is impossible if the operations on key )"(.*)"( run one at a time)/, '$1$2$3'],
  [/the leader has no request to join from node (\d+)/, 'node $1 has not asked the leader to let it join'],
  [
    /quorums of (\d+) in phase 1 and (\d+) in phase 2 need more members than the (\d+) that the cluster would have/,
    'the cluster would have only $3 members, too few for the quorum sizes $1 (phase 1) and $2 (phase 2)',
  ],
  [
    /among (\d+) members, quorums of (\d+) in phase 1 and (\d+) in phase 2 might not overlap.*$/,
    'the quorum sizes $2+$3 are too small for $1 members. ' +
      'Quorums of phase 1 and phase 2 must overlap, so the sum must be more than $1',
  ],
  ['(the quorum sizes of phase 1 and phase 2)', '(the quorum size for phase 1, then for phase 2)'],
  [
    'it has lost the disk with its promises, so it must',
    'this acceptor has lost the disk with its promises, so it must',
  ],
  [
    'does not list the acceptors, so its sender runs an older version of paxos-tui',
    'does not list the acceptors; its sender must be running an older version of paxos-tui',
  ],
  [
    'names other proposers, acceptors or learners than this node was started with',
    'says who the proposers, acceptors and learners are, but this node was started with other lists',
  ],
  [
    'the message is meant for a program run by paxos-tui host, but this cluster runs single-decree Paxos',
    'this cluster runs single-decree Paxos, and the message belongs to a user program (see paxos-tui host)',
  ],
  [
    /the snapshot that it received cannot be read \((a (?:snapshot|saved state) has not the .*)\)$/,
    'a snapshot that cannot be read: $1',
  ],
  [' holds nothing', ' holds no data on disk'],
  ['leads at ', 'leads with ballot '],
  ['delays its answer to the members command', 'delays confirming the membership change'],
  [
    'answers a read with the data from before slot ',
    'answers a read, using the state after executing the slots below ',
  ],
  [/delays a command \((.+)\) until /, 'delays the command "$1" until '],
  [/,(?= (?:\S+ )*\S+ are running, but the cluster cannot form)/g, ''],
  [' are up, but the cluster cannot form', ' are running, but the cluster cannot form'],
  [/the leader delays the command "(members [^"]*)"/, '$1'],
  // As above, these operations and keys are compared without their quotes.
  [/" for "(.*)"(\. The replica answered after|, but the data never matched)/, '" for $1 $2'],
  [/(no possible order of the operations on key )"(.*)"( explains the answer)/, '$1$2$3'],
  [
    /delays confirming the membership change until (.+) ha(?:s|ve) the log$/,
    'waits for $1 to catch up: a membership change is done only when enough members have the whole log',
  ],
  [
    /keeps (.+) until (.+) ha(?:s|ve) the log$/,
    'waits for $2 to catch up with the log; until then, $1 must keep running',
  ],
  [/ on, since (.+) promised this ballot$/, ' on, with promises from $1'],
  [
    'its sender has a new disk and may have forgotten its promises',
    'the sending node lost its disk and may have forgotten what it promised',
  ],
  [
    /node (\d+) has not asked the leader to let it join; start that node, then repeat this command/,
    'node $1 has not asked to join yet. Start node $1 (it then asks by itself), and repeat this command',
  ],
  [
    /expected "members" and then one or more of .* then for phase 2\)/,
    'expected a command such as "members add 3" or "members add 3 remove 1". ' +
      'To set the quorum sizes, write "members quorums 3+2" (3 for phase 1, 2 for phase 2)',
  ],
  [
    /the ballot in this (\w+) message does not belong to its sender, or the sender is not a proposer/,
    'only the proposer that owns a ballot may send $1 messages for it, and the sender is not that proposer',
  ],
  [
    /the message reports a different decision, but this node already knows that the decision is (.*)$/,
    'this node knows that the decision is $1, but the message names another value',
  ],
  [
    /this (?:role assignment|START) message says who the proposers, .* was started with other lists/,
    'the sender and this node disagree about which nodes are the proposers, acceptors and learners',
  ],
  [/(\S+) messages are not used in a replicated log/, 'a replicated log does not use messages of the type "$1"'],
  ['is asked to stop its stream of requests', 'stops sending its stream of requests'],
  ['is asked to send a stream of requests', 'starts sending a stream of requests'],
  [
    /(\d+ of the \d+) (?:is|are) a quorum, which is too few: two quorums might have no member in common, and choose/,
    'a quorum needs only $1 votes. That is too few: two quorums with no member in common could choose',
  ],
];

/** Normalizes a line that `command` printed, so that its old and its current wording compare as equal. */
export function comparableAnswerLine(line: string, command: string, { protocol, nodesByName }: NamesOfCluster): string {
  const named = withNodeNumbers(withCurrentNames(withCurrentConfigurationWords(line), protocol), nodesByName);
  const text = replacedTexts
    .reduce((before, [released, current]) => before.replace(released, current), named)
    .replace(/(?<= refuses [^:]+: ).*$/, plainIgnoredReason)
    .replace(/(?<= gets )not done: .*$/, plainResult);
  const judged = command.startsWith('obstacle') ? /^()(.*)$/.exec(text) : judgedSentencePattern.exec(text);
  if (judged === null) return text;
  const [, begin = '', sentence = ''] = judged;
  const plain = quotesSlotValues[protocol]?.test(begin) === true ? withPlainSlotValues(sentence) : sentence;
  return `${begin}${factsOf(plain, nodesByName) ?? plain}`;
}

/** Matches the verdicts that quote the value of a slot. Earlier versions wrote the value without quotes. */
const quotesSlotValues: { readonly [Name in PaxosProtocol]?: RegExp } = {
  log: /^(?:agreement|membership|accept-|votes-kept|one-value-|safe-at|learned-means-|validity|not everything)/,
  broadcast: /^(?:agreement|membership|accept-|votes-kept|one-value-|safe-at|learned-means-|not everything)/,
};

/**
 * Rewrites the values in a verdict in the style of earlier versions, which wrote `2.r0 = put a 1 in slot 3` for today's
 * `"put a 1" for slot 3 in ballot 2.r0`. `factsOf` then finds the same facts in the old and the new wording.
 */
const withPlainSlotValues = (sentence: string): string =>
  sentence
    .replaceAll('a value with checksum ', 'value ')
    .replace(/(?:".*"|no-op|an invalid batch|value \w+) for slot \d+ in ballot /, '= $&')
    .replaceAll('"', '');

const judgedSentencePattern = /^(\S+ is violated: |not everything is known: |(?:\S+| ) refuses [^:]+: )(.*)$/u;

/**
 * Returns the facts of a sentence: its nodes, numbers, ballots, proposed values and quoted words, in alphabetical
 * order. Returns null if there are none.
 */
function factsOf(sentence: string, nodesByName: ReadonlyMap<string, NodeId>): string | null {
  const words = sentence.match(/"[^"]*"|= [^\s,:;]+|[\p{L}\p{M}\d_.'-]*[\p{L}\p{M}\d_'-]/gu) ?? [];
  const facts = words.filter((word) => /^["=\d]/.test(word) || nodesByName.has(word));
  return facts.length === 0 ? null : [...new Set(facts)].sort().join(' ');
}
