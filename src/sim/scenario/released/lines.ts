/**
 * Reads the output in files that state no format. Releases worded this output in several ways. The tables here bring
 * all of them, and the notation, to one form. They are complete: later files state their format.
 */
import type { NodeId } from '../../../paxos/ballot.js';
import type { Protocol } from '../../../protocols/layouts.js';
import {
  withCurrentConfigurationWords,
  withCurrentMessageDetails,
  withCurrentNames,
  withCurrentPromiseWords,
  withNodeNumbers,
} from './names.js';

export type NamesOfCluster = { readonly protocol: Protocol; readonly nodesByName: ReadonlyMap<string, NodeId> };

/** Applied in order, to released lines and to the notation alike. */
const replacedTexts: readonly (readonly [released: string | RegExp, current: string])[] = [
  // Processes, disks and messages:
  [/ is gone$/, ' has ended'],
  [' is gone, as planned, ', ' has crashed as planned, '],
  ['has a disk that lies', 'has a lying disk'],
  [' holds nothing', ' holds no data on disk'],
  [', not the disk of its seat', ' (it has lost its original disk)'],
  [' holds no data on disk (it has lost', ' holds no data (it has lost'],
  ['join let me in', 'join asks to join'],
  [' are up and know nobody', ' are up and have not heard of each other yet'],
  [/(?<= is asked to propose .+) at (?=\S+(?: in decree \d+)?$)/, ' via '],
  [' wakes for ', ' handles timer '],
  ['passes over ', 'skips '],
  ['says something', 'prints or sends something'],
  [/^held from now on: /, 'messages held from now on: '],
  [/^nothing more is held$/, 'new messages are no longer held'],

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

/** Each release had its own sentences for why a message or an operation is refused. Only the refusal is compared. */
const refusalReasonPattern = /(?<= refuses [^:]+:| gets (?:not done|not understood|no)\b).*$/;

/** Normalizes a line of output. All wordings of a line give the same result. */
export function comparableAnswerLine(line: string, { protocol, nodesByName }: NamesOfCluster): string {
  const form = releasedForms.reduce((before, [current, released]) => before.replace(current, released), line);
  const named = withNodeNumbers(
    withCurrentMessageDetails(withCurrentPromiseWords(withCurrentNames(withCurrentConfigurationWords(form), protocol))),
    nodesByName,
  );
  return replacedTexts
    .reduce((before, [released, current]) => before.replace(released, current), named)
    .replace(refusalReasonPattern, '');
}

/** A decision that a line reports. `place` is "decree 0" or "slot 3". */
export type ReportedDecision = { readonly place: string; readonly value: string };

const decisionPatterns: readonly RegExp[] = [
  /, so the value (?<value>.*) is (?:decided|chosen)(?: in decree (?<decree>\d+))?$/,
  / is told that the value (?<value>.*) was decided in ballot \S+(?: in decree (?<decree>\d+))?$/,
  /, so slot (?<slot>\d+) is decided: (?<value>.*)$/,
  / is told that slot (?<slot>\d+) was decided in ballot \S+: (?<value>.*)$/,
];

/** Returns the decision in a result of `comparableAnswerLine`, or null. A no-op is no value. */
export function decisionInLine(line: string): ReportedDecision | null {
  const match = decisionPatterns.map((pattern) => pattern.exec(line)).find((each) => each !== null);
  const { value, slot, decree = '0' } = match?.groups ?? {};
  if (value === undefined || (slot !== undefined && value === 'no-op')) return null;
  return { place: slot === undefined ? `decree ${decree}` : `slot ${slot}`, value };
}

/** What `hold` printed in earlier releases. The line begins with the name of a command, but is none. */
export const isReleasedHoldLine = (line: string): boolean => line.startsWith('held from now on:');
