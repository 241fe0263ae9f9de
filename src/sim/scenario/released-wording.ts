/**
 * Keeps scenario files from earlier releases passing. A scenario file contains the expected output of each command, but
 * the wording of that output has changed since.
 *
 * Three kinds of sentence are compared loosely: the checker's verdicts, a node's reasons for refusing a message, and
 * the output of the `obstacle` command (why nothing is decided). An old sentence matches a current one if both name the
 * same property, nodes, ballots and numbers.
 */
import { earlierRestartsText, missingCauseText } from '../../checker/verdict/violations.js';
import type { PaxosProtocol } from '../../paxos/configuration.js';
import type { NodeId } from '../../paxos/ballot.js';
import { startApp } from '../../paxos/log/state-machine.js';
import type { AppName } from '../../paxos/settings/app.js';
import { datagramRefusalWords } from '../../views/words/message-words.js';
import { plainIgnoredReason, plainResult } from '../../views/words/recorded-words.js';
import {
  withCurrentConfigurationWords,
  withCurrentMessageDetails,
  withCurrentNames,
  withCurrentPromiseWords,
  withNodeNumbers,
} from './selection.js';

type NamesOfCluster = { readonly protocol: PaxosProtocol; readonly nodesByName: ReadonlyMap<string, NodeId> };

/**
 * Returns the full error text for a malformed operation. Old scenario files contain a shortened text that ends in "…".
 * We replace the shortened text with the full one.
 */
const syntaxErrorOf = (app: AppName, operation: string): string =>
  ` gets ${plainResult(startApp(app, null).execute(operation))}`;

/**
 * Replacements that translate the output of earlier releases to the current wording, so that old scenario files still
 * pass.
 *
 * The entries are applied in order. They are also applied to current output, so both wordings must end up as the same
 * text.
 *
 * In verdicts, refusals and the output of `obstacle`, we compare only node names, numbers and values (see `factsOf`).
 * Rewording them usually needs no entry. The exception is a text with no node name, number or value.
 */
