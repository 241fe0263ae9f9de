/** A protocol whose nodes have different jobs: its cards, its leader, the names of its groups, its log and its warnings. */
import { expect, test } from 'vitest';
import { createJudge } from '../../../src/checker/judge.js';
import { parsePlannedActions } from '../../../src/faults/grammar/fault-command.js';
import { namedNodesIn, parseNodes } from '../../../src/faults/grammar/fault-grammar.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import type { UserProtocol } from '../../../src/protocols/own/core/user-protocol.js';
import { runProtocol } from '../../../src/protocols/own/lab/run-protocol.js';
import { OwnNarrator } from '../../../src/protocols/own/view/narrator.js';
import { ownView } from '../../../src/protocols/own/view/view.js';
import type { TimedEvent } from '../../../src/schema/preset.js';
import { lacksReturn } from '../../../src/system/object-state/function-text.js';
import { watchdog } from '../../../src/system/watchdog.js';
import { nodesOf } from '../../../src/tui/state/facts.js';
import { createEventLog } from '../../../src/views/sentences/event-log.js';
import { repeatTest } from '../../repeats.js';
import { paintedOf, textOf } from '../../tui/picture/painted.js';
import { momentOf } from '../../tui/picture/runs.js';
import { feedOf } from '../../tui/scene.js';
import { exploreProtocol } from './explore/explore-here.js';

function runOf(exports: object, events: readonly TimedEvent[] = []) {
  const protocol = { paxosTuiFormat: 2, ...exports } as UserProtocol;
  return runProtocol({ protocol, name: 't', seed: 1, watchdog, lacksReturn }, { rules: [], events });
}

function factsOf(exports: object, events: readonly TimedEvent[] = []) {
  const feed = feedOf(runOf(exports, events).records);
  return Array.from({ length: feed.timeline.total }, (_, event) => momentOf(feed, event + 1).facts);
}

const lastFactsOf = (exports: object) => factsOf(exports).at(-1) ?? expect.fail('no moment');

const roles = ['replica', 'replica', 'leader', 'leader', 'acceptor', 'acceptor', 'acceptor'];
const accepted = Object.fromEntries(
  Array.from({ length: 9 }, (_, slot) => [slot, { ballot: 13, command: { op: 'x' } }]),
);
const fieldsByRole: { readonly [role: string]: object } = {
  replica: {
    request: (id: number) => [
      { decide: 'plum', slot: 1 },
      { answer: 7, to: id },
    ],
  },
  leader: { proposals: accepted, ballot: 12 },
  acceptor: { accepted, promised: 13 },
};
const separate = {
  nodes: roles.length,
  clients: [['7']],
  create: (id: number) => ({ role: roles[id], ...fieldsByRole[roles[id] ?? ''] }),
};

test('only the role that decides is counted among those who know, and two clients have a plural heading', () => {
  const facts = lastFactsOf({ ...separate, clients: [['7'], ['7']] });
  expect(ownView.outcome(facts, false).notes[0]?.text).toMatch(/^[12] of 2 replicas know/);
  expect(textOf(paintedOf(facts, 118, 17))).toContain('CLIENTS');
  const allDecide = { ...separate, create: (id: number) => ({ role: roles[id], start: () => [{ decide: 1 }] }) };
  expect(ownView.outcome(lastFactsOf({ ...allDecide, clients: undefined }), false).notes[0]?.text).toBe(
    '7 of 7 nodes know',
  );
});

test('nodes with different values are not counted as knowing one', () => {
  const facts = lastFactsOf({ nodes: 3, create: (id: number) => ({ start: () => [{ decide: id }] }) });
  const { state, notes } = ownView.outcome(facts, false);
  expect(state.kind).toBe('wrong');
  expect(notes.map(({ text }) => text).join('')).toBe('');
});

test('a run in which nothing was checked lists no property as checked, also after its end', () => {
  const judge = createJudge();
  for (const record of runOf({ create: () => ({}) }).records) judge.fold(record);
  const { state, unknown, checked } = judge.finish().verdict;
  expect([state, unknown, checked]).toEqual(['unknown', [expect.stringContaining('nothing was checked')], []]);
});

repeatTest([
  [78, 12],
  [78, 14],
  [118, 17],
  [158, 36],
])('a picture of %i by %i has the roles and each ballot, and slots only for those who decide', (width, height) => {
  const picture = textOf(paintedOf(lastFactsOf(separate), width, height));
  expect(picture).toMatch(/REPLICAS[\s\S]*LEADERS[\s\S]*ACCEPTORS/);
  expect(picture.match(/ballot 12/g)).toHaveLength(2);
  expect(picture.match(/promised 13/g)).toHaveLength(3);
  if (width > 100) expect(picture.match(/promised 13 {2}accepted \{9 entries\}/g)).toHaveLength(3);
  expect(picture.match(/n\d(?= +·)/g)).toEqual(height > 12 ? ['n0'] : null);
});

