/** Scenarios that users wrote with a release that stated no format. They pass if their outcome is the same. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createMachine } from '../../../src/protocols/machines.js';
import { compareReplay } from '../../../src/sim/scenario/comparison.js';
import { comparableAnswerLine } from '../../../src/sim/scenario/released/lines.js';
import { withCurrentMessageName } from '../../../src/sim/scenario/released/names.js';
import { replayScenario, upToDateText } from '../../../src/sim/scenario/replay.js';

function replayed(...lines: readonly string[]) {
  const replay = replayScenario(lines.join('\n'), createMachine, 'outdated');
  if (!replay.ok) throw new Error(`${replay.line}: ${replay.reason}`);
  return replay;
}

const compared = (...lines: readonly string[]) => compareReplay(replayed(...lines));
const differences = (...lines: readonly string[]) => compared(...lines).differences;

const folder = join(import.meta.dirname, 'released-files');
const fileText = (name: string): string => readFileSync(join(folder, name), 'utf8');

test.each(readdirSync(folder))(
  '%s plays to its end, and is exact once it is brought up to date',
  { tags: 'slow' },
  (name) => {
    const updated = replayed(upToDateText(replayed(fileText(name)), createMachine));
    expect(updated.statesFormat).toBe(true);
    expect(compareReplay(updated)).toMatchObject({ passes: true, differences: [], skipped: [] });
  },
);

test.each([
  'b3d8d7b-a-doubled-vote-counts-once.txt',
  'c0f12b2b-forgets-promise.txt',
  '1820012-a-wiped-replica-comes-back-as-a-new-member.txt',
])('%s passes', (name) => {
  expect(compared(fileText(name))).toMatchObject({ passes: true, otherOutcome: null });
});

test.each(readdirSync(folder).filter((name) => name.startsWith('31cd1346f-')))(
  '%s passes although it goes differently, but not with a wrong answer',
  { tags: 'slow' },
  (name) => {
    const text = fileText(name);
    expect(differences(text)).not.toEqual([]);
    expect(compared(text).passes).toBe(true);
    expect(compared(text.replace(/(?<=\nc\d gets )/, 'not ')).passes).toBe(false);
  },
);

const decided = (value: string): readonly string[] => [
  'cluster proposers=1 acceptors=1 learners=1 clients=1',
  'propose c3 value=x',
  'quietly deliver everything',
  '----',
  `l2 counts a quorum: 1.0 = ${value} is decided`,
];

test('a file fails if another value is decided, or one that it does not expect', () => {
  expect(compared(...decided('x')).passes).toBe(true);
  expect(compared(...decided('y')).otherOutcome).toEqual({
    kind: 'not-decided',
    line: 3,
    place: 'decree 0',
    value: 'y',
  });
  expect(compared(...decided('x').slice(0, -1), '(nothing)').otherOutcome).toMatchObject({ kind: 'also-decided' });
});

test('the order of the lines of a step counts only in a file that states its format', () => {
  const lines = replayed('cluster acceptors=1', 'propose c3 value=x').text.trimEnd().split('\n');
  const swapped = [...lines.slice(1, -2), ...lines.slice(-2).reverse()];
  expect(compared(...swapped)).toMatchObject({ passes: true, differences: [] });
  expect(compared('format 2', ...swapped).passes).toBe(false);
});

test('a step whose message is not sent is skipped, but only if the file shows that it was played', () => {
  const step = ['cluster acceptors=1', 'deliver p0->a1 prepare'];
  const played = [...step, '----', 'a1 receives prepare 1.0 from p0'];
  expect(compared(...played)).toMatchObject({ passes: true, skipped: [{ line: 2 }] });
  expect(compared('format 2', ...played)).toMatchObject({ passes: false, skipped: [{ line: 3 }] });
  expect(upToDateText(replayed(...played), createMachine)).toContain('\n# Skipped: deliver p0->a1 prepare\n');
  for (const mistake of [step, ['cluster acceptors=1', 'deliver p0->a9 prepare', '----', '(nothing)']])
    expect(replayScenario(mistake.join('\n'), createMachine, 'outdated')).toMatchObject({ ok: false, line: 2 });
});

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
  ['the opposite', 'all properties hold so far', false],
  ['an incomplete check', 'not everything is known: report 14 of a2 (incarnation 1) is missing', false],
])('a verdict is compared by its kind and property: %s', (_case, verdict, isEqual) => {
  expect(compared(...forgetful, verdict).passes).toBe(isEqual);
});

test('an obstacle of another kind fails, although it names the same nodes and numbers', () => {
  const before = ['cluster proposers=1 acceptors=3', 'kill a2', 'kill a3', 'propose c5 value=x', 'obstacle', '----'];
  for (const released of [
    'a2 and a3 are down: 1 of 3 acceptors can vote and a quorum needs 2',
    'a2 and a3 are down. Only 1 of 3 acceptors can vote, but a quorum needs 2',
  ])
    expect(compared(...before, released).passes).toBe(true);
  const opposite = 'a2 and a3 are healthy. 3 of 1 acceptors can vote, and a quorum of 2 has decided';
  expect(compared(...before, opposite)).toMatchObject({ passes: false, otherOutcome: { kind: 'obstacle', line: 5 } });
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
    .replace('format 2\n', '')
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
])('a released line is compared by its current wording: %s', (released, current) => {
  const cluster = { protocol: 'log', nodesByName: new Map() } as const;
  expect(comparableAnswerLine(released, cluster)).toBe(current);
  expect(comparableAnswerLine(current, cluster)).toBe(current);
});

test.each([
  ['c1 gets not understood: put KEY VALUE, get KEY,…', 'c1 gets not understood; expected one of: put KEY VALUE'],
  ['a2 refuses p0: only the proposer that owns a ballot may send it', 'a2 refuses p0: a prepare from a node that'],
])('the words in which a release refused something do not count: %s', (released, other) => {
  const cluster = { protocol: 'log', nodesByName: new Map() } as const;
  expect(comparableAnswerLine(released, cluster)).toBe(comparableAnswerLine(other, cluster));
  expect(comparableAnswerLine(released, cluster)).not.toBe(comparableAnswerLine('c1 gets ok', cluster));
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
  const comparable = (line: string): string => comparableAnswerLine(line, cluster);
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
