/**
 * Scenarios that users wrote with a released version. Version 0.1.0 wrote ballots with node ids, such as "1.0" for
 * today's "1.p0" or "1.r0". Sentences are compared by the nodes and numbers that they mention, so rewording does not
 * break a user's scenario.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { earlierRestartsText } from '../../../src/checker/verdict/violations.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { createMachine } from '../../../src/paxos/machine.js';
import { comparableAnswerLine } from '../../../src/sim/scenario/released-wording.js';
import { answerDifferenceOf, replayScenario } from '../../../src/sim/scenario/replay.js';
import { withCurrentMessageName } from '../../../src/sim/scenario/selection.js';

function differences(...lines: readonly string[]) {
  const replay = replayScenario(lines.join('\n'), createMachine);
  if (!replay.ok) throw new Error(replay.reason);
  return replay.blocks.flatMap((block) => answerDifferenceOf(block) ?? []);
}

const decrees = (promised: string): readonly string[] => [
  'cluster proposers=2 acceptors=3 clients=2',
  'inject p1->a3 prepare 1.1',
  'deliver p1->a3 prepare 1.1',
  '----',
  'a3 receives prepare 1.1 from p1',
  `  persists promised ${promised}`,
  '  a3 -> p1 promise 1.1',
];

test('a single-decree scenario of version 0.1.0 replays without a difference', () => {
  expect(differences(...decrees('1.1'))).toEqual([]);
});

test('a different ballot in the old notation is still reported as a difference', () => {
  const [difference] = differences(...decrees('1.0'));
  expect(difference?.lines.map(({ kind }) => kind)).toEqual(['same', 'written', 'new', 'same']);
});

test('a log scenario of version 0.1.0 replays without a difference', () => {
  const found = differences(
    'cluster replicas=3 clients=1',
    'lead r0',
    'propose c3 value=put a 1 to=r0',
    'deliver c3->r0 invoke',
    'deliver r0->r1 p2a 1.0 slot 0:',
    '----',
    'r1 receives p2a 1.0 slot 0: put a 1 from r0',
    '  persists accepted 1.0 in slot 0',
    '  r1 -> r0 p2b 1.0 slot 0',
  );
  expect(found).toEqual([]);
});

test('a ballot may name a friend by node number instead of by name', () => {
  const found = differences(
    'cluster friends=Ann,Bob,Cay',
    'propose Ann value=A',
    'deliver Ann->Bob prepare 1.0',
    '----',
    'Bob receives prepare 1.0 from Ann',
    '  persists promised 1.Ann',
    '  Bob -> Ann promise 1.Ann',
  );
  expect(found).toEqual([]);
});

const forgetful: readonly string[] = [
  'cluster proposers=2 acceptors=3 clients=1 quirk=forgets-promise',
  'propose c6 value=x to=p0',
  'deliver c6->p0 request',
  'deliver p0->a2 prepare',
  'verdict',
  '----',
];

test.each([
  ['the released wording', 'promise-monotone is violated: a2 promises 1.p0 without having written it down', true],
  ['another property', 'agreement is violated: a2 promises 1.p0 without having written it down', false],
  ['another node', 'promise-monotone is violated: a3 promises 1.p0 without having written it down', false],
  ['another ballot', 'promise-monotone is violated: a2 promises 2.p0 without having written it down', false],
])('a verdict is compared by its property and facts: %s', (_case, verdict, isEqual) => {
  expect(differences(...forgetful, verdict).length).toBe(isEqual ? 0 : 1);
});

test('the old wording for refusals and wiped disks replays without a difference', () => {
  const found = differences(
    'cluster proposers=1 acceptors=3',
    'restart a3 wiped',
    '----',
    'a3 is gone',
    'a3 starts with an empty disk, not the disk of its seat',
    '',
    'inject p0->a3 prepare 1.0',
    'deliver p0->a3 prepare',
    '----',
    'a3 receives prepare 1.0 from p0',
    '  refuses p0: asked to vote, but this disk is not the one that the seat is known by',
    '',
    'inject a3->p0 promise 1.0',
    'deliver a3->p0 promise',
    '----',
    'p0 refuses a datagram from a3: not the disk of that seat',
  );
  expect(found).toEqual([]);
});

test('a verdict on a log matches although its values are now quoted and the label of the paper is gone', () => {
  const cluster = { protocol: 'log', nodesByName: new Map([['r0', nodeId(0)]]) } as const;
  const comparable = (line: string): string => comparableAnswerLine(`safe-at is violated: ${line}`, 'verdict', cluster);
  const released = 'r0 proposes 2.r0 = put a 2 in slot 1, but no quorum of promises allows this value (C2, A5)';
  const current = 'r0 proposes "put a 2" for slot 1 in ballot 2.r0, but it has too few promises';
  expect(comparable(current)).toBe(comparable(released));
  expect(comparable(current.replace('a 2', 'a 3'))).not.toBe(comparable(released));
});

test.each([
  ['p0 proposes 2.p0 = x, which no phase-1 quorum of promises allows', 'p0 proposes x in ballot 2.p0, but has too few'],
  [
    'promise 2.p0 reports accepted nothing although its acceptor has accepted 1.p0 = x',
    'an acceptor had accepted x in ballot 1.p0, but the promise for ballot 2.p0 says that it accepted nothing',
  ],
])('a verdict on a decree matches although its value now comes before the ballot: %s', (released, current) => {
  const cluster = { protocol: 'decrees', nodesByName: new Map([['p0', nodeId(0)]]) } as const;
  const comparable = (line: string): string => comparableAnswerLine(`safe-at is violated: ${line}`, 'verdict', cluster);
  expect(comparable(current)).toBe(comparable(released));
  expect(comparable(current.replace(' x ', ' y '))).not.toBe(comparable(released));
});

test('an incomplete check of a decree is compared by the value that it mentions, too', () => {
  const cluster = { protocol: 'decrees', nodesByName: new Map([['p0', nodeId(0)]]) } as const;
  const comparable = (line: string): string => comparableAnswerLine(line, 'verdict', cluster);
  const released = 'not everything is known: p0 proposes 2.p0 = x, which no phase-1 quorum of promises allows';
  const current =
    'the check is incomplete, because p0 proposes x in ballot 2.p0, but has too few. This may be a false alarm';
  expect(comparable(current)).toBe(comparable(released));
  expect(comparable(current.replace(' x ', ' y '))).not.toBe(comparable(released));
});

test.each([
  ['not everything is known: report 14 of r1 (incarnation 1) is missing', 1],
  ['not everything is known: report 14 of r1 (incarnation 2) is missing', 2],
  ['the check is incomplete: the recording lacks report 14 from r1 (incarnation 2)', 2],
  ['the check is incomplete: the recording lacks report 14 from r1 (incarnation 4)', 4],
])('a gap in the recording matches only in the same incarnation: %s', (released, incarnation) => {
  const cluster = { protocol: 'log', nodesByName: new Map([['r1', nodeId(1)]]) } as const;
  const comparable = (line: string): string => comparableAnswerLine(line, 'verdict', cluster);
  const current = (number: number): string =>
    `the check is incomplete, because the recording is missing step 14 of r1${earlierRestartsText('r1', number)}`;
  expect(comparable(current(incarnation))).toBe(comparable(released));
  expect(comparable(current(incarnation + 1))).not.toBe(comparable(released));
});

test('the output of the obstacle command is compared by its facts', () => {
  const crashed = ['cluster replicas=3', 'lead r0', 'crash r0', 'crash r1', 'obstacle', '----'];
  const sentence = 'slot 0: r0 and r1 are down, no quorum: 1 of 3 members can accept and a quorum needs 2';
  expect(differences(...crashed, sentence)).toEqual([]);
  expect(differences(...crashed, sentence.replace('r0 and r1', 'r0 and r2'))).toHaveLength(1);
});

test.each([
  ['obstacle', 'nobody leads yet: no ballot has a quorum of promises', ['cluster replicas=3']],
  [
    'obstacle',
    'nobody leads yet, and START was not heard: the ring election goes on',
    ['cluster proposers=1 acceptors=3', 'election'],
  ],
  ['obstacle', 'no client has a value: propose one with p', ['cluster proposers=1 acceptors=3 clients=1']],
])('a released answer of %s without nodes or numbers still matches: %s', (command, answer, before) => {
  expect(differences(...before, command, '----', answer)).toEqual([]);
  expect(differences(...before, command, '----', `${answer}, for good`)).toHaveLength(1);
});

test.each([
  ['there is no client', 'there is no client to submit a value'],
  ['no replica has reported here yet', 'no replica has reported to this dashboard yet'],
  [
    'no node has reported here yet; programs of other people never do',
    'no node has reported to this dashboard yet (nodes that do not run paxos-tui never report)',
  ],
])('a released obstacle is compared by its current wording: %s', (released, current) => {
  const cluster = { protocol: 'log', nodesByName: new Map() } as const;
  expect(comparableAnswerLine(released, 'obstacle', cluster)).toBe(current);
  expect(comparableAnswerLine(current, 'obstacle', cluster)).toBe(current);
});

test('the configuration of a broadcast may be called a table', () => {
  const found = differences(
    'cluster broadcast proposers=1 acceptors=3 learners=1 clients=1',
    'inject a1#4->l1 present table 0 of a1#4 a2 in force',
    '----',
    'a1 -> l1 present hears no leader, table 0 of a1#4 a2 in force',
    '',
    'deliver a1->l1 present hears no leader, table 0 of a1#4 a2 in force',
  );
  expect(found).toEqual([]);
});

test('a promise for slots may be selected and quoted in its released wording', () => {
  const file = readFileSync('scenarios/log/a-promise-in-parts-counts-when-it-is-complete.txt', 'utf8');
  const released = file
    .replace(/from slot (\d+) on: (?:reports|had accepted)/g, 'from $1 on: had')
    .replace(/had (?:a vote|votes) in/g, 'had')
    .replaceAll('had no votes', 'had nothing');
  expect(released).not.toBe(file);
  expect(differences(...released.split('\n'))).toEqual([]);
});

test.each([
  ['r0 -> r1 decisions no slot from 3 on', 'r0 -> r1 decisions none for slot 3'],
  ['r0 -> r1 decisions no slots (starting at 3)', 'r0 -> r1 decisions none for slot 3'],
  ['promise 1.0 from slot 3 on: had accepted slots 3-4', 'promise 1.0 from slot 3 on: reports votes in slots 3-4'],
  ['promise 1.0 from slot 3 on: had accepted', 'promise 1.0 from slot 3 on: reports'],
  [
    'r0 delays "members add 3", because it gets no answer from r1, r3',
    'r0 delays "members add 3", because too few of the future members are reachable (no answer from r1, r3)',
  ],
  [
    'r0 waits for r2 to catch up with the log; the change removes r1, which must run until then',
    'r0 cannot complete the membership change yet: too few members have the whole log (behind: r2). ' +
      'Do not stop r1 yet: other replicas may still need to copy the log from r1',
  ],
  [
    'a2 refuses p0: only the proposer that owns a ballot may send prepare messages for that ballot',
    'a2 refuses p0: this prepare message uses a ballot that does not belong to its sender',
  ],
])('a released line is compared by its current wording: %s', (released, current) => {
  const cluster = { protocol: 'log', nodesByName: new Map() } as const;
  expect(comparableAnswerLine(released, 'deliver', cluster)).toBe(current);
  expect(comparableAnswerLine(current, 'deliver', cluster)).toBe(current);
});

test.each([
  ['kv', 'fly', 'put KEY VALUE, get KEY,…', 'expected one of: put KEY VALUE'],
  ['bank', 'fly', 'open ACCOUNT, balance A…', 'expected one of: open ACCOUNT'],
  ['register', 'fly', 'read, write VALUE or ca…', 'expected one of: read, write VALUE, cas OLD NEW'],
  ['kv', 'put "a', 'an operation is one lin…', 'the operation has a line break'],
])('%s explains why it does not understand %s, and the released text still matches', (app, value, released, plain) => {
  const commands = [`cluster replicas=1 clients=1 app=${app}`, 'lead r0', `propose c1 value=${value}`];
  const replay = replayScenario([...commands, 'quietly deliver everything'].join('\n'), createMachine);
  const [current = ''] = /c1 gets .*/.exec(replay.ok ? replay.text : '') ?? [];
  expect(current).toContain(`c1 gets not understood; ${plain}`);
  const cluster = { protocol: 'log', nodesByName: new Map() } as const;
  expect(comparableAnswerLine(`c1 gets not understood: ${released}`, 'deliver', cluster)).toBe(current);
  expect(comparableAnswerLine(current, 'deliver', cluster)).toBe(current);
});