const replacedTexts: readonly (readonly [released: string | RegExp, current: string])[] = [
  // Processes, disks and messages:
  [/ is gone$/, ' has ended'],
  [' is gone, as planned, ', ' has crashed as planned, '],
  ['has a disk that lies', 'has a lying disk'],
  [' holds nothing', ' holds no data on disk'],
  [', not the disk of its seat', ' (it has lost its original disk)'],
  [' holds no data on disk (it has lost', ' holds no data (it has lost'],
  ['not the disk of that seat', datagramRefusalWords({ reason: 'not the disk of that seat' })],
  [/unknown sender$/, datagramRefusalWords({ reason: 'unknown sender' })],
  ['not for this disk', datagramRefusalWords({ reason: 'not for this disk' })],
  [
    'asked to vote, but this disk is not the one that the seat is known by',
    'asked to vote, but this node has lost the disk with its promises',
  ],
  ['join let me in', 'join asks to join'],
  [' are up and know nobody', ' are up and have not heard of each other yet'],
  [/(?<= is asked to propose .+) at (?=\S+(?: in decree \d+)?$)/, ' via '],
  [' wakes for ', ' handles timer '],
  ['passes over ', 'skips '],
  ['says something', 'prints or sends something'],
  [/^held from now on: /, 'messages held from now on: '],
  [/^nothing more is held$/, 'new messages are no longer held'],

  // A node's reasons for refusing a message. These contain no node name or number that `factsOf` could compare:
  [
    'the message is meant for another node, or for this node before it lost its disk',
    datagramRefusalWords({ reason: 'not for this disk' }),
  ],
  [
    "the message is addressed to another node, or to this node's old disk",
    datagramRefusalWords({ reason: 'not for this disk' }),
  ],
  [/cannot be read: its list of members is not valid \(.*\)$/, 'has an invalid list of members'],
  ['this acceptor has lost the disk with its promises,', 'this acceptor lost its disk and forgot its promises,'],
  [
    'this type of message is for programs that the host command runs, but this cluster runs basic Paxos',
    plainIgnoredReason('this cluster hosts no programs'),
  ],
  [
    'the cluster was restarted from scratch, and one of the two replicas still has the old replicated log',
    plainIgnoredReason('the log of another run of this cluster'),
  ],
  [
    'the message is meant for another node, or this node lost its disk and counts as a new node',
    datagramRefusalWords({ reason: 'not for this disk' }),
  ],
  [
    'the message names another receiver (a node that loses its disk gets a new identity)',
    datagramRefusalWords({ reason: 'not for this disk' }),
  ],
  [
    'the sender and this replica have different logs; one log is left over from an earlier run of the cluster',
    plainIgnoredReason('the log of another run of this cluster'),
  ],
  [
    /only the proposer that owns a ballot may send (\w+) messages for that ballot/,
    'this $1 message uses a ballot that does not belong to its sender',
  ],
  ['proposers may send a decision', 'proposers may announce the decided value'],
  [
    /this node knows that the decision is (.*), but the message names another value/,
    'this node has already decided $1, but the sender announces a different decision',
  ],
  [/(\S+) messages belong to a replicated log/, 'the message type $1 belongs to a replicated log'],
  [/its data about client session (\S+)/, 'its data about a client (session $1)'],
  [': restart the replica only with an empty disk', ', so erase its disk before you restart it'],
  ['has ended its session with the cluster', 'has signed off from the cluster'],

  // Leaders, slots and clients:
  [/(?:scouts|campaigns) at (\S+) from slot (\d+)/, 'prepares ballot $1 for all slots from $2 on'],
  [
    /leads at (\S+) from slot (\d+) by the promises of (.+)$/,
    'leads with ballot $1: $3 promised that ballot for all slots from $2 on',
  ],
  [' promised it for all slots ', ' promised that ballot for all slots '],
  [/starts under (\S+) of election /, 'starts Paxos, now that $1 has won election '],
  ['starts its work, now that ', 'starts Paxos, now that '],
  [/ has won election \d+$/, '$& and assigned the roles'],
  ['is elected in election ', 'wins election '],
  [/counts a quorum(?=:| for )/, 'counts a quorum of votes'],
  [/counts a quorum of votes: (\S+) = /, 'has votes from a quorum in ballot $1, so the value '],
  [
    /counts a quorum of votes for (\S+) = (.*) in slot (\d+)$/,
    'has votes from a quorum in ballot $1, so slot $3 is decided: $2',
  ],
  [/ forgets the slots below (\d+)$/, ' deletes the slots below $1 from its log'],
  [/moves on from (\S+) to /, 'gives up on $1 and tries '],
  [/is told that (\S+) = (.*) in slot (\d+) is decided$/, 'is told the decision for slot $3: $2 (ballot $1)'],
  [/is told the decision for slot (\d+): (.*) \(ballot (\S+)\)$/, 'is told that slot $1 was decided in ballot $3: $2'],
  [/is told that (\S+) = (.*) is decided/, 'is told that the value $2 was decided in ballot $1'],
  [/^(\S+) applied the slots below /, '$1 has applied the commands in all slots below '],
  [/(in all slots below \d+), history (\w+)$/, '$1 (hash of these commands: $2)'],
  [' a snapshot to slot ', ' a snapshot of the slots below '],
  [' takes a snapshot of ', ' creates a snapshot of '],
  [' installs a snapshot of ', ' loads a snapshot of '],
  [' of its chat log', ' to its copy of the chat'],
  [
    /serves a read below slot |answers a read, using the state after executing the slots below /,
    'answers a read; the answer reflects all commands before slot ',
  ],
  [/ (?:as its|with sequence) number (\d+)$/, ' (submission $1)'],
  [
    /is told that its (?:value with sequence )?number (\d+) is decided/,
    'is told that its submission $1 has been decided',
  ],
  [' gets not understood: put KEY VALUE, get KEY,…', syntaxErrorOf('kv', '?')],
  [' gets not understood: open ACCOUNT, balance A…', syntaxErrorOf('bank', '?')],
  [' gets not understood: read, write VALUE or ca…', syntaxErrorOf('register', '?')],
  [' gets not understood: an operation is one lin…', syntaxErrorOf('kv', '"')],
  [/(?<=^\S+|^ ) proposes (\S+) = (.*) in slot (\d+)(?:, its own value)?/, ' proposes $2 for slot $3 in ballot $1'],
  [/ proposes (\S+) = (.*), its own value/, ' proposes its own value $2 in ballot $1'],
  [/ proposes (\S+) = (.*)(?=, adopted from )/, ' proposes $2 in ballot $1'],
  [/(?<=, adopted from )(?=\d)/, 'ballot '],
  ['is asked for a load', 'starts sending a stream of requests'],
  ['is asked to end its load', 'stops sending its stream of requests'],

  // Membership:
  //
  // Earlier releases had no commas between the names in "r0, r1 are running, but ...". So we remove those commas.
  [/,(?= (?:\S+ )*\S+ are running, but the cluster cannot )/g, ''],
  [' but the cluster cannot form until ', ' but the cluster cannot begin work until '],
  [
    ' are up, and the first members have not met',
    ' are running, but the cluster cannot begin work until all its members have started',
  ],
  [
    /knows configuration (\d+) from slot (\d+): (.+)$/,
    'knows that configuration $1 starts at slot $2 and has the members $3',
  ],
  [
    /knows that from slot (\d+) on, the members are (.+) \(configuration (\d+)\)$/,
    'knows that configuration $3 starts at slot $1 and has the members $2',
  ],
  [
    /knows that configuration (\d+) starts at slot (\d+) and has the members (.+)$/,
    'knows that from slot $2 on, the members are $3 (configuration $1)',
  ],
  [/(knows that configuration .+) is in force$/, '$1 is active'],
  [/(knows that configuration \d+) of (.+) is active$/, '$1 is active, with the acceptors $2'],
  // Earlier releases had no commas between these acceptors.
  [/(?<= is active, with the acceptors .*),/g, ''],
  [/ holds back (.+) no more$/, ' no longer delays $1'],
  [' holds back ', ' delays '],
  [/ no longer delays ([^"].*)$/, ' no longer delays "$1"'],
  [/ delays (.+): no answer from /, ' delays "$1", because it gets no answer from '],
  [/, because it gets no answer from (.+)$/, ', because the new members would have no quorum (no answer from $1)'],
  ['the new members would have no quorum (', 'too few of the future members are reachable ('],
  [
    / know (?:the (?:first|initial) members|which replicas the cluster starts with)/,
    ' know which replicas are members of the cluster',
  ],
  ['answers the change of the members', 'completes the membership change'],
  [
    /does not answer the change until the log is at (.+)$/,
    'waits for $1 to catch up: a membership change is done only when enough members have the whole log',
  ],
  [
    /keeps (.+) until the log is at (.+)$/,
    'waits for $2 to catch up with the log; the change removes $1, which must run until then',
  ],
  [/; the change removes (.+), which must run until then$/, '; until then, $1 must keep running despite being removed'],
  [
    /waits for (.+) to catch up(?:: a membership change is done only when .*| with the log)/,
    'cannot complete the membership change yet: too few members have the whole log (behind: $1)',
  ],
  [
    /; until then, (.+) must keep running despite being removed$/,
    '. Keep $1 running: the log may have to be copied from a removed member',
  ],
  [
    /Keep (.+) running: the log may have to be copied from a removed member$/,
    'Do not stop $1 yet: other replicas may still need to copy the log from $1',
  ],
  [
    /Start node (\d+), which then asks automatically, and repeat/,
    'A node asks when it starts, so start node $1 and repeat',
  ],
  [
    'is still listed as a member with its old disk; to replace that entry, send',
    'has a new disk, so it must be removed and added again: use',
  ],
  [
    ', so it must be removed and added again: use',
    ' and may have forgotten its promises. To make it a new member, use',
  ],
  [
    /\. You may also say which disk the node must have, as in|, or a node number and a disk id, such as/,
    ', or that number with the id of its disk, such as',
  ],
  [/(?:, or that number with the id of its disk, such as|\. To name its disk too, add the disk id, as in) \S+$/, ''],
  [
    ' and may have forgotten its promises. To make it a new member, use',
    ', so it must leave the cluster and join again. Do both in one command:',
  ],
  [/ until enough of (.+) answer; after this change/, ' until more nodes answer ($1 are silent); after this change'],
  [
    '; after this change, too few members would be reachable for a quorum',
    '. Otherwise the change would leave too few reachable members for a quorum',
  ],
  [
    /expected a command such as ("members add 3" .*)\. To set the quorum sizes, write /,
    'expected node numbers, as in $1, or quorum sizes, as in ',
  ],

  // Verdicts, and explanations of why nothing is decided:
  [/ \([RAC]\d(?:, [RAC]\d)?\)$/, ''],
  [/^(?:not everything is known|the check is incomplete): /, 'the check is incomplete, because '],
  [/(?:nobody leads|there is no leader) yet: /, 'there is no leader yet, because '],
  [
    'nobody leads yet, and START was not heard: the ring election goes on',
    'Paxos cannot start until a node wins the election',
  ],
  ['the node that assigns the roles is not elected yet', 'Paxos cannot start until a node wins the election'],
  [': propose one with p', ': press p to propose one'],
  [/^no client has a value(?=:)/, 'no client has a value to submit'],
  [/^nothing stands in the way of decisions$/, 'nothing prevents the cluster from deciding'],
  [/^there is no client$/, 'there is no client to submit a value'],
  [' has reported here yet', ' has reported to this dashboard yet'],
  ['; programs of other people never do', ' (nodes that do not run paxos-tui never report)'],
  ['nobody knows the members of the log yet', 'no replica knows yet which replicas belong to the cluster'],
  [
    'the log was founded by others than it should',
    'the cluster did not start with the members and quorum sizes that the preset asks for',
  ],
  [/the recording is missing the cause of one event/, missingCauseText(1)],
  ['the recording is missing what happened just before one of its events', missingCauseText(1)],
  ['a report is missing that another one depends on', missingCauseText(1)],
  ['a recorded event was caused by an event that is missing from the recording', missingCauseText(1)],
  ['the recording has a gap: one event is recorded, but the step that led to it is missing', missingCauseText(1)],
  ['the recording has a gap: it shows an event, but not the earlier event that caused it', missingCauseText(1)],
  // Earlier releases sometimes showed a no-op by its checksum.
  [/(?:a value with checksum|value) 811c9dc5/g, 'no-op'],
  // Remove "the slots below N". Earlier releases added these words when a learner printed the wrong number of lines.
  [/(?<= printed .*) the slots below \d+/, ''],
  [
    /the order of (?:operations of some clients is not known|some operations is unknown): .* cannot be compared/,
    'the clients use different clocks, so the checker cannot tell which of their operations came first',
  ],
];

/**
 * Matches sentences that now quote an operation or a key, where earlier releases printed no quotes. These quotes are
 * stripped before comparing, so that old and new output still match.
 */
const newQuotePatterns: readonly RegExp[] = [
  /(still waits for the answer to )"(.*)"(, although there were no faults)/,
  /(" to )"(.*)"(, but the correct answer was|, but that answer was not correct)/,
  /(no possible order of the operations on key )"(.*)"( gives that answer)/,
  /(delays the command )"(members [^"]*)"( until)/,
];

/**
 * Converts current output back to the form that earlier releases printed. Applied before `replacedTexts`.
 * - Some entries change the word order: `lost: X` becomes `X is lost`.
 * - Others remove quotation marks: `invokes "X"` becomes `invokes X`.
 */
const releasedForms: readonly (readonly [current: RegExp, released: string])[] = [
  [/^(\S+) receives from (\S+): (.*)$/, '$1 receives $3 from $2'],
  [/^lost: (.*)$/, '$1 is lost'],
  [/^duplicated: (.*)$/, '$1 is in flight twice'],
  [/^lost, because the receiver is down: (.*)$/, '$1 finds nobody'],

  [/ sets timer "(.*)" to fire in /, ' sets $1 to '],
  [/( handles timer | is asked to propose | invokes )"(.*)"/, '$1$2'],
  [/^((?:\S+| ) proposes )"(.*)"( for slot )/, '$1$2$3'],
  [/( is decided: | was decided in ballot \S+: )"(.*)"$/, '$1$2'],
];

/** Normalizes a line of output of `command`. The old and the current wording of a line give the same result. */
export function comparableAnswerLine(line: string, command: string, { protocol, nodesByName }: NamesOfCluster): string {
  const form = releasedForms.reduce((before, [current, released]) => before.replace(current, released), line);
  const named = withNodeNumbers(
    withCurrentMessageDetails(withCurrentPromiseWords(withCurrentNames(withCurrentConfigurationWords(form), protocol))),
    nodesByName,
  );
  const reworded = replacedTexts.reduce((before, [released, current]) => before.replace(released, current), named);
  const text = newQuotePatterns
    .reduce((before, pattern) => before.replace(pattern, '$1$2 $3'), reworded)
    .replace(/(\S+) \(incarnation (\d+)\)/, (_, node, number) => node + earlierRestartsText(node, Number(number)))
    .replace(' had restarted once', ' had restarted 1 time')
    .replace(/(?<= refuses [^:]+: ).*$/, plainIgnoredReason)
    .replace(/(?<= gets )not done: .*$/, plainResult);
  const judged = command.startsWith('obstacle') ? /^()(.*)$/.exec(text) : judgedSentencePattern.exec(text);
  if (judged === null) return text;
  const [, begin = '', sentence = ''] = judged;
  const isVerdict = /(?:violated:|incomplete, because) $/.test(begin);
  const marked = protocol === 'decrees' && isVerdict ? withMarkedValues(sentence) : sentence;
  const plain = quotesSlotValues[protocol]?.test(begin) === true ? withPlainSlotValues(sentence) : marked;
  return `${begin}${factsOf(plain, nodesByName) ?? plain}`;
}

/**
 * Helps `factsOf` recognize a proposed value, by putting "=" before the value. For example, "accepts x in ballot 2.p0"
 * becomes "accepts = x in ballot 2.p0". Earlier releases printed an "=" themselves.
 */
const withMarkedValues = (sentence: string): string =>
  sentence.replace(/\b(?:proposes|accepts|accepted|treats) (?!nothing,)(?=.+ in ballot \d)/g, '$&= ');

/** Some checker verdicts quote a slot's value. These patterns recognize those verdicts by their first words. */
const quotesSlotValues: { readonly [Name in PaxosProtocol]?: RegExp } = {
  log: /^(?:agreement|membership|accept-|votes-kept|one-value-|safe-at|learned-means-|validity|the check is)/,
  broadcast: /^(?:agreement|membership|accept-|votes-kept|one-value-|safe-at|learned-means-|the check is)/,
};

/**
 * Writes a slot's value as earlier releases did, after "=" and without quotes.
 * - Input: `"put a 1" for slot 3 in ballot 2.r0`
 * - Output: `= put a 1 for slot 3 in ballot 2.r0`
 */
const withPlainSlotValues = (sentence: string): string =>
  sentence
    .replaceAll('a value with checksum ', 'value ')
    .replace(/(?:".*"|no-op|an invalid batch|value \w+) for slot \d+ in ballot /, '= $&')
    .replaceAll('"', '');

const judgedSentencePattern = /^(\S+ is violated: |the check is incomplete, because |(?:\S+| ) refuses [^:]+: )(.*)$/u;

/**
 * Returns a sorted list of the node names, numbers, ballots, proposed values and quotations in a sentence. Two wordings
 * of the same sentence give the same list. Returns null if the list is empty.
 */
function factsOf(sentence: string, nodesByName: ReadonlyMap<string, NodeId>): string | null {
  const words = sentence.match(/"[^"]*"|= [^\s,:;]+|[\p{L}\p{M}\d_.'-]*[\p{L}\p{M}\d_'-]/gu) ?? [];
  const facts = words.filter((word) => /^["=\d]/.test(word) || nodesByName.has(word));
  return facts.length === 0 ? null : [...new Set(facts)].sort().join(' ');
}
