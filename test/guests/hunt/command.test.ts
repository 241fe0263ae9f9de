/** The text format of `hunt` schedules. A written schedule parses back, and a parse error names its line. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { formatSchedule, type HuntCommand, parseSchedule } from '../../../src/guests/hunt/command.js';
import { scheduleText } from '../../../src/guests/hunt/schedule-file.js';

const setting = { workload: 'consensus', nodeCount: 3 };
const start = 'cluster nodes=3 workload=consensus\n';
const answer = `${start}wait\n----\nn0 -> n1 prepare\n`;

test('a formatted schedule parses to the same commands, ignoring the answers', () => {
  const commands: readonly HuntCommand[] = [
    { type: 'ask', client: 'c1', node: 'n0', body: { type: 'propose', value: 'a -> b' } },
    { type: 'deliver', from: 'n0', to: 'n1', words: 'prepare ballot 3, text "x  y"' },
    { type: 'lose', from: 'n0', to: 'lin-kv', words: '' },
    { type: 'kill', node: 'n1' },
    { type: 'restart', node: 'n1' },
    { type: 'wait' },
    { type: 'read-all' },
  ];
  const played = commands.map((command) => ({ command, answer: ['n1 -> n0 promise', '(nothing)'] }));
  const text = formatSchedule(['agreement is violated.'], setting, played, ['agreement is violated']);
  expect(text).toMatch(/^# agreement is violated\.\ncluster nodes=3 workload=consensus\n\nask c1->n0 \{/);
  expect(parseSchedule(text)).toEqual({ ok: true, setting, commands, ignoredLines: [] });
});

test.each([
  ['cluster nodes=3 workload=echo\nkill n7', 2, 'there is no node n7; the nodes are n0 to n2'],
  ['kill n1', 1, 'expected a first command such as "cluster nodes=3 workload=consensus"'],
  ['# nothing\n', 1, 'the file has no commands'],
  ['cluster nodes=3 workload=consensus\n\nkil n1', 3, /"kil n1" is not a valid step; the steps are "ask .*, "deliver /],
  ['cluster nodes=3 workload=consensus\nask c1->n0 {"type":', 2, /is not a valid step; the steps are "ask/],
  [`${start}ask c1->n0 {'type':'read'}`, 2, /found \{'type':'read'\}; use only straight double quotes/],
  [`${start}ask c1->n0 {“type”:“read”}`, 2, /use only straight double quotes/],
  [`${start}ask c1->n0 '{"type":"read"}'`, 2, /use only straight double quotes/],
  ['cluster nodes=1 workload=lin-kv\nask c1->n0 {"type":"cas","create_if_not_exists":true}', 2, /^only a service/],
  ['cluster nodes=1 workload=txn-rw-register\nask c1->n0 {"type":"txn","txn":[5]}', 2, /^"txn" must be a list/],
  [`${answer}kill n7`, 5, 'there is no node n7'],
  [`${answer}pause n0`, 5, 'can only kill and restart nodes'],
  [`${answer}ask c1->n0 {"type":`, 5, 'is not a valid step'],
  [`${answer}kil n0`, 5, 'is not a valid step'],
  [`${answer}delivr n0->n1 prepare`, 5, 'is not a valid step'],
  [`${answer}crash n0 # and lose its memory`, 5, 'is not a valid step'],
  [`${answer}Kill: n0`, 5, 'is not a valid step'],
  [`${answer}Wait`, 5, 'is not a valid step'],
])('%j is refused', (text, line, reason) => {
  expect(parseSchedule(text)).toMatchObject({ ok: false, line, reason: expect.stringMatching(reason) });
});

test.each([
  'ask c1->n0 {"type":"read"}',
  'deliver lin-kv->n1 read_ok',
  'lose n0->n1 prepare',
  'drop n0->n1 prepare',
  'kill n0',
  'crash n0',
  'restart n0',
  'wait',
  'read-all',
])('"%s" inside an answer is played', (step) => {
  const expected = parseSchedule(`${start}wait\n${step}`);
  expect(expected).toMatchObject({ commands: { length: 2 } });
  for (const text of [
    `${answer}${step}\nn0 -> n2 prepare\n`,
    `${answer}  # kill n1\n\t${step} \n`.replaceAll('\n', '\r\n'),
    `${start}wait\n----\n${step}\n----\n(nothing)`,
    `${answer}\nverdict\n----\nall properties hold so far\n${step}`,
  ])
    expect(parseSchedule(text), text).toEqual(expected);
});

test('nothing that a program says or does is read as a step', () => {
  const said = ['n0 -> n1 kill n0', 'n0 prints the line "wait", which is not valid', 'n0 -> c1 x\nkill n0'];
  const crash = 'crash is violated: n0 ended with code 1\nwait';
  const text = formatSchedule([crash], setting, [{ command: { type: 'wait' }, answer: said }], [crash, '  c1 asks n0']);
  expect(parseSchedule(text)).toEqual({ ok: true, setting, commands: [{ type: 'wait' }], ignoredLines: [] });
});

const violated = `${answer}\nverdict\n----\nagreement is violated: n0 decided 0, and later 1\n  n0 answered 0 to c1\n`;
const holding = `${answer}\nverdict\n----\nall properties hold so far\n`;

test.each([
  '- kill n0',
  '  - kill n0',
  '1. kill n0',
  '> kill n0',
  '`kill n0`',
  '(kill n0)',
  '// kill n0',
  'wiat',
  '  wiat',
  'read all',
  'then kill n0',
  'todo later: kill n0',
  'n0->n1 prepare',
  'c1 -> n0 {"type":"read"}',
  'cluster nodes=5 workload=echo',
])('"%s" below an answer or a verdict is noted with its line', (line) => {
  for (const before of [answer, violated, holding]) {
    expect(parseSchedule(`${before}${line}\n# kill n0\n`), before).toMatchObject({
      commands: [{ type: 'wait' }],
      ignoredLines: [{ line: before.split('\n').length, text: line.trim() }],
    });
  }
});

test.each([
  ['a verdict below a step', `${answer}all properties hold so far`, 5],
  ['evidence below a step', `${answer}  n0 answered 0 to c1`, 5],
  ['evidence without a violation', `${holding}  then kill n0`, 9],
  ['a message below a verdict', `${violated}n0 -> n1 prepare`, 10],
  ['a line before the verdict', `${answer}\nverdict\n----\n- kill n0\nall properties hold so far`, 8],
])('%s is out of place', (_, text, line) => {
  expect(parseSchedule(text)).toMatchObject({ ignoredLines: [{ line }] });
});

test.each([
  { failure: null, unjudged: [] },
  { failure: null, unjudged: ['key 1 could not be checked', 'no request succeeded'] },
  {
    failure: { property: 'well-formed', text: 'x', evidence: ['n0: not JSON', 'T1 begins', 'and got 5'] },
    unjudged: [],
  },
])('no line of a saved schedule is noted: %j', (end) => {
  const answer = [
    'n0 -> n1, lin-kv, c2 read key 1',
    'seq-kv -> n10 read_ok',
    'n0 -> n1 ',
    'n0 prints "x"',
    '(nothing)',
  ];
  const played = [{ command: { type: 'wait' as const }, answer }];
  const saved = scheduleText([], { workload: 'echo', nodeCount: 11 }, { ...end, played });
  for (const text of [
    saved,
    saved.replaceAll('\n', '\r\n'),
    saved.replace(/^/gm, '    '),
    `${saved}\nwait\n----\n(nothing)`,
  ])
    expect(parseSchedule(text), text).toMatchObject({ ok: true, ignoredLines: [] });
});

test('no line that an earlier release has saved is noted', () => {
  const folder = new URL('fixtures/', import.meta.url);
  const names = readdirSync(folder).filter((name) => name.endsWith('.txt'));
  expect(names).toContain('mixes.txt');
  for (const name of names)
    expect(parseSchedule(readFileSync(new URL(name, folder), 'utf8')), name).toMatchObject({ ignoredLines: [] });
});