test.each([
  ['a2 receives prepare 1.0 from p0', 'a2 receives from p0: prepare 1.0'],
  ['p0 -> a2 prepare 1.0 is lost', 'lost: p0 -> a2 prepare 1.0'],
  ['p0 -> a2 prepare 1.0 is in flight twice', 'duplicated: p0 -> a2 prepare 1.0'],
  ['p0 -> a2 prepare 1.0 finds nobody', 'lost, because the receiver is down: p0 -> a2 prepare 1.0'],
  ['  sets request-retry to 300-450 ms', '  sets timer "request-retry" to fire in 300-450 ms'],
  ['r0 handles timer heartbeat 1.0', 'r0 handles timer "heartbeat 1.0"'],
  ['c3 is asked to propose put a 1 at r0', 'c3 is asked to propose "put a 1" via r0'],
  ['  proposes 1.0 = x, its own value', '  proposes its own value x in ballot 1.0'],
  ['  proposes 2.1 = x, adopted from 1.0', '  proposes x in ballot 2.1, adopted from ballot 1.0'],
  ['r0 proposes 1.0 = put a 1 in slot 0, its own value', 'r0 proposes "put a 1" for slot 0 in ballot 1.0'],
  [
    'r1 proposes 2.1 = put a 1 in slot 0, adopted from 1.0',
    'r1 proposes "put a 1" for slot 0 in ballot 2.1, adopted from ballot 1.0',
  ],
  [
    'r0 counts a quorum for 1.0 = put a 1 in slot 0',
    'r0 has votes from a quorum in ballot 1.0, so slot 0 is decided: "put a 1"',
  ],
  [
    'r0 knows that configuration 0 starts at slot 0 and has the members r0, r1',
    'r0 knows that from slot 0 on, the members are r0, r1 (configuration 0)',
  ],
  ['p1 a1 are up and know nobody', 'p1 a1 are up and have not heard of each other yet'],
])('a line in its released form matches the current one, unless a number differs: %s', (released, current) => {
  const cluster = { protocol: 'log', nodesByName: new Map() } as const;
  const comparable = (line: string): string => comparableAnswerLine(line, 'deliver', cluster);
  expect(comparable(current)).toBe(comparable(released));
  expect(comparable(current.replace(/\d(?=\D*$)/, '9'))).not.toBe(comparable(released));
});

test.each([
  ['rejected 1.r0 for 2.r1', 'rejected 1.r0 promised 2.r1'],
  ['redirect unknown', 'redirect leader unknown'],
  ['redirect nobody that I know', 'redirect leader unknown'],
  ['redirect nobody', 'redirect leader unknown'],
  ['pre-vote a leader?', 'pre-vote is there a leader?'],
  ['bootstrap-probe any members?', 'bootstrap-probe is there a cluster?'],
  ['bootstrap-empty knows no members', 'bootstrap-empty knows of no cluster'],
])('a command may select a message in its released wording: %s', (released, current) => {
  expect(withCurrentMessageName(released, 'log')).toBe(current);
  expect(withCurrentMessageName(current, 'log')).toBe(current);
});