const kill = (node: number): TimedEvent => ({ atMs: 50, action: { type: 'kill', node: nodeId(node) } });

/** Each node begins with its first role, and takes its second, if it has one, after 10 ms times its id. */
const claiming = (lives: readonly string[]) => ({
  nodes: lives.length,
  create(id: number) {
    const [role, later] = lives[id]?.split(' ') ?? [];
    return {
      role,
      start: () => [{ timer: 'change', afterMs: 10 * id }],
      timer() {
        this.role = later ?? role;
        return [];
      },
    };
  },
});

test.each<[readonly string[], readonly TimedEvent[], readonly number[]]>([
  [['leader', 'leader', 'acceptor'], [], []],
  [['leader', 'leader', 'acceptor'], [kill(1)], []],
  [['coordinator', 'participant'], [], [0]],
  [['leader', 'leader follower'], [], [0]],
  [['primary', 'backup primary'], [kill(1)], [0, 1, 0]],
  [['follower leader', 'follower leader', 'follower leader'], [kill(2)], [0, 1, 2]],
])('of the nodes %j, with the faults %j, these are marked as the leader in turn: %j', (lives, events, leaders) => {
  const marked = factsOf(claiming(lives), events).flatMap(({ cluster }) => cluster.leader ?? []);
  expect(marked.filter((node, at) => node !== marked[at - 1])).toEqual(leaders);
});

test('a heading names its nodes in a fault, and where roles are unknown, the message has the valid names', () => {
  const names = nodesOf(lastFactsOf(separate));
  expect(parseNodes(['acceptors', 'LEADERS'], names)).toEqual({ ok: true, value: [2, 3, 4, 5, 6] });
  expect(parseNodes(['learners'], names)).toMatchObject({
    reason: '"learners" is not a name here. Valid names: n0 to n6, c7, replicas, leaders, acceptors, clients.',
  });
  const scene = { names, rules: [], storage: 'disk' } as unknown as Parameters<typeof parsePlannedActions>[1];
  expect(parsePlannedActions('kill leaders', scene)).toMatchObject({ value: [{ node: 2 }, { node: 3 }] });
  expect(parseNodes(['acceptors'], namedNodesIn(runOf(separate).configuration))).toMatchObject({
    reason: '"acceptors" is not a name here. Valid names: n0 to n6, c7, clients.',
  });
  expect(parseNodes(['followers'], nodesOf(lastFactsOf(claiming(['follower', 'follower leader'])))).ok).toBe(false);
});

test('the log tells the number 7 from the string "7"', () => {
  const log = createEventLog(100);
  for (const record of runOf(separate).records) log.fold(record);
  expect(log.lines.map(({ text }) => text)).toContain('gets the answer 7 to "7"');
});

test.each([
  ['{"type":"p2a","slot":1,"command":{"id":5,"op":"東京"}}', '"p2a" message (slot 1, command {id: 5, op: 東京})'],
  ['{"type":"request","id":0,"request":{"type":"get","key":"x"}}', 'request {type: get, key: x}'],
  ['{"type":"vote","for":"7","of":12345678901234567890}', '"vote" message (for "7", of 12345678901234567890)'],
])('a line about a lost or resent message writes %s like a state', (body, words) => {
  const parts = new OwnNarrator([]).messagePhrase({ type: 'json', body }) ?? [];
  expect(parts.map((part) => (typeof part === 'string' ? part : part.value)).join('')).toBe(words);
});

const serving = (servers: readonly number[], asks: object) => ({
  nodes: 2,
  ...asks,
  create: (id: number) => (servers.includes(id) ? { request: (to: number) => [{ answer: 1, to }] } : {}),
});

test.each([
  [[0], { clients: [['a'], ['b']] }, []],
  [[1], { requests: ['a'] }, []],
  [[], { clients: [['a']] }, ['"clients" has no effect: no node has a request() function']],
  [[], { requests: ['a'] }, ['"requests" has no effect: no node has a request() function']],
  [[], { requests: [] }, []],
])('if the nodes %j have request(), %j gets the warnings %j', (servers, asks, warnings) => {
  const protocol = { paxosTuiFormat: 2, ...serving(servers, asks), invariants: { sound: () => true } } as UserProtocol;
  expect(runOf(protocol).warnings).toEqual(warnings);
  const { end, search } = exploreProtocol(protocol, { crashes: 0, timeouts: 1 });
  expect([end, [...search.graph.warnings]]).toEqual(['complete', warnings]);
});

const forgetful = (nodes: readonly object[]): void => {
  nodes.every((node) => 'heard' in node);
};

test.each([
  [{ forgetful }, 'unknown'],
  [{ text: () => 'bad' }, 'unknown'],
  [{ forgetful, sound: () => true }, 'holds'],
  [{ asserting: (nodes: readonly object[]) => void expect(nodes).toBeDefined() }, 'holds'],
])('with only the invariants %o, safety is %s', (invariants, state) => {
  expect(runOf({ nodes: 1, create: () => ({}), invariants }).verdict.state).toBe(state);
});
